internal import Synchronization
internal import TernDrivers

/// What a call of the program does.
package enum CallKind: UInt8, Sendable {
  case get, query, count, aggregate, search, stream, observe
  case insert, upsert, update, delete, expire
  case read, write, transaction, command
}

/// The calling thread's way to one row of a `CallSiteTable`. It is valid as long as the table's `CallProfile`.
struct CallSiteHandle: @unchecked Sendable {
  /// Times are nanoseconds.
  enum Counter: Int, CaseIterable {
    case calls, reruns, time, waited, slowest, decoded, returned, scans
    /// Records that were read by their ids. They count as decoded and as returned.
    case found
  }

  /// A call site's first brief calls are all timed.
  private static var timedCallsMin: Int { 128 }
  private static var samplePeriod: Int { 64 }
  /// Beyond this mean, every call is timed.
  private static var briefNanosecondsMax: Int { 1 << 19 }

  let row: Unmanaged<CallSiteRow>
  let counters: UnsafeMutablePointer<Atomic<Int>>

  @inline(__always)
  static var now: Int { Int(truncatingIfNeeded: HostClock.system.monotonicNanoseconds()) }

  @inline(__always)
  subscript(counter: Counter) -> Int { counters[counter.rawValue].load(ordering: .relaxed) }

  /// Returns the previous value.
  @inline(__always) @discardableResult
  func add(_ amount: Int, to counter: Counter) -> Int {
    counters[counter.rawValue].wrappingAdd(amount, ordering: .relaxed).oldValue
  }

  /// Call this without the node's lock.
  @inline(never)
  func noteRun(nanoseconds: Int) {
    add(nanoseconds, to: .time)
    noteLength(nanoseconds)
    if nanoseconds >= CallProfile.slowNanosecondsMin { row.takeUnretainedValue().reportSlowRun(nanoseconds) }
  }

  /// An awaited call has ended. It has waited whenever it was not running.
  func noteEnd(since began: Int, running: Int) {
    let length: Int = Self.now &- began
    add(max(0, length &- running), to: .waited)
    noteLength(length)
  }

  private func noteLength(_ nanoseconds: Int) {
    if nanoseconds > self[.slowest] { counters[Counter.slowest.rawValue].max(nanoseconds, ordering: .relaxed) }
  }

  // MARK: calls of about a microsecond

  /// Counts a call. Returns the argument for `endBrief`, or 0 if this call is not timed.
  @inline(__always)
  func beginBrief() -> Int {
    let earlier: Int = add(1, to: .calls)
    return earlier & (Self.samplePeriod - 1) == 0 || !isSampled(after: earlier) ? Self.now : 0
  }

  @inline(never)
  func endBrief(since began: Int) {
    let length: Int = Self.now &- began
    let calls: Int = self[.calls]
    // A sample also stands for the calls that were not timed. An outlier does not.
    if isSampled(after: calls &- 1) { add(min(length, 8 &* self[.time] / calls) &* (Self.samplePeriod - 1), to: .time) }
    noteRun(nanoseconds: length)
  }

  @inline(__always)
  private func isSampled(after calls: Int) -> Bool {
    calls >= Self.timedCallsMin && self[.time] < calls &* Self.briefNanosecondsMax
  }
}
