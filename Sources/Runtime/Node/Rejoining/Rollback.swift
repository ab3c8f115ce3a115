internal import TernEngine
internal import TernFormats

/// The commands that take the data back to an earlier offset of the log. They give each key that has changed since a checkpoint its old
/// value, and then repeat the log from there. Indexes follow them like any other write.
struct Rollback {
  private struct Key: Hashable {
    let database: Int
    let name: [UInt8]
  }

  private(set) var commands: [[[UInt8]]] = []
  /// The log after the offset has more than messages.
  private(set) var undoesWrites: Bool = false

  /// nil if the values are too large, or if whole databases, functions or definitions have changed.
  init?(to offset: Int64, from checkpoint: Checkpoint, in engine: Engine) {
    let start: Int64 = checkpoint.offset
    var database: Int = checkpoint.database
    guard engine.log.endOffset - start <= Checkpoints.bytesMax,
      let kept: [[[UInt8]]] = Self.commands(in: start..<offset, of: engine.log),
      let tail: [[[UInt8]]] = Self.commands(in: offset..<engine.log.endOffset, of: engine.log),
      let repeated: [Key] = Self.changedKeys(of: kept, &database, engine),
      let undone: [Key] = Self.changedKeys(of: tail, &database, engine)
    else { return nil }
    undoesWrites = !undone.isEmpty
    var seen: Set<Key> = []
    let keys: [Key] = (repeated + undone).filter { seen.insert($0).inserted }
    // All go first, so that no two records share a unique value in between.
    for key in keys { commands += [Self.select(key.database), [Array("UNLINK".utf8), key.name]] }
    guard restore(keys, from: checkpoint.snapshot, engine) else { return nil }
    commands += [Self.select(checkpoint.database)] + kept
  }

  private mutating func restore(_ keys: [Key], from snapshot: Snapshot, _ engine: Engine) -> Bool {
    var writer: RDBWriter = RDBWriter(options: .init(checksum: false, compression: false))
    var bytes: Int = 0
    for key in keys {
      guard snapshot.databases.indices.contains(key.database) else { return false }
      guard let entry: Entry = key.name.withUnsafeBytes(snapshot.reader(of: key.database).entry) else { continue }
      bytes += engine.database(key.database).memoryUsage(of: entry, samples: 16)
      guard bytes <= Checkpoints.bytesMax else { return false }
      let expiry: [UInt8] = Array("\(entry.expiry ?? 0)".utf8)
      commands.append(Self.select(key.database))
      commands.append([Array("RESTORE".utf8), key.name, expiry, ValuePayload.encode(entry, with: &writer), Array("ABSTTL".utf8)])
    }
    return true
  }

  private static func select(_ database: Int) -> [[UInt8]] { [Array("SELECT".utf8), Array("\(database)".utf8)] }

  private static func name(of command: [[UInt8]]) -> String { String(decoding: command.first ?? [], as: UTF8.self).uppercased() }

  /// Without MULTI and EXEC.
  private static func commands(in range: Range<Int64>, of log: Log) -> [[[UInt8]]]? {
    guard let bytes: [UInt8] = log.bytes(from: range.lowerBound, limit: range.count) else { return nil }
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    parser.append(bytes)
    var commands: [[[UInt8]]] = []
    while let words: [RESPValue] = (try? parser.next())?.elements { commands.append(words.map { $0.bytes ?? [] }) }
    return parser.bufferedByteCount == 0 ? commands.filter { !["MULTI", "EXEC"].contains(name(of: $0)) } : nil
  }

  /// nil if a command changes something else than the keys that it names.
  private static func changedKeys(of commands: [[[UInt8]]], _ database: inout Int, _ engine: Engine) -> [Key]? {
    var keys: [Key] = []
    for command in commands {
      switch name(of: command) {
      case "PUBLISH", "SPUBLISH", "PING", "REPLCONF": continue
      case "SELECT": database = command.last.flatMap { Decimal.parse($0) }.map { Int($0) } ?? database
      case let name:
        let changed: [EffectKeys.Place] = EffectKeys.find(name, command, in: engine.table, database).changed
        guard !changed.isEmpty else { return nil }
        keys += changed.map { Key(database: $0.database, name: command[$0.index]) }
      }
    }
    return keys
  }
}
