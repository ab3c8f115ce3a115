import TernEngine
import TernQuorum
import TernReplication
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rules 1, 2, 7 and 10: when replies, reads and messages are delivered.
@Suite struct QuorumCommitTests {
  /// Three members; 0 leads epoch 1.
  static func led(_ lines: String = "") throws -> QuorumCluster {
    let cluster = try QuorumCluster(3, lines)
    #expect(cluster.elect(1) == 0)
    #expect(cluster[1].role == .following(epoch: 1) && cluster[2].role == .following(epoch: 1))
    return cluster
  }

  @Test func `a write is acknowledged when a second member holds it, and not before`() throws {
    let cluster = try Self.led()
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, "SET", "a", "1") == "")
    cluster.settle()
    #expect(cluster.output(0, client) == "+OK\r\n")
  }

  @Test func `a missing member does not count, and the client gets an error after the timeout`() throws {
    let cluster = try Self.led()
    cluster.isolated = [1, 2]
    let client = cluster.connect(0)
    #expect(
      cluster.ask(0, client, [["SET", "a", "1"], ["INCR", "n"], ["MULTI"], ["SET", "a", "2"], ["EXEC"]]) == "")
    cluster.pass(4500)
    #expect(cluster.output(0, client) == "")
    cluster.pass(700)
    let text = cluster.output(0, client)
    #expect(text.components(separatedBy: "-UNCERTAIN ").count == 6 && text.hasSuffix("may or may not survive\r\n"))
    #expect(cluster.command(0, "TERN", "STATUS").contains("were not acknowledged by 2 of 3 members within 5000 ms"))
  }

  @Test func `a read that may have seen an unacknowledged write waits as well; PING and INFO do not`() throws {
    let cluster = try Self.led()
    let writer = cluster.connect(0)
    let reader = cluster.connect(0)
    #expect(cluster.ask(0, writer, "SET", "a", "1") == "")
    #expect(cluster.ask(0, reader, "GET", "a") == "")
    let other = cluster.connect(0)
    #expect(cluster.ask(0, other, "PING") == "+PONG\r\n")
    #expect(cluster.ask(0, other, "INFO", "replication").contains("tern_state:leader"))
    // In order, after the replies that already wait on this connection.
    #expect(cluster.ask(0, writer, "PING") == "")
    cluster.settle()
    #expect(cluster.output(0, writer) == "+OK\r\n+PONG\r\n" && cluster.output(0, reader) == "$1\r\n1\r\n")
    #expect(cluster.ask(0, reader, "GET", "a") == "$1\r\n1\r\n")
  }

  @Test func `a read that is answered later, by another thread, needs the lease of that time`() throws {
    let cluster = try Self.led()
    let core = cluster[0].core
    let (writer, reader) = (cluster.connect(0), cluster.connect(0))
    // Only a connection with a driver waits for another thread.
    reader.driver = cluster
    defer { reader.driver = nil }
    _ = cluster.ask(0, writer, (0...5000).map { ["SET", "key:\($0)", ""] })
    cluster.settle()
    _ = cluster.output(0, writer)
    #expect(cluster.ask(0, reader, "KEYS", "none") == "")
    cluster.isolated = [1, 2]
    cluster.pass(3000)
    core.completeHostWait(sessionID: reader.id, now: core.now) { $0.array(0) }
    #expect(cluster.output(0, reader) == "")
    cluster.isolated = []
    cluster.pass(1000)
    #expect(cluster.output(0, reader) == "*0\r\n")
  }

  @Test func `a client that never stops sending still gets replies`() throws {
    let cluster = try Self.led()
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, "SET", "a", "1") == "")
    // The followers get the first write while the second is executed.
    cluster.world.cut(from: [1, 2], to: [0])
    cluster.settle()
    cluster.isolated = [1, 2]
    #expect(cluster.ask(0, client, "INCR", "n") == "")
    cluster.isolated = []
    cluster.settle()
    #expect(cluster.output(0, client) == "+OK\r\n:1\r\n")
    cluster.isolated = [1, 2]
    #expect(cluster.ask(0, client, "INCR", "n") == "" && cluster[0].core.holdsReplies(of: client))
  }

  @Test func `a connection that chose asynchronous durability gets replies at once`() throws {
    let cluster = try Self.led()
    cluster.isolated = [1, 2]
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, "CLIENT", "DURABILITY", "async") == "+OK\r\n")
    #expect(cluster.ask(0, client, "SET", "a", "1") == "+OK\r\n")
    #expect(cluster.ask(0, client, "CLIENT", "DURABILITY", "quorum") == "+OK\r\n")
    #expect(cluster.ask(0, client, "SET", "a", "2") == "")
    #expect(cluster.ask(0, cluster.connect(0), "CLIENT", "DURABILITY", "maybe").hasPrefix("-ERR syntax"))
  }

  @Test func `messages and notifications of uncommitted writes wait`() throws {
    let cluster = try Self.led("notify-keyspace-events KEA")
    let listener = cluster.connect(0)
    _ = cluster.ask(0, listener, "SUBSCRIBE", "news", "__keyevent@0__:set")
    cluster.isolated = [1, 2]
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, [["MULTI"], ["SET", "a", "1"], ["PUBLISH", "news", "hello"], ["EXEC"]]) == "")
    #expect(cluster.output(0, listener) == "")
    cluster.isolated = []
    cluster.settle()
    let text = cluster.output(0, listener)
    #expect(text.contains("hello") && text.contains("__keyevent@0__:set"))
    #expect(cluster.output(0, client).hasPrefix("+OK"))
  }

  @Test func `a change feed contains only committed changes, on followers too`() throws {
    let cluster = try Self.led()
    func open(_ i: Int) throws -> Int { try #require(cluster[i].core.openFeed(from: nil, now: cluster.wall)?.id) }
    let feeds = try (0..<3).map(open)
    func read(_ i: Int) -> String? {
      var text = ""
      while true {
        switch cluster[i].core.readFeed(feeds[i], limit: 1 << 20) {
        case .bytes(let bytes, _, _): text += String(decoding: bytes, as: UTF8.self)
        case .nothing: return text
        case .disk, .tooOld: return nil
        }
      }
    }
    #expect(cluster.command(0, "SET", "a", "one") == "+OK\r\n")
    cluster.pass(2000)
    for i in 0..<3 { #expect(read(i)?.contains("one") == true, "\(i)") }
    // Only the leader has it, and must not publish it.
    cluster.isolated = [0]
    #expect(cluster.ask(0, cluster.connect(0), "SET", "a", "lost") == "")
    #expect(read(0)?.contains("lost") == false)
    let leader = try #require(cluster.elect(2, among: [1, 2]))
    cluster.isolated = []
    cluster.follow(0, 2, leader)
    #expect(cluster.command(leader, "SET", "a", "two") == "+OK\r\n")
    cluster.pass(3000)
    // The old leader has cut its log, and its feed goes on.
    for i in 0..<3 {
      let text = read(i)
      #expect(text?.contains("two") == true && text?.contains("lost") == false, "\(i): \(text ?? "too old")")
    }
  }

  @Test func `a follower's change feed waits for the leader's word`() throws {
    let cluster = try Self.led()
    let feed = try #require(cluster[1].core.openFeed(from: nil, now: cluster.wall)?.id)
    cluster.pass(1000)
    while case .bytes = cluster[1].core.readFeed(feed, limit: 1 << 20) {}
    // It is committed; the follower has it, and learns that with the next beat.
    #expect(cluster.command(0, "SET", "a", "one") == "+OK\r\n")
    #expect(
      cluster.ask(1, cluster.connect(1), [["CLIENT", "DURABILITY", "async"], ["GET", "a"]]) == "+OK\r\n$3\r\none\r\n")
    guard case .nothing = cluster[1].core.readFeed(feed, limit: 1 << 20) else {
      Issue.record("told of what is not known to be committed")
      return
    }
    cluster.pass(2000)
    guard case .bytes(let bytes, _, _) = cluster[1].core.readFeed(feed, limit: 1 << 20) else {
      Issue.record("not told of what is committed")
      return
    }
    #expect(String(decoding: bytes, as: UTF8.self).contains("one"))
  }

  @Test func `a client that is woken up waits for the quorum too`() throws {
    let cluster = try Self.led()
    let popper = cluster.connect(0)
    #expect(cluster.ask(0, popper, "BLPOP", "list", "0") == "")
    cluster.isolated = [1, 2]
    #expect(cluster.ask(0, cluster.connect(0), "RPUSH", "list", "x") == "")
    #expect(cluster.output(0, popper) == "")
    cluster.isolated = []
    cluster.settle()
    #expect(cluster.output(0, popper).contains("$1\r\nx\r\n"))
  }

  @Test func `QUIT after a write closes the connection when the write is answered`() throws {
    let cluster = try Self.led()
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, [["SET", "a", "1"], ["QUIT"]]) == "")
    #expect(!client.gates.contains(.closing))
    cluster.settle()
    #expect(cluster.output(0, client) == "+OK\r\n+OK\r\n" && client.gates.contains(.closing))
  }

  @Test func `work of the host program waits if it asks to`() throws {
    let cluster = try Self.led()
    let core = cluster[0].core
    var outcomes: [WriteOutcome] = []
    func write(_ key: String) throws {
      try core.perform(writes: true, now: cluster.wall) { engine in
        let database = engine.database(0)
        Array(key.utf8).withUnsafeBytes { database.setString(database.key($0), $0, expiry: nil) }
      }
      core.awaitDurability { outcomes.append($0) }
    }
    try write("a")
    #expect(outcomes == [])
    cluster.settle()
    #expect(outcomes == [.durable])
    cluster.isolated = [1, 2]
    try write("b")
    cluster.pass(5200)
    #expect(outcomes.count == 2 && outcomes[1] != .durable)
  }

  @Test func `the embedding program waits for a quorum only until its timeout, and gets one result`() throws {
    let cluster = try Self.led()
    let core = cluster[0].core
    var outcomes: [String: [WriteOutcome]] = [:]
    func write(_ key: String, within limit: Int64) throws {
      try core.perform(writes: true, now: cluster.wall) { engine in
        let database = engine.database(0)
        Array(key.utf8).withUnsafeBytes { database.setString(database.key($0), $0, expiry: nil) }
      }
      core.awaitDurability(until: core.steadyTime + limit) { outcomes[key, default: []].append($0) }
    }
    try write("held", within: 1000)
    cluster.settle()
    #expect(outcomes == ["held": [.durable]])
    cluster.isolated = [1, 2]
    try write("short", within: 1000)
    try write("long", within: 60_000)
    cluster.pass(900)
    #expect(outcomes.count == 1)
    cluster.pass(200)
    #expect(outcomes.count == 2 && outcomes["short"]?.count == 1 && outcomes["short"] != [.durable])
    // The quorum's own time.
    cluster.pass(4200)
    #expect(outcomes.count == 3)
    cluster.isolated = []
    cluster.pass(1000)
    #expect(outcomes.mapValues(\.count) == ["held": 1, "short": 1, "long": 1])
  }

  // MARK: leases

  @Test func `a quiet leader keeps its lease, and answers reads at once`() throws {
    let cluster = try Self.led()
    cluster.pass(3000)
    #expect(cluster.ask(0, cluster.connect(0), "GET", "a") == "$-1\r\n")
    #expect(!cluster.command(0, "INFO", "replication").contains("tern_lease_ms:0\r"))
  }

  @Test func `a leader that slept answers no read before a quorum has confirmed it`() throws {
    let cluster = try Self.led()
    cluster.pass(500)
    cluster.suspend(for: 2000)
    let reader = cluster.connect(0)
    #expect(cluster.ask(0, reader, "GET", "a") == "")
    cluster.settle()
    #expect(cluster.output(0, reader) == "$-1\r\n")
  }

  @Test
  func `acknowledgements that a leader finds when it wakes up are older than a successor may be, and confirm no read`()
    throws
  {
    let cluster = try Self.led()
    cluster.pass(500)
    cluster.isolated = [1, 2]
    let (writer, reader) = (cluster.connect(0), cluster.connect(0))
    #expect(cluster.ask(0, writer, "SET", "a", "old") == "")
    cluster.settle()
    let written = cluster[0].core.engine.log.endOffset
    cluster.suspend(for: 2000)
    #expect(cluster.ask(0, reader, "GET", "a") == "")
    var outcome: WriteOutcome?
    cluster[0].core.awaitDurability { outcome = $0 }
    for replica in cluster[0].node.sessions.values {
      RESPCommand.encode("REPLCONF", "ACK", "\(written)").withUnsafeBytes {
        _ = cluster[0].core.receive(replica.session, $0, now: cluster.wall)
      }
    }
    #expect(cluster.output(0, writer) == "+OK\r\n")
    #expect(cluster.output(0, reader) == "" && outcome == nil)
    cluster.isolated = []
    // The second one asks for its own acknowledgement, a millisecond after the first.
    cluster.pass(50)
    #expect(cluster.output(0, reader) == "$3\r\nold\r\n" && outcome == .durable)
  }

  @Test func `a sleeping leader that was replaced acknowledges nothing and reads nothing when it wakes up`() throws {
    let cluster = try Self.led()
    _ = cluster.command(0, "SET", "a", "old")
    cluster[0].sleeps = true
    #expect(cluster.elect(2, among: [1, 2]) != nil)
    let leader = cluster[1].core.leads ? 1 : 2
    #expect(cluster.command(leader, "SET", "a", "new") == "+OK\r\n")
    cluster[0].sleeps = false
    let (reader, writer) = (cluster.connect(0), cluster.connect(0))
    #expect(cluster.ask(0, reader, "GET", "a") == "" && cluster.ask(0, writer, "SET", "a", "mine") == "")
    cluster.follow(0, 2, leader)
    cluster.settle()
    cluster.pass(500)
    #expect(cluster.output(0, reader).hasPrefix("-UNCERTAIN no quorum has confirmed the data that were read"))
    #expect(cluster.output(0, writer).hasPrefix("-UNCERTAIN this node is no longer the leader"))
    #expect(cluster[0].role == .following(epoch: 2))
    #expect(cluster.command(leader, "GET", "a") == "$3\r\nnew\r\n")
    #expect(cluster[0].position == cluster[leader].position)
  }

  @Test
  func `a follower whose leader names no positions answers no reads, except to those who asked for Redis's promises`()
    throws
  {
    let cluster = try Self.led()
    _ = cluster.command(0, "SET", "a", "1")
    cluster.settle()
    let client = cluster.connect(1)
    #expect(cluster.command(1, "GET", "a").hasPrefix("-NOLEADER "))
    #expect(cluster.ask(1, client, "GET", "a").hasPrefix("-NOLEADER "))
    #expect(cluster.ask(1, client, "SET", "a", "2").hasPrefix("-READONLY "))
    #expect(cluster.ask(1, client, "PING") == "+PONG\r\n")
    _ = cluster.ask(1, client, "CLIENT", "DURABILITY", "async")
    #expect(cluster.ask(1, client, "GET", "a") == "$1\r\n1\r\n")
  }

  @Test func `clients may not publish on the members' channels`() throws {
    let cluster = try Self.led()
    #expect(
      cluster.command(0, "PUBLISH", "__tern:epoch", "99 x") == "-ERR channels that begin with __tern: are reserved\r\n")
    #expect(cluster[1].position.historyEpoch == 1)
  }
}

extension String {
  /// As Foundation's, which is not here.
  func components(separatedBy separator: String) -> [Substring] {
    split(separator: separator, omittingEmptySubsequences: false)
  }
}
