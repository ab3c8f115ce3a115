internal import TernEngine
internal import TernNode

/// The ids of the last `once:` calls that this node has run, rehearsed or received.
///
/// A `OnceRecord` expires by the time of day. After a step of the clock, a call whose record has gone early must not
/// run again, but new ids must still work. This table tells them apart.
struct RecentOnceIDs {
  private struct Use {
    /// The steady times at which the record's lifetime begins and ends.
    let start: Int64
    let end: Int64
    /// `ClockSteps.total` when the record was written.
    let steps: Int64
  }

  /// Bounds the memory at about 4 MB.
  private static let generationCount: Int = 48_000

  private var clock: ClockSteps = ClockSteps()
  /// By a hash of key and database.
  private var uses: (newer: [Int: Use], older: [Int: Use]) = ([:], [:])

  /// Called at each tick, to notice a clock that is set forward and back again between two calls.
  mutating func watchClock(of core: NodeCore) {
    if !uses.newer.isEmpty { clock.observe(core, steadyTime: core.steadyTime) }
  }

  /// For a call that finds no record.
  ///
  /// - Throws: `outcomeUnknown` if the record may have expired early.
  mutating func checkAbsence(of key: Bytes, database: Int, on core: NodeCore) throws(TernError) {
    let (name, now): (Int, Int64) = (key.stableHash &+ database, core.steadyTime)
    clock.observe(core, steadyTime: now)
    guard let use: Use = uses.newer[name] ?? uses.older[name] else { return }
    let remaining: Int64 = use.end &+ clock.unseenStepBack(at: use.start, total: use.steps) &- now
    guard remaining > 0, clock.total &- use.steps >= remaining else { return }
    throw TernError(
      line: "UNCERTAIN the clock was set forward, so '\(key)' has expired early; an earlier call may have been applied")
  }

  /// Called when the record is written.
  mutating func note(_ key: Bytes, database: Int, milliseconds: Int64, on core: NodeCore) {
    clock.observe(core, steadyTime: core.steadyTime)
    if uses.newer.count >= Self.generationCount { uses = ([:], uses.newer) }
    uses.newer[key.stableHash &+ database] = Use(
      start: core.steadyTime, end: core.steadyTime &+ milliseconds, steps: clock.total)
  }
}
