/// Evicts keys while memory exceeds `maxmemory`.
///
/// LRU, LFU and TTL are approximations. Some entries are sampled, and a small pool keeps the best candidates of all
/// samples. With the default of 5 samples, this is close to the exact order, and costs only a few cache misses and no
/// memory per key. Source: https://redis.io/docs/latest/develop/reference/eviction/
///
/// No policy evicts the embedding program's records, or the keys of its jobs, locks, id counters and calls that run
/// once.
final class Eviction {
  private struct Candidate {
    /// Keys with a higher score are evicted first.
    var score: UInt64
    var database: Int
    var key: [UInt8]
  }
  private static let poolMax = 16
  private static let keptPrefixes: [[UInt8]] = [
    "tern:ids:", "tern:version:", "tern:jobs:", "{tern:jobs}:", "tern:locks:", "{tern:locks}:", "__tern:once:",
    "__tern:commit:", "tern:catalog",
    "{tern:cache}:tag:", "{tern:cache}:number", "{tern:cache}:horizon:",
  ].map { Array($0.utf8) }
  /// A search for a victim gives up after it has met this many keys that are kept.
  private static let keptMax: Int = 2000

  private let databases: Databases
  private let reclaimer: Reclaimer
  private let monotonicNanoseconds: @Sendable () -> Int64
  var settings: MemorySettings = MemorySettings() { didSet { pool.removeAll() } }
  var evictedKeys: Int64 = 0
  var exempt: ExemptKeys = ExemptKeys()
  /// The last run has found nothing to evict, and memory has been full since.
  var hasFailed: Bool = false
  /// By score, ascending.
  private var pool: [Candidate] = []
  /// Where the search for rare expiring keys continues, by database.
  private var positions: [UInt64] = []
  /// The database for the next random choice.
  private var nextDatabase = 0
  /// The last command ended eviction early, so it continues with the ticks.
  var isRunning = false
  /// When memory began to exceed the limit, in monotonic nanoseconds; nil if it does not.
  private(set) var exceededSince: Int64?
  var exceededNanoseconds: Int64 = 0

  init(_ databases: Databases, _ reclaimer: Reclaimer, clock: @escaping @Sendable () -> Int64) {
    (self.databases, self.reclaimer, monotonicNanoseconds) = (databases, reclaimer, clock)
  }

  private var tables: UnsafeMutableBufferPointer<KeyTable> { databases.tables }
  private var hot: UnsafeMutablePointer<Engine.Hot> { databases.hot }

  /// Memory is within its limit.
  func end() {
    isRunning = false
    if let since = exceededSince { exceededNanoseconds += monotonicNanoseconds() - since }
    exceededSince = nil
  }

  private func add(_ score: UInt64, _ database: Int, _ key: UnsafeRawBufferPointer) {
    if pool.count == Self.poolMax {
      guard score > pool[0].score else { return }
      pool.removeFirst()
    }
    let place = pool.firstIndex { $0.score > score } ?? pool.count
    pool.insert(Candidate(score: score, database: database, key: Array(key)), at: place)
  }

