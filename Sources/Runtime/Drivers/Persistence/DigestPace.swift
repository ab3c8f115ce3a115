internal import Synchronization
internal import TernNode

/// Keeps background work within 2 % of a core: each nanosecond of processor time is paid for by a pause.
struct ProcessorAllowance {
  /// A little above 50, since the pauses take some processor time, too.
  private static let elapsedPerProcessorTime: Int64 = 55
  /// Unused time of this length is saved up, so that a short job does not pause at all.
  private static let savedNanosecondsMax: Int64 = 500_000_000

  /// The steady time at which all work so far has been paid for.
  private var paidAt: Int64 = .min

  /// Returns the steady time at which the work may go on. All times are nanoseconds.
  mutating func charge(processorTime: Int64, now: Int64) -> Int64 {
    paidAt = max(paidAt, now - Self.savedNanosecondsMax) + processorTime * Self.elapsedPerProcessorTime
    return paidAt
  }
}

/// Runs a node's digests within one `ProcessorAllowance`, however often a comparison is requested.
final class DigestPace: Sendable {
  /// Shorter pauses are postponed, since waking up would cost more than the work between them.
  private static let pauseNanosecondsMin: Int64 = 20_000_000
  /// A paused job notices the driver's stop within this time.
  private static let sleepMicrosecondsMax: Int = 50_000

  private let allowance: Mutex<ProcessorAllowance> = Mutex(ProcessorAllowance())

  /// Blocks until the job has ended. Returns nil if it was cancelled, or the driver has stopped.
  func run(_ job: DigestJob, isStopping: Flag) -> ComparisonMessage? {
    var chargedTime: Int64 = SystemClock.callingThread.nanoseconds
    var yieldPoint: YieldPoint = YieldPoint()
    return job.run { [self] in
      let threadTime: Int64 = SystemClock.callingThread.nanoseconds
      let now: Int64 = FileClock.monotonicNanoseconds()
      let resumeAt: Int64 = allowance.withLock { $0.charge(processorTime: threadTime - chargedTime, now: now) }
      chargedTime = threadTime
      if resumeAt - now >= Self.pauseNanosecondsMin { Self.sleep(until: resumeAt, isStopping: isStopping) }
      yieldPoint.pass()
      return !isStopping.isUp
    }
  }

  private static func sleep(until end: Int64, isStopping: Flag) {
    while !isStopping.isUp, case let left = end - FileClock.monotonicNanoseconds(), left > 0 {
      FileClock.sleep(microseconds: min(Int(left / 1000) + 1, sleepMicrosecondsMax))
    }
  }
}
