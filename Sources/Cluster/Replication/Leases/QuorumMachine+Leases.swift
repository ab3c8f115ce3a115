package import TernQuorum

// Connects `LeaseHolders` to the `QuorumMachine`: supplies the facts about the quorum that it needs, and advances the
// commit offset when the holders of read leases no longer hold it back.

extension QuorumMachine {
  /// The milliseconds by which a lease holder's round trip may exceed the quorum's. Commits wait for every holder, so
  /// each write can take that much longer.
  private static let extraRoundTripMax: Int64 = 5

  /// Records a follower's request for a read lease. The request comes right after the follower's answer to a heartbeat,
  /// so its round trip has just been measured.
  package mutating func leaseRequested(
    on link: Int, by member: MemberName, choosesIDs: Bool = false, at followerTime: Int64, now: Int64
  ) {
    guard isLeading, let roundTrip: Int64 = leadership.progress[member]?.roundTrip else { return }
    // `quorumValue` finds the greatest value that a quorum reaches. With negated round trips, it finds the shortest
    // time within which a quorum answers.
    let negatedQuorumRoundTrip: Int64? = quorumValue(in: membership, own: 0) { name in
      leadership.progress[name].flatMap { now - $0.heardAt <= configuration.leaseMilliseconds ? -$0.roundTrip : nil }
        ?? -roundTrip
    }
    let quorumRoundTrip: Int64 = -(negatedQuorumRoundTrip ?? 0)
    let isPrompt: Bool = roundTrip <= min(quorumRoundTrip + Self.extraRoundTripMax, LeaseHolders.millisecondsMax / 3)
    let votes: Bool = membership.names.contains(member)
    holders.ask(
      on: link, by: member, votes: votes, choosesIDs: choosesIDs, isPrompt: isPrompt, at: followerTime, now: now)
  }

  /// Records that the follower on this link has received the log up to `offset`. This does not advance the commit
  /// offset, so the caller must follow it with a step that does.
  package mutating func note(received offset: Int64, on link: Int) {
    if offset <= logEnd { holders.note(received: offset, on: link) }
  }

  package mutating func holderReported(received offset: Int64, on link: Int, returnsLease: Bool) -> [QuorumAction] {
    note(received: offset, on: link)
    if returnsLease { holders.takeBack(from: link) }
    return commit()
  }

  /// Returns the links for which a lease notice has become due, or no links if this member does not lead. See
  /// `LeaseHolders.review`.
  package mutating func reviewHolders(refusal: LeaseStanding?, now: Int64) -> [Int] {
    if plants.has(.handsOverWithoutRecall), refusal == .unsteadyLeader { holders = LeaseHolders() }
    return isLeading
      ? holders.review(stored: leadership.stored, committed: point.committed, refusal: refusal, now: now) : []
  }

  /// Returns the lease notice that is due on this link, or nil if none is due. See `LeaseHolders.takeNotice`.
  package mutating func takeLeaseNotice(for link: Int, now: Int64) -> LeaseNotice? {
    guard isLeading, holders.hasNotice(for: link) else { return nil }
    let end: Int64 = committed == nil ? .min : min(leaseEnd(), now + Self.lessMargin(configuration.leaseMilliseconds))
    let outlivesOwnLease: Bool = plants.has(.outlivesLeadersLease) && end > now
    return holders.takeNotice(
      for: link, point: point, leaseEnd: outlivesOwnLease ? .max : end, now: now, plants: plants)
  }

  /// The log offset that a quorum has stored. It can be ahead of the commit offset, and must not be revealed as
  /// committed while a holder of a read lease has not received it.
  package var storedByQuorum: Int64 { leadership.stored }
}
