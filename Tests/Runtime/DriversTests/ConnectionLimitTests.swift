import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// Connections that take too much are closed, and the others do not notice.
@Suite struct ConnectionLimitTests {
  private let payload = String(repeating: "x", count: 100_000)

  @Test(arguments: [false, true]) func `a subscriber that does not read is closed at the hard limit`(endsSending: Bool)
    throws
  {
    let server = try TestHost("client-output-buffer-limit pubsub 1mb 0 0")
    let publisher = try TestClient(port: server.port)
    let subscriber = try TestClient(port: server.port)
    _ = try subscriber.command("SUBSCRIBE", "c")
    if endsSending {
      // Unsent output keeps the connection open.
      try blockUntil("nothing waits") {
        _ = try publisher.command("PUBLISH", "c", payload)
        return try publisher.command("CLIENT", "LIST", "TYPE", "pubsub").text?.contains(" omem=0 ") == false
      }
      subscriber.endSending()
    }
    try blockUntil("not closed") { try publisher.command("PUBLISH", "c", payload) == .integer(0) }
    #expect(try publisher.command("PING").text == "PONG")
  }

  @Test func `a subscriber above the soft limit is closed after its time, though nothing more is sent`() throws {
    let server = try TestHost("client-output-buffer-limit pubsub 0 500kb 1")
    let publisher = try TestClient(port: server.port)
    let subscriber = try TestClient(port: server.port)
    _ = try subscriber.command("SUBSCRIBE", "c")
    for _ in 0..<100 { _ = try publisher.command("PUBLISH", "c", payload) }
    #expect(try publisher.command("PUBSUB", "NUMSUB", "c") == .array([.bulkString(Array("c".utf8)), .integer(1)]))
    try blockUntil("not closed") {
      try publisher.command("PUBSUB", "NUMSUB", "c") == .array([.bulkString(Array("c".utf8)), .integer(0)])
    }
  }

  @Test func `maxmemory-clients closes the connection that takes most`() throws {
    let server = try TestHost("maxmemory-clients 1mb")
    let client = try TestClient(port: server.port)
    _ = try client.command("SET", "big", payload)
    let greedy = try TestClient(port: server.port)
    // It may be closed while it is still sending.
    for _ in 0..<300 { guard (try? greedy.send("GET", "big")) != nil else { break } }
    try blockUntil("not evicted") { (try client.command("INFO", "stats").text ?? "").contains("evicted_clients:1\r\n") }
    #expect(try client.command("PING").text == "PONG")
  }

  /// One field of CLIENT LIST; nil if there is no client with that name.
  private func field(_ field: String, of name: String, _ client: TestClient) throws -> Int? {
    let lines = try client.command("CLIENT", "LIST").text?.split(separator: "\n") ?? []
    guard let line = lines.first(where: { $0.contains(" name=\(name) ") }) else { return nil }
    return line.split(separator: " ").first { $0.hasPrefix(field + "=") }.flatMap { Int($0.dropFirst(field.count + 1)) }
  }

  private func info(_ field: String, _ client: TestClient) throws -> Int {
    Int(try client.info().integer(field) ?? -1)
  }

