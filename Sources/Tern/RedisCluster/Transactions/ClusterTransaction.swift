internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The attempts at one closure on a Redis Cluster.
///
/// The closure runs in this process, on copies of its keys from one moment. When it needs another key or a query's records, the run ends
/// (`CopyCoverage`), and one script reads all that it has used so far. After a complete run, the same script applies the effects if all
/// that the closure has seen is unchanged, and otherwise returns the present values. So a closure takes a round trip for each key that
/// it reads, and one for its writes.
struct ClusterTransaction {
  private typealias Place = SlotCommit.Place

  private let cluster: RedisClusterKeyspace
  private let end: Duration
  private var copies: SlotCopies = SlotCopies()
  private var locations: RecordLocations = RecordLocations()
  /// Records that the closure adds, and whose ids may belong to another bucket.
  private var suspects: Set<Bytes> = []
  private var lastLack: CopyCoverage.Lack?
  /// The server's time in the last reply.
  private var now: Int64?
  private var turn: Int?
  private var conflicts: Int = 0

  static nonisolated(nonsending) func perform<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration? = nil, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var transaction: ClusterTransaction = ClusterTransaction(cluster: cluster, end: cluster.deadline(after: limit))
    defer { transaction.turn.map(cluster.turns.end) }
    let trustsCounts: Bool = await cluster.eviction.policy(of: cluster) == .keepsKeys
    while true {
      try Task.checkCancellation()
      let now: Int64 = if let now = transaction.now { now } else { try await cluster.serverTime(until: transaction.end) }
      let coverage = CopyCoverage(transaction.copies, referring: cluster.referringSchemas, trustsCounts: trustsCounts)
      let run: ClosureRunner.Run<Value> = try cluster.runner.run(coverage, now: now, isRedisCluster: cluster.isRedisCluster, body)
      if try await transaction.complete(run.record) { return try run.result.get() }
    }
  }

  /// For a closure that stores its result with its effects, and returns that if it runs again. So a lost reply leaves no doubt.
  static nonisolated(nonsending) func performOnce<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration? = nil, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    let end: Duration = cluster.deadline(after: limit)
    var doubt: TernError?
    while true {
      do {
        return try await perform(on: cluster, within: end - cluster.uptime, body)
      } catch let error as TernError where error.code == .outcomeUnknown && !error.isPartial && cluster.uptime < end && !Task.isCancelled {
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
    if run.watch.hasUnnamedKeys, !run.coverage.isIncomplete { throw TernError.unnamedKeys }
    if try await openCollections(of: run) || findsNewName(in: run) { return false }
    try await searchElsewhere(run.coverage.referrerSearches)
    let found: SlotCopies.States = try await locate(in: run)
    if !found.isEmpty, run.watch.keys.count == 1, run.coverage.ranges.isEmpty {
      copies.replace(by: found, isFresh: true)
      return false
    }
    copies.taken.formUnion(found.keys.map(\.key))
    // The next run skips a new id that belongs to a record elsewhere, and refuses one of the closure's own.
    let rivals: [Place] = found.keys.filter { run.changed[$0.key]?.string != nil }
    for place in rivals { copies.noteRival(at: place) }
    if !rivals.isEmpty { return false }
    let hasUnreadRecord: Bool = run.watch.keys.contains { (locations.buckets[$0] ?? nil) != nil && copies.states[Place($0.array)] == nil }
    let isQuestion: Bool = run.coverage.isIncomplete || hasUnreadRecord
    let attempt: SlotAttempt = try SlotAttempt(run, copies, locations, isQuestion: isQuestion, on: cluster)
    if turn == nil, let slot: Int = attempt.slot {
      try await cluster.turns.begin(slot, within: end - cluster.uptime)
      turn = slot
    }
    if adoptGuesses(for: attempt, of: run) { return false }
    if let conflict: TernError = attempt.conflict {
      // The present values may lead the closure to other keys.
      let question: SlotAttempt = attempt.questionInFirstSlot
      guard !question.isConfirmed(by: copies) else { throw conflict }
      return try await send(question, of: run)
    }
    if !isQuestion, !attempt.commit.hasCommands, attempt.commit.records.isEmpty, attempt.isConfirmed(by: copies) { return true }
    return try await send(attempt, of: run)
  }

  /// Returns whether the closure has used a collection for the first time, and may have lacked something.
  private nonisolated(nonsending) mutating func openCollections(of run: RunRecord) async throws -> Bool {
    var lacked: Bool = false
    copies.indexed += run.coverage.queried
    for schema in run.watch.records.values.map(\.schema) + run.coverage.queried where locations.collections[ObjectIdentifier(schema)] == nil
    {
      let records: ClusterRecords = try await cluster.records(schema)
      locations.collections[ObjectIdentifier(schema)] = records
      if let versions: RecordVersions = (schema as? any NamedSchema)?.versions, versions.isReversible,
        case let final = try await versions.final(on: cluster), final > 1
      {
        copies.assumed[Place(versions.key.array)] = SlotCommit.State(bytes: Array("s\(final)".utf8), expiry: -1)
        lacked = true
      }
      guard let (key, number) = records.lastSharedID else { continue }
      copies.assumed[Place(key)] = SlotCommit.State(bytes: Array("s\(number)".utf8), expiry: -1)
      lacked = true
    }
    return lacked || cluster.referringSchemas.count > run.coverage.referring.count
  }

  /// Notices that the closure lacks another key where the last run's turned out to be absent: see `SlotCopies.newNames`.
  private mutating func findsNewName(in run: RunRecord) -> Bool {
    guard let last: CopyCoverage.Lack = exchange(&lastLack, with: run.coverage.firstLack), let lack: CopyCoverage.Lack = lastLack,
      lack.position == last.position, !run.watch.keys.contains(last.key), copies.states[Place(last.key.array)]?.bytes.isEmpty == true
    else { return false }
    return copies.newNames.insert(lack.position).inserted
  }

  /// Throws if a record in another slot refers to a removed one. No such reference can be added, so this need not be part of the script.
  private nonisolated(nonsending) mutating func searchElsewhere(_ searches: [CopyCoverage.ReferrerSearch]) async throws {
    var rest: [CopyCoverage.ReferrerSearch] = searches
    while let first: CopyCoverage.ReferrerSearch = rest.first {
      let ranges: [RangeRead] = rest.map(\.range).filter { $0.indexKey == first.range.indexKey }
      rest.removeAll { $0.range.indexKey == first.range.indexKey }
      let records: ClusterRecords = try await cluster.records(first.range.placement.schema)
      let others: [Int] = records.placement.buckets.filter { !first.isNear || $0 != first.range.bucket }
      let readings: [ClusterRecords.Reading] = try await records.read(ranges.compactMap(\.source), .records, limit: 1, in: others)
      if let referrer = readings.flatMap(\.results).flatMap(\.pairs).first(where: { $0.value != nil }) {
        let key: String = printable(records.placement.key(inEntry: referrer.entry))
        throw TernError(.severalSlots, "'\(key)' refers to a removed record from another slot of the Redis Cluster: change it first")
      }
      copies.searchedElsewhere.formUnion(ranges)
    }
  }

  /// Looks for the records of partitioned collections whose buckets the run does not show. Returns those that it has found.
  private nonisolated(nonsending) mutating func locate(in run: RunRecord) async throws -> SlotCopies.States {
    var wanted: [(key: Bytes, records: ClusterRecords)] = []
    for key in run.watch.keys where locations.buckets[key] == nil {
      let isWritten: Bool = run.coverage.isIncomplete ? run.coverage.overwritten.contains(key) : run.changed[key.array]?.string != nil
      guard !isWritten || suspects.remove(key) != nil, let records: ClusterRecords = locations.collection(of: key, in: run.watch) else {
        continue
      }
      if records.placement.isPartitioned { wanted.append((key, records)) }
    }
    let results: [ClusterRecords.Found?] = try await wanted.concurrentMap { [end] in
      try await $0.records.find($0.key.array, withExpiry: true, until: end)
    }
    var states: SlotCopies.States = [:]
    for (key, found) in zip(wanted.map(\.key), results) {
      locations.buckets[key] = .some(found?.bucket)
      if let found { states[Place(key.array)] = SlotCommit.State(bytes: Array("s".utf8) + found.value, expiry: found.expiry) }
    }
    return states
  }

  /// Returns whether an earlier transaction of this process has left values that the run has not had.
  private mutating func adoptGuesses(for attempt: SlotAttempt, of run: RunRecord) -> Bool {
    var hasNew: Bool = false
    for place in attempt.places where copies.states[place] == nil && run.watch.records[Bytes(place.key)] == nil {
      guard let moment: SlotCopies.States = cluster.guesses.moment(with: place) else { continue }
      if !copies.isFresh, copies.states.isEmpty, place.key == run.coverage.firstLack?.key.array {
        copies.replace(by: moment, isFresh: false)
        hasNew = true
      } else if copies.assumed[place] == nil {
        copies.assumed[place] = moment[place]
        hasNew = hasNew || !attempt.commit.isQuestion
      }
    }
    return hasNew
  }

  /// Returns whether the commit was applied.
  private nonisolated(nonsending) mutating func send(_ attempt: SlotAttempt, of run: RunRecord) async throws -> Bool {
    let unindexed: [(key: [UInt8], records: UnindexedRecords)] = attempt.commit.keys.compactMap { key in
      locations.collection(of: Bytes(key), in: run.watch).map { (key, UnindexedRecords(cluster: cluster, placement: $0.placement)) }
    }
    for (key, records) in unindexed {
      let onlyRemoves: Bool = attempt.commit.effects.allSatisfy { $0.first == Array("DEL".utf8) || !$0.contains(key) }
      if records.placement.layout.hasUniqueIndex, !onlyRemoves { throw records.error(key) }
      try await records.note(key)
    }
    let isConflict: Bool = !attempt.commit.isQuestion && copies.isFresh && attempt.isConfirmed(by: copies)
    switch try await RecordCommit.perform(attempt.commit, on: cluster, until: end) {
    case .applied:
      for (key, records) in unindexed { try? await records.note(key) }
      let keys: [Place] = attempt.places.filter { run.watch.records[Bytes($0.key)] == nil }
      cluster.guesses.note(keys.map { ($0, run.changed[$0.key] ?? copies[$0]) })
      return true
    case .taken(let key):
      // The id belongs to a record in another bucket.
      locations.buckets[Bytes(key)] = nil
      suspects.insert(Bytes(key))
    case .duplicate(let duplicate):
      // The next run gets the error from its write, and can catch it.
      let isNew: Bool = copies.holders.updateValue(duplicate.holder, forKey: duplicate.value) != duplicate.holder
      guard isNew, cluster.uptime < end else { throw duplicate.error }
    case .changed(let reading): take(reading, for: attempt, of: run)
    }
    conflicts += isConflict ? 1 : 0
    guard cluster.uptime < end else {
      if conflicts == 0 { throw TernError(.unavailable, "the closure has not got all its keys in time, and nothing was applied") }
      throw TernError(.conflict, "the keys of the command changed during each of \(conflicts) attempts")
    }
    // Other processes compete for the keys, and some of them come later.
    if isConflict, conflicts > 1 { try await cluster.backOff(after: conflicts) }
    return false
  }

  private mutating func take(_ reading: SlotReading, for attempt: SlotAttempt, of run: RunRecord) {
    var states: SlotCopies.States = [:]
    for key in run.watch.keys where locations.buckets[key] == .some(nil) { states[Place(key.array)] = .absent(Place(key.array)) }
    for (i, state) in zip(attempt.places.indices, reading.states) {
      let place: Place = attempt.places[i]
      states[place] = state
      guard !state.bytes.isEmpty, run.watch.records[Bytes(place.key)] != nil else { continue }
      if let bucket: Int = Bucket.split(attempt.commit.seen[i].place.key)?.bucket { locations.buckets[Bytes(place.key)] = bucket }
    }
    for record in reading.records where !record.state.bytes.isEmpty {
      states[Place(record.key)] = record.state
      locations.buckets[Bytes(record.key)] = record.bucket
    }
    copies.replace(by: states, ranges: reading.ranges, isFresh: true)
    now = reading.time
  }
}

extension TernError {
  static let unnamedKeys: TernError = TernError(
    .severalSlots,
    "on a Redis Cluster, a closure or a command can only use keys that it names: KEYS, SCAN, count and removeAll() need all keys"
  )
}
