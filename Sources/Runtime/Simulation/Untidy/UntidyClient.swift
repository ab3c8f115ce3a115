internal import TernEngine
internal import TernNode

/// An application behind a load balancer: it has connections to all members, and uses them as carelessly as the
/// protocol allows. Partitions do not affect it, so it sees what the members on both sides answer.
final class UntidyClient: SimulatedProcess {
  /// In milliseconds.
  private static let stepPeriod: Int64 = 20
  /// How long a healthy cluster may take for all outstanding replies.
  private static let drainTimeout: Int64 = 15_000

  let host: Int
  var name: String { "application" }
  var port: Int { 0 }
  var isUp: Bool { true }
  var incarnation: Int { 1 }
  unowned let world: World
  let untidiness: Untidiness
  /// By their numbers.
  private var conversations: [Conversation] = []
  private var writers: [JournalWriter] = []
  private var workers: [JobWorker] = []
  private var scanner: KeyScanner?
  private var isStopping: Bool = false
  private var isConcluded: Bool = false

  /// Adds the client to the world, and starts it.
  init(_ world: World, _ untidiness: Untidiness) {
    (self.world, self.untidiness, host) = (world, untidiness, world.processes.count)
    if untidiness.contains(.scans) { scanner = KeyScanner(self) }
    world.processes.append(self)
    start()
  }

  /// How long the leader may go on waiting for a worker that has got `UNCERTAIN`: three election timeouts, after the
  /// slowest message.
  var abandonedWaitMax: Int64 { 3 * world.electionTimeout + world.faults.slowLinkLatency.upperBound }

  func anyMember() -> SimulatedNode? {
    world.nodes.filter { $0.isUp && $0.isMember }.randomElement(using: &world.random)
  }

  func connect(to server: SimulatedNode) -> Conversation {
    let conversation: Conversation = Conversation(
      world, from: host, to: server, number: conversations.count, fragments: untidiness.contains(.fragments))
    conversations.append(conversation)
    return conversation
  }

  // MARK: events

  func start() { world.startTimer(host, token: 0, after: 1) }
  func crash() {}

  func timer(_ token: Int) {
    guard !isConcluded else { return }
    if !isStopping {
      // On average, five writers and ten workers are connected.
      if writers.count < 3 || world.draws(0.02), let server = anyMember() {
        writers.append(JournalWriter(world, connect(to: server), untidiness))
      }
      if untidiness.contains(.blocking), workers.count < 2 || world.draws(0.05), let server = anyMember() {
        workers.append(JobWorker(self, connect(to: server)))
      }
      scanner?.step()
    }
    for writer in writers { writer.step(isStopping: isStopping) }
    for worker in workers { worker.step(isStopping: isStopping) }
    world.startTimer(host, token: 0, after: Self.stepPeriod)
  }

  func connected(_ connection: Int, token: Int, failure: String?) { conversations[token].connected(failure: failure) }
  func accepted(_ connection: Int, from address: String) -> Int { 0 }
  func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) {
    conversations[token].received(bytes)
  }
  func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) { conversations[token].close() }

  // MARK: the end

  /// Sends no further commands, except for the jobs that workers wait for.
  func stop() { isStopping = true }

  /// Waits for the outstanding replies, and checks all replies against the final data. Returns the first violation of
  /// each kind. Call this when the cluster has settled after the last fault.
  func conclude() -> [Trial.Violation] {
    stop()
    _ = world.run(for: Self.drainTimeout) { _ in isDrained }
    var found: [Trial.Violation] = conversations.compactMap { $0.wrongReply ?? $0.missingReply }
    if let violation = scanner?.violation { found.append(violation) }
    // A push after the final read would count as lost.
    isConcluded = true
    for conversation in conversations { conversation.close() }
    found += writers.compactMap { check($0) }
    found += workers.compactMap { check($0) }
    var kinds: Set<Trial.Kind> = []
    return found.filter { kinds.insert($0.kind).inserted }
  }

  private var isDrained: Bool { conversations.allSatisfy { $0.isIdle } && workers.allSatisfy { $0.isFinished } }

  private func check(_ writer: JournalWriter) -> Trial.Violation? {
    var check: JournalCheck = JournalCheck(writer)
    guard let replies = read(check.queries) else { return Self.unreadable }
    return check.violation(given: replies)
  }

  private func check(_ worker: JobWorker) -> Trial.Violation? {
    guard let replies = read(worker.queries) else { return Self.unreadable }
    return worker.violation(given: replies)
  }

  private static let unreadable: Trial.Violation = Trial.Violation(
    kind: .convergence, text: "the application's keys cannot be read")

  private func read(_ queries: [[String]]) -> [RESPValue]? {
    let bytes: [UInt8] = queries.flatMap { RESPCommand.encode($0.map { Array($0.utf8) }) }
    for _ in 0..<10 {
      let replies: [RESPValue]? = world.presentLeader?.node.ask(bytes, replies: queries.count)
      if let replies, !replies.contains(where: \.isError) { return replies }
      world.run(for: 500)
    }
    return nil
  }
}

extension World {
  /// In milliseconds. It is the same on all members.
  var electionTimeout: Int64 { Int64(nodes.first?.configuration.electionTimeout ?? 0) }
}
