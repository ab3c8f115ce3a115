import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Sentinels admit the right users: in a member those of its node, and alone those that ACL SETUSER has left. The lines
/// are the manual's.
@Suite(.long, .timeLimit(.minutes(10))) struct GuardedPortTests {
  private static let users: [String] = [
    "user default off", "user admin on >a ~* &* +@all",
    "user app on >p ~app:* resetchannels &app:* +@all -@admin -@dangerous",
    "user replica on >r resetchannels -@all +ping +psync +replconf", "masteruser replica", "masterauth r", "save ''",
    "user sentinel on >s &* -@all +ping +info +role +multi +exec +subscribe +publish +slaveof +config|rewrite "
      + "+client|setname +client|kill +script|kill",
  ]

  /// The last reply, as text. `login` is the words after AUTH.
  private func ask(_ port: Int, as login: [String] = ["admin", "a"], _ words: String...) async throws -> String {
    let connection: RedisConnection = try await RedisConnection.connect(
      to: .loopback(port), commandTimeout: .seconds(20))
    let reply: RESPValue? = try await connection.pipeline((login.isEmpty ? [] : [["AUTH"] + login]) + [words]).last
    return reply?.text ?? reply?.elements?.last?.text ?? ""
  }

  private func writable(_ servers: [ServerProcess]) async throws -> ServerProcess {
    var found: ServerProcess = servers[0]
    try await found.wait("a leader", within: .seconds(90)) {
      for server in servers where try await ask(server.port, "SET", "k", "v") == "OK" {
        // A follower passes writes on.
        guard try await ask(server.port, "INFO", "replication").contains("role:master") else { continue }
        found = server
        return nil
      }
      return ServerProcess.logs(of: servers)
    }
    return found
  }

  @Test func `a member's sentinel has its node's users, and elects a leader after their passwords have changed`()
    async throws
  {
    let first: Int = try FreePorts.consecutive(6)
    let members: String = (first..<first + 3).map { "127.0.0.1:\($0)" }.joined(separator: " ")
    var servers: [ServerProcess] = []
    for port in first..<first + 3 {
      let lines: [String] = [
        "appendonly yes", "tern-cluster mine", "tern-join \(members)", "tern-member 127.0.0.1:\(port)",
        "tern-sentinel-port \(port + 3)", "tern-sentinel-down-after 2500", "tern-sentinel-failover-timeout 10000",
      ]
      servers.append(try await ServerProcess.start(.tern, configuration: Self.users + lines, port: port))
    }
    _ = try await writable(servers)
    #expect(try await ask(first + 3, as: [], "SENTINEL", "FAILOVER", "mine").hasPrefix("NOAUTH"))
    #expect(try await ask(first + 3, as: ["app", "p"], "SENTINEL", "REMOVE", "mine").hasPrefix("NOPERM"))
    #expect(try await !ask(first + 3, as: ["app", "p"], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mine").hasPrefix("NO"))
    for change in ["SETUSER", "DELUSER"] {
      #expect(try await ask(first + 3, "ACL", change, "app").hasSuffix("on the node's port"))
    }

    for server in servers { #expect(try await ask(server.port, "ACL", "SETUSER", "replica", ">new") == "OK") }
    for server in servers { #expect(try await ask(server.port, "CONFIG", "SET", "masterauth", "new") == "OK") }
    for server in servers {
      #expect(try await ask(server.port, "ACL", "SETUSER", "replica", "<r") == "OK")
      _ = try await ask(server.port, "CLIENT", "KILL", "USER", "replica")
    }
    try await servers[0].wait("the old password to be refused", within: .seconds(30)) {
      try await ask(first + 3, as: [], "AUTH", "replica", "r").hasPrefix("WRONGPASS") ? nil : "it is accepted"
    }
    let leader: ServerProcess = try await writable(servers)
    try await leader.kill()
    _ = try await writable(servers.filter { $0 !== leader })
    try await ServerProcess.kill(servers)
  }

  @Test func `the manual's sentinel user is enough for a handover`() async throws {
    let primary: ServerProcess = try await ServerProcess.start(.tern, configuration: Self.users)
    let replica: ServerProcess = try await ServerProcess.start(
      .tern, configuration: Self.users + ["replicaof 127.0.0.1 \(primary.port)"])
    let lines: [String] = [
      "sentinel monitor mine 127.0.0.1 \(primary.port) 1", "sentinel auth-user mine sentinel",
      "sentinel auth-pass mine s",
      "sentinel known-replica mine 127.0.0.1 \(replica.port)",
    ]
    let sentinel: ServerProcess = try await ServerProcess.start(.tern, as: .sentinel, configuration: lines)
    try await sentinel.wait("a handover", within: .seconds(90)) {
      if try await ask(sentinel.port, as: [], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mine") == "\(replica.port)" {
        return nil
      }
      return try await ask(sentinel.port, as: [], "SENTINEL", "FAILOVER", "mine", "COORDINATED")
    }
    #expect(try await ask(primary.port, "INFO", "stats").contains("acl_access_denied_cmd:0"))
    try await ServerProcess.kill([sentinel, replica, primary])
  }

  @Test func `a sentinel keeps its users across a restart`() async throws {
    let lines: [String] = [
      "sentinel monitor mine 127.0.0.1 \(try FreePorts.one()) 1", "user leaver on >old +@all",
      "user asker on >q +sentinel|myid",
    ]
    var sentinel: ServerProcess = try await ServerProcess.start(.tern, as: .sentinel, configuration: lines)
    let port: Int = sentinel.port
    #expect(try await ask(port, as: [], "CLIENT", "NO-TOUCH", "ON").hasPrefix("ERR unknown subcommand"))
    _ = try await ask(port, as: [], "ACL", "SETUSER", "admin", "on", ">a", "+@all")
    _ = try await ask(port, "ACL", "DELUSER", "leaver")
    _ = try await ask(port, "ACL", "SETUSER", "default", "off")
    #expect(try await ask(port, "SENTINEL", "FLUSHCONFIG") == "OK")
    try await sentinel.kill()
    sentinel = try await sentinel.restarted()
    #expect(try await ask(port, as: [], "SENTINEL", "MYID").hasPrefix("NOAUTH"))
    #expect(try await ask(port, as: [], "AUTH", "leaver", "old").hasPrefix("WRONGPASS"))
    #expect(try await ask(port, as: ["asker", "q"], "SENTINEL", "MYID").count == 40)
    #expect(try await ask(port, as: ["asker", "q"], "SENTINEL", "REMOVE", "mine").hasPrefix("NOPERM"))
    try await sentinel.kill()
  }
}
