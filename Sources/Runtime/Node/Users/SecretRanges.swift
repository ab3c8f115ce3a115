internal import TernEngine

/// The byte ranges of the log that describe users. A replica that is not a member gets as many spaces instead, so its
/// offsets stay right.
///
/// Parsing each replica's stream would not do: PSYNC may name any offset, also one in the middle of a command.
struct SecretRanges {
  private static let prefix: [UInt8] = Array(
    "*3\r\n$7\r\nPUBLISH\r\n$\(UserChange.channel.utf8.count)\r\n\(UserChange.channel)\r\n".utf8)
  /// More are only kept for the log in memory, and for connected replicas.
  private static let countMax: Int = 1024

  /// The secret ranges before this offset are not known, so only members may continue from an earlier offset.
  private(set) var start: Int64
  private var ranges: [Range<Int64>] = []
  /// Entries that were executed but not located yet, and the start of a command before them.
  private var expected: (count: Int, from: Int64) = (0, 0)

  init(start: Int64 = 0) { self.start = start }

  /// An entry is being executed. It reaches the log with its transaction or batch.
  mutating func expectEntry(in log: Log) {
    expected = (expected.count + 1, expected.count > 0 ? expected.from : log.endOffset)
  }

  /// - Parameter offset: that of the first byte
  mutating func blank(_ bytes: inout [UInt8], from offset: Int64, of log: Log) {
    locate(in: log)
    for range in ranges.reversed().prefix(while: { $0.upperBound > offset }) {
      for at in range.clamped(to: offset..<offset + Int64(bytes.count)) { bytes[Int(at - offset)] = UInt8(ascii: " ") }
    }
  }

  /// Call this before the log is trimmed.
  ///
  /// - Parameter cursor: the offset of the slowest replica
  mutating func willTrim(_ log: Log, cursor: Int64?) {
    locate(in: log)
    let unused: ArraySlice<Range<Int64>> = ranges.dropLast(Self.countMax).prefix {
      $0.upperBound <= min(log.startOffset, cursor ?? .max)
    }
    guard let end: Int64 = unused.last?.upperBound else { return }
    start = end
    ranges.removeFirst(unused.count)
  }

  private mutating func locate(in log: Log) {
    var limit: Int = 16 << 10
    while expected.count > 0, let bytes: [UInt8] = log.bytes(from: expected.from, limit: limit) {
      expected.from += Int64(bytes.withUnsafeBytes { scan($0) })
      guard bytes.count == limit else { return }
      limit *= 2
    }
  }

  /// Returns the length of the whole commands.
  private mutating func scan(_ bytes: UnsafeRawBufferPointer) -> Int {
    var at: Int = 0
    while expected.count > 0, at < bytes.count, let end: Int = ReplyScan.end(of: bytes, from: at) {
      if bytes[at..<end].starts(with: Self.prefix),
        let newline: Int = bytes[at + Self.prefix.count..<end].firstIndex(of: 10)
      {
        ranges.append(expected.from + Int64(min(newline + 1, end - 2))..<expected.from + Int64(end - 2))
        expected.count -= 1
      }
      at = end
    }
    return at
  }
}
