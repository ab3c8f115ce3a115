internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Writes, from any instance. Each is applied once, also if the leader fails meanwhile.
extension TernRecords {
  /// Adds a record. If its id is an integer, the ids that Tern assigns later are higher. That does not hold for an id
  /// in the upper half of its type's positive range, or on a Redis Cluster.
  ///
  /// - Parameter lifetime: the time after which the record is removed, or nil to keep the record.
  /// - Throws: ``TernError/Code/duplicate`` if its id is taken, or its values in a unique index are.
  ///   ``TernError/Code/notEncodable`` if it exceeds a limit (<doc:Limits>), or has NaN. ``TernError/Code/reference``
  ///   if it refers to a missing record. ``TernError/Code/newerVersion`` or ``TernError/Code/notConvertible`` if the
  ///   type has a unique index, and the leader cannot read all records. Nothing was applied in these cases. Also the
  ///   errors of a transaction.
  public func insert(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    let isInserted: Bool = try await withStore(meter: meter(.insert, fileID, line)) {
      try await $0.put(record, isNew: true, lifetime)
    }
    guard isInserted else { throw TernError.exists(try await storedKey(of: record.id)) }
  }

  /// Adds a record with a new id, and returns it. Ids count up from 1, and may have gaps. An insert that begins after
  /// another has returned gets a higher id. With a partition key, that holds within each partition.
  ///
  /// An instance that inserts alone gets 1, 2, 3 and so on. While several instances insert at once, and for some
  /// seconds afterwards, each skips the ids of the others, so expect more gaps. A transaction that takes many new ids
  /// can leave larger gaps. `FLUSHALL` starts the sequence again.
  ///
  /// - Parameter make: gets the id. It is called again with another id if another instance has taken the id first, so
  ///   use only the id of the returned record. On a follower without a read lease, a closure that takes new ids while
  ///   others write runs twice. With a partition key it is always called several times, within a transaction.
  /// - Throws: errors of `make`, and those of an insert.
  @discardableResult
  public nonisolated(nonsending) func insert(
    expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    guard schema.clusterLayout.partitionField == nil else {
      return try await transaction(at: CallSite(fileID, line)) { try $0.insert(Value.self, expiresIn: lifetime, make) }
    }
    return try await withStore(meter: meter(.insert, fileID, line)) { store in
      try await store.insert(lifetime) { try Self.made(by: make, id: $0) }
    }
  }

  /// Adds a record unless its id is taken, and returns whether it was added. An existing record is not changed.
  ///
  /// - Throws: the errors of an insert, except that a taken id is not an error.
  @discardableResult
  public func insertIfAbsent(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await withStore(meter: meter(.insert, fileID, line)) { try await $0.put(record, isNew: true, lifetime) }
  }

  /// Adds a record, or replaces whatever its key holds, including its lifetime. Fields that this type does not know are
  /// kept, as in ``update(_:fileID:line:_:)``, which also keeps the lifetime.
  ///
  /// - Throws: the errors of an insert, except that a taken id is not an error; ``TernError/Code/newerVersion`` if the
  ///   stored record has a later version.
  public func upsert(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    _ = try await withStore(meter: meter(.upsert, fileID, line)) { try await $0.put(record, isNew: false, lifetime) }
  }

  /// Changes a record and returns it, or nil if there is none. The record keeps its lifetime, and the fields that this
  /// type does not know.
  ///
  /// A changed element of an array keeps its unknown fields only if it has an `id`, or if neither its position nor the
  /// array's length changes.
  ///
  /// - Parameter change: runs again if another write has changed the record meanwhile, so it must have no side effects.
  /// - Throws: errors of `change`; ``TernError/Code/notConvertible`` if the key holds something other than such a
  ///   record; the errors of an upsert.
  @discardableResult
  public nonisolated(nonsending) func update(
    _ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  ) async throws -> Value? {
    try await withStore(meter: meter(.update, fileID, line)) { try await $0.update(id, change) }
  }

  /// Removes the record with this id, or whatever else its key holds. Returns whether the key existed.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to the record with the rule `restrict`; the errors
  ///   of a transaction.
  @discardableResult
  public func delete(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bool {
    guard !schema.isReferredTo else {
      return try await transaction(at: CallSite(fileID, line)) { try $0.delete(Value.self, id: id) }
    }
    return try await withStore(meter: meter(.delete, fileID, line)) { try await $0.delete(id) }
  }

  /// Lets the record with this id expire after `lifetime`, or never if `lifetime` is nil. Returns whether the record
  /// was changed.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to the record.
  @discardableResult
  public func expire(
    _ id: Value.ID, in lifetime: Duration?, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await withStore(meter: meter(.expire, fileID, line)) { try await $0.expire(id, in: lifetime) }
  }

  private nonisolated(nonsending) func transaction<Result>(
    at site: CallSite, _ body: (borrowing Writer) throws -> Result
  ) async throws
    -> Result
  {
    _ = try hostIfAny
    return try await keyspace.transaction(at: site, body: body)
  }

  static func made(by make: (Value.ID) throws -> Value, id: Int) throws -> Value where Value.ID: FixedWidthInteger {
    let record: Value = try make(Value.ID(clamping: id))
    guard record.id == id else {
      throw TernError(.notEncodable, "a new \(Value.self) was given the id \(id), but has \(record.id)")
    }
    return record
  }

  static func check(_ lifetime: Duration?) throws(TernError) {
    if let lifetime, lifetime.wholeMilliseconds <= 0 {
      throw TernError(.other, "a lifetime of \(lifetime) is out of range")
    }
  }
}
