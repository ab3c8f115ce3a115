package import TernQuorum

/// Gives `LeaseHolders` the facts about the quorum, and commits what the holders no longer delay.
extension QuorumMachine {
  /// By how much a holder's round trip may exceed the quorum's. Each write would take that much longer.
  private static let extraRoundTripMax: Int64 = 5

  /// The request follows the member's answer to a heartbeat.
  package mutating func leaseRequested(
    on link: Int, by member: MemberName, choosesIDs: Bool = false, at theirTime: Int64, now: Int64
  ) {
    guard isLeading, let roundTrip: Int64 = leadership.progress[member]?.roundTrip else { return }
    let negated: Int64? = quorumValue(in: membership, own: 0) { name in
      leadership.progress[name].flatMap { now - $0.heardAt <= configuration.leaseMilliseconds ? -$0.roundTrip : nil }
        ?? -roundTrip
    }
    let isPrompt: Bool = roundTrip <= min(Self.extraRoundTripMax - (negated ?? 0), LeaseHolders.millisecondsMax / 3)
    let votes: Bool = membership.names.contains(member)
    holders.ask(on: link, by: member, votes: votes, choosesIDs: choosesIDs, isPrompt: isPrompt, at: theirTime, now: now)
  }

  /// A step that commits must follow.
  package mutating func note(received offset: Int64, on link: Int) {
    if offset <= logEnd { holders.note(received: offset, on: link) }
  }

  package mutating func holderReported(received offset: Int64, on link: Int, returnsLease: Bool) -> [QuorumAction] {
    note(received: offset, on: link)
    if returnsLease { holders.takeBack(from: link) }
    return commit()
  }

  /// See `LeaseHolders.review`.
  package mutating func reviewHolders(obstacle: LeaseStanding?, now: Int64) -> [Int] {
    if plants.has(.handsOverWithoutRecall), obstacle == .unsteadyLeader { holders = LeaseHolders() }
    return isLeading
      ? holders.review(stored: leadership.stored, committed: point.committed, obstacle: obstacle, now: now) : []
  }

  /// See `LeaseHolders.takeNotice`.
  package mutating func takeLeaseNotice(for link: Int, now: Int64) -> LeaseNotice? {
    guard isLeading, holders.hasNotice(for: link) else { return nil }
    let end: Int64 = committed == nil ? .min : min(leaseEnd(), now + Self.lessMargin(configuration.leaseMilliseconds))
    return holders.takeNotice(
      for: link, point, leaseEnd: plants.has(.outlivesLeadersLease) && end > now ? .max : end, now: now, plants)
  }

  /// A quorum has the log up to here. Nobody may hear of that while a holder lacks it.
  package var storedByQuorum: Int64 { leadership.stored }
}
