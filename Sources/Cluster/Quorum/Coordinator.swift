import TernWire

/// Manages a cluster from inside one of its instances: finds the other instances, founds the cluster, holds elections,
/// and replaces voters that are missing. It is a state machine without I/O, and the node's lock guards it.
///
/// An *instance* is a process that takes part in the cluster, whether it votes or not. An *epoch* is the number of a
/// leadership, and a member's *promise* is the highest epoch that it has agreed to. Times are milliseconds of the
/// `RunningClock`, unless a comment says otherwise.
///
/// Instances send each other nothing but their `PeerStatus`, periodically and after each change. A campaign, a vote and
/// an election's winner are all fields of a status, so a lost or repeated message needs no special handling. Each
/// `step` decides from the latest statuses alone.
///
/// The coordinator decides when to act, and ensures one winner in each epoch: a member votes for one candidate, who
/// needs a majority. The node's `QuorumMachine` stores the promise, and `Election` chooses a winner that has every
/// acknowledged write.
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
  /// The reason why the cluster has no leader, or why this instance does not take part in it; nil if the latest step
  /// found no such reason.
  package internal(set) var wait: String?
  var clock: RunningClock = RunningClock()
  var local: LocalState
  /// The status that this instance sends to the other instances.
  var own: PeerStatus
  var table: PeerTable = PeerTable()
  /// The other instances of this cluster that currently answer.
  var present: [Peer] = []
  var placement: Placement = Placement()
  var rivalFounders: RivalFounders = RivalFounders()
  var monitor: LeaderMonitor = LeaderMonitor()
  var candidacy: Candidacy = Candidacy()
  var founding: Founding = Founding()
  var upkeep: Upkeep = Upkeep()
  var catchUp: CatchUp = CatchUp()
  /// When this instance was asked to stop, or nil if it is not leaving the cluster.
  var leavingSince: Int64?
  /// This instance's status as it was last published, without its constantly changing parts, and the view of the group
  /// that was last announced to the sentinel. Both are kept to detect changes.
  var published: (status: PeerStatus?, view: GroupView?)
  /// The actions that the next return from `step` hands to the caller.
  var actions: [CoordinatorAction] = []

  /// - Parameter run: An id that differs for each start of a process, so that other instances can recognize a restart.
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
  package var baseLeaderSilenceTimeout: Int64 {
    settings.electionTimeout ?? max(table.pauses.electionTimeout(now: now), settings.lease)
  }
  /// How many milliseconds a leader that has been working may be silent before it is replaced, including the allowance
  /// for slow links.
  var leaderSilenceTimeout: Int64 { baseLeaderSilenceTimeout + 2 * roundTrip }
  var state: MemberState { local.state }
  /// The longest normal interval between two steps, in milliseconds. A longer interval means that the process was
  /// paused.
  var gapMax: Int64 { max(250, baseLeaderSilenceTimeout / 4) }

  /// Decides what to do next, from the node's state and the latest statuses of the other instances. Call this method
  /// after each event, and again after performing the returned actions, until it returns no actions.
  ///
  /// - Parameter time: The current time, in milliseconds of a monotonic clock.
  package mutating func step(_ local: LocalState, at time: Int64) -> [CoordinatorAction] {
    clock.advance(to: time, gapMax: gapMax)
    notePromise(local.state)
    self.local = local
    own.state = local.state
    own.instance = settings.instance
    if !own.instance.votes { own.instance.size = 0 }
    own.isChangingVoters = state.role == .leader && state.voters.count.isMultiple(of: 2) && !local.mayChangeMembers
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
    // Publish only if `decide` has ordered nothing, because its actions are about to change the status. Other instances
    // could otherwise see a campaign before its candidate has stopped leading or following.
    if actions.count == before { publish() }
    defer { actions = [] }
    return actions
  }

  private mutating func decide() {
    let formerWait: String? = wait
    wait = nil
    defer { if let wait, wait != formerWait { log(.warning, "No leader yet: \(wait)") } }
    guard !state.isStopping, !isHeldBack() else {
      return endCampaign(failure: "this member cannot take part")
    }
    if adoptRoster() || vote() || promoteIfElected() || advanceCampaign() || followLeader() { return }
    guard own.campaign == nil else { return }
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

  mutating func log(_ level: LogLevel, _ text: String) { actions.append(.log(level, text)) }
}

/// A clock in milliseconds that counts only the time during which the process has been running. A paused process or
/// machine receives no messages, so counting the pause would make healthy instances appear to have failed.
struct RunningClock: Sendable {
  private(set) var now: Int64 = 0
  /// The value of `now` when the latest pause of the process ended.
  private(set) var resumedAt: Int64 = 0
  /// The reading of the monotonic clock at the latest `advance`.
  private var latest: Int64?

  /// Returns the milliseconds between the latest `advance` and `time`, which is a reading of the monotonic clock.
  func gap(until time: Int64) -> Int64 { max(0, time - (latest ?? time)) }

  /// Adds the time since the previous call to `now`, but at most `gapMax` milliseconds. A longer gap is a pause.
  mutating func advance(to time: Int64, gapMax: Int64) {
    now += min(gap(until: time), gapMax)
    if gap(until: time) > gapMax { resumedAt = now }
    latest = time
  }
}
