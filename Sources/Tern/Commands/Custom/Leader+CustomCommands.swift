internal import TernDrivers
internal import TernEngine
internal import TernNode

extension KeyspaceLeading {
  /// Runs a command of the program at most once for `id`, even if its answer was lost: the call is repeated until there is an answer, and a
  /// repeated call gets the answer of the first. See ``Leader/run(_:once:rememberedFor:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, once id: some KeyspaceBytes) async throws -> Command.Output {
    try await run(command, once: id, rememberedFor: .seconds(3600))
  }
}

extension Leader {
  /// Runs a command of the program on the leader, which must know it (``Node/register(_:)``). Returns when the result is as durable as
  /// ``durability`` says: in a cluster with a quorum, no failover can undo it.
  ///
  /// - Throws: as ``run(_:)``. An error of the command is a ``TernError`` with its text, also if this node leads;
  ///   nothing was changed then. ``TernError/Code/unknownCommand``: the command is not registered, here or on the leader.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output {
    try await following {
      try await runOnNode(command)
    } there: {
      try await $0.run(command, within: limit)
    }
  }

  private func runOnNode<Command: CustomCommand>(_ command: Command) async throws -> Command.Output {
    let record = RecordReference(try node.commands.record(of: Command.self))
    let database = self.database
    return try await attempt { end in
      try await here(isRepeatable: false, until: end) { [commands = node.commands] core in
        try command.perform(in: core.engine, database: database, record.pointer, for: commands)
      }
    } there: { route, end in
      try await there(command, once: nil, route, until: end)
    }
  }

  /// Runs a command of the program at most once for `id`. If the answer is lost, the call is repeated until ``limit`` is over, and you may
  /// repeat it later: once the command has run, a call with the same id gets its answer and changes nothing. A command that has thrown has
  /// changed nothing, and runs again.
  ///
  /// ```swift
  /// let left = try await node.leader.run(Take(item: "pen", count: 1), once: "order:1")
  /// ```
  ///
  /// - Parameters:
  ///   - id: belongs to this command with these arguments. With other arguments, the call throws ``TernError/Code/other``.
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

  private func runOnNode<Command: CustomCommand>(_ command: Command, _ once: OnceRecord) async throws -> Command.Output {
    let record = RecordReference(try node.commands.record(of: Command.self))
    let database = self.database
    return try await attempt { end in
      try await here(isRepeatable: true, until: end) { [commands = node.commands] core in
        try command.perform(in: core.engine, database: database, record.pointer, for: commands, once)
      }
    } there: { route, end in
      try await there(command, once: once, route, until: end)
    }
  }

  /// Runs `body` here as one transaction of the program.
  private func here<Value: Sendable>(
    isRepeatable: Bool, until end: ContinuousClock.Instant, _ body: (NodeCore) throws -> Value
  ) async throws -> LeaderAttempt<Value> {
    do {
      let value = try await node.enterDurably(writes: true, durability, isUndoable: true, until: end, nil) { core in
        do { return try body(core) } catch { throw ErrorOfCommand(error: TernError(ofCommand: error)) }
      } after: {
        $1
      }
      return .done(value)
    } catch let error as ErrorOfCommand {
      if error.error.serverCode == NotLeading.indexing { return .again(error.error.message) }
      throw error.error
    } catch let error as TernError {
      if error.isOutcomeUnknown { if isRepeatable { return .unclear(error.message) } else { throw error } }
      if NotLeading.isSaid(by: error.message) || isRepeatable && error.mayPass { return .again(error.message) }
      throw error
    }
  }

  private func there<Command: CustomCommand>(
    _ command: Command, once: OnceRecord?, _ route: Route, until end: ContinuousClock.Instant
  ) async throws -> LeaderAttempt<Command.Output> {
    let batch: ForwardedBatch = try ForwardedBatch(command, once: once, node.host.commandTable)
    return try await there(batch, route, until: end).flatMap { try batch.output(of: Command.self, in: $0) }
  }
}

/// Keeps an error of the program's code apart from those of the node.
private struct ErrorOfCommand: Error { let error: TernError }

private struct RecordReference: @unchecked Sendable {
  let pointer: UnsafeMutablePointer<CommandRecord>
  init(_ pointer: UnsafeMutablePointer<CommandRecord>) { self.pointer = pointer }
}
