import TernEngine
import TernSharding
import Testing

@testable import MirrorTrials
@testable import TernNode

/// Sequences of faults that the trials find in fewer than one of a hundred seeds. Where they can, they look at the
/// target before the audit of a switch repairs it.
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

  @Test(arguments: [true, false]) func `a leader writes over a new connection only if it still leads`(isDeposed: Bool) {
    scene.stall(shard, milliseconds: 500)
    scene.write("INCR {3}n")
    scene.time.run(for: 50)
    // The fence and the write of a successor, of which this node knows nothing.
    scene.leaseEnd = scene.time.now
    for connection in shard.connections { connection.endAtServer() }
    shard.call([words("SET {3}n newer")])
    #expect(scene.settledValue == "newer")
    if isDeposed { scene.stopMirror() } else { scene.leaseEnd = .max }
    #expect(scene.settledValue == (isDeposed ? "newer" : "2"))
  }

  @Test func `a successor continues a copy to a target that has restarted empty`() {
    let scene = Scene(shards: 1)
    defer { scene.end() }
    scene.time.run(for: 50)
    scene.cluster.shards[0].crash(.restartEmpty)
    scene.time.run(for: 3000) { scene.targetValue != nil }
    scene.restartMirror()
    scene.write("INCR {3}n")
    #expect(scene.settledValue == "2")
  }

  @Test func `a full copy waits until its snapshot is committed`() {
    scene.stopMirror()
    for shard in scene.cluster.shards { shard.call([words("FLUSHALL")]) }
    scene.source.holding.releasedOffset = scene.source.engine.log.endOffset
    scene.write("INCR {3}n")
    scene.restartMirror()
    #expect(scene.settledValue == nil && scene.status?.phase == .copying)
    scene.source.holding.releasedOffset = .max
    #expect(scene.settledValue == "2")
  }

  @Test func `a late write of an earlier mirror is not executed`() {
    scene.stall(shard, milliseconds: 2000)
    scene.write("INCR {3}n")
    scene.time.run(for: 100)
    scene.restartMirror()
    scene.time.run(for: 3000)
    #expect(scene.settledValue == "2" && scene.switchOver())
  }

  @Test func `a late write is not executed if its connection ends while a switch begins`() {
    let scene = Scene(shards: 1)
    defer { scene.end() }
    let connections = scene.cluster.shards[0].connections
    for connection in connections { connection.delayRequests(milliseconds: 1500) }
    scene.write("INCR {3}n")
    scene.time.run(for: 50)
    scene.time.after(20) { for connection in connections { connection.cut("the network is down") } }
    #expect(scene.switchOver())
    #expect(scene.settledValue == "2")
  }

  @Test func `a switch removes a function that an earlier mirror has left`() {
    scene.restartMirror()
    scene.time.run(for: 3000)
    let code = "#!lua name=l\nredis.register_function('f', function() end)"
    #expect(shard.call([words("FUNCTION LOAD") + [Array(code.utf8)]]).first?.text == "l")
    #expect(scene.switchOver())
    #expect(shard.call([words("FUNCTION LIST")]).first?.elements?.isEmpty == true)
  }

  @Test func `a switch restores a field that the target has lost shortly before its expiry`() {
    for command in ["HSET {3}h f 1 g 1", "HPEXPIRE {3}h 1400 FIELDS 1 f"] { scene.write(command) }
    scene.time.run(for: 500)
    #expect(shard.call([words("HDEL {3}h f")]).first?.integerValue == 1)
    #expect(scene.switchOver())
    #expect(shard.call([words("HGET {3}h f")]).first?.text == "1")
  }

  @Test func `a return that is stopped at any moment fails, or has brought the functions`() {
    let code = "#!lua name=l\nredis.register_function('f', function() end)"
    var outcomes: Set<Bool> = []
    for delay in Int64(1)...200 where !outcomes.contains(true) {
      let scene = Scene()
      defer { scene.end() }
      #expect(scene.switchOver())
      for shard in scene.cluster.shards { shard.call([words("FUNCTION LOAD") + [Array(code.utf8)]]) }
      scene.time.run(for: 500)
      scene.time.after(delay) { scene.stopMirror() }
      let hasReturned = scene.returnHere()
      #expect(!hasReturned || scene.source.functions.count == 1, "after \(delay) ms")
      outcomes.insert(hasReturned)
    }
    #expect(outcomes == [false, true])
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

  @Test(arguments: [
    ["RPUSH {3}k a b", "LMOVE {3}k {3}k LEFT RIGHT", "LRANGE {3}k 0 -1"],
    ["SADD {3}k a b", "SADD {3}k c", "SORT {3}k ALPHA"],
    ["ZADD {3}k 1 a 2 b", "ZADD {3}k 3 b", "ZRANGEBYSCORE {3}k 1 2"],
  ])
  func `a switch repairs a collection whose order, members or scores differ`(commands: [String]) {
    scene.write(commands[0])
    scene.time.run(for: 1000)
    shard.call([words(commands[1])])
    #expect(scene.switchOver(), "\(scene.refusal)")
    #expect(shard.call([words(commands[2])]).first?.elements?.compactMap(\.text) == ["a", "b"])
  }

  @Test(arguments: ["allkeys-lru", "volatile-ttl"])
  func `a switch to a shard that may evict must be forced`(policy: String) {
    scene.cluster.shards[2].call([words("CONFIG SET maxmemory-policy \(policy)")])
    #expect(!scene.switchOver() && scene.refusal.contains(policy))
    #expect(
      scene.status?.obstacles == [
        "shard2:1 evicts keys when it is full: its maxmemory-policy is \(policy) instead of noeviction"
      ])
    #expect(scene.switchOver(isForced: true))
  }

  @Test func `a switch to a shard whose replica would evict after a failover must be forced`() {
    scene.cluster.shards[2].replicaPolicy = "allkeys-lru"
    #expect(!scene.switchOver() && scene.refusal.contains("shard2:2 evicts keys"))
    scene.cluster.shards[2].replicaPolicy = "noeviction"
    #expect(scene.switchOver())
  }

  @Test func `a switch finishes beside keys that change faster than they are read, and still compares them`() {
    scene.write("RPUSH {3}l first")
    scene.time.run(for: 1000)
    shard.call([words("LSET {3}l 0 wrong")])
    let command = "MSET " + (0..<4000).map { "{3}\($0) 1" }.joined(separator: " ")
    for turn in Int64(1)...1500 {
      scene.time.after(2 * turn) { [scene] in
        guard scene.status?.phase == .following else { return }
        for line in [command, "RPUSH {3}l \(turn)"] { scene.write(line) }
      }
    }
    #expect(scene.switchOver(), "\(scene.refusal)")
    #expect(shard.call([words("LINDEX {3}l 0")]).first?.text == "first")
  }

  @Test func `a switch to a full shard names its memory`() {
    shard.call([words("CONFIG SET maxmemory 1")])
    scene.write("SET {3}more 1")
    #expect(!scene.switchOver() && scene.refusal.contains("shard0:1 is out of memory"), "\(scene.refusal)")
  }

  @Test func `a node without functions removes those of an empty target`() {
    let code = "#!lua name=l\nredis.register_function('f', function() end)"
    #expect(shard.call([words("FUNCTION LOAD") + [Array(code.utf8)]]).first?.text == "l")
    #expect(scene.switchOver())
    #expect(shard.call([words("FUNCTION LIST")]).first?.elements?.isEmpty == true)
  }

  @Test func `the status follows the eviction policy, and a switch sees its latest value`() {
    shard.call([words("CONFIG SET maxmemory-policy volatile-lru")])
    scene.time.run(for: 1500)
    #expect(scene.status?.obstacles.count == 1)
    shard.call([words("CONFIG SET maxmemory-policy noeviction")])
    #expect(scene.switchOver() && scene.status?.obstacles == [])
  }

  @Test func `an obstacle of the program stops a switch, also if it appears during the comparison`() {
    scene.time.after(25) { [scene] in scene.source.program.mirrorObstacles = { _ in ["a query"] } }
    #expect(!scene.switchOver() && scene.refusal.hasSuffix("a query") && scene.status?.obstacles == ["a query"])
    #expect(scene.switchOver(isForced: true))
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
