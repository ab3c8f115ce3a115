import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Servers start from the files that earlier versions wrote: Tests/Compatibility/DataFiles/make.sh wrote them.
@Suite(.long) struct OlderFilesTests {
  static let versions: [String] = [
    "b95f921", "0161af38", "2de9dd34", "929bcfcd", "c48d2730", "ede58a99", "c7d93488",
  ]
  /// Those with users, mirrors and names.
  private static let laterVersions: [String] = Array(versions.dropFirst())
  /// Those with checksums, modules, backups and discovery.
  private static let recentVersions: [String] = Array(versions.dropFirst(2))
  /// Those whose discovered members share users.
  private static let sharingVersions: [String] = Array(versions.dropFirst(4))

  private func start(_ directory: TemporaryDirectory) async throws -> ServerProcess {
    try await ServerProcess.start(.tern, configuration: ["dir \(directory.path)"], in: directory)
  }

  private func startMember(_ directory: TemporaryDirectory, on port: Int, joining ports: [Int]) async throws
    -> ServerProcess
  {
    let join = "tern-join " + ports.map { "127.0.0.1:\($0)" }.joined(separator: " ")
    // `start` waits for the reply to a read, which a member without a leader refuses only after this timeout.
    let lines = ["dir \(directory.path)", join, "tern-quorum-timeout 100"]
    let member = try await ServerProcess.start(.tern, configuration: lines, port: port, in: directory)
    #expect(try await member.ask("CONFIG", "SET", "tern-quorum-timeout", "5000").text == "OK")
    return member
  }

  private func digest(_ directory: TemporaryDirectory) throws -> String { try line("digest", in: directory) }

  /// The rest of the file's first line with this prefix.
  private func line(_ file: String, in directory: TemporaryDirectory, after prefix: String = "") throws -> String {
    let lines = String(decoding: try directory.read(file), as: UTF8.self).split(separator: "\n")
    return String(try #require(lines.first { $0.hasPrefix(prefix) }).dropFirst(prefix.count))
  }

  @Test(arguments: versions, ["rdb", "aof"]) func `data of every type are read whole`(version: String, kind: String)
    async throws
  {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/\(kind)")
    let server = try await start(directory)
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
    #expect(try await server.ask("XPENDING", "stream", "group").elements?.first == .integer(1))
    #expect(
      try await server.ask("HPEXPIRETIME", "fields", "FIELDS", "1", "goes") == .array([.integer(4_102_444_800_123)]))
    #expect(try await server.ask("GET", "elsewhere", database: 3).text == "1")
    if kind == "aof" { #expect(try await server.ask("GET", "after").text == "1") }
    // It writes such files as well.
    let expected = try await server.ask("DEBUG", "DIGEST").text
    #expect(try await server.ask(kind == "rdb" ? "SAVE" : "BGREWRITEAOF").isError == false)
    await server.stop()
    let again = try await server.restarted()
    #expect(try await again.ask("DEBUG", "DIGEST").text == expected)
  }

  @Test(arguments: versions.flatMap { ["\($0)/rdb", "\($0)/aof"] } + ["c7d93488/both"])
  func `a server with default settings reads the data whole, and logs from there`(files: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: files)
    try directory.write(Array("enable-debug-command local\n".utf8), to: "server.conf")
    let server = try await start(directory)
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
    #expect(server.log.contains("turn the log off with 'appendonly no'"))
    #expect(try await server.ask("SET", "later", "1").text == "OK")
    let expected = try await server.ask("DEBUG", "DIGEST").text
    try await ServerProcess.kill([server])
    #expect(try await server.restarted().ask("DEBUG", "DIGEST").text == expected)
  }

  @Test func `a promoted replica keeps its role`() async throws {
    let directory = try TemporaryDirectory(dataFiles: "c7d93488/promoted")
    let lines = ["dir \(directory.path)", "replicaof 127.0.0.1 7000"]
    let server = try await ServerProcess.start(.tern, configuration: lines, in: directory)
    #expect(try await server.info()["role"] == "master")
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
  }

