// Members replace a silent link within seconds, long before `repl-timeout`.
extension DownstreamMachine {
  private static let memberPingMilliseconds: Int64 = 100

  package mutating func noteMember(_ name: String, on id: Int) { candidates[id]?.member = name }

  /// Whether the member on this connection runs 0.7.0 or later. A member does not state its release, but 0.7.0 was the
  /// first to announce `comparisonCapability`.
  package func isSupportedMember(_ id: Int) -> Bool { candidates[id]?.comparesData ?? false }

  /// Sends an empty line to the members that wait for a snapshot, which would otherwise give up their links.
  mutating func pingWaitingMembers(now: Int64) -> [DownstreamAction] {
    guard now - membersPingedAt >= Self.memberPingMilliseconds else { return [] }
    membersPingedAt = now
    return replicas.filter { $0.candidate.member != nil && $0.awaitsSnapshot }.map { .send($0.id, [10]) }
  }

  /// Drops the earlier links of a member that has connected again. The close of a silent link never arrives, so that
  /// link would keep its snapshot and its part of the log, and would still count towards the limit of concurrent full
  /// syncs.
  mutating func dropEarlierLinks(of new: Replica, now: Int64) -> [DownstreamAction] {
    guard let member: String = new.candidate.member else { return [] }
    var actions: [DownstreamAction] = []
    // A PSYNC that arrives late on an old connection must not end a newer one.
    for old in replicas where old.id < new.id && old.candidate.member == member && old.name == new.name {
      actions += drop(old.id, now: now)
    }
    return actions
  }
}
