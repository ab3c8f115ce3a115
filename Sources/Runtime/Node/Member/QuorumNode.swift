internal import TernEngine
package import TernQuorum
package import TernReplication

/// The state of a member of a quorum, around its `QuorumMachine`.
package final class QuorumNode: NodePart {
  /// From the start; only the timeout can change later.
  package internal(set) var configuration: QuorumConfiguration
  /// nil until the data are loaded.
  @exclusivity(unchecked) package internal(set) var machine: QuorumMachine?
  /// This start is recorded on disk. Before that, the member does not participate.
  package internal(set) var isReady = false
  @exclusivity(unchecked) var relay: Relay?
  /// Only where the members hold their own elections.
  @exclusivity(unchecked) var coordination: Coordination?
  var requests = QuorumRequests()
  var leadership = Leadership()
  var following = Following()
  private(set) var usesReadLeases: Bool = false
  @exclusivity(unchecked) package internal(set) var readLease: ReadLease = ReadLease()
  @exclusivity(unchecked) var holderWaits: HolderWaits = HolderWaits()
  var markers = EpochMarkers()
  @exclusivity(unchecked) package var busyTime: BusyTime = BusyTime()
  package let comparison: MemberComparison
  var ancestry: Ancestry = Ancestry()
  /// Why this member keeps its data instead of following its leader.
  package var alarm: String? { ancestry.alarm ?? coordination?.coordinator.alarm }

  var loaded = Loaded()
  /// `Outlook.outsideDigest`. It stays when this member leads, so that the other founders can compare theirs.
  var outsideDigest: UInt64?
  /// Facts from the files that were loaded at the start.
  struct Loaded {
    var epoch: UInt64 = 0
    /// The id in the newest marker of the log that was loaded.
    var replid: String?
    /// The newest change of the members in them.
    var membership: QuorumMembership?
    /// The files contain their end offset.
    var isPositionKnown = false
    /// How far the files once went.
    var sealed: QuorumPosition?
    var point: CommitPoint = CommitPoint()
    /// The data come from a backup, so they are not the only copy.
    var isRestored: Bool = false
  }

  package internal(set) var refusals = Refusals()

  /// Rules that the simulator breaks on purpose; set before `startQuorum`.
  package var plants: QuorumPlants = []
  /// The epoch that this node led when it crashed, for `resumesLeadership`.
  package var plantedEpoch: UInt64?

  init(_ configuration: QuorumConfiguration, _ engine: Engine, _ effects: EffectList) {
    self.configuration = configuration
    comparison = MemberComparison(engine, effects)
    super.init(engine, effects)
  }

  /// The members for an RDB file; nil while those of redis.conf count.
  var membershipText: String? {
    let membership = machine?.membership ?? loaded.membership
    return membership.flatMap { $0.version > .configured ? $0.text : nil }
  }
  var hasStarted: Bool { machine?.inPlace { _ in true } ?? false }
  /// Members hold read leases of this one, or ask for them.
  var hasHolders: Bool { machine?.inPlace { !$0.holders.isEmpty } ?? false }
  var receivedByHolders: Int64 { machine?.inPlace { $0.holders.received } ?? .max }
  var isIsolated: Bool { leadership.isolation.refusesWrites }
  /// The machine takes it over when the data are loaded.
  package internal(set) var point: CommitPoint {
    get { machine?.inPlace { $0.point } ?? loaded.point }
    set { if hasStarted { machine?.point = newValue } else { loaded.point = newValue } }
  }
  /// `QuorumMachine.committed`
  var committed: Int64? { machine?.inPlace { $0.committed } }
  package var historyEpoch: UInt64 { machine?.historyEpoch ?? loaded.epoch }
  package func historyEpoch(at offset: Int64) -> UInt64 { markers.epoch(at: offset, newest: historyEpoch) }

  func adopt(_ new: Configuration) {
    if !new.replicaIgnoreMaxmemory, !refusals.hasNotedEviction {
      log(
        .warning,
        "replica-ignore-maxmemory no is ignored: a member of a quorum must have all keys, so only the leader evicts")
    }
    refusals.hasNotedEviction = !new.replicaIgnoreMaxmemory
    configuration.timeoutMilliseconds = Int64(new.ternQuorumTimeout)
    machine?.configuration.timeoutMilliseconds = Int64(new.ternQuorumTimeout)
    relay?.adopt(new)
    usesReadLeases = new.discovers && new.membership.usesReadLeases
    busyTime.millisecondsMax = Int64(new.busyMillisecondsMax)
    guard let coordination else { return }
    var settings: CoordinatorSettings = new.coordinatorSettings
    settings.plants = coordination.coordinator.settings.plants
    coordination.coordinator.settings = settings
  }
}

