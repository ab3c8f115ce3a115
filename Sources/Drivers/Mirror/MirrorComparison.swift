internal import TernEngine
internal import TernNode
internal import TernPersistence
internal import TernSharding

/// Compares both sides while nothing changes: the numbers of keys, and the values of some. On the mirror's thread.
final class MirrorComparison: @unchecked Sendable {
  struct Outcome: Sendable {
    var keys = 0
    var compared = 0
  }

  private static let sampleMax = 1000

  private let mirror: Mirror
  private let completion: @Sendable (Result<Outcome, ServerFailure>) -> Void
  /// Reads the target's values.
  private let scratch: NodeCore
  private var snapshot: Snapshot?
  private var writer = RDBWriter(options: .init(checksum: false, compression: false))
  /// Of the sample, while the snapshot holds them.
  private var entries: [MirrorKey: Entry] = [:]
  /// As the target has them; older versions do not tell.
  private var expiries: [MirrorKey: Int64] = [:]
  private var outcome = Outcome()
  private var differing: [MirrorKey] = []
  private var open = 0
  private var failure: String?

  init(_ mirror: Mirror, _ completion: @escaping @Sendable (Result<Outcome, ServerFailure>) -> Void) {
    self.mirror = mirror
    self.completion = completion
    var configuration = Configuration()
    configuration.savePoints = SavePoints([])
    configuration.databases = 1
    scratch = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)), random: SystemRandomNumberGenerator(),
      now: HostClock.system.wallMilliseconds(), monotonicNanoseconds: HostClock.system.monotonicReader)
    // A key whose time runs out meanwhile is compared, too.
    scratch.engine.expiresKeys = false
  }

  func start() {
    guard let map = mirror.pool.map else { return finish("the target is gone") }
    open = map.shards.count
    for shard in map.shards {
      mirror.line(to: shard.primary).ask([Array("INFO".utf8), Array("keyspace".utf8)]) { [self] reply in
        guard let text = reply?.text, reply?.isError == false else { return answered(failure: "\(shard.primary) did not answer") }
        for (name, value) in Mirror.fields(text) where name.hasPrefix("db") { outcome.keys += Mirror.keyCount(value) }
        answered(failure: nil)
      }
    }
  }

  private func answered(failure: String?) {
    self.failure = self.failure ?? failure
    open -= 1
    guard open == 0 else { return }
    if let failure = self.failure { return finish(failure) }
    if snapshot == nil { compareCounts() } else { conclude() }
  }

  private func compareCounts() {
    let (snapshot, sample) = mirror.host.withCore { core -> (Snapshot, [MirrorKey]) in
      let snapshot = core.engine.takeSnapshot()
      var keys: Set<MirrorKey> = []
      for index in 0..<core.engine.databaseCount where core.engine.database(index).count > 0 {
        let share = max(1, Self.sampleMax * core.engine.database(index).count / max(1, snapshot.keyCount))
        for _ in 0..<2 * share where keys.count < Self.sampleMax {
          if let name = core.engine.database(index).randomKey() { keys.insert(MirrorKey(name, database: index)) }
        }
      }
      return (snapshot, Array(keys))
    }
    self.snapshot = snapshot
    // The target may have removed keys whose time is over, which are still here.
    let expiring = snapshot.databases.reduce(0) { $0 + $1.expiryCount }
    // The target also has the mirror's place.
    outcome.keys -= 1
    guard (snapshot.keyCount - expiring...snapshot.keyCount).contains(outcome.keys) else {
      if mirror.sweepDebt == nil { mirror.sweepDebt = mirror.ledger.incur() }
      // It counts, too, and may be missing.
      mirror.storedPlace = nil
      return finish("there are \(snapshot.keyCount) keys here and \(outcome.keys) there")
    }
    outcome.compared = sample.count
    open = sample.count
    guard open > 0 else { return conclude() }
    for key in sample { ask(key) }
  }

  private func ask(_ key: MirrorKey) {
    guard let line = mirror.line(for: key.slot) else { return answered(failure: "no server has the slot of \(key)") }
    entries[key] = mirror.host.withCore { core in
      key.name.withUnsafeBytes { core.engine.database(key.database).peek(core.engine.database(key.database).key($0)) }
    }
    line.ask([Array("PEXPIRETIME".utf8), key.name], in: key.database) { [self] in expiries[key] = $0?.integerValue }
    line.ask([Array("DUMP".utf8), key.name], in: key.database) { [self] reply in
      guard let reply, !reply.isError else {
        return answered(failure: "\(key) cannot be compared: \(reply?.text ?? "the connection was lost")")
      }
      if !isEqual(key, reply.bytes) { differing.append(key) }
      answered(failure: nil)
    }
  }

  private func isEqual(_ key: MirrorKey, _ payload: [UInt8]?) -> Bool {
    let now = HostClock.system.wallMilliseconds()
    let entry = entries[key]
    // Its time was over in between.
    if payload == nil { return entry?.isExpired(at: now + 1000) ?? true }
    guard let entry else { return false }
    let expiry = entry.expiry ?? 0
    if let theirs = expiries[key], max(0, theirs) != expiry { return false }
    // Most values are there as they were sent, but for the version and the checksum.
    if let payload, ValuePayload.encode(entry, with: &writer).dropLast(10) == payload.dropLast(10) { return true }
    guard (try? scratch.restore(key.name, payload, expiry: expiry, now: now)) != nil else { return false }
    let database = scratch.engine.database(0)
    let copy = key.name.withUnsafeBytes { database.peek(database.key($0)) }
    let isEqual = copy?.valueDigest == entry.valueDigest
    try? scratch.restore(key.name, nil, expiry: 0, now: now)
    return isEqual
  }

  private func conclude() {
    guard let first = differing.first else { return finish(nil) }
    // They are copied again, so that the next switch can succeed.
    for key in differing { mirror.ledger.doubt(key) }
    finish("\(differing.count) of \(outcome.compared) keys differ, such as \(first)")
  }

  private func finish(_ failure: String?) {
    if let snapshot { mirror.host.withCore { $0.engine.release(snapshot) } }
    snapshot = nil
    entries = [:]
    completion(failure.map { .failure(ServerFailure(description: $0)) } ?? .success(outcome))
  }
}
