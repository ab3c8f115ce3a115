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
    let command: KeyspaceCommand<Value> = command.at(fileID, line)
    if case .leader = consistency, case .node(let leader, _) = backend, leader.durability == nil {
      return try await leader.run(command)
    }
    return try await runOutsideUsualPath(command)
  }

  @inline(never)
  private nonisolated(nonsending) func runOutsideUsualPath<Value>(
    _ command: KeyspaceCommand<Value>
  ) async throws -> Value {
    try checkOptions()
    guard let replies: [Result<Reply, TernError>] = try await olderReplies(to: [command.request]) else {
      return try await adjusted(to: [command.request]).leader.run(command)
    }
    if let site: CallSite = command.request.site { callSite(at: site, named: command.request.name)?.add(1, to: .calls) }
    return try command.decoded(replies.first) { false }.get()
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

  /// Runs a command that waits for elements. The statistics count it, but not its wait, which is not a fault.
  func executeWaiting(_ request: KeyspaceRequest, fileID: StaticString, line: UInt) async throws -> Reply {
    try checkOptions()
    callSite(at: CallSite(fileID, line), named: request.name)?.add(1, to: .calls)
    return try await adjusted(to: [request]).leader.executeWaiting(request.at(fileID, line))
  }

  /// Runs commands on this instance's own data, if ``consistency`` allows older data. Returns nil if the leader must
  /// run them: one of them writes or has a reply that differs between members, or the data are on a Redis Cluster.
  nonisolated(nonsending) func olderReplies(
    to requests: [KeyspaceRequest]
  ) async throws -> [Result<Reply, TernError>]? {
    guard consistency != .leader, let host: any NodeLeading = backend.host else { return nil }
    guard requests.allSatisfy({ !backend.writes($0) && $0.isSameOnAllMembers(host.commandTable) }) else { return nil }
    do {
      // The statistics have the commands, so the closure gets no call site of its own.
      return try await readOwnData(on: host, at: .unknown) { requests.replies(in: $0) }
    } catch let error as TernError where error.isRedirection {
      return nil
    }
  }

  /// The row of a command in the statistics; nil in a simulation and on a Redis Cluster, which keep none.
  func callSite(at site: CallSite, named name: String) -> CallSiteHandle? {
    guard case .node(let leader, _) = backend else { return nil }
    return leader.node.callSites.handle(at: site, command: name)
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
