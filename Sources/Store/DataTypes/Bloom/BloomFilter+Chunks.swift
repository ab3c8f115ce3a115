internal import TernEngine

/// The chunks of BF.SCANDUMP and BF.LOADCHUNK. The first describes the filter, in little endian and without padding:
///
/// ```
/// items 8, layers 4, options 4, expansion 4
/// for each layer: bytes 8, bits 8, items 8, error rate 8, bits per item 8, hashes 4, capacity 8, a zero 1
/// ```
///
/// The others have the bits of one layer after the other. A chunk's cursor is 1 plus the number of these bytes up to
/// its end.
extension BloomFilter {
  private static let chunkBytesMax: Int = 256 << 10
  private static let headerBytes: Int = 20
  private static let layerBytes: Int = 53

  /// The chunk after the one with this cursor, or the first for 0; nil after the last.
  func chunk(at cursor: Int) -> (cursor: Int, bytes: [UInt8])? {
    guard cursor != 0 else { return (1, description) }
    guard cursor > 0, let (layer, offset) = locate(of: cursor - 1) else { return nil }
    let bytes: [UInt8] = layers[layer].bits.bytes(from: offset, limit: Self.chunkBytesMax)
    return (cursor + bytes.count, bytes)
  }

  private func locate(of position: Int) -> (layer: Int, offset: Int)? {
    var offset: Int = position
    for (i, layer) in layers.enumerated() {
      if offset < layer.bits.byteCount { return (i, offset) }
      offset -= layer.bits.byteCount
    }
    return nil
  }

  private var description: [UInt8] {
    var bytes: [UInt8] = []
    func add(_ value: UInt64, _ width: Int = 8) {
      withUnsafeBytes(of: value.littleEndian) { bytes += $0.prefix(width) }
    }
    add(header.itemCount)
    for value in [UInt64(header.layerCount), header.options, header.expansion] { add(value, 4) }
    for layer in layers {
      for value in [
        UInt64(layer.bits.byteCount), layer.bitCount, layer.itemCount, layer.errorRate.bitPattern,
        layer.bitsPerItem.bitPattern,
      ] {
        add(value)
      }
      add(layer.hashCount, 4)
      add(layer.capacity)
      add(0, 1)
    }
    return bytes
  }

  /// Reads the first chunk; nil if it is not valid. The layers have no set bits.
  static func parse(_ chunk: UnsafeRawBufferPointer) -> (header: Header, layers: [Layer])? {
    var rest: Slice<UnsafeRawBufferPointer> = chunk[...]
    func take(_ width: Int = 8) -> UInt64 {
      defer { rest = rest.dropFirst(width) }
      return rest.prefix(width).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
    guard let header: Header = Header(itemCount: take(), layerCount: take(4), options: take(4), expansion: take(4)),
      chunk.count == headerBytes + header.layerCount * layerBytes
    else { return nil }
    var layers: [Layer] = []
    while !rest.isEmpty {
      let (bytes, bits, items): (UInt64, UInt64, UInt64) = (take(), take(), take())
      let (rate, perItem, hashes): (Double, Double, UInt64) = (
        Double(bitPattern: take()), Double(bitPattern: take()), take(4)
      )
      guard
        var layer: Layer = Layer(
          capacity: take(), errorRate: rate, hashCount: hashes, bitsPerItem: perItem, bitCount: bits, byteCount: bytes),
        take(1) == 0
      else { return nil }
      layer.itemCount = items
      layers.append(layer)
    }
    return layers.reduce(0) { $0 + $1.bits.byteCount } <= bytesMax ? (header, layers) : nil
  }

  /// Writes a chunk of bits.
  mutating func load(_ chunk: UnsafeRawBufferPointer, cursor: Int, in heap: ValueHeap) throws(CommandError) {
    guard cursor > chunk.count else { throw .badChunk }
    guard let (layer, offset) = locate(of: cursor - 1 - chunk.count) else {
      throw CommandError("ERR invalid offset - no link found")
    }
    guard chunk.count <= layers[layer].bits.byteCount - offset else {
      throw CommandError("ERR invalid chunk - Too big for current filter")
    }
    makeEditable(in: heap)
    layers[layer].bits.write(chunk, at: offset, in: heap)
  }
}

extension CommandError {
  static let badChunk: CommandError = CommandError("ERR received bad data")
}
