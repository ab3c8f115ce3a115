internal import CTern

/// The memory of small blocks: slabs of 64 KB, each with blocks of one size class.
///
/// ```
/// region of 16 MB, aligned to that:   256 descriptors │ slab 1 │ slab 2 │ … │ slab 255
///
/// unused ──► with room (in the ring of its class) ◄──► full
///   ▲            │ ▲
///   └── purge ── empty
/// ```
///
/// `Heap` keeps free lists in front of this, so most allocations never touch a descriptor. A block on such a list
/// counts as taken.
struct Slabs {
  static var slabBytes: Int { 64 << 10 }
  static var blockBytesMax: Int { 4096 }
  private static var regionBytes: Int { 16 << 20 }

  private typealias Slab = UnsafeMutablePointer<Descriptor>

  private struct Descriptor {
    var next: Slab
    var previous: Slab
    var free: Block?
    let stride: UInt16
    let capacity: UInt16
    var taken: UInt16 = 0
    /// Blocks from this index on were never used, so their pages need not be resident.
    var touched: UInt16 = 0
  }

  /// For each stride, divided by 4: the slab that is being filled.
  private var rings: [Slab?] = []
  private var regions: [Block] = []
  /// Slabs that are not resident.
  private var unused: [Block] = []
  private var empty: [Block] = []
  /// This many empty slabs have not been needed since the last `age`.
  private var unneededCount: Int = 0
  /// This many have not been needed since the one before.
  private var idleCount: Int = 0
  /// The sum of the sizes of the taken blocks.
  private(set) var takenBytes: Int = 0
  /// Free blocks in slabs that also have taken ones.
  private(set) var fragmentedBytes: Int = 0
  /// The total size of the slabs that have ever become empty.
  private(set) var emptiedBytes: Int = 0
  /// A pass of `Compactor` is under way.
  var isCompacting: Bool = false

  var emptyBytes: Int { empty.count * Self.slabBytes }
  var hasIdle: Bool { idleCount > 0 }

  func destroy() {
    for region in regions {
      // The system may give the addresses to other code.
      region.unpoison(Self.regionBytes)
      tern_pages_unmap(region, Self.regionBytes)
    }
  }

  /// Large sizes of which a slab holds equally many share a class. A multiple of 8 stays one, and so does the size of a
  /// segment.
  private static func stride(for size: Int) -> Int {
    size <= 512 ? size : (slabBytes / (slabBytes / Heap.rounded(size))) & ~7
  }

  @inline(__always)
  private static func slab(of block: Block) -> Slab {
    let offset: Int = Int(bitPattern: block) & (regionBytes - 1)
    return (block - offset).assumingMemoryBound(to: Descriptor.self) + offset / slabBytes
  }

  private static func start(of slab: Slab) -> Block {
    let offset: Int = Int(bitPattern: slab) & (regionBytes - 1)
    return Block(slab) - offset + offset / MemoryLayout<Descriptor>.stride * slabBytes
  }

  // MARK: blocks

  /// Takes between one block and 4 KB of them. Each has the address of the next.
  mutating func takeList(size: Int) -> Block {
    if rings.isEmpty { rings = Array(repeating: nil, count: Self.blockBytesMax / 4 + 1) }
    let stride: Int = Self.stride(for: size)
    let slab: Slab = rings[stride / 4] ?? newSlab(stride: stride)
    let first: Block = slab.pointee.free ?? Self.start(of: slab) + Int(slab.pointee.touched) * stride
    let available: UInt16 =
      (slab.pointee.free == nil ? slab.pointee.capacity : slab.pointee.touched) - slab.pointee.taken
    let count: Int = min(Int(available), Self.blockBytesMax / stride)
    var last: Block = first
    if slab.pointee.free == nil {
      for _ in 1..<count {
        last.nextFree = last + stride
        last += stride
      }
      slab.pointee.touched += UInt16(count)
    } else {
      for _ in 1..<count { last = last.nextFree ?? last }
      slab.pointee.free = last.nextFree
      fragmentedBytes -= count * stride
    }
    last.nextFree = nil
    takenBytes += count * size
    slab.pointee.taken += UInt16(count)
    if slab.pointee.taken == slab.pointee.capacity { unlink(slab) }
    return first
  }

