/// What is known about the stored types: their fields, unique indexes and references.
///
/// The catalog is the set at the key `tern:catalog` of database 0, so replicas, backups and copies get it in order with
/// the records, and earlier releases keep it without knowing it. Each member is a `CatalogLine`. Instances add the
/// lines of their own types, which needs no coordination. A program's declarations have the same form, so that the two
/// can be compared.
package struct Catalog: Sendable {
  /// The lines of a collection that matter for writes.
  package struct Collection: Sendable {
    package let name: String
    package let prefix: [UInt8]
    /// The version whose rules bind. A later one that can still be rolled back only adds its rules on `stableFields`.
    package let version: Int
    /// The name of the type in Swift, for messages.
    package let typeName: String
    /// `integer`, `uuid` or `text`.
    package let ids: String
    package let isEvictable: Bool
    package let rules: [CatalogRule]
    /// The paths of the fields that have the same type in every version, and so mean the same in every stored record.
    package let stableFields: Set<String>

    /// Whether the key ends in an id. Other keys with the prefix, such as `ticket:count`, hold no records.
    package func owns(_ key: UnsafeRawBufferPointer) -> Bool {
      guard key.begins(with: prefix) else { return false }
      let id = UnsafeRawBufferPointer(rebasing: key[prefix.count...])
      return switch ids {
      case "integer": Decimal.parse(id) != nil
      case "uuid": id.count == 36
      default: true
      }
    }
  }

  package let lines: Set<CatalogLine>
  /// In the order of their names.
  package let collections: [Collection]

  package init() { self.init(lines: []) { _ in .max } }

  /// - Parameter finalVersion: returns the final version of a collection
  package init(lines: Set<CatalogLine>, finalVersion: (_ collection: String) -> Int) {
    self.lines = lines
    let byName: [String: [CatalogLine]] = Dictionary(grouping: lines.filter { $0.subject.kind == .collection }) {
      $0.subject.name
    }
    collections = byName.sorted { $0.key < $1.key }.compactMap { name, lines in
      Self.collection(name, lines: lines, final: finalVersion(name))
    }
  }

  /// The catalog in the data.
  init(in database: Database) {
    var lines: Set<CatalogLine> = []
    if let entry: Entry = database.checked.entry(at: OwnKey.catalogKey), entry.type == .set {
      entry.forEachMember { if let line = CatalogLine($0) { lines.insert(line) } }
    }
    self.init(lines: lines) { max(1, database.checked.counter(at: OwnKey.versionPrefix + $0.utf8) ?? 1) }
  }

  package func collection(named name: String) -> Collection? { collections.first { $0.name == name } }

  private static func collection(_ name: String, lines: [CatalogLine], final: Int) -> Collection? {
    let types: [CatalogLine] = lines.filter { $0.fact == .type && $0.details.count >= 2 }
    let settled: [CatalogLine] = types.filter { !$0.has(.reversible) || $0.version <= final }
    guard let version: Int = settled.map(\.version).max() ?? types.map(\.version).min() else { return nil }
    let current: [CatalogLine] = types.filter { $0.version == version }
    let stable: Set<String> = stableFields(in: lines)
    let rules: Set<CatalogRule> = Set(
      lines.filter { $0.version >= version }.compactMap { line in
        CatalogRule(line).flatMap { line.version == version || $0.usesOnly(stable) ? $0 : nil }
      })
    let formats: Set<String> = Set(current.map { $0.details[1] })
    return Collection(
      name: name, prefix: Array("\(name):".utf8), version: version,
      typeName: Set(current.map { $0.details[0] }).sorted().joined(separator: " or "),
      ids: formats.count == 1 ? current[0].details[1] : "text", isEvictable: current.allSatisfy { $0.has(.evictable) },
      rules: rules.sorted { $0.name < $1.name }, stableFields: stable)
  }

  private static func stableFields(in lines: [CatalogLine]) -> Set<String> {
    let fields: [Int: [CatalogLine]] = Dictionary(grouping: lines.filter { $0.fact == .field }, by: \.version)
    // Records may be stored in a version that is older than the catalog.
    guard let first: [CatalogLine] = fields[1], fields.keys.max() == fields.count else { return [] }
    let common: [CatalogLine] = first.filter { field in
      fields.values.allSatisfy { $0.contains { $0.details == field.details } }
    }
    return Set(common.compactMap(\.details.first))
  }
}

/// The lines by which a catalog changes.
package struct CatalogChange: Equatable, Sendable {
  package var added: [[UInt8]] = []
  package var removed: [[UInt8]] = []

  package init(adding added: some Sequence<CatalogLine>, removing removed: some Sequence<CatalogLine>) {
    self.added = added.map(\.text).sorted { $0.lexicographicallyPrecedes($1) }
    self.removed = removed.map(\.text).sorted { $0.lexicographicallyPrecedes($1) }
  }

  package init() {}

  package var isEmpty: Bool { added.isEmpty && removed.isEmpty }

  /// The same change as commands, for a leader on another node.
  package var commands: [[[UInt8]]] {
    let addition: [[UInt8]] = [Array("SADD".utf8), OwnKey.catalogKey] + added
    let removal: [[UInt8]] = [Array("SREM".utf8), OwnKey.catalogKey] + removed
    return [addition, removal].filter { $0.count > 2 }
  }

  /// Changes the key. If the key holds another type than a set, it stays as it is.
  package func apply(in engine: Engine) {
    let database: Database = engine.database(0)
    engine.willChange()
    OwnKey.catalogKey.withUnsafeBytes { name in
      let key: KeyView = database.key(name)
      Self.withBuffers(added) { _ = try? database.addToSet(key, added.count, $0) }
      Self.withBuffers(removed) { _ = try? database.removeFromSet(key, removed.count, $0) }
    }
    engine.derived.checks.catalogMayHaveChanged(in: engine)
  }

  /// Calls `body` with a function that returns each line, unless there are none.
  private static func withBuffers(_ lines: [[UInt8]], _ body: ((Int) -> UnsafeRawBufferPointer) -> Void) {
    guard !lines.isEmpty else { return }
    var ends: [Int] = []
    for line in lines { ends.append((ends.last ?? 0) + line.count) }
    Array(lines.joined()).withUnsafeBytes { all in
      body { UnsafeRawBufferPointer(rebasing: all[ends[$0] - lines[$0].count..<ends[$0]]) }
    }
  }
}
