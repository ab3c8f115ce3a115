internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// A cluster of instances that runs in one process, in virtual time. They run the same state machines as real nodes, on
/// a simulated network and simulated disks, with faults on demand. A simulated minute takes a few seconds at most, and
/// a seed replays a run exactly.
///
/// ```swift
/// let cluster = SimulatedCluster(seed: 1, instances: 3)
/// try await cluster.keyspace.increment("visits")
/// #expect(cluster.failover())
/// #expect(try await cluster.keyspace.increment("visits") == 2)
/// ```
///
/// The article Testing of the module Tern shows how to test your own code with a simulated cluster.
///
/// Several tasks may use the cluster; their calls run one after the other. A seed replays a run only if the calls come
/// in the same order.
///
/// A call blocks its thread while the simulation runs, which can delay other tests. So run tests that measure real time
/// separately from tests that use a simulated cluster. A read lets virtual time pass only if it has to wait for a
/// commit or a leader.
///
/// The cluster does not support `Node.roles` or `optimistic`. Test code that uses either of them on a real `Node`.
///
/// Subscriptions of the cluster's own ``keyspace`` listen on the leader, and report `.missed` whenever the leader
/// changes.
public final class SimulatedCluster: @unchecked Sendable {
  /// Guards everything else. Recursive, as a test may crash a process inside a closure.
  let stateLock = NSRecursiveLock()
  let world: World
  let commands: CommandTable
  private let durability: Durability
  /// How long a command or a closure may take, in virtual time, including the wait for a primary; 15 seconds by
  /// default.
  public var commandLimit: Duration {
    get { stateLock.withLock { limit } }
    set { stateLock.withLock { limit = newValue } }
  }
  private var limit: Duration = .seconds(15)
  /// Converts values of the test's own types to bytes, as `Node.Configuration.coder` does.
  public var coder: any ValueCoder {
    get { stateLock.withLock { valueCoder } }
    set { stateLock.withLock { valueCoder = newValue } }
  }
  private var valueCoder: any ValueCoder = JSONValueCoder()
  /// Whether to check that each closure and custom command uses the keys of only one hash slot, as
  /// `Node.Configuration.slotCheck` does for a node. The check is off by default.
  public var slotCheck: SlotCheck {
    get { stateLock.withLock { slotRule } }
    set { stateLock.withLock { slotRule = newValue } }
  }
  var slotRule = SlotCheck.off
  /// The warnings that have been collected while ``slotCheck`` was `.warn`.
  public var slotWarnings: [String] { stateLock.withLock { warnings } }
  var warnings: [String] = []
  /// What the program has registered on each node.
  var deployments: Deployments = Deployments()
  /// See ``crashBeforeNextAcknowledgement()``.
  var crashesNext = false
  /// Reads and questions since virtual time has passed, or something was written; see `countRead`.
  var questions = 0
  var questionsSince: Int64 = 0
  /// The virtual time at which a call last waited for its write, in milliseconds.
  var lastWriteTime: Int64 = 0
  /// Whether a closure is running. Meanwhile, nothing else happens.
  var isInClosure = false
  var subscriptions: [SimulatedSubscription] = []

  /// What the acknowledgement of a write guarantees. It corresponds to the setting `tern-durability`.
  package enum Durability: Sendable {
    /// Replication is asynchronous, as in Redis, so a failover can lose acknowledged writes.
    case async
    /// A majority of the nodes holds every acknowledged write, and no failover undoes it.
    case quorum
  }

  /// How the simulated nodes persist their data on disk.
  package enum Storage: Sendable {
    /// Each node saves an RDB file once a second. A crash loses all writes after the latest file.
    case snapshots
    /// Each node writes an append-only file, and syncs it once a second.
    case everySecond
    /// Each node writes an append-only file, and syncs it before it acknowledges a write.
    case always
  }

  /// Starts a cluster whose data nodes load `modules`, as with `Node.Configuration.modules`. Each client keeps
  /// incrementing a counter of its own. The first node is the primary. With the durability `.quorum`, the nodes use
  /// `tern-join`.
  ///
  /// - Parameters:
  ///   - seed: determines all random choices. The same seed and the same calls give the same run, to the byte.
  ///   - downAfter: how long a node must be silent before a sentinel considers it down (`down-after-milliseconds`).
  ///   - storage: how the nodes persist their data. With the durability `.async`, this is ignored, and nodes always
  ///     save snapshots.
  package init(
    seed: UInt64, nodes: Int = 3, sentinels: Int = 3, clients: Int = 1, downAfter: Duration = .seconds(1),
    durability: Durability = .async,
    storage: Storage = .snapshots, modules: [NodeModule] = []
  ) {
    commands = CommandTable(NodeModules(of: modules).nodeCommands)
    world = World(seed: seed)
    world.modules = { _ in NodeModules(of: modules) }
    self.durability = durability
    let downAfter = max(1, Int(clamping: downAfter.wholeMilliseconds))
    switch durability {
    case .async:
      world.startCluster(
        nodes: max(1, nodes), sentinels: max(0, sentinels), clients: max(0, clients), downAfter: downAfter)
    case .quorum:
      var setup = QuorumSetup()
      setup.members = min(max(1, nodes), 31)
      setup.sentinels = max(0, sentinels)
      setup.downAfter = downAfter
      setup.storage = storage.inWorld
      world.startQuorumCluster(setup)
      world.startCounters(max(0, clients))
    }
    add(SimulatedProgram())
  }

