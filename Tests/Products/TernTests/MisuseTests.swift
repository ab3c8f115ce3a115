import Foundation
import Logging
import Synchronization
import Tern
import TernEngine
import TestSupport
import Testing

/// Strings from several threads.
final class Collected: Sendable {
  private let state = Mutex<[String]>([])
  func add(_ text: String) { state.withLock { $0.append(text) } }
  var all: [String] { state.withLock { $0 } }
}

struct CollectingHandler: LogHandler {
  let collected: Collected
  var metadata: Logger.Metadata = [:]
  var logLevel = Logger.Level.trace
  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }
  func log(event: LogEvent) { collected.add("\(event.level) \(event.message) \(event.metadata ?? [:])") }
}

@Suite(.timeLimit(.minutes(3))) struct MisuseTests {
  private func watched(_ limit: Duration, _ collected: Collected) throws -> Node {
    var configuration = Node.Configuration()
    configuration.longestClosure = limit
    let node = try Node(
      configuration: configuration, logger: Logger(label: "test") { _ in CollectingHandler(collected: collected) })
    try node.start()
    return node
  }

  private func hold(_ milliseconds: Int64) {
    let clock = ContinuousClock()
    let end = clock.now + .milliseconds(milliseconds)
    while clock.now < end {}
  }

  @Test func `a closure that holds the node for long is logged once, with its length and place`() async throws {
    let collected = Collected()
    let node = try watched(.milliseconds(2), collected)
    defer { node.stop() }
    let db = try node.standalone()
    for _ in 0..<3 { try db.read { _ in hold(4) } }
    try db.write { _ in hold(4) }
    let first: UInt = #line + 1
    for _ in 0..<2 { try db.write { try $0.update("session" as Key<[Int]>) { _ in hold(4) } } }
    for _ in 0..<2 { try await node.keyspace.with(durability: .async).transaction { _ in hold(4) } }
    for _ in 0..<2 { try await node.keyspace.with(consistency: .local).read { _ in hold(4) } }
    for _ in 0..<2 {
      try await node.keyspace.optimistic(watching: ["a"]) { _ in
        0
      } write: { _, _ in
        hold(4)
      }
    }
    let lines = collected.all.filter { $0.contains("held the node") }
    #expect(lines.count == 4, "reads do not hold the node")
    #expect(
      lines.allSatisfy {
        $0.hasPrefix("warning") && $0.contains("TernTests/MisuseTests.swift:") && $0.contains("tern.closure.site")
      })
    for line in [first, first + 1, first + 4] {
      #expect(
        lines.count { $0.contains("MisuseTests.swift:\(line),") || $0.contains("MisuseTests.swift:\(line)]") } == 1,
        "\(line): \(lines)")
    }
    #expect(lines.allSatisfy { line in (4...1000).contains { line.contains("for \($0) ms") } }, "\(lines)")
  }

  @Test func `a closure that waits for another's to end is not logged`() async throws {
    let collected = Collected()
    let node = try watched(.milliseconds(20), collected)
    defer { node.stop() }
    let isHeld = Collected()
    let slow = Task.detached {
      try node.standalone().write { _ in
        isHeld.add("")
        hold(200)
      }
    }
    while isHeld.all.isEmpty { await Task.yield() }
    let before = #line
    let count = try node.standalone().read { db in db.count }
    #expect(count == 0)
    try await slow.value
    let lines = collected.all.filter { $0.contains("held the node") }
    #expect(lines.count == 1 && !lines[0].contains("MisuseTests.swift:\(before + 1)"), "\(lines)")
  }

  private typealias Call = (name: String, call: @Sendable (Node) async throws -> Void)
  private typealias SynchronousCall = (name: String, call: @Sendable (Node) throws -> Void)

  /// Every call that a program can make, on a running node and on a stopped one.
  private static let calls: [Call] =
    synchronousCalls.map { one -> Call in (name: one.name, call: { node in try one.call(node) }) } + asynchronousCalls

  private static let synchronousCalls: [SynchronousCall] = wholeCalls + singleOperations

  private static let wholeCalls: [SynchronousCall] = [
    ("get", { _ = try $0.standalone().get("a", as: String.self) }), ("set", { try $0.standalone().set("a", 1) }),
    ("count", { _ = try $0.standalone().count }),
    ("lifetime", { _ = try $0.standalone().lifetime(of: "a") }), ("strlen", { _ = try $0.standalone().strlen("a") }),
    ("command", { _ = try $0.standalone().command("INFO") }),
    ("read", { try $0.standalone().read { _ in } }),
    ("write", { try $0.standalone().write { db in try db.set("a", 1) } }),
    ("write", { try $0.standalone().write { _ in } }),
    ("update", { try $0.standalone().update("a" as Key<Int>) { $0 = 1 } }),
    ("content", { _ = try $0.standalone().content(of: "a") }),
    ("figures", { _ = try $0.figures }), ("topology", { _ = try $0.topology }),
  ]

  private static let singleOperations: [SynchronousCall] = [
    ("increment", { _ = try $0.standalone().increment("i") }),
    ("append", { _ = try $0.standalone().append("s", "x") }),
    ("hset", { _ = try $0.standalone().hset("h", field: "f", value: 1) }),
    ("hget", { _ = try $0.standalone().hget("h", field: "f", as: Int.self) }),
    ("zadd", { _ = try $0.standalone().zadd("z", score: 1, member: "m") }),
    ("zscore", { _ = try $0.standalone().zscore("z", member: "m") }),
    ("sadd", { _ = try $0.standalone().sadd("m", members: ["x"]) }),
    ("contains", { _ = try $0.standalone().contains("m", member: "x") }),
    ("lpush", { _ = try $0.standalone().lpush("l", elements: ["x"]) }),
    ("rpush", { _ = try $0.standalone().rpush("l", elements: ["y"]) }),
    ("popFirst", { _ = try $0.standalone().popFirst("l", as: String.self) }),
    ("popLast", { _ = try $0.standalone().popLast("l", as: String.self) }),
    ("exists", { _ = try $0.standalone().exists("a") }),
    ("expire", { _ = try $0.standalone().expire("s", in: .seconds(9)) }),
    ("persist", { _ = try $0.standalone().persist("s") }),
    ("delete", { _ = try $0.standalone().delete("s") }),
    ("withBytes", { _ = try $0.standalone().withBytes(at: "i") { $0.count } }),
    ("set a value", { try $0.standalone().set("c" as Key<[Int]>, [1]) }),
  ]

  private static let asynchronousCalls: [Call] = [
    (
      "optimistic",
      {
        try await $0.keyspace.optimistic(watching: ["a"]) { _ in
        } write: { _, _ in
        }
      }
    ),
    ("transaction", { try await $0.keyspace.with(durability: .async).transaction { _ in } }),
    (
      "write with a token",
      { node in _ = try await withToken { try await node.keyspace.transaction { try $0.set("a", 1) } } }
    ),
    ("read fresh", { try await $0.keyspace.read { _ in } }),
    ("read locally", { try await $0.keyspace.with(consistency: .local).read { _ in } }),
    ("incr", { try await $0.keyspace.incr("b") }),
    ("pipeline", { _ = try await $0.keyspace.pipelineResults(.get("a", as: Bytes.self)) }),
    ("blpop", { _ = try await $0.keyspace.blpop(keys: ["none"], timeout: 0.01) }),
    ("snapshot", { _ = try await $0.keyspace.snapshot() }), ("changes", { _ = try await $0.keyspace.changes() }),
    ("snapshotWithChanges", { _ = try await $0.keyspace.snapshotWithChanges() }),
  ]

  @Test func `every call on a node that is not running throws notRunning`() async throws {
    var configuration = Node.Configuration()
    configuration.leaderTimeout = .milliseconds(20)
    let idle = try Node(configuration: configuration)
    for (name, call) in Self.calls { #expect(await code { try await call(idle) } == .notRunning, "\(name)") }
    let node = try started()
    for (name, call) in Self.calls { #expect(await code { try await call(node) } == nil, "\(name)") }
    let (snapshot, changes) = try await node.keyspace.snapshotWithChanges()
    node.stop()
    node.stop()
    for (name, call) in Self.calls { #expect(await code { try await call(node) } == .notRunning, "\(name)") }
    #expect(code { try node.start() } == .notStartable)
    #expect(await code { try await node.run() } == .notStartable)
    #expect(node.port == nil)
    // An earlier snapshot stays valid.
    #expect(try snapshot.get("a") == 1)
    for try await _ in changes { Issue.record("a change of a node that has ended") }
    for await _ in node.roles { break }
    // A node that never ran can be stopped as well.
    let other = try Node()
    other.stop()
    #expect(code { try other.start() } == .notStartable)
    #expect(await code { try await other.run() } == .notStartable)
  }

  @Test func `every synchronous call within a closure of its node is refused, and the closure continues`() throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    for (i, (name, call)) in Self.synchronousCalls.enumerated() {
      let inRead = try data.read { _ in code { try call(node) } }
      #expect(inRead == .reentrant, "\(name)")
      let (inWrite, sum) = try data.write { db in (code { try call(node) }, try db.increment("sum")) }
      #expect(inWrite == .reentrant && sum == i + 1, "\(name)")
      var inBytes: TernError.Code?
      _ = try data.withBytes(at: "sum") { _ in inBytes = code { try call(node) } }
      #expect(inBytes == .reentrant, "\(name)")
    }
    let count = try data.count
    #expect(count == 1)
    // Another node is another matter.
    let other = try started()
    defer { other.stop() }
    for (name, call) in Self.synchronousCalls {
      let inRead = try data.read { _ in code { try call(other) } }
      #expect(inRead == nil, "\(name)")
    }
  }

  @Test func `several may wait for the end of a node, and none cuts it short`() async throws {
    let folder = TemporaryFolder()
    let configuration = Node.Configuration(directory: folder.path, persistence: .snapshots)
    let node = try started(configuration)
    for i in 0..<5000 { try node.standalone().set("k\(i)", i) }
    await withTaskGroup(of: Void.self) { group in
      for _ in 0..<3 { group.addTask { try? await node.run() } }
      for _ in 0..<2 { group.addTask { await self.onThread { node.stop() } } }
    }
    #expect(code { try node.standalone().set("a", 1) } == .notRunning)
    let again = try started(configuration)
    defer { again.stop() }
    #expect(try again.standalone().count == 5000)
  }

  private func onThread(_ body: @escaping @Sendable () -> Void) async {
    await withCheckedContinuation { continuation in
      Thread {
        body()
        continuation.resume()
      }.start()
    }
  }

  @Test func `a closure that stops its node, or cancels its service, ends first`() async throws {
    let node = try started()
    let sum = try node.standalone().write { db in
      node.stop()
      return try db.increment("a")
    }
    #expect(sum == 1)
    node.stop()
    #expect(code { try node.standalone().set("a", 1) } == .notRunning)

    let service = try started()
    let running = Task { try await service.run() }
    for _ in 0..<100 { await Task.yield() }
    try service.standalone().write { db in
      running.cancel()
      try db.set("a", 1)
    }
    try await running.value
    #expect(code { try service.standalone().set("a", 1) } == .notRunning)
  }

  @Test(arguments: ["`directory`", "TERN_DIRECTORY"])
  func `an error about the directory names the setting that chose it`(setting: String) throws {
    func configuration(_ path: String) throws -> Node.Configuration {
      try setting == "TERN_DIRECTORY" ? .init(environment: [setting: path]) : .init(directory: path)
    }
    let missing = #expect(throws: TernError.self) { try Node(configuration: configuration("/dev/null/data")) }
    #expect(missing?.message.hasSuffix("Create the directory for that user, or change \(setting)") == true)

    let folder = TemporaryFolder()
    let first = try started(configuration(folder.path))
    defer { first.stop() }
    let shared = #expect(throws: TernError.self) { try Node(configuration: configuration(folder.path)).start() }
    #expect(shared?.message.hasSuffix("give each instance its own directory with \(setting)") == true)
  }

  @Test func `a directory that cannot be made, or that a node of any persistence holds, is a storage error`() throws {
    let folder = TemporaryFolder()
    #expect(
      code { _ = try Node(configuration: .init(directory: "/dev/null/data", persistence: .snapshots)) } == .storage)
    let first = try started(.init(directory: folder.path, persistence: .appendOnly(.everySecond)))
    for persistence in [Node.Configuration.Persistence.snapshots, .appendOnly(.always)] {
      let second = try Node(configuration: .init(directory: folder.path, persistence: persistence))
      #expect(code { try second.start() } == .storage)
      #expect(code { try second.standalone().set("a", 1) } == .notRunning)
      #expect(code { try second.start() } == .notStartable)
    }
    try first.standalone().set("a", 1)
    first.stop()
    // The directory is free again, and nothing was lost.
    let third = try started(.init(directory: folder.path, persistence: .appendOnly(.everySecond)))
    defer { third.stop() }
    #expect(try third.standalone().get("a") == 1)
  }

  @Test func `a port or a socket that cannot be had is an address error, and the node that has it lives on`() throws {
    let first = try started(.init(port: 0))
    defer { first.stop() }
    let folder = TemporaryFolder()
    var configuration = Node.Configuration(
      port: first.port, directory: folder.path, persistence: .appendOnly(.everySecond))
    let second = try Node(configuration: configuration)
    #expect(code { try second.start() } == .addressUnavailable)
    #expect(code { try second.standalone().set("a", 1) } == .notRunning)
    second.stop()
    configuration.port = nil
    configuration.unixSocket = "/dev/null/socket"
    #expect(code { try Node(configuration: configuration).start() } == .addressUnavailable)
    configuration.unixSocket = folder.path + "/socket"
    // The directory was left free.
    let third = try started(configuration)
    defer { third.stop() }
    #expect(third.port == nil)
    try TestClient(port: try #require(first.port)).send("PING")
  }

  @Test func `keys and values of any bytes come back everywhere`() async throws {
    let node = try started(.init(port: 0))
    defer { node.stop() }
    let data = try node.standalone()
    let client = try TestClient(port: try #require(node.port))
    let all: [[UInt8]] = [
      [], [0], [13, 10], Array("$-1\r\n*1\r\n".utf8), [0xff, 0xfe, 0xc3], Array(0...255),
      Array(repeating: 0x2a, count: 300_000),
    ]
    let (before, changes) = try await node.keyspace.snapshotWithChanges(values: true)
    for bytes in all {
      try data.write { db in
        try db.set(bytes, bytes)
        try db.rpush("list", elements: [bytes])
        try db.sadd("set", members: [bytes])
      }
    }
    let snapshot = try await node.keyspace.snapshot()
    for bytes in all {
      try client.send(RESPCommand.encode([Array("GET".utf8), bytes]))
      #expect(try client.receiveOrEnd() == .bulkString(bytes))
      #expect(try snapshot.get(bytes) == bytes && before.get(bytes, as: Bytes.self) == nil)
      let isMember = try data.contains("set", member: bytes)
      #expect(isMember)
      let text = String(validating: bytes, as: UTF8.self)
      #expect(code { _ = try data.get(bytes, as: String.self) } == (text == nil ? .notConvertible : nil))
      #expect(try await node.keyspace.get(bytes) == bytes)
    }
    #expect(try data.lrange("list", start: 0, stop: -1).map(\.array) == all)
    var keys: [[UInt8]] = []
    for try await change in changes {
      if change.command == "SET", let key = change.key {
        keys.append(key.array)
        #expect(change.newValue == .string(key) && change.arguments == [key, key])
      }
      if keys.count == all.count { break }
    }
    #expect(keys == all)
  }

  @Test func `a task that is cancelled in the middle of a write has written all of it`() async throws {
    let node = try started()
    defer { node.stop() }
    let task = Task {
      try node.standalone().write { db in
        try db.set("a", 1)
        withUnsafeCurrentTask { $0?.cancel() }
        try db.set("b", 2)
      }
      return Task.isCancelled
    }
    #expect(try await task.value)
    #expect(try node.standalone().mget(keys: ["a", "b"]) == ["1", "2"])
  }

  @Test func `the codes distinguish refused operations from unknown outcomes`() {
    #expect(TernError(.outcomeUnknown, "").isOutcomeUnknown)
    #expect(!TernError(.readOnly, "").isOutcomeUnknown && !TernError(.refused, "").isOutcomeUnknown)
  }

  @Test func `topology and roles are sequences`() async throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    let port = try #require(primary.port)
    let replica = try Node(configuration: .init(port: 0, replicaOf: .init(host: "127.0.0.1", port: port)))
    var roles = replica.roles.makeAsyncIterator()
    try replica.start()
    var first = await roles.next()
    if first == .primary { first = await roles.next() }
    #expect(first == .replica)
    for await topology in primary.topologies where topology.replicas.count == 1 {
      #expect(topology.role == .primary && topology.primary == nil)
      break
    }
    for await topology in replica.topologies where topology.isConnected {
      #expect(topology.role == .replica && topology.primary?.port == port)
      break
    }
    let client = try TestClient(port: try #require(replica.port))
    #expect(try client.command("REPLICAOF", "NO", "ONE").text == "OK")
    #expect(await roles.next() == .primary)
    replica.stop()
    #expect(await roles.next() == nil)
  }
}
