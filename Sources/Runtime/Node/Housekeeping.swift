internal import TernEngine
internal import TernQuorum

/// Periodic work without a deadline.
final class Housekeeping: NodePart {
  private var ticks = 0
  /// The time limit of `removeExpired` ended it early.
  private(set) var isUnfinished = false
  /// The segments that this tick still has to search for expired keys.
  private var segmentsLeft = 0
  /// When the next HTTP request may be logged, since they often come in series.
  private var nextHTTPWarning: Int64 = 0
  private var idleTimes: IdleTimes = IdleTimes()
  private var nextMemoryWarning: Int64 = .min
  /// `DerivedData.generation` when the node last served with complete indexes.
  private var indexedGeneration: Int?
  private(set) var rates = ActivityRates()
  private(set) var capacity = Capacity()
  var writerWaits: WriterWaits = WriterWaits()
  /// The bytes of data that this process can afford; nil if the size of its memory is unknown.
  private(set) var affordableBytes: Int?
  private var voterMemory: VoterMemory = VoterMemory()
  private var limitsWrites: Bool = false
  /// The resident bytes of the heap when the process was last measured.
  private var heapBytesAtTick: Int = 0
  /// The end of the log at which the node checks whether writers must wait, if no tick comes first.
  var nextReviewOffset: Int64 = .max

  /// Called at each tick.
  func tidyKeyspace(effort: Int, isMemoryShort: Bool, now: Int64) {
    ticks += 1
    engine.expireLocalKeys(limit: 2_000)
    segmentsLeft = 6_000 * effort
    engine.compactor.tick(isMemoryShort: isMemoryShort)
    removeExpired(now: now)
    engine.renewEpochsIfNeeded()
    engine.measureMemory(inParts: true)
    if engine.isEvicting { _ = engine.relieveMemory() }
  }

  /// Removes expired keys, frees removed data and compacts the heap. These take time in proportion to the data, and
  /// clients wait for the lock meanwhile. So the work stops after a time limit, and continues a millisecond later.
  func removeExpired(now: Int64) {
    let started = engine.monotonicNanoseconds()
    let end = started + Self.removalNanosecondsMax
    let (expiring, expiredBefore): (Int, Int64) = (engine.expiringKeyCount, engine.expiredKeys)
    segmentsLeft = engine.expireCycle(segments: segmentsLeft, until: end)
    isUnfinished = segmentsLeft > 0
    let elapsed: Int64 = engine.monotonicNanoseconds() - started
    engine.latency.note("expire-cycle", nanoseconds: elapsed, now: now)
    engine.statistics.expiry.noteCycle(
      nanoseconds: elapsed, removed: engine.expiredKeys - expiredBefore, expiring: expiring, isCutShort: isUnfinished)
    var steps = 20_000
    while engine.reclaim(steps: 500) || engine.compactor.step() {
      steps -= 500
      if steps == 0 || engine.monotonicNanoseconds() >= end {
        isUnfinished = true
        return
      }
    }
  }

  /// Builds indexes for about a millisecond. The count of steps is the limit where time is virtual.
  func buildDerivedData() {
    guard engine.derived.needsBuilding else { return }
    let end: Int64 = engine.monotonicNanoseconds() + 1_000_000
    var steps: Int = 256
    while steps > 0, engine.derived.build(steps: 1), engine.monotonicNanoseconds() < end { steps -= 1 }
  }

  /// Whether the indexes of the present keys have been complete. An index that is created later is built on all members
  /// at once, and must not make them all unready.
  var hasBuiltIndexes: Bool { !engine.derived.needsBuilding || indexedGeneration == engine.derived.generation }

  /// Called at each tick.
  func noteIndexes(of status: NodeStatus) {
    guard status.isServing, !engine.derived.needsBuilding else { return }
    indexedGeneration = engine.derived.generation
    // Followers remember that they have been ready, also if no probe asks.
    _ = engine.derived.unreadiness()
  }

  private static let removalNanosecondsMax: Int64 = 300_000

