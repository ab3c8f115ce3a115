internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Data nodes and sentinels in one process, in virtual time. They run the same state machines as real ones, on a
/// simulated network and simulated disks, with faults on demand. A simulated minute takes a few seconds at most, and a
/// seed replays a run exactly.
///
/// ```swift
/// let cluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
/// #expect(cluster.run(for: .seconds(20), untilSettled: true))
/// try cluster.incr("visits")
/// #expect(cluster.crashPrimary())
/// let visits = try cluster.incr("visits")
/// #expect(visits == 2)
/// ```
///
/// Every command is a method, as on a node, and so are ``read(database:fileID:line:_:)`` and
/// ``write(database:fileID:line:_:)``. The article Testing of the module Tern shows how to test your own code with it.
/// The built-in workloads check what they were told:
///
/// ```swift
/// cluster.startWorkload(clients: 3)
/// cluster.sufferFaults(.mixed, for: .seconds(30))
/// cluster.run(for: .seconds(30))
/// #expect(cluster.verify().isEmpty, "\(cluster.transcript.suffix(50))")
/// ```
///
/// Several tasks may use it; their calls run one after the other. A seed replays a run only if the calls come in the
/// same order.
///
/// The cluster's own subscriptions listen on the leader, and report `.missed` whenever the leader changes. Waiting for
/// a message lets virtual time pass only if the subscription is that of a `keyspace`.
public final class SimulatedCluster: @unchecked Sendable {
  /// Guards everything else. Recursive, as a test may crash a process inside a closure.
  let turn = NSRecursiveLock()
  let world: World
  let commands: CommandTable
  private let durability: Durability
  /// How long a command or a closure may take, in virtual time, including the wait for a primary.
  public var commandLimit: Duration {
    get { turn.withLock { limit } }
    set { turn.withLock { limit = newValue } }
  }
  private var limit: Duration = .seconds(15)
  /// Converts values of the test's own types to bytes, as `Node.Configuration.coder` does.
  public var coder: any ValueCoder {
    get { turn.withLock { valueCoder } }
    set { turn.withLock { valueCoder = newValue } }
  }
  private var valueCoder: any ValueCoder = JSONValueCoder()
  /// Whether a closure or a command of the program may use keys of several slots, as `Node.Configuration.slotCheck`
  /// says for a node.
  public var slotCheck: SlotCheck {
    get { turn.withLock { slotRule } }
    set { turn.withLock { slotRule = newValue } }
  }
  var slotRule = SlotCheck.off
  /// The findings of ``slotCheck`` with `.warn`.
  public var slotWarnings: [String] { turn.withLock { warnings } }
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

  /// The meaning of an acknowledgement: `tern-durability`.
  public enum Durability: Sendable {
    /// As in Redis, a failover can lose acknowledged writes.
    case async
    /// A majority of the nodes holds every acknowledged write, and no failover undoes it.
    case quorum
  }

  /// The data on a node's disk.
  public enum Storage: Sendable {
    /// RDB files, one each second: a crash loses everything after the last one.
    case snapshots
    /// The append-only file, synced once a second.
    case everySecond
    /// The append-only file, synced before anything is acknowledged.
    case always
  }

  /// Starts `nodes` data nodes, `sentinels`, and `clients` that each increment a counter of their own. With `.async`
  /// the first node is the primary, and the others follow it. With `.quorum` the sentinels elect one.
  ///
  /// - Parameters:
  ///   - seed: decides everything random. The same seed and the same calls give the same run, to the byte.
  ///   - downAfter: the silence after which a sentinel considers a node down (`down-after-milliseconds`).
  ///   - storage: with `.async`, nodes always save snapshots.
  public convenience init(
    seed: UInt64, nodes: Int = 3, sentinels: Int = 3, clients: Int = 1, downAfter: Duration = .seconds(1),
    durability: Durability = .async,
    storage: Storage = .snapshots
  ) {
    self.init(
      seed: seed, nodes: nodes, sentinels: sentinels, clients: clients, downAfter: downAfter, durability: durability,
      storage: storage,
      modules: [])
  }

