internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// Records within a closure or a snapshot. Queries need a collection that this node has declared
/// (``TernKeyspace/records(_:)``), and throw ``TernError/Code/loading`` while its indexes are being built.
extension Reader {
  /// The record with this id; nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its key holds something other than such a record;
  ///   ``TernError/Code/noSuchDatabase`` outside of database 0.
  public borrowing func get<Value: Record>(_ type: Value.Type, id: Value.ID) throws -> Value? {
    try record(id, try schema())
  }

  borrowing func records<Value>(_ ids: [Value.ID], _ schema: RecordSchema<Value>) throws -> [Value?] {
    var records: [Value?] = []
    for id in ids { records.append(try record(id, schema)) }
    return records
  }

  borrowing func record<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>) throws -> Value? {
    if let trace, slotTracker == nil, let snapshot: RecordSnapshot = trace.snapshot, snapshot.published.pause == nil,
      let stored: RecordSnapshot.Stored = try snapshot.find(id, schema, trace)
    {
      try trace.proceed(after: 1)
      if stored.exists { trace.callSite?.add(1, to: .found) }
      return try stored.record(id, schema)
    }
    let key: RecordSchema<Value>.Key = try key(id, schema)
    guard let json: Bytes = try strings([key], schema)[0] else { return nil }
    callSite?.add(1, to: .found)
    return try schema.decode(json.array, id: key.id)
  }

  /// Returns up to `size` records that match `query`, starting after `cursor`. See
  /// ``TernSelecting/page(_:after:fileID:line:)``.
  ///
  /// - Throws: ``TernError/Code/invalidQuery``, ``TernError/Code/noIndex``, ``TernError/Code/loading``;
  ///   ``TernError/Code/notConvertible`` or ``TernError/Code/newerVersion`` if this instance cannot read a record of
  ///   the collection.
  public borrowing func page<Value>(_ query: RecordQuery<Value>, size: Int, after cursor: RecordCursor? = nil) throws
    -> RecordPage<Value>
  {
    try run(try RecordSearch(query, try schema()), needing: .page(size: size, after: cursor)) {
      try $0.page(size, after: cursor, in: $1)
    }
  }

  /// Returns all records that match `query`.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``.
  public borrowing func all<Value>(_ query: RecordQuery<Value>) throws -> [Value] {
    try page(query, size: .max).records
  }

  /// The first matching record; nil if there is none.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``.
  public borrowing func first<Value>(_ query: RecordQuery<Value>) throws -> Value? { try page(query, size: 1).first }

  /// The number of matching records.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``.
  public borrowing func count<Value>(of query: RecordQuery<Value>) throws -> Int {
    let query: RecordSearch<Value> = try RecordSearch(query, try schema()).resolved(in: self)
    let uncopied: Int = try cover(query, .count)
    let count: Int = try search(query.schema) { [callSite] view in
      defer { query.charge(callSite, in: view) }
      return try SearchRun(query, in: view).count()
    }
    return count &+ uncopied
  }

  /// Whether any record matches `query`. The search stops at the first match.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``.
  public borrowing func exists<Value>(_ query: RecordQuery<Value>) throws -> Bool {
    try run(try RecordSearch(query.unordered, try schema()), needing: .page(size: 1, after: nil)) {
      try SearchRun($0, in: $1).exists()
    }
  }

  borrowing func schema<Value>() throws(TernError) -> RecordSchema<Value> {
    guard database.index == 0 else { throw .collectionOutsideDatabase0 }
    let type = ObjectIdentifier(Value.self)
    if let known: AnyObject = trace?.schemas.first(where: { $0.type == type })?.schema {
      return unsafeDowncast(known, to: RecordSchema<Value>.self)
    }
    if let types {
      try types.claim(Value.collectionName, as: .collection, for: Value.self)
      try types.check(collection: Value.collectionName)
    }
    trace?.schemas.append((type, RecordSchema<Value>.shared))
    return .shared
  }

  /// Returns the key for an id, and tells the tracker that the key belongs to a record.
  borrowing func key<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>) throws(TernError) -> RecordSchema<Value>.Key
  {
    let key: RecordSchema<Value>.Key = try schema.locate(schema.key(id), in: self)
    note(record: key.name, schema)
    return key
  }

  borrowing func strings<Value>(_ keys: [RecordSchema<Value>.Key], _ schema: RecordSchema<Value>) throws -> [Bytes?] {
    var values: [Bytes?] = []
    for key in keys {
      do { values.append(try get(key.name, as: Bytes.self)) } catch { throw RecordSchema<Value>.named(error, key) }
    }
    if values.contains(nil) {
      direct.tracker?.singleReadCount += 1
      try checkFirstSync()
    }
    return values
  }

  /// Runs a search after its subqueries.
  ///
  /// - Parameter rows: the copies that it needs on a Redis Cluster
  @inline(__always)
  borrowing func run<Value, Result>(
    _ search: RecordSearch<Value>, needing rows: RowsNeeded, _ body: (RecordSearch<Value>, IndexView) throws -> Result
  ) throws -> Result {
    let resolved: RecordSearch<Value> = try search.resolved(in: self)
    try cover(resolved, rows)
    return try self.search(search.schema) { [callSite] view in
      defer { resolved.charge(callSite, in: view) }
      return try body(resolved, view)
    }
  }

  /// Throws if the read was interrupted, which leaves the result incomplete.
  borrowing func search<Value, Result>(_ schema: RecordSchema<Value>, _ search: (IndexView) throws -> Result) throws
    -> Result
  {
    let result: Result = try search(try schema.indexes(in: self).complete(for: self))
    try trace?.proceed(after: 8)
    return result
  }
}

