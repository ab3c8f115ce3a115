internal import TernDrivers
internal import TernEngine

extension RecordCollection {
  /// Adds a record for each line of JSON, in short transactions. It reads exports, and PostgreSQL's names, dates and bytes, and skips empty
  /// lines. A line without its integer id or UUID gets a new one. See <doc:ImportAndExport>.
  ///
  /// - Parameter migration: a name under which the progress is stored with each batch. A call with that name continues after the lines that
  ///   were imported, and does nothing after the migration has finished.
  /// - Returns: the number of lines that are not empty; for a migration, that of all its calls.
  /// - Throws: ``TernError/Code/notConvertible`` for a line that does not fit the type; as `insertInBatches`. The message names the line.
  ///   Earlier batches stay.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines<Lines: AsyncSequence>(
    _ lines: Lines, migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int where Lines.Element: StringProtocol {
    try await insert(NumberedLines(lines.makeAsyncIterator()) { Array($0.utf8) }, migration, progress, at: CallSite(fileID, line))
  }

  /// Imports a file of JSON lines, which it reads in small pieces on the caller's thread.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines(
    fromFile path: String, migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await insert(NumberedLines(FileInput(file: LineFile(path))) { $0 }, migration, progress, at: CallSite(fileID, line))
  }

  private nonisolated(nonsending) func insert<Base>(
    _ lines: NumberedLines<Base>, _ migration: String?, _ progress: RecordProgress.Handler, at site: CallSite
  ) async throws -> Int {
    var converter = RowConverter(schema)
    var run = try BatchRun("import", self, migration: migration, at: site)
    return try await run.finish(InputSource(lines, total: nil) { $0.text }, progress) { line, db in
      var batch = ImportBatch()
      do { _ = try schema.store(line.text.withUnsafeBytes { try converter.convert($0) }, &batch, in: db) } catch {
        throw TernError(inLine: line.number, error)
      }
      batch.raiseCounter(in: db)
      // A migration skips as many lines as it has counted, so an expired record counts, too.
      return true
    }
  }
}

extension RecordSelecting {
  /// Writes the matching records of one moment as lines of JSON, with their lifetimes and the fields that this type does not know. It reads
  /// a snapshot, as ``RecordStream`` does. See <doc:ImportAndExport>.
  ///
  /// - Parameter write: gets some whole lines at a time, in UTF-8.
  /// - Returns: the number of records.
  /// - Throws: errors of `write`, and those of a ``RecordStream``.
  @discardableResult
  public nonisolated(nonsending) func exportJSONLines(
    _ consistency: ReadConsistency = .leader, to write: nonisolated(nonsending) ([UInt8]) async throws -> Void
  ) async throws -> Int {
    var pager: SnapshotPager<Value> = try await stream(consistency).pager()
    var count: Int = 0
    while case let lines = try pager.nextLines(), !lines.isEmpty {
      try await write(lines.flatMap { $0 + "\n".utf8 })
      count += lines.count
      await Task.yield()
      try Task.checkCancellation()
    }
    return count
  }
}

/// The lines that are not empty.
private struct NumberedLines<Base: AsyncIteratorProtocol>: AsyncIteratorProtocol {
  private var base: Base
  private let bytes: (Base.Element) -> [UInt8]
  private var number: Int = 0

  init(_ base: Base, bytes: @escaping (Base.Element) -> [UInt8]) {
    self.base = base
    self.bytes = bytes
  }

  mutating func next(isolation actor: isolated (any Actor)?) async throws -> (number: Int, text: [UInt8])? {
    while let element: Base.Element = try await base.next(isolation: actor) {
      number += 1
      let text: ArraySlice<UInt8> = RowText.trimmed(bytes(element).trimmingPrefix("\u{FEFF}".utf8))
      if !text.isEmpty { return (number, Array(text)) }
    }
    return nil
  }
}

private struct FileInput: AsyncIteratorProtocol {
  let file: LineFile

  func next(isolation actor: isolated (any Actor)?) async throws -> [UInt8]? {
    do { return try file.nextLine() } catch { throw TernError(.other, "\(file.path): \(error)") }
  }
}
