internal import CTern

/// Free memory on its way back to the system.
package struct IdlePages: @unchecked Sendable {
  fileprivate let slabs: [Block]
  fileprivate let blocks: [Block]

  /// Makes system calls, so call it without the lock, and once.
  package func purge() {
    for slab in slabs { tern_pages_discard(slab, Slabs.slabBytes) }
    for block in blocks { LargeBlocks.purge(block) }
  }
}

/// The steps of `Compactor`. None may run while a savepoint is open.
extension Heap {
  /// The blocks on the free lists.
  var listedBytes: Int { state.pointee.slabs.takenBytes - (usedBytes - state.pointee.large.liveBytes) }
  var hasLongLists: Bool { listedBytes > 256 << 10 + usedBytes / 256 }
  /// Resident memory that is free for new data.
  var sparedBytes: Int {
    listedBytes + state.pointee.slabs.fragmentedBytes + state.pointee.slabs.emptyBytes + state.pointee.large.freedBytes
  }

  /// Returns blocks from the free list of one size to their slabs. The list is empty if any `steps` remain.
  func drainList(size: Int, steps: inout Int) {
    while steps > 0, let block: Block = state.pointee.free[size / 4] {
      state.pointee.free[size / 4] = block.nextFree
      state.pointee.slabs.putBack(block, size: size)
      steps -= 1
    }
  }

  @inline(__always)
  func isInSparseSlab(_ block: Block, _ kind: BlockKind) -> Bool {
    byteCount(block, kind) <= Slabs.blockBytesMax && state.pointee.slabs.isInSparseSlab(block)
  }

  /// Moves a block out of a sparse slab, and returns its present address. The block that refers to it must be writable.
  ///
  /// - Parameters:
  ///   - thaws: also copies a block that a snapshot holds, so that the result is writable
  ///   - willMove: gets the copy while the original is still intact
  @inline(__always)
  func compacted(_ block: Block, _ kind: BlockKind, thaws: Bool = false, willMove: (Block) -> Void = { _ in }) -> Block
  {
    guard thaws && isFrozen(block) || isInSparseSlab(block, kind) else { return block }
    let size: Int = byteCount(block, kind)
    let copy: Block = allocate(size)
    copy.copyMemory(from: block, byteCount: size)
    copy.storeBytes(of: birthStamp, as: UInt32.self)
    willMove(copy)
    state.pointee.movedBlocks += 1
    if isFrozen(block) { discard(block, kind) } else { returnToSlab(block, kind) }
    return copy
  }

  /// Like `release`, without the free lists.
  func returnToSlab(_ block: Block, _ kind: BlockKind) {
    let size: Int = byteCount(block, kind)
    guard size <= Slabs.blockBytesMax else { return free(block, size) }
    state.pointee.usedBytes -= size
    state.pointee.slabs.putBack(block, size: size)
  }

  var hasIdlePages: Bool { state.pointee.slabs.hasIdle || state.pointee.large.hasIdle }

  func takeIdlePages() -> IdlePages {
    IdlePages(slabs: state.pointee.slabs.takeIdle(atMost: 16), blocks: state.pointee.large.takeIdle(atMost: 32))
  }

  func didPurge(_ pages: IdlePages) { state.pointee.slabs.addUnused(pages.slabs) }
}
