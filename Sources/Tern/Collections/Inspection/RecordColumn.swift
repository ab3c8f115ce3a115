internal import TernEngine

/// A field of a record's JSON, as its type declares it.
struct RecordColumn: Sendable {
  /// The key in the JSON.
  let name: String
  /// The name in Swift.
  let property: String
  /// Without `Optional` and ``Default``. It is `Any` for a coding key without a stored property.
  let type: Any.Type
  let isOptional: Bool
  let hasDefault: Bool
  /// `type` with its `Optional`.
  let propertyType: Any.Type

  private init(name: String, property: String, declared: Any.Type) {
    self.name = name
    self.property = property
    let defaulted: Any.Type? = (declared as? any DefaultedField.Type)?.valueType
    let wrapped: Any.Type? = ((defaulted ?? declared) as? any (FieldContainer & ExpressibleByNilLiteral).Type)?
      .containedType
    type = wrapped ?? defaulted ?? declared
    propertyType = defaulted ?? declared
    isOptional = wrapped != nil
    hasDefault = defaulted != nil
  }

  /// The stored properties that have a coding key, in their declared order, and then the other keys. Empty unless the
  /// JSON is an object.
  static func all(of owner: any Decodable.Type) -> [RecordColumn] {
    do { _ = try owner.init(from: KeyProbe()) } catch {
      if let answer = error as? KeyProbe.Answer { return all(of: owner, keys: answer.keys) }
    }
    return []
  }

  private static func all<Key: CodingKey>(of owner: Any.Type, keys: Key.Type) -> [RecordColumn] {
    let cases: [(name: String, value: Key)] = Reflection.cases(of: keys)
    let stored: [RecordColumn] = Reflection.storedProperties(of: owner).compactMap { name, type in
      // The storage of a property wrapper begins with an underscore.
      let property: String =
        name.hasPrefix("_") && !cases.contains { $0.name == name } ? String(name.dropFirst()) : name
      let key: Key? = cases.first { $0.name == property }?.value ?? Key(stringValue: property)
      return key.map { RecordColumn(name: $0.stringValue, property: property, declared: type) }
    }
    let others: [RecordColumn] = cases.map {
      RecordColumn(name: $0.value.stringValue, property: $0.name, declared: Any?.self)
    }
    return stored + others.filter { other in !stored.contains { $0.name == other.name } }
  }

  /// `Int`, `Date?`, `[String]`
  var typeName: String {
    ((type as? any FieldContainer.Type).map { "[\($0.containedType)]" } ?? "\(type)") + (isOptional ? "?" : "")
  }

  /// Its entry in RECORDS COLUMNS.
  func reply(isGenerated: Bool) -> RESPValue {
    let absence: String = isGenerated ? "generated" : hasDefault ? "default" : isOptional ? "nil" : "refused"
    return .named([
      "name": .words(name), "property": .words(property), "type": .words(typeName), "missing": .words(absence),
    ])
  }
}

extension RecordSchema {
  /// Uses reflection, so keep the result for many records.
  var columns: [RecordColumn] { RecordColumn.all(of: Value.self) }
}