  @Test(arguments: versions) func `a sentinel knows its group, its epoch and the replicas`(version: String) async throws
  {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/sentinel")
    let sentinel = try await ServerProcess.start(
      .tern, as: .sentinel, configuration: ["dir \(directory.path)"], in: directory)
    let fields = try await sentinel.ask("SENTINEL", "MASTER", "mymaster").elements?.compactMap(\.text) ?? []
    func field(_ name: String) -> String? { fields.firstIndex(of: name).map { fields[$0 + 1] } }
    #expect(
      field("num-slaves") == "1" && field("config-epoch") == "3" && field("down-after-milliseconds") == "2500",
      "\(fields)")
  }

  @Test(arguments: laterVersions) func `users keep their passwords and rules`(version: String) async throws {
    let server: ServerProcess = try await start(TemporaryDirectory(dataFiles: "\(version)/users"))
    let commands: [[String]] = [
      ["AUTH", "shop", "wrong"], ["AUTH", "gone", "secret"], ["AUTH", "shop", "secret"], ["SET", "shop:a", "1"],
      ["GET", "other"],
      ["STRLEN", "report:a"], ["SET", "report:a", "1"], ["FLUSHALL"],
    ]
    let codes: [Substring] = try await server.connect().pipeline(commands).map {
      ($0.text ?? "number").prefix { $0 != " " }
    }
    #expect(codes == ["WRONGPASS", "WRONGPASS", "OK", "OK", "NOPERM", "number", "NOPERM", "NOPERM"])
  }

  @Test(arguments: laterVersions) func `a mirror continues from its place in the target`(version: String) async throws {
    let target: ServerProcess = try await start(TemporaryDirectory(dataFiles: "\(version)/mirror-target"))
    let directory: TemporaryDirectory = try TemporaryDirectory(dataFiles: "\(version)/mirror")
    let server: ServerProcess = try await start(directory)
    #expect(try await server.ask("CONFIG", "SET", "mirror-to", "127.0.0.1:\(target.port)").text == "OK")
    try await target.wait("the write that it lacked", within: .seconds(30)) {
      try await target.ask("MGET", "mirrored", "later").elements?.map(\.text) == ["1", "2"] ? nil : server.log
    }
    #expect(!server.log.contains("copies"), "\(server.log)")
  }

  @Test(arguments: laterVersions) func `a node that has switched still sends clients away`(version: String) async throws
  {
    let directory: TemporaryDirectory = try TemporaryDirectory(dataFiles: "\(version)/switched")
    let server: ServerProcess = try await start(directory)
    #expect(try await server.connect().send("GET", "mirrored").text?.hasPrefix("MOVED") == true)
  }

  /// The target of the switch has ended, so this one counts as its replacement.
  @Test(arguments: laterVersions) func `a node that has switched saves its data and returns`(version: String)
    async throws
  {
    let target: ServerProcess = try await ServerProcess.start(.redis)
    _ = try await target.ask("SET", "there", "2")
    let directory: TemporaryDirectory = try TemporaryDirectory(dataFiles: "\(version)/switched")
    let server: ServerProcess = try await start(directory)
    #expect(try await server.ask("CONFIG", "SET", "mirror-to", "127.0.0.1:\(target.port)").text == "OK")
    try await server.waitForLog("the target may have lost data")
    #expect(try await server.connect().send("TERN", "MIRROR", "RETURN").isError)
    #expect(try await server.ask("TERN", "MIRROR", "RETURN", "HOLD", "0", "ACCEPTLOSS").text == "OK")
    #expect(try await server.ask("MGET", "mirrored", "there").elements?.map(\.text) == [nil, "2"])
    let past: ServerProcess = try await ServerProcess.start(
      .tern, configuration: ["tern-restore \(directory.file("switch-dump.rdb"))"])
    #expect(try await past.ask("GET", "mirrored").text == "1")
  }

  @Test(arguments: recentVersions)
  func `the checksums of a log reveal a changed byte`(version: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/aof")
    let name = "appendonlydir/appendonly.aof.2.incr.aof"
    let log = String(decoding: try directory.read(name), as: UTF8.self)
    try #require(log.contains("after"))
    try directory.write(Array(log.replacingOccurrences(of: "after", with: "alter").utf8), to: name)
    let failure = await #expect(throws: TestFailure.self) { try await start(directory) }
    #expect(failure.map { "\($0)" }?.contains("checksum") == true)
  }

  /// What `fill_modules` and `change_modules` of make.sh wrote.
  private func expectModules(_ server: ServerProcess) async throws {
    let bike =
      #"{"name":"Trail bike","price":850,"kind":"mountain","shape":[1,0],"parts":{"bell":null,"new":true,"kg":12.5}}"#
    #expect(try await server.ask("JSON.GET", "bike:1").text == bike)
    let seen = try await server.ask("BF.MEXISTS", "seen", "a", "f", "later", "never").elements
    #expect(seen?.map(\.integerValue) == [1, 1, 1, 0])
    let searches: [(words: [String], key: String)] = [
      (["bikes", "trails @price:[850 850]"], "bike:1"), (["cycles", "@kind:{road}"], "bike:2"),
      (["bikes", "*=>[KNN 1 @shape $v]", "PARAMS", "2", "v", "\0\0\0\0\0\0\0@", "DIALECT", "2"], "bike:2"),
      (["shops", "@owner:{ada} @place:[13.4 38.1 10 km]"], "shop:1"),
    ]
    for (words, key) in searches {
      // A query waits for the build of its index.
      let found = try await server.ask(["FT.SEARCH"] + words + ["NOCONTENT", "TIMEOUT", "0"])
      #expect(found == .array([.integer(1), .bulkString(Array(key.utf8))]), "\(words)")
    }
  }

  @Test(arguments: recentVersions)
  func `documents, Bloom filters and search indexes are read whole`(version: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/modules")
    let server = try await start(directory)
    try await expectModules(server)
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
  }

  @Test(arguments: recentVersions, [false, true]) func `a backup is restored`(version: String, toMoment: Bool)
    async throws
  {
    let backup = try TemporaryDirectory(dataFiles: "\(version)/backup")
    let moment = try line("moment", in: backup)
    let server = try await ServerProcess.start(
      .tern, configuration: ["tern-restore \(backup.file("place"))"] + (toMoment ? ["tern-restore-to \(moment)"] : []))
    try await expectModules(server)
    #expect(try await server.ask("EXISTS", "string") == .integer(toMoment ? 1 : 0))
    #expect(try await server.ask("DEBUG", "DIGEST").text == line(toMoment ? "digest-at-moment" : "digest", in: backup))
  }

  @Test(arguments: recentVersions)
  func `a backup is continued by a node that was restored from it, and keeps its moments`(version: String) async throws
  {
    let backup = try TemporaryDirectory(dataFiles: "\(version)/backup")
    let restore = "tern-restore \(backup.file("place"))"
    let writer = try await ServerProcess.start(
      .tern, configuration: [restore, "tern-backup-dir \(backup.file("place"))"])
    _ = try await writer.ask("SET", "later", "1")
    try await writer.wait("the takeover", within: .seconds(60)) {
      writer.log.contains("The backup has a new snapshot") ? nil : "none yet"
    }
    let digest = try await writer.ask("DEBUG", "DIGEST").text
    _ = await writer.stop()
    #expect(try await ServerProcess.start(.tern, configuration: [restore]).ask("DEBUG", "DIGEST").text == digest)
    let earlier = try await ServerProcess.start(
      .tern, configuration: [restore, "tern-restore-to \(try line("moment", in: backup))"])
    #expect(try await earlier.ask("DEBUG", "DIGEST").text == line("digest-at-moment", in: backup))
  }

  /// What `share_users` of make.sh wrote.
  private func expectSharedUsers(_ member: ServerProcess) async throws {
    let commands = [
      ["AUTH", "gone", "secret"], ["AUTH", "late", "secret"], ["AUTH", "shop", "secret"], ["GET", "other"],
    ]
    let codes = try await member.connect().pipeline(commands).map { ($0.text ?? "").prefix { $0 != " " } }
    #expect(codes == ["WRONGPASS", "OK", "OK", "NOPERM"])
  }

  @Test(arguments: recentVersions)
  func `discovered members find each other at new addresses, and keep their ids, data and users`(version: String)
    async throws
  {
    let directories = try (0..<3).map { try TemporaryDirectory(dataFiles: "\(version)/discovered-\($0)") }
    let ids = try directories.map { try line("tern-quorum.state", in: $0, after: "member ") }
    let ports = try FreePorts.find(3)
    var members: [ServerProcess] = []
    for (directory, port) in zip(directories, ports) {
      members.append(try await startMember(directory, on: port, joining: ports))
    }
    let expected = try digest(directories[0])
    for member in members {
      try await member.wait("a leader, and the data", within: .seconds(60)) {
        let info = try await member.info()
        let voters = info["tern_members"].split(separator: ",").map(String.init)
        guard ["leader", "follower"].contains(info["tern_state"]), voters.sorted() == ids.sorted() else {
          return info.text
        }
        return try await member.ask("DEBUG", "DIGEST").text == expected ? nil : "other data"
      }
    }
    for member in members {
      try await member.wait("a write", within: .seconds(60)) {
        let reply = try await member.ask("SET", "later", "1").text
        return reply == "OK" ? nil : reply ?? "no text"
      }
      if Self.sharingVersions.contains(version) { try await expectSharedUsers(member) }
    }
    try await ServerProcess.kill(members)
  }

  /// The first voter has stopped before its seat was removed, and the second before it was returned.
  @Test(arguments: [0, 1])
  func `the voter that stopped last goes on with either other, and a non-voter follows them`(other: Int) async throws {
    let names = ["seats-2", "seats-\(other)", "non-voter", "seats-\(1 - other)"]
    let directories = try names.map { try TemporaryDirectory(dataFiles: "ede58a99/\($0)") }
    let ids = try directories.map { try line("tern-quorum.state", in: $0, after: "member ") }
    let ports = try FreePorts.find(3)
    var members: [ServerProcess] = []
    for (directory, port) in zip(directories, ports) {
      members.append(try await startMember(directory, on: port, joining: ports))
    }
    let nonVoter = members[2]
    try await nonVoter.wait("a write", within: .seconds(60)) {
      let reply = try await nonVoter.ask("SET", "later", "1").text
      return reply == "OK" ? nil : reply ?? "no text"
    }
    #expect(try await nonVoter.ask("EXISTS", "founded", "joined", "later") == .integer(3))
    #expect(try await nonVoter.info()["tern_member"] == ids[2])
    let voters = try await members[0].info()["tern_members"].split(separator: ",").map(String.init)
    #expect(Set(voters) == [ids[0], ids[1], ids[3]])
    try await ServerProcess.kill(members)
  }

  @Test(arguments: recentVersions)
  func `a member that has lost its log remembers how far it reached`(version: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/owing")
    let owed = try line("tern-quorum.state", in: directory, after: "owed ").split(separator: " ")[1]
    let ports = try FreePorts.find(3)
    let member = try await startMember(directory, on: ports[0], joining: ports)
    let status = try await member.info()
    #expect(status["tern_trusted"] == "0" && status["tern_owed"].contains(owed), "\(status.text)")
  }

  /// `FixedListTests` check how the removed directives are refused.
  @Test(arguments: laterVersions) func `all commands and directives still exist`(version: String) async throws {
    let removed: Set<String> = ["tern-members", "tern-copies", "tern-elections"]
    let names: TemporaryDirectory = try TemporaryDirectory(dataFiles: "\(version)/names")
    let server: ServerProcess = try await ServerProcess.start(.tern)
    for (file, question) in [("commands", ["COMMAND", "LIST"]), ("directives", ["CONFIG", "GET", "*"])] {
      let recorded: [String] = String(decoding: try names.read(file), as: UTF8.self).split(separator: "\n").map(
        String.init)
      let present: [String] = try await server.ask(question).elements?.compactMap(\.text) ?? []
      #expect(recorded.count > 100 && Set(recorded).subtracting(present) == removed.intersection(recorded))
    }
  }
}
