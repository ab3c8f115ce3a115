internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Writes, from any instance. Each is applied once, also if the leader fails meanwhile.
extension RecordCollection {
  private typealias Key = RecordSchema<Value>.Key

  /// Adds a record. New ids will be higher than an integer id that you have chosen.
  ///
  /// - Parameter lifetime: after which the record is removed; nil: never.
  /// - Throws: ``TernError/Code/duplicate`` if its id is taken, or its values in a unique index are. ``TernError/Code/notEncodable`` if it
  ///   exceeds a limit (<doc:Limits>), or has NaN. ``TernError/Code/reference`` if it refers to a record that does not exist.
  ///   ``TernError/Code/newerVersion`` or ``TernError/Code/notConvertible`` if the type has a
  ///   unique index, and the leader cannot read all records. Nothing was applied in these cases. Also the errors of `transaction`.
  public func insert(_ record: Value, expiresIn lifetime: Duration? = nil) async throws {
    guard try await put(record, isNew: true, lifetime) else { throw TernError.exists(try key(of: record.id)) }
  }

  /// Adds a record with a new id, and returns it. Ids count up from 1, and may have gaps. An insert that begins after another has
  /// returned gets a higher id. With a partition key, that holds within each partition.
  ///
  /// - Parameter make: gets the id. It is called again if that id turns out to be taken. With a partition key it is always called several
  ///   times, within a transaction.
  /// - Throws: errors of `make`, and as ``insert(_:expiresIn:)``.
  @discardableResult
  public nonisolated(nonsending) func insert(
    expiresIn lifetime: Duration? = nil, _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    guard schema.clusterLayout.partitionField == nil else {
      return try await transaction(at: CallSite(#fileID, #line)) { try $0.insert(Value.self, expiresIn: lifetime, make) }
    }
    return try await writing { host, final in
      var made: Value?
      try await host.commitChange(of: .newID(counter: schema.counterKey), plain: plain(host)) { _, id in
        let record: Value = try Self.made(by: make, id: id)
        made = record
        return try change(to: record, at: try schema.key(record.id), isNew: true, lifetime, final: final, on: host)
      }
      return try Node.result(made)
    } there: {
      try await insert(lifetime, in: $0) { try Self.made(by: make, id: $0) }
    }
  }

  static func made(by make: (Value.ID) throws -> Value, id: Int) throws -> Value where Value.ID: FixedWidthInteger {
    let record: Value = try make(Value.ID(clamping: id))
    guard record.id == id else { throw TernError(.notEncodable, "a new \(Value.self) was given the id \(id), but has \(record.id)") }
    return record
  }

  /// Adds a record, or replaces whatever its key holds, with its lifetime and any fields that this type does not know. To keep these, use
  /// ``update(_:_:)``.
  ///
  /// - Throws: as ``insert(_:expiresIn:)``, but not for the id.
  public func upsert(_ record: Value, expiresIn lifetime: Duration? = nil) async throws {
    _ = try await put(record, isNew: false, lifetime)
  }

  /// Changes a record, and returns it; nil if there is none. It keeps its lifetime, and the fields that this type does not know.
  ///
  /// No concurrent write is lost: if the record has changed since it was read, `change` runs again.
  ///
  /// - Parameter change: may be called several times, so it must have no side effects.
  /// - Throws: errors of `change`; ``TernError/Code/notConvertible`` if the key holds something else; as ``upsert(_:expiresIn:)``.
  @discardableResult
  public nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws -> Value? {
    let key: Key = try schema.key(id)
    return try await writing { host, final in
      var result: Value?
      do {
        try await host.commitChange(of: .value(of: key.name), plain: plain(host)) { stored, _ in
          result = nil
          guard let stored else { return KeyChange(key: key.name, action: .nothing) }
          var old: Value?
          let (record, json): (Value, Bytes) = try schema.update(stored, at: key, final: final) { record in
            if !schema.references.isEmpty { old = record }
            try change(&record)
          }
          result = record
          return try self.change(to: record, json, at: key, old: old, final: final, on: host)
        }
      } catch {
        throw RecordSchema<Value>.named(error, key)
      }
      return result
    } there: {
      try await ClusterTransaction.perform(on: $0.cluster) { try $0.update(Value.self, id: id, change) }
    }
  }

  /// Removes a record, or whatever else its key holds. Returns whether there was something.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to it, and forbids that; the errors of `Leader.run`.
  @discardableResult
  public func delete(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bool {
    guard !schema.isReferredTo else { return try await transaction(at: CallSite(fileID, line)) { try $0.delete(Value.self, id: id) } }
    let key: Key = try schema.key(id)
    return try await writing { host, _ in
      try await host.runWithToken(.command("DEL", key.name)).value.integer == 1
    } there: {
      try await delete(key, from: $0)
    }
  }

  /// ``delete(_:fileID:line:)`` as a function value.
  @discardableResult @_disfavoredOverload
  public func delete(_ id: Value.ID) async throws -> Bool { try await delete(id, fileID: #fileID) }

  /// Lets a record expire after `lifetime`, or never for nil. Returns whether that has changed it.
  ///
  /// - Throws: the errors of `Leader.run`.
  @discardableResult
  public func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool {
    let key: Bytes = try schema.key(id).name
    return try await writing { host, _ in
      try await host.runWithToken(lifetime.map { .command("PEXPIRE", key, $0.wholeMilliseconds) } ?? .command("PERSIST", key)).value.integer
        == 1
    } there: {
      try await ClusterTransaction.perform(on: $0.cluster) { try $0.expire(Value.self, id: id, in: lifetime) }
    }
  }

  /// Stores the records of older versions in the present form, and returns how many there were. Afterwards their migrations can be deleted,
  /// unless an old instance still writes. It updates one record after the other, so it can run in a task beside the service, and again after
  /// an error.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:_:)`` and ``update(_:_:)``; `CancellationError`; ``TernError/Code/notFinal`` while
  ///   a ``Reversible`` type is stored in an old form.
  @discardableResult
  public func rewriteOldRecords() async throws -> Int {
    guard try await storedVersion() == schema.version else {
      throw TernError(.notFinal, "'\(schema.layout.name)' is still stored in an old form: call finalizeVersion() first")
    }
    let everything: RecordSearch<Value> = try RecordSearch(Value.where(.all), schema)
    var cursor: RecordCursor?
    var count: Int = 0
    repeat {
      try Task.checkCancellation()
      let found: FoundRows = try await find(everything, 200, after: cursor, .leader)
      let page: RecordPage<Value> = try everything.page(200, of: found)
      for (record, row) in zip(page, found.rows) {
        let stored: Bytes = Bytes(row.json)
        try schema.versions.checkFieldsAreFinal(in: record)
        guard try schema.encode(record, at: try schema.key(record.id), final: schema.version, replacing: stored) != stored else { continue }
        if try await update(record.id, { _ in }) != nil { count += 1 }
      }
      cursor = page.next
    } while cursor != nil
    return count
  }

  // MARK: entries

  private nonisolated(nonsending) func writing<Result>(
    _ here: nonisolated(nonsending) (any NodeLeading, _ final: Int) async throws -> Result,
    there: nonisolated(nonsending) (ClusterRecords) async throws -> Result
  ) async throws -> Result {
    _ = try hostIfAny
    return try await backend.route { host in
      schema.versions.isReversible ? try await schema.versions.withFinal(on: host, here) : try await here(host, schema.version)
    } there: {
      try await there(try await $0.records(schema))
    }
  }

  private nonisolated(nonsending) func transaction<Result>(at site: CallSite, _ body: (borrowing Writer) throws -> Result) async throws
    -> Result
  {
    _ = try hostIfAny
    return try await backend.transaction(at: site, body)
  }

  nonisolated(nonsending) func transactionOnNode<Result>(at site: CallSite, _ body: (borrowing Writer) throws -> Result) async throws
    -> Result
  {
    guard try hostIfAny != nil, let host: any NodeLeading = backend.host else { throw schema.noIndexes }
    return try await host.commitClosure(host.commitOptions, at: site, body).value
  }

  static func check(_ lifetime: Duration?) throws(TernError) {
    if let lifetime, lifetime.wholeMilliseconds <= 0 { throw TernError(.other, "a lifetime of \(lifetime) is out of range") }
  }

  /// Returns false if the id of a new record is taken.
  private func put(_ record: Value, isNew: Bool, _ lifetime: Duration?) async throws -> Bool {
    try await writing { host, final in
      try await host.commitChange(of: .nothing, plain: plain(host)) { _, _ in
        let key: Key = try schema.key(record.id)
        var change: KeyChange = try change(to: record, at: key, isNew: isNew, lifetime, final: final, on: host)
        if let use: IDUse = schema.idUse(of: key) { change.ids = [use] }
        return change
      }
    } there: {
      try await put(record, isNew: isNew, lifetime, in: $0)
    }
  }

  private func change(to record: Value, at key: Key, isNew: Bool, _ lifetime: Duration?, final: Int, on host: any NodeLeading) throws
    -> KeyChange
  {
    try Self.check(lifetime)
    var change: KeyChange = try change(
      to: record, try schema.encode(record, at: key, final: final), at: key, old: nil, final: final, on: host)
    change.condition = isNew ? .new : .any
    change.milliseconds = lifetime?.wholeMilliseconds ?? 0
    // A rehearsal compares the partition keys, and shows `slotCheck` an id with a hash tag.
    if !isNew && schema.clusterLayout.partitionField != nil || schema.layout.ids == .text && host.checksSlots && key.name.hashTag != nil {
      change.needsRehearsal = true
    }
    return change
  }

  private func change(to record: Value, _ json: Bytes, at key: Key, old: Value?, final: Int, on host: any NodeLeading) throws -> KeyChange {
    var change = KeyChange(key: key.name, action: .set(json), uniqueIndexes: schema.uniqueIndexes)
    if schema.hasRules || host.checksSlots { change.check = { [schema] db in try db.check(record, json, at: key, old: old, schema) } }
    if schema.versions.isReversible { schema.versions.require(final: final, for: &change) }
    guard !schema.references.isEmpty else { return change }
    change.needsRehearsal = host.checksSlots
    _ = try schema.brokenReferences(of: record, old: old) { target in
      change.references.append(target)
      return true
    }
    return change
  }

  private func plain(_ host: any NodeLeading) -> PlainLeader? {
    schema.references.isEmpty ? PlainLeader(leader: host, collection: (schema.layout.name, { try await checkUniqueHere($1, at: $0) })) : nil
  }

  /// Only a write at the same time on another instance can get past this check.
  private func checkUniqueHere(_ json: Bytes, at key: Bytes) async throws {
    _ = try await search(.leader) { [schema] view, _ -> Bool? in
      view.warn(
        "The leader does not enforce the unique indexes \(schema.uniqueIndexes) of '\(schema.layout.name)': it runs another version of the "
          + "program. Until it does, concurrent writes can create duplicates.")
      try view.checkUnique(json, id: key.withKeyspaceBytes(schema.layout.id) ?? [])
      return true
    }
  }
}

extension TernError {
  static func exists(_ key: Bytes) -> TernError { TernError(line: "DUPLICATE '\(key)' exists") }
}
