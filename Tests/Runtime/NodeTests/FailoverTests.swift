import TernEngine
import Testing

@testable import TernNode
@testable import TernReplication

/// FAILOVER of one node; the test plays its replica and the future primary.
struct FailoverTests {
  final class Clock: @unchecked Sendable { var milliseconds: Int64 = 1_000_000 }

  final class Host {
    let core: NodeCore
    let clock = Clock()
    /// By how much the time of day was set forward.
    var wallStep: Int64 = 0
    var now: Int64 { 1_700_000_000_000 + clock.milliseconds + wallStep }

    init(_ change: (inout Configuration) -> Void = { _ in }) {
      var configuration = Configuration()
      configuration.replDisklessSyncDelay = 0
      change(&configuration)
      let clock = clock
      core = NodeCore(
        configuration: configuration, identity: .init(runID: String(repeating: "a", count: 40)),
        random: SplitMix64(seed: 1),
        now: 1_700_000_000_000 + clock.milliseconds, monotonicNanoseconds: { clock.milliseconds * 1_000_000 })
    }

    func connect(_ address: String = "127.0.0.1:1000") -> Session {
      switch core.openSession(address: address, localAddress: "127.0.0.1:6379", now: now) {
      case .success(let session): return session
      case .failure(let error): preconditionFailure(error.line)
      }
    }

    /// Returns the session's reply.
    func send(_ session: Session, _ words: String...) -> String {
      RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { _ = core.receive(session, $0, now: now) }
      defer { session.reply.removeAll() }
      return String(decoding: session.reply.bytes, as: UTF8.self)
    }

    func tick(_ milliseconds: Int64 = 100) {
      clock.milliseconds += milliseconds
      core.tick(now: now)
    }

    /// A replica that has everything, from port 7000.
    func attachReplica() -> Session {
      let replica = connect("127.0.0.1:2000")
      _ = send(replica, "REPLCONF", "listening-port", "7000")
      _ = send(replica, "REPLCONF", "capa", "eof", "capa", "psync2")
      _ = send(replica, "PSYNC", "?", "-1")
      for _ in 0..<30 {
        tick()
        for effect in core.takeEffects() {
          if case .transfer(let transfer) = effect {
            core.transferCompleted(transfer.session, group: transfer.group, now: now)
          }
        }
      }
      acknowledge(replica)
      return replica
    }

    /// Sends the replica all data, and acknowledges it.
    func acknowledge(_ replica: Session, upTo offset: Int64? = nil) {
      // The first acknowledgement opens the stream.
      _ = send(replica, "REPLCONF", "ACK", "0")
      while let (_, end) = core.takeStream(for: replica, limit: 1 << 20) {
        core.streamSent(replica, upTo: end, now: now)
      }
      _ = send(replica, "REPLCONF", "ACK", "\(offset ?? core.engine.log.endOffset)")
    }

    func receive(link: Int, _ text: String) {
      Array(text.utf8).withUnsafeBytes { core.primaryReceived(link: link, $0, now: now) }
    }

    /// Everything sent to the primary since the last look, and the link that was opened.
    func sentToPrimary() -> (link: Int?, text: String) {
      var link: Int?
      var text = ""
      for effect in core.takeEffects() {
        if case .connectPrimary(let number, let host, let port) = effect {
          link = number
          text += "connect \(host):\(port) "
        }
        if case .sendPrimary(_, let bytes) = effect { text += String(decoding: bytes, as: UTF8.self) }
      }
      return (link, text)
    }

    /// Runs the handshake up to PSYNC; returns the last message.
    func shakeHands(_ link: Int) -> String {
      core.primaryConnected(link: link, now: now)
      receive(link: link, "+PONG\r\n")
      receive(link: link, "+OK\r\n+OK\r\n+OK\r\n")
      return sentToPrimary().text
    }
  }

  private func state(_ host: Host) -> String {
    InfoText(host.core.info(InfoSections(["replication"])))["master_failover_state"] ?? ""
  }

