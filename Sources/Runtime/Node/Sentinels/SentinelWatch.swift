internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// What a node knows about the sentinels that watch it, and about its place in their group. The node's lock guards it.
///
/// A node without `tern-join` is *plain* at first: it has no `QuorumNode`, and follows Redis's rules. It *joins* a
/// quorum while it runs, and may *leave* it again (rules 24 and 30 of Sources/Cluster/QuorumRules.md).
///
///     plain primary ── the sentinels give it an epoch ──▶ leader
///     plain replica ── its leader invites it ───────────▶ follower
///     leader, follower ── REPLICAOF, SENTINEL REMOVE, or one of Redis's sentinels ──▶ plain
final class SentinelWatch: NodePart {
  /// Why a node joins a quorum.
  enum Purpose {
    /// It becomes the first leader. The sentinel on this session waits for the answer.
    case founding(sessionID: Int64)
    /// The leader on this link has invited it.
    case following(link: Int)
    /// It calls itself a primary, but its group has members with data, so it must take no writes.
    case waiting
  }

  /// A node's first promise, while it is being written.
  struct Joining {
    let name: MemberName
    let promise: QuorumPromise
    /// nil if the purpose has ended, and the write only takes the promise back.
    let purpose: Purpose?
  }

  /// Who has named the primary that a member follows.
  enum Source: String {
    /// An election. If the server at that address has no epoch, it is another server, or has lost its directory.
    case elected
    /// A `replicaof` that has changed since the member last followed a leader.
    case configured
    /// The command REPLICAOF.
    case directed
  }

  /// The role that a node takes when it has left its quorum.
  enum Departure {
    case primary(reason: String)
    case replica(reason: String)
  }

  /// What a primary asks of its sentinels, in the field `tern_request` of INFO.
  enum Request: String {
    case founding
    case renewal
    /// A follower can become a member only after a sentinel has reached it.
    case discovery
  }

  /// The file of this node's promise, which stays the same while it runs. nil if the node cannot join a quorum.
  var statePath: String?
  var joining: Joining?
  /// Whether this replica's latest handshake has offered to join, and the offer has not failed since.
  var hasOfferedToJoin: Bool = false
  /// `UpstreamConfiguration.needsRedisRules`, as it was when the present link to the primary began.
  var hasAskedForRedisRules: Bool = true
  var plants: QuorumPlants = []
  /// The steady time before which the node does not try to join again, after its disk has failed.
  var joinsAfter: Int64 = .min
  /// The epoch that this node had promised when it left a quorum; nil if it is a member, or never was one.
  var leftEpoch: UInt64?
  var departure: Departure?
  /// The sessions whose REPLICAOF is answered after the departure.
  var departureWaiters: [Int64] = []
  /// The relay of an earlier membership. The next one continues its link numbers, by which a leader orders links.
  var formerRelay: Relay?
  var source: Source = .configured
  /// Whether clients may take this node for the primary, although it does not lead. It then answers no reads.
  var isFormerPrimary: Bool = false
  /// When this primary began its group's first quorum, as its only member, by the steady clock.
  var foundedAt: Int64?
  /// What this follower last told its leader about its seat, and on which link.
  var toldSeat: (link: Int, wantsSeat: Bool)?
  /// When this follower first saw that it is not a member, and the offset that must be committed before it leaves.
  var pendingDeparture: (since: Int64, logEnd: Int64)?
  /// The member that the command FAILOVER has asked for, if any, and the steady time at which the request ends.
  var handover: (successor: MemberName?, until: Int64)?

  // MARK: sentinels

  private static let sentinelCountMax: Int = 512
  private static let scanPeriod: Int64 = 1000

  /// The session of each sentinel that has sent `TERN WATCH`, by its id. nil after its `SENTINEL REMOVE`.
  private var sentinels: [String: Int64?] = [:]
  private var scannedAt: Int64 = .min / 2
  /// How many sentinels of any kind were subscribed at the latest scan.
  private(set) var subscribedSentinelCount: Int = 0
  /// In how many scans in a row a sentinel was subscribed that knows nothing of epochs.
  private(set) var scansWithForeignSentinel: Int = 0

