import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

/// A mirror to a cluster of real redis-servers, from the first copy to the switch and back. `Tests/Scripts/cluster.sh`
/// does the same with a million keys.
@Suite(.serialized) struct MirrorTests {
  private func started(in directory: TemporaryDirectory, persistence: Node.Configuration.Persistence = .none) throws
    -> Node
  {
    var configuration = Node.Configuration(directory: directory.path, persistence: persistence)
    configuration.unixSocket = directory.file("s")
    let node = try Node(configuration: configuration)
    try node.start()
    return node
  }

  private func waitUntilInStep(_ mirror: Node.Mirror) async throws {
    try await waitUntil("the mirror is in step") { try mirror.status.isInStep }
  }

  private func fill(_ db: StandaloneKeyspace) throws {
    for i in 0..<50 {
      try db.set("string:\(i)", "value \(i)")
      try db.rpush("list:\(i)", elements: ["a", "b", "\(i)"])
      try db.hset("hash:\(i)", field: "f", value: "\(i)")
      try db.sadd("set:\(i)", members: ["x", "\(i)"])
      try db.zadd("zset:\(i)", score: Double(i) + 0.5, member: "m")
      _ = try db.command("XADD", "stream:\(i)", "1-1", "f", "\(i)")
    }
    _ = try db.command("XGROUP", "CREATE", "stream:1", "group", "0")
    _ = try db.command("FUNCTION", "LOAD", "#!lua name=mine\nredis.register_function('one', function() return 1 end)")
    try db.set("brief", "x", expiresIn: .seconds(1000))
  }

  @Test func `values of all types reach a cluster, changes follow, and clients go there and return`() async throws {
    let cluster = try RedisCluster(hasReplicas: false)
    let directory = try TemporaryDirectory()
    let node = try started(in: directory)
    defer { node.stop() }
    let data = try node.standalone()
    try fill(data)
    let mirror = try await node.mirror(to: [cluster.addresses[0]])
    try await waitUntilInStep(mirror)
    #expect(try cluster.ask("LRANGE", "list:7", "0", "-1").elements?.count == 3)
    #expect(try cluster.ask("PTTL", "brief").integerValue ?? 0 > 900_000)
    #expect(try cluster.primaries[1].call("FCALL", "one", "0").integerValue == 1)

    // Effects that go out as they are, several slots in one command, and transactions.
    try data.write { db in
      try db.increment("counter")
      try db.increment("counter")
      db.delete("string:0")
    }
    _ = try data.command("RENAME", "string:1", "renamed")
    _ = try data.command("MSET", "a", "1", "b", "2", "c", "3")
    _ = try data.command("SUNIONSTORE", "union", "set:1", "set:2")
    _ = try data.command("SORT", "list:1", "BY", "weight_*", "STORE", "sorted")
    try await waitUntilInStep(mirror)
    #expect(try cluster.ask("GET", "counter").text == "2")
    #expect(try cluster.ask("EXISTS", "string:0").integerValue == 0)
    #expect(try cluster.ask("GET", "renamed").text == "value 1")
    #expect(try cluster.ask("SCARD", "union").integerValue == 3)
    #expect(try cluster.ask("LLEN", "sorted").integerValue == 3)

    let report = try await mirror.switchOver(within: .seconds(Int64.max), force: true)
    #expect(report.keys == 50 * 6 + 6)
    #expect(report.keysCompared == report.keys)
    do {
      try data.set("a", "2")
      Issue.record("a write stays here")
    } catch { #expect(error.code == .moved) }
    let client = try TestClient(path: directory.file("s"))
    #expect(try client.command("SET", "foo", "bar").text?.hasPrefix("MOVED 12182 127.0.0.1:") == true)
    #expect(try client.command("PING").text == "PONG")

    _ = try cluster.ask("SET", "foo", "there")
    _ = try cluster.ask("RPUSH", "list:7", "more")
    _ = try cluster.ask("DEL", "a")
    try await mirror.returnHere(within: .seconds(Int64.max), holding: .zero)
    #expect(try data.get("foo", as: String.self) == "there")
    #expect(try data.command("LLEN", "list:7").integer == 4)
    #expect(try data.get("a", as: String.self) == nil)
    try data.set("foo", "here")
    try await waitUntilInStep(mirror)
    #expect(try cluster.ask("GET", "foo").text == "here")
  }

  /// Increments a counter until clients are sent away. Returns the last acknowledged value.
  private static func count(_ key: String, on node: Node) async throws -> Int {
    var value = 0
    while true {
      do throws(TernError) { value = try node.standalone().increment(key) } catch {
        if error.code == .moved || error.code == .notRunning { return value }
        // Writes are paused.
      }
      // A switch waits until the mirror has caught up, which on a slow machine needs slower writers.
      let lagBytes = (try? node.mirror?.status.lagBytes) ?? 0
      try await Task.sleep(for: .milliseconds(1 + min(lagBytes / 1000, 200)))
    }
  }

  @Test
  func `no acknowledged write is lost while slots move, a server dies, the node restarts and clients are sent there`()
    async throws
  {
    let cluster = try RedisCluster()
    let directory = try TemporaryDirectory()
    var node = try started(in: directory, persistence: .appendOnly(.everySecond))
    try node.standalone().write { db in for i in 0..<500 { try db.set("key:\(i)", "\(i)") } }
    var mirror = try await node.mirror(to: [cluster.addresses[0], cluster.addresses[1]])
    let keys = (0..<4).map { "count:\($0)" }
    func counting(on node: Node) -> [Task<Int, any Error>] {
      keys.map { key in Task { try await Self.count(key, on: node) } }
    }

    var writers = counting(on: node)
    try await cluster.move(slotOf: keys[0], to: 1)
    try await cluster.move(slotOf: keys[0], to: 2)
    try cluster.failOver(1)
    try await waitUntilInStepWithWriters(mirror)
    node.stop()
    for writer in writers { _ = try await writer.value }

    node = try started(in: directory, persistence: .appendOnly(.everySecond))
    defer { node.stop() }
    writers = counting(on: node)
    mirror = try await node.mirror(to: [cluster.addresses[0], cluster.addresses[1]])
    try await waitUntilInStepWithWriters(mirror)
    // The writers use the node's own data, and end with the switch.
    let report = try await mirror.switchOver(force: true)
    #expect(report.keys == 500 + keys.count)
    for (key, writer) in zip(keys, writers) {
      let acknowledged = try await writer.value
      #expect(acknowledged > 0)
      #expect(try cluster.ask("GET", key).text == "\(acknowledged)")
    }
  }

  private func waitUntilInStepWithWriters(_ mirror: Node.Mirror) async throws {
    try await waitUntil("the mirror follows") { try mirror.status.state == .following }
  }

  @Test func `a target that cannot hold the data is refused by name`() async throws {
    let target = try RedisServer(port: try FreePorts.one())
    try target.call("SET", "theirs", "1")
    let directory = try TemporaryDirectory()
    let node = try started(in: directory)
    defer { node.stop() }
    let mirror = try await node.mirror(to: ["127.0.0.1:\(target.port)"])
    try await waitUntil("the target is refused") { try mirror.status.state == .refused }
    #expect(try mirror.status.problem == "the target has 1 keys already: empty it with FLUSHALL, or choose another")
    await #expect(throws: TernError.self) { try await mirror.switchOver(within: .seconds(1)) }
    await #expect(throws: TernError.self) { try await node.mirror(to: ["nonsense"]) }
  }

  @Test func `a target that comes back empty is reported, and the snapshot has the data of the switch`() async throws {
    let port = try FreePorts.one()
    let target = try RedisServer(port: port)
    let directory = try TemporaryDirectory()
    var node = try started(in: directory, persistence: .appendOnly(.everySecond))
    defer { node.stop() }
    try node.standalone().set("k", "1")
    var mirror = try await node.mirror(to: ["127.0.0.1:\(port)"])
    try await waitUntilInStep(mirror)
    try await mirror.switchOver()
    #expect(try mirror.status.canReturn)
    try await waitUntil("the snapshot is saved") { try mirror.status.switchSnapshot != nil }
    node.stop()
    target.stop()

    let successor = try RedisServer(port: port)
    defer { successor.stop() }
    try successor.call("SET", "new", "2")
    node = try started(in: directory, persistence: .appendOnly(.everySecond))
    mirror = try await node.mirror(to: ["127.0.0.1:\(port)"])
    try await waitUntil("the loss is seen") { try mirror.status.dataLoss == "127.0.0.1:\(port) has restarted" }
    #expect(try mirror.status.switchSnapshot?.contains("/switch-dump.rdb on ") == true)
    await #expect(throws: TernError.self) { try await mirror.returnHere() }
    try await mirror.returnHere(holding: .zero, acceptingLoss: true)
    #expect(
      try node.standalone().get("k", as: String.self) == nil && node.standalone().get("new", as: String.self) == "2")

    var configuration = Node.Configuration()
    configuration.restore = .readOnly(from: .folder(directory.file("switch-dump.rdb")))
    let past = try Node(configuration: configuration)
    try past.start()
    defer { past.stop() }
    #expect(try past.localData.get("k", as: String.self) == "1" && past.localData.command("DBSIZE").integer == 1)
  }

