/// The data that a closure used in its last rehearsal, which is a trial run on a follower. A `ContendedKeyQueue`
/// assumes that the next rehearsal uses the same data, to decide whether the closure can build on pending writes.
struct ClosureReads {
  /// The keys that the closure read or wrote.
  let keys: [Bytes]
  /// For each key of which the closure read only certain hash fields, the names of those fields.
  let fields: [Bytes: [Bytes]]
  /// The keys for which any write is a conflict, even a write that leaves the same value.
  let dependencies: [Bytes]
  /// The ranges of keys that the closure's queries covered.
  let regions: [Footprint.Region]

  init(_ tracker: KeyTracker, footprint: Footprint) {
    keys = tracker.keys
    fields = tracker.fields
    dependencies = tracker.dependencies
    regions = footprint.regions
  }
}
