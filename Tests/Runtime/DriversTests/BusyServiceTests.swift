import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

@Suite struct BusyServiceTests {
  /// Sends it until another answer than `other` comes.
  private func repeated(_ client: TestClient, _ words: [String], until wanted: (RESPValue) -> Bool) throws -> RESPValue?
  {
    for _ in 0..<10_000 {
      try client.send(RESPCommand.encode(words.map { Array($0.utf8) }))
      let reply = try client.receive()
      if wanted(reply) { return reply }
    }
    return nil
  }

  /// A new connection, which gets BUSY as soon as the script has run for the threshold.
  private func busyClient(_ server: TestHost) throws -> TestClient? {
    for _ in 0..<10_000 {
      let client = try TestClient(port: server.port)
      // Any other reply: the script has not started yet.
      if (try? client.command("PING"))?.text?.hasPrefix("BUSY ") == true { return client }
    }
    return nil
  }

  @Test(arguments: [false, true], [1, 3])
  func `an endless script can be ended by a new client`(usesPoll: Bool, loops: Int) throws {
    let server = try TestHost("busy-reply-threshold 20\nio-threads \(loops)", usesPoll: usesPoll)
    let (old, caller) = (try TestClient(port: server.port), try TestClient(port: server.port))
    #expect(try old.command("SET", "k", "before").text == "OK")
    try caller.send("EVAL", "redis.call('SET', 'k', 'half') while true do end", "0")
    let busy = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
    let new = try #require(try busyClient(server))
    #expect(try new.command("PING").text == busy)
    #expect(try old.command("GET", "k").text == busy)
    // A client that disconnects need not wait, and half a request stays for later.
    let leaving = try TestClient(port: server.port)
    #expect(try leaving.command("QUIT").text == "OK")
    #expect(try leaving.receiveOrEnd() == nil)
    let request = RESPCommand.encode("ECHO", "whole")
    let slow = try TestClient(port: server.port)
    try slow.send(Array(request.prefix(9)))
    #expect(try old.command("MULTI").text == "OK")
    #expect(try old.command("DISCARD").text == "OK")
    #expect(try new.command("SCRIPT", "KILL").text == "OK")
    #expect(try caller.receive().text?.hasPrefix("ERR Script killed by user with SCRIPT KILL...") == true)
    try slow.send(Array(request.dropFirst(9)))
    #expect(try slow.receive().text == "whole")
    for client in [old, new, caller] { #expect(try client.command("GET", "k").text == "before") }
  }

  /// The event loop is busy with the first script while the others are sent, so it reads them together.
  @Test func `requests that were read together with an endless script are answered`() throws {
    // If the first script reached the threshold, the second would get BUSY instead of running. Under a sanitizer it
    // takes half a second.
    let server = try TestHost("busy-reply-threshold 3000")
    let (first, caller) = (try TestClient(port: server.port), try TestClient(port: server.port))
    let others = try (0..<8).map { _ in try TestClient(port: server.port) }
    for client in [first, caller] + others { #expect(try client.command("PING").text == "PONG") }
    try first.send("EVAL", "redis.call('SET', 'a', 1) for i = 1, 300000 do end return 'over'", "0")
    for client in others.prefix(4) { try client.send("GET", "k") }
    try caller.send("EVAL", "while true do redis.call('SET', 'k', 'half') end", "0")
    for client in others.suffix(4) { try client.send("GET", "k") }
    #expect(try first.receive().text == "over")
    for client in others {
      let text = try client.receive().text
      #expect(text == nil || text?.hasPrefix("BUSY ") == true)
    }
    // All of them may have been answered before the script began.
    _ = try #require(try repeated(others[0], ["PING"]) { $0.text?.hasPrefix("BUSY ") == true })
    #expect(try others[0].command("SCRIPT", "KILL").text == "OK")
    #expect(try caller.receive().text?.hasPrefix("ERR Script killed by user") == true)
    for client in others { #expect(try client.command("GET", "k").text == nil) }
  }

  @Test func `long scripts that only read block no client, and SCRIPT KILL ends them`() throws {
    let server = try TestHost("busy-reply-threshold 20")
    let (caller, other) = (try TestClient(port: server.port), try TestClient(port: server.port))
    try caller.send("EVAL_RO", "while true do end", "0")
    #expect(try repeated(other, ["INFO", "clients"]) { $0.text?.contains("blocked_clients:1\r\n") == true } != nil)
    #expect(try other.command("SET", "k", "v").text == "OK")
    #expect(try other.command("EVAL", "return redis.call('GET', 'k')", "0").text == "v")
    #expect(try other.command("SCRIPT", "KILL").text == "OK")
    #expect(try caller.receive().text?.hasPrefix("ERR Script killed by user with SCRIPT KILL...") == true)
    #expect(try caller.command("GET", "k").text == "v")
  }

  @Test(arguments: 0..<3) func `the clients of all loops get BUSY, whichever loop runs the script`(caller: Int) throws {
    let server = try TestHost("busy-reply-threshold 20\nio-threads 3")
    let clients: [TestClient] = try (0..<6).map { _ in try TestClient(port: server.port) }
    for client in clients { #expect(try client.command("PING").text == "PONG") }
    try clients[caller].send("EVAL", "redis.call('SET', 'k', 'half') while true do end", "0")
    _ = try #require(try busyClient(server))
    for client in clients where client !== clients[caller] {
      #expect(try client.command("GET", "k").text?.hasPrefix("BUSY ") == true)
    }
    #expect(try clients[(caller + 1) % 3].command("SCRIPT", "KILL").text == "OK")
    #expect(try clients[caller].receive().text?.hasPrefix("ERR Script killed by user") == true)
    for client in clients { #expect(try client.command("EXISTS", "k") == .integer(0)) }
  }

  @Test(arguments: [1, 3]) func `a host that stops ends a script that has been running for long`(loops: Int) throws {
    let server = try TestHost("busy-reply-threshold 20\nio-threads \(loops)")
    let caller = try TestClient(port: server.port)
    #expect(try caller.command("PING").text == "PONG")
    try caller.send("EVAL", "while true do end", "0")
    _ = try #require(try busyClient(server))
    server.host.stop()
    #expect(try caller.receiveOrEnd()?.text?.hasPrefix("ERR the server shuts down, and has ended the script") != false)
  }
}
