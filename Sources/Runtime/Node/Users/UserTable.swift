internal import TernEngine

/// The users that commands have changed, as of one offset of the log. A removed user keeps an entry, since a
/// configuration may define it.
struct UserTable: Sendable {
  /// The auxiliary field of RDB files.
  static let fieldName: String = "tern-users"

  /// The last change of each user: `.define` or `.delete`.
  private(set) var entries: [[UInt8]: UserChange] = [:]
  /// Equal for equal entries, and 0 for none.
  private(set) var digest: UInt64 = 0
  /// The log has had a change, even if no entry is left.
  private(set) var isUsed: Bool = false

  init(_ changes: [UserChange] = []) { apply(changes) }

  /// The changes that turn any table into this one.
  var changes: [UserChange] { [.revertAll] + entries.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value) }

  mutating func apply(_ changes: [UserChange]) {
    for change in changes {
      isUsed = true
      switch change {
      case .define(let name, _), .delete(let name):
        digest ^= change.digest ^ (entries.updateValue(change, forKey: name)?.digest ?? 0)
      case .revert(let name): digest ^= entries.removeValue(forKey: name)?.digest ?? 0
      case .revertAll: (entries, digest) = ([:], 0)
      }
    }
  }
}

/// In the log and in files, each change is one RESP array.
extension UserChange {
  var name: [UInt8]? {
    switch self {
    case .define(let name, _), .delete(let name), .revert(let name): name
    case .revertAll: nil
    }
  }

  private var words: [[UInt8]] {
    switch self {
    case .define(let name, let rules): [Array("define".utf8), name] + rules
    case .delete(let name): [Array("delete".utf8), name]
    case .revert(let name): [Array("revert".utf8), name]
    case .revertAll: [Array("revert".utf8)]
    }
  }

  fileprivate var digest: UInt64 {
    SHA256.digest(RESPCommand.encode(words)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  static func encode(_ changes: [UserChange]) -> [UInt8] { changes.flatMap { RESPCommand.encode($0.words) } }

  /// nil if the bytes are malformed, or were blanked by `SecretRanges`.
  static func decode(_ bytes: [UInt8]) -> [UserChange]? {
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    parser.append(bytes)
    var changes: [UserChange] = []
    while parser.bufferedByteCount > 0 {
      guard let words: [[UInt8]] = (try? parser.next())?.elements?.map({ $0.bytes ?? [] }) else { return nil }
      switch (String(decoding: words.first ?? [], as: UTF8.self), words.count) {
      case ("define", 2...): changes.append(.define(words[1], rules: Array(words[2...])))
      case ("delete", 2): changes.append(.delete(words[1]))
      case ("revert", 2): changes.append(.revert(words[1]))
      case ("revert", 1): changes.append(.revertAll)
      default: return nil
      }
    }
    return changes
  }
}

extension RDBJob {
  /// The command that restores the users, for a base of commands; empty if there are none.
  package var usersCommand: [UInt8] {
    users.map {
      RESPCommand.encode([Array("PUBLISH".utf8), Array(UserChange.channel.utf8), UserChange.encode($0.changes)])
    } ?? []
  }
}
