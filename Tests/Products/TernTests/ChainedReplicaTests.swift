import Tern
import Testing
import VirtualClock

@Suite struct ChainedReplicaTests {
  @Test(arguments: [false, true])
  func `a plain replica of any member writes, whoever leads`(forwardsWrites: Bool) async throws {
    let trio = try await VirtualTrio(forwardsWrites: forwardsWrites)
    let first = try await trio.leader()
    let members = trio.all
    let port = try #require(members[(first + 1) % 3].port)
    let replica = try trio.clock.startNode(.init(replicaOf: .init(host: "127.0.0.1", port: port)))
    for round in 1...4 {
      #expect(try await replica.keyspace.with(timeLimit: .seconds(60)).increment("n") == round)
      let next = try #require(members[(first + round) % 3].port)
      try await trio.clock.wait(for: "the handover") {
        (try? await members[0].handOver(to: "127.0.0.1:\(next)")) != nil
      }
    }
    #expect(try await replica.keyspace.transaction { try $0.increment("n") } == 5)
    replica.stop()
    await trio.stopAll()
  }
}
