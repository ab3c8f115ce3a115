internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// What the removal of a record does to the records that refer to it.
///
/// The rules also apply if your program removes a record by its key, as with `store.delete(key)`. A Redis client's
/// command and a script never change other records, so they fail while any record refers to the key.
public struct RecordRemovalRule: Hashable, Sendable {
  enum Action { case restrict, cascade, setNull }

  let action: Action

  /// Removing a record fails with ``TernError/Code/reference`` while another record refers to it.
  public static let restrict: RecordRemovalRule = RecordRemovalRule(action: .restrict)
  /// Removing a record also removes the records that refer to it.
  public static let cascade: RecordRemovalRule = RecordRemovalRule(action: .cascade)
  /// Removing a record sets the field to nil in the records that refer to it. The field must be an optional `var`, or
  /// the collection's calls throw ``TernError/Code/configuration``.
  public static let setNull: RecordRemovalRule = RecordRemovalRule(action: .setNull)
}

extension Record {
  /// An index on a field that holds the id of another record, which must exist:
  /// `reference(\.project, to: Project.self)`.
  ///
  /// The rule is stored with the data, and binds every writer. A record that others refer to cannot have a lifetime.
  /// ``TernRecords/problems()`` lists broken references that are older than the rule.
  public static func reference<Target: Record>(
    _ field: KeyPath<Self, Target.ID>, to target: Target.Type, onDelete rule: RecordRemovalRule = .restrict
  ) -> RecordIndex<Self> {
    RecordIndex(Reference(RecordField(field), to: target, rule) { $0[keyPath: field] })
  }

  /// An index on an optional field that holds nil or the id of another record, which must exist.
  ///
  /// The rule is stored with the data, and binds every writer. A record that others refer to cannot have a lifetime.
  /// ``TernRecords/problems()`` lists broken references that are older than the rule.
  public static func reference<Target: Record>(
    _ field: KeyPath<Self, Target.ID?>, to target: Target.Type, onDelete rule: RecordRemovalRule = .restrict
  ) -> RecordIndex<Self> {
    var reference = Reference<Self>(RecordField(field), to: target, rule) { $0[keyPath: field] }
    if let writable = field as? WritableKeyPath<Self, Target.ID?> { reference.clear = { $0[keyPath: writable] = nil } }
    return RecordIndex(reference)
  }
}

/// A field of `Value` with the id of another record. Its closures only hold key paths and types.
struct Reference<Value: Record>: @unchecked Sendable {
  var field: RecordField
  let rule: RecordRemovalRule
  /// The name of the other collection.
  let target: String
  /// The key that a record refers to, in that record's spelling.
  let key: (Value) throws -> Bytes?
  let targetSchema: () -> any PlacedSchema
  /// The length of the other collection's prefix; nil unless its ids are texts.
  private let idStart: Int?
  /// Sets the field to nil, if that is possible.
  fileprivate(set) var clear: ((inout Value) -> Void)?

  var name: String { FieldIdentity.of(field).name }

  /// It must not ask for the schema of `Target` yet, which may be the one that is being made.
  fileprivate init<Target: Record>(
    _ field: RecordField, to type: Target.Type, _ rule: RecordRemovalRule, id: @escaping (Value) -> Target.ID?
  ) {
    self.field = field
    self.rule = rule
    target = Target.collectionName
    key = { try id($0).map { try RecordSchema<Target>.shared.key($0).name } }
    idStart = Target.ID.recordIDFormat.format == .text ? target.utf8.count + 1 : nil
    targetSchema = { RecordSchema<Target>.shared }
    referredNames.withLock { _ = $0.insert(Target.collectionName) }
  }

  func spellings(of key: Bytes) -> IDSpellings? { idStart.flatMap { IDSpellings.of(key, idStart: $0) } }

  /// Whether two keys of the other collection have equal ids.
  func isSame(_ key: Bytes, _ other: Bytes?) -> Bool {
    key == other || idStart != nil && other.map { IDSpellings.areEquivalent(key, $0) } == true
  }

  /// Whether a key means this record, and not another one with an equal id. The record may already be gone.
  fileprivate func leads(from key: Bytes, to record: RecordAddress, in db: borrowing Reader) throws -> Bool {
    guard key != record.key, let idStart else { return key == record.key }
    let rivals = IDSpellings(keys: [key, IDSpellings.composed(key, idStart: idStart)], fallback: record.key)
    return try rivals.find(in: db, record.schema) == record.key
  }

  /// The records whose field equals the id.
  func condition(for id: any RecordID) -> RecordCondition<Value> {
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
  let schema: any PlacedSchema
  let id: any RecordID
  let key: Bytes
}

/// A record that refers to one that is being removed.
struct Referrer {
  let record: RecordAddress
  let rule: RecordRemovalRule
  /// Sets the record's references to any of these keys to nil.
  let clear: (Set<Bytes>, borrowing Writer) throws -> Void
}

extension RecordSchema {
  var isReferredTo: Bool { referredNames.withLock { $0.contains(layout.name) } }

  func address(_ id: Value.ID) throws(TernError) -> RecordAddress {
    RecordAddress(schema: self, id: id, key: try key(id).name)
  }