/// The state of a leader around the machine. It starts over with each leadership.
struct Leadership {
  /// Connections of members that follow this leader.
  var members: [Int: MemberName] = [:]
  /// The part at the end of the log that only has the leader's own beats, which no reply depends on.
  var beats: Range<Int64> = -1 ..< -1
  /// As of the last acknowledgement.
  var leaseEnd: Int64 = .min
  /// The time of the latest beat for reads without a lease. One per millisecond is enough.
  var barrierAt: Int64 = .min
  var needsBarrier = false
  var isolation: Isolation = Isolation()
  var comparison: ComparisonLeader = ComparisonLeader()
}

/// The state of a follower around the machine.
struct Following {
  var pressure: SavePressure = SavePressure()
  var lastAcknowledgement: (offset: Int64, at: Int64) = (-1, .min)
  /// The latest FACK.
  var lastSynced: (link: Int, offset: Int64) = (-1, -1)
  /// The leader that `notLeaderText` contains, or the reason for its absence; nil before the text is created.
  var namedLeader: (leader: ServerAddress?, epoch: UInt64, absence: String?)?
  /// Counts the reports which show that a quorum has answered the leader since the report before.
  private(set) var progress: Int64 = 0
  /// By the leader's clock.
  private var leaseEnd: Int64 = -1

  /// - Parameter new: only heartbeats have it
  mutating func note(committed: Int64, after known: Int64, leaseEnd new: Int64?) {
    if committed > known || committed >= 0 && new ?? leaseEnd != leaseEnd { progress += 1 }
    leaseEnd = new ?? leaseEnd
  }
}

/// Why this node does not lead or follow, and what was not acknowledged.
package struct Refusals {
  /// The latest refusal with its reason; nil while this node leads or follows an epoch.
  package internal(set) var latest: String?
  /// Writes that the end of a leadership left unacknowledged. Later refusals do not replace this text.
  var unacknowledgedAtEnd: String?
  /// Replies that got UNCERTAIN instead of an acknowledgement, since the start. Those to one batch of commands count as
  /// one.
  var unacknowledgedReplies = 0
  var unacknowledgedLoggedAt: Int64 = .min
  /// Addresses of replicas that are not members, since each is logged once.
  var notedReplicas: Set<String> = []
  /// The log has said that `replica-ignore-maxmemory no` is ignored.
  var hasNotedEviction: Bool = false

  /// For INFO.
  var text: String? {
    let reasons = [unacknowledgedAtEnd, latest].compactMap { $0 }
    return reasons.isEmpty ? nil : reasons.joined(separator: "; ")
  }

  /// The node leads or follows an epoch now.
  mutating func clear() {
    latest = nil
    unacknowledgedAtEnd = nil
  }
}

/// The positions of the latest epoch markers in the log. A file that ends before a marker belongs to the previous
/// epoch.
struct EpochMarkers {
  /// The oldest first. `end` is `.max` until the marker is in the log.
  private var markers: [(end: Int64, epochBefore: UInt64)] = []
  private static let countMax: Int = 64

  /// A marker was received, or is about to be appended. The next end of the log includes it.
  mutating func note(epochBefore epoch: UInt64) {
    if markers.last?.end != .max { markers = markers.suffix(Self.countMax - 1) + [(.max, epoch)] }
  }

  mutating func noteLogEnd(_ logEnd: Int64) { if markers.last?.end == .max { markers[markers.count - 1].end = logEnd } }

  func epoch(at offset: Int64, newest: UInt64) -> UInt64 { markers.first { offset < $0.end }?.epochBefore ?? newest }
}
