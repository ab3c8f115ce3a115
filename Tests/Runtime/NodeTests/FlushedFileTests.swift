import TernEngine
import TernFormats
import TernReplication
import Testing

@testable import TernNode

/// Which RDB files a node orders when its data go: by FLUSHALL, or by a full sync.
@Suite struct FlushedFileTests {
  private typealias Host = FailoverTests.Host

  private static func saves(_ host: FailoverTests.Host) -> [RDBJob] {
    host.core.takeEffects().compactMap { if case .save(let job) = $0 { job } else { nil } }
  }

  /// A replica that has been brought `keys`, and its link.
  private static func replica(_ host: FailoverTests.Host, keys: Int) throws -> Int {
    _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    sync(host, link, keys: keys)
    return link
  }

  private static func sync(_ host: FailoverTests.Host, _ link: Int, keys: Int) {
    var writer = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 1))
    writer.selectDB(0, keys: keys, expires: 0)
    for i in 0..<keys { writer.string(key: [UInt8(i + 65)], value: [65]) }
    writer.end()
    let rdb = writer.takeChunk()
    host.receive(link: link, "+FULLRESYNC \(String(repeating: "c", count: 40)) 700\r\n$\(rdb.count)\r\n")
    rdb.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
  }

  @Test func `a FLUSHALL that comes from the primary empties the replica's file`() throws {
    let host = Host()
    let link = try Self.replica(host, keys: 3)
    host.tick()
    let old = try #require(Self.saves(host).first)
    #expect(old.snapshot.keyCount == 3)
    host.receive(link: link, "*1\r\n$8\r\nFLUSHALL\r\n")
    #expect(old.isCancelled.isUp)
    #expect(Self.saves(host).isEmpty)
    host.core.saveFinished(old, keys: 0, failure: "given up", now: host.now)
    let empty = try #require(Self.saves(host).first)
    #expect(empty.snapshot.keyCount == 0 && !empty.isCancelled.isUp)
    host.core.saveFinished(empty, keys: 0, failure: nil, now: host.now)
    #expect(Self.saves(host).isEmpty && host.core.persistence.last.succeeded)
  }

  @Test func `a save of the data before a full sync is given up, and the new ones are saved`() throws {
    let host = Host()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.send(client, "BGSAVE")
    let old = try #require(Self.saves(host).first)
    _ = try Self.replica(host, keys: 5)
    #expect(old.isCancelled.isUp)
    host.core.saveFinished(old, keys: 0, failure: "given up", now: host.now)
    #expect(Self.saves(host).first?.snapshot.keyCount == 5)
  }

  @Test func `the reply to FLUSHALL waits for the file, and later replies wait for it`() throws {
    let host = Host()
    let (client, other) = (host.connect(), host.connect())
    #expect(host.send(client, "FLUSHALL") == "")
    #expect(host.send(client, "PING") == "")
    #expect(host.send(other, "PING") == "+PONG\r\n")
    let job = try #require(Self.saves(host).first)
    // A later one needs another file.
    #expect(host.send(other, "FLUSHALL") == "")
    host.core.saveFinished(job, keys: 0, failure: nil, now: host.now)
    #expect(String(decoding: host.core.takeOutput(of: client), as: UTF8.self) == "+OK\r\n+PONG\r\n")
    #expect(host.core.holdsReplies(of: other))
    host.core.saveFinished(try #require(Self.saves(host).first), keys: 0, failure: nil, now: host.now)
    #expect(String(decoding: host.core.takeOutput(of: other), as: UTF8.self) == "+OK\r\n")
    #expect(host.send(client, "PING") == "+PONG\r\n")
  }

  @Test func `CONFIG RESETSTAT forgets saves, syncs and the work of the event loop`() throws {
    let host = Host()
    host.core.process.cpu.eventLoop.note(passes: 7, busyNanoseconds: 9000, now: host.now)
    let client = host.connect()
    _ = host.attachReplica()
    _ = host.send(client, "BGSAVE")
    host.core.saveFinished(try #require(Self.saves(host).first), keys: 0, failure: nil, now: host.now)
    #expect(
      host.core.persistence.snapshots.forkCount == 2 && host.core.persistence.saves == 1
        && host.core.downstream.fullSyncs == 1)
    #expect(host.send(client, "CONFIG", "RESETSTAT") == "+OK\r\n")
    #expect(
      host.core.persistence.snapshots.forkCount == 0 && host.core.persistence.saves == 0
        && host.core.downstream.fullSyncs == 0)
    host.core.process.cpu.eventLoop.note(passes: 9, busyNanoseconds: 14000, now: host.now)
    let info = host.core.info(InfoSections(["stats"]))
    #expect(info.contains("eventloop_cycles:2\r\n") && info.contains("eventloop_duration_sum:5\r\n"))
  }
}
