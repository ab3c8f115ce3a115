internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// RECORDS IMPORT, the server's side of `CollectionImport`.
struct ImportCommand {
  /// How far an import has come. It is stored in the transaction of each batch.
  private struct Mark: Codable {
    var rows: Int = 0
    var hash: String = "0"
    var skipped: Int = 0
    var deferred: Int = 0
    /// Its absence shows that somebody has deleted the imported records, which a later run must then not skip.
    var lastKey: Bytes?
    var firstNewID: Int?
    // The mark of 0.6.0 lacks these two.
    var changed: Int?
    var warnings: ImportWarnings?
  }

  static var spec: CommandSpec {
    CommandSpec(
      "IMPORT", arity: -5, flags: [.write, .denyOOM, .noScript], group: .generic, since: "7.0.0",
      summary: "Stores a batch of rows for tern-server --import.", complexity: "O(M log N) for M rows",
      arguments: [.init("collection", .string), .init("name", .string), .init("argument", .string, multiple: true)],
      handler: run)
  }

  private static let rowsMax: Int = 1000

  private let call: Call
  private let schema: any InspectedSchema
  private var converter: RowConverter
  private var batch: ImportBatch = ImportBatch()
  /// The next argument.
  private var position: Int = 4
  /// The batch is the whole file.
  private var isWhole: Bool = false
  /// A hash of each row's key, from which the tool finds ids that occur twice.
  private var keyHashes: [RESPValue] = []

  private init(_ call: Call, _ schema: any InspectedSchema) {
    self.call = call
    self.schema = schema
    converter = RowConverter(schema)
    batch.references = .deferredWithinCollection
  }

  private static func run(_ call: Call) throws(CommandError) {
    try RecordCommands.write(call) { schema, db in
      var command = ImportCommand(call, schema)
      // With a colon, a name could reach the mark of another collection.
      guard UInt64(call.text(3), radix: 16) != nil else {
        throw CommandError("ERR the name of an import is a hexadecimal number")
      }
      let verb: String = try command.word().uppercased()
      if verb == "REFERENCES" { return try command.checkReferences(in: db) }
      if verb == "CHECK" { return try command.checkRows(in: db) }
      let mark: Mark = try command.perform(verb, in: db)
      var isGone: Bool = false
      if let key: Bytes = mark.lastKey { isGone = !db.exists(key) }
      let otherFirstID: Int? = verb == "STATUS" ? try db.get(command.unfinishedKey, as: Int.self) : nil
      let refersToItself: Bool = schema.referredCollections.contains(schema.layout.name)
      return .named([
        "refers-to-itself": .integer(refersToItself ? 1 : 0),
        "first-id": mark.firstNewID.map { .integer(Int64($0)) },
        "other-first-id": otherFirstID.map { .integer(Int64($0)) },
        "rows": .integer(Int64(mark.rows)), "hash": .words(mark.hash), "skipped": .integer(Int64(mark.skipped)),
        "deferred": .integer(Int64(mark.deferred)), "gone": .integer(isGone ? 1 : 0),
        "changed": .integer(Int64(mark.changed ?? 0)), "keys": .array(command.keyHashes),
        "warnings": .array((mark.warnings?.messages ?? []).map(RESPValue.words)),
      ])
    }
  }

  private var markKey: Bytes { Bytes("\(OnceRecord.prefix)import:\(schema.layout.name):\(call.text(3))") }
  /// A list with the line and the key of each row that has referred to a later one.
  private var deferredKey: Bytes { Bytes(markKey.array + ":references".utf8) }

  /// The lowest new id of the collection's latest unfinished import. A file whose first row was corrected is another
  /// import, and would otherwise add those rows a second time.
  private var unfinishedKey: Bytes { Bytes("\(OnceRecord.prefix)import:\(schema.layout.name):unfinished") }

