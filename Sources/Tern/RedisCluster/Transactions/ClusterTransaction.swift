internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The attempts at one closure on a Redis Cluster.
///
/// The closure runs in this process, on what is known or guessed of its keys. One script then applies its effects if all that it has seen
/// is true, and otherwise returns the true values for another run. So a closure that only adds keys takes one round trip, and most others
/// take two.
struct ClusterTransaction {
  private typealias Place = SlotCommit.Place

  private let cluster: RedisClusterKeyspace
  private let end: Duration
  private var copies: ClosureRunner.Copies = [:]
  /// The places that the last reply has shown, all at one moment.
  private var confirmed: Set<Place> = []
  /// The buckets of records whose ids do not tell them; nil for one that does not exist.
  private var buckets: [Bytes: Int?] = [:]
  private var collections: [ObjectIdentifier: ClusterRecords] = [:]
  /// The server's time in the last reply.
  private var now: Int64?
  private var turn: Int?
  private var conflicts: Int = 0

  static nonisolated(nonsending) func perform<Value>(
    on cluster: RedisClusterKeyspace, within limit: Duration? = nil, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var transaction: ClusterTransaction = ClusterTransaction(cluster: cluster, end: cluster.deadline(after: limit))
    defer { transaction.turn.map(cluster.turns.end) }
    while true {
      try Task.checkCancellation()
      let now: Int64 = if let now = transaction.now { now } else { try await cluster.serverTime(until: transaction.end) }
      let run: ClosureRunner.Run<Value> = try cluster.runner.run(transaction.copies, now: now, isRedisCluster: cluster.isRedisCluster, body)
      if try await transaction.complete(run) { return try run.result.get() }
    }
  }

  private init(cluster: RedisClusterKeyspace, end: Duration) {
    self.cluster = cluster
    self.end = end
  }

  /// Returns false if the closure must run again.
  private nonisolated(nonsending) mutating func complete(_ run: ClosureRunner.Run<some Any>) async throws -> Bool {
    let watch: KeyWatch = run.watch
    if try await openCollections(of: watch) { return false }
    let unwritten: [Bytes] = watch.keys.filter { run.changed[$0.array]?.string == nil }
    if try await locate(unwritten, of: watch) { return false }
    var commit: SlotCommit = SlotCommit()
    commit.effects = run.effects.map(cluster.routing)
    var places: [Place] = []
    var names: [[UInt8]] = []
    for key in watch.keys { try add(key, of: run, to: &commit, &places, &names) }
    names += commit.effects.filter { $0.first == Array("SPUBLISH".utf8) }.map { $0[1] }
    guardAbsentRecords(of: run, inSlotOf: names.first, &commit, &places)

    if turn == nil, let name: [UInt8] = names.first {
      try await cluster.turns.begin(HashSlot.of(name), within: end - cluster.deadline(after: .zero))
      turn = HashSlot.of(name)
    }
    let guesses: ClosureRunner.Copies = cluster.guesses.values(
      at: places.filter { copies[$0] == nil && watch.records[Bytes($0.key)] == nil })
    copies.merge(guesses) { known, _ in known }
    guard guesses.isEmpty else { return false }

    if let first: [UInt8] = names.first, cluster.isRedisCluster, let other = names.first(where: { HashSlot.of($0) != HashSlot.of(first) }) {
      // The true values may lead the closure to other keys.
      let inSlot: [Int] = places.indices.filter { HashSlot.of(commit.seen[$0].place.key) == HashSlot.of(first) }
      var question: SlotCommit = SlotCommit()
      question.seen = inSlot.map { commit.seen[$0] }
      guard inSlot.allSatisfy({ confirmed.contains(places[$0]) }) else {
        if try await send(question, inSlot.map { places[$0] }, of: watch) { confirmed = Set(inSlot.map { places[$0] }) }
        return false
      }
      throw TernError.severalSlots(first, other)
    }
    if commit.effects.isEmpty, commit.records.isEmpty, places.allSatisfy(confirmed.contains) { return true }
    guard try await send(commit, places, of: watch) else { return false }
    for place in places where watch.records[Bytes(place.key)] == nil {
      cluster.guesses.note(run.changed[place.key] ?? copies[place], at: place)
    }
    return true
  }

  /// Returns whether the closure has used a collection for the first time, and may have lacked something.
  private nonisolated(nonsending) mutating func openCollections(of watch: KeyWatch) async throws -> Bool {
    var lacked: Bool = false
    for record in watch.records.values where collections[ObjectIdentifier(record.schema)] == nil {
      let records: ClusterRecords = try await cluster.records(record.schema)
      collections[ObjectIdentifier(record.schema)] = records
      if let versions: RecordVersions = (record.schema as? any NamedSchema)?.versions, versions.isReversible,
        case let final = try await versions.final(on: cluster), final > 1
      {
        copies[Place(versions.key.array)] = SlotCommit.State(bytes: Array("s\(final)".utf8), expiry: -1)
        lacked = true
      }
      guard let (key, number) = records.lastSharedID else { continue }
      copies[Place(key)] = SlotCommit.State(bytes: Array("s\(number)".utf8), expiry: -1)
      lacked = true
    }
    return lacked
  }

  private func collection(of key: Bytes, in watch: KeyWatch) -> ClusterRecords? {
    watch.records[key].flatMap { collections[ObjectIdentifier($0.schema)] }
  }

