internal import TernEngine
internal import TernSharding

/// Where the records of a transaction are.
struct RecordLocations {
  var collections: [ObjectIdentifier: ClusterRecords] = [:]
  /// The buckets of records whose ids do not tell them; nil for one that does not exist.
  var buckets: [Bytes: Int?] = [:]

  func collection(of key: Bytes, in tracker: KeyTracker) -> ClusterRecords? {
    tracker.records[key].flatMap { collections[ObjectIdentifier($0.schema)] }
  }

  /// Looks for those of the keys that belong to partitioned collections. Returns the records that it has found.
  nonisolated(nonsending) mutating func locate(_ keys: [Bytes], in tracker: KeyTracker, until end: Duration)
    async throws
    -> SlotCopies.States
  {
    var wanted: [(key: Bytes, records: ClusterRecords)] = []
    for key in keys {
      if let records: ClusterRecords = collection(of: key, in: tracker), records.placement.isPartitioned {
        wanted.append((key, records))
      }
    }
    let results: [ClusterRecords.Found?] = try await wanted.concurrentMap {
      try await $0.records.find($0.key.array, withExpiry: true, until: end)
    }
    var states: SlotCopies.States = [:]
    for (key, found) in zip(wanted.map(\.key), results) {
      buckets[key] = .some(found?.bucket)
      if let found {
        states[SlotCommit.KeyOrField(key.array)] = SlotCommit.State(
          bytes: Array("s".utf8) + found.value, expiry: found.expiry)
      }
    }
    return states
  }
}
