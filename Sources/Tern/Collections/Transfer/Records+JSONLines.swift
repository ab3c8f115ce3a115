internal import TernDrivers
internal import TernEngine
internal import TernIndex

extension TernRecords {
  /// Adds a record for each line of JSON, in short transactions. It reads exports, and PostgreSQL's names, dates and
  /// bytes, and skips empty lines. A line without its integer id or UUID gets a new one. See <doc:ImportAndExport>.
  ///
  /// The call reads names and values as `tern-server --import` does, and ``ImportOptions`` has the same options. Unlike
  /// that command, it refuses a record that refers to a later line.
  ///
  /// - Parameters:
  ///   - options: how names and ambiguous values are read, and what happens to records that exist.
  ///   - migration: a name under which the progress is stored with each batch. A call with that name continues after
  ///     the lines that were imported, and throws if they have changed. Give each file its own name, because a
  ///     finished migration inserts nothing.
  /// - Returns: the number of lines that are not empty. For a migration, this is the total of all its calls.
  /// - Throws: ``TernError/Code/notConvertible`` for a line that does not fit the type; the errors of
  ///   `insertInBatches`. The message names the line. Earlier batches stay committed.
  @discardableResult
  public nonisolated(nonsending) func importJSONLines<Lines: AsyncSequence>(
    _ lines: Lines, options: ImportOptions = ImportOptions(), migration: String? = nil,
    progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int where Lines.Element: StringProtocol {
    let numbered = NumberedLines(lines.makeAsyncIterator()) { Array($0.utf8) }
    return try await insert(
      numbered, options: options, migration: migration, progress: progress, at: CallSite(fileID, line))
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
    let numbered = NumberedLines(FileInput(file: LineFile(path))) { $0 }
    return try await insert(
      numbered, options: options, migration: migration, progress: progress, at: CallSite(fileID, line))
  }

  private nonisolated(nonsending) func insert<Base>(
    _ lines: NumberedLines<Base>, options: ImportOptions, migration: String?, progress: RecordProgress.Handler,
    at site: CallSite
  ) async throws -> Int {
    var converter = RowConverter(schema, advice: .swift)
    var rules = ImportBatch()
    do { try apply(options, to: &converter, and: &rules) } catch { throw TernError(.configuration, "\(error)") }
    var notations = JSONNotations(
      of: schema.columns.map { DeclaredField(name: $0.name, typeName: $0.typeName) }, renames: converter.renames,
      namesDecimalMark: options.decimalMark != nil, namesDateForm: options.dates != nil,
      decimalRemedy: ImportAdvice.swift.decimalMark)
    // The first line for each hash of a key. A transaction that runs again meets its lines a second time.
    var firstLines: [UInt64: Int] = [:]
    var run = try BatchRun("import", self, migration: migration, at: site)
    // The batches before an error stay, so their warnings count, too.
    defer { report(rules.warnings.messages, to: options.onWarning) }
    return try await run.finish(InputSource(lines, total: nil) { $0.text }, progress) { line, db in
      var batch: ImportBatch = rules
      do { try notations.examine(line.text, line: line.number) } catch { throw TernError(.notConvertible, "\(error)") }
      do {
        let row: RowConverter.Row = try line.text.withUnsafeBytes { try converter.convert($0, lineNumber: line.number) }
        let outcome: ImportedRow = try schema.store(row, &batch, in: db)
        if rules.existing != .refuse, let hash: UInt64 = outcome.key?.array.withUnsafeBytes({ XXH3.hash($0) }) {
          if firstLines[hash, default: line.number] == line.number {
            firstLines[hash] = line.number
          } else {
            let result: String = rules.existing == .skip ? "was skipped" : "has overwritten it"
            batch.warnings.add("an earlier row has the same record, and this one \(result)", line: line.number)
          }
        }
      } catch {
        throw TernError(inLine: line.number, error)
      }
      batch.raiseCounter(in: db)
      rules.warnings = batch.warnings
      rules.firstNewID = batch.firstNewID
      // A migration skips as many lines as it has counted, so an expired record counts, too.
      return true
    }
  }

  private func apply(
    _ options: ImportOptions, to converter: inout RowConverter, and rules: inout ImportBatch
  ) throws(Malformed) {
    rules.advice = .swift
    rules.existing = options.existing.rule
    if let name: String = options.matchedField { rules.match = try schema.match(forField: name) }
    converter.listsFields = rules.existing != .refuse || rules.match != nil
    converter.renames = options.ignoredColumns.map { ($0, "") } + options.renamedColumns.map { ($0.key, $0.value) }
    converter.currencies = options.currencies
    converter.roundedColumns = options.roundedColumns
    converter.cells.numbers.mark = options.decimalMark?.character
    converter.cells.dates.form = options.dates?.form
    if let zone: String = options.timeZone { try converter.cells.dates.setZone(zone) }
    guard let year: Int = options.yearsFrom else { return }
    guard DateSpelling.firstYears.contains(year) else { throw Malformed("yearsFrom needs a year such as 1930") }
    converter.cells.dates.firstYear = Int64(year)
  }

  private func report(_ warnings: [String], to handler: (@Sendable (String) -> Void)?) {
    guard let handler else {
      keyspace.types?.warn(warnings.map { "import into '\(schema.layout.name)', \($0)" })
      return
    }
    for warning in warnings { handler(warning) }
  }
}

extension TernSelecting {
  /// Writes the matching records of one moment as lines of JSON, with their lifetimes and the fields that this type
  /// does not know. See <doc:ImportAndExport>.
  ///
  /// The export reads a snapshot in small pages. Until it ends, the node keeps the old version of everything that is
  /// overwritten, so do not let a slow client set its pace.
  ///
  /// - Parameter write: is called repeatedly, each time with one or more whole lines in UTF-8.
  /// - Returns: the number of records.
  /// - Throws: errors of `write`, and those of a ``RecordStream``.
  @discardableResult
  public nonisolated(nonsending) func exportJSONLines(
    to write: nonisolated(nonsending) ([UInt8]) async throws -> Void
  ) async throws -> Int {
    var pager: SnapshotPager<Value> = try await stream().pager()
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
