/// Chooses a leader from the members' answers to a fence (rules 4, 6 and 12). Sentinels and members both use it, and it
/// has no state.
///
/// A *fence* asks a member to promise a new epoch, to stop leading or following, and to report the position of its
/// data. An answer is *trusted* if the member certainly still has everything that it has acknowledged. A member that is
/// empty or has lost part of its files *owes* the position that its files may have reached.
///
/// Normally, trusted answers from a majority of the members are needed. A majority shares a member with every set that
/// may have acknowledged a write, so the answer with the greatest (history epoch, offset) includes every acknowledged
/// write. Ties go to the lower priority number, and then to the smaller run id.
///
/// If every member has answered but too few answers are trusted, the greatest of all answers wins, and writes that were
/// never synced to disk may be lost. In this fallback, a member that owes a position counts only if the winner has all
/// the data that the member may have had. If no member has ever had a leader, the election is a *first start*: among
/// equal offsets the configured primary is preferred, unless it is empty and another member has keys.
///
/// A failover that an operator has requested excludes the current primary, provided that the other members alone give
/// enough trusted answers.
package enum Election<ID: Hashable & Sendable> {
  /// The state of the fence request to one member.
  package enum Reply: Hashable, Sendable {
    /// The member has not answered yet, but still may.
    case awaited
    case answered(FenceAnswer)
    case refused(String)
    /// The connection ended before the member answered. Asking again is useless, because the member would refuse a
    /// second fence for the same epoch.
    case lost
  }

  /// A member that could be chosen, together with its reply to the fence.
  package struct Candidate {
    let id: ID
    let name: String
    /// The member's `replica-priority`. Among members with equal data, a lower number wins, but 0 comes last.
    let priority: Int
    let runID: String?
    let isPrimary: Bool
    /// The member's reply to the fence; nil if the member is not reachable.
    package var reply: Reply?
    var answer: FenceAnswer? { if case .answered(let answer)? = reply { answer } else { nil } }

    package init(id: ID, name: String, priority: Int, runID: String?, isPrimary: Bool, reply: Reply?) {
      self.id = id
      self.name = name
      self.priority = priority
      self.runID = runID
      self.isPrimary = isPrimary
      self.reply = reply
    }
  }

  /// The rule by which a winner was chosen.
  package enum Grounds: Hashable, Sendable {
    /// Enough trusted members have answered, so the winner has every acknowledged write.
    case quorum
    /// All members have answered, and none of them has ever had a leader's data.
    case firstStart
    /// All members have answered, but too few are trusted. Writes since the last sync to disk may be lost.
    case disaster
    /// The answers did not suffice, but an operator has accepted the risk with `SENTINEL FAILOVER … FORCE`.
    case forced
  }

  package enum Choice: Hashable, Sendable {
    /// No winner can be chosen yet, but more answers may arrive.
    case open
    /// The answers suffice to choose this winner. If `isComplete` is false, some answers are still outstanding, and the
    /// caller may wait for them in case one is better.
    case winner(ID, FenceAnswer, Grounds, isComplete: Bool)
    /// All reachable members have replied, but their answers do not suffice. The text explains why.
    case insufficient(String)
  }

  /// Chooses a winner from the replies that have arrived so far.
  ///
  /// - Parameters:
  ///   - members: The number of members in the group.
  ///   - copies: The number of members that must hold a write before it is acknowledged.
  ///   - isRequested: Whether an operator has asked for a different primary.
  ///   - isForced: Whether any answer is good enough, as with `SENTINEL FAILOVER … FORCE`.
  ///   - keepsPrimary: Whether the current primary wins among members with equal data.
  ///   - latestEpoch: The epoch of the latest leader that the caller knows of.
  package static func choose(
    _ all: [Candidate], members: Int, copies: Int, isRequested: Bool = false, isForced: Bool = false,
    keepsPrimary: Bool = false, latestEpoch: UInt64 = 0, plants: QuorumPlants = []
  ) -> Choice {
    let needed: Int = members / 2 + 1 - (plants.has(.choosesFromMinority) ? 1 : 0)
    let candidates: [Candidate] = withoutForeignData(all, members: members)
    let answered: [Candidate] = candidates.filter { $0.answer != nil }
    let trusted: [Candidate] = answered.filter { $0.answer?.isTrusted == true || plants.has(.choosesUntrusted) }
    let isComplete: Bool = !candidates.contains { $0.reply == .awaited }
    func winner(among contenders: [Candidate], grounds: Grounds) -> Choice {
      let best: Candidate? =
        plants.has(.choosesByOffset)
        ? contenders.max { ($0.answer?.position.offset ?? -1) < ($1.answer?.position.offset ?? -1) }
        : greatest(contenders, keepsPrimary: keepsPrimary, isFirstStart: grounds == .firstStart)
      guard let best, let answer: FenceAnswer = best.answer else { return .open }
      return .winner(best.id, answer, grounds, isComplete: isComplete)
    }
    if trusted.count >= needed {
      guard isRequested else { return winner(among: trusted, grounds: .quorum) }
      let replicas: [Candidate] = trusted.filter { !$0.isPrimary }
      if replicas.count >= needed { return winner(among: replicas, grounds: .quorum) }
      // Wait for the remaining replicas before falling back on the primary. The primary answers first, because only the
      // replicas must wait until the lease that they granted has expired.
      return isComplete ? winner(among: trusted, grounds: .quorum) : .open
    }
    if answered.count >= members, members > 0 {
      let isFirstStart: Bool = answered.allSatisfy {
        $0.answer?.position.historyEpoch == 0 && $0.answer?.owed?.offset ?? 0 == 0
      }
      if isFirstStart { return winner(among: answered, grounds: .firstStart) }
      let missing: [String] =
        plants.has(.ignoresLostDisks) ? [] : membersWithLostData(answered, copies: copies, latestEpoch: latestEpoch)
      if answered.count - missing.count >= needed { return winner(among: answered, grounds: .disaster) }
      if !isForced {
        return .insufficient(
          "waiting for the data of \(missing.joined(separator: ", ")), which may have had acknowledged writes that "
            + "no member has now. Bring their files back, or accept the loss with SENTINEL FAILOVER <name> FORCE")
      }
    }
    guard isComplete else { return .open }
    if isForced, !answered.isEmpty { return winner(among: answered, grounds: .forced) }
    return .insufficient(shortfall(candidates, trusted: trusted.count, needed: needed, members: members))
  }

  /// Returns the names of the members whose lost files may have held writes that the best answer lacks (rule 12).
  private static func membersWithLostData(_ answered: [Candidate], copies: Int, latestEpoch: UInt64) -> [String] {
    guard let best = answered.compactMap(\.answer).max(by: { $0.position < $1.position }) else { return [] }
    // The check is skipped if the best data have an epoch but no cluster identity. Such data come from a single node
    // that is getting its first peers, or from the files of a release without lineages.
    guard best.position.historyEpoch == 0 || best.cluster != nil else { return [] }
    let owing: [Candidate] = answered.filter {
      $0.answer?.isTrusted == false && $0.answer?.owed ?? best.position > best.position
    }
    let epoch: UInt64 = max(best.position.historyEpoch, latestEpoch)
    let hasLatestLeaderAnswered: Bool = answered.contains {
      $0.answer?.isTrusted == true && $0.answer?.lastLed == epoch
    }
    guard hasLatestLeaderAnswered else {
      let suspects: [Candidate] = answered.filter { member in
        owing.contains { $0.id == member.id } || mayOweMore(member, among: answered)
      }
      // An acknowledged write was on at least `copies` members. So fewer suspects than that cannot have held its only
      // copies, and only the members that are known to owe data are reported.
      return (suspects.count < copies ? owing : suspects).map(\.name)
    }
    // The latest known leader has every write of its own epoch. But while it was cut off, `copies` or more other
    // members may have committed writes in a later epoch.
    let owingLaterEpoch: [Candidate] = owing.filter { $0.answer?.owed?.historyEpoch ?? 0 > epoch }
    return owingLaterEpoch.count < copies ? [] : owingLaterEpoch.map(\.name)
  }

  /// Whether an empty member may have lost more data than its answer says.
  ///
  /// An empty member owes the start of the first epoch that it has promised. But if the fence for that epoch was
  /// delayed, the member's missing volume may hold later data. This matters only once some answer knows of a commit.
  /// Before a cluster's first commit, empty members are normal: they are founders that have not received the data yet.
  ///
  /// If most members restart empty and then get a late fence, the other members therefore wait for the missing volumes,
  /// except in three cases:
  ///
  /// - None of the others knows that the cluster has ever committed anything. This looks like an interrupted founding.
  /// - The others have all crashed without `appendfsync always`, and an empty member has started twice. This looks like
  ///   a power failure right after a founding.
  /// - One of the others is a replaced leader, none has data of its successor, and the fence is older than the
  ///   successor's election.
  private static func mayOweMore(_ member: Candidate, among answered: [Candidate]) -> Bool {
    guard let answer: FenceAnswer = member.answer, !answer.isTrusted else { return false }
    let isEmpty: Bool = answer.position.historyEpoch == 0 && answer.owed?.offset == 0
    guard isEmpty else { return false }
    let witnesses: [FenceAnswer] = answered.compactMap(\.answer).filter(\.knowsCommit)
    // For a member that has restarted, only a trusted witness counts. If all members have crashed, a founder may be
    // empty because it had its first data only in memory, and rule 6 accepts that loss.
    return answer.boots > 1 ? witnesses.contains(where: \.isTrusted) : !witnesses.isEmpty
  }

  /// Returns the candidates, with each member whose data belong to a different cluster than the majority's data treated
  /// as empty and untrusted. If no cluster has a majority, the candidates are unchanged.
  private static func withoutForeignData(_ candidates: [Candidate], members: Int) -> [Candidate] {
    let clusters: [String] = candidates.compactMap { $0.answer?.cluster }
    let majorityCluster: String? = clusters.first { cluster in clusters.count { $0 == cluster } > members / 2 }
    guard let majorityCluster else { return candidates }
    return candidates.map { candidate in
      guard var answer: FenceAnswer = candidate.answer else { return candidate }
      guard let cluster: String = answer.cluster, cluster != majorityCluster else { return candidate }
      answer.position = QuorumPosition(historyEpoch: 0, offset: 0)
      answer.isTrusted = false
      var empty: Candidate = candidate
      empty.reply = .answered(answer)
      return empty
    }
  }

  private static func greatest(_ candidates: [Candidate], keepsPrimary: Bool, isFirstStart: Bool) -> Candidate? {
    guard var best: Candidate = candidates.first else { return nil }
    for candidate in candidates.dropFirst()
    where isBetter(candidate, than: best, keepsPrimary: keepsPrimary, isFirstStart: isFirstStart) {
      best = candidate
    }
    return best
  }

  private static func isBetter(_ a: Candidate, than b: Candidate, keepsPrimary: Bool, isFirstStart: Bool) -> Bool {
    guard let aAnswer: FenceAnswer = a.answer, let bAnswer: FenceAnswer = b.answer else { return a.answer != nil }
    if aAnswer.position != bAnswer.position { return aAnswer.position > bAnswer.position }
    if isFirstStart, (aAnswer.keys > 0) != (bAnswer.keys > 0) { return aAnswer.keys > 0 }
    let prefersPrimary: Bool = isFirstStart || keepsPrimary
    if prefersPrimary, a.isPrimary != b.isPrimary { return a.isPrimary }
    if a.priority != b.priority {
      // In Redis, priority 0 means "never promote". Here such a member still wins if it has the most data, but it comes
      // last among members with equal data.
      if b.priority == 0 { return true }
      return a.priority != 0 && a.priority < b.priority
    }
    guard let aID: String = a.runID else { return false }
    return b.runID.map { aID < $0 } ?? true
  }

  /// Returns a message that says how many trusted answers are needed, and why each of the other members gave none.
  private static func shortfall(_ candidates: [Candidate], trusted: Int, needed: Int, members: Int) -> String {
    let reasons: [String] = candidates.compactMap { candidate -> String? in
      switch candidate.reply {
      case .answered(let answer)?: answer.isTrusted ? nil : "\(candidate.name) is untrusted"
      case .refused(let reason)?: "\(candidate.name) refused: \(reason)"
      case .awaited?, .lost?: "\(candidate.name) did not answer"
      case nil: "\(candidate.name) is not reachable"
      }
    }
    return "\(trusted) of \(members) members answered and are trusted, \(needed) needed" + (reasons.isEmpty ? "" : ": ")
      + reasons.prefix(16).joined(separator: "; ")
  }
}
