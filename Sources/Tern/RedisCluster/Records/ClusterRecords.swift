internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

/// One collection on a Redis Cluster, without its type. `RecordPlacement` describes the keys.
struct ClusterRecords: Sendable {
  /// What a client finds out once.
  final class Facts: Sendable {
    /// The counter that gave all ids before the type had a partition key.
    fileprivate let lastSharedID: (key: [UInt8], number: Int)?
    fileprivate let hasAllClaims: Atomic<Bool> = Atomic(false)

    fileprivate init(lastSharedID: (key: [UInt8], number: Int)?) { self.lastSharedID = lastSharedID }
  }

  struct Found: Sendable {
    let bucket: Int
    let value: [UInt8]
    /// As PEXPIRETIME returns it; -1 if it was not asked for.
    let expiry: Int64
  }

  /// What a bucket has in the ranges of a plan.
  struct Reading: Sendable {
    let bucket: Int
    /// For each source.
    let results: [Reply]
    /// When the next record expires, in milliseconds since 1970.
    let nextExpiry: Int64?
    let unreadableCount: Int
    let firstUnreadable: PlacedRecord?
  }

  /// So many records that lack index entries come in one reply.
  private static let repairCount: Int = 200
  /// A full Redis 7.0 refuses even reads in a MULTI.
  private static let valueAndExpiry: ServerScript = ServerScript(
    "return {redis.call('GET', KEYS[1]), redis.call('PEXPIRETIME', KEYS[1])}")

  let cluster: RedisClusterKeyspace
  let placement: RecordPlacement
  fileprivate let facts: Facts

  var lastSharedID: (key: [UInt8], number: Int)? { facts.lastSharedID }

  // MARK: by id

  /// One round trip for a record in its home, and two for others.
  func find(_ key: [UInt8], withExpiry: Bool = false, until end: Duration) async throws -> Found? {
    guard placement.isIndexed(key) else { return try await read(key, as: 0, withExpiry, until: end) }
    @Sendable func look(in bucket: Int) async throws -> Found? {
      try await read(placement.tag(bucket) + key, as: bucket, withExpiry, until: end)
    }
    let home: Int = placement.home(of: key)
    guard placement.isPartitioned else { return try await look(in: home) }
    // As two requests, they also work while the slot moves.
    async let claim: Reply = cluster.reply(
      to: KeyspaceRequest("GET").value(Bytes(placement.idClaim(key).key)), until: end)
    if let found: Found = try await look(in: home) {
      _ = try? await claim
      return found
    }
    if let bucket: Int = try await claim.bytes.flatMap({ ClaimToken($0.array).bucket }) {
      return try await look(in: bucket)
    }
    // Queries keep a record in use but not its claim, so the claim is evicted first.
    guard await cluster.eviction.policy(of: cluster) == .evictsAny else { return nil }
    return try await placement.buckets.filter { $0 != home }.concurrentMap(look).lazy.compactMap { $0 }.first
  }

  private func read(_ name: [UInt8], as bucket: Int, _ withExpiry: Bool, until end: Duration) async throws -> Found? {
    guard withExpiry else {
      let reply: Reply = try await cluster.reply(to: KeyspaceRequest("GET").value(Bytes(name)), until: end)
      return reply.bytes.map { Found(bucket: bucket, value: $0.array, expiry: -1) }
    }
    let reply: Reply = try await cluster.run(
      ServerScript.Call(Self.valueAndExpiry, keys: [name], []), isRepeatable: true, until: end)
    return reply[0].bytes.map { Found(bucket: bucket, value: $0.array, expiry: Int64(reply[1].integer ?? -1)) }
  }

  /// Writes or removes a record whose key is indexed. Returns whether it existed; nil if its id is taken in another
  /// bucket, or for `new`.
  func write(_ write: RecordWrite) async throws -> Bool? {
    switch try await RecordCommit.perform(SlotCommit(records: [write]), on: cluster, until: cluster.deadline()) {
    case .applied(let existed): existed.first ?? false
    case .duplicate(let duplicate): throw duplicate.error
    case .changed, .taken: nil
    }
  }

