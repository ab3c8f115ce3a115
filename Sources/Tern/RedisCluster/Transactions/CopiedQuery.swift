internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The matches that a query needs.
enum RowsNeeded: Sendable {
  case all
  case count
  case page(size: Int, after: RecordCursor?)
}

/// A query in a closure on a Redis Cluster. It needs copies of the records in its ranges of one bucket's index, and
/// then runs on the indexes of these copies as it would on a node. So it also sees what the closure has written.
struct CopiedQuery<Value: Record> {
  let search: RecordSearch<Value>
  let placement: RecordPlacement
  let bucket: Int?
  let coverage: CopyCoverage

  /// Throws unless the copies are enough. Returns the number of matches that have none, which only a count leaves.
  func require(_ needed: RowsNeeded, in db: borrowing Reader) throws -> Int {
    switch needed {
    case .page(let size, let cursor):
      if let id: [UInt8] = search.witness(of: cursor) {
        try db.require(record: Bytes(id.withUnsafeBytes(placement.layout.key)), search.schema)
      }
      let (limit, after): (Int, [UInt8]?) = try search.start(size, after: cursor)
      try requireFirst(limit, after: after, in: db)
      return 0
    case .all, .count:
      let plan: Plan = search.plan(limit: .max, isOrdered: false, in: nil)
      guard case .count = needed, plan.isExact, !plan.mayRepeat, !search.skipsUnreadable, coverage.trustsCounts else {
        _ = try require(plan.sources, .all)
        return 0
      }
      let counted: [CopyCoverage.CopiedRange] = try require(plan.sources, .count)
      if let bucket { try coverage.requireRivals(in: bucket, placement) }
      return counted.reduce(0) { $0 &+ $1.state.count &- (coverage.copiedCounts[$1.range] ?? 0) }
    }
  }

  /// Reads longer and longer beginnings of the ranges, until these have enough matches.
  private func requireFirst(_ limit: Int, after: [UInt8]?, in db: borrowing Reader) throws {
    let plan: Plan = search.plan(limit: limit, in: nil)
    let sources: [Plan.Source] = plan.sources.map { source in after.map { source.part(.after, $0) } ?? source }
    var batch: Int = limit
    while plan.isOrdered, batch < 1 << 20 {
      let cut: [CopyCoverage.CopiedRange] = try require(sources, .first(batch)).filter { $0.state.count >= batch }
      guard !cut.isEmpty else { return }
      let ends: [[UInt8]] = cut.compactMap { part in
        part.range.source.flatMap { placement.sortKey(ofEntry: part.state.lastEntry, in: $0) }
      }
      let rows: [SortedMatch] = SearchRun(search, after: after, in: try search.schema.indexes(in: db)).matches(
        limit: limit)
      if rows.count >= limit, ends.count == cut.count, !ends.contains(where: { $0.precedes(rows[limit - 1].sortKey) }) {
        return
      }
      batch = max(16, batch * 4)
    }
    _ = try require(sources, .all)
  }

  /// Also needs the records that cannot be read, any of which may match.
  private func require(_ sources: [Plan.Source], _ extent: RangeRead.Extent) throws(TernError) -> [CopyCoverage
    .CopiedRange]
  {
    var ranges: [RangeRead] = []
    if let bucket {
      ranges = sources.map { RangeRead($0, extent, in: bucket, placement) }
      let unreadable: [UInt8] = placement.head(tree: RecordPlacement.unreadableTree)
      ranges.append(RangeRead(head: unreadable, search.skipsUnreadable ? .all : .first(1), in: bucket, placement))
    }
    return try coverage.require(ranges, of: search.schema).filter { $0.range.source != nil }
  }
}

/// What a closure's records and queries mean for a Redis Cluster: the copies that it needs there, and on a node what
/// `SlotCheck` finds.
extension Reader {
  /// nil on a node that does not check slots.
  var slotTracker: KeyTracker? { direct.tracker.flatMap { $0.purpose == .footprint ? nil : $0 } }

  /// Tells the key tracker that the key belongs to a record.
  borrowing func note(record key: Bytes, _ schema: any PlacedSchema) {
    direct.tracker?.note(record: key, schema) { try? get(key, as: Bytes.self) }
  }

