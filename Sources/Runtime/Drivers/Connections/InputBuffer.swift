/// Received bytes that the core has not consumed yet. They enter at the end and leave at the beginning.
///
/// The buffer's size counts towards `maxmemory-clients`, so an announced argument gets the space that it needs, not the
/// next power of two.
struct InputBuffer: ~Copyable {
  /// A request that arrives in two parts is usually short. A smaller buffer would soon have to grow.
  static let capacityMin = 16 << 10
  /// The maximum space that is reserved for an announced length. Beyond that the buffer grows with the data, since a
  /// client may announce more than it sends.
  private static let announcedMax = 4 << 20
  private static let growthMax = 1 << 20
  /// The interval between calls of `age` while there is a buffer, and the number of calls without input after which it
  /// is freed. Together these are two seconds, as in Redis.
  static let agingMilliseconds: Int64 = 250
  private static let idleAgeMax = 8

  private var base: UnsafeMutableRawPointer?
  private(set) var capacity = 0
  private var start = 0
  private var end = 0
  /// The maximum size since the last call of `age`, and the number of calls without input.
  private var peak = 0
  private var idleAge = 0

  init() {}

  deinit { Allocator.free(base) }

  var count: Int { end - start }

  /// Valid until the buffer is changed.
  var bytes: UnsafeRawBufferPointer {
    guard let base, count > 0 else { return UnsafeRawBufferPointer(start: nil, count: 0) }
    return UnsafeRawBufferPointer(start: base + start, count: count)
  }

  /// Returns false if the system has no memory for them.
  mutating func append(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard let source = bytes.baseAddress else { return true }
    return append(atMost: bytes.count, announced: 0) { room in
      room.copyMemory(from: source, byteCount: bytes.count)
      return bytes.count
    }
  }

  /// `body` appends up to `more` bytes, and returns their number. Returns false if the system has no memory for them.
  ///
  /// - Parameter announced: the total number of bytes, if it is known
  mutating func append(atMost more: Int, announced: Int, _ body: (UnsafeMutableRawPointer) -> Int) -> Bool {
    guard makeRoom(more, announced), let base else { return false }
    end += min(more, max(0, body(base + end)))
    peak = max(peak, count)
    idleAge = 0
    return true
  }

  private mutating func makeRoom(_ more: Int, _ announced: Int) -> Bool {
    if capacity - end >= more { return true }
    // Bytes are moved only after at least as many have left, so that a long pipeline is not moved repeatedly.
    if start > 0, start >= count {
      moveToFront()
      if capacity - end >= more { return true }
    }
    let wanted = end + more
    let reserve =
      announced >= count + more
      ? min(start + announced, max(Self.announcedMax, 2 * wanted)) : wanted + min(wanted / 4, Self.growthMax)
    return resize(to: max(Self.capacityMin, reserve))
  }

  private mutating func moveToFront() {
    if start > 0, count > 0, let base { base.copyMemory(from: base + start, byteCount: count) }
    (start, end) = (0, count)
  }

  private mutating func resize(to capacity: Int) -> Bool {
    guard let new = Allocator.resize(base, to: capacity) else { return false }
    base = new
    self.capacity = capacity
    return true
  }

  mutating func consume(_ count: Int) {
    start += min(count, self.count)
    if start == end { (start, end) = (0, 0) }
  }

  mutating func removeAll() { (start, end) = (0, 0) }

  /// Frees space that recent requests did not need, and all of it if there were none. Allocating it again for every
  /// long request would cost more than the request, as the system clears each page.
  mutating func age() {
    idleAge += 1
    if idleAge >= Self.idleAgeMax {
      shrink()
    } else if count == 0, peak < capacity / 2 {
      shrink(leaving: max(peak, Self.capacityMin))
    }
    peak = count
  }

  /// Frees all unused space except `spare` bytes.
  mutating func shrink(leaving spare: Int = 0) {
    moveToFront()
    let wanted = count + spare
    guard wanted < capacity else { return }
    if wanted > 0 {
      _ = resize(to: wanted)
    } else {
      Allocator.free(base)
      base = nil
      capacity = 0
    }
  }
}
