internal import TernIndex

/// An id of two fields, for a record that links two others. See <doc:Queries#Link-many-to-many>.
///
/// ```swift
/// var id: PairID<Int, Int> { PairID(member, project) }
/// ```
///
/// The key has both parts with a comma between them: `star:7,12`. Together they may have 250 bytes. Pairs sort as this
/// text, so to find or sort records by one part, index its field. A condition such as `<` on a pair throws. A part can
/// itself be a pair.
public struct PairID<First: RecordID, Second: RecordID>: RecordID, CustomStringConvertible {
  /// The part before the comma.
  public let first: First
  /// The part after the comma.
  public let second: Second

  /// Creates an id from its two parts. Their order matters.
  public init(_ first: First, _ second: Second) {
    self.first = first
    self.second = second
  }

  /// A pair is written in a key as text.
  @_documentation(visibility: internal)
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .text) }

  /// The id as it is written in a key: `7,12`. Within a part, `~`, `,`, `{` and `}` are written as `~0`, `~1`, `~2` and
  /// `~3`.
  public var description: String { String(decoding: spelling, as: UTF8.self) }

  /// Encodes the pair's ``description``, so pairs sort as that text and not by their parts.
  public func encode(forIndex encoder: inout IndexEncoder) {
    encoder.hasPair = true
    spelling.withUnsafeBytes { encoder.values.append(text: $0) }
  }

  private var spelling: [UInt8] { PairSpelling.join(first.composedName, second.composedName) }
}

extension PairID: Encodable where First: Encodable, Second: Encodable {}
extension PairID: Decodable where First: Decodable, Second: Decodable {}

/// A `PairID` of any types, which RECORDS reads as it is written in a key.
protocol WrittenPair: Indexable {
  init?(written word: [UInt8])
}

extension PairID: WrittenPair {
  init?(written word: [UInt8]) {
    guard let parts: [[UInt8]] = PairSpelling.split(word), parts.count == 2,
      let first = WrittenValue.parse(parts[0], as: First.self) as? First,
      let second = WrittenValue.parse(parts[1], as: Second.self) as? Second
    else { return nil }
    self.init(first, second)
  }
}

/// Keys are stored, so this must not change. An escape ends with a digit, because a letter, as in `%2C`, would compose
/// with an accent after it.
private enum PairSpelling {
  private static let separator = UInt8(ascii: ",")
  private static let escape = UInt8(ascii: "~")
  private static let zero = UInt8(ascii: "0")
  /// Braces could form a hash tag, which would keep the record out of a Redis Cluster's indexes.
  private static let reserved: [UInt8] = Array("~,{}".utf8)

  static func join(_ first: [UInt8], _ second: [UInt8]) -> [UInt8] {
    var text: [UInt8] = []
    text.reserveCapacity(first.count + 1 + second.count)
    append(first, to: &text)
    text.append(separator)
    append(second, to: &text)
    return text
  }

  private static func append(_ part: [UInt8], to text: inout [UInt8]) {
    for byte in part {
      if let number: Int = reserved.firstIndex(of: byte) {
        text += [escape, zero + UInt8(number)]
      } else {
        text.append(byte)
      }
    }
  }

  /// nil if an escape is malformed.
  static func split(_ text: [UInt8]) -> [[UInt8]]? {
    var parts: [[UInt8]] = [[]]
    var rest: ArraySlice<UInt8> = text[...]
    while let byte: UInt8 = rest.popFirst() {
      switch byte {
      case separator: parts.append([])
      case escape:
        guard let digit: UInt8 = rest.popFirst(), digit &- zero < reserved.count else { return nil }
        parts[parts.count - 1].append(reserved[Int(digit - zero)])
      default: parts[parts.count - 1].append(byte)
      }
    }
    return parts
  }
}

extension RecordID {
  /// The end of its key, with text in Unicode's form C. Equal pairs therefore have one spelling.
  fileprivate var composedName: [UInt8] {
    if Self.self == Int.self { return Array(String(unsafeBitCast(self, to: Int.self)).utf8) }
    var encoder = IndexEncoder()
    encode(forIndex: &encoder)
    var name: [UInt8] = []
    encoder.values.bytes.withUnsafeBytes { Self.recordIDFormat.format.appendName(of: $0, to: &name) }
    return name
  }
}
