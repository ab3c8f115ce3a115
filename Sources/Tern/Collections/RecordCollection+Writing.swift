internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Writes, from any instance.
extension RecordCollection {
  private typealias Key = RecordSchema<Value>.Key
  private static var updateAttempts: Int { 64 }

  /// Adds a record, as a transaction: it is applied once, also if the leader fails meanwhile. Concurrent inserts through one
  /// collection share a transaction, but each has its own result.
  ///
  /// - Parameter lifetime: after which the record is removed; nil: never.
  /// - Throws: ``TernError/Code/duplicate`` if its id is taken, or its values in a unique index are. ``TernError/Code/notEncodable`` if it
  ///   exceeds a limit (<doc:Limits>), or has NaN. ``TernError/Code/reference`` if it refers to a record that does not exist.
  ///   ``TernError/Code/newerVersion`` or ``TernError/Code/notConvertible`` if the type has a
  ///   unique index, and the leader cannot read all records. Nothing was applied in these cases. Also the errors of `transaction`.
  public func insert(_ record: Value, expiresIn lifetime: Duration? = nil) async throws {
    batches.begin()
    defer { batches.end() }
    guard try await put(record, .new, lifetime) else { throw TernError.exists(try key(of: record.id)) }
  }

  /// Adds a record with a new id, and returns it. Ids count up from 1, and may have gaps. With a partition key, they count up within each
  /// partition.
  ///
  /// - Parameter make: gets the id. It is called again if that id turns out to be taken. With a partition key it is always called several
  ///   times, within a transaction.
  /// - Throws: errors of `make`, and as ``insert(_:expiresIn:)``.
  @discardableResult
  public nonisolated(nonsending) func insert(
    expiresIn lifetime: Duration? = nil, _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    _ = try hostIfAny
    guard schema.clusterLayout.partitionField == nil else {
      return try await transactionAnywhere { try $0.insert(Value.self, expiresIn: lifetime, make) }
    }
    batches.begin()
    defer { batches.end() }
    var step: Int = 1
    while true {
      let id: NewID = try await routed {
        try await batches.takeID(from: schema.layout.counterKey, step: step, on: leader)
      } there: {
        try await NewID.take(from: schema.layout.counterKey, step: step, on: $0.cluster)
      }
      let record: Value = try Self.made(by: make, id: id.number)
      if try await put(record, .new, lifetime, id) { return record }
      // Others have chosen ids themselves, perhaps millions.
      step = min(step * 2, 1 << 32)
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
    _ = try await put(record, .any, lifetime)
  }

  /// Changes a record, and returns it; nil if there is none. It keeps its lifetime, and the fields that this type does not know.
  ///
  /// No concurrent write is lost: if the record has changed since it was read, `change` runs again. For a record with many concurrent
  /// writers, define a ``CustomCommand``, which needs one attempt.
  ///
  /// - Parameter change: may be called several times, so it must have no side effects.
  /// - Throws: errors of `change`; ``TernError/Code/notConvertible`` if the key holds something else; ``TernError/Code/conflict`` if the
  ///   record changed during every attempt; as ``upsert(_:expiresIn:)``.
  @discardableResult
  public nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws -> Value? {
    let key: Key = try schema.key(id)
    guard schema.references.isEmpty else { return try await transactionAnywhere { try $0.update(Value.self, id: id, change) } }
    return try await routed {
      try await updateOnNode(id, at: key, change)
    } there: {
      try await ClusterTransaction.perform(on: $0.cluster) { try $0.update(Value.self, id: id, change) }
    }
  }

  private nonisolated(nonsending) func updateOnNode(_ id: Value.ID, at key: Key, _ change: (inout Value) throws -> Void) async throws
    -> Value?
  {
    let host: any RecordHost = try host
    let turn: Int = id.hashValue
    await turns.begin(turn)
    var hasTurn: Bool = true
    func endTurn() {
      if hasTurn { turns.end(turn) }
      hasTurn = false
    }
    defer { endTurn() }
    // On the leader, the next update sees this one before it is durable.
    let leads: Bool = host.leads
    if let record: Value? = try await updateFromOwnCopy(at: key, on: host, change, written: { if leads { endTurn() } }) { return record }
    for _ in 0..<Self.updateAttempts {
      guard let old: Bytes = try await stored(at: key) else { return nil }
      let (record, json): (Value, Bytes) = try schema.update(old, at: key, change)
      if try await put(json, at: key, .equal, old: old, nil) { return record }
    }
    throw TernError(.conflict, "'\(key.name)' changed during each of \(Self.updateAttempts) attempts")
  }

  /// Updates in one transaction, which runs `change` before each attempt, and not under the lock. Returns nil if nothing was applied, and the
  /// leader must be asked for the record.
  ///
  /// - Parameter written: called under the lock, when an attempt has written
  private nonisolated(nonsending) func updateFromOwnCopy(
    at key: Key, on host: any RecordHost, _ change: (inout Value) throws -> Void, written: () -> Void
  ) async throws -> Value?? {
    var old: Bytes?
    var new: Result<(record: Value, json: Bytes)?, any Error> = .success(nil)
    for _ in 0..<Self.updateAttempts {
      do {
        let outcome: UpdateOutcome<Value>? = try await leader.transactionIfOffered {
          old = try? host.string(at: key.name)
          new = Result { try old.map { try schema.update($0, at: key, change) } }
        } _: { db in
          guard try schema.naming(key, { try db.get(key.name, as: Bytes.self) }) == old else { return .changedMeanwhile }
          guard let (record, json): (Value, Bytes) = try new.get() else { return .done(nil) }
          if !schema.uniqueIndexes.isEmpty { try schema.indexes(in: db.reader).checkUnique(json, id: key.id) }
          _ = try db.execute(KeyspaceRequest("SET").value(key.name).value(json).word("KEEPTTL"))
          written()
          return .done(record)
        }
        guard let outcome else { return nil }
        if case .done(let record) = outcome { return .some(record) }
      } catch let error as TernError where error.code == .newerVersion || error.code == .notConvertible {
        // The leader may read the other records that a unique index needs.
        return nil
      }
    }
    return nil
  }

  /// Removes a record, or whatever else its key holds. Returns whether there was something.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to it, and forbids that; the errors of `Leader.run`.
  @discardableResult
  public func delete(_ id: Value.ID) async throws -> Bool {
    guard !schema.isReferredTo else { return try await transactionAnywhere { try $0.delete(Value.self, id: id) } }
    let key: Key = try schema.key(id)
    return try await routed {
      try await send(.command("DEL", key.name)).integer == 1
    } there: {
      try await delete(key, from: $0)
    }
  }

  /// Lets a record expire after `lifetime`, or never for nil. Returns whether that has changed it.
  ///
  /// - Throws: the errors of `Leader.run`.
  @discardableResult
  public func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool {
    let key: Bytes = try schema.key(id).name
    return try await routed {
      try await send(lifetime.map { .command("PEXPIRE", key, $0.wholeMilliseconds) } ?? .command("PERSIST", key)).integer == 1
    } there: {
      try await ClusterTransaction.perform(on: $0.cluster) { try $0.expire(Value.self, id: id, in: lifetime) }
    }
  }

  /// Stores the records of older versions in the present form, and returns how many there were. Afterwards their migrations can be deleted,
  /// unless an old instance still writes. It updates one record after the other, so it can run in a task beside the service, and again after
  /// an error.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:_:)`` and ``update(_:_:)``; `CancellationError`.
  @discardableResult
  public func rewriteOldRecords() async throws -> Int {
    let everything: RecordSearch<Value> = try RecordSearch(Value.where(.all), schema)
    var cursor: RecordCursor?
    var count: Int = 0
    repeat {
      try Task.checkCancellation()
      let found: FoundRows = try await find(everything, 200, after: cursor, .leader)
      let page: RecordPage<Value> = try everything.page(200, of: found)
      for (record, row) in zip(page, found.rows) {
        let stored: Bytes = Bytes(row.json)
        guard try schema.encode(record, at: try schema.key(record.id), replacing: stored) != stored else { continue }
        if try await update(record.id, { _ in }) != nil { count += 1 }
      }
      cursor = page.next
    } while cursor != nil
    return count
  }

  // MARK: sending

  nonisolated(nonsending) func transaction<Result>(
    using newID: NewID? = nil, _ body: (borrowing Writer) throws -> Result
  ) async throws -> Result {
    _ = try host
    return try await leader.transaction(using: newID, body)
  }

  private nonisolated(nonsending) func transactionAnywhere<Result>(_ body: (borrowing Writer) throws -> Result) async throws -> Result {
    try await routed {
      try await transaction(body)
    } there: {
      try await ClusterTransaction.perform(on: $0.cluster, body)
    }
  }

  static func check(_ lifetime: Duration?) throws(TernError) {
    if let lifetime, lifetime.wholeMilliseconds <= 0 { throw TernError(.other, "a lifetime of \(lifetime) is out of range") }
  }

  /// Returns false if the condition does not hold.
  private func put(_ record: Value, _ condition: PutRecord.Condition, _ lifetime: Duration?, _ newID: NewID? = nil) async throws -> Bool {
    try await routed {
      try await putOnNode(record, condition, lifetime, newID)
    } there: {
      try await put(record, isNew: condition == .new, lifetime, in: $0)
    }
  }

  private func putOnNode(_ record: Value, _ condition: PutRecord.Condition, _ lifetime: Duration?, _ newID: NewID?) async throws -> Bool {
    let key: Key = try schema.key(record.id)
    // A transaction compares the partition keys, and shows `slotCheck` an id with a hash tag.
    let isPlain: Bool =
      schema.references.isEmpty && (condition == .new || schema.clusterLayout.partitionField == nil)
      && !(schema.layout.ids == .text && checksSlots && key.name.hashTag != nil)
    if isPlain { return try await put(try schema.encode(record, at: key), at: key, condition, lifetime, newID) }
    return try await transaction(using: newID) { db in
      if condition == .new, db.exists(key.name) { return false }
      try db.upsert(record, expiresIn: lifetime)
      return true
    }
  }

  private var checksSlots: Bool { ((leader as? Leader)?.node.closures.slotCheck ?? .warn) != .off }

  /// Runs a command on the leader, and returns when this instance shows its effect.
  private func send<Result>(_ command: KeyspaceCommand<Result>) async throws -> Result {
    guard let host: any RecordHost = try hostIfAny, !host.leads else { return try await leader.run(command) }
    let (result, token): (Result, ConsistencyToken) = try await leader.runWithToken(command)
    await host.catchUp(with: token)
    return result
  }

  /// Returns false if the condition does not hold.
  private func put(
    _ json: Bytes, at key: Key, _ condition: PutRecord.Condition, old: Bytes = "", _ lifetime: Duration?, _ newID: NewID? = nil
  ) async throws
    -> Bool
  {
    try Self.check(lifetime)
    let put: PutRecord = PutRecord(
      collection: schema.layout.name, key: key.name, value: json, condition: condition, old: old,
      milliseconds: lifetime?.wholeMilliseconds ?? 0,
      uniqueIndexes: schema.uniqueIndexes)
    // A write that depends on no earlier value needs no transaction, and then has no conflicts.
    if condition != .any, try hostIfAny != nil {
      do {
        if let isWritten: Bool = try await commit(put, at: key, newID) { return isWritten }
      } catch let error as TernError where error.code == .newerVersion || error.code == .notConvertible {
        // The leader may read the records that this instance cannot.
      }
    }
    return try await send(put, at: key)
  }

  /// Leaves the checks to the leader, as far as it can make them.
  private func send(_ put: PutRecord, at key: Key) async throws -> Bool {
    if put.uniqueIndexes.isEmpty, try hostIfAny?.leads ?? true { return try await leader.run(put.plain) }
    _ = try host
    var put: PutRecord = put
    while true {
      do {
        return try await send(try .command(put))
      } catch let error as TernError {
        // The leader runs another version of the program, or none.
        let isUnknown: Bool = TernError.unknownCommand(PutRecord.name, answer: error).code == .unknownCommand
        if !put.uniqueIndexes.isEmpty, isUnknown || [.noIndex, .newerVersion, .notConvertible].contains(error.code),
          let isWritten: Bool = try await commit(put, at: key)
        {
          return isWritten
        }
        guard isUnknown || error.code == .noIndex && !put.uniqueIndexes.isEmpty else { throw error }
        if !put.uniqueIndexes.isEmpty { try await checkUniqueHere(put.value, at: key) }
        if isUnknown { return try await send(put.plain) }
        put.uniqueIndexes = ""
      }
    }
  }

  /// Writes with the unique indexes of this instance. Returns nil if the leader has no transactions.
  private func commit(_ put: PutRecord, at key: Key, _ newID: NewID? = nil) async throws -> Bool? {
    if put.condition == .new,
      try await batches.commit(
        InsertBatches.Insert(put: put, id: key.id, newID: newID), on: leader,
        { [schema] put, id, db in if !put.uniqueIndexes.isEmpty { try schema.indexes(in: db.reader).checkUnique(put.value, id: id) } })
    {
      return true
    }
    return try await leader.transactionIfOffered(using: newID) { db in
      if !put.uniqueIndexes.isEmpty {
        guard put.isAllowed(in: db) else { return false }
        try schema.indexes(in: db.reader).checkUnique(put.value, id: key.id)
      }
      return try db.run(put.plain)
    }
  }

  /// Only a write at the same time on another instance can get past this check.
  private func checkUniqueHere(_ json: Bytes, at key: Key) async throws {
    _ = try await search(.leader) { [schema] view, _ -> Bool? in
      view.warn(
        "The leader does not enforce the unique indexes \(schema.uniqueIndexes) of '\(schema.layout.name)': it runs another version of the "
          + "program. Until it does, concurrent writes can create duplicates.")
      try view.checkUnique(json, id: key.id)
      return true
    }
  }
}

private enum UpdateOutcome<Value> {
  /// nil if there is no record.
  case done(Value?)
  case changedMeanwhile
}

extension TernError {
  static func exists(_ key: Bytes) -> TernError { TernError(line: "DUPLICATE '\(key)' exists") }
}
