package import TernEngine
internal import TernNode

/// The state of an awaited write that consists of commands, across all its attempts. The leader runs the commands
/// without checking any conditions. Only the caller's task uses this state.
package struct CommandWrite {
  /// Does the work of the commands directly on the leader's engine. The closure stores its own result as a Swift value,
  /// so no reply is encoded.
  package typealias LocalWork = (Engine) throws -> Void

  package private(set) var options: CommitOptions
  private let makeBatch: () throws -> ForwardedBatch
  private let localWork: LocalWork?
  /// The encoded commands, or nil while `makeBatch` has not been needed.
  private var batch: ForwardedBatch?
  /// The replies and the consistency token of the finished write. There are no replies if `localWork` ran instead of
  /// the commands.
  package private(set) var outcome: ForwardedBatch.Outcome = ForwardedBatch.Outcome(replies: [], token: nil)

  /// Creates a write of commands that are already encoded.
  ///
  /// - Parameter localWork: runs instead of the commands if this instance is the leader
  package init(_ batch: ForwardedBatch, options: CommitOptions, localWork: LocalWork? = nil) {
    self.init(options, isRepeatable: batch.isRepeatable, localWork: localWork) { batch }
    self.batch = batch
    self.options.wantsToken = batch.wantsToken
    if batch.outlivesCancellation { self.options.cancellation = .endsUnsentCall }
  }

  /// Creates a write of a custom command. `makeBatch` encodes the command, and is not called if `localWork` suffices.
  package init(
    _ options: CommitOptions, isRepeatable: Bool, localWork: LocalWork?,
    makeBatch: @escaping () throws -> ForwardedBatch
  ) {
    self.options = options
    self.options.outwaitsRefusals = isRepeatable
    self.localWork = localWork
    self.makeBatch = makeBatch
  }

  /// Handles the outcome of the call's previous request. Returns the next request, or nil when the write is done.
  package mutating func attempt(_ call: CommitCall) throws -> CommitRequest? {
    switch call.outcome {
    case .verdict(.applied(let replies)): outcome.replies = try results(in: replies)
    case .replies(let replies): outcome.replies = replies
    case .unsupported:
      batch = try makeBatch()
      return .send(entry)
    default:
      if case .at = call.leader.address, batch == nil { batch = try makeBatch() }
      // An asynchronous write is encoded even on the leader, because `CommitBatch.keepsLeases` reads the command's
      // name.
      if options.durability == .async, batch == nil { batch = try? makeBatch() }
      return .send(entry)
    }
    if outcome.replies.count == 1, case .failure(let error) = outcome.replies[0], shouldRetry(call, after: error) {
      return .pause(error.message)
    }
    outcome.token = call.position.map(ConsistencyToken.init)
    return nil
  }

  /// Returns whether the error is temporary and the command was certainly not applied, so that it can be sent again.
  private func shouldRetry(_ call: CommitCall, after error: TernError) -> Bool {
    guard !error.isOutcomeUnknown else { return false }
    if error.serverCode == NotLeading.indexing { return true }
    if error.mayPass, options.outwaitsRefusals { return true }
    return call.leader.awaitsSuccessor(after: error)
  }

  private var entry: CommitEntry {
    var bytes: [UInt8] = []
    for command in batch?.commands ?? [] { command.encode(into: &bytes) }
    let entry = CommitEntry(.commands(bytes))
    entry.forwarded = batch
    entry.localWork = localWork
    return entry
  }

  private func results(in bytes: [UInt8]) throws(TernError) -> [Result<Reply, TernError>] {
    switch ProgramCall.replies(in: .success(bytes)) {
    case .success(let values): return zip(values, batch?.commands ?? []).map { ForwardedBatch.result($0, of: $1, true) }
    case .failure(let failure): throw TernError(.other, failure.reason).after(write: true)
    }
  }
}

extension CommitHost {
  nonisolated(nonsending) func commit(_ write: consuming CommandWrite) async throws -> ForwardedBatch.Outcome {
    var write: CommandWrite = write
    try await commit(write.options) { call, _ in try write.attempt(call) }
    return write.outcome
  }
}

extension KeyspaceRequest {
  /// Appends the command to `output` in RESP encoding.
  func encode(into output: inout [UInt8]) {
    if output.isEmpty { output.reserveCapacity(bytes.count + 16 * ends.count) }
    RESPCommand.header("*", ends.count, into: &output)
    withViews { for word in $0 { RESPCommand.bulk(word.buffer, into: &output) } }
  }
}
