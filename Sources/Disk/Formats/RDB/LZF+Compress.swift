/// LZF, the compression of single strings in an RDB file.
///
/// A compressed text is a sequence of two kinds of items, distinguished by their first byte:
///
///     000LLLLL  bytes…                  L+1 literal bytes follow (1...32)
///     LLLooooo  oooooooo                copy L+2 bytes (L 1...6) from o+1 bytes back (at most 8192)
///     111ooooo  LLLLLLLL  oooooooo      copy L+9 bytes (9...264)
package enum LZF {
  static let literalsMax = 32
  static let distanceMax = 1 << 13
  static let matchMax = 264
}

/// An entry of the hash table has three bytes of text in its upper half, and their position in the lower one. So a
/// single subtraction tells whether they are the same bytes, and near enough.
///
/// The table is kept between strings, as clearing it would cost more than compressing a short one. Positions continue
/// to count from call to call, with a gap that puts earlier strings out of reach.
package struct LZFCompressor: Sendable {
  private static let hashBits = 14
  /// Short strings use only the front of the table, which then stays in the first-level cache.
  private static let shortHashBits = 10
  private static let shortByteCount = 1024
  private static let gap = UInt32(LZF.distanceMax + 1)
  /// Positions have 32 bits.
  static let inputBytesMax = Int(UInt32.max - 2 * gap)
  private var table: [UInt64] = []
  /// Where this call's positions begin; everything below is of an earlier call.
  private var base: UInt32 = LZFCompressor.gap

  package init() {}

  /// The number of bytes written to `output`, or nil when the compressed text does not fit it (the caller then stores
  /// the original).
  package mutating func compress(_ input: UnsafeRawBufferPointer, into output: UnsafeMutableRawBufferPointer) -> Int? {
    guard input.count >= 4, input.count <= LZFCompressor.inputBytesMax else { return nil }
    let first = claim(input.count)
    let shift = LZFCompressor.shift(input.count)
    return withTable { table in
      var output = LZFOutput(bytes: output)
      var position = 0
      var literals = 0
      while position &+ 4 <= input.count {
        guard let match = LZFCompressor.match(input, at: position, first, shift, table) else {
          position &+= 1
          continue
        }
        guard output.literals(of: input, from: literals, to: position),
          output.match(length: match.length, distance: match.distance)
        else { return nil }
        position = LZFCompressor.index(input, behind: position, match.length, first, shift, table)
        literals = position
      }
      guard output.literals(UnsafeRawBufferPointer(rebasing: input[literals...])) else { return nil }
      return output.count
    }
  }

  /// The first position for a text of `count` bytes.
  mutating func claim(_ count: Int) -> UInt32 {
    let size: Int = max(table.count, 1 << (32 - Int(LZFCompressor.shift(count))))
    if table.count < size { table += [UInt64](repeating: 0, count: size - table.count) }
    if Int(UInt32.max - Self.gap) - Int(base) < count {
      table = [UInt64](repeating: 0, count: size)
      base = Self.gap
    }
    defer { base += UInt32(count) + Self.gap }
    return base
  }

  @inline(__always)
  mutating func withTable<R>(_ body: (UnsafeMutableBufferPointer<UInt64>) -> R) -> R {
    table.withUnsafeMutableBufferPointer { body($0) }
  }

  static func shift(_ count: Int) -> UInt32 {
    UInt32(32 - (count <= LZFCompressor.shortByteCount ? LZFCompressor.shortHashBits : LZFCompressor.hashBits))
  }

  /// Returns the earlier occurrence of the bytes at `position`, if there is one, and records the new position. Four
  /// bytes must be left.
  @inline(__always)
  static func match(
    _ input: UnsafeRawBufferPointer, at position: Int, _ first: UInt32, _ shift: UInt32,
    _ table: UnsafeMutableBufferPointer<UInt64>
  ) -> (length: Int, distance: Int)? {
    guard let bytes = input.baseAddress else { return nil }
    let (slot, own): (Int, UInt64) = entry(bytes, position, first, shift)
    let distance: UInt64 = own &- table[slot]
    table[slot] = own
    guard distance &- 1 < UInt64(LZF.distanceMax) else { return nil }
    let candidate: Int = position &- Int(truncatingIfNeeded: distance)
    let lengthMax = min(LZF.matchMax, input.count &- position)
    var length = 3
    // Compares eight bytes at a time as long as possible.
    while length &+ 8 <= lengthMax {
      let difference =
        bytes.loadUnaligned(fromByteOffset: candidate &+ length, as: UInt64.self)
        ^ bytes.loadUnaligned(fromByteOffset: position &+ length, as: UInt64.self)
      guard difference == 0 else {
        return (length &+ difference.littleEndian.trailingZeroBitCount >> 3, position &- candidate)
      }
      length &+= 8
    }
    while length < lengthMax, input[candidate &+ length] == input[position &+ length] { length &+= 1 }
    return (length, position &- candidate)
  }

  /// Adds the first two positions inside a match to the hash table. Indexing every position would find few additional
  /// matches. Returns where the match ends.
  @inline(__always)
  static func index(
    _ input: UnsafeRawBufferPointer, behind position: Int, _ length: Int, _ first: UInt32, _ shift: UInt32,
    _ table: UnsafeMutableBufferPointer<UInt64>
  ) -> Int {
    guard let bytes = input.baseAddress else { return position + length }
    var next = position &+ 1
    let indexed = min(next &+ 2, input.count &- 3)
    while next < indexed {
      let (slot, own): (Int, UInt64) = entry(bytes, next, first, shift)
      table[slot] = own
      next &+= 1
    }
    return position &+ length
  }

  /// Returns the hash table's entry for an input position, and the slot in which the entry belongs.
  @inline(__always)
  private static func entry(_ bytes: UnsafeRawPointer, _ position: Int, _ first: UInt32, _ shift: UInt32) -> (
    slot: Int, entry: UInt64
  ) {
    let three: UInt32 = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: position, as: UInt32.self)) & 0xff_ffff
    return (
      Int((three &* 0x9E37_79B1) &>> shift),
      UInt64(three) &<< 32 | UInt64(first &+ UInt32(truncatingIfNeeded: position))
    )
  }
}

