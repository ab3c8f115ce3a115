/// The number of connections of each kind, for INFO.
struct ClientSums {
  /// Replicas, the primary's link, loaders and the calls of followers' programs, which INFO does not count as clients.
  var nodeLinks = 0
  var inputBytesMax = 0
  var outputBytesMax = 0
  var blocked = 0
  var timed = 0
  var subscribed = 0
  var watching = 0

  mutating func add(_ session: Session) {
    guard session.gates.isDisjoint(with: [.loader, .primaryLink, .replica, .program]) else {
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

/// Accounts for the memory of connections, and finds those that exceed `maxmemory-clients`.
final class ClientMemory {
  /// More connections than this are counted in parts.
  static let partMax: Int = 500
  private static let quietMilliseconds: Int64 = 2000

  private let sessions: SessionTable
  private var accounts: [Int64: SessionAccount] = [:]
  /// The sum of all accounts.
  private(set) var total: SessionMemory = SessionMemory()
  /// The result of the last complete count.
  private(set) var sums: ClientSums = ClientSums()
  /// A count in parts: the remaining sessions, and the sums so far.
  private var walk: (sessions: [Session], sums: ClientSums) = ([], ClientSums())
  /// For INFO.
  var replyBuffers: (shrinks: Int64, expansions: Int64) = (0, 0)

  init(_ sessions: SessionTable) { self.sessions = sessions }

  /// Counts all connections, or with `inParts` the next `partMax` of them. `sums` changes when all are counted.
  func countAll(inParts: Bool, now: Int64) {
    let limit: Int = inParts && sessions.count > Self.partMax ? Self.partMax : .max
    if limit == .max || walk.sessions.isEmpty { walk = (Array(sessions.values), ClientSums()) }
    var shrunk: [Session] = []
    for session in walk.sessions.suffix(limit) where sessions[session.id] != nil {
      walk.sums.add(session)
      count(session)
      // After the clock was set back, the last request is in the future.
      let isQuiet: Bool = abs(now - session.lastInteraction) >= Self.quietMilliseconds
      if isQuiet, shrinkBuffers(of: session) { shrunk.append(session) }
    }
    // The driver must replace its buffers as well. It sends replies in this order, so the order of a dictionary must
    // not decide it.
    for session in shrunk.sorted(by: { $0.id < $1.id }) { sessions.touch(session) }
    walk.sessions.removeLast(min(limit, walk.sessions.count))
    if walk.sessions.isEmpty { sums = walk.sums }
  }

  /// The present sums. With very many connections, they can be some ticks old.
  func presentSums(now: Int64) -> ClientSums {
    if sessions.count <= Self.partMax { countAll(inParts: false, now: now) }
    return sums
  }

  /// Frees the reply buffer of a quiet session, once after each period of activity. Returns whether it has.
  private func shrinkBuffers(of session: Session) -> Bool {
    guard let account = accounts[session.id], account.shrunkAfter != session.lastInteraction, session.reply.count == 0
    else {
      return false
    }
    accounts[session.id]?.shrunkAfter = session.lastInteraction
    if session.reply.capacity > Session.quietReplyBytesMax { replyBuffers.shrinks += 1 }
    session.reply.removeAll(keeping: Session.quietReplyBytesMax)
    return true
  }

  /// Updates the session's share of the account, and returns it.
  @discardableResult
  func count(_ session: Session) -> SessionMemory {
    if session.reply.growths > 0 { replyBuffers.expansions += Int64(session.reply.takeGrowths()) }
    let known: SessionAccount? = accounts[session.id]
    var account: SessionAccount = known ?? SessionAccount()
    guard !account.isEvicted else { return account.share }
    if session.outputBytes == 0 { account.invalidationBytes = 0 }
    let share = SessionMemory(session, invalidationBytes: account.invalidationBytes)
    if share == known?.share, account.invalidationBytes == known?.invalidationBytes { return share }
    total.replace(account.share, by: share)
    account.share = share
    accounts[session.id] = account
    return share
  }

  /// An invalidation message of this size was written for the session.
  func noteInvalidation(_ bytes: Int, of session: Session) {
    // The client has read all earlier messages, as nothing else is waiting.
    if session.outputBytes <= bytes { accounts[session.id]?.invalidationBytes = 0 }
    accounts[session.id, default: SessionAccount()].invalidationBytes += bytes
  }

  /// The session is closed, and its memory is free. Returns whether it had an account.
  func forget(_ session: Session) -> Bool {
    guard let account: SessionAccount = accounts.removeValue(forKey: session.id) else { return false }
    total.replace(account.share, by: SessionMemory())
    return true
  }

  // MARK: maxmemory-clients

  /// Links to other nodes and clients with CLIENT NO-EVICT are exempt, and do not count.
  static func isLimited(_ session: Session) -> Bool {
    session.gates.isDisjoint(with: [.replica, .primaryLink, .loader, .noEvict]) && session.origin == nil
  }

  /// The connections that may be evicted, those with the most memory first.
  func largest() -> [(session: Session, bytes: Int)] {
    sessions.values.filter { Self.isLimited($0) && accounts[$0.id]?.isEvicted != true }.map {
      (session: $0, bytes: count($0).clients)
    }
    .sorted { $0.bytes != $1.bytes ? $0.bytes > $1.bytes : $0.session.id < $1.session.id }
  }

  /// The connection will be closed before anything else runs, so no further one needs to be closed for its memory.
  /// Returns false if it was marked already.
  func markEvicted(_ session: Session) -> Bool {
    guard accounts[session.id]?.isEvicted != true else { return false }
    total.clients -= accounts[session.id]?.share.clients ?? 0
    accounts[session.id] = SessionAccount(isEvicted: true)
    return true
  }
}
