internal import TernEngine
internal import TernIndex
internal import TernSharding

// The path of a transaction closure on a Redis Cluster. The servers cannot run Swift, so the closure runs in this
// process, usually several times. Each execution is a *run*.
//
// 1. `ClosureRunner` runs the closure on a private engine. That engine holds `SlotCopies`, which are copies of the data
//    that have been fetched from one hash slot so far.
// 2. `CopyCoverage` ends the run at the first key or index range that has no copy. `CopiedQuery.swift` finds the ranges
//    that a query needs.
// 3. `ClusterTransaction` fetches everything that the run has used, and runs the closure again (this file). `ReadAhead`
//    lets a closure with many reads finish in fewer runs. `RangeWindows` and `NewNames` let a closure finish although
//    it asks for different ranges or keys in each run. `AssumedWrites` lists the ids and unique values that the run has
//    written without checking that they are free, so that they can be checked together.
// 4. After a complete run, a script on the server compares the copies with the slot's current data, and applies the
//    writes if nothing has changed (`BucketScript+Committing.swift`).

/// The attempts at one closure on a Redis Cluster.
///
/// The closure runs in this process, on copies of its keys from one moment. When it needs another key or a query's
/// records, the run ends (`CopyCoverage`), and one script reads all that it has used so far. After a complete run, the
/// same script applies the effects if all that the closure has seen is unchanged, and otherwise returns the present
/// values. So a closure takes a round trip for each key that it reads, and one for its writes.
struct ClusterTransaction {
  private typealias Item = SlotCommit.KeyOrField

  /// The task has to wait for the slot lock. In a busy pool, each of its steps would then delay the later transactions.
  private struct MustLeavePool: Error {}

  private let cluster: RedisClusterKeyspace
  private let end: Duration
  private var copies: SlotCopies = SlotCopies()
  private var locations: RecordLocations = RecordLocations()
  private var readAhead: ReadAhead = ReadAhead()
  /// The last run, if a reading has followed it.
  private var last: (run: RunRecord, difference: SlotAttempt.Difference)?
  /// The server's time in the last reply.
  private var now: Int64?
  /// The slot whose lock the transaction has taken, and may have lost since.
  private var lockedSlot: Int?
  private let holder: SlotLockHolder = SlotLockHolder()
  private var conflicts: Int = 0

