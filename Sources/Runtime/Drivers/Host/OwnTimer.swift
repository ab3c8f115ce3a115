internal import Synchronization

/// A timer that needs neither a node's loops, which a long script holds up, nor the program's pool. All timers of the
/// process share one thread.
package struct OwnTimer: Sendable {
  /// Most long timers are cancelled within moments. They are collected for a while, so that these never wake the
  /// thread.
  private final class Deferred: Sendable {
    enum Phase {
      case collected(deadline: Int64, body: @Sendable () -> Void)
      case scheduled(ReactorTimer)
      case cancelled
    }

    private let phase: Mutex<Phase>

    init(_ phase: Phase) { self.phase = Mutex(phase) }

    func schedule(on reactor: Reactor) {
      phase.withLock { phase in
        guard case .collected(let deadline, let body) = phase else { return }
        phase = .scheduled(
          reactor.schedule(inMilliseconds: milliseconds(deadline - reactor.clock.monotonicNanoseconds()), body))
      }
    }

    func cancel(on reactor: Reactor) {
      if case .scheduled(let timer) = phase.withLock({ exchange(&$0, with: .cancelled) }) {
        reactor.execute { timer.cancel() }
      }
    }
  }

  private static let collectionMilliseconds: Int64 = 100
  private static let reactor: Mutex<Reactor?> = Mutex(nil)
  private static let collected: Mutex<[Deferred]> = Mutex([])

  /// The body may still run if it is due at this moment.
  package let cancel: @Sendable () -> Void

  /// - Parameter body: must not block, take a node's lock or call the program
  package init(on clock: HostClock, nanoseconds: Int64, _ body: @escaping @Sendable () -> Void) {
    if let virtual: VirtualTime = clock.virtual {
      let alarm: VirtualTime.Alarm = virtual.setAlarm(atNanoseconds: virtual.nanoseconds + nanoseconds, body)
      cancel = { virtual.cancel(alarm) }
    } else if let reactor: Reactor = Self.runningReactor() {
      let timer = Deferred(.collected(deadline: reactor.clock.monotonicNanoseconds() + nanoseconds, body: body))
      if Self.milliseconds(nanoseconds) > Self.collectionMilliseconds {
        Self.collect(timer, reactor)
      } else {
        timer.schedule(on: reactor)
      }
      cancel = { timer.cancel(on: reactor) }
    } else {
      let task: Task<Void, Never> = Task.detached {
        if (try? await Task.sleep(for: .nanoseconds(nanoseconds))) != nil { body() }
      }
      cancel = { task.cancel() }
    }
  }

  private static func milliseconds(_ nanoseconds: Int64) -> Int64 { (nanoseconds + 999_999) / 1_000_000 }

  private static func collect(_ timer: Deferred, _ reactor: Reactor) {
    let isFirst: Bool = collected.withLock { timers in
      timers.append(timer)
      return timers.count == 1
    }
    guard isFirst else { return }
    reactor.schedule(inMilliseconds: collectionMilliseconds) {
      for timer in collected.withLock({ exchange(&$0, with: []) }) { timer.schedule(on: reactor) }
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
