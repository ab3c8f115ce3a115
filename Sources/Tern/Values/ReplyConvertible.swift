/// A type that a script's result can be converted to: numbers, texts, ``Bytes``, optionals, arrays and dictionaries of
/// these, and ``Reply``, which holds any result. To use your own ``KeyspaceValue``, declare that it conforms.
public protocol ReplyConvertible: Sendable {
  /// Nil if the result is not a value of this type.
  init?(reply: Reply)
}

extension ReplyConvertible where Self: KeyspaceValue {
  /// From a string's bytes, or a number's digits.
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
  /// The unconverted result.
  public init(reply: Reply) { self = reply }

  /// The result as a `Value`; nil if it cannot be converted.
  public func `as`<Value: ReplyConvertible>(_ type: Value.Type) -> Value? { Value(reply: self) }
}

extension Bool: ReplyConvertible {
  /// Lua's `true` arrives as 1, and its `false` as null.
  public init?(reply: Reply) {
    guard let value = reply.isNull ? 0 : reply.integer, value == 0 || value == 1 else { return nil }
    self = value == 1
  }
}

extension Optional: ReplyConvertible where Wrapped: ReplyConvertible {
  /// Nil is Lua's `nil` and `false`.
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
  /// Nil if one of the elements cannot be converted.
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
  /// From alternating names and values, as `HGETALL` returns them to a script.
  public init?(reply: Reply) {
    guard let elements = reply.elements, elements.count.isMultiple(of: 2) else { return nil }
    self = [:]
    for i in stride(from: 0, to: elements.count, by: 2) {
      guard let key = Key(reply: elements[i]), let value = Value(reply: elements[i + 1]) else { return nil }
      self[key] = value
    }
  }
}
