internal import TernEngine
internal import TernNode

/// A leader's handle as its writes need it: that of a node, or of a simulated instance.
package protocol CommitHost: Sendable {
  var commitOptions: CommitOptions { get }
  /// - Throws: `notRunning`, `reentrant`
  var commitDriver: any CommitDriver { get throws }
  var checksSlots: Bool { get }
  /// The instance's present data, if it publishes them.
  var newestSnapshot: RecordSnapshot? { get }

  /// nil in a simulation.
  func meter(_ kind: CallKind, at site: CallSite) -> CallMeter?
  /// Submits the request, and returns when the call is running again.
  nonisolated(nonsending) func perform(_ request: CommitRequest, of call: CommitCall, on driver: any CommitDriver) async
  /// Runs `body` under the node's lock. If the caller would have to wait for that, it returns a request to wait
  /// instead.
  ///
  /// - Parameter site: the program's closure that runs meanwhile
  func withNode(of driver: any CommitDriver, at site: CallSite?, _ body: (CommitPump) throws -> CommitRequest?) throws
    -> CommitRequest?
  func checkingSlots<Value>(at site: CallSite, _ body: (KeyTracker?) throws -> Value) throws -> Value
}

extension CommitHost {
  package func meter(_ kind: CallKind, at site: CallSite) -> CallMeter? { nil }

  /// The loop of every awaited write.
  ///
  /// - Parameter attempt: looks at the call's outcome, and returns its next request; nil when the call is done
  @inline(__always)
  nonisolated(nonsending) func commit(
    _ options: CommitOptions, _ attempt: (CommitCall, any CommitDriver) throws -> CommitRequest?
  )
    async throws
  {
    let driver: any CommitDriver = try commitDriver
    let call: CommitCall = try driver.begin(options)
    var hasMoved: Bool = false
    defer { if !hasMoved { driver.end(call) } }
    call.task.canMove = true
    while true {
      try driver.check(call)
      guard let request: CommitRequest = try attempt(call, driver) else { return }
      await perform(request, of: call, on: driver)
      hasMoved = call.isWoken
      if hasMoved { return try await commitOutsidePool(call, driver, on: #isolation, attempt) }
    }
  }

  /// The rest of that loop for a late task. The call holds no line while the task moves, and keeps its actor.
  @inline(never)
  private func commitOutsidePool(
    _ call: CommitCall, _ driver: any CommitDriver, on caller: isolated (any Actor)?,
    _ attempt: (CommitCall, any CommitDriver) throws -> CommitRequest?
  ) async throws {
    try await withTaskExecutorPreference(OwnThreads.lateCalls) {
      // The closure runs on the actor that it captures.
      _ = caller
      // Before the task waits for the pool again, since an attempt that throws still holds its line.
      defer { driver.end(call) }
      await (driver as? NodeCommitDriver)?.perform(nil, of: call)
      while true {
        try driver.check(call)
        guard let request: CommitRequest = try attempt(call, driver) else { return }
        await perform(request, of: call, on: driver)
      }
    }
  }
}

extension CommitDriver {
  package func begin(_ options: CommitOptions) throws(TernError) -> CommitCall {
    // SELECT refuses these with another error.
    guard (0...Int(Int32.max)).contains(options.database) else {
      throw TernError(.noSuchDatabase, "there is no database \(options.database)")
    }
    var options: CommitOptions = options
    if WriteTokens.current != nil { options.wantsToken = true }
    return withQueue { $0.begin(options) }
  }

  /// As `CommitCall.check`, and notes an unknown outcome for later reads.
  @inline(__always)
  package func check(_ call: CommitCall) throws {
    do { try call.check() } catch let error as TernError where error.isOutcomeUnknown {
      state.openOutcomes.add()
      throw error
    }
  }

  package func submit(_ request: CommitRequest, of call: CommitCall) { withQueue { $0.submit(request, of: call) } }
  package func end(_ call: CommitCall) { update { $0.end(call) } }
}

extension CommitCall {
  /// Precedes each attempt. Throws if the call has failed.
  package func check() throws {
    if case .failed(let error) = outcome { throw error }
    if outcome.isFinal {
      if options.wantsToken, let position { WriteTokens.current?.note(ConsistencyToken(position)) }
    } else if options.cancellation != .isIgnored, Task.isCancelled {
      if case .unknownOutcome(let reason) = blocker { throw TernError.uncertain(reason) }
      throw CancellationError()
    }
  }
}
