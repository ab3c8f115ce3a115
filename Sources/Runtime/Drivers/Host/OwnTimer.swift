internal import Synchronization

/// A timer that needs neither a node's loops, which a long script holds up, nor the program's pool. All timers of the process share one thread.
package struct OwnTimer: Sendable {
  private static let reactor: Mutex<Reactor?> = Mutex(nil)

  /// The body may still run if it is due at this moment.
  package let cancel: @Sendable () -> Void

  /// - Parameter body: must not block, take a node's lock or call the program
  package init(on clock: HostClock, nanoseconds: Int64, _ body: @escaping @Sendable () -> Void) {
    if let virtual: VirtualTime = clock.virtual {
      let alarm: VirtualTime.Alarm = virtual.setAlarm(atNanoseconds: virtual.nanoseconds + nanoseconds, body)
      cancel = { virtual.cancel(alarm) }
    } else if let reactor: Reactor = Self.runningReactor() {
      let timer: ReactorTimer = reactor.schedule(inMilliseconds: (nanoseconds + 999_999) / 1_000_000, body)
      cancel = { reactor.execute { timer.cancel() } }
    } else {
      let task: Task<Void, Never> = Task.detached { if (try? await Task.sleep(for: .nanoseconds(nanoseconds))) != nil { body() } }
      cancel = { task.cancel() }
    }
  }

  /// nil while the system has no thread or descriptor for it.
  private static func runningReactor() -> Reactor? {
    reactor.withLock { running in
      if running == nil {
        let started = Reactor()
        if started.failure == nil { running = started }
      }
      return running
    }
  }
}
