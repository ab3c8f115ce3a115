internal import TernEngine
internal import TernIndex

/// A command that writes a record on the leader, unless the record violates one of the leader's unique indexes. It
/// identifies the collection by name, since the sender may run another version of the program. Only `PlainLeader` sends
/// it.
struct PutRecord: CustomCommand {
  static let name: String = "TERN.PUT"
  static let summary: String = "Writes a record of a collection, unless that violates a unique index."

  enum Condition: String, Codable {
    case any
    /// The key must not exist.
    case new
    /// The key must hold the value `old`. The write keeps the key's expiry time.
    case equal
  }

  var collection: String
  var key: Bytes
  var value: Bytes
  var condition: Condition
  /// The value that the condition `equal` expects.
  var old: Bytes
  /// The record's time to live in milliseconds, or 0 if it does not expire.
  var milliseconds: Int64
  /// The unique indexes that the sender relies on, in the format of `RecordSchema.uniqueIndexes`. If the leader cannot
  /// enforce all of them, it writes nothing.
  var uniqueIndexes: String

  var keys: [Bytes] { [key] }

  /// The write as an ordinary conditional SET, which checks no indexes and so also works on servers other than Tern.
  /// The command's result is false if the condition does not hold.
  var plain: KeyspaceCommand<Bool> {
    var request: KeyspaceRequest = KeyspaceRequest("SET")
    request.add(key)
    request.add(value)
    switch condition {
    case .any: break
    case .new: request.token("NX")
    case .equal:
      request.token("IFEQ")
      request.add(old)
      request.token("KEEPTTL")
    }
    if milliseconds > 0 {
      request.token("PX")
      request.add(milliseconds)
    }
    return KeyspaceCommand(request) { !$0.isNull }
  }

  /// Returns whether the key meets the condition.
  func isAllowed(in db: borrowing Writer) -> Bool {
    switch condition {
    case .any: true
    case .new: !db.exists(key)
    case .equal: (try? db.get(key, as: Bytes.self)) == old
    }
  }

  func run(_ db: borrowing Writer) throws -> Bool {
    let engine: Engine = db.database.engine
    try CommitCommand.checkSender(engine.caller.flatMap { engine.access.users[$0] }, of: Self.name, in: engine)
    guard isAllowed(in: db) else { return false }
    var rules = EffectRules()
    if db.database.index == 0 { rules.update(from: db.database.engine) }
    try value.withKeyspaceBytes { json in
      try key.withKeyspaceBytes { try rules.check(json, at: $0, in: db.database) }
    }
    var uncheckedIndexes: [Substring] = uniqueIndexes.split(separator: "; ")
    if let view: IndexView = IndexView(
      db.database.engine,
      where: { $0.layout.name == collection && $0.layout.hasUniqueIndex && $0.schema is any NamedSchema }),
      db.database.index == 0, let id: [UInt8] = key.withKeyspaceBytes(view.set.layout.id)
    {
      do {
        try view.checkUnique(value, id: id)
        uncheckedIndexes.removeAll { view.set.layout.uniqueIndexNames.contains(String($0)) }
      } catch let error as DocumentError {
        // The leader's version of the program cannot decode the record, so it cannot check its indexes for it. That is
        // only an error if the sender relies on one of those indexes.
        if uncheckedIndexes.contains(where: { view.set.layout.uniqueIndexNames.contains(String($0)) }) {
          throw TernError(error.code, "the leader cannot check its unique indexes for '\(key)', which \(error.reason)")
        }
      }
    }
    if let index: Substring = uncheckedIndexes.first {
      throw TernError(line: "NOINDEX the leader cannot check the unique index \(index) for '\(key)'")
    }
    if milliseconds > 0, db.database.index == 0, db.database.peek(key)?.hasExpiry == false {
      try engine.derived.checks.checkRemoval(of: key.array, in: engine)
    }
    engine.derived.checks.isSuspended = key.withKeyspaceBytes(OwnKey.init) == nil
    defer { engine.derived.checks.isSuspended = false }
    return try db.run(plain)
  }
}
