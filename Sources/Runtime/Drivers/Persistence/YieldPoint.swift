/// Lets a thread that computes for long give up its core now and then.
///
/// A low priority is not enough: Linux may let the thread finish a time slice of several milliseconds while an event
/// loop waits for the same core. It sleeps instead of calling `sched_yield`, which forfeits the slice, and would starve
/// it on a busy machine.
struct YieldPoint {
  private static let runNanoseconds: Int64 = 400_000

  private var resumedAt: Int64 = FileClock.monotonicNanoseconds()

  mutating func pass() {
    guard FileClock.monotonicNanoseconds() - resumedAt >= Self.runNanoseconds else { return }
    FileClock.sleep(microseconds: 1)
    resumedAt = FileClock.monotonicNanoseconds()
  }
}
