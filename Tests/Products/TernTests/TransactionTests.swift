import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

@Suite struct TransactionTests {
  struct Refusal: Error, Equatable {}

  @Test func `a closure that throws changes nothing`() throws {
    let folder = TemporaryFolder()
    let node = try started(.init(port: 0, directory: folder.path, persistence: .appendOnly(.everySecond)))
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("balance:a", 100)
    try data.rpush("list", elements: ["x", "y"])
    let client = try TestClient(port: try #require(node.port))
    let offset = try client.command("INFO", "replication").text.map(replicationOffset)
    #expect(throws: Refusal()) {
      try data.write { db in
        try db.increment("balance:a", by: -500)
        try db.rpush("list", elements: ["z"])
        try db.zadd("scores", score: 1, member: "m")
        try db.flushdb()
        try db.set("new", "1")
        if try db.get("balance:a", as: Int.self) == nil { throw Refusal() }
      }
    }
    #expect(try data.get("balance:a", as: Int.self) == 100)
    #expect(try data.lrange("list", start: 0, stop: -1) == ["x", "y"])
    #expect(try data.count == 2)
    #expect(try client.command("INFO", "replication").text.map(replicationOffset) == offset)
    try data.write { db in
      try db.increment("balance:a", by: -50)
      try db.increment("balance:b", by: 50)
    }
    #expect(try client.command("MGET", "balance:a", "balance:b").elements?.map(\.text) == ["50", "50"])
  }

  @Test(arguments: [1, 2000]) func `short changes are undone, also more than the journal holds`(count: Int) throws {
    let node: Node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("text", "old", expiresIn: .seconds(1000))
    try data.rpush("list", elements: ["x"])
    #expect(throws: Refusal()) {
      try data.write { db in
        db.persist("text")
        _ = try db.popFirst("list", as: String.self)
        for i in 0..<count { try db.hset("hash:\(i)", field: "f", value: "v") }
        try db.append("text", "er")
        throw Refusal()
      }
    }
    #expect(try data.get("text", as: String.self) == "old" && data.lifetime(of: "text") != .unlimited)
    #expect(try data.lrange("list", start: 0, stop: -1) == ["x"] && data.count == 2)
  }

  @Test func `bytes that a closure reads in place survive its write to their key`() throws {
    let node: Node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("k", "old")
    let seen: [UInt8]? = try data.write { db in
      try db.withBytes(at: "k") { bytes in
        try? db.set("k", "new")
        return Array(bytes)
      }
    }
    #expect(try seen == Array("old".utf8) && data.get("k", as: String.self) == "new")
  }

  private func replicationOffset(_ info: String) -> String? {
    info.split(separator: "\r\n").first { $0.hasPrefix("master_repl_offset") }.map(String.init)
  }

  @Test func `calling the node inside of its closure is an error, and the node lives on`() throws {
    let node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    try db.read { _ in
      #expect(code { _ = try db.get("a", as: String.self) } == .reentrant)
      #expect(code { try db.set("a", "b") } == .reentrant)
      #expect(code { try db.write { _ in } } == .reentrant)
      #expect(code { _ = try db.strlen("a") } == .reentrant)
    }
    try db.set("a", "b")
    #expect(try db.get("a") == "b")
  }

  @Test func `calls on a stopped node throw an error`() async throws {
    let node = try Node()
    #expect(code { try node.standalone().set("a", "b") } == .notRunning)
    #expect(await code { _ = try await node.keyspace.with(timeLimit: .milliseconds(20)).snapshot() } == .notRunning)
    try node.start()
    try node.standalone().set("a", "b")
    node.stop()
    #expect(code { _ = try node.standalone().get("a", as: String.self) } == .notRunning)
    #expect(code { try node.standalone().read { _ in } } == .notRunning)
    #expect(code { _ = try node.standalone().strlen("a") } == .notRunning)
  }

  @Test func `an optimistic transaction restarts when a watched key has changed`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("n", 1)
    var attempts = 0
    let result = try await node.keyspace.optimistic(watching: ["n"]) { snapshot in
      attempts += 1
      let seen = try snapshot.get("n", as: Int.self) ?? 0
      if attempts < 3 { try data.increment("n") }
      await Task.yield()
      return seen * 10
    } write: { db, plan in
      try db.set("n", plan)
      return plan
    }
    #expect(result == 30 && attempts == 3)
    #expect(try data.get("n") == 30)
    await #expect {
      try await node.keyspace.optimistic(watching: ["n"], attempts: 2) { _ in
        try data.increment("n")
      } write: { _, _ in
      }
    } throws: {
      ($0 as? TernError)?.code == .conflict
    }
    await #expect(throws: Refusal()) {
      try await node.keyspace.optimistic(watching: ["n"]) { _ in
        0
      } write: { db, _ in
        try db.set("n", "gone")
        throw Refusal()
      }
    }
    #expect(try data.get("n") == 32)
  }

  @Test func `threads that transfer money never lose any, whether they throw or not`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    for account in 0..<8 { try data.set("account:\(account)", 1000) }
    await withTaskGroup(of: Void.self) { group in
      for worker in 0..<4 {
        group.addTask {
          var random = SplitMix64(seed: UInt64(worker) &* 0x9e37_79b9_7f4a_7c15)
          for _ in 0..<500 {
            let (from, to) = (Int.random(in: 0..<8, using: &random), Int.random(in: 0..<8, using: &random))
            let amount = Int.random(in: 1...900, using: &random)
            try? data.write { db in
              try db.increment("account:\(to)", by: amount)
              if try db.increment("account:\(from)", by: -amount) < 0 { throw Refusal() }
            }
          }
        }
        group.addTask {
          for _ in 0..<50 {
            let total = try? data.read { db in
              var total = 0
              for account in 0..<8 { total += try db.get("account:\(account)", as: Int.self) ?? 0 }
              return total
            }
            #expect(total == 8000)
          }
        }
      }
    }
    let total = try (0..<8).reduce(0) { try $0 + (data.get("account:\($1)", as: Int.self) ?? 0) }
    #expect(total == 8000)
  }

  @Test func `a closure stays on its database when it swaps it with another`() throws {
    try withStandalone { data in
      try data.set("a", "first")
      try data.write { db in
        _ = try db.command("SWAPDB", "0", "1")
        try db.set("b", db.exists("a") ? "first" : "second")
      }
      #expect(try data.get("b", as: String.self) == "second")
      #expect(try data.read(database: 1) { $0.exists("a") && !$0.exists("b") })
    }
  }
}
