internal import TernEngine
internal import TernIndex

extension TernKeyspace {
  /// The records of a type. See <doc:Collections>.
  ///
  /// The first call declares the type's indexes on this instance, so make it on every instance when the program starts.
  /// The node builds the indexes in short steps.
  ///
  /// The node also builds the indexes after a full sync or `SWAPDB`. During a build, awaited queries wait, and writes
  /// go on. A build logs its progress after two seconds.
  public func records<Value: Record>(_ type: Value.Type) -> TernRecords<Value> {
    TernRecords(collection: RecordCollection(backend, refusal: refusal), consistency: consistency)
  }
}

/// The records of one ``Record`` type in a ``TernKeyspace``, with its guarantees and options.
///
/// ``TernSelecting`` has the queries, and the calls that read many records.
public struct TernRecords<Value: Record>: TernSelecting {
  @usableFromInline package let collection: RecordCollection<Value>
  /// How fresh reads are: ``TernKeyspace/consistency``.
  public let consistency: ReadConsistency

  /// A copy whose reads may return older data: see ``TernKeyspace/with(consistency:)``.
  public func with(consistency: ReadConsistency) -> TernRecords {
    TernRecords(collection: collection, consistency: consistency)
  }

  /// A selection of all records of the type.
  @inlinable
  public var selection: TernSelection<Value> { self.where(.all) }

  /// The records that meet a condition.
  @inlinable
  public func `where`(_ condition: RecordCondition<Value>) -> TernSelection<Value> {
    TernSelection(base: collection.where(condition), consistency: consistency)
  }

  // MARK: reads by id

  /// The record with this id, or nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit.
  @inlinable @inline(__always)
  public func get(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Value? {
    try await collection.get(id, consistency, fileID: fileID, line: line)
  }

  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist. All are
  /// read at one moment, except on a Redis Cluster, where each record is read at its own moment.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if a key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit.
  public func get(_ ids: [Value.ID], fileID: StaticString = #fileID, line: UInt = #line) async throws -> [Value?] {
    try await collection.get(ids, consistency, fileID: fileID, line: line)
  }

  /// The key that holds a record, such as `ticket:7`. On a Redis Cluster it also has a hash tag.
  public func key(of id: Value.ID) async throws -> Bytes {
    // Some ids have several spellings, and the stored one decides.
    _ = try await collection.withStore { try await $0.records([], consistency) }
    return try collection.key(of: id)
  }

  /// One error for each record that cannot be read, repeats a unique value, refers to a missing record, or has a stale
  /// index entry; a thousand at most. Each names its key. It takes time in proportion to the records.
  ///
  /// A stored record also counts as unreadable if it has NaN in an index, or exceeds the limits of its index entries
  /// (<doc:Limits>). The list also has records with equal ids, and each key of the collection that holds no JSON object
  /// at all. Queries leave such a key out.
  public func problems() async throws -> [TernError] {
    let schema: RecordSchema<Value> = collection.schema
    collection.obstacles?.note("problems()", of: schema.layout.name, advice: "remove the call")
    return try await collection.diagnose(consistency) { db in
      try db.search(schema) { try schema.problems(in: $0).map(\.error) }
    }
  }

  // MARK: writes by id

  /// Adds a record. If its id is an integer, the ids that Tern assigns later are higher. That does not hold for an id
  /// in the upper half of its type's positive range, or on a Redis Cluster.
  ///
  /// - Parameter lifetime: the time after which the record is removed, or nil to keep the record.
  /// - Throws: ``TernError/Code/duplicate`` if its id is taken, or its values in a unique index are.
  ///   ``TernError/Code/notEncodable`` if it exceeds a limit (<doc:Limits>), or has NaN. ``TernError/Code/reference``
  ///   if it refers to a missing record. Nothing was applied in these cases. Also the errors of a transaction.
  @inlinable @inline(__always)
  public func insert(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await collection.insert(record, expiresIn: lifetime, fileID: fileID, line: line)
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
  ///   others write runs twice.
  /// - Throws: errors of `make`, and those of an insert.
  @discardableResult @inlinable @inline(__always)
  public nonisolated(nonsending) func insert(
    expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line,
    _ make: (Value.ID) throws -> Value
  ) async throws -> Value where Value.ID: FixedWidthInteger {
    try await collection.insert(expiresIn: lifetime, fileID: fileID, line: line, make)
  }

  /// Adds a record unless its id is taken, and returns whether it was added. An existing record is not changed.
  ///
  /// - Throws: the errors of an insert, except that a taken id is not an error.
  @discardableResult
  public func insertIfAbsent(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await collection.insertIfAbsent(record, expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Adds a record, or replaces whatever its key holds, including its lifetime and fields that this type does not know.
  /// To keep the lifetime and those fields, use ``update(_:fileID:line:_:)``.
  ///
  /// - Throws: the errors of an insert, except that a taken id is not an error.
  @inlinable @inline(__always)
  public func upsert(
    _ record: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await collection.upsert(record, expiresIn: lifetime, fileID: fileID, line: line)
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
  @discardableResult @inlinable @inline(__always)
  public nonisolated(nonsending) func update(
    _ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  ) async throws -> Value? {
    try await collection.update(id, fileID: fileID, line: line, change)
  }

  /// Removes the record with this id, or whatever else its key holds. Returns whether the key existed.
  ///
  /// - Throws: ``TernError/Code/reference`` if another record refers to the record with the rule `restrict`; the errors
  ///   of a transaction.
  @discardableResult
  public func delete(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bool {
    try await collection.delete(id, fileID: fileID, line: line)
  }

  /// Lets the record with this id expire after `lifetime`, or never if `lifetime` is nil. Returns whether the record
  /// was changed.
  @discardableResult
  public func expire(
    _ id: Value.ID, in lifetime: Duration?, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await collection.expire(id, in: lifetime, fileID: fileID, line: line)
  }
}
