internal import TernEngine
internal import TernReplication

/// Clients that WAIT, WAITAOF or DEBUG SLEEP has blocked.
struct ClientWaits {
  /// WAIT and WAITAOF, in order of arrival.
  var clients: [Session] = []
  /// DEBUG SLEEP.
  var sleepers: [(session: Session, until: Int64)] = []

  mutating func forget(_ session: Session) { clients.removeAll { $0 === session } }

  var nextDeadline: Int64? {
    var next: Int64?
    for sleeper in sleepers { next = min(next ?? .max, sleeper.until) }
    for client in clients { if case .wait(_, _, _, let end?)? = client.blocked { next = min(next ?? .max, end) } }
    return next
  }
}

extension NodeCore {
  func advanceWaits() {
    checkWaits()
    guard !waits.sleepers.isEmpty else { return }
    waits.sleepers.removeAll { sleeper in
      guard now >= sleeper.until else { return false }
      engine.unblock(sleeper.session) { $0.ok() }
      return true
    }
  }

  /// Answers clients of WAIT and WAITAOF whose condition is met or whose timeout has passed.
  func checkWaits() {
    guard !waits.clients.isEmpty else { return }
    waits.clients.removeAll { session in
      guard case .wait(let offset, let local, let replicas, let deadline)? = session.blocked else { return true }
      if let local, local > 0, !configuration.appendonly {
        engine.unblock(session) { $0.error(Self.waitsWithoutFile) }
        return true
      }
      guard hasReached(offset, local: local, replicas: replicas) || deadline.map({ now >= $0 }) ?? false else { return false }
      engine.unblock(session) { answerWait($0, offset, isSynced: local != nil) }
      return true
    }
  }

  /// Whether the append-only files on disk contain the log up to `offset`.
  func isSynced(_ offset: Int64) -> Bool { aof.isOn && aof.syncedOffset >= offset }

  /// Writes the present result: the number of replicas that have the log up to `offset`, or (`isSynced`) the number of files.
  func answerWait(_ reply: ReplyBuffer, _ offset: Int64, isSynced: Bool) {
    guard isSynced else { return reply.integer(inPlace(&downstream) { $0.replicasAcknowledged(offset) }) }
    reply.array(2)
    reply.integer(self.isSynced(offset) ? 1 : 0)
    reply.integer(downstream.replicasSynced(offset))
  }

  func hasReached(_ offset: Int64, local: Int?, replicas: Int) -> Bool {
    guard let local else { return inPlace(&downstream) { $0.replicasAcknowledged(offset) } >= replicas }
    return (local == 0 || isSynced(offset)) && downstream.replicasSynced(offset) >= replicas
  }

  static let waitsWithoutFile = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."

  /// Called when more of the log is on disk, and when the append-only file is switched on or off. Answers waiting clients, and reports the
  /// new offset to this node's primary if it asked for that.
  func syncedOffsetChanged() {
    let synced = aof.isOn && aof.syncedOffset >= 0 ? aof.syncedOffset : nil
    if synced != upstream.fsyncedOffset { perform(upstream.fsynced(to: synced, now: steadyTime), Self.noBytes) }
    checkWaits()
    checkDiskWaits()
  }
}
