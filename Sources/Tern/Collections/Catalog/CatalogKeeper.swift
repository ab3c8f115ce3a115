package import TernEngine
internal import TernIndex
package import TernNode

// How the catalog follows the program's types:
//
// 1. A declaration adds a `StoredType` to the node's `CatalogKeeper` (this file).
// 2. The keeper compares the types with the catalog in the data. A difference that could hide stored values is a
//    `TypeConflict`. Unless an `EvidenceSearch` shows that there are no such values, the start is refused. If the type
//    or the data come later, the instance is not ready, and the collection's calls throw.
// 3. The lines of the other types are stored. A leader adds them to the transaction of its next write (`Referee`), or
//    at its next tick. A follower sends them ahead of its next write (`CommitPump`), or at its next tick.
// 4. For a stored rule that no type declares, the keeper builds an index of its own (`StandInSchema`).

/// Keeps one node's types and the catalog in step. The node's lock guards it.
package final class CatalogKeeper: CatalogKeeping {
  /// A follower repeats lines that have not arrived in its data after this long.
  private static let resendMilliseconds: Int64 = 1000

  private var types: [StoredType] = []
  private var searches: [EvidenceSearch] = []
  /// The messages of the conflicts for which the present data have no evidence.
  private var dismissed: Set<String> = []
  /// The `TypeConflict.reminder`s of those conflicts.
  private var reminders: Set<CatalogLine> = []
  /// `RecordChecks.revision` and `DerivedData.generation` at the last comparison.
  @exclusivity(unchecked) private var compared: (revision: Int, generation: Int) = (0, 0)
  @exclusivity(unchecked) private var missing: CatalogChange = CatalogChange()
  /// The rules that this process has stored once. If another release removes one later, it stays removed.
  private var assertedRules: Set<CatalogRule> = []
  private var lastRequest: (link: Int, time: Int64)?
  private var loggedMessages: Set<String> = []

  /// Gives a node's program its keeper, and from then on protects Tern's own keys.
  package static func install(in core: NodeCore) {
    guard core.program.catalog == nil else { return }
    core.program.catalog = CatalogKeeper()
    core.engine.derived.checks.declare(Catalog(), rules: DeclaredRules(), in: core.engine)
  }

  static func of(_ core: NodeCore) -> CatalogKeeper? { core.program.catalog as? CatalogKeeper }

  /// Call it outside of transactions, and after the type's indexes are declared.
  static func declare(_ type: StoredType, in core: NodeCore) {
    install(in: core)
    guard let keeper: CatalogKeeper = of(core), !keeper.types.contains(where: { $0.lines == type.lines }) else {
      return
    }
    keeper.types.append(type)
    core.program.rules.formUnion(type.rules.map(\.qualifiedName))
    let declared = Catalog(lines: Set(keeper.types.flatMap(\.lines))) { _ in .max }
    core.engine.derived.checks.declare(declared, rules: DeclaredRules(), in: core.engine)
    keeper.advance(in: core.engine)
  }

  package var conflict: String? { searches.first.map(Self.error)?.message }

  @discardableResult
  package func advance(in engine: Engine) -> Bool {
    guard !engine.gates.contains(.loading) else { return false }
    if !compare(in: engine), isSearching { search(in: engine) }
    StandInSchema.updateIndexes(in: engine)
    return isSearching
  }

  package func takeMissingLines(in engine: Engine) -> CatalogChange {
    compare(in: engine)
    if !missing.isEmpty { assertedRules.formUnion(acceptedTypes.flatMap(\.rules)) }
    return missing
  }

  /// The missing lines as an entry for the leader; nil if there are none, or if they are on their way.
  ///
  /// - Parameter link: changes when the connection to the leader does
  func request(on link: Int, now: Int64, in engine: Engine) -> CommitEntry? {
    let change: CatalogChange = takeMissingLines(in: engine)
    guard !change.isEmpty else { return nil }
    if let lastRequest, lastRequest.link == link, now - lastRequest.time < Self.resendMilliseconds { return nil }
    lastRequest = (link, now)
    return CommitEntry(change)
  }

  package func command(for change: CatalogChange) -> [UInt8] {
    var bytes: [UInt8] = []
    CommitCommand.request(for: CommitBatch(sender: 0, entries: [CommitEntry(change)])).encode(into: &bytes)
    return bytes
  }

  // MARK: comparing

  private var isSearching: Bool { searches.contains { $0.state == .searching } }

  private var acceptedTypes: [StoredType] {
    types.filter { type in !searches.contains { $0.conflict.type.subject == type.subject } }
  }

  /// Begins again if the types, the catalog or all data have changed. Returns whether they have.
  @discardableResult @inline(__always)
  private func compare(in engine: Engine) -> Bool {
    guard compared != (engine.derived.checks.revision, engine.derived.generation) else { return false }
    restart(in: engine)
    return true
  }

  private func restart(in engine: Engine) {
    let checks: RecordChecks = engine.derived.checks
    if compared.generation != engine.derived.generation { dismissed = [] }
    compared = (checks.revision, engine.derived.generation)
    let conflicts: [TypeConflict] = types.flatMap {
      TypeConflict.all(of: $0, in: checks)
    }
    reminders.formIntersection(conflicts.compactMap(\.reminder))
    searches = conflicts.filter { !dismissed.contains($0.message) }.map(EvidenceSearch.init)
    search(in: engine)
  }

  private func search(in engine: Engine) {
    for index in searches.indices { searches[index].step(in: engine) }
    for search in searches where search.state == .unproven || search.state == .disproven {
      dismissed.insert(search.conflict.message)
      if search.state == .unproven, let line: CatalogLine = search.conflict.reminder { reminders.insert(line) }
    }
    searches.removeAll { dismissed.contains($0.conflict.message) }
    for search in searches where search.state == .proven && loggedMessages.insert(search.conflict.message).inserted {
      engine.delegate?.report(.log(.warning, search.conflict.message + "."))
    }
    let refusals: [(String, TernError)] = searches.filter { $0.conflict.type.jobs == nil }.map {
      ($0.conflict.type.subject.name, Self.error(of: $0))
    }
    ((engine.delegate as? NodeCore)?.program.types as? TypeRegistry)?
      .refuse(collections: Dictionary(refusals) { first, _ in first })
    missing = change(to: engine.derived.checks.stored)
  }

  private static func error(of search: EvidenceSearch) -> TernError {
    search.state == .proven
      ? TernError(.configuration, search.conflict.message + (search.example.map { " (\($0))" } ?? ""))
      : TernError(.loading, "\(search.conflict.type.name) has changed, and is being compared with the stored data")
  }

  private func change(to stored: Catalog) -> CatalogChange {
    var added: Set<CatalogLine> = []
    var removed: Set<CatalogLine> = []
    for type in acceptedTypes {
      added.formUnion(type.lines + reminders.filter { $0.subject == type.subject })
      for line in stored.lines where line.subject == type.subject {
        if let rule = CatalogRule(line) {
          if type.removedRules.contains(rule.name) { removed.insert(line) }
          if type.rules.contains(rule) { assertedRules.insert(rule) }
        } else if line.fact == .mayReplaceType {
          // A program that declares both types has not renamed one into the other.
          let isDeclared: Bool = types.contains {
            $0.subject.kind == type.subject.kind && line.details == [$0.subject.name]
          }
          if isDeclared { removed.insert(line) }
        } else if line.fact == .mayReplaceField {
          if Set(type.fields.map(\.path)).isSuperset(of: line.details) { removed.insert(line) }
        } else if line.fact == .removedRule,
          let rule: CatalogRule = type.rules.first(where: { line.details == [$0.name] })
        {
          if assertedRules.contains(rule) {
            added.remove(rule.line(version: type.version))
          } else {
            removed.insert(line)
          }
        }
      }
    }
    return CatalogChange(adding: added.subtracting(stored.lines), removing: removed.subtracting(added))
  }
}

extension CommitEntry {
  fileprivate convenience init(_ change: CatalogChange) {
    self.init(.effects(change.commands.flatMap { RESPCommand.encode($0) }))
  }
}

extension Node {
  /// Adds a job type to those that the catalog is compared with.
  package func declare(_ type: Any.Type, as description: @escaping @Sendable () -> StoredType) {
    declareOnce(type) { core in CatalogKeeper.declare(description(), in: core) }
  }
}
