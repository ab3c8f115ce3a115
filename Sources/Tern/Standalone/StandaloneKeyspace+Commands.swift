internal import TernDrivers
internal import TernEngine
internal import TernNode

extension StandaloneKeyspace: KeyspaceWriting {
  /// Runs an encoded command on database 0, outside any closure, and returns its reply.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    try checkAlone()
    let writes: Bool = request.withViews { host.writes($0) }
    if obstacles.isOn { obstacles.noteOwnData(request) }
    let reply: Reply
    do throws(TernError) {
      if node.closures.slotCheck == .off {
        reply = try node.enterTyped(writes: writes, isUndoable: false) { (engine) throws(TernError) in
          try request.run(engine, database: 0, mayWrite: true)
        }
      } else {
        reply = try executeChecked(request, writes: writes)
      }
    } catch {
      guard error.code == .moved, request.isAboutNode else { throw error }
      return try executeWithoutData(request)
    }
    return reply
  }

  private func executeChecked(_ request: KeyspaceRequest, writes: Bool) throws(TernError) -> Reply {
    do {
      return try node.enter(writes: writes, isUndoable: node.closures.slotCheck == .refuse) { engine in
        try node.closures.tracking(.requests([request]), notes: false) {
          try request.run(engine, database: 0, mayWrite: true, tracker: $0)
        }
      }
    } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }

  /// A switch closes the data, but a health check may still ask the node about itself.
  private func executeWithoutData(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    try node.enterCoreTyped(refuses: false) { (core) throws(TernError) in
      core.engine.beginHostTransaction(isUndoable: false)
      defer { core.engine.commitHostTransaction() }
      return try request.run(core.engine, database: 0, mayWrite: false)
    }
  }
}
