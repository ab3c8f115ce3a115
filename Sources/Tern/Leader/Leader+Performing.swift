internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Finding the leader, and trying again where that is safe.
extension Leader {
  /// Pauses between attempts, in milliseconds. A leader that hands over is replaced within a few; a failover takes seconds.
  private static let pauses: [Int64] = [2, 5, 10, 20, 50, 100]

  func perform(_ batch: ForwardedBatch) async throws -> ForwardedBatch.Outcome {
    if let invalid = batch.invalid { throw invalid }
    var batch = batch
    batch.isDisk = durability == .disk && batch.writes
    return try await attempt(wantsToken: batch.wantsToken) { end in
      try await here(batch, until: end)
    } there: { host, port, end in
      try node.checkSlots(batch.commands)
      return try await node.withForwardSpan(batch, host, port) {
        guard batch.outlivesCancellation else { return try await there(batch, host, port, until: end) }
        return try await Task { [batch] in try await there(batch, host, port, until: end) }.value
      }
    }
  }

  /// Tries `here` or `there`, depending on who leads, until one of them is done or the time is over.
  func attempt<Value>(
    wantsToken: Bool = false, here: (ContinuousClock.Instant) async throws -> LeaderAttempt<Value>,
    there: (String, Int, ContinuousClock.Instant) async throws -> LeaderAttempt<Value>
  ) async throws -> Value {
    // SELECT refuses these with another error.
    guard database >= 0, database <= Int(Int32.max) else { throw TernError(.noSuchDatabase, "there is no database \(database)") }
    let end = node.clock.after(limit)
    var count = 0
    // The last attempt that may have been applied.
    var unclear: String?
    while true {
      if let unclear, Task.isCancelled { throw Self.uncertain(unclear) }
      try Task.checkCancellation()
      let outcome: LeaderAttempt<Value>
      switch try place(wantsToken: wantsToken || WriteTokens.current != nil) {
      case .here: outcome = try await here(end)
      case .at(let host, let port): outcome = try await there(host, port, end)
      case .unknown(let reason): outcome = .again(reason)
      }
      let reason: String
      switch outcome {
      case .done(let value): return value
      case .again(let why): reason = why
      case .unclear(let why):
        reason = why
        unclear = why
      }
      let pause = Duration.milliseconds(Self.pauses[min(count, Self.pauses.count - 1)])
      count += 1
      guard node.clock.now + pause < end else {
        if let unclear { throw Self.uncertain(unclear) }
        throw TernError(.unavailable, "no leader took it within \(limit), and nothing was applied: \(reason)")
      }
      try? await node.clock.sleep(for: pause)
    }
  }

  private static func uncertain(_ reason: String) -> TernError {
    TernError(.outcomeUnknown, reason.hasPrefix("UNCERTAIN") ? reason : "UNCERTAIN \(reason); it may or may not have been applied")
  }

  private func place(wantsToken: Bool) throws(TernError) -> NodeCore.LeaderPlace {
    if node.isStarting { return .unknown("this node is still starting") }
    return try node.enterCoreTyped(refuses: false) { core in
      let place = core.leaderPlace
      // The position of its log is not final until the first follower connects.
      if wantsToken, case .at = place, !core.leaderLogs { return .unknown("this node is not connected to its leader") }
      return place
    }
  }

  // MARK: this node leads

