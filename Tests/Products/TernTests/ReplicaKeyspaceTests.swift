import Tern
import TernEngine
import TestSupport
import Testing
import VirtualClock

/// The keyspace of a plain replica, which forwards to its primary, beside that of the primary.
@Suite struct ReplicaKeyspaceTests {
  private let clock: VirtualClock = VirtualClock()
  private static let text = "repl-diskless-sync-delay 0"

  /// A primary and a replica that is up to date.
  private func withPair(_ body: (_ primary: Node, _ replica: Node) async throws -> Void) async throws {
    let primary = try clock.startNode(.init(port: 0, password: "secret", text: Self.text))
    defer { primary.stop() }
    try primary.standalone().set("before", 1)
    let port = try #require(primary.port)
    let replica = try clock.startNode(
      .init(port: 0, replicaOf: .init(host: "127.0.0.1", port: port), password: "secret"))
    defer { replica.stop() }
    try await clock.wait(for: "the full sync") { try replica.localData.exists("before") }
    try await body(primary, replica)
  }

  private func client(_ node: Node) throws -> TestClient {
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("AUTH", "secret").text == "OK")
    return client
  }

  @Test func `a follower's commands run on the leader, and come back with its answers and errors`() async throws {
    try await withPair { primary, replica in
      #expect(try await replica.keyspace.incr("visits") == 1)
      #expect(try await replica.keyspace.increment("visits", by: 4) == 5)
      #expect(try primary.standalone().get("visits") == 5)
      try await replica.keyspace.set("name", "Ada", expiresIn: .seconds(100))
      #expect(try await replica.keyspace.get("name", as: String.self) == "Ada")
      #expect(try await replica.keyspace.ttl("name") > 90)
      #expect(try await replica.keyspace.hset("h", field: "a", value: 1))
      #expect(try await replica.keyspace.hget("h", field: "a", as: Int.self) == 1)
      #expect(try await replica.keyspace.hgetall("h") == ["a": "1"])
      #expect(try await replica.keyspace.zadd("z", score: 2.5, member: "m"))
      #expect(try await replica.keyspace.zscore("z", member: "m") == 2.5)
      let key: Key<[Int]> = "list"
      try await replica.keyspace.set(key, [1, 2])
      #expect(try await replica.keyspace.get(key) == [1, 2] && primary.standalone().get(key) == [1, 2])
      #expect(try await replica.keyspace.run(.command("STRLEN", "name")).integer == 3)
      #expect(await code { try await replica.keyspace.incr("name") } == .notAnInteger)
      #expect(await code { _ = try await replica.keyspace.llen("name") } == .wrongType)
      #expect(await code { _ = try await replica.keyspace.get("name", as: Int.self) } == .notConvertible)
      for words in [["SELECT", "1"], ["SUBSCRIBE", "c"], ["MULTI", ""], ["NOSUCH", ""], ["GET", "a b"]] {
        let expected: TernError.Code? = words[0] == "GET" ? nil : .other
        #expect(await code { _ = try await replica.keyspace.run(.command(words[0], words[1])) } == expected, "\(words)")
      }
      // A blocking command would block all callers of this connection, so it runs within EXEC, where it does not block.
      #expect(try await replica.keyspace.run(.command("BLPOP", "nothing", "0")).isNull)
      // The same on the leader itself, without a connection.
      #expect(try await primary.keyspace.incr("visits") == 6)
      #expect(await code { try await primary.keyspace.incr("name") } == .notAnInteger)
      #expect(try await primary.keyspace.run(.command("BLPOP", "nothing", "0")).isNull)
    }
  }

  @Test func `a pipeline is one transaction on the leader, with a result for each command`() async throws {
    try await withPair { primary, replica in
      for node in [replica, primary] {
        let (left, name, none, wrong) = try await node.keyspace.pipelineResults(
          .incrby("ada", increment: 5), .get("name"), .set("x", "y"), .llen("x"))
        #expect(try left.get() == (node === replica ? 5 : 10))
        #expect(try name.get() == nil)
        #expect(throws: Never.self) { try none.get() }
        #expect(throws: TernError.self) { try wrong.get() }
        let all = try await node.keyspace.pipelineResults((0..<100).map { .incrby("n\($0)", increment: $0) })
        #expect(all.count == 100 && (try? all[7].get()) == (node === replica ? 7 : 14))
      }
      #expect(await code { _ = try await replica.keyspace.pipelineResults(.incr("ada"), .command("NOSUCH")) } == .other)
      #expect(try primary.standalone().get("ada") == 10)
    }
  }

  @Test func `commands for another database change that one, from everywhere`() async throws {
    try await withPair { primary, replica in
      for (i, node) in [replica, primary].enumerated() {
        let third = node.keyspace.with(database: 3)
        #expect(third.database == 3 && node.keyspace.database == 0)
        #expect(try await third.incr("n") == i + 1)
        #expect(try await third.get("n", as: Int.self) == i + 1)
        let (left, right) = try await third.pipelineResults(.incr("n"), .incrby("m", increment: 7))
        #expect(try left.get() == i + 2 && right.get() == 7 * (i + 1))
        try await third.delete("n")
        try await third.set("n", i + 1)
        #expect(try await node.keyspace.with(database: 3).with(durability: .async).incr("a") == i + 1)
        let (count, token) = try await withToken { try await third.incr("tokens") }
        let seen = try await replica.keyspace.with(consistency: .after(token)).with(database: 3).read {
          try $0.get("tokens", as: Int.self)
        }
        #expect(count == i + 1 && seen == count)
        // A connection that another database has used is not one's own.
        #expect(try await node.keyspace.incr("zero") == i + 1)
        #expect(try await node.keyspace.with(database: 4).run(.command("DBSIZE")).integer == 0)
      }
      let keys = try primary.standalone().read(database: 3) { try $0.keys(pattern: "[a-z]*") }.map { String($0) }
      #expect(keys.sorted() == ["a", "m", "n", "tokens"])
      let others = try primary.standalone().read { [$0.exists("n"), $0.exists("tokens"), $0.exists("zero")] }
      #expect(others == [false, false, true])
    }
  }

  @Test func `a database that the leader has not is an error, and nothing is applied to another`() async throws {
    try await withPair { primary, replica in
      for node in [replica, primary] {
        for number in [16, -1, .max] {
          #expect(
            await code { try await node.keyspace.with(database: number).incr("n") } == .noSuchDatabase, "\(number)")
          #expect(
            await code {
              _ = try await node.keyspace.with(database: number).with(durability: .async).get("n", as: Int.self)
            }
              == .noSuchDatabase)
          #expect(
            await code { _ = try await node.keyspace.with(database: number).pipelineResults(.incr("n"), .incr("m")) }
              == .noSuchDatabase)
        }
        let last = try await node.keyspace.with(database: 15).incr("last")
        #expect(last > 0)
      }
      let kept = try [primary.standalone().exists("n"), primary.standalone().exists("m")]
      #expect(kept == [false, false])
    }
  }

  @Test func `tasks of several databases at once get each its own`() async throws {
    try await withPair { primary, replica in
      try await withThrowingTaskGroup(of: Void.self) { group in
        for task in 0..<8 {
          group.addTask {
            let store = replica.keyspace.with(database: task % 4)
            for i in 0..<50 {
              try await store.set("k\(task)", task * 1000 + i)
              #expect(try await store.get("k\(task)") == task * 1000 + i)
            }
          }
        }
        try await group.waitForAll()
      }
      for database in 0..<4 {
        for task in 0..<8 {
          let found = try primary.standalone().read(database: database) { db in try db.get("k\(task)", as: Int.self) }
          #expect(found == (task % 4 == database ? task * 1000 + 49 : nil))
        }
      }
    }
  }

  @Test func `many tasks share the connection, and each gets its own answer`() async throws {
    try await withPair { primary, replica in
      let sums = try await withThrowingTaskGroup(of: [Int].self) { group in
        for task in 0..<8 {
          group.addTask {
            var own: [Int] = []
            for i in 0..<100 {
              try await replica.keyspace.set("k\(task)-\(i)", i)
              #expect(try await replica.keyspace.get("k\(task)-\(i)") == i)
              own.append(try await replica.keyspace.incr("sum"))
            }
            return own
          }
        }
        return try await group.reduce(into: []) { $0 += $1 }
      }
      #expect(Set(sums) == Set(1...800) && sums.count == 800)
      #expect(try primary.figures["tern.clients.received"] ?? 100 < 10)
    }
  }

  @Test func `a synchronous write is not sent, and says who leads`() async throws {
    try await withPair { primary, replica in
      let port = try #require(primary.port)
      let attempts: [() throws -> Void] = [
        { try replica.localData.write { try $0.set("a", 1) } }, { try replica.localData.set("a", 1) },
        { _ = try replica.localData.incr("a") },
      ]
      for attempt in attempts {
        #expect {
          try attempt()
        } throws: { error in
          let error = error as? TernError
          return error?.code == .readOnly && error?.message.contains("127.0.0.1:\(port)") == true
        }
      }
    }
  }

  @Test func `a token brings one's own writes to every node`() async throws {
    try await withPair { primary, replica in
      for i in 1...50 {
        let (sum, token) = try await withToken { try await replica.keyspace.incr("n") }
        #expect(sum == i)
        #expect(try await replica.keyspace.with(consistency: .after(token)).read { try $0.get("n") ?? 0 } >= i)
        #expect(try await primary.keyspace.with(consistency: .after(token)).read { try $0.get("n") } == i)
        #expect(ConsistencyToken(token.description) == token)
      }
      let (_, token) = try await withToken {
        try await primary.keyspace.with(durability: .async).transaction { try $0.set("n", 99) }
      }
      #expect(try await replica.keyspace.with(consistency: .after(token)).read { try $0.get("n") } == 99)
      #expect(ConsistencyToken("x:1") == nil && ConsistencyToken("") == nil)
      // A position that the data has not reached, and one of an unknown history.
      let far = try #require(ConsistencyToken("\(token.description.prefix(41))99999999999"))
      #expect(
        await code {
          try await replica.keyspace.with(consistency: .after(far)).with(timeLimit: .milliseconds(200)).read { _ in }
        } == .stale)
      let foreign = try #require(ConsistencyToken("\(String(repeating: "f", count: 40)):1"))
      #expect(
        await code {
          try await replica.keyspace.with(consistency: .after(foreign)).with(timeLimit: .milliseconds(200)).read { _ in
          }
        } == .stale)
      #expect(
        await code {
          try await primary.keyspace.with(consistency: .after(foreign)).with(timeLimit: .milliseconds(200)).read { _ in
          }
        } == .stale)
    }
  }

  @Test func `a read on a follower is as fresh as it is asked to be`() async throws {
    try await withPair { primary, replica in
      for i in 1...50 {
        try primary.standalone().set("n", i)
        #expect(try await replica.keyspace.read { try $0.get("n") } == i)
      }
      try primary.standalone().set("n", 51)
      #expect(try await replica.keyspace.with(consistency: .atMost(behind: .zero)).read { try $0.get("n") } == 51)
      // After one request, the answer is valid for that time.
      let before = try primary.figures["tern.commands.processed"] ?? 0
      for _ in 0..<100 {
        _ = try await replica.keyspace.with(consistency: .atMost(behind: .seconds(60))).read {
          try $0.get("n", as: Int.self)
        }
      }
      #expect(try (primary.figures["tern.commands.processed"] ?? 0) - before < 50)
      #expect(try await primary.keyspace.read { try $0.get("n") } == 51)
      #expect(try await primary.keyspace.with(consistency: .atMost(behind: .zero)).read { try $0.get("n") } == 51)
      #expect(try await replica.keyspace.with(consistency: .local).read { try $0.get("n") } == 51)
      primary.stop()
      #expect(await code { try await replica.keyspace.with(timeLimit: .milliseconds(300)).read { _ in } } == .stale)
      #expect(try await replica.keyspace.with(consistency: .local).read { try $0.get("n") } == 51)
    }
  }

  @Test func `outdated information about a former leader delays no read`() async throws {
    try await withPair { primary, replica in
      let recent = ReadConsistency.atMost(behind: .seconds(600))
      #expect(try await replica.keyspace.with(consistency: recent).read { $0.exists("before") })
      // It is new, and would replace data that is not.
      let other = try clock.startNode(.init(port: 0, password: "secret", text: Self.text + "\ntern-safe-start no"))
      defer { other.stop() }
      try other.standalone().set("other", 1)
      let port = try #require(other.port)
      #expect(try client(replica).command("REPLICAOF", "127.0.0.1", "\(port)").text == "OK")
      try await clock.wait(for: "the full sync") { try replica.localData.exists("other") }
      #expect(
        try await replica.keyspace.with(consistency: recent).with(timeLimit: .seconds(30)).read { $0.exists("other") })
    }
  }

  @Test func `a time limit may be as long as it takes`() async throws {
    try await withPair { primary, replica in
      let ever = Duration.seconds(Int64.max)
      for (i, node) in [primary, replica].enumerated() {
        let sum = try await node.keyspace.with(timeLimit: ever).incr("n")
        #expect(sum == i + 1)
        #expect(try await node.keyspace.with(timeLimit: ever).read { try $0.get("n") } == i + 1)
        #expect(
          try await node.keyspace.with(consistency: .atMost(behind: ever)).with(timeLimit: ever).read { $0.exists("n") }
        )
      }
    }
  }

  @Test func `without a leader a command waits, and runs on the next one`() async throws {
    try await withPair { primary, replica in
      primary.stop()
      #expect(await code { try await replica.keyspace.with(timeLimit: .milliseconds(300)).incr("n") } == .unavailable)
      async let sum = replica.keyspace.incr("n")
      try await clock.sleep(for: .milliseconds(200))
      #expect(try client(replica).command("REPLICAOF", "NO", "ONE").text == "OK")
      #expect(try await sum == 1)
      #expect(try replica.localData.get("n") == 1)
    }
  }

  @Test func `a request without a reply has an unknown outcome, and is not repeated`() async throws {
    try await withPair { primary, replica in
      #expect(try await replica.keyspace.incr("n") == 1)
      let client = try client(primary)
      #expect(try client.command("CLIENT", "PAUSE", "2000", "ALL").text == "OK")
      #expect(
        await code { try await replica.keyspace.with(timeLimit: .milliseconds(200)).incr("n") } == .outcomeUnknown)
      let task = Task { try await replica.keyspace.incr("n") }
      try await clock.sleep(for: .milliseconds(100))
      task.cancel()
      #expect(await code { _ = try await task.value } == .outcomeUnknown)
      // A cancelled read never has an unknown outcome.
      #expect(
        await code { _ = try await replica.keyspace.with(timeLimit: .milliseconds(200)).get("n", as: Int.self) }
          == .unavailable)
      #expect(try client.command("CLIENT", "UNPAUSE").text == "OK")
      try await clock.wait(for: "the paused commands") { try primary.standalone().get("n") == 3 }
      #expect(try await replica.keyspace.incr("n") == 4)
    }
  }

  @Test func `a write with an unknown outcome is not applied after a later one on another connection`() async throws {
    try await withPair { primary, replica in
      let client = try client(primary)
      #expect(try await replica.keyspace.incr("n") == 1)
      #expect(try client.command("CLIENT", "PAUSE", "60000", "WRITE").text == "OK")
      #expect(
        await code { try await replica.keyspace.with(timeLimit: .milliseconds(200)).incr("n") } == .outcomeUnknown)
      // Each database has its own connection, and only the leader answers a scan.
      #expect(try await replica.keyspace.with(database: 1).scan(cursor: 0).items.isEmpty)
      #expect(try primary.standalone().get("n", as: Int.self) == 1)
      #expect(try client.command("CLIENT", "UNPAUSE").text == "OK")
      #expect(try await replica.keyspace.incr("n") == 2)
    }
  }

  @Test func `a connection from before the leader's last change of role is replaced`() async throws {
    try await withPair { primary, replica in
      let client = try client(primary)
      #expect(try await replica.keyspace.incr("n") == 1)
      #expect(try client.command("REPLICAOF", "127.0.0.1", "\(try #require(replica.port))").text == "OK")
      #expect(try client.command("REPLICAOF", "NO", "ONE").text == "OK")
      #expect(try await replica.keyspace.incr("n") == 2)
    }
  }

  @Test func `durabilities that the leader cannot promise are refused, and nothing is applied`() async throws {
    try await withPair { primary, replica in
      for node in [primary, replica] {
        for durability in [Node.Durability.quorum, .disk] {
          #expect(await code { try await node.keyspace.with(durability: durability).incr("n") } == .refused)
        }
        #expect(try await node.keyspace.with(durability: .async).incr("m") > 0)
      }
      #expect(
        await code { try await primary.keyspace.with(durability: .disk).transaction { try $0.set("n", 1) } } == .refused
      )
      let written = try primary.standalone().get("n", as: Int.self)
      #expect(written == nil)
    }
  }

  @Test func `a node alone writes as durably as it is configured, and says what to ask for instead of a quorum`()
    async throws
  {
    let node = try clock.startNode()
    defer { node.stop() }
    let sum = try await node.keyspace.with(durability: .configured).transaction { db in try db.increment("n") }
    let seen = try await node.keyspace.with(durability: .configured).read { db in try db.get("n", as: Int.self) }
    let next = try await node.keyspace.with(durability: .configured).incr("n")
    #expect(sum == 1 && seen == 1 && next == 2)
    do {
      try await node.keyspace.with(durability: .quorum).transaction { db in try db.set("n", 5) }
      Issue.record("there is no quorum")
    } catch let error as TernError {
      #expect(error.code == .refused && error.message.contains(".configured"), "\(error)")
    }
    let kept = try node.standalone().get("n", as: Int.self)
    #expect(kept == 2)
  }

  @Test func `a value of one's own type is part of a pipeline`() async throws {
    try await withPair { primary, replica in
      let key: Key<[Int]> = "list"
      for (i, node) in [replica, primary].enumerated() {
        let store = node.keyspace
        let (stored, count) = try await store.pipelineResults(
          .set(key, [i, 7], expiresIn: .seconds(100)), .incr("lists"))
        #expect(throws: Never.self) { try stored.get() }
        #expect(try count.get() == i + 1)
        let value: [Int]? = try await store.get(key)
        let left = try await store.ttl(key)
        #expect(value == [i, 7] && left > 90)
      }
    }
  }

  @Test func `a write can wait for the disk, here and from a follower`() async throws {
    let folder = TemporaryFolder()
    let primary = try clock.startNode(
      .init(port: 0, directory: folder.path, persistence: .appendOnly(.everySecond), text: Self.text))
    defer { primary.stop() }
    let port = try #require(primary.port)
    let replica = try clock.startNode(.init(replicaOf: .init(host: "127.0.0.1", port: port)))
    defer { replica.stop() }
    try await clock.wait(for: "the file") { try primary.figures["tern.persistence.log.bytes"] != nil }
    #expect(try await primary.keyspace.with(durability: .disk).transaction { try $0.increment("n") } == 1)
    #expect(try await primary.keyspace.with(durability: .disk).incr("n") == 2)
    #expect(try await replica.keyspace.with(durability: .disk).incr("n") == 3)
    #expect(try await replica.keyspace.with(durability: .disk).get("n", as: Int.self) == 3)
    let (sum, token) = try await withToken { try await replica.keyspace.with(durability: .disk).incr("n") }
    #expect(sum == 4)
    #expect(try await replica.keyspace.with(consistency: .after(token)).read { try $0.get("n") } == 4)
    for (i, node) in [primary, replica].enumerated() {
      #expect(try await node.keyspace.with(timeLimit: .seconds(Int64.max)).with(durability: .disk).incr("n") == 5 + i)
    }
  }

  @Test func `waiting for the disk with appendfsync no is refused, and nothing is applied`() async throws {
    let folder = TemporaryFolder()
    let primary = try clock.startNode(
      .init(port: 0, directory: folder.path, persistence: .appendOnly(.never), text: Self.text))
    defer { primary.stop() }
    let port = try #require(primary.port)
    let replica = try clock.startNode(.init(replicaOf: .init(host: "127.0.0.1", port: port)))
    defer { replica.stop() }
    try await clock.wait(for: "the file") { try primary.figures["tern.persistence.log.bytes"] != nil }
    for node in [primary, replica] {
      #expect(await code { try await node.keyspace.with(durability: .disk).incr("n") } == .refused)
      #expect(try await node.keyspace.with(durability: .disk).get("n", as: Int.self) == nil)
    }
    #expect(
      await code { try await primary.keyspace.with(durability: .disk).transaction { try $0.set("n", 1) } } == .refused)
    let isThere = try primary.standalone().exists("n")
    #expect(!isThere)
  }

  @Test func `a node that does not run takes nothing`() async throws {
    let node = try Node()
    #expect(await code { try await node.keyspace.with(timeLimit: .milliseconds(20)).incr("n") } == .notRunning)
    try node.start()
    #expect(try await node.keyspace.incr("n") == 1)
    node.stop()
    #expect(await code { try await node.keyspace.incr("n") } == .notRunning)
    #expect(await code { try await node.keyspace.read { _ in } } == .notRunning)
  }
}
