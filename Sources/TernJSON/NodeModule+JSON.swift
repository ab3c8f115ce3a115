public import Tern
internal import TernDocuments

extension NodeModule {
  /// The module that adds JSON documents to a node. It provides the `JSON.*` commands of Redis 8, both to clients and
  /// to the Swift methods of this product.
  ///
  /// Write a path into a document in JSONPath (RFC 9535), to which Tern adds the operator `=~`. Redis's older path
  /// syntax with dots also works.
  ///
  /// A command that fails changes nothing. The cost of a change is proportional to the size of the change, not to the
  /// size of the document. Regular expressions in paths take linear time, and so support neither backreferences nor
  /// lookaround.
  ///
  /// The commands differ from those of Redis Stack in these points:
  ///
  /// - An array index before the start of the array finds nothing.
  /// - `JSON.SET` applies filters to objects as well as to arrays.
  /// - The members of an object keep their order when a member is removed.
  /// - Text after a JSON value is an error, and so is an integer overflow.
  /// - A command that changes nothing does not break a `WATCH`.
  public static var json: NodeModule { NodeModule(name: "ReJSON") { JSONCommands.all } }
}
