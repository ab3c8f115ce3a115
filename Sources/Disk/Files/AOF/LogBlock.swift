/// The line before each block of an increment. A block has whole transactions, and Redis skips the line.
///
///     #=<length>:<sum><check>\r\n      bytes of the log follow
///     #~<length>:<sum><check>\r\n      bytes that are only in the file: a SELECT, a `#TS:` or `#TERN:` line
///
/// The numbers are hexadecimal. The sum (8 digits) is the xxHash of the block, seeded with the sum before it, so that
/// missing, repeated and foreign blocks are noticed. The check (2 digits) covers the line itself: a damaged length must
/// not look like an incomplete last block.
package struct LogBlock: Hashable, Sendable {
  package let isCounted: Bool
  package let byteCount: Int
  package let sum: UInt32

  static let lineBytesMax: Int = 30

  init(_ bytes: UnsafeRawBufferPointer, isCounted: Bool, after previous: UInt32) {
    self.isCounted = isCounted
    byteCount = bytes.count
    sum = XXHash32.hash(bytes, seed: Self.seed(previous, isCounted))
  }

  /// - Parameter line: without its end
  package init?(line: ArraySlice<UInt8>) {
    guard (14...Self.lineBytesMax - 2).contains(line.count), line.first == UInt8(ascii: "#") else { return nil }
    let kind: UInt8 = line[line.startIndex + 1]
    let colon: Int = line.endIndex - 11
    guard kind == UInt8(ascii: "=") || kind == UInt8(ascii: "~"), line[colon] == UInt8(ascii: ":"),
      let count = Self.number(line[(line.startIndex + 2)..<colon]), let sums = Self.number(line[(colon + 1)...])
    else { return nil }
    isCounted = kind == UInt8(ascii: "=")
    byteCount = Int(count)
    sum = UInt32(truncatingIfNeeded: sums >> 8)
    guard check == sums & 0xff else { return nil }
  }

  static func seed(_ previous: UInt32, _ isCounted: Bool) -> UInt32 { isCounted ? previous : ~previous }

  private var check: UInt64 {
    var folded: UInt64 = UInt64(byteCount) ^ UInt64(sum)
    for shift in [32, 16, 8] as [UInt64] { folded ^= folded >> shift }
    return folded & 0xff
  }

  /// Appends the line, with its end.
  func write(to bytes: inout [UInt8]) {
    bytes.append(UInt8(ascii: "#"))
    bytes.append(isCounted ? UInt8(ascii: "=") : UInt8(ascii: "~"))
    Self.write(UInt64(byteCount), digits: max(1, (67 - byteCount.leadingZeroBitCount) / 4), to: &bytes)
    bytes.append(UInt8(ascii: ":"))
    Self.write(UInt64(sum) << 8 | check, digits: 10, to: &bytes)
    bytes.append(13)
    bytes.append(10)
  }

  private static func write(_ number: UInt64, digits: Int, to bytes: inout [UInt8]) {
    for place in (0..<digits).reversed() {
      let digit: UInt8 = UInt8(truncatingIfNeeded: number >> UInt64(4 * place)) & 15
      bytes.append(digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10)
    }
  }

  private static func number(_ digits: ArraySlice<UInt8>) -> UInt64? {
    var number: UInt64 = 0
    for digit in digits {
      switch digit {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): number = number << 4 | UInt64(digit - UInt8(ascii: "0"))
      case UInt8(ascii: "a")...UInt8(ascii: "f"): number = number << 4 | UInt64(digit - UInt8(ascii: "a") + 10)
      default: return nil
      }
    }
    return number
  }

  /// The block with which these bytes begin; nil if it is damaged.
  static func first(in blocks: ArraySlice<UInt8>, after previous: UInt32) -> (
    block: LogBlock, contents: ArraySlice<UInt8>
  )? {
    guard let end = blocks.prefix(lineBytesMax).firstIndex(of: 10),
      let block = LogBlock(line: blocks[..<end].dropLast())
    else {
      return nil
    }
    let bytes: ArraySlice<UInt8> = blocks[(end + 1)...].prefix(block.byteCount)
    return bytes.withUnsafeBytes { LogBlock($0, isCounted: block.isCounted, after: previous) } == block
      ? (block, bytes) : nil
  }

  /// The contents of consecutive blocks; nil if one of them is damaged.
  static func contents(of blocks: [UInt8], after previous: UInt32) -> [UInt8]? {
    var contents: [UInt8] = []
    contents.reserveCapacity(blocks.count)
    var sum: UInt32 = previous
    var rest: ArraySlice<UInt8> = blocks[...]
    while !rest.isEmpty {
      guard let (block, bytes) = first(in: rest, after: sum) else { return nil }
      contents += bytes
      sum = block.sum
      rest = rest[bytes.endIndex...]
    }
    return contents
  }
}

/// A checksum of a file of the log so far, which can be continued.
struct FileDigest: Sendable {
  var byteCount: Int = 0
  /// The checksum of everything outside of blocks: a base, or what another server has written.
  private var loose: XXHash32 = XXHash32()
  /// The checksum of the last block.
  private(set) var sum: UInt32 = 0
  /// The checksum of the first block, which names a random replication id. It tells a shortened file from a foreign
  /// one.
  private(set) var head: UInt32 = 0
  private(set) var hasLoose: Bool = false

  var value: UInt32 { loose.value ^ sum }

  /// The digest of the first blocks of a file that has nothing but blocks.
  func shortened(to count: Int, sum last: UInt32) -> FileDigest {
    var digest: FileDigest = count == 0 ? FileDigest() : self
    digest.byteCount = count
    digest.sum = last
    return digest
  }

  mutating func add(loose bytes: UnsafeRawBufferPointer) {
    loose.update(bytes)
    hasLoose = hasLoose || !bytes.isEmpty
    byteCount += bytes.count
  }

  /// - Parameter count: with its line
  mutating func add(_ block: LogBlock, count: Int) {
    if byteCount == 0 { head = block.sum }
    sum = block.sum
    byteCount += count
  }
}
