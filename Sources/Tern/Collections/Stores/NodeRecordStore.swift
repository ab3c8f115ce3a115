internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// The records of a collection on this instance's node. Reads use its own data, and writes are entries of its commit
/// queue.
struct NodeRecordStore<Value: Record>: RecordStore, Sendable {
  private typealias Key = RecordSchema<Value>.Key

  let collection: TernRecords<Value>
  let instance: any Instance
  let meter: CallMeter?

  private var options: CommitOptions { collection.state.keyspace.commitOptions(on: instance) }
  /// `withStore` follows a mirror's switch, so the calls within it must not.
  private var keyspace: TernKeyspace { collection.keyspace.ignoringSwitch }
  private var schema: RecordSchema<Value> { collection.schema }

  // MARK: reads

  nonisolated(nonsending) func records(_ ids: [Value.ID], _ consistency: ReadConsistency) async throws -> [Value?] {
    try await collection.host.read(consistency) { db in
      db.exemptCall()
      return try meter.run(in: db) { try $0.records(ids, schema) }
    }
  }

  nonisolated(nonsending) func page(
    of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?, _ consistency: ReadConsistency
  )
    async throws -> RecordPage<Value>
  {
    try await collection.run(search, consistency, meter: meter) { try $0.page(size, after: cursor, in: $1) }
  }

  nonisolated(nonsending) func latestRows(of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?)
    async throws
    -> FoundRows
  {
    try await collection.run(search, .leader) { try $0.find(size, after: cursor, in: $1) }
  }

  nonisolated(nonsending) func count(_ search: RecordSearch<Value>, _ consistency: ReadConsistency) async throws -> Int
  {
    try await collection.run(search, consistency, meter: meter) { try SearchRun($0, in: $1).count() }
  }

  nonisolated(nonsending) func aggregate<Result>(
    _ aggregate: RecordAggregate<Value, Result>, _ consistency: ReadConsistency
  ) async throws
    -> Result
  {
    try await collection.run(aggregate.query, consistency, meter: meter, aggregate.search)
  }

  nonisolated(nonsending) func page<Page: Collection<Value>, Related>(
    _ wanted: RecordAggregate<Value, Page>, including relation: RecordRelation<Value, Related>,
    _ consistency: ReadConsistency
  ) async throws -> (page: Page, related: [Related]) {
    try await collection.host.query(consistency) { db in
      db.exemptCall()
      return try meter.run(in: db) { db in
        let page: Page = try db.aggregate(wanted)
        return (page, try db.related(to: page, by: relation))
      }
    }
  }

  nonisolated(nonsending) func nextUpdate(of observer: QueryObserver<Value>) async throws -> LiveQuery<Value>.Update? {
    try await observer.next(on: try collection.host)
  }

  // MARK: writes

  nonisolated(nonsending) func put(_ record: Value, isNew: Bool, _ lifetime: Duration?) async throws -> Bool {
    var key: Key = try schema.key(record.id)
    if let spellings: IDSpellings = schema.spellings(of: key) { key = try await locate(spellings) }
    return try await withFinalVersion { final in
      try await instance.commitChange(of: .nothing, options: options, plain: plain, meter: meter) { _, _ in
        var change: KeyChange = try change(to: record, at: key, isNew: isNew, lifetime, final: final)
        if let use: IDUse = schema.idUse(of: key) { change.ids = [use] }
        return change
      }
    }
  }

  nonisolated(nonsending) func insert(_ lifetime: Duration?, _ make: (Int) throws -> Value) async throws -> Value {
    try await withFinalVersion { final in
      var made: Value?
      try await instance.commitChange(
        of: .newID(counter: schema.counterKey), options: options, plain: plain, meter: meter
      ) { _, id in
        let record: Value = try make(id)
        made = record
        return try change(to: record, at: try schema.key(record.id), isNew: true, lifetime, final: final)
      }
      return try Node.result(made.take())
    }
  }

  nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws -> Value? {
    var key: Key = try schema.key(id)
    if let spellings: IDSpellings = schema.spellings(of: key) { key = try await locate(spellings) }
    return try await withFinalVersion { final in
      var result: Value?
      do {
        try await instance.commitChange(of: .value(of: key.name), options: options, plain: plain, meter: meter) {
          stored, _ in
          result = nil
          guard let stored else { return KeyChange(key: key.name, action: .nothing) }
          meter?.callSite.add(1, to: .found)
          var old: Value?
          let (record, json): (Value, Bytes) = try schema.update(stored, at: key, final: final) { record in
            if schema.hasReferences { old = record }
            try change(&record)
          }
          result = record
          return try self.change(to: record, json, at: key, old: old, final: final)
        }
      } catch {
        throw RecordSchema<Value>.named(error, key)
      }
      return result.take()
    }
  }

  nonisolated(nonsending) func delete(_ id: Value.ID) async throws -> Bool {
    var key: Key = try schema.key(id)
    if let spellings: IDSpellings = schema.spellings(of: key) { key = try await locate(spellings) }
    return try await keyspace.runAndCatchUp(.delete(key.name), on: instance)
  }

