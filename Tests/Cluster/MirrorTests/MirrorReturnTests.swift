import TernEngine
import TernNode
import TernSharding
import Testing

@testable import MirrorTrials

/// After a switch, the node saves its data, follows the target exactly, and reports what may have been lost there.
@Suite final class MirrorReturnTests {
  enum Harm: CaseIterable { case restartEmpty, restartFromOlderFiles, failover, flush, eviction }

  private let scene: Scene = Scene()
  private var shard: ModelShard { scene.cluster.shards[0] }

  deinit { scene.end() }

  @Test(arguments: Harm.allCases, [false, true])
  func `a return after a loss must accept it, and brings exactly the target's data`(harm: Harm, isWatched: Bool) {
    #expect(scene.switchOver())
    shard.replicaLag = 10_000
    shard.call([words("INCR {3}n"), words("SET {3}late 5")])
    scene.time.run(for: 500)
    if !isWatched { scene.stopMirror() }
    switch harm {
    case .restartEmpty: shard.crash(.restartEmpty)
    case .restartFromOlderFiles: shard.crash(.restartWithoutTail)
    case .failover: shard.crash(.failover)
    case .flush: shard.call([words("FLUSHALL")])
    case .eviction: #expect(scene.cluster.evict(from: shard) != nil)
    }
    scene.time.run(for: 3000)
    shard.call([words("SET {3}new 6")])
    scene.restartMirror()
    scene.time.run(for: 500)
    #expect(scene.status?.handover.dataLoss?.hasPrefix("shard0:") == true && scene.status?.handover.canReturn == false)
    #expect(!scene.returnHere() && scene.refusal.contains("may have lost data"))
    #expect(scene.returnHere(acceptsLoss: true))
    for key in ["{3}n", "{3}late", "{3}new"] {
      #expect(scene.sourceValue(key) == shard.call([words("GET \(key)")]).first?.text)
    }
    #expect(scene.saved == ["1"] && scene.status?.handover.dataLoss == nil)
  }

  @Test func `a loss is not held against the next switch`() {
    #expect(scene.switchOver())
    shard.call([words("FLUSHALL")])
    #expect(!scene.returnHere() && scene.returnHere(holdingMilliseconds: 0, acceptsLoss: true))
    scene.time.run(for: 2000)
    #expect(scene.switchOver() && scene.returnHere() && scene.saved == ["1", nil])
  }

  @Test func `a key that was removed while no mirror ran is removed here, and is no loss`() {
    #expect(scene.switchOver())
    scene.stopMirror()
    shard.call([words("DEL {3}n")])
    scene.restartMirror()
    scene.time.run(for: 500)
    #expect(scene.returnHere() && scene.sourceValue("{3}n") == nil)
  }

  @Test func `the node keeps the data of the switch until they are saved`() {
    scene.isDiskFull = true
    #expect(scene.switchOver())
    shard.call([words("INCR {3}n")])
    scene.time.run(for: 1000)
    #expect(!scene.returnHere() && scene.refusal.contains("the disk is full") && scene.sourceValue("{3}n") == "1")
    scene.isDiskFull = false
    scene.time.run(for: 6000)
    #expect(scene.status?.handover.snapshot == "file 1" && scene.saved == ["1"] && scene.sourceValue("{3}n") == "2")
  }

  @Test func `a return that accepts a loss does without a snapshot that fails`() {
    scene.isDiskFull = true
    #expect(scene.switchOver())
    shard.call([words("INCR {3}n")])
    #expect(scene.returnHere(acceptsLoss: true) && scene.sourceValue("{3}n") == "2")
  }

  /// The node gets the commands of `DataFiles/929bcfcd/switched`, and the target that commit's mark and a witness.
  @Test(arguments: [false, true])
  func `a switch of commit 929bcfcd returns, and its loss is still reported`(wasReplaced: Bool) throws {
    scene.stopMirror()
    let mark: [[UInt8]] = words("SET __tern:mirror") + [Array(scene.source.switchMark.utf8)]
    for command in [mark, words("SET __tern:slot:{3}") + [[]]] { scene.cluster.holder(of: command[1]).call([command]) }
    scene.source.relocate(to: try SlotMap(scene.cluster.slots, from: shard.address).relocation, now: scene.time.now)
    let runs: [String] = scene.cluster.shards.map { "\($0.address) \($0.core?.process.identity.runID ?? "")" }
    for field in runs + (wasReplaced ? ["replaced shard1:1"] : []) {
      try scene.source.execute(forMirror: words("HSET __tern:runs \(field)"), now: scene.time.now)
    }
    shard.call([words("INCR {3}n")])
    scene.restartMirror()
    scene.time.run(for: 500)
    #expect(scene.returnHere(holdingMilliseconds: 0) == !wasReplaced)
    if wasReplaced { #expect(scene.returnHere(holdingMilliseconds: 0, acceptsLoss: true)) }
    #expect(scene.saved == ["1"] && scene.sourceValue("{3}n") == "2" && scene.source.engine.database(0).count == 1)
    scene.time.run(for: 2000)
    #expect(scene.switchOver() && !shard.has(Array("__tern:slot:{3}".utf8)))
  }
}
