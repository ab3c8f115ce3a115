internal import TernEngine

/// Unsorted keys for one tree: a stack of chunks on the heap. Only the top chunk changes, so a copy of this value is a
/// snapshot.
///
/// ```
/// chunk   heap header │ the chunk below │ used bytes │ key …
/// key     length UInt16, + 0x8000 if its values must be unique │ bytes
/// ```
struct KeyPile {
  static let lengthBytes: Int = 2
  static let uniqueFlag: UInt16 = 0x8000

  /// Usually as large as a page, so that the trees reuse the memory of their piles.
  struct Chunk {
    fileprivate static let headerBytes: Int = 24

    let block: ValueBlock

    var below: Chunk? { block.load(fromByteOffset: 8, as: ValueBlock?.self).map(Chunk.init) }
    var keys: RawBytes {
      RawBytes(start: block + Self.headerBytes, count: block.load(fromByteOffset: 16, as: Int.self))
    }
    fileprivate var freeBytes: Int { ValueHeap.byteCount(block) &- Self.headerBytes &- keys.count }

    fileprivate func setUsedBytes(_ count: Int) { block.storeBytes(of: count, toByteOffset: 16, as: Int.self) }
  }

  let tree: Int
  private(set) var top: Chunk?
  /// The size of the keys with their lengths.
  private(set) var byteCount: Int = 0

  init(tree: Int) { self.tree = tree }

  var isEmpty: Bool { top == nil }

  @inline(__always)
  mutating func append(_ key: RawBytes, isUnique: Bool, _ heap: ValueHeap) {
    let size: Int = Self.lengthBytes &+ key.count
    let chunk: Chunk =
      if let top, top.freeBytes >= size { Chunk(block: heap.editable(top.block)) } else { newChunk(for: size, heap) }
    let used: Int = chunk.keys.count
    let end: UnsafeMutableRawPointer = chunk.block + (Chunk.headerBytes &+ used)
    end.storeBytes(of: UInt16(truncatingIfNeeded: key.count) | (isUnique ? Self.uniqueFlag : 0), as: UInt16.self)
    (end + Self.lengthBytes).copy(key)
    chunk.setUsedBytes(used &+ size)
    top = chunk
    byteCount &+= size
  }

  private func newChunk(for size: Int, _ heap: ValueHeap) -> Chunk {
    let chunk = Chunk(
      block: heap.allocateUninitialized(max(Page.bytes, Chunk.headerBytes + size) - ValueHeap.headerBytes))
    chunk.block.storeBytes(of: top?.block, toByteOffset: 8, as: ValueBlock?.self)
    chunk.setUsedBytes(0)
    return chunk
  }

  mutating func discardTop(_ heap: ValueHeap) {
    guard let chunk: Chunk = top else { return }
    top = chunk.below
    byteCount -= chunk.keys.count
    heap.discard(chunk.block)
  }
}
