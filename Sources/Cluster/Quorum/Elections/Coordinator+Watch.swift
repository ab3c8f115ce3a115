import TernWire

/// An instance's view of its leader's health.
struct LeaderMonitor: Sendable {
  /// The latest leader, which may be this instance.
  var leader: MemberName?
  /// When the leader was last known to commit.
  var contactAt: Int64 = 0
  /// The same without its signs of life.
  var committedAt: Int64 = 0
  /// The leaders in a row, including the present one, that have not been seen to commit.
  var unproven: Int = 0
  var relinkedAt: Int64 = .min / 2
  var link: LinkProgress = LinkProgress()
  /// When the leader was last unreachable, if the link has not shown since then that it has survived.
  var unreachableAt: Int64?
  /// A sentinel or an operator holds an election until then.
  var quietUntil: Int64 = 0
  /// The highest epoch that this coordinator has asked its node to promise.
  var orderedEpoch: UInt64 = 0
  /// It has voted or followed since its start.
  var hasTakenPart: Bool = false
  var hasHadLeader: Bool = false

  /// - Parameter name: nil for this instance
  mutating func begin(with name: MemberName?, now: Int64) {
    leader = name
    contactAt = now
    committedAt = now
    unproven += 1
    noteRelink(at: now)
  }

  mutating func noteCommit(at now: Int64) {
    contactAt = now
    committedAt = now
    unreachableAt = nil
    unproven = 0
  }

  mutating func noteRelink(at now: Int64) {
    relinkedAt = now
    unreachableAt = nil
  }

  /// Any election that somebody else has held is over.
  mutating func noteWorkingLeader() {
    hasHadLeader = true
    quietUntil = 0
  }

  mutating func noteOrder(for epoch: UInt64) {
    orderedEpoch = max(orderedEpoch, epoch)
    hasTakenPart = true
  }
}

/// Failure detection by the quorum's own signals: a leader works while its commit offset or its lease advances, or
/// while a quorum answers it.
///
/// A leader whose lock is held for long commits nothing, but says that it is busy. That counts for up to `busyMax`.
extension Coordinator {
  /// The leader that this instance could follow.
  var leader: Peer? {
    let leaders: [Peer] = present.filter { $0.status.state.role == .leader && $0.status.state.epoch >= state.promise }
    return leaders.max { $0.status.state.epoch < $1.status.state.epoch }
  }

  /// Gives the author of a promise that this coordinator has not asked for time to finish.
  mutating func notePromise(_ new: MemberState) {
    if new.promise > max(state.promise, watch.orderedEpoch) { watch.quietUntil = now + timeout }
  }

  mutating func watchLeader() {
    let leader: Peer? = leader
    watch.link.note(local.stream, hasAdvanced: local.hasLinkAdvanced, timeout: timeout, now: clock.now)
    if local.hasLinkAdvanced { watch.unreachableAt = nil }
    if state.role == .leader {
      watch.contactAt =
        watch.leader != state.name || own.campaign != nil ? now : max(watch.contactAt, now - state.silence)
      watch.leader = state.name
      if state.isWorking { watch.unproven = 0 }
    } else if local.hasHeardLeader {
      watch.noteCommit(at: now)
    } else if leader == nil {
      // A slow leader may answer on the link just before it sends its status.
      if now - watch.link.advancedAt > timeout { watch.unreachableAt = now }
    } else if isLinking {
      watch.contactAt = now
    } else if local.hasStreamMoved, let leader {
      // The commits may be waiting for disks, which another leader would not speed up.
      watch.contactAt = max(watch.contactAt, leader.repliedAt - leader.status.state.silence)
    }
    if let leader, leader.busyAt - watch.committedAt < settings.busyMax {
      watch.contactAt = max(watch.contactAt, leader.busyAt)
    }
    if state.role == .follower, let leader, leader.status.state.epoch == state.epoch { watch.leader = leader.name }
    if state.role != .leader, let leader { own.barred = leader.status.barred }
    if state.isWorking { watch.noteWorkingLeader() }
    let isVacant: Bool = state.role != .leader && local.stream != .up && leader == nil && isLeaderGone
    own.isOrphaned =
      now >= watch.quietUntil && (isVacant || isLeaderOverdue && !settings.plants.has(.keepsSilentLeader))
  }

