internal import TernSharding

/// Keys in the order of their arrival, each at most once.
struct KeyQueue {
  private var order: ArraySlice<MirrorKey> = []
  private(set) var keys: Set<MirrorKey> = []

  var count: Int { order.count }
  var isEmpty: Bool { order.isEmpty }

  mutating func insert(_ key: MirrorKey) { if keys.insert(key).inserted { order.append(key) } }

  mutating func popFirst() -> MirrorKey? { order.popFirst().flatMap { keys.remove($0) } }
}
