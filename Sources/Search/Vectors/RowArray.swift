internal import TernEngine
internal import TernIndex

/// Rows of one size on the engine's heap, several in a block. All zero bytes are an empty array, and a copy is a
/// snapshot.
///
/// With a block for each row, the vectors would alternate with the documents that they come from, and a scan would not
/// read consecutive memory.
///
/// ```
/// block:  header | rows in use (Int) | padding to a cache line | row | row | …
/// ```
struct RowArray: BitwiseCopyable {
  private var blocks: PagedArray<ValueBlock?> = PagedArray()
  private var blockCount: Int = 0
  private var rowBytes: Int = 0
  /// A block has `1 << shift` rows.
  private var shift: Int = 0

  private var blockBytes: Int { 8 + 56 + rowBytes << shift }
  var byteCount: Int { blocks.byteCount + blockCount * (ValueHeap.headerBytes + blockBytes) }

  private static func rows(_ block: ValueBlock) -> UnsafeMutableRawPointer {
    block + (16 &+ (-16 &- Int(bitPattern: block)) & 63)
  }
  private static func used(_ block: ValueBlock) -> UnsafeMutablePointer<Int> {
    (block + 8).assumingMemoryBound(to: Int.self)
  }
  private func offset(_ row: UInt32) -> Int { (Int(row) & (1 &<< shift &- 1)) &* rowBytes }

  /// A row that is in use.
  @inline(__always)
  subscript(row: UInt32) -> UnsafeMutableRawPointer {
    Self.rows(blocks.address(Int(row) &>> shift).unsafelyUnwrapped.pointee.unsafelyUnwrapped) + offset(row)
  }

  /// A row that is in use, for changing it during this command.
  mutating func editable(_ row: UInt32, _ heap: ValueHeap) -> UnsafeMutableRawPointer {
    Self.rows(editableBlock(row, heap)) + offset(row)
  }

  /// Begins to use a row, which has any content. The sizes are the same in every call.
  ///
  /// - Parameter blockBytesMax: bounds what a change copies under a snapshot
  mutating func add(_ row: UInt32, bytes: Int, blockBytesMax: Int, _ heap: ValueHeap) -> UnsafeMutableRawPointer {
    rowBytes = bytes
    shift = Int.bitWidth - 1 - max(1, blockBytesMax / bytes).leadingZeroBitCount
    let block: ValueBlock = editableBlock(row, heap)
    Self.used(block).pointee += 1
    return Self.rows(block) + offset(row)
  }

  mutating func remove(_ row: UInt32, _ heap: ValueHeap) {
    let block: ValueBlock = editableBlock(row, heap)
    Self.used(block).pointee -= 1
    guard Self.used(block).pointee == 0 else { return }
    heap.discard(block)
    blocks.editable(Int(row) >> shift, heap).pointee = nil
    blockCount -= 1
  }

  private mutating func editableBlock(_ row: UInt32, _ heap: ValueHeap) -> ValueBlock {
    let place: UnsafeMutablePointer<ValueBlock?> = blocks.editable(Int(row) >> shift, heap)
    let block: ValueBlock
    if let old: ValueBlock = place.pointee {
      block = heap.editable(old)
      // The copy may need another padding.
      let copied: UnsafeMutableRawPointer = block + (Self.rows(old) - old)
      if copied != Self.rows(block) { Self.rows(block).copyMemory(from: copied, byteCount: rowBytes << shift) }
    } else {
      block = heap.allocateUninitialized(blockBytes)
      Self.used(block).pointee = 0
      blockCount += 1
    }
    place.pointee = block
    return block
  }

  func discard(from done: inout Int, steps: inout Int, _ heap: ValueHeap) -> Bool {
    blocks.discardWithBlocks(from: &done, steps: &steps, heap)
  }
}

extension PagedArray<ValueBlock?> {
  func discardWithBlocks(from done: inout Int, steps: inout Int, _ heap: ValueHeap) -> Bool {
    discard(from: &done, steps: &steps, heap) { blocks, steps in
      for case let block? in blocks {
        heap.discard(block)
        steps -= 1
      }
    }
  }
}

extension PagedArray<UInt32> {
  subscript(i: UInt32) -> UInt32 { address(Int(i))?.pointee ?? 0 }

  @inline(never)
  mutating func set(_ i: UInt32, to value: UInt32, _ heap: ValueHeap) { editable(Int(i), heap).pointee = value }
}

/// Hands out numbers from 1, and those that were given back first.
struct NumberPool: BitwiseCopyable {
  /// For each free number, the next one.
  private(set) var chain: PagedArray<UInt32> = PagedArray()
  private var firstFree: UInt32 = 0
  private(set) var highest: UInt32 = 0
  /// The numbers in use.
  private(set) var count: Int = 0

  mutating func take() -> UInt32 {
    count += 1
    if firstFree == 0 {
      highest += 1
      return highest
    }
    defer { firstFree = chain[firstFree] }
    return firstFree
  }

  mutating func giveBack(_ number: UInt32, _ heap: ValueHeap) {
    count -= 1
    chain.set(number, to: firstFree, heap)
    firstFree = number
  }
}