  /// The same, with nodes that have `modules`, as in `Node.Configuration.modules`.
  public init(
    seed: UInt64, nodes: Int = 3, sentinels: Int = 3, clients: Int = 1, downAfter: Duration = .seconds(1),
    durability: Durability = .async,
    storage: Storage = .snapshots, modules: [NodeModule]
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
  /// Messages reach `node-1` 20 ms late and `node-2` 40 ms late, and so on in turns, so that a local read there misses
  /// the latest writes. ``setLag(_:of:)`` changes that.
  ///
  /// - Parameter seed: decides everything random.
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

  /// Lets virtual time pass; with `untilSettled` only until the cluster is settled, and returns whether it is.
  @discardableResult
  public func run(for duration: Duration, untilSettled: Bool = false) -> Bool {
    turn.lock()
    defer { turn.unlock() }
    // No time passes within a transaction.
    guard !isInClosure else { return isSettled }
    if untilSettled { return world.run(for: duration.wholeMilliseconds) { $0.settledPrimary != nil } }
    world.run(for: duration.wholeMilliseconds)
    return isSettled
  }

  /// Whether there is one primary, all other running nodes are connected to it, and every sentinel knows them.
  public var isSettled: Bool {
    turn.withLock {
      countQuestion()
      return world.settledPrimary != nil
    }
  }

  /// The name of the settled primary, `node-0` and so on; nil while there is none.
  public var primary: String? {
    turn.withLock {
      countQuestion()
      return world.settledPrimary?.name
    }
  }

  /// Differences between the nodes, as text: roles, offsets, contents. Empty if there are none. Stop the clients first
  /// and let a moment pass, as data in transit count as differences. O(keys).
  public var disagreements: [String] { turn.withLock { world.divergences() } }

  /// The number of writes that were acknowledged to clients.
  public var acknowledgedWrites: Int {
    turn.withLock { world.clients.reduce(0) { $0 + $1.acknowledgements } + world.history.acknowledgedWrites }
  }

  /// The number of the workload's operations that were not answered, or whose reply said that the outcome is unknown.
  public var unknownOutcomes: Int { turn.withLock { world.history.unknownOutcomes } }

  /// Stops all clients.
  public func stopClients() {
    turn.lock()
    defer { turn.unlock() }
    for client in world.clients { client.isStopped = true }
    for client in world.workloadClients { client.isStopped = true }
  }

  /// A log of events, with virtual milliseconds in front; at most 20 000 lines.
  public var transcript: [String] { turn.withLock { world.transcript } }

  /// The first thousand faults, injected at random or by the test, with virtual milliseconds in front. ``verify()``
  /// lists them after the violations.
  public var faultLog: [String] { turn.withLock { world.faultLog } }

  // MARK: workloads

  /// Adds clients that ask the sentinels for the primary, or take any instance if there are none, run `workload` there,
  /// and record the replies for ``verify()``. They begin at once. May be called again, with another workload.
  public func startWorkload(clients: Int, _ workload: Workload = Workload()) {
    turn.lock()
    defer { turn.unlock() }
    var settings: TernSimulation.Workload = workload.inWorld
    if durability == .quorum, world.sentinels.isEmpty { settings.usesAnyMember = true }
    world.startWorkload(clients: max(0, clients), settings)
  }

  /// Ends all faults, stops the clients, waits until the cluster has settled, reads every key, and returns violations
  /// of the promises. An empty result means that there are none.
  ///
  /// Always checked: the cluster settles, all nodes become equal, and nodes at the same offset of the same log hold the
  /// same data. With ``Durability/quorum`` also: the history of every key is linearizable (no stale read, no torn
  /// transaction), no acknowledged write is lost, each epoch had one leader, and no leader undid what another had
  /// committed. If more nodes lost acknowledged data than the quorum survives, writes may be lost, and that is not a
  /// violation.
  ///
  /// Takes time in proportion to the operations. The search behind linearizability is exponential at worst, and then
  /// gives up and reports that.
  public func verify() -> [String] {
    turn.lock()
    defer { turn.unlock() }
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

  /// Injects random faults during the next `duration` of virtual time: let it pass with ``run(for:untilSettled:)``.
  public func sufferFaults(_ faults: Faults, for duration: Duration) {
    turn.lock()
    defer { turn.unlock() }
    world.faults = faults.inWorld
    world.sufferFaults(among: world.hosts, for: duration.wholeMilliseconds)
  }

  /// Heals the network, and resumes and restarts all processes.
  public func endFaults() { turn.withLock { world.endFaults() } }

  /// How often each kind of fault was injected.
  public var injectedFaults: [String: Int] {
    turn.withLock { Dictionary(world.injected.map { ($0.key.rawValue, $0.value) }, uniquingKeysWith: { $0 + $1 }) }
  }

  /// Kills the settled primary, as `kill -9` does. Returns false if there is none.
  @discardableResult
  public func crashPrimary() -> Bool {
    turn.lock()
    defer { turn.unlock() }
    guard let primary = world.settledPrimary else { return false }
    world.crash(primary.host)
    return true
  }

  /// Cuts the settled primary off from all others until ``heal()``. Returns false if there is none.
  @discardableResult
  public func isolatePrimary() -> Bool {
    turn.lock()
    defer { turn.unlock() }
    guard let primary = world.settledPrimary else { return false }
    cutOff(primary.host)
    return true
  }

  /// Suspends the settled primary, as SIGSTOP does, until ``wakeAll()``. Returns false if there is none.
  @discardableResult
  public func putPrimaryToSleep() -> Bool {
    turn.lock()
    defer { turn.unlock() }
    guard let primary = world.settledPrimary else { return false }
    world.putToSleep(primary.host)
    return true
  }

  /// Resumes all suspended processes.
  public func wakeAll() { turn.withLock { world.wakeAll() } }

  /// Ends all network faults.
  public func heal() { turn.withLock { world.heal() } }

  /// Starts all processes that are down, with the contents of their disks.
  public func restartAll() { turn.withLock { for host in world.hosts { world.restart(host) } } }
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
