internal import TernEngine

/// Arguments and results of the program's custom commands: numbers, texts and lists as clients expect them, structures
/// as JSON.
enum CommandValue {
  static func encode<Value: Encodable>(_ value: Value) throws -> RESPValue {
    if let plain = value as? any PlainValue { return plain.respValue }
    if CodingKind(of: Value.self) == .rareScalar { return .bulkString(try json(value)) }
    let encoder = ValueEncoder()
    try value.encode(to: encoder)
    switch encoder.content {
    case .value(let value): return value
    case .structure: return .bulkString(try json(value))
    }
  }

  static func decode<Value: Decodable>(_ type: Value.Type, from reply: Reply) throws -> Value {
    guard let plain = type as? any PlainValue.Type else {
      let decoder: ValueDecoder = ValueDecoder(reply: reply, owner: type)
      let kind: CodingKind = CodingKind(of: type)
      return kind == .versioned || kind == .rareScalar
        ? try decoder.json().document.root(type) : try Value(from: decoder)
    }
    guard let value = plain.init(plain: reply) as? Value else {
      throw DecodingError.typeMismatch(type, .init(codingPath: [], debugDescription: "it is not a valid \(type)"))
    }
    return value
  }

  /// A result that another node has sent.
  static func output<Value: Decodable>(_ type: Value.Type, in reply: Reply, of command: String) throws(TernError)
    -> Value
  {
    do { return try ExactForm.result(type, in: reply) } catch {
      let code: TernError.Code = (error as? TernError)?.code == .newerVersion ? .newerVersion : .notConvertible
      throw TernError(code, "\(command): the reply cannot be read as \(type): \(RecordJSON.explain(error))")
    }
  }

  static func json(_ value: some Encodable) throws -> [UInt8] { try RecordJSON.encode(value, dates: .secondsSince1970) }
}

/// Finds out whether a value is a plain one, a list, or a structure, whose fields it ignores.
final class ValueEncoder: Encoder, SingleValueEncodingContainer {
  enum Content {
    case value(RESPValue)
    case structure
  }
  var content = Content.value(.null)
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    content = .structure
    return KeyedEncodingContainer(IgnoredFields())
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    content = .value(.array([]))
    return ListEncoder(encoder: self)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { self }
  func encodeNil() { content = .value(.null) }
  func encode<Value: Encodable>(_ value: Value) throws { content = .value(try CommandValue.encode(value)) }
}

private struct ListEncoder: UnkeyedEncodingContainer {
  let encoder: ValueEncoder
  private(set) var count = 0
  var codingPath: [any CodingKey] { [] }

  init(encoder: ValueEncoder) { self.encoder = encoder }

  private mutating func add(_ value: RESPValue) {
    count += 1
    guard case .value(.array(var elements)) = encoder.content else { return }
    // Releases the array, or each element would copy all before it.
    encoder.content = .structure
    elements.append(value)
    encoder.content = .value(.array(elements))
  }

  mutating func encodeNil() { add(.null) }
  mutating func encode<Value: Encodable>(_ value: Value) throws { add(try CommandValue.encode(value)) }

  // If an element is encoded by hand, the whole list is JSON.
  mutating func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    encoder.content = .structure
    return KeyedEncodingContainer(IgnoredFields())
  }
  mutating func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer {
    encoder.content = .structure
    return ListEncoder(encoder: ValueEncoder())
  }
  mutating func superEncoder() -> any Encoder {
    encoder.content = .structure
    return ValueEncoder()
  }
}

private struct IgnoredFields<Key: CodingKey>: KeyedEncodingContainerProtocol {
  var codingPath: [any CodingKey] { [] }
  func encodeNil(forKey key: Key) {}
  func encode<Value: Encodable>(_ value: Value, forKey key: Key) {}
  func encode(_ value: Int128, forKey key: Key) {}
  func encode(_ value: UInt128, forKey key: Key) {}
  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) -> KeyedEncodingContainer<Other> {
    KeyedEncodingContainer(IgnoredFields<Other>())
  }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { ListEncoder(encoder: ValueEncoder()) }
  func superEncoder() -> any Encoder { ValueEncoder() }
  func superEncoder(forKey key: Key) -> any Encoder { ValueEncoder() }
}

/// Reads a reply or an argument. Structures, and lists in arguments, are JSON.
struct ValueDecoder: Decoder, SingleValueDecodingContainer {
  let reply: Reply
  /// The type that is being decoded.
  var owner: Any.Type = Void.self
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  fileprivate func json() throws -> JSONReader {
    guard let bytes = reply.bytes else {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "there is no JSON"))
    }
    return JSONReader(
      document: try bytes.array.withUnsafeBytes { try JSONDocument($0, dates: .secondsSince1970) }, index: 0,
      owner: owner)
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    try json().container(keyedBy: type)
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    guard let elements = reply.elements else { return try json().unkeyedContainer() }
    return ListDecoder(elements: elements)
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { reply.isNull }
  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try CommandValue.decode(type, from: reply) }
}

private struct ListDecoder: UnkeyedDecodingContainer {
  let elements: [Reply]
  private(set) var currentIndex = 0
  var codingPath: [any CodingKey] { [] }
  var count: Int? { elements.count }
  var isAtEnd: Bool { currentIndex >= elements.count }

  init(elements: [Reply]) { self.elements = elements }

  private mutating func next() throws -> Reply {
    guard !isAtEnd else {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "the list has no more elements"))
    }
    defer { currentIndex += 1 }
    return elements[currentIndex]
  }

  mutating func decodeNil() -> Bool {
    guard !isAtEnd, elements[currentIndex].isNull else { return false }
    currentIndex += 1
    return true
  }

  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    try CommandValue.decode(type, from: try next())
  }
  mutating func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    try ValueDecoder(reply: try next()).container(keyedBy: type)
  }
  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try ValueDecoder(reply: try next()).unkeyedContainer()
  }
  mutating func superDecoder() throws -> any Decoder { ValueDecoder(reply: try next()) }
}
