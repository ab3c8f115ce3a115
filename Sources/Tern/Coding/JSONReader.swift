internal import TernDrivers

/// The `Decoder` of one value. It has three words, as has the container of an array, so that existentials hold them
/// without an allocation.
struct JSONReader: Decoder, SingleValueDecodingContainer {
  let document: JSONDocument
  let index: Int
  /// The type that is being decoded. It determines the defaults and the version of an object.
  let owner: Any.Type

  var codingPath: [any CodingKey] { document.path(to: index) }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    guard document.tokens[index].kind == .object else {
      throw document.mismatch([String: Any].self, at: index, expected: "an object")
    }
    if document.mayHaveVersions { try document.checkVersion(at: index, for: owner) }
    if document.notesKnownFields { document.noteFields(of: index, knownTo: type) }
    guard document.borrower == HostThread.current else { return newContainer() }
    return document.containers.container(keyedBy: type, for: self)
  }

  func position(keyedBy type: (some CodingKey).Type) -> ObjectPosition {
    ObjectPosition(self, names: KeyNames(of: type))
  }

  @inline(never)
  func newContainer<Key>() -> KeyedDecodingContainer<Key> { position(keyedBy: Key.self).newContainer() }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    guard document.tokens[index].kind == .array else {
      throw document.mismatch([Any].self, at: index, expected: "an array")
    }
    return ArrayReader(document: document, array: Int32(index), next: Int32(index + 1))
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { document.tokens[index].kind == .null }
  @inline(__always)
  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try document.value(type, at: index) }
  func decode(_ type: Int128.Type) throws -> Int128 { try document.value(type, at: index) }
  func decode(_ type: UInt128.Type) throws -> UInt128 { try document.value(type, at: index) }

  /// For a part of a type that is written by hand, or a case of an `enum`.
  fileprivate init(_ document: JSONDocument, part index: Int) {
    self.init(document: document, index: index, owner: Void.self)
  }

  init(document: JSONDocument, index: Int, owner: Any.Type) {
    self.document = document
    self.index = index
    self.owner = owner
  }

  @inline(__always)
  fileprivate func member(_ key: some CodingKey) -> Int? { document.member(key.stringValue, of: index) }

  fileprivate func required(_ key: some CodingKey) throws -> Int {
    guard let member = member(key) else { throw DecodingError.missingField(key, at: codingPath) }
    return member
  }
}

extension ObjectPosition {
  func newContainer<Key>() -> KeyedDecodingContainer<Key> { KeyedDecodingContainer(ObjectReader(position: self)) }
}

