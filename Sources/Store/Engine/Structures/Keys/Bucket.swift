internal import CTern

/// One cache line of a segment:
///
/// ```
/// 0 nine tags (0: the slot is free) │ 9 overflow count │ 10 nine addresses of entries, 48 bits each
/// ```
///
/// Systems with a larger address space use it only on request.
struct Bucket {
  @inline(__always) static var slots: Int { 9 }

  /// The part of a bucket that holds the address of one entry.
  struct Slot {
    /// Two bytes before the address, so that one load within the cache line reads it.
    fileprivate let word: Block

    @inline(__always) var entry: Entry {
      get { Entry(Block(bitPattern: word.loadUnaligned(as: UInt.self) &>> 16).unsafelyUnwrapped) }
      nonmutating set {
        let address: UInt = UInt(bitPattern: newValue.block)
        word.storeBytes(of: UInt16(truncatingIfNeeded: address), toByteOffset: 2, as: UInt16.self)
        word.storeBytes(of: UInt32(truncatingIfNeeded: address &>> 16), toByteOffset: 4, as: UInt32.self)
      }
    }

    /// The same slot in a copy of the segment.
    @inline(__always) func moved(from segment: Block, to copy: Block) -> Slot { Slot(word: copy + (word - segment)) }
    @inline(__always) func bucketIndex(in segment: Block) -> Int { (word - segment) &>> 6 &- 1 }

    @inline(__always)
    func clear() {
      let offset: UInt8 = UInt8(truncatingIfNeeded: UInt(bitPattern: word)) & 63
      (word - Int(offset)).storeBytes(of: 0, toByteOffset: Int(offset / 6) &- 1, as: UInt8.self)
    }
  }

  let line: Block

  @inline(__always) init(line: Block) { self.line = line }
  @inline(__always) init(_ segment: Block, _ index: Int) { line = segment + (64 &+ index &* 64) }

  @inline(__always) subscript(index: Int) -> Slot { Slot(word: line + (8 &+ index &* 6)) }

  /// A bit for each slot with this tag.
  @inline(__always) func matches(_ tag: UInt8) -> UInt32 { tern_equal_bytes(line, tag) & 0x1ff }

  @inline(__always) func entry(at index: Int) -> Entry? {
    line.load(fromByteOffset: index, as: UInt8.self) == 0 ? nil : self[index].entry
  }

  /// Returns false if the bucket is full.
  @inline(__always)
  func add(_ entry: Entry, tag: UInt8) -> Bool {
    let free: UInt32 = matches(0)
    guard free != 0 else { return false }
    self[free.trailingZeroBitCount].entry = entry
    line.storeBytes(of: tag, toByteOffset: free.trailingZeroBitCount, as: UInt8.self)
    return true
  }

  /// The number of entries that found this bucket full, and are in a later one. It sticks at its maximum.
  @inline(__always) var overflowCount: UInt8 {
    get { line.load(fromByteOffset: 9, as: UInt8.self) }
    nonmutating set { if overflowCount != .max { line.storeBytes(of: newValue, toByteOffset: 9, as: UInt8.self) } }
  }

  @inline(__always)
  func forEachSlot(_ body: (Slot) -> Void) {
    var used: UInt32 = matches(0) ^ 0x1ff
    while used != 0 {
      body(self[used.trailingZeroBitCount])
      used &= used &- 1
    }
  }
}
