internal import TernDrivers
internal import TernEngine
internal import TernNode

extension KeyspaceLeading {
  /// Runs a command of the program at most once for `id`, even if its answer was lost: the call is repeated until there
  /// is an answer, and a repeated call gets the answer of the first. See ``Leader/run(_:once:rememberedFor:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, once id: some KeyspaceBytes) async throws
    -> Command.Output
  {
    try await run(command, once: id, rememberedFor: .seconds(3600))
  }
}

extension Leader {
  /// Runs a command of the program on the leader, which must know it (``Node/register(_:)``). Returns when the result
  /// is as durable as ``durability`` says: in a cluster with a quorum, no failover can undo it.
  ///
  /// - Throws: as ``run(_:)``. An error of the command is a ``TernError`` with its text, also if this node leads;
  ///   nothing was changed then. ``TernError/Code/unknownCommand``: the command is not registered, here or on the
  ///   leader.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output {
    try await following {
      try await runOnNode(command, nil)
    } there: {
      try await $0.run(command, within: limit)
    }
  }

  /// Runs a command of the program at most once for `id`. If the answer is lost, the call is repeated until ``limit``
  /// is over, and you may repeat it later: once the command has run, a call with the same id gets its answer and
  /// changes nothing. A command that has thrown has changed nothing, and runs again.
  ///
  /// - Parameters:
  ///   - id: belongs to this command with these arguments. With other arguments, the call throws
  ///     ``TernError/Code/other``.
  ///   - lifetime: how long the answer is kept, under a key of its own.
  /// - Throws: as ``run(_:)``. ``TernError/Code/outcomeUnknown``: there was no answer within ``limit``; call again.
  @discardableResult
  public func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) async throws -> Command.Output {
    let once: OnceRecord = try OnceRecord(id, lifetime: lifetime, words: try command.words())
    return try await following {
      try await runOnNode(command, once)
    } there: {
      try await $0.run(command, once: once.id, rememberedFor: lifetime)
    }
  }

  private func runOnNode<Command: CustomCommand>(_ command: Command, _ once: OnceRecord?) async throws -> Command.Output
  {
    let record: UnsafeMutablePointer<CommandRecord> = try node.commands.record(of: Command.self)
    if database != 0 { obstacles?.noteDatabase(database, of: .command(Command.name)) }
    var output: Command.Output?
    let write = CommandWrite(commitOptions, isRepeatable: once != nil) { [database, commands = node.commands] engine in
      do {
        output =
          if let once { try command.perform(in: engine, database: database, record, for: commands, once) } else {
            try command.perform(in: engine, database: database, record, for: commands)
          }
      } catch {
        throw TernError(ofCommand: error)
      }
    } makeBatch: {
      try ForwardedBatch(command, once: once, node.host.commandTable)
    }
    do {
      guard let reply: Reply = try await commit(write).replies.first?.get() else { return try Node.result(output) }
      return try Command.output(in: reply)
    } catch let error as TernError {
      throw TernError.unknownCommand(Command.name, answer: error)
    }
  }
}
