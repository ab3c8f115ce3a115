import Foundation
import TernEngine
import TestSupport
import Testing

/// MIGRATE to a real redis-server.
@Suite(.timeLimit(.minutes(3))) struct MigrationTests {
  private let server: TestHost
  private let client: TestClient
  private let target: RedisServer

  init() throws {
    server = try TestHost()
    client = try TestClient(port: server.port)
    target = try RedisServer(port: try FreePorts.one())
  }

  private func migrate(_ key: String, database: Int = 0, _ options: String...) throws -> String? {
    let words: [String] = ["MIGRATE", "127.0.0.1", "\(target.port)", key, "\(database)", "10000"] + options
    try client.send(RESPCommand.encode(words.map { Array($0.utf8) }))
    return try client.receive().text
  }

  private func set(_ keys: String...) throws {
    for key in keys { #expect(try client.command("SET", key, "value of " + key).text == "OK") }
  }

  private func connectionsReceived() throws -> Int {
    let name: String = "total_connections_received:"
    let line: Substring? = try target.call("INFO", "stats").text?.split(whereSeparator: \.isNewline).first {
      $0.hasPrefix(name)
    }
    return try #require(line.flatMap { Int($0.dropFirst(name.count)) })
  }

  @Test func `short and long values move over one connection, each to its database`() throws {
    let before: Int = try connectionsReceived()
    let long = String(repeating: "long ", count: 100_000)
    try set("a", "b", "c")
    #expect(try client.command("SET", "long", long).text == "OK")
    #expect(try [migrate("a"), migrate("long"), migrate("b", database: 3), migrate("c")] == ["OK", "OK", "OK", "OK"])
    #expect(try connectionsReceived() == before + 1)
    #expect(try client.command("INFO", "stats").text?.contains("migrate_cached_sockets:1\r\n") == true)
    #expect(try client.command("DBSIZE") == .integer(0))
    #expect(
      try target.call("MGET", "a", "long", "b", "c").elements?.map(\.text) == ["value of a", long, nil, "value of c"])
    try target.call("SELECT", "3")
    #expect(try target.call("GET", "b").text == "value of b")
  }

  @Test func `a connection that the target has closed is replaced`() throws {
    for round in 0..<20 {
      try set("key\(round)")
      #expect(try migrate("key\(round)", database: 2) == "OK")
      #expect(try target.call("CLIENT", "KILL", "TYPE", "normal") == .integer(1))
    }
    try target.call("SELECT", "2")
    #expect(try target.call("DBSIZE") == .integer(20))
  }

  @Test func `a connection that breaks just as it is used again is replaced`() throws {
    try set("a", "b")
    #expect(try migrate("a", database: 2) == "OK")
    try target.call("CLIENT", "PAUSE", "60000", "WRITE")
    try client.send(RESPCommand.encode("MIGRATE", "127.0.0.1", "\(target.port)", "b", "2", "60000"))
    while try target.call("INFO", "clients").text?.contains("blocked_clients:1") != true, !Task.isCancelled {
      usleep(1000)
    }
    #expect(try target.call("CLIENT", "KILL", "TYPE", "normal") == .integer(1))
    try target.call("CLIENT", "UNPAUSE")
    #expect(try client.receive().text == "OK")
    try target.call("SELECT", "2")
    #expect(try target.call("GET", "b").text == "value of b")
  }

  @Test func `a connection that has logged in serves only the same, still valid password`() throws {
    try set("a", "b")
    try target.call("CONFIG", "SET", "requirepass", "first")
    #expect(try migrate("a", "AUTH", "first") == "OK")
    #expect(try migrate("b")?.contains("NOAUTH") == true)
    #expect(try migrate("b", "AUTH", "wrong")?.contains("WRONGPASS") == true)
    try target.call("CONFIG", "SET", "requirepass", "second")
    #expect(try migrate("b", "AUTH", "first")?.contains("WRONGPASS") == true)
    #expect(try client.command("EXISTS", "b") == .integer(1))
    #expect(try migrate("b", "AUTH", "second") == "OK")
  }

  @Test func `a key stays if the target refuses it or has gone`() throws {
    try set("a", "b")
    try target.call("SET", "b", "older")
    #expect(try migrate("a") == "OK")
    #expect(try migrate("b", database: 99)?.contains("DB index is out of range") == true)
    #expect(try migrate("b")?.contains("BUSYKEY") == true)
    #expect(try migrate("b", "COPY", "REPLACE") == "OK")
    target.stop()
    #expect(try migrate("b", "REPLACE")?.hasPrefix("IOERR") == true)
    #expect(try client.command("GET", "b").text == "value of b")
  }
}
