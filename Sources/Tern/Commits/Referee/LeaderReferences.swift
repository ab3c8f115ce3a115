internal import TernEngine
internal import TernIndex

/// Enforces the references between records (foreign keys) that the leader's program has declared. The node's lock
/// guards it.
///
/// The references also apply to entries from an instance that has not declared them. Such an instance sends plain SET
/// and DEL commands, so the leader has to recognize the affected records in those commands.
struct LeaderReferences {
  /// The engine's key followers, such as index sets, at the time when `schemas` was computed. They are kept to detect
  /// when `schemas` is out of date.
  private var followers: [any KeyFollower] = []
  /// The schemas of the collections that take part in references.
  private var schemas: [any NamedSchema] = []

  /// Recomputes `schemas` if the set of declared collections has changed since the last call.
  mutating func update(from engine: Engine) {
    guard !followers.elementsEqual(engine.derived.followers, by: { $0 === $1 }) else { return }
    followers = engine.derived.followers
    schemas = followers.compactMap { ($0 as? IndexSet)?.schema as? any NamedSchema }.filter { $0.hasReferences }
  }

  /// Throws if a SET command would give a record a new reference to a record that does not exist.
  func check(set: [ArgumentView], in database: TernEngine.Database) throws {
    guard !schemas.isEmpty else { return }
    let isOnlyIfAbsent: Bool = set.count > 3 && set[3].buffer.elementsEqual("NX".utf8)
    if isOnlyIfAbsent, database.peek(database.key(set[1].buffer)) != nil { return }
    try check(set[2].buffer, at: set[1].buffer, in: database)
  }

  func check(_ json: RawBytes, at key: RawBytes, in database: TernEngine.Database) throws {
    for schema in schemas { try schema.checkReferences(of: json, at: key, in: database) }
  }

  /// Returns the records that a DEL command is about to delete and that other records may refer to. Records that have
  /// already expired are left out. The result is empty for any other command.
  func targets(deletedBy command: [ArgumentView], in database: TernEngine.Database) -> [RecordAddress] {
    guard !schemas.isEmpty, database.index == 0 else { return [] }
    guard command.first?.buffer.elementsEqual("DEL".utf8) == true else { return [] }
    return command.dropFirst().compactMap { key in
      schemas.lazy.compactMap { $0.target(at: key.buffer) }.first { database.peek($0.key) != nil }
    }
  }

  /// Applies the on-delete rules, such as cascades, to the records that refer to the deleted `targets`.
  ///
  /// Call this inside a transaction that is rolled back if it throws, and only after all of the entry's writes. A
  /// sender that knows the rules deletes a record first and its dependent records afterwards, so an earlier check would
  /// still find those dependents.
  func enforce(afterDeleting targets: [RecordAddress], by entry: CommitEntry, in db: borrowing Writer) throws {
    let database: TernEngine.Database = db.database
    try db.delete(
      withReferrers: targets.filter { database.peek($0.key) == nil }, checked: entry.footprint.regions.map(\.prefix))
  }
}
