internal import TernEngine
package import TernQuorum

/// A message of the comparison of the members' data. It travels on a follower's replication link, in either direction:
///
///     REPLCONF TERN-COMPARE payload
///
/// The payload is a RESP array of strings. The leader's messages are inserted into the stream between two
/// transactions, but are not part of the log. So a comparison writes nothing to disks or backups, and reaches only
/// the members that have announced the capability.
package enum ComparisonMessage: Hashable, Sendable {
  // From the leader.

  /// This leader takes requests.
  case hello(isDisputed: Bool)
  /// Take a snapshot at this position of the stream, and send its sums.
  case begin(round: Int64, time: Int64, bucketCount: Int)
  case list(round: Int64, buckets: [Int])
  /// The round is over. It began after the recipient's requests up to `ticket`.
  case result(ComparisonResult, ticket: Int64)

  // To the leader.

  /// Asks for a round. A member numbers its requests with rising tickets.
  case request(ticket: Int64)
  /// A sign of life during a long pass.
  case working(round: Int64)
  /// Precedes the sums of a member whose data are a copy, or disputed.
  case standing(round: Int64, DataStanding)
  case sums(round: Int64, [UInt64])
  case keys(round: Int64, KeyListing)
  /// The member has given up. The reason is a predicate, such as "is short of memory".
  case declined(round: Int64, reason: String)
}

extension ComparisonMessage {
  static let option: StaticString = "TERN-COMPARE"
  /// How each encoded message begins.
  static let prefix: [UInt8] = Array("*3\r\n$8\r\nREPLCONF\r\n$12\r\n\(option)\r\n".utf8)

  var command: [UInt8] {
    var words: WordWriter = WordWriter()
    switch self {
    case .hello(let isDisputed): words.add("hello", isDisputed)
    case .begin(let round, let time, let bucketCount): words.add("begin", round, time, bucketCount)
    case .list(let round, let buckets):
      words.add("list", round)
      words.add(packing: buckets.map { UInt64($0) })
    case .result(let result, let ticket):
      words.add("result", ticket)
      words.add(result)
    case .request(let ticket): words.add("request", ticket)
    case .working(let round): words.add("working", round)
    case .standing(let round, let standing): words.add("standing", round, standing.isCopy, standing.isDisputed)
    case .sums(let round, let sums):
      words.add("sums", round)
      words.add(packing: sums)
    case .keys(let round, let listing):
      words.add("keys", round)
      words.add(listing)
    case .declined(let round, let reason): words.add("declined", round, reason)
    }
    return RESPCommand.encode([Array("REPLCONF".utf8), Array("\(Self.option)".utf8), RESPCommand.encode(words.all)])
  }

  /// Returns nil for a malformed payload, and for a message of a later release.
  init?(payload: UnsafeRawBufferPointer) {
    var parser: RESPReplyParser = RESPReplyParser()
    parser.append(payload)
    guard let elements: [RESPValue] = try? parser.next()?.elements else { return nil }
    var words: WordReader = WordReader(rest: elements[...])
    guard let message: ComparisonMessage = try? words.message() else { return nil }
    self = message
  }
}

private struct WordWriter {
  private(set) var all: [[UInt8]] = []

  mutating func add(_ words: any LosslessStringConvertible...) { all += words.map { Array($0.description.utf8) } }

  /// Adds the numbers as one word, with eight little-endian bytes for each.
  mutating func add(packing numbers: [UInt64]) { all.append(numbers.map(\.littleEndian).withUnsafeBytes { Array($0) }) }

  mutating func add(_ name: KeyName) {
    all.append(name.bytes)
    add(name.database)
  }

  mutating func add(_ listing: KeyListing) {
    add(listing.isComplete, listing.keys.count)
    for (nameDigest, key) in listing.keys.sorted(by: { $0.key < $1.key }) {
      add(nameDigest, key.digest)
      add(key.name)
    }
  }

