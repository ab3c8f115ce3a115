import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Sentinels and real redis-servers that authenticate with users and passwords, in a setup where no connection is
/// trusted.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct SentinelCredentialsTests {
  /// How the sentinels' own ports are guarded.
  enum Guard: String, Sendable, CaseIterable, CustomTestStringConvertible {
    case password, user
    var testDescription: String { rawValue }
  }

  /// A redis-server primary with a replica of each kind, all without a default user, and sentinels of both kinds.
  private struct Company {
    var nodes: [ServerProcess] = []
    var sentinels: [ServerProcess] = []
    let guarded: Guard

    /// The minimum that redis-sentinel's documentation requires.
    static let users = [
      "user default off",
      "user sentinel on >watched allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish "
        + "+info +client|setname +client|kill +script|kill",
      "user replica on >copied +psync +replconf +ping", "user app on >used ~* &* +@all",
      "masteruser replica", "masterauth copied", "save ''",
    ]

    init(_ guarded: Guard) async throws {
      self.guarded = guarded
      nodes.append(try await ServerProcess.start(.redis, configuration: Self.users))
      for program in [ServerProgram.tern, .redis] {
        nodes.append(
          try await ServerProcess.start(program, configuration: Self.users + ["replicaof 127.0.0.1 \(nodes[0].port)"]))
      }
      for node in nodes[1...] { try await waitForLink(node, to: nodes[0].port) }
      for program in [ServerProgram.tern, .tern, .redis] {
        var lines = [
          "sentinel monitor mymaster 127.0.0.1 \(nodes[0].port) 2", "sentinel down-after-milliseconds mymaster 2500",
          "sentinel failover-timeout mymaster 10000", "sentinel auth-user mymaster sentinel",
          "sentinel auth-pass mymaster watched",
        ]
        switch guarded {
        // Sentinels use the password of their own port for other sentinels too; one also sets it explicitly.
        case .password: lines += sentinels.isEmpty ? ["sentinel sentinel-pass peers"] : []
        case .user:
          lines += ["sentinel sentinel-user peer", "sentinel sentinel-pass peers"]
          lines += ["user default off", "user peer on >peers ~* &* +@all"]
        }
        sentinels.append(
          try await ServerProcess.start(
            program, as: .sentinel, configuration: lines, password: guarded == .password ? "peers" : nil))
      }
      try await settle()
    }

    func app(_ node: ServerProcess, _ words: String...) async throws -> RESPValue {
      let connection = try await RedisConnection.connect(to: node.endpoint, commandTimeout: .seconds(20))
      _ = try await connection.command("AUTH", "app", "used")
      return try await connection.send(words.map { Array($0.utf8) })
    }

    func ask(_ sentinel: ServerProcess, _ words: String...) async throws -> RESPValue {
      let connection = try await sentinel.connect(commandTimeout: .seconds(20))
      if guarded == .user { _ = try await connection.command("AUTH", "peer", "peers") }
      return try await connection.send(words.map { Array($0.utf8) })
    }

    func waitForLink(_ node: ServerProcess, to port: Int) async throws {
      try await node.wait("a link to \(port)", within: .seconds(60)) {
        let info = InfoFields(try await app(node, "INFO", "replication").text ?? "")
        return info["master_port"] == "\(port)" && info["master_link_status"] == "up" ? nil : info.text
      }
    }

    /// Waits until all sentinels know the same primary, two replicas with a link to it, and each other, with none of
    /// them down.
    func settle() async throws {
      for sentinel in sentinels {
        try await sentinel.wait("a whole cluster", within: .seconds(60)) {
          let primary = try await flags(sentinel, "MASTER")
          let replicas = try await flags(sentinel, "REPLICAS")
          let others = try await flags(sentinel, "SENTINELS")
          let isWhole = primary == ["master"] && replicas == ["slave", "slave"] && others == ["sentinel", "sentinel"]
          return isWhole ? nil : "\(primary) \(replicas) \(others)"
        }
      }
    }

    /// The flags of the master, its replicas or its other sentinels, as one sentinel sees them.
    func flags(_ sentinel: ServerProcess, _ kind: String) async throws -> [String] {
      let reply = try await ask(sentinel, "SENTINEL", kind, "mymaster")
      let descriptions = kind == "MASTER" ? [reply] : reply.elements ?? []
      return descriptions.map { description in
        let words = description.elements?.map { $0.text ?? "" } ?? []
        guard let at = words.firstIndex(of: "flags"), at + 1 < words.count else { return "\(description)" }
        return words[at + 1]
      }
    }

    /// The primaries that the sentinels name.
    func primaryPorts() async throws -> Set<Int> {
      var ports: Set<Int> = []
      for sentinel in sentinels {
        let reply = try await ask(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        ports.insert(Int(reply.elements?.last?.text ?? "") ?? 0)
      }
      return ports
    }

    func end() async throws { try await ServerProcess.kill(sentinels + nodes) }
  }

  @Test(arguments: Guard.allCases)
  func `sentinels of both kinds fail over redis-servers that accept only configured users`(guarded: Guard) async throws
  {
    let company = try await Company(guarded)
    let first = company.nodes[0]
    #expect(try await first.ask("PING").text?.hasPrefix("NOAUTH") == true)
    if guarded == .password {
      for sentinel in company.sentinels {
        let stranger = try await RedisConnection.connect(to: sentinel.endpoint)
        #expect(try await stranger.send("SENTINEL", "MASTERS").text?.hasPrefix("NOAUTH") == true)
      }
    }
    let writer = try await RedisConnection.connect(to: first.endpoint, commandTimeout: .seconds(20))
    let replies = try await writer.pipeline([
      ["AUTH", "app", "used"], ["RPUSH", "written", "1", "2", "3"], ["WAIT", "2", "10000"],
    ])
    #expect(replies.last?.integerValue == 2, "\(replies)")
    try await first.kill()

    var second = first
    try await company.sentinels[0].wait("another primary, of which all know", within: .seconds(60)) {
      let ports = try await company.primaryPorts()
      guard ports.count == 1, let node = company.nodes.first(where: { ports.contains($0.port) }), node.isRunning else {
        return "\(ports)"
      }
      second = node
      let role = try await company.app(node, "ROLE")
      return role.elements?.first?.text == "master" ? nil : "\(role)"
    }
    #expect(try await company.app(second, "RPUSH", "written", "4").integerValue == 4)
    if let third = company.nodes.first(where: { $0.port != first.port && $0.port != second.port }) {
      try await company.waitForLink(third, to: second.port)
    }
    if guarded == .user {
      // It returns as a primary, and is made a replica by a user that may do just that.
      let back = try await first.restarted()
      try await company.waitForLink(back, to: second.port)
      try await back.wait("the data", within: .seconds(60)) {
        let length = try await company.app(back, "LLEN", "written")
        return length.integerValue == 4 ? nil : "\(length)"
      }
      try await back.kill()
    }
    try await company.end()
  }

  @Test func `an outdated password is reported, and no replica replaces a healthy primary`() async throws {
    let company = try await Company(.password)
    let port = company.nodes[0].port
    // The replicas first: while one of them still lets the sentinels in, it may be promoted, as with Redis.
    for node in company.nodes.reversed() {
      if node.port == port {
        for sentinel in company.sentinels {
          try await sentinel.wait("replicas that are down", within: .seconds(60)) {
            let replicas = try await company.flags(sentinel, "REPLICAS")
            return replicas.allSatisfy { $0.contains("s_down") } ? nil : "\(replicas)"
          }
        }
      }
      #expect(try await company.app(node, "ACL", "SETUSER", "sentinel", "resetpass", ">changed").text == "OK")
      #expect(try await company.app(node, "CLIENT", "KILL", "USER", "sentinel").integerValue != nil)
    }
    for sentinel in company.sentinels {
      try await sentinel.wait("a primary that is down", within: .seconds(60)) {
        let primary = try await company.flags(sentinel, "MASTER")
        return primary[0].contains("s_down") ? nil : "\(primary)"
      }
      guard sentinel.program == .tern else { continue }
      try await sentinel.waitForLog(
        "master mymaster 127.0.0.1 \(port) answers AUTH with: WRONGPASS", within: .seconds(60))
    }
    try await company.sentinels[0].wait("a failover that comes to nothing", within: .seconds(60)) {
      company.sentinels.contains { $0.log.contains("-failover-abort-no-good-slave master mymaster 127.0.0.1 \(port)") }
        ? nil : "not yet"
    }
    #expect(try await company.primaryPorts() == [port])
    #expect(try await company.app(company.nodes[0], "ROLE").elements?.first?.text == "master")

    for sentinel in company.sentinels {
      #expect(try await company.ask(sentinel, "SENTINEL", "SET", "mymaster", "auth-pass", "changed").text == "OK")
    }
    try await company.settle()
    #expect(try await company.primaryPorts() == [port])
    try await company.end()
  }

  @Test func `a sentinel that the others refuse reports it, and does not count until it has their password`()
    async throws
  {
    let node = try await ServerProcess.start(.tern, configuration: ["save ''"])
    let lines = [
      "sentinel monitor mymaster 127.0.0.1 \(node.port) 2", "sentinel down-after-milliseconds mymaster 2500",
    ]
    let first = try await ServerProcess.start(.tern, as: .sentinel, configuration: lines, password: "one")
    let second = try await ServerProcess.start(.tern, as: .sentinel, configuration: lines, password: "two")
    func quorum(_ sentinel: ServerProcess) async throws -> String {
      try await sentinel.connect(commandTimeout: .seconds(20)).send("SENTINEL", "CKQUORUM", "mymaster").text ?? ""
    }
    for (sentinel, other) in [(first, second), (second, first)] {
      try await sentinel.wait("the other's refusal", within: .seconds(60)) {
        let isNamed = sentinel.log.contains(
          "127.0.0.1 \(other.port) @ mymaster 127.0.0.1 \(node.port) answers AUTH with: WRONGPASS")
        let text = try await quorum(sentinel)
        return isNamed && text.hasPrefix("NOQUORUM 1 usable Sentinels") ? nil : text
      }
    }
    for (sentinel, password) in [(first, "two"), (second, "one")] {
      let connection = try await sentinel.connect(commandTimeout: .seconds(20))
      #expect(try await connection.send("SENTINEL", "CONFIG", "SET", "sentinel-pass", password).text == "OK")
    }
    for sentinel in [first, second] {
      try await sentinel.wait("a quorum", within: .seconds(60)) {
        let text = try await quorum(sentinel)
        return text.hasPrefix("OK 2 usable Sentinels") ? nil : text
      }
    }
    try await ServerProcess.kill([first, second, node])
  }
}
