import TernEngine
import TestSupport
import Testing

@testable import TernDrivers

/// Many connections at once, whose input is executed in shared batches.
@Suite struct BusyConnectionTests {
  @Test func `clients that all send without a pause are answered whole and in order, each its own`() throws {
    let server = try TestHost()
    let clients = try (0..<12).map { _ in try TestClient(port: server.port) }
    let long = String(repeating: "0123456789abcdef", count: 1000)
    for round in 0..<120 {
      for (i, client) in clients.enumerated() {
        var bytes = RESPCommand.encode("INCR", "counter:\(i)") + RESPCommand.encode("ECHO", "\(round) of \(i)")
        // Longer than a single read; and a request that ends in the next piece.
        if (round + i) % 10 == 0 { bytes += RESPCommand.encode("ECHO", long) }
        let cut = (round + i) % 7 == 0 ? bytes.count - 3 : bytes.count
        try client.send(Array(bytes[..<cut]))
        if cut < bytes.count { try client.send(Array(bytes[cut...])) }
      }
      for (i, client) in clients.enumerated() {
        #expect(try client.receive() == .integer(Int64(round + 1)))
        #expect(try client.receive().text == "\(round) of \(i)")
        if (round + i) % 10 == 0 { #expect(try client.receive().text == long) }
      }
    }
  }

  /// The pipeline fits into one read. Its scripts are slow until the other client has written.
  @Test func `another client gets its turn in the middle of a slow pipeline, whose replies all arrive`() throws {
    let server = try TestHost()
    let (slow, other) = (try TestClient(port: server.port), try TestClient(port: server.port))
    let script = """
      if redis.call('INCR', 'turns') == 1 then redis.call('RPUSH', 'begun', 1) end
      if redis.call('EXISTS', 'other') == 1 then return 1 end
      for i = 1, 3000000 do end
      return 0
      """
    let hash = try #require(try slow.command("SCRIPT", "LOAD", script).text)
    try other.send(RESPCommand.encode("BLPOP", "begun", "0") + RESPCommand.encode("SET", "other", "1"))
    try slow.send(Array(repeatElement(RESPCommand.encode("EVALSHA", hash, "0"), count: 200).joined()))
    let replies = try (0..<200).map { _ in try slow.receive() }
    #expect(replies.first == .integer(0) && replies.last == .integer(1))
  }

  @Test func `waiting and closing clients do not affect the others`() throws {
    let server = try TestHost()
    let clients = try (0..<8).map { _ in try TestClient(port: server.port) }
    let waiting = try TestClient(port: server.port)
    try waiting.send(RESPCommand.encode("BLPOP", "list", "0") + RESPCommand.encode("ECHO", "behind"))
    for round in 0..<60 {
      let leaving = try TestClient(port: server.port)
      for client in clients { try client.send("INCR", "n") }
      try leaving.send(RESPCommand.encode("INCR", "left") + RESPCommand.encode("QUIT"))
      // Requests after a command that waits stay there.
      if round % 20 == 0 { try waiting.send("ECHO", "later") }
      let sum = try clients.reduce(Int64(0)) { sum, client in
        guard case .integer(let value) = try client.receive() else { return sum }
        return sum + value
      }
      #expect(sum == Int64(((round * 8 + 1)...(round * 8 + 8)).reduce(0, +)))
      #expect(try leaving.receive() == .integer(Int64(round + 1)))
      #expect(try leaving.receive().text == "OK")
      #expect(try leaving.receiveOrEnd() == nil)
    }
    #expect(try clients[0].command("RPUSH", "list", "element") == .integer(1))
    #expect(try waiting.receive().elements?.last?.text == "element")
    #expect(try waiting.receive().text == "behind")
    for _ in 0..<3 { #expect(try waiting.receive().text == "later") }
  }

  @Test func `KEYS of very many keys is answered in order, with the keys of the moment of the request`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let names = (0..<8000).map { "key:\($0)" }
    try client.send(RESPCommand.encode((["MSET"] + names.flatMap { [$0, "x"] }).map { Array($0.utf8) }))
    #expect(try client.receive().text == "OK")
    #expect(try client.command("SET", "over", "x", "PXAT", "1").text == "OK")
    try client.send(
      RESPCommand.encode("KEYS", "*") + RESPCommand.encode("SET", "key:later", "x")
        + RESPCommand.encode("KEYS", "key:*7")
        + RESPCommand.encode("MULTI") + RESPCommand.encode("KEYS", "key:l*") + RESPCommand.encode("EXEC"))
    #expect(Set(try client.receive().elements?.compactMap(\.text) ?? []) == Set(names))
    #expect(try client.receive().text == "OK")
    #expect(Set(try client.receive().elements?.compactMap(\.text) ?? []) == Set(names.filter { $0.hasSuffix("7") }))
    #expect(try client.receive().text == "OK")
    #expect(try client.receive().text == "QUEUED")
    #expect(try client.receive().elements?.first?.elements?.compactMap(\.text) == ["key:later"])
  }
}
