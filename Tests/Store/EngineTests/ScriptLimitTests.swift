import TestSupport
import Testing

@testable import TernEngine

/// The memory and time that scripts and libraries use.
@Suite struct ScriptLimitTests {
  private let server: ServerTestEngine = ServerTestEngine()
  private let client: ServerTestClient

  init() { client = server.connect() }

  private static func library(_ name: String) -> String {
    """
    #!lua name=\(name)\nlocal text = '\(String(repeating: "x", count: 2000))' redis.register_function('\(name)', \
    function() return #text end)
    """
  }

  @Test(.long, arguments: ["return t", "return cjson.encode(t)"])
  func `the time limit ends work on a table that contains another one many times`(end: String) {
    server.engine.scripting.settings.millisecondsMax = 1
    let script: String = "local t = {1} for i = 1, 40 do t = {t, t} end " + end
    #expect(client.text("EVAL", script, "0").contains("time"))
    #expect(client.send("EVAL", "return 1", "0") == .integer(1))
  }

  @Test func `a command's reply counts against the memory of its script`() {
    server.engine.scripting.settings.bytesMax = 8 << 20
    client.send("SETRANGE", "k", "1000000", "x")
    let script: String = "local keys = {} for i = 1, 5000 do keys[i] = 'k' end return #redis.call('MGET', unpack(keys))"
    #expect(client.text("EVAL", script, "0").contains("memory"))
    #expect(client.send("EVAL", "return #redis.call('GET', 'k')", "0") == .integer(1_000_001))
  }

  @Test(.long) func `replacing a library again and again takes no more memory`() {
    func heapBytes(after count: Int) -> Int {
      for _ in 0..<count { client.send("FUNCTION", "LOAD", "REPLACE", Self.library("one")) }
      return ScriptMemory(server.engine.scripting).interpreterBytes
    }
    let early: Int = heapBytes(after: 2000)
    #expect(heapBytes(after: 6000) < early + (4 << 20))
    #expect(client.send("FCALL", "one", "0") == .integer(2000))
  }

  @Test func `names stay unique while libraries come and go`() {
    for name in ["a", "b", "c"] { client.send("FUNCTION", "LOAD", Self.library(name)) }
    let rival: String = "#!lua name=d\nredis.register_function('B', function() return 1 end)"
    #expect(client.text("FUNCTION", "LOAD", rival) == "ERR Function B already exists")
    client.send("FUNCTION", "DELETE", "b")
    #expect(client.text("FUNCTION", "LOAD", rival) == "d")
    #expect(client.send("FCALL", "b", "0") == .integer(1))
    #expect(client.text("FCALL", "a", "x") == "ERR Bad number of keys provided")
  }

  @Test func `a key that a script only names is not tracked`() {
    client.send("HELLO", "3")
    client.send("CLIENT", "TRACKING", "ON")
    client.send("EVAL_RO", "return redis.call('GET', KEYS[1])", "2", "read", "named")
    let writer: ServerTestClient = server.connect()
    writer.send("SET", "named", "1")
    #expect(client.received().isEmpty)
    writer.send("SET", "read", "1")
    #expect(client.received().count == 1)
  }

  @Test func `a script gets an unsorted set in order`() {
    client.send("SADD", "s", "c", "a", "d", "b")
    #expect(client.send("EVAL", "return redis.call('SORT', 's', 'BY', 'nosort')", "0").plain == "[a, b, c, d]")
  }
}
