import Tern
import TernServices
import TernTesting
import Testing
import VirtualClock

/// Not `Sendable`, so it must stay on its actor.
private final class Notes: Codable {
  var count: Int = 0
}

private actor Desk {
  private(set) var calls: Int = 0
  private let notes: Notes = Notes()
  private let arguments: [any KeyspaceBytes] = [7]

  private func note() {
    preconditionIsolated()
    calls += 1
  }

  func use(node: Node) async throws {
    try await read(on: node)
    try await node.keyspace.optimistic(watching: ["a"]) { _ in
      note()
      return notes
    } write: { _, _ in
      note()
    }
    #expect(try await node.keyspace.get(Key<Notes>("absent")) == nil)
  }

  func read(on node: Node) async throws {
    let token = try #require(try await ConsistencyToken.ofWrites { try await node.keyspace.increment("a") }.token)
    for consistency: ReadConsistency in [.local, .leader, .after(token), .atMost(behind: .seconds(1))] {
      try await node.keyspace.with(consistency: consistency).read { _ in note() }
    }
  }

  func runClosures(in store: TernKeyspace) async throws {
    try await store.transaction { _ in note() }
    _ = try await ConsistencyToken.ofWrites { try await store.transaction { _ in note() } }
    try await store.with(consistency: .local).read { _ in note() }
    try await store.read { _ in note() }
  }

  func useValues(in store: TernKeyspace) async throws {
    let key: Key<Notes> = "notes"
    try await store.set(key, notes)
    try await store.update(key) { stored in
      note()
      stored?.count = calls
    }
    #expect(try await store.get(key)?.count == calls)
    #expect(try await store.eval("return ARGV[1]", args: arguments, as: Int.self) == 7)
  }

  func use(services: Services) async throws {
    var local: Int = 0
    try await services.withLock("desk") { _ in
      note()
      await Task.yield()
      note()
      local += 1
    }
    #expect(local == 1)
    let sessions: Sessions<Int> = services.sessions("web", of: Int.self)
    try await sessions.update(try await sessions.begin(0)) { _ in note() }
    _ = try await services.cache("prices", of: Int.self, lifetime: .seconds(60)).value(for: "pen") {
      self.note()
      return self.calls
    }
  }

  /// Counts a call if the closure is cancelled.
  func loseLock(of node: Node, _ clock: VirtualClock) async throws {
    try await Services(node.keyspace).withLock("desk") { _ in
      try node.standalone().delete("{tern:locks}:held:desk")
      do { try await clock.sleep(for: .seconds(60)) } catch { note() }
    }
  }
}

@Suite struct ActorTests {
  private let clock: VirtualClock = VirtualClock()

  @Test func `closures of a keyspace and of its services use the state of an actor`() async throws {
    let node: Node = try clock.startNode()
    defer { node.stop() }
    let desk: Desk = Desk()
    try await desk.use(node: node)
    try await desk.runClosures(in: node.keyspace)
    try await desk.useValues(in: node.keyspace)
    try await desk.use(services: Services(node.keyspace))
    #expect(await desk.calls == 15)
  }

  @Test func `so do those of a simulated cluster`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum)
    let desk: Desk = Desk()
    try await desk.runClosures(in: cluster.keyspace)
    try await desk.useValues(in: cluster.keyspace)
    #expect(await desk.calls == 5)
  }

  @Test func `a closure returns to its actor after a follower has waited for the leader`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let follower: Node = try #require(trio[(try await trio.leader() + 1) % 3])
    let desk: Desk = Desk()
    try await desk.useValues(in: follower.keyspace)
    try await desk.read(on: follower)
    #expect(await desk.calls >= 5)
    await trio.stopAll()
  }

  @Test @MainActor func `closures use the state of the main actor`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    let notes: Notes = Notes()
    @MainActor func note() {
      MainActor.preconditionIsolated()
      notes.count += 1
    }
    try await node.keyspace.transaction { _ in note() }
    try await node.keyspace.read { _ in note() }
    try await node.keyspace.update(Key<Int>("a")) { _ in note() }
    try await Services(node.keyspace).withLock("a", lease: .seconds(3600)) { _ in note() }
    #expect(notes.count == 4)
  }

  @Test func `a lock that is lost cancels its closure on an actor, but not the caller`() async throws {
    let node: Node = try clock.startNode()
    defer { node.stop() }
    let desk: Desk = Desk()
    #expect(await code { try await desk.loseLock(of: node, clock) } == .lockLost)
    #expect(await desk.calls == 1)
    #expect(!Task.isCancelled)
  }
}
