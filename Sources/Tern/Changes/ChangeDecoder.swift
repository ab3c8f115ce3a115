internal import TernEngine
internal import TernFormats
internal import TernNode

/// Splits the log into changes. A unit of the log (a transaction, or a single command) is decoded as a whole, so that
/// every position lies between two changes.
struct ChangeDecoder {
  private let table: CommandTable
  private let pattern: [UInt8]?
  private var parser = RESPReplyParser(limits: .trusted)
  private var database: Int
  /// Where the current unit began.
  private var unitStart: Int64
  private var unitDatabase: Int
  private var isInTransaction = false
  private var unit: [Change] = []
  /// How many changes of the first unit have been seen before.
  private var skip: Int

  init(table: CommandTable, start: LogPosition, skip: Int, pattern: [UInt8]?) {
    self.table = table
    self.pattern = pattern
    self.skip = skip
    database = start.database
    unitStart = start.offset
    unitDatabase = start.database
  }

  /// The beginning of a command whose remainder has not arrived yet.
  var bufferedByteCount: Int { parser.bufferedByteCount }

  /// - Throws: ``TernError/Code/other`` if the bytes are not commands. No node writes such a log.
  mutating func decode(
    _ bytes: [UInt8], end: Int64, replid: String, shadow: ShadowKeyspace?, _ body: (Change) -> Void
  ) throws(TernError) {
    parser.append(bytes)
    while true {
      let value: RESPValue?
      do throws(RESPReplyParser.Malformed) { value = try parser.next() } catch {
        throw TernError(.other, "the log cannot be read at \(unitStart): \(error)")
      }
      guard let value else { return }
      guard let words = value.elements?.map({ Bytes($0.bytes ?? []) }), let first = words.first else { continue }
      let position = LogPosition(replid: replid, offset: end - Int64(parser.bufferedByteCount), database: database)
      note(String(first).uppercased(), words, at: position, replid, shadow, body)
    }
  }

  private mutating func note(
    _ name: String, _ words: [Bytes], at end: LogPosition, _ replid: String, _ shadow: ShadowKeyspace?,
    _ body: (Change) -> Void
  ) {
    switch name {
    case "MULTI": isInTransaction = true
    case "EXEC":
      isInTransaction = false
      finish(at: end, replid, body)
    case "SELECT": database = words.last?.as(Int.self) ?? database
    default:
      add(name, words, replid, shadow)
      if !isInTransaction { finish(at: end, replid, body) }
    }
    if !isInTransaction {
      unitStart = end.offset
      unitDatabase = database
    }
  }

  private mutating func add(_ name: String, _ words: [Bytes], _ replid: String, _ shadow: ShadowKeyspace?) {
    let keys = EffectKeys.find(name, words.map(\.array), in: table, database)
    guard !keys.changed.isEmpty || keys.isWhole else { return }
    shadow?.prepare(name, keys.all.map { (words[$0.index], $0.database) }, database)
    func content(_ location: EffectKeys.KeyPosition) -> KeyspaceContent? {
      matches(words[location.index]) ? shadow?.content(words[location.index], location.database) : nil
    }
    let olds = keys.changed.map(content)
    shadow?.apply(name, words, database)
    if keys.isWhole { unit.append(change(name, words, nil, database, replid)) }
    for (location, old) in zip(keys.changed, olds) {
      let own: OwnKey? = words[location.index].withKeyspaceBytes(OwnKey.init)
      guard own != .receipt, own != .catalog else { continue }
      var change = change(name, words, words[location.index], location.database, replid)
      change.oldValue = old
      change.newValue = content(location)
      unit.append(change)
    }
  }

  private func matches(_ key: Bytes) -> Bool { pattern.map { Glob.matches($0, key.array) } ?? true }

  private func change(_ name: String, _ words: [Bytes], _ key: Bytes?, _ database: Int, _ replid: String) -> Change {
    let start = LogPosition(replid: replid, offset: unitStart, database: unitDatabase)
    return Change(
      position: ChangePosition(log: start, skipped: unit.count + 1), database: database, key: key, command: name,
      arguments: Array(words.dropFirst()), cause: Change.Cause(spelling: words.first ?? ""))
  }

  private mutating func finish(at end: LogPosition, _ replid: String, _ body: (Change) -> Void) {
    let count = unit.count
    for (i, change) in unit.enumerated() where i >= skip {
      if let key = change.key, !matches(key) { continue }
      guard i == count - 1 else {
        body(change)
        continue
      }
      let position = ChangePosition(
        log: LogPosition(replid: replid, offset: end.offset, database: database), skipped: 0)
      body(
        Change(
          position: position, database: change.database, key: change.key, command: change.command,
          arguments: change.arguments,
          cause: change.cause, oldValue: change.oldValue, newValue: change.newValue))
    }
    skip = 0
    unit.removeAll(keepingCapacity: true)
  }
}

extension Change.Cause {
  /// - Parameter spelling: the name of an effect as the log has it, in the mixed case that marks its keyspace event
  fileprivate init(spelling: Bytes) {
    switch spelling.array.withUnsafeBytes(Effects.removalKind(ofSpelling:)) {
    case .expired?: self = .expiry
    case .evicted?: self = .eviction
    default: self = .command
    }
  }
}
