/// A few threads for work that blocks. Each is started when there is work that the others cannot take.
final class ThreadPool: @unchecked Sendable {
  /// Called with false, on any thread, if the pool has ended before the work began.
  typealias Work = @Sendable (_ isActive: Bool) -> Void

  private let threadsMax: Int
  /// The flag is set while there is work, and after the end.
  private let lock = FlagLock()
  // Guarded by the lock.
  private var waiting: [Work] = []
  private var threads: [BackgroundThread] = []
  private var busyCount = 0
  private var isOver = false

  init(threadsMax: Int) { self.threadsMax = threadsMax }

  func submit(_ work: @escaping Work) {
    lock.lock()
    guard !isOver else {
      lock.unlock()
      return work(false)
    }
    waiting.append(work)
    // If the system has no more threads, the work waits for one of the pool's or for the next call.
    if threads.count < threadsMax, threads.count - busyCount < waiting.count,
      let thread = BackgroundThread({ self.run() })
    {
      threads.append(thread)
    }
    lock.unlock(setting: true)
  }

  private func run() {
    while true {
      lock.lockWhenSet()
      guard !waiting.isEmpty else { return lock.unlock() }
      let work = waiting.removeFirst()
      busyCount += 1
      lock.unlock(setting: !waiting.isEmpty || isOver)
      work(true)
      lock.lock()
      busyCount -= 1
      lock.unlock()
    }
  }

  /// Cancels work that has not begun, and returns when the rest is done. Call this once, and not on one of the pool's
  /// threads.
  func end() {
    lock.lock()
    isOver = true
    let cancelled = waiting
    waiting = []
    let threads = threads
    lock.unlock(setting: true)
    for work in cancelled { work(false) }
    for thread in threads { thread.join() }
  }
}
