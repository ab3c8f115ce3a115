internal import TernEngine

/// The copies that the log has up to some offset.
struct Copies {
  /// Whether this node's append-only file has it on disk; nil for WAIT, which does not ask.
  let isOnDisk: Bool?
  let replicas: Int

  func reach(local: Int?, replicas wanted: Int) -> Bool { (local ?? 0 == 0 || isOnDisk == true) && replicas >= wanted }

  func write(to reply: ReplyBuffer) {
    if let isOnDisk {
      reply.array(2)
      reply.integer(isOnDisk ? 1 : 0)
    }
    reply.integer(replicas)
  }
}

/// Clients that WAIT, WAITAOF or DEBUG SLEEP has blocked.
final class ClientWaits: NodePart {
  static let waitsWithoutFile = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."

  /// WAIT and WAITAOF, in order of arrival.
  private var clients: [Session] = []
  /// DEBUG SLEEP.
  private var sleepers: [(session: Session, until: Int64)] = []

  func add(_ session: Session) { clients.append(session) }
  func forget(_ session: Session) { clients.removeAll { $0 === session } }
  func forgetAll() { clients = [] }

  var nextDeadline: Int64? {
    var next: Int64?
    for sleeper in sleepers { next = min(next ?? .max, sleeper.until) }
    for client in clients { if case .wait(_, _, _, let end?)? = client.blocked { next = min(next ?? .max, end) } }
    return next
  }

  /// Answers clients of WAIT and WAITAOF whose condition is met or whose timeout has passed.
  func check(hasFile: Bool, copies: (_ offset: Int64, _ onDisk: Bool) -> Copies) {
    guard !clients.isEmpty else { return }
    let now: Int64 = steadyTime
    clients.removeAll { session in
      guard case .wait(let offset, let local, let replicas, let deadline)? = session.blocked else { return true }
      if let local, local > 0, !hasFile {
        engine.unblock(session) { $0.error(Self.waitsWithoutFile) }
        return true
      }
      let present: Copies = copies(offset, local != nil)
      guard present.reach(local: local, replicas: replicas) || deadline.map({ now >= $0 }) ?? false else {
        return false
      }
      engine.unblock(session, present.write)
      return true
    }
  }

  func sleep(_ session: Session, milliseconds: Int64) {
    engine.block(session, .host("debug sleep"))
    sleepers.append((session, steadyTime + milliseconds))
    effects.append(.sleep(milliseconds: milliseconds))
  }

  func wakeSleepers() {
    sleepers.removeAll { sleeper in
      guard steadyTime >= sleeper.until else { return false }
      engine.unblock(sleeper.session) { $0.ok() }
      return true
    }
  }
}
