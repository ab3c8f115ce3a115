internal import TernEngine
internal import TernNode
internal import TernPersistence
internal import TernSharding

/// Compares both sides while nothing changes: the numbers of keys, and the values of some.
final class Comparison: @unchecked Sendable {
  struct Outcome: Sendable {
    var keys = 0
    var compared = 0
  }

  /// A target whose clock is further ahead removes keys too early, so they count as missing.
  private static let skewMillisecondsMax: Int64 = 1000
  /// Longer than writes are paused.
  private static let soonMilliseconds: Int64 = 10_000

  private let forwarder: Forwarder
  private var context: MirrorContext { forwarder.context }
  private let completion: @Sendable (Result<Outcome, ServerFailure>) -> Void
  /// Reads the target's values.
  private let scratch: NodeCore
  private var snapshot: Snapshot?
  private var writer = RDBWriter(options: .init(checksum: false, compression: false))
  /// The entries of the sample. The snapshot keeps them alive.
  private var entries: [MirrorKey: Entry] = [:]
  /// The target's expiry times; older versions do not tell them.
  private var expiries: [MirrorKey: Int64] = [:]
  private var outcome = Outcome()
  private var differing: [MirrorKey] = []
  private var open = 0
  private var failure: String?
  /// Keys here whose time is over. They are removed from the target before it counts.
  private var overdue: Int = 0
  /// When keys vanish that may do so during the comparison.
  private var endsSoon: [Int64] = []
  /// The latest time at which a server has counted its keys, by its clock or by this one.
  private var countedAt: Int64 = 0

