import Testing

@testable import TernEngine

/// maxmemory: which keys are evicted, and what is reported.
struct EvictionTests {
  private let server = ServerTestEngine()
  private var engine: Engine { server.engine }

  private func limit(_ policy: EvictionPolicy, room: Int, tenacity: Int = 100) {
    var memory = MemorySettings()
    memory.policy = policy
    memory.tenacity = tenacity
    engine.measureMemory()
    memory.bytesMax = engine.usedMemory + room
    engine.settings.memory = memory
  }

  private func exists(_ key: String) -> Bool { server.withKey(key) { $0.peek($1) != nil } }
  private let value = String(repeating: "x", count: 100)

  @Test func `without eviction, commands that need memory are refused and others are not`() {
    let client = server.connect()
    for i in 0..<100 { server.set("k\(i)", value) }
    limit(EvictionPolicy(), room: -1000)
    let refusal = errorReply("OOM command not allowed when used memory > 'maxmemory'.")
    #expect(client.send("SET", "a", "1") == refusal)
    #expect(client.send("GET", "k1") == bulk(value))
    #expect(client.send("MULTI") == okReply)
    #expect(client.send("SET", "a", "1") == refusal)
    #expect(client.text("EXEC").hasPrefix("EXECABORT"))
    #expect(client.send("MULTI") == okReply && client.text("DEL", "k0") == "QUEUED")
    #expect(client.text("EVAL", "return redis.call('SET', 'a', 1)", "0") == "QUEUED")
    let replies: [RESPValue] = client.send("EXEC").elements ?? []
    #expect(replies.first == .integer(1) && replies.last?.text?.hasPrefix("OOM") == true)
    #expect(client.send("MULTI") == okReply && client.text("ECHO", String(repeating: "x", count: 16 << 20)) == "QUEUED")
    #expect(client.send("GET", "a") == refusal && client.send("DISCARD") == okReply)
    for i in 0..<50 { client.send("DEL", "k\(i)") }
    #expect(client.send("SET", "a", "1") == okReply)
  }

  @Test func `keys evicted are logged as deletions before the command, and notified`() {
    engine.log.isActive = true
    var notifications = KeyspaceNotifications()
    notifications.keyevent = true
    notifications.insert(.evicted)
    engine.settings.notifications = notifications
    let listener = server.connect()
    listener.send("SUBSCRIBE", "__keyevent@0__:evicted")
    server.set("old", value)
    engine.effects.commit()
    server.advance(10_000)
    let client = server.connect()
    limit(EvictionPolicy(.recency), room: -1)
    let start = engine.log.endOffset
    #expect(client.send("SET", "new", "1") == okReply)
    let log = String(decoding: engine.log.bytes(from: start) ?? [], as: UTF8.self).replacing("\r\n", with: " ")
    #expect(log.contains("DEL $3 old *3 $3 SET $3 new"), "\(log)")
    #expect(!log.contains("MULTI"))
    #expect(listener.received().count == 1)
    #expect(engine.eviction.evictedKeys == 1)
  }

  /// Half of n keys that were used in sequence are evicted; an exact order would take the oldest. redis-server 7.0 gets
  /// to 0.87-0.93 here.
  private func shareOfOlderHalf(_ policy: EvictionPolicy, use: (Int) -> Void) -> Double {
    let count = 4000
    for i in 0..<count {
      server.advance(1000)
      server.set("k\(i)", value)
      use(i)
    }
    limit(policy, room: -engine.heap.liveBytes / 2)
    #expect(engine.relieveMemory() == .fits)
    let gone = (0..<count).filter { !exists("k\($0)") }
    return Double(gone.count { $0 < gone.count }) / Double(gone.count)
  }

  @Test func `allkeys-lru takes the keys that were not used for longest`() {
    #expect(shareOfOlderHalf(EvictionPolicy(.recency)) { _ in } > 0.87)
  }

  @Test func `volatile-ttl takes the keys whose time is nearest`() {
    let share = shareOfOlderHalf(EvictionPolicy(.timeToLive, onlyExpiring: true)) { i in
      _ = server.withKey("k\(i)") { $0.setExpiry($1, at: 1_800_000_000_000 + Int64(i) * 1000) }
    }
    #expect(share > 0.87)
  }

  @Test func `a random policy takes any keys`() {
    let share = shareOfOlderHalf(EvictionPolicy(.random)) { _ in }
    #expect(share > 0.4 && share < 0.65)
  }

