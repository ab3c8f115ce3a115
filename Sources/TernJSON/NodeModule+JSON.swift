public import Tern
internal import TernDocuments

extension NodeModule {
  /// The module that adds JSON documents to a node. It provides the `JSON.*` commands of Redis 8, both to clients and
  /// to the Swift methods of this product.
  public static var json: NodeModule { NodeModule(name: "ReJSON") { JSONCommands.all } }
}
