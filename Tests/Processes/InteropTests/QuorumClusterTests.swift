import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Three real processes with `tern-join` that are killed, suspended and stopped.
@Suite(.long, .serialized, .timeLimit(.minutes(10))) struct QuorumClusterTests {
  /// The processes, by index; one is replaced when it starts again.
  final class Group {
    var servers: [ServerProcess] = []

    init(_ lines: [String] = []) async throws {
      let ports = try FreePorts.find(3)
      let join = "tern-join " + ports.map { "127.0.0.1:\($0)" }.joined(separator: " ")
      // Without forwarding, each reply comes from the member that was asked.
      let configuration = [join, "save \"\"", "tern-quorum-timeout 2000", "tern-forward no"] + lines
      for port in ports {
        servers.append(try await ServerProcess.start(.tern, configuration: configuration, port: port))
      }
    }

    /// Waits until one of these members leads, and the others follow it and are trusted.
    func leader(among asked: [Int] = [0, 1, 2]) async throws -> ServerProcess {
      var found: ServerProcess?
      try await servers[asked[0]].wait("a leader", within: .seconds(60)) {
        var states: [InfoFields] = []
        for index in asked { states.append(try await servers[index].info()) }
        let followers = states.count { $0["tern_state"] == "follower" && $0["master_link_status"] == "up" }
        guard let at = states.firstIndex(where: { $0["tern_state"] == "leader" }), followers == asked.count - 1,
          states.allSatisfy({ $0["tern_trusted"] == "1" && $0["tern_history_epoch"] == states[at]["tern_epoch"] }),
          try await servers[asked[at]].ask("SET", "probe", "1").text == "OK"
        else { return states.map(\.text).joined(separator: "\n") }
        found = servers[asked[at]]
        return nil
      }
      return try #require(found)
    }

    /// Sends the commands one by one to the leader, and returns the replies. On a busy machine the leader can change at
    /// any moment, so a command that fails is repeated.
    @discardableResult
    func run(_ commands: [[String]], among asked: [Int] = [0, 1, 2]) async throws -> [String?] {
      var replies: [String?] = []
      try await servers[asked[0]].wait("\(commands.count) replies", within: .seconds(120)) {
        let connection = try await leader(among: asked).connect()
        for command in commands.dropFirst(replies.count) {
          guard let reply = try await connection.pipeline([command]).first else { return "no reply" }
          guard !reply.isError else { return "\(reply)" }
          replies.append(reply.text)
        }
        return nil
      }
      return replies
    }

    func write(_ count: Int) async throws { try await run((0..<count).map { ["SET", "key:\($0)", "\($0)"] }) }

    func expectWritten(_ count: Int, among asked: [Int] = [0, 1, 2]) async throws {
      let values = try await run((0..<count).map { ["GET", "key:\($0)"] }, among: asked)
      #expect(values == (0..<count).map { "\($0)" })
    }

    func restart(_ index: Int) async throws { servers[index] = try await servers[index].restarted() }
    func index(of server: ServerProcess) -> Int { servers.firstIndex { $0.port == server.port } ?? 0 }
    func others(_ server: ServerProcess) -> [Int] { [0, 1, 2].filter { servers[$0].port != server.port } }
    func end() async throws { try await ServerProcess.kill(servers) }
  }

  @Test
  func `kill -9 of the leader loses no acknowledged write, and an empty member is not trusted until it has caught up`()
    async throws
  {
    let group = try await Group()
    try await group.write(300)
    let first = try await group.leader()
    try await first.kill()
    let others = group.others(first)
    try await group.expectWritten(300, among: others)
    try await group.run([["SET", "more", "1"]], among: others)

    // It cannot catch up while the others are suspended.
    for other in others { group.servers[other].signal(SIGSTOP) }
    let index = group.index(of: first)
    try await group.restart(index)
    #expect(try await group.servers[index].info()["tern_state"] == "idle")
    #expect(try await group.servers[index].info()["tern_trusted"] == "0")
    #expect(try await group.servers[index].ask("GET", "more").text?.hasPrefix("NOLEADER") == true)
    for other in others { group.servers[other].signal(SIGCONT) }
    try await group.servers[index].waitForInfo("tern_trusted", "1")
    try await group.end()
  }

  @Test func `a suspended and replaced leader acknowledges nothing and returns no stale read when it continues`()
    async throws
  {
    let group = try await Group()
    try await group.run([["SET", "register", "old"]])
    let first = try await group.leader()
    let old = try await first.connect(commandTimeout: .seconds(20))
    first.signal(SIGSTOP)
    let others = group.others(first)
    try await group.run([["SET", "register", "new"]], among: others)
    // These requests stay in the sockets while it is suspended.
    async let read = old.pipeline([["GET", "register"]])
    let other = try await RedisConnection.connect(to: first.endpoint, commandTimeout: .seconds(20))
    async let write = other.pipeline([["SET", "register", "mine"]])
    try await Task.sleep(for: .milliseconds(200))
    first.signal(SIGCONT)
    // It may also disconnect its clients when it loses its role.
    let answerToRead: [RESPValue] = (try? await read) ?? []
    let answerToWrite: [RESPValue] = (try? await write) ?? []
    #expect(answerToRead.allSatisfy { $0.isError || $0.text == "new" }, "\(answerToRead)")
    #expect(answerToWrite.allSatisfy { $0.isError }, "\(answerToWrite)")
    #expect(try await group.run([["GET", "register"]]) == ["new"])
    try await group.end()
  }

  @Test func `with a log that is synced before each acknowledgement, all may die at once`() async throws {
    let group = try await Group(["appendonly yes", "appendfsync always"])
    try await group.write(100)
    for server in group.servers { try await server.waitForTrustOnDisk() }
    try await group.end()
    // Two are enough, since both still have everything that they acknowledged.
    for index in [0, 1] { try await group.restart(index) }
    try await group.expectWritten(100, among: [0, 1])
    try await group.restart(2)
    let info = try await group.leader().info("stats")
    #expect(
      info["sync_full"] == "0" && info["sync_partial_ok"] != "0",
      "a restart with a log goes on with a partial resync: \(info.text)")
    try await group.end()
  }

  @Test func `a clean end is trusted at the next start, and continues with the same data`() async throws {
    let group = try await Group(["appendonly yes", "appendfsync everysec"])
    try await group.write(20)
    let first = try await group.leader()
    let others = group.others(first)
    for index in others { await group.servers[index].stop() }
    await first.stop()
    // Alone, it cannot have become trusted by catching up.
    try await group.restart(group.index(of: first))
    try await group.servers[group.index(of: first)].waitForInfo("tern_trusted", "1")
    // Two members elect a leader only if both are trusted.
    try await group.restart(others[0])
    try await group.expectWritten(20, among: [group.index(of: first), others[0]])
    try await group.end()
  }
}
