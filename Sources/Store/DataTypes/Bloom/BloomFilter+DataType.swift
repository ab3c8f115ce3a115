internal import TernEngine

/// Files have RedisBloom's version 4, where `u` is an unsigned, `d` a double and `s` a string:
///
/// ```
/// u items, u layers, u options, u expansion
/// for each layer: u capacity, d error rate, u hashes, d bits per item, u bits, u 0, s the bits, u items
/// ```
extension BloomFilter: DataType, @unchecked Sendable {
  static var name: StaticString { "MBbloom--" }
  static var version: Int { 4 }
  static var summaryCommand: String { "BF.INFO" }

  static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    let layers: UnsafeMutableBufferPointer<Layer> = BloomFilter(root).layers
    var (layer, page): (Int, Int) = Int(cursor ?? 0).quotientAndRemainder(dividingBy: 1 << 32)
    var left: Int = steps
    while layer < layers.count, layers[layer].bits.free(from: &page, steps: &left, in: heap) {
      (layer, page) = (layer + 1, 0)
    }
    cursor = layer < layers.count ? UInt64(layer << 32 | page) : nil
    if cursor == nil { heap.discard(root) }
    return steps - left
  }

  static func copy(_ root: ValueBlock, in heap: ValueHeap) -> ValueBlock {
    let copy: BloomFilter = BloomFilter(heap.copy(root))
    for i in copy.layers.indices { copy.layers[i].bits = copy.layers[i].bits.copy(in: heap) }
    return copy.root
  }

  static func byteCount(_ root: ValueBlock) -> Int {
    BloomFilter(root).layers.reduce(ValueHeap.byteCount(root)) { $0 + $1.bits.allocatedBytes }
  }

  static func items(_ root: ValueBlock) -> any IteratorProtocol<ValueItem> { Items(BloomFilter(root)) }

  static func loader(in heap: ValueHeap) -> any ValueLoader { Loader(heap: heap) }

  static func commands(_ root: ValueBlock, _ body: (StaticString, [[UInt8]]) -> Void) {
    var cursor: Int = 0
    while let (next, bytes) = BloomFilter(root).chunk(at: cursor) {
      // The header creates the filter with all bits clear.
      if cursor == 0 || bytes.contains(where: { $0 != 0 }) { body("BF.LOADCHUNK", [Array(String(next).utf8), bytes]) }
      cursor = next
    }
  }

  private struct Items: IteratorProtocol {
    private static let pieceBytes: Int = 16 << 10
    private let filter: BloomFilter
    /// The next items, in reverse.
    private var ready: [ValueItem]
    private var layer: Int = 0
    /// The next byte of the layer's bits; nil before its description.
    private var offset: Int?

    init(_ filter: BloomFilter) {
      self.filter = filter
      let header: Header = filter.header
      ready = [header.itemCount, UInt64(header.layerCount), header.options, header.expansion].reversed().map(
        ValueItem.unsigned)
    }

    mutating func next() -> ValueItem? {
      if let item: ValueItem = ready.popLast() { return item }
      guard layer < filter.header.layerCount else { return nil }
      let present: Layer = filter.layers[layer]
      guard let start: Int = offset else {
        offset = 0
        ready = [
          .double(present.errorRate), .unsigned(present.hashCount), .double(present.bitsPerItem),
          .unsigned(present.bitCount), .unsigned(0),
          .string(count: present.bits.byteCount),
        ].reversed()
        return .unsigned(present.capacity)
      }
      guard start < present.bits.byteCount else {
        (layer, offset) = (layer + 1, nil)
        return .unsigned(present.itemCount)
      }
      offset = start + Self.pieceBytes
      return .piece(present.bits.bytes(from: start, limit: Self.pieceBytes))
    }
  }

  private struct Loader: ValueLoader {
    let heap: ValueHeap
    var header: Header?
    var layers: [Layer] = []
    /// The items of a header or of a layer's description that is not complete yet.
    var fields: [ValueItem] = []
    /// The next byte of the last layer's bits; nil after its number of items.
    var offset: Int?

    mutating func append(_ item: ValueItem) -> Bool {
      if let start: Int = offset { return append(item, at: start) }
      fields.append(item)
      guard fields.count == (header == nil ? 4 : 7) else { return true }
      defer { fields = [] }
      guard let header else {
        guard
          case (.unsigned(let items), .unsigned(let count), .unsigned(let options), .unsigned(let expansion)) = (
            fields[0], fields[1], fields[2], fields[3]
          )
        else { return false }
        self.header = Header(itemCount: items, layerCount: count, options: options, expansion: expansion)
        return self.header != nil
      }
      guard
        case (.unsigned(let capacity), .double(let rate), .unsigned(let hashes)) = (fields[0], fields[1], fields[2]),
        case (.double(let perItem), .unsigned(let bits), .unsigned(0), .string(let bytes)) = (
          fields[3], fields[4], fields[5], fields[6]
        ),
        let layer: Layer = Layer(
          capacity: capacity, errorRate: rate, hashCount: hashes, bitsPerItem: perItem, bitCount: bits,
          byteCount: UInt64(bytes)),
        layers.count < header.layerCount, layers.reduce(bytes, { $0 + $1.bits.byteCount }) <= BloomFilter.bytesMax
      else { return false }
      layers.append(layer)
      offset = 0
      return true
    }

    private mutating func append(_ item: ValueItem, at start: Int) -> Bool {
      let last: Int = layers.count - 1
      switch item {
      case .piece(let bytes) where bytes.count <= layers[last].bits.byteCount - start:
        bytes.withUnsafeBytes { [heap] in layers[last].bits.write($0, at: start, in: heap) }
        offset = start + bytes.count
      case .unsigned(let count) where start == layers[last].bits.byteCount:
        layers[last].itemCount = count
        offset = nil
      default: return false
      }
      return true
    }

    mutating func finish() -> ValueBlock? {
      defer { discard() }
      guard let header, layers.count == header.layerCount, offset == nil, fields.isEmpty else { return nil }
      defer { layers = [] }
      return BloomFilter(header, layers, in: heap).root
    }

    mutating func discard() {
      while let layer: Layer = layers.popLast() {
        var (page, steps): (Int, Int) = (0, .max)
        _ = layer.bits.free(from: &page, steps: &steps, in: heap)
      }
    }
  }
}

extension BloomFilter.Header {
  /// RedisBloom's flags: 1 sizes are not rounded to powers of two, 4 hashes have 64 bits, 8 the filter does not grow.
  var options: UInt64 { isScaling ? 5 : 13 }

  /// nil for filters of early RedisBloom versions, which hash in another way, and for nonsense.
  init?(itemCount: UInt64, layerCount: UInt64, options: UInt64, expansion: UInt64) {
    guard options | 8 == 13, (1...UInt64(BloomFilter.layersMax)).contains(layerCount), expansion <= UInt32.max,
      expansion > 0 || options == 13
    else { return nil }
    self.init(itemCount: itemCount, layerCount: Int(layerCount), isScaling: options == 5, expansion: expansion)
  }
}
