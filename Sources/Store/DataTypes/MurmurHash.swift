/// MurmurHash64A (Austin Appleby, public domain), reading little endian as Redis does on every machine. HyperLogLogs
/// and Bloom filters depend on its exact results.
enum MurmurHash {
  static let multiplier: UInt64 = 0xc6a4_a793_5bd1_e995

  @inline(__always)
  static func of(_ bytes: UnsafeRawBufferPointer, seed: UInt64) -> UInt64 {
    var hash: UInt64 = seed ^ UInt64(truncatingIfNeeded: bytes.count) &* multiplier
    if let base: UnsafeRawPointer = bytes.baseAddress {
      var i: Int = 0
      while i &+ 8 <= bytes.count {
        var word: UInt64 = UInt64(littleEndian: base.loadUnaligned(fromByteOffset: i, as: UInt64.self)) &* multiplier
        word ^= word >> 47
        hash = (hash ^ word &* multiplier) &* multiplier
        i &+= 8
      }
      if i < bytes.count {
        var rest: UInt64 = 0
        for j in (i..<bytes.count).reversed() {
          rest = rest &<< 8 | UInt64(base.load(fromByteOffset: j, as: UInt8.self))
        }
        hash = (hash ^ rest) &* multiplier
      }
    }
    hash ^= hash >> 47
    hash = hash &* multiplier
    return hash ^ hash >> 47
  }
}
