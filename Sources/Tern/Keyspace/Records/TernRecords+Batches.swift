/// Changes of many records in short transactions, so that other calls can run in between: see
/// <doc:Transactions#Large-changes>.
///
/// With a `migration`, the progress is stored under that name with each batch. A later call with the name continues
/// from the stored progress, on any instance, so it needs the same input in the same order. After an error, earlier
/// batches stay.
extension TernRecords {
  /// Adds records in batches, and returns their number: see <doc:Transactions#Large-changes>.
  ///
  /// - Throws: errors of `progress`; `CancellationError`; the errors of an insert. Earlier batches stay committed.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: Sequence>(
    _ records: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Input.Element == Value {
    try await collection.insertInBatches(
      records, expiresIn: lifetime, migration: migration, progress: progress, fileID: fileID, line: line)
  }

  /// Adds the records of an `AsyncSequence` in short transactions, and returns their number. A batch waits until 256
  /// elements have arrived, or the sequence has ended. See <doc:Transactions#Large-changes>.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: AsyncSequence>(
    _ records: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Input.Element == Value {
    try await collection.insertInBatches(
      records, expiresIn: lifetime, migration: migration, progress: progress, fileID: fileID, line: line)
  }

  /// Adds a record with a new id for each row, in short transactions, and returns the number of records.
  ///
  /// - Parameter make: may be called several times for a row, so it must have no side effects.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: Sequence>(
    _ rows: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line,
    _ make: (Value.ID, Input.Element) throws -> Value
  ) async throws -> Int where Value.ID: FixedWidthInteger {
    try await collection.insertInBatches(
      rows, expiresIn: lifetime, migration: migration, progress: progress, fileID: fileID, line: line, make)
  }

  /// Adds a record with a new id for each row of an `AsyncSequence`, in short transactions, and returns the number of
  /// records. A batch waits until 256 elements have arrived, or the sequence has ended. See
  /// <doc:Transactions#Large-changes>.
  ///
  /// - Parameter make: may be called several times for a row, so it must have no side effects.
  @discardableResult
  public nonisolated(nonsending) func insertInBatches<Input: AsyncSequence>(
    _ rows: Input, expiresIn lifetime: Duration? = nil, migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line,
    _ make: (Value.ID, Input.Element) throws -> Value
  ) async throws -> Int where Value.ID: FixedWidthInteger {
    try await collection.insertInBatches(
      rows, expiresIn: lifetime, migration: migration, progress: progress, fileID: fileID, line: line, make)
  }

  /// Adds a record for each line of JSON, in batches, and returns the number of lines: see <doc:ImportAndExport>.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` with the number of a line that does not fit; the errors of an insert.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines<Lines: AsyncSequence>(
    _ lines: Lines, options: ImportOptions = ImportOptions(), migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Lines.Element: StringProtocol {
    try await collection.importJSONLines(
      lines, options: options, migration: migration, progress: progress, fileID: fileID, line: line)
  }

  /// Adds a record for each line of JSON in the file at `path`, in short transactions, and returns the number of lines
  /// that are not empty. The file is read in small pieces on the caller's thread. See <doc:ImportAndExport>.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines(
    fromFile path: String, options: ImportOptions = ImportOptions(), migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await collection.importJSONLines(
      fromFile: path, options: options, migration: migration, progress: progress, fileID: fileID, line: line)
  }
}
