import TernWire
import TestSupport
import Testing

@testable import TernEngine

@Suite struct CompactionTests {
  private let server: ServerTestEngine = ServerTestEngine()
  private let client: ServerTestClient
  private var engine: Engine { server.engine }

  init() { client = server.connect() }

  /// Does what a node and its driver do in three seconds.
  private func settle(beforeTick: () -> Void = {}, betweenSteps: () -> Void = {}) {
    for _ in 0..<30 {
      beforeTick()
      engine.compactor.tick()
      while engine.reclaim(steps: 500) || engine.compactor.step() { betweenSteps() }
      while let pages: IdlePages = engine.compactor.takeIdlePages() {
        pages.purge()
        engine.compactor.didPurge(pages)
      }
    }
  }

  private func digest(of snapshot: Snapshot, database: Int, keys: [String]) -> [UInt8] {
    var digest = DatasetDigest()
    for key in keys {
      if let entry = Array(key.utf8).withUnsafeBytes(snapshot.reader(of: database).entry) { digest.mixValue(of: entry) }
    }
    return digest.bytes
  }

  /// `#` stands for the number, and `@` for a long text with it.
  private func run(_ command: String, for numbers: some Sequence<Int>, on other: ServerTestClient? = nil) {
    let words: [Substring] = command.split(separator: " ")
    let padding: String = String(repeating: "x", count: 400)
    for i in numbers {
      let arguments: [[UInt8]] = words.map {
        Array(($0 == "#" ? "\(i)" : $0 == "@" ? "\(i)\(padding)" : String($0)).utf8)
      }
      if (other ?? client).sendAll(arguments).first?.isError != false { Issue.record("\(command) fails for \(i)") }
    }
  }

  private static let changes = [
    ("SET # @", "DEL #"), ("SET # @ EX 1000", "SET # short"), ("RPUSH # @", "DEL #"), ("HSET h # @", "HDEL h #"),
    ("SADD s @", "SREM s @"),
    ("ZADD z # @", "ZREM z @"), ("ZADD z 0 @", "ZREM z @"),
  ]

  @Test(.long, arguments: changes)
  func `the memory of every second element goes back, and the others stay intact`(add: String, remove: String) {
    client.send("SELECT", "3")
    run(add, for: 0..<12_000)
    run(remove, for: stride(from: 0, to: 12_000, by: 2))
    let (digest, used, spared): ([UInt8], Int, Int) = (engine.datasetDigest(), engine.usedBytes, engine.sparedBytes)
    settle()
    #expect(spared > 2 << 20 && engine.sparedBytes < spared / 5)
    #expect(engine.datasetDigest() == digest && engine.usedBytes == used)
    if let set: Entry = server.withKey("z", in: 3, { $0.peek($1) }) {
      #expect(LargeSortedSet(set.valueBlock).violation(engine.heap) == nil)
    }
  }