  @Test func `allkeys-lfu keeps the keys that are used often, and the counters decay`() {
    var memory = MemorySettings()
    memory.policy = EvictionPolicy(.frequency)
    engine.settings.memory = memory
    let client = server.connect()
    for i in 0..<1000 { server.set("k\(i)", value) }
    for _ in 0..<200 { for i in 0..<100 { _ = server.withKey("k\(i)") { $0.find($1) } } }
    guard case .integer(let often) = client.send("OBJECT", "FREQ", "k5"),
      case .integer(let seldom) = client.send("OBJECT", "FREQ", "k500")
    else { return #expect(Bool(false)) }
    #expect(often > 7 && often < 40)
    #expect(seldom == 5)
    #expect(client.text("OBJECT", "IDLETIME", "k5").hasPrefix("ERR An LFU maxmemory policy is selected"))
    limit(EvictionPolicy(.frequency), room: -engine.heap.liveBytes / 2)
    #expect(engine.relieveMemory() == .fits)
    #expect((0..<100).count { exists("k\($0)") } > 95)
    server.advance(60_000 * 3)
    #expect(client.send("OBJECT", "FREQ", "k5") == .integer(often - 3))
  }

  @Test func `a value that is overwritten keeps its frequency`() {
    var memory = MemorySettings()
    memory.policy = EvictionPolicy(.frequency)
    memory.lfuLogFactor = 0
    engine.settings.memory = memory
    let client = server.connect()
    for _ in 0..<10 { client.send("SET", "a", "text") }
    #expect(client.send("OBJECT", "FREQ", "a") == .integer(14))
    client.send("SET", "b", "text")
    #expect(client.send("OBJECT", "FREQ", "b") == .integer(5))
  }

  @Test func `volatile policies do not evict other keys, and give up when there are no more volatile ones`() {
    for i in 0..<500 { server.set("keep\(i)", value) }
    for i in 0..<20 { server.set("go\(i)", value, expiry: 1_800_000_000_000) }
    for policy in [EvictionPolicy.Order.recency, .frequency, .random, .timeToLive] {
      limit(EvictionPolicy(policy, onlyExpiring: true), room: -600)
      #expect(engine.relieveMemory() == .fits)
    }
    limit(EvictionPolicy(.recency, onlyExpiring: true), room: -engine.heap.liveBytes / 2)
    #expect(engine.relieveMemory() == .failed)
    #expect((0..<500).allSatisfy { exists("keep\($0)") })
    #expect(engine.database(0).expiryCount == 0)
  }

  @Test func `evictions continue in bounded steps`() {
    for i in 0..<20_000 { server.set("k\(i)", value) }
    limit(EvictionPolicy(.recency), room: -engine.heap.liveBytes / 2, tenacity: 1)
    #expect(engine.isEvicting)
    #expect(engine.relieveMemory() == .running)
    let client = server.connect()
    #expect(client.send("SET", "a", "1") == okReply)
    var steps = 0
    while engine.isEvicting, steps < 10_000 {
      _ = engine.relieveMemory()
      steps += 1
    }
    #expect(steps > 10 && steps < 10_000)
    #expect(engine.usedMemory <= engine.settings.memory.bytesMax)
    #expect(!engine.gates.contains(.outOfMemory))
  }

  @Test func `memory that only a snapshot uses does not cause evictions`() {
    for i in 0..<2000 { server.set("k\(i)", value) }
    let snapshot = engine.takeSnapshot()
    limit(EvictionPolicy(.recency), room: -engine.heap.liveBytes / 4)
    #expect(engine.relieveMemory() == .fits)
    #expect(engine.database(0).count > 1000)
    engine.release(snapshot)
    while engine.reclaim(steps: 1000) {}
    #expect(engine.uncountedMemory == 0)
  }

  @Test func `a replica that ignores maxmemory evicts nothing and refuses nothing`() {
    for i in 0..<100 { server.set("k\(i)", value) }
    limit(EvictionPolicy(.recency), room: -1000)
    engine.settings.memory.isIgnored = true
    let client = server.connect()
    #expect(client.send("SET", "a", "1") == okReply)
    #expect(engine.database(0).count == 101)
  }

  @Test func `CLIENT NO-TOUCH leaves the idle time alone, except for TOUCH`() {
    let client = server.connect()
    client.send("SET", "a", "1")
    server.advance(10_000)
    client.send("CLIENT", "NO-TOUCH", "on")
    client.send("GET", "a")
    #expect(client.send("OBJECT", "IDLETIME", "a") == .integer(10))
    client.send("TOUCH", "a")
    #expect(client.send("OBJECT", "IDLETIME", "a") == .integer(0))
    server.advance(5000)
    let other = server.connect()
    other.send("GET", "a")
    #expect(client.send("OBJECT", "IDLETIME", "a") == .integer(0))
  }

  @Test func `maxmemory-clients closes the largest connections, not those that are protected`() {
    let small = server.connect()
    let large = server.connect()
    let spared = server.connect()
    large.session.unsentBytes = 1 << 20
    spared.send("CLIENT", "NO-EVICT", "on")
    spared.session.unsentBytes = 2 << 20
    engine.settings.memory.clientsBytesMax = 512 << 10
    engine.measureMemory()
    #expect(engine.sessions.killed.map(\.id) == [large.session.id])
    #expect(!small.session.gates.contains(.closing))
    #expect(engine.statistics.evictedClients == 1)
  }

  @Test func `what very many connections take is added up in parts, to the same sum`() {
    let clients = (0..<1700).map { _ in server.connect() }
    for (i, client) in clients.enumerated() { client.session.unsentBytes = i }
    for _ in 0..<4 { engine.measureMemory(inParts: true) }
    let sum = engine.memory.clients
    engine.measureMemory()
    #expect(sum == engine.memory.clients && sum > 1700 * 800)
  }

  @Test func `LATENCY HISTOGRAM counts calls by powers of two`() {
    let client = server.connect()
    client.send("SET", "a", "1")
    client.send("SET", "a", "1")
    guard case .array(let reply) = client.send("LATENCY", "HISTOGRAM", "set", "nosuch") else {
      return #expect(Bool(false))
    }
    #expect(reply.first == bulk("set"))
    guard reply.count == 2, case .array(let details) = reply[1], details.count == 4, case .array(let steps) = details[3]
    else {
      return #expect(Bool(false))
    }
    #expect(details[1] == .integer(2))
    #expect(steps.last == .integer(2))
  }

  @Test func `a histogram's percentiles and steps are those of its values`() {
    var histogram = LatencyHistogram()
    defer { histogram.destroy() }
    for i in 1...1000 { histogram.add(Int64(i) * 1000) }
    #expect(histogram.total == 1000)
    #expect(histogram.nanoseconds(atPercentile: 50) == 501_759)
    #expect(histogram.nanoseconds(atPercentile: 100) == 1_003_519)
    #expect(histogram.cumulative.first?.microseconds == 1)
    #expect(histogram.cumulative.last?.count == 1000)
  }
}

struct MemoryUsageTests {
  private let server = ServerTestEngine()

