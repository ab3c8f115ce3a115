import Foundation
import Synchronization
import TernDrivers
import TernEngine
import TernIndex
import TernNode
import TernServices
import TernWire
import TestSupport
import Testing

@testable import Tern

private func entry(_ commands: String...) -> CommitEntry {
  CommitEntry(.commands(commands.flatMap { RESPCommand.encode(words: $0.components(separatedBy: " ")) }))
}

/// The writes of a closure that has run on a follower.
private func effects(_ commands: String...) -> CommitEntry {
  CommitEntry(.effects(commands.flatMap { RESPCommand.encode(words: $0.components(separatedBy: " ")) }))
}

extension TestClient {
  /// The verdicts as text, or the error of the whole batch.
  fileprivate func commit(_ packed: [UInt8]) throws -> [String] {
    let reply = try command([Array("TERN.COMMIT".utf8), Array("BATCH".utf8), packed])
    guard !reply.isError, case .verdicts(let verdicts, _) = try CommitCommand.answer(in: Reply(reply)) else {
      return [reply.text ?? ""]
    }
    return verdicts.map {
      if case .applied(let bytes) = $0 { String(Bytes(Array(bytes.dropLast(2)))) } else { "\($0)" }
    }
  }

  fileprivate func commit(_ entries: CommitEntry..., number: Int? = nil) throws -> [String] {
    try commit(
      CommitBatch(
        sender: 1, receipt: number.map { Receipt(key: "__tern:commit:a", number: $0, milliseconds: 600_000) },
        entries: entries
      )
      .packed)
  }
}

