import Foundation
import SampleSupport
import TernEngine
import TestSupport

/// Servers and sentinels with TLS on every link, and a user for each role. They connect to each other through proxies,
/// which record all bytes and can cut a server off.
///
/// Each server also has a port without TLS, which only the test uses.
final class SecureCompany: Sendable {
  static let passwords = (
    app: "app-password-81723", replica: "replica-password-27164", sentinel: "sentinel-password-55210"
  )

  let certificates: TestCertificates
  let transcript = LinkProxy.Transcript()
  let proxies: [LinkProxy]
  let nodes: [ServerProcess]
  let sentinels: [ServerProcess]

  /// - Parameter isEncrypted: without TLS the recording shows everything
  init(nodes programs: [ServerProgram], sentinels sentinelPrograms: [ServerProgram], isEncrypted: Bool = true)
    async throws
  {
    let certificates = try TestCertificates()
    try certificates.make("server")
    try certificates.make("app")
    self.certificates = certificates
    func lines(_ port: Int) -> [String] {
      guard isEncrypted else { return [] }
      return [
        "tls-port \(port)", "tls-replication yes", "tls-cert-file \(certificates.certificate("server"))",
        "tls-key-file \(certificates.key("server"))", "tls-ca-cert-file \(certificates.authority)",
      ]
    }
    let passwords = Self.passwords
    let users = [
      "user default off", "user app on >\(passwords.app) ~* &* +@all",
      "user replica on >\(passwords.replica) +psync +replconf +ping",
      "user sentinel on >\(passwords.sentinel) allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite "
        + "+role +publish +info +client|setname +client|kill +script|kill",
      "masteruser replica", "masterauth \(passwords.replica)", "save ''",
    ]
    var (proxies, nodes, sentinels): ([LinkProxy], [ServerProcess], [ServerProcess]) = ([], [], [])
    for program in programs {
      let ports = try FreePorts.consecutive(2)
      let proxy = try await LinkProxy.start(to: isEncrypted ? ports + 1 : ports, transcript: transcript)
      var own = lines(ports + 1) + users + ["replica-announce-ip 127.0.0.1", "replica-announce-port \(proxy.port)"]
      if let first = proxies.first { own.append("replicaof 127.0.0.1 \(first.port)") }
      nodes.append(try await ServerProcess.start(program, configuration: own, port: ports))
      proxies.append(proxy)
    }
    for program in sentinelPrograms {
      let ports = try FreePorts.consecutive(2)
      let proxy = try await LinkProxy.start(to: isEncrypted ? ports + 1 : ports, transcript: transcript)
      let own = [
        "sentinel monitor mymaster 127.0.0.1 \(proxies[0].port) 2", "sentinel down-after-milliseconds mymaster 2500",
        "sentinel failover-timeout mymaster 10000", "sentinel auth-user mymaster sentinel",
        "sentinel auth-pass mymaster \(passwords.sentinel)", "sentinel announce-ip 127.0.0.1",
        "sentinel announce-port \(proxy.port)",
      ]
      sentinels.append(
        try await ServerProcess.start(program, as: .sentinel, configuration: lines(ports + 1) + own, port: ports))
      proxies.append(proxy)
    }
    (self.proxies, self.nodes, self.sentinels) = (proxies, nodes, sentinels)
  }

  /// Asks on the port without TLS.
  func ask(_ node: ServerProcess, _ words: String...) async throws -> RESPValue {
    let connection = try await RedisConnection.connect(to: node.endpoint, commandTimeout: .seconds(20))
    _ = try await connection.command("AUTH", "app", Self.passwords.app)
    return try await connection.send(words.map { Array($0.utf8) })
  }

  /// Runs redis-cli as an application that connects to server `n` through its proxy. Returns what it prints.
  func app(_ n: Int, _ words: String...) throws -> String {
    let login = ["-p", "\(proxies[n].port)", "--user", "app", "--pass", Self.passwords.app, "--no-auth-warning"]
    return try RedisProgram.commandLine.output(login + certificates.clientArguments("app") + words)
  }

  /// The number of the server that all sentinels name, when it is a primary with `replicas` replicas, and all sentinels
  /// know each other.
  func primary(besides former: Int? = nil, replicas: Int) async throws -> Int {
    var found = 0
    try await sentinels[0].wait("a primary with \(replicas) replicas, of which all know", within: .seconds(90)) {
      var ports: Set<String> = []
      for sentinel in sentinels {
        let connection = try await sentinel.connect(commandTimeout: .seconds(20))
        ports.insert(
          try await connection.send("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").elements?.last?.text ?? "")
        let others = try await connection.send("SENTINEL", "SENTINELS", "mymaster").elements?.count ?? 0
        guard others == sentinels.count - 1 else { return "\(others) other sentinels" }
      }
      guard ports.count == 1, let n = proxies.firstIndex(where: { ports.contains("\($0.port)") }), n != former else {
        return "\(ports)"
      }
      found = n
      let role = try await ask(nodes[n], "ROLE").elements ?? []
      guard role.first?.text == "master", role.last?.elements?.count == replicas else { return "\(role)" }
      return nil
    }
    return found
  }

  /// Those of `texts` that the recording contains.
  func recorded(_ texts: [String]) -> [String] {
    let passed = Data(transcript.bytes)
    return texts.filter { passed.range(of: Data($0.utf8)) != nil }
  }

  func end() async throws { try await ServerProcess.kill(sentinels + nodes) }
}
