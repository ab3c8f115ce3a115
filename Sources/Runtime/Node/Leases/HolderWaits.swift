/// The leader's replies that need not wait for a commit, but must wait until every follower with a read lease has
/// received the log up to some offset (rule 20). Every wait ends, because the lease of an unresponsive follower
/// expires. Guarded by the node's lock.
struct HolderWaits {
  private var waits: [(offset: Int64, completion: () -> Void)] = []

  var isEmpty: Bool { waits.isEmpty }

  mutating func add(_ offset: Int64, _ completion: @escaping () -> Void) { waits.append((offset, completion)) }

  mutating func take(upTo received: Int64) -> [() -> Void] {
    defer { waits.removeAll { $0.offset <= received } }
    return waits.filter { $0.offset <= received }.map(\.completion)
  }
}
