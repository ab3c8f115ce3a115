internal import TernEngine
internal import TernIndex

/// The references that the leader has declared. They also hold for a sender that lacks them, and whose entries are
/// plain SETs and DELs.
struct LeaderReferences {
  /// Those from which `schemas` was derived.
  private var followers: [any KeyFollower] = []
  private var schemas: [any NamedSchema] = []

  /// Notices collections that were declared since the last call.
  mutating func update(from engine: Engine) {
    guard !followers.elementsEqual(engine.derived.followers, by: { $0 === $1 }) else { return }
    followers = engine.derived.followers
    schemas = followers.compactMap { ($0 as? IndexSet)?.schema as? any NamedSchema }.filter { $0.hasReferences }
  }

  /// Throws if a SET gives a record a new reference to a missing one.
  func check(set: [ArgumentView], in database: TernEngine.Database) throws {
    guard !schemas.isEmpty else { return }
    if set.count > 3, set[3].buffer.elementsEqual("NX".utf8), database.peek(database.key(set[1].buffer)) != nil {
      return
    }
    try check(set[2].buffer, at: set[1].buffer, in: database)
  }

  func check(_ json: RawBytes, at key: RawBytes, in database: TernEngine.Database) throws {
    for schema in schemas { try schema.checkReferences(of: json, at: key, in: database) }
  }

  /// The records that a command will delete, if others may refer to them. A record that has expired is not among them.
  func targets(deletedBy command: [ArgumentView], in database: TernEngine.Database) -> [RecordAddress] {
    guard !schemas.isEmpty, database.index == 0, command.first?.buffer.elementsEqual("DEL".utf8) == true else {
      return []
    }
    return command.dropFirst().compactMap { key in
      schemas.lazy.compactMap { $0.target(at: key.buffer) }.first { database.peek($0.key) != nil }
    }
  }

  /// Applies the rules for deleted records, in a transaction that an error undoes. It follows all effects of the entry,
  /// since a sender that knows the rules deletes a record before those that cascade from it.
  func enforce(afterDeleting targets: [RecordAddress], by entry: CommitEntry, in db: borrowing Writer) throws {
    let database: TernEngine.Database = db.database
    try db.delete(
      withReferrers: targets.filter { database.peek($0.key) == nil }, checked: entry.footprint.regions.map(\.prefix))
  }
}
