internal import TernEngine
internal import TernIndex

// Adjusts the footprint of a closure, which is the set of conditions that the leader checks, after a follower has run
// the closure on top of the `PendingWrites` of earlier calls.
//
// The leader applies those writes first, and they must not count as conflicts. For a single key, the condition
// therefore becomes "the key has its pending value". An index range has no such condition, since the leader only checks
// that nothing in the range has changed. So the old and new index entries of each pending record are cut out of the
// range, leaving *gaps*, and the record's value is compared instead. An index entry contains its record's id, so no
// other record can fall into a gap.

extension Footprint {
  /// The bounds of one index entry that is cut out of a range, with the key of the entry's record.
  private typealias Gap = (key: Bytes, tree: Int, bounds: ByteRange)

  /// Rewrites the conditions so that they hold once the pending writes are applied. Returns false if no conditions can
  /// express what the closure has seen.
  ///
  /// - Parameter database: the data without the pending writes and the closure's writes, as used to build the footprint
  mutating func rebase(onto pending: PendingWrites, tracker: KeyTracker, in database: TernEngine.Database) -> Bool {
    guard pending.admits(ClosureReads(tracker, footprint: self)) else { return false }
    var seen: [Bytes] = tracker.keys + tracker.references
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

  /// Cuts the old and new index entries of the pending keys out of the region's ranges. Returns the keys whose values
  /// the leader must compare instead, or nil if this instance has no usable indexes for the region.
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
      original.ranges.contains { overlaps(gap, range: $0) }
    }
    .sorted { $0.bounds.lower.lexicographicallyPrecedes($1.bounds.lower) }
    region.ranges = original.ranges.flatMap { range in
      let parts: [ByteRange] = range.bounds.parts(between: gaps.filter { overlaps($0, range: range) }.map(\.bounds))
      return parts.map { (range.tree, $0, view.entryCount(tree: range.tree, in: $0) ?? 0) }
    }
    // An unreadable record has no index entries, but it can make a query fail. So if there is such a record, all
    // pending keys are compared, and not only those with an entry in the ranges.
    return view.unreadableCount + new.unreadableCount > 0 ? keys : gaps.map(\.key)
  }

  private static func overlaps(_ gap: Gap, range: TreeRange) -> Bool {
    guard gap.tree == range.tree else { return false }
    return gap.bounds.lower.lexicographicallyPrecedes(range.bounds.upper)
      && range.bounds.lower.lexicographicallyPrecedes(gap.bounds.upper)
  }

  /// Returns a gap for each index entry of the records at these keys, including their entries in the tree of ids.
  /// `Postings` describes the byte layout of an entry.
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
  /// Returns the parts of this range that lie outside the gaps. The last part is kept even if it is empty, because a
  /// region without any ranges would cover its whole collection.
  ///
  /// - Parameter gaps: ranges in ascending order, of which any two are either equal or disjoint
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
