internal import TernEngine

/// Sorts the keys of all trees in bounded steps: a sample sort over a stack of `KeyPile`s.
///
/// A pile that fits into one batch is sorted and handed out. A larger one is split: its first batch provides the
/// splitters, and batch after batch is distributed among new piles, the one with the lowest keys on top. The scan finds
/// keys in the order of their hashes, so a batch is a fair sample. Chunks are freed as they are read, so each key is in
/// memory once.
///
/// Between steps the piles are listed in one heap block, so rollbacks, snapshots and `maxmemory` include them.
struct KeySorter {
  /// Each part has one chunk that is not full.
  private static let partsMax: Int = 512

  /// The rest of the pile that is being split.
  private var source: KeyPile = KeyPile(tree: 0)
  /// The lowest key of each of its parts but the first. The parts are at the top of the stack.
  private var splitters: KeyPile = KeyPile(tree: 0)
  /// Until the first step, one pile for each tree.
  private var stack: [KeyPile]

  init(trees: Int) { stack = (0..<trees).map(KeyPile.init) }

  /// Reads a block from `stored`, and discards it.
  init(taking block: ValueBlock, _ heap: ValueHeap) {
    let piles: UnsafeBufferPointer<KeyPile> = Self.piles(in: block)
    source = piles[0]
    splitters = piles[1]
    stack = Array(piles[2...])
    heap.discard(block)
  }

  /// nil if nothing is left.
  func stored(in heap: ValueHeap) -> ValueBlock? {
    guard !isFinished else { return nil }
    let piles: [KeyPile] = [source, splitters] + stack
    let block: ValueBlock = heap.allocateUninitialized(piles.count * MemoryLayout<KeyPile>.stride)
    (block + ValueHeap.headerBytes).initializeMemory(as: KeyPile.self, from: piles, count: piles.count)
    return block
  }

  static func piles(in block: ValueBlock) -> UnsafeBufferPointer<KeyPile> {
    UnsafeBufferPointer(
      start: (block + ValueHeap.headerBytes).assumingMemoryBound(to: KeyPile.self),
      count: (ValueHeap.byteCount(block) - ValueHeap.headerBytes) / MemoryLayout<KeyPile>.stride)
  }

  var isFinished: Bool { stack.isEmpty }
  /// The size of the keys that were not handed out yet.
  var byteCount: Int { stack.reduce(source.byteCount) { $0 + $1.byteCount } }

  /// Only before the first step.
  @inline(__always)
  mutating func add(_ key: RawBytes, to tree: Int, isUnique: Bool, _ heap: ValueHeap) {
    stack[tree].append(key, isUnique: isUnique, heap)
  }

  /// Sorts about `batchBytes`, and returns the number of bytes.
  ///
  /// - Parameter emit: gets keys that are greater than all earlier ones of their tree
  mutating func step(batchBytes: Int, _ heap: ValueHeap, emit: (_ tree: Int, borrowing SortedBatch) -> Void) -> Int {
    let isNewPile: Bool = source.isEmpty
    if isNewPile, let next: KeyPile = stack.popLast() { source = next }
    guard !source.isEmpty else { return 0 }
    let size: Int = source.byteCount
    let batch = SortedBatch(source, bytesMin: batchBytes)
    for _ in 0..<batch.chunkCount { source.discardTop(heap) }
    if isNewPile, source.isEmpty {
      emit(source.tree, batch)
      return size
    }
    // Parts are uneven. With a margin, few have to be split again.
    if isNewPile {
      beginSplit(into: min(size / (batchBytes * 5 / 8) + 1, Self.partsMax, batch.count), sample: batch, heap)
    }
    distribute(batch, heap)
    while source.isEmpty, !splitters.isEmpty { splitters.discardTop(heap) }
    return size - source.byteCount
  }

  /// Each part will be smaller than the pile: it lacks a key of the sample, or the sample's duplicates.
  private mutating func beginSplit(into parts: Int, sample: borrowing SortedBatch, _ heap: ValueHeap) {
    for part in 1..<parts { splitters.append(sample[part * sample.count / parts], isUnique: false, heap) }
    stack += repeatElement(KeyPile(tree: source.tree), count: parts)
  }

  private mutating func distribute(_ batch: borrowing SortedBatch, _ heap: ValueHeap) {
    let bounds = SortedBatch(splitters, bytesMin: .max)
    var start: Int = 0
    for part in 0...bounds.count {
      let end: Int = part < bounds.count ? batch.rank(of: bounds[part]) : batch.count
      var pile: KeyPile = stack[stack.count - 1 - part]
      for i in start..<end { pile.append(batch[i], isUnique: batch.isUnique(i), heap) }
      stack[stack.count - 1 - part] = pile
      start = end
    }
  }
}