  /// Evicts keys until the heap is within `limit`, or the time is over. No savepoint may be open. Also returns how long
  /// that took.
  func run(until limit: Int) -> (EvictionOutcome, Int64) {
    let heap: Heap = tables[0].heap
    if exceededSince == nil { exceededSince = monotonicNanoseconds() }
    // Memory of flushed data is the cheapest to free.
    if reclaimer.hasRemovedData { reclaimer.reclaim(steps: 2_000) }
    let started = monotonicNanoseconds()
    let nanosecondsMax = settings.evictionMicrosecondsMax.map { Int64($0 * 1000) } ?? .max
    var count = 0
    var outcome = EvictionOutcome.fits
    while heap.liveBytes > limit {
      // Large removed values are freed in steps. Only afterwards is it clear whether another key must be evicted.
      if reclaimer.hasRemovedData {
        reclaimer.reclaim(steps: 512)
        if monotonicNanoseconds() - started > nanosecondsMax, heap.liveBytes > limit {
          outcome = .running
          break
        }
        continue
      }
      guard settings.policy.order != .none else {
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
      // Reading the clock takes as long as an
      if count % 16 == 0, monotonicNanoseconds() - started > nanosecondsMax, heap.liveBytes > limit {
        outcome = .running
        break
      }
    }
    isRunning = outcome == .running
    return (outcome, monotonicNanoseconds() - started)
  }

  /// Removes an evicted key. The deletion is logged before the command that is about to run.
  private func take(_ victim: Candidate) {
    let (database, effects): (Database, Effects) = (databases[victim.database], hot.pointee.effects)
    victim.key.withUnsafeBytes { bytes in
      let key = database.key(bytes)
      guard let position = database.table.locate(key.hash, key.bytes, key.count) else { return }
      database.table.removeKey(position, key.hash)
      evictedKeys += 1
      database.signal(key, .evicted, "evicted")
      if effects.isRecording {
        effects.beginRemoval(victim.database, 2, settings.evictsLazily ? "UNLINK" : "DEL", event: "evicted")
        effects.argument(key)
        effects.commit()
      }
    }
  }

  // MARK: selection

  private enum Search {
    case found(Candidate)
    case none
    /// The time limit was reached before a candidate was found.
    case late
  }

  private func nextVictim(deadline: Int64) -> Search {
    settings.policy.order == .random ? randomVictim(deadline) : sampledVictim(deadline)
  }

  private func isKept(_ key: UnsafeRawBufferPointer, in database: Int) -> Bool {
    let mayBeOwn: Bool =
      key.first == UInt8(ascii: "t") || key.first == UInt8(ascii: "{") || key.first == UInt8(ascii: "_")
    return mayBeOwn && Self.keptPrefixes.contains { key.starts(with: $0) }
      || database == 0 && databases[0].engine.derived.keeps(key)
  }

  private func randomVictim(_ deadline: Int64) -> Search {
    for _ in 0..<Self.keptMax {
      let search: Search = randomKey(deadline)
      guard case .found(let found) = search, found.key.withUnsafeBytes({ isKept($0, in: found.database) }) else {
        return search
      }
    }
    return .none
  }

  private func randomKey(_ deadline: Int64) -> Search {
    let onlyExpiring = settings.policy.onlyExpiring
    for _ in tables.indices {
      let index = nextDatabase % tables.count
      nextDatabase = (index + 1) % tables.count
      let table = tables[index]
      guard onlyExpiring ? table.expiryCount > 0 : table.count > 0 else { continue }
      var victim: Candidate?
      let pick = { (entry: Entry) in
        victim = Candidate(score: 0, database: index, key: Array(entry.keyBytes))
      }
      if onlyExpiring {
        guard sample(index, 1, deadline: deadline, pick) else { return .late }
      } else if let entry = table.randomEntry(using: &hot.pointee.random) {
        pick(entry)
      }
      if let victim { return .found(victim) }
    }
    return .none
  }

  private func sampledVictim(_ deadline: Int64) -> Search {
    let policy = settings.policy
    var (evictable, kept): (Int, Int) = (0, 0)
    while kept < Self.keptMax {
      var isAnything = false
      for index in tables.indices where policy.onlyExpiring ? tables[index].expiryCount > 0 : tables[index].count > 0 {
        isAnything = true
        let isInTime = sample(index, settings.samples, deadline: deadline) { entry in
          guard !isKept(entry.keyBytes, in: index) else {
            kept += 1
            return
          }
          evictable += 1
          add(score(entry), index, entry.keyBytes)
        }
        if !isInTime { return .late }
      }
      guard isAnything else { return .none }
      if kept > 0, kept < Self.keptMax, evictable < settings.samples { continue }
      while let candidate = pool.popLast() {
        if isStillThere(candidate) { return .found(candidate) }
      }
    }
    return .none
  }

  private func score(_ entry: Entry) -> UInt64 {
    switch settings.policy.order {
    case .recency: UInt64(hot.pointee.idleSeconds(entry))
    case .frequency: UInt64(255 - hot.pointee.frequency(of: entry))
    case .timeToLive: UInt64.max - UInt64(bitPattern: entry.expiry ?? .max)
    case .random, .none: 0
    }
  }

  private func isStillThere(_ candidate: Candidate) -> Bool {
    guard let entry = databases.entry(candidate.key, in: candidate.database) else { return false }
    return (entry.hasExpiry || !settings.policy.onlyExpiring) && !isKept(entry.keyBytes, in: candidate.database)
  }

  /// Samples entries of a database that may be evicted. If few of very many keys have an expiry, the search may take
  /// too long. Then this returns false, and the next search continues from there.
  private func sample(_ index: Int, _ count: Int, deadline: Int64, _ body: (Entry) -> Void) -> Bool {
    if positions.count != tables.count { positions = Array(repeating: 0, count: tables.count) }
    let onlyExpiring = settings.policy.onlyExpiring
    var met = 0
    var position = hot.pointee.random.next()
    let seed = hot.pointee.random.next()
    var isFirst = true
    while true {
      let next = tables[index].sample(
        count - met, expiringOnly: onlyExpiring, from: position, seed: seed, segments: 256
      ) { entry in
        met += 1
        body(entry)
      }
      guard let next, met == 0 else { return true }
      // There is none near the random position, so the search for rare keys continues from its last position.
      position = isFirst && onlyExpiring ? positions[index] : next
      if !isFirst { positions[index] = next }
      isFirst = false
      if monotonicNanoseconds() > deadline { return false }
    }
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
