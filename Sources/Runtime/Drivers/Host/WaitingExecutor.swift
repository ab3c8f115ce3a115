internal import Synchronization

/// Runs asynchronous code on the thread that waits for its result. The shared threads of Swift's tasks may all be
/// blocked by the very call that needs the result, such as `Node.start`.
package final class WaitingExecutor: TaskExecutor {
  private let jobs: Mailbox<UnownedJob> = Mailbox()
  private let isWaiting: Mutex<Bool> = Mutex(true)

  package func enqueue(_ job: consuming ExecutorJob) {
    let job: UnownedJob = UnownedJob(job)
    let isPosted: Bool = isWaiting.withLock {
      if $0 { jobs.post(job) }
      return $0
    }
    // What is left of a task that was given up.
    if !isPosted { Task.detached { job.runSynchronously(on: self.asUnownedTaskExecutor()) } }
  }

  /// Returns nil, and cancels the task, if it takes longer than that.
  package static func wait<Value: Sendable>(milliseconds: Int64, for body: @escaping @Sendable () async -> Value)
    -> Value?
  {
    let executor: WaitingExecutor = WaitingExecutor()
    let outcome: Outcome<Value> = Outcome()
    let deadline: Int64 = FileClock.monotonicMilliseconds + milliseconds
    let task: Task<Void, Never> = Task.detached(executorPreference: executor) { outcome.set(await body()) }
    while outcome.poll == nil, FileClock.monotonicMilliseconds < deadline {
      for job in executor.jobs.wait(milliseconds: 100) { job.runSynchronously(on: executor.asUnownedTaskExecutor()) }
    }
    let value: Value? = outcome.poll
    if value == nil { task.cancel() }
    executor.isWaiting.withLock { $0 = false }
    for job in executor.jobs.take() { job.runSynchronously(on: executor.asUnownedTaskExecutor()) }
    return value
  }
}
