internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Runs the commit queue of one run of an instance, under the cluster's lock. The queue of the test itself runs inside
/// whichever node leads.
final class SimulatedCommitDriver: CommitDriver, @unchecked Sendable {
  /// Commands for a leader without a relay. They do not cross the simulated network.
  private final class Request: @unchecked Sendable {
    let commands: ForwardedCommands
    var completion: ((Result<[RESPValue], LeaderLinkFailure>) -> Void)?
    var connection: (node: SimulatedNode, core: NodeCore, session: Session)?
    var input: ArraySlice<UInt8>
    var output: [UInt8] = []

    init(_ commands: ForwardedCommands) {
      self.commands = commands
      input = commands.bytes[...]
    }
  }

  let state: CommitState
  /// nil for the test's queue.
  let instance: SimulatedNode?
  private unowned let cluster: SimulatedCluster
  /// The node that has its batches.
  private var carrier: (node: SimulatedNode, core: NodeCore)?
  private var requests: [Request] = []

  init(_ cluster: SimulatedCluster, _ instance: SimulatedNode?, name: String) {
    self.cluster = cluster
    self.instance = instance
    state = CommitState(name: name)
    if let instance, let core: NodeCore = instance.core { carrier = (instance, core) }
  }

  var coder: any ValueCoder { cluster.coder }
  var now: Int64 { cluster.virtualMilliseconds }
  var firstDialect: Dialect { cluster.deployments.firstDialect }
  var hasEnded: Bool { instance != nil && (carrier == nil || instance?.core !== carrier?.core) }

  /// Waiting calls run it every millisecond.
  func wake() {}
  func review(at time: Int64) {}
  func proceed(resuming resumptions: [UnsafeContinuation<Void, Never>], hasEntries: Bool) {
    for next in resumptions { next.resume() }
  }

  func soon(_ body: @escaping @Sendable (NodeCore) -> Void) { if let carrier { body(carrier.core) } }

  func interceptAcknowledgement() -> String? {
    // A test may crash the node inside a closure, which is then not committed.
    if let carrier, carrier.node.core !== carrier.core { return "\(carrier.node.name) has ended" }
    guard cluster.crashesNext, let leader: SimulatedNode = cluster.leadingNode else { return nil }
    cluster.deployments.crashingLeader = leader
    return "\(leader.name) has ended"
  }

  /// Returns nil if the node is down or suspended.
  func withNode<Value>(_ body: (CommitPump) throws -> Value) rethrows -> Value? {
    reviewCarrier()
    guard let node: SimulatedNode = carrier?.node else { return nil }
    return try cluster.world.perform(in: node) { try body(CommitPump(self, core: $0, time: $1)) }
  }

  func step() {
    guard !withQueue({ $0.isIdle }) || !requests.isEmpty else { return }
    defer { reviewCarrier() }
    let done: [CommitCall] = withNode { $0.run() } ?? []
    withQueue { $0.release(done) }
    for request in requests { serve(request) }
    for giveUp in withQueue({ $0.expire() }) { giveUp() }
  }

  private func reviewCarrier() {
    if let node: SimulatedNode = cluster.deployments.crashingLeader.take() { cluster.crashUnacknowledged(node) }
    if let (node, core) = carrier, node.core !== core || instance == nil && node !== cluster.leadingNode {
      carrier = nil
      withQueue { queue in
        if instance != nil { queue.close(after: 0) }
        queue.loseFlights("\(node.name) has ended, or no longer leads")
      }
    }
    if instance == nil, let node: SimulatedNode = cluster.leadingNode, let core: NodeCore = node.core {
      carrier = (node, core)
    }
  }

  // MARK: a leader without a relay

  func forward(
    _ commands: ForwardedCommands, to address: ServerAddress, withinMilliseconds limit: Int64,
    completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> GiveUp {
    let request = Request(commands)
    request.completion = completion
    requests.append(request)
    return { [unowned self] in finish(request, .failure(.lost($0))) }
  }

  private func serve(_ request: Request) {
    if request.connection == nil, let failure: LeaderLinkFailure = connect(request) {
      return finish(request, .failure(failure))
    }
    guard let (node, core, session) = request.connection, node.core === core, !session.gates.contains(.closing) else {
      return finish(request, .failure(.lost("the connection to the leader has ended")))
    }
    cluster.world.perform(in: node) { core, now in
      if session.blocked == nil {
        request.input.removeFirst(request.input.withUnsafeBytes { core.receive(session, $0, now: now) })
      }
      request.output += core.takeOutput(of: session)
    }
    if case .success(let replies) = ProgramCall.replies(in: .success(request.output)),
      replies.count >= request.commands.count
    {
      finish(request, .success(replies))
    }
  }

  private func connect(_ request: Request) -> LeaderLinkFailure? {
    guard let instance, let node: SimulatedNode = try? cluster.leadingNode(knownTo: instance.name),
      let core: NodeCore = node.core,
      !cluster.world.isAsleep(node.host)
    else { return .notSent("there is no leader") }
    guard request.commands.database < core.engine.databaseCount else { return .refused("ERR DB index is out of range") }
    let durability: ForwardedCommands.Durability = request.commands.durability
    if let refusal = durability == .disk ? core.diskRefusal : durability == .quorum ? core.quorumRefusal : nil {
      return .refused(refusal.line)
    }
    let session: Session = core.engine.openSession(address: instance.address, localAddress: node.address)
    session.reply.isRESP3 = true
    session.databaseIndex = request.commands.database
    session.isAsynchronous = durability == .asynchronous
    request.connection = (node, core, session)
    return nil
  }

  private func finish(_ request: Request, _ result: Result<[RESPValue], LeaderLinkFailure>) {
    requests.removeAll { $0 === request }
    if let (node, core, session) = request.connection.take(), node.core === core {
      core.closeSession(session, now: core.now)
    }
    request.completion.take()?(result)
  }
}
