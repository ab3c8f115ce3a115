package import TernEngine

/// The reply of a command that has no more specific result type. Its cases follow the types of RESP3.
public indirect enum Reply: Hashable, Sendable {
  /// The absence of a value, such as for a missing key or field.
  case null
  /// A whole number.
  case integer(Int)
  /// A floating-point number, such as a score.
  case double(Double)
  /// A Boolean value.
  case boolean(Bool)
  /// A string of any bytes, or a status such as `OK`.
  case bytes(Bytes)
  /// An ordered list of replies.
  case array([Reply])
  /// Pairs of keys and values, in the order of the reply.
  case map([Pair])
  /// A set of replies, in which each element occurs once.
  case set([Reply])

  /// An entry of a ``map(_:)``.
  public struct Pair: Hashable, Sendable {
    /// The entry's key.
    public var key: Reply
    /// The entry's value.
    public var value: Reply
    /// Creates an entry of a map from its key and its value.
    public init(key: Reply, value: Reply) {
      self.key = key
      self.value = value
    }
  }

  /// Whether the reply is ``null``.
  public var isNull: Bool { self == .null }

  /// The bytes of a string reply, or the digits of a number; nil for any other reply.
  public var bytes: Bytes? {
    switch self {
    case .bytes(let bytes): bytes
    case .integer(let value): Bytes(value)
    case .double(let value): Bytes(DoubleText.with(value) { Array($0) })
    default: nil
    }
  }

  /// The text of a string reply, or the digits of a number; nil for any other reply. Invalid UTF-8 becomes U+FFFD.
  public var string: String? { bytes.map { String($0) } }

  /// The reply as an integer. A string of digits is parsed, and a Boolean is 1 or 0. Nil if the reply cannot be
  /// converted.
  public var integer: Int? {
    if case .integer(let value) = self { return value }
    if case .boolean(let value) = self { return value ? 1 : 0 }
    return bytes?.as(Int.self)
  }

  /// The reply as a floating-point number. An integer is converted, and a string is parsed. Nil if the reply cannot be
  /// converted.
  public var double: Double? {
    if case .double(let value) = self { return value }
    return bytes?.as(Double.self)
  }

  /// The elements of an array or a set, or a map's keys and values in alternation; nil for any other reply.
  public var elements: [Reply]? {
    switch self {
    case .array(let elements), .set(let elements): elements
    case .map(let pairs): pairs.flatMap { [$0.key, $0.value] }
    default: nil
    }
  }

  /// The element at `index` in ``elements``, or ``null`` if there is none.
  public subscript(index: Int) -> Reply {
    guard let elements, elements.indices.contains(index) else { return .null }
    return elements[index]
  }

  /// The value for `name` in a map, or ``null`` if there is none. Also works for an array of alternating names and
  /// values.
  public subscript(name: String) -> Reply {
    let name = Reply.bytes(Bytes(name))
    if case .map(let pairs) = self { return pairs.first { $0.key == name }?.value ?? .null }
    guard let elements else { return .null }
    for i in stride(from: 0, to: elements.count - 1, by: 2) where elements[i] == name { return elements[i + 1] }
    return .null
  }
}

extension Reply {
  package init(_ value: RESPValue) {
    switch value {
    case .null: self = .null
    case .integer(let value): self = .integer(Int(value))
    case .double(let value): self = .double(value)
    case .boolean(let value): self = .boolean(value)
    case .simpleString(let bytes), .bulkString(let bytes), .bigNumber(let bytes), .verbatim(_, let bytes),
      .error(let bytes):
      self = .bytes(Bytes(bytes))
    case .array(let elements), .push(let elements): self = .array(elements.map { Reply($0) })
    case .set(let elements): self = .set(elements.map { Reply($0) })
    case .map(let pairs): self = .map(pairs.map { Pair(key: Reply($0.key), value: Reply($0.value)) })
    }
  }
}