  mutating func putBack(_ block: Block, size: Int) {
    let slab: Slab = Self.slab(of: block)
    if slab.pointee.taken == slab.pointee.capacity { link(slab) }
    block.poison(size)
    block.nextFree = slab.pointee.free
    slab.pointee.free = block
    slab.pointee.taken -= 1
    takenBytes -= size
    fragmentedBytes += Int(slab.pointee.stride)
    guard slab.pointee.taken == 0 else { return }
    unlink(slab)
    fragmentedBytes -= Int(slab.pointee.touched) * Int(slab.pointee.stride)
    emptiedBytes &+= Self.slabBytes
    empty.append(Self.start(of: slab))
  }

  /// Whether compaction should move the block. Slabs are filled one by one, so after a pass over all blocks the
  /// remaining ones are empty.
  func isInSparseSlab(_ block: Block) -> Bool {
    let slab: Slab = Self.slab(of: block)
    return slab.pointee.capacity - slab.pointee.taken >= slab.pointee.capacity / 16
      && rings[Int(slab.pointee.stride) / 4] != slab
  }

  /// Visits the blocks of a slab, also free ones. Slabs are numbered from 0. Returns false if there is no such slab.
  func visitSlab(_ number: Int, _ body: (Block) -> Void) -> Bool {
    let place: (quotient: Int, remainder: Int) = number.quotientAndRemainder(
      dividingBy: Self.regionBytes / Self.slabBytes)
    guard place.quotient < regions.count else { return false }
    let start: Block = regions[place.quotient] + place.remainder * Self.slabBytes
    let slab: Slab = Self.slab(of: start)
    // The descriptor of a slab that was never used is all zeros.
    guard slab.pointee.taken > 0 else { return true }
    for index in 0..<Int(slab.pointee.touched) { body(start + index * Int(slab.pointee.stride)) }
    return true
  }

  // MARK: slabs

  private mutating func newSlab(stride: Int) -> Slab {
    if empty.isEmpty, unused.isEmpty { mapRegion() }
    let slab: Slab = Self.slab(of: empty.popLast() ?? unused.removeLast())
    (unneededCount, idleCount) = (min(unneededCount, empty.count), min(idleCount, empty.count))
    slab.initialize(
      to: Descriptor(next: slab, previous: slab, stride: UInt16(stride), capacity: UInt16(Self.slabBytes / stride)))
    Self.start(of: slab).poison(Self.slabBytes)
    link(slab)
    return slab
  }

  private mutating func mapRegion() {
    // No caller could handle this; the standard library's allocation traps as well.
    guard let region: Block = tern_pages_map_aligned(Self.regionBytes) else {
      preconditionFailure("out of memory: cannot map a region")
    }
    regions.append(region)
    unused += (1..<Self.regionBytes / Self.slabBytes).reversed().lazy.map { region + $0 * Self.slabBytes }
  }

  /// Makes the slab the last of its ring. During a pass it becomes the second, so that the gaps which writes leave in
  /// full slabs are filled first. Otherwise the pass would use up every slab, and empty none.
  private mutating func link(_ slab: Slab) {
    let ring: Int = Int(slab.pointee.stride) / 4
    let next: Slab = (isCompacting ? rings[ring]?.pointee.next : rings[ring]) ?? slab
    let previous: Slab = rings[ring] == nil ? slab : next.pointee.previous
    (slab.pointee.next, slab.pointee.previous) = (next, previous)
    (previous.pointee.next, next.pointee.previous) = (slab, slab)
    rings[ring] = rings[ring] ?? slab
  }

  private mutating func unlink(_ slab: Slab) {
    let (ring, next, previous): (Int, Slab, Slab) = (
      Int(slab.pointee.stride) / 4, slab.pointee.next, slab.pointee.previous
    )
    (previous.pointee.next, next.pointee.previous) = (next, previous)
    if rings[ring] == slab { rings[ring] = next == slab ? nil : next }
  }

  // MARK: purging

  /// Slabs that stay empty from one call to the next are idle.
  mutating func age() { (idleCount, unneededCount) = (unneededCount, empty.count) }

  /// The caller discards their pages, and passes them to `addUnused`.
  mutating func takeIdle(atMost limit: Int) -> [Block] {
    let count: Int = min(limit, idleCount)
    (idleCount, unneededCount) = (idleCount - count, unneededCount - count)
    defer { empty.removeLast(count) }
    return empty.suffix(count)
  }

  mutating func addUnused(_ slabs: [Block]) { unused += slabs }
}
