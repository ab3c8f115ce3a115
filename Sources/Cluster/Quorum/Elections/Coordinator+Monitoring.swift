// Detects that the leader has failed, and keeps the node's replication link pointed at the newest leader.
//
// Failure detection uses the quorum's own signals. A leader counts as working while its commit offset or its lease
// advances, or while a quorum answers it. A leader whose lock is held by a long command commits nothing, but sends
// *busy signals*, which count as signs of life for up to `CoordinatorSettings.busyMax`. A member without a working
// leader is *orphaned*, and is willing to hold an election. A member's *promise* is the highest epoch that it has
// agreed to, and a *fence* is the request to promise a new epoch.
//
// All state is part of the `Coordinator`, which the node's lock guards.

import TernWire

/// What an instance knows about its leader's health. Times are milliseconds of the `RunningClock`.
struct LeaderMonitor: Sendable {
  /// The name of the most recent leader, which may be this instance.
  var leader: MemberName?
  /// When the leader last showed that it works, by a commit or by a weaker sign of life such as a busy signal. The
  /// leader's silence is measured from this time.
  var contactAt: Int64 = 0
  /// When the leader was last seen to commit, or else when monitoring of this leader began. Busy signals do not
  /// advance this time.
  var committedAt: Int64 = 0
  /// The number of consecutive leaders, including the current leader, that have not been seen to commit.
  var unprovenLeaderCount: Int = 0
  /// When monitoring of the current leader began, or the replication link to that leader was last replaced.
  var relinkedAt: Int64 = .min / 2
  var link: LinkProgress = LinkProgress()
  /// When the leader was last found unreachable. It is reset to nil when the replication link is replaced, or shows by
  /// making progress that it has survived the outage.
  var unreachableAt: Int64?
  /// Until this time the instance does not become orphaned, because a sentinel or an operator is holding an election.
  var quietUntil: Int64 = 0
  /// The highest epoch that this coordinator has asked its node to promise.
  var orderedEpoch: UInt64 = 0
  /// Whether this instance has voted or followed a leader since its process started.
  var hasTakenPart: Bool = false
  /// Whether this instance has been a working leader or a working follower since its process started.
  var hasHadLeader: Bool = false

  /// Begins to monitor a new leader.
  ///
  /// - Parameter name: The new leader's name, or nil if this instance is about to be promoted.
  mutating func begin(with name: MemberName?, now: Int64) {
    leader = name
    contactAt = now
    committedAt = now
    unprovenLeaderCount += 1
    noteRelink(at: now)
  }

  mutating func noteCommit(at now: Int64) {
    contactAt = now
    committedAt = now
    unreachableAt = nil
    unprovenLeaderCount = 0
  }

  mutating func noteRelink(at now: Int64) {
    relinkedAt = now
    unreachableAt = nil
  }

  /// Records that the cluster has a working leader, which means that any election by a sentinel or an operator is over.
  mutating func noteWorkingLeader() {
    hasHadLeader = true
    quietUntil = 0
  }

  mutating func noteOrder(for epoch: UInt64) {
    orderedEpoch = max(orderedEpoch, epoch)
    hasTakenPart = true
  }
}

extension Coordinator {
  /// The peer that leads the highest epoch, provided that this instance's promise allows it to follow that epoch.
  var leader: Peer? {
    let leaders: [Peer] = present.filter { $0.status.state.role == .leader && $0.status.state.epoch >= state.promise }
    return leaders.max { $0.status.state.epoch < $1.status.state.epoch }
  }

  /// Postpones this instance's own elections if the node has promised an epoch that this coordinator did not ask for.
  /// The sentinel or operator that asked for the promise needs time to finish its election.
  mutating func notePromise(_ newState: MemberState) {
    if newState.promise > max(state.promise, monitor.orderedEpoch) { monitor.quietUntil = now + peerResponseTimeout }
  }

  // MARK: failure detection

  /// Records the leader's latest signs of life, and decides whether this instance is orphaned.
  mutating func monitorLeader() {
    let leader: Peer? = leader
    monitor.link.note(local.stream, hasAdvanced: local.hasLinkAdvanced, timeout: peerResponseTimeout, now: clock.now)
    if local.hasLinkAdvanced { monitor.unreachableAt = nil }
    if state.role == .leader {
      let isNewOrCampaigning: Bool = monitor.leader != state.name || own.campaign != nil
      monitor.contactAt = isNewOrCampaigning ? now : max(monitor.contactAt, now - state.silence)
      monitor.leader = state.name
      if state.isWorking { monitor.unprovenLeaderCount = 0 }
    } else if local.hasHeardLeader {
      monitor.noteCommit(at: now)
    } else if leader == nil {
      // A missing status alone does not make the leader unreachable, because a slow leader may answer on the
      // replication link just before it sends its status.
      if now - monitor.link.advancedAt > peerResponseTimeout { monitor.unreachableAt = now }
    } else if isLinking {
      monitor.contactAt = now
    } else if local.hasStreamMoved, let leader {
      // The leader sends data but commits nothing. It counts as working while a quorum answers it, because its commits
      // may be waiting for slow disks, and another leader would be no faster.
      monitor.contactAt = max(monitor.contactAt, leader.repliedAt - leader.status.state.silence)
    }
    if let leader {
      if leader.busyAt - monitor.committedAt < settings.busyMax {
        monitor.contactAt = max(monitor.contactAt, leader.busyAt)
      }
      if state.role == .follower, leader.status.state.epoch == state.epoch { monitor.leader = leader.name }
      if state.role != .leader { own.barred = leader.status.barred }
    }
    if state.isWorking { monitor.noteWorkingLeader() }
    let isUnattached: Bool = state.role != .leader && local.stream != .up
    let seesNoLeader: Bool = isUnattached && leader == nil
    let isLeadershipVacant: Bool = seesNoLeader && isLeaderGone
    own.isOrphaned = now >= monitor.quietUntil && (isLeadershipVacant || mustReplaceSilentLeader)
  }

