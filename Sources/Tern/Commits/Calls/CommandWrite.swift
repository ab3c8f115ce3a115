package import TernEngine
internal import TernNode

/// The attempts of commands, which have no conditions.
package struct CommandWrite {
  /// Keeps its result as a Swift value.
  package typealias LocalWork = (Engine) throws -> Void

  package private(set) var options: CommitOptions
  private let makeBatch: () throws -> ForwardedBatch
  private let localWork: LocalWork?
  private var batch: ForwardedBatch?
  /// It has no replies if `localWork` has run instead.
  package private(set) var outcome: ForwardedBatch.Outcome = ForwardedBatch.Outcome(replies: [], token: nil)

  /// - Parameter localWork: runs instead of the commands if this instance leads
  package init(_ batch: ForwardedBatch, _ options: CommitOptions, localWork: LocalWork? = nil) {
    self.init(options, isRepeatable: batch.isRepeatable, localWork: localWork) { batch }
    self.batch = batch
    self.options.wantsToken = batch.wantsToken
    if batch.outlivesCancellation { self.options.cancellation = .endsUnsentCall }
  }

  /// For a custom command, which is only encoded if it has to be sent.
  package init(
    _ options: CommitOptions, isRepeatable: Bool, localWork: LocalWork?,
    _ makeBatch: @escaping () throws -> ForwardedBatch
  ) {
    self.options = options
    self.options.outwaitsRefusals = isRepeatable
    self.localWork = localWork
    self.makeBatch = makeBatch
  }

  package mutating func attempt(_ call: CommitCall) throws -> CommitRequest? {
    switch call.outcome {
    case .verdict(.applied(let replies)): outcome.replies = try results(in: replies)
    case .replies(let replies): outcome.replies = replies
    case .unsupported:
      batch = try makeBatch()
      return .send(entry)
    default:
      if case .at = call.leader.address, batch == nil { batch = try makeBatch() }
      // `CommitBatch.keepsLeases` needs the command's name.
      if options.durability == .async, batch == nil { batch = try? makeBatch() }
      return .send(entry)
    }
    if outcome.replies.count == 1, case .failure(let error) = outcome.replies[0], !error.isOutcomeUnknown,
      error.serverCode == NotLeading.indexing || error.mayPass && options.outwaitsRefusals
        || call.leader.awaitsSuccessor(after: error, options: options)
    {
      return .pause(error.message)
    }
    outcome.token = call.position.map(ConsistencyToken.init)
    return nil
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
  /// Appends the command as RESP.
  func encode(into output: inout [UInt8]) {
    if output.isEmpty { output.reserveCapacity(bytes.count + 16 * ends.count) }
    RESPCommand.header("*", ends.count, into: &output)
    withViews { for word in $0 { RESPCommand.bulk(word.buffer, into: &output) } }
  }
}
