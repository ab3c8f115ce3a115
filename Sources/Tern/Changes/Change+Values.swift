/// The coder of the node that a change comes from. It is not part of the change's identity.
struct ChangeCoder: Hashable, Sendable {
  /// Nil if the feed has no values.
  var coder: (any ValueCoder)?

  static func == (a: ChangeCoder, b: ChangeCoder) -> Bool { true }
  func hash(into hasher: inout Hasher) {}
}

extension Change {
  /// Returns the value before the change, decoded by the node's ``ValueCoder``. Returns nil if the key did not exist,
  /// or if the change has no ``key``.
  ///
  /// - Throws: the same errors as ``newValue(as:)``.
  public func oldValue<Value: Decodable>(as type: Value.Type) throws(TernError) -> Value? { try decoded(oldValue) }

  /// Returns the value after the change, decoded by the node's ``ValueCoder``. Returns nil if the key no longer exists,
  /// or if the change has no ``key``.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the coder cannot read the value, ``TernError/Code/wrongType`` if
  ///   the key does not hold a string, ``TernError/Code/configuration`` if the feed was opened without `values: true`.
  ///   The error names the key, and the feed goes on.
  public func newValue<Value: Decodable>(as type: Value.Type) throws(TernError) -> Value? { try decoded(newValue) }

  private func decoded<Value: Decodable>(_ content: KeyspaceContent?) throws(TernError) -> Value? {
    guard let key else { return nil }
    guard let coder: any ValueCoder = source.coder else {
      throw TernError(.configuration, "the change of '\(key)' has no values: open the feed with 'values: true'")
    }
    guard let content else { return nil }
    guard case .string(let bytes) = content else {
      throw TernError(
        .wrongType, "the value at '\(key)' cannot be read as \(Value.self): the key does not hold a string")
    }
    return try coder.value(Value.self, in: bytes, at: key)
  }
}
