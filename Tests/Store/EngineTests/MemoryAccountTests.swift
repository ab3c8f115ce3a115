import Testing

@testable import TernEngine

/// Who uses how much memory, and which limit it counts towards.
struct MemoryAccountTests {
  private let server = ServerTestEngine()
  private var engine: Engine { server.engine }

  /// Sets maxmemory so that `room` is left.
  private func limit(room: Int, _ policy: EvictionPolicy = EvictionPolicy(.recency)) {
    var memory = engine.settings.memory
    memory.policy = policy
    memory.tenacity = 100
    engine.measureMemory()
    memory.bytesMax = engine.usedMemory - engine.uncountedMemory + room
    engine.settings.memory = memory
  }

  @Test func `the first write is refused where nothing fits`() {
    engine.settings.memory.bytesMax = 1
    let client = server.connect()
    let refusal = errorReply("OOM command not allowed when used memory > 'maxmemory'.")
    #expect(client.send("SET", "a", "1") == refusal)
    #expect(client.send("GET", "a") == .null)
    engine.settings.memory.policy = EvictionPolicy(.recency)
    #expect(client.send("SET", "a", "1") == refusal)
    engine.settings.memory.bytesMax = 0
    #expect(client.send("SET", "a", "1") == okReply)
  }

  @Test func `the news of evicted keys evict no more keys`() {
    let caches = (0..<10).map { _ in server.connect() }
    for cache in caches {
      _ = cache.send("HELLO", "3")
      cache.send("CLIENT", "TRACKING", "ON")
    }
    let client = server.connect()
    for i in 0..<300 {
      let key = "\(i)" + String(repeating: "x", count: 1000)
      client.send("SET", key, "x")
      for cache in caches { cache.send("GET", key) }
    }
    limit(room: -40_000)
    for _ in 0..<5 {
      client.send("PING")
      // As INFO does, while the messages are still on their way.
      engine.measureMemory()
    }
    #expect(engine.database(0).count > 250)
    #expect(caches.allSatisfy { $0.session.reply.count > 10_000 }, "all of them are told")
    #expect(engine.uncountedMemory > 100_000)
    // A subscriber that does not read is an ordinary client, and may be disconnected for it.
    engine.settings.memory.clientsBytesMax = 128 << 10
    #expect(engine.statistics.evictedClients > 0)
  }

  @Test func `data that are still to be sent to a replica do not cause evictions`() {
    for i in 0..<100 { server.set("k\(i)", String(repeating: "x", count: 1000)) }
    let replica = server.connect()
    replica.session.gates.insert(.replica)
    limit(room: 10_000)
    engine.noteBuffers(of: replica.session, input: 0, capacity: 0, unsent: 1 << 20)
    server.connect().send("PING")
    #expect(engine.database(0).count == 100)
    #expect(engine.memory.replicas > 1 << 20 && engine.uncountedMemory >= 1 << 20)
  }

  @Test func `the memory of a client counts until it is closed`() {
    for i in 0..<100 { server.set("k\(i)", String(repeating: "x", count: 1000)) }
    let client = server.connect()
    let greedy = server.connect()
    limit(room: 50_000)
    engine.noteBuffers(of: greedy.session, input: 40_000, capacity: 40_000, unsent: 0)
    client.send("PING")
    #expect(engine.database(0).count == 100)
    engine.closeSession(greedy.session)
    let other = server.connect()
    engine.noteBuffers(of: other.session, input: 40_000, capacity: 40_000, unsent: 0)
    client.send("PING")
    #expect(engine.database(0).count == 100)
    engine.noteBuffers(of: other.session, input: 40_000, capacity: 40_000, unsent: 40_000)
    client.send("PING")
    #expect(engine.database(0).count < 90)
  }

  @Test func `a key that SETRANGE or SETBIT makes takes its length once`() {
    let client = server.connect()
    client.send("SET", "first", "x")
    for words in [
      ["SETRANGE", "a", "100000", "x"], ["SETBIT", "b", "800000", "1"], ["BITFIELD", "c", "SET", "u8", "800000", "1"],
    ] {
      let before = engine.heap.liveBytes
      _ = client.sendAll(words.map { Array($0.utf8) })
      let taken = engine.heap.liveBytes - before
      #expect(taken > 100_000 && taken < 101_000, "\(words[0]): \(taken)")
    }
    // Growing buffers have spare room.
    let before = engine.heap.liveBytes
    client.send("APPEND", "a", String(repeating: "x", count: 100))
    #expect(engine.heap.liveBytes - before > 90_000)
  }

  @Test func `a client that has become quiet gives back the room of its replies, once`() {
    let client = server.connect()
    client.send("SET", "k", String(repeating: "x", count: 50_000))
    client.send("GET", "k")
    #expect(client.session.reply.capacity > 50_000)
    engine.measureMemory()
    #expect(client.session.reply.capacity > 50_000, "it may want more")
    server.advance(2000)
    server.settle()
    engine.measureMemory()
    #expect(client.session.reply.capacity <= 1024)
    #expect(engine.takeTouched().map(\.id) == [client.session.id])
    engine.measureMemory()
    #expect(engine.takeTouched().isEmpty)
  }

  @Test func `a blocked command is refused if it needs memory and there is none left`() {
    let mover = server.connect()
    let taker = server.connect()
    mover.write(RESPCommand.encode("BLMOVE", "a", "b", "LEFT", "LEFT", "0"))
    taker.write(RESPCommand.encode("BLPOP", "c", "0"))
    engine.settings.memory.bytesMax = 1
    // Its commands pass every gate.
    let loader = server.connect()
    loader.session.gates.insert(.loader)
    loader.write(RESPCommand.encode("RPUSH", "a", "1") + RESPCommand.encode("RPUSH", "c", "1"))
    #expect(mover.received() == [errorReply("OOM command not allowed when used memory > 'maxmemory'.")])
    #expect(taker.received() == [.array([bulk("c"), bulk("1")])])
    #expect(exists("a") && !exists("b") && !exists("c"))
  }

  private func exists(_ key: String) -> Bool { server.withKey(key) { $0.peek($1) != nil } }

  @Test func `a reply that is cut off is dropped, and takes no more memory`() {
    let reply = ReplyBuffer()
    defer { reply.destroy() }
    var asked: [Int] = []
    reply.cutsOff = { bytes in
      asked.append(bytes)
      return bytes > 200_000
    }
    let value = [UInt8](repeating: 120, count: 1000)
    for _ in 0..<10_000 { reply.bulk(value) }
    #expect(asked.last ?? 0 > 200_000 && asked.count < 10)
    #expect(reply.isMuted && reply.capacity < 500_000 && reply.count < 2000)
    let driver = ReplyBuffer()
    defer { driver.destroy() }
    #expect(reply.move(to: driver) == 0 && driver.count == 0, "nor is a piece of it sent")
  }
}
