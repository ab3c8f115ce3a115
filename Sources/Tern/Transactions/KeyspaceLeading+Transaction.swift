internal import TernEngine

extension KeyspaceLeading {
  /// Runs a closure as one serializable transaction, with this leader's database, time limit and durability: see
  /// ``KeyspaceTransacting/transaction(database:within:durability:fileID:line:_:)``.
  ///
  /// On a ``RedisClusterKeyspace`` it runs like a command of the program: on copies of its keys, which must be in one
  /// slot. Its queries must name one ``Partition``. After a lost reply it throws ``TernError/Code/outcomeUnknown``
  /// there.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await Backend(self).transaction(at: CallSite(fileID, line), body: body)
  }

  /// Runs a closure as one transaction, at most once for `id`. Once it has committed, a call with the same id gets its
  /// result and changes nothing, on any instance. A closure that has thrown runs again.
  ///
  /// - Parameters:
  ///   - id: identifies the transaction, such as the idempotency key of a request. On a Redis Cluster it needs the hash
  ///     tag of the closure's keys.
  ///   - lifetime: how long the result is kept, under a key of its own. The default is one hour.
  /// - Throws: the errors of a transaction without an id. After ``TernError/Code/outcomeUnknown``, call again with the
  ///   same id.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value: Codable>(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), fileID: StaticString = #fileID,
    line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    let once = try OnceRecord(id, lifetime: lifetime, words: ["TRANSACTION"])
    return try await Backend(self).transaction(at: CallSite(fileID, line), isOnce: true) { db in
      var first: Value?
      let answer: RESPValue = try once.answer(in: db) {
        let value: Value = try body(db)
        first = value
        return try ExactForm.answer(value)
      }
      if let first { return first }
      let subject: String = "the stored result of '\(once.id)' may come from a transaction with another result type"
      return try CommandValue.output(Value.self, in: Reply(answer), of: subject)
    }
  }

  /// Runs a closure without a result as one transaction, at most once for `id`. Once it has committed, a call with the
  /// same id changes nothing, on any instance, until `lifetime` has passed. A closure that has thrown runs again.
  @_disfavoredOverload
  public nonisolated(nonsending) func transaction(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), fileID: StaticString = #fileID,
    line: UInt = #line,
    _ body: (borrowing Writer) throws -> Void
  ) async throws {
    try await transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line) { db -> Bool in
      try body(db)
      return true
    }
  }
}