  nonisolated(nonsending) func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool {
    var key: Key = try schema.key(id)
    if let spellings: IDSpellings = schema.spellings(of: key) { key = try await locate(spellings) }
    let command: KeyspaceCommand<Reply> =
      lifetime.map { .command("PEXPIRE", key.name, $0.wholeMilliseconds) } ?? .command("PERSIST", key.name)
    return try await keyspace.runAndCatchUp(command, on: instance).integer == 1
  }

  nonisolated(nonsending) func update(
    _ query: RecordQuery<Value>, at site: CallSite, _ change: (inout Value) throws -> Void
  ) async throws
    -> Int
  {
    try await instance.commitClosure(options, at: site) { db in
      db.reader.exemptCall()
      return try db.update(query, change)
    }
  }

  nonisolated(nonsending) func delete(_ query: RecordQuery<Value>, at site: CallSite) async throws -> Int {
    try await instance.commitClosure(options, at: site) { db in
      db.reader.exemptCall()
      return try db.delete(query)
    }
  }

  // MARK: versions

  nonisolated(nonsending) func finalVersion() async throws -> Int { try await schema.versions.final(in: keyspace) }

  nonisolated(nonsending) func obstacle(toVersion version: Int) async throws -> String? {
    try await collection.host.read(.leader) { _ in }
    return try await collection.host.withNode { $0.status.obstacle(toVersion: version, of: schema.layout.name) }
  }

  nonisolated(nonsending) func raiseFinalVersion(to version: Int) async throws {
    let key: Bytes = schema.versions.key
    try await instance.commitChange(
      of: .value(of: key), options: options, plain: PlainLeader(keyspace, instance: instance)
    ) { stored, _ in
      KeyChange(key: key, action: RecordVersions.final(in: stored) < version ? .set(Bytes(version)) : .nothing)
    }
  }

  // MARK: entries

  /// Callers test for spellings themselves, which spares all other writes an asynchronous frame.
  private nonisolated(nonsending) func locate(_ spellings: IDSpellings) async throws -> Key {
    try await collection.host.read(.leader) { [schema] db in
      db.exemptCall()
      return schema.key(named: spellings.find(in: db))
    }
  }

  @inline(__always)
  private nonisolated(nonsending) func withFinalVersion<Result>(
    _ write: nonisolated(nonsending) (_ final: Int) async throws -> Result
  )
    async throws -> Result
  {
    schema.versions.isReversible
      ? try await schema.versions.withFinal(in: keyspace, on: instance, write) : try await write(schema.version)
  }

  private func change(to record: Value, at key: Key, isNew: Bool, _ lifetime: Duration?, final: Int) throws
    -> KeyChange
  {
    try TernRecords<Value>.check(lifetime)
    var change: KeyChange = try change(
      to: record, try schema.encode(record, at: key, final: final), at: key, old: nil, final: final)
    change.condition = isNew ? .new : .any
    if !isNew {
      change.merge = { [schema] in try schema.keepingUnknownFields(of: $0, in: $1, for: record, at: key, final: final) }
    }
    change.milliseconds = lifetime?.wholeMilliseconds ?? 0
    // A rehearsal compares the partition keys, and shows `slotCheck` an id with a hash tag.
    if !isNew && schema.clusterLayout.partitionField != nil
      || schema.layout.ids == .text && instance.checksSlots && key.name.hashTag != nil
    {
      change.needsRehearsal = true
    }
    return change
  }

  private func change(to record: Value, _ json: Bytes, at key: Key, old: Value?, final: Int) throws -> KeyChange {
    var change = KeyChange(key: key.name, action: .set(json), uniqueIndexes: schema.uniqueIndexes)
    change.isRecord = true
    if schema.hasRules || instance.checksSlots {
      change.check = { [schema] db in try db.check(record, json, at: key, old: old, schema) }
    }
    if schema.versions.isReversible { schema.versions.require(final: final, for: &change) }
    guard schema.hasReferences else { return change }
    change.needsRehearsal = instance.checksSlots
    _ = try schema.brokenReferences(of: record, old: old) { target in
      change.references.append(target)
      return true
    } candidates: { _, _ in
      // Only a rehearsal can tell which of the keys has to exist.
      change.needsRehearsal = true
      return []
    }
    return change
  }

  private var plain: PlainLeader? {
    guard !schema.hasReferences else { return nil }
    var plain = PlainLeader(keyspace, instance: instance)
    plain.collection = (schema.layout.name, { try await checkUniqueHere($1, at: $0) })
    return plain
  }

  /// Only a write at the same time on another instance can get past this check.
  private func checkUniqueHere(_ json: Bytes, at key: Bytes) async throws {
    try await collection.search(.leader) { [schema] view in
      view.warn(
        "The leader does not enforce the unique indexes \(schema.uniqueIndexes) of '\(schema.layout.name)': it runs "
          + "another version of the program. Until it does, concurrent writes can create duplicates.")
      try view.checkUnique(json, id: key.withKeyspaceBytes(schema.layout.id) ?? [])
    }
  }
}
