import Dispatch
import Synchronization

/// Runs a task on the calling thread, since instructions are counted there.
final class CallingThread: TaskExecutor {
  private let jobs: Mutex<[UnownedJob]> = Mutex([])
  private let arrivals: DispatchSemaphore = DispatchSemaphore(value: 0)
  private let result: Mutex<Int?> = Mutex(nil)

  static func run(_ body: @escaping @Sendable () async throws -> Int) -> Int {
    let executor = CallingThread()
    Task.detached(executorPreference: executor) {
      do {
        let value: Int = try await body()
        executor.result.withLock { $0 = value }
      } catch {
        fail("\(error)")
      }
    }
    while true {
      executor.arrivals.wait()
      executor.jobs.withLock { $0.removeFirst() }.runSynchronously(on: executor.asUnownedTaskExecutor())
      if let value: Int = executor.result.withLock({ $0 }) { return value }
    }
  }

  func enqueue(_ job: UnownedJob) {
    jobs.withLock { $0.append(job) }
    arrivals.signal()
  }
}
