internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// What the first pass of an import reports about a row that it has checked without storing it. The tool's
/// `ReferenceLedger` compares these findings across the whole file.
struct RowFindings {
  /// nil for a row without an id.
  private var key: Int64?
  private var uniqueValues: [Int64] = []
  /// The records of the row's own collection that it refers to, and that do not exist yet.
  private var missing: [(key: Int64, error: TernError)] = []

  /// Throws if the record breaks a rule that no other row of the file can satisfy.
  ///
  /// - Parameter before: the record that an update changes, whose references are not this row's concern
  init<Value>(
    of record: Value, storedAs json: Bytes, at key: RecordSchema<Value>.Key, before: Value?,
    _ schema: RecordSchema<Value>, _ batch: ImportBatch, in db: borrowing Writer
  ) throws {
    self.key = Self.hash(of: key.name, schema.layout)
    try findMissingRecords(of: record, before: before, schema, in: db)
    try findUniqueValues(in: json, id: key.id, schema, in: db)
    let changesRecords: Bool = batch.existing == .replace || batch.existing == .update
    do {
      // As the old record, it makes `check` skip the references.
      try db.check(record, json, at: key, old: record, schema)
    } catch let error as TernError where error.code == .duplicate && changesRecords {
      // An earlier row, which this pass has not stored, may take the value away from the other record.
    }
  }

  /// For a row that lacks its id, or does not fit the type.
  init<Value>(withoutID json: [UInt8], _ schema: RecordSchema<Value>, _ batch: ImportBatch, in db: borrowing Writer)
    throws
  {
    var members: [(name: String, value: ArraySlice<UInt8>)] = RowText.members(of: json)
    if let name: String = schema.generatedColumn, !members.contains(where: { $0.name == name }) {
      let anyID: String = schema.layout.ids == .uuid ? "\"00000000-0000-4000-8000-000000000000\"" : "0"
      members.append((name, ArraySlice(anyID.utf8)))
    }
    let record: Value = try RecordSchema<Value>.record(in: RowText.object(of: members))
    let key: RecordSchema<Value>.Key = try schema.key(record.id)
    let stored: Bytes = try schema.encode(record, at: key, final: schema.versions.final(for: db))
    try self.init(of: record, storedAs: stored, at: key, before: nil, schema, batch, in: db)
    self.key = nil
    // The row may find the record of an earlier row by such a value.
    if batch.match != nil { uniqueValues = [] }
  }

  /// No row may refer to a record that expires, so its key gets a hash that no reference has.
  mutating func noteLifetime() { key = key.map { ~$0 } }

  /// Its part of the reply to CHECK.
  func reply(line: Int) -> RESPValue {
    let references: [RESPValue] = missing.map { reference in
      .array([.integer(reference.key), .words(TernError(inLine: line, reference.error).message)])
    }
    let own: RESPValue = key.map { .integer($0) } ?? .null
    return .array([own, .array(uniqueValues.map { .integer($0) }), .array(references)])
  }

  private mutating func findMissingRecords<Value>(
    of record: Value, before: Value?, _ schema: RecordSchema<Value>, in db: borrowing Writer
  ) throws {
    let layout: DocumentLayout = schema.layout
    var candidates: [Int64] = []
    let elsewhere: [TernError] = try schema.brokenReferences(of: record, old: before) { target in
      if db.mayBeReferredTo(target) { return true }
      guard target.array.starts(with: layout.prefix) else { return false }
      candidates.append(Self.hash(of: target, layout))
      return true
    }
    if let error: TernError = elsewhere.first { throw error }
    for candidate in candidates {
      // The record may exist under another spelling of its id.
      let broken: [TernError] = try schema.brokenReferences(of: record, old: before) { target in
        Self.hash(of: target, layout) != candidate || db.mayBeReferredTo(target)
      }
      if let error: TernError = broken.first { missing.append((candidate, error)) }
    }
  }

  private mutating func findUniqueValues<Value>(
    in json: Bytes, id: [UInt8], _ schema: RecordSchema<Value>, in db: borrowing Writer
  ) throws {
    let layout: DocumentLayout = schema.layout
    guard layout.hasUniqueIndex else { return }
    let postings: Postings = try id.withUnsafeBytes { id in
      let fields: FieldValues = try json.withKeyspaceBytes { try schema.fields(of: $0, id: id) }
      return try Postings(fields, id: id, expiry: nil, layout)
    }
    let uniqueIndexes: [Int] = layout.indexes.indices.filter { layout.indexes[$0].isUnique }
    let uniqueTrees: [Int] = uniqueIndexes.map { DocumentLayout.tree(ofIndex: $0) }
    var hashes: [Int64] = []
    postings.forEach { posting in
      guard uniqueTrees.contains(posting.tree), !posting.hasNull else { return }
      let value: [UInt8] = [UInt8(truncatingIfNeeded: posting.tree)] + posting.values
      hashes.append(Int64(bitPattern: value.withUnsafeBytes(XXH3.hash)))
    }
    uniqueValues = hashes
  }

  /// All spellings of a text id have the same hash.
  private static func hash(of key: Bytes, _ layout: DocumentLayout) -> Int64 {
    let name: Bytes = layout.ids == .text ? IDSpellings.composed(key, idStart: layout.prefix.count) : key
    return Int64(bitPattern: name.withKeyspaceBytes(XXH3.hash))
  }
}
