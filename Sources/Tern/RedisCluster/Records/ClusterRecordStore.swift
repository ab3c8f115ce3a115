internal import TernEngine
internal import TernIndex
internal import TernSharding

// How records are written and found on a Redis Cluster. A collection is spread over 120 of the cluster's hash slots,
// its *buckets*. Each bucket holds some of the records, together with their index entries. A *claim* is a key that
// reserves a unique value across all buckets.
//
// 1. For a write, `RecordPlacement` finds the record's bucket, and derives the record's index entries and claims.
// 2. `RecordCommit` takes the claims. A Lua script, `BucketScript`, then writes the record and its index entries
//    atomically.
// 3. For a query, `ClusterSearch` makes a plan as a node would, runs the plan on each bucket, and merges the results.
//
// A mirror, which copies a node's data to the Redis Cluster, writes the same keys (`TargetKeys`). Before the clients
// are switched to the Redis Cluster, the mirror's `Audit` compares those keys with the node's data.

/// The records of a collection on a Redis Cluster. Every read asks the primaries, whatever its consistency is.
struct ClusterRecordStore<Value: Record>: RecordStore, Sendable {
  private typealias Key = RecordSchema<Value>.Key

  let records: ClusterRecords
  let schema: RecordSchema<Value> = .shared

  private var cluster: RedisClusterKeyspace { records.cluster }

  private nonisolated(nonsending) func locate(_ key: Key) async throws -> Key {
    guard let spellings: IDSpellings = schema.spellings(of: key) else { return key }
    return schema.key(named: try await spellings.find(in: records, until: cluster.deadline()))
  }

  // MARK: reads

  nonisolated(nonsending) func records(_ ids: [Value.ID], _ consistency: ReadConsistency) async throws -> [Value?] {
    let keys: [RecordSchema<Value>.Key] = try ids.map(schema.key)
    let values: [Bytes?] = try await keys.concurrentMap { key in
      do {
        return try await records.find(locate(key).name.array, until: cluster.deadline()).map { Bytes($0.value) }
      } catch {
        throw RecordSchema<Value>.named(error, key)
      }
    }
    return try zip(values, keys).map { value, key in try value.map { try schema.decode($0.array, id: key.id) } }
  }

  nonisolated(nonsending) func page(
    of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?, _ consistency: ReadConsistency
  )
    async throws -> RecordPage<Value>
  {
    try search.page(size, of: try await ClusterSearch(search, records).find(size, after: cursor))
  }

  nonisolated(nonsending) func latestRows(of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?)
    async throws
    -> FoundRows
  {
    try await ClusterSearch(search, records).find(size, after: cursor)
  }

  nonisolated(nonsending) func count(_ search: RecordSearch<Value>, _ consistency: ReadConsistency) async throws -> Int
  {
    try await ClusterSearch(search, records).count()
  }

  nonisolated(nonsending) func aggregate<Result>(
    _ aggregate: RecordAggregate<Value, Result>, _ consistency: ReadConsistency
  ) async throws
    -> Result
  {
    try await aggregate.gather(ClusterSearch(aggregate.query, records))
  }

  nonisolated(nonsending) func page<Page: Collection<Value>, Related>(
    _ wanted: RecordAggregate<Value, Page>, including relation: RecordRelation<Value, Related>,
    _ consistency: ReadConsistency
  ) async throws -> (page: Page, related: [Related]) {
    let page: Page = try await aggregate(wanted, consistency)
    return (page, try await Array(page).concurrentMap { try await relation.fetch($0, cluster.keyspace) })
  }

  nonisolated(nonsending) func nextUpdate(of observer: QueryObserver<Value>) async throws -> LiveQuery<Value>.Update? {
    try await observer.next(in: records)
  }

  // MARK: writes