  @Test func `an argument that is still arriving counts as the client's memory`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let slow = try TestClient(port: server.port)
    let before = try info("used_memory", client)
    _ = try slow.command("CLIENT", "SETNAME", "slow")
    try slow.send(Array("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$9000000\r\n".utf8) + [UInt8](repeating: 118, count: 5_000_000))
    try blockUntil("not counted") { try field("tot-mem", of: "slow", client) ?? 0 >= 5_000_000 }
    #expect(try info("used_memory", client) - before >= 5_000_000)
    #expect(try info("mem_clients_normal", client) >= 5_000_000)
    _ = try client.command("CONFIG", "SET", "maxmemory-clients", "4mb")
    #expect(try slow.receiveOrEnd() == nil)
    try blockUntil("still counted") { try info("used_memory", client) - before < 100_000 }
    #expect(try info("evicted_clients", client) == 1)
  }

  @Test func `maxmemory-clients closes clients and leaves the keys`() throws {
    let server = try TestHost("maxmemory 12mb\nmaxmemory-policy allkeys-lru\nmaxmemory-clients 2mb")
    let client = try TestClient(port: server.port)
    for i in 0..<60 { _ = try client.command("SETRANGE", "k\(i)", "100000", "x") }
    let others = try (0..<20).map { _ in try TestClient(port: server.port) }
    let half =
      Array("*250\r\n".utf8)
      + Array(repeatElement(Array("$1000\r\n\(String(repeating: "x", count: 1000))\r\n".utf8), count: 249).joined())
    for other in others { try? other.send(half) }
    try blockUntil("no client was closed") { try info("evicted_clients", client) > 5 }
    #expect(try info("mem_clients_normal", client) <= 2 << 20)
    #expect(try info("evicted_keys", client) == 0)
    #expect(try client.command("DBSIZE") == .integer(60))
  }

  @Test func `a reply over the hard limit is not sent at all`() throws {
    let server = try TestHost("client-output-buffer-limit normal 100000 0 0")
    let client = try TestClient(port: server.port)
    let text = String(repeating: "x", count: 1000)
    for _ in 0..<150 { _ = try client.command("LPUSH", "l", text) }
    let single = try TestClient(port: server.port)
    try single.send("LRANGE", "l", "0", "-1")
    #expect(try single.receiveOrEnd() == nil)
    // Replies to the requests of one read count together.
    let pipeline = try TestClient(port: server.port)
    try pipeline.send(Array(repeatElement(RESPCommand.encode("LRANGE", "l", "0", "19"), count: 8).joined()))
    #expect(try pipeline.receiveOrEnd() == nil)
    // A transaction that has started is executed completely.
    let transaction = try TestClient(port: server.port)
    for words in [["MULTI"], ["SET", "a", "1"], ["LRANGE", "l", "0", "-1"], ["SET", "b", "2"]] {
      try transaction.send(RESPCommand.encode(words.map { Array($0.utf8) }))
      _ = try transaction.receive()
    }
    try transaction.send("EXEC")
    #expect(try transaction.receiveOrEnd() == nil)
    #expect(try client.command("MGET", "a", "b").elements?.map(\.text) == ["1", "2"])
    #expect(try info("client_output_buffer_limit_disconnections", client) == 3)
    #expect(try client.command("LRANGE", "l", "0", "9").elements?.count == 10)
  }

  @Test func `a client that never reads gets all its replies into memory, or is closed at a limit`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    _ = try client.command("SETRANGE", "big", "999999", "x")
    let sleeper = try TestClient(port: server.port)
    _ = try sleeper.command("CLIENT", "SETNAME", "sleeper")
    for _ in 0..<30 { try sleeper.send("GET", "big") }
    try sleeper.send("SET", "last", "1")
    try blockUntil("not all was executed") { try client.command("GET", "last").text == "1" }
    #expect(try field("omem", of: "sleeper", client) ?? 0 > 10_000_000)
    #expect(try info("used_memory", client) > 10_000_000)
    _ = try client.command("CONFIG", "SET", "maxmemory-clients", "1mb")
    try blockUntil("not closed") { try field("omem", of: "sleeper", client) == nil }
  }

  @Test func `a request beyond the query buffer limit ends its connection only`() throws {
    let server = try TestHost("client-query-buffer-limit 1mb")
    let client = try TestClient(port: server.port)
    let greedy = try TestClient(port: server.port)
    try greedy.send(Array("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$50000000\r\n".utf8))
    for _ in 0..<30 { guard (try? greedy.send(Array(payload.utf8))) != nil else { break } }
    #expect(try greedy.receiveOrEnd() == nil)
    #expect(try client.command("PING").text == "PONG")
  }

  @Test func `CONFIG SET says when a port cannot be had, and changes nothing`() throws {
    let server = try TestHost()
    let other = try TestHost()
    let client = try TestClient(port: server.port)
    #expect(
      try client.command("CONFIG", "SET", "port", "\(other.port)", "hz", "33").text
        == """
        ERR CONFIG SET failed (possibly related to argument 'port') - Unable to listen on this port. Check \
        server logs.
        """
    )
    #expect(
      try client.command("CONFIG", "GET", "hz")
        == .array([.bulkString(Array("hz".utf8)), .bulkString(Array("10".utf8))]))
    #expect(try TestClient(port: server.port).command("PING").text == "PONG")
    #expect(
      try client.command("CONFIG", "SET", "bind", "1.2.3.4").text?.hasSuffix("Failed to bind to specified addresses.")
        == true)
    #expect(try TestClient(port: server.port).command("PING").text == "PONG")
  }

  @Test func `without an address to bind there are no new connections, and existing ones stay`() throws {
    for bind in ["", "-1.2.3.4"] {
      let server = try TestHost()
      let client = try TestClient(port: server.port)
      #expect(server.host.listeners.isListening)
      #expect(try client.command("CONFIG", "SET", "bind", bind).text == "OK")
      #expect(!server.host.listeners.isListening)
      #expect(try client.command("PING").text == "PONG")
      #expect(try client.command("CONFIG", "SET", "bind", "127.0.0.1").text == "OK")
      #expect(server.host.listeners.isListening)
      // An embedded node may have no port, and starts.
      let lonely = try TestHost("bind \"\(bind)\"")
      #expect(lonely.port == 0)
    }
  }
}
