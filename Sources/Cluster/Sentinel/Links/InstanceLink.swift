/// Identifies the connections to an instance.
struct LinkID: Hashable, Sendable {
  let rawValue: UInt64
}

/// Groups share the link to another sentinel if they agree on both of these.
struct SharedLinkKey: Hashable, Sendable {
  let runID: String
  /// The group's `auth-pass` when it met that sentinel.
  let password: [UInt8]?
}

/// An expected reply on a command connection.
struct PendingReply: Hashable, Sendable {
  enum Purpose: Hashable, Sendable {
    /// Only errors matter. `what` is the command for the log.
    case unattended(what: String)
    case ping(sentAt: Int64)
    case info
    case hello
    /// `about` is the primary in question. Replies about a replaced one are ignored.
    case primaryDown(about: InstanceID)
    /// EXEC of a SLAVEOF transaction.
    case reconfiguration
    case preparation(epoch: UInt64)
    case fence(epoch: UInt64)
    case promotion(epoch: UInt64)
    /// A request about the record of an election, to a sentinel or a node.
    case record(epoch: UInt64, step: Int)
    /// The primary prepares a new epoch.
    case renewal(epoch: UInt64)
    case follow
    /// CONFIG REWRITE, which fails on a node without a configuration file. That node has saved its role by itself.
    case rewrite
    /// FAILOVER, to a primary.
    case handover
    /// INFO of another sentinel, which shows whether it is a Tern sentinel.
    case kind
    /// AUTH with the group's password, to another sentinel.
    case groupLogin
  }
  let purpose: Purpose
  let group: String
  let instance: InstanceID
}

/// The connections to an instance, and when something last arrived. Groups with a common sentinel share its link.
struct InstanceLink: Sendable {
  struct Connection: Sendable {
    let id: SentinelConnectionID
    let since: Int64
    var isEstablished = false
    /// This sentinel's address on the connection, for hello messages.
    var localHost = ""
    var pending: [PendingReply] = []
    var isErrorLogged = false
    /// The node replies at once, without waiting for a quorum.
    var isUnheld = false
    /// The sentinel at the other end takes records and hello messages only after the password of their group.
    var needsGroupLogins: Bool = false
    /// The groups whose password was sent to that sentinel, and not refused.
    var groupLogins: Set<String> = []
  }

  /// With more unanswered commands than this, nothing periodic is sent.
  static let pendingPeriodicMax = 100
  /// With more than this, nothing is sent at all.
  static let pendingMax = 1000

  /// The names of the groups with an instance on this link, in the order in which they joined.
  var users: [String]
  /// nil for a primary or a replica.
  let sentinelID: SharedLinkKey?
  var commands: Connection?
  var subscription: Connection?
  var lastCommandsAttempt: Int64?
  var lastSubscriptionAttempt: Int64?
  /// When the oldest unanswered ping was sent, or the connection was lost. It starts with the present time, so that an
  /// instance that never answers times out, too. nil only while a connection is open and all pings are answered.
  var activePing: Int64?
  var lastPing: Int64?
  var lastAvailable: Int64
  var lastPong: Int64
  var lastSubscriptionActivity: Int64
  /// The time of the latest answered ping, in milliseconds.
  var roundTrip: Int64 = 0
  var kind = SentinelKind.unknown
  /// The sentinel at the other end takes part in the elections of guarded groups.
  var keepsRecords: Bool = false
  var loss = LinkLoss()

  init(user: String, sentinelID: SharedLinkKey?, now: Int64) {
    users = [user]
    self.sentinelID = sentinelID
    activePing = now
    lastAvailable = now
    lastPong = now
    lastSubscriptionActivity = now
  }

  var isUsable: Bool { commands?.isEstablished == true }

  func isDisconnected(role: InstanceRole) -> Bool {
    !isUsable || (role != .sentinel && subscription?.isEstablished != true)
  }

  mutating func noteRefusal(now: Int64) {
    guard loss.wasUsable, commands?.isEstablished != true, subscription?.isEstablished != true, loss.refusedSince == nil
    else { return }
    loss.refusedSince = now
  }

  /// How long the oldest ping has been unanswered.
  func silence(now: Int64) -> Int64 { activePing.map { now - $0 } ?? 0 }

  func awaitsInfo(of instance: InstanceID) -> Bool {
    commands?.pending.contains { if case .info = $0.purpose { $0.instance == instance } else { false } } ?? false
  }

  /// The link expects the reply to a published hello message.
  func awaitsHello(of instance: InstanceID) -> Bool {
    commands?.pending.contains { if case .hello = $0.purpose { $0.instance == instance } else { false } } ?? false
  }

  /// Resets the link, as another instance is at the other end.
  mutating func forgetHistory(now: Int64) {
    lastCommandsAttempt = nil
    lastSubscriptionAttempt = nil
    activePing = now
    lastPing = nil
    lastAvailable = now
    lastPong = now
    loss = LinkLoss()
  }
}

/// Signs that the process at the other end has ended.
struct LinkLoss: Sendable {
  /// There has been a connection.
  var wasUsable = false
  /// When the latest connection ended that had lasted for some time.
  var since: Int64?
  /// Since when the instance's host has refused connections. Nothing listens at the port, and no connection is left.
  var refusedSince: Int64?

  /// The minimum time between two attempts to connect. It is short right after a loss: the port of a process that is
  /// ending can outlive its connections by a few milliseconds, and only a refusal shows that the process is gone.
  func retryPeriod(_ usual: Int64, now: Int64) -> Int64 {
    guard let since, refusedSince == nil, now - since < SentinelTiming.lossPeriod else { return usual }
    return min(usual, SentinelTiming.lossRetryPeriod)
  }
}

/// Whether another sentinel asks the members of a quorum for their promises before it promotes one.
enum SentinelKind: Hashable, Sendable {
  case unknown
  /// The sentinel has refused to answer.
  case undisclosed
  case fencing
  /// For example redis-sentinel.
  case notFencing
}
