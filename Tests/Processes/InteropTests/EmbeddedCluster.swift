import SampleSupport
import TernEngine
import TestSupport

/// Processes that each run a node with its sentinel, and nothing else.
final class EmbeddedCluster {
  /// Includes ports for members that are added later.
  let ports: [Int]
  private let password: String?
  private let lines: [String]
  /// In the order of `ports`.
  var nodes: [ServerProcess] = []

  /// The persistence of every node, member or not.
  static let files = ["save ''", "appendonly yes", "appendfsync always"]

  /// - Parameters:
  ///   - members: the number of nodes to start, all at once
  ///   - room: the greatest number of nodes; `members` by default
  ///   - password: for all nodes and their sentinels
  ///   - lines: further directives
  init(members: Int = 3, room: Int? = nil, password: String? = nil, lines: [String] = []) async throws {
    let count = room ?? members
    let first = try FreePorts.consecutive(count * 2)
    ports = Array(first..<first + count)
    self.password = password
    self.lines = lines
    try await start(0..<members, of: members)
  }

  static func name(_ port: Int) -> String { "127.0.0.1:\(port)" }

  func sentinel(_ n: Int) -> ServerAddress { .loopback(ports[n] + ports.count) }

  func askSentinel(_ n: Int, _ words: String...) async throws -> RESPValue {
    try await RedisConnection.connect(to: sentinel(n), password: password).send(words.map { Array($0.utf8) })
  }

  /// The configuration of a node as one of `count` members.
  func membership(_ n: Int, of count: Int) -> [String] {
    [
      "tern-cluster mymaster", "tern-size \(count)",
      "tern-join " + ports.prefix(count).map(Self.name).joined(separator: " "),
      "tern-sentinel-port \(ports[n] + ports.count)", "tern-sentinel-down-after 2500",
      "tern-sentinel-failover-timeout 10000",
    ]
  }

  /// Starts new members, all at once. Each looks for the first `count`.
  func start(_ places: Range<Int>, of count: Int) async throws {
    let started = try await withThrowingTaskGroup(of: ServerProcess.self) { group in
      for n in places {
        let (port, configuration, password) = (ports[n], Self.files + lines + membership(n, of: count), password)
        group.addTask {
          try await ServerProcess.start(.tern, configuration: configuration, password: password, port: port)
        }
      }
      var started: [ServerProcess] = []
      for try await server in group { started.append(server) }
      return started
    }
    nodes += started.sorted { $0.port < $1.port }
  }

  func restart(_ n: Int, wiped: Bool = false) async throws {
    nodes[n] =
      wiped
      ? try await ServerProcess.start(
        .tern, configuration: Self.files + membership(n, of: nodes.count), password: password, port: ports[n])
      : try await nodes[n].restarted()
  }

  /// Writes through the current leader until a majority has the write, and returns the leader's index. The leader is
  /// looked up each time: on a busy machine an election may follow at any moment, and a write that it refuses is not an
  /// error.
  @discardableResult
  func write(_ key: String, _ value: String) async throws -> Int {
    var leader = 0
    try await (nodes.first(where: \.isRunning) ?? nodes[0]).wait(
      "an acknowledged write of \(key)", within: .seconds(60)
    ) {
      leader = try await self.settle()
      let connection = try await self.nodes[leader].connect(commandTimeout: .seconds(15))
      let reply = try await connection.send("SET", key, value)
      guard reply.text == "OK" else { return "\(reply)" }
      let others = self.nodes.count { $0.isRunning } - 1
      let copies = try await connection.send("WAIT", "\(others)", "5000")
      return copies == .integer(Int64(others)) ? nil : "copies: \(copies)"
    }
    return leader
  }

  /// The current leader's value of the key.
  func read(_ key: String) async throws -> String? {
    var text: String?
    try await (nodes.first(where: \.isRunning) ?? nodes[0]).wait("an answered read of \(key)", within: .seconds(60)) {
      let reply = try await self.nodes[try await self.settle()].ask("GET", key)
      text = reply.text
      return reply.isError ? "\(reply)" : nil
    }
    return text
  }

  /// Sentinels write to all nodes at any time, so offsets are never the same for long.
  func expectSameData() async throws {
    try await nodes[0].wait("the same data everywhere", within: .seconds(20)) {
      var digests: Set<String> = []
      for node in self.nodes { digests.insert(try await node.ask("DEBUG", "DIGEST").text ?? "") }
      return digests.count == 1 ? nil : "\(digests)"
    }
  }

  /// Waits until all sentinels name the same primary, which leads and which the others follow. Returns its index.
  @discardableResult
  func settle(within limit: Duration = .seconds(60)) async throws -> Int {
    let running = nodes.filter(\.isRunning)
    do {
      return try await waitForLeader(among: running, within: limit)
    } catch {
      throw TestFailure("\(error)\n\(ServerProcess.logs(of: nodes))")
    }
  }

  private func waitForLeader(among running: [ServerProcess], within limit: Duration) async throws -> Int {
    var leader = 0
    try await running[0].wait("one leader", within: limit) {
      var named: Set<Int> = []
      for (n, node) in self.nodes.enumerated() where node.isRunning {
        let reply = try await self.askSentinel(n, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        named.insert(Int(reply.elements?.last?.text ?? "") ?? 0)
      }
      guard named.count == 1, let port = named.first, let at = self.ports.firstIndex(of: port), self.nodes[at].isRunning
      else {
        return "the sentinels name \(named)"
      }
      for node in running {
        let info = try await node.info()
        if node.port == port {
          guard info["role"] == "master", info["connected_slaves"] == "\(running.count - 1)" else {
            return "leader: \(info.text)"
          }
        } else if info["master_port"] != "\(port)" || info["master_link_status"] != "up" {
          return "\(node.port): \(info.text)"
        }
      }
      // On a busy machine another election may follow at once: it has to take writes, too.
      let reply = try await self.nodes[at].ask("SET", "probe", "1")
      guard reply.text == "OK" else { return "the leader answers \(reply)" }
      leader = at
      return nil
    }
    return leader
  }
}
