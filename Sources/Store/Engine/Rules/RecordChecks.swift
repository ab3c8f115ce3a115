// How a write that names keys, instead of records, is kept from damaging the records:
//
// 1. `RecordChecks` (this file) knows which keys need a check: those of Tern itself (`OwnKey`), and those of
//    collections with rules, according to the program's types and the `Catalog` in the data.
// 2. Before such a key changes, its state is noted. Afterwards a check compares the two states, so it does not need to
//    know what the write has done. `RecordRules` checks the rules of the program's types, and `RuleGaps` the others.
// 3. A command is checked at once, and undone if it fails (`RecordChecks+Commands.swift`). The writes of a closure are
//    checked when it ends, so their order does not matter (`RecordChecks+Closures.swift`).
// 4. A flush keeps the catalog (`RecordChecks+Databases.swift`).
//
// The typed calls, such as `insert`, check their own type's rules before they write. So does a leader for the SET and
// DEL of another instance's transaction. Both ask `RuleGaps` directly.

/// A follower whose keys hold records, which clients must not damage.
package protocol RecordGuard: KeyFollower {
  /// Whether the key, as it is now, may hold data that do not look like a record; nil if it is not the key of a record.
  func toleratesForeignValue(at key: UnsafeRawBufferPointer, _ access: DerivedAccess) -> Bool?
  /// Why the entry could not be added to database 0; nil if it could.
  func objection(to entry: Entry) -> String?
}