/// Records within a transaction, beside those of other collections, jobs and plain keys. Queries see what the
/// transaction has written so far.
extension Writer {
  /// Returns the record with this id, or nil if there is none. The result includes what the closure has written so far.
  /// See ``Reader/get(_:id:)``.
  public borrowing func get<Value: Record>(_ type: Value.Type, id: Value.ID) throws -> Value? {
    try reader.get(type, id: id)
  }

  /// Returns up to `size` records that match `query`, starting after `cursor`. The result includes what the closure has
  /// written so far. See ``Reader/page(_:size:after:)``.
  public borrowing func page<Value>(_ query: RecordQuery<Value>, size: Int, after cursor: RecordCursor? = nil) throws
    -> RecordPage<Value>
  {
    try reader.page(query, size: size, after: cursor)
  }

  /// Returns all records that match `query`. The result includes what the closure has written so far. See
  /// ``Reader/all(_:)``.
  public borrowing func all<Value>(_ query: RecordQuery<Value>) throws -> [Value] { try reader.all(query) }

  /// Returns the first record that matches `query`, or nil if there is none. The result includes what the closure has
  /// written so far. See ``Reader/first(_:)``.
  public borrowing func first<Value>(_ query: RecordQuery<Value>) throws -> Value? { try reader.first(query) }

  /// Returns the number of records that match `query`. The result includes what the closure has written so far. See
  /// ``Reader/count(of:)``.
  public borrowing func count<Value>(of query: RecordQuery<Value>) throws -> Int { try reader.count(of: query) }

  /// Whether any record matches `query`. The search stops at the first match.
  ///
  /// - Throws: the errors of ``Reader/page(_:size:after:)``.
  public borrowing func exists<Value>(_ query: RecordQuery<Value>) throws -> Bool { try reader.exists(query) }

  /// Adds a record, or throws ``TernError/Code/duplicate`` if its id or its values in a unique index are taken. If the
  /// type has a unique index, this node must have declared its collection. See
  /// ``TernRecords/insert(_:expiresIn:fileID:line:)``.
  public borrowing func insert<Value: Record>(_ record: Value, expiresIn lifetime: Duration? = nil) throws {
    if let taken: Bytes = try put(new: record, lifetime) { throw TernError.exists(taken) }
  }

  /// Adds a record unless its id is taken, and returns whether it was added. See
  /// ``TernRecords/insertIfAbsent(_:expiresIn:fileID:line:)``.
  @discardableResult
  public borrowing func insertIfAbsent<Value: Record>(_ record: Value, expiresIn lifetime: Duration? = nil) throws
    -> Bool
  {
    try put(new: record, lifetime) == nil
  }

  /// If the id is taken, it writes nothing and returns the key.
  private borrowing func put<Value: Record>(new record: Value, _ lifetime: Duration?) throws -> Bytes? {
    let schema: RecordSchema<Value> = try reader.schema()
    let key: Bytes = try schema.locate(schema.key(record.id), in: reader).name
    if try reader.isTakenElsewhere(key, schema) { return key }
    reader.note(record: key, schema)
    if exists(key) { return key }
    try put(withOwnID: record, lifetime, schema)
    return nil
  }

