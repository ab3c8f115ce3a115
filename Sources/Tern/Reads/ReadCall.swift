internal import Synchronization
internal import TernEngine
internal import TernIndex
package import TernNode
internal import TernQuorum

/// One read: a state machine without I/O that decides which snapshot it may use, and when its result counts (rule 15).
/// Times are steady milliseconds.
///
/// ```
/// lookup ───────────────────────────────▶ running ───────────────▶ done
///   └─▶ resuming ─▶ catchingUp ─▶ caughtUp ─┘ ├─▶ confirming ───────┘
///                       ▲──── expired keys ───┘
/// ```
///
/// Most reads take the upper line. One that finds no published snapshot waits until its node is up to date, and takes
/// one under the lock.
///
/// A snapshot may have uncommitted changes. If none of them touches the footprint, the result is also that of the
/// committed data. Otherwise the read waits for their commit. So the closure runs once, unless a failover undoes what
/// it has seen. Its error counts as a result.
package struct ReadCall {
  /// The driver's next task.
  package enum Step {
    /// Call `run`.
    case run
    /// Call `visit` under the node's lock.
    case visit
    /// Pass the result of `Relay.askForSnapshot` to `take`.
    case askForSnapshot
    /// Pass the outcome to `take`.
    case relay(ProgramCall.Request)
    /// Pass a new `LeaderPosition` to `take`.
    case askPrimary
    /// Until the signal or the deadline.
    case wait(WakeSignal)
    /// For `pauseMilliseconds`.
    case pause
    case done
  }

  /// A time limit. Its conversion would be a noticeable part of a short read, so a node keeps its default one.
  package struct Limit: Sendable {
    fileprivate let duration: Duration
    fileprivate let milliseconds: Int64

    package init(_ duration: Duration) {
      self.duration = duration
      milliseconds = duration.wholeNanoseconds / 1_000_000
    }
  }

  private enum Phase {
    case lookup(hasResumed: Bool)
    /// Publishing may have paused for lack of reads.
    case resuming
    /// The node may lack writes that were acknowledged before the read.
    case catchingUp
    case reaching(LeaderPosition)
    case caughtUp
    case running(ReadBasis)
    case confirming
    case done
  }

  /// The reasons why the result of a run may not count.
  private struct Doubts {
    /// A later write may have prolonged the lifetimes of these keys in time.
    var expired: [[UInt8]] = []
    var snapshot: PublishedSnapshot?
    /// The result depends on the commit of this position.
    var position: HistoryPosition?
    /// The run's clock was set forward, so the keys may not have expired yet.
    var wasEarly: Bool = false
  }

  package static let pauseMilliseconds: Int64 = 10

  private let context: ReadContext
  let target: ReadTarget
  private var consistency: ReadConsistency
  private let limit: Duration
  package let deadline: Int64
  /// Set if earlier writes of this instance have unknown outcomes, which the read must settle.
  private let unsettled: (outcomes: OpenOutcomes, mark: Int)?
  private var phase: Phase
  /// Precedes the phase.
  private var pending: Step?
  /// The leader's wait for its quorum.
  private var confirmation: FirstOutcome<WriteOutcome>?
  private var doubts: Doubts?
  /// The snapshot has all that the leader's log had at some moment during the read.
  private var hasWholeLog: Bool = false
  /// How many more runs report expired keys although they have the whole log. On a follower, that log is older than the
  /// run, and a key that expires in between may have been prolonged. The limit lets the read end beside busy keys.
  private var expiryChecksLeft: UInt8 = 2
  private var thrown: (any Error)?
  private var obstacle: String?
  /// The time that the program's closure has run so far.
  private(set) var nanoseconds: Int = 0
  /// The caller has another way to the leader, and takes it instead of a wait for this node.
  package var mayDecline: Bool = false
  package private(set) var hasDeclined: Bool = false

  /// - Parameter limit: nil for none
  package init(
    _ consistency: ReadConsistency, within limit: Limit?, _ target: ReadTarget, _ context: ReadContext,
    _ commits: CommitState?,
    now: Int64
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
    phase = unsettled == nil ? .lookup(hasResumed: false) : .catchingUp
  }

  package var isLocal: Bool { if case .local = consistency { true } else { false } }
  private var isLookingUp: Bool { if case .lookup = phase { true } else { false } }
  private var isLinearizable: Bool { if case .leader = consistency { true } else { false } }

  /// The read also includes the writes that are under way. Call this before the first step.
  package mutating func requireWholeLog() { phase = .catchingUp }

  /// - Throws: the closure's error, when it counts; `stale`
  package mutating func next(at now: Int64) throws -> Step {
    if pending == nil,
      case .uncertain(let line)? = confirmation.take().map({ $0.outcome ?? .uncertain("no quorum has answered") })
    {
      // That error is worded for a write.
      restart(because: line.hasPrefix("UNCERTAIN") ? "no quorum has confirmed the data that were read" : line)
    }
    if pending == nil, case .lookup(let hasResumed) = phase {
      switch context.board.find(for: consistency, at: now) {
      case .found(let basis): phase = .running(basis)
      case .needsLeader: return .askForSnapshot
      case .needsLock: phase = hasResumed || isLocal ? .catchingUp : .resuming
      }
    }
    if mayDecline, doubts == nil, case .catchingUp = phase {
      hasDeclined = true
      return .done
    }
    if let step: Step = pending.take() {
      invariant(!isLocal, "a local read waits for no other node")
      guard now < deadline else { throw staleness }
      return step
    }
    switch phase {
    case .running:
      invariant(doubts == nil, "a run does not inherit the doubts of an earlier one")
      return .run
    case .done: return try finish()
    case .lookup, .resuming, .catchingUp, .reaching, .caughtUp, .confirming: return .visit
    }
  }

  /// A cheaper first call of `next`. Returns whether `run` is due; otherwise call `next`.
  mutating func startsAtOnce(at now: Int64) -> Bool {
    guard unsettled == nil || ShortcutPlants.has(.startsDespiteOpenOutcomes) else { return false }
    guard case .found(let basis) = context.board.find(for: consistency, at: now) else { return false }
    phase = .running(basis)
    return true
  }

  /// A cheaper call of `next` after that run. Returns whether the read is done; otherwise call `next`.
  func endsAtOnce() throws -> Bool {
    guard case .done = phase else { return ShortcutPlants.has(.endsBeforeCommit) }
    if let thrown { throw thrown }
    return true
  }

  private func finish() throws -> Step {
    invariant(unsettled == nil || hasWholeLog, "only a read of the whole log settles unknown outcomes")
    if let unsettled { unsettled.outcomes.close(upTo: unsettled.mark) }
    if let thrown { throw thrown }
    return .done
  }

  private var staleness: TernError {
    let reason: String = obstacle ?? "the data of this node are not recent enough"
    return TernError(.stale, "the data of this node did not become recent enough within \(limit): \(reason)")
  }

  private mutating func restart(because reason: String, pauses: Bool = true) {
    obstacle = reason
    doubts = nil
    thrown = nil
    hasWholeLog = false
    phase = .catchingUp
    pending = pauses ? .pause : nil
  }

  /// A step has failed. Throws the error again unless it is temporary.
  package mutating func failed(_ error: any Error) throws {
    guard !isLocal, let known = error as? TernError,
      known.code == .unavailable || known.code == .loading || NotLeading.isSaid(by: known.message)
    else { throw error }
    restart(because: known.message)
  }

  // MARK: the closure

  /// - Throws: `CancellationError` or `stale` if the closure was interrupted
  package mutating func run(on host: some ReadHost, _ body: (borrowing Reader) throws -> Void) throws {
    if try evaluate(on: host, body) { host.underLock { $0.program.snapshots.finishPausedRead() } }
  }

  /// Returns whether the snapshot should be freed at once, since the next write would copy a long value otherwise.
  private mutating func evaluate(on host: some ReadHost, _ body: (borrowing Reader) throws -> Void) throws -> Bool {
    guard case .running(let basis) = exchange(&phase, with: .done) else { return false }
    let uncommitted: ReadBasis.Uncommitted = isLinearizable ? basis.uncommitted : .nothing
    var needs = ReadNeeds(deadline: deadline, clockMargin: basis.clockMargin, isRerun: nanoseconds > 0)
    if case .since = uncommitted { needs.footprint = true }
    switch consistency {
    case .leader, .atMost: needs.expiredKeys = !hasWholeLog || expiryChecksLeft > 0
    case .local, .after: break
    }
    let report: ReadReport = context.evaluate(basis.snapshot, target, needs, on: host, body)
    nanoseconds &+= report.nanoseconds
    if report.isInterrupted {
      try Task.checkCancellation()
      throw TernError(.stale, "the read did not end within \(limit)")
    }
    thrown = report.error
    if !isLocal, let error = thrown as? TernError, error.code == .loading {
      restart(because: error.message)
    } else if case let isTouched = touches(uncommitted, in: basis.snapshot, report.footprint),
      isTouched || !report.expired.isEmpty
    {
      let expired: [[UInt8]] = report.expired
      doubts = Doubts(
        expired: expired, snapshot: expired.isEmpty ? nil : basis.snapshot,
        position: isTouched ? basis.snapshot.position : nil,
        wasEarly: basis.clockMargin > 0)
      phase = expired.isEmpty ? .confirming : .catchingUp
    }
    return basis.snapshot.pause != nil
  }

  private func touches(
    _ uncommitted: ReadBasis.Uncommitted, in snapshot: PublishedSnapshot, _ footprint: ReadFootprint?
  ) -> Bool {
    switch uncommitted {
    case .nothing: false
    case .unknown: true
    case _ where thrown != nil && ReadPlants.has(.trustsErrors): false
    case .since(let mark):
      unsettled != nil || footprint?.isTouched(by: context.changes.changes(from: mark, to: snapshot.mark)) != false
    }
  }

  // MARK: answers

  package mutating func take(_ basis: ReadBasis?) {
    invariant(isLookingUp, "a read takes a published snapshot only before it has run or waited")
    phase = basis.map(Phase.running) ?? .catchingUp
  }

  package mutating func take(_ outcome: ProgramCall.Outcome) {
    if case .failure(let failure) = outcome { restart(because: failure.reason) }
  }

  package mutating func take(_ sight: LeaderPosition) {
    context.leaderSight.withLock { known in if known?.askedAt ?? .min <= sight.askedAt { known = sight } }
    guard case .confirming = phase, let position: HistoryPosition = doubts?.position else {
      phase = .reaching(sight)
      return
    }
    guard sight.position.replid == position.replid, sight.position.offset >= position.offset else {
      return restart(because: Self.undone)
    }
    phase = .done
  }

  private static let undone: String = "no leader has confirmed the data that were read"

  // MARK: under the node's lock

  /// - Parameter now: milliseconds since 1970
  package mutating func visit(_ core: NodeCore, now: Int64) throws {
    invariant(pending == nil && confirmation == nil, "a read does not skip its wait for the leader or the quorum")
    if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw TernError(refusal) }
    if case .resuming = phase {
      core.resumePublishing()
      // A single node needs no second lookup, before which another write could pause it again.
      guard !core.offersQuorum, core.leaderAddress == .here, core.program.snapshots.isPublishing else {
        phase = .lookup(hasResumed: true)
        return
      }
      phase = .catchingUp
    }
    if case .catchingUp = phase { try catchUp(core) }
    if case .reaching(let sight) = phase { reach(sight, core) }
    if pending == nil, case .caughtUp = phase { try proceed(core, now: now) }
    if case .confirming = phase { confirm(core) }
    invariant(!returnsUncommitted(on: core), "a result counts only after the commit of what it has seen")
  }

  private func returnsUncommitted(on core: NodeCore) -> Bool {
    guard case .done = phase, pending == nil, let position: HistoryPosition = doubts?.position else { return false }
    return core.hasCommitted(position) != true
  }

  private mutating func catchUp(_ core: NodeCore) throws {
    let leads: Bool = core.leaderAddress == .here
    var age: Int64 = 0
    switch consistency {
    case .local:
      phase = .caughtUp
      return
    case .after(let token):
      if core.includes(token.position) {
        phase = .caughtUp
        return
      }
      guard core.offersQuorum, leads || core.engine.log.endOffset >= token.position.offset else {
        guard leads else { return awaitMovement(of: core) }
        throw TernError(
          .stale, "the token belongs to another history than this node's data: a failover may have lost its write")
      }
      // This node does not know the token's replication id. A linearizable read includes all acknowledged writes, so it
      // also serves the token.
      consistency = .leader
    case .atMost(let behind): age = behind.wholeNanoseconds / 1_000_000
    case .leader: break
    }
    if leads {
      phase = .caughtUp
      if core.offersQuorum, !core.holdsLease { awaitQuorum(of: core) }
    } else if core.relay?.carriesProgram == true {
      phase = .caughtUp
      pending = .relay(.catchUp(behind: age))
    } else if let sight: LeaderPosition = context.leaderSight.withLock({ $0 }), core.steadyTime - sight.askedAt < age {
      phase = .reaching(sight)
    } else {
      pending = .askPrimary
    }
  }

  /// The target stays the same, or the node would never catch up with a busy leader.
  private mutating func reach(_ sight: LeaderPosition, _ core: NodeCore) {
    if core.includes(sight.position) {
      phase = .caughtUp
      return
    }
    awaitMovement(of: core)
    guard core.position.replid != sight.position.replid else { return }
    // The sight may belong to an abandoned history.
    context.leaderSight.withLock { known in if known == sight { known = nil } }
    phase = .catchingUp
  }

  /// The node is up to date.
  private mutating func proceed(_ core: NodeCore, now: Int64) throws {
    if let doubts, try !hasRevivedKeys(doubts, core, now: now) {
      phase = .confirming
      return
    }
    if !isLinearizable || core.leaderAddress == .here || doubts?.expired.count == QueryNotes.expiredMax {
      expiryChecksLeft = 0
    } else if doubts != nil, expiryChecksLeft > 0 {
      expiryChecksLeft -= 1
    }
    doubts = nil
    hasWholeLog = true
    phase = .running(core.takePresent(isAwaited: target.isAwaited))
  }

  /// A leader also removes the expired keys here.
  private func hasRevivedKeys(_ doubts: Doubts, _ core: NodeCore, now: Int64) throws -> Bool {
    guard doubts.expired.count < QueryNotes.expiredMax,
      let seen: KeyReader = doubts.snapshot?.data.reader(of: target.database)
    else {
      return true
    }
    return try core.transact(writes: false, isUndoable: false, awaitsQuorum: true, now: now) { engine in
      let database: TernEngine.Database = engine.database(target.database)
      return doubts.expired.contains { name in
        name.withUnsafeBytes { key in
          database.peek(database.key(key)).map { doubts.wasEarly || $0 != seen.entry(key) } ?? false
        }
      }
    }
  }

  private mutating func confirm(_ core: NodeCore) {
    guard let position: HistoryPosition = doubts?.position else {
      phase = .done
      return
    }
    invariant(isLinearizable, "only a linearizable read waits for a commit")
    guard core.offersQuorum, let isCommitted: Bool = core.hasCommitted(position) else {
      return restart(because: Self.undone, pauses: false)
    }
    if isCommitted {
      phase = .done
    } else if core.leaderAddress == .here {
      phase = .done
      awaitQuorum(of: core)
    } else if core.relay?.carriesProgram == true {
      phase = .done
      pending = .relay(.commit(position))
    } else {
      pending = .askPrimary
    }
  }

  private mutating func awaitQuorum(of core: NodeCore) {
    if let refusal: CommandError = core.quorumRefusal { return restart(because: refusal.line) }
    let outcome = FirstOutcome<WriteOutcome>()
    let signal = WakeSignal()
    core.awaitDurability(until: deadline) { result in
      outcome.finish(result)
      signal.set()
    }
    confirmation = outcome
    pending = .wait(signal)
  }

  private mutating func awaitMovement(of core: NodeCore) {
    let signal = WakeSignal()
    core.program.positions.awaitMovement { signal.set() }
    pending = .wait(signal)
  }
}
