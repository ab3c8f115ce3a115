import Dispatch
import Tern
import TernServices
import TernTesting
import Testing
import VirtualClock

private struct Refusal: Error {}
private func refuse() throws -> Int { throw Refusal() }
@concurrent private func refuseElsewhere() async throws { throw Refusal() }

private struct Room: Record {
  var id: Int, number: Int
  static let indexes = [unique(\.number)]
}

private struct Stay: Record {
  var id: Int, room: Int
  static let indexes = [reference(\.room, to: Room.self)]
}

/// Makes each public `nonisolated(nonsending)` call fail. The calls stand in place, since a helper would return to the
/// actor by itself.
@MainActor private final class Caller {
  private let mark = DispatchSpecificKey<Bool>()
  private let hash = Key<[Int]>("hash")
  private(set) var failures = 0

  init() { DispatchQueue.main.setSpecific(key: mark, value: true) }

  private func failed(_ place: SourceLocation = #_sourceLocation) {
    #expect(DispatchQueue.getSpecific(key: mark) == true, "off the actor", sourceLocation: place)
    failures += 1
  }

  func call(store: TernKeyspace) async {
    do { _ = try await store.eval("return redis.error_reply('no')") } catch { failed() }
    do { _ = try await store.call(function: "absent") } catch { failed() }
    do { _ = try await store.get(hash) } catch { failed() }
    do { _ = try await store.get(hash, expiresIn: .seconds(9)) } catch { failed() }
    do { _ = try await store.set(Key<[Int]>("a"), [1], expiresIn: .seconds(-1)) } catch { failed() }
    do { _ = try await store.set(Key<Int>("a"), 1, expiresIn: .seconds(-1)) } catch { failed() }
    do { _ = try await store.update(hash) { $0 = [] } } catch { failed() }
    do { _ = try await store.read { _ in try refuse() } } catch { failed() }
    do { _ = try await store.transaction { _ in try refuse() } } catch { failed() }
    do { _ = try await store.transaction(once: "a") { _ in try refuse() } } catch { failed() }
    do { _ = try await store.transaction(once: "a") { _ -> Void in throw Refusal() } } catch { failed() }
    do { _ = try await store.migrate("a") { _ in throw Refusal() } } catch { failed() }
  }

  func call(node: Node) async throws {
    let services = Services(node.keyspace)
    let sessions = services.sessions("web", of: Int.self)
    let session = try await sessions.begin(0)
    do {
      _ = try await node.keyspace.optimistic(watching: ["a"]) { _ in
        try await refuseElsewhere()
      } write: { _, _ in
      }
    } catch { failed() }
    do { _ = try await ConsistencyToken.ofWrites { try await refuseElsewhere() } } catch { failed() }
    do { _ = try await services.withLock("a") { _ in try await refuseElsewhere() } } catch { failed() }
    do { _ = try await sessions.update(session) { $0 = try refuse() } } catch { failed() }
  }

  func call(rooms: TernRecords<Room>) async {
    let taken = Room(id: 1, number: 1)
    let broken = AsyncThrowingStream<Room, any Error> { $0.finish(throwing: Refusal()) }
    do { _ = try await rooms.insert { Room(id: $0, number: 1) } } catch { failed() }
    do { _ = try await rooms.update(1) { $0.number = 2 } } catch { failed() }
    do { _ = try await rooms.where(.all).update { $0.number = 2 } } catch { failed() }
    do { _ = try await rooms.where(.all).delete() } catch { failed() }
    do { _ = try await rooms.updateInBatches(progress: { _ in try await refuseElsewhere() }) { _ in } } catch {
      failed()
    }
    do { _ = try await rooms.deleteInBatches() } catch { failed() }
    do { _ = try await rooms.insertInBatches([taken]) } catch { failed() }
    do { _ = try await rooms.insertInBatches([1]) { Room(id: $0, number: $1) } } catch { failed() }
    do { _ = try await rooms.insertInBatches(broken) } catch { failed() }
    do { _ = try await rooms.insertInBatches(AsyncStream { 1 }.prefix(1)) { Room(id: $0, number: $1) } } catch {
      failed()
    }
  }

  func deploy(_ cluster: SimulatedCluster) async {
    do { _ = try await cluster.deploy(SimulatedProgram()) { _ in try await refuseElsewhere() } } catch { failed() }
  }
}

@Suite @MainActor struct ActorErrorTests {
  @Test func `after an error, the caller continues on its actor, on every member`() async throws {
    let trio = try await VirtualTrio()
    _ = try await trio.leader()
    for node in trio.all {
      _ = (Services(node.keyspace), node.keyspace.records(Room.self), node.keyspace.records(Stay.self))
    }
    try await trio.all[0].keyspace.transaction { db in
      try db.hset("hash", field: "a", value: 1)
      for id in 1...2 { try db.insert(Room(id: id, number: id)) }
      try db.insert(Stay(id: 1, room: 1))
    }
    for node in trio.all {
      let caller = Caller()
      await caller.call(store: node.keyspace)
      try await caller.call(node: node)
      await caller.call(rooms: node.keyspace.records(Room.self))
      #expect(caller.failures == 26)
    }
    await trio.stopAll()
  }

  @Test func `a failed deploy of a simulated cluster returns to the actor`() async {
    let caller = Caller()
    await caller.deploy(SimulatedCluster(seed: 1, clients: 0, durability: .quorum))
    #expect(caller.failures == 1)
  }
}
