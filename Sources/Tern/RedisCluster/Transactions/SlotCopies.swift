internal import TernEngine
internal import TernSharding

/// What a transaction knows of its slot. Records have the keys that they have on a node.
struct SlotCopies {
  typealias States = [SlotCommit.KeyOrField: SlotCommit.State]

  /// These and `ranges` have all existed at one moment.
  private(set) var states: States = [:]
  private(set) var ranges: [RangeRead: RangeRead.State] = [:]
  /// That moment was during this call.
  private(set) var isFresh: Bool = false
  /// The likely values of other keys, such as counters of ids. A closure's own reads do not accept them.
  var assumed: States = [:]
  /// The keys that have existed at any moment of this call. New ids skip them.
  var taken: Set<[UInt8]> = []
  /// Those among them that the closure has tried to add, and that were found in another bucket.
  private(set) var takenElsewhere: Set<[UInt8]> = []
  /// The collections that the closure queries.
  var indexed: [any PlacedSchema] = []
  /// The collections whose records in this slot all have a copy, by the keys of their indexes.
  private(set) var buckets: [[UInt8]: BucketCopy] = [:]
  var newNames: NewNames = NewNames()
  var windows: RangeWindows = RangeWindows()
  /// The ranges of referrers that no other bucket has.
  var searchedElsewhere: Set<RangeRead> = []
  /// The records that were found to have unique values which the closure writes.
  var holders: [UniqueValue: Duplicate.Holder] = [:]
  /// The keys that were found for ids with several spellings.
  var spellings: [IDSpellings: Bytes] = [:]

  mutating func replace(
    by states: States, ranges: [RangeRead: RangeRead.State] = [:], buckets: [[UInt8]: BucketCopy] = [:], isFresh: Bool
  ) {
    self.states = states
    self.ranges = ranges
    self.isFresh = isFresh
    self.buckets = buckets
    windows.closeCut(in: ranges)
    for (item, state) in states {
      if !state.bytes.isEmpty { taken.insert(item.key) }
      if assumed[item] != nil { assumed[item] = state }
    }
  }

  /// Notes a record that another bucket has, although the closure has found its id to be free.
  mutating func noteRival(at item: SlotCommit.KeyOrField) {
    takenElsewhere.insert(item.key)
    states[item] = nil
  }

  /// What the closure finds at a key or hash field.
  subscript(item: SlotCommit.KeyOrField) -> SlotCommit.State { states[item] ?? assumed[item] ?? .absent(item) }
}

/// The server's answer to a `SlotCommit` that it has not applied: the slot at one moment.
struct SlotReading {
  /// For each key or hash field that the commit has seen.
  let states: [SlotCommit.State]
  private(set) var ranges: [RangeRead: RangeRead.State] = [:]
  /// The records in the ranges.
  private(set) var records: [(key: [UInt8], bucket: Int, state: SlotCommit.State)] = []
  /// From the ranges without bounds, unless these were cut.
  private(set) var buckets: [[UInt8]: BucketCopy] = [:]
  /// In milliseconds since 1970.
  let time: Int64

  init(_ reply: BucketReply, to commit: SlotCommit) throws(TernError) {
    guard let items: [Reply] = reply[0].elements, let found: [Reply] = reply[1].elements,
      items.count == commit.seen.count,
      found.count == commit.ranges.count
    else { throw TernError(.other, "the server did not answer as expected") }
    states = items.map(Self.state)
    time = reply.time
    for (range, answer) in zip(commit.ranges.map(\.range), found) {
      let rows: [Reply] = answer[2].elements ?? []
      ranges[range] = RangeRead.State(
        fingerprint: answer[0].bytes?.array ?? [], count: answer[1].integer ?? 0,
        lastEntry: rows.last?[2].bytes?.array ?? [])
      for row in rows {
        records.append((range.placement.key(inEntry: row[2].bytes?.array ?? []), range.bucket, Self.state(row)))
      }
      guard range.isUnbounded, ranges[range].map(range.isCut) == false else { continue }
      buckets[range.indexKey] = BucketCopy(records.suffix(rows.count).map { ($0.key, $0.state) }, range.placement)
    }
  }

  private static func state(_ reply: Reply) -> SlotCommit.State {
    SlotCommit.State(bytes: reply[0].bytes?.array ?? [], expiry: Int64(reply[1].integer ?? -2))
  }
}
