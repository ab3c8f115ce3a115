/// A stack of words in linked chunks. Appending never copies earlier words, as the doubling of an array causes stalls
/// of milliseconds. The first chunk is kept until `deallocate`.
struct DeadList {
  /// Each snapshot of a busy member needs a chunk, and allocators have their fast path up to a kilobyte.
  private static let chunkWords = 120
  /// Word 0 of a chunk is the address of the chunk before it.
  private var chunk: UnsafeMutablePointer<UInt>?
  private var used = 0
  private(set) var count = 0

  var isEmpty: Bool { count == 0 }

  @inline(__always)
  mutating func append(_ word: UInt) {
    if chunk == nil || used == DeadList.chunkWords { addChunk() }
    chunk?[used] = word
    used &+= 1
    count &+= 1
  }

  @inline(never)
  private mutating func addChunk() {
    let next = UnsafeMutablePointer<UInt>.allocate(capacity: DeadList.chunkWords)
    next[0] = UInt(bitPattern: chunk)
    chunk = next
    used = 1
  }

  mutating func popLast() -> UInt? {
    guard count > 0, let current = chunk else { return nil }
    used -= 1
    count -= 1
    let word = current[used]
    if used == 1, let before = UnsafeMutablePointer<UInt>(bitPattern: current[0]) {
      chunk = before
      used = DeadList.chunkWords
      current.deallocate()
    }
    return word
  }

  /// A word that `popLast` returns soon, or nil.
  @inline(__always) var upcoming: UInt? { used > 12 ? chunk?[used &- 12] : nil }

  func forEach(_ body: (UInt) -> Void) {
    var chunk = chunk
    var end = used
    while let current = chunk {
      for i in stride(from: 1, to: end, by: 1) { body(current[i]) }
      chunk = UnsafeMutablePointer(bitPattern: current[0])
      end = DeadList.chunkWords
    }
  }

  mutating func deallocate() {
    while popLast() != nil {}
    chunk?.deallocate()
    self = DeadList()
  }
}
