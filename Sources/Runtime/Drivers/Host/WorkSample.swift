/// One look at the thread that holds up a node's main loop: the loop's own, or the owner of the lock that it waits for.
///
/// Work is told from a hang by the processor time of that thread alone. A stopped process, a deadlock, a disk that does
/// not answer and a closure that blocks use none, whatever the program's other threads do.
struct WorkSample {
  /// A thread that gets less of a processor is not working.
  private static let percentMin: Int64 = 2

  /// Monotonic nanoseconds.
  let time: Int64
  /// nil while the lock's owner polls for the end of another thread's read, which is not work.
  private let thread: ThreadClock?
  private let usedNanoseconds: Int64

  init(_ host: NodeHost, main: ThreadClock) {
    let clock: ThreadClock = host.loops[0].isWaitingForLock ? host.lock.owner : main
    thread = host.lock.sharedReads.awaitsReader ? nil : clock
    usedNanoseconds = clock.nanoseconds
    time = host.clock.monotonicNanoseconds()
  }

  /// A lock that has changed hands also counts.
  func showsWork(since earlier: WorkSample) -> Bool {
    guard thread != nil else { return false }
    return thread != earlier.thread
      || (usedNanoseconds - earlier.usedNanoseconds) * 100 > (time - earlier.time) * Self.percentMin
  }
}
