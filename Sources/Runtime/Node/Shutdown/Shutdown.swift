internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The progress of a shutdown.
///
///     none ─▶ resigning ─▶ waitingForReplicas ─▶ answering ─▶ waitingForSave ─▶ saving ─▶ over
///      ▲          └─────────────────┴─ SHUTDOWN ABORT, a save that fails ──────────────┘
///
/// The phases before the save share one `shutdown-timeout`. It counts from the notice, if there was one: see
/// `beginLeaving`. All times are in `steadyTime`.
struct Shutdown {
  enum Phase: Hashable {
    case none
    /// Asks for a successor. After a failed attempt, this may take until `latest`.
    case resigning(until: Int64, latest: Int64)
    case waitingForReplicas(until: Int64)
    /// Waits for the answers to clients' writes. It ends at `quietAt` unless one is still due.
    case answering(until: Int64, quietAt: Int64)
    /// Another save is under way, and the last one comes after it.
    case waitingForSave
    case saving
    /// Everything is saved, and the driver was ordered to stop.
    case over
  }

  struct Notice {
    /// The longest time for which a node without an append-only file keeps changes unsaved.
    private static let saveMilliseconds: Int64 = 5000

    let time: Int64
    private var nextSave: Int64

    init(time: Int64) {
      self.time = time
      nextSave = time + Self.saveMilliseconds
    }

    /// Returns whether a save is due, and if so schedules the next one.
    mutating func takeDueSave(now: Int64) -> Bool {
      guard now >= nextSave else { return false }
      nextSave = now + Self.saveMilliseconds
      return true
    }
  }

  /// Changes with each step of a handover.
  struct HandoverStep: Hashable {
    let storedEpoch: UInt64
    let membership: QuorumMembership.Version
  }

  var phase = Phase.none
  private var handoverStep: HandoverStep?
  var notice: Notice?
  /// When `shutdown-timeout` is over. The first phase sets it.
  var deadline: Int64?
  /// The member has resigned, so writes no longer wait for a leader.
  var refusesWrites: Bool = false
  /// nil: decided by the save points.
  var saves: Bool?
  var isForced = false
  /// Clients of SHUTDOWN. They only get a reply if it is aborted.
  var sessions: [Session] = []
  /// DEBUG RESTART: the node starts again after this number of milliseconds.
  var restartDelay: Int64?
  /// `stop()` of an embedded node waits for the end, so no client may abort the shutdown.
  var isAwaitedByHost = false

  init(notice: Notice? = nil) { self.notice = notice }

  var isLeaving: Bool { notice != nil || phase != .none }
  /// The data no longer change.
  var isUnderWay: Bool {
    switch phase {
    case .none, .resigning: false
    case .waitingForReplicas, .answering, .waitingForSave, .saving, .over: true
    }
  }
  /// The present save is the last one.
  var isLastSave: Bool { phase == .saving || phase == .over }

  var nextDeadline: Int64? {
    switch phase {
    case .resigning(let until, _), .waitingForReplicas(let until): until
    case .answering(let until, let quietAt): min(until, quietAt)
    case .none, .waitingForSave, .saving, .over: nil
    }
  }

  /// How long sentinels have to answer with a FAILOVER or a fence (those of Redis never do), and voters to catch up.
  private static let resignationTimeout: Int64 = 1000

  /// The time for the next step of a handover, after the previous one.
  private static let handoverStepMilliseconds: Int64 = 8000
  /// With the later phases, this stays within the 30 seconds after which most platforms kill a process.
  private static let prolongedResignationMillisecondsMax: Int64 = 21_000

  /// Each phase gets this long, even if earlier ones have used up the timeout.
  private static let phaseMillisecondsMin: Int64 = 1000
  /// After the last answer, a client's next write has this long to arrive and be refused.
  static let quietMilliseconds: Int64 = 20

  /// The latest end of a phase that begins now.
  mutating func endOfPhase(timeout: Int64, now: Int64) -> Int64 {
    let end: Int64 = deadline ?? min(notice?.time ?? now, now) + timeout
    deadline = end
    return max(end, now + min(timeout, Self.phaseMillisecondsMin))
  }

  mutating func resign(saves: Bool?, isForced: Bool, latest: Int64, now: Int64) {
    (self.saves, self.isForced, phase) = (
      saves, isForced, .resigning(until: now + Self.resignationTimeout, latest: latest)
    )
  }

  /// A failover has failed because the replica was not ready in time. Gives the sentinel time for another attempt.
  mutating func prolongResignation(now: Int64) {
    guard case .resigning(let until, let latest) = phase else { return }
    phase = .resigning(until: max(until, min(now + Self.resignationTimeout, latest)), latest: latest)
  }

  /// Lets a resignation outlast `shutdown-timeout` while seats and leadership keep moving, as they do on slow disks. A
  /// voter that left earlier could take the cluster's majority with it.
  ///
  /// - Parameter timeout: `shutdown-timeout`
  mutating func prolongResignation(whileChanging step: HandoverStep, timeout: Int64, now: Int64) {
    guard case .resigning(let until, let latest) = phase, let deadline else { return }
    let previous: HandoverStep? = exchange(&handoverStep, with: step)
    guard previous != nil, previous != step else { return }
    let limit: Int64 = deadline - timeout + Self.prolongedResignationMillisecondsMax
    phase = .resigning(until: until, latest: max(latest, min(now + Self.handoverStepMilliseconds, limit)))
  }

  /// Lines for the log. Replicas in a full sync count as lagging, although the shutdown does not wait for them.
  static func report(_ all: [DownstreamMachine.Replica], logEnd: Int64, now: Int64) -> [NodeEffect] {
    let replicas = all.filter { $0.infoState != nil }
    guard !replicas.isEmpty else { return [] }
    let lagging: [NodeEffect] = replicas.filter { !$0.isOnline || $0.acknowledged < logEnd }.map {
      let behind: String = "reported offset \(logEnd - $0.acknowledged) behind master"
      return .log(
        .notice, "Lagging replica \($0.name) \(behind), lag=\($0.lagSeconds(now: now)), state=\($0.infoState ?? "").")
    }
    let summary: String =
      "\(replicas.count - lagging.count) of \(replicas.count) replicas are in sync when shutting down."
    return lagging + [.log(lagging.isEmpty ? .notice : .warning, summary)]
  }
}
