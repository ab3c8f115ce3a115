internal import TernSharding

/// Keys in the order of their arrival, each at most once.
struct KeyQueue {
  private var order: ArraySlice<MirrorKey> = []
  private var members: Set<MirrorKey> = []

  var count: Int { order.count }
  var isEmpty: Bool { order.isEmpty }
  var keys: Set<MirrorKey> { members }

  func contains(_ key: MirrorKey) -> Bool { members.contains(key) }

  mutating func insert(_ key: MirrorKey) { if members.insert(key).inserted { order.append(key) } }

  mutating func popFirst() -> MirrorKey? { order.popFirst().flatMap { members.remove($0) } }
}
