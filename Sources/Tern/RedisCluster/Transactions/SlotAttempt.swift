internal import TernEngine
internal import TernIndex
internal import TernSharding

/// One run of a closure as a `SlotCommit`, with the names that its keys have on the cluster.
struct SlotAttempt {
  /// How a reading differs from what the run has had.
  enum Difference: Comparable {
    /// All that it has lacked or assumed is absent.
    case nothing
    /// Only the ranges that it has lacked have entries.
    case lackedRanges
    case other
    /// A value that was read during this call has changed.
    case conflict
  }

  private(set) var commit: SlotCommit = SlotCommit()
  /// Those of `commit.seen`, by the closure's names.
  private(set) var items: [SlotCommit.KeyOrField] = []
  /// All keys and channels on the cluster.
  private var names: [[UInt8]] = []

  /// - Parameter isQuestion: it only asks for the values that the run has used or lacked
  init(
    _ run: RunRecord, _ copies: SlotCopies, _ locations: RecordLocations, isQuestion: Bool,
    on cluster: RedisClusterKeyspace
  )
    throws(TernError)
  {
    commit.isQuestion = isQuestion
    commit.isForRedisCluster = cluster.isRedisCluster
    for key in run.tracker.keys { try add(key, of: run, copies, locations) }
    commit.ranges = run.coverage.ranges.map { ($0, (run.coverage.state(of: $0) ?? $0.emptyState).fingerprint) }
    if !isQuestion {
      commit.effects = run.effects
      commit.additions = run.additions
      commit.messages = run.messages.map(cluster.routing)
    }
    names += run.coverage.ranges.map(\.indexKey) + commit.shardChannels
    guardAbsentRecords(of: run.tracker, locations)
  }

  var slot: Int? { names.first.map(HashSlot.of) }

  /// The error for keys in several slots.
  var conflict: TernError? {
    guard commit.isForRedisCluster, let first: [UInt8] = names.first, case let slot = HashSlot.of(first) else {
      return nil
    }
    return names.first { HashSlot.of($0) != slot }.map { .severalSlots(first, $0) }
  }

  /// Asks for those of the values that one script can read.
  var questionInFirstSlot: SlotAttempt {
    let slot: Int? = slot
    let kept: [Int] = items.indices.filter { HashSlot.of(commit.seen[$0].item.key) == slot }
    var question: SlotAttempt = self
    question.items = kept.map { items[$0] }
    question.commit = SlotCommit()
    question.commit.isQuestion = true
    question.commit.isForRedisCluster = true
    question.commit.seen = kept.map { commit.seen[$0] }
    question.commit.ranges = commit.ranges.filter { HashSlot.of($0.range.indexKey) == slot }
    return question
  }

  /// Whether one reply during this call has shown all that the run has seen.
  func isConfirmed(by coverage: CopyCoverage) -> Bool {
    let copies: SlotCopies = coverage.copies
    return items.allSatisfy { copies.isFresh && copies.states[$0] != nil }
      && commit.ranges.allSatisfy { coverage.state(of: $0.range) != nil }
  }

  func difference(of reading: SlotReading, from coverage: CopyCoverage) -> Difference {
    let copies: SlotCopies = coverage.copies
    var found: Difference = .nothing
    for (item, state) in zip(items, reading.states) where state != copies[item] {
      found = max(found, copies.isFresh && copies.states[item] != nil ? .conflict : .other)
    }
    for (range, fingerprint) in commit.ranges where reading.ranges[range]?.fingerprint != fingerprint {
      found = max(
        found,
        coverage.state(of: range) != nil ? .conflict : coverage.lackedRanges.contains(range) ? .lackedRanges : .other)
    }
    return found
  }

  /// Adds to a question, unless that needs another slot.
  mutating func alsoAsk(
    for others: [(item: SlotCommit.KeyOrField, stored: SlotCommit.KeyOrField)], _ ranges: [RangeRead]
  ) {
    guard let first: [UInt8] = others.first?.stored.key ?? ranges.first?.indexKey else { return }
    let slot: Int = slot ?? HashSlot.of(first)
    func isNear(_ key: [UInt8]) -> Bool { !commit.isForRedisCluster || HashSlot.of(key) == slot }
    let knownItems: Set<SlotCommit.KeyOrField> = Set(items)
    for (item, stored) in others where !knownItems.contains(item) && isNear(stored.key) {
      items.append(item)
      commit.seen.append((stored, .absent(item)))
    }
    let knownRanges: Set<RangeRead> = Set(commit.ranges.map(\.range))
    for range in ranges where !knownRanges.contains(range) && isNear(range.indexKey) {
      commit.ranges.append((range, []))
    }
  }

  private mutating func add(_ key: Bytes, of run: RunRecord, _ copies: SlotCopies, _ locations: RecordLocations)
    throws(TernError)
  {
    var name: [UInt8] = key.array
    let new: SlotCommit.State? = commit.isQuestion ? nil : run.changed[key.array]
    if let placement: RecordPlacement = locations.collection(of: key, in: run.tracker)?.placement,
      run.tracker.isIndexed(key)
    {
      let record: PlacedRecord? = new?.string?.withUnsafeBytes { placement.place(key.array, $0) }
      let former: Int? = placement.isPartitioned ? locations.buckets[key] ?? nil : placement.home(of: key.array)
      guard let bucket: Int = record?.bucket ?? former ?? run.coverage.writes.buckets[key] else { return }
      let existed: Bool = !copies[SlotCommit.KeyOrField(key.array)].bytes.isEmpty
      if let former, former != bucket, existed {
        throw .severalSlots(placement.tag(former) + key.array, placement.tag(bucket) + key.array)
      }
      name = placement.tag(bucket) + key.array
      if let record, let new {
        commit.records.append(
          RecordWrite(
            record, existed ? .put : .new, new.string ?? [], expiry: new.expiry > 0 ? .at(new.expiry) : .never))
      } else if new != nil {
        commit.records.append(RecordWrite(PlacedRecord(key.array, in: bucket, placement), .delete))
      }
    } else if new != nil {
      commit.keys.append(name)
    }
    names.append(name)
    for item in SlotCommit.KeyOrField.all(of: key, fields: run.tracker.fields[key]) {
      items.append(item)
      commit.seen.append((SlotCommit.KeyOrField(name, field: item.field), copies[item]))
    }
  }

  /// A record that was found nowhere must not appear in the closure's bucket. One that appears in another comes after
  /// this transaction.
  private mutating func guardAbsentRecords(of tracker: KeyTracker, _ locations: RecordLocations) {
    guard let bucket: Int = slot.flatMap(Bucket.inSlot) else { return }
    let guarded: Set<SlotCommit.KeyOrField> = Set(items)
    for key in tracker.keys where locations.buckets[key] == .some(nil) {
      let item = SlotCommit.KeyOrField(key.array)
      guard !guarded.contains(item) else { continue }
      items.append(item)
      commit.seen.append((SlotCommit.KeyOrField(Bucket.tag(bucket) + key.array), .absent(item)))
    }
  }
}
