public import TernEngine

/// An array on the engine's heap whose elements are all zero at first: a radix tree of pages, which are allocated when
/// they are written. A change copies the pages that a snapshot can reach, so a copy of this value is a snapshot of the
/// array. All zero bytes are an empty array.
///
/// The stride of `Element` is a power of two, up to `pageBytes`.
@frozen @usableFromInline
package struct PagedArray<Element: BitwiseCopyable>: BitwiseCopyable {
  @inlinable static var pageBytes: Int { 2048 }
  @inlinable static var leafBits: Int { 11 &- MemoryLayout<Element>.stride.trailingZeroBitCount }
  /// The number of elements in a page.
  @inlinable package static var pageCount: Int { 1 &<< leafBits }

  @usableFromInline var root: ValueBlock?
  /// The number of levels above the leaves. Each takes eight bits of an index.
  @usableFromInline var height: Int = 0
  @usableFromInline var blockCount: Int = 0

  @inlinable package init() {}

  @inlinable package var byteCount: Int { blockCount * (Self.pageBytes + ValueHeap.headerBytes) }

  @inlinable @inline(__always)
  static func children(_ page: ValueBlock) -> UnsafeMutablePointer<ValueBlock?> {
    (page + ValueHeap.headerBytes).assumingMemoryBound(to: ValueBlock?.self)
  }

  /// The element, followed by the others of its page; nil if none of them was ever written.
  @inlinable @inline(__always)
  package func address(_ i: Int) -> UnsafePointer<Element>? {
    var shift: Int = Self.leafBits &+ 8 &* height
    guard var page: ValueBlock = root, i &>> shift == 0 else { return nil }
    while shift > Self.leafBits {
      shift &-= 8
      guard let child: ValueBlock = Self.children(page)[i &>> shift & 255] else { return nil }
      page = child
    }
    return UnsafePointer((page + ValueHeap.headerBytes).assumingMemoryBound(to: Element.self))
      + (i & (Self.pageCount &- 1))
  }

  /// The element, for changing it. The address is valid during the command.
  @inlinable @inline(__always)
  package mutating func editable(_ i: Int, _ heap: ValueHeap) -> UnsafeMutablePointer<Element> {
    while i &>> (Self.leafBits &+ 8 &* height) != 0 { grow(heap) }
    var page: ValueBlock = root.map(heap.editable) ?? newPage(heap)
    root = page
    var shift: Int = Self.leafBits &+ 8 &* height
    while shift > Self.leafBits {
      shift &-= 8
      let slot: UnsafeMutablePointer<ValueBlock?> = Self.children(page) + (i &>> shift & 255)
      page = slot.pointee.map(heap.editable) ?? newPage(heap)
      slot.pointee = page
    }
    return (page + ValueHeap.headerBytes).assumingMemoryBound(to: Element.self) + (i & (Self.pageCount &- 1))
  }

  @usableFromInline
  mutating func newPage(_ heap: ValueHeap) -> ValueBlock {
    blockCount += 1
    return heap.allocate(Self.pageBytes)
  }

  @usableFromInline
  mutating func grow(_ heap: ValueHeap) {
    height += 1
    guard let old: ValueBlock = root else { return }
    root = newPage(heap)
    root.map(Self.children)?.pointee = old
  }

  /// Discards pages from left to right, each after its children, without changing any. Returns whether all are gone.
  ///
  /// - Parameters:
  ///   - done: 0 at first; the number of leaves that are passed
  ///   - steps: the number of pages that may be discarded. `body` may reduce it, too
  ///   - body: called for the elements of each leaf, before it is discarded
  package func discard(
    from done: inout Int, steps: inout Int, _ heap: ValueHeap,
    _ body: (UnsafeBufferPointer<Element>, _ steps: inout Int) -> Void = { _, _ in }
  ) -> Bool {
    func visit(_ page: ValueBlock?, _ level: Int, first: Int) {
      let end: Int = first + 1 << (8 * level)
      guard done < end, steps > 0 else { return }
      if let page {
        if level == 0 {
          let elements: UnsafeMutablePointer<Element> = (page + ValueHeap.headerBytes).assumingMemoryBound(
            to: Element.self)
          body(UnsafeBufferPointer(start: elements, count: Self.pageCount), &steps)
        } else {
          for i in 0..<256 { visit(Self.children(page)[i], level - 1, first: first + i << (8 * (level - 1))) }
          guard done == end else { return }
        }
        heap.discard(page)
        steps -= 1
      }
      done = end
    }
    visit(root, height, first: 0)
    return done == 1 << (8 * height)
  }
}
