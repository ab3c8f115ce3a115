internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// The rules and the results of the rows that one transaction imports.
struct ImportBatch {
  enum References {
    case checked
    /// A row may refer to a later row. The importer checks these references at its end.
    case deferredWithinCollection
    case deferred
  }

  var mode: StoreMode = .insert
  var references: References = .checked
  /// The lowest id that this import has generated, also in earlier transactions.
  var firstNewID: Int?
  fileprivate(set) var deferredCount: Int = 0
  /// The latest record without a lifetime.
  fileprivate(set) var lastKey: Bytes?
  fileprivate var ids: IDUse?

  /// Call it after the last row. Raising the counter for each row would double the entries of the log.
  mutating func raiseCounter(in db: borrowing Writer) {
    if let ids: IDUse = ids.take() { db.markUsed(ids) }
  }
}

/// Imports and exports for a `RecordSchema` of any type.
protocol TransferredSchema {
  /// Returns false if it has skipped the row.
  func store(_ row: RowConverter.Row, _ batch: inout ImportBatch, in db: borrowing Writer) throws -> Bool
  /// The number of records. Throws unless all of them can be read.
  func exportCount(in view: IndexView) throws -> Int
  /// The keys and lines of some records, from an id on, and the id of the next one.
  ///
  /// - Parameter isDeclared: gives them the form that the type has now, with its defaults and without unknown fields
  func exportPage(from id: [UInt8], isDeclared: Bool, in view: IndexView) throws -> (records: [RESPValue.KeyValue], next: [UInt8]?)
}

extension RecordSchema: TransferredSchema {
  func store(_ row: RowConverter.Row, _ batch: inout ImportBatch, in db: borrowing Writer) throws -> Bool {
    let now: Int64 = db.database.engine.dataTime
    let lifetime: Duration? = row.expiry.map { .milliseconds($0 - now) }
    if let lifetime, lifetime <= .zero { return false }
    var hasUnknownFields: Bool = false
    let key: Bytes?
    if let record = row.json.withUnsafeBytes({ try? RecordJSON.decode(Value.self, from: $0, hasUnknownFields: &hasUnknownFields) }) {
      key = try put(record, keeping: hasUnknownFields ? Bytes(row.json) : nil, lifetime, &batch, in: db)
    } else {
      // This generates a missing id, or explains what is wrong.
      batch.raiseCounter(in: db)
      key = try store(row.json, as: .insert, in: db)
      if let key, let id: [UInt8] = key.withKeyspaceBytes(layout.id), let use: IDUse = idUse(of: Key(id: id, name: key)) {
        batch.firstNewID = min(batch.firstNewID ?? .max, use.last)
      }
      if let key, let lifetime { _ = db.expire(key, in: lifetime) }
    }
    if key != nil, lifetime == nil { batch.lastKey = key }
    return key != nil
  }

  private func put(_ record: Value, keeping stored: Bytes?, _ lifetime: Duration?, _ batch: inout ImportBatch, in db: borrowing Writer)
    throws -> Bytes?
  {
    let key: Key = try db.reader.key(record.id, self)
    if let first: Int = batch.firstNewID, let use: IDUse = idUse(of: key), use.last >= first, db.exists(key.name) {
      throw Malformed("'\(key.name)' was created during this import: move the rows without an id to the end of the file")
    }
    if batch.mode != .upsert, db.exists(key.name) {
      if batch.mode == .insert { throw TernError.exists(key.name) }
      return nil
    }
    let defers: Bool = hasReferences && batch.references != .checked
    if defers {
      let broken: [TernError] = try brokenReferences(of: record) { target in
        if db.exists(target) { return true }
        batch.deferredCount += 1
        return batch.references == .deferred || target.array.starts(with: layout.prefix)
      }
      if let error: TernError = broken.first { throw error }
    }
    let json: Bytes = try encode(record, at: key, final: versions.final(for: db), replacing: stored)
    try db.check(record, json, at: key, old: defers ? record : nil, self)
    try db.set(key.name, json, expiresIn: lifetime)
    if let use: IDUse = idUse(of: key) {
      if batch.ids?.counter != use.counter { batch.raiseCounter(in: db) }
      if use.last > batch.ids?.last ?? 0 { batch.ids = use }
    }
    return key.name
  }

  func exportCount(in view: IndexView) throws -> Int {
    try view.complete().checkReadable()
    return try SearchRun(RecordSearch(Value.where(.all), self), in: view).count()
  }

  func exportPage(from id: [UInt8], isDeclared: Bool, in view: IndexView) throws -> (records: [RESPValue.KeyValue], next: [UInt8]?) {
    guard var source: Plan.Source = try RecordSearch(Value.where(.all), self).planByID(in: view).sources.first else { return ([], nil) }
    source.range.lower = id
    var rows: [(id: [UInt8], json: [UInt8])] = []
    var next: [UInt8]?
    // A page is read under the node's lock.
    var bytesLeft: Int = 1 << 16
    view.walk(source, batch: .max) { hit in
      if rows.count < BatchPace.recordsMax, bytesLeft > 0 { rows.append((Array(hit.id), Array(hit.value))) } else { next = Array(hit.id) }
      bytesLeft -= hit.value.count
      return next == nil
    }
    var converter = RowConverter(self)
    let records: [RESPValue.KeyValue] = try rows.map { id, json in
      let expiry: Int64? = expiry(of: id, in: view)
      let line: [UInt8] =
        isDeclared
        ? RowText.line(of: try RecordJSON.encode(decode(json, id: id), reversal: .never), namesVersion: false, expiry: expiry)
        : converter.line(of: json, expiry: expiry)
      return RESPValue.KeyValue(key: .bulkString(id.withUnsafeBytes(layout.key)), value: .bulkString(line))
    }
    return (records, next)
  }

  func expiry(of id: [UInt8], in view: IndexView) -> Int64? { id.withUnsafeBytes(layout.key).withUnsafeBytes(view.keys.entry)?.expiry }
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
