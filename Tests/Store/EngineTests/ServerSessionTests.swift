import Testing

@testable import TernEngine

/// Effects of one client on another.
struct ServerSessionTests {
  private let server = ServerTestEngine()

  @Test func `CLIENT LIST says about each connection what Redis says, field by field`() throws {
    let first = server.connect()
    let second = server.connect("10.0.0.1:77")
    first.send("CLIENT", "SETNAME", "one")
    first.send("WATCH", "k")
    first.send("MULTI")
    first.send("PING")
    server.advance(5000)
    _ = second.sendAll([Array("SUBSCRIBE".utf8), Array("c".utf8)])
    second.send("RESET")
    let lines = second.text("CLIENT", "LIST").split(separator: "\n")
    #expect(lines.count == 2)
    let keys = lines[0].split(separator: " ").map { $0.prefix { $0 != "=" } }
    let expected =
      """
      id addr laddr fd name age idle flags db sub psub ssub multi watch qbuf qbuf-free argv-mem multi-mem rbs rbp \
      obl oll omem tot-mem events cmd user redir resp lib-name lib-ver
      """
    #expect(keys.map(String.init) == expected.split(separator: " ").map(String.init))
    #expect(lines[0].contains(" name=one age=5 idle=5 flags=x db=0 sub=0 psub=0 ssub=0 multi=1 watch=1 "))
    #expect(lines[0].hasSuffix(" cmd=multi user=default redir=-1 resp=2 lib-name= lib-ver="))
    #expect(lines[1].contains("addr=10.0.0.1:77 laddr=127.0.0.1:6379 "))
    #expect(lines[1].contains(" cmd=client|list "))
    #expect(second.text("CLIENT", "LIST", "ID", "1").split(separator: "\n").count == 1)
  }

  @Test func `CLIENT KILL MAXAGE closes the connections that have reached that age`() {
    let old = server.connect()
    server.advance(3000)
    let (young, caller) = (server.connect(), server.connect())
    server.advance(2000)
    #expect(caller.text("CLIENT", "KILL", "MAXAGE", "0") == "ERR maxage should be greater than 0")
    #expect(caller.send("CLIENT", "KILL", "MAXAGE", "9223372036854775807") == .integer(0))
    #expect(caller.send("CLIENT", "KILL", "MAXAGE", "5") == .integer(1))
    #expect(old.session.gates.contains(.closing) && !young.session.gates.contains(.closing))
  }

  @Test func `a waiting command that loses its right counts as rejected`() {
    let (admin, waiter) = (server.connect(), server.connect())
    admin.send("ACL", "SETUSER", "ann", "on", "nopass", "~q", "+@all")
    waiter.send("AUTH", "ann", "any")
    waiter.write(RESPCommand.encode("BLPOP", "q", "0"))
    admin.send("ACL", "SETUSER", "ann", "resetkeys")
    admin.send("RPUSH", "q", "x")
    #expect(waiter.received().first?.text?.hasPrefix("NOPERM") == true)
    let record = server.engine.table.find("blpop")?.pointee
    #expect(record?.rejected == 1 && record?.failed == 0 && record?.calls == 0)
  }

