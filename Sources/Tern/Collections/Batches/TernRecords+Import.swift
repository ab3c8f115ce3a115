extension TernRecords {
  /// Adds records in short transactions, so that other calls can run in between. It holds at most 256 records at a
  /// time. See <doc:LargeChanges>.
  ///
  /// A batch is one transaction. It ends after 256 records or 4 ms, and has at least one record. The call pauses
  /// between batches only while others are writing.
  ///
  /// - Parameter migration: a name under which the progress is stored with each batch. A call with that name, on any
  ///   instance, skips the records that were inserted, so it needs the same input in the same order. It inserts nothing
  ///   after the migration has finished.
  /// - Returns: the number of inserted records. For a migration, this is the total of all its calls.
  /// - Throws: errors of `progress`; `CancellationError`; the errors of an insert;
  ///   ``TernError/Code/configuration`` if the name belongs to another operation, or the skipped records have other
  ///   ids; ``TernError/Code/severalSlots`` on a Redis Cluster. Earlier batches stay committed, and
  ///   ``TernError/isOutcomeUnknown`` is set if there were any.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: Sequence>(
    _ records: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in },
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Input.Element == Value {
    let source = InputSource(SynchronousInput(base: records.makeIterator()), total: (records as? any Collection)?.count)
    {
      try schema.key($0.id).id
    }
    return try await insert(source, migration, progress, at: CallSite(fileID, line)) {
      try $1.insert($0, expiresIn: lifetime)
    }
  }

  /// Adds the records of an `AsyncSequence` in short transactions, and returns their number. A batch waits until 256
  /// elements have arrived, or the sequence has ended. See <doc:LargeChanges>.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: AsyncSequence>(
    _ records: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in },
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Input.Element == Value {
    let source = InputSource(records.makeAsyncIterator(), total: nil) { try schema.key($0.id).id }
    return try await insert(source, migration, progress, at: CallSite(fileID, line)) {
      try $1.insert($0, expiresIn: lifetime)
    }
  }

  /// Adds a record with a new id for each row, in short transactions, and returns the number of records. Rows have no
  /// ids to compare, so a migration that continues cannot notice that their order has changed. Do not pass a `Set` or
  /// a `Dictionary`. See <doc:LargeChanges>.
  ///
  /// - Parameter make: runs under the node's lock, and may be called several times for a row, so it must have no side
  ///   effects.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: Sequence>(
    _ rows: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in },
    fileID: StaticString = #fileID, line: UInt = #line, _ make: (Value.ID, Input.Element) throws -> Value
  ) async throws -> Int where Value.ID: FixedWidthInteger {
    let source = InputSource(SynchronousInput(base: rows.makeIterator()), total: (rows as? any Collection)?.count) {
      _ in []
    }
    return try await insert(source, migration, progress, at: CallSite(fileID, line)) { row, db in
      try db.insert(Value.self, expiresIn: lifetime) { try make($0, row) }
    }
  }

  /// Adds a record with a new id for each row of an `AsyncSequence`, in short transactions, and returns the number of
  /// records. A batch waits until 256 elements have arrived, or the sequence has ended. See
  /// <doc:LargeChanges>.
  ///
  /// - Parameter make: may be called several times for a row, so it must have no side effects.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: AsyncSequence>(
    _ rows: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in },
    fileID: StaticString = #fileID, line: UInt = #line, _ make: (Value.ID, Input.Element) throws -> Value
  ) async throws -> Int where Value.ID: FixedWidthInteger {
    let source = InputSource(rows.makeAsyncIterator(), total: nil) { _ in [] }
    return try await insert(source, migration, progress, at: CallSite(fileID, line)) { row, db in
      try db.insert(Value.self, expiresIn: lifetime) { try make($0, row) }
    }
  }

  private nonisolated(nonsending) func insert<Input>(
    _ source: InputSource<Input>, _ migration: String?, _ progress: RecordProgress.Handler, at site: CallSite,
    _ insert: (Input.Element, borrowing Writer) throws -> Void
  ) async throws -> Int {
    var run = try BatchRun("insert", self, migration: migration, at: site)
    return try await run.finish(source, progress) { element, db in
      try insert(element, db)
      return true
    }
  }
}
