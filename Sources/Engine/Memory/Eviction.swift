/// Evicts keys while memory exceeds `maxmemory`.
///
/// LRU, LFU and TTL are approximations. Some entries are sampled, and a small pool keeps the best candidates of all samples. With the
/// default of 5 samples, this is close to the exact order, and costs only a few cache misses and no memory per key. Source:
/// https://redis.io/docs/latest/develop/reference/eviction/
struct EvictionState {
  struct Candidate {
    /// Keys with a higher score are evicted first.
    var score: UInt64
    var database: Int
    var key: [UInt8]
  }
  static let poolMax = 16

  /// By score, ascending.
  var pool: [Candidate] = []
  /// Where the search for rare expiring keys continues, by database.
  var positions: [UInt64] = []
  /// The database for the next random choice.
  var nextDatabase = 0
  /// The last command ended eviction early, so it continues with the ticks.
  var isRunning = false
  /// When memory began to exceed the limit, in monotonic nanoseconds; nil if it does not.
  var exceededSince: Int64?
  var exceededNanoseconds: Int64 = 0

  mutating func add(_ score: UInt64, _ database: Int, _ key: UnsafeRawBufferPointer) {
    if pool.count == EvictionState.poolMax {
      guard score > pool[0].score else { return }
      pool.removeFirst()
    }
    let place = pool.firstIndex { $0.score > score } ?? pool.count
    pool.insert(Candidate(score: score, database: database, key: Array(key)), at: place)
  }
}

package enum EvictionOutcome: Sendable {
  /// Memory is within the limit, or nothing may be evicted now.
  case fits
  /// Eviction is not complete, and continues later.
  case running
  /// Nothing more can be evicted.
  case failed
}

extension Engine {
  /// Eviction continues at the next tick.
  package var isEvicting: Bool { eviction.isRunning }

  /// Memory exceeds its limit, and nothing more can be evicted.
  func isOutOfMemory() -> Bool { heap.liveBytes > hot.pointee.heapBytesMax && relieveMemory() == .failed }

  /// Evicts keys until memory is within its limit, or the time limit is reached.
  package func relieveMemory() -> EvictionOutcome {
    let limit = hot.pointee.heapBytesMax
    guard heap.liveBytes > limit else {
      endExcess()
      return .fits
    }
    // As in Redis, the limit is ignored while nothing may change.
    guard !gates.contains(.loading), !holdsStill, !isInTransaction else { return .fits }
    if eviction.exceededSince == nil { eviction.exceededSince = monotonicNanoseconds() }
    // Memory of flushed data is the cheapest to free.
    if !tombs.isEmpty || heap.hasGraves { reclaim(steps: 2_000) }
    let outcome = evict(until: limit)
    eviction.isRunning = outcome == .running
    if outcome == .fits { endExcess() }
    return outcome
  }

  func endExcess() {
    gates.remove(.outOfMemory)
    eviction.isRunning = false
    if let since = eviction.exceededSince { eviction.exceededNanoseconds += monotonicNanoseconds() - since }
    eviction.exceededSince = nil
  }

  private func evict(until limit: Int) -> EvictionOutcome {
    let started = monotonicNanoseconds()
    let nanosecondsMax = settings.memory.evictionMicrosecondsMax.map { Int64($0 * 1000) } ?? .max
    var count = 0
    var outcome = EvictionOutcome.fits
    while heap.liveBytes > limit {
      // Large removed values are freed in steps. Only afterwards is it clear whether another key must be evicted.
      if heap.hasGraves || !tombs.isEmpty {
        reclaim(steps: 512)
        if monotonicNanoseconds() - started > nanosecondsMax, heap.liveBytes > limit {
          outcome = .running
          break
        }
        continue
      }
      guard settings.memory.policy.order != .none else {
        outcome = .failed
        break
      }
      switch nextVictim(deadline: nanosecondsMax == .max ? .max : started + nanosecondsMax) {
      case .found(let victim): take(victim)
      case .none: outcome = .failed
      case .late: outcome = .running
      }
      if outcome != .fits { break }
      count += 1
      // Reading the clock takes as long as an eviction.
      if count % 16 == 0, monotonicNanoseconds() - started > nanosecondsMax, heap.liveBytes > limit {
        outcome = .running
        break
      }
    }
    latency.note("eviction-cycle", nanoseconds: monotonicNanoseconds() - started, now: now)
    return outcome
  }

