/// Replies that need no commit, but must wait until all holders of read leases have the log up to an offset (rule 20).
/// A lease runs out, so each wait ends.
struct HolderWaits {
  private var waits: [(offset: Int64, completion: () -> Void)] = []

  var isEmpty: Bool { waits.isEmpty }

  mutating func add(_ offset: Int64, _ completion: @escaping () -> Void) { waits.append((offset, completion)) }

  mutating func take(upTo received: Int64) -> [() -> Void] {
    defer { waits.removeAll { $0.offset <= received } }
    return waits.filter { $0.offset <= received }.map(\.completion)
  }
}
