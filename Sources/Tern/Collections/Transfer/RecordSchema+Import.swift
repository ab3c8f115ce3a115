internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// What happens to a row whose record exists. The raw values are those of `--existing`.
enum ExistingRecordRule: String { case refuse, skip, replace, update }

/// The rules and the results of the rows that one transaction imports.
struct ImportBatch {
  enum References {
    case checked
    /// A row may refer to a later row. The importer checks these references in a first pass, and again at its end.
    case deferredWithinCollection
    case deferred
  }

  var existing: ExistingRecordRule = .refuse
  /// The unique field by which a row finds its record; nil for the id.
  var match: (column: String, field: InspectedField)?
  var references: References = .checked
  /// Rows are checked, but not stored.
  var isFirstPass: Bool = false
  var advice: ImportAdvice = .commandLine
  /// The lowest id that this import has generated, also in earlier transactions.
  var firstNewID: Int?
  /// Also those of earlier transactions.
  var warnings: ImportWarnings = ImportWarnings()
  /// The rows that refer to a record that did not exist yet.
  fileprivate(set) var deferredRows: [(line: Int, key: Bytes)] = []
  /// The latest record without a lifetime.
  fileprivate(set) var lastKey: Bytes?
  fileprivate var ids: IDUse?

  /// Call it after the last row. Raising the counter for each row would double the entries of the log.
  mutating func raiseCounter(in db: borrowing Writer) {
    if let ids: IDUse = ids.take() { db.markUsed(ids) }
  }
}

/// What has become of a row, and the key of its record.
enum ImportedRow {
  case added(Bytes)
  case changed(Bytes)
  case skipped(Bytes)
  case expired
  /// The first pass would store it.
  case checked(RowFindings)

  var key: Bytes? {
    switch self {
    case .added(let key), .changed(let key), .skipped(let key): key
    case .expired, .checked: nil
    }
  }
}

/// Imports for a `RecordSchema` of any type.
protocol ImportingSchema {
  func store(_ row: RowConverter.Row, _ batch: inout ImportBatch, in db: borrowing Writer) throws -> ImportedRow
  /// Throws unless the field has a unique index of its own.
  func match(forField name: String) throws(Malformed) -> (column: String, field: InspectedField)
  /// The error for the first broken reference of the record at this key; nil if it has none, or is gone.
  func brokenReference(at key: Bytes, in db: borrowing Writer) throws -> TernError?
}

extension RecordSchema: ImportingSchema {
  func store(_ row: RowConverter.Row, _ batch: inout ImportBatch, in db: borrowing Writer) throws -> ImportedRow {
    let now: Int64 = db.database.engine.dataTime
    let lifetime: Duration? = row.expiry.map { .milliseconds($0 - now) }
    if let lifetime, lifetime <= .zero {
      batch.warnings.add("the record had expired, and was skipped", line: row.line)
      return .expired
    }
    let outcome: ImportedRow = try store(row, expiringIn: lifetime, &batch, in: db)
    if case .skipped = outcome { return outcome }
    if batch.isFirstPass { return outcome }
    for text in row.warnings { batch.warnings.add(text, line: row.line) }
    if row.hasNestedObjects, let path: String = unknownFieldPath(in: row.json) {
      batch.warnings.add("\(path): the type has no such field, so the program cannot read it", line: row.line)
    }
    return outcome
  }

  func match(forField name: String) throws(Malformed) -> (column: String, field: InspectedField) {
    let all: [RecordColumn] = columns
    let column: RecordColumn? =
      all.first { $0.property == name } ?? RowText.field(for: name, among: all.map(\.name)).map { all[$0] }
    let field: InspectedField? = inspectedFields.first { $0.name == column?.property || $0.name == column?.name }
    let uniqueFields: [RecordField] = layout.indexes.filter { $0.isUnique && $0.fields.count == 1 }.map { index in
      fields[index.fields[0]]
    }
    guard let column, let field, !field.field.isArray,
      column.property == "id" || uniqueFields.contains(where: { $0.isSame(as: field.field) })
    else {
      throw Malformed(
        "rows cannot be matched by '\(readable(name.utf8))', which is not a stored field with a unique index of its own"
      )
    }
    return (column.name, field)
  }

