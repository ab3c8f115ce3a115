/// Decides when a member takes its next checkpoint, and when it gives them up.
///
/// After each checkpoint, writes must copy the blocks that they change. So large copies postpone the next one: after
/// `SETBIT` on a string of 256 MB, it waits for 15 MB of log or 25 seconds. A replaced leader that has no usable
/// checkpoint cannot undo its uncommitted writes in memory, and loads its own files again.
///
/// A replaced leader can undo up to 1 GB of log in memory, or 16 MB while memory is short. After a restart, it can undo
/// 4 MB, which is the distance of the earliest checkpoint that it takes while loading.
struct CheckpointPace {
  /// The member at one tick.
  struct Sample {
    /// In steady milliseconds.
    var time: Int64 = .min / 2
    var logEnd: Int64 = 0
    /// Both are of the engine's heap.
    var usedBytes: Int = 0
    var retiredBytes: Int = 0
  }

  /// Checkpoints may always cost this much: in copies, in memory, and in log that a `Rollback` repeats.
  static let allowance: Int = 16 << 20
  /// While writes go on, the next one is due after this time or this much log.
  private static let interval: (milliseconds: Int64, bytes: Int64) = (1000, 4 << 20)
  /// Copies beyond the allowance stay below one of these rates.
  private static let copiedBytesMax: (perMillisecond: Int64, perLoggedByte: Int64) = (10_000, 16)
  private static let delayMillisecondsMax: Int64 = 60_000
  private static let logBytesMax: Int = 1 << 30

  private var present: Sample = Sample()
  private var taken: Sample = Sample()
  private var copiedBytes: Int = 0
  private var isQuiet: Bool = false

  mutating func note(_ sample: Sample, hasCheckpoint: Bool) {
    let logged: Int = max(0, Int(sample.logEnd - present.logEnd))
    // A removal allocates nothing, and a value that replaces another is in the log.
    let copied: Int = min(sample.retiredBytes - present.retiredBytes, sample.usedBytes - present.usedBytes - logged)
    if hasCheckpoint { copiedBytes += max(0, copied) }
    (present, isQuiet) = (sample, logged == 0)
  }

  var isDue: Bool {
    if isQuiet || present.time - taken.time >= Self.interval.milliseconds { return true }
    // Random writes to a large keyspace copy its whole table each time.
    let deferral: Int = copiedBytes > Self.allowance ? copiedBytes : 0
    return present.logEnd - taken.logEnd >= max(Self.interval.bytes, Int64(deferral))
      || present.retiredBytes - taken.retiredBytes - deferral > Self.allowance
  }

  var isAffordable: Bool {
    let excess: Int64 = Int64(copiedBytes - Self.allowance)
    return present.time - taken.time >= min(excess / Self.copiedBytesMax.perMillisecond, Self.delayMillisecondsMax)
      || present.logEnd - taken.logEnd >= excess / Self.copiedBytesMax.perLoggedByte
  }

  /// Whether checkpoints that need the log from `start` on hold too much memory.
  func holdsTooMuch(from start: Int64, isMemoryShort: Bool) -> Bool {
    let logged: Int = Int(present.logEnd - start)
    return isMemoryShort
      ? max(logged, present.retiredBytes - taken.retiredBytes) > Self.allowance : logged > Self.logBytesMax
  }

  mutating func didTake() { (taken, copiedBytes) = (present, 0) }
}
