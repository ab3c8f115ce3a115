import TernWire

/// Continues a cluster without persistence after too many of its voters were replaced. Their data cannot come back, so
/// waiting for them would gain nothing.
///
/// The conditions are those of a founding: enough instances answer, they are more than half of the discovered
/// addresses, and they agree on who they are. In addition, no address that discovery names may be merely silent.
extension Coordinator {
  var isStranded: Bool {
    guard discovers, own.instance.votes, !settings.instance.keepsData, let discovered = table.discovered,
      eligible.allSatisfy({ !$0.instance.keepsData && !($0.state.role == .leader && $0.state.isWorking) })
    else { return false }
    let membership: QuorumMembership = newestMembership
    let absent: [MemberName] = membership.names.filter { status(of: $0) == nil }
    // Its address has gone to another instance, or it has been away for long.
    let areGone: Bool = !table.links.contains {
      absent.contains($0.status?.state.name ?? "") && now - $0.repliedAt < settings.replaceAfter
    }
    return !absent.isEmpty && areGone && eligible.count >= size && table.discoveryProblem == nil
      && isMajority(of: discovered)
      && namedLinks.allSatisfy { isAlive($0) || $0.isRefused } && objection(to: membership, among: statuses) != nil
  }

  /// Returns whether this instance takes over.
  mutating func considerRecovery() -> Bool {
    guard own.view != 0, !state.isBlank, eligible.allSatisfy({ $0.view == own.view }) else { return false }
    // A leader's log grows, so the offset in its status is always a little old.
    func rank(_ other: MemberState) -> (UInt64, Int, Int64, MemberName) {
      (other.report.position.historyEpoch, other.role == .leader ? 1 : 0, other.report.position.offset, other.name)
    }
    guard eligible.allSatisfy({ $0.run == own.run || rank($0.state) < rank(state) }) else { return false }
    log(
      .warning,
      "Too many voters are gone, and none had persistence. The cluster continues with the data of this instance.")
    founding.since = now
    actions.append(.recover)
    return true
  }
}
