internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Stops a run of a closure when it needs something that its copies lack, so that it never gets a value that has not existed.
///
/// The closure is synchronous, and its thread must not wait for the network. So the call throws, the run is discarded whatever the closure
/// does with the error, and the next run has the copy.
final class CopyCoverage {
  struct Lack {
    /// Among the closure's keys.
    let position: Int
    let key: Bytes
  }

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
  private(set) var isIncomplete: Bool = false
  private(set) var firstLack: Lack?
  /// Those that the run has used, in that order.
  private(set) var ranges: [RangeRead] = []
  private var knownRanges: Set<RangeRead> = []
  private(set) var queried: [any PlacedSchema] = []
  var referrerSearches: [ReferrerSearch] = []
  /// The keys that the closure has replaced or removed, so that their former values no longer show.
  var overwritten: Set<Bytes> = []
  /// The records that the closure has upserted. A count may include their former values.
  var upserted: [Lack] = []
  /// The last record that is known to have had each value.
  var holders: [UniqueValue: Duplicate.Holder]
  private var schemasWithHolders: Set<ObjectIdentifier> = []
  /// The present reads are Tern's own, and the closure does not see their results.
  var isAssuming: Bool = false

  init(_ copies: SlotCopies, referring: [any NamedSchema], trustsCounts: Bool) {
    self.copies = copies
    self.referring = referring
    self.trustsCounts = trustsCounts
    holders = copies.holders
  }

  /// - Parameter fields: nil for the whole value
  func require(_ key: Bytes, fields: [Bytes]?, at position: Int) throws(TernError) {
    guard !isAssuming, !overwritten.contains(key) else { return }
    let isKnown: Bool = SlotCommit.Place.all(of: key, fields: fields).allSatisfy { copies.states[$0] != nil }
    guard !isKnown, !copies.newNames.contains(position) else { return }
    if !isIncomplete { firstLack = Lack(position: position, key: key) }
    throw stop(for: "'\(key)'")
  }

  /// Returns the upserted records whose former values have no copy, and lets the next request read these.
  func takeUnreadUpserts() -> [Lack] {
    let unread: [Lack] = exchange(&upserted, with: []).filter {
      copies.states[SlotCommit.Place($0.key.array)] == nil && !copies.newNames.contains($0.position)
    }
    overwritten.subtract(unread.map(\.key))
    return unread
  }

  /// Returns the states of a query's ranges.
  func require(_ wanted: [RangeRead], of schema: any PlacedSchema) throws(TernError) -> [RangeRead.State] {
    ranges += wanted.filter { knownRanges.insert($0).inserted }
    let states: [RangeRead.State] = wanted.compactMap { copies.ranges[$0] }
    let isIndexed: Bool = copies.indexed.contains { $0 === schema }
    if !isIndexed, !queried.contains(where: { $0 === schema }) { queried.append(schema) }
    guard isIndexed, states.count == wanted.count else { throw stop(for: "records of '\(schema.layout.name)'") }
    return states
  }

  /// Adds a collection's copies to `holders`, once.
  func noteCopiedHolders(_ placement: RecordPlacement) {
    guard schemasWithHolders.insert(ObjectIdentifier(placement.schema)).inserted else { return }
    for (place, state) in copies.states where placement.id(of: place.key) != nil {
      guard let record: PlacedRecord = state.string?.withUnsafeBytes({ placement.place(place.key, $0) }) else { continue }
      for value in UniqueValue.all(of: record) { holders[value] = Duplicate.Holder(key: record.key, bucket: record.bucket) }
    }
  }

  /// Discards the run.
  func stop(for subject: String) -> TernError {
    isIncomplete = true
    return TernError(.conflict, "the closure needs \(subject) from the Redis Cluster, and will run again: let this error leave the closure")
  }
}

extension SlotCommit.Place {
  /// - Parameter fields: nil for the whole value
  static func all(of key: Bytes, fields: [Bytes]?) -> [SlotCommit.Place] {
    fields?.map { SlotCommit.Place(key.array, field: $0.array) } ?? [SlotCommit.Place(key.array)]
  }
}
