internal import TernIndex
internal import TernSharding

/// The result of a live query on a Redis Cluster.
///
/// It keeps the first rows of each bucket. Every write is announced on its bucket's channel, and only that bucket is
/// read again. So is one whose subscription has begun anew, as announcements may have been lost.
struct ClusterObserver<Value: Record> {
  /// A writer without the right to the channel announces nothing.
  private static var recheckInterval: Duration { .seconds(10) }

  let cluster: RedisClusterKeyspace
  private let search: ClusterSearch<Value>
  private let limit: Int
  private let changes: TopicChanges
  /// By the position of the bucket in the search.
  private var found: [Int: ClusterSearch<Value>.Found] = [:]
  private var outdated: Set<Int> = []
  private var nextRecheck: Duration
  /// A busy collection must not keep the servers busy with one query.
  private var nextRead: Duration = .zero

  init(_ search: RecordSearch<Value>, limit: Int, _ records: ClusterRecords) throws(TernError) {
    cluster = records.cluster
    self.search = try ClusterSearch(search, records)
    self.limit = limit
    changes = TopicChanges(self.search.buckets.map { .shardChannel(records.placement.indexKey($0)) }, on: cluster)
    nextRecheck = cluster.uptime + Self.recheckInterval
  }

  /// Returns the rows when they may have changed.
  mutating func next() async throws -> [RecordRow] {
    repeat {
      try await awaitChanges()
      let began: Duration = cluster.uptime
      let positions: [Int] = outdated.sorted()
      let results: [ClusterSearch<Value>.Found] = try await positions.concurrentMap { [search, limit] in
        try await search.rows(limit: limit, after: nil, in: [search.buckets[$0]])
      }
      for (position, result) in zip(positions, results) { found[position] = result }
      outdated = []
      nextRead = cluster.uptime + min((cluster.uptime - began) * 2, .seconds(1))
    } while found.count < search.buckets.count
    var rows: [RecordRow] = found.values.flatMap(\.rows)
    rows.sort(keeping: .max)
    // A record that was removed and added to another partition is in two buckets until both are read again.
    var seen: Set<[UInt8]> = []
    return Array(rows.filter { seen.insert($0.id).inserted }.prefix(limit))
  }

  private mutating func awaitChanges() async throws {
    if nextRead > cluster.uptime { try await cluster.pause(for: nextRead - cluster.uptime) }
    var wait: Duration = .zero
    repeat {
      outdated.formUnion(try await changes.next(within: wait))
      let now: Int64 = try await cluster.serverTime(until: cluster.deadline())
      let expiries: [Int: Int64] = found.compactMapValues(\.nextExpiry)
      outdated.formUnion(expiries.filter { $0.value < now }.keys)
      wait = .milliseconds(min(1000, (expiries.values.min() ?? .max) - now) + 1)
      guard cluster.uptime >= nextRecheck else { continue }
      nextRecheck = cluster.uptime + Self.recheckInterval
      outdated.formUnion(search.buckets.indices)
      // A condition that no partition meets has a first result, too.
    } while outdated.isEmpty && (!search.buckets.isEmpty || nextRead > .zero)
  }
}
