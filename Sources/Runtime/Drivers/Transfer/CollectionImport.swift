internal import TernEngine

/// Sends a file to RECORDS IMPORT, in batches.
///
/// A position is a number of rows and a hash of them. The server stores it with each batch, and takes only the batch that continues from
/// there. So batches can be sent ahead and sent again, and a later run skips exactly the rows that were committed. The import is named after
/// its first row, which lets it continue from a pipe, on another machine, and after a bad row was corrected.
package struct CollectionImport {
  private struct Position {
    var rows: Int = 0
    var hash: UInt64 = 0

    var words: [String] { [String(rows), String(hash)] }

    mutating func advance(over row: [UInt8]) {
      rows += 1
      hash = hash &* 0x9E37_79B9_7F4A_7C15 &+ row.withUnsafeBytes(XXH3.hash)
    }
  }

  private struct Flight {
    let request: [UInt8]
    let fileOffset: Int
    var wait: () -> Result<RESPValue, LeaderLinkFailure>
  }

  /// A batch holds the leader's lock for some milliseconds.
  private static let batchRowsMax: Int = 500
  private static let batchBytesMax: Int = 1 << 18
  private static let flightsMax: Int = 3

  private let options: TransferOptions
  private let server: any TransferServer
  private let progress: (_ rows: Int, _ bytes: Int) -> Void
  private var command: [String] = []
  private var position: Position = Position()
  private var flights: [Flight] = []
  /// The server's latest reply.
  private var mark: RESPValue = .null
  /// The rows that earlier runs have committed.
  package private(set) var resumedRows: Int = 0
  package private(set) var headerLine: Int = 1
  /// The columns of `--rename` and `--ignore` that no row has had so far. Lines of JSON have no header to check them against.
  package private(set) var absentColumns: [String] = []

  package init(_ options: TransferOptions, to server: any TransferServer, progress: @escaping (_ rows: Int, _ bytes: Int) -> Void) {
    self.options = options
    self.server = server
    self.progress = progress
  }

  package var committedRows: Int { number("rows") }
  /// Those of the committed rows that existed or had expired.
  package var skippedRows: Int { number("skipped") }

  /// - Parameter again: another reader of the same file; nil for a pipe
  package mutating func run(_ source: @escaping ChunkSource, again: ChunkSource? = nil) throws {
    var file = try ImportFile(source, again: again, options, fields: try server.fields(of: options.collection))
    headerLine = file.table?.headerLine ?? 1
    try checkRenames(against: file.table)
    var row: [UInt8]? = try file.next()
    guard let name: UInt64 = row?.withUnsafeBytes(XXH3.hash) else { return }
    command = ["RECORDS", "IMPORT", options.collection, String(name, radix: 16)]
    try resume(&file, at: &row)
    var rules: [String] = options.rules + options.renames.flatMap { ["RENAME", $0.column, $0.field] }
    if let table: CSVTable = file.table { rules += ["CSV", String(Unicode.Scalar(table.delimiter))] }
    while row != nil {
      let request: [UInt8]
      do { request = try batch(of: &file, from: &row, rules) } catch {
        // An earlier line may be bad, too.
        try land(keeping: 0)
        throw error
      }
      flights.append(Flight(request: request, fileOffset: file.offset, wait: server.send(request)))
      try land(keeping: row == nil ? 0 : Self.flightsMax - 1)
    }
    guard isAtMark else { throw Malformed("another import with the same first row has run at the same time") }
    if number("deferred") > 0, !options.rules.contains("DEFER") { try checkReferences() }
    _ = try ask("RESET")
  }

  private var isAtMark: Bool { position.rows == committedRows && mark["hash"]?.text == String(position.hash) }
  private func number(_ name: String) -> Int { Int(mark[name]?.integerValue ?? 0) }
  private func ask(_ verb: String) throws(Malformed) -> RESPValue { try server.reply(to: RESPCommand.encode(words: command + [verb])) }

  /// With a misspelt `--ignore`, a column that must stay out would be imported.
  private mutating func checkRenames(against table: CSVTable?) throws(Malformed) {
    let named: [String] = options.renames.map(\.column)
    guard let table else { return absentColumns = named }
    guard let absent: String = named.first(where: { !table.columns.contains($0) }) else { return }
    throw Malformed("the header in line \(table.headerLine) has no column '\(absent)', only \(table.columns.joined(separator: ", "))")
  }

  private mutating func pass(_ row: [UInt8]) {
    position.advance(over: row)
    guard !absentColumns.isEmpty else { return }
    let present: [String] = RowText.members(of: row).map(\.name)
    absentColumns.removeAll(where: present.contains)
  }

  private mutating func resume(_ file: inout ImportFile, at row: inout [UInt8]?) throws {
    mark = try ask(options.restarts ? "RESET" : "STATUS")
    resumedRows = committedRows
    while position.rows < resumedRows, let done: [UInt8] = row {
      pass(done)
      row = try file.next()
    }
    guard !isAtMark || number("gone") > 0 else { return }
    let cause: String = isAtMark ? "its last record has been deleted since" : "this file does not begin with the same rows"
    mark = .null
    throw Malformed("an unfinished import has stored \(resumedRows) rows, but \(cause): add --restart, and perhaps --existing replace")
  }

  private mutating func batch(of file: inout ImportFile, from row: inout [UInt8]?, _ rules: [String]) throws -> [UInt8] {
    let start: Position = position
    var rows: [[UInt8]] = []
    var bytes: Int = 0
    while let next: [UInt8] = row, position.rows - start.rows < Self.batchRowsMax, bytes < Self.batchBytesMax {
      rows.append(Array(String(file.line).utf8))
      rows.append(next)
      bytes += next.count
      pass(next)
      row = try file.next()
    }
    let words: [[String]] = [command, ["AFTER"], start.words, [String(position.hash)], rules, ["ROWS"]]
    return RESPCommand.encode(words.joined().map { Array($0.utf8) } + rows)
  }

  private mutating func land(keeping count: Int) throws(Malformed) {
    while flights.count > count {
      let flight: Flight = flights.removeFirst()
      let result: Result<RESPValue, LeaderLinkFailure> = flight.wait()
      mark = try server.reply(to: flight.request, first: result)
      if result.isTemporaryFailure { for index in flights.indices { flights[index].wait = server.send(flights[index].request) } }
      progress(committedRows, flight.fileOffset)
    }
  }

  /// Rows may refer to later rows, so these references can only be checked at the end.
  private func checkReferences() throws(Malformed) {
    let problems: [RESPValue] = try server.reply(to: RESPCommand.encode("RECORDS", "PROBLEMS", options.collection)).elements ?? []
    guard let message: String = problems.first(where: { $0["code"]?.text == "reference" })?["message"]?.text else { return }
    throw Malformed("\(message). Add the missing rows at the end of the file; RECORDS PROBLEMS \(options.collection) lists them")
  }
}
