internal import TernEngine

/// Waits for jobs with BLPOP on a queue of its own, which other connections fill. After `UNCERTAIN` it stops asking,
/// and a last job is pushed much later. That job must stay in the queue: only a session that the leader has failed to
/// end could take it.
final class JobWorker {
  private static let lateJob: String = "late"

  private let conversation: Conversation
  private unowned let client: UntidyClient
  private let endsAt: Int64
  private var pushesAt: Int64
  private var hasGivenUp: Bool = false
  /// Each pushes one job.
  private var producers: [Conversation] = []

  init(_ client: UntidyClient, _ conversation: Conversation) {
    (self.client, self.conversation) = (client, conversation)
    endsAt = client.world.now + Int64.random(in: 1_000...6_000, using: &client.world.random)
    pushesAt = client.world.now + 500
  }

  private var queue: String { "jobs:\(conversation.number)" }
  var isFinished: Bool {
    conversation.state == .closed && (!hasGivenUp || pushesAt == .max) && producers.allSatisfy(\.isIdle)
  }

  func step(isStopping: Bool) {
    let world: World = client.world
    for producer in producers where producer.isIdle { producer.close() }
    if !hasGivenUp, let last = conversation.exchanges.last, last.reply != nil, last.outcome == .unknown {
      hasGivenUp = true
      pushesAt = world.now + client.abandonedWaitMax
      if world.draws(0.5) { conversation.close() }
    }
    if world.now >= pushesAt, hasGivenUp || !conversation.isIdle, let leader = world.presentLeader?.node {
      let producer: Conversation = client.connect(to: leader)
      producer.send([Request(["RPUSH", queue, hasGivenUp ? Self.lateJob : "\(producers.count)"], .integer)])
      producers.append(producer)
      pushesAt = hasGivenUp ? .max : world.now + Int64.random(in: 1...2_500, using: &world.random)
      if hasGivenUp { conversation.close() }
    }
    guard !hasGivenUp, conversation.state == .open, conversation.isIdle else { return }
    if isStopping || world.now >= endsAt { return conversation.close() }
    // After a refusal it pauses, as real workers do.
    guard conversation.exchanges.last?.outcome != .refused || world.draws(0.05) else { return }
    conversation.send([Request(["BLPOP", queue, "0"], .job(queue: queue))])
  }

  /// The commands that read the final data.
  var queries: [[String]] { [["SELECT", "0"], ["LRANGE", queue, "0", "-1"]] }

  /// The first violation, given the replies to `queries`.
  func violation(given replies: [RESPValue]) -> Trial.Violation? {
    func report(_ kind: Trial.Kind, _ text: String) -> Trial.Violation {
      conversation.violation(kind, text, at: conversation.answered)
    }
    let taken: [String] = conversation.exchanges.compactMap { $0.reply?.elements?.last?.text }
    let found: [String] = taken + (replies[1].elements ?? []).compactMap(\.text)
    if Set(found).count < found.count { return report(.jobs, "a job exists twice: \(found)") }
    // A BLPOP with an unknown outcome may have taken one job.
    var excused: Int = conversation.exchanges.count { $0.outcome == .unknown }
    for push in producers.flatMap(\.exchanges) {
      guard let job = push.request.words.last else { continue }
      if push.outcome == .refused, found.contains(job) {
        return report(.refusal, "a push was refused, but applied: \(push)")
      }
      guard push.outcome.value != nil, !found.contains(job) else { continue }
      if job == Self.lateJob { return report(.jobs, "the worker took a job long after UNCERTAIN: \(push)") }
      excused -= 1
      if excused < 0 { return report(.jobs, "a job has vanished: \(push)") }
    }
    return nil
  }
}
