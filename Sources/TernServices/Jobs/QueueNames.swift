internal import Synchronization
package import Tern

/// The queues that this instance uses, for those who show them.
package final class QueueNames: Sendable {
  private let schedules = Mutex<[Bytes: Schedule?]>([:])

  init() {}

  /// - Parameter schedule: of a recurring task
  func add(_ queue: Bytes, _ schedule: Schedule? = nil) {
    schedules.withLock { _ = $0.updateValue(schedule, forKey: queue) }
  }

  /// In their order.
  package var all: [(name: Bytes, schedule: Schedule?)] {
    schedules.withLock { $0.map { ($0.key, $0.value) } }.sorted { $0.0.array.lexicographicallyPrecedes($1.0.array) }
  }
}
