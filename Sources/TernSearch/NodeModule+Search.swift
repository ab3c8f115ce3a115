public import Tern
internal import TernQueryEngine

extension NodeModule {
  /// Indexes of hashes and JSON documents: the `FT.*` commands of Redis 8, for clients and for the methods of this
  /// product. Queries of a ``SearchableRecord`` work without it.
  ///
  /// A cursor of `FT.AGGREGATE` counts towards `maxmemory`, and reads its pages from a snapshot. If cursors and the old
  /// values of snapshots exceed a quarter of `maxmemory`, the oldest cursor is closed. `FT.DROPINDEX … DD` blocks other
  /// clients while it deletes.
  public static var search: NodeModule { NodeModule(name: "search") { SearchCommands.make() } }
}
