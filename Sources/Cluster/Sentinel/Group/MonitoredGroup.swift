package import TernQuorum

/// A state machine for one monitored primary, with its replicas and the other sentinels that monitor it.
///
/// `run` does everything that is due, and determines when it must run again. A group either monitors its primary or
/// replaces it (`failover`, with the state of each phase). `SentinelContext` has the state that it shares with other
/// groups.
package struct MonitoredGroup: Sendable {
  package let name: String
  var settings: GroupSettings
  package internal(set) var primary: MonitoredInstance
  package internal(set) var replicas: [MonitoredInstance] = []
  package internal(set) var sentinels: [MonitoredInstance] = []
  var lineage = Lineage()
  /// Set from `SENTINEL RESET` until the primary answers, or is down.
  var forgotten: ForgottenInstances?

  /// The epoch of the failover that chose the primary.
  package internal(set) var configEpoch: UInt64 = 0
  var objectiveDown = ObjectiveDown()
  var election = ElectionState()
  /// The failover in progress, or nil while the sentinel only monitors the primary.
  package internal(set) var failover: Failover?
  /// The latest logged reason for not starting a failover, or for aborting one.
  var refusal: String?
  var succession = Succession()

  /// nil as long as no node of the group reports a quorum with a list of members.
  var membership: ReportedMembership?
  var watch: WatchState = WatchState()

  /// When `run` wants to be called again.
  private(set) var nextRun: Int64 = .min

  init(name: String, primary: MonitoredInstance, settings: GroupSettings) {
    self.name = name
    self.primary = primary
    self.settings = settings
  }

  package var isObjectivelyDown: Bool { objectiveDown.isDown }
  /// This sentinel's record of the elections of a guarded group.
  package var record: ElectionRecord? { watch.record }
  package var isFailoverInProgress: Bool { failover != nil }
  /// The value of `failover-state` in SENTINEL MASTER.
  package var failoverState: String { failover?.phase.word ?? "none" }

  // MARK: running

  /// Something has changed, so `run` must be called.
  mutating func touch() { nextRun = .min }

  /// Does everything that is due, until nothing changes.
  mutating func run(_ context: inout SentinelContext) {
    var next = Int64.max
    // If all instances answer, a failover passes through most of its phases at once. It has fewer phases than this.
    for _ in 0..<12 {
      let before = failover?.phase
      next = attend(.primary, &context)
      if !context.isTilted {
        checkObjectivelyDown(&context)
        let isCandidate: Bool = guardian.resumeHandover(&context) || startFailoverIfNeeded(&context)
        advanceFailover(&context)
        askOthers(isForced: isCandidate, &context)
      }
      for r in replicas.indices { next = min(next, attend(.replica(r), &context)) }
      for s in sentinels.indices { next = min(next, attend(.sentinel(s), &context)) }
      if case .completion? = failover?.phase { switchToPromoted(&context) }
      if context.simulatedFailures.isExiting || !Failover.hasMoved(from: before, to: failover?.phase) { break }
    }
    if !context.isTilted { next = min(next, nextFailoverStep(context)) }
    // Work that is due but was not done depends on an event. Checking again soon costs little, and cannot spin.
    nextRun = next <= context.now ? context.now + 100 : next
    context.touchedGroups.remove(name)
  }

  /// Handles the connections of an instance, its periodic commands, and whether it is down. Returns when this is due
  /// again.
  private mutating func attend(_ ref: InstanceRef, _ context: inout SentinelContext) -> Int64 {
    connect(ref, &context)
    sendPeriodic(ref, &context)
    guard !context.isTilted else { return nextTraffic(ref, context) }
    checkSubjectivelyDown(ref, &context)
    return min(nextTraffic(ref, context), nextDownCheck(ref, context), nextAsk(ref, context))
  }

  // MARK: finding instances

  subscript(ref: InstanceRef) -> MonitoredInstance {
    get {
      switch ref {
      case .primary: primary
      case .replica(let i): replicas[i]
      case .sentinel(let i): sentinels[i]
      }
    }
    _modify {
      switch ref {
      case .primary: yield &primary
      case .replica(let i): yield &replicas[i]
      case .sentinel(let i): yield &sentinels[i]
      }
    }
  }

  /// Passes an instance to `body` without a copy. A copy from the subscript has a dozen references to count, which is
  /// too slow for checks of every instance at every event.
  @inline(__always)
  func with<R>(_ ref: InstanceRef, _ body: (borrowing MonitoredInstance) -> R) -> R {
    switch ref {
    case .primary: body(primary)
    case .replica(let i): body(replicas[i])
    case .sentinel(let i): body(sentinels[i])
    }
  }

  /// Primary and replicas.
  var nodes: [InstanceRef] { [.primary] + replicas.indices.map { .replica($0) } }
  var refs: [InstanceRef] { nodes + sentinels.indices.map { .sentinel($0) } }

  func ref(of id: InstanceID) -> InstanceRef? {
    if primary.id == id { return .primary }
    if let i = replicas.firstIndex(where: { $0.id == id }) { return .replica(i) }
    return sentinels.firstIndex { $0.id == id }.map { .sentinel($0) }
  }

  func ref(on link: LinkID) -> InstanceRef? { refs.first { with($0) { $0.link == link } } }

  func link(of ref: InstanceRef) -> LinkID { with(ref) { $0.link } }

  /// The promoted replica's address as soon as it is known to be a primary. Otherwise the primary's.
  package var currentAddress: SentinelAddress {
    switch failover?.phase {
    case .reconfiguration, .completion: promotedRef.map { self[$0].address } ?? primary.address
    default: primary.address
    }
  }
}

/// The position of an instance in a group.
enum InstanceRef: Hashable, Sendable {
  case primary
  case replica(Int)
  case sentinel(Int)

  /// A primary or a replica.
  var isNode: Bool { if case .sentinel = self { false } else { true } }
}