  /// Reads the records of partitioned collections among these keys. Returns whether it has found any.
  private nonisolated(nonsending) mutating func locate(_ keys: [Bytes], of watch: KeyWatch) async throws -> Bool {
    var hasFound: Bool = false
    for key in keys where buckets[key] == nil {
      guard let records: ClusterRecords = collection(of: key, in: watch), records.placement.isPartitioned else { continue }
      let found: ClusterRecords.Found? = try await records.find(key.array, until: end)
      buckets[key] = .some(found?.bucket)
      guard let found else { continue }
      copies[Place(key.array)] = SlotCommit.State(bytes: Array("s".utf8) + found.value, expiry: found.expiry)
      hasFound = true
    }
    return hasFound
  }

  /// - Parameters:
  ///   - places: those of `commit.seen`, by the closure's names
  ///   - names: all keys on the cluster
  private func add(
    _ key: Bytes, of run: ClosureRunner.Run<some Any>, to commit: inout SlotCommit, _ places: inout [Place], _ names: inout [[UInt8]]
  ) throws(TernError) {
    var name: [UInt8] = key.array
    if let placement: RecordPlacement = collection(of: key, in: run.watch)?.placement, run.watch.isIndexed(key) {
      let new: SlotCommit.State? = run.changed[key.array]
      let record: PlacedRecord? = new?.string?.withUnsafeBytes { placement.place(key.array, $0) }
      guard let bucket: Int = record?.bucket ?? (placement.isPartitioned ? buckets[key] ?? nil : placement.home(of: key.array)) else {
        return
      }
      if let former: Int = buckets[key] ?? nil, former != bucket, copies[Place(key.array)]?.bytes.isEmpty == false {
        throw .severalSlots(placement.tag(former) + key.array, placement.tag(bucket) + key.array)
      }
      name = placement.tag(bucket) + key.array
      if let record, let new {
        let mode: RecordWrite.Mode = copies[Place(key.array)]?.bytes.isEmpty ?? true ? .new : .put
        commit.records.append(RecordWrite(record, mode, new.string ?? [], expiry: new.expiry > 0 ? .at(new.expiry) : .never))
      } else if new != nil {
        commit.records.append(RecordWrite(PlacedRecord(key.array, in: bucket, placement), .delete))
      }
    } else if run.changed[key.array] != nil {
      commit.keys.append(name)
    }
    names.append(name)
    for field in run.watch.fields[key]?.map(Optional.some) ?? [nil] {
      let place: Place = Place(key.array, field: field?.array)
      places.append(place)
      commit.seen.append((Place(name, field: field?.array), copies[place] ?? .absent(place)))
    }
  }

  /// A record that was found nowhere must not appear in the closure's bucket. One that appears in another comes after this transaction.
  private func guardAbsentRecords(
    of run: ClosureRunner.Run<some Any>, inSlotOf name: [UInt8]?, _ commit: inout SlotCommit, _ places: inout [Place]
  ) {
    guard let slot: Int = name.map(HashSlot.of), let bucket: Int = Bucket.inSlot(slot) else { return }
    for key in run.watch.keys where buckets[key] == .some(nil) && !places.contains(Place(key.array)) {
      places.append(Place(key.array))
      commit.seen.append((Place(Bucket.tag(bucket) + key.array), .absent(Place(key.array))))
    }
  }

  /// Returns whether the commit was applied.
  private nonisolated(nonsending) mutating func send(_ commit: SlotCommit, _ places: [Place], of watch: KeyWatch) async throws -> Bool {
    let unindexed: [(key: [UInt8], records: UnindexedRecords)] = commit.keys.compactMap { key in
      collection(of: Bytes(key), in: watch).map { (key, UnindexedRecords(cluster: cluster, placement: $0.placement)) }
    }
    for (key, records) in unindexed {
      let onlyRemoves: Bool = commit.effects.allSatisfy { $0.first == Array("DEL".utf8) || !$0.contains(key) }
      if records.placement.layout.hasUniqueIndex, !onlyRemoves { throw records.error(key) }
      try await records.note(key)
    }
    let wasConfirmed: Bool = !confirmed.isEmpty && places.allSatisfy(confirmed.contains)
    switch try await RecordCommit.perform(commit, on: cluster, until: end) {
    case .applied:
      for (key, records) in unindexed { try? await records.note(key) }
      return true
    case .taken(let key):
      // The id belongs to a record in another bucket.
      buckets[Bytes(key)] = nil
      if try await locate([Bytes(key)], of: watch) { return false }
    case .changed(let states, let time):
      for (i, state) in zip(places.indices, states) {
        copies[places[i]] = state
        if !state.bytes.isEmpty, buckets[Bytes(places[i].key)] == .some(nil) {
          buckets[Bytes(places[i].key)] = Bucket.split(commit.seen[i].place.key)?.bucket
        }
      }
      (confirmed, now) = (Set(places), time)
    }
    conflicts += wasConfirmed ? 1 : 0
    guard cluster.uptime < end else { throw TernError(.conflict, "the keys of the command changed during each of \(conflicts) attempts") }
    // Other processes compete for the keys, and some of them come later.
    if conflicts > 1 { try await cluster.backOff(after: conflicts) }
    return false
  }
}

/// The last values of short strings, such as counters. If no other process has changed them, a closure needs no round trip to read them.
final class Guesses: Sendable {
  private static let countMax: Int = 10_000
  private static let bytesMax: Int = 32

  private let states: Mutex<ClosureRunner.Copies> = Mutex([:])

  func values(at places: [SlotCommit.Place]) -> ClosureRunner.Copies {
    states.withLock { states in places.reduce(into: [:]) { $0[$1] = states[$1] } }
  }

  func note(_ state: SlotCommit.State?, at place: SlotCommit.Place) {
    let isKept: Bool = place.field == nil && state?.expiry == -1 && state?.string.map { $0.count <= Self.bytesMax } == true
    states.withLock { states in
      if states.count >= Self.countMax { states = [:] }
      states[place] = isKept ? state : nil
    }
  }
}
