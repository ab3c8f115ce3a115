internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Runs the `CommitQueue` of a real `Node`: it suspends and resumes the tasks of calls, sets timers, and schedules the
/// `CommitPump`. Entries are normally sent by the node's main loop, so all entries that become ready while that loop is
/// busy share a batch.
///
/// Any thread may call the driver. Its own state is atomic, and the lock of `CommitState` guards the queue.
final class NodeCommitDriver: CommitDriver {
  /// How many milliseconds a stopping node waits for the answers to calls in flight. It allows for a failover, which
  /// may be needed to get an answer.
  private static let closingMilliseconds: Int64 = 4000

  /// Once this many closures have run on the leader, their log is sent to the followers without waiting for more
  /// closures. Replication then overlaps with the closures that run next.
  private static let closuresMax: Int = 16

  let state: CommitState = CommitState(
    name: (0..<2).map { _ in String(UInt64.random(in: 0 ... .max), radix: 36) }.joined())
  let coder: any ValueCoder
  let gatherer: TaskGatherer
  private let host: NodeHost
  private let alarm: DeadlineAlarm
  private let isScheduled: Atomic<Bool> = Atomic(false)
  private let isGathering: Atomic<Bool> = Atomic(false)
  /// The number of closures that have run on this leader since the pump last ran.
  private let closureCount: Atomic<Int> = Atomic(0)
  /// Whether the most recent attempt by a task to reserve the node's lock has failed.
  private let isLockBusy: Atomic<Bool> = Atomic(false)
  private let isObservingLog: Atomic<Bool> = Atomic(false)
  /// The steady time, in milliseconds, at which the pump's timer fires next, or `.max` if no timer is set.
  private let timerTime: Atomic<Int64> = Atomic(.max)

  init(_ host: NodeHost, coder: any ValueCoder) {
    self.host = host
    self.coder = coder
    gatherer = TaskGatherer(host)
    alarm = DeadlineAlarm(host.clock)
  }

  var now: Int64 { host.clock.monotonicNanoseconds() / 1_000_000 }
  var firstDialect: Dialect { .batches }
  func interceptAcknowledgement() -> String? { nil }
  func soon(_ body: @escaping @Sendable (NodeCore) -> Void) { host.soon(body) }

