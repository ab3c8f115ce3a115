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
  }

  static var spec: CommandSpec {
    CommandSpec(
      "IMPORT", arity: -5, flags: [.write, .denyOOM, .noScript], group: .generic, since: "7.0.0",
      summary: "Stores a batch of rows for tern-server --import.", complexity: "O(M log N) for M rows",
      arguments: [.init("collection", .string), .init("name", .string), .init("argument", .string, multiple: true)], handler: run)
  }

  private static let rowsMax: Int = 1000

  private let call: Call
  private let schema: any InspectedSchema
  private var converter: RowConverter
  private var batch: ImportBatch = ImportBatch()
  /// The next argument.
  private var position: Int = 4

  private init(_ call: Call, _ schema: any InspectedSchema) {
    self.call = call
    self.schema = schema
    converter = RowConverter(schema)
    batch.references = .deferredWithinCollection
  }

  private static func run(_ call: Call) throws(CommandError) {
    try RecordCommands.write(call) { schema, db in
      var command = ImportCommand(call, schema)
      let mark: Mark = try command.perform(in: db)
      var isGone: Bool = false
      if let key: Bytes = mark.lastKey { isGone = !db.exists(key) }
      return .named([
        "rows": .integer(Int64(mark.rows)), "hash": .words(mark.hash), "skipped": .integer(Int64(mark.skipped)),
        "deferred": .integer(Int64(mark.deferred)), "gone": .integer(isGone ? 1 : 0),
      ])
    }
  }

  private mutating func perform(in db: borrowing Writer) throws -> Mark {
    // With a colon, a name could reach the mark of another collection.
    guard UInt64(call.text(3), radix: 16) != nil else { throw CommandError("ERR the name of an import is a hexadecimal number") }
    let key = Bytes("\(OnceRecord.prefix)import:\(schema.layout.name):\(call.text(3))")
    let verb: String = try word().uppercased()
    if verb == "RESET" { _ = db.delete(key) }
    var mark: Mark = try db.get(key, as: Bytes.self)?.array.withUnsafeBytes { try RecordJSON.decode(Mark.self, from: $0) } ?? Mark()
    if verb == "RESET" || verb == "STATUS", position == call.count { return mark }
    guard verb == "AFTER", let start = Int(try word()), (0..<Int.max / 2).contains(start) else { throw CommandError.syntax }
    let (before, after): (String, String) = (try word(), try word())
    try readOptions()
    let count: Int = (call.count - position) / 2
    guard (1...Self.rowsMax).contains(count) else { throw CommandError("ERR a batch has 1 to \(Self.rowsMax) rows") }
    // The batch was sent again after its reply was lost.
    if mark.rows >= start + count { return mark }
    guard mark.rows == start, mark.hash == before else {
      throw CommandError("ERR the batch does not continue the import: a failover has undone rows, or the import runs twice")
    }
    batch.firstNewID = mark.firstNewID
    while position < call.count { if try !storeRow(in: db) { mark.skipped &+= 1 } }
    batch.raiseCounter(in: db)
    mark.rows += count
    mark.hash = after
    mark.firstNewID = batch.firstNewID
    mark.deferred &+= batch.deferredCount
    mark.lastKey = batch.lastKey ?? mark.lastKey
    try db.set(key, Bytes(RecordJSON.encode(mark)))
    return mark
  }

  private mutating func storeRow(in db: borrowing Writer) throws -> Bool {
    guard let line = Int(try word()), position < call.count else { throw CommandError.syntax }
    position += 1
    do { return try schema.store(converter.convert(call[position - 1].buffer), &batch, in: db) } catch {
      if (error as? TernError)?.code == .loading { throw error }
      throw CommandError("ERR \(TernError(inLine: line, error).message)")
    }
  }

  private mutating func readOptions() throws {
    while true {
      switch try word().uppercased() {
      case "ROWS": return
      case "DEFER": batch.references = .deferred
      case "EXISTING": batch.mode = try choice { ["refuse": StoreMode.insert, "skip": .insertIfAbsent, "replace": .upsert][$0] }
      case "DATES": converter.cells.dates.form = .some(try choice(DateSpelling.Form.init))
      case "DECIMAL": converter.cells.numbers.mark = .some(try choice { ["point": Character("."), "comma": ","][$0] })
      case "ZONE": try converter.cells.dates.setZone(word())
      case "RENAME": converter.renames.append((try word(), try word()))
      case "CSV":
        converter.cells.isCSV = true
        converter.cells.numbers.expectsPoint = try word() == ","
      default: throw CommandError.syntax
      }
    }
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
