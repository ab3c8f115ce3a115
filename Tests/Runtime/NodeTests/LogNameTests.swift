import TernEngine
import TernFormats
import TernReplication
import Testing

@testable import TernNode

/// A log's id identifies its bytes. Data that was written while nothing was logged has no id, and is in no replica.
struct LogNameTests {
  private static func savedName(_ host: FailoverTests.Host) throws -> String? {
    let job = host.core.makeJob(isAOFBase: false)
    defer { host.core.engine.release(job.snapshot) }
    var reader = RDBReader()
    var encoder = RDBEncoder(job, version: "7.0.15")
    while !encoder.isFinished { encoder.next(atLeast: 1) { reader.append($0) } }
    while let event = try reader.next() {
      if case .aux(let name, let value) = event, name == Array("repl-id".utf8) {
        return String(decoding: value, as: UTF8.self)
      }
    }
    return nil
  }

  @Test func `a file that is saved while nothing is logged names no place in a log`() throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    #expect(try Self.savedName(host) == nil)
    _ = host.attachReplica()
    #expect(try Self.savedName(host) == "\(host.core.history.replid)")
  }

  @Test func `a replica that returns after unlogged writes gets a full sync`() throws {
    let host = FailoverTests.Host { $0.replBacklogTtl = 2 }
    let client = host.connect()
    let replica = host.attachReplica()
    _ = host.send(client, "SET", "a", "1")
    host.acknowledge(replica)
    let name = "\(host.core.history.replid)"
    let next = "\(host.core.engine.log.endOffset + 1)"
    host.core.closeSession(replica, now: host.now)
    for _ in 0..<40 { host.tick() }
    #expect(!host.core.engine.log.isActive)
    _ = host.send(client, "SET", "b", "1")
    // As `appendonly yes` and a change feed do.
    host.core.startLogging()
    let back = host.connect("127.0.0.1:2001")
    _ = host.send(back, "REPLCONF", "listening-port", "7000", "capa", "eof", "capa", "psync2")
    #expect(host.send(back, "PSYNC", name, next).hasPrefix("+FULLRESYNC"))
  }

  @Test func `a promoted replica keeps its backlog for its own time to live`() throws {
    let host = FailoverTests.Host { $0.replBacklogTtl = 2 }
    let client = host.connect()
    _ = host.send(client, "REPLICAOF", "10.0.0.1", "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    var writer = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 1))
    writer.end()
    let rdb = writer.takeChunk()
    let name = String(repeating: "c", count: 40)
    host.receive(link: link, "+FULLRESYNC \(name) 700\r\n$\(rdb.count)\r\n")
    rdb.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
    // Longer ago than the time to live.
    for _ in 0..<40 {
      host.tick()
      host.receive(link: link, "\n")
    }
    _ = host.send(client, "REPLICAOF", "NO", "ONE")
    host.tick()
    let other = host.connect("127.0.0.1:2000")
    _ = host.send(other, "REPLCONF", "listening-port", "7000", "capa", "eof", "capa", "psync2")
    #expect(host.send(other, "PSYNC", name, "701").hasPrefix("+CONTINUE"))
  }

  @Test func `the data of a full sync are saved at once, because no save point counts them`() throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "REPLICAOF", "10.0.0.1", "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    var writer = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 1))
    writer.end()
    let rdb = writer.takeChunk()
    host.receive(link: link, "+FULLRESYNC \(String(repeating: "c", count: 40)) 700\r\n$\(rdb.count)\r\n")
    rdb.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
    host.tick()
    #expect(host.core.persistence.isSaving)
  }

  @Test func `the directory stays the same while files in it are gone on with`() {
    let host = FailoverTests.Host {
      $0.enableProtectedConfigs = .yes
      $0.appendonly = true
    }
    let client = host.connect()
    #expect(
      host.send(client, "CONFIG", "SET", "dir", "/tmp").contains("the append only file is open in the present one"))
    #expect(host.send(client, "CONFIG", "SET", "appendonly", "no") == "+OK\r\n")
    #expect(host.send(client, "CONFIG", "SET", "dir", "/tmp") == "+OK\r\n")
  }

  @Test func `writers wait for a slow disk, and continue when it has caught up`() {
    let host = FailoverTests.Host {
      $0.appendonly = true
      $0.appendfsync = .everysec
    }
    host.core.aofStarted(currentBytes: 0, baseBytes: 0, now: host.now)
    host.core.aof.lagBytesMax = 1000
    let client = host.connect()
    #expect(host.send(client, "SET", "a", String(repeating: "x", count: 2000)) == "+OK\r\n")
    #expect(host.send(client, "SET", "b", "1") == "")
    let reader = host.connect()
    #expect(host.send(reader, "EXISTS", "a", "b") == ":1\r\n")
    // If a sentinel's message waited, the PINGs after it would not be answered.
    let sentinel = host.connect()
    #expect(host.send(sentinel, "PUBLISH", "__sentinel__:hello", "127.0.0.1,26379,x") == ":0\r\n")
    #expect(host.send(sentinel, "PING") == "+PONG\r\n")
    #expect(host.send(sentinel, "PUBLISH", "news", "x") == "")
    // The program is slowed down by its host, and refused nothing.
    host.core.aof.lagBytesMax = 1500
    #expect(host.core.hostRefusal(writes: true, now: host.now) == nil)
    host.core.aof.lagBytesMax = 1000
    #expect(host.core.hostRefusal(writes: true, now: host.now)?.code == "MISCONF")
    var taken: [UInt8] = []
    while !host.core.takeAOFBytes(into: &taken, limit: 1 << 20) {}
    host.tick()
    #expect(host.send(reader, "EXISTS", "a", "b") == ":2\r\n")
  }

  @Test func `a replica that is promoted before it has reconnected continues with the others under the saved name`() {
    let host = FailoverTests.Host { $0.replicaof = ReplicationSource(.init(host: "10.0.0.1", port: 6379)) }
    let name = String(repeating: "d", count: 40)
    host.core.adoptSavedHistory(id: name, offset: 500)
    host.core.replicate("10.0.0.1", 6379, requestedBy: nil, now: host.now)
    _ = host.send(host.connect(), "REPLICAOF", "NO", "ONE")
    let other = host.connect("127.0.0.1:2000")
    _ = host.send(other, "REPLCONF", "listening-port", "7000", "capa", "eof", "capa", "psync2")
    #expect(host.send(other, "PSYNC", name, "501").hasPrefix("+CONTINUE"))
  }

  @Test func `a replica that has loaded its data takes no write as a primary`() {
    let host = FailoverTests.Host { $0.replicaof = ReplicationSource(.init(host: "10.0.0.1", port: 6379)) }
    host.core.beginLoading(totalBytes: 0, now: host.now)
    let client = host.connect()
    #expect(host.send(client, "SET", "a", "1").hasPrefix("-LOADING"))
    host.core.finishLoading(now: host.now)
    #expect(host.send(client, "SET", "a", "1").hasPrefix("-READONLY"))
  }
}
