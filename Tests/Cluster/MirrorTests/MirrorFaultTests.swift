import TernEngine
import TernMirror
import TernNode
import TernSharding
import Testing

@testable import MirrorTrials

/// Sequences of faults that the trials find in fewer than one of a hundred seeds. Where they can, they look at the target before the
/// audit of a switch repairs it.
@Suite final class MirrorFaultTests {
  private let scene: Scene = Scene()
  private var shard: ModelShard { scene.cluster.shards[0] }

  deinit { scene.end() }

  @Test func `a restart of a promoted replica is noticed`() {
    shard.crash(.failover)
    scene.time.run(for: 3000)
    (shard.replica, shard.replicaLag) = (nil, 10_000)
    scene.time.run(for: 2000)
    scene.write("INCR {3}n")
    scene.time.run(for: 300)
    shard.crash(.restartWithoutTail)
    scene.time.run(for: 2000)
    #expect(scene.settledValue == "2" && scene.switchOver())
  }

  @Test func `a failover after a return loses no write that clients made there`() {
    #expect(scene.switchOver())
    shard.replicaLag = 10_000
    shard.call([words("INCR {3}n")])
    scene.time.run(for: 500)
    #expect(scene.returnHere(holdingMilliseconds: 300))
    shard.crash(.failover)
    shard.replicaLag = 1
    scene.time.run(for: 4000)
    #expect(scene.settledValue == "2" && scene.switchOver())
  }

  @Test func `a switch waits for a replica that has just joined`() {
    let replica: ServerAddress? = shard.replica.take()
    scene.time.run(for: 2500)
    (shard.replica, shard.replicaLag) = (replica, 500)
    scene.write("INCR {3}n")
    #expect(scene.switchOver())
    shard.crash(.failover)
    scene.time.run(for: 1000)
    #expect(scene.targetValue == "2")
  }

  @Test func `a late write of an earlier mirror is not executed`() {
    scene.stall(shard, milliseconds: 2000)
    scene.write("INCR {3}n")
    scene.time.run(for: 100)
    scene.restartMirror()
    scene.time.run(for: 3000)
    #expect(scene.settledValue == "2" && scene.switchOver())
  }

  @Test func `a switch removes a function that an earlier mirror has left`() {
    scene.restartMirror()
    scene.time.run(for: 3000)
    let code = "#!lua name=l\nredis.register_function('f', function() end)"
    #expect(shard.call([words("FUNCTION LOAD") + [Array(code.utf8)]]).first?.text == "l")
    #expect(scene.switchOver())
    #expect(shard.call([words("FUNCTION LIST")]).first?.elements?.isEmpty == true)
  }

  @Test func `an abandoned return does not end the pause of a later one`() {
    #expect(scene.switchOver())
    scene.time.run(for: 7000)
    scene.stall(shard, milliseconds: 2000)
    #expect(!scene.returnHere(withinMilliseconds: 100))
    scene.restartMirror()
    scene.time.run(for: 200)
    #expect(scene.returnHere())
    scene.time.run(for: 3000)
    #expect(shard.call([words("INCR {3}n")]).isEmpty)
  }

  /// The longer delay exceeds the time limit of the command.
  @Test(arguments: [1500, 12_000] as [Int64])
  func `a late FLUSHALL does not erase a newer key that has moved to its server`(delay: Int64) {
    for other in scene.cluster.shards.dropFirst() { scene.stall(other, milliseconds: delay) }
    for command in ["FLUSHALL", "INCR {3}n"] {
      scene.write(command)
      scene.time.run(for: 100)
    }
    for _ in 0..<20 { scene.cluster.reshard(HashSlot.of(Scene.key)) }
    scene.time.run(for: delay + 3000)
    scene.write("INCR {3}n")
    #expect(scene.settledValue == "2" && scene.switchOver())
  }

  @Test func `an element that moves after a failed write is copied`() {
    for command in ["RPUSH {3}l a b", "RPUSH {3}m c"] { scene.write(command) }
    scene.time.run(for: 500)
    // The target lacks the expiry that the second one expects, so its check fails.
    shard.call([words("LSET {3}l 0 x")])
    for command in ["PEXPIRE {3}l 100000", "PERSIST {3}l", "LMOVE {3}l {3}m LEFT RIGHT"] { scene.write(command) }
    scene.time.run(for: 500)
    #expect(shard.call([words("LINDEX {3}m 1")]).first?.text == "a")
  }

  @Test func `a switch repairs a value that differs, and removes a key that is only there`() {
    shard.call([words("SET {3}n 7"), words("SET {3}stray 1")])
    #expect(scene.switchOver() && scene.targetValue == "1" && !shard.has(Array("{3}stray".utf8)))
  }

