internal import TernEngine

/// An array of bits in pages of 1 KB, under a radix tree.
///
/// A write during a snapshot copies one page and the nodes above it, however large the array is. A page without any set
/// bit need not exist, so creating an array takes no time.
///
/// ```
/// depth 0   the root is the only page, as long as the array    up to 1 KB
/// depth 1   the root has up to 128 pages                       up to 128 KB
/// depth 3   two levels of nodes between root and pages         up to 2 GB
/// ```
struct PagedBits {
  static var pageBytes: Int { 1 << pageShift }
  private static var pageShift: Int { 10 }
  private static var fanoutShift: Int { 7 }
  private static var fanout: Int { 1 << fanoutShift }

  let byteCount: Int
  /// The size of the blocks that exist.
  private(set) var allocatedBytes: Int = 0
  /// The root covers `1 << rootShift` bytes.
  private let rootShift: Int
  private var depth: Int { (rootShift - Self.pageShift) / Self.fanoutShift }
  private var root: ValueBlock?

  /// `byteCount` is positive.
  init(byteCount: Int) {
    self.byteCount = byteCount
    let pageBits: Int = Int.bitWidth - ((byteCount - 1) >> Self.pageShift).leadingZeroBitCount
    rootShift = Self.pageShift + (pageBits + Self.fanoutShift - 1) / Self.fanoutShift * Self.fanoutShift
  }

  @inline(__always)
  private static func children(_ node: ValueBlock) -> UnsafeMutablePointer<ValueBlock?> {
    (node + ValueHeap.headerBytes).assumingMemoryBound(to: ValueBlock?.self)
  }

  /// The address of the byte at `offset`; nil if its page does not exist.
  @inline(__always)
  private func find(_ offset: Int) -> UnsafeMutablePointer<UInt8>? {
    guard var block: ValueBlock = root else { return nil }
    var shift: Int = rootShift
    while shift > Self.pageShift {
      shift &-= Self.fanoutShift
      guard let child: ValueBlock = Self.children(block)[(offset &>> shift) & (Self.fanout &- 1)] else { return nil }
      block = child
    }
    return (block + ValueHeap.headerBytes).assumingMemoryBound(to: UInt8.self) + (offset & (Self.pageBytes &- 1))
  }

  @inline(__always)
  private mutating func editableRoot(in heap: ValueHeap) -> ValueBlock {
    let block: ValueBlock =
      root.map(heap.editable) ?? newBlock(rootShift == Self.pageShift ? byteCount : Self.pageBytes, in: heap)
    root = block
    return block
  }

  /// The address of the byte at `offset`, in a page that may be changed.
  @inline(__always)
  private mutating func editable(_ offset: Int, below editableRoot: ValueBlock, in heap: ValueHeap)
    -> UnsafeMutablePointer<UInt8>
  {
    var block: ValueBlock = editableRoot
    var shift: Int = rootShift
    while shift > Self.pageShift {
      shift &-= Self.fanoutShift
      let slot: UnsafeMutablePointer<ValueBlock?> = Self.children(block) + ((offset &>> shift) & (Self.fanout &- 1))
      // A node is as large as a page.
      block = slot.pointee.map(heap.editable) ?? newBlock(Self.pageBytes, in: heap)
      slot.pointee = block
    }
    return (block + ValueHeap.headerBytes).assumingMemoryBound(to: UInt8.self) + (offset & (Self.pageBytes &- 1))
  }

  @inline(never)
  private mutating func newBlock(_ bytes: Int, in heap: ValueHeap) -> ValueBlock {
    let block: ValueBlock = heap.allocate(bytes)
    allocatedBytes += ValueHeap.byteCount(block)
    return block
  }

  /// `bit` is below eight times `byteCount`.
  @inline(__always)
  func contains(_ bit: Int) -> Bool {
    guard let byte: UnsafeMutablePointer<UInt8> = find(bit &>> 3) else { return false }
    return Int(byte.pointee) &>> (bit & 7) & 1 != 0
  }

  @inline(__always)
  mutating func insert(count: UInt64, in heap: ValueHeap, bitAt: (UInt64) -> Int) {
    let top: ValueBlock = editableRoot(in: heap)
    for i in 0..<count {
      let bit: Int = bitAt(i)
      editable(bit &>> 3, below: top, in: heap).pointee |= 1 &<< UInt8(truncatingIfNeeded: bit & 7)
    }
  }

  // MARK: bytes

  /// Calls `body` for each part of `range` that is within one page.
  private static func forEachPart(of range: Range<Int>, _ body: (Range<Int>) -> Void) {
    var start: Int = range.lowerBound
    while start < range.upperBound {
      let end: Int = min(range.upperBound, (start | (pageBytes - 1)) + 1)
      body(start..<end)
      start = end
    }
  }

  /// Up to `limit` bytes from `offset` on.
  func bytes(from offset: Int, limit: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(min(limit, byteCount - offset))
    Self.forEachPart(of: offset..<min(byteCount, offset + limit)) { part in
      guard let start: UnsafeMutablePointer<UInt8> = find(part.lowerBound) else {
        bytes += repeatElement(0, count: part.count)
        return
      }
      bytes += UnsafeBufferPointer(start: start, count: part.count)
    }
    return bytes
  }

  /// The bytes end within the array.
  mutating func write(_ bytes: UnsafeRawBufferPointer, at offset: Int, in heap: ValueHeap) {
    Self.forEachPart(of: offset..<(offset + bytes.count)) { part in
      let source: UnsafeRawBufferPointer = UnsafeRawBufferPointer(
        rebasing: bytes[(part.lowerBound - offset)..<(part.upperBound - offset)])
      guard find(part.lowerBound) != nil || source.contains(where: { $0 != 0 }) else { return }
      let top: ValueBlock = editableRoot(in: heap)
      UnsafeMutableRawBufferPointer(start: editable(part.lowerBound, below: top, in: heap), count: part.count)
        .copyMemory(from: source)
    }
  }

  // MARK: the whole array

  func copy(in heap: ValueHeap) -> PagedBits {
    func copied(_ block: ValueBlock, _ level: Int) -> ValueBlock {
      let copy: ValueBlock = heap.copy(block)
      for i in 0..<Self.fanout where level > 0 {
        Self.children(copy)[i] = Self.children(block)[i].map { copied($0, level - 1) }
      }
      return copy
    }
    var other: PagedBits = self
    other.root = root.map { copied($0, depth) }
    return other
  }

  /// Discards the pages from number `page` on, and each node after its last page, while there are `steps`. Returns
  /// whether all are gone.
  func free(from page: inout Int, steps: inout Int, in heap: ValueHeap) -> Bool {
    func release(_ block: ValueBlock?, _ level: Int, first: Int) -> Bool {
      let span: Int = 1 << (level * Self.fanoutShift)
      if let block {
        guard steps > 0 else { return false }
        if level > 0 {
          let childSpan: Int = span / Self.fanout
          for i in ((page - first) / childSpan)..<Self.fanout {
            guard release(Self.children(block)[i], level - 1, first: first + i * childSpan) else { return false }
          }
        }
        heap.discard(block)
        steps -= 1
      }
      page = first + span
      return true
    }
    return release(root, depth, first: 0)
  }
}
