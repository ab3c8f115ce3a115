internal import TernEngine
package import TernQuorum
package import TernReplication

/// Holds everything that a node needs only as a member of a quorum: its `QuorumMachine`, and the state around that
/// machine. The node's lock guards all of it. Times are milliseconds of the steady clock.
///
/// The comments use these terms:
/// - A member's *promise* is the highest epoch that it has agreed to. It is stored on disk.
/// - A *marker* is the first log entry of an epoch.
/// - A *beat* is a log entry that holds the leader's commit offset. A *heartbeat* carries the same offset in the
///   replication stream, outside the log.
package final class QuorumNode: NodePart {
  /// The quorum settings that the node started with. CONFIG SET can change only the timeout among them.
  package internal(set) var configuration: QuorumConfiguration
  /// The state machine that applies the quorum's rules. It is nil until the node has loaded its data.
  @exclusivity(unchecked) package internal(set) var machine: QuorumMachine?
  /// Whether the member has recorded its current start on disk. Until then, it does not take part in the quorum.
  package internal(set) var isReady: Bool = false
  /// Forwards the commands of a follower's clients to the leader, and executes forwarded commands on the leader.
  @exclusivity(unchecked) var relay: Relay?
  /// The coordinator and its state, or nil unless the members are configured to hold their own elections.
  @exclusivity(unchecked) var coordination: Coordination?
  var requests: QuorumRequests = QuorumRequests()
  var leadership: Leadership = Leadership()
  var following: Following = Following()
  private(set) var usesReadLeases: Bool = false
  @exclusivity(unchecked) package internal(set) var readLease: ReadLease = ReadLease()
  @exclusivity(unchecked) var holderWaits: HolderWaits = HolderWaits()
  var markers: EpochMarkers = EpochMarkers()
  @exclusivity(unchecked) package var busyTime: BusyTime = BusyTime()
  package let comparison: MemberComparison
  var ancestry: Ancestry = Ancestry()
  /// The reason why this member keeps its own data instead of following a leader, or nil if it has raised no alarm.
  package var alarm: String? { ancestry.alarm ?? coordination?.coordinator.alarm }

  var loaded: Loaded = Loaded()
  /// A digest of the keys that this member started with, if they belonged to no cluster. The member keeps reporting it
  /// after it becomes the leader, so that the other founders can check whether they started with the same keys.
  var outsideDigest: UInt64?

  /// What the node has learned about its quorum from the files that it loaded.
  struct Loaded {
    /// The epoch that the loaded data belong to, or 0 if they belong to none.
    var epoch: UInt64 = 0
    /// The replication id in the newest marker of the loaded log, or nil if that log has no marker.
    var replid: String?
    /// The newest list of members that the loaded files record.
    var membership: QuorumMembership?
    /// Whether the loaded files state the log offset at which they end.
    var isPositionKnown: Bool = false
    /// A position that the log on disk is known to have reached earlier. If the loaded data end before it, the member
    /// has lost data.
    var sealed: QuorumPosition?
    var point: CommitPoint = CommitPoint()
    /// Whether the data were restored from a backup, in which case this member does not hold the only copy.
    var isRestored: Bool = false
  }

  package internal(set) var refusals: Refusals = Refusals()

  /// The bugs that the simulator plants on purpose, to prove that its checks find them. Set this before calling
  /// `NodeCore.startQuorum`.
  package var plants: QuorumPlants = []
  /// The epoch that this node led when it crashed. Only the planted bug `resumesLeadership` uses it.
  package var plantedEpoch: UInt64?

  init(_ configuration: QuorumConfiguration, engine: Engine, effects: EffectList) {
    self.configuration = configuration
    comparison = MemberComparison(engine, effects)
    super.init(engine, effects)
  }

  /// The list of members, encoded for an RDB file. It is nil until the members are known from a founding or the log.
  var membershipText: String? {
    let membership = machine?.membership ?? loaded.membership
    return membership.flatMap { $0.version > .configured ? $0.text : nil }
  }
  var hasStarted: Bool { machine?.inPlace { _ in true } ?? false }
  /// Whether any follower holds a read lease from this member, or has asked for one (rule 19).
  var hasHolders: Bool { machine?.inPlace { !$0.holders.isEmpty } ?? false }
  /// The log offset up to which all holders of read leases have received the log, or `.max` if there are no holders.
  var receivedByHolders: Int64 { machine?.inPlace { $0.holders.received } ?? .max }
  /// Whether this leader refuses writes because it has not heard from a quorum for too long. See `Isolation`.
  var isIsolated: Bool { leadership.isolation.refusesWrites }
  /// How far the log is received, stored and committed. This value lives in `loaded` until the machine starts, and in
  /// the machine afterwards.
  package internal(set) var point: CommitPoint {
    get { machine?.inPlace { $0.point } ?? loaded.point }
    set { if hasStarted { machine?.point = newValue } else { loaded.point = newValue } }
  }
  /// The log offset up to which a quorum has acknowledged this leader's log. It is nil if this node does not lead, or
  /// if its marker is not committed yet.
  var committed: Int64? { machine?.inPlace { $0.committed } }
  /// The epoch of the newest marker in this member's data.
  package var historyEpoch: UInt64 { machine?.historyEpoch ?? loaded.epoch }
  /// Returns the epoch of the newest marker in the log up to `offset`.
  package func historyEpoch(at offset: Int64) -> UInt64 { markers.epoch(at: offset, newest: historyEpoch) }

  /// Applies the settings that can change while the node runs.
  func adopt(_ new: Configuration) {
    if !new.replicaIgnoreMaxmemory, !refusals.hasNotedEviction, !configuration.isWatched {
      log(
        .warning,
        "replica-ignore-maxmemory no is ignored: a member of a quorum must have all keys, so only the leader evicts")
    }
    refusals.hasNotedEviction = !new.replicaIgnoreMaxmemory
    configuration.timeoutMilliseconds = Int64(new.ternQuorumTimeout)
    machine?.configuration.timeoutMilliseconds = Int64(new.ternQuorumTimeout)
    relay?.adopt(new, isWatched: configuration.isWatched)
    usesReadLeases = new.membership.usesReadLeases
    busyTime.millisecondsMax = Int64(new.busyMillisecondsMax)
    guard let coordination else { return }
    var settings: CoordinatorSettings = new.coordinatorSettings
    settings.plants = coordination.coordinator.settings.plants
    coordination.coordinator.settings = settings
  }
}