  @Test func `writes wait only when the link to the replica is ready and it is almost up to date`() throws {
    let host = Host()
    let client = host.connect()
    let replica = host.attachReplica()
    let sentinel = host.connect()
    _ = host.send(sentinel, "SUBSCRIBE", "__sentinel__:hello")
    _ = host.send(client, "SET", "a", "1")
    _ = host.sentToPrimary()
    #expect(host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "5000") == "+OK\r\n")
    #expect(state(host) == "waiting-for-sync")
    let (opened, text) = host.sentToPrimary()
    #expect(text.hasPrefix("connect 127.0.0.1:7000"))
    let link = try #require(opened)
    #expect(!host.shakeHands(link).contains("PSYNC"))
    // The replica does not have the first write yet; no client waits for that.
    let asked = host.core.engine.log.endOffset
    #expect(host.send(client, "SET", "b", "1") == "+OK\r\n")
    host.acknowledge(replica, upTo: asked)
    let writer = host.connect()
    #expect(host.send(writer, "SET", "b", "2") == "")
    #expect(host.send(client, "GET", "b") == "$1\r\n1\r\n")
    #expect(state(host) == "waiting-for-sync")
    host.acknowledge(replica)
    #expect(host.sentToPrimary().text.hasSuffix("\r\n$8\r\nFAILOVER\r\n"))
    #expect(state(host) == "failover-in-progress")
    #expect(host.send(client, "REPLICAOF", "NO", "ONE") == "-ERR REPLICAOF not allowed while failing over.\r\n")
    host.receive(link: link, "+CONTINUE \(String(repeating: "b", count: 40))\r\n")
    #expect(host.core.isReplica)
    #expect(state(host) == "no-failover")
    #expect(String(decoding: writer.reply.bytes, as: UTF8.self).hasPrefix("-READONLY"))
    let told = String(decoding: sentinel.reply.bytes, as: UTF8.self)
    #expect(told.hasSuffix("tern-successor,\(String(repeating: "a", count: 40)),127.0.0.1,7000\r\n"))
  }

