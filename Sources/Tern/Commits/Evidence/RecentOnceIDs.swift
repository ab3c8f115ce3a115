internal import TernEngine
internal import TernNode

/// The ids of the latest `once:` calls that this node has run as leader, tried as a follower, or received by
/// replication.
///
/// The `OnceRecord` that keeps such a call from running twice expires by the wall clock. If that clock jumps forward, a
/// record may expire early. Its call must still not run again, but calls with new ids must keep working. This table
/// tells the two cases apart. The node's lock guards it.
struct RecentOnceIDs {
  private struct Use {
    /// When the record was written, in milliseconds of the steady clock.
    let start: Int64
    /// When the record is meant to expire, in milliseconds of the steady clock.
    let end: Int64
    /// The value of `ClockSteps.total` when the record was written.
    let steps: Int64
  }

  /// The most ids in each of the two generations, which limits the table to about 4 MB.
  private static let idsPerGenerationMax: Int = 48_000

  private var clock: ClockSteps = ClockSteps()
  /// The current generation of ids, keyed by a hash of the record's key and database.
  private var newerUses: [Int: Use] = [:]
  /// The previous generation of ids, which is dropped when `newerUses` is full.
  private var olderUses: [Int: Use] = [:]

  /// Checks the clock for jumps. It is called at each tick of the node, so that it also notices a clock that is set
  /// forward and back again between two `once:` calls.
  mutating func observeClock(of core: NodeCore) {
    if !newerUses.isEmpty { clock.observe(core, steadyTime: core.steadyTime) }
  }

  /// Checks that a `once:` call that has found no record at `key` may run.
  ///
  /// - Throws: `outcomeUnknown` if a jump of the clock may have made the record expire early
  mutating func checkAbsence(of key: Bytes, database: Int, on core: NodeCore) throws(TernError) {
    let name: Int = key.stableHash &+ database
    let now: Int64 = core.steadyTime
    clock.observe(core, steadyTime: now)
    guard let use: Use = newerUses[name] ?? olderUses[name] else { return }
    let remaining: Int64 = use.end &+ clock.unseenStepBack(at: use.start, total: use.steps) &- now
    guard remaining > 0, clock.total &- use.steps >= remaining else { return }
    throw TernError(
      line: "UNCERTAIN the clock was set forward, so '\(key)' has expired early; an earlier call may have been applied")
  }

  /// Remembers that a `OnceRecord` with a lifetime of `milliseconds` has just been written at `key`.
  mutating func note(_ key: Bytes, database: Int, milliseconds: Int64, on core: NodeCore) {
    clock.observe(core, steadyTime: core.steadyTime)
    if newerUses.count >= Self.idsPerGenerationMax {
      olderUses = newerUses
      newerUses = [:]
    }
    newerUses[key.stableHash &+ database] = Use(
      start: core.steadyTime, end: core.steadyTime &+ milliseconds, steps: clock.total)
  }
}
