import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// A group that grows from three members to five, loses two, and continues with three, with separate sentinels and a
/// writer that counts.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct MembershipTests {
  private struct Group {
    var nodes: [ServerProcess] = []
    var sentinels: [ServerProcess] = []

    static func lines(_ ports: [Int]) -> [String] {
      let members = ports.map { "127.0.0.1:\($0)" }.joined(separator: " ")
      return [
        "tern-durability quorum", "tern-members \(members)", "save ''", "appendonly yes", "tern-quorum-timeout 3000",
        "tern-elections sentinels",
      ]
    }

    init() async throws {
      let first = try FreePorts.consecutive(3)
      let ports = (0..<3).map { first + $0 }
      for port in ports {
        nodes.append(try await ServerProcess.start(.tern, configuration: Self.lines(ports), port: port))
      }
      for _ in 0..<3 {
        sentinels.append(
          try await ServerProcess.start(
            .tern, as: .sentinel,
            configuration: [
              "sentinel monitor mymaster 127.0.0.1 \(ports[0]) 2", "sentinel down-after-milliseconds mymaster 2500",
              "sentinel failover-timeout mymaster 10000",
            ]))
      }
    }

    /// The node that acknowledges writes, once all living members follow it. A member that missed the election causes
    /// another one.
    func leader() async throws -> ServerProcess {
      var found: ServerProcess?
      let living: [ServerProcess] = nodes.filter(\.isRunning)
      try await sentinels[0].wait("a leader", within: .seconds(60)) {
        var states: [(node: ServerProcess, state: String, epoch: String)] = []
        for node in living {
          let info = try await node.info()
          states.append((node, info["tern_state"], info["tern_history_epoch"]))
        }
        guard let leader = states.first(where: { $0.state == "leader" }),
          states.count(where: { $0.state == "follower" && $0.epoch == leader.epoch }) == states.count - 1,
          try await leader.node.ask("SET", "probe", "1").text == "OK"
        else { return states.map { "\($0.node.port): \($0.state) in \($0.epoch)" }.joined(separator: ", ") }
        found = leader.node
        return nil
      }
      return try #require(found)
    }

    /// Sends a command to the leader until the reply is accepted. On a busy machine the leader can change at any
    /// moment.
    func order(_ what: String, _ attempt: (ServerProcess) async throws -> String?) async throws {
      try await sentinels[0].wait(what, within: .seconds(120)) { try await attempt(try await leader()) }
    }

    /// A new node is started, follows the leader, and is added.
    mutating func add() async throws {
      let port = try FreePorts.consecutive(1)
      let name = "127.0.0.1:\(port)"
      let node = try await ServerProcess.start(.tern, configuration: Self.lines(nodes.map(\.port) + [port]), port: port)
      var wasAdvised = false
      try await order("the new member") { leader in
        let reply = try await leader.ask("TERN", "MEMBERS", "ADD", name).text ?? ""
        let info = try await leader.info()
        if reply == "OK" || info["tern_members"].hasSuffix(name) { return nil }
        // The refusal says what the new node has to do.
        let epoch = info["tern_epoch"]
        if reply.contains("TERN FOLLOW \(epoch) "), try await node.info()["tern_epoch"] != epoch {
          wasAdvised = true
          _ = try await node.ask("TERN", "FENCE", epoch)
          _ = try await node.ask("TERN", "FOLLOW", epoch, "127.0.0.1", "\(leader.port)")
        }
        return reply
      }
      #expect(wasAdvised)
      nodes.append(node)
    }

    /// Appends the numbers that follow the list's last one. A write whose outcome is unknown is not applied twice.
    func write(upTo count: Int) async throws {
      let append =
        "if redis.call('LLEN', KEYS[1]) == tonumber(ARGV[1]) then redis.call('RPUSH', KEYS[1], ARGV[1]) end return 1"
      var next: Int = count - 50
      try await order("\(count) writes") { leader in
        let connection = try await leader.connect(commandTimeout: .seconds(10))
        while next < count {
          guard let reply = try? await connection.command("EVAL", append, "1", "written", "\(next)") else {
            return "no reply"
          }
          guard reply.integerValue == 1 else { return "\(reply)" }
          next += 1
        }
        return nil
      }
    }
  }

  @Test func `three members become five, two die, and three continue without a lost write`() async throws {
    var group = try await Group()
    try await group.write(upTo: 50)
    try await group.add()
    try await group.write(upTo: 100)
    try await group.add()
    try await group.write(upTo: 150)
    for node in group.nodes {
      try await node.waitForInfo("tern_members", group.nodes.map { "127.0.0.1:\($0.port)" }.joined(separator: ","))
      #expect(try await node.info()["tern_copies"] == "3")
    }
    try await group.order("a refusal to remove the leader") { leader in
      #expect(try await leader.ask("TERN", "MEMBERS").elements?.count == 5)
      let reply = try await leader.ask("TERN", "MEMBERS", "REMOVE", "127.0.0.1:\(leader.port)").text ?? ""
      return reply.contains("cannot be removed") ? nil : reply
    }

    // Elections must count the later members.
    var dead: [Int] = []
    for written in [200, 250] {
      let leader = try await group.leader()
      dead.append(leader.port)
      try await leader.kill()
      try await group.write(upTo: written)
    }
    for port in dead {
      try await group.order("the removal of \(port)") { leader in
        let reply = try await leader.ask("TERN", "MEMBERS", "REMOVE", "127.0.0.1:\(port)")
        return try await leader.info()["tern_members"].contains(":\(port)") ? "\(reply)" : nil
      }
    }
    let alive = group.nodes.filter { !dead.contains($0.port) }
    let names = alive.map { "127.0.0.1:\($0.port)" }.joined(separator: ",")
    for node in alive { try await node.waitForInfo("tern_members", names) }

    // One of three may be missing. A returning node knows the members from its files, not from its configuration.
    let leader = try await group.leader()
    let other = try #require(alive.first { $0.port != leader.port })
    #expect(await other.stop() == .exited(0))
    try await group.write(upTo: 300)
    let version = try await group.leader().info()["tern_members_version"]
    let back = try await other.restarted()
    #expect(try await back.info()["tern_members"] == names)
    #expect(try await back.info()["tern_members_version"] == version)
    group.nodes.append(back)

    var kept: [Int] = []
    try await group.order("the list") { leader in
      let reply = try await leader.ask("LRANGE", "written", "0", "-1")
      kept = (reply.elements ?? []).compactMap { $0.text.flatMap(Int.init) }
      return reply.isError ? "\(reply)" : nil
    }
    #expect(kept == Array(0..<300))
    try await ServerProcess.kill(group.sentinels + group.nodes.filter(\.isRunning))
  }
}
