internal import TernEngine
internal import TernSharding

extension Reader {
  /// Whether an insert fails on this id without using the slot of the record that has it.
  borrowing func isTakenElsewhere(_ key: Bytes, _ schema: any PlacedSchema) throws(TernError) -> Bool {
    guard let tracker: KeyTracker = slotTracker, schema.clusterLayout.partitionField != nil else { return false }
    return tracker.purpose == .copies
      ? tracker.isTakenElsewhere(key) : try Reader(database.engine, 0, coder: coder).exists(key)
  }

  /// Comes before each write of a record whose id the closure has chosen.
  borrowing func checkIDOnCopies<Value>(of record: Value, _ schema: RecordSchema<Value>) throws(TernError) {
    guard let tracker: KeyTracker = slotTracker, let coverage: CopyCoverage = tracker.coverage else { return }
    let key: Bytes = try schema.locate(schema.key(record.id), in: self).name
    if tracker.isTakenElsewhere(key) { throw .partitionChanges(key) }
    coverage.writes.note(
      id: key, partition: schema.partition(of: record), RecordPlacement(schema, isRedisCluster: tracker.isRedisCluster))
  }

  /// Throws within a closure on copies, as a node would, if another record is known to have one of this record's unique
  /// values.
  ///
  /// A run knows its copies and its own writes, so this needs no round trip. `AssumedWrites` covers the other records.
  borrowing func checkUniqueOnCopies(_ json: Bytes, at key: Bytes, _ schema: any PlacedSchema) throws {
    guard let tracker: KeyTracker = slotTracker, let coverage: CopyCoverage = tracker.coverage else { return }
    let placement = RecordPlacement(schema, isRedisCluster: tracker.isRedisCluster)
    let record: PlacedRecord = json.withKeyspaceBytes { placement.place(key.array, $0) }
    let values: [UniqueValue] = UniqueValue.all(of: record)
    coverage.writes.noteHolders(among: coverage.copies, placement)
    for value in values {
      guard let holder: Duplicate.Holder = coverage.writes.holders[value], holder.key != record.key else { continue }
      // A holder in another slot cannot be read here. It has had the value during this call.
      guard try holder.bucket != record.bucket || uniqueValues(at: Bytes(holder.key), placement).contains(value) else {
        continue
      }
      // Duplicates that are older than their index stay.
      if coverage.copies[SlotCommit.KeyOrField(record.key)].string != nil,
        try uniqueValues(at: key, placement).contains(value)
      {
        continue
      }
      throw Duplicate(key: record.key, value: value, holder: holder).error
    }
    let writer = Duplicate.Holder(key: record.key, bucket: record.bucket)
    for value in values
    where coverage.writes.holders.updateValue(writer, forKey: value) != writer && placement.isIndexed(record.key) {
      coverage.assumeFree(value, for: record)
    }
  }

  private borrowing func uniqueValues(at key: Bytes, _ placement: RecordPlacement) throws -> [UniqueValue] {
    note(record: key, placement.schema)
    return try get(key, as: Bytes.self)?.withKeyspaceBytes { UniqueValue.all(of: placement.place(key.array, $0)) } ?? []
  }
}
