/// xxHash of 32 bits: the checksum of LZ4 frames, of the blocks of the append-only log, and of backups. The input may
/// come in pieces. Source: https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md
package struct XXHash32: Sendable {
  private static let prime1: UInt32 = 0x9E37_79B1
  private static let prime2: UInt32 = 0x85EB_CA77
  private static let prime3: UInt32 = 0xC2B2_AE3D
  private static let prime4: UInt32 = 0x27D4_EB2F
  private static let prime5: UInt32 = 0x1656_67B1
  private static let stripeBytes: Int = 16

  private let seed: UInt32
  private var lanes: (a: UInt32, b: UInt32, c: UInt32, d: UInt32)
  /// The bytes after the last complete stripe.
  private var held: (UInt64, UInt64) = (0, 0)
  private var byteCount: Int = 0

  init(seed: UInt32 = 0) {
    self.seed = seed
    lanes = (seed &+ Self.prime1 &+ Self.prime2, seed &+ Self.prime2, seed, seed &- Self.prime1)
  }

  package static func hash(_ bytes: UnsafeRawBufferPointer, seed: UInt32 = 0) -> UInt32 {
    var hash: XXHash32 = XXHash32(seed: seed)
    hash.update(bytes)
    return hash.value
  }

  package static func hash(_ text: String) -> UInt32 { Array(text.utf8).withUnsafeBytes { hash($0) } }

  mutating func update(_ bytes: UnsafeRawBufferPointer) {
    guard let base = bytes.baseAddress else { return }
    var heldCount: Int = byteCount % Self.stripeBytes
    var index: Int = 0
    byteCount += bytes.count
    if heldCount > 0 {
      index = min(bytes.count, Self.stripeBytes - heldCount)
      hold(base, index, at: heldCount)
      heldCount += index
      guard heldCount == Self.stripeBytes else { return }
      withUnsafePointer(to: held) { _ = take(UnsafeRawPointer($0), Self.stripeBytes) }
    }
    index += take(base + index, bytes.count - index)
    hold(base + index, bytes.count - index, at: 0)
  }

  private mutating func hold(_ bytes: UnsafeRawPointer, _ count: Int, at offset: Int) {
    withUnsafeMutablePointer(to: &held) {
      (UnsafeMutableRawPointer($0) + offset).copyMemory(from: bytes, byteCount: count)
    }
  }

  /// Takes all complete stripes, and returns their length.
  private mutating func take(_ bytes: UnsafeRawPointer, _ count: Int) -> Int {
    var (a, b, c, d): (UInt32, UInt32, UInt32, UInt32) = lanes
    var index: Int = 0
    while index &+ Self.stripeBytes <= count {
      a = Self.round(a, Self.word(bytes + index))
      b = Self.round(b, Self.word(bytes + index + 4))
      c = Self.round(c, Self.word(bytes + index + 8))
      d = Self.round(d, Self.word(bytes + index + 12))
      index &+= Self.stripeBytes
    }
    lanes = (a, b, c, d)
    return index
  }

  /// The hash of all input so far.
  var value: UInt32 {
    var hash: UInt32 = seed &+ Self.prime5
    if byteCount >= Self.stripeBytes {
      hash = Self.rotate(lanes.a, 1) &+ Self.rotate(lanes.b, 7) &+ Self.rotate(lanes.c, 12) &+ Self.rotate(lanes.d, 18)
    }
    hash &+= UInt32(truncatingIfNeeded: byteCount)
    let count: Int = byteCount % Self.stripeBytes
    withUnsafePointer(to: held) { pointer in
      let bytes: UnsafeRawPointer = UnsafeRawPointer(pointer)
      var index: Int = 0
      while index + 4 <= count {
        hash = Self.rotate(hash &+ Self.word(bytes + index) &* Self.prime3, 17) &* Self.prime4
        index += 4
      }
      while index < count {
        hash =
          Self.rotate(hash &+ UInt32(bytes.load(fromByteOffset: index, as: UInt8.self)) &* Self.prime5, 11)
          &* Self.prime1
        index += 1
      }
    }
    hash = (hash ^ (hash >> 15)) &* Self.prime2
    hash = (hash ^ (hash >> 13)) &* Self.prime3
    return hash ^ (hash >> 16)
  }

  @inline(__always)
  private static func round(_ lane: UInt32, _ word: UInt32) -> UInt32 { rotate(lane &+ word &* prime2, 13) &* prime1 }

  @inline(__always)
  private static func rotate(_ value: UInt32, _ count: UInt32) -> UInt32 { value &<< count | value &>> (32 &- count) }

  @inline(__always)
  private static func word(_ bytes: UnsafeRawPointer) -> UInt32 {
    UInt32(littleEndian: bytes.loadUnaligned(as: UInt32.self))
  }
}
