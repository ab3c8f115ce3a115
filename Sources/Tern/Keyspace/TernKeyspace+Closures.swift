internal import TernEngine

/// Closures that read or change several keys and records at one moment.
extension TernKeyspace {
  // MARK: transactions

  /// Runs a closure as one serializable transaction. See <doc:Transactions>.
  ///
  /// It returns when the changes are durable, and this instance shows them. They are applied once, also if the leader
  /// fails meanwhile. Cancelling the task does not interrupt `body`.
  ///
  /// - Parameter body: runs under this node's lock, and again after a conflict. Keep it short, and change nothing
  ///   except through `db`.
  /// - Throws: errors of `body`; ``TernError/Code/conflict`` or ``TernError/Code/unavailable`` if the time limit has
  ///   passed; ``TernError/Code/unknownCommand`` if the leader is not an instance of the program; `CancellationError`.
  ///   Nothing was applied in these cases. ``TernError/Code/outcomeUnknown``: a reply was lost, and no leader could be
  ///   asked before the time limit passed or the task was cancelled.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try checkOptions()
    return try await backend.transaction(at: CallSite(fileID, line), body: body)
  }

  /// Runs a closure as one transaction, at most once for `id`, so that a client may repeat its request. Once it has
  /// committed, a call with the same id gets its result and changes nothing. A closure that has thrown runs again.
  ///
  /// - Parameter lifetime: how long the result is kept, under a key of its own. The default is one hour.
  /// - Throws: the errors of a transaction without an id. After ``TernError/Code/outcomeUnknown``, call again with the
  ///   same id.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value: Codable>(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try checkOptions()
    return try await leader.transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line, body)
  }

  /// Runs a closure without a result as one transaction, at most once for `id`. Once it has committed, a call with the
  /// same id changes nothing, on any instance, until `lifetime` has passed. A closure that has thrown runs again.
  @_disfavoredOverload
  public nonisolated(nonsending) func transaction(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws {
    try checkOptions()
    try await leader.transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line, body)
  }

  /// Runs a closure as one transaction, once for the cluster. The name is stored with the changes and never expires, so
  /// every instance can call this at every start. See <doc:Transactions#Migrations>.
  ///
  /// - Returns: whether this call has applied the closure.
  /// - Throws: the errors of a transaction; ``TernError/Code/configuration`` if the name belongs to a change in
  ///   batches.
  @discardableResult
  public nonisolated(nonsending) func migrate(
    _ name: String, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws -> Bool {
    try checkOptions()
    return try await leader.migrate(name, fileID: fileID, line: line, body)
  }

  // MARK: reads

  /// Reads one consistent state. It uses a snapshot, so it delays no writer. See <doc:Reading>.
  ///
  /// On a Redis Cluster it runs as a transaction, so its keys must be in one slot.
  ///
  /// - Parameter body: runs on the caller's thread, and again in rare cases, such as a failover.
  /// - Throws: errors of `body`; `CancellationError`; ``TernError/Code/stale`` at the time limit.
  public nonisolated(nonsending) func read<Value: Sendable>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    let site = CallSite(fileID, line)
    guard case .node(let leader, _) = backend else { return try await readWithoutNode(at: site, body) }
    var target = ReadTarget(database: database, site: site)
    target.followsSwitch = database == 0
    // These are the steps of `Node.read`. Calling it would add an asynchronous frame, a twentieth of a short read.
    let reads: NodeReads = leader.node.reads
    var room = ResultRoom<Value>()
    defer { room.deallocate() }
    var call: ReadCall = reads.begin(consistency, within: leader.readLimit, target: target)
    do {
      if try !reads.finishAtOnce(&call, { try room.fill(from: $0, body) }) {
        try await reads.finish(&call, on: leader.node) { try room.fill(from: $0, body) }
      }
    } catch let error as TernError where error.isRedirection {
      return try await readWithoutNode(at: site, body)
    }
    return try room.take()
  }

  /// Reads on a simulated instance, or on a Redis Cluster, which may be the target of a mirror's switch.
  @inline(never)
  private nonisolated(nonsending) func readWithoutNode<Value: Sendable>(
    at site: CallSite, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    if case .simulated(let host) = backend { return try await readOwnData(on: host, at: site, body) }
    return try await transaction(fileID: site.file, line: site.line) { db in try body(db.reader) }
  }

  nonisolated(nonsending) func readOwnData<Value: Sendable>(
    on host: any NodeLeading, at site: CallSite, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await host.store.read(
      consistency, within: host.readLimit, database: database, fileID: site.file, line: site.line, body)
  }

  /// Returns a sequence that delivers the result of a closure, and a new result whenever a committed change touches the
  /// keys or index ranges that the closure has read. The first result is as fresh as that of a read. See
  /// <doc:Reading#Watch-the-result>.
  ///
  /// - Parameter body: runs on a snapshot, any number of times. The passing of time alone does not make it run.
  public func observe<Value: Sendable>(
    fileID: StaticString = #fileID, line: UInt = #line,
    _ body: @escaping @Sendable (borrowing Reader) throws -> Value
  ) -> LiveResult<Value> {
    let target = ReadTarget(database: database, site: CallSite(fileID, line))
    return LiveResult(host: backend.host?.recordHost, target: target, firstConsistency: consistency, body: body)
  }
}
