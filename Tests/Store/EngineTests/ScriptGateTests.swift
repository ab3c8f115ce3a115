import Testing

@testable import TernEngine

/// A script gets no further than its caller would.
@Suite struct ScriptGateTests {
  private static let read: String = "return redis.call('GET', KEYS[1])"
  private let test: TestEngine = TestEngine()

  init() {
    test.ask("SET lock alice")
    test.engine.settings.notLeaderText = "NOLEADER no"
    test.engine.settings.emptyStartText = "EMPTYSTART no"
  }

  @Test(arguments: ["NOLEADER", "EMPTYSTART"])
  func `a node that refuses GET refuses it in every kind of script`(code: String) {
    let sha1: String = test.send("SCRIPT", "LOAD", Self.read).plain
    let library: String = """
      #!lua name=locks
      redis.register_function{function_name='holder', callback=function(keys) return redis.call('GET', keys[1]) end, \
      flags={'no-writes'}}
      """
    #expect(test.send("FUNCTION", "LOAD", library).plain == "locks")
    test.engine.gates.insert(code == "NOLEADER" ? .notLeader : .emptyStart)
    let routes: [(command: String, script: String)] = [
      ("EVAL", Self.read), ("EVAL", "#!lua flags=no-writes\n" + Self.read),
      ("EVAL", "return redis.pcall('GET', KEYS[1])"),
      ("EVAL_RO", Self.read), ("EVALSHA", sha1), ("FCALL", "holder"), ("FCALL_RO", "holder"),
    ]
    for route in routes {
      #expect(test.send(route.command, route.script, "1", "lock").plain.hasPrefix(code), "\(route)")
    }
    test.ask("MULTI")
    test.send("EVAL", Self.read, "1", "lock")
    #expect(test.ask("EXEC").hasPrefix("[\(code)"))
    #expect(test.send("EVAL", "return 7", "0").plain == "7")
  }

  @Test func `a client that accepts old data may read them in a script`() {
    test.engine.gates.insert(.notLeader)
    #expect(test.ask("CLIENT DURABILITY ASYNC") == "OK")
    #expect(test.send("EVAL", Self.read, "1", "lock").plain == "alice")
  }

  @Test func `a script that was meant for the debugger does not run`() {
    let script: String = "return redis.call('DEL', 'lock')"
    #expect(test.ask("SCRIPT DEBUG YES").hasPrefix("ERR"))
    #expect(test.send("EVAL", script, "0").plain.hasPrefix("ERR The script was not run"))
    #expect(test.ask("GET lock") == "alice")
    #expect(test.send("EVAL", script, "0").plain == "1")
    test.ask("SCRIPT DEBUG SYNC")
    test.ask("SCRIPT DEBUG NO")
    #expect(test.send("EVAL", script, "0").plain == "0")
  }
}
