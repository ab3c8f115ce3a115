import TernBackup
import TernDrivers
import TernEngine
import TernNode
import TernTLS

/// `--import` and `--export`. Messages go to the standard error, since the standard output may carry the records.
final class Transfers {
  private static let usage: String = """
    Usage: tern-server --import COLLECTION FILE --to HOST[:PORT] [OPTION]...
             --format csv|json|jsonl|copy    detected by default; copy is the text format of PostgreSQL's COPY
             --rename COLUMN=FIELD           for a column with another name
             --ignore COLUMN                 drops a column; '' is one without a name
             --existing refuse|skip|replace|update
                                             what happens to a row whose record exists; update keeps other fields
             --match FIELD                   finds that record by a unique field instead of its id
             --null TEXT                     a cell that means nil, such as NULL or N/A; may be repeated
             --totals skip|keep              what happens to a row that looks like totals
             --dates dmy|mdy|unix|unix-ms    the meaning of 01/02/26, or of a number
             --years-from YEAR               the earliest year that two digits can mean; 1969 by default
             --zone ZONE                     for times without one: +01:00 or Europe/Berlin; UTC by default
             --decimal point|comma           the meaning of 1,234 and 1.234
             --currency COLUMN=CURRENCY      accepts amounts in this currency, such as price=EUR, as plain numbers
             --round COLUMN                  accepts numbers and times with more digits than their field can hold
             --plain                         keeps apostrophes that look like an export's guards against formulas
             --defer-references              accepts references to records that you import later
             --restart                       begins again instead of continuing an unfinished import
           tern-server --export COLLECTION FILE --from HOST[:PORT] [OPTION]...
           tern-server --export COLLECTION FILE --restore BACKUP [--restore-to TIME] [OPTION]...
             --format csv|jsonl              jsonl by default, unless FILE ends with .csv
             --plain                         CSV for programs, without guards against the formulas of spreadsheets
             --where 'FIELD = VALUE'         only matching records, also by != < <= > >=; may be repeated
             --id ID                         only this record; may be repeated
    FILE may be - for the standard input or output. The password is in REDISCLI_AUTH. Other options are the \
    directives of a replica:
    --masteruser, --masterauth, --tls-replication yes and the files for TLS.
    """
  private static let chunkBytes: Int = 1 << 16

  private let options: TransferOptions
  private let configuration: Configuration
  private let isTerminal: Bool = Descriptor.terminalColumns(of: Descriptor.standardError) != nil
  private let began: ContinuousClock.Instant = .now
  private var shownAt: ContinuousClock.Instant = .now

  /// Returns the exit status: 1 for a failure, and 2 for wrong arguments.
  static func run(isImport: Bool, _ arguments: [String]) -> Int32 {
    let tool: Transfers
    do { tool = try Transfers(isImport: isImport, arguments) } catch {
      ProcessLog.write("\(error)\n\(usage)\n", to: Descriptor.standardError)
      return 2
    }
    do { try isImport ? tool.importFile() : tool.exportFile() } catch {
      tool.say("\(tool.options.path ?? tool.options.collection): \(error)")
      return 1
    }
    return 0
  }

  private init(isImport: Bool, _ arguments: [String]) throws {
    options = try TransferOptions(arguments, isImport: isImport)
    configuration = try Self.configuration(from: options.directives)
    let namesBackup: Bool = options.directives.contains { $0.hasPrefix("--restore") || $0.hasPrefix("--tern-restore") }
    guard options.address == nil ? !isImport && !configuration.backup.restore.isEmpty : !namesBackup else {
      throw Malformed(
        isImport ? "name an instance with --to" : "name either an instance with --from, or a backup with --restore")
    }
    guard options.conditions.isEmpty || options.address != nil else {
      throw Malformed("--where needs the program's types, which a backup lacks: use --id, or export all records")
    }
  }

  /// The parser's own error would name a line of a configuration file, which the user has not written.
  private static func configuration(from directives: [String]) throws -> Configuration {
    let words: [String] = directives.map { $0.hasPrefix("--restore") ? "--tern" + $0.dropFirst() : $0 }
    do throws(ConfigurationError) {
      return try Examination.configuration(words)
    } catch {
      guard case .fatal(let line, let reason) = error.report, line?.includedFrom == nil else { throw error }
      guard let line else { throw Malformed(reason) }
      let name = String(decoding: line.text.prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self)
      throw Malformed("--\(name.hasPrefix("tern-restore") ? String(name.dropFirst("tern-".count)) : name): \(reason)")
    }
  }

  private func connect() throws -> ToolConnection {
    guard let address: ServerAddress = options.address.flatMap({ JoinList.address($0, port: 6379) }) else {
      throw Malformed("'\(options.address ?? "")' is not HOST[:PORT]")
    }
    return try ToolConnection(to: address, configuration, tls: OpenSSLLibrary())
  }