  func forward(
    _ commands: ForwardedCommands, to address: ServerAddress, withinMilliseconds limit: Int64,
    completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> GiveUp {
    let request: LinkRequest = host.forward(commands, to: address, withinMilliseconds: limit, completion)
    return { [host] in host.giveUp(request, $0) }
  }

  func close() {
    // Closing and expiring share one hold of the queue's lock. Otherwise a ready entry could be sent in between, with
    // no time left to wait for its answer.
    let giveUps: [@Sendable () -> Void] = update { queue in
      queue.close(after: Self.closingMilliseconds)
      return queue.expire()
    }
    for giveUp in giveUps { giveUp() }
    expire()
  }

  /// Blocks until the calls in flight have their answers, or `closingMilliseconds` have passed. Call this after
  /// `close`, while the node's connections are still open.
  func drain() {
    for _ in 0..<Self.closingMilliseconds {
      guard withQueue({ $0.awaitsAnswers }) else { return }
      HostThread.sleep(microseconds: 1000)
    }
  }

  /// Ends all remaining calls. Call this after the node has stopped, when no answer can arrive any more.
  func abandon() {
    update { queue in
      queue.close(after: 0)
      queue.loseFlights("this node has stopped")
    }
    expire()
  }

  // MARK: suspending and resuming tasks

  /// When and on which thread the ready entries are sent after a task has submitted a request.
  private enum Sending {
    case nothing
    /// The task runs the pump on its own thread. This is for a leader without a quorum, where batching saves nothing
    /// but file writes, so going through the main loop would only add latency.
    case inline
    /// The main loop sends the entries after the other runnable tasks have had a chance to add their own entries.
    case gathered
    /// The main loop sends the entries as soon as possible, without waiting for other tasks.
    case now
    /// The closure's writes are sent later, together with those of the closures that are waiting for the node's lock.
    /// No wake-up is needed, because the main loop runs the queue every millisecond while calls wait for that lock.
    case later
  }

  /// Tries to reserve the node's lock without blocking (see `NodeHost.reserveLock`), and returns whether it succeeded.
  /// After a failure, later tasks do not spin, so only the first task wastes time on a lock that is held for long.
  func reserveLock() -> Bool {
    let wasBusy: Bool = isLockBusy.load(ordering: .relaxed)
    let isReserved: Bool = host.reserveLock(spins: !wasBusy)
    if wasBusy == isReserved { isLockBusy.store(!isReserved, ordering: .relaxed) }
    return isReserved
  }

  /// Submits a request, and suspends until the call is running again. It returns earlier, with the call still `woken`,
  /// if the task has waited so long for threads that it should move to Tern's own threads (see `CallTask`).
  ///
  /// Pass nil as the request to continue waiting after such a move.
  nonisolated(nonsending) func perform(_ request: CommitRequest?, of call: CommitCall) async {
    var isRunning: Bool = request.map { send($0, of: call) } ?? true
    repeat {
      if !isRunning {
        await withTaskCancellationHandler {
          await withUnsafeContinuation { suspend(call, $0) }
        } onCancel: {
          cancel(call)
        }
      }
      isRunning = false
    } while call.isWoken && !update({ Self.shouldMove(call, now: $0.now) || $0.start(call) })
  }

  /// Submits the request to the queue, and arranges for the ready entries to be sent. Returns true if the task can
  /// continue without suspending.
  private func send(_ request: CommitRequest, of call: CommitCall) -> Bool {
    var resumptions: [UnsafeContinuation<Void, Never>] = []
    var reviewTime: Int64 = .max
    let (isRunning, sending): (Bool, Sending) = withQueue { queue in
      let hasLockWaiters: Bool = queue.hasLockWaiters
      queue.submit(request, of: call)
      swap(&resumptions, &queue.resumptions)
      reviewTime = queue.reservations.timerTime
      if case .commit = request, queue.leader.hasQuorum {
        let isFull: Bool = closureCount.wrappingAdd(1, ordering: .relaxed).newValue >= Self.closuresMax
        if isFull || queue.calls.count == 1 { return (call.isRunning, .now) }
        return (call.isRunning, hasLockWaiters ? .later : .gathered)
      }
      let hasWork: Bool = !queue.ready.isEmpty || (!call.isRunning && !call.isSent)
      guard hasWork else { return (call.isRunning, .nothing) }
      if queue.leader.isHere, !queue.leader.hasQuorum { return (call.isRunning, .inline) }
      let expectsMore: Bool = queue.calls.count > 1 || gatherer.isGathering
      return (call.isRunning, expectsMore && !queue.hasFullBatch ? .gathered : .now)
    }
    for next in resumptions { next.resume() }
    review(at: reviewTime)
    switch sending {
    case .inline where host.reserveLock():
      pump(isOnMainLoop: false)
      return state.locked { call.isRunning }
    case .inline, .now: wake()
    case .gathered:
      gatherer.noteCaller()
      gather()
    case .later: break
    case .nothing: if !isRunning { host.logAdvanced() }
    }
    return isRunning
  }

  /// Returns whether the current task should move to Tern's own threads. A task that already prefers a particular
  /// executor is never moved.
  private static func shouldMove(_ call: CommitCall, now: Int64) -> Bool {
    call.task.shouldMove(wokenAt: call.times.resumed, now: now)
      && withUnsafeCurrentTask { $0?.unownedTaskExecutor == nil }
  }

  private func cancel(_ call: CommitCall) {
    let deadline: Int64 = update { queue in
      queue.cancel(call)
      return call.times.deadline
    }
    alarm.set(for: deadline, expire)
    // A cancelled write with disk durability may still wait for its result. Syncing now lets it finish without waiting
    // for the next periodic sync.
    if call.options.durability == .disk { host.requestSync() }
  }

  private func suspend(_ call: CommitCall, _ continuation: UnsafeContinuation<Void, Never>) {
    let deadline: Int64? = state.locked {
      guard !call.isRunning else { return nil }
      call.task.continuation = continuation
      return call.times.deadline
    }
    if let deadline {
      alarm.set(for: deadline, expire)
    } else {
      continuation.resume()
    }
  }

  @Sendable private func expire() {
    for giveUp in update({ $0.expire() }) { giveUp() }
    if let next: Int64 = withQueue({ $0.nextExpiry }) { alarm.set(for: next, expire) }
  }

  func proceed(resuming resumptions: [UnsafeContinuation<Void, Never>], hasEntries: Bool) {
    if resumptions.count > 1 {
      gatherer.resumeTasks { for next in resumptions { next.resume() } }
    } else {
      resumptions.first?.resume()
    }
    if hasEntries { wake() }
  }

  private func gather() {
    guard !isGathering.exchange(true, ordering: .sequentiallyConsistent) else { return }
    gatherer.gather { [self] in
      isGathering.store(false, ordering: .sequentiallyConsistent)
      pump(isOnMainLoop: true)
    }
  }

  // MARK: running the pump

  func wake() {
    guard !isScheduled.exchange(true, ordering: .sequentiallyConsistent) else { return }
    host.onMainLoop { [self] in
      isScheduled.store(false, ordering: .sequentiallyConsistent)
      // The node's effects are postponed until the pump has released the finished calls. Otherwise those calls would
      // have to wait while the next batch is synced to disk.
      var hasLogged: Bool = false
      host.effects.postponed {
        hasLogged = pump(isOnMainLoop: true, expectsMore: isGathering.load(ordering: .sequentiallyConsistent))
      }
      if hasLogged { host.logAdvanced() }
    }
  }

  /// Runs the `CommitPump` once under the node's lock, and resumes the calls that can continue. Returns whether part of
  /// the log still has to be written to the append-only file.
  @discardableResult
  private func pump(isOnMainLoop: Bool, expectsMore: Bool = false) -> Bool {
    closureCount.store(0, ordering: .relaxed)
    let time: Int64 = host.clock.wallMilliseconds()
    let core: NodeCore = host.enterCore()
    // A stopping node no longer serves, but its closed queue must still be able to ask the leader for the outcome of
    // batches whose answers were lost.
    let maySend: Bool = host.isServing || withQueue { $0.isClosed }
    let done: [CommitCall] = CommitPump(self, core: core, time: time).run(
      unless: maySend ? nil : "this node is not running yet", allowsScripts: isOnMainLoop, expectsMore: expectsMore)
    // With a quorum, the finished writes are already stored. Without a quorum, the log must be handed to the kernel up
    // to this offset before the calls return, so that their writes survive a crash of the process.
    let offset: Int64 = core.offersQuorum || done.isEmpty ? .min : core.answeredOffset
    let (awaitsLog, nextRun): (Bool, Int64?) = withQueue { queue in
      if expectsMore { return (queue.awaitsLog, nil) }
      return (queue.awaitsLog, queue.ready.isEmpty ? queue.nextTime : queue.now)
    }
    if awaitsLog { observeLog(of: core) }
    let hasLogged: Bool = core.hasAOFBytes
    host.exitCore()
    if isOnMainLoop || !host.owesLog(upTo: offset) {
      release(done, after: offset)
    } else {
      host.onMainLoop { self.release(done, after: offset) }
    }
    if !isOnMainLoop, done.isEmpty { host.logAdvanced() }
    if let nextRun { wake(at: nextRun) }
    return hasLogged
  }

  private func release(_ calls: [CommitCall], after offset: Int64) {
    host.writeLog(upTo: offset)
    update { $0.release(calls) }
  }

  private func observeLog(of core: NodeCore) {
    guard !isObservingLog.exchange(true, ordering: .relaxed) else { return }
    core.program.positions.awaitMovement { [self] in
      isObservingLog.store(false, ordering: .relaxed)
      wake()
    }
  }

  /// Makes sure that the pump runs by `time`. If an earlier timer is already set, nothing needs to be done, because the
  /// pump sets the next timer each time it runs.
  func review(at time: Int64) {
    if time < timerTime.load(ordering: .sequentiallyConsistent) { wake(at: time) }
  }

  private func wake(at time: Int64) {
    let delay: Int64 = time - now
    guard delay > 0 else { return wake() }
    guard timerTime.min(time, ordering: .sequentiallyConsistent).oldValue > time else { return }
    host.onMainLoop(inMilliseconds: delay) { [self] in
      _ = timerTime.compareExchange(expected: time, desired: .max, ordering: .sequentiallyConsistent)
      wake()
    }
  }
}
