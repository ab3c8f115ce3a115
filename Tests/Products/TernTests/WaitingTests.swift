import Foundation
import Tern
import TernEngine
import TestSupport
import Testing
import VirtualClock

/// Commands that wait, and a feed that two wait for.
@Suite(.serialized, .timeLimit(.minutes(5))) struct WaitingTests {
  private func node(replicaOf port: Int? = nil) throws -> Node {
    let primary = port.map { Node.Configuration.Endpoint(host: "127.0.0.1", port: $0) }
    return try started(.init(port: 0, replicaOf: primary, text: "repl-diskless-sync-delay 0"))
  }

  private func waitForWaiters(_ count: Int, of node: Node) async throws {
    try await waitUntil("there are not \(count) waiting") {
      try node.localData.command("INFO", "clients").string?.contains("blocked_clients:\(count)") == true
    }
  }

  private func sessions(of node: Node) throws -> Int? {
    let lines = try node.localData.command("INFO", "clients").string?.split(whereSeparator: \.isNewline) ?? []
    return lines.first { $0.hasPrefix("connected_clients:") }.flatMap { Int($0.dropFirst(18)) }
  }

  @Test func `the rights of the default user do not apply to a wait of the program`() async throws {
    let node = try started(.init(port: 0, text: "user default off"))
    defer { node.stop() }
    let waiting = Task { try await node.keyspace.blpop(keys: ["jobs"], timeout: 0) }
    try await waitForWaiters(1, of: node)
    _ = try node.standalone().command("RPUSH", "jobs", "a")
    #expect(await failure { _ = try await waiting.value } == nil)
  }

  // MARK: the end of a wait

  @Test func `an element that is pushed while a node stops is not removed for a task that got an error`() async throws {
    let primary = try node()
    defer { primary.stop() }
    let port = try #require(primary.port)
    let replica = try node(replicaOf: port)
    defer { replica.stop() }
    try await waitUntil("no replica") { try primary.topology.replicas.count == 1 }
    // A sentinel that knows no successor: the node continues to serve for a second.
    let sentinel = try TestClient(port: port)
    #expect(try sentinel.command("SUBSCRIBE", "__sentinel__:hello").elements?.count == 3)
    let client = try TestClient(port: port)
    #expect(try client.command("PING").text == "PONG")
    let waiting = Task { try await primary.keyspace.blpop(keys: ["jobs"], timeout: 0) }
    try await waitForWaiters(1, of: primary)
    Thread { primary.stop() }.start()
    #expect(await failure { _ = try await waiting.value }?.code == .notRunning)
    #expect(try client.command("RPUSH", "jobs", "kept") == .integer(1))
    #expect(try client.command("LLEN", "jobs") == .integer(1))
    try await waitUntil("the replica does not have it") {
      try replica.localData.lrange("jobs", start: 0, stop: -1) == ["kept"]
    }
  }

  @Test func `whatever is pushed while a node ends is in the list or with the task`() async throws {
    for round in 0..<20 {
      let node = try node()
      let client = try TestClient(port: try #require(node.port))
      #expect(try client.command("PING").text == "PONG")
      let waiting = Task { try await node.keyspace.blpop(keys: ["jobs"], timeout: 0) }
      try await waitForWaiters(1, of: node)
      try client.send("RPUSH", "jobs", "one")
      Thread { node.stop() }.start()
      let pushed = (try? client.receive()) == .integer(1)
      let taken = (try? await waiting.value)?.value
      let left = pushed ? (try? client.command("LLEN", "jobs"))?.integerValue : nil
      // If the list could still be read, the element is in exactly one place.
      if let left { #expect((taken == "one") == (left == 0), "round \(round): \(left) left") }
      node.stop()
    }
  }

  @Test func `a cancelled task removes nothing, and leaves no session`() async throws {
    let node = try node()
    defer { node.stop() }
    let before = try sessions(of: node)
    for _ in 0..<50 {
      let task = Task { try await node.keyspace.blpop(keys: ["jobs"], timeout: 0) }
      task.cancel()
      await #expect(throws: CancellationError.self) { _ = try await task.value }
    }
    try await waitForWaiters(0, of: node)
    try node.standalone().rpush("jobs", elements: ["kept"])
    #expect(try node.standalone().llen("jobs") == 1)
    try await waitUntil("sessions were left") { try sessions(of: node) == before }
  }

  // MARK: quorum

  @Test func `elements that a waiting command returns are held by the quorum, or the outcome is unknown`() async throws
  {
    // The leader keeps its role when it has lost its quorum.
    let trio = try await VirtualTrio(text: "tern-quorum-timeout 500\ntern-election-timeout 600000")
    let number = try await trio.leader()
    let (leader, follower) = (try #require(trio[number]), try #require(trio[(number + 1) % 3]))
    await trio.stop((number + 2) % 3)
    // Woken up, and served at once. The quorum needs both of the remaining members.
    let woken = Task { try await leader.keyspace.blpop(keys: ["jobs"], timeout: 0) }
    try await waitForWaiters(1, of: leader)
    try leader.localData.rpush("jobs", elements: ["a"])
    #expect(try await woken.value?.value == "a")
    #expect(try !follower.localData.exists("jobs"))
    try leader.localData.rpush("jobs", elements: ["b"])
    #expect(try await leader.keyspace.blpop(keys: ["jobs"], timeout: 0)?.value == "b")
    #expect(try !follower.localData.exists("jobs"))

    await trio.stop((number + 1) % 3)
    #expect(try await leader.keyspace.blpop(keys: ["none"], timeout: 0.05) == nil)
    // A client's write is made without a quorum, and reported as uncertain.
    let client = try TestClient(port: try #require(leader.port))
    #expect(try client.command("RPUSH", "jobs", "c").text?.hasPrefix("UNCERTAIN") == true)
    let hasty = leader.keyspace.with(timeLimit: .seconds(1))
    let error = try #require(await failure { _ = try await hasty.blpop(keys: ["jobs"], timeout: 0) })
    // The error never claims that nothing was taken when something was.
    let left = try leader.localData.llen("jobs")
    #expect(error.isOutcomeUnknown || left == 1, "\(error)")
    await trio.stopAll()
  }

  // MARK: a feed

  @Test
  func `a second task that waits for the next change of the same feed gets an error, and the first gets all changes`()
    async throws
  {
    let node = try node()
    defer { node.stop() }
    let changes = try await node.keyspace.changes()
    await withTaskGroup(of: Result<[String], any Error>.self) { group in
      for _ in 0..<2 {
        group.addTask {
          do {
            var keys: [String] = []
            for try await change in changes {
              keys.append(change.key.map { String($0) } ?? "")
              if keys.count == 2 { break }
            }
            return .success(keys)
          } catch {
            return .failure(error)
          }
        }
      }
      // Nothing has happened: the first one still waits.
      let second = await group.next()
      #expect(throws: TernError.self) { try second?.get() }
      if case .failure(let error)? = second { #expect((error as? TernError)?.code == .inUse) }
      for key in ["a", "b", "c"] { #expect(throws: Never.self) { try node.standalone().set(key, 1) } }
      let first = await group.next()
      #expect((try? first?.get()) == ["a", "b"])
    }
    // Waiting one after the other is allowed.
    for try await change in changes {
      #expect(change.key == "c")
      break
    }
  }
}
