internal import Synchronization
internal import TernEngine
internal import TernIndex

/// What the removal of a record does to those that refer to it.
public struct RecordRemovalRule: Hashable, Sendable {
  let cascades: Bool

  /// The removal fails with ``TernError/Code/reference``.
  public static let restrict: RecordRemovalRule = RecordRemovalRule(cascades: false)
  /// They are removed with it.
  public static let cascade: RecordRemovalRule = RecordRemovalRule(cascades: true)
}

extension Record {
  /// An index on a field that holds the id of another record, which must exist: `reference(\.project, to: Project.self)`.
  ///
  /// The rule holds for writes from Swift, on instances that have declared this type's collection. It does not apply to a record that
  /// expires, or that a Redis client changes.
  public static func reference<Target: Record>(
    _ field: KeyPath<Self, Target.ID>, to target: Target.Type, onDelete rule: RecordRemovalRule = .restrict
  ) -> RecordIndex<Self> {
    RecordIndex(Reference(RecordField(field), to: target, rule) { $0[keyPath: field] })
  }

  /// The same for a field that may be nil.
  public static func reference<Target: Record>(
    _ field: KeyPath<Self, Target.ID?>, to target: Target.Type, onDelete rule: RecordRemovalRule = .restrict
  ) -> RecordIndex<Self> {
    RecordIndex(Reference(RecordField(field), to: target, rule) { $0[keyPath: field] })
  }
}

/// A field of `Value` with the id of another record. Its closures only hold key paths and types.
struct Reference<Value: Record>: @unchecked Sendable {
  let field: RecordField
  let rule: RecordRemovalRule
  /// The name of the other collection.
  let target: String
  /// The key that a record refers to.
  let key: (Value) throws -> Bytes?

  /// It must not ask for the schema of `Target` yet, which may be the one that is being made.
  fileprivate init<Target: Record>(
    _ field: RecordField, to type: Target.Type, _ rule: RecordRemovalRule, id: @escaping (Value) -> Target.ID?
  ) {
    self.field = field
    self.rule = rule
    target = Target.collectionName
    key = { try id($0).map { try RecordSchema<Target>.shared.key($0).name } }
    referredNames.withLock { _ = $0.insert(Target.collectionName) }
  }

  /// The records whose field equals the id.
  fileprivate func condition(for id: any RecordID) -> RecordCondition<Value> {
    var encoder: IndexEncoder = IndexEncoder()
    if type(of: field.path).valueType is any ExpressibleByNilLiteral.Type { encoder.values.appendPresence() }
    id.encode(forIndex: &encoder)
    return RecordCondition(node: .field(field, ValueRanges([ByteRange(value: encoder.values.bytes)])))
  }
}

/// The collections that a type of this process refers to. Removals from all others need no transaction.
private let referredNames: Mutex<Set<String>> = Mutex([])

/// A record of any type.
struct RecordAddress {
  let collection: String
  let id: any RecordID
  let key: Bytes
}

extension RecordSchema {
  var isReferredTo: Bool { referredNames.withLock { $0.contains(layout.name) } }

  func address(_ id: Value.ID) throws(TernError) -> RecordAddress { RecordAddress(collection: layout.name, id: id, key: try key(id).name) }

  func referrers(to target: RecordAddress, in db: borrowing Reader) throws -> [(record: RecordAddress, rule: RecordRemovalRule)] {
    var found: [(record: RecordAddress, rule: RecordRemovalRule)] = []
    for reference in references where reference.target == target.collection {
      for record in try db.all(Value.where(reference.condition(for: target.id))) where try reference.key(record) == target.key {
        found.append((try address(record.id), reference.rule))
      }
    }
    return found
  }

  /// An error for each reference of the record to a key that does not exist.
  ///
  /// - Parameter old: the record before an update. A reference that stays the same is not checked.
  func brokenReferences(of record: Value, old: Value? = nil, exists: (Bytes) -> Bool) throws -> [TernError] {
    let own: Bytes = try key(record.id).name
    return try references.compactMap { reference in
      guard let key: Bytes = try reference.key(record), key != own, try old.flatMap(reference.key) != key, !exists(key) else { return nil }
      return TernError(line: "REFERENCE '\(own)' refers to '\(key)' by its \(reference.field.name), but there is no such record")
    }
  }
}

extension Writer {
  /// Removes records with all that cascade from them, or nothing.
  borrowing func delete(withReferrers records: [RecordAddress]) throws {
    let schemas: [any NamedSchema] = database.engine.derived.followers.compactMap { ($0 as? IndexSet)?.schema as? any NamedSchema }
    var doomed: [RecordAddress] = records
    var keys: Set<Bytes> = Set(records.map(\.key))
    var obstacles: [(referrer: Bytes, target: Bytes)] = []
    var next: Int = 0
    while next < doomed.count {
      for schema in schemas {
        for (record, rule) in try schema.referrers(to: doomed[next], in: reader) {
          if !rule.cascades {
            obstacles.append((record.key, doomed[next].key))
          } else if keys.insert(record.key).inserted {
            doomed.append(record)
          }
        }
      }
      next += 1
    }
    if let (referrer, target) = obstacles.first(where: { !keys.contains($0.referrer) }) {
      throw TernError(line: "REFERENCE '\(target)' cannot be removed, because '\(referrer)' refers to it")
    }
    for record in doomed { delete(record.key) }
  }
}
