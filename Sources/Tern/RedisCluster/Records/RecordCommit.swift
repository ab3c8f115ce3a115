internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Applies a `SlotCommit` whose records may need claims in other slots.
///
/// A claim is taken before the record is written, and freed after the record has given up its value. A writer that dies
/// in between leaves a claim without a record. The next writer of that value asks the bucket that the claim names:
/// either a record holds it, or the bucket *revokes* the claim's token, so that its write is refused if it should still
/// arrive. Only then is the claim replaced.
struct RecordCommit {
  enum Outcome {
    /// For each record, whether it existed.
    case applied(existed: [Bool])
    case changed(SlotReading)
    /// A record with this key exists.
    case taken([UInt8])
    case duplicate(Duplicate)
  }

  private typealias Claim = RecordPlacement.Claim

  private struct IDIsTaken: Error { let key: [UInt8] }

  /// A write that arrives later than this after its claims is refused.
  private static let tokenMilliseconds: Int64 = 60_000

  private let cluster: RedisClusterKeyspace
  private let end: Duration
  private var commit: SlotCommit
  /// The claims that the records do not hold yet.
  private var missing: Set<[UInt8]>

  static func perform(_ commit: SlotCommit, on cluster: RedisClusterKeyspace, until end: Duration) async throws
    -> Outcome
  {
    // A closure's records may come from wrong guesses, so the script checks those before any claim is taken.
    let new: [Claim] = commit.records.filter { $0.mode == .new && commit.seen.isEmpty || $0.mode == .index }.flatMap(
      \.record.claims)
    var attempts: RecordCommit = RecordCommit(cluster: cluster, end: end, commit: commit, missing: Set(new.map(\.key)))
    if let duplicate: Duplicate = attempts.duplicateWithin { return .duplicate(duplicate) }
    for number in 1... {
      var outcome: Outcome?
      do { outcome = try await attempts.attempt() } catch let error as TernError where error.isOutcomeUnknown {
        throw error
      } catch {
        await attempts.giveBack()
        if let duplicate: Duplicate = error as? Duplicate { return .duplicate(duplicate) }
        guard let taken: IDIsTaken = error as? IDIsTaken else { throw error }
        return .taken(taken.key)
      }
      if case .applied(let existed)? = outcome { return .applied(existed: existed) }
      await attempts.giveBack()
      if let outcome { return outcome }
      guard cluster.uptime < end else { break }
      // Rivals revoke each other's claims, so one of them needs the time for a whole attempt.
      let pause: Duration = .milliseconds(cluster.random() % (1 << UInt64(min(number, 10))))
      if number > 1 { try await cluster.pause(for: min(pause, (end - cluster.uptime) / 2)) }
    }
    throw TernError(
      .conflict, "others have claimed the same unique values during each attempt, and nothing was applied")
  }

  /// The script only compares each record with those that it does not write.
  private var duplicateWithin: Duplicate? {
    guard commit.records.count > 1 else { return nil }
    var holders: [UniqueValue: [UInt8]] = [:]
    for record in commit.records.filter({ $0.mode != .index }).map(\.record) {
      for value in UniqueValue.all(of: record) {
        guard let other: [UInt8] = holders.updateValue(record.key, forKey: value), other != record.key else { continue }
        return Duplicate(key: record.key, value: value, holder: Duplicate.Holder(key: other, bucket: record.bucket))
      }
    }
    return nil
  }

  /// nil if another attempt is needed.
  private mutating func attempt() async throws -> Outcome? {
    try await takeClaims()
    let writes: Bool = commit.hasCommands || commit.records.contains { $0.mode != .index }
    let reply: BucketReply = try await cluster.runInBucket(commit.call, isRepeatable: !writes, until: end)
    switch reply.status {
    case "done": return .applied(existed: reply[0].elements?.map { $0.integer == 1 } ?? [])
    case "changed": return .changed(try SlotReading(reply, to: commit))
    case "revoked": return nil
    case "claims":
      missing.formUnion(reply[0].elements?.compactMap { $0.bytes?.array } ?? [])
      return nil
    case "unready" where commit.ranges.indices.contains(reply[0].integer ?? -1):
      let range: RangeRead = commit.ranges[reply[0].integer ?? 0].range
      try await cluster.records(range.placement.schema).complete([range.bucket])
      return nil
    case "failed": throw TernError.partial(reply[0].string ?? "")
    default: break
    }
    guard let number: Int = reply[0].integer, commit.records.indices.contains(number) else {
      throw TernError(.other, "the server did not answer as expected").after(write: true)
    }
    try await removeObstacle(reply, of: commit.records[number].record)
    return nil
  }

  private mutating func removeObstacle(_ reply: BucketReply, of record: PlacedRecord) async throws {
    let placement: RecordPlacement = record.placement
    let detail: [UInt8] = reply[1].bytes?.array ?? []
    switch reply.status {
    case "incomplete": try await cluster.records(placement.schema).complete([record.bucket])
    case "partition": throw TernError.partitionChanges(Bytes(record.key))
    case "duplicate":
      let holder = Duplicate.Holder(key: placement.layout.prefix + (reply[2].bytes ?? ""), bucket: record.bucket)
      throw Duplicate(key: record.key, value: UniqueValue(head: detail, placement), holder: holder)
    case "rival":
      let claim: Claim = placement.idClaim(record.key)
      guard try await holder(of: claim, ClaimToken(detail), placement) == nil else { throw IDIsTaken(key: record.key) }
      await cluster.release([(claim.key, ClaimToken(detail))])
    default: throw IDIsTaken(key: record.key)
    }
  }