  // MARK: ranges

  /// Asks the buckets at the same time. Each is seen at one moment, with all its records.
  ///
  /// - Parameter limit: for each source; nil for none
  func read(_ sources: [Plan.Source], _ wanted: RecordPlacement.Wanted, limit: Int?, in buckets: [Int]) async throws
    -> [Reading]
  {
    let ranges: [[UInt8]] = placement.ranges(sources, wanted, limit: limit)
    async let isIndexed: Void = UnindexedRecords(cluster: cluster, placement: placement).checkNone()
    let readings: [Reading] = try await buckets.concurrentMap { try await read(ranges, wanted, in: $0) }
    try await isIndexed
    return readings
  }

  private func read(_ ranges: [[UInt8]], _ wanted: RecordPlacement.Wanted, in bucket: Int) async throws -> Reading {
    var end: Duration = cluster.deadline()
    var isMoving: Bool = false
    repeat {
      let reply: BucketReply? = try await cluster.runUnlessMoving(placement.read(ranges, in: bucket))
      isMoving = reply == nil
      switch reply {
      case nil:
        if let reading: Reading = try await readMoving(ranges, wanted, in: bucket) { return reading }
        try await cluster.pause(for: .milliseconds(20))
      case let reply? where reply.status == "done":
        return reading(reply, of: bucket, reply[0].elements ?? [], unreadable: reply[3])
      case let reply? where reply.status == "unsealed":
        // The search takes as long as it needs, but an index that is lost again and again ends at the time limit.
        let began: Duration = cluster.uptime
        try await IndexRecovery(records: self).run(for: bucket)
        end += max(.zero, cluster.uptime - began - .milliseconds(100))
      case let reply?:
        let count: Int = try await index(reply[0], in: bucket)
        // A build takes as long as it needs. Only a race with instances of another version ends at the time limit.
        if reply.status == "busy" || count >= Self.repairCount / 2 { end = cluster.deadline() }
      }
    } while cluster.uptime < end
    let name: String = placement.layout.name
    if isMoving {
      throw TernError(.unavailable, "an index of '\(name)' is incomplete, and cannot be filled while its slot moves")
    }
    throw TernError(
      line:
        """
        \(NotLeading.indexing) the index of '\(name)' does not become complete: another version writes its \
        records, or it is evicted
        """
    )
  }

  /// Reads the index on the server that has it, and then each record on its own. Nobody writes to the bucket until the
  /// move is over. Returns nil if the index is incomplete.
  private func readMoving(_ ranges: [[UInt8]], _ wanted: RecordPlacement.Wanted, in bucket: Int) async throws
    -> Reading?
  {
    let reply: BucketReply = try await cluster.runInBucket(
      placement.peek(ranges, in: bucket), until: cluster.deadline())
    guard reply.status == "done" else { return nil }
    var results: [Reply] = reply[0].elements ?? []
    // A count has entries as well if some of their records may have expired.
    for i in results.indices where wanted != .entries && results[i].elements != nil {
      let found: Reply = try await withValues(results[i], in: bucket)
      results[i] = wanted == .count ? .integer(found.pairs.count { $0.value != nil }) : found
    }
    return reading(reply, of: bucket, results, unreadable: try await withValues(reply[3], in: bucket))
  }

  /// Entries and values in turn.
  private func withValues(_ entries: Reply, in bucket: Int) async throws -> Reply {
    var rest: ArraySlice<Reply> = (entries.elements ?? [])[...]
    var found: [Reply] = []
    while !rest.isEmpty {
      let pairs: [[Reply]] = try await Array(rest.prefix(Self.repairCount)).concurrentMap { entry in
        let key = Bytes(placement.tag(bucket) + placement.key(inEntry: entry.bytes?.array ?? []))
        return [entry, try await cluster.reply(to: KeyspaceRequest("MGET").value(key), until: cluster.deadline())[0]]
      }
      found += pairs.joined()
      rest = rest.dropFirst(Self.repairCount)
    }
    return .array(found)
  }

