import Tern
import Testing
import VirtualClock

@testable import TernWeb

@Suite struct MemberCommandTests {
  @Test func `a member's console reports a write as saved only when it is committed`() async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let leader = try await trio.leader()
    let sites = try (0..<3).map { Site(of: try #require(trio[(leader + $0) % 3])) }
    #expect(try await sites[1].run("SET", "k", "saved").contains("OK"))
    #expect(await sites[2].post("api/command", ["isFresh": .bool(true), "args": ["GET", "k"]]).text.contains("saved"))

    for step in 1...2 { await trio.stop((leader + step) % 3) }
    let answer = await sites[0].post("api/command", ["args": ["SET", "k", "lost"]])
    #expect(
      answer.status != 400 && ["UNCERTAIN", "NOREPLICAS", "NOLEADER"].contains { answer.text.contains($0) },
      "\(answer.text)")
    await trio.stopAll()
  }
}
