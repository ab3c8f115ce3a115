import TernQuorum

/// A sentinel's answer to `TERN DOCTOR` about one group.
struct GroupDiagnosis {
  /// From the best to the worst.
  enum Verdict: Int {
    case safe, unknown, atRisk, down

    var word: String {
      switch self {
      case .safe: "SAFE"
      case .unknown: "UNKNOWN"
      case .atRisk: "AT RISK"
      case .down: "DOWN"
      }
    }
  }

  let verdict: Verdict
  /// The reason for the verdict, without a full stop.
  let reason: String
  /// Whole sentences.
  var notes: [String] = []

  var lines: [String] { ["\(verdict.word): \(reason)."] + notes }
}

/// Judges whether a failover of the group would lose writes, and which failures the group survives.
extension Guardian {
  private static let missedHellosMax: Int64 = 5

  func diagnosis(_ context: SentinelContext) -> GroupDiagnosis {
    let primary: String = "the primary of \(group.name), \(context.announcedWithPort(group.primary.address)),"
    if group.primary.member.refusesLogin, let advice: String = passwordAdvice {
      return GroupDiagnosis(verdict: .down, reason: advice)
    }
    guard group.primary.info.text != nil else {
      return GroupDiagnosis(
        verdict: .down, reason: "\(primary) has not answered this sentinel yet", notes: ["Check its address."] + outlook
      )
    }
    let isServing: Bool = watchedReport(of: .primary).map { $0.state == .leader && $0.leaseMilliseconds > 0 } ?? true
    guard !group.primary.isSubjectivelyDown, isServing else {
      return GroupDiagnosis(
        verdict: .down, reason: "\(primary) takes no writes", notes: outlook + shortage(context) + disagreement(context)
      )
    }
    guard !context.isTilted else {
      return GroupDiagnosis(
        verdict: .atRisk,
        reason: "this sentinel was paused (TILT), and helps with no failover of \(group.name) for "
          + "\(context.timing.tiltPeriod / 1000) seconds after that")
    }
    guard group.isGuarded, let leader: QuorumReport = watchedReport(of: .primary) else {
      return diagnosisWithoutQuorum(context)
    }
    return diagnosis(ledBy: leader, context)
  }

  /// What to do about nodes that refuse this sentinel's login, without a full stop; nil if none does.
  var passwordAdvice: String? {
    guard let ref: InstanceRef = group.nodes.first(where: { group.with($0) { $0.member.refusesLogin } }) else {
      return nil
    }
    let node: String = group.with(ref) { $0.address.announcedWithPort(asHostname: true) }
    return "\(node) refuses this sentinel's login. Set 'sentinel auth-pass \(group.name) PASSWORD'"
  }

  private var outlook: [String] {
    if let refusal: String = group.refusal { return ["There is no failover, because \(refusal)."] }
    return group.isFailoverInProgress ? ["A failover is under way."] : []
  }

  /// The number of sentinels that may fail before no failover can be authorized. Negative if none can be now.
  private func spareSentinelCount(_ context: SentinelContext) -> Int {
    // A sentinel that has removed the group still answers PING, but sends no more hello messages.
    let silenceMax: Int64 = Self.missedHellosMax * context.timing.publishPeriod
    let watchingCount: Int = group.reachableSentinels(context).count {
      context.now - $0.opinion.lastHello <= silenceMax
    }
    return watchingCount + 1 - group.votesNeeded
  }

  private func shortage(_ context: SentinelContext) -> [String] {
    spareSentinelCount(context) < 0 ? ["Too few sentinels are reachable: a failover needs \(group.votesNeeded)."] : []
  }

  private func disagreement(_ context: SentinelContext) -> [String] {
    guard group.primary.isSubjectivelyDown, !group.isObjectivelyDown, spareSentinelCount(context) >= 0 else {
      return []
    }
    return ["Too few sentinels agree that it is down. The others still reach it, or were paused a moment ago (TILT)."]
  }

  private func diagnosisWithoutQuorum(_ context: SentinelContext) -> GroupDiagnosis {
    guard group.membership == nil else {
      return GroupDiagnosis(verdict: .unknown, reason: "\(group.name) has a list of members. Ask one of them")
    }
    guard !group.replicas.isEmpty else {
      return GroupDiagnosis(verdict: .atRisk, reason: "\(group.name) has no replica that could take over. Start one")
    }
    let hasForeignSentinel: Bool =
      group.reachableSentinels(context).contains { context.links[$0.link]?.keepsRecords != true }
    let cause: String =
      if group.primary.member.offer == nil {
        "Its primary runs Redis or an earlier release of Tern, or has tern-durability async."
      } else if hasForeignSentinel {
        "One of its sentinels runs Redis or an earlier release of Tern."
      } else {
        "It has no quorum. TERN DOCTOR on its primary says why."
      }
    return GroupDiagnosis(
      verdict: .atRisk, reason: "a failover of \(group.name) can lose acknowledged writes",
      notes: [cause] + shortage(context))
  }

  private func diagnosis(ledBy leader: QuorumReport, _ context: SentinelContext) -> GroupDiagnosis {
    let present: [QuorumReport] = group.nodes.compactMap { ref in
      guard let report: QuorumReport = watchedReport(of: ref), group.canAnswer(ref, context) else { return nil }
      return leader.members.contains(report.member) ? report : nil
    }
    let spareCount: Int = spareSentinelCount(context)
    var risks: [String] = []
    if present.count < 2 {
      risks.append("only the primary of \(group.name) has all writes, so its failure stops the group. Start a replica")
    }
    if spareCount < 1 {
      risks.append(
        "a failover of \(group.name) needs \(group.votesNeeded) sentinels, and the number that work is "
          + "\(spareCount + group.votesNeeded), so none may fail. Run three, on different machines")
    }
    if !present.allSatisfy(\.syncsEachWrite) {
      risks.append(
        "a crash of all members of \(group.name) can lose the latest writes. "
          + "Set 'appendonly yes' and 'appendfsync always'")
    }
    let members: String = "The members are \(leader.members.map(group.watch.nodes.describe).joined(separator: ", "))."
    guard let worst: String = risks.first else {
      let nodes: String = present.count > 2 ? "any one node, and later of another" : "any one node"
      return GroupDiagnosis(
        verdict: .safe, reason: "a failover of \(group.name) loses no acknowledged write",
        notes: ["The group survives the failure of \(nodes), and of \(spareCount) of its sentinels.", members])
    }
    let others: [String] = risks.dropFirst().map { "Also, \($0)." }
    return GroupDiagnosis(
      verdict: .atRisk, reason: worst, notes: others + ["A failover loses no acknowledged write.", members])
  }
}