  private func reading(_ reply: BucketReply, of bucket: Int, _ results: [Reply], unreadable: Reply) -> Reading {
    Reading(
      bucket: bucket, results: results, nextExpiry: reply[1].integer.flatMap { $0 > 0 ? Int64($0) : nil },
      unreadableCount: reply[2].integer ?? 0, firstUnreadable: records(in: unreadable, of: bucket).first?.record)
  }

  /// - Parameter reply: entries and values in turn
  private func records(in reply: Reply, of bucket: Int) -> [RecordWrite] {
    reply.pairs.map { entry, value in
      let key: [UInt8] = placement.key(inEntry: entry)
      return RecordWrite(
        value?.withUnsafeBytes { placement.place(key, $0) } ?? PlacedRecord(key, in: bucket, placement), .index,
        value ?? [])
    }
  }

  /// Adds this version's entries for records that lack them, and returns the number of records.
  ///
  /// - Parameter reply: entries and values in turn
  @discardableResult
  func index(_ reply: Reply, in bucket: Int) async throws -> Int {
    let inBucket: [RecordWrite] = try records(in: reply, of: bucket).map { write in
      var record: PlacedRecord = write.record
      guard record.error != nil || record.bucket == bucket else {
        throw placement.otherLayout("with another partition key")
      }
      record.bucket = bucket
      return RecordWrite(record, .index, write.value)
    }
    // Of two duplicates in one commit, each would revoke the other's claim.
    for part in placement.hasClaimedIndex ? inBucket.map({ [$0] }) : [inBucket] where !part.isEmpty {
      _ = try await RecordCommit.perform(SlotCommit(records: part), on: cluster, until: cluster.deadline())
    }
    return inBucket.count
  }

  /// Returns when all records of the buckets have this version's entries.
  func complete(_ buckets: [Int]) async throws { _ = try await read([], .count, limit: nil, in: buckets) }

  /// The records that are older than a unique index get their claims before a new one may take a value.
  func completeClaims() async throws {
    guard !facts.hasAllClaims.load(ordering: .acquiring) else { return }
    try await complete(Array(placement.buckets))
    facts.hasAllClaims.store(true, ordering: .releasing)
  }
}

extension Reply {
  /// Index entries with the values of their records.
  var pairs: [(entry: [UInt8], value: [UInt8]?)] {
    let all: [Reply] = elements ?? []
    return stride(from: 0, to: all.count - 1, by: 2).map { (all[$0].bytes?.array ?? [], all[$0 + 1].bytes?.array) }
  }
}

extension RedisClusterKeyspace {
  /// The first call for a collection checks its layout, and moves records that release 0.1.0 has stored.
  func records(_ schema: any PlacedSchema) async throws -> ClusterRecords {
    let placement: RecordPlacement = RecordPlacement(schema, isRedisCluster: isRedisCluster)
    let id: ObjectIdentifier = ObjectIdentifier(schema)
    if let facts = collections.withLock({ $0[id] }) {
      return ClusterRecords(cluster: self, placement: placement, facts: facts)
    }
    return try await slotLocks.exclusively(-1) { try await openRecords(placement) }
  }

  private func openRecords(_ placement: RecordPlacement) async throws -> ClusterRecords {
    let schema: any PlacedSchema = placement.schema
    let id: ObjectIdentifier = ObjectIdentifier(schema)
    if let facts = collections.withLock({ $0[id] }) {
      return ClusterRecords(cluster: self, placement: placement, facts: facts)
    }
    if let named: any NamedSchema = schema as? any NamedSchema { declare(named) }
    let isNew: Bool = try await RecordMigration(cluster: self, placement: placement).run()
    let counter: Bytes = placement.layout.counterKey
    let last: Int? = schema.clusterLayout.partitionField == nil ? nil : try await keyspace.get(counter, as: Int.self)
    let facts: ClusterRecords.Facts = ClusterRecords.Facts(lastSharedID: last.map { (counter.array, $0) })
    collections.withLock { $0[id] = facts }
    let records = ClusterRecords(cluster: self, placement: placement, facts: facts)
    // A query would seal the indexes, too, but cannot while their slots move.
    if isNew { try? await IndexRecovery(records: records).run(for: nil) }
    return records
  }
}
