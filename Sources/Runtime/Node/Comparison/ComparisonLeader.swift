internal import TernQuorum

/// A leader's connection to a member that compares its data.
struct ComparisonLink: Hashable {
  /// The leader takes part like a follower, over a link with this id.
  static let ownID: Int = -1

  let id: Int
  let member: MemberName
  let address: String
}

/// What a leader knows at one step of the comparison.
struct ComparisonFacts {
  /// The leader's own link comes first.
  var links: [ComparisonLink]
  var voters: [MemberName]
  /// Offsets in the log.
  var dataEnd: Int64
  var committed: Int64
  var keyCount: Int
  /// Whether an earlier comparison has found a difference that is not resolved.
  var hasAlarm: Bool = false
  /// The standing of the leader's own data.
  var standing: DataStanding = DataStanding()
  /// `tern-check-interval`, in milliseconds.
  var checkInterval: Int64
  /// Milliseconds since 1970.
  var time: Int64
  /// Milliseconds of the steady clock.
  var now: Int64
}

/// The leader's side of the comparison of the members' data (quorum rule 23): a state machine without I/O, which
/// starts over with each leadership. `MemberComparison` is the other side.
///
/// It runs one `ComparisonRound` at a time, when a member has asked for one or the `ComparisonSchedule` says so.
///
/// The members compare their data in five steps.
///
/// 1. The leader begins a round, either on request or on schedule (this file and `ComparisonSchedule.swift`).
/// 2. The leader inserts the round's message into the replication stream of each follower, at the same log offset in
///    all streams (`DownstreamMachine+Inserts.swift`).
/// 3. Each member takes a snapshot at that offset (`MemberComparison.swift`). A `DigestJob` computes checksums of the
///    snapshot in the background, with limited processor time (`DigestPace.swift`).
/// 4. The leader compares the members' checksums. If they differ, it asks the members for lists of the keys concerned.
///    It then determines the result (`ComparisonRound.swift`).
/// 5. A difference raises an alarm on each member, which lasts until a later comparison shows that the members agree
///    (`ComparisonFindings.swift`).
struct ComparisonLeader {
  struct Delivery: Hashable {
    let link: Int
    let message: ComparisonMessage
  }

  private var greetedLinks: Set<Int> = []
  private var schedule: ComparisonSchedule = ComparisonSchedule()
  private var round: ComparisonRound?
  private var roundCount: Int64 = 0
  /// The latest ticket of each link whose request waits for the next round.
  private var waitingTickets: [Int: Int64] = [:]
  /// The tickets that the present round answers, by link.
  private var roundTickets: [Int: Int64] = [:]

  mutating func take(_ message: ComparisonMessage, from link: Int, now: Int64) {
    if case .request(let ticket) = message {
      waitingTickets[link] = ticket
    } else {
      round?.take(message, from: link, now: now)
    }
  }

  /// Call this at each tick, between two transactions. The messages must be sent at the present end of the log.
  mutating func step(_ facts: ComparisonFacts) -> [Delivery] {
    var deliveries: [Delivery] = greetNewcomers(facts)
    if round == nil, !waitingTickets.isEmpty || schedule.isDue(facts) { deliveries += beginRound(facts) }
    switch round?.step(facts) {
    case nil, .wait: break
    case .list(let buckets, let links):
      deliveries += links.map { Delivery(link: $0, message: .list(round: roundCount, buckets: buckets)) }
    case .end(let result):
      if let ended: ComparisonRound = round.take() { schedule.noteEnd(of: ended, with: result, now: facts.now) }
      deliveries += facts.links.map {
        Delivery(link: $0.id, message: .result(result, ticket: roundTickets[$0.id] ?? 0))
      }
    }
    return deliveries
  }

  private mutating func greetNewcomers(_ facts: ComparisonFacts) -> [Delivery] {
    let newcomers: [ComparisonLink] = facts.links.filter { !greetedLinks.contains($0.id) }
    guard !newcomers.isEmpty else { return [] }
    greetedLinks = Set(facts.links.map(\.id))
    let hasNewFollower: Bool = newcomers.contains { $0.id != ComparisonLink.ownID }
    if hasNewFollower || facts.standing.isDisputed { schedule.noteNewcomer(now: facts.now) }
    return newcomers.map { Delivery(link: $0.id, message: .hello(isDisputed: facts.standing.isDisputed)) }
  }

  private mutating func beginRound(_ facts: ComparisonFacts) -> [Delivery] {
    roundCount += 1
    let new: ComparisonRound = ComparisonRound(number: roundCount, facts)
    round = new
    roundTickets = waitingTickets
    waitingTickets = [:]
    schedule.noteBeginning(now: facts.now)
    // Without followers, the round ends in its first step.
    guard facts.links.count > 1 else { return [] }
    let message: ComparisonMessage = .begin(round: roundCount, time: facts.time, bucketCount: new.bucketCount)
    return facts.links.map { Delivery(link: $0.id, message: message) }
  }
}
