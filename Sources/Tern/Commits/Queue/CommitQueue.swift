internal import TernEngine
internal import TernNode
internal import TernQuorum

/// All awaited writes of one instance: a state machine without I/O. Times are steady milliseconds.
///
/// ```
///            ┌─ inLine ◀─┐                        conflict
///            ▼           ├───────────────────────────────────────┐
/// begin ─▶ running ─▶ ready ─▶ sent ─▶ catchingUp ─▶ running ─▶ end
///                        ▲       │ ▲ lost: an inquiry reads the receipt
///                     paused ◀───┴─┘
/// ```
///
/// A call's task builds an entry while it is running. Ready entries leave together as a `Flight`. The deadline and
/// cancellation end every stage. Before each further attempt, a call is `woken` until its task calls `start`. No other
/// call waits long for that. Lists may still hold calls that have ended, so each use checks the stage.
package struct CommitQueue {
  /// Between attempts that found no leader. One that hands over is replaced within a few milliseconds; a failover takes
  /// seconds.
  private static let pauses: [Int64] = [2, 5, 10, 20, 50, 100]
  /// A cancelled call waits this long for an answer, which usually tells more than "unknown".
  private static let cancellationDelay: Int64 = 10
  /// After the deadline, the link has this long to report whether the request has left.
  private static let giveUpDelay: Int64 = 250
  /// Calls whose deadlines are close together share one pass of `expire`, which visits all calls.
  private static let expiryInterval: Int64 = 10

  var leader: LeaderView = LeaderView()
  private(set) var calls: CallTable = CallTable()
  var lines: [Bytes: ContendedKeyQueue] = [:]
  var ready: [CommitCall] = []
  var turns: HeldReservations = HeldReservations()
  private(set) var paused: [CommitCall] = []
  private var awaitingLock: LockWaiters = LockWaiters()
  var catchingUp: [CommitCall] = []
  var flights: [Flight] = []
  var receipts: ReceiptPool
  /// The duration of the last flight that got verdicts or a temporary refusal.
  var roundTrip: Int64 = 0
  /// No call has an earlier deadline.
  private var earliestDeadline: Int64 = .max
  private(set) var isClosed: Bool = false
  /// The driver takes and resumes them.
  var resumptions: [UnsafeContinuation<Void, Never>] = []
  /// The time of the present event.
  var now: Int64 = 0

  /// - Parameter name: no other process may have it, now or later
  init(name: String) { receipts = ReceiptPool(name: name) }

  var sender: Int { receipts.sender }
  package var isIdle: Bool { calls.count == 0 && turns.isEmpty }
  var awaitsAnswers: Bool { !turns.isEmpty || !catchingUp.isEmpty || flights.contains { !$0.waitingCalls.isEmpty } }
  var awaitsLog: Bool { !catchingUp.isEmpty || !paused.isEmpty || flights.contains(where: \.awaitsReceipt) }
  /// The ready entries should leave at once, so that the node works while further tasks build theirs. If all calls left
  /// together, the tasks and the node would only take turns.
  var hasFullBatch: Bool { turns.isAwaited || ready.count >= min(64, max(16, calls.count / 2)) }
  var hasLockWaiters: Bool { !awaitingLock.isEmpty }
  /// A task has something to do.
  package var hasRunningCalls: Bool { calls.all.contains { $0.isRunning } }

  // MARK: events of a call's task

  /// `end` must follow.
  mutating func begin(_ options: CommitOptions) -> CommitCall {
    let call: CommitCall = calls.add { [leader, now] in CommitCall(number: $0, options, leader, now: now) }
    earliestDeadline = min(earliestDeadline, call.times.deadline)
    return call
  }

  /// The task has a thread. Returns whether its call is running; otherwise the task waits again.
  package mutating func start(_ call: CommitCall) -> Bool {
    while call.isWoken {
      call.task.arrive(wokenAt: call.times.resumed, now: now)
      call.stage = .running
      call.times.resumed = now
      call.leader = leader
      enterLine(call)
    }
    return call.isRunning
  }

  mutating func end(_ call: CommitCall) {
    invariant(!call.hasEnded, "a call ends once")
    call.stage = .ended
    // It may refer to the node.
    call.entry = nil
    calls.remove(call)
    leaveLine(call)
    invariant(calls.count > 0 || lines.isEmpty, "no line outlives its calls")
    if !call.outcome.isFinal { passLock() }
  }

  mutating func submit(_ request: CommitRequest, of call: CommitCall) {
    if case .commit = request { return passLock() }
    invariant(call.isRunning, "a call has one request at a time")
    guard !isClosed else { return fail(call, Node.notRunning) }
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
      } else if entry.asksForIDs || !passLine(from: call) {
        ready.append(call)
      }
      if !entry.asksForIDs { passLock() }
    case .line(let key):
      call.line = key
      // A closure that has run only asks for a place if it could not follow its predecessors.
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
    guard !call.isCancelled, call.options.cancellation != .isIgnored else { return }
    call.isCancelled = true
    switch call.stage {
    case .woken, .running, .ended: break
    case .inLine, .ready, .paused: fail(call, call.failure)
    case .sent, .catchingUp:
      guard call.options.cancellation == .endsCall else { return }
      call.times.deadline = min(call.times.deadline, now + Self.cancellationDelay)
      earliestDeadline = min(earliestDeadline, call.times.deadline)
    }
  }

  // MARK: moving a call

  /// Lets its task go on, when it is its turn.
  mutating func resume(_ call: CommitCall) {
    if call.outcome.isFinal { leaveLine(call) } else if joinLine(call) { return }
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

  mutating func fail(_ call: CommitCall, _ error: any Error) {
    if !isClosed { turns.noteFailure(of: call, now: now) }
    call.outcome = .failed(error)
    resume(call)
  }

  private mutating func giveUp(_ call: CommitCall) {
    invariant(!call.outcome.isFinal, "a call that has its result is not reported as unapplied")
    if case .doubt = call.obstacle {
      fail(call, call.failure)
    } else {
      fail(call, isClosed ? Node.notRunning : call.failure)
    }
  }

  /// Ends the call unless it has the time for another attempt. One that the deadline cuts off would have an unknown
  /// outcome.
  mutating func mayRetry(_ call: CommitCall, after delay: Int64) -> Bool {
    let margin: Int64 = min(3 * roundTrip, (call.times.deadline - call.times.began) / 4)
    if !call.isCancelled, !isClosed, now + delay + margin < call.times.deadline { return true }
    giveUp(call)
    return false
  }

  mutating func retry(_ call: CommitCall, after reason: String) {
    call.note(.unavailable(reason))
    call.counts.pauses += 1
    pause(call, for: Self.pauses[min(call.counts.pauses, Self.pauses.count) - 1])
  }

  /// Afterwards its entry is sent again. Without one, its task goes on.
  mutating func pause(_ call: CommitCall, for delay: Int64, orBeyond offset: Int64 = .max) {
    guard mayRetry(call, after: delay) else { return }
    call.stage = .paused(until: now + delay, offset: offset)
    paused.append(call)
  }

  // MARK: events of the node

  /// The node's lock was free a moment ago.
  private mutating func passLock() { if let call: CommitCall = awaitingLock.takeNext() { resume(call) } }

  mutating func endPauses(logEnd: Int64) {
    for _ in 0..<awaitingLock.wakeupCount(at: now) { passLock() }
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

  /// When a pause ends, or an inquiry or a review is due.
  var nextTime: Int64? {
    guard awaitingLock.isEmpty else { return now + 1 }
    var next: Int64? = flights.lazy.compactMap(\.inquiryTime).min()
    for call in paused { if case .paused(let time, _) = call.stage { next = min(next ?? time, time) } }
    return turns.timerTime < next ?? .max ? turns.timerTime : next
  }

  /// The calls whose data this instance has. Pass them to `release` when the log has reached the kernel.
  mutating func takeCaughtUp(_ includes: (HistoryPosition) -> Bool) -> [CommitCall] {
    var done: [CommitCall] = []
    var last: (position: HistoryPosition, isIncluded: Bool)?
    catchingUp.removeAll { call in
      guard case .catchingUp = call.stage else { return true }
      if let position: HistoryPosition = call.position, !TransactionPlants.has(.returnsEarly) {
        if last?.position != position { last = (position, includes(position)) }
        guard last?.isIncluded == true else { return false }
      }
      done.append(call)
      return true
    }
    return done
  }

  package mutating func release(_ calls: [CommitCall]) {
    for call in calls { if case .catchingUp = call.stage { resume(call) } }
  }

  /// When to call `expire` again.
  var nextExpiry: Int64? { calls.count == 0 ? nil : max(earliestDeadline, now + Self.expiryInterval) }

  /// Ends the calls whose deadline has passed. The driver calls the results, which end requests that are under way.
  package mutating func expire() -> [@Sendable () -> Void] {
    guard now >= earliestDeadline else { return [] }
    invariant(
      isClosed || calls.all.allSatisfy { $0.times.deadline >= earliestDeadline }, "no deadline precedes the timer")
    var giveUps: [@Sendable () -> Void] = []
    for flight in flights {
      for call in flight.waitingCalls where now >= call.times.deadline {
        let reason: String =
          isClosed
          ? "this node stops" : call.isCancelled ? "the task was cancelled" : "the leader did not answer in time"
        if let endRequest = flight.giveUp, flight.doubt == nil {
          giveUps.append { endRequest(reason) }
          if now < call.times.deadline + Self.giveUpDelay { continue }
        }
        call.note(flight.hasEffects ? .doubt(flight.doubt ?? reason) : .unavailable(reason))
        giveUp(call)
      }
    }
    // The last first, so that none of them gets the turn of another.
    for call in calls.all.filter({ now >= $0.times.deadline }).sorted(by: { $0.times.began > $1.times.began }) {
      expire(call)
    }
    earliestDeadline = calls.all.lazy.map(\.times.deadline).min() ?? .max
    return giveUps
  }

  private mutating func expire(_ call: CommitCall) {
    switch call.stage {
    case .woken, .running, .sent, .ended: break
    case .catchingUp where call.outcome.isFinal:
      if case .failed = call.outcome { return resume(call) }
      if call.options.cancellation == .endsUnsentCall { return resume(call) }
      fail(
        call,
        TernError(
          .outcomeUnknown,
          "UNCERTAIN the leader has run the call, but this instance has not received its effects in time"))
    case .inLine, .ready, .paused, .catchingUp: giveUp(call)
    }
  }

  /// The node stops. Calls that are under way get `delay` for their answer, and `expire` ends all others.
  package mutating func close(after delay: Int64) {
    isClosed = true
    earliestDeadline = now
    for call in calls.all {
      switch call.stage {
      case .sent, .catchingUp, .woken, .running: call.times.deadline = min(call.times.deadline, now + delay)
      case .inLine, .ready, .paused, .ended: call.times.deadline = now
      }
    }
  }
}
