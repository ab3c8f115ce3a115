/// Runs asynchronous code on the thread that waits for its result. The shared threads of Swift's tasks may all be blocked by the very call
/// that needs the result, such as `Node.start`.
package final class WaitingExecutor: TaskExecutor {
  private let jobs: Mailbox<UnownedJob> = Mailbox()

  package func enqueue(_ job: consuming ExecutorJob) { jobs.post(UnownedJob(job)) }

  package static func wait<Value: Sendable>(for body: @escaping @Sendable () async -> Value) -> Value {
    let executor: WaitingExecutor = WaitingExecutor()
    let outcome: Outcome<Value> = Outcome()
    Task.detached(executorPreference: executor) { outcome.set(await body()) }
    while true {
      for job in executor.jobs.wait(milliseconds: 100) { job.runSynchronously(on: executor.asUnownedTaskExecutor()) }
      if let value = outcome.poll { return value }
    }
  }
}