/// The rules of one engine's records, and the state of the check that is running. Used under the node's lock.
package final class RecordChecks {
  static let advice: String = "An administrator can force the write after CLIENT FORCE-RECORDS ON"

  /// The catalog in the data.
  package private(set) var stored: Catalog = Catalog()
  /// The types of this node's program.
  package private(set) var declared: Catalog = Catalog()
  /// Changes with `stored` and with `declared`.
  @exclusivity(unchecked) package private(set) var revision: Int = 0
  package let gaps: RuleGaps = RuleGaps()
  private(set) var rules: (any RecordRules)?

  /// The present writes have been checked already, or are meant to pass unchecked.
  @exclusivity(unchecked) package var isSuspended: Bool = false
  /// The present commands come from another instance's program, although their connection may be like a client's.
  @exclusivity(unchecked) package var servesProgram: Bool = false
  /// A client's command is running, and an index calls `refuse` if it cannot read the new value.
  @exclusivity(unchecked) package internal(set) var isChecking: Bool = false
  var tolerantKeys: Set<[UInt8]> = []
  var refusal: CommandError?
  /// Why the running script must be stopped and undone.
  @exclusivity(unchecked) var scriptRefusal: CommandError?
  /// The checks that wait for the end of the running closure, and the keys and states that they cover.
  @exclusivity(unchecked) var deferred: (checks: [RecordRules.Check], keys: Set<[UInt8]>) = ([], [])
  /// A closure has changed a key with rules by a plain write since this was last reset.
  @exclusivity(unchecked) package var sawPlainWrite: Bool = false

  /// The prefixes of the collections that have rules, and of those that references lead to.
  @exclusivity(unchecked) private var prefixes: (ruled: [[UInt8]], targets: [[UInt8]]) = ([], [])
  /// The prefixes of the `RecordGuard`s.
  @exclusivity(unchecked) private(set) var guardedPrefixes: [[UInt8]] = []
  /// The number of members of the catalog's key when it was last read.
  private var storedCount: Int = 0
  /// A tool is copying a server to this one, key by key, and has brought the catalog. The other keys must pass although
  /// this node lacks their types.
  private var receivesCopy: Bool = false
  var isInstalled: Bool = false

  // MARK: what is known

  /// Makes the program's types known.
  package func declare(_ types: Catalog, rules: any RecordRules, in engine: Engine) {
    declared = types
    self.rules = rules
    receivesCopy = false
    update(in: engine)
  }

  /// Makes clients' commands ask the `RecordGuard` that follows this prefix.
  package func guardKeys(beginningWith prefix: [UInt8], in engine: Engine) {
    if !guardedPrefixes.contains(prefix) { guardedPrefixes.append(prefix) }
    engine.hot.pointee.guardedKeys = DerivedData.bits(of: guardedPrefixes)
    install(in: engine)
  }

  /// Reads the catalog again, also after the present transaction if that is undone.
  package func catalogMayHaveChanged(in engine: Engine) {
    readCatalog(in: engine)
    if engine.hostTransaction.restorable != nil {
      engine.afterUndo { [unowned engine] in self.readCatalog(in: engine) }
    }
  }

  /// Notices a catalog that has arrived while no command was checked, as on a server without a program.
  package func lookForCatalog(in engine: Engine) {
    if Self.lineCount(in: engine) != storedCount { readCatalog(in: engine) }
  }

  /// Database 0 has other keys now.
  func keysWereReplaced(in engine: Engine) {
    receivesCopy = false
    catalogMayHaveChanged(in: engine)
  }

  /// A client has created the catalog's key with RESTORE.
  func catalogWasRestored(in engine: Engine) {
    receivesCopy = declared.lines.isEmpty
    catalogMayHaveChanged(in: engine)
  }

  private static func lineCount(in engine: Engine) -> Int {
    engine.database(0).checked.entry(at: OwnKey.catalogKey).map { $0.type == .set ? $0.memberCount : 0 } ?? 0
  }

  private func readCatalog(in engine: Engine) {
    let count: Int = Self.lineCount(in: engine)
    guard count > 0 || storedCount > 0 else { return }
    storedCount = count
    stored = Catalog(in: engine.database(0))
    update(in: engine)
  }

  private func update(in engine: Engine) {
    revision += 1
    let binding: Catalog = receivesCopy ? Catalog() : stored
    gaps.update(stored: binding, declared: declared)
    let all: [CatalogRule] = declared.lines.compactMap(CatalogRule.init) + gaps.all.map(\.rule)
    let partitioned: [String] = declared.lines.filter { $0.fact == .type && $0.has(.partitioned) }.map(\.subject.name)
    prefixes.ruled = Set(all.map(\.collection) + partitioned).map { Array("\($0):".utf8) }
    prefixes.targets = Set(all.compactMap(\.target)).map { Array("\($0):".utf8) }
    engine.hot.pointee.ruledKeys = DerivedData.bits(of: prefixes.ruled + prefixes.targets)
    install(in: engine)
  }

  /// Whether references may lead to a record at this key.
  package func isTarget(_ key: UnsafeRawBufferPointer) -> Bool { prefixes.targets.contains(where: key.begins) }

  /// Whether a record at this key has to obey rules.
  func isRuled(_ key: UnsafeRawBufferPointer) -> Bool { prefixes.ruled.contains(where: key.begins) }

  // MARK: checks

  /// Notes the state of a key of database 0, and returns the checks to run after it has changed.
  func prepareChecks(of key: UnsafeRawBufferPointer, for write: PlainWrite, in engine: Engine) -> [RecordRules.Check] {
    guard write.stores && isRuled(key) || isTarget(key) else { return [] }
    let name: [UInt8] = Array(key)
    return [rules?.prepareCheck(of: name, for: write, in: engine), gaps.prepareCheck(of: name, for: write, in: engine)]
      .compactMap(\.self)
  }

  /// Notes the state of one of Tern's own keys, and returns the check to run after it may have changed.
  func prepareCheck(of key: [UInt8], _ kind: OwnKey, in database: Database) -> RecordRules.Check {
    guard case .counter = kind else { return { Self.refusal(toChange: key, kind) } }
    // Any write may repair a broken counter.
    guard let last: Int = database.checked.counter(at: key), last < .max else { return { nil } }
    return {
      guard let new: Int = database.checked.counter(at: key), (last ..< .max).contains(new),
        database.checked.entry(at: key)?.hasExpiry != true
      else { return Self.refusal(toChange: key, kind) }
      if key.starts(with: OwnKey.versionPrefix) { self.catalogMayHaveChanged(in: database.engine) }
      return nil
    }
  }

  static func refusal(toChange key: [UInt8], _ kind: OwnKey) -> CommandError {
    let nature: String =
      switch kind {
      case .receipt: "the receipt of a write, which keeps a failover from applying that write twice"
      case .catalog: "part of the catalog of the program's types, which only the program changes"
      case .counter: "a counter of ids or versions, which can only be raised"
      }
    return CommandError("ERR '\(printable(key))' is \(nature). \(advice)")
  }

  /// Throws if a record may refer to a key of database 0, which is about to be removed or to get a lifetime.
  package func checkRemoval(of key: [UInt8], for write: PlainWrite = PlainWrite(), in engine: Engine)
    throws(CommandError)
  {
    guard key.withUnsafeBytes(isTarget), engine.database(0).checked.entry(at: key) != nil else { return }
    try rules?.checkRemoval(of: key, for: write, in: engine)
    try gaps.check(removing: key, in: engine)
  }

  /// Whether a key of database 0 must not be evicted, because it holds a record that is no cache entry, or that
  /// another one refers to.
  func keeps(_ key: UnsafeRawBufferPointer, in engine: Engine) -> Bool {
    let isUndeclaredRecord: Bool = stored.collections.contains {
      !$0.isEvictable && $0.owns(key) && declared.collection(named: $0.name) == nil
    }
    return isUndeclaredRecord || isTarget(key) && (try? checkRemoval(of: Array(key), in: engine)) == nil
  }

  // MARK: unreadable records

  /// What `RecordGuard.toleratesForeignValue` has said before the present command.
  package func toleratesForeignValue(at key: UnsafeRawBufferPointer) -> Bool { tolerantKeys.contains(Array(key)) }

  /// Makes the present command fail.
  ///
  /// - Parameter reason: continues a sentence about the key
  package func refuse(_ key: UnsafeRawBufferPointer, _ reason: String) {
    refusal = refusal ?? Self.refusal(ofUnreadable: key, reason)
  }

  /// - Parameter reason: continues a sentence about the key
  package static func refusal(ofUnreadable key: UnsafeRawBufferPointer, _ reason: String) -> CommandError {
    // The reason may quote the value, and a line break would end the reply.
    let line = String(decoding: reason.utf8.prefix(500).map { max($0, UInt8(ascii: " ")) }, as: UTF8.self)
    return CommandError(
      "NOTCONVERTIBLE the write is refused, because after it the record '\(printable(key))' \(line). \(advice)")
  }
}
