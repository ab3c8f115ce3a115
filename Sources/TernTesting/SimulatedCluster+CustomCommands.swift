internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The program's own commands. They run on the leading node like the cluster's closures, and clients reach them over
/// the simulated network: `cluster.command("SHOP.RELEASE", "report", 7)`.
extension SimulatedCluster {
  /// Registers custom commands on all nodes, including nodes that start later. See `Node.register`.
  ///
  /// If the name of a command is invalid or already in use, the first call of that command throws.
  public func register(_ commands: any CustomCommand.Type...) { add(SimulatedProgram(commands: commands)) }

  /// Runs a custom command on the leader, as one transaction. Like `Node.run`, this method does not wait for the
  /// quorum; use `leader().run` to wait.
  ///
  /// - Throws: errors of the command, and those of ``write(database:fileID:line:_:)``; `unknownCommand` if it is not
  ///   registered.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output {
    let output: () throws -> Command.Output = try perform(writes: true, .moment, nil, #fileID, #line) { core in
      try run(command, in: core, database: database, once: nil) { $0 }
    } after: {
      $1
    }
    return try output()
  }

  /// Returns a closure, as the reply of another version is read after the transaction, which has happened even if that
  /// fails.
  ///
  /// - Parameter converted: makes the caller's error of one that the command has thrown.
  fileprivate func run<Command: CustomCommand>(
    _ command: Command, in core: NodeCore, database: Int, once: OnceRecord?, converted: (any Error) -> any Error
  ) throws -> () throws -> Command.Output {
    guard let record = try record(of: Command.self, in: core) else {
      let reply: Reply = try command.send(to: Writer(core.engine, database, coder: coder), once)
      return { try Command.output(in: reply) }
    }
    do {
      let output: Command.Output =
        if let once { try command.perform(in: core.engine, database: database, record, for: self, once) } else {
          try command.perform(in: core.engine, database: database, record, for: self)
        }
      return { output }
    } catch { throw converted(error) }
  }

  func knows(_ type: any CustomCommand.Type, on name: String) -> Bool {
    stateLock.withLock { deployments.common.has(type) || deployments.byNode[name]?.has(type) == true }
  }

  /// Nil if the node's version of the program has another type for the command's name, or none.
  private func record(of type: any CustomCommand.Type, in core: NodeCore) throws -> UnsafeMutablePointer<CommandRecord>?
  {
    guard deployments.common.has(type) || deployments.deployed.has(type) else { throw TernError.unregistered(type) }
    if let problem = CommandTable.problem(withName: type.name) { throw TernError(.configuration, problem) }
    if let problem = TernError.versioned(type) { throw problem }
    func first(in program: SimulatedProgram?) -> (any CustomCommand.Type)? {
      program?.commands.first { $0.name.uppercased() == type.name.uppercased() }
    }
    let taken: TernError = TernError(.configuration, "\(type.name) is the name of another command")
    if !deployments.deployed.has(type), let other = first(in: deployments.common), other != type { throw taken }
    let node: SimulatedNode? = world.nodes.first { $0.core === core }
    guard let own = first(in: node.flatMap { deployments.byNode[$0.name] }) ?? first(in: deployments.common),
      own == type
    else {
      return nil
    }
    guard let record = core.engine.table.find(type.name), record.pointee.custom != nil else { throw taken }
    return record
  }
}

extension SimulatedCluster: CommandHost {
  var virtualMilliseconds: Int64 { stateLock.withLock { world.now } }

  package func checkingSlots<Value>(_ command: String, _ body: (KeyTracker?) throws -> Value) throws -> Value {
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
  /// Runs a custom command on the leader, as one transaction, and returns its output. See `Leader.run`.
  ///
  /// - Throws: a `TernError` with the text of any error that the command throws; `unknownCommand` if the command is not
  ///   registered; `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output {
    try perform(command, once: nil)
  }

  /// Runs a custom command on the leader at most once for `id`. Within `lifetime`, a repeated call with the same id
  /// returns the output of the first run. See `Leader.run(_:once:rememberedFor:)`.
  ///
  /// - Throws: a `TernError` with the text of any error that the command throws; `unknownCommand` if the command is not
  ///   registered; `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`.
  @discardableResult
  public func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) throws -> Command.Output {
    try perform(command, once: try OnceRecord(id, lifetime: lifetime, words: try command.words()))
  }

  private func perform<Command: CustomCommand>(_ command: Command, once: OnceRecord?) throws -> Command.Output {
    if let sender, !cluster.knows(Command.self, on: sender) { throw TernError.unregistered(Command.self) }
    var output: () throws -> Command.Output = { throw TernError(.other, "\(Command.name) gave no reply") }
    let write = CommandWrite(commitOptions, isRepeatable: once != nil) { engine in
      guard let core: NodeCore = engine.delegate as? NodeCore else { return }
      output = try cluster.run(command, in: core, database: database, once: once) { TernError(ofCommand: $0) }
    } makeBatch: {
      try ForwardedBatch(command, once: once, cluster.commands)
    }
    do {
      guard let reply: Reply = try commitNow(write).replies.first?.get() else { return try output() }
      return try Command.output(in: reply)
    } catch let error as TernError {
      throw TernError.unknownCommand(Command.name, answer: error)
    }
  }
}
