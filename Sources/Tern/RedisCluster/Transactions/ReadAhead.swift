internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Chooses what a transaction reads beyond the needs of its last run. The commit only depends on the part that the
/// closure uses.
///
/// - What earlier runs have needed is read again. A closure that walks a `Set` or a `Dictionary` has another order in
///   each run.
/// - A closure that reads records one by one would take quadratic time, since each ends a run. So after many runs, it
///   gets all records that their collections have in the slot. That is tried ever more rarely, and its size is bounded
///   by the work done so far.
///
/// A closure first gets those records after 32 round trips, and only up to 32,768 records or about 8 MB.
struct ReadAhead {
  /// A round trip takes about as long as so many copies.
  private static let roundTripCost: Int = 16
  private static let records: ClosedRange<Int> = 64...32_768
  private static let bytesMax: Int = 8 << 20

  /// By the closure's names, and by those on the cluster.
  private var items: [(item: SlotCommit.KeyOrField, stored: SlotCommit.KeyOrField)] = []
  private var knownItems: Set<SlotCommit.KeyOrField> = []
  private var ranges: [RangeRead] = []
  private var knownRanges: Set<RangeRead> = []
  /// Without those that a conflict has caused.
  private(set) var readingCount: Int = 0
  /// In copies.
  private var cost: Int = 0
  /// The indexes whose buckets have been small enough.
  private var copiedIndexes: Set<[UInt8]> = []
  /// The needs of one run say little about the next, so it gets those buckets again whenever it lacks records.
  var closureVaries: Bool = false

  /// The number of records that are worth copying to save further runs.
  var recordsMax: Int { min(max(2 * cost, Self.records.lowerBound), Self.records.upperBound) }

  var isLong: Bool { readingCount >= 32 }
  var wantsCollections: Bool { isLong && readingCount.nonzeroBitCount == 1 }

  /// - Parameter attempt: without the additions of `extend`
  mutating func note(_ reading: SlotReading, for attempt: SlotAttempt, of run: RunRecord) {
    readingCount += 1
    cost += Self.roundTripCost + reading.states.count + reading.ranges.count + reading.records.count
    copiedIndexes.formUnion(reading.buckets.keys)
    let lacked: [UInt8]? = run.coverage.lackedKey
    for (i, item) in attempt.items.enumerated() where !reading.states[i].bytes.isEmpty || item.key == lacked {
      if knownItems.insert(item).inserted { items.append((item, attempt.commit.seen[i].item)) }
    }
    for range in attempt.commit.ranges.map(\.range) {
      let count: Int = range.extent == .count ? 0 : reading.ranges[range]?.count ?? 0
      guard count < Self.records.lowerBound, count > 0 || run.coverage.lackedRanges.contains(range) else { continue }
      if knownRanges.insert(range).inserted { ranges.append(range) }
    }
  }

  func extend(_ question: inout SlotAttempt, of run: RunRecord, _ locations: RecordLocations) {
    var collections: [RangeRead] = []
    if isLong, let slot: Int = question.slot {
      let placements: [RecordPlacement] = locations.collections.values.map(\.placement).sorted {
        $0.layout.name < $1.layout.name
      }
      collections = placements.compactMap { allRecords(of: $0, inSlot: slot, for: run) }
    }
    question.alsoAsk(for: items, ranges + collections)
  }

  /// nil unless it is worth asking for them now.
  private func allRecords(of placement: RecordPlacement, inSlot slot: Int, for run: RunRecord) -> RangeRead? {
    guard let bucket: Int = placement.isSpread ? Bucket.inSlot(slot) : 0 else { return nil }
    let lacksRecords: Bool = run.coverage.lackedKey.map { run.tracker.records[Bytes($0)] != nil } ?? true
    let isRepeated: Bool = closureVaries && lacksRecords && copiedIndexes.contains(placement.indexKey(bucket))
    var uses: Int {
      items.count { $0.item.key.starts(with: placement.layout.prefix) }
        + (ranges + run.coverage.ranges).count { $0.placement.schema === placement.schema }
    }
    guard isRepeated || wantsCollections && uses >= readingCount / 8 else { return nil }
    let sizes: [Int] = run.coverage.copies.states.filter { $0.key.key.starts(with: placement.layout.prefix) }.map(
      \.value.bytes.count)
    let limit: Int = min(recordsMax, Self.bytesMax / (sizes.filter { $0 > 0 }.max() ?? 1024))
    return RangeRead(head: placement.head(tree: 0), .first(limit), in: bucket, placement)
  }
}
