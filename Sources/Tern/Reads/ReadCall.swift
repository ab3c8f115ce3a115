// The path of a read:
//
// 1. `SnapshotPublisher` takes a snapshot after each batch of writes, and posts it on the `SnapshotBoard`.
// 2. A `ReadCall` takes a snapshot that is fresh enough. A follower without a read lease first asks its leader for the
//    commit offset, and `QuestionRounds` decides which reads share such a question. If the snapshot is committed, a
//    `get` or a short page decodes from it directly, and is done (ReadHost+Shortcuts.swift).
// 3. `ReadContext` runs the closure on the caller's thread, and a `ReadTrace` records its footprint: the keys and index
//    ranges that it reads.
// 4. If an uncommitted change in the `ChangeLog` touches the footprint, the result or error waits for that change to be
//    committed.

internal import Synchronization
internal import TernEngine
internal import TernIndex
package import TernNode
internal import TernQuorum

/// The state machine of one read. It decides which snapshot the read may use, and when the result may be returned (rule
/// 15). It does no I/O: a driver (`NodeReads`, or `SimulatedReads` in the simulator) calls `next` and carries out the
/// step that it gets. Only the reading task uses the value, so it needs no lock. Times are milliseconds on the steady
/// clock.
///
/// ```
/// lookup ─────────────────────────────────▶ running ────────────────▶ done
///   └─▶ resuming ─▶ catchingUp ─▶ caughtUp ──┘ ├─▶ confirming ─────────┘
///                       ▲───── expired keys ───┘
/// ```
///
/// Most reads take the top path. A read that finds no published snapshot waits until its node is up to date, and then
/// takes a snapshot under the node's lock. The diagram omits three phases that only wait: `reaching` and
/// `awaitingLeadershipProof` come before `caughtUp`, and `awaitingCommit` comes after `confirming`.
///
/// A *run* is one execution of the read's closure. Its snapshot may contain uncommitted changes. If none of them
/// touches the footprint, the committed data would have given the same result. Otherwise the read waits until the
/// changes are committed. So the closure runs only once, unless a failover undoes data that it has read, or a key that
/// it took for expired turns out to be alive. An error thrown by the closure is treated like a result.
package struct ReadCall {
  /// What the driver must do before it calls `next` again.
  package enum Step {
    /// Call `ReadCall.run` to execute the closure.
    case run
    /// Call `ReadCall.visit` under the node's lock.
    case visit
    /// Ask the leader which snapshot to use, with `Relay.askForSnapshot`, and pass the result to `take`.
    case askForSnapshot
    /// Send this request to the leader through the relay, and pass its outcome to `take`.
    case relay(ProgramCall.Request)
    /// Ask the primary for its current `LeaderPosition`, and pass that position to `take`.
    case askPrimary
    /// Wait until the signal is set or the read's deadline has passed.
    case wait(WakeSignal)
    /// Sleep for `pauseMilliseconds`.
    case pause
    case done
  }

  /// A time limit, already converted to milliseconds. The conversion would be a noticeable part of a short read, so a
  /// node converts its default limit only once.
  package struct Limit: Sendable {
    fileprivate let duration: Duration
    fileprivate let milliseconds: Int64

    package init(_ duration: Duration) {
      self.duration = duration
      milliseconds = duration.wholeNanoseconds / 1_000_000
    }
  }

  /// Where a phase has optional `Dependencies`, nil means that no result of an earlier run is waiting to be checked.
  private enum Phase {
    /// The read looks for a snapshot on the board. `hasResumed` is true if it has already tried to resume publishing.
    case lookup(hasResumed: Bool)
    /// The board had no suitable snapshot. Publishing may have paused because nobody was reading, so the read resumes
    /// it.
    case resuming
    /// The node may lack writes that were acknowledged before the read began, so the read must bring it up to date.
    case catchingUp(Dependencies?)
    /// The read waits until the node's log has reached this position of its primary.
    case reaching(LeaderPosition, Dependencies?)
    /// The node leads but has no lease, so the read waits for a quorum to prove that the node is still the leader.
    case awaitingLeadershipProof(QuorumWait, Dependencies?)
    /// The node is up to date, or will be once `pendingStep` has succeeded.
    case caughtUp(Dependencies?)
    /// The closure is about to run on this snapshot.
    case running(ReadBasis)
    /// The closure has run, and the read must make sure that the data that it read are committed.
    case confirming(Dependencies)
    /// The node leads, and the read waits for a quorum to commit the data that the closure read.
    case awaitingCommit(QuorumWait, Dependencies)
    /// The result is valid, or will be once `pendingStep` has succeeded. The dependencies remain for a final invariant
    /// check.
    case done(Dependencies?)

    var dependencies: Dependencies? {
      switch self {
      case .lookup, .resuming, .running: nil
      case .catchingUp(let found), .reaching(_, let found), .awaitingLeadershipProof(_, let found): found
      case .caughtUp(let found), .done(let found): found
      case .confirming(let found), .awaitingCommit(_, let found): found
      }
    }

    var isAwaitingQuorum: Bool {
      switch self {
      case .awaitingLeadershipProof, .awaitingCommit: true
      case .lookup, .resuming, .catchingUp, .reaching, .caughtUp, .running, .confirming, .done: false
      }
    }
  }

  /// Receives the outcome of a leader's wait for its quorum.
  private typealias QuorumWait = FirstOutcome<WriteOutcome>

  /// What must still be checked before the result of a run may be returned.
  private struct Dependencies {
    /// The keys that the run took for expired. A write that the snapshot lacks may have extended their lifetimes before
    /// they expired.
    let expiredKeys: [[UInt8]]
    /// The snapshot that the run used, kept to compare the expired keys with the current data. nil if no key had
    /// expired.
    let snapshot: PublishedSnapshot?
    /// The log position that must be committed for the result to be valid. nil if the run read no uncommitted data.
    let position: HistoryPosition?
    /// Whether the run's clock was set forward by `ReadBasis.clockMargin`. If so, `expiredKeys` may not have expired
    /// yet.
    let usedClockMargin: Bool
  }

  package static let pauseMilliseconds: Int64 = 10
  private static let unconfirmedReason: String = "no leader has confirmed the data that were read"

  private let context: ReadContext
  let target: ReadTarget
  private var consistency: ReadConsistency
  private let limit: Duration
  package let deadline: Int64
  /// Set if earlier writes of this instance have unknown outcomes. The read must then include the leader's whole log,
  /// and afterwards marks the outcomes up to `mark` as settled.
  private let unsettled: (outcomes: OpenOutcomes, mark: Int)?
  private var phase: Phase
  /// A wait or request that the driver must carry out before the current phase continues.
  private var pendingStep: Step?
  /// Whether the read's snapshot contains everything that was in the leader's log at some moment during the read.
  private var hasWholeLog: Bool = false
  /// How many more runs check for expired keys even though `hasWholeLog` is true. A follower catches up before it runs
  /// the closure, so a key that expires between those two moments may have had its lifetime extended on the leader. The
  /// limit ensures that the read ends even if keys expire all the time.
  private var expiryChecksLeft: UInt8 = 2
  /// The error that the closure threw in its latest run. It is rethrown only when the read is done.
  private var closureError: (any Error)?
  /// Why the read last had to start over. The error at the deadline quotes this reason.
  private var restartReason: String?
  /// The total time for which the program's closure has run so far, over all runs.
  private(set) var nanoseconds: Int = 0
  /// Set by a caller that can send its request to the leader instead. The read then ends without a result, and sets
  /// `hasDeclined`, rather than wait for this node to catch up.
  package var mayDecline: Bool = false
  package private(set) var hasDeclined: Bool = false

  /// - Parameter limit: how long the read may take, or nil for no time limit
  package init(
    _ consistency: ReadConsistency, within limit: Limit?, target: ReadTarget, context: ReadContext,
    commits: CommitState?, now: Int64
  ) {
    self.context = context
    self.target = target
    self.consistency = consistency
    self.limit = limit?.duration ?? .longest
    deadline = limit.map { now + $0.milliseconds } ?? .max
    if case .leader = consistency, let open: OpenOutcomes = commits?.openOutcomes, !open.isEmpty {
      unsettled = (open, open.mark)
    } else {
      unsettled = nil
    }
    phase = unsettled == nil ? .lookup(hasResumed: false) : .catchingUp(nil)
  }

  package var isLocal: Bool { if case .local = consistency { true } else { false } }
  private var isLookingUp: Bool { if case .lookup = phase { true } else { false } }
  private var isLinearizable: Bool { if case .leader = consistency { true } else { false } }

  /// Makes the read also include writes that are in the leader's log but not acknowledged yet. Call this before the
  /// first step.
  package mutating func requireWholeLog() { phase = .catchingUp(nil) }

  /// Returns the driver's next step.
  ///
  /// - Throws: the closure's error, once the data that caused it are confirmed; `stale` if the read would have to wait
  ///   beyond its deadline
  package mutating func next(at now: Int64) throws -> Step {
    if pendingStep == nil { endQuorumWait() }
    if pendingStep == nil, case .lookup(let hasResumed) = phase {
      switch context.board.find(for: consistency, at: now) {
      case .found(let basis): phase = .running(basis)
      case .needsLeader: return .askForSnapshot
      case .needsLock: phase = hasResumed || isLocal ? .catchingUp(nil) : .resuming
      }
    }
    if mayDecline, case .catchingUp(.none) = phase {
      hasDeclined = true
      return .done
    }
    if let step: Step = pendingStep.take() {
      invariant(!isLocal, "a local read waits for no other node")
      guard now < deadline else { throw staleError }
      return step
    }
    switch phase {
    case .running: return .run
    case .done: return try finish()
    case .lookup, .resuming, .catchingUp, .reaching, .awaitingLeadershipProof, .caughtUp, .confirming, .awaitingCommit:
      return .visit
    }
  }

  /// A cheaper substitute for the first call of `next`. Returns true if the driver should call `run` now, and false if
  /// it must call `next` after all.
  mutating func startsAtOnce(at now: Int64) -> Bool {
    guard unsettled == nil || ShortcutPlants.has(.startsDespiteOpenOutcomes) else { return false }
    guard case .found(let basis) = context.board.find(for: consistency, at: now) else { return false }
    phase = .running(basis)
    return true
  }

  /// A cheaper substitute for `next` after a run that `startsAtOnce` allowed. Returns true if the read is done, and
  /// false if the driver must call `next` after all.
  func endsAtOnce() throws -> Bool {
    guard case .done = phase else { return ShortcutPlants.has(.endsBeforeCommit) }
    if let closureError { throw closureError }
    return true
  }

  /// If the read was waiting for a quorum, moves on to the next phase, or starts over if the quorum has not confirmed.
  private mutating func endQuorumWait() {
    let outcome: WriteOutcome?
    switch phase {
    case .awaitingLeadershipProof(let wait, let dependencies):
      outcome = wait.outcome
      phase = .caughtUp(dependencies)
    case .awaitingCommit(let wait, let dependencies):
      outcome = wait.outcome
      phase = .done(dependencies)
    case .lookup, .resuming, .catchingUp, .reaching, .caughtUp, .running, .confirming, .done: return
    }
    guard case .uncertain(let message) = outcome ?? .uncertain("no quorum has answered") else { return }
    // The text of the UNCERTAIN error speaks of a write, which would confuse the caller of a read.
    restart(because: message.hasPrefix("UNCERTAIN") ? "no quorum has confirmed the data that were read" : message)
  }

  private func finish() throws -> Step {
    invariant(unsettled == nil || hasWholeLog, "only a read of the whole log settles unknown outcomes")
    if let unsettled { unsettled.outcomes.close(upTo: unsettled.mark) }
    if let closureError { throw closureError }
    return .done
  }

  private var staleError: TernError {
    let reason: String = restartReason ?? "the data of this node are not recent enough"
    return TernError(.stale, "the data of this node did not become recent enough within \(limit): \(reason)")
  }

  /// Discards the result of any earlier run, and makes the read catch up with the leader again.
  private mutating func restart(because reason: String, pauses: Bool = true) {
    restartReason = reason
    closureError = nil
    hasWholeLog = false
    phase = .catchingUp(nil)
    pendingStep = pauses ? .pause : nil
  }

  /// Reports that a step has failed. After a temporary error, a read that is not local pauses and starts over. In all
  /// other cases the error is rethrown.
  package mutating func failed(_ error: any Error) throws {
    guard !isLocal, let known = error as? TernError else { throw error }
    let isTemporary: Bool = known.code == .unavailable || known.code == .loading || NotLeading.isSaid(by: known.message)
    guard isTemporary else { throw error }
    restart(because: known.message)
  }

  // MARK: running the closure

  /// Runs the closure on the chosen snapshot. An error of the closure itself is kept until the read is done.
  ///
  /// - Throws: `CancellationError` or `stale` if the closure was interrupted by a cancellation or by the deadline
  package mutating func run(on host: some ReadHost, _ body: (borrowing Reader) throws -> Void) throws {
    let mustFreeSnapshot: Bool = try evaluate(on: host, body)
    if mustFreeSnapshot { host.underLock { $0.program.snapshots.finishPausedRead() } }
  }

  /// Runs the closure and chooses the next phase. Returns true if the snapshot was taken for this read alone. Such a
  /// snapshot should be freed at once, or the next write might have to copy a long value.
  private mutating func evaluate(on host: some ReadHost, _ body: (borrowing Reader) throws -> Void) throws -> Bool {
    guard case .running(let basis) = exchange(&phase, with: .done(nil)) else { return false }
    let uncommitted: ReadBasis.Uncommitted = isLinearizable ? basis.uncommitted : .nothing
    var needs = ReadNeeds(deadline: deadline, clockMargin: basis.clockMargin, isRerun: nanoseconds > 0)
    if case .since = uncommitted { needs.footprint = true }
    switch consistency {
    case .leader, .atMost: needs.expiredKeys = !hasWholeLog || expiryChecksLeft > 0
    case .local, .after: break
    }
    let report: ReadReport = context.evaluate(basis.snapshot, target: target, needs: needs, on: host, body)
    nanoseconds &+= report.nanoseconds
    if report.isInterrupted {
      try Task.checkCancellation()
      throw TernError(.stale, "the read did not end within \(limit)")
    }
    closureError = report.error
    if !isLocal, let error = closureError as? TernError, error.code == .loading {
      restart(because: error.message)
    } else {
      let needsCommit: Bool = dependsOn(uncommitted, in: basis.snapshot, footprint: report.footprint)
      if needsCommit || !report.expired.isEmpty {
        beginChecking(basis, expiredKeys: report.expired, needsCommit: needsCommit)
      }
    }
    return basis.snapshot.pause != nil
  }

  /// Whether the run's result may depend on the uncommitted changes in its snapshot.
  private func dependsOn(
    _ uncommitted: ReadBasis.Uncommitted, in snapshot: PublishedSnapshot, footprint: ReadFootprint?
  ) -> Bool {
    switch uncommitted {
    case .nothing: false
    case .unknown: true
    case _ where closureError != nil && ReadPlants.has(.trustsErrors): false
    case .since(let mark):
      unsettled != nil || footprint?.isTouched(by: context.changes.changes(from: mark, to: snapshot.mark)) != false
    }
  }

  /// Holds back the result of a run. Expired keys are checked first, on an up-to-date node, and the commit afterwards.
  private mutating func beginChecking(_ basis: ReadBasis, expiredKeys: [[UInt8]], needsCommit: Bool) {
    let dependencies = Dependencies(
      expiredKeys: expiredKeys,
      snapshot: expiredKeys.isEmpty ? nil : basis.snapshot,
      position: needsCommit ? basis.snapshot.position : nil,
      usedClockMargin: basis.clockMargin > 0)
    phase = expiredKeys.isEmpty ? .confirming(dependencies) : .catchingUp(dependencies)
  }

  // MARK: answers from the leader

  /// Takes the result of `Step.askForSnapshot`, which is nil if the question produced no snapshot.
  package mutating func take(_ basis: ReadBasis?) {
    invariant(isLookingUp, "a read takes a published snapshot only before it has run or waited")
    phase = basis.map(Phase.running) ?? .catchingUp(nil)
  }

  /// Takes the result of `Step.relay`.
  package mutating func take(_ outcome: ProgramCall.Outcome) {
    if case .failure(let failure) = outcome { restart(because: failure.reason) }
  }

  /// Takes the result of `Step.askPrimary`, and shares it with later reads of this node.
  package mutating func take(_ leader: LeaderPosition) {
    context.leaderPosition.withLock { known in
      if known?.askedAt ?? .min <= leader.askedAt { known = leader }
    }
    guard case .confirming(let dependencies) = phase, let position: HistoryPosition = dependencies.position else {
      phase = .reaching(leader, phase.dependencies)
      return
    }
    guard leader.position.replid == position.replid, leader.position.offset >= position.offset else {
      return restart(because: Self.unconfirmedReason)
    }
    phase = .done(dependencies)
  }

  // MARK: under the node's lock

  /// Advances through as many phases as possible without waiting. The caller holds the node's lock.
  ///
  /// - Parameter now: the wall-clock time, in milliseconds since 1970
  package mutating func visit(_ core: NodeCore, now: Int64) throws {
    invariant(
      pendingStep == nil && !phase.isAwaitingQuorum, "a read does not skip its wait for the leader or the quorum")
    if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw TernError(refusal) }
    if case .resuming = phase {
      core.resumePublishing()
      // A primary without a quorum takes its snapshot right here. If the read released the lock for a second lookup,
      // another write could pause publishing again in between.
      let isStandalonePrimary: Bool = !core.offersQuorum && core.leaderAddress == .here
      guard isStandalonePrimary, core.program.snapshots.isPublishing else {
        phase = .lookup(hasResumed: true)
        return
      }
      phase = .catchingUp(nil)
    }
    if case .catchingUp(let dependencies) = phase { try catchUp(core, keeping: dependencies) }
    if case .reaching(let leader, let dependencies) = phase { reach(leader, on: core, keeping: dependencies) }
    if pendingStep == nil, case .caughtUp = phase { try proceed(core, now: now) }
    if case .confirming(let dependencies) = phase { confirm(dependencies, on: core) }
    invariant(!returnsUncommitted(on: core), "a result counts only after the commit of what it has seen")
  }

  private func returnsUncommitted(on core: NodeCore) -> Bool {
    guard pendingStep == nil, case .done(let dependencies?) = phase else { return false }
    guard let position: HistoryPosition = dependencies.position else { return false }
    return core.hasCommitted(position) != true
  }

  /// Decides whether the node's data are fresh enough for the read, and otherwise what the read must wait for.
  private mutating func catchUp(_ core: NodeCore, keeping dependencies: Dependencies?) throws {
    let leads: Bool = core.leaderAddress == .here
    var ageMax: Int64 = 0
    switch consistency {
    case .local:
      phase = .caughtUp(dependencies)
      return
    case .after(let token):
      if core.includes(token.position) {
        phase = .caughtUp(dependencies)
        return
      }
      let isBehindToken: Bool = !leads && core.engine.log.endOffset < token.position.offset
      // A follower waits until replication brings the token's write. A leader without a quorum has nobody to wait for.
      guard core.offersQuorum, !isBehindToken else {
        guard leads else { return awaitMovement(of: core) }
        throw TernError(
          .stale, "the token belongs to another history than this node's data: a failover may have lost its write")
      }
      // This node does not know the token's replication id. A linearizable read includes all acknowledged writes, so it
      // also includes the write that the token stands for.
      consistency = .leader
    case .atMost(let behind): ageMax = behind.wholeNanoseconds / 1_000_000
    case .leader: break
    }
    if leads {
      phase = .caughtUp(dependencies)
      let lacksLease: Bool = core.offersQuorum && !core.holdsLease
      if lacksLease, let wait: QuorumWait = beginQuorumWait(on: core) {
        phase = .awaitingLeadershipProof(wait, dependencies)
      }
    } else if core.relay?.carriesProgram == true {
      phase = .caughtUp(dependencies)
      pendingStep = .relay(.catchUp(behind: ageMax))
    } else if let leader: LeaderPosition = context.leaderPosition.withLock({ $0 }),
      core.steadyTime - leader.askedAt < ageMax
    {
      phase = .reaching(leader, dependencies)
    } else {
      pendingStep = .askPrimary
    }
  }

  /// Waits until the node's log includes the primary's position. The read does not ask for a newer position meanwhile,
  /// or it would never catch up with a busy primary.
  private mutating func reach(_ leader: LeaderPosition, on core: NodeCore, keeping dependencies: Dependencies?) {
    if core.includes(leader.position) {
      phase = .caughtUp(dependencies)
      return
    }
    awaitMovement(of: core)
    guard core.position.replid != leader.position.replid else { return }
    // The position may belong to a history that a failover has abandoned, and that this node will never reach. So
    // forget the position, and ask the primary again.
    context.leaderPosition.withLock { known in
      if known == leader { known = nil }
    }
    phase = .catchingUp(dependencies)
  }

  /// Continues the read once the node is up to date. If the result of an earlier run is still valid, the read goes on
  /// to confirm it. Otherwise the read takes a snapshot of the current data for a new run.
  private mutating func proceed(_ core: NodeCore, now: Int64) throws {
    if let dependencies: Dependencies = phase.dependencies, try !hasRevivedKeys(dependencies, on: core, now: now) {
      phase = .confirming(dependencies)
      return
    }
    let expiredCount: Int? = phase.dependencies?.expiredKeys.count
    let isLinearizableOnFollower: Bool = isLinearizable && core.leaderAddress != .here
    // A list of `expiredMax` keys is truncated, so it cannot be checked. Asking for another would never end.
    if !isLinearizableOnFollower || expiredCount == QueryNotes.expiredMax {
      expiryChecksLeft = 0
    } else if expiredCount != nil, expiryChecksLeft > 0 {
      expiryChecksLeft -= 1
    }
    // Drop the earlier run's snapshot first, so that `takePresent` can free it.
    phase = .caughtUp(nil)
    hasWholeLog = true
    phase = .running(core.takePresent(isAwaited: target.isAwaited))
  }

  /// Whether a key that the run took for expired may be alive in the current data, so that the closure must run again.
  /// On a leader, looking up the keys also removes the ones that have really expired.
  private func hasRevivedKeys(_ dependencies: Dependencies, on core: NodeCore, now: Int64) throws -> Bool {
    guard dependencies.expiredKeys.count < QueryNotes.expiredMax,
      let seen: KeyReader = dependencies.snapshot?.data.reader(of: target.database)
    else {
      return true
    }
    return try core.transact(writes: false, isUndoable: false, awaitsQuorum: true, now: now) { engine in
      let database: TernEngine.Database = engine.database(target.database)
      return dependencies.expiredKeys.contains { name in
        name.withUnsafeBytes { key in
          database.peek(database.key(key)).map { dependencies.usedClockMargin || $0 != seen.entry(key) } ?? false
        }
      }
    }
  }

  /// Ends the read if the data that it read are committed, and otherwise arranges to wait for their commit.
  private mutating func confirm(_ dependencies: Dependencies, on core: NodeCore) {
    guard let position: HistoryPosition = dependencies.position else {
      phase = .done(dependencies)
      return
    }
    invariant(isLinearizable, "only a linearizable read waits for a commit")
    guard core.offersQuorum, let isCommitted: Bool = core.hasCommitted(position) else {
      return restart(because: Self.unconfirmedReason, pauses: false)
    }
    if isCommitted {
      phase = .done(dependencies)
    } else if core.leaderAddress == .here {
      if let wait: QuorumWait = beginQuorumWait(on: core) { phase = .awaitingCommit(wait, dependencies) }
    } else if core.relay?.carriesProgram == true {
      phase = .done(dependencies)
      pendingStep = .relay(.commit(position))
    } else {
      pendingStep = .askPrimary
    }
  }

  /// Makes the driver wait until a quorum has confirmed this leader's log. If the node refuses to wait for a quorum,
  /// this restarts the read and returns nil.
  private mutating func beginQuorumWait(on core: NodeCore) -> QuorumWait? {
    if let refusal: CommandError = core.quorumRefusal {
      restart(because: refusal.line)
      return nil
    }
    let wait = QuorumWait()
    let signal = WakeSignal()
    core.awaitDurability(until: deadline) { outcome in
      wait.finish(outcome)
      signal.set()
    }
    pendingStep = .wait(signal)
    return wait
  }

  /// Makes the driver wait until the node's position in the log changes.
  private mutating func awaitMovement(of core: NodeCore) {
    let signal = WakeSignal()
    core.program.positions.awaitMovement { signal.set() }
    pendingStep = .wait(signal)
  }
}
