internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The custom commands and record types that one version of your program registers on its node. Use
/// ``SimulatedCluster/deploy(_:to:within:)`` to run different versions on different nodes.
///
/// Workers and sessions belong to your test rather than to a node, so a deploy does not replace them. Create them with
/// the types of both versions, and give both job types the same `queue`.
public struct SimulatedProgram: Sendable {
  private(set) var commands: [any CustomCommand.Type] = []
  /// The types whose collections a deploy declares.
  private(set) var records: [any Record.Type] = []
  /// Each declares the indexes of a record type.
  private var collections: [Declaration] = []
  typealias Declaration = (type: any Record.Type, declare: @Sendable (Engine) -> Void)

  /// Creates a version of the program with these custom commands. Different versions may use different types for the
  /// same command name.
  public init(_ commands: any CustomCommand.Type...) { self.commands = commands }

  /// Creates a version of the program with these record types and custom commands. Different versions may use different
  /// types for the same `collectionName`.
  public init(records: [any Record.Type], commands: [any CustomCommand.Type] = []) {
    self.records = records
    self.commands = commands
  }

  init(commands: [any CustomCommand.Type], collections: [Declaration] = []) {
    (self.commands, self.collections) = (commands, collections)
  }

  /// Adds the parts that it lacks, and returns them.
  @discardableResult
  mutating func add(_ other: SimulatedProgram) -> SimulatedProgram {
    let before: Int = commands.count
    for command in other.commands where !has(command) { commands.append(command) }
    let added: [Declaration] = other.collections.filter { new in !collections.contains { $0.type == new.type } }
    collections += added
    return SimulatedProgram(commands: Array(commands[before...]), collections: added)
  }

  func has(_ command: any CustomCommand.Type) -> Bool { commands.contains { $0 == command } }

  func declares(_ record: any Record.Type) -> Bool { collections.contains { $0.type == record } }

  /// Without the collections for which a node's deployed version has a type of its own.
  func overridden(by own: SimulatedProgram?) -> SimulatedProgram {
    let names: [String] = own?.records.map { $0.collectionName } ?? []
    return SimulatedProgram(
      commands: commands, collections: collections.filter { !names.contains($0.type.collectionName) })
  }

  /// Registers everything on a node, which has just been created or is running. Names that are taken keep their
  /// meaning.
  func install(in core: NodeCore, for cluster: SimulatedCluster) {
    for definition in definitions(for: cluster) { _ = try? core.engine.register(definition) }
    ReplicatedOnceIDs.install(in: core)
    CatalogKeeper.install(in: core)
    for collection in collections { collection.declare(core.engine) }
  }

  func definitions(for cluster: SimulatedCluster) -> [CustomCommandSpec] {
    let own: [CustomCommandSpec] = commands.map { $0.definition(for: cluster) }
    return [CommitCommand.definition(for: cluster)] + (own.isEmpty ? [] : [OnceRecord.definition(for: cluster)] + own)
  }
}

/// The versions of the program in a cluster.
struct Deployments {
  /// What every node has, unless its own version uses the same name.
  var common: SimulatedProgram = SimulatedProgram()
  var byNode: [String: SimulatedProgram] = [:]
  /// The parts of all versions so far. A test may call them, as an instance of that version would.
  var deployed: SimulatedProgram = SimulatedProgram()
  var procedures: SimulatedProcedures = SimulatedProcedures()
  /// The commit queues of the instances' present runs, and of the test itself.
  var queues: [SimulatedCommitDriver] = []
  /// How many queues there have been.
  var queueCount: Int = 0
  /// The leader whose acknowledgement was dropped. It crashes when the present event is over.
  var crashingLeader: SimulatedNode?
  /// See `CommitDriver.firstDialect`.
  var firstDialect: Dialect = .batches
}

