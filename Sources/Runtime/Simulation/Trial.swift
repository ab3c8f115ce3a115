internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

/// One seed: it determines a cluster, a workload and faults. The trial runs them and checks the result.
package struct Trial: Sendable {
  package enum Kind: String, Sendable {
    /// The cluster never settled, or its nodes did not become equal, when all was well again.
    case convergence
    /// Two leaders of an epoch, a committed log that is taken back.
    case ledger
    case digest
    /// A history that no single server could have made: a lost write, a stale read, a torn transaction.
    case history
    case lostWrites = "lost writes"
    /// An election in which too few members remembered their data, although no more had forgotten it than the protocol
    /// survives.
    case disaster
    /// A majority could talk, and nothing was committed in time.
    case progress
    /// A command was applied although its reply was a refusal.
    case refusal
    /// The writes of one connection took effect in another order, or twice.
    case order
    /// The final data contradict what a connection sent or was told.
    case effect
    /// A job has vanished, or was taken for a worker that had given up.
    case jobs
    /// A SCAN has missed keys without an error.
    case scan
    /// A reply is malformed, has the wrong shape, or belongs to no request.
    case reply
    /// A request has no reply, although its connection works and the cluster has recovered.
    case silence
    /// A working leader was replaced, or elections did not end.
    case election
    /// The doctor or a probe has claimed something that is not so.
    case claim
    /// An instance has the data of another cluster.
    case merge
    /// A removed user has access, or an existing one has none.
    case access
    /// An `invariant` of a machine does not hold. Only builds with `TERN_PLANTED_BUGS` check them.
    case invariant
  }

  package struct Violation: Sendable, CustomStringConvertible {
    package let kind: Kind
    package let text: String
    package var description: String { "\(kind.rawValue): \(text)" }
  }

  package struct Report: Sendable {
    package let seed: UInt64
    package var setup = QuorumSetup()
    package var violations: [Violation] = []
    package var acknowledgedWrites = 0
    package var operations = 0
    package var unknownOutcomes = 0
    package var leaderships = 0
    package var disasters = 0
    package var injected: [Fault: Int] = [:]
    package var virtualMilliseconds: Int64 = 0
    package var events = 0
    package var transcript: [String] = []

    /// Runs a trial, and adds the first invariant that it violates to its report.
    static func observingInvariants(in world: World, _ trial: () -> Report) -> Report {
      var first: Violation?
      func note(_ what: StaticString) {
        world.note("violated: \(what)")
        first =
          first ?? Violation(kind: .invariant, text: "\"\(what)\" does not hold at \(world.now - World.beginning)")
      }
      var report: Report = Invariants.observe(note, during: trial)
      if let first { report.violations.insert(first, at: 0) }
      return report
    }

    mutating func take(_ world: World) {
      (acknowledgedWrites, operations, unknownOutcomes) = (
        world.history.acknowledgedWrites, world.history.operations.count, world.history.unknownOutcomes
      )
      (leaderships, disasters, injected) = (world.ledger.leaders.count, world.ledger.disasters, world.injected)
      (virtualMilliseconds, events, transcript) = (world.now - World.beginning, world.eventCount, world.transcript)
    }
  }

  package let seed: UInt64
  package var setup = QuorumSetup()
  package var faults = FaultModel()
  package var workload = Workload()
  package var clients = 3
  /// The nodes have plain configuration files, and their sentinels give them a quorum.
  package private(set) var isWatched: Bool = false
  package var untidiness: Untidiness = .all
  /// How long faults are injected.
  package var duration: Int64 = 8_000

  /// A mixture that the seed decides.
  package init(seed: UInt64) {
    self.seed = seed
    var random = SplitMix64(seed: seed ^ 0x5eed_0f_7e57)
    func draw(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &random) }
    /// Half of the seeds omit a fault completely: otherwise a rare one would never come without the others.
    func sometimes(_ period: ClosedRange<Int64>) -> Int64 { Bool.random(using: &random) ? draw(period) : 0 }
    setup.members = draw(0...4) == 0 ? 5 : 3
    setup.observers = draw(0...3) == 0 ? 1 : 0
    setup.sentinels = draw(0...9) == 0 ? 5 : 3
    setup.storage = [.snapshots, .snapshots, .everysec, .always, .always][Int(draw(0...4))]
    setup.lease = [80, 200, 200, 400][Int(draw(0...3))]
    setup.timeout = Int([400, 1_000, 5_000][Int(draw(0...2))])
    setup.downAfter = [250, 400, 800][Int(draw(0...2))]
    setup.backlogBytes = draw(0...3) == 0 ? 2_000 : 1 << 20
    faults.latency = [0...2, 0...5, 1...20, 0...60][Int(draw(0...3))]
    faults.crashPeriod = sometimes(600...4_000)
    faults.restartDelay = [50...600, 200...2_500, 1_000...5_000][Int(draw(0...2))]
    faults.wipeShare = draw(0...3) == 0 ? 0.4 : 0
    faults.partitionPeriod = sometimes(600...3_000)
    faults.healDelay = [200...1_500, 500...4_000][Int(draw(0...1))]
    faults.oneWayShare = 0.3
    faults.sleepPeriod = sometimes(600...4_000)
    faults.sleepLength = [100...1_000, 400...3_500][Int(draw(0...1))]
    faults.clockDriftMax = 0.04
    faults.clockJumpPeriod = sometimes(2_000...10_000)
    faults.diskLatency = [0...2, 1...30, 5...100][Int(draw(0...2))]
    faults.slowDiskPeriod = sometimes(1_000...5_000)
    faults.diskFailureShare = draw(0...5) == 0 ? 0.1 : 0
    faults.shutdownPeriod = sometimes(1_000...6_000)
    faults.resetPeriod = sometimes(300...3_000)
    faults.slowLinkPeriod = sometimes(300...3_000)
    faults.failoverPeriod = sometimes(1_000...5_000)
    faults.strayOrderPeriod = sometimes(150...1_500)
    if setup.storage == .always, draw(0...3) == 0 { faults.blackoutPeriod = draw(2_000...6_000) }
    workload.period = [15, 40, 100][Int(draw(0...2))]
    workload.readShare = [0.2, 0.5][Int(draw(0...1))]
    workload.keysPerKind = Int(draw(1...2))
    workload.generationPeriod = 2_000
    workload.timeout = 1_000
    clients = Int(draw(2...3))
    if draw(0...2) == 0 {
      workload.readers = 1
      clients += 1
    }
    // Settings that were added later are drawn last, so that the rest stays the same for each seed.
    if draw(0...3) == 0 {
      setup.spares = Int(draw(1...2))
      faults.memberOrderPeriod = draw(500...2_500)
    }
    drawDamage()
  }

  /// The mixture of this seed for Redis's layout, without the faults that such a group is not meant to survive.
  package init(watchedSeed seed: UInt64) {
    self.init(seed: seed)
    var random = SplitMix64(seed: seed ^ 0x5e47_1e15)
    func draw(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &random) }
    isWatched = true
    setup.members = [2, 2, 3, 3, 3, 4][Int(draw(0...5))]
    if draw(0...1) == 0 { setup.storage = .always }
    // Such a node refuses damaged files, and an operator does not change its members.
    faults.garbageShare = 0
    faults.rotShare = 0
    faults.lostMajorityPeriod = 0
    faults.memberOrderPeriod = 0
    faults.sentinelWipeShare = draw(0...1) == 0 ? 0.7 : 0
    faults.seatPeriod = draw(0...2) == 0 ? draw(500...3_000) : 0
    if setup.storage != .always { faults.blackoutPeriod = 0 }
    workload.usesAnyMember = false
    // Those clients rely on forwarding, or take any node for the primary.
    untidiness = []
  }

  /// These have draws of their own, so that the seeds keep the rest of their mixtures.
  private mutating func drawDamage() {
    var random = SplitMix64(seed: seed ^ 0x0bad_d15c)
    func draw(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &random) }
    let garbage = draw(0...2)
    let rot = draw(0...5)
    let failing = (draw(0...2), period: draw(600...4_000), length: draw(0...1))
    let halves = (draw(0...2), period: draw(150...1_500), delay: draw(0...1))
    let repeats = draw(0...2)
    if garbage == 0 { faults.garbageShare = 0.5 }
    if rot == 0 { faults.rotShare = 0.5 }
    if failing.0 == 0 {
      faults.failingDiskPeriod = failing.period
      faults.failingDiskLength = [20...400, 200...2_500][Int(failing.length)]
    }
    if halves.0 == 0 {
      faults.halfResetPeriod = halves.period
      faults.halfResetDelay = [5...200, 20...1_200][Int(halves.delay)]
    }
    if repeats == 0 { faults.resendShare = 0.5 }
    let firewall = (draw(0...3), period: draw(600...4_000))
    if firewall.0 == 0 { faults.firewallPeriod = firewall.period }
    if draw(0...3) == 0 { faults.silentEndShare = 0.5 }
    if draw(0...3) == 0 { faults.proxyShare = 0.8 }
    if draw(0...3) == 0 { faults.checkPeriod = 1_500 }
    if draw(0...2) == 0, setup.storage == .always, setup.spares == 0 { faults.lostMajorityPeriod = 3_000 }
    setup.electsEarly = draw(0...1) == 0
    (workload.usesAnyMember, setup.forwards) = (draw(0...1) == 0 && setup.observers == 0, draw(0...1) == 0)
    setup.isShortOfMemory = draw(0...1) == 0 && setup.storage != .snapshots
  }

  /// - Parameter keepsTranscript: whether to write a transcript. Another run of the same seed produces the same one.
  package func run(keepsTranscript: Bool = false) -> Report {
    var calm = FaultModel.calm
    calm.latency = faults.latency
    calm.diskLatency = faults.diskLatency
    let world = World(seed: seed, faults: calm)
    if !keepsTranscript { world.transcriptLinesMax = 0 }
    return Report.observingInvariants(in: world) { run(in: world) }
  }

  private func run(in world: World) -> Report {
    if isWatched {
      WatchedGroup(in: world).start(setup)
      // Until then, Redis's rules apply.
      _ = world.run(for: 20_000, until: \.isGuarded)
    } else {
      world.startQuorumCluster(setup)
    }
    world.startWorkload(clients: clients, workload)
    var report = Report(seed: seed)
    report.setup = setup
    func fail(_ kind: Kind, _ text: String) { report.violations.append(Violation(kind: kind, text: text)) }

    if !world.run(for: 20_000, until: { isWatched ? $0.isGuarded : $0.settledPrimary != nil }) {
      fail(.convergence, "never began: \(world.divergences())")
    }
    world.faults = faults
    world.sufferFaults(among: world.faultyHosts, for: duration)
    let application: UntidyClient? = untidiness.isEmpty ? nil : UntidyClient(world, untidiness)
    SocketFaults.inject(untidiness, into: world, for: duration)
    var left = duration
    while left > 0, report.violations.isEmpty {
      world.run(for: 1_000)
      left -= 1_000
      for conflict in world.digestConflicts() { fail(.digest, conflict) }
      checkLedger(world, fail)
    }
    if report.violations.isEmpty { conclude(world, application, fail) }
    report.take(world)
    return report
  }

  private func checkLedger(_ world: World, _ fail: (Kind, String) -> Void) {
    if let first = world.ledger.violations.first { fail(.ledger, first) }
    // A lone member of a watched group is untrusted after a stop that has interrupted a promise. It still loses
    // nothing, which `conclude` checks.
    if world.ledger.disasters > 0, faults.sparesQuorum, !isWatched {
      fail(
        .disaster,
        """
        too few members remembered in \(world.ledger.disasters) elections, though no more were made to forget than \
        that
        """
      )
    }
  }

  /// After the last fault the cluster must settle and become equal, and the clients' replies must be consistent.
  private func conclude(_ world: World, _ application: UntidyClient?, _ fail: (Kind, String) -> Void) {
    world.endFaults()
    application?.stop()
    let settles = world.run(for: 120_000) { $0.isWhole && (!isWatched || $0.isGuarded) }
    if !settles { fail(.convergence, "\(world.absences + world.divergences())") }
    var end: [String: KeyState] = [:]
    if let primary = world.settledPrimary { end = world.concludeHistory(at: primary) }
    for conflict in world.digestConflicts() { fail(.digest, conflict) }
    checkLedger(world, fail)
    // Where an operator allowed losses (`sparesQuorum`), data may be missing, and values that were read before may
    // disappear.
    if world.ledger.disasters == 0 || faults.sparesQuorum {
      for violation in world.history.violations() { fail(.history, violation) }
      let unread = world.history.byKey.map(\.key).filter { end[$0] == nil }
      if !unread.isEmpty, settles {
        fail(.convergence, "keys that cannot be read at the end: \(unread.joined(separator: " "))")
      }
      let lost = world.history.lostWrites { end[$0] }
      if lost > 0 { fail(.lostWrites, "\(lost) acknowledged writes were lost") }
    }
    guard settles else { return }
    let findings: [Violation] = application?.conclude() ?? []
    if world.ledger.disasters == 0 || faults.sparesQuorum {
      for finding in findings { fail(finding.kind, finding.text) }
    }
    if !world.run(for: 10_000, until: { $0.divergences().isEmpty }) { fail(.convergence, "\(world.divergences())") }
  }
}

extension World {
  /// Everything is healed, awake and up again, and stays so.
  package func endFaults() {
    let latency = faults.latency
    let disk = faults.diskLatency
    faults = .calm
    faults.latency = latency
    faults.diskLatency = disk
    slowLinks = [:]
    rejecting = []
    for node in nodes {
      node.slowUntil = .min
      node.endSpell()
    }
    heal()
    wakeAll()
    for host in faultyHosts { restart(host) }
  }
}
