import TernEngine
import Testing

@testable import TernNode
@testable import TernReplication

/// `tern-repl-backpressure` beside a replica whose snapshot is still on its way.
struct BackpressureTests {
  @Test func `writers wait again and again for a full sync that moves, but not for one that is stuck`() throws {
    let host = FailoverTests.Host { ($0.ternReplBackpressure, $0.ternReplBackpressureTimeout) = (1000, 500) }
    let (writer, replica) = (host.connect(), host.connect("127.0.0.1:2000"))
    _ = host.send(replica, "REPLCONF", "capa", "eof", "capa", "psync2")
    _ = host.send(replica, "PSYNC", "?", "-1")
    host.tick()
    try #require(host.core.downstream.replicas.first?.holdsLog == true)
    #expect(host.send(writer, "SET", "a", String(repeating: "x", count: 2000)) == "+OK\r\n")
    for _ in 0..<3 {
      host.tick()
      #expect(host.send(writer, "INCR", "n") == "")
      for _ in 0..<5 { host.tick() }
      #expect(!writer.gates.contains(.blocked))
      writer.reply.removeAll()
    }
    for _ in 0..<30 { host.tick() }
    #expect(host.send(writer, "INCR", "n") == ":4\r\n")
  }
}
