import TernWire

/// Runs a cluster from inside one of its instances, without I/O: finds the others, founds the cluster, holds elections,
/// and keeps the voters complete.
///
/// Instances send each other nothing but their `PeerStatus`, periodically and after each change. A campaign, a vote and
/// a verdict are parts of a status, so a lost or repeated message needs no handling. Each `step` decides from the
/// latest statuses alone.
///
/// The coordinator decides when to act. What is safe is decided by the node's `QuorumMachine` and by `Election`.
package struct Coordinator: Sendable {
  package var settings: CoordinatorSettings
  /// Why there is no leader, or why this instance does not take part.
  package internal(set) var wait: String?
  var clock: RunningClock = RunningClock()
  var local: LocalState
  /// The status that this instance sends to the others.
  var own: PeerStatus
  var table: PeerTable = PeerTable()
  /// The instances of this cluster that answer, without this one.
  var present: [Peer] = []
  var placement: Placement = Placement()
  var watch: LeaderMonitor = LeaderMonitor()
  var candidacy: Candidacy = Candidacy()
  var founding: Founding = Founding()
  var upkeep: Upkeep = Upkeep()
  var catchUp: CatchUp = CatchUp()
  /// When this instance was asked to stop.
  var leavingSince: Int64?
  var published: (status: PeerStatus?, view: GroupView?)
  var actions: [CoordinatorAction] = []

  /// - Parameter run: differs for each start of a process
  package init(_ settings: CoordinatorSettings, run: String, _ local: LocalState) {
    self.settings = settings
    self.local = local
    own = PeerStatus(run: run, instance: settings.instance, state: local.state)
  }

  var now: Int64 { clock.now }
  /// The round trip to the farthest voter that answers, in milliseconds.
  package var roundTrip: Int64 { table.roundTrip }
  /// The time for a connection to answer, and for a step of an election.
  var timeout: Int64 { max(settings.linkTimeout, electionTimeout) + 2 * roundTrip }
  /// The setting or the derived value, without the time for slow links.
  var electionTimeout: Int64 {
    settings.electionTimeout ?? max(table.pauses.electionTimeout(now: now), settings.lease)
  }
  /// A leader that has worked, and is then silent for this long, is replaced.
  var leaderTimeout: Int64 { electionTimeout + 2 * roundTrip }
  var state: MemberState { local.state }
  var discovers: Bool { settings.instance.size > 0 }
  /// A longer time between two steps is a pause of the process.
  var gapMax: Int64 { max(250, electionTimeout / 4) }

  /// Call this after each event, and again after the actions have been performed, until it returns none.
  ///
  /// - Parameter time: milliseconds of a monotonic clock
  package mutating func step(_ local: LocalState, at time: Int64) -> [CoordinatorAction] {
    clock.advance(to: time, gapMax: gapMax)
    notePromise(local.state)
    self.local = local
    own.state = local.state
    // The others can still log in here, so their doctors learn the cause from this status.
    if !state.isWorking, state.defect == nil, lacksMasterauth { own.state.defect = LoginRefusal.masterauthDefect }
    own.instance = settings.instance
    if !own.instance.votes { own.instance.size = 0 }
    own.isChangingVoters =
      discovers && state.role == .leader && state.voters.count.isMultiple(of: 2) && !local.mayChangeMembers
    leavingSince = state.isLeaving ? leavingSince ?? now : nil
    own.uptime = now
    own.outlook = local.outlook
    findPeers()
    reviewPlacement()
    tryLogins()
    watchLeader()
    reviewFounding()
    reviewCatchUp()
    let before: Int = actions.count
    decide()
    // Otherwise the status is about to change, and a campaign would be seen before its candidate has stood down.
    if actions.count == before { publish() }
    defer { actions = [] }
    return actions
  }

  private mutating func decide() {
    let formerWait: String? = wait
    wait = nil
    defer { if let wait, wait != formerWait { log(.warning, "No leader yet: \(wait)") } }
    guard state.role != .mixed, !state.isStopping, !isHeldBack() else {
      return endCampaign(failure: "this member cannot take part")
    }
    if adoptRoster() || vote() || applyVerdict() || advanceCampaign() || followLeader() { return }
    guard membersElect, own.campaign == nil else { return }
    if state.role == .leader, !own.isOrphaned { return lead() }
    if state.role == .leader, regainQuorum() { return }
    if isBlank { considerFounding() } else if !considerRecovery() { considerCampaign() }
  }

  /// How many milliseconds may pass until the next step.
  package var pause: Int64 {
    if own.campaign != nil { return 2 }
    let isUrgent: Bool = own.isOrphaned && wait == nil || table.isRetrying(now: now) || state.isLeaving
    return isUrgent ? 10 : min(100, max(10, leaderTimeout / 8))
  }

  /// false while a voter of a fixed list is of an earlier release, or has left the epochs (rule 11). The sentinels
  /// decide then. With discovery, only a member of an earlier release can leave the epochs, and the others go on.
  package var membersElect: Bool {
    if discovers { return true }
    guard state.role != .mixed, !present.contains(where: { $0.status.state.role == .mixed && $0.status.instance.votes })
    else {
      return false
    }
    return !table.links.contains { $0.trouble?.isStranger == true && state.voters.contains($0.memberName) }
  }

  mutating func log(_ level: LogLevel, _ text: String) { actions.append(.log(level, text)) }
}

/// Counts only the time in which the process has run. After a pause of the process or its machine, the silence of
/// others proves nothing.
struct RunningClock: Sendable {
  private(set) var now: Int64 = 0
  /// The end of the latest pause.
  private(set) var resumedAt: Int64 = 0
  private var latest: Int64?

  func gap(until time: Int64) -> Int64 { max(0, time - (latest ?? time)) }

  mutating func advance(to time: Int64, gapMax: Int64) {
    now += min(gap(until: time), gapMax)
    if gap(until: time) > gapMax { resumedAt = now }
    latest = time
  }
}