/// Writes items as long as they fit.
struct LZFOutput {
  let bytes: UnsafeMutableRawBufferPointer
  private(set) var count = 0
  var room: Int { bytes.count &- count }

  init(bytes: UnsafeMutableRawBufferPointer) { self.bytes = bytes }

  mutating func literals(_ run: UnsafeRawBufferPointer) -> Bool {
    var done = 0
    while done < run.count {
      let length = min(LZF.literalsMax, run.count - done)
      guard count + 1 + length <= bytes.count else { return false }
      bytes[count] = UInt8(length - 1)
      UnsafeMutableRawBufferPointer(rebasing: bytes[(count + 1)..<(count + 1 + length)])
        .copyMemory(from: UnsafeRawBufferPointer(rebasing: run[done..<(done + length)]))
      count += 1 + length
      done += length
    }
    return true
  }

  /// Like `literals`, but quicker for the short runs between matches.
  @inline(__always)
  mutating func literals(of input: UnsafeRawBufferPointer, from start: Int, to end: Int) -> Bool {
    let length: Int = end &- start
    guard length <= 16, room > 16, input.count &- start >= 16 else {
      return literals(UnsafeRawBufferPointer(rebasing: input[start..<end]))
    }
    // Always copies 16 bytes; later output overwrites the excess, or all of it if there are no literals.
    bytes[count] = UInt8(truncatingIfNeeded: length &- 1)
    bytes.storeBytes(
      of: input.loadUnaligned(fromByteOffset: start, as: SIMD16<UInt8>.self), toByteOffset: count &+ 1,
      as: SIMD16<UInt8>.self)
    count &+= length &+ min(length, 1)
    return true
  }

  @inline(__always)
  mutating func match(length: Int, distance: Int) -> Bool {
    let code = length &- 2
    let offset = distance &- 1
    guard room >= 3 else { return false }
    // A long match has its length in the middle. A short one overwrites that byte.
    let last: Int = count &+ (code < 7 ? 1 : 2)
    bytes[count] = UInt8(truncatingIfNeeded: min(code, 7) &<< 5 | offset &>> 8)
    bytes[count &+ 1] = UInt8(truncatingIfNeeded: code &- 7)
    bytes[last] = UInt8(truncatingIfNeeded: offset)
    count = last &+ 1
    return true
  }
}
