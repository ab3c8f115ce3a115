internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

/// The steps and checks that the scenarios of an `OperationsTrial` share. Times are milliseconds.
struct Operations {
  typealias Failure = Trial.Violation

  let world: World
  private let plants: QuorumPlants

  init(_ world: World, _ plants: QuorumPlants) { (self.world, self.plants) = (world, plants) }

  func draw(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &world.random) }
  func shuffled<Element>(_ elements: [Element]) -> [Element] { elements.shuffled(using: &world.random) }
  var running: [SimulatedNode] { world.nodes.filter(\.isUp) }
  var voters: [SimulatedNode] { world.voters.compactMap(\.self) }

  /// Starts the first machines, and returns the leader of the cluster that they found.
  @discardableResult
  func found(
    instances: Int, size: Int = 3, syncsAlways: Bool? = nil, keepsSeats: Bool = true
  ) throws(Failure) -> SimulatedNode {
    var setup: DiscoverySetup = DiscoverySetup()
    setup.keepsSeats = keepsSeats
    (setup.size, setup.plants) = (size, plants)
    (setup.syncsAlways, setup.replaceAfter) = (syncsAlways ?? world.draws(0.3), 10_000)
    world.addMachines(setup)
    for host in 0..<instances { world.after(draw(0...300)) { $0.restart(host) } }
    world.run(for: 300)
    return try settle(voters: size)
  }

  /// Waits until all voters work and all instances are ready, and returns the leader.
  @discardableResult
  func settle(voters count: Int = 3) throws(Failure) -> SimulatedNode {
    try require(.convergence, "the cluster does not settle", within: 40_000) {
      world.workingLeader != nil && world.voters.count == count && world.voters.allSatisfy { $0?.remembers == true }
        && running.allSatisfy { isReady($0, strictly: true) }
    }
    // A member assumes a lease after its start.
    world.run(for: 700)
    guard let leader = world.presentLeader?.node else {
      throw Failure(kind: .election, text: "the leader is gone without a fault")
    }
    return leader
  }

  func startWorkload() {
    var workload: Workload = Workload()
    (workload.usesAnyMember, workload.period) = (true, 40)
    (workload.generationPeriod, workload.timeout) = (1500, 2500)
    workload.keysPerKind = 1
    world.startWorkload(clients: 3, workload)
    world.run(for: 300)
  }

  func isReady(_ node: SimulatedNode, strictly: Bool) -> Bool {
    node.core.map { $0.status.unreadiness(isStrict: strictly) == nil } ?? false
  }

  func require(_ kind: Trial.Kind, _ failure: String, within limit: Int64, _ condition: () -> Bool) throws(Failure) {
    guard !world.run(for: limit, until: { _ in condition() }) else { return }
    let states: [String] = running.map { "\($0.name): \($0.core?.status.unreadiness(isStrict: true) ?? "ready")" }
    throw Failure(kind: kind, text: "\(failure) (\(states.joined(separator: "; ")))")
  }

  /// The reply as text; nil for none.
  func ask(_ node: SimulatedNode, _ words: String...) -> String? {
    guard !world.isAsleep(node.host), let reply = node.ask(RESPCommand.encode(words: words), replies: 1)?.first else {
      return nil
    }
    return (reply.elements?.first ?? reply).text
  }

  /// Whether a leader acknowledges a write now.
  var takesWrites: Bool { world.presentLeader.map { ask($0.node, "SET", "probe", "1") == "OK" } ?? false }

  /// After the faults: one cluster, the same data everywhere, and nothing lost.
  func conclude(voters count: Int = 3) throws(Failure) {
    try checkLedger()
    let states: [String: KeyState] = world.concludeHistory(at: try settle(voters: count))
    try checkLedger()
    if let conflict = world.digestConflicts().first { throw Failure(kind: .digest, text: conflict) }
    let lost: Int = world.history.lostWrites { states[$0] }
    if lost > 0 { throw Failure(kind: .lostWrites, text: "\(lost) acknowledged writes were lost") }
    if let violation = world.history.violations().first { throw Failure(kind: .history, text: violation) }
  }

  func checkLedger() throws(Failure) {
    if let first = world.ledger.violations.first { throw Failure(kind: .ledger, text: first) }
  }
}
