internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The program's own commands. They run on the leading node, and Redis clients reach them over the simulated network.
extension SimulatedCluster {
  /// Registers custom commands on all nodes, including nodes that start later. See `TernKeyspace.register`.
  ///
  /// If the name of a command is invalid or already in use, the first call of that command throws.
  public func register(_ commands: any CustomCommand.Type...) { add(SimulatedProgram(commands: commands)) }

  fileprivate func run<Command: CustomCommand>(
    _ command: Command, in engine: Engine, database: Int, once: OnceRecord?
  ) throws -> CustomCommandResult<Command.Output> {
    guard let core: NodeCore = engine.delegate as? NodeCore, let record = try record(of: Command.self, in: core) else {
      return .reply(try command.send(to: Writer(engine, database, coder: coder), once))
    }
    do {
      guard let once else { return .output(try command.perform(in: engine, database: database, record, for: self)) }
      return .output(try command.perform(in: engine, database: database, record, for: self, once))
    } catch {
      throw TernError(ofCommand: error)
    }
  }

  /// Throws unless the program can call commands of this type.
  ///
  /// - Parameter name: that of the calling node, or nil for the test
  fileprivate func checkRegistered(_ type: any CustomCommand.Type, on name: String?) throws(TernError) {
    stateLock.lock()
    defer { stateLock.unlock() }
    let isKnown: Bool =
      name.map { knows(type, on: $0) } ?? (deployments.common.has(type) || deployments.deployed.has(type))
    guard isKnown else { throw TernError.unregistered(type) }
    if let problem: String = CommandTable.problem(withName: type.name) { throw TernError(.configuration, problem) }
    if let problem: TernError = TernError.versioned(type) { throw problem }
    let first: (any CustomCommand.Type)? = deployments.common.commands.first {
      $0.name.uppercased() == type.name.uppercased()
    }
    if !deployments.deployed.has(type), let first, first != type { throw Self.nameTaken(type) }
  }

  private static func nameTaken(_ type: any CustomCommand.Type) -> TernError {
    TernError(.configuration, "\(type.name) is the name of another command")
  }

  func knows(_ type: any CustomCommand.Type, on name: String) -> Bool {
    stateLock.withLock { deployments.common.has(type) || deployments.byNode[name]?.has(type) == true }
  }

  /// Nil if the node's version of the program has another type for the command's name, or none.
  private func record(of type: any CustomCommand.Type, in core: NodeCore) throws -> UnsafeMutablePointer<CommandRecord>?
  {
    func first(in program: SimulatedProgram?) -> (any CustomCommand.Type)? {
      program?.commands.first { $0.name.uppercased() == type.name.uppercased() }
    }
    let node: SimulatedNode? = world.nodes.first { $0.core === core }
    guard let own = first(in: node.flatMap { deployments.byNode[$0.name] }) ?? first(in: deployments.common),
      own == type
    else {
      return nil
    }
    guard let record = core.engine.table.find(type.name), record.pointee.custom != nil else {
      throw Self.nameTaken(type)
    }
    return record
  }
}

extension SimulatedCluster: CommandHost {
  var virtualMilliseconds: Int64 { stateLock.withLock { world.now } }

  /// A write is checked before it is sent and again on the leader, but gives one warning.
  func warn(of violation: SlotViolation) {
    if warnings.last != violation.message { warnings.append(violation.message) }
  }

  package func checkingSlots<Value>(_ command: String, _ body: (KeyTracker?) throws -> Value) throws -> Value {
    try slotRule.run(at: command, warn: { warn(of: $0) }, body)
  }

  package func running<Value>(_ command: String, _ body: () throws -> Value) throws -> Value {
    let before = isInClosure
    isInClosure = true
    defer { isInClosure = before }
    return try body()
  }
}

extension SimulatedHost {
  func register(_ command: any CustomCommand.Type) { cluster.add(SimulatedProgram(commands: [command]), to: name) }

  func runner<Command: CustomCommand>(for type: Command.Type) throws -> CustomCommandRunner<Command> {
    try cluster.checkRegistered(type, on: name)
    return { [cluster] command, engine, database, once in
      try cluster.run(command, in: engine, database: database, once: once)
    }
  }
}