  init(_ forwarder: Forwarder, _ completion: @escaping @Sendable (Result<Outcome, ServerFailure>) -> Void) {
    self.forwarder = forwarder
    self.completion = completion
    var configuration = Configuration()
    configuration.savePoints = SavePoints([])
    configuration.databases = 1
    scratch = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)),
      commands: forwarder.context.withCore { $0.modules }.scratchCommands, random: SplitMix64(seed: 0),
      now: forwarder.context.wallMilliseconds, monotonicNanoseconds: { 0 })
    // A key whose time runs out meanwhile is compared, too.
    scratch.engine.expiresKeys = false
  }

  func start() {
    guard let map = context.pool.map else { return finish("the target is gone") }
    let snapshot: Snapshot = context.withCore { $0.engine.takeSnapshot() }
    self.snapshot = snapshot
    removeOverdue(in: snapshot)
    let answers: Countdown = Countdown(map.shards.count) { [self] in if let failure { finish(failure) } else { compareCounts(snapshot) } }
    for server in map.shards.map(\.primary) {
      forwarder.servers.pipeline(to: server).ask([Array("INFO".utf8)]) { [self] reply in
        if let text = reply?.text, reply?.isError == false {
          count(InfoText(text), of: server)
        } else {
          failure = "\(server) did not answer"
        }
        answers.step()
      }
    }
  }

  /// Either side removes expired keys when it finds them. If the target kept some, they would hide that others are missing.
  private func removeOverdue(in snapshot: Snapshot) {
    guard snapshot.holdsFieldExpiries || snapshot.databases.contains(where: { $0.expiryCount > 0 }) else { return }
    let now: Int64 = context.wallMilliseconds
    var walk: SnapshotWalk = SnapshotWalk(snapshot)
    while let (entry, database) = walk.next() {
      var end: Int64 = entry.expiry ?? .max
      if entry.nextFieldExpiry ?? .max <= now + Self.soonMilliseconds {
        // A hash ends with its last field.
        var last: Int64 = .min
        entry.forEachField { _, _, expiry in last = max(last, expiry ?? .max) }
        end = min(end, last)
      }
      if end < now {
        let key: MirrorKey = MirrorKey(Array(entry.keyBytes), database: database)
        forwarder.servers.pipeline(for: key.slot)?.ask([Array("DEL".utf8), key.name], in: database) { _ in }
        overdue += 1
      } else if end <= now + Self.soonMilliseconds {
        endsSoon.append(end)
      }
    }
  }

  private func count(_ facts: InfoText, of server: ServerAddress) {
    outcome.keys += facts.keyCount
    let now: Int64 = context.wallMilliseconds
    let theirs: Int64 = facts["server_time_usec"].flatMap { Int64($0) }.map { $0 / 1000 + 1 } ?? now
    countedAt = max(countedAt, now, min(theirs, now + Self.skewMillisecondsMax))
    // A later write may have made an evicted key anew, with a part of its value, so counting would not find it.
    let evicted: Int = facts["evicted_keys"].flatMap { Int($0) } ?? 0
    guard evicted > context.evictions.updateValue(evicted, forKey: server) ?? 0 else { return }
    failure = "\(server) has evicted keys: give it more memory, or the policy noeviction"
    forwarder.servers.dataLoss = "the target has lost keys"
  }

  private func answered(failure: String?) {
    self.failure = self.failure ?? failure
    open -= 1
    guard open == 0 else { return }
    if let failure = self.failure { finish(failure) } else { conclude() }
  }

  private func compareCounts(_ snapshot: Snapshot) {
    // The target also has the checkpoint.
    outcome.keys -= 1
    let most: Int = snapshot.keyCount - overdue
    let least: Int = most - endsSoon.count { $0 <= countedAt }
    guard (least...most).contains(outcome.keys) else {
      if outcome.keys < least { forwarder.servers.dataLoss = "the target has lost keys" } else { forwarder.sweep.request() }
      // It counts, too, and may be missing.
      forwarder.checkpoint.stored = nil
      return finish("there are \(most) keys here and \(outcome.keys) there")
    }
    let sample: Set<MirrorKey> = context.withCore { core in
      var keys: Set<MirrorKey> = []
      for index in 0..<core.engine.databaseCount where core.engine.database(index).count > 0 {
        let share = max(1, context.limits.sampleKeys * core.engine.database(index).count / max(1, snapshot.keyCount))
        for _ in 0..<2 * share where keys.count < context.limits.sampleKeys {
          if let name = core.engine.database(index).randomKey() { keys.insert(MirrorKey(name, database: index)) }
        }
      }
      return keys
    }
    outcome.compared = sample.count
    open = sample.count
    guard open > 0 else { return conclude() }
    for key in sample.sorted() { ask(key) }
  }

  private func ask(_ key: MirrorKey) {
    guard let pipeline = forwarder.servers.pipeline(for: key.slot) else { return answered(failure: "no server has the slot of \(key)") }
    entries[key] = context.withCore { key.entry(in: $0) }
    pipeline.ask([Array("PEXPIRETIME".utf8), key.name], in: key.database) { [self] in expiries[key] = $0?.integerValue }
    pipeline.ask([Array("DUMP".utf8), key.name], in: key.database) { [self] reply in
      guard let reply, !reply.isError else {
        return answered(failure: "\(key) cannot be compared: \(reply?.text ?? "the connection was lost")")
      }
      if !isEqual(key, reply.bytes) { differing.append(key) }
      answered(failure: nil)
    }
  }

  private func isEqual(_ key: MirrorKey, _ payload: [UInt8]?) -> Bool {
    let now = context.wallMilliseconds
    let entry = entries[key]
    // Its time was over in between.
    if payload == nil { return entry?.isExpired(at: max(now, countedAt) + Self.skewMillisecondsMax) ?? true }
    guard let entry else { return false }
    let expiry = entry.expiry ?? 0
    if let theirs = expiries[key], max(0, theirs) != expiry { return false }
    // Most values are there as they were sent, but for the version and the checksum.
    if let payload, ValuePayload.encode(entry, with: &writer).dropLast(10) == payload.dropLast(10) { return true }
    guard (try? scratch.restore(key.name, payload, expiry: expiry, now: now)) != nil else { return false }
    let isEqual = MirrorKey(key.name).entry(in: scratch)?.valueDigest == entry.valueDigest
    try? scratch.restore(key.name, nil, expiry: 0, now: now)
    return isEqual
  }

  private func conclude() {
    guard let first = differing.first else { return finish(nil) }
    // They are copied again, so that the next switch can succeed.
    for key in differing { forwarder.ledger.doubt(key) }
    finish("\(differing.count) of \(outcome.compared) keys differ, such as \(first)")
  }

  private func finish(_ failure: String?) {
    if let snapshot { context.withCore { $0.engine.release(snapshot) } }
    snapshot = nil
    entries = [:]
    completion(failure.map { .failure(ServerFailure(description: $0)) } ?? .success(outcome))
  }
}
