import Foundation
import SampleSupport
import TernEngine
import TestSupport

/// Connects to a server that is starting, when `isReady` accepts it.
///
/// - Parameter check: throws if waiting is pointless
func connectWhenUp(
  _ port: Int, password: String? = nil, check: () throws -> Void = {},
  isReady: (RedisConnection) async throws -> Bool = { _ in true }
) async throws -> RedisConnection {
  try await waitUntil("a connection", within: .seconds(20)) { () -> Attempt<RedisConnection> in
    try check()
    do {
      let connection = try await RedisConnection.connect(to: .loopback(port), password: password)
      return try await isReady(connection) ? .done(connection) : .missing("the server is not in the expected state")
    } catch let error as RedisClientError {
      return .missing(error.message)
    }
  }
}

/// A server that a test started, on its own port and in its own folder. It ends with `stop`, with the object, and in
/// any case with the test process.
final class ServerProcess: Sendable {
  enum Role: Sendable { case data, sentinel }

  let program: ServerProgram
  let role: Role
  let port: Int
  let password: String?
  /// Configuration, data and log.
  let directory: TemporaryDirectory
  private let child: ChildProcess

  var endpoint: ServerAddress { .loopback(port) }
  var pid: Int32 { child.pid }
  var isRunning: Bool { child.isRunning }
  var configurationFile: String { directory.file("server.conf") }

  /// Everything that the server wrote to its standard output and error.
  var log: String { (try? String(contentsOfFile: directory.file("log"), encoding: .utf8)) ?? "" }

  private init(
    program: ServerProgram, role: Role, port: Int, password: String?, directory: TemporaryDirectory,
    environment: [String]
  )
    throws
  {
    self.program = program
    self.role = role
    self.port = port
    self.password = password
    self.directory = directory
    let arguments = [directory.file("server.conf")] + (role == .sentinel ? ["--sentinel"] : [])
    child = try ChildProcess(
      executable: "/usr/bin/env", arguments: environment + [try program.path(as: role)] + arguments,
      log: directory.file("log"))
  }

  /// Starts a server and waits until it answers PING.
  /// - Parameters:
  ///   - configuration: lines for its configuration file, besides `port`, `bind`, `dir` and, with a `password`,
  ///     `requirepass` and `masterauth`. If an earlier server left a file in `directory`, they are appended to it.
  ///   - environment: further variables, as `NAME=value`
  ///   - limit: includes loading the data; PING is refused until that is done
  static func start(
    _ program: ServerProgram, as role: Role = .data, configuration: [String] = [], password: String? = nil,
    port: Int? = nil,
    in directory: TemporaryDirectory? = nil, environment: [String] = [], within limit: Duration = .seconds(30)
  ) async throws -> ServerProcess {
    let directory = try directory ?? TemporaryDirectory()
    let chosen: Int = try port ?? FreePorts.one()
    let file = directory.file("server.conf")
    var lines: [String]
    if let kept = try? String(contentsOfFile: file, encoding: .utf8) {
      lines = [kept, "port \(chosen)"]
    } else {
      lines = ["port \(chosen)", "bind 127.0.0.1", "dir \(QuotedArguments.quote(directory.path.utf8))"]
      // Redis's persistence for both programs, so that tests can compare them.
      if role == .data { lines += ["enable-debug-command local", "repl-diskless-sync-delay 0", "appendonly no"] }
      if let password { lines += ["requirepass \(password)"] + (role == .data ? ["masterauth \(password)"] : []) }
    }
    try (lines + configuration).joined(separator: "\n").appending("\n").write(
      toFile: file, atomically: true, encoding: .utf8)

    // The log of an earlier start in this directory.
    let logged = (try? String(contentsOfFile: directory.file("log"), encoding: .utf8))?.count ?? 0
    let server = try ServerProcess(
      program: program, role: role, port: chosen, password: password, directory: directory, environment: environment)
    do {
      _ = try await waitUntil("\(program.rawValue) on port \(chosen) to serve", within: limit, every: .milliseconds(30))
      {
        () -> Attempt<Bool> in
        if let status = server.child.exitStatus { throw TestFailure("it ended with \(status)") }
        do {
          // A server answers PING while it loads its data; a sentinel has none. The port opens just before loading
          // begins, so a reply at that moment proves nothing unless the log says that the server is ready.
          guard role == .data else {
            let reply = try await server.connect().send("PING")
            return Self.serves(reply) ? .done(true) : .missing(reply.text ?? "")
          }
          for _ in 0..<2 {
            let connection = try await server.connect()
            // Otherwise a member holds the read until it has a leader.
            if program == .tern { _ = try await connection.send("CLIENT", "DURABILITY", "async") }
            let reply = try await connection.send("DBSIZE")
            guard Self.serves(reply) else { return .missing(reply.text ?? "") }
            if server.log.dropFirst(logged).contains("Ready to accept connections") { break }
            try await Task.sleep(for: .milliseconds(100))
          }
          return .done(true)
        } catch let error as RedisClientError {
          return .missing(error.message)
        }
      }
    } catch {
      throw TestFailure("\(error)\n\(program.rawValue) \(file) wrote:\n\(server.log)")
    }
    return server
  }

  /// A server that refuses the command, or asks for a password, is running.
  private static func serves(_ reply: RESPValue) -> Bool {
    !reply.isError || ["NOLEADER", "NOAUTH", "EMPTYSTART", "MOVED"].contains { reply.text?.hasPrefix($0) == true }
  }

  func connect(commandTimeout: Duration = .seconds(5)) async throws(RedisClientError) -> RedisConnection {
    try await RedisConnection.connect(to: endpoint, password: password, commandTimeout: commandTimeout)
  }

  /// Sends SIGTERM, and returns the exit status after the server has saved its data.
  @discardableResult
  func stop(grace: Duration = .seconds(15)) async -> ChildProcess.ExitStatus { await child.terminate(grace: grace) }

  /// `kill -9`; returns when it is dead.
  func kill() async throws {
    child.signal(9)
    _ = try await child.waitForExit()
  }

  /// For SIGSTOP and SIGCONT. Returns when a process that is to stop has stopped.
  func signal(_ number: Int32) {
    child.signal(number)
    if number == SIGSTOP { child.waitUntilStopped() }
  }

  /// The same server again, on the same port, from the same files, after `stop` or `kill`.
  func restarted(configuration: [String] = [], as program: ServerProgram? = nil) async throws -> ServerProcess {
    try await ServerProcess.start(
      program ?? self.program, as: role, configuration: configuration, password: password, port: port, in: directory)
  }
}
