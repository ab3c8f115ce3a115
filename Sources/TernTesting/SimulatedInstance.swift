internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// One instance of your program in a ``SimulatedCluster``. It replaces the program's `Node`, and behaves like a node:
/// it reads its own data, which may lag behind the leader, and while it is a follower, it can write only through
/// `transaction`, collections and `leader()`.
///
/// Pass the instance's `keyspace` to the code under test. It has the same type as a node's keyspace.
///
/// The handle stays valid when the instance restarts. While the instance is down or suspended, its calls throw
/// `notRunning`.
public struct SimulatedInstance: KeyspaceTransacting {
  let cluster: SimulatedCluster
  /// The name of the instance's node, such as `node-0`. Pass it to the cluster's methods that inject faults.
  public let name: String

  /// The coder that converts values of your own types to bytes and back. It is the cluster's
  /// ``SimulatedCluster/coder``.
  public var coder: any ValueCoder { cluster.coder }

  /// Whether this instance currently considers itself the leader.
  public var isLeader: Bool {
    cluster.stateLock.withLock { (try? cluster.running(name))?.core?.leaderAddress == .here }
  }

  /// The health report of this instance: the problems that it has diagnosed, and whether it is ready. See
  /// `Node.health`.
  ///
  /// - Throws: `notRunning` if the instance is down or suspended.
  public var health: Node.Health {
    get throws {
      try cluster.stateLock.withLock {
        guard let core: NodeCore = try cluster.running(name).core else {
          throw TernError(.notRunning, "\(name) is down")
        }
        return Node.Health(of: core)
      }
    }
  }

  /// Returns whether the version of the program on this instance declares the given record type. During a deploy, use
  /// the result to choose which version of your code runs on the instance.
  public func declares(_ record: any Record.Type) -> Bool {
    cluster.stateLock.withLock {
      let own: SimulatedProgram? = cluster.deployments.byNode[name]
      return own?.declares(record) == true || cluster.deployments.common.overridden(by: own).declares(record)
    }
  }

  /// Returns a handle that sends commands to the leader that this instance knows. A call waits until the instance can
  /// reach that leader.
  public func leader(database: Int = 0, within limit: Duration? = nil, durability: Node.Durability? = nil)
    -> SimulatedLeader
  {
    SimulatedLeader(
      cluster: cluster, database: database, limit: limit, durability: durability, instance: name, sender: name)
  }

  /// Registers custom commands on this instance only. They stay registered after a restart. See `Node.register`.
  public func register(_ commands: any CustomCommand.Type...) {
    cluster.add(SimulatedProgram(commands: commands), to: name)
  }

  /// Runs a command on this instance's own node, in database 0.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    let writes: Bool = try request.writes(in: cluster.commands)
    do {
      return writes ? try write { try $0.execute(request) } : try read { try $0.execute(request) }
    } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }

  /// Runs a custom command on this instance's own node. See `Node.run`.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output {
    try cluster.stateLock.withLock {
      guard cluster.knows(Command.self, on: name) else { throw TernError.unregistered(Command.self) }
      return try write(database: database) { try $0.run(command) }
    }
  }

  // MARK: closures

  /// Runs `body` on this instance's own data, which may lag behind the leader.
  public func read<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try cluster.read(
      on: name, .nothing, ReadTarget(database: database, site: CallSite(fileID, line)), checksSlots: true, body)
  }

  /// Runs `body` on this instance's data, and returns once those data are as durable as `durability` requires. After a
  /// quorum has confirmed the read, no failover can undo what `body` has seen. A follower cannot confirm a read, and
  /// throws `refused`.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public func read<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    let target = ReadTarget(database: database, site: CallSite(fileID, line))
    return try cluster.read(on: name, .asked(durability), target, checksSlots: true, body)
  }

  /// Lets virtual time pass until this instance's data are as fresh as `consistency` requires, and runs `body` on them.
  ///
  /// - Throws: errors of `body`; `stale` if the data are not fresh enough within `limit`.
  public func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0, fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try cluster.stateLock.withLock {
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

  /// Runs `body` on this instance as one transaction, without waiting for the quorum. On a follower it throws
  /// `readOnly`.
  @discardableResult
  public func write<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(.moment, database, "\(fileID):\(line)", body, after: { $1 })
  }

  /// Runs `body` on this instance as one transaction, and lets virtual time pass until the write is as durable as
  /// `durability` requires. Only the leader can write.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public func write<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(.asked(durability), database, "\(fileID):\(line)", body, after: { $1 })
  }

  /// Runs `body` on this instance as one transaction, and waits until the write is as durable as `durability` requires.
  /// Returns the result of `body`, and a token for the position in the log after the write.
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
