/// Changes of many records in short transactions, so that other calls can run in between: see
/// <doc:LargeChanges>.
///
/// With a `migration`, the progress is stored under that name with each batch. A later call with the name continues
/// from the stored progress, on any instance, so it needs the same input in the same order. After an error, earlier
/// batches stay.
extension TernRecords {
  /// Adds records in batches, and returns their number: see <doc:LargeChanges>.
  ///
  /// A batch is one transaction. It ends after 256 records or 4 ms, and has at least one record. The call pauses
  /// between batches only while others are writing.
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
  /// elements have arrived, or the sequence has ended. See <doc:LargeChanges>.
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
  /// A migration cannot check that rows without ids come in the same order when it continues, so do not pass a `Set` or
  /// a `Dictionary`.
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
  /// <doc:LargeChanges>.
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
  /// The call reads names and values as `tern-server --import` does, and ``ImportOptions`` has the same options. Unlike
  /// that command, it refuses a record that refers to a later line.
  ///
  /// With a `migration` name, a repeated call skips the lines that were already imported, and throws if they have
  /// changed. Give each file its own name, because a finished migration inserts nothing.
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
  ///
  /// The call reads names and values as `tern-server --import` does, and ``ImportOptions`` has the same options. Unlike
  /// that command, it refuses a record that refers to a later line.
  ///
  /// With a `migration` name, a repeated call skips the lines that were already imported, and throws if they have
  /// changed. Give each file its own name, because a finished migration inserts nothing.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines(
    fromFile path: String, options: ImportOptions = ImportOptions(), migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await collection.importJSONLines(
      fromFile: path, options: options, migration: migration, progress: progress, fileID: fileID, line: line)
  }
}