  private mutating func perform(_ verb: String, in db: borrowing Writer) throws -> Mark {
    let key: Bytes = markKey
    if verb == "RESET" { for name in [key, deferredKey, unfinishedKey] { _ = db.delete(name) } }
    var mark: Mark =
      try db.get(key, as: Bytes.self)?.array.withUnsafeBytes { try RecordJSON.decode(Mark.self, from: $0) } ?? Mark()
    if verb == "RESET" || verb == "STATUS", position == call.count { return mark }
    guard verb == "AFTER", let start = Int(try word()), (0..<Int.max / 2).contains(start) else {
      throw CommandError.syntax
    }
    let (before, after): (String, String) = (try word(), try word())
    try readOptions()
    let count: Int = try rowCount()
    // The batch was sent again after its reply was lost.
    if mark.rows >= start + count { return mark }
    guard mark.rows == start, mark.hash == before else {
      throw CommandError(
        "ERR the batch does not continue the import: a failover has undone rows, or the import runs twice")
    }
    batch.firstNewID = mark.firstNewID
    batch.warnings = mark.warnings ?? ImportWarnings()
    while position < call.count {
      let line: Int = try lineOfNextRow()
      do { note(try storeRow(line: line, in: db), in: &mark) } catch {
        throw CommandError("ERR \(try Self.problem(error, inLine: line))")
      }
    }
    batch.raiseCounter(in: db)
    try settleDeferredRows(&mark, in: db)
    mark.rows += count
    mark.hash = after
    if let id: Int = batch.firstNewID, id != mark.firstNewID { try db.set(unfinishedKey, Bytes(String(id))) }
    mark.firstNewID = batch.firstNewID
    mark.warnings = batch.warnings
    mark.lastKey = batch.lastKey ?? mark.lastKey
    try db.set(key, Bytes(RecordJSON.encode(mark)))
    return mark
  }

  /// The first pass over a batch, which stores nothing. It replies with the findings for each row, up to the first bad
  /// row. That row's problem is not an error reply, so that the tool can tell it from a failure of the server.
  private mutating func checkRows(in db: borrowing Writer) throws -> RESPValue {
    try readOptions()
    _ = try rowCount()
    batch.isFirstPass = true
    var rows: [RESPValue] = []
    while position < call.count {
      let line: Int = try lineOfNextRow()
      do {
        if case .checked(let findings) = try storeRow(line: line, in: db) {
          rows.append(findings.reply(line: line))
        } else {
          rows.append(.null)
        }
      } catch {
        let problem: String = try Self.problem(error, inLine: line)
        return .named(["rows": .array(rows), "problem": .words(problem)])
      }
    }
    return .named(["rows": .array(rows)])
  }

  private mutating func storeRow(line: Int, in db: borrowing Writer) throws -> ImportedRow {
    position += 1
    let row: RowConverter.Row = try converter.convert(call[position - 1].buffer, lineNumber: line)
    return try schema.store(row, &batch, in: db)
  }

  /// The message for a bad row. Throws the error again if it only means that the tool should wait.
  private static func problem(_ error: any Error, inLine line: Int) throws -> String {
    if (error as? TernError)?.code == .loading { throw error }
    return TernError(inLine: line, error).message
  }

  private mutating func note(_ row: ImportedRow, in mark: inout Mark) {
    var key: Bytes?
    switch row {
    case .added(let name): key = name
    case .changed(let name):
      key = name
      mark.changed = (mark.changed ?? 0) &+ 1
    case .skipped(let name):
      key = name
      mark.skipped &+= 1
    case .expired: mark.skipped &+= 1
    case .checked: break
    }
    guard batch.existing != .refuse else { return }
    keyHashes.append(key.map { .integer(Int64(bitPattern: $0.withKeyspaceBytes(XXH3.hash))) } ?? .null)
  }

  // MARK: references to later rows

  /// Forgets the references that this batch has fulfilled, and keeps the others for `checkReferences`.
  private func settleDeferredRows(_ mark: inout Mark, in db: borrowing Writer) throws {
    for row in batch.deferredRows {
      guard let error: TernError = try schema.brokenReference(at: row.key, in: db) else { continue }
      guard !isWhole else { throw CommandError("ERR \(TernError(inLine: row.line, error).message)") }
      _ = try db.command("RPUSH", deferredKey, Bytes(Array("\(row.line) ".utf8) + row.key.array))
      mark.deferred &+= 1
    }
  }

