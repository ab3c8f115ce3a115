internal import TernNode

/// One element of a change feed: a change to a key, or to a whole database.
public struct Change: Sendable, Hashable {
  /// The reason why a key changed.
  public enum Cause: Hashable, Sendable {
    /// A command, a script or a transaction made the change.
    case command
    /// The key expired, or some fields of the hash at the key expired.
    case expiry
    /// The leader removed the key to keep its memory use below `maxmemory`.
    case eviction
  }

  /// The position in the log just after this change. Pass it to `TernKeyspace.changes` to resume the feed from here.
  public let position: ChangePosition
  /// The number of the database that holds the key, or that the command was sent to.
  public let database: Int
  /// The key that changed. It is nil if the command changed a whole database (`FLUSHDB`), two databases (`SWAPDB`), or
  /// all of them (`FLUSHALL`). `RENAME`, and `MOVE` to another database, each appear as two changes: the first removes
  /// the old key, and the second adds the new key.
  public let key: Bytes?
  /// The name of the command as it is recorded in the log. The log holds a form whose effect does not depend on when or
  /// where it runs: `SPOP` appears as `SREM`, `EXPIRE` as `PEXPIREAT`, and an expired key as `DEL`.
  public let command: String
  /// All arguments of the logged command, including the key.
  public let arguments: [Bytes]
  /// Why the key changed. Every instance reports the same cause. A redis-server does not mark its expiries and
  /// evictions, so a node that follows a redis-server reports them as ``Cause/command``.
  public let cause: Cause
  /// The key's value before the change. It is nil if the key did not exist, or if the feed was opened without
  /// `values: true`.
  public internal(set) var oldValue: KeyspaceContent?
  /// The key's value after the change. It is nil if the key no longer exists, or if the feed was opened without
  /// `values: true`.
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

  /// Creates a position from the text of its ``description``. Returns nil if the text is not a valid position.
  public init?(_ description: String) {
    let parts = description.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 4, let offset = Int64(parts[1]), let database = Int(parts[2]), let skipped = Int(parts[3]),
      offset >= 0,
      database >= 0, skipped >= 0
    else { return nil }
    log = LogPosition(replid: String(parts[0]), offset: offset, database: database)
    self.skipped = skipped
  }

  /// The position as text that can be stored and parsed again, in the form `history:offset:database:seen`.
  public var description: String { "\(log.replid):\(log.offset):\(log.database):\(skipped)" }
  /// The number of bytes in the log before this position.
  public var offset: Int64 { log.offset }

  /// Decodes a position from a string that holds its ``description``. Throws `DecodingError` if the string is not a
  /// valid position.
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let position = ChangePosition(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "'\(text)' is not a position of a change feed"))
    }
    self = position
  }

  /// Encodes the position as a single string, its ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}
