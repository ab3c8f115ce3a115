internal import TernEngine

/// Closures that read or change several keys and records at one moment.
extension TernKeyspace {
  // MARK: transactions

  /// Runs a closure as one serializable transaction. See <doc:Transactions>.
  ///
  /// It returns when the changes are durable, and this instance shows them. They are applied once, also if the leader
  /// fails meanwhile. Cancelling the task does not interrupt `body`.
  ///
  /// On a follower, the closure runs again if another write has meanwhile changed something that the closure has used:
  ///
  /// | the closure has used | it runs again after a change of |
  /// |---|---|
  /// | a key or a record | that key |
  /// | a new id or a job | nothing, unless another instance has taken the same id |
  /// | a query, a count or a unique index | a record in the part of the index that it has read |
  /// | a text or vector search | any record of the collection |
  /// | an index that the leader lacks or may compute differently | any record of the collection |
  /// | a command that does not name its keys, such as `SCAN` | any key |
  ///
  /// During a deploy, the leader may compute an index differently if the index has a read-only computed property, or if
  /// the leader has another version of the record type. A follower's transaction cannot use a command that the leader
  /// has disabled.
  ///
  /// A follower *chains* the transactions that compete for a record or a string: each runs on the values that the
  /// earlier ones will write, and all commit in one round trip. A closure is not chained if it takes more than 50 ms,
  /// or if it uses a hash, a list, a set or a value above 64 KB that the others change. Nor is a closure that runs a
  /// search or a `SCAN` over their changes. Such transactions commit one after the other, so use a pipeline or a
  /// ``Procedure`` if they are frequent.
  ///
  /// A transaction commits within five runs, if a run takes less than three seconds and its task gets a thread
  /// promptly. A chain that breaks, as when the leader refuses one of its writes, can add up to three runs. If the
  /// caller's actor is always busy, a write of a contended key can reach its time limit.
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
    try await transaction(at: CallSite(fileID, line), body: body)
  }

  /// - Parameter isOnce: whether the closure is idempotent, because it returns its stored result if it was applied
  ///   before
  nonisolated(nonsending) func transaction<Value>(
    at site: CallSite, isOnce: Bool = false, body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    if database != 0 { obstacles?.noteDatabase(database, of: .closure(site)) }
    return try await route { instance in
      try await instance.commitClosure(commitOptions(on: instance), at: site, body: body)
    } there: { cluster in
      let meter: CallMeter? = node?.meter(.transaction, at: site)
      defer { meter?.end() }
      if isOnce { return try await ClusterTransaction.performOnce(on: cluster, within: options.timeLimit, body) }
      return try await ClusterTransaction.perform(on: cluster, within: options.timeLimit, body)
    }
  }

  /// Runs a closure as one transaction, at most once for `id`, so that a client may repeat its request. Once it has
  /// committed, a call with the same id gets its result and changes nothing. A closure that has thrown runs again.
  ///
  /// While the result is kept, it is safe to repeat the call after any error. The result is stored in a key that
  /// expires by the leader's time of day. A flush or `DEL` also removes that key. If a clock jumps forward and the
  /// result expires early, a repeated call throws ``TernError/Code/outcomeUnknown`` for the rest of the lifetime. For
  /// this purpose, each member remembers at least the last 48,000 ids, until it restarts. Outside database 0, only the
  /// members that ran the call remember its id. If the result is gone and the members have forgotten the id, a repeated
  /// call is applied again.
  ///
  /// - Parameter lifetime: how long the result is kept. The default is one hour. Choose a lifetime that exceeds any
  ///   error of your clocks.
  /// - Throws: the errors of a transaction without an id. After ``TernError/Code/outcomeUnknown``, call again with the
  ///   same id.
  @discardableResult
  public nonisolated(nonsending) func transaction<Value: Codable>(
    once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600), fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    let once = try OnceRecord(id, lifetime: lifetime, words: ["TRANSACTION"])
    return try await transaction(at: CallSite(fileID, line), isOnce: true) { db in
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
    line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws {
    try await transaction(once: id, rememberedFor: lifetime, fileID: fileID, line: line) { db -> Bool in
      try body(db)
      return true
    }
  }

  /// Runs a closure as one transaction, once for the cluster. The name is stored with the changes and never expires, so
  /// every instance can call this at every start. See <doc:LargeChanges#Migrations>.
  ///
  /// The migration's progress is in the key `__tern:once:migration:` followed by the name. That key is never evicted.
  /// Delete it to run a finished migration again.
  ///
  /// - Returns: whether this call has applied the closure.
  /// - Throws: the errors of a transaction; ``TernError/Code/configuration`` if the name belongs to a change in
  ///   batches.
  @discardableResult
  public nonisolated(nonsending) func migrate(
    _ name: String, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws -> Bool {
    let migration = MigrationKey(name: name, operation: "transaction")
    return try await transaction(fileID: fileID, line: line) { db in
      guard try migration.read(in: db.reader).map(migration.decode) == nil else { return false }
      try body(db)
      try migration.write(BatchMark(operation: migration.operation).finished, in: db)
      return true
    }
  }

  // MARK: reads

  /// Reads one consistent state. See <doc:Reading>.
  ///
  /// The closure runs on a snapshot, so it delays no writer, and other closures can run at the same time. Until it
  /// ends, the node keeps the old version of everything that is overwritten. ``Node/Configuration/longestClosure``,
  /// `MONITOR` and the command statistics ignore the closure.
  ///
  /// An error of the closure is as fresh as a result would be. So a read never reports "not found" because of a write
  /// that is undone later. After a cancellation or the time limit, the closure's queries and reads soon throw, even in
  /// the middle of a scan. The call then throws, even if the closure has ignored their errors.
  ///
  /// A script that the closure calls does not run on the snapshot. It runs under the node's lock, with the time limit
  /// for scripts. If its keys have changed since the snapshot, the script runs again on the node, with newly loaded
  /// libraries.
  ///
  /// On a Redis Cluster the closure runs as a transaction, so its keys must be in one slot.
  ///
  /// - Parameter body: runs on the caller's thread, usually once. It runs again after a failover, while indexes are
  ///   being built, or if it has met an expired key that exists again.
  /// - Throws: errors of `body`; `CancellationError`; ``TernError/Code/stale`` at the time limit.
  public nonisolated(nonsending) func read<Value: Sendable>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    let site = CallSite(fileID, line)
    guard case .node(let node) = location else { return try await readWithoutNode(at: site, body) }
    var target = ReadTarget(database: database, site: site)
    target.followsSwitch = true
    if database != 0 { obstacles?.noteDatabase(database, of: .closure(site)) }
    // These are the steps of `Instance.read`. Calling it would add an asynchronous frame, a twentieth of a short read.
    let reads: NodeReads = node.reads
    var room = ResultRoom<Value>()
    defer { room.deallocate() }
    var call: ReadCall = reads.begin(consistency, within: options.timeLimit, target: target)
    do {
      if try !reads.finishAtOnce(&call, { try room.fill(from: $0, body) }) {
        try await reads.finish(&call, on: node) { try room.fill(from: $0, body) }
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
    guard case .simulated(let instance) = location else {
      return try await transaction(at: site) { db in try body(db.reader) }
    }
    let target = ReadTarget(database: database, site: site)
    return try await instance.read(consistency, within: options.timeLimit, target: target, body)
  }

  /// Returns a sequence that delivers the result of a closure, and a new result whenever a committed change touches the
  /// keys or index ranges that the closure has read. The first result is as fresh as that of a read. See
  /// <doc:Reading#Watch-the-result>.
  ///
  /// | the closure has | it runs again after |
  /// |---|---|
  /// | read a key or a record, even a missing one | a change of that key |
  /// | run a query with an index | a change of a record in the part of the index that it has used |
  /// | scanned a collection, or searched it by words or vectors | any change of that collection |
  /// | used `SCAN`, `KEYS`, `SORT_RO`, `FT.SEARCH` or `db.count` | any change |
  ///
  /// A flush, a full sync or a transaction of many thousand keys makes all closures run again. A new version of a Lua
  /// library does not. An expired key counts as changed once the leader has removed it.
  ///
  /// - Parameter body: runs on a snapshot, any number of times. The passing of time alone does not make it run.
  public func observe<Value: Sendable>(
    fileID: StaticString = #fileID, line: UInt = #line,
    _ body: @escaping @Sendable (borrowing Reader) throws -> Value
  ) -> LiveResult<Value> {
    let target = ReadTarget(database: database, site: CallSite(fileID, line))
    let host: (any RecordHost)? = instance?.recordHost(timeLimit: options.timeLimit)
    return LiveResult(host: host, target: target, firstConsistency: consistency, body: body)
  }
}