  private func importFile() throws {
    let file: Int32 = try options.path.map { try SystemFile.open($0, .read) } ?? Descriptor.standardInput
    let status: SystemFile.Status = try Descriptor.status(of: file)
    func reopen() -> ChunkSource {
      var offset: Int = 0
      return {
        var chunk: [UInt8] = Array(repeating: 0, count: Self.chunkBytes)
        let count: Int = try chunk.withUnsafeMutableBytes { try Descriptor.read(file, into: $0, at: offset) }
        offset += count
        return Array(chunk.prefix(count))
      }
    }
    let isFile: Bool = status.kind == .file
    var work = CollectionImport(options, to: try connect()) {
      self.show($0, done: $1, of: isFile ? status.byteCount : 0)
    }
    do {
      try work.run({ try Descriptor.read(file, atMost: Self.chunkBytes) }, reopen: isFile ? { reopen() } : nil)
    } catch {
      guard work.committedRows > 0 else { throw error }
      let advice: String = "\(error)".contains("--restart") ? "" : " Run the command again to continue."
      throw Malformed("\(error)\nThe import has stopped after \(Self.text(work.committedRows)).\(advice)")
    }
    guard work.committedRows > 0 else { return say("Warning: the file has no rows, so nothing was imported.") }
    for column in work.absentColumns { say("Warning: no row had the column '\(column)' of --rename or --ignore.") }
    for warning in work.warnings { say("Warning: \(warning).") }
    if work.headerLine > 1 { say("Skipped everything above the header in line \(work.headerLine).") }
    if work.resumedRows > 0 { say("Continued after \(Self.text(work.resumedRows)) of an earlier run.") }
    if work.skippedRows > 0 { say("Skipped \(Self.text(work.skippedRows)) that existed or had expired.") }
    let existing: String = work.changedRecords > 0 ? ", of which \(work.changedRecords) existed before" : ""
    say("Imported \(Self.text(work.importedRecords)) into '\(options.collection)'\(existing).")
  }

  private func exportFile() throws {
    let export: CollectionExport =
      try options.address == nil ? readBackup() : CollectionExport(options, from: connect())
    let count: Int = try withOutput { file in
      try export.run(
        write: { try Descriptor.writeAll(file, $0) },
        progress: { pass, done, total in
          show(done, done: done, of: total, step: pass == .findingColumns ? "Finding the columns: " : "")
        })
    }
    say("Exported \(Self.text(count)) of '\(options.collection)'.")
  }

  /// A file gets its name only when it is complete.
  private func withOutput(_ body: (Int32) throws -> Int) throws -> Int {
    guard let path: String = options.path else { return try body(Descriptor.standardOutput) }
    let old: SystemFile.Status? = try? SystemFile.status(of: path, followsLink: false)
    // A rename would replace a device, a pipe or a link.
    if let old, old.kind != .file { return try body(try SystemFile.open(path, .replace)) }
    let partial: String = "\(path).\(CurrentProcess.id).partial"
    let file: Int32 = try SystemFile.open(partial, .create, permissions: old?.permissions ?? SystemFile.ownerOnly)
    defer { try? SystemFile.remove(partial) }
    let count: Int = try body(file)
    try Descriptor.sync(file)
    try SystemFile.rename(partial, to: path)
    return count
  }

  private func readBackup() throws -> CollectionExport {
    let data = RestoreCheck(databases: configuration.databases, modules: ServerProgram.modules, keepsKeys: true)
    let target: RestoreTarget = try configuration.backup.target(now: HostClock.system.wallMilliseconds())
    let runner = BackupRunner(try BackupChecks.store(at: configuration.backup.restore))
    let time: Int64 = try runner.read(target, into: data, say: { say($1) }).time
    say("Read the backup up to its change of \(Moment.text(time)).")
    return try CollectionExport(options, from: data, at: time)
  }

  // MARK: messages

  private static func text(_ records: Int) -> String { records == 1 ? "1 record" : "\(records) records" }

  private func show(_ records: Int, done: Int, of total: Int, step: String = "") {
    guard shownAt.duration(to: .now) >= .milliseconds(isTerminal ? 200 : 3000) else { return }
    shownAt = .now
    let share: String = total > 0 ? ", \(min(100, done * 100 / total)) %" : ""
    say(
      "\(step)\(Self.text(records))\(share) after \(began.duration(to: shownAt).components.seconds) s",
      endsLine: !isTerminal)
  }

  private func say(_ text: String, endsLine: Bool = true) {
    ProcessLog.write(
      (isTerminal ? "\r\u{1B}[K" : "") + Credentials.hidden(in: text) + (endsLine ? "\n" : ""),
      to: Descriptor.standardError)
  }
}
