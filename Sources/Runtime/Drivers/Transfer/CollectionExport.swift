package import TernEngine

/// Writes the records of one moment as lines of JSON or as CSV.
package struct CollectionExport {
  package enum Pass { case findingColumns, writing }

  private typealias Visitor = (_ key: [UInt8], _ line: [UInt8], _ total: Int) throws -> Void

  private let options: TransferOptions
  private let fields: [String]
  /// Each call visits the same records.
  private let visit: (Visitor) throws -> Void

  /// From the snapshot that a running instance keeps for this connection.
  package init(_ options: TransferOptions, from server: any TransferServer) throws(Malformed) {
    self.options = options
    fields = try server.fields(of: options.collection).map(\.name)
    let form: [String] = options.format == .csv ? ["DECLARED"] : []
    let conditions: [String] = options.conditions.flatMap { ["WHERE"] + $0 }
    let command: [String] = ["RECORDS", "EXPORT", options.collection] + form + conditions
    let first: RESPValue = try server.reply(to: RESPCommand.encode(words: command))
    let total = Int(first["total"]?.integerValue ?? 0)
    visit = { body in
      var page: RESPValue = first
      while true {
        guard case .map(let records)? = page["records"] else { throw Malformed("the server's reply has no records") }
        for record in records { try body(record.key.bytes ?? [], record.value.bytes ?? [], total) }
        guard let cursor: [UInt8] = page["next"]?.bytes else { return }
        page = try server.reply(to: RESPCommand.encode((command + ["AFTER"]).map { Array($0.utf8) } + [cursor]))
      }
    }
  }

  /// From a backup that has been read. Without the program's types, every JSON object under the collection's prefix
  /// counts as a record.
  ///
  /// - Parameter time: by which records have expired, in milliseconds since 1970
  package init(_ options: TransferOptions, from backup: RestoreCheck, at time: Int64) throws(Malformed) {
    self.options = options
    fields = []
    let prefix: [UInt8] = Array("\(options.collection):".utf8)
    var entries: [Entry] = []
    backup.keptKeys?.forEach { entry in
      guard entry.keyBytes.starts(with: prefix), !entry.isExpired(at: time), case .bytes(let value)? = entry.string
      else { return }
      if value.first(where: { $0 > .space }) == UInt8(ascii: "{") { entries.append(entry) }
    }
    guard !entries.isEmpty else { throw Malformed("the backup has no records of '\(options.collection)' at that time") }
    // This gives positive integers their order.
    entries.sort { a, b in
      a.keyBytes.count == b.keyBytes.count
        ? a.keyBytes.lexicographicallyPrecedes(b.keyBytes) : a.keyBytes.count < b.keyBytes.count
    }
    visit = { body in
      defer { withExtendedLifetime(backup) {} }
      for entry in entries {
        let line: [UInt8] = RowText.line(
          of: entry.withStringBytes { Array($0) }, namesVersion: true, expiry: entry.expiry)
        try body(Array(entry.keyBytes), line, entries.count)
      }
    }
  }

  /// Returns the number of records.
  package func run(write: ([UInt8]) throws -> Void, progress: (Pass, _ records: Int, _ total: Int) -> Void) throws
    -> Int
  {
    let columns: [String]? = options.format == .csv ? try columns { progress(.findingColumns, $0, $1) } : nil
    let table: CSVWriter? = columns.map { CSVWriter(columns: $0, isPlain: options.isPlain) }
    var output: [UInt8] = table?.header ?? []
    var count: Int = 0
    try visitWanted { _, line, total in
      output += table?.row(of: line) ?? line + [.lineFeed]
      count += 1
      guard output.count >= 1 << 16 else { return }
      try write(exchange(&output, with: []))
      progress(.writing, count, total)
    }
    try write(output)
    return count
  }

  /// Takes a pass of its own, since any record may have a member that the others lack, such as a lifetime.
  private func columns(progress: (_ records: Int, _ total: Int) -> Void) throws -> [String] {
    var names: Set<String> = []
    var count: Int = 0
    try visitWanted { key, line, total in
      let own: [String] = RowText.members(of: line).map(\.name)
      guard !own.isEmpty else { throw Malformed("'\(printable(key))' has no named fields: export it as JSON lines") }
      names.formUnion(own)
      count += 1
      if count.isMultiple(of: 256) { progress(count, total) }
    }
    return fields + names.subtracting(fields).sorted { ($0 == "id" ? "" : $0) < ($1 == "id" ? "" : $1) }
  }

  private func visitWanted(_ body: Visitor) throws {
    guard !options.ids.isEmpty else { return try visit(body) }
    // PostgreSQL and Swift print UUIDs in different cases.
    func folded(_ id: String) -> String {
      id.utf8.count == 36 && id.allSatisfy { $0.isHexDigit || $0 == "-" } ? id.lowercased() : id
    }
    var missing: Set<String> = Set(options.ids.map(folded))
    try visit { key, line, _ in
      let id = String(decoding: key.dropFirst(options.collection.utf8.count + 1), as: UTF8.self)
      if missing.remove(folded(id)) != nil { try body(key, line, options.ids.count) }
    }
    if let id: String = missing.min() {
      throw Malformed("there is no record '\(options.collection):\(id)' at that time")
    }
  }
}
