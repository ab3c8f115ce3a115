internal import Synchronization
internal import Tern

/// Tells a survey which lanes of a partitioned queue are worth a look.
struct LaneChanges {
  private final class Changed: Sendable {
    let lanes: Mutex<Set<Int>> = Mutex([])
    let bell: Bell = Bell()
  }

  /// On a Redis Cluster.
  var topics: TopicChanges?
  /// When a lane's next delayed job is due, on a node.
  var dueTimes: [Int: Duration] = [:]
  private var keys: KeyChanges?
  private let changed: Changed = Changed()

  /// Waits a moment for changes in a node's data.
  mutating func next(of lanes: [JobKeys], in store: NodeServiceStore) async throws -> [Int] {
    guard keys != nil else {
      let observed: [(lane: Int, key: Bytes)] = lanes.indices.flatMap { lane in
        lanes[lane].observed.map { (lane, $0) }
      }
      keys = try await store.observe(observed.map(\.key)) { [changed] position in
        changed.lanes.withLock { _ = $0.insert(observed[position].lane) }
        changed.bell.ring()
      }
      if keys == nil { try await store.clock.sleep(for: store.pollInterval) }
      return Array(lanes.indices)
    }
    let start: Duration = store.clock.uptime
    await changed.bell.wait(for: dueTimes.values.reduce(start + .milliseconds(100), min) - start, on: store.clock)
    let now: Duration = store.clock.uptime
    return changed.lanes.withLock { exchange(&$0, with: []) }.union(dueTimes.filter { $0.value <= now }.keys).sorted()
  }
}
