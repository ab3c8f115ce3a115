internal import TernEngine

extension KeyspaceLeading {
  /// Reads, changes and writes the value at `key` on the leader, from any node. Setting the value to `nil` removes the
  /// key. The key keeps its lifetime. Returns the new value. Stored fields that `Value` does not know are kept
  /// (<doc:Evolving>).
  ///
  /// No concurrent write is lost: if the value has changed since it was read, `change` runs again on the new value.
  ///
  /// - Parameter change: may be called several times, so it must have no side effects.
  /// - Throws: errors of `change`, and the errors of `transaction`.
  @discardableResult
  public nonisolated(nonsending) func update<Value: Codable>(
    _ key: Key<Value>, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    try await Backend(self).update(key, coder: coder, at: .unknown, change)
  }
}

extension Backend {
  /// Decodes, changes and encodes the value of one key, again after a conflict. Returns the new value.
  nonisolated(nonsending) func update<Value: Codable>(
    _ key: Key<Value>, coder: any ValueCoder, at site: CallSite, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    var result: Value?
    func prepare(_ old: Bytes?, _ id: Int) throws -> KeyChange {
      result = try old.map { try coder.value(Value.self, in: $0, at: key.name) }
      try change(&result)
      guard let result else { return KeyChange(key: key.name, action: old == nil ? .nothing : .delete) }
      return KeyChange(key: key.name, action: .set(try coder.bytes(of: result, replacing: old, at: key.name)))
    }
    try await self.change(key.name, at: site, prepare: prepare) { db in result = try db.update(key, change) }
    return result
  }
}
