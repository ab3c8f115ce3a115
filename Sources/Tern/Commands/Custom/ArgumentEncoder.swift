internal import TernEngine

/// A command's properties as arguments, in the order in which they are encoded, which is that of their declaration.
///
/// An optional without a value is an empty argument, or left out at the end. To tell it from an empty value, an
/// optional's value that is empty or begins with a backslash gets a backslash in front. A ``Default`` at the end is
/// left out if it has its initial value, so that a leader whose version lacks the property accepts the call.
final class ArgumentEncoder: Encoder {
  fileprivate var words: [Bytes]
  /// How many of `words` remain when absent values at the end are left out.
  fileprivate var neededCount = 1
  /// The positions in `words` of properties with a default.
  fileprivate var defaulted: [Int] = []
  fileprivate var isStructure = true
  /// An argument has a type that may need its `ExactForm`.
  private var mayBeMisread: Bool = false
  /// Such arguments get that form.
  private let isExact: Bool
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  private init(_ name: String, isExact: Bool) {
    words = [Bytes(name)]
    self.isExact = isExact
  }

  /// The call as a client sends it, the name first.
  static func words<Command: CustomCommand>(of command: Command) throws(TernError) -> [Bytes] {
    func isReadBack(_ encoder: ArgumentEncoder) -> Bool {
      ExactForm.restores(command) {
        try ArgumentDecoder.decode(
          Command.self, name: Command.name, Array(encoder.words.prefix(encoder.neededCount).dropFirst()))
      }
    }
    var encoder: ArgumentEncoder = try encoded(command, isExact: false)
    if encoder.mayBeMisread, ExactForm.isChecked(Command.self), !isReadBack(encoder),
      let exact: ArgumentEncoder = try? encoded(command, isExact: true), isReadBack(exact)
    {
      encoder = exact
    }
    var words: [Bytes] = Array(encoder.words.prefix(encoder.neededCount))
    guard !encoder.defaulted.isEmpty else { return words }
    // Only decoding reveals the initial values.
    while encoder.defaulted.contains(words.count - 1) || words.count > 1 && words.last == "",
      let shorter = try? ArgumentDecoder.decode(Command.self, name: Command.name, Array(words.dropFirst().dropLast())),
      try encoded(shorter, isExact: encoder.isExact).words == encoder.words
    {
      words.removeLast()
    }
    return words
  }

  private static func encoded<Command: CustomCommand>(_ command: Command, isExact: Bool) throws(TernError)
    -> ArgumentEncoder
  {
    let encoder = ArgumentEncoder(Command.name, isExact: isExact)
    do { try command.encode(to: encoder) } catch { throw TernError(encoding: Command.self, error) }
    guard encoder.isStructure else {
      throw TernError(.notEncodable, "\(Command.self) must be a structure whose properties are its arguments")
    }
    return encoder
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    KeyedEncodingContainer(ArgumentContainer(encoder: self))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    isStructure = false
    return ValueEncoder().unkeyedContainer()
  }

  func singleValueContainer() -> any SingleValueEncodingContainer {
    isStructure = false
    return ValueEncoder()
  }

  fileprivate func add<Value: Encodable>(_ value: Value, isOptional: Bool) throws {
    if CodingKind(of: Value.self) == .defaulted { defaulted.append(words.count) }
    let wrapsOptional: Bool = Defaults.wrapsOptional(Value.self)
    if !(Value.self is any PlainValue.Type) { mayBeMisread = true }
    let word: [UInt8]? = try Self.word(of: value, isExact: isExact)
    let needsEscape: Bool = wrapsOptional ? word != nil : isOptional
    words.append(Bytes(needsEscape ? Self.escaped(word ?? []) : word ?? []))
    neededCount = words.count
  }

  /// nil for a value that encodes itself as null.
  ///
  /// - Parameter isExact: everything but numbers and texts gets its `ExactForm`
  static func word<Value: Encodable>(of value: Value, isExact: Bool) throws -> [UInt8]? {
    if isExact, !(Value.self is any PlainValue.Type) { return try ExactForm.bytes(of: value) }
    switch try CommandValue.encode(value) {
    case .null: return nil
    case .integer(let number): return Array(String(number).utf8)
    case .double(let number):
      // A date may need more digits.
      let json: [UInt8] = Value.self == Double.self ? [] : (try? CommandValue.json(value)) ?? []
      return UnixTime.date(exactText: json) == nil ? DoubleText.with(number) { Array($0) } : json
    case .bulkString(let bytes): return bytes
    default: return try CommandValue.json(value)
    }
  }

  /// The word for an optional that has a value.
  static func escaped(_ word: [UInt8]) -> [UInt8] {
    word.isEmpty || word.first == UInt8(ascii: "\\") ? [UInt8(ascii: "\\")] + word : word
  }

  static func unescaped(_ word: Bytes) -> Bytes {
    word.first == UInt8(ascii: "\\") ? Bytes(Array(word.dropFirst())) : word
  }

  fileprivate func addNothing() { words.append("") }
}

private struct ArgumentContainer<Key: CodingKey>: OptionalEncoding {
  let encoder: ArgumentEncoder
  var codingPath: [any CodingKey] { [] }

  func encodeNil(forKey key: Key) { encoder.addNothing() }
  func encode<Value: Encodable>(_ value: Value, forKey key: Key) throws { try encoder.add(value, isOptional: false) }
  func encodeOptional<Value: Encodable>(_ value: Value?, forKey key: Key) throws {
    if let value { try encoder.add(value, isOptional: true) } else { encoder.addNothing() }
  }

  // For an `enum` with associated values, or a type that encodes itself by hand.
  func nestedContainer<Other: CodingKey>(keyedBy type: Other.Type, forKey key: Key) -> KeyedEncodingContainer<Other> {
    encoder.isStructure = false
    return ValueEncoder().container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { encoder.unkeyedContainer() }
  func superEncoder() -> any Encoder {
    encoder.isStructure = false
    return ValueEncoder()
  }
  func superEncoder(forKey key: Key) -> any Encoder { superEncoder() }
}