  static nonisolated(nonsending) func perform<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration? = nil, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var lost: LostOnceCommit?
    return try await perform(on: cluster, within: limit, after: &lost, body)
  }

  /// - Parameter lost: the first commit of this call whose reply was lost
  private static func perform<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration?, after lost: inout LostOnceCommit?,
    caller: isolated (any Actor)? = #isolation, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var transaction: ClusterTransaction = ClusterTransaction(cluster: cluster, end: cluster.deadline(after: limit))
    return try await SlotLockHolder.$current.withValue(transaction.holder) {
      // A closure runs on the actor that it captures.
      _ = caller
      do { return try await transaction.run(after: &lost, body) } catch is MustLeavePool {}
      return try await withTaskExecutorPreference(OwnThreads.lateCalls) {
        _ = caller
        return try await transaction.run(after: &lost, body)
      }
    }
  }

  private nonisolated(nonsending) mutating func run<Value>(
    after lost: inout LostOnceCommit?, _ body: (borrowing Writer) throws -> Value
  )
    async throws -> Value
  {
    defer { if let lockedSlot { cluster.slotLocks.end(lockedSlot, for: holder) } }
    let trustsCounts: Bool = await cluster.eviction.policy(of: cluster) == .keepsKeys
    while true {
      try Task.checkCancellation()
      let now: Int64 = if let now = self.now { now } else { try await cluster.serverTime(until: end) }
      let uptime: Duration = cluster.uptime
      try lost?.check(copies, serverTime: now, uptime: uptime, mayEvict: !trustsCounts)
      let coverage = CopyCoverage(copies, referring: cluster.referringSchemas, trustsCounts: trustsCounts)
      let run: ClosureRunner.Run<Value> = try holder.whileActive {
        try cluster.runner.run(coverage, now: now, isRedisCluster: cluster.isRedisCluster, body)
      }
      let isComplete: Bool
      do { isComplete = try await complete(run.record) } catch let error as TernError {
        if error.isOutcomeUnknown, lost == nil { lost = LostOnceCommit(run.record, serverTime: now, uptime: uptime) }
        // The time limit ends some request, but that server is not at fault.
        let isTooLong: Bool = error.code == .unavailable && cluster.uptime >= end && readAhead.isLong
        throw isTooLong ? timeout : error
      }
      if isComplete { return try run.result.get() }
    }
  }

  /// For a closure that stores its result with its effects, and returns that if it runs again. So it is repeated after
  /// a lost reply.
  static nonisolated(nonsending) func performOnce<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration? = nil, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    let end: Duration = cluster.deadline(after: limit)
    var doubt: TernError?
    var lost: LostOnceCommit?
    while true {
      do {
        return try await perform(on: cluster, within: end - cluster.uptime, after: &lost, body)
      } catch is LostOnceCommit.Inconclusive {
        throw TernError.uncertain(
          "the reply was lost, and the result stored for the id may have expired or been evicted")
      } catch let error as TernError
        where error.code == .outcomeUnknown && !error.isPartial && cluster.uptime < end && !Task.isCancelled
      {
        doubt = error
      } catch let error as TernError where error.code == .unavailable || cluster.uptime >= end {
        throw doubt ?? error
      } catch let error as CancellationError {
        throw doubt ?? error
      }
    }
  }

  private init(cluster: RedisClusterKeyspace, end: Duration) {
    self.cluster = cluster
    self.end = end
  }

  /// Returns false if the closure must run again.
  private nonisolated(nonsending) mutating func complete(_ run: RunRecord) async throws -> Bool {
    if run.tracker.hasUnnamedKeys, !run.coverage.isIncomplete { throw TernError.unnamedKeys }
    let varies: Bool = findsVariation(in: run)
    if try await openCollections(of: run) || varies { return false }
    if try await findsOtherSpellings(for: run) { return false }
    try await searchElsewhere(run.coverage.referrerSearches)
    let unlocated: [Bytes] = run.tracker.keys.filter { locations.buckets[$0] == nil && !run.hasWritten($0) }
    let found: SlotCopies.States = try await locations.locate(unlocated, in: run.tracker, until: end)
    if noteRivals(among: found, of: run) { return false }
    if !found.isEmpty, !copies.isFresh, run.tracker.keys.count == 1, run.coverage.ranges.isEmpty {
      copies.replace(by: found, isFresh: true)
      return false
    }
    let hasUnreadRecord: Bool = run.tracker.keys.contains {
      (locations.buckets[$0] ?? nil) != nil && copies.states[Item($0.array)] == nil
    }
    let isQuestion: Bool = run.coverage.isIncomplete || hasUnreadRecord || readAhead.wantsCollections
    let attempt: SlotAttempt = try SlotAttempt(run, copies, locations, isQuestion: isQuestion, on: cluster)
    if lockedSlot == nil, let slot: Int = attempt.slot {
      if !cluster.slotLocks.take(slot, for: holder) {
        if SlotLocks.isTaskInPool { throw MustLeavePool() }
        try await cluster.slotLocks.begin(slot, for: holder, within: end - cluster.uptime, checkedBy: cluster.client)
      }
      lockedSlot = slot
    }
    if adoptGuesses(for: attempt, of: run) { return false }
    if let conflict: TernError = attempt.conflict {
      // The present values may lead the closure to other keys.
      let question: SlotAttempt = attempt.questionInFirstSlot
      guard !question.isConfirmed(by: run.coverage) else { throw conflict }
      _ = try await send(question, of: run)
      if last?.difference == .nothing { throw conflict }
      return false
    }
    if !isQuestion, !run.coverage.writes.values.isEmpty {
      // The commit only claims the values that remain.
      let claimed: Set<UniqueValue> = Set(attempt.commit.records.flatMap { UniqueValue.all(of: $0.record) })
      if try await findsHolders(of: run.coverage.writes.values.filter { !claimed.contains($0.value) }) { return false }
    }
    if !isQuestion, !attempt.commit.hasCommands, attempt.commit.records.isEmpty, attempt.isConfirmed(by: run.coverage) {
      return true
    }
    return try await send(attempt, of: run)
  }

  /// Returns whether the closure has used a collection for the first time, and may have lacked something.
  private nonisolated(nonsending) mutating func openCollections(of run: RunRecord) async throws -> Bool {
    var lacked: Bool = false
    copies.indexed += run.coverage.queried
    for schema in run.tracker.records.values.map(\.schema) + run.coverage.queried
    where locations.collections[ObjectIdentifier(schema)] == nil {
      let records: ClusterRecords = try await cluster.records(schema)
      locations.collections[ObjectIdentifier(schema)] = records
      if let versions: RecordVersions = (schema as? any NamedSchema)?.versions, versions.isReversible,
        case let final = try await versions.final(in: cluster.keyspace), final > 1
      {
        copies.assumed[Item(versions.key.array)] = SlotCommit.State(bytes: Array("s\(final)".utf8), expiry: -1)
        lacked = true
      }
      guard let (key, number) = records.lastSharedID else { continue }
      copies.assumed[Item(key)] = SlotCommit.State(bytes: Array("s\(number)".utf8), expiry: -1)
      lacked = true
    }
    return lacked || cluster.referringSchemas.count > run.coverage.referring.count
  }

  /// Notices that the closure asks for other things than in its last run, although its data are the same.
  private mutating func findsVariation(in run: RunRecord) -> Bool {
    guard let (earlier, difference) = exchange(&last, with: nil), difference != .conflict, run.coverage.isIncomplete
    else { return false }
    let skipped: [NewNames.Position: [UInt8]] = run.skippedLacks(of: earlier)
    if !skipped.isEmpty { readAhead.closureVaries = true }
    guard difference <= .lackedRanges else { return false }
    for case .query(let number) in run.coverage.lacks.keys where number < earlier.coverage.queries.count {
      let old: [RangeRead] = earlier.coverage.queries[number]
      guard !run.coverage.queries.contains(old) else { continue }
      if copies.windows.open(between: old, and: run.coverage.queries[number], limit: readAhead.recordsMax) {
        return true
      }
    }
    return difference == .nothing && copies.newNames.learn(from: skipped, and: run.coverage.lacks)
  }

  /// Returns whether a record's key has another spelling than the run has assumed.
  private nonisolated(nonsending) mutating func findsOtherSpellings(for run: RunRecord) async throws -> Bool {
    var differs: Bool = false
    for (spellings, schema) in run.coverage.writes.spellings where copies.spellings[spellings] == nil {
      let key: Bytes = try await spellings.find(in: cluster.records(schema), until: end)
      copies.spellings[spellings] = key
      if key != spellings.fallback { differs = true }
    }
    return differs
  }

  /// Throws if a record in another slot refers to a removed one. No such reference can be added, so this need not be
  /// part of the script.
  private nonisolated(nonsending) mutating func searchElsewhere(_ searches: [CopyCoverage.ReferrerSearch]) async throws
  {
    var rest: [CopyCoverage.ReferrerSearch] = searches
    while let first: CopyCoverage.ReferrerSearch = rest.first {
      let ranges: [RangeRead] = rest.map(\.range).filter { $0.indexKey == first.range.indexKey }
      rest.removeAll { $0.range.indexKey == first.range.indexKey }
      let records: ClusterRecords = try await cluster.records(first.range.placement.schema)
      let others: [Int] = records.placement.buckets.filter { !first.isNear || $0 != first.range.bucket }
      let readings: [ClusterRecords.Reading] = try await records.read(
        ranges.compactMap(\.source), .records, limit: 1, in: others)
      if let referrer = readings.flatMap(\.results).flatMap(\.pairs).first(where: { $0.value != nil }) {
        let key: String = printable(records.placement.key(inEntry: referrer.entry))
        throw TernError(
          .severalSlots, "'\(key)' refers to a removed record from another slot of the Redis Cluster: change it first")
      }
      copies.searchedElsewhere.formUnion(ranges)
    }
  }

  /// Returns whether one of these records has an id that the run has written. The next run skips a new id, and refuses
  /// one of its own.
  private mutating func noteRivals(among found: SlotCopies.States, of run: RunRecord) -> Bool {
    copies.taken.formUnion(found.keys.map(\.key))
    let rivals: [Bytes] = found.keys.map { Bytes($0.key) }.filter { key in
      run.coverage.writes.buckets[key].map { $0 != locations.buckets[key] } ?? run.hasWritten(key)
    }
    for key in rivals { copies.noteRival(at: Item(key.array)) }
    return !rivals.isEmpty
  }

  /// Returns whether a record in another bucket has one of these values. The next run knows all such records.
  private nonisolated(nonsending) mutating func findsHolders(of values: [AssumedWrites.Value]) async throws -> Bool {
    let open: [AssumedWrites.Value] = values.filter { $0.value.claimKey != nil && copies.holders[$0.value] == nil }
    for value in open {
      try await locations.collections[ObjectIdentifier(value.range.placement.schema)]?.completeClaims()
    }
    let holders: [Duplicate.Holder?] = try await open.concurrentMap { [cluster, end] in
      try await $0.holderElsewhere(on: cluster, until: end)
    }
    for (value, holder) in zip(open, holders) { copies.holders[value.value] = holder }
    return holders.contains { $0 != nil }
  }

  /// Returns whether an earlier transaction of this process has left values that the run has not had.
  private mutating func adoptGuesses(for attempt: SlotAttempt, of run: RunRecord) -> Bool {
    var hasNew: Bool = false
    for item in attempt.items where copies.states[item] == nil && run.tracker.records[Bytes(item.key)] == nil {
      guard let moment: SlotCopies.States = cluster.guesses.moment(with: item) else { continue }
      if !copies.isFresh, copies.states.isEmpty, item.key == run.coverage.lackedKey {
        copies.replace(by: moment, isFresh: false)
        hasNew = true
      } else if copies.assumed[item] == nil {
        copies.assumed[item] = moment[item]
        hasNew = hasNew || !attempt.commit.isQuestion
      }
    }
    return hasNew
  }

  /// Returns whether the commit was applied.
  private nonisolated(nonsending) mutating func send(_ attempt: SlotAttempt, of run: RunRecord) async throws -> Bool {
    let unindexed: [(key: [UInt8], records: UnindexedRecords)] = attempt.commit.keys.compactMap { key in
      locations.collection(of: Bytes(key), in: run.tracker).map {
        (key, UnindexedRecords(cluster: cluster, placement: $0.placement))
      }
    }
    for (key, records) in unindexed {
      let onlyRemoves: Bool = attempt.commit.effects.allSatisfy { $0.first == Array("DEL".utf8) || !$0.contains(key) }
      if records.placement.layout.hasUniqueIndex, !onlyRemoves { throw records.error(key) }
      try await records.note(key)
    }
    var request: SlotAttempt = attempt
    if attempt.commit.isQuestion { readAhead.extend(&request, of: run, locations) }
    var isConflict: Bool = false
    let holdsLock: Bool = lockedSlot.map { cluster.slotLocks.isHeld($0, by: holder) } ?? false
    switch try await RecordCommit.perform(request.commit, on: cluster, until: end) {
    case .applied:
      for (key, records) in unindexed { try? await records.note(key) }
      let keys: [Item] = attempt.items.filter { run.tracker.records[Bytes($0.key)] == nil }
      cluster.guesses.note(keys.map { ($0, run.changed[$0.key] ?? copies[$0]) })
      return true
    case .taken(let key):
      // The id belongs to a record in another bucket, and so may those of the other new records.
      let others: [[UInt8]] = attempt.commit.records.filter { $0.mode == .new && $0.record.key != key }.map(
        \.record.key)
      let found: SlotCopies.States = try await locations.locate(
        ([key] + others).map { Bytes($0) }, in: run.tracker, until: end)
      isConflict = !noteRivals(among: found, of: run)
    case .duplicate(let duplicate):
      // The next run gets the error from its write, and can catch it.
      let isNew: Bool = copies.holders.updateValue(duplicate.holder, forKey: duplicate.value) != duplicate.holder
      guard isNew else { throw duplicate.error }
      _ = try await findsHolders(of: run.coverage.writes.values)
    case .changed(let reading):
      let difference: SlotAttempt.Difference = attempt.difference(of: reading, from: run.coverage)
      isConflict = difference == .conflict && !attempt.commit.isQuestion
      if !isConflict { readAhead.note(reading, for: attempt, of: run) }
      last = (run, difference)
      copies.replace(
        by: states(in: reading, for: request, of: run), ranges: reading.ranges, buckets: reading.buckets, isFresh: true)
      now = reading.time
    }
    // A late task tries one commit before it queues again, since its copies would be stale by the time it gets the
    // lock.
    if isConflict, !holdsLock { lockedSlot = nil }
    conflicts += isConflict ? 1 : 0
    guard cluster.uptime < end else { throw timeout }
    // Other processes compete for the keys, and some of them come later.
    if isConflict, conflicts > 1 { try await cluster.backOff(after: conflicts) }
    return false
  }

  private var timeout: TernError {
    guard conflicts == 0 else {
      return TernError(.conflict, "the keys of the command changed during each of \(conflicts) attempts")
    }
    let advice: String =
      readAhead.isLong
      ? ": read many keys with mget or one query, and choose random values and dates before the closure" : ""
    return TernError(
      .unavailable,
      """
      the closure has not got all its keys in time, after \(readAhead.readingCount) round trips, and nothing was \
      applied\(advice)
      """
    )
  }

  /// Also notes the buckets of the records.
  private mutating func states(in reading: SlotReading, for attempt: SlotAttempt, of run: RunRecord)
    -> SlotCopies.States
  {
    var states: SlotCopies.States = [:]
    for key in run.tracker.keys where locations.buckets[key] == .some(nil) {
      states[Item(key.array)] = .absent(Item(key.array))
    }
    for (i, state) in zip(attempt.items.indices, reading.states) {
      let item: Item = attempt.items[i]
      states[item] = state
      guard !state.bytes.isEmpty, attempt.commit.seen[i].item != item else { continue }
      if let bucket: Int = Bucket.split(attempt.commit.seen[i].item.key)?.bucket {
        locations.buckets[Bytes(item.key)] = bucket
      }
    }
    for record in reading.records where !record.state.bytes.isEmpty {
      states[Item(record.key)] = record.state
      locations.buckets[Bytes(record.key)] = record.bucket
    }
    return states
  }
}

extension TernError {
  static let unnamedKeys: TernError = TernError(
    .severalSlots,
    """
    on a Redis Cluster, a closure or a command can only use keys that it names: KEYS, SCAN, count and removeAll() \
    need all keys
    """
  )
}
