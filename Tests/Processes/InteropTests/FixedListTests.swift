import Foundation
import SampleSupport
import TernEngine
import TernFormats
import TestSupport
import Testing

/// Directories of the fixed list of members, which was removed after release 0.7, open in the modes that remain.
@Suite(.long, .timeLimit(.minutes(5))) struct FixedListTests {
  private static let latest: String = "c7d93488"

  /// The directory of a former member, with its old configuration.
  private struct Member {
    let directory: TemporaryDirectory
    let port: Int

    var name: String { "127.0.0.1:\(port)" }

    func text(of file: String) throws -> String { String(decoding: try directory.read(file), as: UTF8.self) }
    func digest() throws -> String { try text(of: "digest").trimmingCharacters(in: .newlines) }

    /// Deletes the lines with these directives from the configuration, and appends others.
    func configure(deleting names: [String] = [], adding lines: [String]) throws {
      let kept: [String] = try text(of: "server.conf").split(separator: "\n").map(String.init).filter { line in
        !names.contains { line.hasPrefix($0 + " ") }
      }
      try directory.write(Array((kept + lines).joined(separator: "\n").utf8), to: "server.conf")
    }

    func start() async throws -> ServerProcess { try await ServerProcess.start(.tern, port: port, in: directory) }

    /// Expects the start to fail, and returns the server's output.
    func refusal() async throws -> String {
      let failure = await #expect(throws: TestFailure.self) { try await start() }
      #expect(failure.map { "\($0)" }?.contains("it ended with") == true)
      return try text(of: "log")
    }

    /// Expects the start to fail, and does as the error says.
    func followAdvice() async throws {
      let output: String = try await refusal()
      try #require(output.contains("tern-members was removed"), "\(output)")
      let printed: [String] = output.matches(of: #/\n {4}(tern-.*)/#).map { String($0.1) }
      try #require(printed.count == 2, "\(output)")
      try configure(deleting: ["tern-members", "tern-durability", "tern-copies", "tern-elections"], adding: printed)
    }
  }

  private func members(from dataFiles: [String]) throws -> [Member] {
    try dataFiles.map { files in
      let member = Member(directory: try TemporaryDirectory(dataFiles: files), port: try FreePorts.one())
      try member.configure(adding: ["bind 127.0.0.1", "dir \(member.directory.path)", "repl-diskless-sync-delay 0"])
      return member
    }
  }

  /// Members of a quorum that have stopped with the same log.
  ///
  /// Each release has left one such directory, whose member is 127.0.0.1:7000. A test cannot count on that port, so the
  /// copies get other addresses. No other file names a member, since the list was only in the configuration.
  private func quorum(of count: Int, version: String) throws -> [Member] {
    let members: [Member] = try members(from: Array(repeating: "\(version)/quorum", count: count))
    let list: String = members.map(\.name).joined(separator: " ")
    for member in members {
      try member.configure(
        deleting: ["tern-members", "tern-member"], adding: ["tern-members \(list)", "tern-member \(member.name)"])
      let lines = try member.text(of: "tern-quorum.state").split(separator: "\n").dropLast()
      let state: String = lines.map { $0.replacing("127.0.0.1:7000", with: member.name) + "\n" }.joined()
      var checksum = CRC64()
      checksum.update(Array(state.utf8))
      let digits = String(checksum.value, radix: 16)
      let end: String = "end \(String(repeating: "0", count: 16 - digits.count))\(digits)\n"
      try member.directory.write(Array((state + end).utf8), to: "tern-quorum.state")
    }
    return members
  }

  /// A primary and its replicas that each had a sentinel in their process, and no quorum.
  ///
  /// - Parameter isLastBehind: whether the last replica lacks the primary's last write
  private func groupWithoutQuorum(isLastBehind: Bool) throws -> [Member] {
    let members: [Member] = try members(
      from: ["aof", "aof", isLastBehind ? "rdb" : "aof"].map { "\(Self.latest)/\($0)" })
    let list: String = members.map(\.name).joined(separator: " ")
    for member in members {
      let sentinelPort: Int = try FreePorts.one()
      try member.configure(adding: [
        "tern-durability async", "tern-cluster mymaster", "tern-members \(list)", "tern-sentinel-port \(sentinelPort)",
      ])
      let state: [String] =
        ["myid \(String(repeating: "a", count: 35))\(sentinelPort)", "monitor mymaster 127.0.0.1 \(members[0].port) 2"]
        + members.dropFirst().map { "known-replica mymaster 127.0.0.1 \($0.port)" }
        + ["config-epoch mymaster 3", "current-epoch 3"]
      try member.directory.write(
        Array(state.map { "sentinel \($0)\n" }.joined().utf8), to: "tern-sentinel-\(sentinelPort).state")
    }
    return members
  }

  private func start(_ members: some Collection<Member>) async throws -> [ServerProcess] {
    var servers: [ServerProcess] = []
    for member in members { servers.append(try await member.start()) }
    return servers
  }

  /// Expects all servers to work with these data, and to get a write through the first.
  private func expectWhole(_ servers: [ServerProcess], digest: String) async throws {
    for server in servers {
      try await server.wait("its role, and the data", within: .seconds(60)) {
        let info = try await server.info()
        guard info["role"] == "master" || info["master_link_status"] == "up" else { return info.text }
        return try await server.ask("DEBUG", "DIGEST").text == digest ? nil : "other data"
      }
    }
    try await servers[0].wait("a write", within: .seconds(60)) {
      let reply = try await servers[0].ask("SET", "later", "1")
      return reply.text == "OK" ? nil : "\(reply)"
    }
    for server in servers {
      try await server.wait("the write", within: .seconds(60)) {
        let reply = try await server.ask("GET", "later")
        return reply.text == "1" ? nil : "\(reply)"
      }
    }
  }

  @Test(arguments: OlderFilesTests.versions.flatMap { [($0, 1), ($0, 3)] } + [(latest, 2), (latest, 4)])
  func `a quorum keeps its promises and its data with the lines that the refusal prints`(version: String, count: Int)
    async throws
  {
    let members: [Member] = try quorum(of: count, version: version)
    for member in members { try await member.followAdvice() }

    let first: ServerProcess = try await members[0].start()
    if count > 1 {
      try await first.waitForInfo("tern_trusted", "1")
      let alone = try await first.info()
      #expect(alone["tern_promise"] == "5" && alone["tern_history_epoch"] == "5", "\(alone.text)")
      #expect(alone["tern_state"] == "idle", "\(alone.text)")
    }
    let servers: [ServerProcess] = try await [first] + start(members.dropFirst())
    try await expectWhole(servers, digest: members[0].digest())
    for (server, member) in zip(servers, members) {
      try await server.wait("the former members as voters", within: .seconds(60)) {
        let info = try await server.info()
        let voters: Set<String> = Set(info["tern_members"].split(separator: ",").map(String.init))
        return voters.count == min(count, 3) && voters.isSubset(of: members.map(\.name)) ? nil : info.text
      }
      let info = try await server.info()
      #expect(info["tern_member"] == member.name)
      #expect(Int(info["tern_history_epoch"]) ?? 0 > 5, "\(info.text)")
    }
    try await ServerProcess.kill(servers)
  }

  @Test func `two of three former members elect a leader, and an empty instance replaces the third`() async throws {
    let members: [Member] = try quorum(of: 3, version: Self.latest)
    for member in members {
      try await member.followAdvice()
      try member.configure(adding: ["tern-replace-after 500"])
    }
    var servers: [ServerProcess] = try await start(members.prefix(2))
    try await expectWhole(servers, digest: members[0].digest())

    let join: String = "tern-join " + members.map(\.name).joined(separator: " ")
    let new = try await ServerProcess.start(.tern, configuration: [join, "appendonly yes"], port: members[2].port)
    servers.append(new)
    try await new.wait("its seat", within: .seconds(60)) {
      let info = try await new.info()
      let voters: Set<String> = Set(info["tern_members"].split(separator: ",").map(String.init))
      return voters == [members[0].name, members[1].name, info["tern_member"]] ? nil : info.text
    }
    #expect(try await new.ask("DEBUG", "DIGEST").text == servers[0].ask("DEBUG", "DIGEST").text)
    try await ServerProcess.kill(servers)
  }

  @Test(arguments: [
    ("tern-copies 2", "tern-copies was removed"), ("tern-elections sentinels", "tern-elections was removed"),
    ("tern-durability quorum", "needs 'tern-join'"), ("tern-cluster mymaster", "needs 'tern-join'"),
    ("tern-durability async", "belongs to a member of a cluster"),
  ])
  func `a former member does not start without tern-join, and says why`(line: String, reason: String) async throws {
    let member: Member = try quorum(of: 1, version: Self.latest)[0]
    try member.configure(deleting: ["tern-members", "tern-durability"], adding: [line])
    #expect(try await member.refusal().contains(reason))
  }

  @Test func `members without a quorum go on as a primary and its replicas`() async throws {
    let members: [Member] = try groupWithoutQuorum(isLastBehind: true)
    for member in members {
      #expect(try await member.refusal().contains("tern-members was removed"))
      try member.configure(
        deleting: ["tern-members", "tern-durability", "tern-cluster", "tern-sentinel-port"],
        adding: member.port == members[0].port ? [] : ["replicaof 127.0.0.1 \(members[0].port)"])
    }
    let servers: [ServerProcess] = try await start(members)
    let sentinel = try await ServerProcess.start(
      .tern, as: .sentinel, configuration: ["sentinel monitor mymaster 127.0.0.1 \(members[0].port) 1"])
    try await expectWhole(servers, digest: members[0].digest())
    try await ServerProcess.kill([sentinel] + servers)
  }

  @Test(arguments: [false, true])
  func `members without a quorum found a cluster with the lines that the refusal prints`(isLastBehind: Bool)
    async throws
  {
    let members: [Member] = try groupWithoutQuorum(isLastBehind: isLastBehind)
    for member in members { try await member.followAdvice() }
    let servers: [ServerProcess] = try await start(members)
    if isLastBehind {
      // Only an operator can choose between different data.
      try await servers[2].wait("the question which data to keep", within: .seconds(60)) {
        let lines: [String] = try await servers[2].ask("TERN", "DOCTOR").elements?.compactMap(\.text) ?? []
        guard lines.contains(where: { $0.contains("TERN DISCARD") }) else { return "\(lines)" }
        let reply = try await servers[2].ask("TERN", "DISCARD")
        return reply.isError ? "\(reply)" : nil
      }
    }
    try await expectWhole(servers, digest: members[0].digest())
    try await ServerProcess.kill(servers)
  }
}
