internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The program's own commands. They run on the leading node like the cluster's closures, and clients reach them over the simulated network:
/// `cluster.command("SHOP.RELEASE", "report", 7)`.
extension SimulatedCluster {
  /// Makes commands known to all nodes, also to those that start later. See `Node.register`.
  ///
  /// If the name of a command is invalid or taken, its first call throws.
  public func register(_ commands: any CustomCommand.Type...) {
    turn.lock()
    defer { turn.unlock() }
    var added: [CustomCommandSpec] = definitions.isEmpty ? [OnceRecord.definition(for: self)] : []
    for command in commands where known.insert(ObjectIdentifier(command)).inserted { added.append(command.definition(for: self)) }
    for command in added {
      _ = try? self.commands.add(command)
      for node in world.nodes { _ = try? node.core?.engine.register(command) }
    }
    definitions += added
    let all = definitions
    world.onStart = { core in for command in all { _ = try? core.engine.register(command) } }
  }

  /// Runs a command on the leader, as one transaction, without waiting for the quorum, like `Node.run`. `leader().run` waits.
  ///
  /// - Throws: errors of the command, and those of ``write(database:fileID:line:_:)``; `unknownCommand` if it is not registered.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output {
    try perform(writes: true, .moment, nil, #fileID, #line) { core in
      try command.perform(in: core.engine, database: database, try record(of: Command.self, in: core), for: self)
    } after: {
      $1
    }
  }

  func record(of type: any CustomCommand.Type, in core: NodeCore) throws -> UnsafeMutablePointer<CommandRecord> {
    guard known.contains(ObjectIdentifier(type)) else { throw TernError.unregistered(type) }
    if let problem = CommandTable.problem(withName: type.name) { throw TernError(.configuration, problem) }
    guard let record = core.engine.table.find(type.name), record.pointee.custom != nil else {
      throw TernError(.configuration, "\(type.name) is the name of another command")
    }
    return record
  }
}

extension SimulatedCluster: CommandHost {
  var virtualMilliseconds: Int64 { turn.withLock { world.now } }

  package func checkingSlots<Value>(_ command: String, _ body: (KeyWatch?) throws -> Value) throws -> Value {
    try slotRule.run(at: command, warn: { warnings.append($0.message) }, body)
  }

  package func running<Value>(_ command: String, _ body: () throws -> Value) throws -> Value {
    let before = isInClosure
    isInClosure = true
    defer { isInClosure = before }
    return try body()
  }
}

extension SimulatedLeader {
  /// Runs a command of the program. See `Leader.run`.
  ///
  /// - Throws: as ``run(_:)``; an error of the command is a `TernError` with its text.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output {
    try perform(Command.self, within: limit) { core, record in
      try command.perform(in: core.engine, database: database, record, for: cluster)
    }
  }

  /// Runs a command of the program at most once. See `Leader.run(_:once:rememberedFor:)`.
  ///
  /// - Throws: as above.
  @discardableResult
  public func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) throws -> Command.Output {
    let once = try OnceRecord(id, lifetime: lifetime, words: try command.words())
    let end = cluster.virtualMilliseconds + (limit ?? cluster.commandLimit).wholeMilliseconds
    while true {
      let left = Duration.milliseconds(max(0, end - cluster.virtualMilliseconds))
      do {
        return try perform(Command.self, within: left) { core, record in
          try command.perform(in: core.engine, database: database, record, for: cluster, once)
        }
      } catch let error as TernError where (error.isOutcomeUnknown || error.mayPass) && cluster.virtualMilliseconds < end {
        // The call may have run: the next leader knows.
        cluster.advance(by: .milliseconds(20))
      }
    }
  }

  private func perform<Command: CustomCommand>(
    _ type: Command.Type, within limit: Duration?,
    _ body: (NodeCore, UnsafeMutablePointer<CommandRecord>) throws -> Command.Output
  ) throws -> Command.Output {
    let wait = durability.map { SimulatedCluster.Wait.asked($0) } ?? .usual
    return try cluster.perform(writes: true, wait, limit, #fileID, #line) { core in
      let record = try cluster.record(of: type, in: core)
      do { return try body(core, record) } catch { throw TernError(ofCommand: error) }
    } after: {
      $1
    }
  }
}
