/// Reads the stream to a replica that may not know the commands for expiring hash fields.
///
/// Redis before 7.4 and Valkey 8 skip an unknown command. But within MULTI they discard the whole transaction, and
/// still acknowledge it. So for a replica that is known to be that old, each such command becomes a read of the same
/// length, which keeps the offsets:
///
///     HPEXPIREAT cart 1700000000000 FIELDS 1 a    ─▶    MGET ------cart 1700000000000 FIELDS 1 a
struct FieldExpiryFilter: Sendable {
  private static let nameBytesMax: Int = 10
  /// A longer key may need one more digit for its length, so one of the two names always gives the right total.
  private static let readNames: [String] = ["MGET", "EXISTS"]

  /// True if the replica is known to lack these commands. False while its version is unknown: they then stay unchanged.
  let replacesCommands: Bool
  /// The incomplete header with which the previous bytes have ended.
  private var withheld: [UInt8] = []
  /// The arguments of the present command whose headers are still to come.
  private var argumentsLeft: Int = 0
  /// The rest of the present argument.
  private var bytesLeft: Int = 0
  private var isInTransaction: Bool = false

  init(replacesCommands: Bool) { self.replacesCommands = replacesCommands }

  /// Filters the next bytes of the stream, which may end anywhere. Returns false if they must not be sent, because the
  /// replica might discard a transaction.
  mutating func pass(_ bytes: inout [UInt8]) -> Bool {
    if !withheld.isEmpty { bytes = withheld + bytes }
    var position: Int = 0
    scan: while position < bytes.count {
      if bytesLeft > 0 {
        let count: Int = min(bytesLeft, bytes.count - position)
        position += count
        bytesLeft -= count
        continue
      }
      guard let header: Header = Header(bytes, at: position) else { break }
      if argumentsLeft > 0 {
        argumentsLeft -= 1
        bytesLeft = header.number + 2
      } else if bytes[position] == UInt8(ascii: "*"), header.number > 0 {
        switch beginCommand(after: header, in: &bytes) {
        case .incomplete: break scan
        case .endangersTransaction: return false
        case .passed: argumentsLeft = header.number
        }
      }
      position = header.end
    }
    withheld = Array(bytes[position...])
    bytes.removeLast(withheld.count)
    return true
  }

  private enum Beginning {
    case incomplete, passed, endangersTransaction
  }

  private mutating func beginCommand(after array: Header, in bytes: inout [UInt8]) -> Beginning {
    guard let name: Header = Header(bytes, at: array.end) else { return .incomplete }
    guard name.number <= Self.nameBytesMax else { return .passed }
    let nameEnd: Int = name.end + name.number + 2
    guard nameEnd <= bytes.count else { return .incomplete }
    func isNamed(_ lowercase: StaticString) -> Bool {
      guard lowercase.utf8CodeUnitCount == name.number else { return false }
      return lowercase.withUTF8Buffer { bytes[name.end..<nameEnd - 2].elementsEqual($0) { $0 | 0x20 == $1 } }
    }
    if isNamed("multi") { isInTransaction = true }
    if isNamed("exec") { isInTransaction = false }
    guard array.number > 1, isNamed("hpexpireat") || isNamed("hpersist") else { return .passed }
    guard replacesCommands else { return isInTransaction ? .endangersTransaction : .passed }
    guard let key: Header = Header(bytes, at: nameEnd) else { return .incomplete }
    if let read: [UInt8] = Self.readPrefix(byteCount: key.end - array.end, keyBytes: key.number) {
      bytes.replaceSubrange(array.end..<key.end, with: read)
    }
    return .passed
  }

  /// Returns the name of a read, the header of its key and padding in front of that key, with exactly this length.
  private static func readPrefix(byteCount: Int, keyBytes: Int) -> [UInt8]? {
    for name in readNames {
      for padding in 0...nameBytesMax {
        let text: String = "$\(name.count)\r\n\(name)\r\n$\(keyBytes + padding)\r\n"
        if text.utf8.count + padding == byteCount {
          return Array((text + String(repeating: "-", count: padding)).utf8)
        }
      }
    }
    return nil
  }

  /// A line such as `*3` or `$5`.
  private struct Header {
    /// Far above every real length, and far from an overflow.
    private static let numberMax: Int = 1 << 40

    var number: Int = 0
    /// The position after the line.
    let end: Int

    /// Returns nil if the line is incomplete.
    init?(_ bytes: [UInt8], at start: Int) {
      guard let newline: Int = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) else { return nil }
      end = newline + 1
      for byte in bytes[start..<newline] where byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9") {
        number = min(Self.numberMax, number * 10 + Int(byte - UInt8(ascii: "0")))
      }
    }
  }
}
