// A property that almost matches a requirement is silently replaced by the default. CommandDeclarations.swift makes
// some such forms work. The others are only reported, by the hidden protocols `_…NearMisses`.
//
// The compiler infers their associated types from the program's properties. But `@_implements` makes a placeholder the
// witness, so an unrelated property of the same name still compiles, even if it is private or isolated to an actor.
// Only its type is known, not its value.

/// Warnings about properties that look like settings. The placeholders throw it, but are never called.
package struct NearMiss: Error {
  package init() {}

  /// - Parameter found: the type of the property, or `Never`
  static func warning(
    forTypeOf name: String, _ found: Any.Type, of owner: Any.Type, expected: String, accepted: Any.Type
  ) -> String? {
    // An enum's case counts as a static property of the enum's type.
    guard found != accepted, found != Never.self, found != owner else { return nil }
    return "\(owner).\(name) cannot be used, because its type is \(found): declare it as \(expected)"
  }

  /// - Parameter found: the type of the instance property, or `Never`
  package static func warning(forInstance name: String, _ found: Any.Type, of owner: any Decodable.Type) -> String? {
    guard found != Never.self, !isField(name, of: owner) else { return nil }
    return "\(owner).\(name) is not used as a setting, because it is not static"
  }

  /// - Parameter found: the type of the function's result, or `Never`
  package static func warning(forFunction name: String, _ found: Any.Type, of owner: Any.Type) -> String? {
    found == Never.self ? nil : "\(owner).\(name)() is not used as a setting, because it is not a property"
  }

  /// Whether the type stores data under that name. Decoding ends before the first value.
  static func isField(_ name: String, of owner: any Decodable.Type) -> Bool {
    do { _ = try owner.init(from: KeyProbe()) } catch {
      return (error as? KeyProbe.Answer).map { $0.keys.init(stringValue: name) != nil } ?? true
    }
    return false
  }
}

/// Finds the `CodingKeys` of a type, and throws them.
struct KeyProbe: Decoder {
  struct Answer: Error { let keys: any CodingKey.Type }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Name: CodingKey>(keyedBy type: Name.Type) throws -> KeyedDecodingContainer<Name> {
    throw Answer(keys: type)
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw NearMiss() }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw NearMiss() }
}