  @Test(arguments: [ModelShard.Crash.restartEmpty, .restartWithoutTail])
  func `a server that restarts without its data removes no key here, also after a client has written there`(crash: ModelShard.Crash) {
    scene.write("SET {3}old 40")
    #expect(scene.switchOver())
    shard.replicaLag = 10_000
    shard.call([words("SET {3}late 5")])
    scene.time.run(for: 500)
    shard.crash(crash)
    scene.time.run(for: 1000) { shard.core != nil }
    shard.call([words("SET {3}new 6"), words("INCR {3}old")])
    scene.time.run(for: 2000)
    scene.restartMirror()
    scene.time.run(for: 500)
    #expect(scene.returnHere(holdingMilliseconds: 0))
    #expect(["{3}n", "{3}late", "{3}new"].map(scene.sourceValue) == ["1", "5", "6"])
    #expect(["{3}old", "__tern:lost:{3}old"].map(scene.sourceValue) == (crash == .restartEmpty ? ["1", "40"] : ["41", nil]))
    shard.replicaLag = 1
    #expect(scene.settledValue == "1")
  }

  @Test(arguments: [false, true])
  func `a key that was removed while no mirror ran is removed here, unless a failover may have lost it`(failsOver: Bool) {
    #expect(scene.switchOver())
    scene.restartMirror()
    shard.call([words("DEL {3}n")])
    shard.replicateAll()
    if failsOver { shard.crash(.failover) }
    scene.time.run(for: 3000)
    #expect(scene.returnHere())
    #expect((scene.sourceValue("{3}n") != nil) == failsOver)
  }

  @Test func `a key that moves between servers does not survive FLUSHALL`() {
    scene.stall(shard, milliseconds: 500)
    scene.write("FLUSHALL")
    scene.time.run(for: 100)
    // It does nothing when it draws the present owner.
    for _ in 0..<20 { scene.cluster.reshard(HashSlot.of(Scene.key)) }
    #expect(scene.settledValue == nil && scene.switchOver())
  }
}

/// A mirror that follows a node with one key, whose value is 1, to a cluster of three shards. The first shard has the key.
private final class Scene: MirrorEnvironment, ServerNetwork, @unchecked Sendable {
  static let key: [UInt8] = Array("{3}n".utf8)

  let time: Timeline = Timeline(seed: 1)
  let cluster: ModelCluster
  private let source: NodeCore
  private var mirror: MirrorMachine?
  private var hasSucceeded: Bool?

  init() {
    source = time.makeCore()
    cluster = ModelCluster(time, shards: 3, hasReplicas: true)
    write("INCR {3}n")
    restartMirror()
    time.run(for: 3000)
  }

  /// Breaks the cycles of references.
  func end() {
    mirror.take()?.stop()
    for connection in cluster.shards.flatMap(\.connections) { connection.endAtServer() }
    time.end()
  }

  var targetValue: String? { cluster.holder(of: Self.key).call([words("GET {3}n")]).first?.text }

  /// The same after the mirror has had time.
  var settledValue: String? {
    time.run(for: 2000)
    return targetValue
  }

  func sourceValue(_ key: String) -> String? { source.call([words("GET \(key)")], now: time.now).first?.text }

  func write(_ command: String) { source.call([words(command)], now: time.now) }

  func restartMirror() {
    mirror?.stop()
    var limits: MirrorLimits = MirrorLimits()
    limits.witnessedSlots = [HashSlot.of(Self.key)]
    mirror = MirrorMachine(self, to: cluster.shards.map(\.address), limits: limits)
  }

  /// Delays both directions: each call draws one.
  func stall(_ shard: ModelShard, milliseconds: Int64) {
    for connection in shard.connections { for _ in 0..<20 { connection.stall(milliseconds: milliseconds) } }
  }

  func switchOver() -> Bool {
    mirror?.switchOver(withinMilliseconds: 3000) { [self] in hasSucceeded = (try? $0.get()) != nil }
    return outcome()
  }

  func returnHere(withinMilliseconds limit: Int64 = 3000, holdingMilliseconds hold: Int64 = 60_000) -> Bool {
    mirror?.returnHere(withinMilliseconds: limit, holdingMilliseconds: hold) { [self] in hasSucceeded = (try? $0.get()) != nil }
    return outcome()
  }

  private func outcome() -> Bool {
    time.run(for: 4000) { hasSucceeded != nil }
    return hasSucceeded.take() == true
  }

  var network: any ServerNetwork { self }
  var wallMilliseconds: Int64 { time.now }
  var monotonicNanoseconds: Int64 { time.now * 1_000_000 }
  func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value { try body(source) }
  func soon(_ body: @escaping @Sendable () -> Void) { time.after(0, body) }
  func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) { time.after(delay, body) }
  func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel { ModelConnection(cluster, to: address) }
  func readLogFile(from offset: Int64, limit: Int) -> [UInt8]? { nil }
  func log(_ level: LogLevel, _ text: String) { time.note(text) }
}
