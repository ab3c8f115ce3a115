internal import TernEngine
internal import TernQuorum

/// A member's side of the comparison of the members' data (quorum rule 23). It holds the snapshot of the present
/// round, has the driver digest it, and answers those who have asked for a comparison. The leader has one, too.
package final class MemberComparison: NodePart {
  private static let signOfLifeMilliseconds: Int64 = 1000
  /// How long a request waits for a leader that compares.
  private static let leaderWaitMilliseconds: Int64 = 5000

  /// The way to a leader. A round ends when that changes.
  enum Connection: Hashable {
    case leading(epoch: UInt64)
    case following(link: Int)
  }

  private struct Request {
    let ticket: Int64
    let completion: (ComparisonResult) -> Void
  }

  package internal(set) var findings: ComparisonFindings = ComparisonFindings()
  /// Messages for the leader, which the node takes after each call.
  var outbox: [ComparisonMessage] = []
  /// The connection over which a leader that compares has sent a message.
  private var connection: Connection?
  /// The present round's snapshot. It is released once this property has dropped it and no job reads it.
  private var subject: DigestJob.Subject?
  private var job: DigestJob?
  /// Steady time.
  private var nextSignOfLife: Int64 = 0
  private var requests: [Request] = []
  private var lastTicket: Int64 = 0
  /// The steady time since which requests have waited without a connection.
  private var leaderlessSince: Int64?
  /// The leader has told this member to replace its data.
  private var isOutvoted: Bool = false
  private var isClosed: Bool = false

  var holdsSnapshot: Bool { subject != nil }

  // MARK: events

  /// - Parameter completion: called under the lock, with the result of a round that begins after this call
  func request(as own: MemberName, _ completion: @escaping (ComparisonResult) -> Void) {
    lastTicket += 1
    requests.append(Request(ticket: lastTicket, completion: completion))
    if connection != nil { outbox.append(.request(ticket: lastTicket)) }
    if isClosed { close(as: own) }
  }

  /// The node is ending, so no further tick will answer the requests.
  func close(as own: MemberName) {
    isClosed = true
    review(connection: nil)
    failRequests(of: own, reason: "is stopping")
  }

  /// Call this at the position of the log at which the leader has sent the message.
  func take(_ message: ComparisonMessage, over present: Connection, as own: MemberName) {
    review(connection: present)
    if connection == nil {
      connection = present
      if !requests.isEmpty { outbox.append(.request(ticket: lastTicket)) }
    }
    switch message {
    case .hello(let isDisputed): if isDisputed { findings.noteDispute() }
    case .begin(let round, let time, let bucketCount):
      endRound()
      let new = DigestJob.Subject(round: round, snapshot: engine.takeSnapshot(), time: time, bucketCount: bucketCount)
      subject = new
      if findings.standing != DataStanding() { outbox.append(.standing(round: round, findings.standing)) }
      begin(DigestJob(new))
    case .list(let round, let buckets):
      guard let subject, subject.round == round, job == nil else { return }
      begin(DigestJob(subject, listing: Set(buckets)))
    case .result(let result, let ticket):
      endRound()
      isOutvoted = isOutvoted || result.replacesData && result.hasDifference(at: own)
      conclude(result, as: own, upToTicket: ticket)
    case .request, .working, .standing, .sums, .keys, .declined: break
    }
  }

  /// - Parameter answer: nil if the job was not completed
  func jobEnded(_ ended: DigestJob, answer: ComparisonMessage?) {
    guard ended === job else { return engine.release(ended.subject.snapshot) }
    job = nil
    guard let answer else { return decline(reason: "could not complete its digest") }
    outbox.append(answer)
  }

  /// - Parameter present: nil while this member neither leads nor follows
  func review(connection present: Connection?) {
    guard connection != nil, connection != present else { return }
    connection = nil
    outbox = []
    // Discarding the data now would leave the election one voter short. The next leader compares again.
    isOutvoted = false
    endRound()
  }

  func tick(as own: MemberName) {
    if let job, steadyTime >= nextSignOfLife {
      nextSignOfLife = steadyTime + Self.signOfLifeMilliseconds
      outbox.append(.working(round: job.subject.round))
    }
    let isLeaderless: Bool = connection == nil && !requests.isEmpty
    leaderlessSince = isLeaderless ? leaderlessSince ?? steadyTime : nil
    guard let leaderlessSince, steadyTime - leaderlessSince >= Self.leaderWaitMilliseconds else { return }
    failRequests(of: own, reason: "has no leader")
  }

  /// Leaves the present round.
  func decline(reason: String) {
    if let subject { outbox.append(.declined(round: subject.round, reason: reason)) }
    endRound()
  }

  /// Returns true once after the leader has told this member to replace its data.
  func takeResyncOrder() -> Bool { exchange(&isOutvoted, with: false) }

  // MARK: steps

  private func begin(_ new: DigestJob) {
    job = new
    nextSignOfLife = steadyTime + Self.signOfLifeMilliseconds
    effects.append(.inspect(.digest(new)))
  }

  private func endRound() {
    guard let ended: DigestJob.Subject = subject.take() else { return }
    if let running: DigestJob = job.take() {
      running.isCancelled.raise()
    } else {
      engine.release(ended.snapshot)
    }
  }

  private func failRequests(of own: MemberName, reason: String) {
    if !requests.isEmpty { conclude(.failure(of: own, reason: reason), as: own, upToTicket: lastTicket) }
  }

  private func conclude(_ result: ComparisonResult, as own: MemberName, upToTicket ticket: Int64) {
    let news: String? = findings.note(result, as: own, time: engine.now, steadyTime: steadyTime)
    if let news { log(.warning, news) }
    let answered: [Request] = requests.filter { $0.ticket <= ticket }
    requests.removeAll { $0.ticket <= ticket }
    for request in answered { request.completion(result) }
  }
}