  func brokenReference(at key: Bytes, in db: borrowing Writer) throws -> TernError? {
    guard let stored: Bytes = try db.get(key, as: Bytes.self), let id: [UInt8] = key.withKeyspaceBytes(layout.id),
      let record: Value = try? decode(stored.array, id: id)
    else { return nil }
    return try brokenReferences(of: record) { db.mayBeReferredTo($0) }.first
  }

  // MARK: finding the record of a row

  private func store(
    _ row: RowConverter.Row, expiringIn lifetime: Duration?, _ batch: inout ImportBatch, in db: borrowing Writer
  ) throws -> ImportedRow {
    var rule: ExistingRecordRule = batch.existing
    var json: [UInt8] = row.json
    var matched: Value?
    if let match: (column: String, field: InspectedField) = batch.match {
      matched = try record(matching: row, by: match, in: db)
      if matched == nil { rule = .refuse }
    } else if rule == .update {
      matched = try record(withIDOf: row, in: db)
    }
    if let matched {
      let name: Bytes = try db.reader.key(matched.id, self).name
      if rule == .refuse { throw TernError.exists(name) }
      if rule == .skip { return .skipped(name) }
      json = try merged(row, into: matched, keepsOtherFields: rule == .update)
    }

    var hasUnknownFields: Bool = false
    let decoded: Value? = json.withUnsafeBytes { bytes in
      try? RecordJSON.decode(Value.self, from: bytes, hasUnknownFields: &hasUnknownFields)
    }
    if decoded == nil, matched == nil {
      do {
        if batch.isFirstPass { return .checked(try RowFindings(withoutID: json, self, batch, in: db)) }
        let key: Bytes = try insertWithNewID(json, expiringIn: lifetime, &batch, in: db)
        if row.hasNestedObjects || row.isStored { try addUnknownFields(of: row, toRecordAt: key, in: db) }
        return .added(key)
      } catch  where batch.existing == .update {
        if let error = error as? TernError, error.code != .notConvertible { throw error }
        throw Malformed("the row matches no record, and cannot be added as a new one: \(RecordJSON.explain(error))")
      }
    }
    // If the row does not fit the type, the second decoding throws an error that explains why.
    let record: Value = try decoded ?? Self.record(in: json)
    let key: Key = try db.reader.key(record.id, self)
    if let matched, case let other = try db.reader.key(matched.id, self).name, other != key.name {
      throw Malformed("the row has the id of '\(key.name)', but matches '\(other)'")
    }
    // A match by another field may find the record of an earlier row.
    if matched == nil || batch.match == nil { try checkNotGenerated(key, by: batch, in: db) }
    let old: Bytes? = try db.get(key.name, as: Bytes.self)
    if old != nil, rule == .refuse { throw TernError.exists(key.name) }
    if old != nil, rule == .skip { return .skipped(key.name) }

    let updated: Value? = rule == .update ? matched : nil
    // The members of this JSON that the type does not know are stored with the record.
    let sourceOfUnknownFields: Bytes? = updated != nil ? old : hasUnknownFields ? Bytes(json) : nil
    var stored: Bytes = try encode(record, at: key, final: versions.final(for: db), replacing: sourceOfUnknownFields)
    if updated != nil, hasUnknownFields {
      stored = try encode(record, at: key, final: versions.final(for: db), replacing: row.overlaid(on: stored))
    }
    if batch.isFirstPass {
      var findings = try RowFindings(of: record, storedAs: stored, at: key, before: updated, self, batch, in: db)
      if lifetime != nil { findings.noteLifetime() }
      return .checked(findings)
    }
    try checkReferences(of: record, storedAs: stored, at: key, before: updated, line: row.line, &batch, in: db)
    if let old, old != stored {
      warnOfLostFields(of: old, at: key, becoming: record, by: row, &batch)
      if updated == nil, !hasUnknownFields, let path: String = unknownFieldPath(in: old.array) {
        let text: String = "\(path), which the type does not know, was dropped; \(batch.advice.keepFields)"
        batch.warnings.add(text, line: row.line)
      }
    }
    if updated != nil, lifetime == nil {
      try db.replaceRecord(stored, at: key.name)
    } else {
      if lifetime == nil, old != nil, case .limited? = db.lifetime(of: key.name) {
        batch.warnings.add("the record has lost its lifetime; \(batch.advice.keepFields)", line: row.line)
      }
      try db.storeRecord(stored, at: key.name, expiresIn: lifetime)
      if lifetime == nil { batch.lastKey = key.name }
    }
    noteID(of: key, &batch, in: db)
    return old == nil ? .added(key.name) : .changed(key.name)
  }

