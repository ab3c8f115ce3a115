/// A field that older data lack. Reading such data gives the field its initial value, which plain `Codable` ignores.
///
/// ```swift
/// struct Reminder: Codable {
///   var text: String
///   @Default var priority = 3
/// }
/// ```
///
/// The field is stored like any other. The initial value must be a constant: for `Date()` or `UUID()`, reading older
/// data throws. Defaults apply in records, in ``JSONValueCoder`` and in the arguments of a ``CustomCommand``. Other
/// decoders require the field. See <doc:Evolving>.
///
/// If you change the initial value later, stored data that still lack the field are read with the new initial value.
@propertyWrapper
public struct Default<Value: Codable & Sendable>: Codable, Sendable {
  /// The field's value.
  public var wrappedValue: Value
  /// Identifies the field while `DefaultsProbe` examines its type. Otherwise 0.
  var mark: UInt16 = 0

  /// Called by the compiler, which fills in `owner` with the name of the type that declares the field.
  public init(wrappedValue: Value, owner: StaticString = #function) {
    self.wrappedValue = wrappedValue
    if DefaultsProbe.isAnyRunning { DefaultsProbe.current?.note(self, owner: owner) }
  }

  /// Decodes the wrapped value, which is stored like a field without the wrapper.
  public init(from decoder: any Decoder) throws { wrappedValue = try decoder.singleValueContainer().decode(Value.self) }

  /// Encodes the wrapped value like a field without the wrapper.
  public func encode(to encoder: any Encoder) throws {
    var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
    try container.encode(wrappedValue)
  }
}

extension Default: Equatable where Value: Equatable {
  /// Whether the two wrapped values are equal.
  public static func == (a: Default, b: Default) -> Bool { a.wrappedValue == b.wrappedValue }
}

extension Default: Hashable where Value: Hashable {
  /// Hashes the wrapped value.
  public func hash(into hasher: inout Hasher) { hasher.combine(wrappedValue) }
}

extension Default: CustomStringConvertible {
  /// The description of the wrapped value.
  public var description: String { String(describing: wrappedValue) }
}

/// A ``Default`` of any type.
protocol DefaultedField: Codable, Sendable {
  var mark: UInt16 { get set }
  static var valueType: Any.Type { get }
}

extension Default: DefaultedField {
  static var valueType: Any.Type { Value.self }
}
