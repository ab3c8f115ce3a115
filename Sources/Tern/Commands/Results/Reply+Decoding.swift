#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Converts replies to the results of typed commands. Replies of the node itself and of a leader are RESP3, but a proxy
/// between them may use RESP2, so both are understood. `call` is the typed command, for the error's text.
extension Reply {
  /// - Parameter wanted: the expected shape, with an article
  package func unexpected(_ wanted: String, _ call: StaticString) -> TernError {
    let name = "\(call)".prefix { $0 != "(" }
    return TernError(.notConvertible, "\(name): the reply has \(shape) where \(wanted) belongs")
  }

  /// The reply's shape without its contents, as values must not appear in logs.
  private var shape: String {
    switch self {
    case .null: "nothing"
    case .integer: "an integer"
    case .double: "a number"
    case .boolean: "a boolean"
    case .bytes(let bytes): "a string of \(bytes.count) bytes"
    case .array(let elements): "an array of \(elements.count)"
    case .map(let pairs): "a map of \(pairs.count)"
    case .set(let elements): "a set of \(elements.count)"
    }
  }

  // MARK: one value

  package func asInteger(_ call: StaticString = #function) throws(TernError) -> Int {
    guard let integer else { throw unexpected("an integer", call) }
    return integer
  }

  package func asBytes(_ call: StaticString = #function) throws(TernError) -> Bytes {
    guard let bytes else { throw unexpected("a string", call) }
    return bytes
  }

  package func asDouble(_ call: StaticString = #function) throws(TernError) -> Double {
    guard let double else { throw unexpected("a number", call) }
    return double
  }

  package func asOptionalInteger(_ call: StaticString = #function) throws(TernError) -> Int? {
    isNull ? nil : try asInteger(call)
  }
  package func asOptionalBytes(_ call: StaticString = #function) throws(TernError) -> Bytes? {
    isNull ? nil : try asBytes(call)
  }
  package func asOptionalDouble(_ call: StaticString = #function) throws(TernError) -> Double? {
    isNull ? nil : try asDouble(call)
  }

  /// Seconds and microseconds.
  func asDate(_ call: StaticString = #function) throws(TernError) -> Date {
    let parts = try exactly(2, "seconds and microseconds", call)
    let (seconds, microseconds) = (try parts[0].asInteger(call), try parts[1].asInteger(call))
    return Date(timeIntervalSince1970: Double(seconds) + Double(microseconds) / 1_000_000)
  }

  // MARK: arrays

  /// Null counts as an empty array: the key does not exist.
  package func asArray(_ call: StaticString = #function) throws(TernError) -> [Reply] {
    if isNull { return [] }
    guard let elements else { throw unexpected("an array", call) }
    return elements
  }

  package func list<One>(_ call: StaticString, _ one: (Reply) throws(TernError) -> One) throws(TernError) -> [One] {
    let elements = try asArray(call)
    var all: [One] = []
    all.reserveCapacity(elements.count)
    for element in elements { all.append(try one(element)) }
    return all
  }

  package func asBytesArray(_ call: StaticString = #function) throws(TernError) -> [Bytes] {
    try list(call) { (element) throws(TernError) in try element.asBytes(call) }
  }

  package func asOptionalBytesArray(_ call: StaticString = #function) throws(TernError) -> [Bytes?] {
    try list(call) { (element) throws(TernError) in try element.asOptionalBytes(call) }
  }

  func asIntegerArray(_ call: StaticString = #function) throws(TernError) -> [Int] {
    try list(call) { (element) throws(TernError) in try element.asInteger(call) }
  }

  func asOptionalIntegerArray(_ call: StaticString = #function) throws(TernError) -> [Int?] {
    try list(call) { (element) throws(TernError) in try element.asOptionalInteger(call) }
  }

  func asOptionalDoubleArray(_ call: StaticString = #function) throws(TernError) -> [Double?] {
    try list(call) { (element) throws(TernError) in try element.asOptionalDouble(call) }
  }

  /// For commands with an optional count. Without one, the reply is a single element or null instead of an array.
  func asElements(_ call: StaticString = #function) throws(TernError) -> [Bytes] {
    switch self {
    case .null: return []
    case .array, .set: return try asBytesArray(call)
    default: return [try asBytes(call)]
    }
  }

  /// The same for integers.
  func asIntegers(_ call: StaticString = #function) throws(TernError) -> [Int] {
    switch self {
    case .null: return []
    case .array, .set: return try asIntegerArray(call)
    default: return [try asInteger(call)]
    }
  }

  // MARK: composite values

  /// An array with a fixed number of parts.
  package func exactly(_ count: Int, _ wanted: String, _ call: StaticString) throws(TernError) -> [Reply] {
    guard case .array(let parts) = self, parts.count == count else { throw unexpected(wanted, call) }
    return parts
  }

  /// Pairs: a map, alternating names and values, or an array for each pair. This depends on the protocol and on the
  /// command.
  func pairs<One>(
    _ wanted: String, _ call: StaticString, _ one: (Reply, Reply) throws(TernError) -> One
  ) throws(TernError) -> [One] {
    var all: [One] = []
    if case .map(let pairs) = self {
      for pair in pairs { all.append(try one(pair.key, pair.value)) }
      return all
    }
    let elements = try asArray(call)
    if case .array? = elements.first {
      for element in elements {
        let pair = try element.exactly(2, wanted, call)
        all.append(try one(pair[0], pair[1]))
      }
      return all
    }
    guard elements.count.isMultiple(of: 2) else { throw unexpected(wanted, call) }
    for i in stride(from: 0, to: elements.count, by: 2) { all.append(try one(elements[i], elements[i + 1])) }
    return all
  }

  /// The value for a name in a map, or in an array of alternating names and values.
  package func field(_ name: String, _ call: StaticString) throws(TernError) -> Reply {
    let value = self[name]
    if value.isNull { throw unexpected("a map with '\(name)'", call) }
    return value
  }

  func asFields(_ call: StaticString = #function) throws(TernError) -> [KeyspaceContent.Field] {
    try pairs("a field with its value", call) { (name, value) throws(TernError) in
      KeyspaceContent.Field(name: try name.asBytes(call), value: try value.asBytes(call))
    }
  }

  func asDictionary(_ call: StaticString = #function) throws(TernError) -> [Bytes: Bytes] {
    var all: [Bytes: Bytes] = [:]
    for field in try asFields(call) { all[field.name] = field.value }
    return all
  }

  func asCounts(_ call: StaticString = #function) throws(TernError) -> [Bytes: Int] {
    let counts = try pairs("a name with its count", call) { (name, count) throws(TernError) in
      (name: try name.asBytes(call), count: try count.asInteger(call))
    }
    var all: [Bytes: Int] = [:]
    for one in counts { all[one.name] = one.count }
    return all
  }
}