  // MARK: claims

  private enum Claiming: Sendable {
    case taken
    /// By the record with this key, in that bucket.
    case held([UInt8], bucket: Int?)
  }

  /// Takes the missing claims of all records at the same time.
  private mutating func takeClaims() async throws {
    var requests: [(number: Int, claim: Claim)] = []
    for (number, write) in commit.records.enumerated() {
      let record: PlacedRecord = write.record
      let wanted: [Claim] = record.claims.filter { missing.contains($0.key) && !write.given.contains($0) }
      guard !wanted.isEmpty else { continue }
      if write.mode != .index {
        if await cluster.eviction.policy(of: cluster) == .evictsAny { throw TernError.evictsClaims(of: record) }
        if wanted.contains(where: { $0.index != nil }) {
          try await cluster.records(record.placement.schema).completeClaims()
        }
      }
      let deadline: Int64 = try await cluster.serverTime(until: end) + Self.tokenMilliseconds
      commit.records[number].token = ClaimToken(bucket: record.bucket, deadline: deadline, random: cluster.random())
      commit.records[number].taken = wanted
      requests += wanted.map { (number, $0) }
    }
    let results: [Claiming] = try await requests.concurrentMap { [self] in
      try await take($0.claim, for: commit.records[$0.number])
    }
    for (request, result) in zip(requests, results) {
      guard case .held(let other, let bucket) = result else { continue }
      let (number, claim): (Int, Claim) = request
      let write: RecordWrite = commit.records[number]
      let record: PlacedRecord = write.record
      commit.records[number].taken.removeAll { $0 == claim }
      if other == record.key, bucket == record.bucket { continue }
      // Duplicates that are older than their index stay, as on a node.
      if write.mode == .index {
        commit.records[number].given.append(claim)
        continue
      }
      if other == record.key { throw IDIsTaken(key: record.key) }
      // As on a node, a taken id comes before a unique index.
      if write.mode == .new, try await cluster.records(record.placement.schema).find(record.key, until: end) != nil {
        throw IDIsTaken(key: record.key)
      }
      throw Duplicate(
        key: record.key, value: UniqueValue(claim, record.placement),
        holder: Duplicate.Holder(key: other, bucket: bucket))
    }
  }

  private func take(_ claim: Claim, for write: RecordWrite) async throws -> Claiming {
    let (record, token): (PlacedRecord, ClaimToken) = (write.record, write.token)
    let placement: RecordPlacement = record.placement
    let home: Int = placement.home(of: record.key)
    let rival: [UInt8] = claim.index == nil ? placement.tag(home) + record.key : []
    var expected: ClaimToken?
    repeat {
      let reply: BucketReply = try await cluster.runInBucket(
        RecordPlacement.replace(claim: claim.key, expected, by: token, rival: rival), until: end)
      if reply.status == "taken" { return .held(record.key, bucket: home) }
      expected = reply[0].bytes.flatMap { $0.isEmpty ? nil : ClaimToken($0.array) }
      if reply.status == "done" || expected == token { return .taken }
      if let expected,
        let other: [UInt8] = try await holder(of: claim, expected, placement, isIndexing: write.mode == .index)
      {
        return .held(other, bucket: expected.bucket)
      }
    } while cluster.uptime < end
    throw TernError(
      .conflict, "others have claimed the unique values of '\(printable(record.key))' during each attempt")
  }

  /// The key of the record that holds a claim. Without one, the token is revoked.
  ///
  /// - Parameter isIndexing: the caller may be recovering that index, and so cannot wait for it
  private func holder(of claim: Claim, _ token: ClaimToken, _ placement: RecordPlacement, isIndexing: Bool = false)
    async throws -> [UInt8]?
  {
    guard let bucket: Int = token.bucket else { return nil }
    while true {
      let reply: BucketReply = try await cluster.runInBucket(
        placement.revoke(token, of: claim, in: bucket, needsSeal: !isIndexing), until: end)
      guard reply.status == "unsealed" else {
        return reply.status == "held" ? placement.layout.prefix + (reply[0].bytes ?? "") : nil
      }
      guard cluster.uptime < end else {
        throw TernError(.unavailable, "an index of '\(placement.layout.name)' is lost again and again")
      }
      try await cluster.records(placement.schema).complete([bucket])
    }
  }

  /// After an attempt that was certainly not applied.
  private mutating func giveBack() async {
    await cluster.release(commit.records.flatMap { write in write.taken.map { ($0.key, write.token) } })
    for i in commit.records.indices { commit.records[i].taken = [] }
  }
}

extension TernError {
  private static let partialCode: String = "PARTIAL"

  /// Some of the writes were applied, so the call must not be repeated.
  var isPartial: Bool { serverCode == Self.partialCode }

  fileprivate static func partial(_ reason: String) -> TernError {
    TernError(
      .outcomeUnknown, "UNCERTAIN the server refused a write, and the earlier ones stay: \(reason)",
      serverCode: partialCode)
  }

  fileprivate static func evictsClaims(of record: PlacedRecord) -> TernError {
    TernError(
      .configuration,
      "'\(printable(record.key))' is not written: the Redis Cluster may evict any key, and so cannot keep ids and "
        + "indexes unique. Set its maxmemory-policy to noeviction")
  }
}