  /// Adds the record that `make` creates for a new id, and returns it. See
  /// ``TernRecords/insert(expiresIn:fileID:line:_:)``.
  @discardableResult
  public borrowing func insert<Value: Record>(
    _ type: Value.Type, expiresIn lifetime: Duration? = nil, _ make: (Value.ID) throws -> Value
  ) throws -> Value where Value.ID: FixedWidthInteger {
    let schema: RecordSchema<Value> = try reader.schema()
    guard schema.clusterLayout.partitionField == nil else {
      let record: Value = try newRecord(inPartitionOf: schema, make)
      try put(record, lifetime, schema)
      return record
    }
    var step: Int = 1
    var id: Int
    repeat {
      id = try newID(from: schema.counterKey, span: step) { $0.adding(step) }
      step = KeyWrite.step(after: step)
    } while try Value.ID(exactly: id).map({ exists(try reader.key($0, schema).name) }) == true
    let record: Value = try TernRecords<Value>.made(by: make, id: id)
    try put(record, lifetime, schema)
    return record
  }

  /// Adds a record, or replaces the stored one and its lifetime. Fields that this type does not know are kept. See
  /// ``TernRecords/upsert(_:expiresIn:fileID:line:)``.
  public borrowing func upsert<Value: Record>(_ record: Value, expiresIn lifetime: Duration? = nil) throws {
    try put(withOwnID: record, lifetime, try reader.schema(), mayReplace: true)
  }

  private borrowing func put<Value>(
    withOwnID record: Value, _ lifetime: Duration?, _ schema: RecordSchema<Value>, mayReplace: Bool = false
  ) throws {
    try reader.checkIDOnCopies(of: record, schema)
    let key: RecordSchema<Value>.Key = try put(record, lifetime, schema, mayReplace: mayReplace)
    if let use: IDUse = schema.idUse(of: key) { markUsed(use) }
  }

  @discardableResult
  private borrowing func put<Value>(
    _ record: Value, _ lifetime: Duration?, _ schema: RecordSchema<Value>, mayReplace: Bool = false
  ) throws -> RecordSchema<Value>.Key {
    let key: RecordSchema<Value>.Key = try reader.key(record.id, schema)
    let final: Int = schema.versions.final(for: self)
    var json: Bytes = try schema.encode(record, at: key, final: final)
    if mayReplace,
      let old: Bytes = try assuming({ () throws(TernError) -> Bytes? in try? get(key.name, as: Bytes.self) })
    {
      json = try schema.keepingUnknownFields(of: old, in: json, for: record, at: key, final: final)
    }
    try check(record, json, at: key, old: nil, schema)
    try storeRecord(json, at: key.name, expiresIn: lifetime)
    return key
  }

  /// Throws unless the record's references, partition and unique indexes allow it to be written.
  ///
  /// - Parameter old: see `RecordSchema.brokenReferences`
  borrowing func check<Value>(
    _ record: Value, _ json: Bytes, at key: RecordSchema<Value>.Key, old: Value?, _ schema: RecordSchema<Value>
  )
    throws
  {
    try checkReferences(of: record, old: old, schema)
    if let partition: [UInt8] = schema.partition(of: record),
      let stored: Value = try assuming({ () throws(TernError) -> Value? in try? get(Value.self, id: record.id) })
    {
      guard schema.partition(of: stored) == partition else { throw TernError.partitionChanges(key.name) }
    }
    _ = try checked(json, at: key, schema)
    reader.direct.tracker?.note(record: key.name, schema) { json }
  }

  /// Changes the record with this id and returns it, or returns nil if there is none. This method calls `change` at
  /// most once. See ``TernRecords/update(_:fileID:line:_:)``.
  @discardableResult
  public borrowing func update<Value: Record>(_ type: Value.Type, id: Value.ID, _ change: (inout Value) throws -> Void)
    throws -> Value?
  {
    let schema: RecordSchema<Value> = try reader.schema()
    let key: RecordSchema<Value>.Key = try reader.key(id, schema)
    guard let old: Bytes = try reader.strings([key], schema)[0] else { return nil }
    reader.callSite?.add(1, to: .found)
    var before: Value?
    let (record, json): (Value, Bytes) = try schema.update(old, at: key, final: schema.versions.final(for: self)) {
      record in
      if schema.hasReferences { before = record }
      try change(&record)
    }
    try checkReferences(of: record, old: before, schema)
    try replaceRecord(try checked(json, at: key, schema), at: key.name)
    return record
  }

  /// Stores a changed record. Unlike `upsert`, it keeps the lifetime, and never adds a record.
  ///
  /// Read the record in the same closure. Otherwise you overwrite the changes that others have made since you read it.
  ///
  /// - Throws: ``TernError/Code/notFound`` if no record has its id; the errors of
  ///   ``TernRecords/update(_:fileID:line:_:)``.
  public borrowing func update<Value: Record>(_ record: Value) throws {
    guard try update(Value.self, id: record.id, { $0 = record }) == nil else { return }
    throw TernError(
      .notFound, "'\(try RecordSchema<Value>.shared.key(record.id).name)' cannot be updated, because it does not exist")
  }

