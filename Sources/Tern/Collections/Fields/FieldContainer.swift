/// A type that wraps the values of an indexed field.
protocol FieldContainer {
  static var containedType: Any.Type { get }
}

extension Optional: FieldContainer {
  static var containedType: Any.Type { Wrapped.self }
}

extension Array: FieldContainer {
  static var containedType: Any.Type { Element.self }
}

extension Set: FieldContainer {
  static var containedType: Any.Type { Element.self }
}