  @Test func `a target that evicts needs a forced switch, and one that is lost can be given up`() async throws {
    let target = try RedisServer(port: try FreePorts.one())
    try target.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru")
    let directory = try TemporaryDirectory()
    let node = try started(in: directory)
    defer { node.stop() }
    try node.standalone().set("k", "1")
    let mirror = try await node.mirror(to: ["127.0.0.1:\(target.port)"])
    try await waitUntilInStep(mirror)
    #expect(try mirror.status.obstacles.first?.contains("volatile-lru") == true)
    await #expect(throws: TernError.self) { try await mirror.switchOver() }
    try await mirror.switchOver(force: true)
    target.stop()
    try await mirror.returnWithoutTarget()
    #expect(try node.standalone().get("k", as: String.self) == "1")
    #expect(node.mirror == nil)
  }

  @Test func `a target that is full, or has another password, delays changes and loses none`() async throws {
    let target = try RedisServer(port: try FreePorts.one())
    let directory = try TemporaryDirectory()
    let node = try started(in: directory)
    defer { node.stop() }
    let mirror = try await node.mirror(to: ["127.0.0.1:\(target.port)"])
    try await waitUntilInStep(mirror)
    try target.call("CONFIG", "SET", "maxmemory", "1")
    try node.standalone().set("k", "1")
    try await waitUntil("the problem is shown") { try mirror.status.problem?.hasSuffix("is out of memory") == true }
    try target.call("CONFIG", "SET", "requirepass", "new")
    let admin = try target.connect()
    _ = try admin.command("AUTH", "new")
    _ = try admin.command("CLIENT", "KILL", "TYPE", "normal")
    _ = try admin.command("CONFIG", "SET", "maxmemory", "0")
    try await waitUntil("the login fails") {
      try mirror.status.problem?.contains("refuses the connection: NOAUTH") == true
    }
    let next = try await node.mirror(to: ["127.0.0.1:\(target.port)"], password: "new")
    try await waitUntilInStep(next)
    #expect(try admin.command("GET", "k").text == "1")
  }
}