  @Test(.long, arguments: changes)
  func `memory also goes back while there always is a snapshot, which stays intact`(add: String, remove: String) {
    run(add, for: 0..<6000)
    run(remove, for: stride(from: 0, to: 6000, by: 2))
    let keys = ["h", "s", "z"] + (0..<6000).map(String.init)
    var snapshot = engine.takeSnapshot()
    let expected = digest(of: snapshot, database: 0, keys: keys)
    let (used, spared) = (engine.usedBytes, engine.sparedBytes)
    engine.compactor.start()
    settle(beforeTick: {
      if engine.retiredBytes > 0 { #expect(digest(of: snapshot, database: 0, keys: keys) == expected) }
      engine.release(exchange(&snapshot, with: engine.takeSnapshot()))
    })
    #expect(spared > 1 << 20 && engine.sparedBytes < spared / 2)
    #expect(digest(of: snapshot, database: 0, keys: keys) == expected && engine.usedBytes <= used)
    if let set: Entry = server.withKey("z", in: 0, { $0.peek($1) }) {
      #expect(LargeSortedSet(set.valueBlock).violation(engine.heap) == nil)
    }
    engine.release(snapshot)
  }

  @Test func `a snapshot that stays costs a few megabytes of copies, and the pass goes on after it`() {
    run("SET # @", for: 0..<60_000)
    run("DEL #", for: stride(from: 0, to: 60_000, by: 2))
    let snapshot: Snapshot = engine.takeSnapshot()
    engine.compactor.start()
    settle()
    #expect((4 << 20..<5 << 20).contains(engine.retiredBytes) && SnapshotSource(engine).delaysCompaction(snapshot))
    engine.release(snapshot)
    settle()
    #expect(!engine.compactor.isMoving && engine.sparedBytes < 3 << 20)
  }

  @Test func `memory that snapshots free and writes use again causes no pass, but lasting gaps do`() {
    run("SET # @", for: 0..<12_000)
    var snapshot = engine.takeSnapshot()
    defer { engine.release(snapshot) }
    func renewSnapshot() {
      engine.release(snapshot)
      snapshot = engine.takeSnapshot()
      while engine.reclaim(steps: 500) {}
    }
    func tick() {
      engine.compactor.tick()
      while engine.compactor.step() {}
    }
    for _ in 0..<5 {
      for part in 0..<10 {
        run("SET # @", for: stride(from: 2 * part, to: 12_000, by: 20))
        tick()
      }
      renewSnapshot()
      tick()
      tick()
      #expect(engine.sparedBytes > 2 << 20 && !engine.compactor.isMoving)
    }
    settle()
    #expect(engine.compactor.isMoving)
  }

  @Test func `a pass closes scattered gaps while writes open new ones`() {
    var random = SplitMix64(seed: 1)
    let value = String(repeating: "x", count: 4000)
    func overwrite(_ count: Int) {
      for _ in 0..<count { server.set("\(Int.random(in: 0..<16_000, using: &random))", value) }
    }
    for i in 0..<16_000 { server.set("\(i)", value) }
    var snapshot = engine.takeSnapshot()
    overwrite(6000)
    let gaps = engine.retiredBytes
    engine.release(exchange(&snapshot, with: engine.takeSnapshot()))
    while engine.reclaim(steps: 500) {}
    engine.compactor.start()
    for _ in 0..<2 {
      settle(beforeTick: {
        overwrite(200)
        engine.release(exchange(&snapshot, with: engine.takeSnapshot()))
      })
    }
    engine.release(snapshot)
    #expect(gaps > 16 << 20 && engine.sparedBytes < gaps / 2)
  }

  @Test func `freed large blocks are reused or purged`() {
    for i in 0..<100 { server.set("k", String(repeating: "x", count: 100_000 + i)) }
    #expect((100_000..<300_000).contains(engine.heap.state.pointee.large.freedBytes))
    settle()
    #expect(engine.heap.state.pointee.large.freedBytes == 0)
    #expect(client.text("GET", "k") == String(repeating: "x", count: 100_099))
  }

  @Test(.long, arguments: [1, 2, 3] as [UInt64])
  func `commands between the steps have the same results as without compaction`(seed: UInt64) {
    let model: ServerTestClient = ServerTestEngine().connect()
    var random: SplitMix64 = SplitMix64(seed: seed)
    let adds: [String] = ["SET # @", "HSET h # @", "SADD s @", "ZADD z # @", "XADD @ * f v"]
    let removals: [String] = ["DEL #", "HDEL h #", "SREM s @", "ZREM z @", "DEL @"]
    func both(_ command: String, _ numbers: [Int]) {
      for each in [client, model] { run(command, for: numbers, on: each) }
    }
    for _ in 0..<3 {
      for command in adds + removals { both(command, (0..<1500).map { _ in Int.random(in: 0..<2000, using: &random) }) }
      engine.compactor.start()
      var held: (snapshot: Snapshot, digest: [UInt8])?
      let keys = ["h", "s", "z"] + (0..<2000).map(String.init)
      func release() {
        guard let (snapshot, expected) = held.take() else { return }
        #expect(digest(of: snapshot, database: 0, keys: keys) == expected)
        engine.release(snapshot)
      }
      settle(beforeTick: release) {
        let choices: [String] = random.next() % 40 == 0 ? ["SWAPDB 0 1", "DEL z", "DEL h"] : adds + removals
        if random.next() % 12 == 0 {
          release()
          let snapshot = engine.takeSnapshot()
          held = (snapshot, digest(of: snapshot, database: 0, keys: keys))
        }
        both(choices.randomElement(using: &random) ?? "", [Int.random(in: 0..<2000, using: &random)])
      }
      release()
      #expect(engine.datasetDigest() == model.server.engine.datasetDigest())
    }
    #expect(engine.heap.state.pointee.movedBlocks > 1000)
    client.send("FLUSHALL")
    settle()
    #expect(engine.usedBytes == 0 && engine.sparedBytes == 0)
  }
}