  /// The number of Tern's sentinels that are connected and watch this node.
  var sentinelCount: Int { sentinels.values.count { $0.flatMap { engine.sessions[$0] } != nil } }

  private var subscriberCount: Int { engine.pubsub.subscriberCount(ClusterTies.sentinelChannel) }

  func note(sentinel id: String, on session: Session) {
    if sentinels.count >= Self.sentinelCountMax { sentinels = [:] }
    sentinels[id] = session.id
    scannedAt = .min / 2
  }

  /// Records a sentinel's `SENTINEL REMOVE`. Returns whether it was the last: all that it knows have done the same, and
  /// no other one is connected.
  func noteRemoval(bySentinel id: String, others: [String]) -> Bool {
    if sentinels.count < Self.sentinelCountMax { sentinels[id] = .some(nil) }
    return sentinelCount == 0 && others.allSatisfy { sentinels[$0] == .some(nil) }
  }

  /// Looks for sentinels of Redis or of an earlier release, at most once a second. Tern's make their connection
  /// asynchronous before they subscribe.
  func scanForForeignSentinels() {
    guard steadyTime - scannedAt >= Self.scanPeriod else { return }
    scannedAt = steadyTime
    let subscribed: [Session] =
      subscriberCount == 0 ? [] : engine.sessions.inOrder.filter { $0.gates.contains(.subscribed) && $0.isSentinel }
    subscribedSentinelCount = subscribed.count
    scansWithForeignSentinel = subscribed.allSatisfy(\.isAsynchronous) ? 0 : scansWithForeignSentinel + 1
  }

  // MARK: members that look for their leader

  private static let visitMilliseconds: Int64 = 10_000

  /// Members that have recently expected their leader at this node's address, although it does not lead.
  private var visitors: [(entry: KnownNodes.Entry, time: Int64)] = []

  var recentVisitors: [KnownNodes.Entry] {
    visitors.filter { steadyTime - $0.time < Self.visitMilliseconds }.map(\.entry)
  }

  func note(visitor name: MemberName, at address: ServerAddress) {
    visitors = visitors.filter { $0.entry.name != name }.suffix(MemberNames.countMax)
    visitors.append((KnownNodes.Entry(name: name, address: address), steadyTime))
  }

  // MARK: requests

  /// How often a request is repeated. A renewal is urgent, because writes wait for it.
  private static func period(of request: Request) -> Int64 { request == .renewal ? 100 : 500 }

  /// What the sentinels were last told to look at, and when.
  private var told: (request: Request?, epoch: UInt64, time: Int64) = (nil, 0, .min / 2)

  /// Whether the sentinels should read this node's INFO now, because its request or its epoch is news to them.
  func takeNews(request: Request?, epoch: UInt64) -> Bool {
    let isRepeatDue: Bool = request.map { steadyTime - told.time >= Self.period(of: $0) } ?? false
    guard isRepeatDue || request != told.request || epoch != told.epoch else { return false }
    told = (request, epoch, steadyTime)
    return true
  }

  /// For how many ticks in a row this leader's only replicas have been ones that cannot be members.
  var ticksWithOnlyPlainReplicas: Int = 0

  /// Closes the connections of clients, which may take this node for the primary although it now follows another. As
  /// after a failover by Redis's sentinels, they then ask for the primary's address again.
  func dismissClients(besides replicas: ReplicaConnections) {
    for session in engine.sessions.inOrder where !session.isSentinel && !replicas.contains(session) {
      guard session.gates.isDisjoint(with: [.primaryLink, .loader, .closing, .forwarded]) else { continue }
      if case .host? = session.blocked { continue }
      disconnect(session)
    }
  }
}

extension Session {
  /// Whether the connection has the name that every sentinel gives its own.
  var isSentinel: Bool { name.starts(with: "sentinel-".utf8) }
}
