import TernQuorum

/// A failover that this sentinel leads, or wants to lead.
///
/// ```
///   election ─▶ selection ─▶ promotionOrder ─▶ promotion ─▶ reconfiguration ─▶ completion ─▶ (monitor the new primary)
///      │            │                                          ▲     ▲
///      │            └─▶ handover ──────────────────────────────┘     │   (the primary itself hands over)
///      └─▶ fence ─▶ promotion ───────────────────────────────────────┘   (the nodes are members of a quorum)
/// ```
///
/// In a guarded group (`WatchState`), `recall` precedes the fence and `recording` follows it. A renewal has phases of
/// its own (MonitoredGroup+Renewal.swift).
///
/// Every phase before `reconfiguration` can be aborted: then the old primary is monitored again. From there on the
/// promoted instance is known to be a primary, and the failover can only be completed.
package struct Failover: Sendable {
  package let epoch: UInt64
  var mode: FailoverMode
  /// A plain SENTINEL FAILOVER: if the primary does not hand over its role, a replica is promoted without it.
  var fallsBack: Bool = false
  /// Only INFO that arrived later counts as recent.
  let startedAt: Int64
  /// The requested time for which the primary may hold back writes, in milliseconds.
  var pause: Int64?
  /// In a guarded group: the records of the sentinels, from the phase `recall` on.
  var recollection: Recollection = Recollection()
  /// Counts the steps of its `Recording`, so that a late reply is not taken for one to the present step.
  var pollNumber: Int = 0
  /// In a guarded group: the member that should win.
  var successor: MemberName?
  /// The member to which the winner should hand over afterwards, and whether this is such a handover.
  var followUp: MemberName?
  var isFollowUp: Bool = false
  package internal(set) var phase = Phase.election
  /// When the phase began.
  var phaseSince: Int64

  init(epoch: UInt64, mode: FailoverMode, now: Int64) {
    self.epoch = epoch
    self.mode = mode
    startedAt = now
    phaseSince = now
  }

  package enum Phase: Hashable, Sendable {
    /// Asks the other sentinels for their votes.
    case election
    /// Chooses the best replica, as soon as all of them have sent recent INFO.
    case selection
    /// Sends SLAVEOF NO ONE to the chosen replica as soon as it is connected.
    case promotionOrder(InstanceID)
    /// Waits until the chosen instance reports that it is a primary.
    case promotion(InstanceID)
    /// The primary was asked to hand over its role to a replica.
    case handover(Handover)
    /// The members of a quorum are being asked to promise this failover's epoch.
    case fence(FenceRound)
    /// Asks the other sentinels for their records.
    case recall(Poll)
    /// Waits until the primary has stored the epoch of its renewal.
    case preparation
    /// Waits until the winner is recorded.
    case recording(Recording)
    /// Points the other replicas to the promoted instance.
    case reconfiguration(promoted: InstanceID)
    /// It only remains to monitor the promoted instance as the primary.
    case completion(promoted: InstanceID)

    var promoted: InstanceID? {
      switch self {
      case .election, .selection, .fence, .recall, .preparation, .recording: nil
      case .promotionOrder(let id), .promotion(let id), .reconfiguration(let id), .completion(let id): id
      case .handover(let handover): handover.promoted
      }
    }

    /// Whether only a group with a quorum has this phase.
    var isOfQuorum: Bool {
      switch self {
      case .fence, .recall, .preparation, .recording: true
      default: false
      }
    }

    var handover: Handover? { if case .handover(let handover) = self { handover } else { nil } }

    /// Whether this phase ends when that instance reports that it is a primary.
    func awaitsPromotion(of id: InstanceID) -> Bool {
      switch self {
      case .promotion(id): true
      case .handover(let handover): handover.promoted == id
      default: false
      }
    }

    /// The value of `failover-state` in SENTINEL MASTER.
    package var word: String {
      switch self {
      case .election: "wait_start"
      case .selection: "select_slave"
      case .promotionOrder: "send_slaveof_noone"
      case .promotion: "wait_promotion"
      case .handover: "wait_handover"
      case .fence, .recall, .preparation, .recording: "wait_fence"
      case .reconfiguration: "reconf_slaves"
      case .completion: "update_config"
      }
    }
  }

  /// Whether the next step may be possible at once. Not within a handover, which waits for replies.
  static func hasMoved(from old: Phase?, to new: Phase?) -> Bool {
    if let old = old?.handover, let new = new?.handover { return old.promoted != new.promoted }
    return old != new
  }
}

/// The reason for a failover, which decides what it may do.
package enum FailoverMode: Hashable, Sendable {
  /// The primary is down, or does not lead any member.
  case automatic
  /// The primary is up, but a member cannot follow any leader before it is fenced into a new epoch. If all data are
  /// equal, the primary stays.
  case inclusion
  /// The primary is up and stays, but has asked for a new epoch. Nothing is fenced.
  case renewal
  /// SENTINEL FAILOVER without the primary's help: the sentinels need not agree that it is down.
  case requested
  /// SENTINEL FAILOVER … COORDINATED: a healthy primary hands over its role.
  case coordinated
  /// Like `coordinated`, but requested by the primary. All sentinels know of it, so one is elected.
  case resignation
  /// SENTINEL FAILOVER … FORCE: needs neither votes nor enough answers from members.
  case forced

  /// Whether a majority of the sentinels must have voted for it. As in Redis, a requested failover needs none. But
  /// members of a quorum are fenced into an epoch, which only one sentinel may use.
  func needsVotes(fencing: Bool) -> Bool {
    switch self {
    case .automatic, .inclusion, .renewal, .resignation: true
    case .requested, .coordinated: fencing
    case .forced: false
    }
  }

  /// The primary is up, and can take part.
  var isPlanned: Bool { self == .coordinated || self == .resignation || self == .inclusion }
  /// The failover must result in another primary.
  var passesPrimaryBy: Bool { self != .automatic && self != .inclusion && self != .renewal }
  /// Requested with SENTINEL FAILOVER.
  var isByCommand: Bool { self == .requested || self == .coordinated || self == .forced }
}
