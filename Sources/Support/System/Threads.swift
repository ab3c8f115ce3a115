public import CTernSystem
internal import Synchronization

/// The calling thread.
@usableFromInline
package enum HostThread {
  /// Never 0.
  @inlinable @inline(__always)
  package static var current: UInt { tern_thread_self() }

  /// A longer sleep is a watchdog's period, not a pause in some work.
  private static let pauseMicrosecondsMax: Int = 100_000
  private static let pauses: Atomic<Int> = Atomic(0)

  /// Whether any thread of the process is pausing its work in `sleep`. Virtual time waits for it.
  package static var isAnyPausing: Bool { pauses.load(ordering: .relaxed) > 0 }

  package static func sleep(microseconds: some BinaryInteger) {
    let count: Int = microseconds <= pauseMicrosecondsMax ? 1 : 0
    pauses.add(count, ordering: .relaxed)
    tern_sleep(Int64(clamping: microseconds))
    pauses.subtract(count, ordering: .relaxed)
  }

  /// Its short waits end on time from now on, not some 50 µs later.
  package static func sharpenTimers() { tern_sharpen_timers() }
}

/// A separate thread for file calls, which may block for any time. Neither an event loop nor a shared pool should wait
/// for them.
package final class BackgroundThread: Sendable {
  private final class Body {
    let run: @Sendable () -> Void
    init(_ run: @escaping @Sendable () -> Void) { self.run = run }
  }

  private let thread: UInt

  /// nil if the system has no more threads.
  ///
  /// - Parameter yields: gives the thread a lower priority, so that waiting clients are served first
  package init?(yields: Bool = false, _ run: @escaping @Sendable () -> Void) {
    let body: Unmanaged<Body> = .passRetained(
      Body {
        // With a filter for system calls, as in Debian's unit for redis-server, the call could end the process.
        if yields, !KernelFiles.filtersSystemCalls { tern_thread_lower_priority() }
        run()
      })
    thread = tern_thread_start(
      { context in
        if let context { Unmanaged<Body>.fromOpaque(context).takeRetainedValue().run() }
        return nil
      }, body.toOpaque())
    guard thread != 0 else {
      body.release()
      return nil
    }
  }

  /// Waits for the end of the thread. Call this once.
  package func join() { tern_thread_join(thread) }

  /// Runs `body` on a detached thread, which frees its stack when it ends. Returns false if the system has no more
  /// threads.
  @discardableResult
  package static func run(yields: Bool = false, _ body: @escaping @Sendable () -> Void) -> Bool {
    guard let started: BackgroundThread = BackgroundThread(yields: yields, body) else { return false }
    tern_thread_detach(started.thread)
    return true
  }
}
