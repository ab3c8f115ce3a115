import TernEngine
import TestSupport
import Testing

/// Replies that cannot be sent at once: their client has closed its sending side, or they are too large.
@Suite struct LateReplyTests {
  private static let longRead: String = "for i = 1, 2e6 do end return redis.call('EXISTS', 'key:1')"

  @Test(arguments: [["KEYS", "key:1"], ["EVAL_RO", longRead, "0"], ["WAIT", "1", "50"]])
  func `a client that has closed its sending side gets a late reply, and its next command runs`(words: [String]) throws
  {
    let server: TestHost = try TestHost("enable-debug-command yes")
    let client: TestClient = try TestClient(port: server.port)
    #expect(try client.command("DEBUG", "POPULATE", "20000").text == "OK")
    try client.send(RESPCommand.encode(words.map { Array($0.utf8) }) + RESPCommand.encode("INCR", "after"))
    client.endSending()
    #expect(try !client.receive().isError)
    #expect(try client.receive() == .integer(1))
    #expect(try client.receiveOrEnd() == nil)
  }

  @Test func `such a client takes no element out of a list`() throws {
    let server: TestHost = try TestHost()
    let client: TestClient = try TestClient(port: server.port)
    try client.send("BLPOP", "list", "0")
    client.endSending()
    #expect(try client.receiveOrEnd() == nil)
    let other: TestClient = try TestClient(port: server.port)
    _ = try other.command("RPUSH", "list", "x")
    #expect(try other.command("LLEN", "list") == .integer(1))
  }

  /// Each would take 100 GB.
  @Test(
    arguments: [
      ["MGET"] + Array(repeating: "k", count: 100_000),
      ["EVAL", "local v, t = redis.call('GET', 'k'), {} for i = 1, 1e5 do t[i] = v end return t", "0"],
      [
        "EVAL_RO",
        "for i = 1, 2e6 do end local v, t = redis.call('GET', 'k'), {} for i = 1, 1e5 do t[i] = v end return t", "0",
      ],
    ].map { Words(all: $0) })
  func `a reply ends at maxmemory-clients while it is built`(words: Words) throws {
    let server: TestHost = try TestHost("maxmemory-clients 8mb")
    let (client, other): (TestClient, TestClient) = (
      try TestClient(port: server.port), try TestClient(port: server.port)
    )
    _ = try other.command("SETRANGE", "k", "1000000", "x")
    try client.send(RESPCommand.encode(words.all.map { Array($0.utf8) }))
    #expect(try client.receiveOrEnd() == nil)
    #expect(try other.command("INFO", "stats").text?.contains("evicted_clients:1\r\n") == true)
  }

  struct Words: Sendable, CustomTestStringConvertible {
    let all: [String]
    var testDescription: String { all[0] }
  }
}
