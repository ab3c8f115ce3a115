/// A type that a script's result can be converted to: numbers, texts, ``Bytes``, optionals, arrays and dictionaries of
/// these, and ``Reply``, which holds any result. To use your own ``KeyspaceValue``, declare that it conforms.
public protocol ReplyConvertible: Sendable {
  /// Converts a script's result, or returns nil if the result is not a value of this type.
  init?(reply: Reply)
}

extension ReplyConvertible where Self: KeyspaceValue {
  /// Converts the bytes of a string reply, or the digits of a number. Returns nil for any other reply, and if the bytes
  /// are not a value of this type.
  public init?(reply: Reply) {
    guard let value = reply.bytes?.as(Self.self) else { return nil }
    self = value
  }
}

extension Bytes: ReplyConvertible {}
extension String: ReplyConvertible {}
extension Int: ReplyConvertible {}
extension Int64: ReplyConvertible {}
extension Double: ReplyConvertible {}

extension Reply: ReplyConvertible {
  /// Creates a copy of `reply`, without any conversion.
  public init(reply: Reply) { self = reply }

  /// The result as a `Value`; nil if it cannot be converted.
  public func `as`<Value: ReplyConvertible>(_ type: Value.Type) -> Value? { Value(reply: self) }
}

extension Bool: ReplyConvertible {
  /// Converts 1 to true, and 0 or null to false, since Lua's `true` arrives as 1 and its `false` as null. Returns nil
  /// for any other value.
  public init?(reply: Reply) {
    guard let value = reply.isNull ? 0 : reply.integer, value == 0 || value == 1 else { return nil }
    self = value == 1
  }
}

extension Optional: ReplyConvertible where Wrapped: ReplyConvertible {
  /// Converts a null reply, which stands for Lua's `nil` or `false`, to `.none`. Fails if another reply cannot be
  /// converted to `Wrapped`.
  public init?(reply: Reply) {
    if reply.isNull {
      self = .none
    } else {
      guard let value = Wrapped(reply: reply) else { return nil }
      self = .some(value)
    }
  }
}

extension Array: ReplyConvertible where Element: ReplyConvertible {
  /// Converts each element of the reply. Returns nil if the reply is not an array, a set or a map, or if an element
  /// cannot be converted.
  public init?(reply: Reply) {
    guard let elements = reply.elements else { return nil }
    self = []
    reserveCapacity(elements.count)
    for element in elements {
      guard let value = Element(reply: element) else { return nil }
      append(value)
    }
  }
}

extension Dictionary: ReplyConvertible where Key: ReplyConvertible, Value: ReplyConvertible {
  /// Converts a map, or alternating names and values as `HGETALL` returns them to a script. Returns nil for any other
  /// reply, and if a name or a value cannot be converted.
  public init?(reply: Reply) {
    guard let elements = reply.elements, elements.count.isMultiple(of: 2) else { return nil }
    self = [:]
    for i in stride(from: 0, to: elements.count, by: 2) {
      guard let key = Key(reply: elements[i]), let value = Value(reply: elements[i + 1]) else { return nil }
      self[key] = value
    }
  }
}