  private var extraLinkTime: Int64 { watch.link.extraTime(timeout: timeout) }

  /// The link is on its way to the stream, and an election would make it start over.
  private var isLinking: Bool {
    guard watch.unreachableAt == nil, now - watch.link.advancedAt <= extraLinkTime else { return false }
    // A leader that takes no followers answers the first steps, too, again and again.
    return local.stream == .syncing || !local.isRetryingLink && !own.isOrphaned
  }

  /// The time for a new link to a leader, up to the first commit: the handshakes of TCP, TLS and replication take a
  /// round trip for each step. It doubles with each leader that has not got that far.
  private var linkingTimeout: Int64 {
    settings.plants.has(.ignoresDelays) ? timeout : (timeout + 8 * roundTrip) << min(max(watch.unproven - 1, 0), 4)
  }

  private var isLeaderOverdue: Bool {
    let silence: Int64 = now - watch.contactAt
    // If this process was paused, the leader may have been, too, and may wake a little later.
    let wasPausedSince: Bool = watch.contactAt < clock.resumedAt
    guard watch.unproven > 0 else { return silence > (wasPausedSince ? timeout : leaderTimeout) }
    return silence > (state.role == .leader || leader != nil ? linkingTimeout : timeout)
  }

  /// The latest leader has ended or stood down. That is certain, and needs no timeout.
  private var isLeaderGone: Bool {
    guard let name = watch.leader else {
      return table.isSettled && table.links.allSatisfy { $0.trouble != .silent && $0.trouble != .busy }
    }
    if status(of: name) != nil { return true }
    return table.links.allSatisfy { $0.status?.state.name != name || $0.trouble == .gone }
  }

  /// Points the node to the newest leader, and replaces a link that has gone silent.
  mutating func followLeader() -> Bool {
    guard let leader, state.role != .leader || leader.status.state.epoch > state.epoch else { return relinkIfSilent() }
    let epoch: UInt64 = leader.status.state.epoch
    if state.promise == 0 {
      // A voter without a promise may have forgotten one, and needs a new epoch. A newcomer has never promised
      // anything.
      guard !leader.status.state.voters.contains(state.name) else { return false }
      order(.fence(epoch: epoch, released: nil), epoch)
      return true
    }
    let follows: Bool =
      state.role == .follower && state.epoch == epoch || state.promise == epoch && local.following == leader.address
    guard !follows else { return relinkIfSilent() }
    guard state.stored >= state.promise else { return false }
    watch.begin(with: leader.name, now: clock.now)
    own.isOrphaned = false
    order(.follow(epoch: epoch, leader.address), epoch)
    return true
  }

  private mutating func relinkIfSilent() -> Bool {
    guard local.following != nil, state.role != .leader, isLeaderOverdue else { return false }
    let silence: Int64 = now - max(watch.relinkedAt, watch.link.advancedAt)
    // Once to show that the link is down, and again when the leader answers. A slow leader's answer on the link may be
    // just behind.
    let hasReturned: Bool = leader != nil && watch.unreachableAt.map { now - $0 >= extraLinkTime / 8 } == true
    let isSilent: Bool = silence > linkingTimeout + extraLinkTime && (leader != nil || local.stream == .up)
    guard hasReturned || isSilent else { return false }
    if local.stream == .down { watch.link.noteStall() }
    watch.noteRelink(at: now)
    actions.append(.relink)
    return true
  }

  mutating func order(_ action: CoordinatorAction, _ epoch: UInt64) {
    watch.noteOrder(for: epoch)
    actions.append(action)
  }
}
