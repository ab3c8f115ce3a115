internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Writes, from any instance. Each is applied once, also if the leader fails meanwhile.
extension RecordCollection {
  /// Adds a record. If its id is an integer, the ids that Tern assigns later are higher.
  ///
  /// - Parameter lifetime: the time after which the record is removed, or nil to keep the record.
  /// - Throws: ``TernError/Code/duplicate`` if its id is taken, or its values in a unique index are.
  ///   ``TernError/Code/notEncodable`` if it exceeds a limit (<doc:Limits>), or has NaN. ``TernError/Code/reference``
  ///   if it refers to a record that does not exist. ``TernError/Code/newerVersion`` or
  ///   ``TernError/Code/notConvertible`` if the type has a unique index, and the leader cannot read all records.
  ///   Nothing was applied in these cases. Also the errors of `transaction`.
  @_disfavoredOverload
  public func insert(_ record: Value, expiresIn lifetime: Duration? = nil) async throws {
    try await insert(record, expiresIn: lifetime, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func insert<Called>(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    called: Called.Type = Void.self
  ) async throws {
    guard try await withStore(meter: meter(.insert, fileID, line), { try await $0.put(record, isNew: true, lifetime) })
    else {
      throw TernError.exists(try key(of: record.id))
    }
  }

  /// Adds a record unless its id is taken, and returns whether it was added. An existing record keeps its fields and
  /// its lifetime.
  ///
  /// - Throws: the errors of ``insert(_:expiresIn:)``, except that a taken id is not an error.
  @discardableResult @_disfavoredOverload
  public func insertIfAbsent(_ record: Value, expiresIn lifetime: Duration? = nil) async throws -> Bool {
    try await insertIfAbsent(record, expiresIn: lifetime, fileID: #fileID)
  }

  @discardableResult @_documentation(visibility: internal)
  public func insertIfAbsent<Called>(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    called: Called.Type = Void.self
  ) async throws -> Bool {
    try await withStore(meter: meter(.insert, fileID, line)) { try await $0.put(record, isNew: true, lifetime) }
  }

  /// Adds a record with a new id, and returns it. Ids count up from 1, and may have gaps. An insert that begins after
  /// another has returned gets a higher id. With a partition key, that holds within each partition.
  ///
  /// - Parameter make: gets the id. It is called again if that id turns out to be taken, so use only the id of the
  ///   returned record elsewhere. With a partition key it is always called several times, within a transaction.
  /// - Throws: errors of `make`; the errors of ``insert(_:expiresIn:)``.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func insert(
    expiresIn lifetime: Duration? = nil, _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    try await insert(expiresIn: lifetime, fileID: #fileID, make)
  }

  @discardableResult @_documentation(visibility: internal)
  public nonisolated(nonsending) func insert<Called>(
    expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    called: Called.Type = Void.self,
    _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    guard schema.clusterLayout.partitionField == nil else {
      return try await transaction(at: CallSite(fileID, line)) { try $0.insert(Value.self, expiresIn: lifetime, make) }
    }
    return try await withStore(meter: meter(.insert, fileID, line)) { store in
      try await store.insert(lifetime) { try Self.made(by: make, id: $0) }
    }
  }

  static func made(by make: (Value.ID) throws -> Value, id: Int) throws -> Value where Value.ID: FixedWidthInteger {
    let record: Value = try make(Value.ID(clamping: id))
    guard record.id == id else {
      throw TernError(.notEncodable, "a new \(Value.self) was given the id \(id), but has \(record.id)")
    }
    return record
  }

  /// Adds a record, or replaces whatever its key holds, including the lifetime and any fields that this type does not
  /// know. To keep the lifetime and those fields, use ``update(_:_:)``.
  ///
  /// - Throws: the errors of ``insert(_:expiresIn:)``, except that a taken id is not an error.
  @_disfavoredOverload
  public func upsert(_ record: Value, expiresIn lifetime: Duration? = nil) async throws {
    try await upsert(record, expiresIn: lifetime, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func upsert<Called>(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    called: Called.Type = Void.self
  ) async throws {
    _ = try await withStore(meter: meter(.upsert, fileID, line)) { try await $0.put(record, isNew: false, lifetime) }
  }

  /// Changes the record with this id and returns it, or returns nil if there is none. The record keeps its lifetime,
  /// and the fields that this type does not know.
  ///
  /// No concurrent write is lost: if the record has changed since it was read, `change` runs again.
  ///
  /// - Parameter change: may be called several times, so it must have no side effects.
  /// - Throws: errors of `change`; ``TernError/Code/notConvertible`` if the key holds something other than such a
  ///   record; the errors of ``upsert(_:expiresIn:)``.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws
    -> Value?
  {
    try await update(id, fileID: #fileID, change)
  }

  @discardableResult @_documentation(visibility: internal)
  public nonisolated(nonsending) func update<Called>(
    _ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line, called: Called.Type = Void.self,
    _ change: (inout Value) throws -> Void
  ) async throws -> Value? {
    try await withStore(meter: meter(.update, fileID, line)) { try await $0.update(id, change) }
  }

  /// Removes the record with this id, or whatever else its key holds. Returns whether the key existed.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to the record with the rule `restrict`; the errors
  ///   of `Leader.run`.
  @discardableResult
  public func delete(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bool {
    guard !schema.isReferredTo else {
      return try await transaction(at: CallSite(fileID, line)) { try $0.delete(Value.self, id: id) }
    }
    return try await withStore(meter: meter(.delete, fileID, line)) { try await $0.delete(id) }
  }

  /// Removes the record with this id, and returns whether its key existed. This overload of ``delete(_:fileID:line:)``
  /// can be used as a function value.
  @discardableResult @_disfavoredOverload
  public func delete(_ id: Value.ID) async throws -> Bool { try await delete(id, fileID: #fileID) }

  /// Lets the record with this id expire after `lifetime`, or never if `lifetime` is nil. Returns whether the record
  /// was changed.
  ///
  /// - Throws: the errors of `Leader.run`.
  @discardableResult @_disfavoredOverload
  public func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool {
    try await expire(id, in: lifetime, fileID: #fileID)
  }

  @discardableResult @_documentation(visibility: internal)
  public func expire<Called>(
    _ id: Value.ID, in lifetime: Duration?, fileID: StaticString = #fileID, line: UInt = #line,
    called: Called.Type = Void.self
  ) async throws -> Bool {
    try await withStore(meter: meter(.expire, fileID, line)) { try await $0.expire(id, in: lifetime) }
  }

  private nonisolated(nonsending) func transaction<Result>(
    at site: CallSite, _ body: (borrowing Writer) throws -> Result
  ) async throws
    -> Result
  {
    _ = try hostIfAny
    return try await backend.transaction(at: site, body: body)
  }

  static func check(_ lifetime: Duration?) throws(TernError) {
    if let lifetime, lifetime.wholeMilliseconds <= 0 {
      throw TernError(.other, "a lifetime of \(lifetime) is out of range")
    }
  }
}
