internal import TernEngine
internal import TernIndex

/// The conditions of a closure that was rehearsed on `PendingWrites`.
///
/// A pending key is compared by its value. A range cannot be, since the leader only checks that nothing in it has
/// changed. So the old and new index entries of a pending record are cut out of the range, and the record is compared
/// instead. An entry contains its record's id, so no other record can hide in such a gap.
extension Footprint {
  private typealias Gap = (key: Bytes, tree: Int, bounds: ByteRange)

  /// Returns false if conditions cannot express what the closure has seen.
  ///
  /// - Parameter database: as it was before the rehearsal, like the footprint
  mutating func rebase(onto pending: PendingWrites, _ watch: KeyTracker, in database: TernEngine.Database) -> Bool {
    guard pending.admits(ClosureReads(watch, self)) else { return false }
    var seen: [Bytes] = watch.keys + watch.references
    for index in regions.indices {
      let changed: [Bytes] = pending.keys(withPrefix: regions[index].prefix)
      guard !changed.isEmpty else { continue }
      guard let cut: [Bytes] = Self.cut(changed, of: pending, from: &regions[index], in: database) else { return false }
      seen += cut
    }
    var known: Set<Bytes> = []
    let conditions: [(name: Bytes, state: State)] = seen.compactMap { key in
      pending.state(of: key).flatMap { known.insert(key).inserted ? (key, $0) : nil }
    }
    keys = conditions + keys.filter { !known.contains($0.name) }
    return true
  }

  /// Returns the keys that had or will have an entry in the ranges.
  private static func cut(
    _ keys: [Bytes], of pending: PendingWrites, from region: inout Region, in database: TernEngine.Database
  )
    -> [Bytes]?
  {
    let original: Region = region
    func indexes() -> IndexView? { original.indexes(in: database.engine) { $0.whole == original.schema } }
    var pending: PendingWrites = pending
    var new: (entries: [Gap], unreadableCount: Int)?
    _ = Rehearsal.run(in: database.engine, database: database.index) {
      pending.store(keys, in: database)
      new = indexes().map { (entries(of: keys, in: $0), $0.unreadableCount) }
    }
    guard let new, let view: IndexView = indexes() else { return nil }
    let gaps: [Gap] = (entries(of: keys, in: view) + new.entries).filter { gap in
      original.ranges.contains { overlaps(gap, $0) }
    }
    .sorted { $0.bounds.lower.lexicographicallyPrecedes($1.bounds.lower) }
    region.ranges = original.ranges.flatMap { range in
      let parts: [ByteRange] = range.bounds.parts(between: gaps.filter { overlaps($0, range) }.map(\.bounds))
      return parts.map { (range.tree, $0, view.entryCount(tree: range.tree, in: $0) ?? 0) }
    }
    // An unreadable record has no entries, but decides whether a query fails.
    return view.unreadableCount + new.unreadableCount > 0 ? keys : gaps.map(\.key)
  }

  private static func overlaps(_ gap: Gap, _ range: TreeRange) -> Bool {
    gap.tree == range.tree && gap.bounds.lower.lexicographicallyPrecedes(range.bounds.upper)
      && range.bounds.lower.lexicographicallyPrecedes(gap.bounds.upper)
  }

  /// See `Postings` for the form of the entries.
  private static func entries(of keys: [Bytes], in view: IndexView) -> [Gap] {
    var gaps: [Gap] = []
    for key in keys {
      guard let id: [UInt8] = key.array.withUnsafeBytes({ view.set.layout.id(of: $0) }) else { continue }
      gaps.append((key, 0, ByteRange(value: id)))
      let postings: Postings = id.withUnsafeBytes { view.postings(of: $0) }
      postings.forEach { posting in
        let entry: [UInt8] = Array(posting.values) + id + [UInt8(truncatingIfNeeded: id.count)]
        gaps.append((key, posting.tree, ByteRange(lower: entry, upper: entry + [0])))
      }
    }
    return gaps
  }
}

extension ByteRange {
  /// The last part stays even if it is empty, since a region without ranges covers its whole collection.
  ///
  /// - Parameter gaps: sorted, and either equal or disjoint
  fileprivate func parts(between gaps: [ByteRange]) -> [ByteRange] {
    var parts: [ByteRange] = []
    var start: [UInt8] = lower
    for gap in gaps {
      if start.lexicographicallyPrecedes(gap.lower) { parts.append(ByteRange(lower: start, upper: gap.lower)) }
      start = gap.upper
    }
    return parts + [ByteRange(lower: start, upper: upper)]
  }
}
