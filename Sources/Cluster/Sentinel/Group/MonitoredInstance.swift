/// The role of an instance. The words are those of Redis's events and replies.
package enum InstanceRole: Hashable, Sendable {
  case primary, replica, sentinel

  package var word: String {
    switch self {
    case .primary: "master"
    case .replica: "slave"
    case .sentinel: "sentinel"
    }
  }
}

/// Identifies an instance as long as it is known. One that was removed and found again gets another id, so that replies
/// for the old one are not assigned to it.
package struct InstanceID: Hashable, Sendable {
  let rawValue: UInt64
}

/// A primary, a replica or another sentinel, as this sentinel sees it. Times are milliseconds of the machine's clock.
package struct MonitoredInstance: Sendable {
  package let id: InstanceID
  package let role: InstanceRole
  /// The group's name for a primary, `ip:port` for a replica, and the run id for a sentinel.
  package var name: String
  package var runID: String?
  package var address: SentinelAddress
  var link: LinkID
  var lastHelloSent: Int64
  var down = SubjectiveDown()

  // Primaries and replicas, from their INFO.
  var info: NodeInfo
  var replication: ReplicationInfo
  /// nil for a node that is not part of a quorum.
  package var quorum: QuorumReport?
  var member = MemberState()
  /// The progress of a replica with its new primary during a failover.
  var reconfiguration = ReplicaReconfiguration.none

  /// Another sentinel's view of the group's primary.
  var opinion: SentinelOpinion

  init(id: InstanceID, role: InstanceRole, name: String, address: SentinelAddress, link: LinkID, now: Int64) {
    self.id = id
    self.role = role
    self.name = name
    self.address = address
    self.link = link
    lastHelloSent = now
    info = NodeInfo(role: role == .replica ? .replica : .primary, roleSince: now)
    replication = ReplicationInfo(changedSince: now)
    opinion = SentinelOpinion(lastHello: now, lastReply: now)
  }

  package var isSubjectivelyDown: Bool { down.isDown }

  /// The replica started empty and has never had a link to a primary since. (Redis counts such a replica's offset from
  /// 1.) It may be an old primary that has lost its data, and was not ordered to follow the new one yet.
  var isBlank: Bool {
    info.hasKeys == false
      && (info.role == .primary || !replication.isLinkUp && replication.linkDownTime < 0 && replication.offset <= 1)
  }
}

/// SDOWN: the instance is down according to this sentinel.
struct SubjectiveDown: Sendable {
  var isDown = false
  /// When it last went down. Kept after its return.
  var since: Int64?
  /// It is up, but counts as down because a failover was requested.
  var isByRequest = false
  /// When the primary has restarted, if that was less than `master-reboot-down-after-period` ago, and it has not
  /// answered a ping since.
  var rebootSince: Int64?
  /// The instance was busy with a script, and SCRIPT KILL was sent.
  var isScriptKillSent = false
}

/// The latest INFO of a primary or replica.
struct NodeInfo: Sendable {
  /// nil before the first one.
  var received: Int64?
  /// Requests INFO at the next opportunity, whatever the period is.
  var isWanted = false
  /// The text of the reply, for SENTINEL INFO-CACHE.
  var text: [UInt8]?
  /// `primary` or `replica`.
  var role: InstanceRole
  var roleSince: Int64
  /// nil before INFO has reported it.
  var hasKeys: Bool?
  var isLoading = false
  /// The replication ids of its data.
  var histories: [String] = []
  var isTern = false
  /// Another sentinel says that this replica is the primary, which its next INFO may confirm.
  var claim: PrimaryClaim?

  init(role: InstanceRole, roleSince: Int64) {
    self.role = role
    self.roleSince = roleSince
  }
}

/// The state of a replica's replication, from its INFO. A value stays if a later INFO lacks it.
struct ReplicationInfo: Sendable {
  var primaryHost: String?
  var primaryPort = 0
  var isLinkUp = false
  /// In milliseconds. 0 while the link is up, and negative if there was none since the start.
  var linkDownTime: Int64 = 0
  var offset: UInt64 = 0
  var priority = 100
  var isAnnounced = true
  /// When its role or its primary's address last changed.
  var changedSince: Int64

  init(changedSince: Int64) { self.changedSince = changedSince }
}

/// The state of a replica that is being pointed to a promoted one.
package enum ReplicaReconfiguration: Hashable, Sendable {
  case none
  /// SLAVEOF was sent.
  case sent(at: Int64)
  /// It reports the new primary, but its replication link is not up yet.
  case inProgress
  case done

  var isUnderWay: Bool {
    switch self {
    case .sent, .inProgress: true
    case .none, .done: false
    }
  }
}

/// Another sentinel's latest statement about the group's primary, and its vote.
struct SentinelOpinion: Sendable {
  var lastHello: Int64
  /// To SENTINEL IS-MASTER-DOWN-BY-ADDR.
  var lastReply: Int64
  var lastAsk: Int64?
  var saysPrimaryIsDown = false
  var votedLeader: String?
  var votedLeaderEpoch: UInt64 = 0

  init(lastHello: Int64, lastReply: Int64) {
    self.lastHello = lastHello
    self.lastReply = lastReply
  }
}
