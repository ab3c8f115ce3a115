internal import TernQuorum

/// One comparison, as its leader sees it: a state machine without I/O. Times are steady milliseconds.
///
///     summing ─┬─ all sums are equal ──────────────────┬─ the position is committed ─▶ result
///              └─ some differ ─▶ listing their keys ───┘
///
/// The *participants* are the leader itself and the followers that were connected at the beginning. A follower that
/// leaves, falls silent or gives up is left out, and the others go on.
struct ComparisonRound {
  /// A member that is digesting sends a sign of life every second.
  private static let silenceMax: Int64 = 10_000
  /// The number of keys for which the buckets are sized.
  private static let keysPerBucket: Int = 128
  private static let namedKeysMax: Int = 8

  private struct Participant {
    let link: ComparisonLink
    var heardAt: Int64
    var standing: DataStanding
    var sums: [UInt64]?
    var listing: KeyListing?
    /// Why no further answer is expected.
    var failure: String?
  }

  let number: Int64
  /// The end of the data in the log.
  let offset: Int64
  let bucketCount: Int
  let beganAt: Int64
  private let keyCount: Int
  /// The leader comes first.
  private var participants: [Participant]
  private var isListing: Bool = false

  init(number: Int64, _ facts: ComparisonFacts) {
    self.number = number
    offset = facts.dataEnd
    keyCount = facts.keyCount
    bucketCount = min(max(64, facts.keyCount / Self.keysPerBucket), DigestJob.bucketCountMax)
    beganAt = facts.now
    participants = facts.links.map { link in
      let standing: DataStanding = link.id == ComparisonLink.ownID ? facts.standing : DataStanding()
      return Participant(link: link, heardAt: facts.now, standing: standing)
    }
  }

  /// Whether every participant has sent its sums.
  var hasAllSums: Bool { participants.allSatisfy { $0.sums != nil } }

  mutating func take(_ message: ComparisonMessage, from link: Int, now: Int64) {
    guard let index: Int = participants.firstIndex(where: { $0.link.id == link }) else { return }
    switch message {
    case .working(number): break
    case .standing(number, let standing): participants[index].standing = standing
    case .sums(number, let sums) where sums.count == bucketCount && !isListing: participants[index].sums = sums
    case .keys(number, let listing): participants[index].listing = listing
    case .declined(number, let reason): participants[index].failure = reason
    default: return
    }
    participants[index].heardAt = now
  }

  enum Step {
    case wait
    /// Ask the members on these links for the keys in these buckets.
    case list(buckets: [Int], links: [Int])
    case end(ComparisonResult)
  }

  mutating func step(_ facts: ComparisonFacts) -> Step {
    noteFailures(facts)
    guard let leader: Participant = participants.first else { return .wait }
    if leader.sums == nil, let reason: String = leader.failure {
      return .end(.failure(of: leader.link.member, reason: reason))
    }
    let hasFollowers: Bool = participants.dropFirst().contains { $0.sums != nil || $0.failure == nil }
    guard hasFollowers else { return .end(result(facts)) }
    guard !participants.contains(where: isAwaited) else { return .wait }
    if !isListing, !differing.isEmpty { return beginListing(now: facts.now) }
    if facts.committed >= offset { return .end(result(facts)) }
    let lastAnswerAt: Int64 = participants.map(\.heardAt).max() ?? beganAt
    guard facts.now - lastAnswerAt > Self.silenceMax else { return .wait }
    return .end(.failure(of: leader.link.member, reason: "cannot commit its writes"))
  }

  private mutating func noteFailures(_ facts: ComparisonFacts) {
    for index in participants.indices.dropFirst() where isAwaited(participants[index]) {
      if !facts.links.contains(participants[index].link) {
        participants[index].failure = "has disconnected"
      } else if facts.now - participants[index].heardAt > Self.silenceMax {
        participants[index].failure = "does not answer"
      }
    }
  }

  private func isAwaited(_ participant: Participant) -> Bool {
    guard participant.failure == nil else { return false }
    guard isListing else { return participant.sums == nil }
    let isAsked: Bool = participant.link.id == ComparisonLink.ownID || differs(participant)
    return isAsked && participant.listing == nil
  }

