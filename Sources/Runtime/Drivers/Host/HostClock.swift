/// The clocks behind the machines. Wall time is for expiry and logs, and may jump. Monotonic time is for durations.
///
/// A node gets its clock when it is created, and its loops, sentinel and services use the same one. Only code that
/// measures or paces the processor's work reads `system` directly.
package struct HostClock: Sendable {
  /// Nil: the system's clocks.
  package let virtual: VirtualTime?

  package init(_ virtual: VirtualTime?) { self.virtual = virtual }

  @inline(__always)
  package static var system: HostClock { HostClock(nil) }

  /// Milliseconds since 1970.
  @inline(__always)
  package func wallMilliseconds() -> Int64 {
    virtual == nil ? SystemClock.wall.milliseconds : virtualMilliseconds()
  }

  /// Like `wallMilliseconds`, but up to a few milliseconds late (the kernel's last tick), and several times cheaper
  /// where the system has such a clock.
  @inline(__always)
  package func coarseWallMilliseconds() -> Int64 {
    virtual == nil ? SystemClock.coarseWall.milliseconds : virtualMilliseconds()
  }

  /// Also counts while the machine is suspended. Otherwise a leader that was suspended would still believe in its
  /// lease.
  @inline(__always)
  package func monotonicNanoseconds() -> Int64 {
    virtual == nil ? SystemClock.steady.nanoseconds : virtualNanoseconds()
  }

  /// `monotonicNanoseconds` for the engine, which calls it for most commands.
  package var monotonicReader: @Sendable () -> Int64 {
    guard let virtual else { return { HostClock.system.monotonicNanoseconds() } }
    return { virtual.nanoseconds }
  }

  /// The system's time for durations of many milliseconds, to within a few: several times cheaper than
  /// `monotonicNanoseconds` where the system has such a clock. Do not compare the two.
  @inline(__always)
  package static func coarseMonotonicNanoseconds() -> Int64 {
    SystemClock.coarseSteady.nanoseconds
  }

  // Not inlined, so that callers with the system's clock count no references.
  @inline(never)
  private func virtualMilliseconds() -> Int64 { virtual?.wallMilliseconds ?? 0 }
  @inline(never)
  private func virtualNanoseconds() -> Int64 { virtual?.nanoseconds ?? 0 }
}
