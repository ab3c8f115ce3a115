internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// One instance of your program in a ``SimulatedCluster``. It stands where the program has its `Node`, and behaves like
/// one: it reads its own data, which may be behind, and while it follows, it only writes through `transaction`,
/// collections and `leader()`.
///
/// Give your code its `keyspace`, which has the same type as that of a node.
///
/// The handle stays valid when the instance restarts. While the instance is down or suspended, its calls throw
/// `notRunning`.
public struct SimulatedInstance: KeyspaceTransacting {
  let cluster: SimulatedCluster
  /// For the cluster's faults: `node-0`.
  public let name: String

  /// The cluster's.
  public var coder: any ValueCoder { cluster.coder }

  /// Whether it takes itself for the leader at the moment.
  public var isLeader: Bool { cluster.turn.withLock { (try? cluster.running(name))?.core?.leaderPlace == .here } }

  /// The doctor's diagnosis and the readiness of this instance. See `Node.health`.
  ///
  /// - Throws: `notRunning`.
  public var health: Node.Health {
    get throws {
      try cluster.turn.withLock {
        guard let core: NodeCore = try cluster.running(name).core else {
          throw TernError(.notRunning, "\(name) is down")
        }
        return Node.Health(of: core)
      }
    }
  }

  /// Whether its version of the program has this record type. During a deploy, use it to choose the code that runs on
  /// the instance.
  public func declares(_ record: any Record.Type) -> Bool {
    cluster.turn.withLock {
      let own: SimulatedProgram? = cluster.deployments.byNode[name]
      return own?.declares(record) == true || cluster.deployments.common.overridden(by: own).declares(record)
    }
  }

  /// Sends commands to the leader that this instance knows, as soon as it can reach it.
  public func leader(database: Int = 0, within limit: Duration? = nil, durability: Node.Durability? = nil)
    -> SimulatedLeader
  {
    SimulatedLeader(
      cluster: cluster, database: database, limit: limit, durability: durability, instance: name, sender: name)
  }

  /// Makes commands known to this instance, also after its restarts. See `Node.register`.
  public func register(_ commands: any CustomCommand.Type...) {
    cluster.add(SimulatedProgram(commands: commands), to: name)
  }

  /// Runs a command here, on database 0.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    let writes: Bool = try request.writes(in: cluster.commands)
    do {
      return writes ? try write { try $0.execute(request) } : try read { try $0.execute(request) }
    } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }

  /// Runs a command of the program here. See `Node.run`.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output {
    try cluster.turn.withLock {
      guard cluster.knows(Command.self, on: name) else { throw TernError.unregistered(Command.self) }
      return try write(database: database) { try $0.run(command) }
    }
  }

  // MARK: closures

  /// Reads this instance's data.
  public func read<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try cluster.read(
      on: name, .nothing, ReadTarget(database: database, site: CallSite(fileID, line)), checksSlots: true, body)
  }

  /// Reads what no failover can undo. On a follower it throws `refused`.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public func read<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    let target = ReadTarget(database: database, site: CallSite(fileID, line))
    return try cluster.read(on: name, .asked(durability), target, checksSlots: true, body)
  }

  /// Lets time pass until this instance's data are fresh enough, and reads them.
  ///
  /// - Throws: errors of `body`; `stale` if that takes longer than `limit`.
  public func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0, fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try cluster.turn.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      try cluster.countRead()
      let target = ReadTarget(database: database, site: CallSite(fileID, line))
      let began: Int64 = cluster.world.now
      // A real call would end with its process. This one goes on after a restart.
      while true {
        let reads: SimulatedReads = try .of(try cluster.running(name), in: cluster)
        let call: ReadCall = reads.begin(
          consistency, within: limit ?? cluster.commandLimit, elapsed: cluster.world.now - began, target)
        if let value: Value = try reads.perform(call, body) { return value }
      }
    }
  }

  /// Writes without waiting for the quorum. On a follower it throws `readOnly`.
  @discardableResult
  public func write<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(.moment, database, "\(fileID):\(line)", body, after: { $1 })
  }

  /// The same with an explicit durability.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public func write<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(.asked(durability), database, "\(fileID):\(line)", body, after: { $1 })
  }

  /// The same, and also returns the position in the log after the write.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  public func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> (value: Value, token: ConsistencyToken) {
    try write(.asked(durability), database, "\(fileID):\(line)", body) { ($1, ConsistencyToken($0.notePosition())) }
  }

  private func write<Value, Outcome>(
    _ wait: SimulatedCluster.Wait, _ database: Int, _ site: String, _ body: (borrowing Writer) throws -> Value,
    after: (NodeCore, Value) -> Outcome
  ) throws -> Outcome {
    try cluster.perform(on: name, writes: true, wait, nil) { core in
      try cluster.checkingSlots(site) { try body(try Writer(core.engine, database, coder: coder, tracker: $0)) }
    } after: {
      after($0, $1)
    }
  }
}

extension SimulatedCluster {
  /// A handle for each data node, in the order of ``nodeNames``.
  public var instances: [SimulatedInstance] { nodeNames.map { SimulatedInstance(cluster: self, name: $0) } }
}
