internal import CTern
internal import TernEngine
internal import TernIndex

/// Gives names small numbers, from 1 on, and reuses them. The caller keeps the names. It uses linear hashing (Litwin,
/// 1980): each new name splits at most one bucket, so no write waits for the table to grow. All zero bytes are an empty
/// table.
struct SlotTable {
  struct Link {
    /// The next slot in the bucket, or in the list of free slots; 0 at the end.
    var next: UInt32
    var hash: UInt32
  }

  static let countMax: Int = 1 << 31

  private(set) var heads: PagedArray<UInt32>
  private(set) var links: PagedArray<Link>
  private(set) var count: Int
  /// The greatest slot that was ever used, which is also the number of buckets.
  private(set) var last: Int
  private var free: UInt32

  var byteCount: Int { heads.byteCount + links.byteCount }

  @inline(__always)
  private func bucket(_ hash: UInt32) -> Int {
    let mask: Int = 1 &<< (64 &- last.leadingZeroBitCount) &- 1
    return Int(hash) & mask < last ? Int(hash) & mask : Int(hash) & mask &>> 1
  }

  @inline(__always)
  func find(_ hash: UInt32, where isEqual: (UInt32) -> Bool) -> UInt32? {
    var slot: UInt32 = heads.address(bucket(hash))?.pointee ?? 0
    while slot != 0, let link: Link = links.address(Int(slot))?.pointee {
      if link.hash == hash, isEqual(slot) { return slot }
      slot = link.next
    }
    return nil
  }

  func prefetch(_ hash: UInt32) { tern_prefetch(heads.address(bucket(hash))) }

  mutating func add(_ hash: UInt32, _ heap: ValueHeap) -> UInt32 {
    var slot: UInt32 = free
    if slot == 0 {
      split(heap)
      slot = UInt32(truncatingIfNeeded: last)
    } else {
      free = links.address(Int(slot))?.pointee.next ?? 0
    }
    push(slot, hash, heap)
    count += 1
    return slot
  }

  mutating func remove(_ slot: UInt32, _ heap: ValueHeap) {
    let link: UnsafeMutablePointer<Link> = links.editable(Int(slot), heap)
    let bucket: Int = bucket(link.pointee.hash)
    var (previous, next): (UInt32, UInt32) = (0, heads.address(bucket)?.pointee ?? 0)
    while next != slot, next != 0 { (previous, next) = (next, links.address(Int(next))?.pointee.next ?? 0) }
    if previous == 0 {
      heads.editable(bucket, heap).pointee = link.pointee.next
    } else {
      links.editable(Int(previous), heap).pointee.next = link.pointee.next
    }
    (link.pointee.next, free) = (free, slot)
    count -= 1
  }

  private mutating func push(_ slot: UInt32, _ hash: UInt32, _ heap: ValueHeap) {
    let head: UnsafeMutablePointer<UInt32> = heads.editable(bucket(hash), heap)
    links.editable(Int(slot), heap).pointee = Link(next: head.pointee, hash: hash)
    head.pointee = slot
  }

  private mutating func split(_ heap: ValueHeap) {
    let head: UnsafeMutablePointer<UInt32> = heads.editable(bucket(UInt32(truncatingIfNeeded: last)), heap)
    var slot: UInt32 = head.pointee
    head.pointee = 0
    last += 1
    while slot != 0, let link: Link = links.address(Int(slot))?.pointee {
      push(slot, link.hash, heap)
      slot = link.next
    }
    tern_prefetch(links.address(Int(heads.address(bucket(UInt32(truncatingIfNeeded: last)))?.pointee ?? 0)))
  }
}

extension ByteHash {
  func short(_ bytes: RawBytes) -> UInt32 { UInt32(truncatingIfNeeded: of(bytes)) }
}