  mutating func add(_ result: ComparisonResult) {
    add(result.offset, result.hasMajority, result.equal.count)
    for member in result.equal { add(member) }
    add(result.differences.count)
    for difference in result.differences {
      add(difference.member, difference.address, difference.keys.count)
      for key in difference.keys {
        add(key.name)
        add(key.kind.rawValue)
      }
    }
    add(result.absences.count)
    for absence in result.absences { add(absence.member, absence.reason) }
    add(result.isDisputed, result.contradictsLeader)
  }
}

private struct WordReader {
  struct Malformed: Error {}

  var rest: ArraySlice<RESPValue>

  mutating func message() throws -> ComparisonMessage {
    switch try text() {
    case "hello": return try .hello(isDisputed: trailingFlag())
    case "begin":
      let round: Int64 = try value()
      let time: Int64 = try value()
      let bucketCount: Int = try value()
      guard (1...DigestJob.bucketCountMax).contains(bucketCount) else { throw Malformed() }
      return .begin(round: round, time: time, bucketCount: bucketCount)
    case "list": return try .list(round: value(), buckets: packedNumbers().map { Int(clamping: $0) })
    case "result":
      let ticket: Int64 = try value()
      return .result(try result(), ticket: ticket)
    case "request": return try .request(ticket: value())
    case "working": return try .working(round: value())
    case "standing": return try .standing(round: value(), DataStanding(isCopy: value(), isDisputed: value()))
    case "sums": return try .sums(round: value(), packedNumbers())
    case "keys": return try .keys(round: value(), listing())
    case "declined": return try .declined(round: value(), reason: text())
    default: throw Malformed()
    }
  }

  private mutating func bytes() throws -> [UInt8] {
    guard let bytes: [UInt8] = rest.popFirst()?.bytes else { throw Malformed() }
    return bytes
  }

  /// Safe for a line of the log or of INFO.
  private mutating func text() throws -> String { printable(try bytes(), count: 300) }

  private mutating func value<Value: LosslessStringConvertible>() throws -> Value {
    guard let value: Value = Value(try text()) else { throw Malformed() }
    return value
  }

  /// Reads a flag that a member of release 0.7.0 does not send.
  private mutating func trailingFlag() throws -> Bool {
    if rest.isEmpty { return false }
    return try value()
  }

  /// Reads a count, and then that many elements.
  private mutating func list<Element>(_ element: (inout WordReader) throws -> Element) throws -> [Element] {
    let count: Int = try value()
    guard (0...rest.count).contains(count) else { throw Malformed() }
    return try (0..<count).map { _ in try element(&self) }
  }

  private mutating func packedNumbers() throws -> [UInt64] {
    try bytes().withUnsafeBytes { bytes in
      (0..<bytes.count / 8).map { UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self)) }
    }
  }

  private mutating func keyName() throws -> KeyName {
    try KeyName(bytes: Array(bytes().prefix(KeyName.bytesMax)), database: value())
  }

  private mutating func listing() throws -> KeyListing {
    let isComplete: Bool = try value()
    let keys: [(UInt64, KeyListing.Key)] = try list { words in
      let nameDigest: UInt64 = try words.value()
      let digest: UInt64 = try words.value()
      return (nameDigest, KeyListing.Key(name: try words.keyName(), digest: digest))
    }
    return KeyListing(keys: Dictionary(keys) { first, _ in first }, isComplete: isComplete)
  }

  private mutating func differingKey() throws -> ComparisonResult.DifferingKey {
    let name: KeyName = try keyName()
    guard let kind = ComparisonResult.DifferingKey.Kind(rawValue: try text()) else { throw Malformed() }
    return ComparisonResult.DifferingKey(name: name, kind: kind)
  }

  private mutating func result() throws -> ComparisonResult {
    var result: ComparisonResult = ComparisonResult()
    result.offset = try value()
    result.hasMajority = try value()
    result.equal = try list { try $0.text() }
    result.differences = try list { words in
      try .init(member: words.text(), address: words.text(), keys: words.list { try $0.differingKey() })
    }
    result.absences = try list { try .init(member: $0.text(), reason: $0.text()) }
    result.isDisputed = try trailingFlag() || !result.hasMajority && !result.differences.isEmpty
    result.contradictsLeader = try trailingFlag()
    return result
  }
}
