internal import ServiceLifecycle
internal import Tern

/// Tells a service to end its work. A `ServiceGroup` stops its services one after the other, so the process may be
/// killed before the group reaches a service. The order therefore comes as soon as the instance knows that it will
/// stop.
struct StopOrder: Sendable {
  private let notice: StopNotice = StopNotice()
  private let clock: TaskClock

  private init(_ clock: TaskClock) { self.clock = clock }

  var isGiven: Bool { notice.isGiven }

  /// Runs the whole of a service. Call this in the service's own task.
  static func serve(_ services: Services, _ body: (StopOrder) async throws -> Void) async rethrows {
    let order: StopOrder = StopOrder(services.clock)
    let start: Duration = order.clock.uptime
    let shared: StopNotice? = (try? services.store)?.keyspace.node?.stopNotice
    let endObservation: () -> Void =
      if let shared {
        shared.observe { order.notice.give(since: $0) }
      } else {
        StopNotice.observeTermination { order.notice.give(since: order.clock.uptime) }
      }
    defer { endObservation() }
    try await withGracefulShutdownHandler {
      try await body(order)
    } onGracefulShutdown: {
      let now: Duration = order.clock.uptime
      order.notice.give(since: shared?.noteServiceStop(runningSince: start, now: now) ?? now)
    }
    // The group would take an early return for a failure, and cancel the other services.
    if order.isGiven { try? await gracefulShutdown() }
  }

  /// - Parameter onStop: gets the time since the stop has begun. It is called at most once, on any thread, and must not
  ///   block.
  func during(_ body: () async -> Void, onStop: @escaping @Sendable (_ elapsed: Duration) -> Void) async {
    let endObservation: () -> Void = notice.observe { [clock] in onStop(clock.uptime - $0) }
    await body()
    endObservation()
  }
}
