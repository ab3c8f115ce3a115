internal import TernSharding

extension Reader {
  /// Throws within a closure on copies, as a node would, if another record is known to have one of this record's unique values.
  ///
  /// A run knows its copies and its own writes, so this needs no round trip. If the commit finds a duplicate, the next run knows its holder.
  borrowing func checkUniqueOnCopies(_ json: Bytes, at key: Bytes, _ schema: any PlacedSchema) throws {
    guard let watch: KeyWatch = slotWatch, let coverage: CopyCoverage = watch.coverage else { return }
    let placement = RecordPlacement(schema, isRedisCluster: watch.isRedisCluster)
    let record: PlacedRecord = json.withKeyspaceBytes { placement.place(key.array, $0) }
    let values: [UniqueValue] = UniqueValue.all(of: record)
    coverage.noteCopiedHolders(placement)
    for value in values {
      guard let holder: Duplicate.Holder = coverage.holders[value], holder.key != record.key else { continue }
      // A holder in another slot cannot be read here. It has had the value during this call.
      guard try holder.bucket != record.bucket || uniqueValues(at: Bytes(holder.key), placement).contains(value) else { continue }
      // Duplicates that are older than their index stay.
      if coverage.copies[SlotCommit.Place(record.key)].string != nil, try uniqueValues(at: key, placement).contains(value) { continue }
      throw Duplicate(key: record.key, value: value, holder: holder).error
    }
    for value in values { coverage.holders[value] = Duplicate.Holder(key: record.key, bucket: record.bucket) }
  }

  private borrowing func uniqueValues(at key: Bytes, _ placement: RecordPlacement) throws -> [UniqueValue] {
    note(record: key, placement.schema)
    return try get(key, as: Bytes.self)?.withKeyspaceBytes { UniqueValue.all(of: placement.place(key.array, $0)) } ?? []
  }
}
