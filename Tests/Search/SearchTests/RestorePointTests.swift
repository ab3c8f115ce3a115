import TestSupport
import Testing

@testable import TernEngine

/// These are here because this engine has JSON and indexes besides the plain types.
@Suite struct RestorePointTests {
  /// `#` is one of few numbers, `%` one of many, and `@` a text. Each runs often enough to make a large value.
  private static let writes = [
    "SET s% @", "SET s% @ EX 900", "DEL s%", "APPEND long# @", "RPUSH list# @", "LPOP list#", "HSET hash# % @",
    "HDEL hash# %",
    "HEXPIRE hash# 900 FIELDS 1 %", "SADD set# @", "ZADD zset# % @", "ZPOPMIN zset#", "XADD stream# * f @",
    "HSET doc:% t @ n %",
    "DEL doc:%", "JSON.MERGE json# $ {\"f%\":[\"@\"]}",
  ]
  private static let rareWrites = [
    "UNLINK list# stream# json#", "UNLINK hash# set# zset# long#", "RENAME zset# list#", "COPY hash# hash# REPLACE",
    "MOVE stream# 1",
    "FLUSHALL ASYNC", "SWAPDB 0 1", "FT.CREATE i PREFIX 1 doc: SCHEMA t TEXT n NUMERIC", "FT.ALTER i SCHEMA ADD g# TAG",
    "FT.DROPINDEX i",
    "FUNCTION FLUSH",
  ]

  private func write(_ server: SearchEngine, _ random: inout SplitMix64) {
    let isRare = random.next() % 3 == 0
    let patterns = isRare ? Self.rareWrites : Self.writes
    let pattern = Array(patterns[Int(random.next() % UInt64(patterns.count))].utf8)
    for _ in 0..<(isRare ? 1 : 400) {
      var line: [UInt8] = []
      for byte in pattern {
        switch byte {
        case UInt8(ascii: "#"): line += "\(random.next() % 5 / 4)".utf8
        case UInt8(ascii: "%"): line += "\(random.next() % 999)".utf8
        case UInt8(ascii: "@"): line += "\(random.next())\(random.next())".utf8
        default: line.append(byte)
        }
      }
      server.send(line.split(separator: UInt8(ascii: " ")).map(Array.init))
    }
  }

  private func digest(_ snapshot: Snapshot) -> [UInt8] {
    var digest = DatasetDigest()
    for tree in snapshot.databases { tree.forEach { digest.mixValue(of: $0) } }
    return digest.bytes
  }

  private func expectNoLeak(_ server: SearchEngine, at place: SourceLocation = #_sourceLocation) {
    server.ask("FLUSHALL")
    #expect(
      server.usedBytes == 0 && server.engine.retiredBytes == 0 && server.engine.heap.snapshotCount == 0,
      sourceLocation: place)
  }

  @Test(arguments: testSeeds(1...3)) func `any changes are undone, other snapshots stay intact, and nothing leaks`(
    seed: UInt64
  ) {
    let server = SearchEngine(seed: seed)
    let engine = server.engine
    var random = SplitMix64(seed: seed)
    var others: [(snapshot: Snapshot, digest: [UInt8])] = []
    func releaseOther() {
      let other = others.remove(at: Int(random.next() % UInt64(others.count)))
      #expect(digest(other.snapshot) == other.digest)
      engine.release(other.snapshot)
    }
    func work() {
      for _ in 0..<12 {
        switch random.next() % 12 {
        case 0:
          let snapshot = engine.takeSnapshot()
          others.append((snapshot, digest(snapshot)))
        case 1: if !others.isEmpty { releaseOther() }
        case 2, 3: for _ in 0..<1 << (random.next() % 8) { engine.reclaim(steps: 100) }
        case 4:
          engine.compactor.start()
          for _ in 0..<40 { _ = engine.compactor.step() }
        case 5: server.undoing { write(server, &random) }
        default: write(server, &random)
        }
      }
    }
    func state() -> [String] {
      while engine.derived.build(steps: 100) {}
      return [
        "\(engine.datasetDigest())", server.find("@n:[0 500]"), server.info("attributes"), server.ask("FUNCTION LIST"),
      ]
    }
    for round in 0..<6 {
      server.ask("FT.CREATE i PREFIX 1 doc: SCHEMA t TEXT n NUMERIC")
      server.ask("FUNCTION LOAD '#!lua name=l\(round)\nredis.register_function(\"f\(round)\", function() end)'")
      work()
      let point = RestorePoint(engine)
      let expected = state()
      work()
      #expect(point.restore(in: engine))
      engine.release(point.snapshot)
      #expect(state() == expected)
    }
    while !others.isEmpty { releaseOther() }
    expectNoLeak(server)
  }

  @Test(arguments: ["XADD k * f", "RPUSH k", "HSET k #", "SET #", "JSON.ARRAPPEND j $"])
  func `data that were half freed at the point are freed once`(command: String) {
    let server = SearchEngine()
    server.ask("JSON.SET j $ []")
    for i in 0..<3000 {
      server.ask(command.replacing("#", with: "\(i)"), [34] + Array(repeating: 120, count: 5000) + [34])
    }
    server.ask("FLUSHALL ASYNC")
    server.engine.reclaim(steps: 100)
    #expect(server.engine.reclaimer.hasRemovedData)
    let point = RestorePoint(server.engine)
    server.engine.reclaim(steps: 500)
    #expect(point.restore(in: server.engine))
    server.engine.release(point.snapshot)
    expectNoLeak(server)
  }

  @Test(arguments: [false, true]) func `an index is not built again, even if it had not begun at the point`(
    wasLoading: Bool
  ) {
    let server = SearchEngine()
    let engine = server.engine
    for i in 0..<3000 { server.ask("HSET doc:\(i) n \(i)") }
    server.ask("FT.CREATE i PREFIX 1 doc: SCHEMA n NUMERIC")
    while engine.derived.build(steps: 100) {}
    if wasLoading {
      engine.gates.insert(.loading)
      engine.derived.restart()
      engine.gates.remove(.loading)
    }
    let point = RestorePoint(engine)
    while engine.derived.build(steps: 100) {}
    for command in ["DEL doc:0", "HSET doc:1 n 9", "HSET doc:new n 1"] + (wasLoading ? [] : ["FLUSHALL"]) {
      server.ask(command)
    }
    #expect(point.restore(in: engine) && !engine.derived.needsBuilding)
    engine.release(point.snapshot)
    #expect(server.find("@n:[0 2]") == "doc:0 doc:1 doc:2")
    expectNoLeak(server)
  }

  @Test func `a point cannot be used across a renewal of epochs, which in turn waits for a rewind`() {
    let server = SearchEngine()
    let engine = server.engine
    let early = RestorePoint(engine)
    server.ask("SET k 1")
    engine.heap.state.pointee.renewal.threshold = 1
    engine.renewEpochsIfNeeded()
    #expect(!early.restore(in: engine) && server.ask("GET k") == "1")
    let late = RestorePoint(engine)
    server.ask("SET k 2")
    #expect(late.restore(in: engine) && !late.isUsable(in: engine) && server.ask("GET k") == "1")
    engine.renewEpochsIfNeeded()
    for point in [early, late] { engine.release(point.snapshot) }
    expectNoLeak(server)
  }
}