  /// Acts at every tenth tick.
  func closeIdleClients(after seconds: Int, besides replicas: ReplicaConnections, now: Int64) {
    guard ticks % 10 == 0 else { return }
    guard seconds > 0 else {
      idleTimes = IdleTimes()
      return
    }
    idleTimes.update(engine.sessions.values.lazy.map { ($0.id, $0.lastInteraction) }, now: now, steadyTime: steadyTime)
    let limit = Int64(seconds) * 1000
    let idle = engine.sessions.values.filter { session in
      idleTimes.milliseconds(of: session.id) > limit && session.origin == nil
        && session.gates.isDisjoint(with: [.replica, .primaryLink, .monitor, .blocked, .loader, .forwarded])
        && session.subscriptions.count == 0 && !replicas.contains(session)
    }
    for session in idle.sorted(by: { $0.id < $1.id }) { disconnect(session) }
  }

  func warnOfHTTP(_ session: Session) {
    guard steadyTime >= nextHTTPWarning else { return }
    nextHTTPWarning = steadyTime + 60_000
    log(
      .warning,
      "Possible SECURITY ATTACK detected: an HTTP request was sent to this port. A web page may be trying to run "
        + "commands. Connection from \(session.address) aborted.")
  }

  /// At most once a minute, since such pauses come in series.
  ///
  /// - Parameter lag: the bytes of log that await the append-only file
  func warnOfWaitingWriters(for reason: MemoryBudget.Reason, lag: Int, steadyTime: Int64) {
    guard steadyTime >= nextMemoryWarning else { return }
    nextMemoryWarning = steadyTime + 60_000
    guard reason != .slowDisk else {
      return log(
        .warning,
        "The disk takes less than is written: \(lag) bytes wait for the append only file, and so do writers now.")
    }
    log(.warning, "This member makes writers wait, since \(reason.explanation). Give the members more memory.")
  }

  /// The limit that applies unless `maxmemory` is stated.
  var derivedLimit: MemoryLimit {
    guard let voter = voterMemory.smallest, voter.bytes < affordableBytes ?? .max else {
      return MemoryLimit(bytes: affordableBytes ?? 0, source: .machine)
    }
    return MemoryLimit(bytes: max(voter.bytes, MemoryLimit.derivedBytesMin), source: .voter(voter.name))
  }

  var heapGrowthSinceTick: Int { max(0, engine.usedBytes + engine.sparedBytes - heapBytesAtTick) }

  func deriveLimit(from process: ProcessMemory, coordinator: Coordinator?, isEmbedded: Bool) {
    heapBytesAtTick = engine.usedBytes + engine.sparedBytes
    let ownBytes: Int = engine.usedMemory + engine.sparedBytes
    affordableBytes = MemoryLimit.affordableBytes(in: process, ownBytes: ownBytes, isEmbedded: isEmbedded)
    if let coordinator { voterMemory.update(from: coordinator) }
  }

  func limitWrites(to budget: MemoryBudget) {
    guard limitsWrites || budget.writeRoomBytes != nil else { return }
    limitsWrites = budget.writeRoomBytes != nil
    engine.memory.writeLimit = budget.writeLimit
    engine.scripting.settings.roomBytes = budget.scriptRoomBytes.map { $0 + engine.memory.scripts.total } ?? .max
  }

  /// Ten times a second.
  func measure(_ process: NodeProcess, _ budget: MemoryBudget, _ configuration: Configuration, now: Int64) {
    rates.note(engine.statistics, commands: engine.commandsProcessed, now: now)
    capacity.memory = budget.capacity
    // The average of the event loops, which have equal numbers of clients.
    capacity.load.note(
      busyNanoseconds: process.cpu.eventLoop.busyNanoseconds / Int64(configuration.ioThreads), now: now)
    capacity.note(.init(engine.table), now: now)
    for warning in capacity.warnings(
      isCache: budget.sample.account.maxmemory > 0 && configuration.maxmemoryPolicy != .noeviction)
    {
      log(.warning, warning)
    }
  }
}
