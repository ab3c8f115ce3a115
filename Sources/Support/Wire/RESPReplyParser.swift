/// An incremental parser of replies and pushes (RESP2 and RESP3), for links to peers, clients and tests.
///
/// Feed bytes with `append`, then take values with `next()` until it answers nil (more bytes are needed) or throws (the
/// peer does not speak RESP; the link must be closed). However small the pieces are in which a large reply comes,
/// nothing of it is parsed twice. Nothing that a peer sends traps; nesting and sizes are bounded.
package struct RESPReplyParser: Sendable {
  package struct Limits: Sendable {
    package var bulkBytesMax = 512 << 20
    package var lineBytesMax = 64 << 10
    package var elementsMax = 1 << 24
    package var depthMax = 32
    package init() {}

    /// For data of this process, or of a node that is trusted with its data: a keyspace contains larger values, and the
    /// reply to an executed command must not be lost.
    package static let trusted: Limits = {
      var limits = Limits()
      // Sums with it do not overflow.
      limits.bulkBytesMax = .max / 4
      limits.elementsMax = .max
      return limits
    }()
  }

  package typealias Malformed = TernWire.Malformed

  private struct Aggregate: Sendable {
    let type: UInt8
    /// The number of its values.
    let count: Int
    var elements: [RESPValue] = []
  }

  private var buffer: [UInt8] = []
  private var start = 0
  /// Below this many bytes a new attempt cannot succeed (a bulk string announced its length).
  private var neededBytes = 0
  /// Incomplete arrays and maps, the innermost first.
  private var unfinished: [Aggregate] = []
  /// How many bytes have become elements of `unfinished`.
  private var parsedBytes = 0
  /// After an error the rest of the input cannot be interpreted.
  private var failure: Malformed?
  private let limits: Limits

  package init(limits: Limits = Limits()) { self.limits = limits }

  /// The size of the values that have not been taken.
  package var bufferedByteCount: Int { parsedBytes + buffer.count - start }

  package mutating func append(_ bytes: some Sequence<UInt8>) {
    if start == buffer.count {
      buffer.removeAll(keepingCapacity: buffer.capacity <= 1 << 20)
      start = 0
    } else if start > 1 << 16 {
      buffer.removeFirst(start)
      start = 0
    }
    buffer.append(contentsOf: bytes)
  }

  package mutating func next() throws(Malformed) -> RESPValue? {
    if let failure { throw failure }
    guard buffer.count > start, buffer.count - start >= neededBytes else { return nil }
    neededBytes = 0
    let begin = start
    do throws(Malformed) {
      if let value = try value(depth: 0) {
        parsedBytes = 0
        return value
      }
    } catch {
      failure = error
      throw error
    }
    parsedBytes += start - begin
    return nil
  }

  private func line(_ cursor: inout Int) throws(Malformed) -> ArraySlice<UInt8>? {
    var end = cursor
    while end + 1 < buffer.count {
      if buffer[end] == UInt8(ascii: "\r") && buffer[end + 1] == UInt8(ascii: "\n") {
        defer { cursor = end + 2 }
        return buffer[cursor..<end]
      }
      end += 1
      if end - cursor > limits.lineBytesMax { throw Malformed("a line longer than \(limits.lineBytesMax) bytes") }
    }
    return nil
  }

  private func length(_ line: ArraySlice<UInt8>, max: Int, of what: StaticString) throws(Malformed) -> Int {
    guard let value = Int(String(decoding: line, as: UTF8.self)), value >= -1, value <= max else {
      throw Malformed("invalid length of \(what): '\(printable(line))'")
    }
    return value
  }

  /// Reads the next value; returns nil if it is incomplete. The part that was read stays in `unfinished`, where the
  /// next call continues.
  private mutating func value(depth: Int) throws(Malformed) -> RESPValue? {
    if var begun = unfinished.popLast() { return try finish(&begun, depth: depth) }
    guard depth <= limits.depthMax else { throw Malformed("values nested deeper than \(limits.depthMax)") }
    guard start < buffer.count else { return nil }
    let type = buffer[start]
    var cursor = start + 1
    guard let line = try line(&cursor) else { return nil }
    var aggregate: Aggregate
    switch type {
    case UInt8(ascii: "$"), UInt8(ascii: "="), UInt8(ascii: "!"):
      let count = try length(line, max: limits.bulkBytesMax, of: "a bulk string")
      if count >= 0 { return try string(type, count, at: cursor) }
      start = cursor
      return .null
    case UInt8(ascii: "*"), UInt8(ascii: "~"), UInt8(ascii: ">"):
      let count = try length(line, max: limits.elementsMax, of: "an array")
      start = cursor
      if count < 0 { return .null }
      aggregate = Aggregate(type: type, count: count)
    case UInt8(ascii: "%"), UInt8(ascii: "|"):
      let count = try length(line, max: limits.elementsMax / 2, of: "a map")
      start = cursor
      if count < 0 { return .null }
      // Attributes precede the value that they describe.
      aggregate = Aggregate(type: type, count: type == UInt8(ascii: "|") ? count * 2 + 1 : count * 2)
    default:
      start = cursor
      return try scalar(type, line)
    }
    aggregate.elements.reserveCapacity(min(aggregate.count, 1024))
    return try finish(&aggregate, depth: depth)
  }

  private mutating func finish(_ aggregate: inout Aggregate, depth: Int) throws(Malformed) -> RESPValue? {
    while aggregate.elements.count < aggregate.count {
      guard let element = try value(depth: depth + 1) else {
        unfinished.append(aggregate)
        return nil
      }
      aggregate.elements.append(element)
    }
    let elements = aggregate.elements
    switch aggregate.type {
    case UInt8(ascii: "*"): return .array(elements)
    case UInt8(ascii: "~"): return .set(elements)
    case UInt8(ascii: ">"): return .push(elements)
    // Attributes are not needed.
    case UInt8(ascii: "|"): return elements.last
    default:
      var pairs: [RESPValue.KeyValue] = []
      pairs.reserveCapacity(elements.count / 2)
      for i in stride(from: 0, to: elements.count, by: 2) {
        pairs.append(RESPValue.KeyValue(key: elements[i], value: elements[i + 1]))
      }
      return .map(pairs)
    }
  }

  /// Reads `count` bytes at `begin`, after the line with their number.
  private mutating func string(_ type: UInt8, _ count: Int, at begin: Int) throws(Malformed) -> RESPValue? {
    guard buffer.count - begin >= count + 2 else {
      neededBytes = begin + count + 2 - start
      return nil
    }
    let end = begin + count
    guard buffer[end] == UInt8(ascii: "\r"), buffer[end + 1] == UInt8(ascii: "\n") else {
      throw Malformed("a string of \(count) bytes is not followed by CRLF")
    }
    let bytes = Array(buffer[begin..<end])
    start = end + 2
    if type == UInt8(ascii: "!") { return .error(bytes) }
    if type == UInt8(ascii: "$") { return .bulkString(bytes) }
    guard bytes.count >= 4, bytes[3] == UInt8(ascii: ":") else {
      throw Malformed("a verbatim string without its format")
    }
    return .verbatim(format: Array(bytes[..<3]), text: Array(bytes[4...]))
  }

  /// Parses a value of one line.
  private func scalar(_ type: UInt8, _ line: ArraySlice<UInt8>) throws(Malformed) -> RESPValue {
    switch type {
    case UInt8(ascii: "+"): return .simpleString(Array(line))
    case UInt8(ascii: "-"): return .error(Array(line))
    case UInt8(ascii: ":"):
      guard let value = Int64(String(decoding: line, as: UTF8.self)) else {
        throw Malformed("invalid integer '\(printable(line))'")
      }
      return .integer(value)
    case UInt8(ascii: "_"): return .null
    case UInt8(ascii: "#"): return .boolean(line.first == UInt8(ascii: "t"))
    case UInt8(ascii: "("): return .bigNumber(Array(line))
    case UInt8(ascii: ","):
      guard let value = Double(String(decoding: line, as: UTF8.self)) else {
        throw Malformed("invalid double '\(printable(line))'")
      }
      return .double(value)
    default:
      throw Malformed("unknown reply type '\(printable([type]))'")
    }
  }
}

/// At most `count` bytes of `bytes` as ASCII for a message, everything else as `\xNN`.
package func printable(_ bytes: some Sequence<UInt8>, count: Int = 64) -> String {
  var text = ""
  for byte in bytes.prefix(count) {
    if byte >= 0x20 && byte < 0x7f {
      text.unicodeScalars.append(Unicode.Scalar(byte))
    } else {
      let hex = String(byte, radix: 16)
      text += hex.count == 1 ? "\\x0\(hex)" : "\\x\(hex)"
    }
  }
  return text
}
