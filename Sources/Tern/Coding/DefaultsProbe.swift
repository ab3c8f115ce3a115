internal import Synchronization

/// The initial values of ``Default`` fields. They are learned when a field is first missing, and kept for the life of
/// the process.
enum Defaults {
  private struct Field: Hashable {
    let owner: ObjectIdentifier
    let key: String
  }

  private static let known: Mutex<[Field: any Sendable]> = Mutex([:])

  /// Whether the type is a ``Default`` of an optional.
  static func wrapsOptional(_ type: Any.Type) -> Bool {
    CodingKind(of: type) == .defaulted
      && (type as? any DefaultedField.Type)?.valueType is any ExpressibleByNilLiteral.Type
  }

  /// The value for a missing field. Nil if it is not a ``Default``.
  ///
  /// - Parameter decoder: that from which `owner` is being decoded. It must allow decoding the same value again.
  static func value<Value>(_ type: Value.Type, forKey key: some CodingKey, of owner: Any.Type, in decoder: any Decoder)
    throws -> Value?
  {
    guard CodingKind(of: type) == .defaulted else { return nil }
    let field: Field = Field(owner: ObjectIdentifier(owner), key: key.stringValue)
    if let value = known.withLock({ $0[field] }) as? Value { return value }
    func failure(_ problem: String) -> DecodingError {
      .keyNotFound(key, .init(codingPath: decoder.codingPath, debugDescription: "the field is missing, and \(problem)"))
    }
    func learn() throws -> (any DefaultedField)? {
      try (owner as? any Decodable.Type).flatMap { try DefaultsProbe.initialValues(of: $0, in: decoder)[field.key] }
    }
    // The first run may also initialize static properties, whose fields would count as the type's own.
    _ = try learn()
    guard let first = try learn(), let second = try learn() else {
      throw failure(
        """
        its default is unknown. Give each @Default an initial value, and decode its type by `container.decode`, \
        not by `init(from:)`
        """
      )
    }
    // Otherwise all old values would share one UUID, and instances would disagree about it.
    guard (try? RecordJSON.encode(first)) == (try? RecordJSON.encode(second)) else {
      throw failure("its default is not a constant. Make it one, or make the field optional")
    }
    return known.withLock { known in
      if known[field] == nil { known[field] = first }
      return known[field]
    } as? Value
  }
}

/// Finds the initial values of a type's ``Default`` fields, by decoding it.
///
/// Every initializer, also a synthesized `init(from:)`, begins by evaluating the initial values in the order of
/// declaration, and each ``Default`` reports its value here. `CodingKeys` may rename, reorder and omit fields. So each
/// field is then decoded with a mark for its key, and reflection lists the marks of the result in the order of
/// declaration. If the two lists differ in length or types, the probe fails.
///
/// Only the thread that runs the probe uses it.
final class DefaultsProbe: Decoder, @unchecked Sendable {
  @TaskLocal static var current: DefaultsProbe?
  /// Spares the initializer of ``Default`` the search for a task-local value.
  private static let running: Atomic<Int> = Atomic(0)
  static var isAnyRunning: Bool { running.load(ordering: .relaxed) > 0 }

  private let base: any Decoder
  /// Includes the fields of other types that initial values create.
  private var initial: [(owner: String, field: any DefaultedField)] = []
  /// The key for each mark, from 1.
  private var keys: [String] = []

  private init(base: any Decoder) { self.base = base }

  static func initialValues(of type: any Decodable.Type, in decoder: any Decoder) throws -> [String: any DefaultedField]
  {
    let probe: DefaultsProbe = DefaultsProbe(base: decoder)
    running.add(1, ordering: .relaxed)
    defer { running.subtract(1, ordering: .relaxed) }
    let instance: any Decodable
    do { instance = try $current.withValue(probe) { try type.init(from: probe) } } catch is NoInitialValue {
      return [:]
    }
    var values: [String: any DefaultedField] = [:]
    for mirror in sequence(first: Swift.Mirror(reflecting: instance), next: \.superclassMirror) {
      let name: Substring = "\(mirror.subjectType)".prefix { $0 != "<" }
      let declared: [any DefaultedField] = mirror.children.compactMap {
        CodingKind(of: Swift.type(of: $0.value)) == .defaulted ? $0.value as? any DefaultedField : nil
      }
      let initial: [any DefaultedField] = probe.initial.filter { $0.owner == name }.map(\.field)
      guard declared.elementsEqual(initial, by: { Swift.type(of: $0) == Swift.type(of: $1) }) else { continue }
      for (field, value) in zip(declared, initial) where probe.keys.indices.contains(Int(field.mark) - 1) {
        values[probe.keys[Int(field.mark) - 1]] = value
      }
    }
    return values
  }

  func note(_ field: any DefaultedField, owner: StaticString) { initial.append(("\(owner)", field)) }

  fileprivate func decode<Value: Decodable, Key>(
    _ type: Value.Type, forKey key: Key, in fields: KeyedDecodingContainer<Key>
  ) throws
    -> Value
  {
    guard CodingKind(of: type) == .defaulted else { return try Self.paused { try fields.decode(type, forKey: key) } }
    // For a missing field, any value of its type will do.
    let value: Any? =
      if fields.contains(key) { try Self.paused { try fields.decode(type, forKey: key) } } else {
        initial.first { $0.field is Value }?.field
      }
    keys.append(key.stringValue)
    var field: (any DefaultedField)? = value as? any DefaultedField
    field?.mark = UInt16(clamping: keys.count)
    guard let marked = field as? Value else { throw NoInitialValue() }
    return marked
  }

  /// Nested values report nothing: they may be of the same type.
  fileprivate static func paused<Value>(_ body: () throws -> Value) rethrows -> Value {
    try $current.withValue(nil, operation: body)
  }

  private struct NoInitialValue: Error {}

  var codingPath: [any CodingKey] { base.codingPath }
  var userInfo: [CodingUserInfoKey: Any] { base.userInfo }
  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(MarkedFields(probe: self, base: try base.container(keyedBy: type)))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { try base.unkeyedContainer() }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { try base.singleValueContainer() }
}

private struct MarkedFields<Key: CodingKey>: OptionalDecoding {
  let probe: DefaultsProbe
  let base: KeyedDecodingContainer<Key>

  var codingPath: [any CodingKey] { base.codingPath }
  var allKeys: [Key] { base.allKeys }
  func contains(_ key: Key) -> Bool { base.contains(key) }
  func decodeNil(forKey key: Key) throws -> Bool { try base.decodeNil(forKey: key) }
  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    try probe.decode(type, forKey: key, in: base)
  }
  func decode(_ type: Int128.Type, forKey key: Key) throws -> Int128 { try base.decode(type, forKey: key) }
  func decode(_ type: UInt128.Type, forKey key: Key) throws -> UInt128 { try base.decode(type, forKey: key) }
  func decodeOptional<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value? {
    try DefaultsProbe.paused { try base.decodeIfPresent(type, forKey: key) }
  }
  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) throws -> KeyedDecodingContainer<
    Other
  > {
    try base.nestedContainer(keyedBy: type, forKey: key)
  }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try base.nestedUnkeyedContainer(forKey: key)
  }
  func superDecoder() throws -> any Decoder { try base.superDecoder() }
  func superDecoder(forKey key: Key) throws -> any Decoder { try base.superDecoder(forKey: key) }
}