/// It is one reference, because the standard library copies it for each field.
private struct ObjectReader<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let position: ObjectPosition

  @inline(__always) var reader: JSONReader { position.reader }
  var codingPath: [any CodingKey] { reader.codingPath }

  var allKeys: [Key] {
    let hidesVersion: Bool = reader.document.tokens[reader.index].isVersionChecked
    return reader.document.children(of: reader.index).compactMap { member in
      let name: String = reader.document.name(of: member)
      return hidesVersion && name == VersionField.key ? nil : Key(stringValue: name)
    }
  }

  @inline(never)
  private func missing<Value>(_ type: Value.Type, _ key: Key) throws -> Value {
    guard let value = try Defaults.value(type, forKey: key, of: reader.owner, in: reader) else {
      throw DecodingError.missingField(key, at: codingPath)
    }
    return value
  }

  @inline(__always)
  private func member(_ key: Key, in document: JSONDocument) -> Int? {
    guard let names: KeyNames = position.names, !document.hasComplexKeys else { return unplannedMember(key) }
    return document.member(names.name(of: key), of: position.index)
  }

  @inline(never)
  private func unplannedMember(_ key: Key) -> Int? { reader.member(key) }

  @inline(__always)
  private func optional<Value: Decodable>(_ type: Value.Type, _ key: Key) throws -> Value? {
    try position.document._withUnsafeGuaranteedRef { document in
      guard let member = member(key, in: document), document.tokens[member].kind != .null else { return nil }
      return try document.value(type, at: member)
    }
  }

  func contains(_ key: Key) -> Bool { reader.member(key) != nil }
  func decodeNil(forKey key: Key) throws -> Bool { reader.document.tokens[try reader.required(key)].kind == .null }

  @inline(__always)
  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    try position.document._withUnsafeGuaranteedRef { document in
      guard let member = member(key, in: document) else { return try missing(type, key) }
      return try document.value(type, at: member)
    }
  }
  func decode(_ type: Int128.Type, forKey key: Key) throws -> Int128 {
    try reader.document.value(type, at: reader.required(key))
  }
  func decode(_ type: UInt128.Type, forKey key: Key) throws -> UInt128 {
    try reader.document.value(type, at: reader.required(key))
  }

  // The default implementations search for the key three times.
  func decodeIfPresent<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value? {
    try optional(type, key)
  }
  func decodeIfPresent(_ type: String.Type, forKey key: Key) throws -> String? { try optional(type, key) }
  func decodeIfPresent(_ type: Int.Type, forKey key: Key) throws -> Int? { try optional(type, key) }
  func decodeIfPresent(_ type: Double.Type, forKey key: Key) throws -> Double? { try optional(type, key) }
  func decodeIfPresent(_ type: Bool.Type, forKey key: Key) throws -> Bool? { try optional(type, key) }

  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) throws -> KeyedDecodingContainer<
    Other
  > {
    try JSONReader(reader.document, part: reader.required(key)).container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try JSONReader(reader.document, part: reader.required(key)).unkeyedContainer()
  }
  func superDecoder() -> any Decoder {
    JSONReader(reader.document, part: reader.member(JSONKey.superclass) ?? reader.document.absent)
  }
  func superDecoder(forKey key: Key) -> any Decoder {
    JSONReader(reader.document, part: reader.member(key) ?? reader.document.absent)
  }
}

private struct ArrayReader: UnkeyedDecodingContainer {
  let document: JSONDocument
  let array: Int32
  var next: Int32
  var currentIndex: Int = 0

  var codingPath: [any CodingKey] { document.path(to: Int(array)) }
  var count: Int? { Int(document.tokens[Int(array)].count) }
  var isAtEnd: Bool { next == document.tokens[Int(array)].next }

  /// Advances only if `read` succeeds, so that the caller can try another type.
  @inline(__always)
  private mutating func take<Value>(_ read: (JSONDocument, Int) throws -> Value) throws -> Value {
    guard !isAtEnd else {
      throw DecodingError.valueNotFound(
        Value.self, .init(codingPath: codingPath, debugDescription: "the array has too few elements"))
    }
    let value: Value = try read(document, Int(next))
    (next, currentIndex) = (document.tokens[Int(next)].next, currentIndex + 1)
    return value
  }

  mutating func decodeNil() throws -> Bool {
    isAtEnd || document.tokens[Int(next)].kind == .null ? try take { _, _ in true } : false
  }
  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try take { try $0.value(type, at: $1) } }
  mutating func decode(_ type: Int128.Type) throws -> Int128 { try take { try $0.value(type, at: $1) } }
  mutating func decode(_ type: UInt128.Type) throws -> UInt128 { try take { try $0.value(type, at: $1) } }

  mutating func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    try take { try JSONReader($0, part: $1).container(keyedBy: type) }
  }
  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try take { try JSONReader($0, part: $1).unkeyedContainer() }
  }
  mutating func superDecoder() throws -> any Decoder { try take { JSONReader($0, part: $1) } }
}

extension DecodingError {
  fileprivate static func missingField(_ key: some CodingKey, at path: [any CodingKey]) -> DecodingError {
    let remedy: String = ". If it is new, make it optional or write `@Default var \(key.stringValue) = …`"
    let advice: String = "the field is missing" + (path.isEmpty && key.stringValue == "id" ? "" : remedy)
    return .keyNotFound(key, Context(codingPath: path, debugDescription: advice))
  }
}