  nonisolated(nonsending) func put(_ record: Value, isNew: Bool, _ lifetime: Duration?) async throws -> Bool {
    let key: Key = try await locate(schema.key(record.id))
    guard records.placement.isIndexed(key.name.array), schema.references.isEmpty else {
      return try await ClusterTransaction.perform(on: cluster) { db in
        if isNew { return try db.insertIfAbsent(record, expiresIn: lifetime) }
        try db.upsert(record, expiresIn: lifetime)
        return true
      }
    }
    try TernRecords<Value>.check(lifetime)
    let final: Int = schema.versions.isReversible ? try await finalVersion() : schema.version
    let json: [UInt8] = try schema.encode(record, at: key, final: final).array
    let placed: PlacedRecord = json.withUnsafeBytes { records.placement.place(key.name.array, $0) }
    let expiry: RecordWrite.Expiry = lifetime.map { .after(milliseconds: $0.wholeMilliseconds) } ?? .never
    if try await records.write(RecordWrite(placed, isNew ? .new : .put, json, expiry: expiry)) != nil { return true }
    guard isNew else { throw TernError.partitionChanges(key.name) }
    return false
  }

  nonisolated(nonsending) func insert(_ lifetime: Duration?, _ make: (Int) throws -> Value) async throws -> Value {
    var step: Int = 1
    while true {
      let record: Value = try make(try await cluster.keyspace.increment(schema.counterKey, by: step))
      if try await put(record, isNew: true, lifetime) { return record }
      step = KeyWrite.step(after: step)
    }
  }

  nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws -> Value? {
    try await ClusterTransaction.perform(on: cluster) { try $0.update(Value.self, id: id, change) }
  }

  nonisolated(nonsending) func delete(_ id: Value.ID) async throws -> Bool {
    let placement: RecordPlacement = records.placement
    let name: [UInt8] = try await locate(schema.key(id)).name.array
    guard placement.isIndexed(name) else { return try await cluster.keyspace.delete(Bytes(name)) }
    if try await delete(name, in: placement.home(of: name)) { return true }
    guard placement.isPartitioned, let found = try await records.find(name, until: cluster.deadline()) else {
      return false
    }
    return try await delete(name, in: found.bucket)
  }

  private func delete(_ name: [UInt8], in bucket: Int) async throws -> Bool {
    try await records.write(RecordWrite(PlacedRecord(name, in: bucket, records.placement), .delete)) == true
  }

  nonisolated(nonsending) func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool {
    try await ClusterTransaction.perform(on: cluster) { try $0.expire(Value.self, id: id, in: lifetime) }
  }

  nonisolated(nonsending) func update(
    _ query: RecordQuery<Value>, at site: CallSite, _ change: (inout Value) throws -> Void
  ) async throws
    -> Int
  {
    try await changeMatches(of: query) { id, db in try db.update(Value.self, id: id, change) }
  }

  nonisolated(nonsending) func delete(_ query: RecordQuery<Value>, at site: CallSite) async throws -> Int {
    try await changeMatches(of: query) { id, db in try db.delete(Value.self, id: id) }
  }

  /// Changes the matching records one after the other, each in a transaction that checks the condition again. Returns
  /// their number.
  private nonisolated(nonsending) func changeMatches(
    of query: RecordQuery<Value>, _ change: (Value.ID, borrowing Writer) throws -> Void
  )
    async throws -> Int
  {
    var ids: [Value.ID] = []
    try await ClusterSearch(try RecordSearch(query, schema), records).forEach { ids.append($0.id) }
    var count: Int = 0
    for id in ids {
      do {
        count += try await ClusterTransaction.perform(on: cluster) { db in
          guard let record: Value = try db.get(Value.self, id: id), query.condition.node.holds(for: record) else {
            return 0
          }
          try change(id, db)
          return 1
        }
      } catch let error as TernError {
        throw error.after(write: count > 0)
      }
    }
    return count
  }

  // MARK: versions

  nonisolated(nonsending) func finalVersion() async throws -> Int {
    try await schema.versions.final(in: cluster.keyspace)
  }

  nonisolated(nonsending) func obstacle(toVersion version: Int) async throws -> String? {
    "a Redis Cluster does not know your instances. Check them yourself, and pass force: true"
  }

  nonisolated(nonsending) func raiseFinalVersion(to version: Int) async throws {
    let key: Bytes = schema.versions.key
    try await ClusterTransaction.perform(on: cluster) { db in
      if RecordVersions.final(in: try db.get(key, as: Bytes.self)) < version { try db.set(key, version) }
    }
  }
}
