package import TernEngine

/// The saves of the `SavedRole`, and what waits for them.
struct RoleSaves {
  /// False for the members of a cluster, which agree on their roles at each start.
  var isOn: Bool = false
  /// The number of changes of the role so far.
  var changeCount: Int = 0
  /// The end of the log at a promotion that is not saved yet. Later writes are not acknowledged before the save, since
  /// a restart in the former role would erase them.
  var heldFrom: Int64?
  /// The clients whose REPLICAOF is answered after the save.
  var waiters: [Session] = []
}

/// Tells the driver when to write the `SavedRole`.
extension NodeCore {
  /// From now on, every change of the role is saved. Call this before the data are loaded, since a replica continues
  /// the history of its files and a primary does not.
  package func start(following primary: ServerAddress?) {
    configuration.replicaof = ReplicationSource(primary)
    process.roleSaves.isOn = true
  }

  /// The role to save, and the number to report to `roleSaveEnded`; nil while a FAILOVER awaits the answer of the new
  /// primary, and may still be aborted.
  package var settledRole: (source: ReplicationSource, change: Int)? {
    failover?.phase == .handingOver ? nil : (configuration.replicaof, process.roleSaves.changeCount)
  }

  /// Call this after `configuration.replicaof` has changed.
  func noteNewRole() {
    guard process.roleSaves.isOn else { return }
    process.roleSaves.changeCount += 1
    process.roleSaves.heldFrom = configuration.replicaof.address == nil ? engine.log.endOffset : nil
    effects.append(.saveRole)
  }

  /// Answers a REPLICAOF that has changed the role, as soon as a restart would keep that role.
  func confirmNewRole(to call: Call) {
    guard process.roleSaves.isOn, call.mayBlock, !engine.isExecutingTransaction else { return call.reply.ok() }
    call.session.gates.insert(.blocked)
    call.session.blocked = .host("role")
    process.roleSaves.waiters.append(call.session)
  }

  /// The driver has saved the role, or has logged why it cannot. In both cases the node must go on.
  package func roleSaveEnded(change: Int, now: Int64) {
    guard change == process.roleSaves.changeCount else { return }
    setTime(now)
    process.roleSaves.heldFrom = nil
    updateHolding()
    for session in exchange(&process.roleSaves.waiters, with: []) { completeHostWait(session, failure: nil, now: now) }
    afterEvent()
  }
}
