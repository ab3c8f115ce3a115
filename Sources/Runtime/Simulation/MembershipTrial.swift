internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

/// One seed for a cluster that runs itself: instances start in any order with unreliable discovery, and then come, go,
/// move and fail, while clients use any of them. Nobody gives an order.
package struct MembershipTrial: Sendable {
  package enum Event: Sendable { case start, stop, kill, restart, move, suspend, cut, split, resize, handOver }

  package let seed: UInt64
  package var setup: DiscoverySetup = DiscoverySetup()
  package var workload: Workload = Workload()
  package var untidiness: Untidiness = .all
  /// At the first start, the network is cut in two.
  package var startsPartitioned: Bool
  /// The mean time between two events, and how long they go on.
  package var period: Int64
  package var duration: Int64 = 12_000
  /// Each event is drawn from this list.
  package var events: [Event] = [
    .start, .start, .start, .stop, .kill, .restart, .move, .suspend, .cut, .cut, .split, .resize, .handOver,
  ]
  /// Single connections stall for a moment, as after a lost packet. So a follower's log may be behind the answers of
  /// its leader.
  package var losesPackets: Bool
  /// See `MemoryPressure`.
  package var hasMemoryPressure: Bool
  /// All instances ask for read leases. Otherwise only those with clients do.
  private var readsEverywhere: Bool { seed % 4 == 1 && !hasMemoryPressure }
  private static let stallMax: Int64 = 100
  private let latency: ClosedRange<Int64>

  package init(seed: UInt64) {
    self.seed = seed
    var random: SplitMix64 = SplitMix64(seed: seed ^ 0xd15c_0fe2)
    func draw(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
    losesPackets = seed.isMultiple(of: 3)
    hasMemoryPressure = seed % 5 == 2
    (setup.size, setup.zones, setup.replaceAfter) = (
      [1, 3, 3, 3, 5][draw(0...4)], [0, 3][draw(0...1)], [500, 2000][draw(0...1)]
    )
    (setup.forwards, setup.syncsAlways) = (draw(0...2) > 0, draw(0...1) == 0)
    (startsPartitioned, period, latency) = (
      draw(0...1) == 0, [400, 1000, 2500][draw(0...2)], [0...1, 0...5, 1...12][draw(0...2)]
    )
    (workload.usesAnyMember, workload.readers, workload.keysPerKind, workload.period) = (
      true, 2, 1, [10, 40][draw(0...1)]
    )
    (workload.generationPeriod, workload.timeout) = (1500, 2500)
    if draw(0...1) == 0 { workload.kinds = [.register, .counter] }
    setup.timeout = [1000, 2000, 2000, 5000][draw(0...3)]
    setup.nonvoters = [0, 0, 1, 2][draw(0...3)]
    if draw(0...1) == 0 { setup.leaseless = Set((0..<setup.machines).filter { _ in draw(0...2) == 0 }) }
  }

  package func run(keepsTranscript: Bool = false) -> Trial.Report {
    var calm: FaultModel = .calm
    (calm.latency, calm.diskLatency) = (latency, 0...5)
    let world: World = World(seed: seed, faults: calm)
    if !keepsTranscript { world.transcriptLinesMax = 0 }
    return Trial.Report.observingInvariants(in: world) { run(in: world) }
  }

  private func run(in world: World) -> Trial.Report {
    world.addMachines(setup)
    var report: Trial.Report = Trial.Report(seed: seed)
    (report.setup.members, report.setup.storage) = (setup.size, setup.syncsAlways ? .always : .everysec)
    func fail(_ kind: Trial.Kind, _ text: String) { report.violations.append(Trial.Violation(kind: kind, text: text)) }
    if !begin(world) { fail(.convergence, "no cluster has formed: \(Self.waits(world))") }
    world.startWorkload(clients: 4, workload)
    let application: UntidyClient? = untidiness.isEmpty ? nil : UntidyClient(world, untidiness)
    SocketFaults.inject(untidiness, into: world, for: duration)
    var size: Int = setup.size
    var progress: ProgressCheck = ProgressCheck(
      bound: 2000 + 16 * latency.upperBound + (losesPackets ? 4 * Self.stallMax : 0))
    if hasMemoryPressure { MemoryPressure.inject(into: world, seed: seed, for: duration) }
    let end: Int64 = world.now + duration
    while world.now < end, report.violations.isEmpty, world.ledger.violations.isEmpty {
      if world.draws(20 / Double(period)) { disturb(world, &size) }
      if losesPackets { world.stallConnections(share: 0.03, upTo: Self.stallMax) }
      if readsEverywhere { for node in world.nodes { node.wantLease() } }
      world.run(for: 20)
      progress.look(at: world)
    }
    if let violation = progress.violation { fail(.progress, violation) }
    if report.violations.isEmpty, world.ledger.violations.isEmpty { conclude(world, size, application, fail) }
    if let first = world.ledger.violations.first { fail(.ledger, first) }
    report.take(world)
    return report
  }

  /// Discovery names all instances, but each answer may lack some or fail. Two groups that know nothing of each other
  /// cannot be told from two clusters, so an answer always has more than half of them, and all while the network is
  /// cut.
  ///
  /// - Returns: whether a cluster has formed
  private func begin(_ world: World) -> Bool {
    let eligibleCount: Int = Int.random(in: setup.size...setup.machines, using: &world.random)
    let order: [SimulatedNode] = world.nodes.shuffled(using: &world.random)
    let idle: [Int] = order.filter(\.votes).dropFirst(eligibleCount).map(\.host)
    let hosts: [Int] = order.map(\.host).filter { !idle.contains($0) }
    let count: Int = hosts.count
    if startsPartitioned { world.partition(Array(hosts[..<(count / 2)]), from: Array(hosts[(count / 2)...])) }
    let start: Int64 = world.now
    world.discovery = { [unowned world] _ in
      if world.draws(0.05) { return nil }
      return startsPartitioned || world.now > start + 2500
        ? hosts : Array(hosts.shuffled(using: &world.random).prefix(count / 2 + 1))
    }
    for host in hosts { world.after(Int64.random(in: 0...1500, using: &world.random)) { $0.restart(host) } }
    world.run(for: 5000)
    world.heal()
    world.discovery = { [unowned world] _ in world.draws(0.1) ? nil : hosts }
    guard world.run(for: 20_000, until: { $0.workingLeader != nil }) else { return false }
    // From here on, an answer has the instances that are up, and some that are gone. Before the founding, new dead
    // addresses in each answer would rightly prevent it (rule 13).
    world.discovery = { [unowned world] _ in
      world.draws(0.1) ? nil : world.nodes.filter { $0.isUp || world.draws(0.2) }.map(\.host)
    }
    world.run(for: 1000)
    return true
  }

  private func disturb(_ world: World, _ size: inout Int) {
    let running: [SimulatedNode] = world.nodes.filter { $0.isUp && !$0.isEnding && !world.isAsleep($0.host) }
    let leader: SimulatedNode? = world.presentLeader.flatMap { leader in running.first { $0 === leader.node } }
    guard let victim = world.draws(0.5) ? leader : running.randomElement(using: &world.random) else { return }
    let free: SimulatedNode? = world.nodes.filter { !$0.isUp }.randomElement(using: &world.random)
    let isSpared: Bool = world.mayForget([victim.host], wiped: [victim.host]) && running.count > 1
    let pause: Int64 = Int64.random(in: 50...3000, using: &world.random)
    switch events.randomElement(using: &world.random) {
    case .start: if let free { start(free, world, size) }
    case .stop where isSpared: world.stop(victim)
    case .kill where isSpared:
      world.crash(victim.host)
      if world.draws(0.5) { victim.wipe() }
    case .restart where world.mayForget([victim.host]):
      world.crash(victim.host, losesPower: world.draws(0.5))
      world.after(pause) { $0.restart(victim.host) }
    case .move where isSpared && (free?.votes == true || !victim.votes):
      guard let free, !free.remembers || world.mayForget([free.host, victim.host], wiped: [free.host, victim.host])
      else { return }
      world.crash(victim.host)
      world.moveVolume(of: victim, to: free)
      world.after(pause) { $0.restart(free.host) }
    case .suspend:
      world.putToSleep(victim.host)
      world.after(pause) { $0.wake(victim.host) }
    case .cut where world.cuts.isEmpty:
      // Clients reach both sides.
      let others: [Int] = world.nodes.map(\.host).filter {
        $0 != victim.host && (victim === leader || world.draws(0.7))
      }
      if world.draws(0.3) {
        world.cut(from: others, to: [victim.host])
      } else {
        world.partition([victim.host], from: others)
      }
      world.after(pause + 500) { if $0.draws(0.5) { $0.healSlowly() } else { $0.heal() } }
    case .split where world.cuts.isEmpty:
      let side: [Int] = Array(Set([victim, running.randomElement(using: &world.random) ?? victim].map(\.host))).sorted()
      world.partition(side, from: world.nodes.map(\.host).filter { !side.contains($0) })
      world.after(pause + 500) { $0.heal() }
    case .resize: size = Bool.random(using: &world.random) ? 3 : 5
    case .handOver: victim.take(["TERN", "HANDOVER"])
    default: break
    }
  }

  private func start(_ node: SimulatedNode, _ world: World, _ size: Int) {
    world.deploy(size: size, on: node)
    world.restart(node.host)
  }

  /// Without faults, the cluster must reach its size with instances that are up, and the clients' replies must be
  /// consistent.
  private func conclude(_ world: World, _ size: Int, _ application: UntidyClient?, _ fail: (Trial.Kind, String) -> Void)
  {
    application?.stop()
    world.run(for: 3500)
    world.heal()
    world.wakeAll()
    func wanted(_ world: World) -> Int {
      world.nodes.filter { $0.isUp && $0.votes }.map(\.configuration.membership.size).max() ?? size
    }
    let isComplete: Bool = world.run(for: 60_000) { world in
      // An instance that has lost its disk does not return. Others may still be ending.
      for node in world.nodes where !node.isUp && node.remembersWhenDown { start(node, world, size) }
      let eligible: [SimulatedNode] = world.nodes.filter(\.votes)
      if eligible.count(where: \.isUp) < wanted(world), let free = eligible.first(where: { !$0.isUp }) {
        start(free, world, size)
      }
      return world.workingLeader != nil && world.voters.count == wanted(world)
        && world.voters.allSatisfy { $0?.remembers == true }
        && world.nodes.allSatisfy { !$0.isUp || $0.core?.status.unreadiness == nil }
    }
    guard isComplete, let leader = world.workingLeader else {
      return fail(
        .convergence,
        "\(world.voters.map { $0?.name ?? "absent" }) are not \(wanted(world)) voters: \(Self.waits(world))")
    }
    let states: [String: KeyState] = world.concludeHistory(at: leader)
    for conflict in world.digestConflicts() { fail(.digest, conflict) }
    for violation in world.history.violations() { fail(.history, violation) }
    let lost: Int = world.history.lostWrites { states[$0] }
    if lost > 0 { fail(.lostWrites, "\(lost) acknowledged writes were lost") }
    for finding in application?.conclude() ?? [] { fail(finding.kind, finding.text) }
  }

  private static func waits(_ world: World) -> [String] {
    world.nodes.compactMap { node in
      node.core.map { "\(node.name): \($0.clusterWait ?? $0.status.unreadiness ?? "ready")" }
    }
  }
}
