/// Chooses the next primary of a group that sentinels watch (rule 27 of Sources/Cluster/QuorumRules.md).
///
/// In such a group, an acknowledged write is on the primary and on one other member, or on the only member. The type
/// decides whether the answers to a fence prove that one of them has every such write. `Election` explains the terms.
package struct TwoCopyElection {
  /// A node that has answered the fence. It need not be a member.
  package struct Candidate: Sendable {
    package let name: MemberName
    package let answer: FenceAnswer
    /// Its `replica-priority`. Among equal logs, a lower number wins, but 0 comes last.
    package let priority: Int

    package init(name: MemberName, answer: FenceAnswer, priority: Int) {
      self.name = name
      self.answer = answer
      self.priority = priority
    }

    /// Orders logs. Nodes without persistence restart with empty logs, and still differ in the members they know.
    fileprivate var recency: (QuorumPosition, QuorumMembership.Version) { (answer.position, answer.membership.version) }
    fileprivate var rank: Int { priority == 0 ? .max : priority }
  }

  package enum Grounds: Hashable, Sendable {
    /// The winner has every acknowledged write.
    case proof
    /// All members have answered, but too many may have lost the writes that they had not synced.
    case lastResort
    /// An operator has accepted the loss of writes.
    case forced
  }

  package struct Decision: Hashable, Sendable {
    package let winner: MemberName
    package let grounds: Grounds
    /// The members with which the new epoch begins.
    package let members: QuorumMembership
    /// What the sentinels must store before the promotion.
    package let record: ElectionRecord
  }

  package enum Outcome: Hashable, Sendable {
    case decided(Decision)
    /// The answers prove too little. One of these members, or more, must answer or become trusted.
    case waiting(for: [MemberName])
  }

  /// The epoch that the winner will lead.
  package var epoch: UInt64
  /// The newest record that any sentinel has reported, or nil if none has one.
  package var record: ElectionRecord?
  /// Whether a majority of the sentinels has reported a record, so that no promotion can be missing from `record`.
  package var isRecordComplete: Bool
  /// A member that should win only if no other can, such as a primary that hands over its role.
  package var avoided: MemberName?
  /// A member that wins among equal logs, whatever its priority.
  package var preferred: MemberName?
  package var isForced: Bool = false
  package var plants: QuorumPlants = []

  package init(epoch: UInt64, record: ElectionRecord?, isRecordComplete: Bool) {
    self.epoch = epoch
    self.record = record
    self.isRecordComplete = isRecordComplete
  }

  package func choose(from answers: [Candidate]) -> Outcome {
    // Leaving an answer out is as safe as losing it. The avoided member may have a longer log, but then the rest of it
    // was never acknowledged.
    let others: [Candidate] = answers.filter { $0.name != avoided }
    if others.count < answers.count, let newest: Candidate = newest(of: others), isProven(by: others, newest: newest) {
      // The avoided member may be about to stop, so the winner must not need it for its first commit.
      return decide(among: others, newest: newest, grounds: .proof)
    }
    guard let newest: Candidate = newest(of: answers) else {
      return .waiting(for: record.map { [$0.latest.member] } ?? [])
    }
    if isProven(by: answers, newest: newest) {
      return decide(among: answers, newest: newest, grounds: .proof)
    }
    let missing: [MemberName] = membersMissing(from: answers, newest: newest)
    if missing.isEmpty {
      let isProof: Bool = hasEnoughTrusted(answers, of: newest.answer.membership)
      return decide(among: answers, newest: newest, grounds: isProof ? .proof : .lastResort)
    }
    guard isForced else { return .waiting(for: missing) }
    return decide(among: answers, newest: newest, grounds: .forced)
  }

  // MARK: proofs

  private func newest(of answers: [Candidate]) -> Candidate? { answers.max { $0.recency < $1.recency } }

  /// Whether some of the members suffice, which needs the sentinels' record.
  private func isProven(by answers: [Candidate], newest: Candidate) -> Bool {
    guard let record, isRecordComplete || plants.has(.trustsForgetfulSentinels) else { return false }
    func vouches(_ name: MemberName) -> Candidate? { answers.first { $0.name == name && $0.answer.isTrusted } }
    // A primary has every write that it has acknowledged.
    if vouches(record.latest.member)?.answer.position == newest.answer.position { return true }
    if plants.has(.anyPrimarySuffices), answers.contains(where: { $0.answer.lastLed != nil }) { return true }
    let reachesFloor: Bool =
      newest.answer.position.historyEpoch >= record.floor.epoch || vouches(record.floor.member) != nil
    guard reachesFloor || plants.has(.ignoresFloor) else { return false }
    return hasEnoughTrusted(answers, of: newest.answer.membership)
  }

  /// Whether the trusted answers include one of any two members, in each set in force.
  private func hasEnoughTrusted(_ answers: [Candidate], of membership: QuorumMembership) -> Bool {
    let trusted: [MemberName] = answers.filter(\.answer.isTrusted).map(\.name)
    return !membership.sets.isEmpty
      && membership.sets.allSatisfy { set in
        set.count(where: trusted.contains) >= (plants.has(.oneAnswerSuffices) ? 1 : max(1, set.count - 1))
      }
  }

  /// Returns who must still answer before all answers together can decide without a record.
  private func membersMissing(from answers: [Candidate], newest: Candidate) -> [MemberName] {
    let position: QuorumPosition = newest.answer.position
    var needed: [MemberName] = newest.answer.membership.names
    // The winner of a later epoch may have gone on alone.
    let winners: [EpochWinner?] = answers.map(\.answer.latestWinner) + [record?.floor]
    let latest: EpochWinner? = winners.compactMap(\.self).max { $0.epoch < $1.epoch }
    if let latest, latest.epoch > position.historyEpoch { needed.append(latest.member) }
    // A crash may have taken a change of the members from a log, but not from the roster.
    for candidate in answers where !candidate.answer.isTrusted {
      guard let roster: QuorumMembership = candidate.answer.roster else { continue }
      if roster.version > newest.answer.membership.version { needed += roster.names }
    }
    guard !needed.isEmpty else { return record.map { [$0.latest.member] } ?? ["a member"] }
    let absent: [MemberName] = Set(needed).subtracting(answers.map(\.name)).sorted()
    guard absent.isEmpty else { return absent }
    // Rule 12: as many members as hold a write may have lost it together with their files.
    let owing: [Candidate] = answers.filter { !$0.answer.isTrusted && $0.answer.owed ?? position > position }
    return owing.count >= newest.answer.membership.copies ? owing.map(\.name) : []
  }

  // MARK: the winner

  private func decide(among answers: [Candidate], newest: Candidate, grounds: Grounds) -> Outcome {
    let old: QuorumMembership = newest.answer.membership
    // Without a proof, the members may have lost what a former member still has.
    let members: [Candidate] = answers.filter { old.names.contains($0.name) || grounds != .proof }
    guard let winner: Candidate = (members.isEmpty ? answers : members).max(by: isWorse) else {
      return .waiting(for: [])
    }
    let answered: [MemberName] = answers.map(\.name)
    let canCommit: Bool = old.sets.allSatisfy { $0.count(where: answered.contains) >= min(2, $0.count) }
    let keepsMembers: Bool = canCommit && old.names.contains(winner.name)
    let version = QuorumMembership.Version(epoch: epoch, number: 0)
    let latest = EpochWinner(epoch: epoch, member: winner.name)
    var floor: EpochWinner = latest
    if keepsMembers && grounds != .forced || plants.has(.forgetsAloneEpoch) {
      // Without a complete record, any epoch up to that of the newest log may have begun alone.
      let assumed = EpochWinner(epoch: newest.answer.position.historyEpoch, member: winner.name)
      floor = isRecordComplete ? record?.floor ?? assumed : assumed.orLater(record?.floor ?? assumed)
    }
    return .decided(
      Decision(
        winner: winner.name, grounds: grounds,
        members: QuorumMembership(version: version, sets: keepsMembers ? old.sets : [[winner.name]]),
        record: ElectionRecord(latest: latest, floor: floor)))
  }

  private func isWorse(_ a: Candidate, than b: Candidate) -> Bool {
    if a.answer.position != b.answer.position { return a.answer.position < b.answer.position }
    if (a.name == avoided) != (b.name == avoided) { return a.name == avoided }
    if (a.name == preferred) != (b.name == preferred) { return b.name == preferred }
    return (a.rank, a.name) > (b.rank, b.name)
  }
}
