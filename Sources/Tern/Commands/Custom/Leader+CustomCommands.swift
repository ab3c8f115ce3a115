internal import TernDrivers
internal import TernEngine
internal import TernNode

// The path of a *custom command*, which is a command that the program defines as a Swift type. An example of a call is
// `store.run(Release(…))`.
//
// 1. When the program registers the type, `CommandHost.swift` describes it as a `CustomCommandSpec`, which the engine
//    adds to its command table.
// 2. If this node leads, a call runs the Swift value directly (this file). Otherwise `ArgumentEncoder` turns the
//    value's properties into arguments, and the call goes to the leader like any other command.
// 3. On the leader, the engine begins a transaction that it can undo, as it does for a script, and calls the program's
//    code (`Engine+CustomCommands.swift`).
// 4. If the call has a `once:` id, the same transaction stores the result in a `OnceRecord`. A repeated call returns
//    the stored result instead of running again.
//
// A *procedure* is a custom command that is made from a closure. Its path begins in `ProcedureDefinition.swift`.

extension KeyspaceLeading {
  /// Runs a custom command at most once for `id`, and remembers its result for one hour. If the reply is lost, the call
  /// is repeated until a reply arrives, and a repeated call gets the result of the first call. See
  /// ``Leader/run(_:once:rememberedFor:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command, once id: some KeyspaceBytes) async throws
    -> Command.Output
  {
    try await run(command, once: id, rememberedFor: .seconds(3600))
  }
}

extension Leader {
  /// Runs a custom command on the leader, where it must be registered (``Node/register(_:)``). Returns when the result
  /// is as durable as ``durability`` requires. In a cluster with a quorum, no failover can undo it then.
  ///
  /// - Throws: the errors of ``run(_:)``. If the command throws, nothing is changed, and the caller gets a
  ///   ``TernError`` with the error's text, even if this node leads. ``TernError/Code/unknownCommand`` means that the
  ///   command is not registered, here or on the leader.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output {
    try await following {
      try await runOnNode(command, nil)
    } there: {
      try await $0.run(command, within: limit)
    }
  }

  /// Runs a custom command at most once for `id`. If the reply is lost, the call is repeated until ``limit`` has
  /// passed, and you may repeat it again later. Once the command has run, a call with the same id gets the stored
  /// result and changes nothing. A command that threw has changed nothing, so it runs again.
  ///
  /// - Parameters:
  ///   - id: identifies this command with these arguments. Reusing it with other arguments throws
  ///     ``TernError/Code/other``.
  ///   - lifetime: how long the result is kept. It is stored under a key of its own.
  /// - Throws: the errors of ``run(_:)``. ``TernError/Code/outcomeUnknown``: there was no answer within ``limit``; call
  ///   again.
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
