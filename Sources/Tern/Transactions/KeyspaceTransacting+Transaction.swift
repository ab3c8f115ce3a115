extension KeyspaceTransacting {
  /// Runs a closure as one serializable transaction, on any instance of a cluster. See <doc:Transactions>.
  ///
  /// It returns when the changes are durable, and this instance shows them. They are applied once, also if the leader
  /// fails meanwhile. Cancelling the task does not interrupt `body`.
  ///
  /// - Parameters:
  ///   - limit: how long all attempts together may take, or nil for ``Node/Configuration/leaderTimeout``.
  ///   - durability: how durable the changes must be before the call returns, or nil for the leader's configured
  ///     durability.
  ///   - body: runs under this node's lock, and again after a conflict. Keep it short, and change nothing except
  ///     through `db`.
  /// - Throws: errors of `body`, as they are; ``TernError/Code/conflict`` or ``TernError/Code/unavailable`` if the time
  ///   limit has passed; ``TernError/Code/unknownCommand`` if the leader is not an instance of the program;
  ///   `CancellationError`. Nothing was applied in these cases. ``TernError/Code/outcomeUnknown``: a reply was lost,
  ///   and no leader could be asked before the time limit passed or the task was cancelled.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value>(
    database: Int = 0, within limit: Duration? = nil, durability: Node.Durability? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await leader(database: database, within: limit, durability: durability).transaction(
      fileID: fileID, line: line, body)
  }

  /// Runs a closure as one transaction, at most once for `id`, so that a client may repeat its request. Once it has
  /// committed, a call with the same id gets its result and changes nothing, on any instance. A closure that has thrown
  /// runs again.
  ///
  /// - Parameter lifetime: how long the result is kept, under a key of its own. The default is one hour.
  /// - Throws: the errors of ``transaction(database:within:durability:fileID:line:_:)``. After
  ///   ``TernError/Code/outcomeUnknown``, call again.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value: Codable>(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), database: Int = 0,
    within limit: Duration? = nil,
    durability: Node.Durability? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await leader(database: database, within: limit, durability: durability)
      .transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line, body)
  }

  /// Runs a closure without a result as one transaction, at most once for `id`. Once it has committed, a call with the
  /// same id changes nothing, on any instance, until `lifetime` has passed. A closure that has thrown runs again.
  @_disfavoredOverload
  public nonisolated(nonsending) func transaction(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), database: Int = 0,
    within limit: Duration? = nil,
    durability: Node.Durability? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Void
  ) async throws {
    try await leader(database: database, within: limit, durability: durability)
      .transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line, body)
  }
}
