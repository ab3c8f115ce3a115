/// Lines of `#` after the last block of an increment, which later blocks overwrite. An fsync is faster if the file's
/// size stays, and Redis skips such lines.
///
/// A member with `appendfsync always` writes up to 64 KB of filler at a time. Redis cannot recognize a half-written
/// block in the filler. Tern removes both the filler and such a block when it starts.
///
/// ```
/// sectors   │ block  block  ######\r\n │ ########\r\n ########\r\n │ ########\r\n
/// ```
///
/// A block that fails its checksum is *torn*, not damaged, in two cases. After a power failure, one of its sectors
/// still has filler, since a disk writes each sector whole or not at all. After a write that stopped early, its last
/// byte and the rest of the file are still filler.
///
/// Filler ends in the middle of a sector, where nothing of a torn block can follow it: anything there was appended by
/// another server. Only a file that consists of blocks gets filler.
enum LogFiller {
  static let sectorBytes: Int = 512
  /// Each line ends at a multiple of this.
  private static let lineBytes: Int = sectorBytes / 2
  /// More at once would delay that fsync too much.
  private static let bytesMax: Int = 64 << 10
  /// Longer blocks would use up the filler within a few syncs.
  private static let usualBlockBytesMax: Int = bytesMax / 8

  /// The offsets to fill after a block that ends at `end`.
  ///
  /// - Parameter usualBlockBytes: the average of recent blocks
  static func range(after end: Int, fileByteCount: Int, usualBlockBytes: Int) -> Range<Int> {
    if fileByteCount - end >= sectorBytes {
      // A line must not begin with CR or LF.
      return end..<end + (end % lineBytes >= lineBytes - 2 ? lineBytes - end % lineBytes : 0)
    }
    guard fileByteCount > end || usualBlockBytes <= usualBlockBytesMax else { return end..<end }
    return end..<(end + min(bytesMax, max(2 * sectorBytes, end))) / sectorBytes * sectorBytes + lineBytes
  }

  /// The filler for these offsets, if a block ends at the first.
  static func bytes(_ range: Range<Int>) -> [UInt8] {
    var bytes: [UInt8] = [UInt8](repeating: UInt8(ascii: "#"), count: range.count)
    for end in stride(
      from: (range.lowerBound + 2) / lineBytes * lineBytes + lineBytes, through: range.upperBound, by: lineBytes)
    {
      bytes[end - 2 - range.lowerBound] = 13
      bytes[end - 1 - range.lowerBound] = 10
    }
    return bytes
  }

  /// The offset of a block's last byte that can be told from filler. Both end their lines with CR LF.
  static func lastDistinctOffset(ofBlockEndingAt end: Int) -> Int { end % lineBytes == 0 ? end - 3 : end - 1 }

  /// Whether a file with filler can have this size.
  static func canEnd(at offset: Int) -> Bool { offset % sectorBytes == lineBytes }

  /// Whether the bytes at `offset` are part of filler that began earlier.
  static func continues(with bytes: ArraySlice<UInt8>, at offset: Int) -> Bool {
    bytes.elementsEqual(Self.bytes(0..<bytes.count + 2 * lineBytes).dropFirst(offset % lineBytes).prefix(bytes.count))
  }

  enum Sector {
    case filler
    /// Another server has continued the file after the filler.
    case continued
    case other
  }

  /// - Parameter bytes: from `offset` to the end of its sector, or of the file
  static func sector(_ bytes: ArraySlice<UInt8>, at offset: Int) -> Sector {
    // The line of a block begins with `#`, too.
    guard bytes.starts(with: "##".utf8) || bytes.starts(with: "#\r".utf8) else { return .other }
    let filler: [UInt8] = Self.bytes(offset..<offset + sectorBytes - offset % sectorBytes)
    if filler.starts(with: bytes) { return .filler }
    let firstLine: Int = lineBytes - offset % sectorBytes
    guard firstLine > 0, bytes.starts(with: filler.prefix(firstLine)) else { return .other }
    // A power failure may leave a larger size without the bytes.
    return bytes.dropFirst(firstLine).allSatisfy { $0 == 0 } ? .filler : .continued
  }
}
