package import TernEngine
import TernIndex
import TernMirror
package import TernNode
package import TernSharding

/// One seed of a mirror under faults: clients write, are sent to a `ModelCluster`, write there and return, twice.
///
/// - After a switch, the target has the source's data, and the index entries of its records.
/// - The source keeps the data of the switch until they are saved.
/// - After a return, the source has exactly the target's data, and the target takes no more writes.
/// - If the target has lost data, only a return that accepts the loss succeeds. If no server has crashed, evicted or
///   been flushed, the mirror reports no loss.
/// - Each succeeds within a minute after the last fault.
///
/// The audit before a switch repairs errors of the forwarding, and so hides them. One seed in four therefore compares
/// both sides before its first switch. Until then it lacks the faults against which only the audit helps: evictions,
/// restarts of the mirror, and a failover that hides a restart.
package final class MirrorTrial: @unchecked Sendable {
  package struct Report: Equatable, Sendable {
    package var violation: String?
    package var transcript: [String]
  }

  /// What has happened since the last switch.
  private struct Stay {
    /// The source's data at the switch, until the mirror may change them.
    var unsaved: Snapshot?
    var hasSaveFailed: Bool = false
    /// A return was tried that does not wait for a save that fails.
    var mayLackSnapshot: Bool = false
    var hasLostData: Bool = false
    /// From this time on, harm to the target explains the report of a loss.
    var began: Int64 = 0
    /// The most harm that may still happen. A single one shows whether the mirror finds that kind.
    var harmsLeft: Int = .max
    /// When the source began to send its clients to the target.
    var switchTime: Int64 = 0
  }

  private let time: Timeline
  private let source: NodeCore
  private let cluster: ModelCluster
  /// Empty for a seed without collections.
  private let recordSlots: [Int]
  private let workload: MirrorWorkload
  private var limits: MirrorLimits = MirrorLimits()
  private var mirror: MirrorMachine?
  private var hasFaults: Bool = false
  /// No client writes.
  private var isResting: Bool = false
  private var violation: String?
  /// A switch or a return is under way.
  private var isAttempting: Bool = false
  private var nextAttempt: Int64 = 0
  /// The number of switches and returns.
  private var moves: Int = 0
  /// Until then, clients that have missed the return still write to the target.
  private var holdEnd: Int64 = 0

  private var attemptBegan: Int64 = 0
  /// When a server last crashed, evicted a key or was flushed.
  private var lastHarm: Int64 = 0
  /// The same without crashes.
  private var lastRemoval: Int64 = 0
  private var stay: Stay = Stay()
  /// Both sides are compared without an audit.
  private let checksForwarding: Bool

  private var hasSwitched: Bool { moves % 2 == 1 }

  package static func run(seed: UInt64) -> Report { MirrorTrial(seed: seed).run() }

  private init(seed: UInt64) {
    time = Timeline(seed: seed)
    source = time.makeCore()
    let shards: Int = seed % 5 == 0 ? 1 : 3
    cluster = ModelCluster(time, shards: shards, hasReplicas: shards > 1 && !time.oneIn(5))
    recordSlots = seed % 3 != 0 ? cluster.recordSlots : []
    workload = MirrorWorkload(time: time, usesDatabases: shards == 1, usesRecords: !recordSlots.isEmpty)
    checksForwarding = seed % 4 == 1
    if workload.usesRecords { for schema in ModelRecords.all { IndexSet.declare(schema, in: source.engine) } }
    limits.chunkBytes = time.pick(from: [50, 1000, limits.chunkBytes])
    limits.stepKeys = time.pick(from: [4, 16, limits.stepKeys])
    limits.openBytes = time.pick(from: [500, 5000, limits.openBytes])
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
    source.program.onSwitch = { [unowned self] in
      stay = Stay(unsaved: $0.takeSnapshot(), began: attemptBegan, harmsLeft: time.pick(from: [0, 1, 1, .max]))
      stay.switchTime = time.now
      // A crash after the servers' last answers is one after the switch.
      stay.hasLostData = cluster.shards.contains(where: \.isLosingData)
    }
    startMirror()
    if checksForwarding { checkForwarding() }
    for move in 1...4 where violation == nil {
      (hasFaults, nextAttempt) = (true, time.now + time.pick(200...2500))
      if time.run(for: nextAttempt - time.now + time.pick(0...2000), until: { moves == move }) { continue }
      time.note("no more faults")
      hasFaults = false
      for shard in cluster.shards { shard.replicaLag = 1 }
      if time.run(for: 60_000, until: { moves == move }) { continue }
      fail("the \(hasSwitched ? "return" : "switch") never succeeds")
    }
    mirror.take()?.stop()
    releaseUnsaved()
    for connection in cluster.shards.flatMap(\.connections) { connection.endAtServer() }
    time.note("traffic \(time.fingerprint)")
    time.end()
    return Report(violation: violation, transcript: time.transcript)
  }

  private func checkForwarding() {
    (hasFaults, nextAttempt) = (true, .max)
    time.run(for: time.pick(200...2500))
    (hasFaults, isResting) = (false, true)
    defer { isResting = false }
    for shard in cluster.shards { shard.replicaLag = 1 }
    // Long enough for the mirror to notice a crash.
    time.run(for: 3000)
    if time.run(for: 20_000, until: { source.mirrorStatus?.isInStep == true }) { compare(after: "rest") }
  }

  private func fail(_ text: String) {
    time.note("VIOLATION: \(text)")
    violation = violation ?? text
  }

  private func startMirror() { mirror = MirrorMachine(self, to: cluster.shards.map(\.address), limits: limits) }

  private func write() {
    guard !isResting else { return }
    if !hasSwitched { source.call(workload.next(isAtSource: true), now: time.now) }
    guard hasSwitched || time.now < holdEnd else { return }
    let commands: [[[UInt8]]] = workload.next(isAtSource: false)
    if let words: [[UInt8]] = commands.first, words.count > 1,
      ModelRecords.all.contains(where: { words[1].starts(with: $0.layout.prefix) })
    {
      guard hasSwitched else { return }
      return cluster.writeRecord(
        words[1], words.dropFirst(2).first, milliseconds: words.dropFirst(4).first.flatMap { Decimal.parse($0) })
    }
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
    switch time.pick(1...13) {
    case 1...2: connection?.stall(milliseconds: time.pick(10...1000))
    case 3...4:
      time.note("a connection to \(shard.address) is cut")
      connection?.stall(milliseconds: time.pick(10...500))
      time.after(time.pick(0...50)) { connection?.cut("the network is down") }
    case 5: shard.replicaLag = time.pick(from: [1, 30, 80, 500])
    case 6...8 where cluster.isRedisCluster:
      let slots: [Int] = (MirrorWorkload.tags + ["__tern:mirror"]).map { HashSlot.of(Array($0.utf8)) }
      cluster.reshard(time.pick(from: workload.usesRecords && time.oneIn(2) ? recordSlots : slots))
    case 9...10 where shard.core != nil && stay.harmsLeft > 0:
      let canFailOver: Bool = shard.replica != nil && !(nextAttempt == .max && shard.hasRestarted)
      let kind: ModelShard.Crash =
        canFailOver && !time.oneIn(3) ? .failover : time.pick(from: [.restart, .restartWithoutTail, .restartEmpty])
      noteHarm(losesData: shard.crash(kind))
      holdEnd = 0
    case 11 where nextAttempt != .max && stay.harmsLeft > 0:
      guard time.oneIn(3) ? flush(shard) : cluster.evict(from: shard) != nil else { break }
      lastRemoval = time.now
      noteHarm(losesData: true)
    case 13 where hasSwitched:
      time.note("no mirror runs")
      mirror.take()?.stop()
      time.after(time.pick(10...1000)) { [self] in if mirror == nil { startMirror() } }
    case 12 where nextAttempt != .max:
      time.note("the mirror restarts")
      mirror?.stop()
      startMirror()
      holdEnd = 0
    default: break
    }
  }

  private func flush(_ shard: ModelShard) -> Bool {
    guard !shard.call([words(time.pick(from: ["FLUSHALL", "FLUSHDB"]))]).isEmpty else { return false }
    time.note("\(shard.address) is flushed")
    return true
  }

  private func noteHarm(losesData: Bool) {
    lastHarm = time.now
    stay.harmsLeft -= 1
    if losesData { stay.hasLostData = true }
  }

  private func releaseUnsaved() { if let snapshot: Snapshot = stay.unsaved.take() { source.engine.release(snapshot) } }

  private func attempt() {
    let reportedLoss: String? = source.mirror?.handover.dataLoss
    let acceptsLoss: Bool = reportedLoss != nil && !time.oneIn(3)
    stay.mayLackSnapshot = stay.mayLackSnapshot || acceptsLoss
    @Sendable func finish<Value>(_ outcome: Result<Value, ServerFailure>) {
      isAttempting = false
      if case .failure(let failure) = outcome { return time.note(failure.description) }
      if hasSwitched { judgeReturn(acceptsLoss: acceptsLoss) }
      compare(after: hasSwitched ? "return" : "switch")
      // A server that has crashed in the last moment comes back without its pause.
      holdEnd = hasSwitched && cluster.shards.allSatisfy { $0.core != nil } ? time.now + 200 : 0
      if hasSwitched { stay = Stay() }
      moves += 1
    }
    // A mirror that restarts in the last moment of a switch completes it, without knowing what has happened to the
    // target.
    if !hasSwitched, source.engine.relocation != nil {
      stay.began = 0
      return finish(.success(()))
    }
    if let reportedLoss, lastHarm < stay.began { fail("nothing was lost, but \(reportedLoss)") }
    guard let mirror else { return }
    // The target has lost the mirror's checkpoint. The operator does what the message says.
    if source.mirror?.problem?.contains("FLUSHALL") == true, source.mirror?.phase == .refused {
      for shard in cluster.shards { shard.call([words("FLUSHALL")]) }
    }
    isAttempting = true
    attemptBegan = time.now
    if hasSwitched {
      mirror.returnHere(withinMilliseconds: 3000, holdingMilliseconds: 300, acceptsLoss: acceptsLoss, finish)
    } else {
      mirror.switchOver(withinMilliseconds: 3000, finish)
    }
  }

  private func judgeReturn(acceptsLoss: Bool) {
    time.note(acceptsLoss ? "the return has accepted a loss" : "the return was not forced")
    if stay.unsaved != nil, !acceptsLoss || !stay.hasSaveFailed { fail("the data of the switch were never saved") }
    releaseUnsaved()
    // A crash in the last moment loses nothing that the source needs.
    if stay.hasLostData, !acceptsLoss, cluster.shards.allSatisfy({ $0.core != nil }) {
      fail("the return has concealed a loss")
    }
  }

  private func compare(after move: String) {
    var (here, there): ([String: String], [String: String]) = ([:], [:])
    source.forEachValue(now: time.now) { here["\(printable($0)) in \($1)"] = $2 }
    var hidden: Set<String> = []
    let isReturn: Bool = move == "return"
    // An eviction after the servers' last answers is one after the switch.
    if move == "switch", time.now - lastRemoval <= source.mirror?.handover.pauseMilliseconds ?? 0 { return }
    // If a restarted mirror has completed the switch, the trial notices it late, perhaps after further harm.
    if move == "switch", lastHarm > stay.switchTime { return }
    for shard in cluster.shards {
      // The mirror cannot know of a crash in the last moment.
      guard let core = shard.core else { return }
      core.forEachValue(now: time.now) { key, database, value in
        guard cluster.holder(of: key) === shard, let name: [UInt8] = cluster.nodeName(of: key) else { return }
        // Only the audit finds a record in its former bucket if the reply that named the bucket was lost.
        if move == "rest", name.starts(with: "owned:".utf8), here["\(printable(name)) in \(database)"] != value {
          return
        }
        // A record hides something else that the source had under its name.
        if isReturn, cluster.isRedisCluster, key.starts(with: "plain:".utf8) {
          _ = hidden.insert("\(printable(key)) in 0")
          return
        }
        let place: String = "\(printable(name)) in \(database)"
        if let other: String = there[place], name.starts(with: "owned:".utf8) {
          // A loss can leave one id in two partitions. The node then keeps either record, and says so.
          let isReported: Bool = time.transcript.contains { $0.contains("'\(printable(name))' in two partitions") }
          if !(isReturn && stay.hasLostData && isReported) { fail("after the \(move), \(place) is in two buckets") }
          if other == here[place] { return }
        }
        there[place] = value
      }
      // A server that has lost its functions differs from the others.
      if core.functions != source.functions, !(isReturn && stay.hasLostData) {
        fail("after the \(move), \(shard.address) has other functions")
      }
    }
    if !isReturn, workload.usesRecords, let problem: String = cluster.problem(withRecordsOf: source) {
      fail("after the \(move), \(problem)")
    }
    let keys: Set<String> = Set(here.keys).subtracting(hidden).union(there.keys)
    if move == "switch" { for shard in cluster.shards { shard.forgetCrashes() } }
    guard let key = keys.sorted().first(where: { here[$0] != there[$0] }) else { return }
    fail(
      """
      after the \(move), \(key) is \(here[key] ?? "missing") in the source and \(there[key] ?? "missing") in the \
      target
      """
    )
  }
}

