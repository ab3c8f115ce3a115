internal import TernEngine

/// Finds out which arguments a command takes, by letting the type decode itself from example values. If the type
/// rejects one of them, the arguments after it remain unknown.
final class ArgumentProbe: Decoder {
  private(set) var arguments: [CustomCommandSpec.Argument] = []
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  /// The arguments, and how many a call must have, as in `COMMAND INFO`.
  static func examine<Command: CustomCommand>(_ type: Command.Type) -> (
    arguments: [CustomCommandSpec.Argument], arity: Int
  ) {
    let probe = ArgumentProbe()
    let isComplete = (try? Command(from: probe)) != nil
    let arguments = probe.arguments
    guard isComplete else { return (arguments, -1) }
    let needed = (arguments.lastIndex { !$0.isOptional } ?? -1) + 1
    return (arguments, needed == arguments.count ? needed + 1 : -(needed + 1))
  }

  fileprivate func note(_ key: some CodingKey, _ type: Any.Type, isOptional: Bool) {
    guard !arguments.contains(where: { $0.name == key.stringValue }) else { return }
    arguments.append(
      .init(key.stringValue, (type as? any PlainValue.Type)?.argumentType ?? "string", isOptional: isOptional))
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(ProbedFields(probe: self))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw Unknown() }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw Unknown() }
}

private struct Unknown: Error {}

private struct ProbedFields<Key: CodingKey>: OptionalDecoding {
  let probe: ArgumentProbe
  var codingPath: [any CodingKey] { [] }
  var allKeys: [Key] { [] }
  func contains(_ key: Key) -> Bool { true }
  func decodeNil(forKey key: Key) -> Bool { false }

  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    let wrapped: Any.Type? = (type as? any DefaultedField.Type)?.valueType
    probe.note(key, wrapped ?? type, isOptional: wrapped != nil)
    return try ExampleDecoder.example(of: type)
  }

  func decodeOptional<Value: Decodable>(_ type: Value.Type, forKey key: Key) -> Value? {
    probe.note(key, type, isOptional: true)
    return nil
  }

  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) throws -> KeyedDecodingContainer<
    Other
  > {
    throw Unknown()
  }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer { throw Unknown() }
  func superDecoder() throws -> any Decoder { throw Unknown() }
  func superDecoder(forKey key: Key) throws -> any Decoder { throw Unknown() }
}

/// Decodes nested values from examples.
private struct ExampleDecoder: Decoder, SingleValueDecodingContainer {
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  static func example<Value: Decodable>(of type: Value.Type) throws -> Value {
    if let plain = type as? any PlainValue.Type, let example = plain.example as? Value { return example }
    if let cases = type as? any CaseIterable.Type, let first = firstCase(cases) as? Value { return first }
    return try Value(from: ExampleDecoder())
  }

  private static func firstCase(_ type: any CaseIterable.Type) -> Any? {
    func first<Cases: CaseIterable>(_ type: Cases.Type) -> Any? { type.allCases.first }
    return first(type)
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    // The fields of a nested value are not arguments, so this probe's notes are discarded.
    KeyedDecodingContainer(ProbedFields(probe: ArgumentProbe()))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try ValueDecoder(reply: .bytes("[]")).unkeyedContainer()
  }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { false }
  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try Self.example(of: type) }
}
