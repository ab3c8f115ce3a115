internal import TernEngine
internal import TernNode
internal import TernQuorum

/// Tracks all awaited writes of one instance, from their first attempt to their result. It is a state machine without
/// I/O, which a `CommitDriver` runs under the lock of `CommitState`. Times are milliseconds on the steady clock.
///
/// ```
///            ┌─ queued ◀─┐                        conflict
///            ▼           ├───────────────────────────────────────┐
/// begin ─▶ running ─▶ ready ─▶ sent ─▶ catchingUp ─▶ running ─▶ end
///                        ▲       │ ▲ lost: an inquiry reads the receipt
///                     paused ◀───┴─┘
/// ```
///
/// While a call is `running`, its task builds an *entry*, which is one attempt at the write. Ready entries are sent to
/// the leader together as a batch, and a `Flight` tracks that batch until its outcome is known. The leader answers with
/// a *verdict* on each entry. It also stores the verdicts in a key, the *receipt*, which an *inquiry* reads if the
/// answer is lost. After a conflict, the leader may grant a *reservation*, which gives the call's retry priority.
///
/// The deadline or a cancellation can end a call in any stage. Before each retry, a call is `woken` until its task gets
/// a thread and calls `start`. Other calls never wait long for such a task. The queue's lists may still contain calls
/// that have moved on or ended, so code that takes a call from a list must check its stage.
package struct CommitQueue {
  /// The successive delays, in milliseconds, between attempts that no leader accepted. They start short because a
  /// planned handover takes only a few milliseconds, and grow because a failover takes seconds.
  private static let retryDelays: [Int64] = [2, 5, 10, 20, 50, 100]
  /// How many milliseconds a cancelled call still waits for the answer to an entry that it has sent. The answer usually
  /// arrives in that time, and is more useful to the caller than an unknown outcome.
  private static let cancellationDelay: Int64 = 10
  /// How many milliseconds past a call's deadline the queue waits for the link to the leader to report whether the
  /// abandoned request was ever sent. A request that was never sent is known not to have been applied.
  private static let giveUpDelay: Int64 = 250
  /// The minimum interval, in milliseconds, from one pass of `expire` to the next pass that it schedules. A pass visits
  /// every call, so calls whose deadlines are close together should share one.
  private static let expiryInterval: Int64 = 10

  var leader: LeaderView = LeaderView()
  private(set) var calls: CallTable = CallTable()
  var keyQueues: [Bytes: ContendedKeyQueue] = [:]
  var ready: [CommitCall] = []
  var reservations: HeldReservations = HeldReservations()
  private(set) var paused: [CommitCall] = []
  private var awaitingLock: LockWaiters = LockWaiters()
  var catchingUp: [CommitCall] = []
  var flights: [Flight] = []
  var receipts: ReceiptPool
  /// The latest measured round trip to the leader, in milliseconds. It is taken from the last batch that the leader
  /// answered with verdicts or with a temporary refusal.
  var roundTrip: Int64 = 0
  /// A lower bound for the deadlines of all calls, which lets `expire` return at once before that time.
  private var earliestDeadline: Int64 = .max
  private(set) var isClosed: Bool = false
  /// The continuations of the tasks that have been woken. The driver takes them, and resumes them after it has released
  /// the queue's lock.
  var resumptions: [UnsafeContinuation<Void, Never>] = []
  /// The time of the event that is being handled. The driver sets it each time it locks the queue.
  var now: Int64 = 0

  /// - Parameter name: identifies this process to the leader. No other process may ever use the same name.
  init(name: String) { receipts = ReceiptPool(name: name) }

  var sender: Int { receipts.sender }
  package var isIdle: Bool { calls.count == 0 && reservations.isEmpty }
  var awaitsAnswers: Bool {
    !reservations.isEmpty || !catchingUp.isEmpty || flights.contains { !$0.waitingCalls.isEmpty }
  }
  var awaitsLog: Bool { !catchingUp.isEmpty || !paused.isEmpty || flights.contains(where: \.awaitsReceipt) }
  /// Whether the ready entries should be sent now, without waiting for more. That is the case if other instances may be
  /// waiting for one of them, or if about half of the calls (16 to 64) are ready.
  ///
  /// Sending half of the calls lets the node work while the other tasks build their entries. If all calls were sent
  /// together, the tasks and the node would alternate instead of working in parallel.
  var hasFullBatch: Bool { reservations.isAwaited || ready.count >= min(64, max(16, calls.count / 2)) }
  var hasLockWaiters: Bool { !awaitingLock.isEmpty }
  /// Whether the task of any call has work to do, because it is running or has been woken.
  package var hasRunningCalls: Bool { calls.all.contains { $0.isRunning } }

  // MARK: events from a call's task

  /// Registers a new call. The caller must pass the call to `end` when it has finished.
  mutating func begin(_ options: CommitOptions) -> CommitCall {
    let call: CommitCall = calls.add { [leader, now] number in
      CommitCall(number: number, options: options, leader: leader, now: now)
    }
    earliestDeadline = min(earliestDeadline, call.times.deadline)
    return call
  }

  /// Called when a woken task has been given a thread. Returns true if the call may proceed, and false if the task must
  /// suspend again.
  package mutating func start(_ call: CommitCall) -> Bool {
    while call.isWoken {
      call.task.arrive(wokenAt: call.times.resumed, now: now)
      call.stage = .running
      call.times.resumed = now
      call.leader = leader
      enterKeyQueue(call)
    }
    return call.isRunning
  }

  mutating func end(_ call: CommitCall) {
    invariant(!call.hasEnded, "a call ends once")
    call.stage = .ended
    // The entry may hold a reference to the node, and an ended call can linger in the queue's lists.
    call.entry = nil
    calls.remove(call)
    leaveKeyQueue(call)
    invariant(calls.count > 0 || keyQueues.isEmpty, "no key queue outlives its calls")
    if !call.outcome.isFinal { wakeNextLockWaiter() }
  }

  mutating func submit(_ request: CommitRequest, of call: CommitCall) {
    if case .commit = request { return wakeNextLockWaiter() }
    invariant(call.isRunning, "a call has one request at a time")
    guard !isClosed else { return fail(call, with: Node.notRunning) }
    call.outcome = .none
    call.entry = nil
    switch request {
    case .send(let entry):
      entry.claim = Claim(name: call.claimName, level: call.claimLevel)
      entry.buildTime = now - call.times.resumed
      if entry.isReservation { entry.claim.level = .keys }
      call.entry = entry
      call.stage = .ready
      if call.reads != nil {
        route(entry, ofClosure: call)
      } else if entry.asksForIDs || !passKeyQueue(from: call) {
        ready.append(call)
      }
      if !entry.asksForIDs { wakeNextLockWaiter() }
    case .joinKeyQueue(let key):
      call.contendedKey = key
      // A closure that has already run only makes this request if it could not build on the entries before it, so it
      // must not chain again.
      call.chains = call.reads == nil || call.reruns == 0
      resume(call)
    case .lock:
      guard mayRetry(call, after: 0) else { return }
      call.stage = .paused(until: .max, offset: .max)
      awaitingLock.add(call)
    case .pause(let reason): retry(call, after: reason)
    case .commit: break
    }
  }

  package mutating func cancel(_ call: CommitCall) {
    guard !call.isCancelled else { return }
    call.isCancelled = true
    switch call.stage {
    case .woken, .running, .ended: break
    case .queued, .ready, .paused: fail(call, with: call.failure)
    case .sent, .catchingUp:
      guard call.options.cancellation == .endsCall else { return }
      call.times.deadline = min(call.times.deadline, now + Self.cancellationDelay)
      earliestDeadline = min(earliestDeadline, call.times.deadline)
    }
  }

  // MARK: changing a call's stage

  /// Wakes the call's task. If the call needs another attempt on a contended key, it joins that key's queue instead,
  /// and the key's queue wakes it later.
  mutating func resume(_ call: CommitCall) {
    if call.outcome.isFinal {
      leaveKeyQueue(call)
    } else if joinKeyQueue(call) {
      return
    }
    wake(call)
  }

  mutating func wake(_ call: CommitCall) {
    invariant(!call.hasEnded, "a call that has ended is not woken")
    call.stage = call.outcome.isFinal ? .running : .woken
    call.times.resumed = now
    call.leader = leader
    if let continuation: UnsafeContinuation<Void, Never> = call.task.continuation.take() {
      resumptions.append(continuation)
    }
  }

  mutating func fail(_ call: CommitCall, with error: any Error) {
    if !isClosed { reservations.noteFailure(of: call, now: now) }
    call.outcome = .failed(error)
    resume(call)
  }

  private mutating func giveUp(_ call: CommitCall) {
    invariant(!call.outcome.isFinal, "a call that has its result is not reported as unapplied")
    if case .unknownOutcome = call.blocker {
      fail(call, with: call.failure)
    } else {
      fail(call, with: isClosed ? Node.notRunning : call.failure)
    }
  }

  /// Returns true if the call can make another attempt after `delay` milliseconds. Otherwise it fails the call and
  /// returns false.
  ///
  /// A call gives up slightly before its deadline, because an attempt that the deadline interrupted would have an
  /// unknown outcome.
  mutating func mayRetry(_ call: CommitCall, after delay: Int64) -> Bool {
    let margin: Int64 = min(3 * roundTrip, (call.times.deadline - call.times.began) / 4)
    let isStopped: Bool = call.isCancelled || isClosed
    if !isStopped, now + delay + margin < call.times.deadline { return true }
    giveUp(call)
    return false
  }

  mutating func retry(_ call: CommitCall, after reason: String) {
    call.note(.unavailable(reason))
    call.counts.pauses += 1
    pause(call, for: Self.retryDelays[min(call.counts.pauses, Self.retryDelays.count) - 1])
  }

  /// Pauses the call for `delay` milliseconds, or until the log grows beyond `offset`. After the pause, the call's
  /// entry is sent again. If the call has no entry, its task is resumed to build one.
  mutating func pause(_ call: CommitCall, for delay: Int64, orBeyond offset: Int64 = .max) {
    guard mayRetry(call, after: delay) else { return }
    call.stage = .paused(until: now + delay, offset: offset)
    paused.append(call)
  }

  // MARK: events from the node

  /// Resumes the next call that is waiting for the node's lock. Called when that lock has probably just become free.
  private mutating func wakeNextLockWaiter() {
    if let call: CommitCall = awaitingLock.takeNext() { resume(call) }
  }

  mutating func endPauses(logEnd: Int64) {
    for _ in 0..<awaitingLock.wakeupCount(at: now) { wakeNextLockWaiter() }
    for call in exchange(&paused, with: []) {
      guard case .paused(let time, let offset) = call.stage else { continue }
      if now < time, logEnd <= offset {
        paused.append(call)
      } else if call.entry == nil {
        resume(call)
      } else {
        call.stage = .ready
        ready.append(call)
      }
    }
  }

  /// The next time at which the driver must run the queue, or nil if nothing is scheduled. It is the earliest end of a
  /// pause, inquiry, or review of reservations. While calls wait for the node's lock, the queue runs every millisecond.
  var nextTime: Int64? {
    guard awaitingLock.isEmpty else { return now + 1 }
    var next: Int64? = flights.lazy.compactMap(\.inquiryTime).min()
    for call in paused {
      if case .paused(let time, _) = call.stage { next = min(next ?? time, time) }
    }
    return reservations.timerTime < next ?? .max ? reservations.timerTime : next
  }

  /// Removes and returns the answered calls for which this instance has replicated enough of the leader's log. Pass
  /// them to `release` once that part of the log has been handed to the kernel, so that it survives a crash of the
  /// process.
  mutating func takeCaughtUp(_ includes: (HistoryPosition) -> Bool) -> [CommitCall] {
    var done: [CommitCall] = []
    var last: (position: HistoryPosition, isIncluded: Bool)?
    catchingUp.removeAll { call in
      guard case .catchingUp = call.stage else { return true }
      if let position: HistoryPosition = call.position, !TransactionPlants.has(.returnsEarly) {
        if last?.position != position { last = (position: position, isIncluded: includes(position)) }
        guard last?.isIncluded == true else { return false }
      }
      done.append(call)
      return true
    }
    return done
  }

  package mutating func release(_ calls: [CommitCall]) {
    for call in calls {
      if case .catchingUp = call.stage { resume(call) }
    }
  }

  /// The time at which the driver should call `expire` again, or nil if there are no calls.
  var nextExpiry: Int64? { calls.count == 0 ? nil : max(earliestDeadline, now + Self.expiryInterval) }

  /// Ends the calls whose deadline has passed. Returns closures that abandon their requests in flight, which the driver
  /// must call after it has released the queue's lock.
  package mutating func expire() -> [@Sendable () -> Void] {
    guard now >= earliestDeadline else { return [] }
    invariant(
      isClosed || calls.all.allSatisfy { $0.times.deadline >= earliestDeadline }, "no deadline precedes the timer")
    var giveUps: [@Sendable () -> Void] = []
    for flight in flights {
      for call in flight.waitingCalls where now >= call.times.deadline {
        let reason: String = expiryReason(of: call)
        if let endRequest = flight.giveUp, flight.lossReason == nil {
          giveUps.append { endRequest(reason) }
          if now < call.times.deadline + Self.giveUpDelay { continue }
        }
        call.note(flight.hasEffects ? .unknownOutcome(flight.lossReason ?? reason) : .unavailable(reason))
        giveUp(call)
      }
    }
    // The newest call expires first. Otherwise, ending an older call could wake an overdue call that is queued behind
    // it for the same key.
    let overdue: [CommitCall] = calls.all.filter { now >= $0.times.deadline }
    for call in overdue.sorted(by: { $0.times.began > $1.times.began }) {
      expire(call)
    }
    earliestDeadline = calls.all.lazy.map(\.times.deadline).min() ?? .max
    return giveUps
  }

  private func expiryReason(of call: CommitCall) -> String {
    if isClosed { return "this node stops" }
    return call.isCancelled ? "the task was cancelled" : "the leader did not answer in time"
  }

  private mutating func expire(_ call: CommitCall) {
    switch call.stage {
    case .woken, .running, .sent, .ended: break
    case .catchingUp where call.outcome.isFinal:
      if case .failed = call.outcome { return resume(call) }
      if call.options.cancellation == .endsUnsentCall { return resume(call) }
      fail(
        call,
        with: TernError(
          .outcomeUnknown,
          "UNCERTAIN the leader has run the call, but this instance has not received its effects in time"))
    case .queued, .ready, .paused, .catchingUp: giveUp(call)
    }
  }

  /// Closes the queue because the node is stopping. Calls that are running or have been sent get up to `delay` more
  /// milliseconds to finish. The next pass of `expire` ends all other calls.
  package mutating func close(after delay: Int64) {
    isClosed = true
    earliestDeadline = now
    for call in calls.all {
      switch call.stage {
      case .sent, .catchingUp, .woken, .running: call.times.deadline = min(call.times.deadline, now + delay)
      case .queued, .ready, .paused, .ended: call.times.deadline = now
      }
    }
  }
}