  private func record(
    matching row: RowConverter.Row, by match: (column: String, field: InspectedField), in db: borrowing Writer
  ) throws -> Value? {
    guard row.namedFields.contains(match.column) || row.idField == match.column else {
      throw Malformed("the row lacks \(match.column), by which it should find its record")
    }
    guard let value: ArraySlice<UInt8> = row.value(of: match.column) else { return nil }
    let text: [UInt8] = value.first == UInt8(ascii: "\"") ? RowText.unquoted(value) : Array(value)
    let condition = RecordCondition<Value>(node: try match.field.condition(equalTo: text), compared: [])
    return try db.first(RecordQuery(condition: condition, order: [], skipsUnreadable: false))
  }

  /// The row may lack required fields, so that only its id can be decoded.
  private func record(withIDOf row: RowConverter.Row, in db: borrowing Writer) throws -> Value? {
    func decoded<Part: Decodable>(_ json: ArraySlice<UInt8>, as type: Part.Type) -> Part? {
      json.withUnsafeBytes { try? RecordJSON.decode(type, from: $0) }
    }
    var id: Value.ID? = decoded(row.json[...], as: Value.self)?.id
    if id == nil, let json = row.idField.flatMap(row.value(of:)), let type = Value.ID.self as? any Decodable.Type {
      id = decoded(json, as: type) as? Value.ID
    }
    guard let id else { return nil }
    return try db.get(Value.self, id: id)
  }

  /// The row's JSON with the id of the record, and perhaps with the fields that the row does not name.
  private func merged(_ row: RowConverter.Row, into record: Value, keepsOtherFields: Bool) throws -> [UInt8] {
    // The fields of another version have other meanings.
    guard row.version == version else {
      guard keepsOtherFields else { return row.json }
      throw Malformed("the row has version \(row.version) of the type, so it can replace a record, but not update it")
    }
    let kept: [(name: String, value: ArraySlice<UInt8>)] = try presentFields(of: record).filter { field in
      !row.namedFields.contains(field.name) && (keepsOtherFields || field.name == row.idField)
    }
    return kept.isEmpty ? row.json : RowText.object(of: kept + RowText.members(of: row.json))
  }

  private func presentFields(of record: Value) throws -> [(name: String, value: ArraySlice<UInt8>)] {
    RowText.members(of: try RecordJSON.encode(record, reversal: .never)).filter { $0.name != VersionField.key }
  }

  // MARK: writing

  /// Generates the missing id, or explains why the JSON is no record.
  private func insertWithNewID(
    _ json: [UInt8], expiringIn lifetime: Duration?, _ batch: inout ImportBatch, in db: borrowing Writer
  ) throws -> Bytes {
    batch.raiseCounter(in: db)
    let key: Bytes = try Node.result(try store(json, as: .insert, in: db))
    if let id: [UInt8] = key.withKeyspaceBytes(layout.id), let use: IDUse = idUse(of: Key(id: id, name: key)) {
      batch.firstNewID = min(batch.firstNewID ?? .max, use.last)
    }
    if let lifetime { _ = db.expire(key, in: lifetime) } else { batch.lastKey = key }
    return key
  }

