public import Tern
internal import TernQueryEngine

extension NodeModule {
  /// The module that adds indexes of hashes and JSON documents to a node. It provides the `FT.*` commands of Redis 8,
  /// both to clients and to the Swift methods of this product. Searches of a ``SearchableRecord`` do not need this
  /// module.
  ///
  /// A cursor of `FT.AGGREGATE` counts towards `maxmemory`, and reads its pages from a snapshot. If cursors and the old
  /// values of snapshots exceed a quarter of `maxmemory`, the oldest cursor is closed. `FT.DROPINDEX … DD` blocks other
  /// clients while it deletes.
  public static var search: NodeModule { NodeModule(name: "search") { SearchCommands.make() } }
}
