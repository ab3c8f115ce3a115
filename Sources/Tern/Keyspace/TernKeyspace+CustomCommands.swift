internal import TernEngine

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

/// The program's own commands: see <doc:CustomCommands>.
extension TernKeyspace {
  /// Declares a closure that runs on the leader, as one transaction. See ``Procedure``.
  ///
  /// Declare it once on every instance, best before the node starts, and keep the value. Its calls have the database,
  /// the time limit and the durability of this copy of the keyspace. If the name is invalid or taken, its calls throw
  /// ``TernError/Code/configuration``, and so does a later ``Node/start()``.
  ///
  /// Redis clients pass the arguments in these forms:
  ///
  /// | type | form |
  /// |---|---|
  /// | `Bool` | `1` or `0` |
  /// | numbers, `Date` (seconds since 1970) | decimal digits |
  /// | `String`, ``Bytes``, `[UInt8]`, `Data`, `UUID`, an enum with raw values | the value as it is |
  /// | nil | empty, or left out at the end |
  /// | arrays, structures, `Decimal`, `URL` | JSON |
  ///
  /// They get the result in the same forms, except that nil is null, an array is an array, and no result is `OK`.
  ///
  /// If you turn a ``CustomCommand`` into a procedure, give the procedure a new name. Otherwise the procedure would
  /// mistake the calls of older instances for calls of Redis clients, and would not check their types.
  ///
  /// - Parameters:
  ///   - name: must be the same in every version of your program, and is not case-sensitive. For Redis clients, a name
  ///     without a dot gets the prefix `APP.`.
  ///   - errorTypes: the `Codable` errors of `body` that are private or local types, which Swift cannot find by name.
  ///     Others need not be listed. An error arrives as a ``TernError`` with its text if its type is not found, if it
  ///     has more than 40 KB of JSON, or if the caller's version of the program cannot decode it.
  ///   - body: runs under the leader's lock, so keep it short. **Values that it captures are the leader's.** Pass
  ///     everything that belongs to a call as an argument.
  public func procedure<each Argument: Codable & Sendable, Output: Codable & Sendable>(
    _ name: String, throwing errorTypes: any (Codable & Error).Type...,
    body: @escaping @Sendable (borrowing Writer, repeat each Argument) throws -> Output
  ) -> Procedure<repeat each Argument, Output> {
    Procedure(named: name, throwing: errorTypes, in: self, result: .codable, body: body)
  }

  /// Declares a closure without a result that runs on the leader, as one transaction. Declare it once on every
  /// instance, and keep the value. `body` runs under the leader's lock, and values that it captures are the leader's.
  /// See ``Procedure``.
  @_disfavoredOverload
  public func procedure<each Argument: Codable & Sendable>(
    _ name: String, throwing errorTypes: any (Codable & Error).Type...,
    body: @escaping @Sendable (borrowing Writer, repeat each Argument) throws -> Void
  ) -> Procedure<repeat each Argument, Void> {
    Procedure(named: name, throwing: errorTypes, in: self, result: .nothing, body: body)
  }

  /// Registers the program's custom commands. Call it on every instance, best before the node starts. Types that
  /// are already registered are ignored. A Redis Cluster needs no registration.
  ///
  /// If the ``CustomCommand/name`` of a command is invalid or taken, ``Node/start()`` throws. If the node has already
  /// started, an error is logged, and calls of the command throw ``TernError/Code/configuration``.
  ///
  /// Unlike the calls of a ``Procedure``, the calls of a custom command do not name the types of their arguments. So
  /// during a deploy, the leader refuses additional arguments, but reads the others as the types of its own version. A
  /// new property at the end of the command may be optional, or have a ``Default``.
  public func register(_ commands: any CustomCommand.Type...) {
    for command in commands { instance?.register(command) }
  }

  /// Runs a command of the program on the leader, as one transaction.
  ///
  /// - Throws: the errors of a typed command. An error of the command arrives as a ``TernError`` with its text, and
  ///   nothing was changed. ``TernError/Code/unknownCommand``: the command is not registered, here or on the leader.
  @discardableResult
  public func run<Command: CustomCommand>(
    _ command: Command, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Command.Output {
    try await measuring(Command.name, at: CallSite(fileID, line)) { try await perform(command, once: nil) }
  }

  /// Runs a command of the program at most once for `id`. Once it has run, a call with the same id gets the stored
  /// result and changes nothing, on any instance. A command that has thrown runs again.
  ///
  /// - Parameters:
  ///   - id: identifies this command with these arguments. If the id was used with another command or other arguments,
  ///     the call throws ``TernError/Code/other``.
  ///   - lifetime: how long the result is kept, under a key of its own. The default is one hour.
  /// - Throws: the errors of running the command without an id. After ``TernError/Code/outcomeUnknown``, call again
  ///   with the same id.
  @discardableResult
  public nonisolated(nonsending) func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration = .seconds(3600),
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Command.Output {
    let once = try OnceRecord(id, lifetime: lifetime, words: try command.words())
    return try await measuring(Command.name, at: CallSite(fileID, line)) { try await perform(command, once: once) }
  }

  /// Runs a custom command without counting it in the statistics.
  package func perform<Command: CustomCommand>(_ command: Command, once: OnceRecord?) async throws -> Command.Output {
    try await route { instance in
      try await commit(command, once: once, on: instance)
    } there: { cluster in
      guard let once else { return try await cluster.run(command, within: options.timeLimit) }
      return try await cluster.run(command, once: once, within: options.timeLimit)
    }
  }

  private func commit<Command: CustomCommand>(
    _ command: Command, once: OnceRecord?, on instance: any Instance
  ) async throws -> Command.Output {
    let runOnLeader: CustomCommandRunner<Command> = try instance.runner(for: Command.self)
    if database != 0 { obstacles?.noteDatabase(database, of: .command(Command.name)) }
    var result: CustomCommandResult<Command.Output>?
    let write = CommandWrite(commitOptions(on: instance), isRepeatable: once != nil) { [database] engine in
      result = try runOnLeader(command, engine, database, once)
    } makeBatch: {
      try ForwardedBatch(command, once: once, instance.commandTable)
    }
    do {
      if let reply: Reply = try await instance.commit(write).replies.first?.get() { result = .reply(reply) }
      switch try Node.result(result) {
      case .output(let output): return output
      case .reply(let reply): return try Command.output(in: reply)
      }
    } catch let error as TernError {
      throw TernError.unknownCommand(Command.name, answer: error)
    }
  }
}
