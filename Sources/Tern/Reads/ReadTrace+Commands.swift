internal import TernEngine
internal import TernNode

// Runs the commands of a read closure. A closure may run any command that does not write, but a snapshot contains only
// data. So some commands need the node's settings as well, and some must run on the node itself.

extension ReadTrace {
  /// The engine on which a command runs.
  private enum Route {
    /// The command needs only data, so it runs on the trace's `SnapshotViewer`.
    case viewer
    /// The command also needs the node's settings, its scripts, or the variables of its function libraries. It runs on
    /// the node if its keys are unchanged there, and otherwise on `configuredEngine()`.
    case configured
    /// The command runs on the node itself, under the lock. Either it asks about the node's current state, or it is not
    /// allowed in a read and the node produces the usual error.
    case node
  }

  private static let routes: [String: Route] = [
    "lcs": .configured, "touch": .node, "object|idletime": .node, "object|freq": .node, "ft.info": .node,
    "ft.cursor|read": .node,
    "ft.cursor|del": .node,
  ]

  func execute(_ request: KeyspaceRequest, database: Int, tracker: KeyTracker?) throws(TernError) -> Reply {
    try proceed(after: 8)
    let tracker: KeyTracker? = wantsKeys ? tracker : nil
    do {
      let route: Route = route(of: request)
      if route == .configured,
        let reply: Reply = try runOnNodeIfUnchanged(request, database: database, tracker: tracker)
      {
        return reply
      }
      return try countingAccesses(of: request) {
        try dispatch(request, to: route) { try run(request, on: $0, database: database, tracker: tracker) }
      }
    } catch {
      throw error as? TernError ?? (error as? CommandError).map { TernError($0) } ?? TernError(.other, "\(error)")
    }
  }

  private func run(_ request: KeyspaceRequest, on engine: Engine, database: Int, tracker: KeyTracker?) throws -> Reply {
    try notingExpiredKeys(of: engine) {
      try request.run(engine, database: database, mayWrite: false, tracker: tracker, inClosure: true)
    }
  }

  private func dispatch(_ request: KeyspaceRequest, to route: Route, _ run: (Engine) throws -> Reply) throws -> Reply {
    switch route {
    case .viewer:
      // TRYAGAIN means that the search index is incomplete in the snapshot. Only the node can finish building it, so
      // the command is retried there.
      do {
        return try run(viewer.engine)
      } catch let error as TernError where error.serverCode == "TRYAGAIN" && request.isSearch {}
    case .configured: return try run(try configuredEngine())
    case .node: break
    }
    return try Node.result(host).withNode { core, now in
      try core.transact(writes: false, isUndoable: false, now: now, run)
    }
  }

  /// Runs the command on the node's current data. Returns nil if it read a key that has changed since the snapshot,
  /// because the reply might then differ from the snapshot's. Comparing entry addresses is enough, since a write copies
  /// any entry that a snapshot holds.
  private func runOnNodeIfUnchanged(_ request: KeyspaceRequest, database: Int, tracker: KeyTracker?) throws -> Reply? {
    let data: TernEngine.Snapshot = try Node.result(snapshot).published.data
    let used = KeyTracker(.slotCheck)
    let outcome: Result<Reply, any Error>? = try Node.result(host).withNode { core, now in
      try core.transact(writes: false, isUndoable: false, now: now) { engine in
        let outcome = Result<Reply, any Error> { try run(request, on: engine, database: database, tracker: used) }
        // A script can select any database, so the key is compared in all databases.
        func isUnchanged(_ key: Bytes) -> Bool {
          data.databases.indices.allSatisfy {
            engine.database($0).peek(key) == key.array.withUnsafeBytes(data.reader(of: $0).entry)
          }
        }
        if SnapshotSource(engine).isCurrent(data) { return outcome }
        let areKeysUnchanged: Bool = !used.hasUnnamedKeys && used.keys.allSatisfy(isUnchanged)
        return areKeysUnchanged ? outcome : nil
      }
    }
    for key in used.keys { key.array.withUnsafeBytes { tracker?.note($0) } }
    if used.hasUnnamedKeys { tracker?.noteAllKeys() }
    return try outcome?.get()
  }

  private func route(of request: KeyspaceRequest) -> Route {
    guard let record: UnsafeMutablePointer<CommandRecord> = request.withViews({ try? viewer.table.hostCommand($0) })
    else { return .node }
    return record.pointee.flags.contains(.runsScript) ? .configured : Self.routes[record.pointee.fullName] ?? .viewer
  }

  /// Returns an engine that combines the snapshot's data with the node's settings and scripts. It is created at most
  /// once per run.
  private func configuredEngine() throws -> Engine {
    if let configured { return configured }
    let snapshot: RecordSnapshot = try Node.result(snapshot)
    let settings: SnapshotContext = try Node.result(host).withNode { core, _ in core.engine.snapshotContext }
    let engine = Engine(
      viewing: snapshot.published.data, settings, table: context.views.take(context.modules),
      monotonicNanoseconds: context.clock)
    engine.setTime(snapshot.now)
    engine.beginHostTransaction(isUndoable: false)
    configured = engine
    return engine
  }
}
