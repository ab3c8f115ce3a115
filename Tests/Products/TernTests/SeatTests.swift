import Foundation
import Tern
import TestSupport
import Testing
import VirtualClock

@Suite(.timeLimit(.minutes(3))) struct SeatTests {
  @Test func `two voters that the program has stopped continue without the third`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    try await trio.clock.wait(for: "three voters") { try trio[leader]?.health.tolerance == 1 }
    try await trio[leader]?.keyspace.set("k", 1)
    for step in 1...3 { await trio.stop((leader + step) % 3) }
    for step in 1...2 { try await trio.start((leader + step) % 3) }
    #expect(try await trio[trio.leader()]?.keyspace.get("k") == 1)
    await trio.stopAll()
  }
}
