internal import TernEngine
internal import TernIndex
internal import TernNode

/// The leader's check of the conditions. Its cost is linear in their number plus the number of changes since the
/// rehearsal.
extension Footprint {
  /// A key or a region's prefix that has changed; nil if none has. It is empty if the leader cannot tell.
  func conflict(in db: borrowing Reader, _ journal: ChangeJournal) -> Bytes? {
    var logged: Set<UInt64> = []
    for (name, state) in keys {
      guard Self.holds(state, at: name, in: db) else { return name }
      guard case .unchanged = state else { continue }
      // A field of a hash expires before the log says so.
      if let time: Int64 = rehearsal?.time,
        db.database.peek(name)?.losesFields(between: time, and: db.unixMilliseconds) == true
      {
        return name
      }
      logged.insert(name.array.withUnsafeBytes { XXH3.hash($0) })
    }
    guard !logged.isEmpty || !regions.isEmpty else { return nil }
    guard let (position, time) = rehearsal else { return "" }
    if !logged.isEmpty, let name: Bytes = journal.change(after: position, where: { logged.contains(XXH3.hash($0)) }) {
      return name
    }
    let database: TernEngine.Database = db.database
    return regions.first { $0.hasChanged(after: position, time, in: database, journal) }?.prefix
  }

  private static func holds(_ state: State, at name: Bytes, in db: borrowing Reader) -> Bool {
    switch state {
    case .absent: return db.database.peek(name) == nil
    case .present, .unchanged: return db.database.peek(name) != nil
    case .field(let field, let value): return (try? db.hget(name, field: field)) == value
    case .string(let value, let expiry):
      guard let entry: Entry = db.database.peek(name), entry.type == .string else { return false }
      if let expiry, expiry != entry.expiry ?? 0 { return false }
      return entry.withStringBytes { value.array.withUnsafeBytes($0.compare) == 0 }
    }
  }
}

extension Footprint.Region {
  fileprivate func hasChanged(
    after position: HistoryPosition, _ time: Int64, in database: TernEngine.Database, _ journal: ChangeJournal
  )
    -> Bool
  {
    if let view: IndexView = indexes(in: database.engine, where: { $0.whole == schema }) {
      return Self.haveChanged(ranges, of: view, after: position, time, in: database, journal)
    }
    // This comes first, since other declarations may count differently even if nothing has changed.
    guard
      nextExpiry ?? .max <= database.now
        || journal.change(after: position, where: { $0.starts(with: prefix.array) }) != nil
    else {
      return false
    }
    guard let view: IndexView = indexes(in: database.engine, where: { _ in true }),
      let translated: [Footprint.TreeRange] = (view.set.schema as? any NamedSchema)?.fingerprints.translate(ranges)
    else { return true }
    return Self.haveChanged(translated, of: view, after: position, time, in: database, journal)
  }

  private static func haveChanged(
    _ ranges: [Footprint.TreeRange], of view: IndexView, after position: HistoryPosition, _ time: Int64,
    in database: TernEngine.Database,
    _ journal: ChangeJournal
  ) -> Bool {
    var occupied: [(tree: Int, range: ByteRange)] = []
    for range in ranges {
      let entries: Int? = view.entryCount(tree: range.tree, in: range.bounds)
      guard entries == range.entries || TransactionPlants.has(.ignoresRemovals) else { return true }
      if entries != 0 { occupied.append((range.tree, range.bounds)) }
    }
    guard !occupied.isEmpty else { return false }
    let union = RangeUnion(occupied)
    // A record expires before the log says so.
    if view.hasExpiry(between: time, and: database.now, in: union), !TransactionPlants.has(.ignoresExpiry) {
      return true
    }
    return !TransactionPlants.has(.ignoresPhantoms)
      && journal.change(after: position) { view.mayHaveEntry(for: $0, in: union) } != nil
  }

  /// nil if the region has no ranges, or no complete indexes could check them.
  func indexes(in engine: Engine, where fits: (IndexFingerprints) -> Bool) -> IndexView? {
    guard !ranges.isEmpty else { return nil }
    let view = IndexView(engine) {
      $0.layout.prefix == prefix.array && (($0.schema as? any NamedSchema)?.fingerprints).map(fits) == true
    }
    return view?.progress == nil ? view : nil
  }
}
