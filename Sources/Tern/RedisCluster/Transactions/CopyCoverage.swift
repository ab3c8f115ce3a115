internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Stops a run of a closure when it needs something that its copies lack, so that it never gets a value that has not
/// existed.
///
/// The closure is synchronous, and its thread must not wait for the network. So the call throws, the run is discarded
/// whatever the closure does with the error, and the next run has the copy.
final class CopyCoverage {
  typealias CopiedRange = (range: RangeRead, state: RangeRead.State)

  /// A search for the records that refer to a removed one.
  struct ReferrerSearch {
    let range: RangeRead
    /// The removed record is in the range's bucket.
    let isNear: Bool
  }

  let copies: SlotCopies
  /// The types that may refer to a removed record.
  let referring: [any NamedSchema]
  /// No record is evicted, so the number of entries in a range is that of its records.
  let trustsCounts: Bool
  /// For each range that was only counted, how many of its records had a copy before the run.
  var copiedCounts: [RangeRead: Int] = [:]
  /// nil unless the run has been stopped. Otherwise the names whose lack has done that.
  private var firstLacks: [NewNames.Position: [UInt8]]?
  /// Those that the run has used, in that order.
  private(set) var ranges: [RangeRead] = []
  /// Their states; nil for one without a copy.
  private var rangeStates: [RangeRead: RangeRead.State?] = [:]
  /// Those that have stopped the run. Other ranges without a copy are taken for empty.
  private(set) var lackedRanges: Set<RangeRead> = []
  /// A cache for `hasCopies`, by the key of the index.
  private var partialBuckets: [[UInt8]: BucketCopy] = [:]
  /// The ranges that each query has asked for.
  private(set) var queries: [[RangeRead]] = []
  private(set) var queried: [any PlacedSchema] = []
  var referrerSearches: [ReferrerSearch] = []
  /// The keys that the closure has replaced or removed, so that their former values no longer show.
  var overwritten: Set<Bytes> = []
  var writes: AssumedWrites
  /// The present reads are Tern's own, and the closure does not see their results.
  var isAssuming: Bool = false

  init(_ copies: SlotCopies, referring: [any NamedSchema], trustsCounts: Bool) {
    self.copies = copies
    self.referring = referring
    self.trustsCounts = trustsCounts
    writes = AssumedWrites(holders: copies.holders)
  }

  var isIncomplete: Bool { firstLacks != nil }
  var lacks: [NewNames.Position: [UInt8]] { firstLacks ?? [:] }
  var lackedKey: [UInt8]? { lacks.first { if case .key = $0.key { true } else { false } }?.value }

  /// - Parameter fields: nil for the whole value
  func require(_ key: Bytes, fields: [Bytes]?, at position: Int) throws(TernError) {
    guard !isAssuming, !overwritten.contains(key) else { return }
    let isKnown: Bool = SlotCommit.KeyOrField.all(of: key, fields: fields).allSatisfy { copies.states[$0] != nil }
    guard !isKnown, !copies.newNames.includes(key.array, at: .key(position)) else { return }
    throw stop(for: "'\(key)'", lacking: [.key(position): key.array])
  }

  /// Returns the parts of a query's ranges that may have records without a copy.
  func require(_ wanted: [RangeRead], of schema: any PlacedSchema) throws(TernError) -> [CopiedRange] {
    let position: NewNames.Position = .query(queries.count)
    queries.append(wanted)
    let parts: [(windows: [RangeRead], rest: RangeRead?)] = wanted.map {
      copies.buckets[$0.indexKey] == nil ? copies.windows.split($0) : ([], $0)
    }
    let needed: [RangeRead] = parts.flatMap(\.windows) + parts.compactMap(\.rest)
    for range in needed where rangeStates[range] == nil {
      let derived: RangeRead.State? =
        copies.ranges[range] == nil ? copies.buckets[range.indexKey]?.state(of: range) : nil
      if let derived { copiedCounts[range] = derived.count }
      use(range, derived ?? copies.ranges[range])
    }
    var missing: [RangeRead] = needed.filter { state(of: $0) == nil }
    var name: [UInt8] { wanted.flatMap(\.name) }
    if !missing.isEmpty, copies.newNames.includes(name, at: position) { missing = missing.filter(hasCopies) }
    lackedRanges.formUnion(missing)
    let isIndexed: Bool = copies.indexed.contains { $0 === schema }
    if !isIndexed, !queried.contains(where: { $0 === schema }) { queried.append(schema) }
    guard isIndexed, missing.isEmpty else {
      throw stop(for: "records of '\(schema.layout.name)'", lacking: [position: name])
    }
    return parts.compactMap(\.rest).compactMap { range in state(of: range).map { (range, $0) } }
  }

  /// What the run has found in one of its ranges; nil if it had no copy.
  func state(of range: RangeRead) -> RangeRead.State? { rangeStates[range] ?? nil }

  /// Such a range must not be taken for empty: the query would find the copy, and the commit would succeed once its
  /// record is gone.
  private func hasCopies(in range: RangeRead) -> Bool {
    let placement: RecordPlacement = range.placement
    let known: BucketCopy =
      partialBuckets[range.indexKey]
      ?? BucketCopy(
        copies.states.filter { placement.id(of: $0.key.key) != nil }.map { ($0.key.key, $0.value) }, placement)
    partialBuckets[range.indexKey] = known
    return known.state(of: range).count > 0
  }

  private func use(_ range: RangeRead, _ state: RangeRead.State?) {
    ranges.append(range)
    rangeStates[range] = .some(state)
  }

  /// Makes the commit depend on the records of the same bucket that have this value.
  func assumeFree(_ value: UniqueValue, for record: PlacedRecord) {
    let range: RangeRead = value.holders(in: record.bucket, record.placement)
    guard rangeStates[range] == nil else { return }
    use(range, copies.ranges[range])
    writes.note(AssumedWrites.Value(value: value, range: range))
  }

  /// Throws while a record without a copy may have an id or a unique value that the run has written. A count would
  /// include both.
  func requireRivals(in bucket: Int, _ placement: RecordPlacement) throws(TernError) {
    guard copies.buckets[placement.indexKey(bucket)] == nil else { return }
    var names: [NewNames.Position: [UInt8]] = [:]
    for (position, rival) in writes.takeUncounted(of: placement.schema) {
      switch rival {
      case .id(let key):
        if overwritten.contains(key), copies.states[SlotCommit.KeyOrField(key.array)] == nil {
          names[position] = key.array
        }
      case .value(let range): if copies.ranges[range] == nil { names[position] = range.name }
      }
    }
    names = names.filter { !copies.newNames.includes($0.value, at: $0.key) }
    if !names.isEmpty { throw stop(for: "records of '\(placement.layout.name)'", lacking: names) }
  }

  /// Discards the run.
  func stop(for subject: String, lacking names: [NewNames.Position: [UInt8]] = [:]) -> TernError {
    firstLacks = firstLacks ?? names
    return TernError(
      .conflict,
      "the closure needs \(subject) from the Redis Cluster, and will run again: let this error leave the closure")
  }
}

extension SlotCommit.KeyOrField {
  /// - Parameter fields: nil for the whole value
  static func all(of key: Bytes, fields: [Bytes]?) -> [SlotCommit.KeyOrField] {
    fields?.map { SlotCommit.KeyOrField(key.array, field: $0.array) } ?? [SlotCommit.KeyOrField(key.array)]
  }
}
