package import TernDrivers

/// A node's clock, for tasks: its leases, deadlines and pauses follow virtual time in tests.
package struct TaskClock: Sendable {
  /// Virtual instants count from here. They must not be compared with the system's.
  private static let origin: ContinuousClock.Instant = .now
  private let virtual: VirtualTime?

  package init(_ clock: HostClock) { virtual = clock.virtual }

  package static var system: TaskClock { TaskClock(.system) }

  package var now: ContinuousClock.Instant { virtual.map { Self.origin + .nanoseconds($0.nanoseconds) } ?? .now }

  /// A steady time, which cannot be compared with that of another process.
  package var uptime: Duration { Self.origin.duration(to: now) }

  /// The end of a time limit, which may be negative or huge.
  func after(_ limit: Duration) -> ContinuousClock.Instant { now + max(.zero, min(limit, .longest)) }

  /// A call that waits for its time.
  package struct Timer: Sendable { package let cancel: @Sendable () -> Void }

  /// - Parameter body: runs on the thread of all timers, so it must not block, take a node's lock or call the program
  @discardableResult
  package func schedule(after duration: Duration, _ body: @escaping @Sendable () -> Void) -> Timer {
    Timer(
      cancel: OwnTimer(on: HostClock(virtual), nanoseconds: max(.zero, min(duration, .longest)).wholeNanoseconds, body)
        .cancel)
  }

  /// A task on `OwnThreads` wakes up without the program's pool.
  ///
  /// - Throws: `CancellationError`
  package func sleep(for duration: Duration) async throws {
    guard virtual != nil || OwnThreads.isCurrent else { return try await Task.sleep(for: duration) }
    let (ringing, bell) = AsyncStream<Void>.makeStream()
    let timer: Timer = schedule(after: duration) { bell.finish() }
    defer { timer.cancel() }
    // Cancellation also ends the stream.
    for await _ in ringing {}
    try Task.checkCancellation()
  }
}