/// The state that a leader needs in addition to its `QuorumMachine`. It is reset for each new leadership.
struct Leadership {
  /// The name of each member that follows this leader, by the session id of its connection.
  var members: [Int: MemberName] = [:]
  /// The log offsets of the latest uninterrupted run of this leader's beats. No reply depends on a beat, so if the log
  /// ends with this run, replies do not wait for the run to be committed.
  var beats: Range<Int64> = -1 ..< -1
  /// When this leader's lease ends, as computed after the last acknowledgement from a member.
  var leaseEnd: Int64 = .min
  /// When the leader last appended a *barrier*: a beat whose commit releases the reads that ran without a lease. One
  /// barrier per millisecond is enough.
  var barrierAt: Int64 = .min
  /// Whether a read is waiting for a barrier that was postponed to the next millisecond.
  var needsBarrier: Bool = false
  var isolation: Isolation = Isolation()
  var comparison: ComparisonLeader = ComparisonLeader()
}

/// The state that a follower needs in addition to its `QuorumMachine`.
struct Following {
  var pressure: SavePressure = SavePressure()
  /// The log offset that this follower last acknowledged to its leader, and the time at which it did so.
  var lastAcknowledgement: (offset: Int64, at: Int64) = (-1, .min)
  /// The last offset that this follower reported as synced to disk (the FACK argument of `REPLCONF ACK`), and the link
  /// on which it reported that offset.
  var lastSynced: (link: Int, offset: Int64) = (-1, -1)
  /// The facts from which the engine's `notLeaderText` was last built: the leader and its epoch, or the reason why
  /// there is no leader. It is nil if the text must be built anew.
  var namedLeader: (leader: ServerAddress?, epoch: UInt64, absence: String?)?
  /// The number of beats and heartbeats which showed that a quorum had answered the leader since its previous report.
  /// If this number stops growing, the leader has probably lost its quorum.
  private(set) var progress: Int64 = 0
  /// The end of the leader's lease according to its last heartbeat, in milliseconds of the leader's steady clock.
  private var leaseEnd: Int64 = -1