  private func differs(_ participant: Participant) -> Bool {
    participant.sums != nil && participant.sums != participants.first?.sums
  }

  private var differing: [Participant] { participants.filter(differs) }

  private mutating func beginListing(now: Int64) -> Step {
    isListing = true
    for index in participants.indices { participants[index].heardAt = now }
    let differing: [Participant] = differing
    // Half of the limit, since some buckets are larger than the average.
    let affordableBuckets: Int = DigestJob.listedKeysMax / 2 / max(Self.keysPerBucket, keyCount / bucketCount)
    let bucketsPerMember: Int = max(1, affordableBuckets / differing.count)
    var buckets: Set<Int> = []
    for participant in differing {
      let pairs = zip(participant.sums ?? [], participants.first?.sums ?? []).enumerated()
      buckets.formUnion(pairs.lazy.filter { $0.element.0 != $0.element.1 }.prefix(bucketsPerMember).map(\.offset))
    }
    return .list(buckets: buckets.sorted(), links: [ComparisonLink.ownID] + differing.map(\.link.id))
  }

  private func result(_ facts: ComparisonFacts) -> ComparisonResult {
    var result: ComparisonResult = ComparisonResult(offset: offset)
    for participant in participants {
      if differs(participant) {
        result.differences.append(difference(of: participant))
      } else if participant.sums != nil || participant.link.id == ComparisonLink.ownID {
        result.equal.append(participant.link.member)
      } else {
        result.absences.append(.init(member: participant.link.member, reason: participant.failure ?? ""))
      }
    }
    let others: Set<MemberName> = Set(facts.voters).subtracting(participants.map(\.link.member))
    for member in others.sorted() {
      result.absences.append(.init(member: member, reason: "was not following"))
    }
    judge(&result, facts)
    return result
  }

  /// Decides whether the leader's data are confirmed, disputed or contradicted.
  ///
  /// A *witness* is a member with the leader's data whose agreement proves something. A copy would agree with a damaged
  /// leader too, so it is a witness only if nobody has objected and all voters were asked.
  private func judge(_ result: inout ComparisonResult, _ facts: ComparisonFacts) {
    let wasDisputed: Bool = participants.contains(where: \.standing.isDisputed)
    let isUnanimous: Bool = result.differences.isEmpty && facts.voters.allSatisfy(result.equal.contains)
    // Without regular comparisons, nothing would ever have confirmed the copies.
    let trustsCopies: Bool = !wasDisputed && (isUnanimous || facts.checkInterval == 0)
    let hasOneVoter: Bool = facts.voters.count == 1
    let copies: [MemberName] = participants.filter(\.standing.isCopy).map(\.link.member)
    let witnesses: [MemberName] = result.equal.filter { member in
      trustsCopies || !copies.contains(member) || hasOneVoter && facts.voters.contains(member)
    }
    let hasSecondOpinion: Bool = witnesses.count > 1
    let hasMostVoters: Bool = facts.voters.count(where: witnesses.contains) > facts.voters.count / 2
    result.hasMajority = hasMostVoters && (hasSecondOpinion || result.differences.isEmpty)
    result.isDisputed = !result.hasMajority && (wasDisputed || !result.differences.isEmpty)
    // An instance without a seat must not be able to stop a cluster of one by itself.
    let hasEnoughOpponents: Bool = !hasOneVoter || result.differences.count > 1
    result.contradictsLeader = result.isDisputed && !hasSecondOpinion && hasEnoughOpponents
  }

  private func difference(of participant: Participant) -> ComparisonResult.Difference {
    var keys: [ComparisonResult.DifferingKey] = []
    if let listing: KeyListing = participant.listing, let expected: KeyListing = participants.first?.listing {
      keys = Array(listing.differences(fromLeader: expected).prefix(Self.namedKeysMax))
    }
    return ComparisonResult.Difference(member: participant.link.member, address: participant.link.address, keys: keys)
  }
}