  @Test(arguments: ["refused", "silent", "gone"])
  func `a target that cannot be reached costs no write any time`(way: String) throws {
    let host = Host()
    let client = host.connect()
    _ = host.attachReplica()
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "500")
    let link = try #require(host.sentToPrimary().link)
    switch way {
    case "refused": host.core.primaryFailed(link: link, reason: "Connection refused", now: host.now)
    case "gone":
      host.core.primaryConnected(link: link, now: host.now)
      host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    default:
      #expect(host.send(client, "SET", "a", "1") == "+OK\r\n")
      host.tick(600)
    }
    #expect(state(host) == "no-failover")
    #expect(!host.core.isReplica && host.core.failover?.nextDeadline(host.core.upstream.handover) == nil)
    #expect(host.send(client, "SET", "a", "2") == "+OK\r\n")
    // And the next attempt starts from the beginning.
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "500")
    #expect(host.sentToPrimary().link == link + 1)
  }

  @Test func `a pause for a slow replica ends by itself, on time`() throws {
    let host = Host()
    let client = host.connect()
    let replica = host.attachReplica()
    _ = host.send(client, "SET", "a", "1")
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "80")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    let asked = host.core.engine.log.endOffset
    _ = host.send(client, "SET", "a", "2")
    host.acknowledge(replica, upTo: asked)
    let writer = host.connect()
    #expect(host.send(writer, "SET", "a", "3") == "")
    host.clock.milliseconds += 79
    host.core.meetDeadlines(now: host.now)
    #expect(writer.reply.bytes.isEmpty)
    #expect(host.core.failover?.nextDeadline(host.core.upstream.handover) == host.core.steadyTime + 1)
    host.clock.milliseconds += 1
    host.core.meetDeadlines(now: host.now)
    #expect(String(decoding: writer.reply.bytes, as: UTF8.self) == "+OK\r\n")
    #expect(!host.core.isReplica && state(host) == "no-failover")
  }

  @Test func `a target whose answer is lost is asked again, and may say that it has taken over`() throws {
    let host = Host()
    let client = host.connect()
    let replica = host.attachReplica()
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "500")
    let first = try #require(host.sentToPrimary().link)
    _ = host.send(client, "SET", "a", "0")
    _ = host.shakeHands(first)
    let asked = host.core.engine.log.endOffset
    _ = host.send(client, "SET", "a", "1")
    host.acknowledge(replica, upTo: asked)
    let writer = host.connect()
    #expect(host.send(writer, "SET", "a", "2") == "")
    host.acknowledge(replica)
    #expect(host.sentToPrimary().text.hasSuffix("FAILOVER\r\n"))
    host.core.primaryDisconnected(link: first, reason: nil, now: host.now)
    // However long it takes, since it is unknown who leads.
    for _ in 0..<50 { host.tick() }
    let second = try #require(host.sentToPrimary().link)
    #expect(writer.reply.bytes.isEmpty)
    #expect(host.shakeHands(second).hasSuffix("FAILOVER\r\n"))
    host.receive(link: second, "-ERR PSYNC FAILOVER can't be sent to a master.\r\n")
    #expect(String(decoding: writer.reply.bytes, as: UTF8.self).hasPrefix("-READONLY"))
    let request = host.sentToPrimary().text
    #expect(request.contains("PSYNC") && !request.contains("FAILOVER"))
    host.receive(link: second, "+CONTINUE \(String(repeating: "b", count: 40))\r\n")
    #expect(host.core.isReplica && state(host) == "no-failover")
  }

  @Test func `if the target refuses, the primary keeps its role, and its writes continue`() throws {
    let host = Host()
    let client = host.connect()
    let replica = host.attachReplica()
    _ = host.send(client, "SET", "a", "1")
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER")
    let writer = host.connect()
    #expect(host.send(writer, "SET", "b", "1") == "")
    host.acknowledge(replica)
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    host.receive(link: link, "-ERR PSYNC FAILOVER replid must match my replid.\r\n")
    #expect(!host.core.isReplica)
    #expect(String(decoding: writer.reply.bytes, as: UTF8.self) == "+OK\r\n")
  }

  @Test func `a replica that does not catch up in time ends the failover, unless it is forced`() {
    let host = Host()
    let client = host.connect()
    _ = host.attachReplica()
    _ = host.send(client, "SET", "a", "1")
    _ = host.sentToPrimary()
    _ = host.send(client, "FAILOVER", "TIMEOUT", "500")
    host.tick(400)
    #expect(host.core.failover != nil)
    host.tick(200)
    #expect(host.core.failover == nil)
    #expect(host.send(client, "SET", "a", "2") == "+OK\r\n")
    #expect(host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "FORCE", "TIMEOUT", "500") == "+OK\r\n")
    host.tick(600)
    #expect(host.sentToPrimary().text.hasPrefix("connect 127.0.0.1:7000"))
    #expect(host.send(client, "FAILOVER", "ABORT") == "+OK\r\n")
    #expect(!host.core.isReplica)
  }

  @Test func `wrong ways to ask for a failover`() {
    let host = Host()
    let client = host.connect()
    #expect(host.send(client, "FAILOVER") == "-ERR FAILOVER requires connected replicas.\r\n")
    #expect(host.send(client, "FAILOVER", "ABORT") == "-ERR No failover in progress.\r\n")
    #expect(host.send(client, "FAILOVER", "TIMEOUT", "0") == "-ERR FAILOVER timeout must be greater than 0\r\n")
    #expect(host.send(client, "FAILOVER", "TO", "a") == "-ERR syntax error\r\n")
    _ = host.attachReplica()
    #expect(host.send(client, "FAILOVER", "TO", "a", "1") == "-ERR FAILOVER target HOST and PORT is not a replica.\r\n")
    #expect(host.send(client, "FAILOVER", "FORCE").hasPrefix("-ERR FAILOVER with force option"))
  }

  private func isEnded(_ host: Host) -> Bool {
    host.core.takeEffects().contains { if case .shutdown(let status) = $0 { status == 0 } else { false } }
  }

  @Test func `a primary that shuts down asks the sentinels for a successor, and ends as its replica`() throws {
    let host = Host { $0.savePoints = SavePoints([]) }
    let client = host.connect()
    let sentinel = host.connect()
    _ = host.send(sentinel, "SUBSCRIBE", "__sentinel__:hello")
    let replica = host.attachReplica()
    _ = host.sentToPrimary()
    host.core.beginShutdown(save: nil, now: false, force: false, session: nil, at: host.now)
    let message = String(decoding: sentinel.reply.bytes, as: UTF8.self)
    #expect(message.hasSuffix("\r\ntern-handover,\(String(repeating: "a", count: 40))\r\n"))
    #expect(host.send(client, "SET", "a", "1") == "+OK\r\n")
    host.tick()
    #expect(!isEnded(host))
    #expect(host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "5000") == "+OK\r\n")
    let link = try #require(host.sentToPrimary().link)
    host.tick(2000)
    #expect(!isEnded(host))
    _ = host.shakeHands(link)
    host.acknowledge(replica)
    host.receive(link: link, "+CONTINUE \(String(repeating: "b", count: 40))\r\n")
    #expect(host.core.isReplica)
    #expect(isEnded(host))
  }

  @Test(arguments: [true, false])
  func `it shuts down even if no sentinel answers`(isHeard: Bool) {
    let host = Host { $0.savePoints = SavePoints([]) }
    if isHeard { _ = host.send(host.connect(), "SUBSCRIBE", "__sentinel__:hello") }
    _ = host.attachReplica()
    host.core.beginShutdown(save: nil, now: false, force: false, session: nil, at: host.now)
    #expect(isEnded(host) == !isHeard)
    host.tick(1100)
    #expect(isEnded(host) == isHeard)
  }

  @Test func `a sentinel that tried in vain gets the time to try again`() throws {
    let host = Host { $0.savePoints = SavePoints([]) }
    _ = host.send(host.connect(), "SUBSCRIBE", "__sentinel__:hello")
    let client = host.connect()
    _ = host.attachReplica()
    _ = host.sentToPrimary()
    host.core.beginShutdown(save: nil, now: false, force: false, session: nil, at: host.now)
    host.tick(900)
    _ = host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000", "TIMEOUT", "80")
    host.core.primaryFailed(link: try #require(host.sentToPrimary().link), reason: "Connection refused", now: host.now)
    host.tick(900)
    #expect(!isEnded(host))
    host.tick(200)
    #expect(isEnded(host))
  }

  @Test(arguments: [true, false]) func `a second signal does not wait for sentinels if it insists`(insists: Bool) {
    let host = Host { $0.savePoints = SavePoints([]) }
    _ = host.send(host.connect(), "SUBSCRIBE", "__sentinel__:hello")
    _ = host.attachReplica()
    for _ in 0..<2 {
      host.core.beginShutdown(save: nil, now: false, force: false, insists: insists, session: nil, at: host.now)
    }
    #expect(host.core.takeEffects().contains { if case .shutdown = $0 { true } else { false } } == insists)
  }

  @Test func `signals that come again and again do not end the last save`() throws {
    let host = Host()
    _ = host.send(host.connect(), "SET", "a", "1")
    for _ in 0..<3 { host.core.beginShutdown(save: nil, now: false, force: false, session: nil, at: host.now) }
    var job: RDBJob?
    for effect in host.core.takeEffects() {
      if case .save(let begun) = effect { job = begun }
      if case .shutdown = effect { Issue.record("it ended without its data") }
    }
    host.core.saveFinished(try #require(job), keys: 1, failure: nil, now: host.now)
    #expect(isEnded(host))
  }

  @Test func `a program that waits for the end gets it, though a client's SHUTDOWN came first and its save fails`()
    throws
  {
    let host = Host()
    host.core.process.isDedicated = false
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.send(client, "SHUTDOWN")
    host.core.beginShutdown(save: nil, now: false, force: true, session: nil, at: host.now)
    var job: RDBJob?
    for effect in host.core.takeEffects() { if case .save(let begun) = effect { job = begun } }
    host.core.saveFinished(try #require(job), keys: 0, failure: "No space left on device", now: host.now)
    #expect(isEnded(host))
  }

  @Test(arguments: [true, false], [true, false])
  func `SHUTDOWN ABORT keeps a server alive, but not a node whose program waits for its end`(
    isServer: Bool, hasSentinel: Bool
  ) {
    let host = Host { $0.savePoints = SavePoints([]) }
    host.core.process.isDedicated = isServer
    if hasSentinel { _ = host.send(host.connect(), "SUBSCRIBE", "__sentinel__:hello") }
    let client = host.connect()
    _ = host.attachReplica()
    // The end waits for the replica, which does not get it.
    _ = host.send(client, "SET", "a", "1")
    host.core.beginShutdown(save: nil, now: false, force: true, session: nil, at: host.now)
    #expect(host.send(client, "SHUTDOWN", "ABORT") == (isServer ? "+OK\r\n" : "-ERR No shutdown in progress.\r\n"))
    host.tick(1100)
    host.tick(10_100)
    #expect(isEnded(host) == !isServer)
  }

  @Test func `CONFIG SET maxmemory evicts with the next ticks`() {
    let host = Host()
    let client = host.connect()
    for i in 0..<2000 { _ = host.send(client, "SET", "k\(i)", String(repeating: "x", count: 200)) }
    host.tick()
    let limit: Int = host.core.engine.usedMemory - host.core.engine.usedBytes / 2
    _ = host.send(client, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "\(limit)")
    for _ in 0..<200 where host.core.engine.isEvicting { host.tick(1) }
    #expect(host.core.engine.usedMemory <= limit)
    #expect(host.core.engine.database(0).count > 500)
  }
}
