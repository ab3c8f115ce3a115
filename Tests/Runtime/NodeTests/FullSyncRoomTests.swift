import TernEngine
import TernFormats
import TernQuorum
import Testing

@testable import TernNode

/// A replica without enough memory for two datasets.
struct FullSyncRoomTests {
  static let systemBytes = 1 << 30

  /// A node with one key that receives a full sync of `keys`, up to the middle of it. Returns the rest.
  private static func begin(_ host: FailoverTests.Host, _ client: Session, keys: Int = 300) throws -> (
    link: Int, rest: ArraySlice<UInt8>
  ) {
    _ = host.send(client, "REPLICAOF", "10.0.0.1", "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    var writer = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 1 << 50))
    writer.selectDB(0, keys: keys, expires: 0)
    for i in 0..<keys { writer.string(key: Array("new:\(i)".utf8), value: Array("\(i)".utf8)) }
    writer.end()
    let rdb = writer.takeChunk()
    host.receive(link: link, "+FULLRESYNC \(String(repeating: "c", count: 40)) 700\r\n$\(rdb.count)\r\n")
    receive(host, link, rdb[..<(rdb.count / 2)])
    return (link, rdb[(rdb.count / 2)...])
  }

  private static func receive(_ host: FailoverTests.Host, _ link: Int, _ bytes: ArraySlice<UInt8>) {
    bytes.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
  }

  @Test
  func
    `the old data are kept while there is memory, whatever size the primary reports, and removed when there is none`()
    throws
  {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "SET", "old", "1")
    let (link, rest) = try Self.begin(host, client)
    host.core.memoryLeft(Self.systemBytes / 2, of: Self.systemBytes, now: host.now)
    #expect(host.send(client, "GET", "old") == "$1\r\n1\r\n")
    host.core.memoryLeft(0, of: Self.systemBytes, now: host.now)
    #expect(host.send(client, "GET", "old").hasPrefix("-LOADING"))
    let info = host.core.info(InfoSections(["replication", "persistence"]))
    #expect(info.contains("slave_priority:0\r\n") && info.contains("\r\nloading:1\r\n"))
    Self.receive(host, link, rest)
    #expect(host.send(client, "GET", "old") == "$-1\r\n")
    #expect(host.send(client, "GET", "new:299") == "$3\r\n299\r\n")
    #expect(host.core.info(InfoSections(["replication"])).contains("slave_priority:100\r\n"))
  }

  @Test func `a sync that fails after that leaves an empty node that requests a full sync, and cannot be promoted`()
    throws
  {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "SET", "old", "1")
    let before = host.core.position
    let (link, _) = try Self.begin(host, client)
    host.core.memoryLeft(0, of: Self.systemBytes, now: host.now)
    host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    #expect(host.send(client, "GET", "old").hasPrefix("-MASTERDOWN"))
    host.tick(2000)
    let next = try #require(host.sentToPrimary().link)
    #expect(host.shakeHands(next).hasSuffix("$5\r\nPSYNC\r\n$1\r\n?\r\n$2\r\n-1\r\n"))
    _ = host.send(client, "REPLICAOF", "NO", "ONE")
    #expect(host.send(client, "GET", "old") == "$-1\r\n")
    #expect(!host.core.includes(before))
  }

  @Test func `nothing of the removed data remains, and no file is written in their place`() throws {
    let host = FailoverTests.Host { $0.enableDebugCommand = .yes }
    let client = host.connect()
    _ = host.send(client, "SET", "old", "1")
    #expect(
      host.send(client, "FUNCTION", "LOAD", "#!lua name=old\nredis.register_function('f', function() end)")
        == "$3\r\nold\r\n")
    let feed = try #require(host.core.openFeed(from: nil, now: host.now)).id
    let (link, _) = try Self.begin(host, client)
    _ = host.send(client, "BGSAVE")
    let save = try #require(host.core.persistence.current).job
    host.core.memoryLeft(0, of: Self.systemBytes, now: host.now)
    #expect(save.isCancelled.isUp && host.core.lacksData)
    #expect(host.send(host.connect(), "DEBUG", "RELOAD").hasPrefix("-LOADING"))
    // One that had begun before.
    #expect(host.core.beginReload(now: host.now) == nil && !host.core.acceptReload(of: save, isSame: true))
    host.core.finishLoading(now: host.now)
    #expect(host.send(client, "GET", "old").hasPrefix("-LOADING"))

    host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    _ = host.send(client, "REPLICAOF", "NO", "ONE")
    #expect(host.send(client, "FUNCTION", "LIST") == "*0\r\n")
    guard case .tooOld = host.core.readFeed(feed, limit: 99) else {
      throw CommandError("the feed has missed that all keys are gone")
    }
  }

  @Test func `a rewrite that was ordered before the data were removed waits for the new ones`() throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "SET", "old", "1")
    let (link, rest) = try Self.begin(host, client)
    host.core.startAOFRewrite()
    host.core.memoryLeft(0, of: Self.systemBytes, now: host.now)
    var log: [UInt8] = []
    let begun: (job: RDBJob, isFresh: Bool)? = host.core.beginAOFRewrite(rest: &log, now: host.now)
    #expect(begun?.job == nil && host.core.beginDetachedAOFRewrite(now: host.now) == nil)
    #expect(!host.core.aof.isRewriting && host.core.aof.rewriting.isScheduled)
    Self.receive(host, link, rest)
    host.core.engine.release(try #require(host.core.beginDetachedAOFRewrite(now: host.now)).snapshot)
  }

  @Test func `a sync that does not fit without the old data either is given up before the process is ended for it`()
    throws
  {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = try Self.begin(host, client)
    host.core.memoryLeft(0, of: Self.systemBytes, now: host.now)
    let lines = host.core.takeEffects().compactMap { if case .log(_, let line) = $0 { line } else { nil } }
    #expect(lines.contains { $0.contains("there is not enough memory for it") })
    #expect(!host.core.isReceivingSync)
  }
}