  private var mustReplaceSilentLeader: Bool { isLeaderOverdue && !settings.plants.has(.keepsSilentLeader) }

  /// How many milliseconds a replication link may be silent, beyond the usual timeout, before its stream begins.
  private var extraLinkTime: Int64 { monitor.link.extraTime(timeout: peerResponseTimeout) }

  /// Whether the replication link is making progress in its handshake or full sync. Such progress counts as contact
  /// with the leader, because an election would force the link to start over.
  private var isLinking: Bool {
    guard monitor.unreachableAt == nil, now - monitor.link.advancedAt <= extraLinkTime else { return false }
    if local.stream == .syncing { return true }
    // A repeated handshake is not progress. A leader that accepts no followers still answers the first steps of every
    // attempt, and would otherwise never be replaced.
    return !local.isRetryingLink && !own.isOrphaned
  }

  /// The milliseconds allowed from opening a link to a leader until the first commit on that link. The handshakes of
  /// TCP, TLS and replication need a round trip for each step. The timeout doubles, up to four times, with each
  /// consecutive leader that was replaced before its first commit.
  private var firstCommitTimeout: Int64 {
    if settings.plants.has(.ignoresDelays) { return peerResponseTimeout }
    let doublings: Int = min(max(monitor.unprovenLeaderCount - 1, 0), 4)
    return (peerResponseTimeout + 8 * roundTrip) << doublings
  }

  /// Whether the leader has shown no sign of life for longer than the timeout that currently applies.
  private var isLeaderOverdue: Bool {
    let silence: Int64 = now - monitor.contactAt
    guard monitor.unprovenLeaderCount > 0 else {
      // The longer timeout applies after a pause of this process, because the leader may have been paused too, and may
      // wake slightly later.
      let wasPausedSinceContact: Bool = monitor.contactAt < clock.resumedAt
      return silence > (wasPausedSinceContact ? peerResponseTimeout : leaderSilenceTimeout)
    }
    let doesLeaderAnswer: Bool = state.role == .leader || leader != nil
    return silence > (doesLeaderAnswer ? firstCommitTimeout : peerResponseTimeout)
  }

  /// Whether the most recent leader has certainly exited or stood down, so that no timeout needs to pass. If no leader
  /// is known yet, every address must have been tried, and none may be silent or busy.
  ///
  /// The result is meaningful only while `leader` is nil: a former leader that answers has then stood down, or leads an
  /// outdated epoch.
  private var isLeaderGone: Bool {
    guard let name: MemberName = monitor.leader else {
      return table.isSettled && table.links.allSatisfy { $0.trouble != .silent && $0.trouble != .busy }
    }
    if status(of: name) != nil { return true }
    return table.links.allSatisfy { $0.status?.state.name != name || $0.trouble == .gone }
  }

  // MARK: following

  /// Orders the node to follow the newest leader, or to replace a replication link that has gone silent. Returns
  /// whether it has given an order.
  mutating func followLeader() -> Bool {
    guard let leader else { return relinkIfSilent() }
    let epoch: UInt64 = leader.status.state.epoch
    guard state.role != .leader || epoch > state.epoch else { return relinkIfSilent() }
    if state.promise == 0 {
      // A voter without a promise may have lost a promise together with its disk, so it must wait for a new epoch. An
      // instance that is not a voter is new and has never promised anything, so it may promise the leader's epoch.
      guard !leader.status.state.voters.contains(state.name) else { return false }
      order(.fence(epoch: epoch, released: nil), promising: epoch)
      return true
    }
    let isFollowing: Bool = state.role == .follower && state.epoch == epoch
    if isFollowing { return relinkIfSilent() }
    let wasOrderedToFollow: Bool = state.promise == epoch && local.following == leader.address
    if wasOrderedToFollow { return relinkIfSilent() }
    guard state.stored >= state.promise else { return false }
    monitor.begin(with: leader.name, now: clock.now)
    own.isOrphaned = false
    order(.follow(epoch: epoch, leader.address), promising: epoch)
    return true
  }

  /// Replaces the replication link to an overdue leader, and returns whether it has done so.
  ///
  /// During an outage the link is replaced twice: once when it has gone silent, so that the node reports the link as
  /// down, and again when the leader answers once more.
  private mutating func relinkIfSilent() -> Bool {
    guard local.following != nil, state.role != .leader else { return false }
    guard isLeaderOverdue else { return false }
    let silence: Int64 = now - max(monitor.relinkedAt, monitor.link.advancedAt)
    // Wait briefly after the leader's status has returned, because a slow leader's answer on the replication link may
    // arrive just after the status.
    let hasLeaderReturned: Bool = leader != nil && monitor.unreachableAt.map { now - $0 >= extraLinkTime / 8 } == true
    let isWorthReplacing: Bool = leader != nil || local.stream == .up
    let isSilent: Bool = silence > firstCommitTimeout + extraLinkTime && isWorthReplacing
    guard hasLeaderReturned || isSilent else { return false }
    if local.stream == .down { monitor.link.noteStall() }
    monitor.noteRelink(at: now)
    actions.append(.relink)
    return true
  }

  /// Queues an action that makes the node promise `epoch`. The epoch is recorded so that `notePromise` does not mistake
  /// the promise for the work of a sentinel or an operator.
  mutating func order(_ action: CoordinatorAction, promising epoch: UInt64) {
    monitor.noteOrder(for: epoch)
    actions.append(action)
  }
}
