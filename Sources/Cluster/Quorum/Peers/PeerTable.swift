import TernWire

/// An instance that answers.
struct Peer: Sendable {
  var address: ServerAddress
  var status: PeerStatus
  var repliedAt: Int64
  /// Its status is at least this new.
  var askedAt: Int64
  /// When it has last said that it is busy.
  var busyAt: Int64

  var name: MemberName { status.state.name }
}

/// An address where an instance may be, and the connection to it.
struct PeerLink: Sendable {
  enum Trouble: Hashable, Sendable {
    /// Nothing listens there, or it closes each connection.
    case gone
    case silent
    /// It loads its data, or runs a long script.
    case busy
    /// It has answered with this error.
    case stranger(String)

    var isStranger: Bool { if case .stranger = self { true } else { false } }
  }

  struct Connection: Sendable {
    let id: Int
    var isOpen: Bool = false
    var awaitsLogin: Bool = false
    var hasReplied: Bool = false
    /// When each unanswered status was sent.
    var unanswered: [Int64] = []
    /// When it was begun, or has last answered, or was asked with nothing unanswered.
    var movedAt: Int64
    var sentAt: Int64 = .min / 2
    var parser: RESPReplyParser = RESPReplyParser(limits: PeerLink.limits)
  }

  let address: ServerAddress
  /// When discovery, a list or another instance has last named the address.
  var namedAt: Int64
  var connection: Connection?
  var retryAt: Int64 = .min
  /// Connections in a row that ended without an answer.
  var failures: Int = 0
  var trouble: Trouble?
  /// The latest connection was refused, so its process has ended. Other failures may be those of the network.
  var isRefused: Bool = false
  var status: PeerStatus?
  var repliedAt: Int64 = .min / 2
  /// When the status that it has last answered was sent.
  var askedAt: Int64 = .min / 2
  /// Since when its answer is due. Unlike `Connection.unanswered`, this outlasts a connection that has gone silent.
  var awaitedSince: Int64?
  /// Its first and its latest sign of life since that answer.
  var busy: ClosedRange<Int64>?
  var roundTrips: RoundTrips = RoundTrips()
  /// The status has changed since it was last sent.
  var isOwedNews: Bool = false

  mutating func noteReply(now: Int64) {
    repliedAt = now
    awaitedSince = nil
    failures = 0
    trouble = nil
    isRefused = false
    busy = nil
    connection?.movedAt = now
    connection?.hasReplied = true
    if let sentAt = connection?.unanswered.first {
      askedAt = max(askedAt, sentAt)
      connection?.unanswered.removeFirst()
    }
  }

  /// A sign of life stands in for the answers that the instance cannot give meanwhile.
  mutating func noteBusy(since: Int64, now: Int64) {
    busy = since...now
    awaitedSince = nil
    repliedAt = now
    askedAt = now
    connection?.movedAt = now
    roundTrips.skip(until: now)
  }

  mutating func dropConnection(_ trouble: Trouble?, retryAt: Int64) {
    connection = nil
    if trouble != .silent { awaitedSince = nil }
    failures += 1
    isRefused = false
    self.trouble = trouble
    self.retryAt = retryAt
  }

  static var limits: RESPReplyParser.Limits {
    var limits: RESPReplyParser.Limits = RESPReplyParser.Limits()
    limits.bulkBytesMax = 16 << 10
    limits.elementsMax = PeerStatus.wordsMax
    limits.depthMax = 1
    return limits
  }
}

/// The addresses that an instance knows.
struct PeerTable: Sendable {
  static let linksMax: Int = 128

  var links: [PeerLink] = []
  var trials: [LoginTrial] = []
  private(set) var lastID: Int = 0
  /// The latest answer of discovery; nil before the first.
  var discovered: [ServerAddress]?
  var discoveryProblem: String?
  /// When it has last answered without a problem.
  var answeredAt: Int64 = .min / 2
  /// nil while a lookup is under way.
  var discoveredAt: Int64? = .min / 2
  /// The address at which others have reached this instance.
  var ownHost: String?
  /// Instances of other clusters, for messages.
  var foreigners: [String] = []
  /// The round trip to the farthest voter that answers, in milliseconds.
  var roundTrip: Int64 = 0
  var pauses: PauseRecord = PauseRecord()

  /// Discovery has answered, and each address has been tried.
  var isSettled: Bool { discovered != nil && links.allSatisfy { $0.status != nil || $0.trouble != nil } }

  /// A connection was just lost. The next attempts tell whether its process has ended.
  func isRetrying(now: Int64) -> Bool { links.contains { $0.connection == nil && $0.retryAt <= now + 20 } }

  /// Whether an instance looks for its cluster mostly at the addresses that discovery names here. One address among
  /// several proves nothing, since it may have been reused.
  func isSought(by status: PeerStatus) -> Bool {
    status.sought.count { discovered?.contains($0) == true } * 2 > status.sought.count
  }

  mutating func name(_ address: ServerAddress, now: Int64) {
    if let at = links.firstIndex(where: { $0.address == address }) {
      links[at].namedAt = now
      return
    }
    if links.count < Self.linksMax { links.append(PeerLink(address: address, namedAt: now)) }
  }

  /// After a problem the answer may be incomplete, so the earlier addresses are kept.
  mutating func noteDiscovery(_ addresses: [ServerAddress], problem: String?, now: Int64) {
    discoveredAt = now
    discoveryProblem = problem
    if problem == nil { answeredAt = now }
    let kept: [ServerAddress] = problem == nil ? [] : discovered ?? []
    discovered = Array(Set(addresses + kept).sorted { ($0.host, $0.port) < ($1.host, $1.port) }.prefix(Self.linksMax))
  }

  /// Updates each link that leads to the status's run.
  mutating func take(_ status: PeerStatus) {
    for at in links.indices
    where links[at].status.map({ $0.run == status.run && $0.sequence < status.sequence }) == true {
      links[at].status = status
    }
  }

  /// The number of a new connection.
  mutating func takeID() -> Int {
    lastID += 1
    return lastID
  }

  func index(of link: Int) -> Int? { links.firstIndex { $0.connection?.id == link } }
  func trial(on link: Int) -> Int? { trials.firstIndex { $0.attempt?.link == link } }
}
