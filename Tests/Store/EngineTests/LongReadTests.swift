import Testing

@testable import TernEngine

/// Long-running scripts that only read. The engine's clock advances by a microsecond on every reading, and one in eight
/// of a script's short commands is timed, so about ten thousand commands are enough.
struct LongReadTests {
  private final class Driver {}
  private final class Reads { var all: [LongRead] = [] }

  private let server = ServerTestEngine()
  private let reads = Reads()
  private let client: ServerTestClient
  private let driver = Driver()
  private let wait = "for i = 1, 40000 do redis.call('GET', 'k') end "

  init() {
    client = server.connect()
    client.session.driver = driver
    server.engine.scripting.onLongRead = { [reads] in reads.all.append($0) }
    client.send("SET", "k", "before")
  }

  private func run(_ read: LongRead) -> LongRead.Outcome {
    read.run(
      CommandTable(Scripting.snapshotCommands(TestEngine.commands)),
      monotonicNanoseconds: server.engine.monotonicNanoseconds)
  }

  @Test func `a restricted user's script stays where its keys are checked`() {
    client.send("ACL", "SETUSER", "ada", "on", ">p", "+@all", "~a")
    let ada = server.connect()
    ada.session.driver = driver
    ada.send("AUTH", "ada", "p")
    let script = "for i = 1, 40000 do redis.call('GET', 'a') end return redis.call('GET', 'k')"
    #expect(ada.text("EVAL_RO", script, "0").hasPrefix("ERR ACL failure in script: No permissions to access a key"))
    #expect(reads.all.isEmpty)
  }

  @Test(arguments: [["EVAL_RO"], ["EVAL", "#!lua flags=no-writes\n"], ["EVALSHA_RO"], ["FCALL_RO"], ["FCALL"]])
  func `it restarts on a snapshot, and returns the same result as in place`(form: [String]) throws {
    let body =
      "redis.call('SELECT', 0) " + wait
      + "return {redis.call('GET', 'k'), redis.call('TIME')[1], tostring(math.random()), redis.pcall('SET', 'k', 1)}"
    func send(_ client: ServerTestClient) -> [RESPValue] {
      var script = (form.count > 1 ? form[1] : "") + body
      if form[0].hasPrefix("EVALSHA") { script = client.text("SCRIPT", "LOAD", script) }
      if form[0].hasPrefix("FCALL") {
        client.send(
          "FUNCTION", "LOAD",
          """
          #!lua name=l\nredis.register_function{function_name='f', callback=function() \(body) end, \
          flags={'no-writes'}}
          """
        )
        script = "f"
      }
      return client.sendAll([form[0], script, "0", "argument"].map { Array($0.utf8) })
    }
    let inPlace = ServerTestEngine().connect()
    inPlace.send("SET", "k", "before")
    let expected = send(inPlace)
    #expect(expected.count == 1)

    #expect(send(client) == [])
    let read = try #require(reads.all.first)
    #expect(client.session.gates.contains(.blocked))
    server.connect().send("SET", "k", "after")
    server.engine.complete(read, run(read))
    #expect(client.received() == expected)
    #expect(client.send("GET", "k") == bulk("after"))
  }

  @Test func `a function keeps the variables of its library, however long it runs`() {
    let count: String = "callback=function(_, a) n = n + 1 if a[1] then \(wait) end return n end, flags={'no-writes'}"
    client.send("FUNCTION", "LOAD", "#!lua name=l\nlocal n = 0 redis.register_function{function_name='f', \(count)}")
    #expect(client.send("FCALL_RO", "f", "0") == .integer(1))
    #expect(client.send("FCALL_RO", "f", "0", "long") == .integer(2))
    #expect(client.send("FCALL_RO", "f", "0") == .integer(3))
  }

  @Test func `behind a closed gate it stays, since a snapshot has no gates`() {
    server.engine.gates.insert(.notLeader)
    let script: String = "for i = 1, 40000 do redis.call('PING') end return redis.call('GET', 'k')"
    #expect(client.text("EVAL_RO", script, "0").hasPrefix("NOLEADER"))
  }

  @Test func `one that asks for more than data runs in place after all`() throws {
    #expect(
      client.sendAll(["EVAL_RO", wait + "return redis.call('COMMAND', 'COUNT')", "0"].map { Array($0.utf8) }) == [])
    let read = try #require(reads.all.first)
    let outcome = run(read)
    guard case .needsNode = outcome else {
      Issue.record("\(outcome)")
      return
    }
    server.engine.complete(read, outcome)
    #expect(client.received() == [client.send("COMMAND", "COUNT")])
    #expect(reads.all.count == 1)
  }

  @Test func `SCRIPT KILL ends it, and so does the end of its client`() throws {
    let endless = ["EVAL_RO", wait + "while true do end", "0"].map { Array($0.utf8) }
    #expect(client.sendAll(endless) == [])
    let other = server.connect()
    #expect(other.text("FUNCTION", "KILL") == "NOTBUSY No scripts in execution right now.")
    #expect(other.send("SCRIPT", "KILL") == okReply)
    let read = try #require(reads.all.first)
    server.engine.complete(read, run(read))
    #expect(client.received().first?.text?.hasPrefix("ERR Script killed by user with SCRIPT KILL... script: ") == true)
    #expect(other.text("SCRIPT", "KILL") == "NOTBUSY No scripts in execution right now.")

    #expect(client.sendAll(endless) == [])
    server.engine.closeSession(client.session)
    let abandoned = try #require(reads.all.last)
    #expect(abandoned.stopRequest.reason == .killed)
    server.engine.complete(abandoned, run(abandoned))
  }

  @Test func `what writes, has logged, is in a transaction or has no connection stays`() {
    let plain = wait + "return 1"
    #expect(client.send("EVAL", plain, "0") == .integer(1))
    #expect(client.send("EVAL_RO", "redis.log(redis.LOG_DEBUG, 'x') " + plain, "0") == .integer(1))
    #expect(server.connect().send("EVAL_RO", plain, "0") == .integer(1))
    client.send("MULTI")
    client.send("EVAL_RO", plain, "0")
    #expect(client.send("EXEC") == .array([.integer(1)]))
    #expect(reads.all.isEmpty)
  }
}
