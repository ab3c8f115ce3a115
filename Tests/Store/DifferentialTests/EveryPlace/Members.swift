import Foundation
import TernEngine
import TestSupport

/// Three processes of tern-server with `tern-join` and `tern-forward yes`, which run one script after the other. They
/// end with this object.
///
/// `TERN_SERVER` names another program. Clients use Unix sockets, which pass on each piece of a request at once.
final class Members {
  private let directories: [TemporaryDirectory]
  private var processes: [Process] = []
  private var sockets: [String] = []
  private var defaults: [String: String] = [:]
  /// A connection to each member, the leader first.
  private(set) var controls: [TestClient] = []

  init() throws {
    let ports = try FreePorts.find(3)
    directories = try ports.map { _ in try TemporaryDirectory() }
    for (port, directory) in zip(ports, directories) {
      processes.append(try Self.start(port: port, among: ports, in: directory))
    }
    try blockUntil("a cluster\n\(logs)", within: .seconds(60)) {
      let paths = directories.map { $0.file("s") }
      let states = paths.map { try? TestClient(path: $0).info("replication")["tern_state"] }
      sockets = ["leader", "follower"].flatMap { state in zip(paths, states).filter { $1 == state }.map(\.0) }
      controls = try sockets.map { try TestClient(path: $0) }
      return try states.count { $0 == "follower" } == 2
        && controls.count { try $0.command("TERN", "READY").text == "OK" } == 3
    }
    // A busy machine must not cause a failover.
    for control in controls { try control.expectOK("CONFIG", "SET", "tern-election-timeout", "600000") }
  }

  deinit {
    for process in processes where process.isRunning {
      kill(process.processIdentifier, SIGKILL)
      process.waitUntilExit()
    }
  }

  private static func start(port: Int, among ports: [Int], in directory: TemporaryDirectory) throws -> Process {
    let configuration = """
      port \(port)
      bind 127.0.0.1
      unixsocket \(directory.file("s"))
      dir \(directory.path)
      logfile \(directory.file("log"))
      save ""
      appendonly yes
      appendfsync no
      enable-debug-command yes
      tern-join \(ports.map { "127.0.0.1:\($0)" }.joined(separator: " "))
      tern-forward yes
      tern-quorum-timeout 600000
      """
    try directory.write(Array(configuration.utf8), to: "server.conf")
    #if os(macOS)
      let products = (Bundle.allBundles.first { $0.bundlePath.hasSuffix(".xctest") } ?? .main).bundleURL
        .deletingLastPathComponent()
    #else
      let products = Bundle.main.bundleURL
    #endif
    let process = Process()
    process.executableURL =
      ProcessInfo.processInfo.environment["TERN_SERVER"].map { URL(filePath: $0) }
      ?? products.appending(path: "tern-server")
    process.arguments = [directory.file("server.conf")]
    process.standardOutput = FileHandle.nullDevice
    try process.run()
    return process
  }

  private var logs: String {
    directories.map { String(decoding: (try? $0.read("log")) ?? [], as: UTF8.self) }.joined(separator: "\n")
  }

  /// Member 0 leads.
  func connect(to member: Int) throws -> TestClient { try TestClient(path: sockets[member]) }

  /// Afterwards that member has the number 0, and the former leader has its number.
  func handOver(to member: Int) throws {
    let port = try controls[member].info("server").integer("tcp_port") ?? 0
    try catchUp()
    try blockUntil("a handover\n\(logs)") {
      try controls[0].command("TERN", "HANDOVER", "127.0.0.1:\(port)").text == "OK"
    }
    sockets.swapAt(0, member)
    controls.swapAt(0, member)
    try catchUp()
  }

  func blockedClients() throws -> [Int] {
    try controls.map { Int(try $0.info("clients").integer("blocked_clients") ?? -1) }
  }

  /// Returns when each member has all acknowledged writes, and has run the reads that were waiting for the leader.
  func catchUp() throws {
    for control in controls { try control.command("EXISTS", "any") }
  }

  /// Runs CONFIG SET or ACL SETUSER on every member, as an operator would.
  func configure(_ step: Step) throws {
    if step.name == "config", defaults[step.word(2)] == nil {
      defaults[step.word(2)] = try controls[0].command("CONFIG", "GET", step.word(2)).elements?.last?.text
    }
    try catchUp()
    for control in controls { try control.command(step.words) }
  }

  /// No data, and the settings of the start. The script's connections have been closed.
  func reset() throws {
    try blockUntil("the end of the last script's sessions") {
      try controls.allSatisfy { control in
        try control.info("clients").integer("blocked_clients") == 0
          && control.command("PUBSUB", "NUMPAT") == .integer(0)
          && ["CHANNELS", "SHARDCHANNELS"].allSatisfy { try control.command("PUBSUB", $0).elements == [] }
      }
    }
    for control in controls {
      for (name, value) in defaults { try control.expectOK("CONFIG", "SET", name, value) }
    }
    defaults = [:]
    try controls[0].expectOK("FLUSHALL")
    try controls[0].expectOK("FUNCTION", "FLUSH")
    for control in controls { try control.expectOK("SCRIPT", "FLUSH") }
    try catchUp()
  }
}