  private func usage(_ key: String) -> Int {
    server.withKey(key) { database, key in database.peek(key).map { database.memoryUsage(of: $0, samples: 5) } ?? 0 }
  }

  /// For each type, a key that is a single flat block and one that is a large structure. The reported size must be
  /// close to what was allocated.
  @Test(arguments: [5, 5000]) func `the size of a value is reported for every type`(count: Int) {
    let client = server.connect()
    let forms: [(String, (Int) -> [String])] = [
      ("list", { ["RPUSH", "list", "element:\($0)"] }), ("set", { ["SADD", "set", "member:\($0)"] }),
      ("hash", { ["HSET", "hash", "field:\($0)", "value:\($0)"] }),
      ("zset", { ["ZADD", "zset", "\($0)", "member:\($0)"] }),
      ("stream", { ["XADD", "stream", "\($0 + 1)-1", "field", "value:\($0)"] }),
    ]
    // The first key brings the table's first segment.
    client.send("SET", "first", "1")
    for (key, command) in forms {
      let before = server.engine.heap.liveBytes
      for i in 0..<count { _ = client.sendAll(command(i).map { Array($0.utf8) }) }
      let taken = server.engine.heap.liveBytes - before
      let told = usage(key)
      #expect(told > taken / 3 && told < taken * 2 + 256, "\(key) of \(count): told \(told), taken \(taken)")
    }
  }

  @Test func `large values that are evicted are taken apart before another key goes`() {
    let client = server.connect()
    for key in ["a", "b", "c"] {
      for i in 0..<5000 { _ = client.sendAll(["SADD", key, "member:\(i)"].map { Array($0.utf8) }) }
      server.advance(10_000)
    }
    var memory = MemorySettings()
    memory.policy = EvictionPolicy(.recency)
    memory.tenacity = 100
    server.engine.measureMemory()
    memory.bytesMax = server.engine.usedMemory - 1000
    server.engine.settings.memory = memory
    #expect(server.engine.relieveMemory() == .fits)
    #expect(server.engine.database(0).count == 2)
  }
}
