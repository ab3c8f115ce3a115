/// Several commands in one round trip: see <doc:TypedCommands#Pipelines>.
extension TernKeyspace {
  /// Runs commands in order, and returns their results.
  ///
  /// They run as between `MULTI` and `EXEC`: no other write or read comes between them, and a failover keeps all or
  /// none. As in Redis, a command that fails does not undo the others. To undo them, use a transaction.
  ///
  /// - Throws: the error of the first command that has failed. ``TernError/isOutcomeUnknown`` is set if another command
  ///   of the pipeline writes. If a command is malformed, none runs. Also the errors of a single command.
  @discardableResult
  public func pipeline<each Value>(
    _ commands: repeat KeyspaceCommand<each Value>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> (repeat each Value) {
    let bound: (repeat KeyspaceCommand<each Value>) = (repeat try (each commands).bound(to: self))
    var requests: [KeyspaceRequest] = []
    repeat requests.append((each bound).request)
    var replies: PipelineReplies = try await send(requests, at: CallSite(fileID, line))
    return (repeat try replies.nextValue(of: each bound))
  }

  /// Runs an array of commands with the same result type in order, as between `MULTI` and `EXEC`, and returns their
  /// results. A command that fails does not undo the others.
  ///
  /// - Throws: the error of the first command that has failed; the errors of a single command.
  @discardableResult
  public func pipeline<Value>(
    _ commands: [KeyspaceCommand<Value>], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Value] {
    let bound: [KeyspaceCommand<Value>] = try commands.map { try $0.bound(to: self) }
    var replies: PipelineReplies = try await send(bound.map(\.request), at: CallSite(fileID, line))
    return try bound.map { try replies.nextValue(of: $0) }
  }

  /// Runs commands as a pipeline, and returns the value or the error of each.
  ///
  /// - Throws: only errors that concern the whole pipeline, such as ``TernError/Code/unavailable``.
  public func pipelineResults<each Value>(
    _ commands: repeat KeyspaceCommand<each Value>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> (repeat Result<each Value, TernError>) {
    let bound: (repeat KeyspaceCommand<each Value>) = (repeat try (each commands).bound(to: self))
    var requests: [KeyspaceRequest] = []
    repeat requests.append((each bound).request)
    var replies: PipelineReplies = try await send(requests, at: CallSite(fileID, line))
    return (repeat replies.nextResult(of: each bound))
  }

  /// Runs any number of commands with one type of result as a pipeline, and returns the value or the error of each.
  public func pipelineResults<Value>(
    _ commands: [KeyspaceCommand<Value>], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Result<Value, TernError>] {
    let bound: [KeyspaceCommand<Value>] = try commands.map { try $0.bound(to: self) }
    var replies: PipelineReplies = try await send(bound.map(\.request), at: CallSite(fileID, line))
    return bound.map { replies.nextResult(of: $0) }
  }

  private func send(_ unlocated: [KeyspaceRequest], at site: CallSite) async throws -> PipelineReplies {
    if let refusal { throw refusal }
    guard !unlocated.isEmpty else { return PipelineReplies([], to: [], store: self) }
    var requests: [KeyspaceRequest] = unlocated
    // The slot check and the mirror name a pipeline by the call site of its first command.
    requests[0].site = site
    noteObstacles(of: requests, isTransaction: true)
    let replies: [Result<Reply, TernError>] = try await measuring("pipeline", at: site) {
      try await self.replies(to: requests, asTransaction: true)
    }
    return PipelineReplies(replies, to: requests, store: self)
  }
}

/// Converts the replies of a pipeline, in the order of its commands.
private struct PipelineReplies {
  private var remaining: ArraySlice<Result<Reply, TernError>>
  private let requests: [KeyspaceRequest]
  private let store: TernKeyspace

  init(_ replies: [Result<Reply, TernError>], to requests: [KeyspaceRequest], store: TernKeyspace) {
    remaining = replies[...]
    self.requests = requests
    self.store = store
  }

  mutating func nextResult<Value>(of command: KeyspaceCommand<Value>) -> Result<Value, TernError> {
    let reply: Result<Reply, TernError>? = remaining.popFirst()
    return command.decoded(reply) { store.writes(command.request) }
  }

  mutating func nextValue<Value>(of command: KeyspaceCommand<Value>) throws(TernError) -> Value {
    let position: Int = remaining.startIndex
    switch nextResult(of: command) {
    case .success(let value):
      return value
    case .failure(let error):
      // The caller must not repeat the pipeline as if nothing had happened.
      let othersWrite: Bool = requests.indices.contains { $0 != position && store.writes(requests[$0]) }
      throw error.after(write: othersWrite)
    }
  }
}
