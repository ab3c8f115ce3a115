import Foundation
import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import Tern

@Suite(.timeLimit(.minutes(3))) struct ChangeFeedTests {
  private func makeNode(_ configure: (inout Node.Configuration) -> Void = { _ in }) throws -> Node {
    var configuration = Node.Configuration(port: 0)
    configure(&configuration)
    return try started(configuration)
  }

  private func take(_ count: Int, _ changes: Changes) async throws -> [Change] {
    var taken: [Change] = []
    if count == 0 { return taken }
    for try await change in changes {
      taken.append(change)
      if taken.count == count { break }
    }
    return taken
  }

  @Test func `changes come in order, exactly once, from wherever one stopped`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let data = try node.standalone()
    let changes = try await node.keyspace.changes(matching: "k*")
    let client = try TestClient(port: try #require(node.port))
    try data.set("k1", "a")
    try data.set("other", "b")
    _ = try client.command("SELECT", "2")
    _ = try client.command("MSET", "k2", "1", "k3", "2", "x", "3")
    try data.write { db in
      try db.increment("k4")
      try db.increment("ignored")
      try db.rpush("k5", elements: ["1"])
      db.delete("k1")
    }
    _ = try client.command("PUBLISH", "k", "no change")
    try data.expire("k4", in: .seconds(100))
    try data.write { $0.removeAll() }
    let all = try await take(8, changes)
    #expect(
      all.map { "\($0.database) \($0.command) \($0.key?.description ?? "-")" } == [
        "0 SET k1", "2 MSET k2", "2 MSET k3", "0 INCRBY k4", "0 RPUSH k5", "0 DEL k1", "0 PEXPIREAT k4", "0 FLUSHDB -",
      ])
    // Resumes after each of them, also in the middle of a transaction; positions survive as text.
    for i in 0..<7 {
      let position = try #require(ChangePosition(all[i].position.description))
      let rest = try await take(7 - i, node.keyspace.changes(matching: "k*", from: position))
      #expect(rest.map(\.position) == all[(i + 1)...].map(\.position), "from \(i)")
      #expect(rest.map(\.arguments) == all[(i + 1)...].map(\.arguments))
    }
  }

  @Test func `undone changes are not in the feed`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let changes = try await node.keyspace.changes()
    struct Undo: Error {}
    #expect(throws: Undo.self) {
      try node.standalone().write { db in
        try db.set("a", 1)
        throw Undo()
      }
    }
    try node.standalone().set("b", 2)
    #expect(try await take(1, changes).map(\.key) == ["b"])
  }

  @Test func `old and new values are those around each change`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("n", 5)
    try data.hset("h", field: "a", value: 1)
    try data.rpush("l", elements: ["x", "y"])
    let (snapshot, changes) = try await node.keyspace.snapshotWithChanges(values: true)
    try data.increment("n")
    try data.write { db in
      try db.hset("h", field: "b", value: 2)
      try db.hset("h", field: "a", value: 3)
      try db.rename("l", newkey: "m")
    }
    try data.del(keys: ["n"])
    try data.flushall()
    try data.set("n", "again")
    let all = try await take(8, changes)
    #expect(all[0].oldValue == .string("5") && all[0].newValue == .string("6"))
    #expect(all[1].oldValue == .hash([.init(name: "a", value: "1")]))
    #expect(all[2].oldValue == all[1].newValue)
    #expect(all[3].key == "l" && all[3].oldValue == .list(["x", "y"]) && all[3].newValue == nil)
    #expect(all[4].key == "m" && all[4].oldValue == nil && all[4].newValue == .list(["x", "y"]))
    #expect(all[5].oldValue == .string("6") && all[5].newValue == nil)
    #expect(all[6].key == nil)
    #expect(all[7].oldValue == nil && all[7].newValue == .string("again"))
    #expect(try snapshot.get("n") == 5)
  }

  @Test func `a consumer that is too slow gets an error, and delays no one`() async throws {
    let node = try makeNode { $0.changeLogBytes = 100_000 }
    defer { node.stop() }
    let changes = try await node.keyspace.changes()
    try node.standalone().set("a", 1)
    let first = try await take(1, changes)[0]
    for i in 0..<400 { try node.standalone().set("k", String(repeating: "v\(i)", count: 3000)) }
    // The log is trimmed by the tick.
    var failure: TernError.Code?
    for _ in 0..<200 where failure == nil {
      failure = await code { _ = try await node.keyspace.changes(from: first.position) }
      if failure == nil { try await Task.sleep(for: .milliseconds(10)) }
    }
    #expect(failure == .tooOld)
    await #expect { try await take(1000, changes) } throws: { ($0 as? TernError)?.code == .tooOld }
    #expect(
      await code {
        _ = try await node.keyspace.changes(from: ChangePosition("\(String(repeating: "a", count: 40)):0:0:0"))
      } == .tooOld)
    #expect(
      await code {
        _ = try await node.keyspace.changes(
          from: ChangePosition("\(String(repeating: "a", count: 40)):\(Int64.max):0:0"))
      }
        == .tooOld)
    #expect(ChangePosition("a:b:c") == nil && ChangePosition("a:-1:0:0") == nil)
  }

  @Test func `a feed ends with its task, and with its node`() async throws {
    let node = try makeNode()
    let changes = try await node.keyspace.changes()
    let task = Task { try await take(1, changes) }
    try await Task.sleep(for: .milliseconds(20))
    task.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
    let open = try await node.keyspace.changes()
    let last = Task { try await take(1, open) }
    try await Task.sleep(for: .milliseconds(20))
    node.stop()
    #expect(try await last.value.isEmpty)
  }

  @Test func `a replica has the same feed, which continues when the replica is promoted`() async throws {
    let primary = try makeNode { $0.text = "repl-diskless-sync-delay 0" }
    try primary.standalone().set("before", 1)
    let port = try #require(primary.port)
    let replica = try makeNode { $0.replicaOf = .init(host: "127.0.0.1", port: port) }
    defer { replica.stop() }
    for _ in 0..<2000 where try !replica.localData.exists("before") { try await Task.sleep(for: .milliseconds(5)) }
    let here = try await primary.keyspace.changes()
    let there = try await replica.keyspace.with(consistency: .local).changes()
    for i in 0..<50 {
      try primary.standalone().write { db in
        try db.set("k\(i)", i)
        try db.increment("sum", by: i)
      }
    }
    let a = try await take(100, here)
    let b = try await take(100, there)
    #expect(a.map(\.arguments) == b.map(\.arguments) && a.map(\.position) == b.map(\.position))
    primary.stop()
    let client = try TestClient(port: try #require(replica.port))
    #expect(try client.command("REPLICAOF", "NO", "ONE").text == "OK")
    try replica.localData.set("after", 1)
    // The new primary's feed continues where the consumer of the old one stopped.
    let rest = try await take(51, replica.keyspace.with(consistency: .local).changes(from: a[49].position))
    #expect(rest.prefix(50).map(\.arguments) == a[50...].map(\.arguments))
    #expect(rest.last?.key == "after")
  }

  /// Follows `primary`, and has its data.
  private func makeReplica(of primary: Node) async throws -> Node {
    let port = try #require(primary.port)
    let replica = try makeNode {
      $0.text = "repl-diskless-sync-delay 0"
      $0.replicaOf = .init(host: "127.0.0.1", port: port)
    }
    try await waitUntil("no full sync") { try replica.localData.exists("before") }
    return replica
  }

  private func follow(_ node: Node, _ host: String, _ port: String) throws {
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("REPLICAOF", host, port).text == "OK")
  }

  @Test func `a follower that has yet to come to the place waits for it`() async throws {
    let primary = try makeNode { $0.text = "repl-diskless-sync-delay 0\nrepl-ping-replica-period 3600" }
    defer { primary.stop() }
    try primary.standalone().set("before", 1)
    let replica = try await makeReplica(of: primary)
    defer { replica.stop() }
    let changes = try await primary.keyspace.changes()
    for i in 0..<3 { try primary.standalone().set("k\(i)", i) }
    let seen = try await take(3, changes)
    // Where the next write will end, which is as long as the one before.
    let end = 2 * seen[2].position.offset - seen[1].position.offset
    let position = try #require(ChangePosition("\(seen[2].position.log.replid):\(end):0:0"))
    #expect(await code { _ = try await primary.keyspace.changes(from: position) } == .tooOld)
    let late = try await replica.keyspace.with(consistency: .local).changes(from: position)
    let next = Task { try await take(1, late) }
    for i in 3..<5 { try primary.standalone().set("k\(i)", i) }
    #expect(try await next.value.map(\.key) == ["k4"])
    // A position that the leader does not know either will never be reached.
    let foreign = try #require(ChangePosition("\(String(repeating: "a", count: 40)):\(end):0:0"))
    await #expect { try await take(1, replica.keyspace.with(consistency: .local).changes(from: foreign)) } throws: {
      ($0 as? TernError)?.code == .tooOld
    }
  }

  @Test func `a follower that was behind at a failover continues from the position of its former leader`() async throws
  {
    let primary = try makeNode { $0.text = "repl-diskless-sync-delay 0" }
    defer { primary.stop() }
    try primary.standalone().set("before", 1)
    let successor = try await makeReplica(of: primary)
    defer { successor.stop() }
    let behind = try await makeReplica(of: primary)
    defer { behind.stop() }
    // No server listens on this port.
    try follow(behind, "127.0.0.1", "1")
    let changes = try await primary.keyspace.changes()
    for i in 0..<3 { try primary.standalone().set("k\(i)", i) }
    let seen = try await take(3, changes)
    try await waitUntil("the successor does not follow") { try successor.localData.exists("k2") }
    primary.stop()
    try follow(successor, "NO", "ONE")
    try successor.localData.set("after", 1)
    let rest = try await behind.keyspace.with(consistency: .local).changes(from: seen[1].position)
    let port = try #require(successor.port)
    try follow(behind, "127.0.0.1", "\(port)")
    #expect(try await take(2, rest).map(\.key) == ["k2", "after"])
  }

  @Test func `a value larger than the limit for clients does not end a feed`() throws {
    let node = try makeNode()
    defer { node.stop() }
    let start = LogPosition(replid: String(repeating: "a", count: 40), offset: 0, database: 0)
    var decoder = ChangeDecoder(table: node.host.commandTable, start: start, skip: 0, pattern: nil)
    let bytes = Array("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$600000000\r\nx".utf8)
    try decoder.decode(bytes, end: Int64(bytes.count), replid: start.replid, shadow: nil) { _ in }
    #expect(decoder.bufferedByteCount == bytes.count)
  }

  // MARK: changes on disk

  private func folderNode(_ folder: TemporaryFolder, memory: Int = 64 << 20, _ text: String = "") throws -> Node {
    try makeNode {
      $0.directory = folder.path
      $0.persistence = .appendOnly(.everySecond)
      $0.changeLogBytes = memory
      $0.text = "auto-aof-rewrite-percentage 0\n" + text
    }
  }

  @Test func `a feed continues after a restart, from the append only file`() async throws {
    let folder = TemporaryFolder()
    var node = try folderNode(folder)
    let changes = try await node.keyspace.changes()
    for i in 0..<100 {
      try node.standalone().write(database: i % 3) { db in
        try db.set("k\(i)", i)
        try db.increment("sum", by: i)
      }
    }
    let first = try await take(200, changes)
    node.stop()
    node = try folderNode(folder)
    // Resumes after several of them at once, also from the middle of a transaction.
    var feeds: [(ArraySlice<Change>, Changes)] = []
    for i in [0, 1, 6, 101, 198, 199] {
      feeds.append((first[(i + 1)...], try await node.keyspace.changes(from: first[i].position)))
    }
    try node.standalone().set("behind", 1)
    for (wanted, changes) in feeds {
      let seen = try await take(wanted.count + 1, changes)
      #expect(seen.dropLast().map(\.arguments) == wanted.map(\.arguments) && seen.last?.key == "behind")
      #expect(seen.dropLast().map(\.database) == wanted.map(\.database) && seen.last?.database == 0)
      // The new name of the history is good for all of it.
      let again = try await node.keyspace.changes(from: seen[0].position)
      #expect(try await take(wanted.count, again).map(\.arguments) == seen.dropFirst().map(\.arguments))
    }
    node.stop()
  }

  @Test func `changes that have left the memory are read from the files, followed by those in memory`() async throws {
    let folder = TemporaryFolder()
    let node = try folderNode(folder, memory: 100_000)
    defer { node.stop() }
    let db = try node.standalone()
    let slow = try await node.keyspace.changes()
    try db.set("first", 1)
    let first = try await take(1, slow)[0]
    let value = String(repeating: "v", count: 5000)
    for i in 0..<2000 { try db.set("k\(i)", value) }
    // The tick trims the log, so that ten megabytes are no longer in memory.
    try await waitUntil("the log was not trimmed") { try node.figuresOfLog() < 5_000_000 }
    let fresh = try await node.keyspace.changes(from: first.position)
    for changes in [slow, fresh] {
      let all = try await take(2000, changes)
      #expect(all.map { $0.key.map(String.init) } == (0..<2000).map { "k\($0)" })
    }
    let rest = try await node.keyspace.changes(from: first.position)
    try db.set("last", 2)
    #expect(try await take(2001, rest).last?.key == "last")
  }

  @Test func `a feed whose position is no longer in any file is too old`() async throws {
    let folder = TemporaryFolder()
    let node = try folderNode(folder, memory: 100_000, "tern-repl-disk-backlog-size 0")
    defer { node.stop() }
    let slow = try await node.keyspace.changes()
    try node.standalone().set("first", 1)
    let first = try await take(1, slow)[0]
    for i in 0..<1000 { try node.standalone().set("k\(i)", String(repeating: "v", count: 5000)) }
    try await waitUntil("not too old") {
      await code { _ = try await node.keyspace.changes(from: first.position) } == .tooOld
    }
    await #expect { try await take(1001, slow) } throws: { ($0 as? TernError)?.code == .tooOld }
  }

  @Test func `a change of another database says which, and its values are those there`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let db = try node.standalone()
    let client = try TestClient(port: try #require(node.port))
    try db.set("a", 1)
    try db.set("b", 2)
    try db.write(database: 5) { try $0.set("b", "old") }
    let (_, changes) = try await node.keyspace.snapshotWithChanges(values: true)
    for words in [
      ["MOVE", "a", "5"], ["COPY", "b", "c", "DB", "5"], ["COPY", "b", "b", "DB", "5", "REPLACE"], ["COPY", "b", "d"],
    ] {
      try client.send(RESPCommand.encode(words.map { Array($0.utf8) }))
      #expect(try client.receiveOrEnd() == .integer(1), "\(words)")
    }
    #expect(try client.command("SWAPDB", "0", "5").text == "OK")
    try db.increment("a")
    try db.write(database: 5) { try $0.increment("b") }
    let all = try await take(8, changes)
    #expect(
      all.map { "\($0.database) \($0.command) \($0.key?.description ?? "-")" } == [
        "0 MOVE a", "5 MOVE a", "5 COPY c", "5 COPY b", "0 COPY d", "0 SWAPDB -", "0 INCRBY a", "5 INCRBY b",
      ])
    #expect(all.map(\.oldValue) == [.string("1"), nil, nil, .string("old"), nil, nil, .string("1"), .string("2")])
    #expect(
      all.map(\.newValue) == [
        nil, .string("1"), .string("2"), .string("2"), .string("2"), nil, .string("2"), .string("3"),
      ])
    for i in 0..<6 {
      let rest = try await take(7 - i, node.keyspace.changes(from: all[i].position))
      #expect(rest.map(\.database) == all[(i + 1)...].map(\.database))
    }
  }

  @Test func `values are right after flushes and exchanges of databases, and for empty streams`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let db = try node.standalone()
    for database in 0..<4 { try db.write(database: database) { try $0.set("k", "in \(database)") } }
    _ = try db.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")])
    try db.xdel("x", ids: ["1-1"])
    let (_, changes) = try await node.keyspace.snapshotWithChanges(matching: "[kx]", values: true)
    try db.swapdb(index1: 1, index2: 2)
    try db.write(database: 1) { try $0.append("k", "!") }
    try db.write(database: 3) { $0.removeAll() }
    try db.write(database: 3) { try $0.append("k", "new") }
    _ = try db.xadd("x", idSelector: .id("2-1"), data: [.init(field: "f", value: "v")])
    try db.set("other", 1)
    try db.flushall()
    try db.write(database: 2) { try $0.append("k", "empty") }
    let all = try await take(7, changes)
    #expect(all.map(\.command) == ["SWAPDB", "APPEND", "FLUSHDB", "APPEND", "XADD", "FLUSHALL", "APPEND"])
    #expect(all[1].oldValue == .string("in 2") && all[1].newValue == .string("in 2!"))
    #expect(all[3].oldValue == nil && all[3].newValue == .string("new"))
    let added = KeyspaceContent.Entry(id: "2-1", fields: [.init(name: "f", value: "v")])
    #expect(all[4].oldValue == .stream([]) && all[4].newValue == .stream([added]))
    #expect(all[6].oldValue == nil && all[6].newValue == .string("empty"))
  }

  @Test(.timeLimit(.minutes(2))) func `a command of many parts, and of megabytes, is one change`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let db = try node.standalone()
    let changes = try await node.keyspace.changes()
    try db.sadd("s", members: Array(0..<100_000))
    try db.set("big", String(repeating: "x", count: 20 << 20))
    try db.set("end", 1)
    let all = try await take(3, changes)
    #expect(all.map { $0.key?.description } == ["s", "big", "end"])
    #expect(all[0].arguments.count == 100_001 && all[1].arguments[1].count == 20 << 20)
  }

  @Test func `ends of keys' times and evictions are changes as well`() async throws {
    let node = try makeNode()
    defer { node.stop() }
    let db = try node.standalone()
    let changes = try await node.keyspace.changes()
    try db.set("soon", 1, expiresIn: .milliseconds(20))
    try db.hset("h", field: "f", value: 1)
    try db.hset("h", field: "g", value: 1)
    try db.hpexpire("h", milliseconds: 20, fields: ["f"])
    let all = try await take(6, changes)
    #expect(all.prefix(4).map(\.key) == ["soon", "h", "h", "h"])
    #expect(Set(all[4...].map { "\($0.command) \($0.key?.description ?? "")" }) == ["DEL soon", "HDEL h"])
    let client = try TestClient(port: try #require(node.port))
    try db.set("victim", 1)
    _ = try await take(1, changes)
    #expect(try client.command("CONFIG", "SET", "maxmemory-policy", "allkeys-random").text == "OK")
    #expect(try client.command("CONFIG", "SET", "maxmemory", "1").text == "OK")
    _ = try client.command("SET", "one", "more")
    let gone = try await take(2, changes)
    #expect(Set(gone.map { "\($0.command) \($0.key?.description ?? "")" }) == ["DEL victim", "DEL h"])
  }
}

extension Node {
  /// How many bytes of the log are in memory.
  fileprivate func figuresOfLog() throws -> Int {
    host.withCore { Int($0.engine.log.endOffset - $0.engine.log.startOffset) }
  }
}
