import TernWire

/// Runs a cluster from inside one of its instances, without I/O: finds the others, founds the cluster, holds elections,
/// and keeps the voters complete.
///
/// Instances send each other nothing but their `PeerStatus`, periodically and after each change. A campaign, a vote and
/// a winner are parts of a status, so a lost or repeated message needs no handling. Each `step` decides from the
/// latest statuses alone.
///
/// The coordinator decides when to act. What is safe is decided by the node's `QuorumMachine` and by `Election`.
///
/// A failover by the members takes five steps. `step` drives the first four, whose files are in `Elections`.
///
/// 1. A member notices that the leader has failed: neither the commit offset nor the lease advances, or the leader's
///    port is closed. The member is then *orphaned*, unless the leader's `BusySignaller` reports that a long command is
///    the reason (`Coordinator+Monitoring.swift`).
/// 2. If enough voters are orphaned, one of them becomes the candidate, and asks for votes in a new epoch
///    (`Coordinator+Campaign.swift`).
/// 3. Each voter *fences* its own node: the node stores the new epoch on disk, stops leading or following, and answers
///    with the position of its data. The voter publishes this answer as its vote (`Coordinator+Votes.swift`).
/// 4. The candidate chooses the winner from the votes (`Election.swift`). The winner promotes itself, and the other
///    members follow the winner when they see that it leads.
/// 5. The sentinel tells clients about the new leader (`Sentinel/Members/SentinelCore+GroupView.swift`).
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
  var monitor: LeaderMonitor = LeaderMonitor()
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
  /// How many milliseconds a peer may take to answer on a connection, or to complete a step of an election.
  var peerResponseTimeout: Int64 { max(settings.linkTimeout, baseLeaderSilenceTimeout) + 2 * roundTrip }
  /// How many milliseconds a leader may be silent, before the allowance for slow links is added. The value is
  /// `tern-election-timeout` if that is set, and is otherwise derived from the voters' recent pauses.
  var baseLeaderSilenceTimeout: Int64 {
    settings.electionTimeout ?? max(table.pauses.electionTimeout(now: now), settings.lease)
  }
  /// How many milliseconds a leader that has been working may be silent before it is replaced, including the allowance
  /// for slow links.
  var leaderSilenceTimeout: Int64 { baseLeaderSilenceTimeout + 2 * roundTrip }
  var state: MemberState { local.state }
  var discovers: Bool { settings.instance.size > 0 }
  /// A longer time between two steps is a pause of the process.
  var gapMax: Int64 { max(250, baseLeaderSilenceTimeout / 4) }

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
    monitorLeader()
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
    if adoptRoster() || vote() || promoteIfElected() || advanceCampaign() || followLeader() { return }
    guard membersElect, own.campaign == nil else { return }
    if state.role == .leader, !own.isOrphaned { return lead() }
    if state.role == .leader, regainQuorum() { return }
    if isBlank { considerFounding() } else if !considerRecovery() { considerCampaign() }
  }

  /// How many milliseconds may pass until the next step.
  package var pause: Int64 {
    if own.campaign != nil { return 2 }
    let isUrgent: Bool = own.isOrphaned && wait == nil || table.isRetrying(now: now) || state.isLeaving
    return isUrgent ? 10 : min(100, max(10, leaderSilenceTimeout / 8))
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
