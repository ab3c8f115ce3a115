// The path of a large change, such as `tickets.updateInBatches(migration:)`. These steps repeat until no matching
// records are left.
//
// 1. `MatchSource` reads the ids of the next matching records.
// 2. `BatchRun` changes a batch of these records in one transaction. For a named migration, the same transaction checks
//    that the stored progress (`BatchMark`) is unchanged, and advances it.
// 3. `BatchPace` decides after how much time a batch must end, and how long to pause before the next batch.

extension TernSelecting {
  /// Changes the matching records in short transactions, and returns their number: see
  /// <doc:LargeChanges>. A record that matches from the start until the call reaches it is changed
  /// exactly once.
  ///
  /// The call visits the records by id, whatever the query's order, and checks the condition again for each record. So
  /// no record is changed twice, even if you change a field that the query uses. A record that is inserted or begins to
  /// match meanwhile may be left out.
  ///
  /// A batch ends after 256 records or 4 ms, and has at least one record. The call pauses between batches only while
  /// others are writing.
  ///
  /// - Parameters:
  ///   - migration: a name under which the progress is stored with each batch. A call with that name, on any instance,
  ///     continues from the stored progress, and changes nothing after the migration has finished.
  ///   - change: runs under the node's lock, and may be called several times for a record, so it must have no side
  ///     effects.
  /// - Returns: the number of changed records. For a migration, this is the total of all its calls.
  /// - Throws: errors of `change` and `progress`; `CancellationError`; the errors of a query and of a transaction;
  ///   ``TernError/Code/configuration`` if the name belongs to another operation; ``TernError/Code/severalSlots`` on a
  ///   Redis Cluster. Earlier batches stay committed, and ``TernError/isOutcomeUnknown`` is set if there were any.
  @discardableResult
  public nonisolated(nonsending) func updateInBatches(
    migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line,
    _ change: (inout Value) throws -> Void
  ) async throws -> Int {
    let selection: TernSelection<Value> = selection
    var run = try BatchRun("update", selection.collection, migration: migration, at: CallSite(fileID, line))
    return try await run.finish(try MatchSource(selection), progress) { id, db in
      guard try selection.query.matches(id, in: db) else { return false }
      return try db.update(Value.self, id: id, change) != nil
    }
  }

  /// Removes the matching records in short transactions. The rules, the result and the errors are those of
  /// ``updateInBatches(migration:progress:fileID:line:_:)``.
  ///
  /// A record that is inserted or begins to match meanwhile may be left out. A record's cascading deletions belong to
  /// its batch, however many they are. So if thousands of records refer to one record, delete them first.
  @discardableResult
  public nonisolated(nonsending) func deleteInBatches(
    migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    let selection: TernSelection<Value> = selection
    var run = try BatchRun("delete", selection.collection, migration: migration, at: CallSite(fileID, line))
    return try await run.finish(try MatchSource(selection), progress) { id, db in
      guard try selection.query.matches(id, in: db) else { return false }
      return try db.delete(Value.self, id: id)
    }
  }
}

extension RecordQuery {
  /// Whether a record that was found earlier still meets the condition.
  fileprivate func matches(_ id: Value.ID, in db: borrowing Writer) throws -> Bool {
    let record: Value?
    do {
      record = try db.get(Value.self, id: id)
    } catch let error as TernError
      where skipsUnreadable && (error.code == .notConvertible || error.code == .newerVersion)
    {
      return false
    }
    guard let record else { return false }
    return try condition.node.resolved(in: db.reader) { field, _ in field.encodedValues(in: record) }.holds(for: record)
  }
}