  /// Starts instances that find each other and elect a leader, as with `tern-join`, and lets time pass until they have
  /// settled. Use them through ``instances``. They append to a file with `appendfsync always`, and up to five of them
  /// vote.
  ///
  /// Messages reach `node-0` without extra delay, `node-1` 20 ms late and `node-2` 40 ms late, and this pattern repeats
  /// for further nodes. A local read on a delayed node therefore misses the latest writes. ``setLag(_:of:)`` changes
  /// the delays.
  ///
  /// - Parameter seed: determines all random choices.
  public init(seed: UInt64, instances: Int, modules: [NodeModule] = []) {
    commands = CommandTable(NodeModules(of: modules).nodeCommands)
    world = World(seed: seed)
    world.modules = { _ in NodeModules(of: modules) }
    durability = .quorum
    var setup: DiscoverySetup = DiscoverySetup()
    setup.machines = min(max(1, instances), 31)
    setup.namePrefix = "node-"
    setup.size = setup.machines < 3 ? 1 : setup.machines < 5 ? 3 : 5
    setup.replaceAfter = 600_000
    world.addMachines(setup)
    add(SimulatedProgram())
    for node in world.nodes {
      world.lags[node.host] = Int64(node.host % 3) * 20
      world.restart(node.host)
    }
    _ = world.run(for: 60_000) { [size = setup.size] in $0.workingLeader != nil && $0.voters.count == size && $0.isWhole
    }
  }

  deinit { for subscription in subscriptions { subscription.inbox.end(keepsReady: true) } }

