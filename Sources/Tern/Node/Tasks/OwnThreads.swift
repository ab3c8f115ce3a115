internal import Synchronization
internal import TernDrivers

/// Runs the work that other instances depend on. The program may occupy every thread of Swift's pool for any time.
///
/// Child tasks stay on these threads, while `Task { }` starts in the pool. `Task.sleep` and `Task.yield` pass through
/// the pool: use `TaskClock.sleep` and `yield`.
///
/// While work is waiting, one more thread is always on its way to it. So work that blocks, as in the program's logger,
/// delays no other.
package final class OwnThreads: TaskExecutor {
  package typealias Work = @Sendable () -> Void

  private struct State {
    /// The front of the queue, reversed.
    var oldest: [Work] = []
    var newest: [Work] = []
    /// The signal of each sleeping thread.
    var idle: [FlagLock] = []
    var threadCount: Int = 0
    /// A thread was woken or started, and has not looked for work yet.
    var isWaking: Bool = false
  }

  package static let shared: OwnThreads = OwnThreads()
  /// For the further attempts of writes whose tasks are late. They run closures of the program, which must not use up
  /// `shared`.
  static let lateCalls: OwnThreads = OwnThreads()
  /// For the closures of observers. In the pool, they would run before the task whose write has woken them.
  static let observers: OwnThreads = OwnThreads(threadsMax: max(2, ProcessorCount.current()))

  private let state: Mutex<State> = Mutex(State())
  private let threadsMax: Int

  init(threadsMax: Int = 16) { self.threadsMax = threadsMax }

  /// Whether the calling task runs on these threads.
  package static var isCurrent: Bool {
    withUnsafeCurrentTask { $0?.unownedTaskExecutor == shared.asUnownedTaskExecutor() }
  }

  /// The task inherits the caller's priority and task-local values.
  @discardableResult
  package static func start<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) -> Task<Value, Never> {
    Task(executorPreference: shared) { await body() }
  }

  /// Cancels a task of the program. Its cancellation handlers run on the thread that cancels and may block, so they get
  /// a new one.
  package static func cancel<Value, Failure>(_ task: Task<Value, Failure>) {
    if !task.isCancelled { callProgram { task.cancel() } }
  }

  /// Runs `work` on a thread that nothing else needs.
  package static func callProgram(_ work: @escaping Work) {
    if !BackgroundThread.run(work) { shared.run(work) }
  }

  /// Lets waiting work go first.
  package nonisolated(nonsending) static func yield() async {
    guard isCurrent else { return await Task.yield() }
    await withUnsafeContinuation { (continuation: UnsafeContinuation<Void, Never>) in
      shared.run { continuation.resume() }
    }
  }

  package func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    run { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }

  package func run(_ work: @escaping Work) {
    state.withLock { $0.newest.append(work) }
    wakeThread()
  }

  private func wakeThread() {
    let (isNeeded, sleeper): (Bool, FlagLock?) = state.withLock { state in
      let hasWork: Bool = !state.oldest.isEmpty || !state.newest.isEmpty
      guard hasWork, !state.isWaking, !state.idle.isEmpty || state.threadCount < threadsMax else { return (false, nil) }
      state.isWaking = true
      if state.idle.isEmpty { state.threadCount += 1 }
      return (true, state.idle.popLast())
    }
    if let sleeper {
      sleeper.lock()
      sleeper.unlock(setting: true)
    } else if isNeeded, !BackgroundThread.run({ self.serve() }) {
      state.withLock { state in
        state.threadCount -= 1
        state.isWaking = false
      }
      // The system has no more threads, so only the pool is left.
      Task.detached { while let work: Work = self.next(orSleepOn: nil) { work() } }
    }
  }

  private func serve() {
    let signal = FlagLock()
    while true {
      state.withLock { $0.isWaking = false }
      while let work: Work = next(orSleepOn: signal) {
        wakeThread()
        work()
      }
      signal.lockWhenSet()
      signal.unlock(setting: false)
    }
  }

  private func next(orSleepOn signal: FlagLock?) -> Work? {
    state.withLock { state in
      if state.oldest.isEmpty {
        swap(&state.oldest, &state.newest)
        state.oldest.reverse()
      }
      if state.oldest.isEmpty, let signal { state.idle.append(signal) }
      return state.oldest.popLast()
    }
  }
}
