internal import TernEngine
internal import TernNode

/// A closure may run any command that does not write, but a snapshot only has data.
extension ReadTrace {
  private enum Place {
    case viewer
    /// It needs the node's settings, scripts or the variables of its libraries.
    case configured
    /// The command is about the node's present state, or is refused there with the usual error.
    case node
  }

  private static let places: [String: Place] = [
    "lcs": .configured, "touch": .node, "object|idletime": .node, "object|freq": .node, "ft.info": .node,
    "ft.cursor|read": .node,
    "ft.cursor|del": .node,
  ]

  func execute(_ request: KeyspaceRequest, database: Int, _ watch: KeyTracker?) throws(TernError) -> Reply {
    try proceed(after: 8)
    let watch: KeyTracker? = wantsKeys ? watch : nil
    do {
      let place: Place = place(of: request)
      if place == .configured, let reply: Reply = try runOnNodeIfUnchanged(request, database: database, watch) {
        return reply
      }
      return try countingAccesses(of: request) {
        try route(request, to: place) { try run(request, on: $0, database: database, watch: watch) }
      }
    } catch {
      throw error as? TernError ?? (error as? CommandError).map { TernError($0) } ?? TernError(.other, "\(error)")
    }
  }

  private func run(_ request: KeyspaceRequest, on engine: Engine, database: Int, watch: KeyTracker?) throws -> Reply {
    try notingExpiredKeys(of: engine) {
      try request.run(engine, database: database, mayWrite: false, tracker: watch, inClosure: true)
    }
  }

  private func route(_ request: KeyspaceRequest, to place: Place, _ run: (Engine) throws -> Reply) throws -> Reply {
    switch place {
    case .viewer:
      // Only the node can complete a search index.
      do { return try run(viewer.engine) } catch let error as TernError
        where error.serverCode == "TRYAGAIN" && request.isSearch
      {}
    case .configured: return try run(try configuredEngine())
    case .node: break
    }
    return try Node.result(host).withNode { core, now in
      try core.transact(writes: false, isUndoable: false, now: now, run)
    }
  }

  /// Returns nil if the command has read a key that has changed since the snapshot. A change copies the entry.
  private func runOnNodeIfUnchanged(_ request: KeyspaceRequest, database: Int, _ watch: KeyTracker?) throws -> Reply? {
    let data: TernEngine.Snapshot = try Node.result(snapshot).published.data
    let used = KeyTracker(.slotCheck)
    let outcome: Result<Reply, any Error>? = try Node.result(host).withNode { core, now in
      try core.transact(writes: false, isUndoable: false, now: now) { engine in
        let outcome = Result<Reply, any Error> { try run(request, on: engine, database: database, watch: used) }
        // A script can select any database.
        func isUnchanged(_ key: Bytes) -> Bool {
          data.databases.indices.allSatisfy {
            engine.database($0).peek(key) == key.array.withUnsafeBytes(data.reader(of: $0).entry)
          }
        }
        return SnapshotSource(engine).isCurrent(data) || !used.hasUnnamedKeys && used.keys.allSatisfy(isUnchanged)
          ? outcome : nil
      }
    }
    for key in used.keys { key.array.withUnsafeBytes { watch?.note($0) } }
    if used.hasUnnamedKeys { watch?.noteAllKeys() }
    return try outcome?.get()
  }

  private func place(of request: KeyspaceRequest) -> Place {
    guard let record: UnsafeMutablePointer<CommandRecord> = request.withViews({ try? viewer.table.hostCommand($0) })
    else { return .node }
    return record.pointee.flags.contains(.runsScript) ? .configured : Self.places[record.pointee.fullName] ?? .viewer
  }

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
