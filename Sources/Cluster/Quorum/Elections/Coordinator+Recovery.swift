// Lets a cluster without persistence continue after it has lost too many voters to hold an election. The lost voters
// kept their data only in memory, so waiting for them would gain nothing.
//
// A recovery has the same conditions as a founding (rule 13): enough instances answer, they make up more than half of
// the discovered addresses, and they agree on the set of instances. In addition, each discovered address must either
// answer or refuse connections, because a silent address may hide a voter that is still running.
//
// All state is part of the `Coordinator`, which the node's lock guards.

import TernWire

extension Coordinator {
  /// Whether this instance sees the conditions for a recovery: no voting instance has persistence or is a working
  /// leader, and so many voters are gone for good that no election can succeed.
  var isStranded: Bool {
    guard own.instance.votes, !settings.instance.keepsData else { return false }
    guard let discovered: [ServerAddress] = table.discovered else { return false }
    let isRuledOut: Bool = eligible.contains { status in
      let isWorkingLeader: Bool = status.state.role == .leader && status.state.isWorking
      return status.instance.keepsData || isWorkingLeader
    }
    if isRuledOut { return false }
    let membership: QuorumMembership = newestMembership
    let absent: [MemberName] = membership.names.filter { status(of: $0) == nil }
    // An absent voter counts as gone if another instance now has its address, or if the voter has not answered for
    // the time of `tern-replace-after`.
    let areAbsentVotersGone: Bool = !table.links.contains {
      absent.contains($0.status?.state.name ?? "") && now - $0.repliedAt < settings.replaceAfter
    }
    guard !absent.isEmpty, areAbsentVotersGone else { return false }
    guard eligible.count >= size, table.discoveryProblem == nil else { return false }
    guard isMajority(of: discovered) else { return false }
    let isNoAddressSilent: Bool = namedLinks.allSatisfy { isAlive($0) || $0.isRefused }
    return isNoAddressSilent && objection(to: membership, among: statuses) != nil
  }

  /// Orders a recovery if all voting instances agree on it and this instance has the most recent data. Returns whether
  /// it has ordered the recovery.
  mutating func considerRecovery() -> Bool {
    guard own.view != 0, !state.isBlank else { return false }
    guard eligible.allSatisfy({ $0.view == own.view }) else { return false }
    // Within a history epoch, the leader ranks first whatever its offset. Its log keeps growing, so the offset in its
    // status is always slightly out of date.
    func rank(_ other: MemberState) -> (UInt64, Int, Int64, MemberName) {
      (other.report.position.historyEpoch, other.role == .leader ? 1 : 0, other.report.position.offset, other.name)
    }
    guard eligible.allSatisfy({ $0.run == own.run || rank($0.state) < rank(state) }) else { return false }
    log(
      .warning,
      "Too many voters are gone, and none had persistence. The cluster continues with the data of this instance.")
    founding.stableSince = now
    actions.append(.recover)
    return true
  }
}
