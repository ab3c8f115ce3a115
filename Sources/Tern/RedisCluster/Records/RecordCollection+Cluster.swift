internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The calls of a collection whose records are on a Redis Cluster.
extension RecordCollection {
  /// Runs `here` while the records are on a node, and otherwise `there`.
  nonisolated(nonsending) func routed<Result>(
    here: nonisolated(nonsending) () async throws -> Result, there: nonisolated(nonsending) (ClusterRecords) async throws -> Result
  ) async throws -> Result {
    try await backend.route({ _ in try await here() }, there: { try await there(try await $0.records(schema)) })
  }

  func get(_ keys: [RecordSchema<Value>.Key], from records: ClusterRecords) async throws -> [Bytes?] {
    try await keys.concurrentMap { key in
      do { return try await records.find(key.name.array, until: records.cluster.deadline()).map { Bytes($0.value) } } catch {
        throw RecordSchema<Value>.named(error, key)
      }
    }
  }

  /// Returns false if the id of a new record is taken.
  func put(_ record: Value, isNew: Bool, _ lifetime: Duration?, in records: ClusterRecords) async throws -> Bool {
    let key: RecordSchema<Value>.Key = try schema.key(record.id)
    guard records.placement.isIndexed(key.name.array), schema.references.isEmpty else {
      return try await ClusterTransaction.perform(on: records.cluster) { db in
        if isNew, db.exists(try db.reader.key(record.id, schema).name) { return false }
        try db.upsert(record, expiresIn: lifetime)
        return true
      }
    }
    try Self.check(lifetime)
    let final: Int = schema.versions.isReversible ? try await schema.versions.final(on: records.cluster) : schema.version
    let json: [UInt8] = try schema.encode(record, at: key, final: final).array
    let placed: PlacedRecord = json.withUnsafeBytes { records.placement.place(key.name.array, $0) }
    let expiry: RecordWrite.Expiry = lifetime.map { .after(milliseconds: $0.wholeMilliseconds) } ?? .never
    if try await records.write(RecordWrite(placed, isNew ? .new : .put, json, expiry: expiry)) != nil { return true }
    guard isNew else { throw TernError.partitionChanges(key.name) }
    return false
  }

  nonisolated(nonsending) func insert(_ lifetime: Duration?, in records: ClusterRecords, _ make: (Int) throws -> Value) async throws
    -> Value
  {
    var step: Int = 1
    while true {
      let record: Value = try make(try await records.cluster.increment(schema.counterKey, by: step))
      if try await put(record, isNew: true, lifetime, in: records) { return record }
      step = KeyWrite.step(after: step)
    }
  }

  func delete(_ key: RecordSchema<Value>.Key, from records: ClusterRecords) async throws -> Bool {
    let placement: RecordPlacement = records.placement
    let name: [UInt8] = key.name.array
    guard placement.isIndexed(name) else { return try await records.cluster.delete(key.name) }
    func delete(in bucket: Int) async throws -> Bool {
      try await records.write(RecordWrite(PlacedRecord(name, in: bucket, placement), .delete)) == true
    }
    if try await delete(in: placement.home(of: name)) { return true }
    guard placement.isPartitioned, let found = try await records.find(name, until: records.cluster.deadline()) else { return false }
    return try await delete(in: found.bucket)
  }

  /// Changes the matching records one after the other, each in a transaction that checks the condition again. Returns their number.
  nonisolated(nonsending) func change(
    _ query: RecordQuery<Value>, in records: ClusterRecords, _ change: (Value.ID, borrowing Writer) throws -> Void
  ) async throws -> Int {
    var ids: [Value.ID] = []
    try await ClusterSearch(try RecordSearch(query, schema), records).forEach { ids.append($0.id) }
    var count: Int = 0
    for id in ids {
      do {
        count += try await ClusterTransaction.perform(on: records.cluster) { db in
          guard let record: Value = try db.get(Value.self, id: id), query.condition.node.holds(for: record) else { return 0 }
          try change(id, db)
          return 1
        }
      } catch let error as TernError {
        throw error.after(write: count > 0)
      }
    }
    return count
  }
}
