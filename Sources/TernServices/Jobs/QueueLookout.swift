internal import Tern

/// What a worker finds out on its own instance, between two requests.
struct QueueLookout {
  private let services: Services
  private let keys: JobKeys
  private let bell: Bell?
  private let probe: PoolProbe
  private var changes: KeyChanges?
  /// A busy worker looks far more often than the cluster and the pool need to be checked.
  private var nextCheck: Duration?
  private(set) var expendability: Expendability = .needed
  private(set) var isPoolStuck: Bool = false
  /// The longest pause between two looks.
  private(set) var interval: Duration = .milliseconds(250)

  /// - Parameter bell: rings when the queue changes; nil for a lane, which its `LaneSurvey` monitors instead
  init(_ services: Services, _ keys: JobKeys, bell: Bell?) {
    self.services = services
    self.keys = keys
    self.bell = bell
    probe = PoolProbe(services.clock)
  }

  mutating func look() async -> QueueStatus {
    let now: Duration = services.clock.uptime
    if now >= nextCheck ?? now {
      nextCheck = now + .milliseconds(50)
      expendability = await services.expendability()
      isPoolStuck = probe.isStuck
    }
    guard let bell else { return QueueStatus() }
    do {
      return try await services.store.withCurrent { store in
        if changes == nil { changes = try await store.observe(keys.observed) { _ in bell.ring() } }
        interval = store.pollInterval
        return try await store.status(of: keys, withWorkers: expendability == .needed)
      }
    } catch {
      interval = .milliseconds(50)
      return QueueStatus()
    }
  }
}
