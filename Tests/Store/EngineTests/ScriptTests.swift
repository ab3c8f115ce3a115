import Testing

@testable import TernEngine

/// EVAL and similar commands: what a script may do, what it sees, and what remains after it.
struct ScriptTests {
  private let server = ServerTestEngine()

  @Test func `a script gets keys and arguments, calls commands, and answers in every type`() {
    let client = server.connect()
    #expect(
      client.send("EVAL", "return {KEYS[1], ARGV[1], #KEYS, #ARGV}", "1", "k", "a", "b")
        == .array([bulk("k"), bulk("a"), .integer(1), .integer(2)]))
    #expect(client.send("EVAL", "return redis.call('SET', KEYS[1], ARGV[1])", "1", "k", "v") == okReply)
    #expect(client.send("EVAL", "return redis.call('GET', KEYS[1])", "1", "k") == bulk("v"))
    #expect(client.send("EVAL", "return redis.call('GET', 'none')", "0") == .null)
    #expect(
      client.send("EVAL", "return {1, 2.9, 'three', true, false, {4}}", "0")
        == .array([.integer(1), .integer(2), bulk("three"), .integer(1), .null, .array([.integer(4)])]))
    #expect(client.send("EVAL", "return {1, nil, 3}", "0") == .array([.integer(1)]))
    #expect(client.send("EVAL", "return redis.status_reply('FINE')", "0") == .simpleString(Array("FINE".utf8)))
  }

  @Test func `an error ends the script, names its line, and keeps earlier writes`() {
    let client = server.connect()
    client.send("RPUSH", "list", "a")
    #expect(
      client.text("EVAL", "redis.call('SET', 'before', 1)\nredis.call('INCR', 'list')", "0").hasPrefix(
        "WRONGTYPE Operation against a key holding the wrong kind of value script: "))
    #expect(
      client.text("EVAL", "redis.call('SET', 'before', 1)\nredis.call('INCR', 'list')", "0").hasSuffix(
        ", on @user_script:2."))
    #expect(client.send("GET", "before") == bulk("1"))
    #expect(
      client.send("EVAL", "return redis.pcall('INCR', 'list').err", "0")
        == bulk("WRONGTYPE Operation against a key holding the wrong kind of value"))
    #expect(
      client.text("EVAL", "return (", "0")
        == "ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'")
  }

  @Test(arguments: ["error('no')", "return redis.error_reply('NO')", "return redis.pcall('NOSUCH')"])
  func `with the flag, a script that returns an error is undone`(end: String) {
    let client = server.connect()
    guard case .error = client.send("EVAL", "#!lua flags=tern-undo-on-error\nredis.call('SET', 'a', 1) \(end)", "0")
    else {
      Issue.record("no error")
      return
    }
    #expect(client.send("EXISTS", "a") == .integer(0))
  }

  @Test func `MONITOR shows a script and then its calls`() {
    let monitor = server.connect()
    monitor.send("MONITOR")
    let client = server.connect()
    let sha = client.text("SCRIPT", "LOAD", "return redis.call('GET', KEYS[1])")
    client.send("EVAL", "return redis.call('SET', KEYS[1], 'v')", "1", "k")
    client.send("EVALSHA", sha, "1", "k")
    let lines = monitor.received().compactMap(\.text).filter { !$0.contains("SCRIPT") }
    #expect(
      lines.map { $0.split(separator: "] ", maxSplits: 1).last.map(String.init) ?? "" } == [
        #""EVAL" "return redis.call('SET', KEYS[1], 'v')" "1" "k""#, #""SET" "k" "v""#, #""EVALSHA" "\#(sha)" "1" "k""#,
        #""GET" "k""#,
      ])
  }

  @Test(arguments: [
    "error({'a'})", "error({})", "error()", "error(nil)", "error(function() end)", "return redis.error_reply('')",
  ])
  func `an error of any kind is an error reply, and the next script runs`(script: String) {
    let client = server.connect()
    guard case .error = client.send("EVAL", script, "0") else {
      Issue.record("no error")
      return
    }
    #expect(client.send("EVAL", "return 1", "0") == .integer(1))
  }

  @Test func `scripts are found by their SHA1 until they are flushed`() {
    let client = server.connect()
    let sha = client.text("SCRIPT", "LOAD", "return ARGV[1]")
    #expect(sha == "098e0f0d1448c0a81dafe820f66d460eb09263da")
    #expect(client.send("EVALSHA", sha.uppercased(), "0", "x") == bulk("x"))
    #expect(client.send("SCRIPT", "EXISTS", sha, "none") == .array([.integer(1), .integer(0)]))
    #expect(client.send("SCRIPT", "SHOW", sha) == bulk("return ARGV[1]"))
    client.send("SCRIPT", "FLUSH")
    #expect(client.text("EVALSHA", sha, "0") == "NOSCRIPT No matching script. Please use EVAL.")
  }

  @Test func `of scripts that clients only evaluate the last used are kept, and all that were loaded`() {
    let client = server.connect()
    let loaded = client.text("SCRIPT", "LOAD", "return 'loaded'")
    for i in 0..<ScriptCache.evaluatedMax + 50 {
      #expect(client.send("EVAL", "return \(i)", "0") == .integer(Int64(i)))
    }
    #expect(client.send("EVALSHA", loaded, "0") == bulk("loaded"))
    #expect(server.engine.scripting.evictedScripts == 50)
    #expect(server.engine.scripting.scripts?.cache.count == ScriptCache.evaluatedMax + 1)
  }

  @Test func `a script stays if its last use was by its text, and an earlier one by its SHA1`() {
    let client = server.connect()
    func sha1(_ text: String) -> String { Hex.text(SHA1.digest(text.utf8)) }
    client.send("EVAL", "return 'kept'", "0")
    client.send("EVALSHA", sha1("return 'kept'"), "0")
    for i in 1..<ScriptCache.evaluatedMax { client.send("EVAL", "return \(i)", "0") }
    client.send("EVAL", "return 'kept'", "0")
    for i in 1...200 { #expect(client.send("EVALSHA", sha1("return \(i)"), "0") == .integer(Int64(i))) }
    for i in 1...10 { client.send("EVAL", "return -\(i)", "0") }
    #expect(server.engine.scripting.evictedScripts == 10)
    #expect(client.send("EVALSHA", sha1("return 'kept'"), "0") == bulk("kept"))
  }

  @Test func `the writes of a script are one unit of effects`() {
    let client = server.connect()
    let log = server.engine.log
    log.isActive = true
    let start = log.endOffset
    client.send("EVAL", "redis.call('SET', 'a', 1) redis.call('INCR', 'a') return redis.call('GET', 'a')", "0")
    client.send("EVAL", "return redis.call('GET', 'a')", "0")
    client.send("EVAL", "redis.set_repl(redis.REPL_NONE) redis.call('SET', 'b', 1)", "0")
    let written = String(decoding: log.bytes(from: start) ?? [], as: UTF8.self).split(separator: "\r\n").filter {
      !$0.hasPrefix("*") && !$0.hasPrefix("$")
    }
    #expect(written == ["MULTI", "SELECT", "0", "SET", "a", "1", "INCRBY", "a", "1", "EXEC"])
  }

  @Test func `a script that is all or nothing leaves nothing if it fails`() {
    let client = server.connect()
    client.send("SET", "k", "before")
    let log = server.engine.log
    log.isActive = true
    let start = log.endOffset
    let script =
      "#!lua flags=tern-undo-on-error\nredis.call('SET', 'k', 'after') redis.call('SET', 'new', 1) error('stop')"
    #expect(client.text("EVAL", script, "0").hasPrefix("ERR user_script:2: stop"))
    #expect(client.send("GET", "k") == bulk("before") && client.send("EXISTS", "new") == .integer(0))
    #expect(log.endOffset == start)
    server.engine.scripting.settings.undoesOnError = true
    #expect(client.text("EVAL", "redis.call('DEL', 'k') error('stop')", "0").hasPrefix("ERR user_script:1: stop"))
    #expect(client.send("GET", "k") == bulk("before"))
  }

  @Test func `no setting lets a script run another one`() {
    let client = server.connect()
    server.engine.scripting.settings.allowsAllCommands = true
    for command in ["'EVAL', 'return 1', 0", "'SCRIPT', 'LOAD', 'return 1'", "'FUNCTION', 'FLUSH'", "'FCALL', 'f', 0"] {
      #expect(
        client.text("EVAL", "return redis.pcall(\(command))", "0")
          == "ERR This Redis command is not allowed from script")
    }
  }

  @Test func `a read-only script that writes gets an error`() {
    let client = server.connect()
    let refusal = "ERR Write commands are not allowed from read-only scripts."
    #expect(client.text("EVAL_RO", "return redis.call('SET', 'k', 'v')", "0").hasPrefix(refusal))
    #expect(client.text("EVAL", "#!lua flags=no-writes\nreturn redis.pcall('SET', 'k', 'v')", "0") == refusal)
    #expect(
      client.text("EVAL_RO", "#!lua\nreturn 1", "0")
        == "ERR Can not execute a script with write flag using *_ro command.")
    #expect(client.send("EXISTS", "k") == .integer(0))
  }

  @Test func `a script selects databases and protocols for itself alone`() {
    let client = server.connect()
    #expect(
      client.send("EVAL", "redis.setresp(3) redis.call('SELECT', 1) return redis.call('SET', 'k', 'one')", "0")
        == okReply)
    #expect(client.send("GET", "k") == .null)
    client.send("HSET", "h", "f", "v")
    #expect(client.send("EVAL", "return redis.call('HGETALL', 'h')", "0") == .array([bulk("f"), bulk("v")]))
  }

  @Test func `functions are called by name, share their library's variables, and are removed with it`() {
    let client = server.connect()
    let counter =
      """
      #!lua name=counter\nlocal n = 0\nredis.register_function('up', function(keys, args) n = n + 1 return {n, \
      keys[1], args[1]} end)
      """
    #expect(client.send("FUNCTION", "LOAD", counter) == bulk("counter"))
    #expect(client.send("FCALL", "up", "1", "k", "a") == .array([.integer(1), bulk("k"), bulk("a")]))
    #expect(client.send("FCALL", "UP", "0") == .array([.integer(2)]))
    #expect(client.text("FUNCTION", "LOAD", counter) == "ERR Library 'counter' already exists")
    #expect(
      client.text("FUNCTION", "LOAD", "#!lua name=x\nredis.call('SET', 'k', 'v')").hasPrefix(
        "ERR Error registering functions: "))
    #expect(client.send("FCALL", "up", "0") == .array([.integer(3)]))
    client.send("FUNCTION", "DELETE", "counter")
    #expect(client.text("FCALL", "up", "0") == "ERR Function not found")
  }

  @Test func `libraries that were loaded with the data are compiled on first use, and kept if they are invalid`() {
    let good = Array("#!lua name=good\nredis.register_function('f', function() return 1 end)".utf8)
    let bad = Array("#!lua name=bad\nreturn (".utf8)
    server.engine.scripting.replaceLibraries([good, bad])
    #expect(server.engine.scripting.scripts == nil)
    #expect(server.connect().send("FCALL", "f", "0") == .integer(1))
    #expect(server.delegate.lines.map { $0.contains("library 'bad' cannot be used") } == [true])
    #expect(server.engine.scripting.librarySources == [good, bad])
  }

  @Test func `a script sees one moment, and does not wait`() {
    let client = server.connect()
    let script =
      """
      local a = redis.call('TIME') for i = 1, 1e5 do end local b = redis.call('TIME') return a[1] == b[1] and a[2] \
      == b[2]
      """
    #expect(client.send("EVAL", script, "0") == .integer(1))
    #expect(client.send("EVAL", "return redis.call('BLPOP', 'none', 0)", "0") == .null)
    #expect(client.send("EVAL", "return redis.call('xread', 'BLOCK', 0, 'STREAMS', 's', '$')", "0") == .null)
    client.send("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM")
    #expect(
      client.send("EVAL", "return redis.call('xreadgroup', 'GROUP', 'g', 'c', 'BLOCK', 0, 'STREAMS', 's', '>')", "0")
        == .null)
  }

  @Test func `a script can measure its own time`() {
    #expect(server.connect().send("EVAL", "local a = os.clock() return a >= 0 and os.clock() > a", "0") == .integer(1))
  }

  @Test func `commands that a script may not call count as rejected`() throws {
    let client = server.connect()
    client.send(
      "EVAL", "redis.call('SET', 'k', 1) redis.pcall('SET', 'k') redis.pcall('LPUSH', 'k', 1) redis.pcall('MULTI')", "0"
    )
    let records = Dictionary(uniqueKeysWithValues: server.engine.table.records.map { ($0.fullName, $0) })
    let set = try #require(records["set"])
    #expect(set.calls == 1 && set.rejected == 1 && set.failed == 0)
    #expect(records["lpush"]?.failed == 1 && records["multi"]?.rejected == 1)
  }

  @Test func `on a replica whose data are too old, only scripts run that say they may`() {
    let client = server.connect()
    server.engine.gates.insert(.stale)
    #expect(client.text("EVAL", "return 1", "0").hasPrefix("MASTERDOWN "))
    #expect(client.text("EVALSHA", "none", "0").hasPrefix("NOSCRIPT "))
    #expect(client.send("EVAL", "#!lua flags=no-writes,allow-stale\nreturn 1", "0") == .integer(1))
  }

  @Test func `the interpreter, scripts and libraries are a part of the memory in use`() {
    let client = server.connect()
    server.engine.measureMemory()
    #expect(server.engine.memory.scripts == ScriptMemory())
    let before = server.engine.usedMemory
    client.send("SCRIPT", "LOAD", "return 1 --" + String(repeating: "x", count: 10_000))
    client.send(
      "FUNCTION", "LOAD",
      "#!lua name=x\nredis.register_function('f', function() end) redis.register_function('g', function() end)")
    server.engine.measureMemory()
    let use = server.engine.memory.scripts
    #expect(use.scriptCount == 1 && use.libraryCount == 1 && use.functionCount == 2)
    #expect(use.scriptBytes > 10_000 && use.interpreterBytes > 0 && use.libraryBytes > 0)
    #expect(server.engine.usedMemory >= before + use.interpreterBytes + use.scriptBytes + use.libraryBytes)
  }
}
