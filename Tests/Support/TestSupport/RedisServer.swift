import Dispatch
import Foundation
package import TernEngine

/// A real redis-server in a directory of its own, on a Unix socket. It ends with this object.
package final class RedisServer {
  package let directory: TemporaryDirectory
  /// 0 without TCP.
  package let port: Int
  private var controlSocket: TestClient?
  private let process: Process

  /// The arguments with which a server can be reached without a port.
  package static func reachable(in directory: TemporaryDirectory) -> [String] {
    ["--port", "0", "--unixsocket", directory.file("s")]
  }

  /// Starts a server that saves nothing by itself, and waits until it accepts commands.
  package convenience init(_ options: [String] = [], in directory: TemporaryDirectory? = nil, port: Int = 0) throws {
    let directory = try directory ?? TemporaryDirectory()
    var arguments = Self.reachable(in: directory)
    if port != 0 { arguments += ["--port", "\(port)", "--bind", "127.0.0.1"] }
    arguments += [
      "--dir", directory.path, "--save", "", "--enable-debug-command", "yes", "--logfile", directory.file("redis.log"),
    ]
    try self.init(arguments: arguments + options, in: directory, port: port)
  }

  /// Starts a server with these arguments only, which must make it `reachable`. The directory is its working directory.
  /// - Parameter input: its standard input
  package init(arguments: [String], in directory: TemporaryDirectory, port: Int = 0, input: String? = nil) throws {
    self.directory = directory
    self.port = port
    process = try Self.run(arguments, in: directory, output: .nullDevice, input: input)
    let deadline: ContinuousClock.Instant = .now + .seconds(30)
    while ContinuousClock.now < deadline {
      // A server that asks for a password is ready. One that is loading its data is not.
      if let reply = try? TestClient(path: directory.file("s")).ask("PING"),
        ["+PONG", "-NOAUTH"].contains(where: { reply.starts(with: $0.utf8) })
      {
        return
      }
      guard process.isRunning else { break }
      usleep(10_000)
    }
    let log = (try? String(contentsOfFile: directory.file("redis.log"), encoding: .utf8)) ?? ""
    Self.kill(process)
    throw TestFailure("redis-server \(arguments) does not start: \(log)")
  }

  deinit { stop() }

  package func stop() { Self.kill(process) }

  /// SIGKILL, since the threads that run tests block SIGTERM, and a child inherits that.
  private static func kill(_ process: Process) {
    guard process.isRunning else { return }
    Foundation.kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
  }

  private static func run(_ arguments: [String], in directory: TemporaryDirectory, output: FileHandle, input: String?)
    throws -> Process
  {
    let process = try RedisProgram.server.process(arguments)
    process.currentDirectoryURL = URL(fileURLWithPath: directory.path)
    process.standardOutput = output
    process.standardError = output
    guard let input else {
      try process.run()
      return process
    }
    let pipe = Pipe()
    process.standardInput = pipe
    try process.run()
    // A server that refuses to start may have exited already; its output shows that.
    signal(SIGPIPE, SIG_IGN)
    try? pipe.fileHandleForWriting.write(contentsOf: Data(input.utf8))
    try pipe.fileHandleForWriting.close()
    return process
  }

  /// The output of redis-server when it refuses to start.
  package static func refusal(_ arguments: [String], in directory: TemporaryDirectory, input: String? = nil) throws
    -> String
  {
    let output = Pipe()
    let process = try run(arguments, in: directory, output: output.fileHandleForWriting, input: input)
    try? output.fileHandleForWriting.close()
    // A server that starts after all would never end.
    let limit = DispatchWorkItem { [pid = process.processIdentifier] in _ = Foundation.kill(pid, SIGKILL) }
    DispatchQueue.global().asyncAfter(deadline: .now() + 10, execute: limit)
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    limit.cancel()
    process.waitUntilExit()
    guard process.terminationReason == .exit else { throw TestFailure("redis-server \(arguments) starts: \(text)") }
    return text
  }

  // MARK: clients

  package func connect() throws -> TestClient { try TestClient(path: directory.file("s"), server: self) }

  /// A connection that stays open from its first use on.
  package var control: TestClient {
    get throws {
      if let controlSocket { return controlSocket }
      let socket = try TestClient(path: directory.file("s"))
      controlSocket = socket
      return socket
    }
  }

  package var log: String { (try? String(contentsOfFile: directory.file("redis.log"), encoding: .utf8)) ?? "" }

  /// Throws if the reply is an error, as the next two do.
  @discardableResult
  package func call(_ words: String...) throws -> RESPValue { try call(bytes: words.map { Array($0.utf8) }) }

  @discardableResult
  package func call(bytes words: [[UInt8]]) throws -> RESPValue { try pipeline([words]).first ?? .null }

  @discardableResult
  package func pipeline(_ commands: [[[UInt8]]]) throws -> [RESPValue] {
    let replies = try control.values(commands)
    if let error = replies.first(where: \.isError) { throw TestFailure(error.text ?? "") }
    return replies
  }

  /// Sends encoded commands.
  package func feed(_ commands: [UInt8]) throws {
    var parser = RESPReplyParser()
    parser.append(commands)
    var batch: [[[UInt8]]] = []
    while let command = try parser.next()?.elements {
      batch.append(command.compactMap(\.bytes))
      if batch.count == 100 {
        try pipeline(batch)
        batch = []
      }
    }
    try pipeline(batch)
  }

  package func waitForRewrite() throws {
    try blockUntil("the rewrite does not end: " + log) {
      let info: InfoText = try control.info("persistence")
      return info["aof_rewrite_in_progress"] == "0" && info["aof_rewrite_scheduled"] == "0"
    }
  }
}