  private func here(_ batch: ForwardedBatch, until end: ContinuousClock.Instant) async throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    do {
      let outcome = try await node.enterDurably(
        writes: batch.writes, durability, isUndoable: node.closures.slotCheck == .refuse, until: end, nil
      ) { core in
        // Checks the number.
        _ = try Reader(core.engine, database, coder: node.coder)
        return try node.checkingSlots(of: batch.commands) { watch in
          batch.commands.map { command -> Result<Reply, TernError> in
            do throws(TernError) {
              return .success(try command.run(core.engine, database: database, mayWrite: batch.writes, watch: watch))
            } catch {
              return .failure(error)
            }
          }
        }
      } after: { core, replies in
        ForwardedBatch.Outcome(replies: replies, token: batch.wantsToken ? ConsistencyToken(core.notePosition()) : nil)
      }
      if !batch.isTransaction, case .failure(let error)? = outcome.replies.first, error.serverCode == NotLeading.indexing {
        return .again(error.message)
      }
      return .done(outcome)
    } catch let error as TernError {
      if NotLeading.isSaid(by: error.message), !error.isOutcomeUnknown { return .again(error.message) }
      // An unconfirmed read has changed nothing.
      if error.isOutcomeUnknown, !batch.hasEffects { return .again(error.message) }
      throw error
    }
  }

  // MARK: another node leads

  private var kind: LeaderLinkKind {
    switch durability {
    case nil, .configured: .plain
    case .async: .asynchronous
    case .quorum: .quorum
    case .disk: .disk
    }
  }

  func there(
    _ batch: ForwardedBatch, _ host: String, _ port: Int, until end: ContinuousClock.Instant
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    let tokens: WriteTokens? = batch.writes ? WriteTokens.current : nil
    var batch: ForwardedBatch = batch
    if tokens != nil { batch.wantsToken = true }
    let left = max(1, (end - node.clock.now).wholeMilliseconds)
    let (bytes, count) = batch.encoded(diskMilliseconds: left)
    let kind = self.kind == .disk && !batch.isDisk ? .plain : self.kind
    switch await node.forward(bytes, replies: count, to: host, port, kind, database: database, withinMilliseconds: left) {
    case .success(let replies):
      let verdict: LeaderAttempt<ForwardedBatch.Outcome> = try batch.verdict(on: replies)
      if case .done(let outcome) = verdict, let token: ConsistencyToken = outcome.token { tokens?.note(token) }
      return verdict
    case .failure(.notSent(let reason)):
      try Task.checkCancellation()
      return .again(reason)
    case .failure(.refused(let line)):
      if NotLeading.isSaid(by: line) { return .again(line) }
      let said = TernError(line: line)
      if database != 0, line.hasPrefix("ERR DB index is out of range") {
        throw TernError(.noSuchDatabase, "there is no database \(database) on the leader", serverCode: said.serverCode)
      }
      throw kind == .plain || kind == .asynchronous ? said : TernError(.refused, line, serverCode: said.serverCode)
    case .failure(.lost(let reason)):
      guard batch.hasEffects else {
        try Task.checkCancellation()
        return .again(reason)
      }
      if batch.isRepeatable { return .unclear(reason) }
      throw TernError(.outcomeUnknown, "UNCERTAIN \(reason); the write may or may not have been applied")
    }
  }
}

extension Node {
  /// Always returns in time, and at once when the task is cancelled or the node stops.
  func forward(
    _ bytes: [UInt8], replies: Int, to name: String, _ port: Int, _ kind: LeaderLinkKind, database: Int, withinMilliseconds limit: Int64
  ) async -> Result<[RESPValue], LeaderLinkFailure> {
    let call = ForwardedCall()
    guard let waiter = waiters.add({ _ in call.finish(.failure(.lost("this node stops"))) }) else {
      return .failure(.notSent("this node has stopped"))
    }
    defer { waiters.remove(waiter) }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        call.begin(continuation)
        let request = host.forward(
          bytes, replies: replies, to: name, port, kind, database: database, withinMilliseconds: limit
        ) { call.finish($0) }
        call.request = request
        // The task may have been cancelled before the request existed.
        if Task.isCancelled { host.giveUp(request, "the task was cancelled") }
      }
    } onCancel: {
      if let request = call.request { host.giveUp(request, "the task was cancelled") }
    }
  }
}

/// The caller's side of one request. It finishes once.
final class ForwardedCall: Sendable {
  private struct State {
    var continuation: CheckedContinuation<Result<[RESPValue], LeaderLinkFailure>, Never>?
    var outcome: Result<[RESPValue], LeaderLinkFailure>?
    var request: LinkRequest?
  }
  private let state = Mutex(State())

  var request: LinkRequest? {
    get { state.withLock { $0.request } }
    set { state.withLock { $0.request = newValue } }
  }

  func begin(_ continuation: CheckedContinuation<Result<[RESPValue], LeaderLinkFailure>, Never>) {
    let outcome = state.withLock { state in
      if state.outcome == nil { state.continuation = continuation }
      return state.outcome
    }
    if let outcome { continuation.resume(returning: outcome) }
  }

  func finish(_ outcome: Result<[RESPValue], LeaderLinkFailure>) {
    let continuation = state.withLock { state -> CheckedContinuation<Result<[RESPValue], LeaderLinkFailure>, Never>? in
      guard state.outcome == nil else { return nil }
      state.outcome = outcome
      defer { state.continuation = nil }
      return state.continuation
    }
    continuation?.resume(returning: outcome)
  }
}
