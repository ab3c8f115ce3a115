import Foundation
import TernServices
import TernSimulation
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

/// The leader's disk fails, and another member takes over.
@Suite(.long, .timeLimit(.minutes(3))) @MainActor struct FailingDiskTests {
  enum Call: CaseIterable { case command, script, pipeline, transaction, pop, session }

  private func count(by call: Call, in store: TernKeyspace) async throws {
    switch call {
    case .command: _ = try await store.command("INCR", "n")
    case .script: _ = try await store.command("EVAL", "return redis.call('INCR', KEYS[1])", 1, "n")
    case .pipeline: _ = try await store.pipeline(.incr("n"), .incr("other"))
    case .transaction: _ = try await store.transaction { db in try db.increment("n") }
    case .pop:
      _ = try await store.command("BLPOP", "list", 0)
      _ = try await store.command("INCR", "n")
    case .session:
      let sessions = Services(store).sessions("web", of: Int.self)
      let id = try await sessions.begin(1)
      #expect(try await sessions.update(id) { $0 += 1 } == 2)
      _ = try await store.command("INCR", "n")
    }
  }

  @Test(arguments: Call.allCases, [false, true])
  func `every awaited write waits for the successor`(call: Call, isOnLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    // Any instance may come to lead, and needs the commands of sessions.
    for instance in cluster.instances { _ = Services(instance.keyspace) }
    _ = try await cluster.instances[0].keyspace.command("RPUSH", "list", 1, 2, 3, 4, 5)
    let leader = try #require(cluster.leader)
    let store = try #require(cluster.instances.first { ($0.name == leader) == isOnLeader }).keyspace
    try cluster.fillDisk(leader)
    // The former leader can follow only when it has stored the new epoch.
    if isOnLeader {
      cluster.stateLock.withLock {
        cluster.world.after(2000) { world in for node in world.nodes { world.fillDisk(of: node, false) } }
      }
    }
    for _ in 0..<5 {
      try await count(by: call, in: store)
      cluster.advance(by: .milliseconds(30))
    }
    #expect(cluster.leader != leader)
    #expect(try await store.get("n", as: Int.self) == 5)
  }

  @Test func `a call on the member whose disk stays full names that disk`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    try await count(by: .command, in: cluster.instances[0].keyspace)
    let leader = try #require(cluster.instances.first { $0.name == cluster.leader })
    try cluster.fillDisk(leader.name)
    _ = try? await count(by: .command, in: leader.keyspace)
    cluster.advance(by: .seconds(2))
    let text = await failure { try await count(by: .command, in: leader.keyspace) }
    #expect(text.contains("nothing was applied") && text.contains("because it has a disk that fails"), "\(text)")
  }
}
