import Testing

@testable import TernEngine

/// Long-running scripts: which clients get an error, who may end the script, and what state remains. The engine's clock
/// advances by a microsecond on every reading.
struct LongScriptTests {
  private let server = ServerTestEngine()
  /// Some milliseconds.
  private let wait = "for i = 1, 3000 do redis.call('GET', 'none') end "
  private var forever: String { "redis.call('SET', 'k', 'half') \(wait) while true do end" }

  /// The replies to another client while a script runs.
  private final class Witness {
    var phases: [String] = []
    var replies: [String] = []
  }

  /// Sends requests of `other` as soon as a script has been running for a millisecond.
  private func whileScriptRuns(_ other: ServerTestClient, _ requests: [[String]]) -> Witness {
    let witness = Witness()
    var left = requests
    server.engine.scripting.settings.busyMilliseconds = 1
    server.engine.scripting.onLongScript = { [server] phase in
      switch phase {
      case .begins(let line): witness.phases.append(String(line.prefix(20)))
      case .goesOn: break
      case .ends: witness.phases.append("ends")
      }
      guard case .goesOn = phase, !left.isEmpty else { return }
      let bytes = RESPCommand.encode(left.removeFirst().map { Array($0.utf8) })
      let consumed = bytes.withUnsafeBytes { server.engine.executeBesideScript(other.session, $0) }
      witness.replies.append(consumed == 0 ? "(later)" : String(decoding: other.session.reply.bytes, as: UTF8.self))
      other.session.reply.removeAll()
    }
    return witness
  }

  @Test func `other clients get BUSY, and SCRIPT KILL undoes the writes of the script`() {
    let other = server.connect()
    other.send("SET", "k", "before")
    let busy = "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n"
    let witness = whileScriptRuns(
      other,
      [
        ["GET", "k"], ["MULTI"], ["SET", "k", "x"], ["DISCARD"], ["FUNCTION", "KILL"], ["FUNCTION", "STATS"],
        ["SCRIPT", "KILL"],
      ])
    let reply = server.connect().text("EVAL", forever, "0")
    #expect(
      reply.hasPrefix("ERR Script killed by user with SCRIPT KILL... script: ")
        && reply.hasSuffix(", on @user_script:1."))
    #expect(witness.replies == [busy, "+OK\r\n", busy, "+OK\r\n", busy, busy, "+OK\r\n"])
    #expect(witness.phases == ["Slow script detected", "ends"])
    #expect(other.send("GET", "k") == bulk("before"))
    #expect(other.text("SCRIPT", "KILL") == "NOTBUSY No scripts in execution right now.")
  }

  @Test func `a function is ended by FUNCTION KILL, and FUNCTION STATS shows it`() {
    let other = server.connect()
    other.send(
      "FUNCTION", "LOAD",
      """
      #!lua name=lib\nredis.register_function('f', function() \(wait) while true do pcall(function() while true do \
      end end) end end)
      """
    )
    let witness = whileScriptRuns(other, [["SCRIPT", "KILL"], ["FUNCTION", "STATS"], ["FUNCTION", "KILL"]])
    #expect(
      server.connect().text("FCALL", "f", "0", "a")
        == "ERR Script killed by user with SCRIPT KILL... script: f, on @user_function:2.")
    #expect(
      witness.replies.first
        == "-BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.\r\n")
    #expect(witness.replies[1].contains("$4\r\nname\r\n$1\r\nf\r\n$7\r\ncommand\r\n*4\r\n$5\r\nFCALL\r\n"))
    #expect(witness.replies.last == "+OK\r\n")
    #expect(!String(describing: other.send("FUNCTION", "STATS")).contains("command"))
  }

  @Test func `a script ends by itself at tern-script-time-limit, also within slow commands`() {
    let client = server.connect()
    server.engine.scripting.settings.millisecondsMax = 1
    #expect(
      client.text("EVAL", forever, "0").hasPrefix(
        "ERR the script has taken longer than tern-script-time-limit allows script: "))
    #expect(
      client.text("EVAL", "while true do pcall(redis.call, 'GET', 'k') end", "0").hasPrefix(
        "ERR the script has taken longer"))
    #expect(client.send("EXISTS", "k") == .integer(0))
    server.engine.scripting.settings.millisecondsMax = 0
    #expect(client.text("EVAL", "while true do end", "0").hasSuffix(", on @user_script:1."))
    server.engine.scripting.settings.millisecondsMax = nil
    #expect(client.send("EVAL", "return 1", "0") == .integer(1))
  }

  @Test func `a client without a password gets NOAUTH, and can still log in`() {
    let client = server.connect()
    server.engine.access.setDefaultPassword(Array("secret".utf8))
    let witness = whileScriptRuns(server.connect(), [["SCRIPT", "KILL"], ["AUTH", "secret"], ["SCRIPT", "KILL"]])
    #expect(client.text("EVAL", forever, "0").hasPrefix("ERR Script killed"))
    #expect(witness.replies == ["-NOAUTH Authentication required.\r\n", "+OK\r\n", "+OK\r\n"])
  }

  @Test func `a script from the primary always runs to its end`() {
    let primary = server.connect()
    primary.session.gates.insert(.primaryLink)
    let witness = whileScriptRuns(server.connect(), [["SCRIPT", "KILL"]])
    server.engine.scripting.settings.millisecondsMax = 1
    primary.send("EVAL", "for i = 1, 5000 do redis.call('GET', 'k') end redis.call('SET', 'k', 'v')", "0")
    #expect(witness.replies.first?.hasPrefix("-UNKILLABLE") == true)
    primary.session.gates.remove(.primaryLink)
    #expect(primary.send("GET", "k") == bulk("v"))
  }
}