  /// The same, for a record whose existence the closure will learn.
  borrowing func require(record key: Bytes, _ schema: any PlacedSchema) throws(TernError) {
    guard let tracker: KeyTracker = slotTracker else { return }
    note(record: key, schema)
    try tracker.require(key)
  }

  /// Comes before each query. Returns the number of matches that are not among the copies: see `CopiedQuery`.
  @discardableResult
  borrowing func cover<Value>(_ search: RecordSearch<Value>, _ needed: RowsNeeded) throws -> Int {
    guard let tracker: KeyTracker = slotTracker, !tracker.isExempt else { return 0 }
    let placement = RecordPlacement(search.schema, isRedisCluster: tracker.isRedisCluster)
    let buckets: [Int] = search.buckets(in: placement)
    guard buckets.count <= 1 else {
      let remedy: String =
        placement.isPartitioned ? "name one value of its partition key" : "give its type a partition key"
      let reason: String =
        """
        a query of '\(placement.layout.name)' in a closure or a command needs several slots of a Redis Cluster: \
        \(remedy)
        """
      if tracker.coverage != nil { throw TernError(.severalSlots, reason) }
      tracker.note(obstacle: reason, isAboutSlots: true)
      return 0
    }
    guard let coverage: CopyCoverage = tracker.coverage else {
      for bucket in buckets { placement.indexKey(bucket).withUnsafeBytes { tracker.note($0) } }
      return 0
    }
    return try CopiedQuery(search: search, placement: placement, bucket: buckets.first, coverage: coverage).require(
      needed, in: self)
  }

  /// The same for the records that a new or changed one refers to. A reference that stays the same is not checked.
  borrowing func coverTargets<Value>(of record: Value, old: Value?, _ schema: RecordSchema<Value>) throws {
    guard let tracker: KeyTracker = slotTracker else { return }
    for reference in schema.references {
      guard let key: Bytes = try reference.key(record), !reference.isSame(key, try old.flatMap(reference.key)) else {
        continue
      }
      if tracker.isRedisCluster, let obstacle: String = schema.clusterObstacle {
        if tracker.coverage != nil { throw TernError(.severalSlots, obstacle) }
        tracker.note(obstacle: obstacle, isAboutSlots: true)
      }
      let target: any PlacedSchema = reference.targetSchema()
      try require(record: reference.spellings(of: key)?.find(in: self, target) ?? key, target)
    }
  }

  /// The same for the records that refer to one which is being removed. They must be in its slot.
  borrowing func cover<Value>(_ search: RecordSearch<Value>, referringTo target: RecordAddress) throws {
    guard let tracker: KeyTracker = slotTracker else { return }
    guard let coverage: CopyCoverage = tracker.coverage else {
      if tracker.isRedisCluster, let obstacle: String = search.schema.clusterObstacle {
        tracker.note(obstacle: obstacle, isAboutSlots: true)
      }
      return
    }
    let placement = RecordPlacement(search.schema, isRedisCluster: tracker.isRedisCluster)
    let value: [UInt8] = try get(target.key, as: Bytes.self)?.array ?? []
    let targetPlacement = RecordPlacement(target.schema, isRedisCluster: tracker.isRedisCluster)
    let slot: Int = HashSlot.of(value.withUnsafeBytes { targetPlacement.place(target.key.array, $0) }.storedKey)
    let bucket: Int? = placement.isSpread ? Bucket.inSlot(slot) : 0
    // A node has allowed references between slots, and these records have come from there.
    var isSearched: Bool = true
    for source in placement.isSpread ? search.plan(limit: .max, isOrdered: false, in: nil).sources : [] {
      let range = RangeRead(source, .all, in: bucket ?? 0, placement)
      guard !coverage.copies.searchedElsewhere.contains(range) else { continue }
      coverage.referrerSearches.append(CopyCoverage.ReferrerSearch(range: range, isNear: bucket != nil))
      isSearched = false
    }
    _ = try CopiedQuery(search: search, placement: placement, bucket: bucket, coverage: coverage).require(
      .all, in: self)
    if !isSearched { throw coverage.stop(for: "the records that refer to '\(target.key)'") }
  }
}
