internal import TernDrivers
internal import TernEngine
internal import TernNode

extension TernKeyspace {
  /// Runs a transaction that needs time to decide, or that must not hold the node's lock while it decides. The call
  /// reads a snapshot, computes asynchronously, and writes only if none of the watched keys has changed, as with
  /// Redis's `WATCH`. Otherwise it starts again.
  ///
  /// The call works on every instance of a cluster. An error of `compute` needs the leader's confirmation that the
  /// watched keys were up to date. Without a leader, the call throws ``TernError/Code/stale`` instead of that error.
  ///
  /// ```swift
  /// let order = try await store.optimistic(watching: ["stock:\(item)"]) { snapshot in
  ///   try await price(item, snapshot.get("stock:\(item)", as: Int.self) ?? 0)
  /// } write: { db, price in
  ///   try db.increment("stock:\(item)", by: -1)
  ///   try db.hset("order:\(id)", field: "price", value: price)
  ///   return price
  /// }
  /// ```
  ///
  /// - Parameters:
  ///   - keys: the keys that the decision depends on. A key that was removed or has expired counts as
  ///     changed.
  ///   - attempts: how often to try before giving up.
  ///   - compute: may be called several times, so it must have no side effects. Its error ends the call only if the
  ///     watched keys were up to date.
  ///   - body: writes the result of `compute`, like the closure of a transaction. An error undoes the write and ends
  ///     the call.
  /// - Throws: ``TernError/Code/conflict`` if all attempts failed, and nothing was written; the errors of
  ///   `transaction`; ``TernError/Code/refused`` on a Redis Cluster and in a simulation;
  ///   ``TernError/Code/noSuchDatabase`` for another database than 0.
  public nonisolated(nonsending) func optimistic<Key: KeyspaceBytes, Plan, Value>(
    watching keys: [Key], attempts: Int = 16, fileID: StaticString = #fileID, line: UInt = #line,
    compute: nonisolated(nonsending) (Snapshot) async throws -> Plan,
    write body: (borrowing Writer, Plan) throws -> Value
  ) async throws -> Value {
    guard let node else { throw TernError(.refused, "optimistic needs snapshots of a node: use a transaction") }
    // The short forms of a snapshot read database 0, so `compute` would decide on keys that are not watched.
    guard database == 0 else { throw TernError(.noSuchDatabase, "optimistic works only on database 0") }
    let limit: Duration = timeLimit(on: node)
    obstacles?.noteMissing("optimistic transactions", advice: "use a transaction")
    let names = keys.map { Bytes($0).array }
    for _ in 0..<max(1, attempts) {
      try Task.checkCancellation()
      let start: (snapshot: Snapshot, watch: HostWatch) = try await node.whenUnlocked(until: node.clock.after(limit)) {
        try node.enterTyped(writes: false, isUndoable: false) { (engine) throws(TernError) in
          let snapshot = Snapshot(NodeFeedHost(node: node), engine.takeSnapshot(), engine.snapshotContext)
          return (snapshot, engine.watches.begin(names, database: database))
        }
      }
      let watch: HostWatch = start.watch
      defer { node.host.soon { $0.engine.watches.end(watch) } }
      let plan: Plan
      do {
        plan = try await compute(start.snapshot)
        try start.snapshot.checkReadsWereComplete()
      } catch {
        guard !Task.isCancelled else { throw error }
        // The error counts if the keys are still the same when this instance has caught up, and that state is
        // committed.
        var call: ReadCall = node.reads.begin(
          .leader, within: options.timeLimit, target: ReadTarget(database: database))
        call.requireWholeLog()
        try await node.reads.finish(&call, on: node) { db in
          db.direct.tracker?.isExempt = true
          for name in names { _ = db.exists(Bytes(name)) }
        }
        let hasChanged: Bool = try await node.whenUnlocked(until: node.clock.after(limit)) {
          try node.reads.withNode { core, _ in core.engine.watches.isBroken(watch) }
        }
        guard hasChanged else { throw error }
        continue
      }
      try Task.checkCancellation()
      let outcome: Value? = try await ignoringSwitch.transaction(fileID: fileID, line: line) { db in
        // The watch covers the time until this attempt, and the leader's validation the rest.
        db.reader.direct.tracker?.dependencies = names.map { Bytes($0) }
        return db.database.engine.watches.isBroken(watch) ? nil : .some(try body(db, plan))
      }
      if let outcome { return outcome }
    }
    throw TernError(.conflict, "watched keys changed during each of \(max(1, attempts)) attempts")
  }
}
