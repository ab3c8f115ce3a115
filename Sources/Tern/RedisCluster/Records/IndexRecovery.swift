internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Compares the indexes that lack their seal with the keys of their buckets, lists the missing records, and seals the
/// indexes.
///
/// An index lacks its seal if it is new, was evicted or deleted, or comes from a release before 0.5.0. Only a search of
/// all keys can tell such an index from that of an empty bucket. One search serves all buckets of a collection.
struct IndexRecovery {
  /// The number of the recovery's lock among the cluster's `SlotLocks`. It is negative, as slots are numbered from 0.
  private static let lockNumber: Int = -2

  let records: ClusterRecords

  private var cluster: RedisClusterKeyspace { records.cluster }
  private var placement: RecordPlacement { records.placement }

  /// Leaves out the buckets whose slots move, so the caller must look at its bucket again.
  ///
  /// - Parameter wanted: the caller's bucket. If another task has sealed it meanwhile, nothing is searched.
  func run(for wanted: Int?) async throws {
    try await cluster.slotLocks.exclusively(Self.lockNumber) { try await runExclusively(for: wanted) }
  }

  private func runExclusively(for wanted: Int?) async throws {
    let mark: [UInt8] = Array(String(cluster.random(), radix: 36).utf8)
    if let wanted, try await !prepare(wanted, mark) { return }
    let all: [Int] = Array(placement.buckets)
    let buckets: [Int] = zip(all, try await all.concurrentMap { try await prepare($0, mark) }).filter(\.1).map(\.0)
    let before: SlotMap = try await cluster.refresh().mapError { TernError(.unavailable, "no server answers: \($0)") }
      .get()
    try await listRecords(of: Set(buckets))
    guard case .success(let after) = await cluster.refresh() else { return }
    // A search can miss keys whose server changes meanwhile.
    let searched: [Int] = buckets.filter {
      let slot: Int = HashSlot.of(placement.indexKey($0))
      return before.primary(of: slot) == after.primary(of: slot)
        && before.shards.map(\.primary) == after.shards.map(\.primary)
    }
    _ = try await searched.concurrentMap { try await cluster.runUnlessMoving(placement.seal($0, mark: mark)) }
  }

  /// Returns whether the index needs the search.
  private func prepare(_ bucket: Int, _ mark: [UInt8]) async throws -> Bool {
    try await cluster.runUnlessMoving(placement.open(bucket, mark: mark))?.status == "done"
  }

  private func listRecords(of buckets: Set<Int>) async throws {
    try await cluster.forEachPage(after: placement.isSpread ? "{~*}" : "", placement.layout.prefix) { names in
      var found: [Int: [PlacedRecord]] = [:]
      for name in names {
        guard let (bucket, rest) = placement.isSpread ? Bucket.split(name) : (0, name[...]), buckets.contains(bucket)
        else { continue }
        if placement.id(of: Array(rest)) != nil {
          found[bucket, default: []].append(PlacedRecord(Array(rest), in: bucket, placement))
        }
      }
      let calls: [(bucket: Int, call: ServerScript.Call)] = found.sorted { $0.key < $1.key }.map {
        ($0, placement.unlisted($1, in: $0))
      }
      let replies: [BucketReply] = try await calls.concurrentMap {
        try await cluster.runInBucket($0.call, until: cluster.deadline())
      }
      // One after the other: of two duplicates, each would revoke the other's claim.
      for (call, reply) in zip(calls, replies) { try await records.index(reply[0], in: call.bucket) }
    }
  }
}
