public import Tern
internal import TernDocuments

extension NodeModule {
  /// JSON documents: the `JSON.*` commands of Redis 8, for clients and for the methods of this product.
  public static var json: NodeModule { NodeModule(name: "ReJSON") { JSONCommands.all } }
}
