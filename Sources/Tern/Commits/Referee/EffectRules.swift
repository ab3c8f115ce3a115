internal import TernEngine
internal import TernIndex

/// Applies the leader's rules to the SET and DEL commands that a typed call or a closure has sent as its effects. The
/// node's lock guards it.
///
/// Other commands get the checks of any plain write (`RecordChecks`). These two are checked before they run, which
/// needs no savepoint, and the records that refer to a deleted one only count at the end of the entry.
struct EffectRules {
  /// The sender must make a check that the leader cannot make. See `Verdict.unchecked`.
  struct Unchecked: Error {}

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

  /// Runs `apply`. Throws `Unchecked` if that fails on a rule that the leader has no type for, and the sender has not
  /// said yet which rules it has checked.
  @inline(__always)
  static func askingSender<Value>(of entry: CommitEntry, in engine: Engine, _ apply: () throws -> Value) throws -> Value
  {
    let gaps: RuleGaps = engine.derived.checks.gaps
    guard !gaps.all.isEmpty else { return try apply() }
    let checked: Set<String>? = entry.footprint.checkedRules
    gaps.checkedBySender = checked ?? []
    gaps.hasRefused = false
    defer { gaps.checkedBySender = [] }
    do { return try apply() } catch {
      let mayPassWithType: Bool = gaps.hasRefused && checked == nil && CommandError(thrownBy: error).code != "DUPLICATE"
      throw mayPassWithType ? Unchecked() : error
    }
  }

  /// Whether an error only shows that a rule was broken between two writes of a closure. The leader then applies the
  /// entry again, and checks it at the end, as it does its own closures.
  static func mayHoldAtEnd(_ error: any Error, of entry: CommitEntry) -> Bool {
    ["DUPLICATE", "REFERENCE"].contains(CommandError(thrownBy: error).code) && entry.footprint.rehearsal != nil
      && entry.footprint.checkedRules == nil
  }

  /// Checks one command of an entry before it runs. Returns false if it needs the checks of a plain write instead.
  ///
  /// - Parameter deleted: gets the records for `enforce`
  func check(
    _ command: [ArgumentView], _ record: UnsafeMutablePointer<CommandRecord>, of entry: CommitEntry,
    noting deleted: inout [RecordAddress], in database: TernEngine.Database
  ) throws -> Bool {
    guard database.index == 0, command.count > 1 else { return false }
    switch record.pointee.fullName {
    case "set":
      guard OwnKey(command[1].buffer) == nil else { return false }
      try check(set: command, of: entry, in: database)
      return true
    case "del":
      guard command.dropFirst().allSatisfy({ OwnKey($0.buffer) == nil }) else { return false }
      let gaps: RuleGaps = database.engine.derived.checks.gaps
      for key in command.dropFirst() where !gaps.all.isEmpty && database.peek(database.key(key.buffer)) != nil {
        try gaps.check(removing: Array(key.buffer), in: database.engine)
      }
      deleted += targets(deletedBy: command, in: database)
      return true
    // Only Tern's own code sends these, since a closure that changes the catalog fails in its rehearsal.
    case "sadd", "srem": return OwnKey(command[1].buffer) == .catalog
    default: return false
    }
  }

  private func check(set: [ArgumentView], of entry: CommitEntry, in database: TernEngine.Database) throws {
    let (key, json): (RawBytes, RawBytes) = (set[1].buffer, set[2].buffer)
    let option: RawBytes? = set.count > 3 ? set[3].buffer : nil
    if option?.elementsEqual("NX".utf8) == true {
      if database.peek(database.key(key)) != nil { return }
    } else if option?.elementsEqual("KEEPTTL".utf8) != true {
      try checkReplacement(at: key, by: json, expires: option != nil, of: entry, in: database)
    }
    try check(json, at: key, in: database)
    try checkUnique(json, at: key, for: entry, in: database.engine)
  }

  /// The checks of a SET without NX or KEEPTTL, which may erase fields of a stored record, or give it a lifetime.
  private func checkReplacement(
    at key: RawBytes, by json: RawBytes, expires: Bool, of entry: CommitEntry, in database: TernEngine.Database
  ) throws {
    let isUpsert: Bool = entry.footprint.rehearsal == nil
    guard isUpsert || expires, let old: Entry = database.peek(database.key(key)) else { return }
    let hadExpiry: Bool = old.hasExpiry
    // Only the sender's type can tell whether it has set a missing field to nil, or does not know that field.
    if isUpsert, old.type == .string, !old.withStringBytes({ JSONMembers.areKept(of: $0, in: json) }) {
      throw Unchecked()
    }
    if expires, !hadExpiry { try database.engine.derived.checks.checkRemoval(of: Array(key), in: database.engine) }
  }

  /// Throws if a record would get a new reference to one that is missing, or would break a rule that only the catalog
  /// has.
  func check(_ json: RawBytes, at key: RawBytes, in database: TernEngine.Database) throws {
    for schema in schemas { try schema.checkReferences(of: json, at: key, in: database) }
    guard !database.engine.derived.checks.gaps.all.isEmpty, !DocumentLayout.isForeign(json) else { return }
    try database.engine.derived.checks.gaps.check(storingRecord: Array(json), at: Array(key), in: database.engine)
  }

  /// Throws if a record would violate one of the leader's unique indexes, even if the sender has not declared that
  /// index. Throws `Unchecked` if the sender relies on a unique index that the leader cannot check.
  private func checkUnique(_ json: RawBytes, at key: RawBytes, for entry: CommitEntry, in engine: Engine) throws {
    let view = IndexView(engine) {
      $0.layout.hasUniqueIndex && $0.layout.id(of: key) != nil && !($0.schema is StandInSchema)
    }
    guard view != nil || !entry.uniqueIndexes.isEmpty else { return }
    guard let view, let id: [UInt8] = view.set.layout.id(of: key) else { throw Unchecked() }
    if !entry.uniqueIndexes.isEmpty, (view.set.schema as? any NamedSchema)?.enforces(entry.uniqueIndexes) != true {
      throw Unchecked()
    }
    do {
      try view.checkUnique(Bytes(keyspaceBytes: json), id: id)
    } catch is DocumentError {
      // The leader's version of the program cannot read this record, so only the sender can check its unique values.
      guard entry.uniqueIndexes.isEmpty else { throw Unchecked() }
    }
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
    // The sender has not seen the records that only the leader's rules remove.
    database.engine.derived.checks.gaps.checkedBySender = []
    try db.delete(
      withReferrers: targets.filter { database.peek($0.key) == nil }, checked: entry.footprint.regions.map(\.prefix))
    for target in targets where database.peek(target.key)?.hasExpiry == true {
      try database.engine.derived.checks.checkRemoval(of: target.key.array, in: database.engine)
    }
  }
}