  /// Runs the cluster for `duration` of virtual time. With `untilSettled`, the call returns as soon as the cluster has
  /// settled.
  ///
  /// - Returns: whether the cluster is settled at the end.
  @discardableResult
  package func run(for duration: Duration, untilSettled: Bool = false) -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    // No time passes within a transaction.
    guard !isInClosure else { return isSettled }
    if untilSettled { return world.run(for: duration.wholeMilliseconds) { $0.settledPrimary != nil } }
    world.run(for: duration.wholeMilliseconds)
    return isSettled
  }

  /// Whether the cluster has settled: there is one primary, all other running nodes are connected to it, and every
  /// sentinel knows these nodes.
  package var isSettled: Bool {
    stateLock.withLock {
      countQuestion()
      return world.settledPrimary != nil
    }
  }

  /// The name of the primary, such as `node-0`, if the cluster has settled; otherwise `nil`.
  package var primary: String? {
    stateLock.withLock {
      countQuestion()
      return world.settledPrimary?.name
    }
  }

  /// Descriptions of the differences between the nodes in roles, offsets and contents; empty if the nodes agree. Stop
  /// the clients and let a moment pass first, because data in transit count as differences. This takes time in
  /// proportion to the number of keys.
  package var disagreements: [String] { stateLock.withLock { world.divergences() } }

  /// The number of writes that were acknowledged to clients.
  package var acknowledgedWrites: Int {
    stateLock.withLock { world.clients.reduce(0) { $0 + $1.acknowledgements } + world.history.acknowledgedWrites }
  }

  /// The number of the workload's operations that were not answered, or whose reply said that the outcome is unknown.
  package var unknownOutcomes: Int { stateLock.withLock { world.history.unknownOutcomes } }

  /// Stops all simulated clients, including the clients of workloads.
  package func stopClients() {
    stateLock.lock()
    defer { stateLock.unlock() }
    for client in world.clients { client.isStopped = true }
    for client in world.workloadClients { client.isStopped = true }
  }

  /// The log of simulated events, with at most 20 000 lines. Each line begins with the virtual time in milliseconds.
  public var transcript: [String] { stateLock.withLock { world.transcript } }

  /// The first thousand faults that were injected, at random or by the test. Each line begins with the virtual time in
  /// milliseconds.
  public var faultLog: [String] { stateLock.withLock { world.faultLog } }

  // MARK: workloads

  /// Adds clients that run `workload`, and record the replies for ``verify()``. The clients ask the sentinels for the
  /// primary, or connect to any instance if there are no sentinels. They begin at once. You may call this method again
  /// with another workload.
  package func startWorkload(clients: Int, _ workload: Workload = Workload()) {
    stateLock.lock()
    defer { stateLock.unlock() }
    var settings: TernSimulation.Workload = workload.inWorld
    if durability == .quorum, world.sentinels.isEmpty { settings.usesAnyMember = true }
    world.startWorkload(clients: max(0, clients), settings)
  }

  /// Ends all faults, stops the clients, waits until the cluster has settled, reads every key, and returns the
  /// violations of Tern's guarantees. An empty result means that none were found.
  ///
  /// The method always checks that the cluster settles, that all nodes end up with equal data, and that nodes at the
  /// same offset of the same log hold the same data. With ``Durability/quorum``, it also checks that the history of
  /// every key is linearizable (no stale read, no torn transaction), that no acknowledged write is lost, that each
  /// epoch had one leader, and that no leader undid what another leader had committed. If more nodes lost acknowledged
  /// data than the quorum tolerates, lost writes do not count as a violation.
  ///
  /// The check takes time in proportion to the number of operations. The search for a linearization is exponential in
  /// the worst case; it then gives up, and reports that it has done so.
  package func verify() -> [String] {
    stateLock.lock()
    defer { stateLock.unlock() }
    let faults = world.faultLog
    let found = violations()
    return found.isEmpty ? [] : found + ["seed \(world.seed), \(faults.count) faults:"] + faults.map { "  " + $0 }
  }

  private func violations() -> [String] {
    world.endFaults()
    stopClients()
    guard world.run(for: 180_000, until: { $0.isWhole }), let primary = world.settledPrimary else {
      return world.ledger.violations + world.absences + world.divergences()
    }
    let end = world.concludeHistory(at: primary)
    var violations = world.ledger.violations + world.digestConflicts()
    if durability == .quorum, world.ledger.disasters == 0 {
      violations += world.history.violations()
      let lost = world.history.lostWrites { end[$0] ?? .nothing }
      if lost > 0, world.history.byKey.allSatisfy({ end[$0.key] != nil }) {
        violations.append("\(lost) acknowledged writes were lost")
      }
    }
    if !world.run(for: 10_000, until: { $0.divergences().isEmpty }) { violations += world.divergences() }
    return violations
  }

  // MARK: faults

  /// Schedules random faults for the next `duration` of virtual time. Call ``advance(by:)`` to let that time pass.
  public func sufferFaults(_ faults: Faults, for duration: Duration) {
    stateLock.lock()
    defer { stateLock.unlock() }
    world.faults = faults.inWorld
    world.sufferFaults(among: world.hosts, for: duration.wholeMilliseconds)
  }

  /// Heals the network, and resumes and restarts all processes.
  public func endFaults() { stateLock.withLock { world.endFaults() } }

  /// The number of injected faults of each kind, by the kind's name.
  package var injectedFaults: [String: Int] {
    stateLock.withLock { Dictionary(world.injected.map { ($0.key.rawValue, $0.value) }, uniquingKeysWith: { $0 + $1 }) }
  }

  /// Kills the primary, as `kill -9` does. Returns false, and does nothing, if the cluster has no settled primary.
  @discardableResult
  package func crashPrimary() -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    guard let primary = world.settledPrimary else { return false }
    world.crash(primary.host)
    return true
  }

  /// Cuts the primary off from all other processes until ``heal()``. Returns false, and does nothing, if the cluster
  /// has no settled primary.
  @discardableResult
  package func isolatePrimary() -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    guard let primary = world.settledPrimary else { return false }
    cutOff(primary.host)
    return true
  }

  /// Suspends the primary, as SIGSTOP does, until ``wakeAll()``. Returns false, and does nothing, if the cluster has no
  /// settled primary.
  @discardableResult
  package func putPrimaryToSleep() -> Bool {
    stateLock.lock()
    defer { stateLock.unlock() }
    guard let primary = world.settledPrimary else { return false }
    world.putToSleep(primary.host)
    return true
  }

  /// Resumes all suspended processes.
  package func wakeAll() { stateLock.withLock { world.wakeAll() } }

  /// Ends all network faults.
  public func heal() { stateLock.withLock { world.heal() } }

  /// Starts all processes that are down, with the contents of their disks.
  public func restartAll() { stateLock.withLock { for host in world.hosts { world.restart(host) } } }
}

extension SimulatedCluster.Storage {
  var inWorld: QuorumSetup.Storage {
    switch self {
    case .snapshots: .snapshots
    case .everySecond: .everysec
    case .always: .always
    }
  }
}

extension Duration {
  /// Rounded towards zero; 0 for negative durations.
  var wholeMilliseconds: Int64 {
    let (seconds, attoseconds) = components
    let (whole, overflow) = seconds.multipliedReportingOverflow(by: 1000)
    return overflow ? .max / 4 : max(0, whole + attoseconds / 1_000_000_000_000_000)
  }
}
