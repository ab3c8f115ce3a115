/// Uninitialized memory that a coder uses for one call after another. Elements are never destroyed, so they must be
/// trivial.
struct ScratchMemory<Element>: ~Copyable {
  private(set) var start: UnsafeMutablePointer<Element>
  private(set) var capacity: Int

  init(capacity: Int) {
    start = .allocate(capacity: capacity)
    self.capacity = capacity
  }

  deinit { start.deallocate() }

  /// Makes room for `count` elements in all. The first `kept` ones survive, but may move.
  @inline(__always)
  mutating func reserve(_ count: Int, keeping kept: Int) {
    if _slowPath(count > capacity) { reallocate(max(count, capacity * 2), keeping: kept) }
  }

  /// Discards the contents.
  @inline(__always)
  mutating func shrink(to capacityMax: Int) {
    if _slowPath(capacity > capacityMax) { reallocate(capacityMax, keeping: 0) }
  }

  @inline(never)
  private mutating func reallocate(_ count: Int, keeping kept: Int) {
    let memory: UnsafeMutablePointer<Element> = .allocate(capacity: count)
    memory.initialize(from: start, count: kept)
    start.deallocate()
    start = memory
    capacity = count
  }
}
