/// The number of connections of each kind, for INFO.
struct ClientSums {
  /// Replicas, the primary's link and loaders, which INFO does not count as clients.
  var nodeLinks = 0
  var inputBytesMax = 0
  var outputBytesMax = 0
  var blocked = 0
  var timed = 0
  var subscribed = 0
  var watching = 0

  mutating func add(_ session: Session) {
    guard session.gates.isDisjoint(with: [.loader, .primaryLink, .replica]) else {
      nodeLinks += 1
      return
    }
    inputBytesMax = max(inputBytesMax, session.inputBytes)
    outputBytesMax = max(outputBytesMax, session.reply.count + session.unsentBytes)
    if let wait = session.blocked {
      // As in Redis, clients that are held back by a pause count as well.
      blocked += 1
      if wait.hasDeadline { timed += 1 }
    }
    if !session.subscriptions.isEmpty { subscribed += 1 }
    if session.transaction.watchCount > 0 { watching += 1 }
  }
}

/// A count of many connections in several parts: the remaining ones, and the sums so far.
struct SessionWalk {
  static let partMax = 500
  var sessions: [Session] = []
  var sums = ClientSums()
}

/// Memory accounting for connections.
extension Engine {
  func lookAtSessions() {
    sessionWalk = SessionWalk()
    var sums = ClientSums()
    for session in sessions.values {
      sums.add(session)
      count(session)
      if now - session.lastInteraction >= Engine.quietMilliseconds { shrinkBuffers(of: session) }
    }
    clientSums = sums
  }

  private static let quietMilliseconds: Int64 = 2000

  /// Called once after each period of activity. Frees the reply buffers of a quiet session.
  private func shrinkBuffers(of session: Session) {
    guard let account = memory.accounts[session.id], account.shrunkAfter != session.lastInteraction, session.reply.count == 0 else {
      return
    }
    memory.accounts[session.id]?.shrunkAfter = session.lastInteraction
    if session.reply.capacity > Session.quietReplyBytesMax { statistics.replyBuffers.shrinks += 1 }
    session.reply.removeAll(keeping: Session.quietReplyBytesMax)
    // The driver must replace its buffer as well.
    touch(session)
  }

  /// `clientSums` changes when all connections are counted.
  func goOnLookingAtSessions() {
    var walk = sessionWalk
    sessionWalk = SessionWalk()
    if walk.sessions.isEmpty { walk.sessions = Array(sessions.values) }
    for session in walk.sessions.suffix(SessionWalk.partMax) where sessions[session.id] != nil {
      walk.sums.add(session)
      count(session)
      if now - session.lastInteraction >= Engine.quietMilliseconds { shrinkBuffers(of: session) }
    }
    walk.sessions.removeLast(min(SessionWalk.partMax, walk.sessions.count))
    if walk.sessions.isEmpty { clientSums = walk.sums } else { sessionWalk = walk }
  }

  /// The present sums. With very many connections, they can be some ticks old.
  func presentClientSums() -> ClientSums {
    if sessions.count <= SessionWalk.partMax { lookAtSessions() }
    return clientSums
  }

  // MARK: the account

  /// Updates the session's share of the account, and returns it.
  @discardableResult
  private func count(_ session: Session) -> SessionMemory {
    if session.reply.growths > 0 { statistics.replyBuffers.expansions += Int64(session.reply.takeGrowths()) }
    let known: SessionAccount? = memory.accounts[session.id]
    var account: SessionAccount = known ?? SessionAccount()
    guard !account.isEvicted else { return account.share }
    if session.outputBytes == 0 { account.invalidationBytes = 0 }
    let share = SessionMemory(session, invalidationBytes: account.invalidationBytes)
    if share == known?.share, account.invalidationBytes == known?.invalidationBytes { return share }
    memory.sessions.replace(account.share, by: share)
    account.share = share
    memory.accounts[session.id] = account
    return share
  }

  /// A command has changed the session's memory considerably (MULTI's queue).
  func recount(_ session: Session) {
    count(session)
    applyMemoryLimits()
  }

  /// An invalidation message of this size was written for the session.
  func noteInvalidation(_ bytes: Int, of session: Session) {
    // The client has read all earlier messages, as nothing else is waiting.
    if session.outputBytes <= bytes { memory.accounts[session.id]?.invalidationBytes = 0 }
    memory.accounts[session.id, default: SessionAccount()].invalidationBytes += bytes
  }

  /// The session is closed, and its memory is free.
  func forgetMemory(of session: Session) {
    guard let account = memory.accounts.removeValue(forKey: session.id) else { return }
    memory.sessions.replace(account.share, by: SessionMemory())
    applyMemoryLimits()
  }

  /// Reports the size of the driver's buffers for a session.
  ///
  /// - Parameters:
  ///   - input: received bytes that were not consumed; `capacity` is the size of their buffer
  ///   - unsent: bytes of replies that the system has not accepted yet
  package func noteBuffers(of session: Session, input: Int, capacity: Int, unsent: Int) {
    // A client in the middle of a long request is not idle.
    if input > session.inputBytes { session.lastInteraction = now }
    session.inputBytes = input
    session.inputCapacity = capacity
    session.unsentBytes = unsent
    guard sessions[session.id] != nil else { return }
    count(session)
    applyMemoryLimits()
  }

  // MARK: maxmemory-clients

  /// Closes the connections that use the most memory until the rest fits `maxmemory-clients`. Replicas, the primary's link and clients with
  /// CLIENT NO-EVICT are exempt and do not count.
  func evictClients() {
    let limit = settings.memory.clientsBytesMax
    guard limit > 0, memory.sessions.clients > limit else { return }
    var candidates: [(session: Session, bytes: Int)] = []
    for session in sessions.values
    where session.gates.isDisjoint(with: [.replica, .primaryLink, .loader, .noEvict]) && memory.accounts[session.id]?.isEvicted != true {
      candidates.append((session, count(session).clients))
    }
    candidates.sort { $0.bytes != $1.bytes ? $0.bytes > $1.bytes : $0.session.id < $1.session.id }
    for (session, bytes) in candidates where memory.sessions.clients > limit { evict(session, bytes: bytes) }
  }

  /// Closes the connection if a reply of this size alone exceeds `maxmemory-clients`. Called while the reply is built.
  package func evicts(_ session: Session, forReplyOf bytes: Int) -> Bool {
    guard let limit = replyBytesMax(of: session), bytes > limit else { return false }
    if memory.accounts[session.id]?.isEvicted != true { evict(session, bytes: bytes) }
    return true
  }

  /// nil if `maxmemory-clients` does not apply.
  package func replyBytesMax(of session: Session) -> Int? {
    let limit: Int = settings.memory.clientsBytesMax
    return limit > 0 && session.gates.isDisjoint(with: [.replica, .primaryLink, .loader, .noEvict]) ? limit : nil
  }

  private func evict(_ session: Session, bytes: Int) {
    // The connection will be closed before anything else runs, so no further one needs to be closed for its memory.
    memory.sessions.clients -= memory.accounts[session.id]?.share.clients ?? 0
    memory.accounts[session.id] = SessionAccount(isEvicted: true)
    statistics.evictedClients += 1
    kill(session)
    delegate?.report(
      .log(.notice, "Evicting client: id=\(session.id) addr=\(session.address) laddr=\(session.localAddress) tot-mem=\(bytes)"))
  }
}
