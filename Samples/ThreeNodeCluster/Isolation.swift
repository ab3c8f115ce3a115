import SampleSupport
import TernWire

/// Cuts a master off from its replicas and sentinels, while the counter stays connected to it.
///
/// A real partition would need root. Instead, the master is told to refuse new connections, and to close all that it
/// has, except the counter's and this one.
struct Isolation {
  private let connection: RedisConnection
  private let formerLimit: String

  init(cuttingOff master: ClusterLayout.Member) async throws {
    connection = try await RedisConnection.connect(to: master.endpoint, password: ClusterLayout.password)
    formerLimit = try await connection.command("CONFIG", "GET", "maxclients").elements?.last?.text ?? "10000"
    _ = try await connection.command("CONFIG", "SET", "maxclients", "1")
    let clients: String = try await connection.command("CLIENT", "LIST").text ?? ""
    let others: [Substring] = clients.split(separator: "\n").compactMap { line in
      let fields: [Substring] = line.split(separator: " ")
      let isKept: Bool = fields.contains("cmd=incr") || fields.contains("cmd=client|list")
      return isKept ? nil : fields.first { $0.hasPrefix("id=") }?.dropFirst("id=".count)
    }
    _ = try await connection.pipeline(others.map { ["CLIENT", "KILL", "ID", String($0)] })
  }

  /// Lets the others connect again.
  func end() async throws {
    _ = try await connection.command("CONFIG", "SET", "maxclients", formerLimit)
    connection.close()
  }
}
