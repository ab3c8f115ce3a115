internal import TernEngine
internal import TernNode

/// Sends a file to RECORDS IMPORT, in batches.
///
/// A position is a number of rows and a hash of them. The server stores it with each batch, and takes only the batch
/// that continues from there. So batches can be sent ahead and sent again, and a later run skips exactly the rows that
/// were committed. The import is named after its first row, which lets it continue from a pipe, on another machine, and
/// after a bad row was corrected.
///
/// A row may refer to a row of a later batch. An import that stopped between the two would leave a broken reference, so
/// a collection that refers to itself gets a first pass, which stores nothing.
package struct CollectionImport {
  private struct Position {
    var rows: Int = 0
    var hash: UInt64 = 0

    var words: [String] { [String(rows), String(hash)] }

    /// - Parameter meaning: see `RowMeaning`
    mutating func advance(over row: [UInt8], meaning: String) {
      rows += 1
      if !meaning.isEmpty { hash ^= Array(meaning.utf8).withUnsafeBytes(XXH3.hash) }
      hash = hash &* 0x9E37_79B9_7F4A_7C15 &+ row.withUnsafeBytes(XXH3.hash)
    }
  }

  private struct Batch {
    /// The line of each row.
    var lines: [Int] = []
    /// The options, and the line and the JSON of each row.
    var arguments: [[UInt8]] = []
  }

  private struct Flight {
    let request: [UInt8]
    let fileOffset: Int
    /// The line of each row.
    let lines: [Int]
    var wait: () -> Result<RESPValue, LeaderLinkFailure>
  }

  /// A batch holds the leader's lock for some milliseconds.
  private static let batchRowsMax: Int = 500
  private static let batchBytesMax: Int = 1 << 18
  private static let flightsMax: Int = 3
  private static let problemsMax: Int = 10

  private let options: TransferOptions
  private let server: any TransferServer
  private let progress: (_ rows: Int, _ bytes: Int) -> Void
  private var command: [String] = []
  private var position: Position = Position()
  private var flights: [Flight] = []
  /// The server's latest reply.
  private var mark: RESPValue = .null
  /// Hashes of the keys that this run has met. Without `--existing`, the server refuses an id that occurs twice.
  private var seenKeys: Set<Int64> = []
  /// The rows that have changed the record of an earlier row.
  private var repeatedRows: Int = 0
  /// nil for a table, which decides its notations itself.
  private var jsonNotations: JSONNotations?
  private var rowMeaning: RowMeaning?
  /// The lowest id that an abandoned run has generated, if `--restart` has begun this run.
  private var abandonedFirstID: Int64?
  private var fileWarnings: ImportWarnings = ImportWarnings()
  private var repetitionWarnings: ImportWarnings = ImportWarnings()
  /// The rows that earlier runs have committed.
  package private(set) var resumedRows: Int = 0
  package private(set) var headerLine: Int = 1
  /// The columns of `--rename` and `--ignore` that no row has had so far. Lines of JSON have no header to check them
  /// against.
  package private(set) var absentColumns: [String] = []

  package init(
    _ options: TransferOptions, to server: any TransferServer, progress: @escaping (_ rows: Int, _ bytes: Int) -> Void
  ) {
    self.options = options
    self.server = server
    self.progress = progress
  }

  package var committedRows: Int { number("rows") }
  /// Those of the committed rows that existed or had expired.
  package var skippedRows: Int { number("skipped") }
  /// Each record counts once, even if several rows have its id.
  package var importedRecords: Int { committedRows - skippedRows - repeatedRows }
  /// Those of the imported records that existed before.
  package var changedRecords: Int { number("changed") - repeatedRows }

  /// Each names the lines of values that an option or a default has changed.
  package var warnings: [String] {
    let abandoned: String? = abandonedFirstID.map {
      "the unfinished import had added records with new ids from \($0) on, and --restart does not remove them"
    }
    let stored: [String] = (mark["warnings"]?.elements ?? []).compactMap(\.text)
    return [abandoned].compactMap { $0 } + fileWarnings.messages + repetitionWarnings.messages + stored
  }

  /// - Parameter reopen: gives another reader of the same file; nil for a pipe
  package mutating func run(_ source: @escaping ChunkSource, reopen: (() -> ChunkSource)? = nil) throws {
    let fields: [DeclaredField] = try server.fields(of: options.collection)
    let pipe: RecordedPipe? = reopen == nil ? RecordedPipe(source) : nil
    let file: any ImportRows = try ImportFile.rows(
      of: pipe?.reader() ?? source, reopen: reopen, options: options, fields: fields)
    let table: CSVTable? = (file as? TableRows)?.table
    headerLine = table?.headerLine ?? 1
    try checkRenames(against: table)
    rowMeaning = RowMeaning(options: options, fields: fields)
    if table == nil {
      jsonNotations = JSONNotations(
        of: fields, renames: options.renames, namesDecimalMark: options.namesDecimalMark,
        namesDateForm: options.namesDateForm, decimalRemedy: "add --decimal comma --restart --existing replace")
    }
    var row: [UInt8]? = try file.next()
    guard let name: UInt64 = row?.withUnsafeBytes(XXH3.hash) else { return }
    command = ["RECORDS", "IMPORT", options.collection, String(name, radix: 16)]
    try readMark()
    let needsFirstPass: Bool = number("refers-to-itself") > 0 && !options.rules.contains("DEFER")
    if !needsFirstPass { pipe?.stopRecording() }
    // A copy has its own position, so the first pass forms the same batches without moving this import.
    var trial: CollectionImport = self
    try skipStoredRows(of: file, at: &row)
    if needsFirstPass, let again: ChunkSource = pipe?.reader() ?? reopen?() {
      try trial.check(try ImportFile.rows(of: again, reopen: reopen, options: options, fields: fields))
      pipe?.stopRecording()
    }
    while row != nil {
      do { flights.append(try sendBatch(of: file, from: &row)) } catch {
        // An earlier line may be bad, too.
        try land(keeping: 0)
        throw error
      }
      try land(keeping: row == nil ? 0 : Self.flightsMax - 1)
    }
    guard isAtMark else { throw Malformed("another import with the same first row has run at the same time") }
    fileWarnings = file.warnings
    if number("deferred") > 0, !options.rules.contains("DEFER") { try checkReferences() }
    _ = try ask("RESET")
  }

  private var isAtMark: Bool { position.rows == committedRows && mark["hash"]?.text == String(position.hash) }
  private func number(_ name: String) -> Int { Int(mark[name]?.integerValue ?? 0) }

  private func ask(_ words: String...) throws(Malformed) -> RESPValue {
    try server.reply(to: RESPCommand.encode(words: command + words))
  }

  /// With a misspelt `--ignore`, a column that must stay out would be imported.
  private mutating func checkRenames(against table: CSVTable?) throws(Malformed) {
    let named: [String] = options.renames.map(\.column)
    guard let table else {
      absentColumns = named
      return
    }
    guard let absent: String = named.first(where: { !table.columns.contains($0) }) else { return }
    throw Malformed(
      "the header in line \(table.headerLine) has no column '\(absent)', only \(table.columns.joined(separator: ", "))")
  }

  private mutating func pass(_ row: [UInt8], of file: any ImportRows) {
    let meaning: String? = rowMeaning?.text(for: row) { (file as? TableRows)?.notation(ofColumn: $0) }
    position.advance(over: row, meaning: meaning ?? "")
    guard !absentColumns.isEmpty else { return }
    let present: [String] = RowText.members(of: row).map(\.name)
    absentColumns.removeAll(where: present.contains)
  }

  private mutating func readMark() throws(Malformed) {
    mark = try ask("STATUS")
    if options.restarts {
      abandonedFirstID = mark["first-id"]?.integerValue ?? mark["other-first-id"]?.integerValue
      mark = try ask("RESET")
    } else if committedRows == 0, let id: Int64 = mark["other-first-id"]?.integerValue {
      throw Malformed(
        "an unfinished import with another first row has added records with new ids from \(id) on. If this file "
          + "corrects that one, delete those records. Then add --restart")
    }
    resumedRows = committedRows
  }

  private mutating func skipStoredRows(of file: any ImportRows, at row: inout [UInt8]?) throws {
    while position.rows < resumedRows, let done: [UInt8] = row {
      try jsonNotations?.examine(done, line: file.line)
      pass(done, of: file)
      row = try file.next()
    }
    guard !isAtMark || number("gone") > 0 else { return }
    let cause: String =
      isAtMark
      ? "its last record has been deleted since"
      : "this file does not begin with the same rows, or they are now read differently"
    mark = .null
    throw Malformed(
      "an unfinished import has stored \(resumedRows) rows, but \(cause): add --restart, and perhaps --existing replace"
    )
  }

  private mutating func takeBatch(of file: any ImportRows, from row: inout [UInt8]?) throws -> Batch {
    var batch = Batch()
    var rows: [[UInt8]] = []
    var bytes: Int = 0
    while let next: [UInt8] = row, batch.lines.count < Self.batchRowsMax, bytes < Self.batchBytesMax {
      try jsonNotations?.examine(next, line: file.line)
      batch.lines.append(file.line)
      rows.append(Array(String(file.line).utf8))
      rows.append(try sendable(next, line: file.line))
      bytes += next.count
      pass(next, of: file)
      row = try file.next()
    }
    let rules: [String] = options.rules + options.columnRules + file.rules + ["ROWS"]
    batch.arguments = rules.map { Array($0.utf8) } + rows
    return batch
  }

  private func request(_ words: [String], for batch: Batch) -> [UInt8] {
    let head: [[UInt8]] = (command + words).map { Array($0.utf8) }
    return RESPCommand.encode(head + batch.arguments)
  }

  private mutating func sendBatch(of file: any ImportRows, from row: inout [UInt8]?) throws -> Flight {
    let start: Position = position
    let batch: Batch = try takeBatch(of: file, from: &row)
    // If one batch is the whole file, a broken reference undoes it.
    let extent: [String] = start.rows == 0 && row == nil ? ["WHOLE"] : []
    guard mark["keys"] != nil else {
      throw Malformed(
        "the program runs Tern 0.6.0 or earlier, which this tool (\(TernVersion.current)) does not support. "
          + "Upgrade the program")
    }
    let words: [[String]] = [["AFTER"], start.words, [String(position.hash)], extent]
    let encoded: [UInt8] = request(Array(words.joined()), for: batch)
    return Flight(request: encoded, fileOffset: file.offset, lines: batch.lines, wait: server.send(encoded))
  }

  /// Spares the running program a row that cannot become a record. An ignored column may have any length.
  private func sendable(_ row: [UInt8], line: Int) throws(Malformed) -> [UInt8] {
    guard row.count > RowText.bytesMax else { return row }
    let ignored: [String] = options.renames.filter(\.field.isEmpty).map(\.column)
    var shorter: [UInt8] = row
    if !ignored.isEmpty { shorter = RowText.object(of: RowText.members(of: row).filter { !ignored.contains($0.name) }) }
    guard shorter.count <= RowText.bytesMax else { throw Malformed("line \(line): \(RowText.tooLong)") }
    return shorter
  }

  private mutating func land(keeping count: Int) throws(Malformed) {
    while flights.count > count {
      let flight: Flight = flights.removeFirst()
      let result: Result<RESPValue, LeaderLinkFailure> = flight.wait()
      mark = try server.reply(to: flight.request, first: result)
      if result.isTemporaryFailure {
        for index in flights.indices { flights[index].wait = server.send(flights[index].request) }
      }
      findRepeatedIDs(inLines: flight.lines)
      progress(committedRows, flight.fileOffset)
    }
  }

  /// The server names the key of each row, unless it had committed the batch before and its first reply was lost.
  private mutating func findRepeatedIDs(inLines lines: [Int]) {
    for (line, key) in zip(lines, mark["keys"]?.elements ?? []) {
      guard let hash: Int64 = key.integerValue, !seenKeys.insert(hash).inserted else { continue }
      let isSkipped: Bool = options.existing == "skip"
      if !isSkipped { repeatedRows += 1 }
      let outcome: String = isSkipped ? "was skipped" : "has overwritten it"
      repetitionWarnings.add("an earlier row has the same record, and this one \(outcome)", line: line)
    }
  }

  // MARK: references to later rows

  /// The first pass. Throws if storing the file would leave a reference to a missing record.
  ///
  /// It ends at a bad row that splits no reference. The second pass then stores the batches before that row, and
  /// reports it, as for any other collection.
  private mutating func check(_ file: any ImportRows) throws {
    var row: [UInt8]? = try file.next()
    try skipStoredRows(of: file, at: &row)
    var ledger = ReferenceLedger(refusesRepeatedIDs: options.existing == "refuse")
    while row != nil {
      let splitsReferences: Bool = ledger.hasOpenReferences
      guard let problem: Malformed = try firstProblem(inNextBatchOf: file, from: &row, &ledger) else { continue }
      guard splitsReferences else { return }
      throw problem
    }
    guard ledger.hasOpenReferences else { return }
    let remedy: String = "Add the missing rows with their ids, or correct these references."
    throw Malformed((ledger.problems.prefix(Self.problemsMax) + [remedy]).joined(separator: "\n"))
  }

  /// The error for the batch's first bad row; nil if it has none. It throws all other failures.
  private mutating func firstProblem(
    inNextBatchOf file: any ImportRows, from row: inout [UInt8]?, _ ledger: inout ReferenceLedger
  ) throws -> Malformed? {
    let isFirst: Bool = position.rows == 0
    let batch: Batch
    do { batch = try takeBatch(of: file, from: &row) } catch let error as Malformed { return error }
    // One transaction stores the whole file, or nothing.
    if isFirst, row == nil { return nil }
    let reply: RESPValue = try server.reply(to: request(["CHECK"], for: batch))
    for (line, findings) in zip(batch.lines, reply["rows"]?.elements ?? []) {
      do { try ledger.add(findings, line: line) } catch { return error }
    }
    return reply["problem"]?.text.map { Malformed($0) }
  }

  /// Finds the references that an earlier run has left open, or that another writer has broken since the first pass.
  private func checkReferences() throws(Malformed) {
    var problems: [String] = []
    var start: Int64? = 0
    while let first: Int64 = start, problems.count < Self.problemsMax {
      let page: RESPValue = try ask("REFERENCES", String(first))
      problems += (page["problems"]?.elements ?? []).compactMap(\.text)
      start = page["next"]?.integerValue
    }
    guard !problems.isEmpty else { return }
    let remedy: String =
      "Add the missing rows at the end of the file, or correct these and add --restart --existing replace."
    throw Malformed((problems.prefix(Self.problemsMax) + [remedy]).joined(separator: "\n"))
  }
}
