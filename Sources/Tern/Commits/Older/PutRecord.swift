internal import TernEngine
internal import TernIndex

/// Writes a record on the leader, if the leader's unique indexes allow it. It knows the collection by its name, as the
/// sender may run another version of the program. Only earlier releases and `PlainLeader` send it.
struct PutRecord: CustomCommand {
  static let name: String = "TERN.PUT"
  static let summary: String = "Writes a record of a collection, unless that violates a unique index."

  enum Condition: String, Codable {
    case any
    /// The key does not exist.
    case new
    /// The key holds `old`. It keeps its lifetime.
    case equal
  }

  var collection: String
  var key: Bytes
  var value: Bytes
  var condition: Condition
  var old: Bytes
  /// The lifetime; 0 for none.
  var milliseconds: Int64
  /// Those that the sender relies on, as `RecordSchema.uniqueIndexes` has them. If the leader cannot enforce one, it
  /// writes nothing.
  var uniqueIndexes: String

  var keys: [Bytes] { [key] }

  /// The same without indexes, for any server.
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
    var references = LeaderReferences()
    if db.database.index == 0 { references.update(from: db.database.engine) }
    try value.withKeyspaceBytes { json in
      try key.withKeyspaceBytes { try references.check(json, at: $0, in: db.database) }
    }
    var missing: [Substring] = uniqueIndexes.split(separator: "; ")
    if let view: IndexView = IndexView(
      db.database.engine, where: { $0.layout.name == collection && $0.layout.hasUniqueIndex }),
      db.database.index == 0, let id: [UInt8] = key.withKeyspaceBytes(view.set.layout.id)
    {
      do {
        try view.checkUnique(value, id: id)
        missing.removeAll { view.set.layout.uniqueIndexNames.contains(String($0)) }
      } catch let error as DocumentError {
        // This version cannot read the record, so its indexes say nothing about it.
        if missing.contains(where: { view.set.layout.uniqueIndexNames.contains(String($0)) }) {
          throw TernError(error.code, "the leader cannot check its unique indexes for '\(key)', which \(error.reason)")
        }
      }
    }
    if let index: Substring = missing.first {
      throw TernError(line: "NOINDEX the leader cannot check the unique index \(index) for '\(key)'")
    }
    return try db.run(plain)
  }
}
