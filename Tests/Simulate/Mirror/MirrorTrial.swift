package import TernEngine
import TernMirror
package import TernNode
package import TernSharding

/// One seed of a mirror under faults: clients write, are sent to a `ModelCluster`, write there and return, twice.
///
/// - After a switch, the target has the source's data. After a return, the source has the target's, and the target takes no more writes.
/// - Each succeeds within a minute after the last fault.
///
/// The comparison of values before a switch would hide most errors of the protocol, so three seeds in four run without it. Only the others
/// have the faults against which it is the only defence: evictions, which a failover can conceal, and restarts of the mirror.
package final class MirrorTrial: @unchecked Sendable {
  package struct Report: Equatable, Sendable {
    package var violation: String?
    package var transcript: [String]
  }

  private let time: Timeline
  private let source: NodeCore
  private let cluster: ModelCluster
  private let workload: MirrorWorkload
  private var limits: MirrorLimits = MirrorLimits()
  private var mirror: MirrorMachine?
  private var hasFaults: Bool = false
  private var violation: String?
  /// A switch or a return is under way.
  private var isAttempting: Bool = false
  private var nextAttempt: Int64 = 0
  /// The number of switches and returns.
  private var moves: Int = 0
  /// Until then, clients that have missed the return still write to the target.
  private var holdEnd: Int64 = 0

  private var hasSwitched: Bool { moves % 2 == 1 }

  package static func run(seed: UInt64) -> Report { MirrorTrial(seed: seed).run() }

  private init(seed: UInt64) {
    time = Timeline(seed: seed)
    source = time.makeCore()
    let shards: Int = seed % 5 == 0 ? 1 : 3
    cluster = ModelCluster(time, shards: shards, hasReplicas: shards > 1 && !time.oneIn(5))
    workload = MirrorWorkload(time: time, usesDatabases: shards == 1)
    limits.chunkBytes = time.pick(from: [50, 1000, limits.chunkBytes])
    limits.stepKeys = time.pick(from: [4, 16, limits.stepKeys])
    limits.openBytes = time.pick(from: [500, 5000, limits.openBytes])
    if seed % 4 != 0 { limits.sampleKeys = 0 }
    source.program.feeds.retainedBytes = time.pick(from: [2000, 1 << 20])
  }

  private func run() -> Report {
    for _ in 0..<200 { write() }
    time.every(1...time.pick(from: [10, 40])) { [self] in write() }
    time.every(100...100) { [self] in
      source.tick(now: time.now)
      _ = source.takeEffects()
    }
    time.every(20...time.pick(from: [200, 800])) { [self] in if hasFaults { injectFault() } }
    time.every(50...600) { [self] in if !isAttempting, time.now >= nextAttempt { attempt() } }
    startMirror()
    for move in 1...4 where violation == nil {
      // The mirror cannot know of a crash in the last moment of a switch. Such a target is given up, like one that loses its data later.
      if hasSwitched, cluster.shards.contains(where: \.isLosingData) { break }
      (hasFaults, nextAttempt) = (true, time.now + time.pick(200...2500))
      if time.run(for: nextAttempt - time.now + time.pick(0...2000), until: { moves == move }) { continue }
      time.note("no more faults")
      hasFaults = false
      for shard in cluster.shards { shard.replicaLag = 1 }
      if time.run(for: 60_000, until: { moves == move }) { continue }
      // A shard that is found empty counts as having lost its data, even if its few keys were deleted or are on their way.
      if source.mirror?.problem?.contains("came back without its keys") == true { break }
      fail("the \(hasSwitched ? "return" : "switch") never succeeds")
    }
    mirror.take()?.stop()
    for connection in cluster.shards.flatMap(\.connections) { connection.endAtServer() }
    time.note("traffic \(time.fingerprint)")
    time.end()
    return Report(violation: violation, transcript: time.transcript)
  }

  private func fail(_ text: String) {
    time.note("VIOLATION: \(text)")
    violation = violation ?? text
  }

  private func startMirror() { mirror = MirrorMachine(self, to: cluster.shards.map(\.address), limits: limits) }

  private func write() {
    if !hasSwitched { source.call(workload.next(isAtSource: true), now: time.now) }
    guard hasSwitched || time.now < holdEnd else { return }
    let commands: [[[UInt8]]] = workload.next(isAtSource: false)
    guard let key = commands.joined().first(where: { $0.first == UInt8(ascii: "{") }) else { return }
    let shard: ModelShard = cluster.holder(of: key)
    guard cluster.redirection(of: commands, at: shard, isAsking: true) == nil else { return }
    let replies: [RESPValue] = shard.call(commands)
    if !hasSwitched, replies.count == commands.count, replies.last?.isError == false {
      fail("\(shard.address) takes a write after the return")
    }
  }

  private func injectFault() {
    let shard: ModelShard = time.pick(from: cluster.shards)
    let connection: ModelConnection? = shard.connections.isEmpty ? nil : time.pick(from: shard.connections)
    switch time.pick(1...12) {
    case 1...2: connection?.stall(milliseconds: time.pick(10...1000))
    case 3...4:
      time.note("a connection to \(shard.address) is cut")
      connection?.stall(milliseconds: time.pick(10...500))
      time.after(time.pick(0...50)) { connection?.cut("the network is down") }
    case 5: shard.replicaLag = time.pick(from: [1, 30, 80, 500])
    case 6...8 where cluster.isRedisCluster:
      cluster.reshard(HashSlot.of(Array(time.pick(from: MirrorWorkload.tags + ["__tern:mirror"]).utf8)))
    case 9...10 where shard.core != nil:
      // A target that loses its data after a switch is given up with RETURN FORCE.
      let restarts: [ModelShard.Crash] = hasSwitched ? [.restart] : [.restart, .restartWithoutTail, .restartEmpty]
      shard.crash(shard.replica != nil && !time.oneIn(3) ? .failover : time.pick(from: restarts))
      holdEnd = 0
    case 11 where limits.sampleKeys > 0 && !isAttempting: cluster.evict(from: shard)
    case 12 where limits.sampleKeys > 0:
      time.note("the mirror restarts")
      mirror?.stop()
      startMirror()
      holdEnd = 0
    default: break
    }
  }

  private func attempt() {
    @Sendable func finish<Value>(_ outcome: Result<Value, ServerFailure>) {
      isAttempting = false
      if case .failure(let failure) = outcome { return time.note(failure.description) }
      compare(after: hasSwitched ? "return" : "switch")
      // A server that has crashed in the last moment comes back without its pause.
      holdEnd = hasSwitched && cluster.shards.allSatisfy { $0.core != nil } ? time.now + 200 : 0
      moves += 1
    }
    // A mirror that restarts in the last moment of a switch completes it.
    if !hasSwitched, source.engine.relocation != nil { return finish(.success(())) }
    // The target has lost the mirror's checkpoint. The operator does what the message says.
    if source.mirror?.problem?.contains("FLUSHALL") == true, source.mirror?.phase == .refused {
      for shard in cluster.shards { shard.call([words("FLUSHALL")]) }
    }
    isAttempting = true
    if hasSwitched {
      mirror?.returnHere(withinMilliseconds: 3000, holdingMilliseconds: 300, finish)
    } else {
      mirror?.switchOver(withinMilliseconds: 3000, finish)
    }
  }

  private func compare(after move: String) {
    var (here, there): ([String: String], [String: String]) = ([:], [:])
    source.forEachValue(now: time.now) { here["\(printable($0)) in \($1)"] = $2 }
    for shard in cluster.shards {
      // The mirror cannot know of a crash in the last moment.
      guard let core = shard.core else { return }
      core.forEachValue(now: time.now) { if cluster.holder(of: $0) === shard { there["\(printable($0)) in \($1)"] = $2 } }
      if core.functions != source.functions { fail("after the \(move), \(shard.address) has other functions") }
    }
    guard let key = Set(here.keys).union(there.keys).sorted().first(where: { here[$0] != there[$0] }) else { return }
    fail("after the \(move), \(key) is \(here[key] ?? "missing") in the source and \(there[key] ?? "missing") in the target")
  }
}

extension MirrorTrial: MirrorEnvironment, ServerNetwork {
  package var network: any ServerNetwork { self }
  package var wallMilliseconds: Int64 { time.now }
  package var monotonicNanoseconds: Int64 { time.now * 1_000_000 }

  /// Now and then, a client gets the lock first.
  package func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value {
    if mirror != nil, source.engine.relocation == nil, !hasSwitched, time.oneIn(30) {
      source.call(workload.next(isAtSource: true), now: time.now)
      time.spend(time.pick(0...2))
    }
    return try body(source)
  }

  package func soon(_ body: @escaping @Sendable () -> Void) { time.after(0, body) }
  package func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) { time.after(delay, body) }
  package func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel { ModelConnection(cluster, to: address) }
  package func readLogFile(from offset: Int64, limit: Int) -> [UInt8]? { nil }
  package func log(_ level: LogLevel, _ text: String) { time.note(text) }
}
