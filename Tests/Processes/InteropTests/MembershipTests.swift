import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// A group that grows from three members to five, loses two, and continues with three, with a writer that counts.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct MembershipTests {
  private struct Group {
    var nodes: [ServerProcess] = []
    private let ports: [Int]

    init() async throws {
      ports = try FreePorts.find(3)
      for port in ports { try await start(on: port) }
    }

    private mutating func start(on port: Int) async throws {
      let join = "tern-join " + ports.map { "127.0.0.1:\($0)" }.joined(separator: " ")
      let lines = [join, "save ''", "appendonly yes", "tern-quorum-timeout 3000"]
      nodes.append(try await ServerProcess.start(.tern, configuration: lines, port: port))
    }

    private func firstRunning() throws -> ServerProcess { try #require(nodes.first { $0.isRunning }) }

    /// The node that acknowledges writes, once all living members follow it. A member that missed the election causes
    /// another one.
    func leader() async throws -> ServerProcess {
      var found: ServerProcess?
      let living: [ServerProcess] = nodes.filter(\.isRunning)
      try await firstRunning().wait("a leader", within: .seconds(60)) {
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
      try await firstRunning().wait(what, within: .seconds(120)) { try await attempt(try await leader()) }
    }

    /// A new node is started, and follows the leader as a stand-by.
    mutating func addStandby() async throws { try await start(on: FreePorts.one()) }

    /// Waits until all running nodes know exactly these voters, and vouch for their data.
    func expectVoters(_ ids: [String]) async throws {
      for node in nodes where node.isRunning {
        try await node.wait("the voters \(ids)", within: .seconds(60)) {
          let info = try await node.info()
          let voters: [String] = info["tern_members"].split(separator: ",").map(String.init)
          return voters.sorted() == ids.sorted() && info["tern_trusted"] == "1" ? nil : info.text
        }
      }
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
    for _ in 0..<2 { try await group.addStandby() }
    try await group.write(upTo: 100)
    var ids: [Int: String] = [:]
    for node in group.nodes {
      ids[node.port] = try await node.info()["tern_member"]
      #expect(try await node.ask("TERN", "MEMBERS").elements?.count == 3)
    }
    for node in group.nodes { #expect(try await node.ask("CONFIG", "SET", "tern-size", "5").text == "OK") }
    try await group.write(upTo: 150)
    try await group.expectVoters(Array(ids.values))
    for node in group.nodes { #expect(try await node.info()["tern_copies"] == "3") }

    // Elections must count the later members.
    var dead: [Int] = []
    for written in [200, 250] {
      let leader = try await group.leader()
      dead.append(leader.port)
      try await leader.kill()
      try await group.write(upTo: written)
    }
    for port in dead {
      let removed: String? = ids.removeValue(forKey: port)
      let id: String = try #require(removed)
      try await group.order("the removal of \(port)") { leader in
        let reply = try await leader.ask("TERN", "MEMBERS", "REMOVE", id)
        return try await leader.info()["tern_members"].contains(id) ? "\(reply)" : nil
      }
    }
    let alive = group.nodes.filter { !dead.contains($0.port) }
    try await group.expectVoters(Array(ids.values))

    // One of three may be missing. A returning node knows the members from its files, not from its configuration.
    let leader = try await group.leader()
    let other = try #require(alive.first { $0.port != leader.port })
    #expect(await other.stop() == .exited(0))
    try await group.write(upTo: 300)
    let expected = try await group.leader().info()
    // Suspended, the others cannot tell it.
    let running = alive.filter(\.isRunning)
    for node in running { node.signal(SIGSTOP) }
    let back = try await other.restarted()
    for field in ["tern_members", "tern_members_version"] { try await back.waitForInfo(field, expected[field]) }
    for node in running { node.signal(SIGCONT) }
    group.nodes.append(back)

    var kept: [Int] = []
    try await group.order("the list") { leader in
      let reply = try await leader.ask("LRANGE", "written", "0", "-1")
      kept = (reply.elements ?? []).compactMap { $0.text.flatMap(Int.init) }
      return reply.isError ? "\(reply)" : nil
    }
    #expect(kept == Array(0..<300))
    try await ServerProcess.kill(group.nodes)
  }
}
