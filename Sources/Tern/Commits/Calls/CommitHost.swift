internal import TernEngine
internal import TernNode

// The path of an awaited write, which the code names a *call*:
//
// 1. The loop in `CommitHost.commit` asks the call for a `CommitEntry`, which describes one attempt at the write.
//    Commands (`CommandWrite`) and records (`KeyWrite`) build their entries directly. A closure (`ClosureWrite`) is
//    *rehearsed* on a follower: it runs on the local data and is then undone. On the leader a closure runs in place,
//    and skips steps 2 and 3.
// 2. `CommitQueue` joins the entries of several tasks into a batch. `CommitPump` takes the batch to the leader, in the
//    form that this leader understands (its `Dialect`).
// 3. The leader's `Referee` checks each entry's new ids and its `Footprint`, which lists the data that the call has
//    read. It applies the entry, or gives the call a reservation for its next attempt (`Reservations`). In the same
//    transaction it stores its decisions in a key, the `Receipt`.
// 4. The leader answers after the commit. If the answer is lost, the queue asks the next leader for the receipt.
// 5. Once this instance's data have reached the leader's position, the call returns, or makes another attempt after a
//    conflict. Calls that compete for a key take its `ContendedKeyQueue` one after another, and build on each other's
//    values (`PendingWrites`). `CommitQueue+Reservations.swift` releases the reservations of calls that are late or
//    have ended.
//
// Before step 1, a program's call passes through `TernKeyspace`, which adds the call site and the options. Its `route`
// chooses between the commit queue and a Redis Cluster. Records use a `RecordStore` for the chosen destination, and the
// services use a `ServiceStore`.
//
// Three folders of `Tern/Commits` support these steps. `IDs` has the code that chooses new ids and checks them.
// `Evidence` removes old receipts, and decides what a missing receipt proves. `Plain` writes single keys on a leader
// that lacks or denies transactions.

/// The operations that an awaited write needs from the instance on which it starts.
package protocol CommitHost: Sendable {
  /// The driver of this instance's commit queue.
  ///
  /// - Throws: `notRunning` if the node is not running, or `reentrant` if the calling thread is already inside the node
  var commitDriver: any CommitDriver { get throws }
  /// Whether the keys that closures use are tracked, to check that they would share a slot on a Redis Cluster.
  var checksSlots: Bool { get }
  /// The latest snapshot of this instance's data, or nil if the instance does not publish snapshots at present.
  var newestSnapshot: RecordSnapshot? { get }

  /// Starts measuring a call for the profile of its call site. Returns nil in a simulation.
  func meter(_ kind: CallKind, at site: CallSite) -> CallMeter?
  /// Submits the request to the commit queue, and suspends until the call has an outcome or can make its next attempt.
  nonisolated(nonsending) func perform(_ request: CommitRequest, of call: CommitCall, on driver: any CommitDriver) async
  /// Runs `body` under the node's lock, and returns its result. If the lock is busy or the node is still starting, it
  /// skips `body` and returns a request that makes the call wait.
  ///
  /// - Parameter site: the call site of the program's closure that `body` runs, or nil if it runs none
  func withNode(of driver: any CommitDriver, at site: CallSite?, body: (CommitPump) throws -> CommitRequest?) throws
    -> CommitRequest?
  /// Runs `body`. If slots are checked, `body` gets a tracker for its keys, and the keys are checked afterwards.
  func checkingSlots<Value>(at site: CallSite, body: (KeyTracker?) throws -> Value) throws -> Value
}

extension CommitHost {
  package func meter(_ kind: CallKind, at site: CallSite) -> CallMeter? { nil }

  /// Makes attempts at a write until it is done or fails. Every awaited write runs this loop.
  ///
  /// - Parameter attempt: examines the outcome of the call's previous request, and returns the next request, or nil
  ///   when the call is done
  @inline(__always)
  nonisolated(nonsending) func commit(
    _ options: CommitOptions, attempt: (CommitCall, any CommitDriver) throws -> CommitRequest?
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
      // `perform` only leaves the call in the woken stage if its task has waited too long for threads of the pool.
      hasMoved = call.isWoken
      if hasMoved { return try await commitOutsidePool(call, driver: driver, on: #isolation, attempt: attempt) }
    }
  }

  /// Continues the loop of `commit` on Tern's own threads, for a task that Swift's cooperative pool keeps scheduling
  /// late. While the task moves, the call holds no `ContendedKeyQueue`. The attempts still run on the caller's actor.
  @inline(never)
  private func commitOutsidePool(
    _ call: CommitCall, driver: any CommitDriver, on caller: isolated (any Actor)?,
    attempt: (CommitCall, any CommitDriver) throws -> CommitRequest?
  ) async throws {
    try await withTaskExecutorPreference(OwnThreads.lateCalls) {
      // Capturing the isolated parameter makes this closure run on the caller's actor.
      _ = caller
      // End the call before the task waits for a thread of the pool again. After an attempt has thrown, the call still
      // holds its `ContendedKeyQueue`, and would block other calls during that wait.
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
  /// Registers a new call with the commit queue. The caller must call `end` afterwards.
  package func begin(_ options: CommitOptions) throws(TernError) -> CommitCall {
    // The leader's SELECT would also refuse a number outside this range, but with an error other than `noSuchDatabase`.
    guard (0...Int(Int32.max)).contains(options.database) else {
      throw TernError(.noSuchDatabase, "there is no database \(options.database)")
    }
    var options: CommitOptions = options
    if WriteTokens.current != nil { options.wantsToken = true }
    return withQueue { $0.begin(options) }
  }

  /// Throws if the call has failed or was cancelled. If the write's outcome is unknown, it also records this in
  /// `OpenOutcomes`, so that later reads wait for a write that may still commit.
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
  /// Throws if the call has failed, or if its task was cancelled before a final outcome. After a final outcome, it
  /// records the write's consistency token if one is wanted. Call it before each attempt.
  package func check() throws {
    if case .failed(let error) = outcome { throw error }
    if outcome.isFinal {
      if options.wantsToken, let position { WriteTokens.current?.note(ConsistencyToken(position)) }
    } else if Task.isCancelled {
      if case .unknownOutcome(let reason) = blocker { throw TernError.uncertain(reason) }
      throw CancellationError()
    }
  }
}
