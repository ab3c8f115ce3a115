/// What the last rehearsal of a closure has used. Its line expects the same of the next one.
struct ClosureReads {
  let keys: [Bytes]
  /// See `KeyTracker.fields`.
  let fields: [Bytes: [Bytes]]
  /// Any write of these keys is a conflict, whatever value it leaves.
  let dependencies: [Bytes]
  let regions: [Footprint.Region]

  init(_ watch: KeyTracker, _ footprint: Footprint) {
    keys = watch.keys
    fields = watch.fields
    dependencies = watch.dependencies
    regions = footprint.regions
  }
}
