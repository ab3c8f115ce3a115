internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// Runs a transaction that needs time to decide, or that must not hold the node's lock while it decides. The call
  /// reads a snapshot, computes asynchronously, and writes only if none of the watched keys has changed, as with
  /// Redis's `WATCH`. Otherwise it starts again.
  ///
  /// The call works on every instance of a cluster. An error of `compute` needs the leader's confirmation that the
  /// watched keys were up to date. Without a leader, the call throws ``TernError/Code/stale`` instead of that error.
  ///
  /// ```swift
  /// let order = try await node.optimistic(watching: ["stock:\(item)"]) { snapshot in
  ///   try await price(item, snapshot.get("stock:\(item)", as: Int.self) ?? 0)
  /// } write: { db, price in
  ///   try db.increment("stock:\(item)", by: -1)
  ///   try db.hset("order:\(id)", field: "price", value: price)
  ///   return price
  /// }
  /// ```
  ///
  /// - Parameters:
  ///   - keys: the keys that the decision depends on, in `database`. A key that was removed or has expired counts as
  ///     changed.
  ///   - attempts: how often to try before giving up.
  ///   - compute: may be called several times, so it must have no side effects. Its error ends the call only if the
  ///     watched keys were up to date.
  ///   - body: writes the result of `compute`, like the closure of
  ///     ``KeyspaceTransacting/transaction(database:within:durability:fileID:line:_:)``. An error undoes the write and
  ///     ends the call.
  /// - Throws: ``TernError/Code/conflict`` if all attempts failed, and nothing was written; the errors of
  ///   `transaction`.
  public nonisolated(nonsending) func optimistic<Key: KeyspaceBytes, Plan, Value>(
    watching keys: [Key], database: Int = 0, attempts: Int = 16, fileID: StaticString = #fileID, line: UInt = #line,
    compute: nonisolated(nonsending) (Snapshot) async throws -> Plan,
    write body: (borrowing Writer, Plan) throws -> Value
  ) async throws -> Value {
    if closures.obstacles.isOn { closures.obstacles.noteOwnData("optimistic", at: CallSite(fileID, line)) }
    let names = keys.map { Bytes($0).array }
    for _ in 0..<max(1, attempts) {
      try Task.checkCancellation()
      let start: (snapshot: Snapshot, watch: HostWatch) = try await whenUnlocked {
        try enterTyped(writes: false, isUndoable: false) { (engine) throws(TernError) in
          // Creating a reader throws if there is no database with this number.
          _ = try Reader(engine, database, coder: coder)
          let snapshot = Snapshot(NodeFeedHost(node: self), engine.takeSnapshot(), engine.snapshotContext)
          return (snapshot, engine.watches.begin(names, database: database))
        }
      }
      let watch: HostWatch = start.watch
      defer { host.soon { $0.engine.watches.end(watch) } }
      let plan: Plan
      do { plan = try await compute(start.snapshot) } catch {
        guard !Task.isCancelled else { throw error }
        // The error counts if the keys are still the same when this instance has caught up, and that state is
        // committed.
        var call: ReadCall = reads.begin(.leader, within: nil, target: ReadTarget(database: database))
        call.requireWholeLog()
        try await reads.finish(&call, on: self) { db in
          db.direct.tracker?.isExempt = true
          for name in names { _ = db.exists(Bytes(name)) }
        }
        guard try await whenUnlocked({ try reads.withNode { core, _ in core.engine.watches.isBroken(watch) } }) else {
          throw error
        }
        continue
      }
      try Task.checkCancellation()
      let outcome: Value? = try await transaction(database: database, fileID: fileID, line: line) { db in
        // The watch covers the time until this attempt, and the leader's validation the rest.
        db.reader.direct.tracker?.dependencies = names.map { Bytes($0) }
        return db.database.engine.watches.isBroken(watch) ? nil : .some(try body(db, plan))
      }
      if let outcome { return outcome }
    }
    throw TernError(.conflict, "watched keys changed during each of \(max(1, attempts)) attempts")
  }
}