  @Test func `a key no longer counts as awaiting its removal when only other waits are left`() {
    let (client, popper, reader) = (server.connect(), server.connect(), server.connect())
    popper.write(RESPCommand.encode("BLPOP", "q", "0"))
    client.send("XGROUP", "CREATE", "q", "g", "$", "MKSTREAM")
    reader.write(RESPCommand.encode("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "q", ">"))
    #expect(server.engine.blocking.removalQueues == 1)
    client.send("DEL", "q")
    #expect(server.engine.blocking.removalQueues == 0 && server.engine.blocking.waitCount == 1)
  }

  @Test func `CLIENT KILL closes others at once and the caller after its reply`() {
    let caller = server.connect()
    let victim = server.connect("10.0.0.1:77")
    caller.write(RESPCommand.encode("CLIENT", "KILL", "ADDR", "10.0.0.1:77"))
    #expect(server.engine.sessions.killed.map(\.id) == [victim.session.id])
    #expect(caller.received() == [.integer(1)])
    #expect(victim.session.gates.contains(.closing))
    server.engine.closeSession(victim.session)
    #expect(caller.send("CLIENT", "KILL", "TYPE", "normal") == .integer(0))
    #expect(caller.send("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no") == .integer(1))
    #expect(caller.session.gates.contains(.closing))
    #expect(server.engine.sessions.killed.isEmpty)
  }

  @Test func `CLIENT PAUSE WRITE holds writes and publishing back, and lets reads through`() {
    let client = server.connect()
    let writer = server.connect()
    let publisher = server.connect()
    #expect(client.send("CLIENT", "PAUSE", "1000", "WRITE") == okReply)
    #expect(client.send("GET", "a") == .null)
    #expect(writer.sendAll([Array("SET".utf8), Array("a".utf8), Array("1".utf8)]).isEmpty)
    #expect(publisher.sendAll([Array("PUBLISH".utf8), Array("a".utf8), Array("1".utf8)]).isEmpty)
    #expect(client.send("GET", "a") == .null)
    #expect(client.send("CLIENT", "UNPAUSE") == okReply)
    #expect(writer.received() == [okReply])
    #expect(publisher.received() == [.integer(0)])
    #expect(client.send("GET", "a") == bulk("1"))
  }

  @Test func `a pause with an overflowing end is refused`() {
    let client = server.connect()
    #expect(client.send("CLIENT", "PAUSE", "9223372036854775807") == .error(Array("ERR timeout is out of range".utf8)))
    #expect(client.send("CLIENT", "PAUSE", "\(Int64.max - server.now)") == okReply)
    #expect(server.engine.pause.nextEnd > .max / 4)
  }

  @Test func `CLIENT UNPAUSE does not end the pause of a failover or of a shutdown`() {
    let client = server.connect()
    let writer = server.connect()
    server.engine.startPause(.failover, until: .max, allCommands: false)
    #expect(client.send("CLIENT", "PAUSE", "1000", "ALL") == okReply)
    #expect(client.sendAll([Array("GET".utf8), Array("a".utf8)]).isEmpty, "ALL holds reads back")
    let other = server.connect()
    #expect(writer.sendAll(["SET", "a", "1"].map { Array($0.utf8) }).isEmpty)
    // CLIENT's own subcommands are held by ALL as well, as in Redis: time ends that one.
    server.advance(1001)
    server.engine.endOverduePauses()
    #expect(server.engine.gates.contains(.paused) && !server.engine.pause.allCommands)
    #expect(other.send("CLIENT", "UNPAUSE") == okReply)
    #expect(writer.received().isEmpty, "still handing over")
    server.engine.endPause(.failover)
    #expect(writer.received() == [okReply])
    #expect(!server.engine.gates.contains(.paused))
    #expect(other.send("MULTI") == okReply)
    server.engine.startPause(.shutdown, until: .max, allCommands: false)
    #expect(other.send("CLIENT", "UNPAUSE") == queuedReply)
    #expect(other.send("EXEC") == .array([okReply]))
    #expect(server.engine.gates.contains(.paused))
  }

  @Test func `CLIENT UNBLOCK ends a wait with its timeout reply or with an error, and nothing else`() {
    let client = server.connect()
    let waiting = server.connect()
    let id = String(waiting.session.id)
    let engine = server.engine
    #expect(client.send("CLIENT", "UNBLOCK", id) == .integer(0))
    engine.block(waiting.session, .wait(offset: 1, local: nil, replicas: 1, deadline: nil))
    #expect(client.send("CLIENT", "UNBLOCK", id, "ERROR") == .integer(1))
    #expect(waiting.received() == [errorReply("UNBLOCKED client unblocked via CLIENT UNBLOCK")])
    engine.block(waiting.session, .wait(offset: 1, local: nil, replicas: 1, deadline: nil))
    #expect(client.send("CLIENT", "UNBLOCK", id) == .integer(1))
    #expect(waiting.received() == [.integer(7)])
    engine.block(waiting.session, .host("save"))
    #expect(client.send("CLIENT", "UNBLOCK", id) == .integer(0))
  }

  @Test func `MONITOR shows commands after their replies, without passwords and without an administrator's`() {
    let monitor = server.connect()
    let client = server.connect("1.2.3.4:5")
    #expect(monitor.send("MONITOR") == okReply)
    client.send("SET", "a", "x\n\"")
    client.send("AUTH", "default", "secret")
    client.send("HELLO", "3", "AUTH", "default", "secret", "SETNAME", "n")
    client.send("CLIENT", "LIST")
    client.send("MULTI")
    client.send("GET", "a")
    client.send("EXEC")
    let lines = monitor.received().compactMap(\.text).map { $0.split(separator: "]").last.map(String.init) ?? "" }
    #expect(
      lines == [
        #" "SET" "a" "x\n\"""#, #" "AUTH" "(redacted)" "(redacted)""#,
        #" "HELLO" "3" "AUTH" "(redacted)" "(redacted)" "SETNAME" "n""#,
        #" "MULTI""#, #" "GET" "a""#, #" "EXEC""#,
      ])
    #expect(monitor.send("GET", "a") == errorReply("ERR Replica can't interact with the keyspace"))
    monitor.send("RESET")
    client.send("PING")
    #expect(monitor.received().isEmpty)
    #expect(!server.engine.gates.contains(.monitors))
  }

  @Test func `the slow log keeps the latest entries, cut short, without passwords`() {
    server.engine.settings.slowlogMicroseconds = 0
    server.engine.settings.slowlogLengthMax = 3
    let client = server.connect("1.2.3.4:5")
    server.engine.gates.insert(.timed)
    client.send("CLIENT", "SETNAME", "n")
    client.send("AUTH", "default", "secret")
    _ = client.sendAll([Array("ECHO".utf8), [UInt8](repeating: 120, count: 200)])
    let entries = client.send("SLOWLOG", "GET").elements ?? []
    #expect(entries.count == 3)
    #expect(entries[0].elements?[3].elements?.last == bulk(String(repeating: "x", count: 128) + "... (72 more bytes)"))
    #expect(entries[1].elements?[3] == .array([bulk("AUTH"), bulk("(redacted)"), bulk("(redacted)")]))
    #expect(entries[0].elements?[4] == bulk("1.2.3.4:5"))
    #expect(entries[0].elements?[5] == bulk("n"))
    #expect(client.send("SLOWLOG", "GET", "1").elements?.count == 1)
    #expect(client.send("SLOWLOG", "RESET") == okReply)
  }

  @Test func `the slow log shows the latest entries, newest first, after every one`() {
    server.engine.settings.slowlogMicroseconds = 0
    server.engine.settings.slowlogLengthMax = 5
    let client = server.connect()
    server.engine.gates.insert(.timed)
    for i in 0..<23 {
      client.send("ECHO", "\(i)")
      let shown = server.engine.commandLogs.slow.items.map { String(decoding: $0.arguments[1], as: UTF8.self) }
      #expect(shown == (max(0, i - 4)...i).reversed().map(String.init))
    }
    server.engine.commandLogs.slow.trim(to: 2)
    server.engine.commandLogs.slow.trim(to: 5)
    #expect(server.engine.commandLogs.slow.items.map(\.id) == [22, 21])
    server.engine.commandLogs.slow.trim(to: 0)
    #expect(server.engine.commandLogs.slow.items.isEmpty)
  }

  @Test func `CLIENT LIST ID shows those asked for in that order, and no loader`() {
    let clients = [server.connect("1.1.1.1:1"), server.connect("2.2.2.2:2"), server.connect("3.3.3.3:3")]
    clients[2].session.gates.insert(.loader)
    let ids = [1, 0, 2, 1].map { "\(clients[$0].session.id)" }
    let replies = clients[0].sendAll((["CLIENT", "LIST", "ID", "99999"] + ids).map { Array($0.utf8) })
    let lines = (replies.first?.text ?? "").split(separator: "\n")
    #expect(lines.map { $0.split(separator: " ")[1] } == ["addr=2.2.2.2:2", "addr=1.1.1.1:1", "addr=2.2.2.2:2"])
  }

  @Test func `messages by pattern come in the order of the patterns' first subscribers, whatever left in between`() {
    let listener = server.connect()
    let publisher = server.connect()
    func words(_ command: String, _ count: Range<Int>, _ isChosen: (Int) -> Bool) -> [[UInt8]] {
      [Array(command.utf8)] + count.filter(isChosen).map { Array((String(repeating: "*", count: $0 + 1)).utf8) }
    }
    _ = listener.sendAll(words("PSUBSCRIBE", 0..<40) { _ in true })
    _ = listener.sendAll(words("PUNSUBSCRIBE", 0..<40) { $0 % 3 != 0 })
    _ = listener.sendAll(words("PSUBSCRIBE", 0..<6) { $0 % 3 != 0 })
    let expected = Array(stride(from: 0, to: 40, by: 3)) + [1, 2, 4, 5]
    #expect(server.engine.pubsub.patternCount == expected.count)
    #expect(publisher.send("PUBLISH", "c", "m") == .integer(Int64(expected.count)))
    #expect(listener.received().map { ($0.elements?[1].text?.count ?? 0) - 1 } == expected)
    _ = listener.sendAll([Array("PUNSUBSCRIBE".utf8)])
    #expect(server.engine.pubsub.patternCount == 0)
    #expect(publisher.send("PUBLISH", "c", "m") == .integer(0))
  }

  @Test(.timeLimit(.minutes(1))) func `very many watched keys, and one of them changes`() {
    let client = server.connect()
    let names = (0..<50_000).map { Array("k\($0)".utf8) }
    #expect(client.sendAll([Array("WATCH".utf8)] + names) == [okReply])
    #expect(client.session.transaction.watchCount == 50_000)
    server.set("k49999", "x")
    client.send("MULTI")
    #expect(client.send("EXEC") == .null)
    #expect(client.session.transaction.watchCount == 0)
  }

  @Test func `DEBUG SLEEP is performed by the host, which may block the session for that time`() {
    let client = server.connect()
    server.engine.settings.debugCommand = .local
    #expect(client.text("DEBUG", "SLEEP", "0.5").hasPrefix("ERR DEBUG SLEEP is not available"))
    server.engine.settings.debugSleep = { engine, session, microseconds in
      #expect(microseconds == 500_000)
      engine.block(session, .host("debug sleep"))
    }
    #expect(client.sendAll([Array("DEBUG".utf8), Array("SLEEP".utf8), Array("0.5".utf8)]).isEmpty)
    #expect(client.session.gates.contains(.blocked))
    server.engine.unblock(client.session) { $0.ok() }
    #expect(client.received() == [okReply])
    #expect(server.connect("8.8.8.8:1").text("DEBUG", "SLEEP", "0").hasPrefix("ERR DEBUG command not allowed."))
  }

  @Test func `a server that DEBUG SLEEP makes stand still counts that to the command`() throws {
    let client = server.connect("127.0.0.1:5")
    server.engine.settings.debugCommand = .local
    server.engine.settings.slowlogMicroseconds = 10_000
    server.engine.settings.slowlogLengthMax = 10
    server.engine.latency.thresholdMilliseconds = 400
    server.engine.settings.debugSleep = { engine, _, microseconds in engine.standStill(nanoseconds: microseconds * 1000)
    }
    client.send("CLIENT", "SETNAME", "n")
    #expect(client.send("DEBUG", "SLEEP", "0.5") == okReply)
    client.send("CLIENT", "LIST")
    #expect(server.engine.commandLogs.slow.items.count == 1)
    let item = try #require(server.engine.commandLogs.slow.items.first)
    #expect(item.amount >= 500_000)
    #expect(item.arguments.map { String(decoding: $0, as: UTF8.self) } == ["DEBUG", "SLEEP", "0.5"])
    #expect(item.address == "127.0.0.1:5")
    #expect(item.name == Array("n".utf8))
    #expect(server.engine.latency.events.map(\.name) == ["command"])
  }

  @Test func `what client libraries say about themselves is kept, and passwords can be drawn`() {
    let client = server.connect()
    #expect(client.send("CLIENT", "SETINFO", "LIB-NAME", "lib") == okReply)
    #expect(client.session.libraryName == Array("lib".utf8))
    #expect(client.send("CLIENT", "NO-TOUCH", "on") == okReply)
    #expect(client.send("ACL", "GENPASS", "5").text?.count == 2)
    #expect(client.send("ACL", "GENPASS").text?.count == 64)
  }
}