  /// An insert stores only the fields that the type declares.
  private func addUnknownFields(of row: RowConverter.Row, toRecordAt name: Bytes, in db: borrowing Writer) throws {
    guard row.version == version, unknownFieldPath(in: row.json) != nil,
      let inserted: Bytes = try db.get(name, as: Bytes.self), let id: [UInt8] = name.withKeyspaceBytes(layout.id)
    else { return }
    let record: Value = try decode(inserted.array, id: id)
    let key = Key(id: id, name: name)
    let stored: Bytes = try encode(
      record, at: key, final: versions.final(for: db), replacing: row.overlaid(on: inserted))
    try db.check(record, stored, at: key, old: record, self)
    try db.replace(name, stored)
  }

  private func checkNotGenerated(_ key: Key, by batch: ImportBatch, in db: borrowing Writer) throws(Malformed) {
    guard let first: Int = batch.firstNewID, let use: IDUse = idUse(of: key), use.last >= first, db.exists(key.name)
    else { return }
    throw Malformed("'\(key.name)' was created during this import: move the rows without an id to the end of the file")
  }

  /// - Parameter before: the record that an update changes, whose references are not this row's concern
  private func checkReferences(
    of record: Value, storedAs json: Bytes, at key: Key, before: Value?, line: Int, _ batch: inout ImportBatch,
    in db: borrowing Writer
  ) throws {
    let defers: Bool = hasReferences && batch.references != .checked
    if defers {
      var hasDeferred: Bool = false
      let broken: [TernError] = try brokenReferences(of: record, old: before) { target in
        if db.mayBeReferredTo(target) { return true }
        hasDeferred = true
        return batch.references == .deferred || target.array.starts(with: layout.prefix)
      }
      if let error: TernError = broken.first { throw error }
      if hasDeferred, batch.references != .deferred { batch.deferredRows.append((line, key.name)) }
    }
    // `check` skips the references that the old record has, too. So the record itself stands in for it if they are
    // done.
    try db.check(record, json, at: key, old: defers ? record : before, self)
  }

  private func noteID(of key: Key, _ batch: inout ImportBatch, in db: borrowing Writer) {
    guard let use: IDUse = idUse(of: key) else { return }
    if batch.ids?.counter != use.counter { batch.raiseCounter(in: db) }
    if use.last > batch.ids?.last ?? 0 { batch.ids = use }
  }

  private func warnOfLostFields(
    of old: Bytes, at key: Key, becoming record: Value, by row: RowConverter.Row, _ batch: inout ImportBatch
  ) {
    func isEmpty(_ json: ArraySlice<UInt8>?) -> Bool {
      json.map { json in ["null", "\"\""].contains { json.elementsEqual($0.utf8) } } ?? true
    }
    guard let before = try? presentFields(of: decode(old.array, id: key.id)),
      let after = try? presentFields(of: record)
    else { return }
    for field in before where !isEmpty(field.value) {
      let value: ArraySlice<UInt8>? = after.first { $0.name == field.name }?.value
      guard value != field.value else { continue }
      if row.version != version, !row.namedFields.contains(field.name) {
        batch.warnings.add("\(field.name) was set by the migration of the row's older version", line: row.line)
      } else if row.namedFields.contains(field.name) {
        guard isEmpty(row.value(of: field.name)) else { continue }
        batch.warnings.add("\(field.name): an empty cell has cleared the stored value", line: row.line)
      } else if batch.existing == .replace {
        let text: String = "\(field.name) was reset, since the row lacks it; \(batch.advice.keepFields)"
        batch.warnings.add(text, line: row.line)
      }
    }
  }
}

extension TernError {
  /// Puts the line before the cause, and keeps the code.
  init(inLine line: Int, _ cause: any Error) {
    guard let error = cause as? TernError else {
      self.init(.notConvertible, "line \(line): \(RecordJSON.explain(cause))")
      return
    }
    let text: Substring = error.message.trimmingPrefix((error.serverCode ?? "") + " ")
    self.init(error.code, "line \(line): \(text)", serverCode: error.serverCode)
  }
}
