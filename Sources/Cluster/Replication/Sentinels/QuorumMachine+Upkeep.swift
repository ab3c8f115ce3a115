// Lets the members of a watched group follow the primary's replicas (rules 24 and 26), and decides when the primary
// needs a new epoch from the sentinels (rule 29).
//
// All state is part of the `QuorumMachine`, which the node's lock guards.

package import TernQuorum

extension QuorumMachine {
  /// What a watched leader has observed of its followers. Times are milliseconds.
  struct Upkeep {
    /// A longer gap between two reviews means that this process was paused, and could not expect answers.
    static let gapMax: Int64 = 150
    /// How long a new leader waits for its first lease. The members must be told to follow, and store their promises.
    static let firstLeaseWait: Int64 = 1000
    /// How long the lease may be missing while enough members are connected, and while they are not.
    static let silentWait: Int64 = 250
    static let closedWait: Int64 = 50
    /// How long beyond its lease a member may be silent before it loses its seat.
    static let absenceWait: Int64 = 300
    /// How long an epoch may stay prepared before its election counts as abandoned.
    static let preparationWait: Int64 = 1500

    var reviewedAt: Int64?
    /// When the leader first held its lease in this epoch.
    var establishedAt: Int64?
    /// For how long the leader has been without a lease, not counting its own pauses.
    var withoutLease: Int64 = 0
    /// Whether the members cannot commit, so that only an epoch without them lets writes go on.
    var isStuck: Bool = false
    /// For how long a later epoch has been prepared.
    var prepared: Int64 = 0
    /// The highest promise of a node that was refused because of it.
    var highestPromise: UInt64 = 0
    /// The first entry of a change, while its roster is being written.
    var pendingChange: QuorumMembership?
  }

  /// Whether this leader needs a new epoch: its members cannot commit, a node has promised a later epoch and so cannot
  /// follow, or the sentinels may have recorded an epoch that never began.
  package var wantsRenewal: Bool {
    let upkeep: Upkeep = leadership.upkeep
    return upkeep.isStuck || upkeep.highestPromise > promise.epoch || upkeep.prepared >= Upkeep.preparationWait
  }

  /// The highest epoch that this node has promised or prepared, or that a node has promised which wanted to follow it.
  package var highestKnownEpoch: UInt64 { max(promise.epoch, disk.preparedEpoch, leadership.upkeep.highestPromise) }

  /// Records whether a follower wants to be a member. One that stops in good order, or has priority 0, does not.
  package mutating func note(_ member: MemberName, wantsSeat: Bool) {
    leadership.progress[member]?.wantsSeat = wantsSeat
  }

  /// Whether a follower wants a seat, but no sentinel has reached it. It gets none, because an election would then wait
  /// for an answer that no sentinel can ask for.
  package var hasUndiscoveredFollower: Bool {
    leadership.progress.contains { $0.value.wantsSeat == true && !isDiscovered($0.key) }
  }

  private func isDiscovered(_ name: MemberName) -> Bool { promise.watch?.nodes.address(of: name) != nil }

  /// Whether the follower has answered within the last lease.
  package func hasHeard(_ name: MemberName, now: Int64) -> Bool {
    leadership.progress[name].map { now - $0.heardAt <= configuration.leaseMilliseconds } ?? false
  }

  /// Call this on a watched leader at least at each tick.
  ///
  /// - Parameters:
  ///   - connected: The followers whose connections are open.
  ///   - isBusy: Whether a large write is on its way, which delays the followers' answers.
  package mutating func reviewMembers(connected: Set<MemberName>, isBusy: Bool, now: Int64) -> [QuorumAction] {
    guard case .leading(let epoch, let markerEnd?) = role else { return [] }
    forgetLearners(besides: connected)
    noteLease(connected: connected, isBusy: isBusy, now: now)
    let next = QuorumMembership.Version(epoch: epoch, number: membership.version.number + 1)
    if plants.has(.goesOnAloneUnasked), leadership.upkeep.isStuck {
      leadership.changeEnd = nil
      return [.changeMembers(QuorumMembership(version: next, sets: [[configuration.own]]))]
    }
    guard mayChangeMembers, leadership.upkeep.pendingChange == nil, let old: [MemberName] = membership.sets.first else {
      return []
    }
    if let new: [MemberName] = membership.sets.dropFirst().first {
      // An inherited change may lack this leader, which must stay a member.
      return [.changeMembers(QuorumMembership(version: next, sets: [new.contains(configuration.own) ? new : old]))]
    }
    guard now < leaseEnd() else { return [] }
    let wanted: [MemberName] = wantedMembers(connected: connected, markerEnd: markerEnd, isBusy: isBusy, now: now)
    guard wanted != old else { return [] }
    let change = QuorumMembership(version: next, sets: plants.has(.changesInOneStep) ? [wanted] : [old, wanted])
    // A crash may take the entry from the log. The roster then still shows that this node was not the only member.
    leadership.upkeep.pendingChange = change
    promise.roster = change
    return persist(then: .watched(.change(change)))
  }

  private mutating func noteLease(connected: Set<MemberName>, isBusy: Bool, now: Int64) {
    var upkeep: Upkeep = leadership.upkeep
    let elapsed: Int64 = min(now - (upkeep.reviewedAt ?? now), Upkeep.gapMax)
    upkeep.reviewedAt = now
    upkeep.prepared = disk.preparedEpoch > promise.epoch ? upkeep.prepared + elapsed : 0
    let hasLinks: Bool = quorumValue(in: membership, own: 1) { connected.contains($0) ? 1 : 0 } == 1
    let hasLease: Bool = now < leaseEnd()
    if hasLease, upkeep.establishedAt == nil { upkeep.establishedAt = now }
    upkeep.withoutLease = hasLinks && (hasLease || isBusy) ? 0 : upkeep.withoutLease + elapsed
    let wait: Int64 =
      upkeep.establishedAt == nil ? Upkeep.firstLeaseWait : hasLinks ? Upkeep.silentWait : Upkeep.closedWait
    upkeep.isStuck = upkeep.withoutLease >= wait
    leadership.upkeep = upkeep
  }

  /// Returns the sorted names of this leader, of the members that still answer, and of the followers that have caught
  /// up. An absent member loses its seat soon, because an election needs all members but one.
  private func wantedMembers(connected: Set<MemberName>, markerEnd: Int64, isBusy: Bool, now: Int64) -> [MemberName] {
    let lease: Int64 = configuration.leaseMilliseconds
    let establishedAt: Int64 = leadership.upkeep.establishedAt ?? now
    let staying: [MemberName] = membership.names.filter { name in
      guard name != configuration.own else { return true }
      let progress: Progress? = leadership.progress[name]
      guard progress?.wantsSeat != false else { return false }
      let silence: Int64 = now - max(progress?.heardAt ?? .min, establishedAt)
      return silence <= lease + Upkeep.absenceWait || isBusy && connected.contains(name)
    }
    let arriving: [MemberName] = connected.subtracting(membership.names).sorted().filter { name in
      guard let progress: Progress = leadership.progress[name], progress.wantsSeat == true else { return false }
      guard isDiscovered(name) else { return false }
      let isRecent: Bool = max(progress.confirmedAt, progress.keptUpAt) >= now - 2 * lease
      return progress.acknowledged >= markerEnd && isRecent && progress.grantedAt >= now - 2 * lease
    }
    return (staying + arriving).prefix(MemberNames.countMax).sorted()
  }
}
