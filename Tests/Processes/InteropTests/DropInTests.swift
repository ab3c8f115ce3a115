import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Features of redis-server that production setups rely on, besides its start and its commands.
@Suite(.long, .serialized, .timeLimit(.minutes(10))) struct DropInTests {
  @Test(arguments: ServerProgram.allCases)
  func `commands have the names that the configuration gives them, and the data outlive that`(program: ServerProgram)
    async throws
  {
    let renames = [
      "rename-command FLUSHALL \"\"", "rename-command CONFIG cfg-7f3a", "rename-command SET put",
      "rename-command GET set",
    ]
    let server = try await ServerProcess.start(
      program, configuration: ["appendonly yes", "appendfsync always"] + renames)
    let connection = try await server.connect()
    #expect(try await connection.command("put", "a", "1").text == "OK")
    #expect(try await connection.command("set", "a").text == "1")
    #expect(try await connection.command("CFG-7F3A", "GET", "appendonly").elements?.last?.text == "yes")
    for gone in [["FLUSHALL"], ["CONFIG", "GET", "port"], ["GET", "a"]] {
      #expect(
        try await connection.send(gone.map { Array($0.utf8) }).text?.hasPrefix("ERR unknown command '\(gone[0])'")
          == true)
    }
    #expect(
      try await connection.command("COMMAND", "INFO", "flushall", "config").elements?.allSatisfy { $0.elements == nil }
        == true)
    #expect(
      try await connection.command("COMMAND", "INFO", "cfg-7f3a").elements?.first?.elements?.first?.text == "config")
    guard program == .tern else { return try await server.kill() }

    // Redis logs the new names, and then refuses files with the old ones. Tern always logs the old ones.
    let plain = try await ServerProcess.start(.redis, configuration: ["replicaof 127.0.0.1 \(server.port)"])
    try await plain.waitForLink()
    _ = try await connection.command("put", "b", "2")
    try await plain.wait("the write", within: .seconds(20)) {
      try await plain.ask("GET", "b").text == "2" ? nil : "not yet"
    }
    let follower = try await ServerProcess.start(.tern, configuration: ["replicaof 127.0.0.1 \(plain.port)"] + renames)
    try await follower.waitForLink()
    _ = try await connection.command("put", "c", "3")
    try await follower.wait("the write", within: .seconds(20)) {
      try await follower.ask("set", "c").text == "3" ? nil : "not yet"
    }
    for process in [plain, follower, server] { try await process.kill() }
    let again = try await server.restarted()
    #expect(try await again.ask("set", "a").text == "1")
    try await again.kill()
  }

  @Test func `a command cannot be renamed to one that exists, nor from one that does not`() async throws {
    let directory = try TemporaryDirectory()
    for line in ["rename-command CONFIG get", "rename-command nosuch x"] {
      try "port 0\n\(line)\n".write(toFile: directory.file("server.conf"), atomically: true, encoding: .utf8)
      let theirs = try await Invocation.run(.redis, ["server.conf"], in: directory)
      let ours = try await Invocation.run(.tern, ["server.conf"], in: directory)
      #expect(ours.status == .exited(1) && theirs.status == .exited(1))
      #expect(ours.comparableErrors == theirs.comparableErrors)
    }
  }

  @Test(arguments: ServerProgram.allCases)
  func `an HTTP request ends its connection before its body is executed`(program: ServerProgram) async throws {
    let server = try await ServerProcess.start(program)
    for first in ["POST", "host:"] {
      let connection = try await server.connect()
      await #expect(throws: RedisClientError.self) {
        try await connection.pipeline([[first, "/", "HTTP/1.1"], ["SET", "a", "1"]])
      }
    }
    #expect(try await server.ask("EXISTS", "a") == .integer(0))
    #expect(server.log.contains("Possible SECURITY ATTACK detected"))
    try await server.kill()
  }

  @Test(arguments: [["--port", "0"], ["--bind", ""], ["--bind", "-192.0.2.1"]])
  func `a server that would listen nowhere does not start`(arguments: [String]) async throws {
    let directory = try TemporaryDirectory()
    let ours = try await Invocation.run(.tern, arguments, in: directory)
    let theirs = try await Invocation.run(.redis, arguments, in: directory)
    #expect(ours.status == .exited(1) && theirs.status == .exited(1))
    let line = "M # Configured to not listen anywhere, exiting."
    #expect(ours.comparableLog.contains(line) && theirs.comparableLog.contains(line))
  }

  @Test(arguments: ServerProgram.allCases)
  func `DEBUG RESTART keeps the process and its data`(program: ServerProgram) async throws {
    let server = try await ServerProcess.start(program, configuration: ["save 3600 1"])
    _ = try await server.ask("SET", "a", "1")
    let runID = try await server.info("server")["run_id"]
    for word in ["RESTART", "CRASH-AND-RECOVER"] {
      let connection = try await server.connect()
      await #expect(throws: RedisClientError.self) { try await connection.command("DEBUG", word) }
      try await server.wait("a new run", within: .seconds(20)) {
        let info = try await server.info("server")
        #expect(info["process_id"] == "\(server.pid)")
        return info["run_id"] == runID ? "the old run" : nil
      }
      try await server.wait("the value", within: .seconds(20)) {
        try await server.ask("GET", "a").text == "1" ? nil : "it is not there"
      }
    }
    try await server.kill()
  }

  @Test(arguments: ServerProgram.allCases)
  func `SIGTERM ends a server that is loading, and leaves its file alone`(program: ServerProgram) async throws {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.one()
    let first = try await ServerProcess.start(program, configuration: ["save 3600 1"], port: port, in: directory)
    _ = try await first.ask("DEBUG", "POPULATE", "2000")
    _ = try await first.ask("SET", "a", "1")
    #expect(await first.stop() == .exited(0))
    let data = try Data(contentsOf: URL(fileURLWithPath: directory.file("dump.rdb")))

    for isSignalled in [true, false] {
      let child = try ChildProcess(
        executable: try program.path(),
        arguments: [
          first.configurationFile, "--key-load-delay", "10000", "--loading-process-events-interval-bytes", "1024",
        ],
        log: directory.file("log"))
      let connection = try await connectWhenUp(
        port, isReady: { InfoText(try await $0.command("INFO", "persistence"))["loading"] == "1" })
      if !isSignalled {
        #expect(try await connection.send("DBSIZE").text?.hasPrefix("LOADING") == true)
        // Test suites end the delay once they have seen enough.
        _ = try await connection.command("CONFIG", "SET", "key-load-delay", "0")
        _ = try await waitUntil("the data", within: .seconds(10)) { () -> Attempt<Bool> in
          let size = try await connection.send("DBSIZE")
          return size == .integer(2001) ? .done(true) : .missing("\(size)")
        }
      }
      #expect(await child.terminate(grace: .seconds(10)) == .exited(0))
      if isSignalled { #expect(try Data(contentsOf: URL(fileURLWithPath: directory.file("dump.rdb"))) == data) }
    }
  }

  @Test(arguments: ["SEGFAULT", "PANIC"])
  func `a crash leaves a report with a stack trace in the log`(word: String) async throws {
    let server = try await ServerProcess.start(.tern, configuration: ["logfile crash.log"])
    let connection = try await server.connect()
    await #expect(throws: RedisClientError.self) { try await connection.command("DEBUG", word) }
    _ = try await waitUntil("the end", within: .seconds(20)) { () -> Attempt<Bool> in
      server.isRunning ? .missing("it runs") : .done(true)
    }
    let log = try String(contentsOfFile: server.directory.file("crash.log"), encoding: .utf8)
    #expect(
      log.contains("=== TERN BUG REPORT START") && log.contains("------ STACK TRACE ------")
        && log.contains("tern-server("))
  }

  @Test func `a server that does not answer logs the reason, and continues`() async throws {
    let server = try await ServerProcess.start(.tern)
    _ = try await server.ask("CONFIG", "SET", "watchdog-period", "200")
    _ = try await server.ask("DEBUG", "SLEEP", "0.5")
    try await server.waitForLog("WATCHDOG TIMER EXPIRED")
    kill(server.pid, SIGALRM)
    try await server.waitForLog("Received SIGALRM")
    try await server.waitForLog("------ STACK TRACE DONE ------")
    #expect(try await server.ask("PING").text == "PONG")
    try await server.kill()
  }

  @Test(arguments: ServerProgram.allCases)
  func `a replica continues with a partial resync after CLIENT KILL has closed its link`(program: ServerProgram)
    async throws
  {
    let primary = try await ServerProcess.start(program)
    let replica = try await ServerProcess.start(program, configuration: ["replicaof 127.0.0.1 \(primary.port)"])
    try await replica.waitForLink()
    try await primary.waitForLog("Diskless rdb transfer, done reading from pipe, 1 replicas still up.")
    for filter in [["TYPE", "master"], ["ADDR", "127.0.0.1:\(primary.port)"]] {
      let before = try await primary.info("stats")["sync_partial_ok"]
      #expect(try await replica.ask(["CLIENT", "KILL"] + filter) == .integer(1))
      _ = try await primary.ask("SET", "a", filter[0])
      try await replica.wait("the write", within: .seconds(20)) {
        try await replica.ask("GET", "a").text == filter[0] ? nil : "not yet"
      }
      let stats = try await primary.info("stats")
      #expect(stats["sync_partial_ok"] != before && stats["sync_full"] == "1")
    }
    for server in [replica, primary] { try await server.kill() }
  }

  #if os(Linux)
    @Test(arguments: ServerProgram.allCases)
    func `systemd is told that the server is ready, and tracks the right process`(program: ServerProgram) async throws {
      let directory = try TemporaryDirectory()
      let port = try FreePorts.one()
      let listener = try NotifySocket(directory.file("notify"))
      // Like Debian's unit, whose configuration file contains `daemonize yes`.
      let child = try ChildProcess(
        executable: "/bin/sh",
        arguments: [
          "-c", "NOTIFY_SOCKET=\(directory.file("notify")) exec \"$0\" \"$@\"", try program.path(), "--port", "\(port)",
          "--dir",
          directory.path, "--daemonize", "yes", "--supervised", "systemd",
        ], log: directory.file("log"))
      var told = ""
      func wait(for text: String) async throws {
        _ = try await waitUntil("'\(text)'", within: .seconds(20)) { () -> Attempt<Bool> in
          told += listener.received()
          return told.contains(text) ? .done(true) : .missing(told)
        }
      }
      try await wait(for: "READY=1")
      let info = InfoFields(try await RedisConnection.connect(to: .loopback(port)).command("INFO", "server").text ?? "")
      #expect(info["process_supervised"] == "systemd")
      #expect(info["process_id"] == "\(child.pid)")
      #expect(await child.terminate(grace: .seconds(10)) == .exited(0))
      try await wait(for: "STOPPING=1")
    }

    @Test func `a server in the background has the configuration that came on standard input`() async throws {
      let directory = try TemporaryDirectory()
      let port = try FreePorts.one()
      let text = """
        # \(String(repeating: "More than a pipe holds. ", count: 5000))
        daemonize yes
        port \(port)
        bind 127.0.0.1
        dir \(directory.path)
        pidfile pid
        save ""
        requirepass secret
        enable-debug-command yes
        """
      let start = try await Invocation.run(.tern, ["-"], input: text, in: directory)
      #expect(start.status == .exited(0))
      let connection = try await connectWhenUp(port, password: "secret")
      // The server writes the file after it has opened its port.
      try await waitUntil("the pid file") { (try? directory.read("pid"))?.last == UInt8(ascii: "\n") }
      let pid = try String(contentsOfFile: directory.file("pid"), encoding: .utf8)
      #expect(pid == "\(InfoFields(try await connection.command("INFO", "server").text ?? "")["process_id"])\n")
      _ = try? await connection.command("SHUTDOWN", "NOSAVE")
    }

    @Test func `a server in the background is found by the name that it was started by`() async throws {
      let directory = try TemporaryDirectory()
      let port = try FreePorts.one()
      let link = directory.file("redis-server")
      try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: try ServerProgram.tern.path())
      let child = try ChildProcess(
        executable: link,
        arguments: [
          "--port", "\(port)", "--bind", "127.0.0.1", "--dir", directory.path, "--daemonize", "yes", "--pidfile",
          directory.file("pid"),
          "--save", "",
        ], log: directory.file("log"))
      #expect(try await child.waitForExit() == .exited(0))
      let connection = try await connectWhenUp(port)
      let pid = InfoFields(try await connection.command("INFO", "server").text ?? "")["process_id"]
      let name = try? String(contentsOfFile: "/proc/\(pid)/comm", encoding: .utf8)
      _ = try? await connection.command("SHUTDOWN", "NOSAVE")
      #expect(name == "redis-server\n")
    }
  #endif
}

#if os(Linux)
  /// Where systemd listens to its services.
  private final class NotifySocket {
    private let descriptor: Int32

    init(_ path: String) throws {
      descriptor = socket(
        AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
      var address = sockaddr_un()
      address.sun_family = sa_family_t(AF_UNIX)
      withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8.prefix($0.count - 1)) }
      let result = withUnsafePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
        }
      }
      guard result == 0 else { throw TestFailure("bind: \(String(cString: strerror(errno)))") }
    }

    deinit { close(descriptor) }

    /// The output since the last call.
    func received() -> String {
      var text = ""
      var buffer = [UInt8](repeating: 0, count: 4096)
      while true {
        let count = recv(descriptor, &buffer, buffer.count, 0)
        guard count > 0 else { return text }
        text += String(decoding: buffer.prefix(count), as: UTF8.self)
      }
    }
  }
#endif