/// Rolling deploys, in which two versions of a program run side by side.
extension SimulatedCluster {
  /// Restarts one node with another version of the program, as a rolling deploy does: a leader hands over its role, the
  /// node saves its data and stops, and time passes until the cluster has settled again.
  ///
  /// The node keeps this version through later restarts, along with the commands of ``register(_:)``. As between real
  /// instances, a command is sent to the leader as its name and arguments, and the leader runs its own version of the
  /// command.
  ///
  /// The node loses the procedures that were declared on its instance. Declare the new version's procedures after the
  /// deploy.
  ///
  /// The version's record types replace the node's earlier types, and the deploy waits until the node is ready. To roll
  /// back, deploy the earlier version again.
  ///
  /// To test a canary, deploy to one node only. Ask each instance only for the collections of its own version, because
  /// asking for a collection declares its record type on that instance.
  ///
  /// - Throws: `unavailable` if the deploy takes longer than `limit`, or if the node is not ready because it cannot
  ///   read its records; `other` if there is no node with that name; `reentrant` inside a closure of the cluster.
  public func deploy(_ program: SimulatedProgram, to name: String, within limit: Duration = .seconds(120))
    throws(TernError)
  {
    stateLock.lock()
    defer { stateLock.unlock() }
    if isInClosure { throw Self.reentrant }
    guard let node = world.nodes.first(where: { $0.name == name }) else { throw unknown(name, among: nodeNames) }
    let end: Int64 = world.now + limit.wholeMilliseconds
    func wait(until what: String, _ isDone: (World) -> Bool) throws(TernError) {
      guard world.run(for: max(0, end - world.now), until: isDone) else {
        throw TernError(.unavailable, "the deploy to \(name) did not finish within \(limit): it waited until \(what)")
      }
    }
    // Without sentinels, the stop hands over. After an earlier handover, a node with newer records would take the role
    // back.
    if leadingNode === node, !world.sentinels.isEmpty || node.core?.program.versions.isEmpty == true,
      world.nodes.count(where: \.isUp) > 1
    {
      failover(within: limit / 2)
    }
    deployments.byNode[name] = program
    deployments.deployed.add(program)
    prepare(program)
    if node.isUp, let core = node.core {
      if world.isAsleep(node.host) { world.wake(node.host) }
      world.stop(node)
      try wait(until: "the node stopped") { _ in !node.isUp || node.core !== core }
    }
    deployments.procedures.removeAll(on: name)
    for record in program.records { declare(record, on: name) }
    world.restart(node.host)
    try wait(until: "the cluster settled") { $0.settledPrimary != nil }
    guard !program.records.isEmpty else { return }
    try wait(until: "the node was ready") { _ in
      node.core.map { $0.status.unreadiness == $0.status.recordUnreadiness } ?? false
    }
    world.run(for: Self.gossipMilliseconds)
    if let reason: String = node.core?.status.recordUnreadiness {
      throw TernError(.unavailable, "\(name) is not ready: \(reason)")
    }
  }

  /// The time in which the members learn each other's record types.
  private static let gossipMilliseconds: Int64 = 300

  private func declare(_ record: (some Record).Type, on name: String) {
    _ = SimulatedInstance(cluster: self, name: name).keyspace.records(record)
  }

  /// Deploys a version of the program to all nodes, one after the other. The node that leads at the start comes last.
  /// See ``deploy(_:to:within:)``.
  ///
  /// - Parameter step: called after each node, with its name. Run the old and the new version of your code here.
  /// - Throws: errors of `step` and of ``deploy(_:to:within:)``.
  public func deploy(_ program: SimulatedProgram, afterEach step: (String) throws -> Void = { _ in }) throws {
    for name in deployOrder {
      try deploy(program, to: name)
      try step(name)
    }
  }

  /// Deploys a version of the program to all nodes, one after the other, and awaits `step` after each node. The node
  /// that leads at the start comes last.
  ///
  /// - Parameter step: called after each node, with its name. Run the old and the new version of your code here.
  /// - Throws: errors of `step` and of ``deploy(_:to:within:)``.
  public nonisolated(nonsending) func deploy(
    _ program: SimulatedProgram, afterEach step: nonisolated(nonsending) (String) async throws -> Void
  ) async throws {
    for name in deployOrder {
      try deploy(program, to: name)
      try await step(name)
    }
  }

  private var deployOrder: [String] {
    let leader: String? = stateLock.withLock { leadingNode?.name }
    return nodeNames.filter { $0 != leader } + nodeNames.filter { $0 == leader }
  }

  /// Adds parts to one node's version, or to all nodes, also for their later starts.
  func add(_ parts: SimulatedProgram, to name: String? = nil) {
    stateLock.lock()
    defer { stateLock.unlock() }
    let added: SimulatedProgram =
      if let name { deployments.byNode[name, default: SimulatedProgram()].add(parts) } else {
        deployments.common.add(parts)
      }
    if name != nil { deployments.deployed.add(parts) }
    prepare(added)
    for node in world.nodes where name == nil || node.name == name {
      node.core.map {
        added.overridden(by: name == nil ? deployments.byNode[node.name] : nil).install(in: $0, for: self)
      }
    }
  }

  /// Lets the test's client know the commands, and nodes install their program when they start.
  func prepare(_ program: SimulatedProgram) {
    for definition in program.definitions(for: self) { _ = try? commands.add(definition) }
    world.onStart = { [weak self] core in
      guard let self else { return }
      let name: String? = world.nodes.first { $0.core === core }?.name
      let own: SimulatedProgram? = name.flatMap { deployments.byNode[$0] }
      own?.install(in: core, for: self)
      if let name { installProcedures(of: name, in: core) }
      deployments.common.overridden(by: own).install(in: core, for: self)
    }
  }
}
