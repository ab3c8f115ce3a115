internal import TernNode

/// A change of a key, or of a whole database.
public struct Change: Sendable, Hashable {
  /// What has made a change.
  public enum Cause: Hashable, Sendable {
    /// A command, a script or a transaction.
    case command
    /// The end of the key's lifetime, or of that of a hash's fields.
    case expiry
    /// The leader has removed the key to stay below `maxmemory`.
    case eviction
  }

  /// The position after this change, to continue from; see `TernKeyspace.changes`.
  public let position: ChangePosition
  /// The database that the key lies in, or that the command was sent to.
  public let database: Int
  /// Nil if the command changed a whole database (`FLUSHDB`), two (`SWAPDB`), or all (`FLUSHALL`). `RENAME`, and `MOVE`
  /// to another database, are two changes: one removes the old key, and one adds the new.
  public let key: Bytes?
  /// The command as it stands in the log, with an effect that does not depend on when or where it runs: `SPOP` appears
  /// as `SREM`, `EXPIRE` as `PEXPIREAT`, and an expired key as `DEL`.
  public let command: String
  /// All arguments, including the key.
  public let arguments: [Bytes]
  /// Why the key has changed. It is the same on every instance. A redis-server does not mark its expiries and
  /// evictions, so a node that follows one reports them as ``Cause/command``.
  public let cause: Cause
  /// The value before; nil if there was none, or if values were not asked for.
  public internal(set) var oldValue: KeyspaceContent?
  /// The value afterwards; nil if the key is gone, or if values were not asked for.
  public internal(set) var newValue: KeyspaceContent?
  var source: ChangeCoder = ChangeCoder()
}

/// A position in the log, between two changes. It is valid on every node of a cluster that shares the history. To store
/// it, keep its ``description``.
public struct ChangePosition: Hashable, Sendable, Codable, LosslessStringConvertible {
  let log: LogPosition
  /// How many changes of the transaction after `log` have been seen.
  let skipped: Int

  init(log: LogPosition, skipped: Int) {
    self.log = log
    self.skipped = skipped
  }

  /// Parses a ``description``; nil if the text is not valid.
  public init?(_ description: String) {
    let parts = description.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 4, let offset = Int64(parts[1]), let database = Int(parts[2]), let skipped = Int(parts[3]),
      offset >= 0,
      database >= 0, skipped >= 0
    else { return nil }
    log = LogPosition(replid: String(parts[0]), offset: offset, database: database)
    self.skipped = skipped
  }

  /// `history:offset:database:seen`.
  public var description: String { "\(log.replid):\(log.offset):\(log.database):\(skipped)" }
  /// The number of bytes in the log before this position.
  public var offset: Int64 { log.offset }

  /// Decodes the ``description``. Throws `DecodingError` if it is not valid.
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let position = ChangePosition(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "'\(text)' is not a position of a change feed"))
    }
    self = position
  }

  /// Writes the ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}
