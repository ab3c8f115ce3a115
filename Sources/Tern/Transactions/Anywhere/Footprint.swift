internal import TernEngine
internal import TernIndex

/// What a transaction has used. If none of it has changed, the transaction would run the same way again.
struct Footprint {
  /// Keys that a query has covered, whether they exist or not.
  struct Range {
    /// That of a collection; empty for all keys.
    var prefix: Bytes
    /// The `NamedSchema.fingerprint` of the indexes that the other fields refer to.
    var schema: Int64 = 0
    /// nil for all keys with the prefix.
    var tree: Int?
    var bounds: ByteRange = .all
    var entries: Int = 0
  }

  /// Each with whether it existed. A key expires before the log says so.
  var keys: [(name: Bytes, exists: Bool)] = []
  var ranges: [Range] = []

  init() {}

  /// The engine must be as it was before the transaction.
  init(_ watch: KeyWatch, in db: borrowing Reader) {
    for key in watch.keys + watch.dependencies { keys.append((key, db.exists(key))) }
    if watch.hasUnnamedKeys { ranges.append(Range(prefix: "")) }
    for read in watch.ranges?.all ?? [] {
      var range: Range = Range(prefix: Bytes(read.set.layout.prefix))
      if let tree: Int = read.tree, let schema: any NamedSchema = read.set.schema as? any NamedSchema,
        let entries: Int = IndexView(db.database.engine, where: { $0 === read.set })?.entryCount(tree: tree, in: read.range)
      {
        range = Range(prefix: range.prefix, schema: schema.fingerprint, tree: tree, bounds: read.range, entries: entries)
      }
      ranges.append(range)
    }
  }

  /// The first key or range prefix that has changed since the transaction read it; nil if none has.
  func conflict(with changes: RecentChanges, after offset: Int64, in db: borrowing Reader) -> Bytes? {
    for key in keys where changes.hasChanged(key.name, after: offset) || db.exists(key.name) != key.exists { return key.name }
    for range in ranges where Self.hasChanged(range, by: changes, after: offset, in: db.database.engine) { return range.prefix }
    return nil
  }

  private static func hasChanged(_ range: Range, by changes: RecentChanges, after offset: Int64, in engine: Engine) -> Bool {
    guard changes.hasChanged(after: offset, where: { $0.starts(with: range.prefix) }) else { return false }
    // An instance with other indexes cannot tell whether a change is in the range.
    guard let tree: Int = range.tree,
      let view: IndexView = IndexView(engine, where: { ($0.schema as? any NamedSchema)?.fingerprint == range.schema }), view.progress == nil
    else { return true }
    let entries: Int? = view.entryCount(tree: tree, in: range.bounds)
    guard entries == range.entries || TransactionPlants.has(.ignoresRemovals) else { return true }
    guard entries != 0, !TransactionPlants.has(.ignoresPhantoms) else { return false }
    return changes.hasChanged(after: offset) { key in key.withKeyspaceBytes { view.mayHaveEntry(for: $0, tree: tree, in: range.bounds) } }
  }
}
