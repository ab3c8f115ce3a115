public import CTernSystem

/// One of the system's clocks. A node gets a `HostClock` instead, which tests can replace.
@usableFromInline
package struct SystemClock: Sendable {
  @usableFromInline let number: Int32

  @inlinable init(_ number: Int) { self.number = Int32(truncatingIfNeeded: number) }

  /// Since 1970.
  @inlinable package static var wall: SystemClock { SystemClock(TERN_WALL) }
  /// Up to a few milliseconds late, and several times cheaper where the system has such a clock.
  @inlinable package static var coarseWall: SystemClock { SystemClock(TERN_WALL_COARSE) }
  /// Also counts while the machine is suspended.
  @inlinable package static var steady: SystemClock { SystemClock(TERN_STEADY) }
  @inlinable package static var coarseSteady: SystemClock { SystemClock(TERN_STEADY_COARSE) }
  /// Processor time.
  package static var callingThread: SystemClock { SystemClock(TERN_THREAD_TIME) }

  @inlinable @inline(__always)
  package var milliseconds: Int64 {
    var time: tern_time = tern_time()
    tern_read_clock(number, &time)
    return time.seconds &* 1000 &+ time.nanoseconds / 1_000_000
  }

  @inlinable @inline(__always)
  package var nanoseconds: Int64 {
    var time: tern_time = tern_time()
    tern_read_clock(number, &time)
    return time.seconds &* 1_000_000_000 &+ time.nanoseconds
  }

  /// Seconds east of Greenwich at that time.
  package static func utcOffsetSeconds(at milliseconds: Int64) -> Int32 { tern_utc_offset(milliseconds / 1000) }
}

/// The processor time of the thread that creates it. Any thread can read it.
package struct ThreadClock: Equatable, Sendable {
  package let number: Int64

  package init() { number = tern_thread_clock() }
  package init(number: Int64) { self.number = number }

  /// 0 after the thread has ended.
  package var nanoseconds: Int64 { tern_thread_time(number) }
}