  /// Checks a part of the list, from the position that the next argument names.
  private mutating func checkReferences(in db: borrowing Writer) throws -> RESPValue {
    guard let start = Int(try word()), (0..<Int.max / 2).contains(start) else { throw CommandError.syntax }
    let entries: [Reply] = try db.command("LRANGE", deferredKey, start, start + Self.rowsMax - 1).elements ?? []
    var problems: [RESPValue] = []
    for entry in entries {
      let parts: [ArraySlice<UInt8>] = (entry.bytes?.array ?? []).split(separator: UInt8(ascii: " "), maxSplits: 1)
      guard parts.count == 2, let line = Int(String(decoding: parts[0], as: UTF8.self)),
        let error: TernError = try schema.brokenReference(at: Bytes(Array(parts[1])), in: db)
      else { continue }
      problems.append(.words(TernError(inLine: line, error).message))
    }
    let next: RESPValue = entries.count == Self.rowsMax ? .integer(Int64(start + entries.count)) : .null
    return .named(["problems": .array(problems), "next": next])
  }

  // MARK: arguments

  private mutating func readOptions() throws {
    var notations: [(column: String, notation: String)] = []
    while case let option = try word().uppercased(), option != "ROWS" {
      switch option {
      case "DEFER": batch.references = .deferred
      case "WHOLE": isWhole = true
      case "EXISTING": batch.existing = try choice(ExistingRecordRule.init)
      case "MATCH": batch.match = try schema.match(forField: word())
      case "DATES": converter.cells.dates.form = .some(try choice(DateSpelling.Form.init))
      case "YEARS":
        let year: Int = try choice { Int($0) }
        guard DateSpelling.firstYears.contains(year) else { throw CommandError.syntax }
        converter.cells.dates.firstYear = Int64(year)
      case "DECIMAL": converter.cells.numbers.mark = .some(try choice { ["point": Character("."), "comma": ","][$0] })
      case "ZONE": try converter.cells.dates.setZone(word())
      case "RENAME": converter.renames.append((try word(), try word()))
      case "CURRENCY":
        let column: String = try word()
        let currency: String = try word()
        converter.currencies[column] = currency
      case "ROUND":
        let column: String = try word()
        converter.roundedColumns.insert(column)
      case "NOTATION": notations.append((try word(), try word()))
      case "CSV":
        converter.cells.isCSV = true
        converter.cells.numbers.expectsPoint = try word() == ","
      default: throw CommandError.syntax
      }
    }
    converter.listsFields = batch.existing != .refuse || batch.match != nil
    for (column, notation) in notations { converter.columnReaders[column] = try reader(forNotation: notation) }
  }

  /// - Parameter notation: what the tool's `ColumnNotations` has found
  private func reader(forNotation notation: String) throws(CommandError) -> CellReader {
    var reader: CellReader = converter.cells
    switch notation {
    case "point": reader.numbers.mark = "."
    case "comma": reader.numbers.mark = ","
    case "unknown": reader.numbers.expectsPoint = false
    case "dmy", "mdy": reader.dates.shownForm = DateSpelling.Form(rawValue: notation)
    default: throw .syntax
    }
    return reader
  }

  private func rowCount() throws(CommandError) -> Int {
    let count: Int = (call.count - position) / 2
    guard (1...Self.rowsMax).contains(count) else { throw CommandError("ERR a batch has 1 to \(Self.rowsMax) rows") }
    return count
  }

  /// Throws unless a row follows the number.
  private mutating func lineOfNextRow() throws(CommandError) -> Int {
    guard let line = Int(try word()), position < call.count else { throw .syntax }
    return line
  }

  private mutating func word() throws(CommandError) -> String {
    guard position < call.count else { throw .syntax }
    position += 1
    return call.text(position - 1)
  }

  private mutating func choice<Value>(_ meaning: (String) -> Value?) throws(CommandError) -> Value {
    guard let value: Value = meaning(try word().lowercased()) else { throw .syntax }
    return value
  }
}