  /// Removes the stored record that has the id of `record`, and returns whether there was one. See
  /// ``TernRecords/delete(_:fileID:line:)``.
  @discardableResult @_disfavoredOverload
  public borrowing func delete<Value: Record>(_ record: Value) throws -> Bool { try delete(Value.self, id: record.id) }

  /// Removes the record with this id, or whatever else its key holds, and returns whether the key existed. See
  /// ``TernRecords/delete(_:fileID:line:)``.
  @discardableResult
  public borrowing func delete<Value: Record>(_ type: Value.Type, id: Value.ID) throws -> Bool {
    let schema: RecordSchema<Value> = try reader.schema()
    let record = RecordAddress(schema: schema, id: id, key: try schema.locate(schema.key(id), in: reader).name)
    try reader.require(record: record.key, schema)
    guard schema.isReferredTo, exists(record.key) else {
      // Only the catalog may know of a reference to it.
      let isTarget: Bool = record.key.withKeyspaceBytes(database.engine.derived.checks.isTarget)
      return isTarget && database.peek(record.key) != nil ? delete(record.key) : removeRecord(at: record.key)
    }
    try requireIndexes(ofReferences: schema)
    try delete(withReferrers: [record])
    return true
  }

  /// Removes the records that match `query`, and returns their number. See ``TernSelection/delete(fileID:line:)``.
  @discardableResult
  public borrowing func delete<Value>(_ query: RecordQuery<Value>) throws -> Int {
    let schema: RecordSchema<Value> = try reader.schema()
    if schema.isReferredTo { try requireIndexes(ofReferences: schema) }
    let records: [RecordAddress] = try all(query).map { try schema.address($0.id) }
    try delete(withReferrers: records)
    return records.count
  }

  /// Changes the records that match `query`, and returns their number. If the call throws and the transaction's closure
  /// catches the error, the records that were already changed stay changed. See
  /// ``TernSelection/update(fileID:line:_:)``.
  @discardableResult
  public borrowing func update<Value>(_ query: RecordQuery<Value>, _ change: (inout Value) throws -> Void) throws -> Int
  {
    let records: [Value] = try all(query)
    for record in records { try update(Value.self, id: record.id, change) }
    return records.count
  }

  /// Lets the record with this id expire after `lifetime`, or never if `lifetime` is nil. Returns whether the record
  /// was changed. See ``TernRecords/expire(_:in:fileID:line:)``.
  @discardableResult
  public borrowing func expire<Value: Record>(_ type: Value.Type, id: Value.ID, in lifetime: Duration?) throws -> Bool {
    let schema: RecordSchema<Value> = try reader.schema()
    let key: Bytes = try schema.locate(schema.key(id), in: reader).name
    try reader.require(record: key, schema)
    guard let lifetime else { return persist(key) }
    return expire(key, in: lifetime)
  }

  /// Without indexes, the removal of a record would not find those that refer to it. A Redis Cluster has its own.
  private borrowing func requireIndexes<Value>(ofReferences schema: RecordSchema<Value>) throws {
    if !runsOnCopies { _ = try schema.indexes(in: reader) }
  }

  private borrowing func checkReferences<Value>(of record: Value, old: Value?, _ schema: RecordSchema<Value>) throws {
    guard schema.hasReferences else { return }
    try requireIndexes(ofReferences: schema)
    try reader.coverTargets(of: record, old: old, schema)
    let broken: [TernError] = try schema.brokenReferences(
      of: record, old: old, exists: { mayBeReferredTo($0) }, candidates: { [try $0.find(in: reader, $1)] })
    if let error: TernError = broken.first { throw error }
  }

  /// Whether a reference may lead to the key: it exists, and has no lifetime. A follower's transaction does not depend
  /// on the key's value.
  borrowing func mayBeReferredTo(_ key: Bytes) -> Bool {
    guard let tracker: KeyTracker = reader.direct.tracker, tracker.ids != nil, database.peek(key)?.hasExpiry == false
    else {
      return exists(key) && (runsOnCopies || database.peek(key)?.hasExpiry == false)
    }
    tracker.references.append(key)
    return true
  }

  private borrowing func checked<Value>(_ json: Bytes, at key: RecordSchema<Value>.Key, _ schema: RecordSchema<Value>)
    throws -> Bytes
  {
    guard !schema.uniqueIndexes.isEmpty else { return json }
    if runsOnCopies {
      try reader.checkUniqueOnCopies(json, at: key.name, schema)
      return json
    }
    let view: IndexView = try schema.indexes(in: reader).complete(for: reader)
    do { try view.checkUnique(json, id: key.id) } catch let error as DocumentError {
      throw TernError(.notEncodable, "the record for '\(key.name)' \(error.reason)")
    }
    return json
  }
}
