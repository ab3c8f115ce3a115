internal import CTern

/// Blocks that are too large for a slab. They come from malloc, with a header before them.
///
/// malloc rarely gives pages in the middle of its heap back to the system. So a freed block waits here: an allocation
/// hands it to malloc for reuse, and otherwise it is purged.
struct LargeBlocks {
  private struct Header {
    var previous: Block?
    var next: Block?
    let size: Int
    var note: Int = 0
  }

  /// A doubly linked list, the newest first.
  private var live: Block?
  /// The next block for `continueWalk`.
  private var cursor: Block?
  /// A stack, linked by `next`.
  private var freed: Block?
  private(set) var liveBytes: Int = 0
  private(set) var freedBytes: Int = 0
  // As the counts of `Slabs`.
  private var unneededBytes: Int = 0
  private var idleBytes: Int = 0

  var hasIdle: Bool { idleBytes > 0 }

  @inline(__always)
  private static func header(_ block: Block) -> UnsafeMutablePointer<Header> {
    block.assumingMemoryBound(to: Header.self) - 1
  }

  /// A word for the block's owner.
  @inline(__always) static func note(of block: Block) -> Int { header(block).pointee.note }
  static func setNote(of block: Block, _ note: Int) { header(block).pointee.note = note }

  mutating func destroy() {
    while let block: Block = live { free(block) }
    while let block: Block = popFreed() { Self.header(block).deallocate() }
  }

  mutating func allocate(_ size: Int) -> Block {
    let remaining: Int = freedBytes - size
    while freedBytes > remaining, let block: Block = popFreed() { Self.header(block).deallocate() }
    (unneededBytes, idleBytes) = (min(unneededBytes, freedBytes), min(idleBytes, freedBytes))
    let start: Block = .allocate(byteCount: MemoryLayout<Header>.stride + size, alignment: 16)
    let block: Block = Block(start.initializeMemory(as: Header.self, to: Header(next: live, size: size)) + 1)
    if let live { Self.header(live).pointee.previous = block }
    live = block
    liveBytes += size
    return block
  }

  @inline(never)
  mutating func free(_ block: Block) {
    let header: Header = Self.header(block).pointee
    if cursor == block { cursor = header.next }
    if let previous: Block = header.previous {
      Self.header(previous).pointee.next = header.next
    } else {
      live = header.next
    }
    if let next: Block = header.next { Self.header(next).pointee.previous = header.previous }
    Self.header(block).pointee.next = freed
    freed = block
    liveBytes -= header.size
    freedBytes += header.size
  }

  private mutating func popFreed() -> Block? {
    guard let block: Block = freed else { return nil }
    freed = Self.header(block).pointee.next
    freedBytes -= Self.header(block).pointee.size
    return block
  }

  /// Begins a walk over the blocks that are live now. Blocks may be allocated and freed during it.
  mutating func beginWalk() { cursor = live }

  /// nil at the end.
  mutating func continueWalk() -> Block? { cursor.flatMap { exchange(&cursor, with: Self.header($0).pointee.next) } }

  // MARK: purging

  mutating func age() { (idleBytes, unneededBytes) = (unneededBytes, freedBytes) }

  /// The caller passes them to `purge`.
  mutating func takeIdle(atMost limit: Int) -> [Block] {
    var blocks: [Block] = []
    while blocks.count < limit, hasIdle, let block: Block = popFreed() {
      idleBytes -= Self.header(block).pointee.size
      unneededBytes -= Self.header(block).pointee.size
      blocks.append(block)
    }
    return blocks
  }

  /// Needs no lock.
  static func purge(_ block: Block) {
    tern_pages_discard(block, header(block).pointee.size)
    header(block).deallocate()
  }
}
