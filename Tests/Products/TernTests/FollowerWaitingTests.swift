import Tern
import TernEngine
import TestSupport
import Testing
import VirtualClock

/// Commands that wait on a replica or a follower, and take their elements on the leader.
@Suite(.timeLimit(.minutes(5))) struct FollowerWaitingTests {
  private func withReplica(_ body: (_ primary: Node, _ replica: Node) async throws -> Void) async throws {
    let primary: Node = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    let replica: Node = try started(.init(replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port))))
    defer { replica.stop() }
    try await replica.keyspace.with(timeLimit: .seconds(60)).read { _ in }
    try await body(primary, replica)
  }

  private func blocked(on node: Node) throws -> Int? {
    InfoText(try node.localData.command("INFO", "clients").string ?? "")["blocked_clients"].flatMap { Int($0) }
  }

  /// Runs `wait` until it waits on `node`, then `push`.
  private func woken<Value: Sendable>(
    on node: Node, _ wait: @escaping @Sendable () async throws -> Value, by push: KeyspaceCommand<Reply>
  ) async throws -> Value {
    let task: Task<Value, any Error> = Task { try await wait() }
    try await waitUntil("nobody waits") { try blocked(on: node) == 1 }
    // This shares the connection to the leader with the waiting command.
    try await node.keyspace.run(push)
    return try await task.value
  }

  @Test func `each command waits on a replica, and other calls pass it`() async throws {
    try await withReplica { primary, node in
      let store: TernKeyspace = node.keyspace
      let (push, add): (KeyspaceCommand<Reply>, KeyspaceCommand<Reply>) = (
        .command("RPUSH", "l", "a"), .command("ZADD", "z", 1, "m")
      )
      #expect(
        try await woken(on: node, { try await store.blpop(keys: ["none", "l"], timeout: 0) }, by: push)?.value == "a")
      #expect(
        try await woken(on: node, { try await store.blmpop(timeout: 0, keys: ["n", "l"], where: .left) }, by: push)?
          .value == ["a"])
      #expect(
        try await woken(on: node, { try await store.brpoplpush(source: "l", destination: "d", timeout: 0) }, by: push)
          == "a")
      let move: @Sendable () async throws -> Bytes? = {
        try await store.blmove(source: "l", destination: "d", wherefrom: .left, whereto: .left, timeout: 0)
      }
      #expect(try await woken(on: node, move, by: push) == "a")
      #expect(
        try await woken(on: node, { try await store.bzpopmin(keys: ["z"], timeout: 0) }, by: add)?.value.member == "m")
      #expect(
        try await woken(on: node, { try await store.bzmpop(timeout: 0, keys: ["z"], where: .max) }, by: add)?.key
          == "z")
      #expect(
        try primary.standalone().llen("d") == 2 && !primary.standalone().exists("l")
          && !primary.standalone().exists("z"))
      try await node.keyspace.with(database: 2).run(push)
      #expect(try await store.brpop(keys: ["l"], timeout: 0.001) == nil)
      #expect(try await node.keyspace.with(database: 2).brpop(keys: ["l"], timeout: 0)?.value == "a")
    }
  }

  @Test func `stream consumers get new, pending and idle entries on a replica`() async throws {
    try await withReplica { _, node in
      let store: TernKeyspace = node.keyspace
      @Sendable func read(_ consumer: String, _ id: String, wait: Int = 0, idle: Int? = nil) async throws -> [Bytes] {
        try await store.xreadgroup(
          groupBlock: .init(group: "STREAMS", consumer: consumer), milliseconds: wait, minIdleTime: idle,
          streams: .init(keys: ["x"], ids: [id])
        ).flatMap(\.entries).map(\.id)
      }
      #expect(await failure { _ = try await read("a", ">") }?.serverCode == "NOGROUP")
      try await store.run(.command("XADD", "x", "1-0", "f", "v"))
      let newest: [StreamEntries] = try await woken(
        on: node, { try await store.xread(milliseconds: 0, streams: .init(keys: ["y", "x"], ids: ["$", "$"])) },
        by: .command("XADD", "x", "2-0", "f", "v"))
      #expect(newest.flatMap(\.entries).map(\.id) == ["2-0"])
      try await store.run(.command("XGROUP", "CREATE", "x", "STREAMS", "$"))
      #expect(try await read("a", ">", wait: 1) == [])
      #expect(
        try await woken(on: node, { try await read("a", ">") }, by: .command("XADD", "x", "3-0", "f", "v")) == ["3-0"])
      #expect(try await read("a", "0") == ["3-0"])
      #expect(try await read("b", ">", idle: 0) == ["3-0"])
    }
  }

  @Test func `a cancelled task has its element, or has left it in the list`() async throws {
    try await withReplica { primary, replica in
      let count: Int = 60
      try primary.standalone().rpush("l", elements: (0..<count).map { "\($0)" })
      try await replica.keyspace.read { _ in }
      var taken: Int = 0
      for round in 0..<count {
        let task = Task { try await replica.keyspace.blpop(keys: ["l"], timeout: 0) }
        try await Task.sleep(for: .microseconds(round * 20))
        task.cancel()
        do { if try await task.value != nil { taken += 1 } } catch is CancellationError {}
      }
      #expect(try primary.standalone().llen("l") == count - taken)
    }
  }

  @Test func `bad arguments are errors, and cancellation and the node's stop end a wait`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    try node.standalone().set("text", "a")
    #expect(await code { try await node.keyspace.blpop(keys: ["text"], timeout: 0) } == .wrongType)
    #expect(await code { try await node.keyspace.with(database: 99).blpop(keys: ["l"], timeout: 0) } == .noSuchDatabase)
    #expect(await code { try await node.keyspace.blpop(keys: [String](), timeout: 0) } == .other)
    #expect(
      await code { _ = try await node.keyspace.xread(milliseconds: 0, streams: .init(keys: ["x", "y"], ids: ["0"])) }
        == .other)
    for timeout in [-1, .nan, .infinity] {
      #expect(await code { try await node.keyspace.blpop(keys: ["l"], timeout: timeout) } == .other)
    }
    let cancelled = Task { try await node.keyspace.blpop(keys: ["l"], timeout: 1e300) }
    try await waitUntil("nobody waits") { try blocked(on: node) == 1 }
    let others = (0..<3).map { _ in Task { try await node.keyspace.blpop(keys: ["l"], timeout: 0) } }
    #expect(try await node.keyspace.blpop(keys: ["l"], timeout: 0.01) == nil)
    cancelled.cancel()
    await #expect(throws: CancellationError.self) { try await cancelled.value }
    node.stop()
    for task in others { #expect(await code { _ = try await task.value } == .notRunning) }
  }

  @Test func `consumers on followers wait through a failover, and each element goes to one of them`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    let followers: [Node] = (0..<3).filter { $0 != leader }.compactMap { trio[$0] }
    let consumers = (0..<8).map { number in
      Task { try await followers[number % 2].keyspace.blpop(keys: ["l"], timeout: 0)?.value }
    }
    try await trio.clock.wait(for: "waiting consumers") { try followers.allSatisfy { try blocked(on: $0) == 1 } }
    await trio.stop(leader)
    _ = try await trio.leader()
    try await followers[0].keyspace.run(.rpush("l", elements: (0..<9).map { "\($0)" }))
    var taken: [Int] = []
    for consumer in consumers { taken.append(try await consumer.value?.as(Int.self) ?? -1) }
    #expect(taken.sorted() == Array(0..<8))
    for number in 8..<12 {
      // The element may not have reached this node when the time is over.
      #expect(try await followers[number % 2].keyspace.blpop(keys: ["l"], timeout: 1e-9)?.value == Bytes(number))
      try await followers[0].keyspace.run(.rpush("l", elements: [number + 1]))
    }
    await trio.stopAll()
  }
}
