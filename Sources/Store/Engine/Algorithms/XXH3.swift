/// XXH3 with 64 bits and without a seed, for DIGEST, IFDEQ and IFDNE. Not for secrets.
///
/// Source: https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md, "XXH3 Algorithm Overview"
package enum XXH3 {
  /// The specification's default secret.
  private static let secret: [UInt8] = [
    0xb8, 0xfe, 0x6c, 0x39, 0x23, 0xa4, 0x4b, 0xbe, 0x7c, 0x01, 0x81, 0x2c, 0xf7, 0x21, 0xad, 0x1c, 0xde, 0xd4, 0x6d,
    0xe9, 0x83, 0x90,
    0x97, 0xdb, 0x72, 0x40, 0xa4, 0xa4, 0xb7, 0xb3, 0x67, 0x1f, 0xcb, 0x79, 0xe6, 0x4e, 0xcc, 0xc0, 0xe5, 0x78, 0x82,
    0x5a, 0xd0, 0x7d,
    0xcc, 0xff, 0x72, 0x21, 0xb8, 0x08, 0x46, 0x74, 0xf7, 0x43, 0x24, 0x8e, 0xe0, 0x35, 0x90, 0xe6, 0x81, 0x3a, 0x26,
    0x4c, 0x3c, 0x28,
    0x52, 0xbb, 0x91, 0xc3, 0x00, 0xcb, 0x88, 0xd0, 0x65, 0x8b, 0x1b, 0x53, 0x2e, 0xa3, 0x71, 0x64, 0x48, 0x97, 0xa2,
    0x0d, 0xf9, 0x4e,
    0x38, 0x19, 0xef, 0x46, 0xa9, 0xde, 0xac, 0xd8, 0xa8, 0xfa, 0x76, 0x3f, 0xe3, 0x9c, 0x34, 0x3f, 0xf9, 0xdc, 0xbb,
    0xc7, 0xc7, 0x0b,
    0x4f, 0x1d, 0x8a, 0x51, 0xe0, 0x4b, 0xcd, 0xb4, 0x59, 0x31, 0xc8, 0x9f, 0x7e, 0xc9, 0xd9, 0x78, 0x73, 0x64, 0xea,
    0xc5, 0xac, 0x83,
    0x34, 0xd3, 0xeb, 0xc3, 0xc5, 0x81, 0xa0, 0xff, 0xfa, 0x13, 0x63, 0xeb, 0x17, 0x0d, 0xdd, 0x51, 0xb7, 0xf0, 0xda,
    0x49, 0xd3, 0x16,
    0x55, 0x26, 0x29, 0xd4, 0x68, 0x9e, 0x2b, 0x16, 0xbe, 0x58, 0x7d, 0x47, 0xa1, 0xfc, 0x8f, 0xf8, 0xb8, 0xd1, 0x7a,
    0xd0, 0x31, 0xce,
    0x45, 0xcb, 0x3a, 0x8f, 0x95, 0x16, 0x04, 0x28, 0xaf, 0xd7, 0xfb, 0xca, 0xbb, 0x4b, 0x40, 0x7e,
  ]
  private static let primes32: [UInt64] = [0x9e37_79b1, 0x85eb_ca77, 0xc2b2_ae3d]
  private static let primes64: [UInt64] = [
    0x9e37_79b1_85eb_ca87, 0xc2b2_ae3d_27d4_eb4f, 0x1656_67b1_9e37_79f9, 0x85eb_ca77_c2b2_ae63, 0x27d4_eb2f_1656_67c5,
  ]

  package static func hash(_ input: UnsafeRawBufferPointer) -> UInt64 {
    secret.withUnsafeBytes { secret in
      switch input.count {
      case 0: avalanche64(secret.word(56) ^ secret.word(64))
      case 1...3: hashTiny(input, secret)
      case 4...8: hashShort(input, secret)
      case 9...16: hashMedium(input, secret)
      case 17...128: hashPairs(input, secret)
      case 129...240: hashRounds(input, secret)
      default: hashStripes(input, secret)
      }
    }
  }

  // MARK: by length

  private static func hashTiny(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    let count = input.count
    let bytes = UInt64(input[0]) << 16 | UInt64(input[count >> 1]) << 24 | UInt64(input[count - 1]) | UInt64(count) << 8
    return avalanche64(bytes ^ secret.half(0) ^ secret.half(4))
  }

  private static func hashShort(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    let count = UInt64(input.count)
    var hash = (input.half(input.count - 4) &+ input.half(0) << 32) ^ secret.word(8) ^ secret.word(16)
    hash ^= rotated(hash, 49) ^ rotated(hash, 24)
    hash &*= 0x9fb2_1c65_1e98_df25
    hash ^= (hash >> 35) &+ count
    hash &*= 0x9fb2_1c65_1e98_df25
    return hash ^ hash >> 28
  }

  private static func hashMedium(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    let low = input.word(0) ^ secret.word(24) ^ secret.word(32)
    let high = input.word(input.count - 8) ^ secret.word(40) ^ secret.word(48)
    return avalanche(UInt64(input.count) &+ low.byteSwapped &+ high &+ folded(low, high))
  }

  private static func hashPairs(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    var sum = UInt64(input.count) &* primes64[0]
    for i in 0...(input.count - 1) / 32 {
      sum &+= mixed(input, 16 * i, secret, 32 * i)
      sum &+= mixed(input, input.count - 16 * (i + 1), secret, 32 * i + 16)
    }
    return avalanche(sum)
  }

  private static func hashRounds(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    var sum = UInt64(input.count) &* primes64[0]
    for i in 0..<8 { sum &+= mixed(input, 16 * i, secret, 16 * i) }
    sum = avalanche(sum)
    for i in 8..<input.count / 16 { sum &+= mixed(input, 16 * i, secret, 16 * (i - 8) + 3) }
    return avalanche(sum &+ mixed(input, input.count - 16, secret, 119))
  }

  private static func hashStripes(_ input: UnsafeRawBufferPointer, _ secret: UnsafeRawBufferPointer) -> UInt64 {
    var lanes = SIMD8<UInt64>(
      primes32[2], primes64[0], primes64[1], primes64[2], primes64[3], primes32[1], primes64[4], primes32[0])
    for stripe in 0..<(input.count - 1) / 64 {
      accumulate(&lanes, input, 64 * stripe, secret, 8 * (stripe % 16))
      guard stripe % 16 == 15 else { continue }
      for i in 0..<8 { lanes[i] = (lanes[i] ^ lanes[i] >> 47 ^ secret.word(128 + 8 * i)) &* primes32[0] }
    }
    accumulate(&lanes, input, input.count - 64, secret, 121)
    var hash = UInt64(input.count) &* primes64[0]
    for i in 0..<4 {
      hash &+= folded(lanes[2 * i] ^ secret.word(11 + 16 * i), lanes[2 * i + 1] ^ secret.word(19 + 16 * i))
    }
    return avalanche(hash)
  }

  private static func accumulate(
    _ lanes: inout SIMD8<UInt64>, _ input: UnsafeRawBufferPointer, _ at: Int, _ secret: UnsafeRawBufferPointer,
    _ secretAt: Int
  ) {
    for i in 0..<8 {
      let data = input.word(at + 8 * i)
      let key = data ^ secret.word(secretAt + 8 * i)
      lanes[i ^ 1] &+= data
      lanes[i] &+= (key & 0xffff_ffff) &* (key >> 32)
    }
  }

  // MARK: mixing

  private static func mixed(
    _ input: UnsafeRawBufferPointer, _ at: Int, _ secret: UnsafeRawBufferPointer, _ secretAt: Int
  ) -> UInt64 {
    folded(input.word(at) ^ secret.word(secretAt), input.word(at + 8) ^ secret.word(secretAt + 8))
  }

  private static func folded(_ a: UInt64, _ b: UInt64) -> UInt64 {
    let (high, low) = a.multipliedFullWidth(by: b)
    return high ^ low
  }

  private static func rotated(_ value: UInt64, _ bits: UInt64) -> UInt64 { value << bits | value >> (64 - bits) }

  private static func avalanche(_ hash: UInt64) -> UInt64 {
    let hash = (hash ^ hash >> 37) &* 0x1656_6791_9e37_79f9
    return hash ^ hash >> 32
  }

  private static func avalanche64(_ hash: UInt64) -> UInt64 {
    var hash = (hash ^ hash >> 33) &* primes64[1]
    hash = (hash ^ hash >> 29) &* primes64[2]
    return hash ^ hash >> 32
  }
}

extension UnsafeRawBufferPointer {
  /// A little-endian word at any offset.
  fileprivate func word(_ offset: Int) -> UInt64 {
    UInt64(littleEndian: loadUnaligned(fromByteOffset: offset, as: UInt64.self))
  }
  fileprivate func half(_ offset: Int) -> UInt64 {
    UInt64(UInt32(littleEndian: loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
  }
}
