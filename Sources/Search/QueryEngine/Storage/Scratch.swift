/// A growing buffer without an array's checks for sharing, which would take a third of the time of a write. Its owner
/// deallocates it.
struct Scratch<Element: BitwiseCopyable> {
  private static var keptMax: Int { 1 << 14 }

  private var start: UnsafeMutablePointer<Element> = .allocate(capacity: 64)
  private var capacity: Int = 64
  private(set) var count: Int = 0

  var elements: UnsafeMutableBufferPointer<Element> { UnsafeMutableBufferPointer(start: start, count: count) }
  subscript(range: Range<Int>) -> UnsafeMutableBufferPointer<Element> {
    UnsafeMutableBufferPointer(start: start + range.lowerBound, count: range.count)
  }

  func address(_ i: Int) -> UnsafeMutablePointer<Element> { start + i }

  /// Returns the new elements, which have any content.
  @inline(__always)
  mutating func extend(by added: Int) -> UnsafeMutablePointer<Element> {
    if count &+ added > capacity { reallocate(2 * (count + added)) }
    count &+= added
    return start + (count &- added)
  }

  @inline(__always)
  mutating func append(_ element: Element) { extend(by: 1).initialize(to: element) }

  /// Gives the memory of a large document back.
  mutating func removeAll() {
    count = 0
    if capacity > Self.keptMax { reallocate(64) }
  }

  func deallocate() { start.deallocate() }

  @inline(never)
  private mutating func reallocate(_ new: Int) {
    let old: UnsafeMutablePointer<Element> = start
    (start, capacity) = (.allocate(capacity: new), new)
    start.initialize(from: old, count: count)
    old.deallocate()
  }
}
