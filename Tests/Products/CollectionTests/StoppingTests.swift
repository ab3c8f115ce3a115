import Tern
import TestSupport
import Testing
import VirtualClock

@Suite(.timeLimit(.minutes(5))) struct StoppingTests {
  private struct Note: Record { var id: Int }

  @Test func `a follower that stops knows the outcome of each of its writes`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let notes = trio.all.map { $0.keyspace.records(Note.self) }
    let follower = (leader + 1) % 3
    var count = 0
    for _ in 0..<4 {
      let own = try #require(trio[follower]).keyspace.records(Note.self)
      let (started, signal) = AsyncStream<Void>.makeStream()
      count += await withTaskGroup(of: Int.self) { group in
        for _ in 0..<16 {
          group.addTask {
            var inserted = 0
            let error = await failure {
              while true {
                try await own.insert { Note(id: $0) }
                inserted += 1
                if inserted == 3 { signal.finish() }
              }
            }
            signal.finish()
            #expect(error.hasPrefix("notRunning"))
            return inserted
          }
        }
        for await _ in started {}
        await trio.stop(follower)
        return await group.reduce(0, +)
      }
      try await trio.start(follower)
      _ = try await trio.leader()
    }
    #expect(try await notes[leader].count() == count)
    await trio.stopAll()
  }

  @Test(arguments: [false, true]) func `a follower that stops waits for the answer of a slow leader`(
    programWrites: Bool
  ) async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let number = try await trio.leader()
    let leader = try #require(trio[number])
    let follower = try #require(trio[(number + 1) % 3])
    let admin = try TestClient(port: try #require(leader.port))
    let client = try TestClient(port: try #require(follower.port))
    try admin.expectOK("CLIENT", "PAUSE", "1500", "WRITE")
    try client.send("INCR", "theirs")
    let own = Task { programWrites ? try await follower.keyspace.incr("own") : 1 }
    try await trio.clock.sleep(for: .milliseconds(100))
    await trio.stop((number + 1) % 3)
    #expect(try client.reply() == Array(":1\r\n".utf8))
    #expect(try await own.value == 1)
    await trio.stopAll()
  }

  @Test func `a leader that prepares to stop hands over, and still writes`() async throws {
    let trio = try await VirtualTrio()
    let number = try await trio.leader()
    let node = try #require(trio[number])
    node.prepareToStop()
    try await trio.clock.wait(for: "the handover") { try node.topology.role != .primary }
    #expect(try await node.keyspace.incr("n") == 1)
    #expect(try !node.health.isReady)
    await trio.stopAll()
  }
}
