import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// A primary that restarts without some or all of its data while a replica still has them.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct SafeStartTests {
  struct Case: Sendable, CustomTestStringConvertible {
    var replica: ServerProgram
    /// Whether the data exists before the replica connects, so that only the snapshot contains it.
    var isEarly: Bool
    var testDescription: String { "\(replica.rawValue) replica, data written \(isEarly ? "before" : "after") it came" }
  }

  private func write(_ primary: ServerProcess, _ range: ClosedRange<Int>) async throws {
    let words = range.flatMap { ["key:\($0)", "\($0)"] }
    let reply = try await primary.ask(["MSET"] + words)
    #expect(reply.text == "OK", "\(reply)")
  }

  /// Persistence is enabled, but nothing has been saved when the primary is killed.
  private static let unsaved = ["save 3600 1000000"]

  @Test func `it takes the data back from the Tern replica that has the most, and answers LOADING meanwhile`()
    async throws
  {
    let first: ServerProcess = try await ServerProcess.start(.tern, configuration: Self.unsaved)
    var replicas: [ServerProcess] = []
    for count in [3, 5] {
      let replica: ServerProcess = try await ServerProcess.start(
        .tern, configuration: ["replicaof 127.0.0.1 \(first.port)"])
      try await replica.waitForLink(within: .seconds(60))
      try await write(first, 1...count)
      try await replica.wait("the data", within: .seconds(60)) {
        try await replica.ask("DBSIZE") == .integer(Int64(count)) ? nil : ""
      }
      // It cannot log in for now, and falls behind.
      #expect(try await replica.ask("CONFIG", "SET", "masterauth", "wrong").text == "OK")
      #expect(try await replica.ask("CLIENT", "KILL", "TYPE", "master") == .integer(1))
      replicas.append(replica)
    }
    try await first.kill()
    for replica in replicas { #expect(try await replica.ask("CONFIG", "SET", "masterauth", "").text == "OK") }
    let primary: ServerProcess = try await first.restarted()
    var refusals: Set<Substring> = []
    try await primary.wait("its data", within: .seconds(60)) {
      let reply: RESPValue = try await primary.ask("DBSIZE")
      if reply.isError { refusals.insert((reply.text ?? "").prefix(7)) }
      return reply == .integer(5) ? nil : "\(reply)"
    }
    #expect(refusals.isSubset(of: ["LOADING"]) && primary.log.contains("Clients are not served"))
    try await write(primary, 6...6)
    for replica in replicas {
      try await replica.wait("all data", within: .seconds(60)) {
        try await replica.ask("DBSIZE") == .integer(6) ? nil : replica.log
      }
    }
    try await ServerProcess.kill(replicas + [primary])
  }

  @Test func `after a restore from its own backup, it takes later writes back from a replica`() async throws {
    let volume = try TemporaryDirectory()
    let (backup, unmounted) = (volume.path + "/backup", volume.path + "/unmounted")
    let first = try await ServerProcess.start(.tern, configuration: Self.unsaved + ["tern-backup-dir \(backup)"])
    let replica = try await ServerProcess.start(.tern, configuration: ["replicaof 127.0.0.1 \(first.port)"])
    try await replica.waitForLink(within: .seconds(60))
    try await first.wait("its backup", within: .seconds(60)) {
      try await first.ask("INFO").text?.contains("tern_backup_status:ok") == true ? nil : first.log
    }
    // So the backup misses the following writes.
    try FileManager.default.moveItem(atPath: backup, toPath: unmounted)
    try await write(first, 1...5)
    try await replica.wait("the data", within: .seconds(60)) {
      try await replica.ask("DBSIZE") == .integer(5) ? nil : ""
    }
    try await first.kill()
    try? FileManager.default.removeItem(atPath: backup)
    try FileManager.default.moveItem(atPath: unmounted, toPath: backup)
    let primary = try await first.restarted()
    try await primary.wait("the later writes", within: .seconds(60)) {
      try await primary.ask("DBSIZE") == .integer(5) ? nil : primary.log
    }
    #expect(primary.log.contains("Restored the backup") && primary.log.contains("The data are back"), "\(primary.log)")
    try await ServerProcess.kill([replica, primary])
  }

  @Test(arguments: [Case(replica: .redis, isEarly: true), Case(replica: .redis, isEarly: false)])
  func `it serves no clients and empties no replica until the empty data are confirmed`(shape: Case) async throws {
    let first = try await ServerProcess.start(.tern, configuration: Self.unsaved)
    if shape.isEarly { try await write(first, 1...5) }
    let replica = try await ServerProcess.start(
      shape.replica, configuration: ["save ''", "replicaof 127.0.0.1 \(first.port)"])
    try await replica.waitForLink(within: .seconds(60))
    if !shape.isEarly { try await write(first, 1...5) }
    try await replica.wait("the data", within: .seconds(60)) {
      let size = try await replica.ask("DBSIZE")
      return size == .integer(5) ? nil : "\(size)"
    }
    try await first.kill()

    let primary = try await first.restarted()
    try await primary.wait("a replica that is refused", within: .seconds(60)) {
      let info = try await primary.info()
      return info["tern_refusal"].hasPrefix("this primary started empty, and the replica at 127.0.0.1 has data")
        ? nil : info.text
    }
    for words in [["PING"], ["GET", "key:1"], ["SET", "key:6", "6"]] {
      let reply = try await primary.ask(words)
      #expect(
        reply.isError && reply.text?.hasPrefix("EMPTYSTART this primary started empty") == true, "\(words): \(reply)")
    }
    #expect(primary.log.contains("Clients are not served: this primary started empty"))
    #expect(try await primary.info()["connected_slaves"] == "0")
    #expect(try await replica.ask("DBSIZE") == .integer(5))
    #expect(try await replica.ask("GET", "key:5").text == "5")

    #expect(try await primary.ask("CONFIG", "SET", "tern-safe-start", "no").text == "OK")
    #expect(try await primary.ask("PING").text == "PONG")
    #expect(try await primary.info()["tern_refusal"].isEmpty)
    try await replica.waitForLink(within: .seconds(60))
    #expect(try await replica.ask("DBSIZE") == .integer(0))
    try await ServerProcess.kill([replica, primary])
  }

  @Test
  func `a cache that keeps no files serves again at once, and its redis replica follows when an operator says so`()
    async throws
  {
    let first = try await ServerProcess.start(.tern, configuration: ["save ''"])
    let replica = try await ServerProcess.start(
      .redis, configuration: ["save ''", "replicaof 127.0.0.1 \(first.port)"])
    try await replica.waitForLink(within: .seconds(60))
    try await write(first, 1...5)
    try await replica.wait("the data", within: .seconds(60)) {
      let size = try await replica.ask("DBSIZE")
      return size == .integer(5) ? nil : "\(size)"
    }
    try await first.kill()
    let primary = try await first.restarted()
    try await write(primary, 7...7)
    try await primary.wait("a replica that is refused", within: .seconds(60)) {
      primary.log.contains("is kept waiting") ? nil : primary.log
    }
    #expect(try await replica.ask("DBSIZE") == .integer(5))
    #expect(try await primary.ask("CONFIG", "SET", "tern-safe-start", "no").text == "OK")
    var answers: Set<String> = []
    try await replica.wait("the new data", within: .seconds(60)) {
      answers.insert(try await primary.ask("GET", "key:7").text ?? "")
      let size = try await replica.ask("DBSIZE")
      return size == .integer(1) ? nil : "\(size)"
    }
    #expect(answers == ["7"])
    try await ServerProcess.kill([replica, primary])
  }

  @Test
  func
    `a redis replica that is sent to another primary by hand is synced at once, and costs that one's clients nothing`()
    async throws
  {
    let old = try await ServerProcess.start(.tern)
    let replica = try await ServerProcess.start(.redis, configuration: ["replicaof 127.0.0.1 \(old.port)"])
    try await replica.waitForLink(within: .seconds(60))
    try await write(old, 1...5)
    let new = try await ServerProcess.start(.tern)
    try await write(new, 6...6)
    try await replica.follow(new.port)
    #expect(!new.log.contains("is kept waiting"))
    #expect(try await replica.ask("DBSIZE") == .integer(1))
    #expect(try await new.ask("GET", "key:6").text == "6")
    try await ServerProcess.kill([replica, old, new])
  }

  @Test func `sentinels of both kinds promote the redis replica that kept the data, and it gives them back`()
    async throws
  {
    let first = try await ServerProcess.start(.tern, configuration: ["save ''"])
    let replica = try await ServerProcess.start(
      .redis, configuration: ["save ''", "replicaof 127.0.0.1 \(first.port)"])
    try await replica.waitForLink(within: .seconds(60))
    var sentinels: [ServerProcess] = []
    for program in [ServerProgram.redis, .tern, .redis] {
      let lines = [
        "sentinel monitor mymaster 127.0.0.1 \(first.port) 2", "sentinel down-after-milliseconds mymaster 2500",
        "sentinel failover-timeout mymaster 10000",
      ]
      sentinels.append(try await ServerProcess.start(program, as: .sentinel, configuration: lines))
    }
    for sentinel in sentinels {
      try await sentinel.wait("a replica and two others", within: .seconds(60)) {
        let counts = [
          try await sentinel.ask("SENTINEL", "REPLICAS", "mymaster").elements?.count,
          try await sentinel.ask("SENTINEL", "SENTINELS", "mymaster").elements?.count,
        ]
        return counts == [1, 2] ? nil : "\(counts)"
      }
    }
    try await write(first, 1...20)
    #expect(try await first.ask("SET", "last", "1").text == "OK")
    try await replica.wait("the data", within: .seconds(60)) {
      let reply = try await replica.ask("GET", "last")
      return reply.text == "1" ? nil : "\(reply)"
    }
    try await first.kill()
    // At once, as a supervisor does: the sentinels have missed nothing yet.
    let primary = try await first.restarted()

    try await sentinels[0].wait("the replica's promotion", within: .seconds(60)) {
      var named: [String] = []
      for sentinel in sentinels {
        let reply = try await sentinel.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        named.append(reply.elements?.last?.text ?? "")
      }
      return named.allSatisfy { $0 == "\(replica.port)" } ? nil : "\(named)"
    }
    #expect(try await replica.info()["role"] == "master")
    #expect(try await replica.ask("DBSIZE") == .integer(21))
    #expect(try await replica.ask("SET", "after", "1").text == "OK")
    try await primary.waitForInfo("master_port", "\(replica.port)", within: .seconds(60))
    try await primary.waitForLink(within: .seconds(60))
    try await primary.wait("the data, and an end of the refusal", within: .seconds(60)) {
      let (size, pong) = (try await primary.ask("DBSIZE"), try await primary.ask("PING"))
      let info = try await primary.info()
      return size == .integer(22) && pong.text == "PONG" && info["tern_refusal"].isEmpty
        ? nil : "\(size) \(pong) \(info.text)"
    }
    try await ServerProcess.kill(sentinels + [replica, primary])
  }

  @Test
  func `one that comes back with older data serves them, and rolls a redis replica back only when told to`()
    async throws
  {
    let first = try await ServerProcess.start(.tern, configuration: ["save ''"])
    let replica = try await ServerProcess.start(
      .redis, configuration: ["save ''", "replicaof 127.0.0.1 \(first.port)"])
    try await replica.waitForLink(within: .seconds(60))
    try await write(first, 1...5)
    #expect(try await first.ask("SAVE").text == "OK")
    try await write(first, 6...9)
    try await replica.wait("the data", within: .seconds(60)) {
      let size = try await replica.ask("DBSIZE")
      return size == .integer(9) ? nil : "\(size)"
    }
    try await first.kill()
    let primary = try await first.restarted()
    #expect(try await primary.ask("GET", "key:5").text == "5")
    try await primary.wait("a replica that is refused", within: .seconds(60)) {
      let info = try await primary.info()
      return info["tern_refusal"].hasPrefix("this primary started with older data") ? nil : info.text
    }
    #expect(try await replica.ask("DBSIZE") == .integer(9))
    #expect(try await primary.ask("CONFIG", "SET", "tern-safe-start", "no").text == "OK")
    try await replica.wait("what the primary has", within: .seconds(60)) {
      let info = try await replica.info()
      let size = try await replica.ask("DBSIZE")
      return info["master_link_status"] == "up" && size == .integer(5) ? nil : "\(size) \(info.text)"
    }
    #expect(try await primary.ask("PING").text == "PONG")
    try await ServerProcess.kill([replica, primary])
  }
}
