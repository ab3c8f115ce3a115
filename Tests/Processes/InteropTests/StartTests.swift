import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// `tern-server` where a process manager or a person starts `redis-server`.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct StartTests {
  struct Mistake: Sendable, CustomTestStringConvertible {
    var name: String
    var arguments: [String]
    var file = ""
    var input = ""
    var testDescription: String { name }

    static let all = [
      Mistake(name: "an unknown directive", arguments: ["server.conf"], file: "# a comment\n\nno-such-directive yes\n"),
      Mistake(name: "a port out of range", arguments: ["server.conf"], file: "port 70000\n"),
      Mistake(name: "a word that is none of the enumeration", arguments: ["server.conf"], file: "appendfsync maybe\n"),
      Mistake(name: "yes or no", arguments: ["server.conf"], file: "appendonly perhaps\n"),
      Mistake(name: "too few words", arguments: ["server.conf"], file: "replicaof localhost\n"),
      Mistake(name: "no databases", arguments: ["server.conf"], file: "databases 0\n"),
      Mistake(name: "a memory size", arguments: ["server.conf"], file: "repl-backlog-size 1xb\n"),
      Mistake(name: "unbalanced quotes", arguments: ["server.conf"], file: "port 1234\ndbfilename \"data\n"),
      Mistake(name: "a directory that does not exist", arguments: ["server.conf"], file: "dir /no/such/folder\n"),
      Mistake(
        name: "a password file included that does not exist", arguments: ["server.conf"],
        file: "include /no/such/file.conf\n"),
      Mistake(name: "an option without a value", arguments: ["server.conf", "--port"], file: "port 1234\n"),
      Mistake(name: "an option with a bad value", arguments: ["--appendfsync", "maybe"]),
      Mistake(name: "an unknown option", arguments: ["server.conf", "--no-such-directive", "1"], file: "port 1234\n"),
      Mistake(name: "a file that does not exist", arguments: ["/no/such/file.conf"]),
      Mistake(name: "an error on standard input", arguments: ["-"], input: "port 1234\nport x\n"),
    ]
  }

  @Test func `the server names a variable that only a Swift program reads`() async throws {
    let variables: [String] = ["TERN_CLUSTER_JOIN=127.0.0.1", "TERN_PERSISTENCE=no"]
    let server: ServerProcess = try await ServerProcess.start(
      .tern, configuration: ["appendonly no"], environment: variables)
    try await server.waitForLog("does not read the variable TERN_CLUSTER_JOIN: use the option --tern-join")
    #expect(!server.log.contains("TERN_PERSISTENCE"))
  }

  @Test func `the server warns that an empty tern-join joins no cluster`() async throws {
    let server: ServerProcess = try await ServerProcess.start(.tern, configuration: ["tern-join \"\""])
    try await server.waitForLog("tern-join is empty")
  }

  @Test(arguments: Mistake.all) func `a mistake in the configuration ends the start as redis-server's does`(
    mistake: Mistake
  ) async throws {
    let directory = try TemporaryDirectory()
    try mistake.file.write(toFile: directory.file("server.conf"), atomically: true, encoding: .utf8)
    let theirs = try await Invocation.run(.redis, mistake.arguments, input: mistake.input, in: directory)
    let ours = try await Invocation.run(.tern, mistake.arguments, input: mistake.input, in: directory)
    #expect(theirs.status == .exited(1))
    #expect(ours.status == .exited(1))
    // Tern may add a line with a remedy.
    let remedy = /(The mistake is on the command line|This process runs as user).*\n/
    #expect(ours.comparableErrors.replacing(remedy, with: "") == theirs.comparableErrors)
    #expect(ours.comparableLog == theirs.comparableLog)
    #expect(!theirs.errors.isEmpty || !theirs.output.isEmpty)
  }

  @Test func `a sentinel does not start with a user whose rules are wrong`() async throws {
    let directory = try TemporaryDirectory()
    let text = "sentinel monitor mymaster 127.0.0.1 1 1\nuser bob on >secret +nosuch\n"
    try text.write(toFile: directory.file("sentinel.conf"), atomically: true, encoding: .utf8)
    let sentinel = try await Invocation.run(.tern, ["sentinel.conf", "--sentinel"], in: directory)
    #expect(sentinel.status == .exited(1))
    #expect(sentinel.errors.contains("user: Error loading ACL rule '+nosuch' for the user named 'bob'"))
  }

  @Test func `the version and the usage are where scripts look for them`() async throws {
    let directory = try TemporaryDirectory()
    for flag in ["-v", "--version"] {
      let ours = try await Invocation.run(.tern, [flag], in: directory)
      #expect(ours.status == .exited(0))
      #expect(ours.output.contains(#/ server v=7\.4\.1 sha=\S+ malloc=\S+ bits=64 build=\S+/#), "\(ours.output)")
    }
    let theirs = try await Invocation.run(.redis, ["--help"], in: directory)
    let ours = try await Invocation.run(.tern, ["--help"], in: directory)
    #expect(ours.status == theirs.status)
    #expect(ours.errors.hasPrefix("Usage: "))
    #expect(ours.output.isEmpty == theirs.output.isEmpty)
  }

  @Test(arguments: ServerProgram.allCases)
  func `options come after the file, and standard input after both`(program: ServerProgram) async throws {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.one()
    let log = directory.file("log")
    try "port 1\nmaxclients 100\ntimeout 100\nsave 900 1\n".write(
      toFile: directory.file("server.conf"), atomically: true, encoding: .utf8)
    try "timeout 300\nappendfilename \"with a space.aof\"\n".write(
      toFile: directory.file("input"), atomically: true, encoding: .utf8)
    let arguments = [
      directory.file("server.conf"), "--port", "\(port)", "--bind", "127.0.0.1", "--maxclients 200", "--dir",
      directory.path, "--save",
      "--loglevel", "verbose", "-",
    ]
    let child = try ChildProcess(
      executable: "/bin/sh",
      arguments: ["-c", "exec \"$0\" \"$@\" < \(directory.file("input"))", try program.path()] + arguments, log: log)
    let connection = try await connectWhenUp(port) {
      if let status = child.exitStatus {
        throw TestFailure("\(status): \((try? String(contentsOfFile: log, encoding: .utf8)) ?? "")")
      }
    }
    func setting(_ name: String) async throws -> String? {
      try await connection.command("CONFIG", "GET", name).elements?.last?.text
    }
    #expect(try await setting("maxclients") == "200")
    #expect(try await setting("timeout") == "300")
    #expect(try await setting("save") == "")
    #expect(try await setting("appendfilename") == "with a space.aof")
    #expect(try await setting("loglevel") == "verbose")
    let info = InfoFields(try await connection.command("INFO", "server").text ?? "")
    #expect(info["config_file"] == directory.file("server.conf"))
    #expect(info["process_id"] == "\(child.pid)")
    #expect(await child.terminate(grace: .seconds(10)) == .exited(0))
  }

  @Test func `a burst of connections beyond the limit of open files leaves descriptors for saving`() async throws {
    let directory = try TemporaryDirectory()
    let (port, log) = (try FreePorts.one(), directory.file("log"))
    let options = ["--port", "\(port)", "--bind", "127.0.0.1", "--dir", directory.path, "--io-threads", "2"]
    let child = try ChildProcess(
      executable: "/bin/sh",
      arguments: ["-c", "ulimit -n 80; exec \"$0\" \"$@\"", try ServerProgram.tern.path()] + options, log: log)
    let connection = try await connectWhenUp(port) {
      if let status = child.exitStatus { throw TestFailure("\(status)") }
    } isReady: {
      try await $0.command("DBSIZE").integerValue == 0
    }
    // They all wait in the backlog.
    kill(child.pid, SIGSTOP)
    let burst = try? (0..<120).map { _ in try TestClient(port: port) }
    kill(child.pid, SIGCONT)
    #expect(try await connection.command("SAVE").text == "OK")
    #expect(try burst?.last?.receive().text == "ERR max number of clients reached")
    #expect(await child.terminate(grace: .seconds(10)) == .exited(0))
    #expect(try !String(contentsOfFile: log, encoding: .utf8).contains("Too many open files"))
  }

  @Test(arguments: ServerProgram.allCases) func `SIGTERM saves when there are save points, and ends with status 0`(
    program: ServerProgram
  )
    async throws
  {
    let server = try await ServerProcess.start(
      program, configuration: ["save 3600 1", "always-show-logo yes", "pidfile server.pid"])
    #expect(server.log.contains(" PID: \(server.pid)\n"))
    #expect(try String(contentsOfFile: server.directory.file("server.pid"), encoding: .utf8) == "\(server.pid)\n")
    _ = try await server.ask("SET", "a", "1")
    #expect(await server.stop() == .exited(0))
    for text in [
      "Received SIGTERM scheduling shutdown...", "User requested shutdown...",
      "Saving the final RDB snapshot before exiting.",
      "DB saved on disk", "ready to exit, bye bye...",
    ] {
      #expect(server.log.contains(text), "\(server.log)")
    }
    #expect(!FileManager.default.fileExists(atPath: server.directory.file("server.pid")))
    let again = try await server.restarted(configuration: ["save \"\""])
    #expect(try await again.ask("GET", "a") == .bulkString(Array("1".utf8)))
    #expect(again.log.contains("DB loaded from disk: "))

    // Without save points nothing is written.
    _ = try await again.ask("SET", "a", "2")
    #expect(await again.stop() == .exited(0))
    let last = try await again.restarted()
    #expect(try await last.ask("GET", "a") == .bulkString(Array("1".utf8)))
    try await last.kill()
  }

  @Test(arguments: ServerProgram.allCases) func `SHUTDOWN waits for the replicas to have everything`(
    program: ServerProgram
  ) async throws {
    let primary = try await ServerProcess.start(program)
    let replica = try await ServerProcess.start(.redis, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    try await replica.waitForLink()
    let load = try await WriteLoad(on: primary, expiring: false)
    try await load.proceed()
    try await load.stop()
    let digest = try await primary.ask("DEBUG", "DIGEST")
    #expect(await primary.stop() == .exited(0))
    #expect(primary.log.contains("1 of 1 replicas are in sync when shutting down."), "\(primary.log)")
    #expect(try await replica.ask("DEBUG", "DIGEST") == digest)
    try await replica.kill()
  }

  @Test func `a port that is in use is reported in redis-server's words`() async throws {
    let squatter = try await ServerProcess.start(.redis)
    let directory = try TemporaryDirectory()
    let arguments = ["--port", "\(squatter.port)", "--bind", "127.0.0.1"]
    let theirs = try await Invocation.run(.redis, arguments, in: directory)
    let ours = try await Invocation.run(.tern, arguments, in: directory)
    #expect(ours.status == .exited(1) && theirs.status == .exited(1))
    let expected = theirs.comparableLog.filter {
      $0.contains("Warning: Could not create") || $0.contains("Failed listening")
    }
    #expect(expected.count == 2)
    for line in expected { #expect(ours.comparableLog.contains(line), "\(line) in \(ours.output)") }
    await squatter.stop()
  }

  @Test func `a second server in the same directory does not start, and the first continues`() async throws {
    for lines in [["save 3600 1"], ["appendonly yes"]] {
      let first = try await ServerProcess.start(.tern, configuration: lines)
      _ = try await first.ask("SET", "a", "1")
      let second = try await Invocation.run(
        .tern, [first.configurationFile, "--port", "\(try FreePorts.one())"], in: try TemporaryDirectory())
      #expect(second.status == .exited(1))
      #expect(second.output.contains(first.directory.path), "\(second.output)")
      #expect(second.output.contains("give each instance its own directory"), "\(second.output)")
      #expect(try await first.ask("GET", "a") == .bulkString(Array("1".utf8)))
      // The lock ends with its process, however that ends.
      try await first.kill()
      let again = try await first.restarted()
      try await again.kill()
    }
  }

  @Test func `a server that is started twice continues on its socket, and keeps its pid file`() async throws {
    let directory = try TemporaryDirectory()
    let (socket, pid) = (directory.file("s"), directory.file("pid"))
    let first = try await ServerProcess.start(
      .tern, configuration: ["unixsocket \(socket)", "pidfile \(pid)", "save 3600 1"])
    for lines in ["--port 0", "--port \(first.port)", "--port 0 --unixsocket \(socket)2 --bind 127.0.0.1"] {
      let second = try await Invocation.run(
        .tern, [first.configurationFile] + lines.split(separator: " ").map(String.init), in: try TemporaryDirectory())
      #expect(second.status == .exited(1), "\(lines)")
      #expect(FileManager.default.fileExists(atPath: socket), "\(lines)")
      #expect(try String(contentsOfFile: pid, encoding: .utf8) == "\(first.pid)\n", "\(lines)")
    }
    #expect(await first.stop() == .exited(0))
    for path in [socket, pid, socket + "2"] { #expect(!FileManager.default.fileExists(atPath: path), "\(path)") }
  }

  @Test(arguments: [(ServerProgram.tern, ServerProgram.redis), (.redis, .tern)])
  func `a configuration file that one has rewritten is good for the other`(writer: ServerProgram, reader: ServerProgram)
    async throws
  {
    let server = try await ServerProcess.start(
      writer,
      configuration: ["# kept", "masterauth secret", "client-output-buffer-limit replica 1mb 512kb 10"],
      password: "first")
    let connection = try await server.connect()
    let changes = [
      ["maxclients", "222"], ["repl-backlog-size", "2mb"], ["save", "100 1 200 2"], ["replica-priority", "7"],
      ["appendfsync", "no"],
      ["requirepass", "quote\" and \\ and \n"], ["timeout", "17"],
    ]
    for change in changes { _ = try await connection.command("CONFIG", "SET", change[0], change[1]) }
    _ = try await connection.command("CONFIG", "REWRITE")
    func settings(_ connection: RedisConnection) async throws -> [String] {
      var found: [String] = []
      for name in changes.map({ $0[0] }) + ["masterauth", "client-output-buffer-limit", "dir", "port", "bind"] {
        found.append("\(name) \(try await connection.command("CONFIG", "GET", name).elements?.last?.text ?? "none")")
      }
      return found
    }
    let expected = try await settings(connection)
    try await server.kill()
    let file = try String(contentsOfFile: server.configurationFile, encoding: .utf8)
    #expect(file.contains("# kept"))

    // Started by hand: `start` would add to the file.
    let child = try ChildProcess(
      executable: try reader.path(), arguments: [server.configurationFile], log: server.directory.file("log2"))
    let after = try await connectWhenUp(server.port, password: "quote\" and \\ and \n") {
      if let status = child.exitStatus { throw TestFailure("\(status) with the file\n\(file)") }
    }
    #expect(try await settings(after) == expected)
    await child.terminate(grace: .seconds(10))
  }

  /// Root has all privileges, and would notice nothing; other users run all of these tests without them.
  static let dropsPrivileges = getuid() == 0 && Programs.find("setpriv") != nil

  @Test(.enabled(if: dropsPrivileges, "needs root and setpriv"))
  func `without any of root's privileges a server serves clients, follows a primary, and watches it`() async throws {
    let primary = try await ServerProcess.start(.tern)
    _ = try await primary.ask("SET", "a", "1")
    // The sentinel rewrites its file, so the directories must outlive the servers.
    var directories: [TemporaryDirectory] = []
    defer { withExtendedLifetime(directories) {} }
    func start(_ lines: [String], _ arguments: [String] = []) async throws -> (
      child: ChildProcess, connection: RedisConnection
    ) {
      let directory = try TemporaryDirectory()
      directories.append(directory)
      let port = try FreePorts.one()
      let text = (["port \(port)", "bind 127.0.0.1", "dir \(directory.path)"] + lines).joined(separator: "\n") + "\n"
      try text.write(toFile: directory.file("server.conf"), atomically: true, encoding: .utf8)
      let program = try ServerProgram.tern.path()
      let child = try ChildProcess(
        executable: try #require(Programs.find("setpriv")),
        arguments: ["--bounding-set=-all", "--inh-caps=-all", "--no-new-privs", program, directory.file("server.conf")]
          + arguments,
        log: directory.file("log"))
      let connection = try await connectWhenUp(port) {
        if let status = child.exitStatus { throw TestFailure("\(status)") }
      } isReady: {
        try await $0.command("PING").text == "PONG"
      }
      return (child, connection)
    }
    let replica = try await start(["replicaof 127.0.0.1 \(primary.port)"])
    let sentinel = try await start(["sentinel monitor mymaster 127.0.0.1 \(primary.port) 1"], ["--sentinel"])
    _ = try await waitUntil("the data", within: .seconds(20)) { () -> Attempt<Bool> in
      let text = try await replica.connection.command("GET", "a").text
      return text == "1" ? .done(true) : .missing(text ?? "nothing")
    }
    _ = try await waitUntil("the sentinel's link", within: .seconds(20)) { () -> Attempt<Bool> in
      let words =
        try await sentinel.connection.command("SENTINEL", "MASTER", "mymaster").elements?.compactMap(\.text) ?? []
      let index = words.firstIndex(of: "flags").map { $0 + 1 } ?? words.endIndex
      return index < words.endIndex && words[index] == "master" ? .done(true) : .missing("\(words)")
    }
    for child in [replica.child, sentinel.child] { await child.terminate(grace: .seconds(10)) }
    try await primary.kill()
  }
}
