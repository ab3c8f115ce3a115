import Foundation
import NIOCore
import NIOPosix
import SampleSupport
import Synchronization
import TernEngine
import TestSupport
import Testing

/// Peers that send invalid data, disconnect, do not read, or never stop. The node must continue, log the problem, and
/// keep its data.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct ReplicationLiarTests {
  static let id = String(repeating: "7", count: 40)

  struct Lie: Sendable, CustomTestStringConvertible {
    var testDescription: String
    /// In the log.
    var words: String
    var answer: @Sendable (any Channel) -> Void
  }

  /// A complete RDB with one key, as this node saves it.
  static func file() async throws -> [UInt8] {
    let server = try await ServerProcess.start(.tern)
    _ = try await server.ask("SET", "from the primary", "1")
    _ = try await server.ask("SAVE")
    let file = try Data(contentsOf: URL(fileURLWithPath: server.directory.file("dump.rdb")))
    try await server.kill()
    return Array(file)
  }

  private static func join(_ parts: [UInt8]...) -> [UInt8] { parts.flatMap { $0 } }

  static func lies(_ rdb: [UInt8]) -> [Lie] {
    let full = "+FULLRESYNC \(id) 100\r\n"
    let mark = String(repeating: "m", count: 40)
    @Sendable func send(_ channel: any Channel, _ parts: [UInt8]...) { FakePrimary.send(channel, parts.flatMap { $0 }) }
    @Sendable func text(_ text: String) -> [UInt8] { Array(text.utf8) }
    return [
      Lie(testDescription: "no such answer", words: "Unexpected reply to PSYNC from master") {
        send($0, text("+HELLO\r\n"))
      },
      Lie(testDescription: "a wrong id", words: "wrong +FULLRESYNC syntax") { send($0, text("+FULLRESYNC abc 5\r\n")) },
      Lie(testDescription: "a negative offset", words: "wrong +FULLRESYNC syntax") {
        send($0, text("+FULLRESYNC \(id) -9\r\n"))
      },
      Lie(testDescription: "an offset that does not fit", words: "wrong +FULLRESYNC syntax") {
        send($0, text("+FULLRESYNC \(id) 9223372036854775807\r\n"))
      },
      Lie(testDescription: "+CONTINUE for nothing", words: "nothing was asked to be continued") {
        send($0, text("+CONTINUE\r\n"))
      },
      Lie(testDescription: "an endless line", words: "A line longer than") {
        send($0, [UInt8](repeating: 65, count: 100_000))
      },
      Lie(testDescription: "no RDB", words: "the first byte is not '$'") { send($0, text(full + "HELLO\r\n")) },
      Lie(testDescription: "a length that is none", words: "invalid RDB length") { send($0, text(full + "$12x\r\n")) },
      Lie(testDescription: "a short end mark", words: "an end mark of 3 bytes") {
        send($0, text(full + "$EOF:abc\r\n"))
      },
      Lie(testDescription: "garbage for an RDB", words: "Failed trying to load the MASTER synchronization DB") {
        send($0, text(full + "$1000\r\n"), [UInt8](repeating: 0xff, count: 1000))
      },
      Lie(testDescription: "an RDB that is cut within", words: "Failed trying to load the MASTER synchronization DB") {
        send($0, text(full + "$EOF:\(mark)\r\n"), Array(rdb.prefix(rdb.count / 2)), text(mark))
      },
      Lie(testDescription: "an RDB with a flipped bit", words: "Failed trying to load the MASTER synchronization DB") {
        var damaged = rdb
        damaged[rdb.count - 12] ^= 4
        send($0, text(full + "$\(damaged.count)\r\n"), damaged)
      },
      Lie(testDescription: "a connection that ends within the RDB", words: "I/O error trying to sync with MASTER") {
        send($0, text(full + "$\(rdb.count)\r\n"), Array(rdb.prefix(rdb.count / 2)))
        $0.close(promise: nil)
      },
      Lie(testDescription: "an envelope of another codec", words: "an unreadable compression envelope") {
        send($0, text(full + "$EOF:\(mark)\r\n"), text("VCS") + [1, 9, 0, 1], rdb, text(mark))
      },
      Lie(testDescription: "a compressed RDB that is none", words: "the compressed RDB is malformed") {
        send($0, text(full + "$EOF:\(mark)\r\n"), text("VCS") + [1, 1, 0, 1], rdb, text(mark))
      },
    ]
  }

  @Test func `a wrong answer leaves the old data, and a log line with the reason`() async throws {
    for lie in Self.lies(try await Self.file()) {
      let primary = try await FakePrimary.start { _, channel in lie.answer(channel) }
      let replica = try await ServerProcess.start(.tern)
      _ = try await replica.ask("SET", "own", "kept")
      _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
      try await replica.waitForLog(lie.words)
      // It is tried again, and again.
      try await replica.wait("another attempt", within: .seconds(20)) { primary.syncs >= 2 ? nil : "\(primary.syncs)" }
      #expect(try await replica.ask("GET", "own").text == "kept", "\(lie.testDescription)")
      #expect(try await replica.ask("EXISTS", "from the primary") == .integer(0))
      #expect(try await replica.ask("REPLICAOF", "NO", "ONE").isError == false)
      #expect(try await replica.ask("SET", "own", "mine").isError == false)
      try await ServerProcess.kill([replica])
    }
  }

  @Test
  func
    `garbage in the stream, a bulk of 4 GB, a broken compressed stream: the link is given up, the data stay whole`()
    async throws
  {
    let rdb = try await Self.file()
    let full = Array("+FULLRESYNC \(Self.id) 100\r\n$\(rdb.count)\r\n".utf8) + rdb
    let good = RESPCommand.encode("SET", "streamed", "1")
    let envelope = Array("VCS".utf8)
    let streams: [(name: String, bytes: [UInt8], words: String, isGoodFirst: Bool)] = [
      ("garbage", Self.join(good, Array("garbage that is no command\r\n\u{1}\u{2}".utf8)), "Protocol error", true),
      (
        "4 GB", Self.join(good, Array("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4294967296\r\n".utf8)), "invalid bulk length",
        true
      ),
      ("too many arguments", Self.join(good, Array("*3000000000\r\n".utf8)), "invalid multibulk length", true),
      ("a negative length", Self.join(good, Array("*2\r\n$-5\r\n".utf8)), "invalid bulk length", true),
      ("no string", Self.join(good, Array("*1\r\n:4\r\n".utf8)), "expected '$', got ':'", true),
      (
        "no LZ4 frame", Self.join(envelope, [1, 1, 0, 2], Array("this is no frame of LZ4".utf8)),
        "malformed compressed stream", false
      ),
      ("another codec", Self.join(envelope, [1, 9, 0, 2], good), "malformed compressed stream", false),
      ("an RDB's envelope", Self.join(envelope, [1, 1, 0, 1], good), "malformed compressed stream", false),
    ]
    for (name, bytes, words, isGoodFirst) in streams {
      let primary = try await FakePrimary.start { number, channel in
        FakePrimary.send(channel, number == 1 ? full + bytes : Array("-LOADING wait\r\n".utf8))
      }
      let replica = try await ServerProcess.start(.tern)
      _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
      try await replica.waitForLog("the stream from master is corrupt")
      let line = replica.log.split(separator: "\n").first { $0.contains("the stream from master is corrupt") } ?? ""
      #expect(line.contains(words), "\(name): \(line)")
      if isGoodFirst { #expect(try await replica.ask("GET", "streamed").text == "1", "\(name)") }
      #expect(try await replica.ask("GET", "from the primary").text == "1", "\(name)")
      // Nothing of such a stream is trusted, not even its offsets, so the next sync would be a full one.
      try await replica.wait("another attempt", within: .seconds(20)) { primary.syncs >= 2 ? nil : "\(primary.syncs)" }
      #expect(!replica.log.contains("Trying a partial resynchronization"), "\(name)")
      try await ServerProcess.kill([replica])
    }
  }

  @Test func `an endless invalid RDB is rejected at the first error, and again on each attempt`() async throws {
    let primary = try await FakePrimary.start { _, channel in
      FakePrimary.send(channel, "+FULLRESYNC \(Self.id) 100\r\n$EOF:\(String(repeating: "m", count: 40))\r\n")
      FakePrimary.send(channel, [UInt8](repeating: 0xff, count: 300_000))
    }
    let replica = try await ServerProcess.start(.tern)
    _ = try await replica.ask("SET", "own", "kept")
    _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
    // The connection stays open, and more might come.
    try await replica.waitForLog("Failed trying to load the MASTER synchronization DB")
    try await replica.wait("another attempt", within: .seconds(20)) { primary.syncs >= 2 ? nil : "\(primary.syncs)" }
    #expect(try await replica.ask("GET", "own").text == "kept")
    try await ServerProcess.kill([replica])
  }

  @Test func `sizes that are announced and do not come take no memory, and the connection ends after repl-timeout`()
    async throws
  {
    let rdb = try await Self.file()
    let full = Array("+FULLRESYNC \(Self.id) 100\r\n".utf8)
    let header = Array("$4000000000\r\nREDIS0010".utf8)
    let fourGigabytes: [UInt8] = [0x80, 0xff, 0xff, 0x00, 0x00]
    let bulk = Array("*2\r\n$3\r\nDEL\r\n$4294960000\r\nx".utf8)
    let timeout = "Timeout receiving bulk data from MASTER"
    let parts: [(String, [UInt8])] = [
      ("MASTER timeout: no data nor PING received", Self.join(full, Array("$\(rdb.count)\r\n".utf8), rdb, bulk)),
      // A string, one that is compressed to ten bytes, the sizes of the tables, and a set with `count` members.
      (timeout, Self.join(full, header, [0xfe, 0, 0, 1, 97], fourGigabytes, [120])),
      (
        "10 bytes cannot expand to 4294901760",
        Self.join(full, header, [0xfe, 0, 0, 1, 97, 0xc3, 10], fourGigabytes, [1, 97])
      ),
      (timeout, Self.join(full, header, [0xfe, 0, 0xfb], fourGigabytes, fourGigabytes)),
      (timeout, Self.join(full, header, [0xfe, 0, 2, 1, 97], fourGigabytes, [1, 120])),
    ]
    let replica = try await ServerProcess.start(.tern, configuration: ["repl-timeout 1"])
    _ = try await replica.ask("SET", "own", "kept")
    let before = try await replica.residentMegabytes()
    for (number, (words, answer)) in parts.enumerated() {
      let primary = try await FakePrimary.start { _, channel in FakePrimary.send(channel, answer) }
      let count = replica.log.components(separatedBy: words).count
      _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
      try await replica.wait(words, within: .seconds(20)) {
        replica.log.components(separatedBy: words).count > count ? nil : "\(number): not yet"
      }
      #expect(try await replica.residentMegabytes() < before + 64, "\(number)")
      #expect(try await replica.ask("REPLICAOF", "NO", "ONE").isError == false)
    }
    // The first of them was whole up to its end, and serves.
    #expect(try await replica.ask("GET", "from the primary").text == "1")
    try await ServerProcess.kill([replica])
  }

  @Test func `a primary that is silent is given up after repl-timeout wherever it stopped, and a silent replica, too`()
    async throws
  {
    let rdb = try await Self.file()
    let full = Array("+FULLRESYNC \(Self.id) 100\r\n$\(rdb.count)\r\n".utf8)
    // The test changes the answer, so that it sees each state however late it looks.
    let answer: Mutex<[UInt8]> = Mutex([])
    let silent = try await FakePrimary.start { _, channel in FakePrimary.send(channel, answer.withLock { $0 }) }
    let replica = try await ServerProcess.start(.tern, configuration: ["repl-timeout 1"])
    _ = try await replica.ask("SET", "own", "kept")
    _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(silent.port)")
    try await replica.waitForLog("Timeout connecting to the MASTER...")
    #expect(try await replica.ask("GET", "own").text == "kept")
    answer.withLock { $0 = Self.join(full, Array(rdb.prefix(20))) }
    try await replica.waitForLog("Timeout receiving bulk data from MASTER")
    #expect(try await replica.ask("GET", "own").text == "kept")
    answer.withLock { $0 = Self.join(full, rdb) }
    try await replica.waitForLog("MASTER timeout: no data nor PING received...")
    // It resumes from its position.
    answer.withLock { $0 = Array("+CONTINUE\r\n".utf8) }
    try await replica.waitForLog("Successful partial resynchronization with master.")
    #expect(try await replica.ask("GET", "from the primary").text == "1")
    try await ServerProcess.kill([replica])

    let primary = try await ServerProcess.start(.tern, configuration: ["repl-timeout 1", "min-replicas-to-write 0"])
    let group = MultiThreadedEventLoopGroup.singleton
    let mute = try await ClientBootstrap(group: group).connect(host: "127.0.0.1", port: primary.port).get()
    try await mute.writeAndFlush(ByteBuffer(bytes: RESPCommand.encode("PSYNC", "?", "-1")))
    try await primary.waitForLog("Disconnecting timedout replica (streaming sync): 127.0.0.1:<unknown-replica-port>")
    try await primary.waitForInfo("connected_slaves", "0")
    try? await mute.close()
    try await ServerProcess.kill([primary])
  }

  @Test func `commands that fail on the replica are counted and named, and the stream continues`() async throws {
    let rdb = try await Self.file()
    let bad = RESPCommand.encode("LPUSH", "from the primary", "x") + RESPCommand.encode("NOSUCHCOMMAND", "a")
    let stream = (0..<50).flatMap { _ in bad } + RESPCommand.encode("SET", "after", "1")
    let primary = try await FakePrimary.start { _, channel in
      FakePrimary.send(channel, Array("+FULLRESYNC \(Self.id) 0\r\n$\(rdb.count)\r\n".utf8) + rdb + stream)
    }
    let replica = try await ServerProcess.start(.tern)
    _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
    try await replica.wait("the key behind", within: .seconds(20)) {
      try await replica.ask("GET", "after").text == "1" ? nil : "not yet"
    }
    #expect(
      replica.log.contains("== CRITICAL == This replica is sending an error to its master: '-WRONGTYPE"),
      "\(replica.log)")
    #expect(try await replica.info("stats")["unexpected_error_replies"] == "100")
    // A storm of them does not fill the log.
    #expect(replica.log.components(separatedBy: "== CRITICAL ==").count < 10)
    #expect(try await replica.ask("CONFIG", "SET", "propagation-error-behavior", "panic-on-replicas").isError == false)
    try await ServerProcess.kill([replica])
  }

  @Test(arguments: ServerProgram.allCases)
  func `a replica with fewer databases than its primary reports it, and skips writes to the others`(
    program: ServerProgram
  ) async throws {
    let primary = try await ServerProcess.start(program)
    let replica = try await ServerProcess.start(.tern, configuration: ["databases 4"])
    try await replica.follow(primary.port)
    _ = try await primary.ask("SET", "key", "ours", database: 1)
    _ = try await primary.ask("SET", "key", "elsewhere", database: 9)
    // The replica has all of it before another server follows.
    _ = try await primary.ask("SET", "first", "1", database: 2)
    try await replica.wait("the first key", within: .seconds(20)) {
      try await replica.ask("GET", "first", database: 2).text == "1" ? nil : "no"
    }
    // A server that follows the replica must not confuse it with the database before.
    let end = try await ServerProcess.start(program)
    try await end.follow(replica.port)
    _ = try await primary.ask("APPEND", "key", "!", database: 9)
    _ = try await primary.ask("SET", "last", "1", database: 2)
    try await replica.wait("the last key", within: .seconds(20)) {
      try await replica.ask("GET", "last", database: 2).text == "1" ? nil : "no"
    }
    try await end.wait("the last key", within: .seconds(20)) {
      try await end.ask("GET", "last", database: 2).text == "1" ? nil : "no"
    }
    for server in [replica, end] {
      #expect(try await server.ask("DBSIZE") == .integer(0))
      #expect(try await server.ask("GET", "key", database: 1).text == "ours")
    }
    #expect(try await end.ask("GET", "key", database: 9).text == "!")
    let words =
      """
      == CRITICAL == This replica is sending an error to its master: 'DB index is out of range' after processing \
      the command 'select'
      """
    #expect(replica.log.contains(words), "\(replica.log)")
    #expect((Int(try await replica.info("stats")["unexpected_error_replies"]) ?? 0) >= 3)
    // A full copy logs the reason, and is rejected.
    _ = try await replica.ask("REPLICAOF", "NO", "ONE")
    _ = try await replica.ask("SET", "own", "1")
    _ = try await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
    try await replica.waitForLog("the RDB holds database 9, this node has 4")
    #expect(try await replica.ask("GET", "own").text == "1")
    try await ServerProcess.kill([end, replica, primary])
  }

  @Test func `with propagation-error-behavior panic-on-replicas, a server ends on the first failing command`()
    async throws
  {
    let rdb = try await Self.file()
    let primary = try await FakePrimary.start { _, channel in
      FakePrimary.send(
        channel,
        Array("+FULLRESYNC \(Self.id) 0\r\n$\(rdb.count)\r\n".utf8) + rdb
          + RESPCommand.encode("LPUSH", "from the primary", "x"))
    }
    let replica = try await ServerProcess.start(.tern, configuration: ["propagation-error-behavior panic-on-replicas"])
    // Its answer may be lost with it.
    _ = try? await replica.ask("REPLICAOF", "127.0.0.1", "\(primary.port)")
    _ = try await waitUntil("the end of the replica", within: .seconds(20)) { () -> Attempt<Bool> in
      replica.isRunning ? .missing("it runs") : .done(true)
    }
    #expect(
      replica.log.contains("panicked sending an error to its master after processing the command 'lpush'"),
      "\(replica.log)")
  }

  @Test(arguments: ServerProgram.allCases)
  func `two nodes that follow each other, and one that follows itself, report it, serve their data, and recover`(
    other: ServerProgram
  ) async throws {
    let one = try await ServerProcess.start(other)
    let two = try await ServerProcess.start(.tern)
    try await two.follow(one.port)
    _ = try await one.ask("SET", "common", "1")
    try await ServerProcess.expectEqual([one, two])
    // First apart: two that change their places in one moment may find each other connected still.
    _ = try await two.ask("REPLICAOF", "NO", "ONE")
    try await one.follow(two.port)
    _ = try await two.ask("REPLICAOF", "127.0.0.1", "\(one.port)")
    // The first stays connected until the second has other data, which it never gets.
    for server in [one, two] { #expect(try await server.ask("GET", "common").text == "1") }
    #expect(try await two.ask("REPLICAOF", "127.0.0.1", "\(two.port)").isError == false)
    // It asks repeatedly, and logs the reason once.
    try await two.waitForLog("-NOMASTERLINK Can't SYNC while not connected with my master")
    #expect(try await two.ask("GET", "common").text == "1")
    #expect(try await two.ask("REPLICAOF", "NO", "ONE").isError == false)
    try await one.waitForLink()
    _ = try await two.ask("SET", "now", "1")
    try await ServerProcess.expectEqual([two, one])
    #expect(try await one.ask("GET", "common").text == "1")
    // They have known each other: nothing had to be copied.
    #expect(try await two.info("stats")["sync_full"] == "0", "\(two.log)")
    try await ServerProcess.kill([one, two])
  }

  @Test func `a thousand connections a second that start a sync and leave do not leak anything`() async throws {
    let primary = try await ServerProcess.start(.tern)
    try await ReplicationDiskTests.write(primary, 2000)
    // REPLCONF in front, in the same write, would have the PSYNC refused: its answer would be pending.
    let request = ByteBuffer(bytes: RESPCommand.encode("PSYNC", "?", "-1"))
    let before = try await primary.residentMegabytes()
    for round in 0..<20 {
      try await withThrowingTaskGroup(of: Void.self) { group in
        for number in 0..<50 {
          group.addTask {
            let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
              .connect(host: "127.0.0.1", port: primary.port).get()
            try await channel.writeAndFlush(request)
            if (round + number).isMultiple(of: 3) { try await Task.sleep(for: .milliseconds(5)) }
            try await channel.close()
          }
        }
        try await group.waitForAll()
      }
    }
    try await primary.waitForInfo("connected_slaves", "0")
    let tern = try await primary.info("tern")
    #expect(tern["sync_full_under_way"] == "0" && tern["sync_full_waiting"] == "0")
    #expect(try await primary.residentMegabytes() < before + 100)
    let replica = try await ServerProcess.start(.redis)
    try await replica.follow(primary.port)
    try await ServerProcess.expectEqual([primary, replica])
    try await ServerProcess.kill([replica, primary])
  }

  @Test func `a replica that never reads its full sync is dropped after repl-timeout, and costs the others nothing`()
    async throws
  {
    let primary = try await ServerProcess.start(
      .tern, configuration: ["repl-timeout 2", "tern-repl-full-syncs-max 2", "rdbcompression no"])
    try await ReplicationDiskTests.write(primary, 3000, bytes: 10_000)
    let deaf = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelOption(.autoRead, value: false).connect(host: "127.0.0.1", port: primary.port).get()
    try await deaf.writeAndFlush(ByteBuffer(bytes: RESPCommand.encode("PSYNC", "?", "-1")))
    try await primary.waitForInfo("connected_slaves", "1")
    let replica = try await ServerProcess.start(.redis, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    try await replica.waitForLink()
    try await primary.waitForLog("Disconnecting timedout replica (full sync)")
    try await primary.waitForInfo("connected_slaves", "1")
    try await ServerProcess.expectEqual([primary, replica])
    try? await deaf.close()
    try await ServerProcess.kill([replica, primary])
  }
}