/// The commit on one real node.
@Suite(.timeLimit(.minutes(5))) struct CommitCommandTests {
  @Test func `an inquiry gets the verdicts of its batch, or keeps the batch from being applied`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.commit(entry("INCR a"), entry("INCR a"), number: 1) == [":1", ":2"])
    #expect(try client.commit(number: 1) == [":1", ":2"] && client.commit(number: 2) == [])
    for late in 1...2 { #expect(try client.commit(entry("INCR a"), number: late) == []) }
    #expect(try node.standalone().get("a") == 2)
  }

  @Test func `long results in receipts evict no keys`() throws {
    let node = try runningNode(Node.Configuration(port: 0, text: "maxmemory 8mb\nmaxmemory-policy allkeys-lru"))
    defer { node.stop() }
    try node.standalone().set("long", String(repeating: "x", count: 500_000))
    let client = try TestClient(port: try #require(node.port))
    for number in 1...30 {
      let receipt = Receipt(key: Bytes("__tern:commit:\(number)"), number: 1, milliseconds: 600_000)
      _ = try client.commit(CommitBatch(sender: 1, receipt: receipt, entries: [entry("INCR n", "GET long")]).packed)
    }
    #expect(try node.standalone().get("n") == 30 && node.standalone().exists("long"))
    _ = try client.command("FLUSHALL")
    _ = try client.command("INFO", "memory")
    for number in 1...30 { try node.standalone().set("k\(number)", String(repeating: "x", count: 500_000)) }
    #expect(try node.standalone().read { $0.count } < 20, "the limit holds again when the receipts are gone")
  }

  @Test func `a field of a hash that expires between the times of rehearsal and leader is a conflict`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    _ = try client.commit(entry("HSET holds a 1 b 2", "HEXPIRE holds 3600 FIELDS 1 a"))
    func verdict(rehearsedAt time: Int64) throws -> String? {
      let read = CommitEntry(.effects([]))
      read.footprint.keys = [("holds", .unchanged)]
      read.footprint.rehearsal = (node.host.withCore { $0.notePosition() }, time)
      return try client.commit(read).first
    }
    let now = try node.standalone().read { $0.unixMilliseconds }
    #expect(try verdict(rehearsedAt: now) == "")
    #expect(try verdict(rehearsedAt: now + 7_200_000)?.hasPrefix("conflict") == true)
  }

  @Test func `an update does not overtake the one that it builds on, even if its old value matches by chance`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    try node.standalone().set("n", 6)
    let chain = [5, 6].map { KeyChange(key: "n", action: .set(Bytes($0 + 1)), condition: .equal(Bytes($0))).entry }
    #expect(
      try TestClient(port: #require(node.port)).commit(chain[0], chain[1]).count { $0.hasPrefix("conflict") } == 2)
  }

  @Test func `a call ends at its deadline while its own script is still running`() async throws {
    let node = try runningNode(Node.Configuration(port: 0, text: "busy-reply-threshold 10"))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    try await node.keyspace.increment("n")
    // On a busy machine, the time can be over before the script begins.
    var text = "unavailable"
    while text.hasPrefix("unavailable") {
      text = await failure {
        try await node.keyspace.with(timeLimit: .milliseconds(200)).run(.command("EVAL", "while true do end", 0))
      }
    }
    #expect(try text.hasPrefix("outcomeUnknown") && client.command("SCRIPT", "KILL").text == "OK")
  }

  @Test func `a batch gives a client no command that it lacks otherwise`() throws {
    let text = "rename-command FLUSHDB \"\"\nrename-command DEL ERASE\nuser lists on >p ~* +@all -@string"
    let node = try runningNode(Node.Configuration(port: 0, text: text))
    defer { node.stop() }
    try node.standalone().set("kept", 1)
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.commit(entry("FLUSHDB"), entry("DEL kept")).count { $0.contains("unknown command") } == 2)
    #expect(try client.commit(entry("TERN.COMMIT BATCH x")).first?.contains("cannot be nested") == true)
    _ = try client.command("AUTH", "lists", "p")
    let raise = CommitEntry(.effects([]))
    raise.ids = [IDUse(counter: "kept", last: 9)]
    let verdicts = try client.commit(
      entry("RPUSH list a", "INCR kept"), entry("EVAL redis.call('incr','kept') 0"), raise,
      CommitEntry(.ids([IDRequest(counter: "kept", count: 9)])))
    #expect(verdicts.count { $0.contains("no permissions") } == 4, "\(verdicts)")
    #expect(try node.standalone().get("kept") == 1 && node.standalone().read { $0.count } == 1)
  }

  @Test func `a client cannot use the commit to exceed its rights, and a malformed one changes nothing`() throws {
    let text = "user few on >p ~app:* +@all\nuser careful on >p ~* &* +@all -flushall"
    let node = try runningNode(Node.Configuration(port: 0, text: text))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("TERN.COMMIT", "SET", "a", "1").text == "ERR syntax error")
    for command in ["GET a", "EVAL return 0"] {
      #expect(try client.commit(effects(command)).first?.contains("ERR") == true, "\(command)")
    }
    #expect(try client.commit(effects("SET a 1", "LPUSH a 1")).first?.contains("WRONGTYPE") == true)
    let outdated = effects("SET a 1")
    outdated.footprint.keys = [("a", .unchanged)]
    outdated.footprint.rehearsal = (HistoryPosition(replid: "x", offset: 0), 0)
    #expect(try client.commit(outdated).first?.hasPrefix("conflict") == true)
    _ = try client.command("AUTH", "few", "p")
    #expect(try client.commit(effects("SET app:a 1")).first?.hasPrefix("NOPERM") == true)
    _ = try client.command("AUTH", "careful", "p")
    #expect(try client.commit(effects("FLUSHALL")).first?.contains("NOPERM") == true)
    #expect(try client.command("DBSIZE").integerValue == 0)
    for _ in 0..<2 { #expect(try client.commit(effects("INCR a"), number: 1) == [""]) }
    #expect(try client.command("GET", "a").text == "1")
  }

  @Test func `an application's user cannot store an unreadable record as if it were an instance`() throws {
    let node = try runningNode(Node.Configuration(port: 0, text: "user app on >p ~* +@all -@admin -@dangerous"))
    defer { node.stop() }
    _ = node.keyspace.records(Slip.self)
    let client = try TestClient(port: try #require(node.port))
    _ = try client.command("AUTH", "app", "p")
    #expect(try client.commit(entry("SET slip:1 {")).first?.hasPrefix("NOPERM") == true)
    #expect(try client.command("TERN.PUT", "slip", "slip:1", "{", "any", "", "0", "").text?.hasPrefix("NOPERM") == true)
    #expect(try !node.standalone().exists("slip:1"))
  }

  @Test(arguments: testSeeds(1...1)) func `a damaged batch gets an error or verdicts`(seed: UInt64) async throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    try await node.keyspace.records(Slip.self).insert(Slip(id: 1), expiresIn: .seconds(600))
    let rich = CommitEntry(.effects(entry("SET a 1", "HSET b c d").commands))
    rich.footprint.keys = [
      ("x", .absent), ("slip:1", .unchanged), ("y", .field("f", value: nil)),
      ("tern:ids:slip", .string("1", expiry: 0)),
    ]
    rich.footprint.regions = [
      .init(
        prefix: "slip:", schema: RecordSchema<Slip>.shared.fingerprints.whole, ranges: [(0, .all, 1)], nextExpiry: .max)
    ]
    rich.footprint.rehearsal = (node.host.withCore { $0.notePosition() }, .min)
    rich.ids = [
      IDUse(counter: "n", last: .max, source: .guess), IDUse(counter: "o", first: 1, last: 7, source: .lease(step: 3)),
    ]
    let packed = CommitBatch(
      sender: .min, entries: [rich, entry("INCR c"), CommitEntry(.ids([IDRequest(counter: "m", count: .max)]))]
    )
    .packed
    #expect(try CommitBatch(packed: packed).packed == packed)
    let client = try TestClient(port: try #require(node.port))
    var random = SplitMix64(seed: seed)
    var malformed = 0
    for _ in 0..<1000 {
      var damaged = packed
      for _ in 0...random.next() % 2 {
        damaged[.random(in: packed.indices, using: &random)] = .random(in: 0...255, using: &random)
      }
      _ = try node.standalone().delete("n")
      if try client.commit(damaged).first?.hasPrefix("ERR the batch of TERN.COMMIT is malformed at byte") == true {
        malformed += 1
      }
    }
    #expect((100..<900).contains(malformed))
  }

  @Test func `while another thread has the node, calls are suspended, and end at their deadline or when cancelled`()
    async throws
  {
    let node = try runningNode(Node.Configuration())
    defer { node.stop() }
    let (taken, release) = (AsyncStream<Void>.makeStream(), EndSignal())
    Thread.detachNewThread {
      try? node.standalone().write { _ in
        taken.continuation.finish()
        release.wait()
      }
    }
    for await _ in taken.stream {}
    // Enough to occupy every thread of the pool.
    let count = 2 * ProcessInfo.processInfo.activeProcessorCount
    let patient = node.keyspace.with(timeLimit: .seconds(600))
    let calls: [@Sendable () async throws -> Void] = [
      { try await patient.transaction { _ = try $0.increment("n") } }, { try await patient.increment("n") },
      { try await patient.update(Key<Int>("n")) { $0 = ($0 ?? 0) + 1 } }, { _ = try await patient.exists("n") },
      { try await node.keyspace.with(consistency: .local).read { _ in } },
    ]
    let tasks = calls.flatMap { call in (0..<count).map { _ in Task { try await call() } } }
    let cancelled = calls.map { call in Task { try await call() } }
    #expect(
      await failure { try await node.keyspace.with(timeLimit: .milliseconds(50)).increment("n") }.hasPrefix(
        "unavailable"))
    for task in cancelled {
      task.cancel()
      await #expect(throws: CancellationError.self) { try await task.value }
    }
    release.set()
    for task in tasks { try await task.value }
    #expect(try node.standalone().get("n") == 3 * count)
  }

  @Test func `a worker empties the queue that has filled the memory, and synchronous calls can delete`() async throws {
    let node = try runningNode(Node.Configuration(text: "maxmemory 4mb"))
    defer { node.stop() }
    for key in ["a", "b"] { try node.standalone().set(key, 1) }
    let letters = Services(node.keyspace).jobs(Letter.self)
    // A larger job would be undone when it crosses the limit, and leave room for small writes.
    let letter = Letter(text: String(repeating: "x", count: 50_000))
    #expect(await failure { while true { try await letters.enqueue(letter) } }.contains("OOM"))
    #expect(try node.standalone().delete("a") && node.standalone().write { $0.delete("b") })
    #expect(await failure { try node.standalone().write { try $0.set("c", 1) } }.contains("OOM"))
    let worker = Task { try await letters.worker { _, _ in }.run() }
    while try await letters.counts() != JobCounts() { await Task.yield() }
    worker.cancel()
    _ = await worker.result
  }

  @Test func `a slow update by query is logged with the caller's place`() async throws {
    var configuration = Node.Configuration()
    configuration.longestClosure = .zero
    let log = LogLines()
    let node = try runningNode(configuration, log: log)
    defer { node.stop() }
    try await node.keyspace.records(Tally.self).where(.all).update { $0.count += 1 }
    #expect(log.containing("CommitCommandTests.swift").count == 1)
  }
}
