internal import TernEngine
internal import TernNode

/// A closure may run any command that does not write, but a snapshot only has data.
extension ReadTrace {
  private enum Place {
    case viewer
    /// The snapshot, with the node's settings and scripts.
    case configured
    /// The command is about the node's present state, or is refused there with the usual error.
    case node
  }

  private static let places: [String: Place] = [
    "lcs": .configured, "touch": .node, "object|idletime": .node, "object|freq": .node, "ft.info": .node, "ft.cursor|read": .node,
    "ft.cursor|del": .node,
  ]

  func execute(_ request: KeyspaceRequest, database: Int, _ watch: KeyWatch?) throws(TernError) -> Reply {
    try proceed(after: 8)
    let watch: KeyWatch? = wantsKeys ? watch : nil
    do {
      return try route(request) { try request.run($0, database: database, mayWrite: false, watch: watch, inClosure: true) }
    } catch {
      throw error as? TernError ?? (error as? CommandError).map { TernError($0) } ?? TernError(.other, "\(error)")
    }
  }

  private func route(_ request: KeyspaceRequest, _ run: (Engine) throws -> Reply) throws -> Reply {
    switch place(of: request) {
    case .viewer:
      // Only the node can complete a search index.
      do { return try run(viewer.engine) } catch let error as TernError where error.serverCode == "TRYAGAIN" && request.isSearch {}
    case .configured: return try run(try configuredEngine())
    case .node: break
    }
    return try Node.result(host).withNode { core, now in try core.transact(writes: false, isUndoable: false, now: now, run) }
  }

  private func place(of request: KeyspaceRequest) -> Place {
    guard let record: UnsafeMutablePointer<CommandRecord> = request.withViews({ try? viewer.table.hostCommand($0) }) else { return .node }
    return record.pointee.flags.contains(.runsScript) ? .configured : Self.places[record.pointee.fullName] ?? .viewer
  }

  private func configuredEngine() throws -> Engine {
    if let configured { return configured }
    let snapshot: RecordSnapshot = try Node.result(snapshot)
    let settings: SnapshotContext = try Node.result(host).withNode { core, _ in core.engine.snapshotContext }
    let engine = Engine(
      viewing: snapshot.published.data, settings, table: context.views.take(context.modules), monotonicNanoseconds: context.clock)
    engine.setTime(snapshot.now)
    engine.beginHostTransaction(isUndoable: false)
    configured = engine
    return engine
  }
}