  func target(at key: RawBytes) -> RecordAddress? {
    for reference in references where key.starts(with: reference.target.utf8) {
      let schema: any PlacedSchema = reference.targetSchema()
      let layout: DocumentLayout = schema.layout
      guard layout.id(of: key) != nil else { continue }
      // A wrapper has the same index entries as the id that it wraps.
      let name = String(decoding: key.dropFirst(layout.prefix.count), as: UTF8.self)
      let id: (any RecordID)? =
        switch layout.ids {
        case .integer: Int64(name)
        case .uuid: UUID(uuidString: name)
        case .text: name
        }
      if let id { return RecordAddress(schema: schema, id: id, key: Bytes(keyspaceBytes: key)) }
    }
    return nil
  }

  func referrers(to target: RecordAddress, skipsUnreadable: Bool, in db: borrowing Reader) throws -> [Referrer] {
    var found: [Referrer] = []
    for reference in references where reference.target == target.schema.layout.name {
      var query: RecordQuery<Value> = Value.where(reference.condition(for: target.id))
      query.skipsUnreadable = skipsUnreadable
      let search: RecordSearch<Value> = try RecordSearch(query, self)
      try db.cover(search, referringTo: target)
      let rows: FoundRows = try db.search(self) { try search.find(.max, after: nil, in: $0) }
      for record in try search.page(.max, of: rows).records {
        guard let key: Bytes = try reference.key(record), try reference.leads(from: key, to: target, in: db) else {
          continue
        }
        let id: Value.ID = record.id
        found.append(
          Referrer(record: try address(id), rule: reference.rule) {
            try self.clearReferences(of: id, to: $0, or: key, in: $1)
          })
      }
    }
    return found
  }

  private func clearReferences(of id: Value.ID, to keys: Set<Bytes>, or spelling: Bytes, in db: borrowing Writer) throws
  {
    try db.update(Value.self, id: id) { record in
      for reference in references where try reference.key(record).map({ $0 == spelling || keys.contains($0) }) == true {
        reference.clear?(&record)
      }
    }
  }

  func checkReferences(of json: RawBytes, at key: RawBytes, in database: TernEngine.Database) throws {
    guard let id: [UInt8] = layout.id(of: key) else { return }
    func exists(_ target: Bytes) -> Bool { database.peek(target)?.hasExpiry == false }
    // Only the sender can check a record that this version cannot read.
    guard targets(in: json, id: id).contains(where: { $0.map(exists) == false }),
      let record: Value = try? decode(inPlace: json, id: id)
    else { return }
    var old: Value?
    if let entry: Entry = database.peek(database.key(key)), entry.type == .string {
      old = entry.withStringBytes { try? decode(inPlace: $0, id: id) }
    }
    if let error: TernError = try brokenReferences(of: record, old: old, exists: exists).first { throw error }
  }

  /// An error for each reference of the record to a key that does not exist.
  ///
  /// - Parameters:
  ///   - old: the record before an update. A reference that stays the same is not checked.
  ///   - candidates: the keys to try for an id with several spellings
  func brokenReferences(
    of record: Value, old: Value? = nil, exists: (Bytes) -> Bool,
    candidates: (IDSpellings, any PlacedSchema) throws -> [Bytes] = { spellings, _ in spellings.keys }
  ) throws -> [TernError] {
    let own: Bytes = try key(record.id).name
    return try references.compactMap { reference in
      guard let key: Bytes = try reference.key(record), !reference.isSame(key, own),
        !reference.isSame(key, try old.flatMap(reference.key))
      else { return nil }
      let keys: [Bytes]? = try reference.spellings(of: key).map { try candidates($0, reference.targetSchema()) }
      guard !(keys?.contains(where: exists) ?? exists(key)) else { return nil }
      return .brokenReference(from: own, to: key, by: reference.name)
    }
  }
}

extension TernError {
  static func brokenReference(from key: Bytes, to target: Bytes, by field: String) -> TernError {
    TernError(
      line:
        "REFERENCE '\(key)' refers to '\(target)' by its \(field), but there is no such record, or it has a lifetime")
  }
}

extension Writer {
  /// Removes records and applies the rules of all that refer to them, or does nothing. Returns the number of removed
  /// records.
  ///
  /// - Parameter checked: see `RecordRemoval`
  @discardableResult
  borrowing func delete(withReferrers records: [RecordAddress], checked: [Bytes] = []) throws -> Int {
    let removal = try RecordRemoval(of: records, checked: checked, in: reader)
    if let (referrer, target) = removal.obstacles.first {
      throw TernError(line: "REFERENCE '\(target)' cannot be removed, because '\(referrer.key)' refers to it")
    }
    let engine: Engine = database.engine
    let gaps: RuleGaps = engine.derived.checks.gaps
    // A record that is gone already was removed by a plain write, which has its own check.
    for record in removal.doomed where !gaps.all.isEmpty && database.peek(record.key) != nil {
      do throws(CommandError) {
        try gaps.check(removing: record.key.array, isRemovedToo: { removal.keys.contains(Bytes($0)) }, in: engine)
      } catch {
        throw refusal(error)
      }
    }
    if !removal.cleared.isEmpty {
      // A type may refuse nil. The earlier updates must not stay then, even if the closure catches the error.
      try engine.runCustom("the removal of a record", for: nil) {
        for referrer in removal.cleared { try referrer.clear(removal.keys, self) }
      }
    }
    for record in removal.doomed { removeRecord(at: record.key) }
    return removal.doomed.count
  }
}
