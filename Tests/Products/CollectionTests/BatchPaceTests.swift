import Tern
import TestSupport
import Testing
import VirtualClock

private struct Tile: Record {
  var id: Int, turns: Int = 0
}

/// Virtual time passes only while somebody sleeps, so it shows the pauses.
@Suite(.timeLimit(.minutes(5))) struct BatchPaceTests {
  /// The pauses of an import and of an update, each of three batches. The first batch cannot know of other writers.
  private func pauses(on node: Node, _ clock: VirtualClock, meanwhile: () async throws -> Void) async throws -> [Bool] {
    let tiles: TernRecords<Tile> = node.keyspace.records(Tile.self)
    try await tiles.deleteInBatches()
    var reportedAt: Duration?
    var paused: [Bool] = []
    func noteBatch() { if let time = reportedAt.take() { paused.append(clock.now - time >= .milliseconds(2)) } }
    try await tiles.insertInBatches(0..<520) { progress in
      try await meanwhile()
      if progress.completed == 512 { reportedAt = clock.now }
    } _: { id, _ in
      noteBatch()
      return Tile(id: id)
    }
    var batches: Int = 0
    try await tiles.updateInBatches { _ in
      try await meanwhile()
      batches += 1
      if batches == 2 { reportedAt = clock.now }
    } _: {
      noteBatch()
      $0.turns += 1
    }
    return paused
  }

  @Test func `batches on a single node pause only for other writers`() async throws {
    let clock = VirtualClock()
    let node: Node = try clock.startNode()
    defer { node.stop() }
    #expect(try await pauses(on: node, clock) {} == [false, false])
    #expect(try await pauses(on: node, clock) { try node.standalone().set("other", 1) } == [true, true])
  }

  @Test func `a leader and a follower tell their own receipts and ids from other writes`() async throws {
    let trio = try await VirtualTrio()
    for node in trio.all { _ = node.keyspace.records(Tile.self) }
    let number: Int = try await trio.leader()
    let leader: Node = trio.all[number]
    for node in [leader, trio.all[(number + 1) % 3]] {
      #expect(try await pauses(on: node, trio.clock) {} == [false, false])
      let beside: [Bool] = try await pauses(on: node, trio.clock) {
        try leader.localData.set("other", 1)
        try await node.keyspace.read { _ in }
      }
      #expect(beside == [true, true])
    }
    await trio.stopAll()
  }

  @Test func `old records are rewritten in few transactions`() async throws {
    let trio = try await VirtualTrio()
    for node in trio.all { _ = node.keyspace.records(Tile.self) }
    let number: Int = try await trio.leader()
    let leader: Node = trio.all[number]
    try await leader.keyspace.transaction { db in
      for id in 1...300 { try db.set("tile:\(id)", #"{"turns": 0, "id": \#(id)}"#) }
    }
    let before: Double = try #require(try leader.figures["tern.commits.count"])
    let tiles: TernRecords<Tile> = trio.all[(number + 1) % 3].keyspace.records(Tile.self)
    for count in [300, 0] { #expect(try await tiles.rewriteOldRecords() == count) }
    #expect(try leader.figures["tern.commits.count", default: .infinity] - before < 30)
    await trio.stopAll()
  }
}
