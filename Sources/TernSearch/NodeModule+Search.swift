public import Tern
internal import TernQueryEngine

extension NodeModule {
  /// Indexes of hashes and JSON documents: the `FT.*` commands of Redis 8, for clients and for the methods of this product. Queries of
  /// a ``SearchableRecord`` work without it.
  public static var search: NodeModule { NodeModule(name: "search") { SearchCommands.make() } }
}
