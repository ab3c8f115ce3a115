internal import TernEngine

/// The documents that have one term, in the manner of a Roaring bitmap (Chambi et al., 2016). A change copies the
/// blocks that a snapshot can reach.
///
/// ```
/// word     0: empty │ slot << 1 | 1: a single one │ a block
/// block    heap header │ count UInt32 │ is sparse UInt32 │ content
/// content  sparse root: sorted UInt32 slots                other root: a chunk or nil for each 16384 slots
///          sparse chunk: sorted UInt16 offsets             other chunk: a bit for each offset
/// ```
struct SlotSet {
  private static let chunkBits: UInt32 = 14
  private static let bitmapBytes: Int = 2048

  private var word: UInt

  @inline(__always) private var root: Part? { word & 1 == 0 ? ValueBlock(bitPattern: word).map(Part.init) : nil }
  @inline(__always) var count: Int { root?.count ?? Int(word & 1) }
  var isEmpty: Bool { word == 0 }

  @inline(__always) private static func offset(_ slot: UInt32) -> UInt16 {
    UInt16(truncatingIfNeeded: slot & (1 &<< chunkBits &- 1))
  }

  @inline(__always)
  func contains(_ slot: UInt32) -> Bool {
    guard let root else { return word == UInt(slot) &<< 1 | 1 }
    if root.isSparse { return root.search(slot).isPresent }
    let number: Int = Int(slot &>> Self.chunkBits)
    guard number < root.capacity(Part?.self), let chunk: Part = root.elements(Part?.self)[number] else { return false }
    return chunk.isSparse ? chunk.search(Self.offset(slot)).isPresent : chunk.hasBit(Self.offset(slot))
  }

  /// In ascending order.
  @inline(__always)
  func forEach(_ body: (UInt32) -> Void) {
    guard let root else { return word == 0 ? () : body(UInt32(truncatingIfNeeded: word &>> 1)) }
    guard !root.isSparse else {
      return UnsafeBufferPointer(start: root.elements(UInt32.self), count: root.count).forEach(body)
    }
    for number in 0..<root.capacity(Part?.self) {
      let base: UInt32 = UInt32(truncatingIfNeeded: number) &<< Self.chunkBits
      root.elements(Part?.self)[number]?.forEachOffset { body(base | UInt32($0)) }
    }
  }

  /// Sets a bit for each slot. `words` has room for all of them.
  func add(to words: UnsafeMutableBufferPointer<UInt64>) {
    func add(_ slot: UInt32) { words[Int(slot &>> 6)] |= 1 &<< UInt64(slot) }
    guard let root, !root.isSparse else { return forEach(add) }
    for number in 0..<root.capacity(Part?.self) {
      guard let chunk: Part = root.elements(Part?.self)[number] else { continue }
      let base: UInt32 = UInt32(truncatingIfNeeded: number) &<< Self.chunkBits
      guard !chunk.isSparse else {
        chunk.forEachOffset { add(base | UInt32($0)) }
        continue
      }
      let first: Int = Int(base &>> 6)
      for i in 0..<min(Self.bitmapBytes / 8, words.count - first) {
        words[first &+ i] |= chunk.elements(UInt64.self)[i]
      }
    }
  }

  var slots: [UInt32] {
    [UInt32](unsafeUninitializedCapacity: count) { buffer, filled in
      var count: Int = 0
      forEach {
        buffer[count] = $0
        count &+= 1
      }
      filled = count
    }
  }

  /// The slot must not be in the set.
  mutating func insert(_ slot: UInt32, _ heap: ValueHeap) {
    guard word != 0 else {
      word = UInt(slot) &<< 1 | 1
      return
    }
    var top: Part =
      root?.editable(heap) ?? Part(bytes: 8, isSparse: true, heap).adding(UInt32(truncatingIfNeeded: word &>> 1), heap)
    // Chunks pay off when each gets several slots.
    if top.isSparse, top.count >= min(1000, 8 + Int(max(slot, top.elements(UInt32.self)[top.count - 1]) >> 11)) {
      let sparse: Part = top
      top = Part(bytes: 8, isSparse: false, heap)
      for i in 0..<sparse.count { top = Self.insert(sparse.elements(UInt32.self)[i], below: top, heap) }
      heap.discard(sparse.block)
    }
    word = UInt(bitPattern: (top.isSparse ? top.adding(slot, heap) : Self.insert(slot, below: top, heap)).block)
  }

  private static func insert(_ slot: UInt32, below root: Part, _ heap: ValueHeap) -> Part {
    let number: Int = Int(slot &>> chunkBits)
    let root: Part = number < root.capacity(Part?.self) ? root : root.resized(to: 8 * (number + 1), heap)
    var chunk: Part = root.elements(Part?.self)[number]?.editable(heap) ?? Part(bytes: 16, isSparse: true, heap)
    if chunk.isSparse, chunk.count == bitmapBytes / 2 { chunk = chunk.converted(bytes: bitmapBytes, heap) }
    if chunk.isSparse { chunk = chunk.adding(offset(slot), heap) } else { chunk.flip(offset(slot), count: 1) }
    root.elements(Part?.self)[number] = chunk
    root.count &+= 1
    return root
  }

