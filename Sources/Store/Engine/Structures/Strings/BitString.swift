internal import CTern

/// Bits of byte strings as Redis numbers them: bit 0 is the top bit of byte 0.
enum BitString {
  static func count(_ bytes: UnsafeRawBufferPointer) -> Int { tern_count_bits(bytes.baseAddress, bytes.count) }

  /// The first bit with that value from `from` on and before `end` (bit numbers within `bytes`); nil if there is none.
  static func firstPosition(of bit: Bool, in bytes: UnsafeRawBufferPointer, from: Int, to end: Int) -> Int? {
    guard let base = bytes.baseAddress else { return nil }
    let inverted: UInt64 = bit ? 0 : .max
    var position = from
    while position < end {
      let byte = position &>> 3
      if position & 7 == 0, byte &+ 8 <= bytes.count {
        let word = UInt64(bigEndian: load8(base, byte)) ^ inverted
        if word == 0 {
          position = 8 &* skip(inverted, in: base, from: byte &+ 8, to: min(bytes.count, end &>> 3))
          continue
        }
        let found = position &+ word.leadingZeroBitCount
        return found < end ? found : nil
      }
      let rest =
        (base.load(fromByteOffset: byte, as: UInt8.self) ^ UInt8(truncatingIfNeeded: inverted)) &<< UInt8(position & 7)
      if rest != 0 {
        let found = position &+ rest.leadingZeroBitCount
        return found < end ? found : nil
      }
      position = (byte &+ 1) &* 8
    }
    return nil
  }

  /// Passes over blocks of 64 bytes in which each word is `word`. Returns the offset after them.
  private static func skip(_ word: UInt64, in bytes: UnsafeRawPointer, from start: Int, to end: Int) -> Int {
    var offset: Int = start
    while offset &+ 64 <= end {
      var difference: UInt64 = 0
      for i in 0..<8 { difference |= load8(bytes, offset &+ 8 &* i) ^ word }
      guard difference == 0 else { break }
      offset &+= 64
    }
    return offset
  }

  static func bit(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> Bool {
    let byte = offset >> 3
    return byte < bytes.count && bytes[byte] & (0x80 >> UInt8(offset & 7)) != 0
  }

  static func setBit(_ bytes: UnsafeMutableRawBufferPointer, _ offset: Int, _ value: Bool) {
    let mask: UInt8 = 0x80 >> UInt8(offset & 7)
    if value { bytes[offset >> 3] |= mask } else { bytes[offset >> 3] &= ~mask }
  }

  /// The `bits` (1...64) bits from `offset` on, most significant first; zeros after the end.
  static func integer(_ bytes: UnsafeRawBufferPointer, at offset: Int, bits: Int) -> UInt64 {
    var value: UInt64 = 0
    var position = offset
    var left = bits
    while left > 0 {
      let take = min(8 - position & 7, left)
      let byte = position >> 3 < bytes.count ? UInt64(bytes[position >> 3]) : 0
      value = value << UInt64(take) | byte >> UInt64(8 - position & 7 - take) & (1 << UInt64(take) - 1)
      position += take
      left -= take
    }
    return value
  }

  /// Writes the low `bits` (1...64) of `value`; all of them must lie within `bytes`.
  static func setInteger(_ bytes: UnsafeMutableRawBufferPointer, at offset: Int, bits: Int, _ value: UInt64) {
    for i in 0..<bits { setBit(bytes, offset + i, value >> UInt64(bits - 1 - i) & 1 == 1) }
  }

  enum Combination: Sendable { case copy, and, or, xor, not, clear }

  /// Joins `part` into `result`, as long as the longest string; a part that is shorter counts as followed by zeros.
  static func combine(
    _ combination: Combination, _ part: UnsafeRawBufferPointer, into result: UnsafeMutableRawBufferPointer
  ) {
    guard let target = result.baseAddress else { return }
    let count = min(part.count, result.count)
    if let source = part.baseAddress {
      switch combination {
      case .copy: target.copyMemory(from: source, byteCount: count)
      case .and: join(source, into: target, count, &)
      case .or: join(source, into: target, count, |)
      case .xor: join(source, into: target, count, ^)
      case .not: join(source, into: target, count) { _, part in ~part }
      case .clear: join(source, into: target, count) { $0 & ~$1 }
      }
    }
    guard count < result.count else { return }
    if combination == .and {
      (target + count).initializeMemory(as: UInt8.self, repeating: 0, count: result.count - count)
    }
  }

  /// Inlined, so that the compiler turns each operation into a loop of vector instructions.
  @inline(__always)
  private static func join(
    _ source: UnsafeRawPointer, into target: UnsafeMutableRawPointer, _ count: Int, _ joined: (UInt8, UInt8) -> UInt8
  ) {
    for i in 0..<count {
      let byte: UInt8 = joined(
        target.load(fromByteOffset: i, as: UInt8.self), source.load(fromByteOffset: i, as: UInt8.self))
      target.storeBytes(of: byte, toByteOffset: i, as: UInt8.self)
    }
  }
}
