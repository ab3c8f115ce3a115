internal import TernEngine

/// Reads arguments into a command's properties; see `ArgumentEncoder`. The first property that the type decodes is the
/// first argument.
final class ArgumentDecoder: Decoder {
  private let name: String
  private let words: [Bytes]
  fileprivate let command: Any.Type
  private var positions: [String: Int] = [:]
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  private init(_ name: String, _ words: [Bytes], _ command: Any.Type) {
    self.command = command
    self.name = name
    self.words = words
  }

  /// - Parameter words: the arguments without the command's name
  static func decode<Command: CustomCommand>(_ type: Command.Type, name: String, _ words: [Bytes]) throws -> Command {
    let decoder = ArgumentDecoder(name, words, type)
    let command = try Command(from: decoder)
    guard words.count <= decoder.positions.count else {
      throw decoder.error("takes \(decoder.positions.count) arguments, not \(words.count)")
    }
    return command
  }

  private func error(_ text: String) -> TernError { TernError(.other, "ERR \(name) \(text)", serverCode: "ERR") }

  /// Nil if there are fewer arguments.
  fileprivate func argument(_ key: some CodingKey) -> Bytes? {
    let position = positions[key.stringValue] ?? positions.count
    positions[key.stringValue] = position
    return position < words.count ? words[position] : nil
  }

  fileprivate func value<Value: Decodable>(_ type: Value.Type, in bytes: Bytes, _ key: some CodingKey) throws -> Value {
    do {
      if case .some(let exact) = try ExactForm.value(type, in: bytes.array) { return exact }
      return try CommandValue.decode(type, from: .bytes(bytes))
    } catch {
      if let error: TernError = error as? TernError, error.code == .newerVersion {
        throw TernError(.newerVersion, "\(name) cannot read \(key.stringValue): \(error.message)")
      }
      throw self.error(
        """
        cannot read '\(printable(bytes.array))' as \(key.stringValue) \
        (\(type))\(bytes.first == UInt8(ascii: "{") ? ": " + RecordJSON.explain(error) : "")
        """
      )
    }
  }

  fileprivate func missing(_ key: some CodingKey) -> TernError { error("needs an argument '\(key.stringValue)'") }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(ArgumentFields(decoder: self))
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw error("is not a structure") }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw error("is not a structure") }
}

private struct ArgumentFields<Key: CodingKey>: OptionalDecoding {
  let decoder: ArgumentDecoder
  var codingPath: [any CodingKey] { [] }
  var allKeys: [Key] { [] }

  func contains(_ key: Key) -> Bool { decoder.argument(key) != nil }
  func decodeNil(forKey key: Key) -> Bool { decoder.argument(key)?.isEmpty ?? true }

  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    guard let bytes = decoder.argument(key) else {
      guard let value = try Defaults.value(type, forKey: key, of: decoder.command, in: decoder) else {
        throw decoder.missing(key)
      }
      return value
    }
    guard Defaults.wrapsOptional(type) else { return try decoder.value(type, in: bytes, key) }
    return try decodeOptional(type, forKey: key) ?? CommandValue.decode(type, from: .null)
  }

  func decodeOptional<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value? {
    guard let bytes = decoder.argument(key), !bytes.isEmpty else { return nil }
    return try decoder.value(type, in: ArgumentEncoder.unescaped(bytes), key)
  }

  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) throws -> KeyedDecodingContainer<
    Other
  > {
    try superDecoder(forKey: key).container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try superDecoder(forKey: key).unkeyedContainer()
  }
  func superDecoder() throws -> any Decoder { decoder }
  func superDecoder(forKey key: Key) throws -> any Decoder {
    guard let bytes = decoder.argument(key) else { throw decoder.missing(key) }
    return ValueDecoder(reply: .bytes(bytes))
  }
}