extension MirrorTrial: MirrorEnvironment, ServerNetwork {
  package var network: any ServerNetwork { self }
  package var wallMilliseconds: Int64 { time.now }
  package var monotonicNanoseconds: Int64 { time.now * 1_000_000 }

  /// Now and then, a client gets the lock first.
  package func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value {
    if mirror != nil, !isResting, source.engine.relocation == nil, !hasSwitched, time.oneIn(30) {
      source.call(workload.next(isAtSource: true), now: time.now)
      time.spend(time.pick(0...2))
    }
    return try body(source)
  }

  package func hasLed(until time: Int64) -> Bool { true }
  package func soon(_ body: @escaping @Sendable () -> Void) { time.after(0, body) }
  package func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) { time.after(delay, body) }
  package func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel {
    ModelConnection(cluster, to: address)
  }
  package func readLogFile(from offset: Int64, limit: Int) -> [UInt8]? { nil }
  package func log(_ level: LogLevel, _ text: String) { time.note(text) }

  /// A save ends with its mirror, as if the process had ended or another member had taken over. Otherwise the source
  /// must still have the data of the switch when the file is complete.
  package func saveSnapshot(_ completion: @escaping @Sendable (Result<String?, ServerFailure>) -> Void) {
    time.after(time.pick(1...time.pick(from: [10, 1000]))) { [self, saver = mirror] in
      guard saver === mirror else { return }
      if hasFaults, time.oneIn(10) {
        stay.hasSaveFailed = true
        return completion(.failure(ServerFailure(description: "the disk is full")))
      }
      if stay.hasSaveFailed, stay.mayLackSnapshot { releaseUnsaved() }
      var (before, after): (Set<String>, Set<String>) = ([], [])
      stay.unsaved?.forEachValue(now: time.now) { before.insert("\(printable($0)) in \($1): \($2)") }
      source.forEachValue(now: time.now) { after.insert("\(printable($0)) in \($1): \($2)") }
      if stay.unsaved != nil, let change: String = before.symmetricDifference(after).min() {
        fail("before the snapshot, \(change) has changed")
      }
      releaseUnsaved()
      completion(.success("a file"))
    }
  }
}
