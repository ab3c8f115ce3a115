internal import TernEngine
internal import TernIndex
internal import TernNode

// The leader's check for conflicts, which runs under the node's lock.
//
// An entry's *footprint* lists the keys and the *regions* (key prefixes with index ranges) that its call has read, for
// a closure during the *rehearsal*, its trial run on a follower. The entry has a conflict if any of them has changed
// since. The cost of the check is linear in the size of the footprint plus the number of changes since the rehearsal.
extension Footprint {
  /// Returns a key that has changed since the call read it, or the prefix of a region that has changed. Returns nil if
  /// there is no conflict, and an empty name if there may be one but the leader cannot tell where.
  func conflict(in db: borrowing Reader, journal: ChangeJournal) -> Bytes? {
    var logged: Set<UInt64> = []
    for (name, state) in keys {
      guard Self.holds(state, at: name, in: db) else { return name }
      guard case .unchanged = state else { continue }
      // A hash field counts as gone as soon as it expires, but its deletion is only logged later. The journal would
      // miss that change, so the expiry times are checked directly.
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
    return regions.first { $0.hasChanged(after: position, time: time, in: database, journal: journal) }?.prefix
  }

  private static func holds(_ state: State, at name: Bytes, in db: borrowing Reader) -> Bool {
    switch state {
    case .absent: return db.database.peek(name) == nil
    case .present: return db.database.peek(name)?.hasExpiry == false
    case .unchanged: return db.database.peek(name) != nil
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
    after position: HistoryPosition, time: Int64, in database: TernEngine.Database, journal: ChangeJournal
  )
    -> Bool
  {
    if let view: IndexView = indexes(in: database.engine, where: { $0.whole == schema }) {
      return Self.haveChanged(ranges, of: view, after: position, time: time, in: database, journal: journal)
    }
    // The leader cannot use the sender's ranges as they are, for example because it declares different indexes. First
    // check whether anything under the prefix has changed or expired at all. Comparing entry counts first could report
    // a false conflict, because different declarations may yield different counts for unchanged data.
    let mayHaveChanged: Bool =
      nextExpiry ?? .max <= database.now
      || journal.change(after: position, where: { $0.starts(with: prefix.array) }) != nil
    guard mayHaveChanged else { return false }
    guard let view: IndexView = indexes(in: database.engine, where: { _ in true }),
      let translated: [Footprint.TreeRange] = (view.set.schema as? any NamedSchema)?.fingerprints.translate(ranges)
    else { return true }
    return Self.haveChanged(translated, of: view, after: position, time: time, in: database, journal: journal)
  }

  private static func haveChanged(
    _ ranges: [Footprint.TreeRange], of view: IndexView, after position: HistoryPosition, time: Int64,
    in database: TernEngine.Database, journal: ChangeJournal
  ) -> Bool {
    var occupied: [(tree: Int, range: ByteRange)] = []
    for range in ranges {
      let entries: Int? = view.entryCount(tree: range.tree, in: range.bounds)
      guard entries == range.entries || TransactionPlants.has(.ignoresRemovals) else { return true }
      if entries != 0 { occupied.append((range.tree, range.bounds)) }
    }
    guard !occupied.isEmpty else { return false }
    let union = RangeUnion(occupied)
    // A record counts as gone as soon as it expires, but its deletion is only logged later. The journal would miss that
    // change, so the expiry times are checked directly.
    if view.hasExpiry(between: time, and: database.now, in: union), !TransactionPlants.has(.ignoresExpiry) {
      return true
    }
    return !TransactionPlants.has(.ignoresPhantoms)
      && journal.change(after: position) { view.mayHaveEntry(for: $0, in: union) } != nil
  }

  /// Returns this node's indexes for the region's collection, provided that their fingerprints satisfy `fits`. Returns
  /// nil if the region has no index ranges, if no indexes match, or if the indexes are still being built.
  func indexes(in engine: Engine, where fits: (IndexFingerprints) -> Bool) -> IndexView? {
    guard !ranges.isEmpty else { return nil }
    let view = IndexView(engine) {
      $0.layout.prefix == prefix.array && (($0.schema as? any NamedSchema)?.fingerprints).map(fits) == true
    }
    return view?.progress == nil ? view : nil
  }
}
