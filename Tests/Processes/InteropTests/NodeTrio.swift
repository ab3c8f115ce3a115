import Foundation
import SampleSupport
import Synchronization
import Tern
import TestSupport

/// Three members of a quorum, each with its sentinel. They are nodes in this process, except that the first may be a
/// separate process, which can be killed.
final class NodeTrio: Sendable {
  private struct State {
    var process: ServerProcess?
    var nodes: [Tern.Node?] = [nil, nil, nil]
  }

  let ports: [Int]
  private let isFirstKillable: Bool
  private let folders: [TemporaryDirectory]
  private let certificates: TestCertificates?
  private let state = Mutex(State())

  /// - Parameter certificates: for connections with TLS; there is one named `server`, for `localhost`. Not with
  ///   `isFirstKillable`.
  init(isFirstKillable: Bool, _ certificates: TestCertificates? = nil) async throws {
    self.certificates = certificates
    let first = try FreePorts.consecutive(6)
    ports = Array(first..<first + 3)
    folders = try (0..<3).map { _ in try TemporaryDirectory() }
    self.isFirstKillable = isFirstKillable
    // At once: on a first start the members wait for each other.
    try await withThrowingTaskGroup(of: Void.self) { group in
      for n in 0..<3 { group.addTask { try await self.start(n) } }
      try await group.waitForAll()
    }
  }

  private var process: ServerProcess? { state.withLock { $0.process } }

  /// The process's log.
  var log: String { process?.log ?? "" }

  /// Nil for a node that is stopped or runs in a process of its own.
  subscript(n: Int) -> Tern.Node? { state.withLock { $0.nodes[n] } }

  var all: [Tern.Node] { state.withLock { $0.nodes.compactMap(\.self) } }

  /// May be called again; the files are kept.
  func start(_ n: Int) async throws {
    guard n > 0 || !isFirstKillable else {
      let process = try await ServerProcess.start(
        .tern, configuration: process == nil ? processLines : [], port: ports[0], in: folders[0], within: .seconds(60))
      return state.withLock { $0.process = process }
    }
    var cluster = Tern.Node.Configuration.Cluster.discovering(by: .names(members), name: "trio")
    cluster.own = members[n]
    cluster.sentinelPort = ports[n] + 3
    cluster.downAfter = .milliseconds(2500)
    cluster.failoverTimeout = .seconds(10)
    var configuration = Tern.Node.Configuration(
      port: ports[n], directory: folders[n].path, persistence: .appendOnly(.everySecond), cluster: cluster,
      text: "repl-diskless-sync-delay 0")
    if let certificates {
      configuration.tls = .init(
        certificate: certificates.certificate("server"), key: certificates.key("server"),
        authority: certificates.authority)
      configuration.tls?.nameCheck = .always
    }
    let node = try Tern.Node(configuration: configuration)
    try await Self.elsewhere { try node.start() }
    state.withLock { $0.nodes[n] = node }
  }

  private var members: [String] { ports.map { "\(certificates == nil ? "127.0.0.1" : "localhost"):\($0)" } }
  private var processLines: [String] {
    [
      "tern-cluster trio", "tern-join " + members.joined(separator: " "), "tern-sentinel-port \(ports[0] + 3)",
      "tern-sentinel-down-after 2500", "tern-sentinel-failover-timeout 10000", "save ''", "appendonly yes",
      // Among members with equal data the priority decides, and then the run id. With a high run id this one would
      // never lead.
      "replica-priority 10",
    ]
  }

  /// `kill -9` of the first.
  func killFirst() async throws { try await process?.kill() }

  /// A leader first hands over its role.
  func stop(_ n: Int) async throws {
    let node = state.withLock { state in
      defer { state.nodes[n] = nil }
      return state.nodes[n]
    }
    try await Self.elsewhere { node?.stop() }
  }

  func end() async throws {
    try await killFirst()
    for n in 0..<3 { try await stop(n) }
  }

  /// The leader, once all running nodes agree and have caught up, so that any of them may stop. Another election may
  /// follow at any moment.
  func leader() async throws -> Int {
    try await waitUntil("one leader", within: .seconds(60)) { () -> Attempt<Int> in
      var named: Set<Int> = []
      for (n, port) in self.ports.enumerated() {
        guard let node = self[n] else { continue }
        do {
          _ = try await node.keyspace.with(timeLimit: .seconds(2)).read { db in db.count }
          let topology = try node.topology
          guard topology.isConnected else { return .missing("\(port) is not connected") }
          named.insert(topology.role == .primary ? port : topology.primary?.port ?? 0)
        } catch let error as TernError {
          return .missing("\(port): \(error)")
        }
      }
      if let process = self.process, process.isRunning {
        let info = try await process.info()
        let isLeader = info["role"] == "master"
        // After a kill it may lack acknowledged data, and counts again only when it has caught up.
        guard info["tern_trusted"] == "1", isLeader || info["master_link_status"] == "up" else {
          return .missing(info.text)
        }
        named.insert(isLeader ? process.port : Int(info["master_port"]) ?? 0)
      }
      guard named.count == 1, let port = named.first, let n = self.ports.firstIndex(of: port) else {
        return .missing("\(named)")
      }
      return .done(n)
    }
  }

  /// Blocking calls must not occupy threads that tasks need.
  private static func elsewhere(_ body: @escaping @Sendable () throws -> Void) async throws {
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
      Thread { continuation.resume(with: Result { try body() }) }.start()
    }
  }
}

/// The outcomes that writers of single values saw.
final class WriteOutcomes: Sendable {
  struct Told: Sendable {
    var acknowledged: Set<String> = []
    /// It may be there, or not.
    var unknown: Set<String> = []
    /// Certainly not applied.
    var refused: Set<String> = []
    /// Cancelled, and certainly not applied.
    var cancelled: Set<String> = []
    /// Errors that no write may throw.
    var strange: [String] = []
  }
  private let told = Mutex(Told())

  var all: Told { told.withLock { $0 } }

  /// True if it was acknowledged.
  @discardableResult
  func note(_ value: String, _ write: () async throws -> Void) async -> Bool {
    do {
      try await write()
      told.withLock { _ = $0.acknowledged.insert(value) }
      return true
    } catch let error as TernError {
      told.withLock { told in
        _ = error.isOutcomeUnknown ? told.unknown.insert(value) : told.refused.insert(value)
      }
    } catch is CancellationError {
      told.withLock { _ = $0.cancelled.insert(value) }
    } catch {
      told.withLock { $0.strange.append("\(error)") }
    }
    return false
  }
}
