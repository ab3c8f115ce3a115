import TernEngine
import Testing

@testable import TernNode

/// Libraries of functions as data: in the stream of a primary, in a log, and as dumps.
struct FunctionLibraryTests {
  private static func library(_ name: String, _ value: Int) -> String {
    "#!lua name=\(name)\nredis.register_function(\"\(name)\", function() return \(value) end)"
  }

  @Test(arguments: [Session.Gates.primaryLink, .loader])
  func `libraries of a stream or a log are kept, each name once, until they are deleted`(gate: Session.Gates) {
    let host = FailoverTests.Host()
    let stream = host.connect()
    stream.gates = [gate]
    func kept() -> [String] { host.core.functions.map { String(decoding: $0, as: UTF8.self) } }
    let (old, new, other) = (Self.library("one", 1), Self.library("one", 2), Self.library("two", 3))
    _ = host.send(stream, "FUNCTION", "LOAD", old)
    _ = host.send(stream, "FUNCTION", "LOAD", other)
    _ = host.send(stream, "function", "load", "replace", new)
    #expect(kept() == [new, other])
    _ = host.send(stream, "FUNCTION", "DELETE", "one")
    #expect(kept() == [other])
    _ = host.send(stream, "FUNCTION", "FLUSH")
    #expect(kept() == [])
    #expect(
      host.core.takeEffects().allSatisfy { if case .log(_, let line) = $0 { !line.contains("CRITICAL") } else { true } }
    )
  }

  @Test func `a dump of redis-server is read, and ours is the same`() throws {
    let host = FailoverTests.Host()
    let core = host.core
    // FUNCTION DUMP of redis-server 7.0.15.
    let source = "#!lua name=one\nredis.register_function(\"f\", function() return 1 end)"
    let dump = [0xf5, 0x40, 0x44] + Array(source.utf8) + [0x0a, 0, 0xd9, 0x9c, 0x26, 0x4b, 0xde, 0x78, 0x33, 0x5d]
    #expect(try core.libraries(ofDump: dump) == [Array(source.utf8)])
    #expect(core.dump(libraries: [Array(source.utf8)]) == dump)
    #expect(try core.libraries(ofDump: core.dump(libraries: [])) == [])
    #expect(throws: CommandError("ERR DUMP payload version or checksum are wrong")) {
      try core.libraries(ofDump: dump.dropLast() + [0])
    }
    #expect(throws: CommandError("ERR DUMP payload version or checksum are wrong")) { try core.libraries(ofDump: []) }
  }

  @Test func `a dump is restored whole or not at all`() {
    let host = FailoverTests.Host()
    let client = host.connect()
    let (one, two) = (Self.library("one", 1), Self.library("two", 2))
    let both = host.core.dump(libraries: [Array(one.utf8), Array(two.utf8)])
    _ = host.send(client, "FUNCTION", "LOAD", two)
    #expect(host.core.functions.count == 1)
    let scripts = host.core.engine.scripting
    func restore(_ policy: String) -> String {
      host.core.engine.execute(client, [Array("FUNCTION".utf8), Array("RESTORE".utf8), both, Array(policy.utf8)])
      defer { client.reply.removeAll() }
      return String(decoding: client.reply.bytes, as: UTF8.self)
    }
    #expect(restore("APPEND") == "-ERR Library two already exists\r\n" && scripts.librarySources.count == 1)
    #expect(restore("REPLACE") == "+OK\r\n" && scripts.librarySources.count == 2)
    #expect(host.send(client, "FCALL", "one", "0") == ":1\r\n")
  }
}
