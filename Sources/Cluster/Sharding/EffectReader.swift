package import TernEngine
internal import TernFormats

/// A key with its database.
package struct MirrorKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  package let database: Int
  package let name: [UInt8]

  package init(_ name: [UInt8], database: Int = 0) {
    self.name = name
    self.database = database
  }

  package var slot: Int { HashSlot.of(name) }
  package var description: String {
    database == 0 ? "'\(printable(name))'" : "'\(printable(name))' in database \(database)"
  }

  package static func < (a: MirrorKey, b: MirrorKey) -> Bool {
    a.database == b.database ? a.name.lexicographicallyPrecedes(b.name) : a.database < b.database
  }
}

/// A command of the log.
package struct LoggedEffect: Sendable {
  package var words: [[UInt8]]
  package var database: Int
  package var changed: [MirrorKey] = []
  /// Also those that it only reads.
  package var keys: [MirrorKey] = []
  /// It changes whole databases.
  package var isWhole = false
  /// It changes the libraries of functions.
  package var changesFunctions = false
  /// It changes the definitions of a module, such as search indexes.
  package var changesDefinitions: Bool = false

  package init(words: [[UInt8]], database: Int, changed: [MirrorKey] = [], keys: [MirrorKey] = []) {
    self.words = words
    self.database = database
    self.changed = changed
    self.keys = keys
  }
}

/// Splits the bytes of the log into commands.
package struct EffectReader {
  private let table: CommandTable
  private var parser = RESPReplyParser(limits: .trusted)
  private var isInTransaction = false
  private var end: Int64
  /// The latest position that is not within a transaction, from which another reader can continue.
  package private(set) var boundary: Int64
  /// Selected there.
  package private(set) var database: Int
  /// `next` also returns `PUBLISH` and `SPUBLISH`.
  package var includesMessages: Bool = false

  package init(_ table: CommandTable, from offset: Int64, database: Int) {
    self.table = table
    self.database = database
    end = offset
    boundary = offset
  }

  /// The beginning of a command whose rest has not arrived yet.
  package var bufferedByteCount: Int { parser.bufferedByteCount }

  package mutating func append(_ bytes: [UInt8]) {
    parser.append(bytes)
    end += Int64(bytes.count)
  }

  /// The next command that changes data, functions or definitions; nil if more bytes are needed.
  package mutating func next() throws(RESPReplyParser.Malformed) -> LoggedEffect? {
    while let value = try parser.next() {
      defer { if !isInTransaction { boundary = end - Int64(parser.bufferedByteCount) } }
      guard let words = value.elements?.map({ $0.bytes ?? [] }), let first = words.first else { continue }
      let name = String(decoding: first, as: UTF8.self).uppercased()
      switch name {
      case "MULTI": isInTransaction = true
      case "EXEC": isInTransaction = false
      case "SELECT": database = words.last.flatMap { Decimal.parse($0) }.map { Int($0) } ?? database
      case "PUBLISH", "SPUBLISH": if includesMessages { return LoggedEffect(words: words, database: database) }
      case "PING", "REPLCONF": continue
      default:
        let effect = effect(name, words)
        if !effect.changed.isEmpty || effect.isWhole || effect.changesFunctions || effect.changesDefinitions {
          return effect
        }
      }
    }
    return nil
  }

  private func effect(_ name: String, _ words: [[UInt8]]) -> LoggedEffect {
    var effect = LoggedEffect(words: words, database: database)
    if name == "FUNCTION" {
      effect.changesFunctions = true
      return effect
    }
    let found = EffectKeys.find(name, words, in: table, database)
    if found.all.isEmpty, case .module(let module)? = table.find(declared: name)?.pointee.spec.group {
      effect.changesDefinitions = module.definitions != nil
    }
    effect.isWhole = found.isWhole
    effect.changed = found.changed.map { MirrorKey(words[$0.index], database: $0.database) }
    effect.keys = found.all.map { MirrorKey(words[$0.index], database: $0.database) }
    return effect
  }
}