  /// Counts a beat or a heartbeat as progress if the leader's commit offset has advanced or its lease has changed.
  ///
  /// - Parameters:
  ///   - known: The commit offset that this follower knew before the report.
  ///   - reportedLeaseEnd: The end of the leader's lease if the report is a heartbeat, or nil if it is a beat.
  mutating func note(committed: Int64, after known: Int64, leaseEnd reportedLeaseEnd: Int64?) {
    let newLeaseEnd: Int64 = reportedLeaseEnd ?? leaseEnd
    let hasRenewedLease: Bool = committed >= 0 && newLeaseEnd != leaseEnd
    if committed > known || hasRenewedLease { progress += 1 }
    leaseEnd = newLeaseEnd
  }
}

/// Diagnostics for INFO and the server log: why this node does not lead or follow, which replies the quorum failed to
/// acknowledge, and which warnings have already been logged.
package struct Refusals {
  /// A description of the most recent refusal or quorum timeout. It is reset to nil when this node begins to lead or
  /// follow an epoch.
  package internal(set) var latest: String?
  /// A description of the writes that were still unacknowledged when this node stopped leading. It is kept apart from
  /// `latest` so that later refusals do not overwrite it.
  var unacknowledgedAtEnd: String?
  /// The number of replies that were replaced by the error UNCERTAIN since the node started. All replies to one batch
  /// of commands count as one.
  var unacknowledgedReplies: Int = 0
  /// When the node last logged a warning about replies that timed out, or `.min` if it never has.
  var unacknowledgedLoggedAt: Int64 = .min
  /// The addresses of the replicas that have connected without being members. The set ensures that the warning about
  /// each is logged only once.
  var notedReplicas: Set<String> = []
  /// Whether the node has already logged the warning that it ignores `replica-ignore-maxmemory no`.
  var hasNotedEviction: Bool = false

  /// The recorded problems as one line for INFO, or nil if there are none.
  var text: String? {
    let reasons = [unacknowledgedAtEnd, latest].compactMap { $0 }
    return reasons.isEmpty ? nil : reasons.joined(separator: "; ")
  }

  /// Forgets the descriptions of past problems. Called when the node begins to lead or follow an epoch.
  mutating func clear() {
    latest = nil
    unacknowledgedAtEnd = nil
  }
}

/// Remembers where the latest markers end in the log, so that the epoch of an earlier offset can be looked up. A file
/// that ends before a marker belongs to the epoch that preceded the marker.
struct EpochMarkers {
  /// For each marker, oldest first: its end offset in the log, and the epoch that preceded it. `end` is `.max` until
  /// the marker has been appended to the log.
  private var markers: [(end: Int64, epochBefore: UInt64)] = []
  private static let countMax: Int = 64

  /// Records a marker that was received or is about to be appended. The next call of `noteLogEnd` supplies the marker's
  /// end offset.
  mutating func note(epochBefore epoch: UInt64) {
    if markers.last?.end != .max { markers = markers.suffix(Self.countMax - 1) + [(.max, epoch)] }
  }

  mutating func noteLogEnd(_ logEnd: Int64) {
    if markers.last?.end == .max { markers[markers.count - 1].end = logEnd }
  }

  /// Returns the epoch that the log had at `offset`. That is `newest` if no marker ends after the offset.
  func epoch(at offset: Int64, newest: UInt64) -> UInt64 { markers.first { offset < $0.end }?.epochBefore ?? newest }
}
