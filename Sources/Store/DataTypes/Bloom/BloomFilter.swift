internal import CTern
internal import TernEngine

/// A scalable Bloom filter (Almeida et al., 2007): a chain of plain filters, here called layers.
///
/// An item that no layer has goes into the last one. When that holds its capacity, a larger one with half the error
/// rate is added, so the rates add up to the one that was asked for. Sizes and hashes are those of RedisBloom, so both
/// give the same answers and the same files.
///
/// ```
/// root   the heap's header │ Header │ Layer │ Layer …
/// ```
struct BloomFilter {
  struct Header {
    var itemCount: UInt64 = 0
    var layerCount: Int = 0
    var isScaling: Bool
    /// The factor between the capacities of two layers.
    var expansion: UInt64
  }

  struct Layer {
    let capacity: UInt64
    let errorRate: Double
    let hashCount: UInt64
    let bitsPerItem: Double
    let bitCount: UInt64
    var itemCount: UInt64 = 0
    var bits: PagedBits
  }

  /// An item's two hashes. Bit number i is `a + i · b`, modulo the layer's size (Kirsch and Mitzenmacher, 2006).
  struct Hash {
    let a: UInt64
    let b: UInt64

    @inline(__always)
    init(_ item: UnsafeRawBufferPointer) {
      a = MurmurHash.of(item, seed: MurmurHash.multiplier)
      b = MurmurHash.of(item, seed: a)
    }
  }

  /// The bits of all layers. DUMP needs that much memory, even for an empty filter.
  static let bytesMax: Int = 1 << 30
  /// Halving an error rate more often than this leaves nothing of a double.
  static let layersMax: Int = 1024

  private(set) var root: ValueBlock

  init(_ root: ValueBlock) { self.root = root }

  /// Takes over the bits of the layers.
  init(_ header: Header, _ layers: [Layer], in heap: ValueHeap) {
    root = heap.allocateRoot(of: Self.self, MemoryLayout<Header>.stride + layers.count * MemoryLayout<Layer>.stride)
    self.header = header
    self.header.layerCount = layers.count
    _ = self.layers.initialize(from: layers)
  }

  var header: Header {
    @inline(__always) unsafeAddress {
      UnsafePointer((root + ValueHeap.rootHeaderBytes).assumingMemoryBound(to: Header.self))
    }
    @inline(__always) nonmutating unsafeMutableAddress {
      (root + ValueHeap.rootHeaderBytes).assumingMemoryBound(to: Header.self)
    }
  }

  /// At least one.
  @inline(__always) var layers: UnsafeMutableBufferPointer<Layer> {
    let first: ValueBlock = root + (ValueHeap.rootHeaderBytes + MemoryLayout<Header>.stride)
    return UnsafeMutableBufferPointer(start: first.assumingMemoryBound(to: Layer.self), count: header.layerCount)
  }

  /// The size of all layers' bits when each page exists.
  var fullBytes: Int { layers.reduce(0) { $0 + $1.bits.byteCount } }

  @inline(__always)
  func contains(_ hash: Hash) -> Bool {
    // The last layer has the most items.
    var i: Int = header.layerCount
    while i > 0 {
      i &-= 1
      if layers[i].contains(hash) { return true }
    }
    return false
  }

  /// Returns false, and changes nothing, if the filter may have the item already.
  @inline(__always)
  mutating func insert(_ hash: Hash, in heap: ValueHeap) throws(CommandError) -> Bool {
    guard !contains(hash) else { return false }
    if layers[header.layerCount &- 1].isFull { try grow(in: heap) } else { makeEditable(in: heap) }
    layers[header.layerCount &- 1].insert(hash, in: heap)
    header.itemCount &+= 1
    return true
  }

  @inline(__always)
  mutating func makeEditable(in heap: ValueHeap) { root = heap.editable(root) }

  @inline(never)
  private mutating func grow(in heap: ValueHeap) throws(CommandError) {
    guard header.isScaling else { throw CommandError("ERR non scaling filter is full") }
    let last: Layer = layers[header.layerCount - 1]
    let (capacity, overflow): (UInt64, Bool) = last.capacity.multipliedReportingOverflow(by: header.expansion)
    guard !overflow, header.layerCount < Self.layersMax,
      let next: Layer = Layer(capacity: capacity, errorRate: last.errorRate / 2),
      fullBytes + next.bits.byteCount <= Self.bytesMax
    else { throw CommandError("ERR the filter is full: it cannot grow beyond 1 GB, or \(Self.layersMax) sub-filters") }
    let old: ValueBlock = root
    self = BloomFilter(header, Array(layers) + [next], in: heap)
    heap.discard(old)
  }
}

extension BloomFilter.Layer {
  /// The smallest rate, 2⁻¹⁰⁷⁴, needs fewer.
  private static var hashesMax: UInt64 { 2048 }

  /// An empty layer of the best size; nil if it would be too large. The constants are ln 2 and its square, rounded as
  /// RedisBloom has them.
  init?(capacity: UInt64, errorRate: Double) {
    let bitsPerItem: Double = -tern_log(errorRate) / 0.480453013918201
    let bits: Double = Double(capacity) * bitsPerItem
    guard bitsPerItem > 0, bits <= Double(BloomFilter.bytesMax) * 8 else { return nil }
    let bitCount: UInt64 = (max(1, UInt64(bits)) + 63) & ~63
    self.init(
      capacity: capacity, errorRate: errorRate, hashCount: UInt64((0.693147180559945 * bitsPerItem).rounded(.up)),
      bitsPerItem: bitsPerItem,
      bitCount: bitCount, byteCount: bitCount / 8)
  }

  /// An empty layer as a file describes it; nil if the numbers contradict each other.
  init?(
    capacity: UInt64, errorRate: Double, hashCount: UInt64, bitsPerItem: Double, bitCount: UInt64, byteCount: UInt64
  ) {
    guard (1...UInt64(BloomFilter.bytesMax)).contains(byteCount), (1...byteCount * 8).contains(bitCount), capacity > 0,
      errorRate > 0,
      errorRate < 1, (1...Self.hashesMax).contains(hashCount)
    else { return nil }
    self.init(
      capacity: capacity, errorRate: errorRate, hashCount: hashCount, bitsPerItem: bitsPerItem, bitCount: bitCount,
      bits: PagedBits(byteCount: Int(byteCount)))
  }

  @inline(__always) fileprivate var isFull: Bool { itemCount >= capacity }

  @inline(__always)
  fileprivate func contains(_ hash: BloomFilter.Hash) -> Bool {
    var (position, left): (UInt64, UInt64) = (hash.a, hashCount)
    while bits.contains(Int(truncatingIfNeeded: position % bitCount)) {
      (position, left) = (position &+ hash.b, left &- 1)
      if left == 0 { return true }
    }
    return false
  }

  @inline(__always)
  fileprivate mutating func insert(_ hash: BloomFilter.Hash, in heap: ValueHeap) {
    bits.insert(count: hashCount, in: heap) { [bitCount] in Int(truncatingIfNeeded: (hash.a &+ $0 &* hash.b) % bitCount)
    }
    itemCount &+= 1
  }
}