  /// Removes an evicted key. The deletion is logged before the command that is about to run.
  private func take(_ victim: EvictionState.Candidate) {
    let database = database(victim.database)
    victim.key.withUnsafeBytes { bytes in
      let key = database.key(bytes)
      guard let position = database.table.locate(key.hash, key.bytes, key.count) else { return }
      database.table.removeKey(position, key.hash)
      statistics.evictedKeys += 1
      database.signal(key, .evicted, "evicted")
      if effects.isRecording {
        effects.begin(victim.database, 2, settings.memory.evictsLazily ? "UNLINK" : "DEL")
        effects.argument(key)
        effects.commit()
      }
    }
  }

  // MARK: selection

  private enum Search {
    case found(EvictionState.Candidate)
    case none
    /// The time limit was reached before a candidate was found.
    case late
  }

  private func nextVictim(deadline: Int64) -> Search {
    settings.memory.policy.order == .random ? randomVictim(deadline) : sampledVictim(deadline)
  }

  private func randomVictim(_ deadline: Int64) -> Search {
    let onlyExpiring = settings.memory.policy.onlyExpiring
    for _ in tables.indices {
      let index = eviction.nextDatabase % tables.count
      eviction.nextDatabase = (index + 1) % tables.count
      let table = tables[index]
      guard onlyExpiring ? table.expiryCount > 0 : table.count > 0 else { continue }
      var victim: EvictionState.Candidate?
      let pick = { (entry: Entry) in
        victim = EvictionState.Candidate(score: 0, database: index, key: Array(entry.keyBytes))
      }
      if onlyExpiring {
        guard sample(index, 1, deadline: deadline, pick) else { return .late }
      } else if let entry = table.randomEntry(using: &random) {
        pick(entry)
      }
      if let victim { return .found(victim) }
    }
    return .none
  }

  private func sampledVictim(_ deadline: Int64) -> Search {
    let policy = settings.memory.policy
    while true {
      var isAnything = false
      for index in tables.indices where policy.onlyExpiring ? tables[index].expiryCount > 0 : tables[index].count > 0 {
        isAnything = true
        let isInTime = sample(index, settings.memory.samples, deadline: deadline) { entry in
          eviction.add(score(entry), index, entry.keyBytes)
        }
        if !isInTime { return .late }
      }
      guard isAnything else { return .none }
      while let candidate = eviction.pool.popLast() {
        if isStillThere(candidate) { return .found(candidate) }
      }
    }
  }

  private func score(_ entry: Entry) -> UInt64 {
    switch settings.memory.policy.order {
    case .recency: UInt64(idleSeconds(entry))
    case .frequency: UInt64(255 - frequency(entry))
    case .timeToLive: UInt64.max - UInt64(bitPattern: entry.expiry ?? .max)
    case .random, .none: 0
    }
  }

  private func isStillThere(_ candidate: EvictionState.Candidate) -> Bool {
    candidate.key.withUnsafeBytes { bytes in
      let database = database(candidate.database)
      let key = database.key(bytes)
      guard let position = database.table.locate(key.hash, key.bytes, key.count) else { return false }
      return position.entry.hasExpiry || !settings.memory.policy.onlyExpiring
    }
  }

  /// Samples entries of a database that may be evicted. If few of very many keys have an expiry, the search may take too long. Then this
  /// returns false, and the next search continues from there.
  private func sample(_ index: Int, _ count: Int, deadline: Int64, _ body: (Entry) -> Void) -> Bool {
    if eviction.positions.count != tables.count { eviction.positions = Array(repeating: 0, count: tables.count) }
    let onlyExpiring = settings.memory.policy.onlyExpiring
    var met = 0
    var position = random.next()
    let seed = random.next()
    var isFirst = true
    while true {
      let next = tables[index].sample(count - met, expiringOnly: onlyExpiring, from: position, seed: seed, segments: 256) { entry in
        met += 1
        body(entry)
      }
      guard let next, met == 0 else { return true }
      // There is none near the random position, so the search for rare keys continues from its last position.
      position = isFirst && onlyExpiring ? eviction.positions[index] : next
      if !isFirst { eviction.positions[index] = next }
      isFirst = false
      if monotonicNanoseconds() > deadline { return false }
    }
  }
}