  /// The slot must be in the set.
  mutating func remove(_ slot: UInt32, _ heap: ValueHeap) {
    guard count > 1, let top: Part = root?.editable(heap) else {
      _ = discard(heap)
      word = 0
      return
    }
    guard !top.isSparse else {
      word = UInt(bitPattern: top.removing(slot, heap).block)
      return
    }
    word = UInt(bitPattern: top.block)
    top.count -= 1
    let place: UnsafeMutablePointer<Part?> = top.elements(Part?.self) + Int(slot &>> Self.chunkBits)
    guard var chunk: Part = place.pointee?.editable(heap) else { return }
    if chunk.isSparse {
      chunk = chunk.removing(Self.offset(slot), heap)
    } else {
      chunk.flip(Self.offset(slot), count: -1)
    }
    if !chunk.isSparse, chunk.count < Self.bitmapBytes / 4 {
      chunk = chunk.converted(bytes: Self.bitmapBytes / 2, heap)
    }
    place.pointee = chunk.count == 0 ? nil : chunk
    if chunk.count == 0 { heap.discard(chunk.block) }
  }

  /// Discards all blocks without changing any, and returns about their number.
  func discard(_ heap: ValueHeap) -> Int {
    guard let root else { return 0 }
    let chunks: Int = root.isSparse ? 0 : root.capacity(Part?.self)
    for number in 0..<chunks { if let chunk: Part = root.elements(Part?.self)[number] { heap.discard(chunk.block) } }
    heap.discard(root.block)
    return chunks + 1
  }
}

/// A block of a `SlotSet`. The functions that change it need an editable one, and return it or its replacement.
private struct Part {
  let block: ValueBlock

  init(_ block: ValueBlock) { self.block = block }

  init(bytes: Int, isSparse: Bool, _ heap: ValueHeap) {
    block = heap.allocate(8 + bytes)
    block.storeBytes(of: isSparse ? 1 : 0, toByteOffset: 12, as: UInt32.self)
  }

  var count: Int {
    get { Int(block.load(fromByteOffset: 8, as: UInt32.self)) }
    nonmutating set { block.storeBytes(of: UInt32(truncatingIfNeeded: newValue), toByteOffset: 8, as: UInt32.self) }
  }
  var isSparse: Bool { block.load(fromByteOffset: 12, as: UInt32.self) == 1 }

  func elements<Element>(_: Element.Type) -> UnsafeMutablePointer<Element> {
    (block + 16).assumingMemoryBound(to: Element.self)
  }
  func capacity<Element>(_: Element.Type) -> Int { (ValueHeap.byteCount(block) &- 16) / MemoryLayout<Element>.stride }
  func editable(_ heap: ValueHeap) -> Part { Part(heap.editable(block)) }

  func resized(to bytes: Int, _ heap: ValueHeap) -> Part {
    let new: Part = Part(heap.allocate(8 + bytes))
    (new.block + 8).copyMemory(from: block + 8, byteCount: 8 + min(bytes, capacity(UInt8.self)))
    heap.discard(block)
    return new
  }

  /// Without branches that depend on the data.
  @inline(__always)
  func search<Element: FixedWidthInteger>(_ value: Element) -> (position: Int, isPresent: Bool) {
    let elements: UnsafeMutablePointer<Element> = elements(Element.self)
    var (low, width): (Int, Int) = (0, count)
    guard width > 0 else { return (0, false) }
    while width > 1 {
      let half: Int = width &>> 1
      low &+= half & (Int(truncatingIfNeeded: elements[low &+ half]) &- Int(truncatingIfNeeded: value) &- 1) &>> 63
      width &-= half
    }
    return (elements[low] < value ? low &+ 1 : low, elements[low] == value)
  }

  func adding<Element: FixedWidthInteger>(_ value: Element, _ heap: ValueHeap) -> Part {
    let (count, stride): (Int, Int) = (count, MemoryLayout<Element>.stride)
    let part: Part =
      count < capacity(Element.self) ? self : resized(to: min(count + count / 2 + 2, 1024) * stride, heap)
    let elements: UnsafeMutablePointer<Element> = part.elements(Element.self)
    let position: Int = count == 0 || elements[count &- 1] < value ? count : part.search(value).position
    if position < count { (elements + position + 1).update(from: elements + position, count: count &- position) }
    elements[position] = value
    part.count = count &+ 1
    return part
  }

  func removing<Element: FixedWidthInteger>(_ value: Element, _ heap: ValueHeap) -> Part {
    let place: UnsafeMutablePointer<Element> = elements(Element.self) + search(value).position
    count -= 1
    place.update(from: place + 1, count: elements(Element.self) + count - place)
    return count * 4 + 16 < capacity(Element.self)
      ? resized(to: (count * 2 + 2) * MemoryLayout<Element>.stride, heap) : self
  }

  func hasBit(_ offset: UInt16) -> Bool { elements(UInt64.self)[Int(offset &>> 6)] &>> UInt64(offset) & 1 == 1 }

  func flip(_ offset: UInt16, count change: Int) {
    elements(UInt64.self)[Int(offset &>> 6)] ^= 1 &<< UInt64(offset)
    count &+= change
  }

  @inline(__always)
  func forEachOffset(_ body: (UInt16) -> Void) {
    guard !isSparse else { return UnsafeBufferPointer(start: elements(UInt16.self), count: count).forEach(body) }
    for i in 0..<capacity(UInt64.self) {
      var bits: UInt64 = elements(UInt64.self)[i]
      while bits != 0 {
        body(UInt16(truncatingIfNeeded: i &<< 6 | bits.trailingZeroBitCount))
        bits &= bits &- 1
      }
    }
  }

  /// The same chunk in the other form.
  func converted(bytes: Int, _ heap: ValueHeap) -> Part {
    var new: Part = Part(bytes: bytes, isSparse: !isSparse, heap)
    forEachOffset { if new.isSparse { new = new.adding($0, heap) } else { new.flip($0, count: 1) } }
    heap.discard(block)
    return new
  }
}
