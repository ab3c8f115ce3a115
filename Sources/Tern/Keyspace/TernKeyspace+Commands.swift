internal import TernEngine

/// Single commands. All typed methods end here.
extension TernKeyspace {
  /// Runs one typed command, and returns its result.
  ///
  /// - Throws: the command's error reply. ``TernError/Code/unavailable``: no leader accepted it in time, and nothing
  ///   was applied. ``TernError/Code/outcomeUnknown``: the command was sent, and the time limit passed or the task was
  ///   cancelled before its outcome was known. See also <doc:TypedCommands#Errors>.
  @discardableResult @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  public func run<Value>(
    _ command: KeyspaceCommand<Value>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value {
    // The attributes keep each typed method from getting its own copy of this one.
    var command: KeyspaceCommand<Value> = try command.bound(to: self)
    command.request.site = CallSite(fileID, line)
    let request: KeyspaceRequest = command.request
    noteObstacles(of: [request])
    let callSite: CallSiteHandle? = node?.callSites.handle(of: request)
    let began: Int = CallSiteHandle.now
    callSite?.add(1, to: .calls)
    // The row is valid only while the node is alive.
    defer { withExtendedLifetime(self) { callSite?.noteEnd(since: began, running: 0) } }
    let replies: [Result<Reply, TernError>] = try await replies(to: [request], asTransaction: false)
    return try command.decoded(replies.first) { writes(request) }.get()
  }

  /// Runs commands wherever their data are. With `asTransaction`, they run as between `MULTI` and `EXEC`.
  @inline(__always)
  nonisolated(nonsending) func replies(
    to requests: [KeyspaceRequest], asTransaction: Bool
  ) async throws -> [Result<Reply, TernError>] {
    try await route { instance in
      if mayUseOlderData(for: requests, on: instance) {
        // The statistics have the commands, so the closure gets no call site of its own.
        let target = ReadTarget(database: database)
        return try await instance.read(consistency, within: options.timeLimit, target: target) {
          requests.replies(in: $0)
        }
      }
      if !asTransaction, let request: KeyspaceRequest = requests.first, request.isSearch {
        return [.success(try await search(request, on: instance))]
      }
      var batch = ForwardedBatch(requests, instance.commandTable)
      if asTransaction { batch.isTransaction = true }
      return try await perform(batch, on: instance).replies
    } there: { cluster in
      try await cluster.replies(to: requests, asTransaction: asTransaction, within: options.timeLimit)
    }
  }

  /// False if the leader must run the commands: ``consistency`` demands the latest data, or a command writes, or its
  /// reply differs between members.
  private func mayUseOlderData(for requests: [KeyspaceRequest], on instance: any Instance) -> Bool {
    if case .leader = consistency { return false }
    return requests.allSatisfy { !writes($0) && $0.isSameOnAllMembers(instance.commandTable) }
  }

  /// Runs a write in the instance's own cluster, and asks for the leader's position. So the call returns only when the
  /// instance shows the write, even if the leader keeps no receipts.
  func runAndCatchUp<Value>(_ command: KeyspaceCommand<Value>, on instance: any Instance) async throws -> Value {
    var batch = ForwardedBatch([command.request], instance.commandTable)
    batch.wantsToken = true
    let outcome: ForwardedBatch.Outcome = try await perform(batch, on: instance)
    let value: Value = try command.decoded(outcome.replies.first) { batch.writes }.get()
    guard outcome.token != nil else {
      throw TernError(.other, "the leader did not report its position").after(write: batch.writes)
    }
    return value
  }

  /// Runs any command by its words, such as one without a method: `store.command("OBJECT", "FREQ", key)`.
  ///
  /// - Throws: the errors of a typed command. Commands about connections, such as `AUTH` and `MULTI`, are refused.
  @discardableResult
  public nonisolated(nonsending) func command(
    _ name: String, _ arguments: any KeyspaceBytes..., fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Reply {
    let request = KeyspaceRequest(name: name, arguments: arguments)
    return try await run(KeyspaceCommand(request) { $0 }, fileID: fileID, line: line)
  }

  /// Runs a Lua script as one transaction, and returns its result as any ``ReplyConvertible`` type. See <doc:Scripts>.
  ///
  /// While your program runs a script on its own thread, all Redis clients of the node wait instead of getting `BUSY`,
  /// and only the time limit for scripts can stop the script.
  ///
  /// - Throws: the errors of a typed command, and the errors that the script raises. If the script fails after a write,
  ///   the error's ``TernError/isOutcomeUnknown`` is true.
  @discardableResult
  public nonisolated(nonsending) func eval<Value: ReplyConvertible>(
    _ script: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value {
    try await run(.eval(script, keys: keys, args: args), fileID: fileID, line: line)
  }

  /// Calls a function of a Lua library. See <doc:Scripts>.
  ///
  /// - Throws: the errors of a typed command, and the errors that the function raises.
  @discardableResult
  public nonisolated(nonsending) func call<Value: ReplyConvertible>(
    function: some KeyspaceBytes, keys: [any KeyspaceBytes] = [], args: [any KeyspaceBytes] = [],
    as type: Value.Type = Reply.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value {
    try await run(.call(function: function, keys: keys, args: args), fileID: fileID, line: line)
  }

  /// The row of a command in the statistics; nil in a simulation and on a Redis Cluster, which keep none.
  func callSite(at site: CallSite, named name: String) -> CallSiteHandle? {
    node?.callSites.handle(at: site, command: name)
  }

  @inline(__always)
  func noteObstacles(of commands: @autoclosure () -> [KeyspaceRequest], isTransaction: Bool = false) {
    guard let obstacles, let node else { return }
    obstacles.note(commands(), isTransaction: isTransaction, database: database, in: node.commandTable)
  }

  /// Counts a call that is not a single command of Redis, and its duration.
  nonisolated(nonsending) func measuring<Value>(
    _ name: String, at site: CallSite, _ call: nonisolated(nonsending) () async throws -> Value
  ) async throws -> Value {
    let callSite: CallSiteHandle? = callSite(at: site, named: name)
    let began: Int = CallSiteHandle.now
    callSite?.add(1, to: .calls)
    // The row is valid only while the node is alive.
    defer { withExtendedLifetime(self) { callSite?.noteEnd(since: began, running: 0) } }
    return try await call()
  }
}
