internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Runs the queue of a `Node`. The main loop sends the entries, so those that arrive while it is busy share a batch.
final class NodeCommitDriver: CommitDriver {
  /// When the node stops, calls that are under way get this long for their answer, which may take a failover.
  private static let closingMilliseconds: Int64 = 4000

  /// After this many closures on the leader, their log leaves at once, so that the node works while further ones run.
  private static let closuresMax: Int = 16

  let state: CommitState = CommitState(
    name: (0..<2).map { _ in String(UInt64.random(in: 0 ... .max), radix: 36) }.joined())
  let coder: any ValueCoder
  let gatherer: TaskGatherer
  private let host: NodeHost
  private let alarm: DeadlineAlarm
  private let isScheduled: Atomic<Bool> = Atomic(false)
  private let isGathering: Atomic<Bool> = Atomic(false)
  /// The closures that have run on this leader since the main loop's last turn.
  private let closureCount: Atomic<Int> = Atomic(0)
  /// The last task has not got the node's lock.
  private let isLockBusy: Atomic<Bool> = Atomic(false)
  private let watchesLog: Atomic<Bool> = Atomic(false)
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
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> GiveUp {
    let request: LinkRequest = host.forward(commands, to: address, withinMilliseconds: limit, completion)
    return { [host] in host.giveUp(request, $0) }
  }

  func close() {
    // In one step, so that no entry leaves without the time for its answer.
    let giveUps: [@Sendable () -> Void] = update { queue in
      queue.close(after: Self.closingMilliseconds)
      return queue.expire()
    }
    for giveUp in giveUps { giveUp() }
    expire()
  }

  /// Follows `close`, while the node still has its connections. Blocks until the calls that are under way have their
  /// answers, or their time is over.
  func drain() {
    for _ in 0..<Self.closingMilliseconds {
      guard withQueue({ $0.awaitsAnswers }) else { return }
      HostThread.sleep(microseconds: 1000)
    }
  }

  /// The node has stopped, so no answer can arrive any more.
  func abandon() {
    update { queue in
      queue.close(after: 0)
      queue.loseFlights("this node has stopped")
    }
    expire()
  }

  // MARK: tasks

  /// How the ready entries leave after a task has made its request.
  private enum Sending {
    case nothing
    /// On the task's thread. A single node shares nothing between writes but its file, so the main loop would only add
    /// latency.
    case inline
    /// On the main loop, together with the entries of the tasks that are ready to run.
    case gathered
    /// On the main loop, without waiting for other tasks.
    case now
    /// With the closures that wait for the node's lock. While there are any, the main loop runs the queue each
    /// millisecond.
    case later
  }

  /// See `NodeHost.reserveLock`. While the lock is held for long, only the first task spins in vain.
  func reserveLock() -> Bool {
    let wasBusy: Bool = isLockBusy.load(ordering: .relaxed)
    let isReserved: Bool = host.reserveLock(spins: !wasBusy)
    if wasBusy == isReserved { isLockBusy.store(!isReserved, ordering: .relaxed) }
    return isReserved
  }

  /// Returns when the call is running again, or is woken and its task should move.
  ///
  /// - Parameter request: nil after that move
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

  /// Returns whether the task can go on at once.
  private func send(_ request: CommitRequest, of call: CommitCall) -> Bool {
    var resumptions: [UnsafeContinuation<Void, Never>] = []
    var reviewTime: Int64 = .max
    let (isRunning, sending): (Bool, Sending) = withQueue { queue in
      let hasLockWaiters: Bool = queue.hasLockWaiters
      queue.submit(request, of: call)
      swap(&resumptions, &queue.resumptions)
      reviewTime = queue.turns.timerTime
      if case .commit = request, queue.leader.hasQuorum {
        let isFull: Bool = closureCount.wrappingAdd(1, ordering: .relaxed).newValue >= Self.closuresMax
        return (call.isRunning, isFull || queue.calls.count == 1 ? .now : hasLockWaiters ? .later : .gathered)
      }
      let hasWork: Bool = !queue.ready.isEmpty || !call.isRunning && !call.isSent
      guard hasWork else { return (call.isRunning, .nothing) }
      if queue.leader.isHere, !queue.leader.hasQuorum { return (call.isRunning, .inline) }
      return (call.isRunning, (queue.calls.count > 1 || gatherer.isGathering) && !queue.hasFullBatch ? .gathered : .now)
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

  /// A task stays on an executor that it has chosen.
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
    // Such a write may wait for its result, which need not take until the next regular sync.
    if call.options.durability == .disk { host.requestSync() }
  }

  private func suspend(_ call: CommitCall, _ continuation: UnsafeContinuation<Void, Never>) {
    let deadline: Int64? = state.locked {
      guard !call.isRunning else { return nil }
      call.task.continuation = continuation
      return call.times.deadline
    }
    if let deadline { alarm.set(for: deadline, expire) } else { continuation.resume() }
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

  // MARK: the node

  func wake() {
    guard !isScheduled.exchange(true, ordering: .sequentiallyConsistent) else { return }
    host.onMainLoop { [self] in
      isScheduled.store(false, ordering: .sequentiallyConsistent)
      // Finished calls do not wait for the sync of the next batch.
      var hasLogged: Bool = false
      host.effects.postponed {
        hasLogged = pump(isOnMainLoop: true, expectsMore: isGathering.load(ordering: .sequentiallyConsistent))
      }
      if hasLogged { host.logAdvanced() }
    }
  }

  /// Returns whether the append-only file lacks a part of the log.
  @discardableResult
  private func pump(isOnMainLoop: Bool, expectsMore: Bool = false) -> Bool {
    closureCount.store(0, ordering: .relaxed)
    let time: Int64 = host.clock.wallMilliseconds()
    let core: NodeCore = host.enterCore()
    // A closed queue still asks for the receipts of lost answers.
    let obstacle: String? = host.isServing || withQueue({ $0.isClosed }) ? nil : "this node is not running yet"
    let done: [CommitCall] = CommitPump(self, core, time: time).run(
      unless: obstacle, allowsScripts: isOnMainLoop, expectsMore: expectsMore)
    // A quorum has stored the writes. Otherwise they must reach the kernel, so that they survive a crash of the
    // process.
    let offset: Int64 = core.offersQuorum || done.isEmpty ? .min : core.answeredOffset
    let (awaitsLog, next): (Bool, Int64?) = withQueue {
      ($0.awaitsLog, expectsMore ? nil : $0.ready.isEmpty ? $0.nextTime : $0.now)
    }
    if awaitsLog { watchLog(of: core) }
    let hasLogged: Bool = core.hasAOFBytes
    host.exitCore()
    if isOnMainLoop || !host.owesLog(upTo: offset) {
      release(done, after: offset)
    } else {
      host.onMainLoop { self.release(done, after: offset) }
    }
    if !isOnMainLoop, done.isEmpty { host.logAdvanced() }
    if let next { wake(at: next) }
    return hasLogged
  }

  private func release(_ calls: [CommitCall], after offset: Int64) {
    host.writeLog(upTo: offset)
    update { $0.release(calls) }
  }

  private func watchLog(of core: NodeCore) {
    guard !watchesLog.exchange(true, ordering: .relaxed) else { return }
    core.program.positions.awaitMovement { [self] in
      watchesLog.store(false, ordering: .relaxed)
      wake()
    }
  }

  /// The run that an earlier timer causes sets the next one.
  func review(at time: Int64) { if time < timerTime.load(ordering: .sequentiallyConsistent) { wake(at: time) } }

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
