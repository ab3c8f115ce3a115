/// Chooses a leader from the answers to a fence (rules 4, 6 and 12), for sentinels and for members.
///
/// With trusted answers from at least `members − copies + 1` members, the greatest (history epoch, offset) among them
/// has every acknowledged write, as that set shares a member with every set that may have acknowledged one. Ties go to
/// the lower priority number, then to the smaller run id.
///
/// When every member has answered and too few are trusted, the greatest of all answers wins, and writes that were never
/// synced may be gone. But a member that is empty or has lost part of its files only counts for that if the winner has
/// all that it may have had. If none of them was ever led, it is a first start: among equal offsets the configured
/// primary is preferred, unless it is empty and another is not.
///
/// A requested failover passes over the present primary, if the others alone are enough to choose from.
package enum Election<ID: Hashable & Sendable> {
  package enum Reply: Hashable, Sendable {
    case awaited
    case answered(FenceAnswer)
    case refused(String)
    /// The connection has ended. The member will not answer, and would refuse a second fence of the same epoch.
    case lost
  }

  /// A member as a candidate.
  package struct Candidate {
    let id: ID
    let name: String
    let priority: Int
    let runID: String?
    let isPrimary: Bool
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

  package enum Grounds: Hashable, Sendable {
    case quorum
    case firstStart
    /// Too few are trusted. Writes since the last sync may be lost.
    case disaster
    /// SENTINEL FAILOVER … FORCE.
    case forced
  }

  package enum Choice: Hashable, Sendable {
    /// More answers may come.
    case open
    /// There are enough answers, unless others may still arrive in time.
    case winner(ID, FenceAnswer, Grounds, isComplete: Bool)
    /// All reachable members have answered, but these are too few.
    case insufficient(String)
  }

  /// - Parameters:
  ///   - members: how many there are
  ///   - copies: how many members hold an acknowledged write
  ///   - version: the change of the members that made it so
  ///   - isRequested: another primary is wanted
  ///   - isForced: SENTINEL FAILOVER … FORCE: any answer will do
  ///   - keepsPrimary: among equals the present primary wins
  ///   - latestEpoch: of the latest leader that the sentinel knows
  package static func choose(
    _ all: [Candidate], members: Int, copies: Int, version: QuorumMembership.Version = .configured,
    isRequested: Bool = false,
    isForced: Bool = false, keepsPrimary: Bool = false, latestEpoch: UInt64 = 0, plants: QuorumPlants = []
  ) -> Choice {
    let needed =
      QuorumMembership.answersNeeded(members: members, copies: copies, version: version)
      - (plants.has(.choosesFromMinority) ? 1 : 0)
    let candidates: [Candidate] = withoutForeignData(all, members: members)
    let answered = candidates.filter { $0.answer != nil }
    let trusted = answered.filter { $0.answer?.isTrusted == true || plants.has(.choosesUntrusted) }
    let isComplete = !candidates.contains { $0.reply == .awaited }
    func win(_ among: [Candidate], _ grounds: Grounds) -> Choice {
      let best =
        plants.has(.choosesByOffset)
        ? among.max { ($0.answer?.position.offset ?? -1) < ($1.answer?.position.offset ?? -1) }
        : greatest(among, keepsPrimary, isFirstStart: grounds == .firstStart)
      guard let best, let answer = best.answer else { return .open }
      return .winner(best.id, answer, grounds, isComplete: isComplete)
    }
    if trusted.count >= needed {
      let others = trusted.filter { !$0.isPrimary }
      // The primary answers first, as it need not wait for its own lease. The others need time.
      if isRequested, others.count < needed, !isComplete { return .open }
      return win(isRequested && others.count >= needed ? others : trusted, .quorum)
    }
    if answered.count >= members, members > 0 {
      if answered.allSatisfy({ $0.answer?.position.historyEpoch == 0 && $0.answer?.owed?.offset ?? 0 == 0 }) {
        return win(answered, .firstStart)
      }
      let missing: [String] =
        plants.has(.ignoresLostDisks) ? [] : unaccounted(answered, copies: copies, latestEpoch: latestEpoch)
      if answered.count - missing.count >= needed { return win(answered, .disaster) }
      if !isForced {
        return .insufficient(
          "waiting for the data of \(missing.joined(separator: ", ")), which may have had acknowledged writes that "
            + "no member has now. Bring their files back, or accept the loss with SENTINEL FAILOVER <name> FORCE")
      }
    }
    if isForced, isComplete, !answered.isEmpty { return win(answered, .forced) }
    guard isComplete else { return .open }
    return .insufficient(shortfall(candidates, trusted: trusted.count, needed: needed, members: members))
  }

  /// The members that have lost data which the best answer may lack.
  private static func unaccounted(_ answered: [Candidate], copies: Int, latestEpoch: UInt64) -> [String] {
    guard let best = answered.compactMap(\.answer).max(by: { $0.position < $1.position }) else { return [] }
    // Data without a cluster are from a single node that is getting its first peers, or from an earlier release.
    guard best.position.historyEpoch == 0 || best.cluster != nil else { return [] }
    let owing: [Candidate] = answered.filter {
      $0.answer?.isTrusted == false && $0.answer?.owed ?? best.position > best.position
    }
    let epoch: UInt64 = max(best.position.historyEpoch, latestEpoch)
    guard answered.contains(where: { $0.answer?.isTrusted == true && $0.answer?.lastLed == epoch }) else {
      let suspects: [Candidate] = answered.filter { member in
        owing.contains { $0.id == member.id } || mayOweMore(member, among: answered)
      }
      // Fewer than `copies` members cannot have had the only copies of a write.
      return (suspects.count < copies ? owing : suspects).map(\.name)
    }
    // A leader has all writes of its epoch. But while it was cut off, enough others may have committed writes in a
    // later one.
    let later: [Candidate] = owing.filter { $0.answer?.owed?.historyEpoch ?? 0 > epoch }
    return later.count < copies ? [] : later.map(\.name)
  }

  /// An empty member owes the start of the first epoch that it has promised. If that fence came late, its missing
  /// volume may have more. Before a cluster's first commit, empty members are normal: they are founders that have not
  /// got the data yet.
  private static func mayOweMore(_ member: Candidate, among answered: [Candidate]) -> Bool {
    guard let answer = member.answer, !answer.isTrusted, answer.position.historyEpoch == 0, answer.owed?.offset == 0
    else { return false }
    let witnesses: [FenceAnswer] = answered.compactMap(\.answer).filter(\.knowsCommit)
    // If all have crashed, a founder may have had its first data only in memory. Rule 6 accepts that loss.
    return answer.boots > 1 ? witnesses.contains(where: \.isTrusted) : !witnesses.isEmpty
  }

  /// A member with the files of another cluster than the majority's counts as empty.
  private static func withoutForeignData(_ candidates: [Candidate], members: Int) -> [Candidate] {
    let clusters: [String] = candidates.compactMap { $0.answer?.cluster }
    guard let own = clusters.first(where: { cluster in clusters.count { $0 == cluster } > members / 2 }) else {
      return candidates
    }
    return candidates.map { candidate in
      guard var answer = candidate.answer, answer.cluster ?? own != own else { return candidate }
      answer.position = QuorumPosition(historyEpoch: 0, offset: 0)
      answer.isTrusted = false
      var empty: Candidate = candidate
      empty.reply = .answered(answer)
      return empty
    }
  }

  private static func greatest(_ candidates: [Candidate], _ keepsPrimary: Bool, isFirstStart: Bool) -> Candidate? {
    var best: Candidate?
    for candidate in candidates where best.map({ isBetter(candidate, than: $0, keepsPrimary, isFirstStart) }) ?? true {
      best = candidate
    }
    return best
  }

  private static func isBetter(_ a: Candidate, than b: Candidate, _ keepsPrimary: Bool, _ isFirstStart: Bool) -> Bool {
    guard let x = a.answer, let y = b.answer else { return a.answer != nil }
    if x.position != y.position { return x.position > y.position }
    if isFirstStart, (x.keys > 0) != (y.keys > 0) { return x.keys > 0 }
    if isFirstStart || keepsPrimary, a.isPrimary != b.isPrimary { return a.isPrimary }
    if a.priority != b.priority {
      // Priority 0 means "never". The amount of data matters more, but among equals such a member comes last.
      return b.priority == 0 || (a.priority != 0 && a.priority < b.priority)
    }
    guard let aID = a.runID else { return false }
    return b.runID.map { aID < $0 } ?? true
  }

  private static func shortfall(_ candidates: [Candidate], trusted: Int, needed: Int, members: Int) -> String {
    let reasons = candidates.compactMap { candidate -> String? in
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
