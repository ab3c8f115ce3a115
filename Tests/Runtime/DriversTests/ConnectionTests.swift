import Foundation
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

/// A host on a port of the system's choice, without files.
final class TestHost {
  let host: NodeHost
  let port: Int

  init(_ text: String = "", usesPoll: Bool = false) throws {
    let configuration = try TernNode.Configuration.parse(
      Array("port 0\nbind 127.0.0.1\nsave \"\"\n\(text)\n".utf8),
      environment: ConfigurationFiles.environment(product: "Tern"))
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.choosesPort = true
    options.hasFiles = false
    options.usesPoll = usesPoll
    host = NodeHost(configuration: configuration, options: options)
    try host.start()
    port = host.listeners.boundPort ?? 0
  }

  deinit { host.stop() }
}

@Suite struct ConnectionTests {
  @Test func `a pipeline is answered in order, however its bytes are cut`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    var bytes: [UInt8] = []
    for i in 0..<200 { bytes += RESPCommand.encode("SET", "key\(i)", "\(i)") + RESPCommand.encode("GET", "key\(i)") }
    for piece in [1, 7, 1000, bytes.count] {
      var at = 0
      while at < bytes.count {
        try client.send(Array(bytes[at..<min(at + piece, bytes.count)]))
        at += piece
      }
      for i in 0..<200 {
        #expect(try client.receive().text == "OK")
        #expect(try client.receive().text == "\(i)")
      }
    }
  }

  @Test func `the host purges the memory of deleted keys`() async throws {
    let server: TestHost = try TestHost()
    let client: TestClient = try TestClient(port: server.port)
    for i in 0..<500 { _ = try client.command("SETRANGE", "k\(i)", i % 2 == 0 ? "3000" : "30000", "x") }
    _ = try client.command("FLUSHALL")
    try await waitUntil("the purge") { server.host.withCore { $0.engine.usedBytes + $0.engine.sparedBytes } == 0 }
  }

  /// Its period is a prime, so a misplaced buffer shows. Unoptimized code takes seconds to visit each byte, also in an
  /// array's `==`.
  private func pattern(count: Int) -> [UInt8] {
    var bytes = (0..<4099).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ $0 >> 8 &+ count) }
    while bytes.count < count { bytes += bytes }
    return Array(bytes[..<count])
  }

  @Test func `a value of many reads arrives whole, and so does what follows it`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let value = pattern(count: 9_000_000)
    try client.send(
      RESPCommand.encode([Array("SET".utf8), Array("big".utf8), value]) + RESPCommand.encode("STRLEN", "big"))
    #expect(try client.receive().text == "OK")
    #expect(try client.receive() == .integer(9_000_000))
    try client.send("GET", "big")
    #expect(try client.receive().bytes.map { Data($0) } == Data(value))
  }

  @Test(arguments: [20_000, 65_536, 300_000, 3_000_000])
  func `consecutive long values, split anywhere, keep their bytes`(count: Int) throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let values = (0..<6).map { n in pattern(count: count + n) }
    var bytes: [UInt8] = []
    for (n, value) in values.enumerated() {
      bytes += RESPCommand.encode([Array("SET".utf8), Array("v\(n)".utf8), value])
    }
    var at = 0
    for piece in [5, 17_000, count, 40_000, bytes.count] {
      let end = min(at + piece, bytes.count)
      try client.send(Array(bytes[at..<end]))
      at = end
    }
    for _ in values { #expect(try client.receive().text == "OK") }
    for (n, value) in values.enumerated() {
      try client.send("GET", "v\(n)")
      #expect(try client.receive().bytes.map { Data($0) } == Data(value))
    }
  }

  @Test func `clients that send long values in turn, whole or in halves, keep their own bytes`() throws {
    let server = try TestHost()
    let clients: [TestClient] = try (0..<4).map { _ in try TestClient(port: server.port) }
    for round in 0..<12 {
      let values: [[UInt8]] = clients.indices.map {
        [UInt8](repeating: UInt8(round * 4 + $0), count: 40_000 + 9_000 * round + $0)
      }
      let requests: [[UInt8]] = clients.indices.map {
        RESPCommand.encode([Array("SET".utf8), Array("v\($0)".utf8), values[$0]])
      }
      // The even ones hold a buffer while the odd ones use and return one.
      for i in [0, 2] { try clients[i].send(Array(requests[i].prefix(30_000))) }
      for i in [1, 3] { try clients[i].send(requests[i] + requests[i] + RESPCommand.encode("PING")) }
      for i in [1, 3] { #expect(try (0..<3).map { _ in try clients[i].receive().text } == ["OK", "OK", "PONG"]) }
      for i in [0, 2] { try clients[i].send(Array(requests[i].dropFirst(30_000))) }
      for i in [0, 2] { #expect(try clients[i].receive().text == "OK") }
      for i in clients.indices { #expect(try clients[i].command("GET", "v\(i)").bytes == values[i]) }
    }
  }

  @Test func `a pipeline for long values is held up until the client reads, and then answered whole`() throws {
    let server = try TestHost()
    server.host.limits.readingLooksMax = .max
    let client = try TestClient(port: server.port)
    let value = pattern(count: 10_000_000)
    try client.send(RESPCommand.encode([Array("SET".utf8), Array("big".utf8), value]))
    #expect(try client.receive().text == "OK")
    let count = 20
    var pipeline: [UInt8] = []
    for i in 0..<count { pipeline += RESPCommand.encode("GET", "big") + RESPCommand.encode("ECHO", "\(i)") }
    try client.send(pipeline + RESPCommand.encode("SUBSCRIBE", "news"))
    let other = try TestClient(port: server.port)
    // The client does not read. Only a few values wait for it, and other clients are served.
    for i in 0..<50 { #expect(try other.command("INCR", "n") == .integer(Int64(i + 1))) }
    let line =
      try other.command("CLIENT", "LIST").text?.split(separator: "\n").first { !$0.contains("cmd=client|list") } ?? ""
    let memory = line.split(separator: " ").first { $0.hasPrefix("tot-mem=") }.flatMap { Int($0.dropFirst(8)) } ?? 0
    #expect(memory > 0 && memory < 5 * value.count, "\(line)")
    #expect(try other.command("PUBLISH", "news", "early") == .integer(0), "not subscribed yet")
    for i in 0..<count {
      #expect(try client.receive().bytes.map { Data($0) } == Data(value))
      #expect(try client.receive().text == "\(i)")
    }
    #expect(try client.receive().elements?.first?.text == "subscribe")
    #expect(try other.command("PUBLISH", "news", "late") == .integer(1))
    #expect(try client.receive().elements?.last?.text == "late")
  }

  @Test(.long) func `a client that sends for very long before it reads is taken in and answered`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    // More requests than the server keeps while a pipeline waits for a client that does not read.
    let rounds = 400
    let texts = (0..<1000).map { "\($0) " + String(repeating: "x", count: 60) }
    let requests = texts.flatMap { RESPCommand.encode("ECHO", $0) }
    for _ in 0..<rounds { try client.send(requests) }
    for _ in 0..<rounds {
      for text in texts where try client.receive().text != text { Issue.record("not the reply to \(text)") }
    }
  }

  @Test func `a client that ends its stream after a pipeline of long values gets all replies`() throws {
    let server = try TestHost()
    let value = String(repeating: "x", count: 10_000_000)
    let other = try TestClient(port: server.port)
    #expect(try other.command("SET", "long", value).text == "OK")
    let client = try TestClient(port: server.port)
    for _ in 0..<5 { try client.send("GET", "long") }
    try client.send("SET", "last", "1")
    client.endSending()
    usleep(50_000)
    for _ in 0..<5 { #expect(try client.receive().text == value) }
    #expect(try client.receive().text == "OK")
    #expect(try client.receiveOrEnd() == nil)
    #expect(try other.command("GET", "last").text == "1")
  }

  @Test func `where there is only poll, clients are served alike`() throws {
    let server = try TestHost(usesPoll: true)
    let clients = try (0..<20).map { _ in try TestClient(port: server.port) }
    for round in 0..<50 {
      for client in clients { try client.send("INCR", "n") }
      for (i, client) in clients.enumerated().reversed() {
        #expect(try client.receive() == .integer(Int64(round * 20 + i + 1)))
      }
    }
    let value = String(repeating: "x", count: 5_000_000)
    #expect(try clients[0].command("SET", "long", value).text == "OK")
    #expect(try clients[1].command("GET", "long").text == value)
  }

  @Test func `a client that asks for a long value and leaves takes nothing with it`() throws {
    let server = try TestHost()
    let other = try TestClient(port: server.port)
    let value = [UInt8](repeating: 118, count: 20_000_000)
    try other.send(RESPCommand.encode([Array("SET".utf8), Array("big".utf8), value]))
    #expect(try other.receive().text == "OK")
    for _ in 0..<5 {
      let client = try TestClient(port: server.port)
      try client.send(RESPCommand.encode("GET", "big") + RESPCommand.encode("GET", "big"))
      #expect(try other.command("PING").text == "PONG")
    }
    let last = try TestClient(port: server.port)
    try last.send(RESPCommand.encode("GET", "big") + RESPCommand.encode("QUIT"))
    #expect(try last.receive().bytes == value)
    #expect(try last.receive().text == "OK")
    #expect(try last.receiveOrEnd() == nil)
  }

  @Test func `a command of very many short arguments is taken in, in whatever pieces it comes`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let words = ["RPUSH", "list"] + (0..<20_000).map { "\($0)" }
    let bytes = RESPCommand.encode(words.map { Array($0.utf8) })
    for piece in [bytes.count, 50_000, 70_001] {
      var at = 0
      while at < bytes.count {
        try client.send(Array(bytes[at..<min(at + piece, bytes.count)]))
        at += piece
      }
    }
    for i in 1...3 { #expect(try client.receive() == .integer(Int64(i * 20_000))) }
    try client.send(bytes + bytes + RESPCommand.encode("LLEN", "list"))
    for i in [4, 5, 5] { #expect(try client.receive() == .integer(Int64(i * 20_000))) }
  }

  @Test func `a message reaches subscribers on other connections`() throws {
    let server = try TestHost()
    let subscriber = try TestClient(port: server.port)
    let publisher = try TestClient(port: server.port)
    _ = try subscriber.command("SUBSCRIBE", "news")
    #expect(try publisher.command("PUBLISH", "news", "hello") == .integer(1))
    #expect(try subscriber.receive().elements?.last?.text == "hello")
  }

  @Test func `commands after a blocking command run when the wait is over`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    try client.send(
      RESPCommand.encode("SET", "a", "1") + RESPCommand.encode("WAIT", "1", "50") + RESPCommand.encode("INCR", "a"))
    #expect(try client.receive().text == "OK")
    #expect(try client.receive() == .integer(0))
    #expect(try client.receive() == .integer(2))
  }

  @Test func `a protocol error is reported, and ends only the connection`() throws {
    let server = try TestHost()
    let bad = try TestClient(port: server.port)
    try bad.send(Array("*1\r\n$-5\r\nPING\r\n".utf8))
    #expect(try bad.receive().text == "ERR Protocol error: invalid bulk length")
    #expect(try bad.receiveOrEnd() == nil)
    #expect(try TestClient(port: server.port).command("PING").text == "PONG")
  }

  @Test func `one client more than maxclients is refused, and one that left makes room`() throws {
    let server = try TestHost("maxclients 1")
    var first: TestClient? = try TestClient(port: server.port)
    #expect(try first?.command("PING").text == "PONG")
    let second = try TestClient(port: server.port)
    #expect(try second.receive().text == "ERR max number of clients reached")
    #expect(try second.receiveOrEnd() == nil)
    first = nil
    for _ in 0..<1000 {
      let next = try TestClient(port: server.port)
      try next.send("PING")
      if try next.receive().text == "PONG" { return }
    }
    Issue.record("the client that left still counts")
  }

  @Test func `commands that were sent before a disconnect are executed`() throws {
    let server = try TestHost()
    for i in 1...50 {
      let client = try TestClient(port: server.port)
      try client.send(RESPCommand.encode("INCR", "left"))
      if i % 2 == 0 { try client.send(RESPCommand.encode("INCR", "left")) }
    }
    let reader = try TestClient(port: server.port)
    for _ in 0..<1000 where try reader.command("GET", "left").text == "75" { return }
    Issue.record("some of it was not")
  }

  @Test func `a client that reads late gets every reply, in order`() throws {
    let server = try TestHost()
    let client = try TestClient(port: server.port)
    let value = String(repeating: "v", count: 100_000)
    _ = try client.command("SET", "large", value)
    // More than the sockets' buffers hold: the first replies leave at once, the others wait for the reader.
    for i in 0..<200 { try client.send(RESPCommand.encode("ECHO", "\(i)") + RESPCommand.encode("GET", "large")) }
    for i in 0..<200 {
      #expect(try client.receive().text == "\(i)")
      #expect(try client.receive().bytes?.count == value.utf8.count)
    }
    #expect(try client.command("PING").text == "PONG")
  }

  @Test func `connections that send at the same time get their own replies`() throws {
    let server = try TestHost()
    let clients = try (0..<40).map { _ in try TestClient(port: server.port) }
    for round in 0..<20 {
      for (i, client) in clients.enumerated() {
        try client.send(
          RESPCommand.encode("SET", "k\(i)", "\(round)") + RESPCommand.encode("GET", "k\(i)")
            + RESPCommand.encode("ECHO", "\(i)"))
      }
      for (i, client) in clients.enumerated() {
        #expect(try client.receive().text == "OK")
        #expect(try client.receive().text == "\(round)")
        #expect(try client.receive().text == "\(i)")
      }
    }
  }

  @Test func `CLIENT KILL ends another connection`() throws {
    let server = try TestHost()
    let victim = try TestClient(port: server.port)
    let id = try victim.command("CLIENT", "ID").integerValue ?? 0
    let killer = try TestClient(port: server.port)
    #expect(try killer.command("CLIENT", "KILL", "ID", "\(id)") == .integer(1))
    #expect(try victim.receiveOrEnd() == nil)
  }

  @Test func `a subscriber that does not read is disconnected at its output limit, and the publisher continues`() throws
  {
    let server = try TestHost("client-output-buffer-limit pubsub 1mb 0 0")
    let subscriber = try TestClient(port: server.port)
    _ = try subscriber.command("SUBSCRIBE", "news")
    let publisher = try TestClient(port: server.port)
    let message = String(repeating: "x", count: 100_000)
    // Socket buffers take some megabytes before anything waits.
    for _ in 0..<400 where try publisher.command("PUBLISH", "news", message) == .integer(0) { return }
    Issue.record("still subscribed")
  }

  @Test func `a second host cannot take the port, and says why`() throws {
    let server = try TestHost()
    #expect {
      var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
      options.hasFiles = false
      let configuration = try TernNode.Configuration.parse(
        Array("port \(server.port)\nbind 127.0.0.1\n".utf8),
        environment: ConfigurationFiles.environment(product: "Tern"))
      let second = NodeHost(configuration: configuration, options: options)
      defer { second.stop() }
      try second.start()
    } throws: { error in
      "\(error)"
        == "Could not create server TCP listening socket 127.0.0.1:\(server.port): bind: Address already in use"
    }
  }

  @Test func `CONFIG SET port opens the new port and closes the old one`() throws {
    let server = try TestHost()
    let other = try TestHost()
    let free = other.port
    other.host.stop()
    let client = try TestClient(port: server.port)
    #expect(try client.command("CONFIG", "SET", "port", "\(free)").text == "OK")
    for _ in 0..<500 where (try? TestClient(port: free).command("PING").text) == "PONG" {
      // The connection from before stays.
      #expect(try client.command("PING").text == "PONG")
      return
    }
    Issue.record("nobody listens on the new port")
  }
}

@Suite struct ReplicationOverSocketsTests {
  @Test(arguments: ["yes", "no"]) func `a replica gets the data, the stream, and the rest after a cut`(diskless: String)
    throws
  {
    let primary = try TestHost("repl-diskless-sync \(diskless)\nrepl-diskless-sync-delay 0")
    let writer = try TestClient(port: primary.port)
    for i in 0..<500 { _ = try writer.command("SET", "key\(i)", String(repeating: "v", count: 2000)) }
    let replica = try TestHost()
    let reader = try TestClient(port: replica.port)
    #expect(try reader.command("REPLICAOF", "127.0.0.1", "\(primary.port)").text == "OK")
    try blockUntil("no full sync") { try reader.command("DBSIZE") == .integer(500) }
    _ = try writer.command("SET", "later", "1")
    try blockUntil("no stream") { try reader.command("GET", "later").text == "1" }
    #expect(try writer.command("CLIENT", "KILL", "TYPE", "replica") == .integer(1))
    _ = try writer.command("SET", "last", "2")
    try blockUntil("not again connected") { try reader.command("GET", "last").text == "2" }
    let info = try writer.command("INFO", "stats").text ?? ""
    #expect(info.contains("sync_full:1\r\n"))
    #expect(info.contains("sync_partial_ok:1\r\n"))
    #expect(try reader.command("SET", "a", "b").text == "READONLY You can't write against a read only replica.")

    // The values are compressed in the RDB.
    let sent = try figure("total_net_repl_output_bytes", writer)
    #expect(sent > 5000)
    #expect(try figure("total_net_output_bytes", writer) > sent)
    let received = try figure("total_net_repl_input_bytes", reader)
    #expect(received > 5000)
    #expect(try figure("total_net_input_bytes", reader) > received)
    #expect(try figure("total_net_repl_input_bytes", writer) == 0)
    #expect(try figure("total_net_repl_output_bytes", reader) == 0)
  }

  private func figure(_ name: String, _ client: TestClient) throws -> Int {
    Int(try #require(try client.info("stats").integer(name)))
  }

  private struct Socket {
    var localPort: Int
    var peerPort: Int
    var sendsAtOnce: Bool
    /// SO_DEBUG, which only privileged users may set, has the number of TCP_NODELAY on another level.
    var isDebugged: Bool
  }

  /// The connected TCP sockets of this process.
  private func sockets() -> [Socket] {
    (Int32(3)..<1024).compactMap { (descriptor: Int32) -> Socket? in
      func port(_ name: (Int32, UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32) -> Int? {
        var address = sockaddr_in()
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutablePointer(to: &address) { pointer in
          pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { name(descriptor, $0, &length) }
        }
        return result == 0 && address.sin_family == sa_family_t(AF_INET)
          ? Int(UInt16(bigEndian: address.sin_port)) : nil
      }
      guard let local = port({ getsockname($0, $1, $2) }), let peer = port({ getpeername($0, $1, $2) }) else {
        return nil
      }
      func option(_ level: Int32, _ name: Int32) -> Bool {
        var value: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        return getsockopt(descriptor, level, name, &value, &length) == 0 && value != 0
      }
      return Socket(
        localPort: local, peerPort: peer, sendsAtOnce: option(Int32(IPPROTO_TCP), TCP_NODELAY),
        isDebugged: option(SOL_SOCKET, SO_DEBUG))
    }
  }

  @Test(arguments: [true, false])
  func `repl-disable-tcp-nodelay is about the link of replication, on both ends, and nothing else`(
    isDisabled: Bool
  ) throws {
    let line = "repl-diskless-sync-delay 0\nrepl-disable-tcp-nodelay \(isDisabled ? "yes" : "no")"
    let primary = try TestHost(line)
    let writer = try TestClient(port: primary.port)
    #expect(try writer.command("PING").text == "PONG")
    let clients = Set(sockets().filter { $0.localPort == primary.port }.map(\.peerPort))
    let replica = try TestHost(line)
    let reader = try TestClient(port: replica.port)
    #expect(try reader.command("REPLICAOF", "127.0.0.1", "\(primary.port)").text == "OK")
    _ = try writer.command("SET", "a", "1")
    try blockUntil("no stream") { try reader.command("GET", "a").text == "1" }
    let all = sockets()
    let accepted = all.filter { $0.localPort == primary.port }
    #expect(accepted.count { clients.contains($0.peerPort) && $0.sendsAtOnce } == clients.count)
    let link = accepted.filter { !clients.contains($0.peerPort) }
    #expect(!(accepted + all.filter { $0.peerPort == primary.port }).contains { $0.isDebugged })
    #expect(link.map(\.sendsAtOnce) == [!isDisabled])
    #expect(all.filter { $0.localPort == link.first?.peerPort }.map(\.sendsAtOnce) == [!isDisabled])
  }
}
