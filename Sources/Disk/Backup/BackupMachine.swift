/// The continuous backup of one node, as a state machine without I/O.
///
/// When the node becomes the leader, the machine first decides whether the node may write to the backup store
/// (`Takeover`). It then uploads the log (`Shipper`), writes snapshots and removes old objects (`Keeper`). While the
/// node does not lead, the machine only checks that the store is readable (`StoreProbe`). The machine pulls data from
/// the node, and the node never calls the machine, so no client waits for the store.
///
/// Terms used throughout this module:
/// - The *store* is the folder or object store that holds the backup.
/// - A *leadership* is a period in which the node is the leader of a quorum, or the primary if there is no quorum.
/// - A *run* is a period in which one node writes the backup.
/// - A *timeline* is a snapshot and the gapless log that follows it. Several runs may write one timeline in succession.
/// - A run's *fork* is the log offset at which the run began.
/// - A *segment* is an object in the store that holds a range of the log.
/// - *Steady* times are milliseconds of a monotonic clock. *Wall-clock* times are milliseconds since 1970.
///
/// A driver executes the requests in `calls`, and calls `step` after each answer and at least ten times a second. The
/// machine has no lock: only the driver's backup thread may use it and the objects that it owns.
package final class BackupMachine {
  /// The objects that exist only while this node writes the backup.
  private struct Writers {
    let session: BackupSession
    let shipper: Shipper
    let keeper: Keeper

    var error: BackupError? { shipper.retries.error ?? keeper.error }
  }

  /// The state of a leader that is trying to take over the backup and bring it up to date.
  private struct PendingTakeover {
    /// The steady time of the first attempt.
    let startedAt: Int64
    /// The backup settings at the latest attempt. When the settings change, the takeover is retried at once.
    let rules: BackupRules
  }

  package var calls: BackupCalls { store.calls }
  private let node: any BackupNode
  private let store: KnownBackupStore
  private let takeover: Takeover
  private let probe: StoreProbe
  private let plants: BackupPlants
  private var writers: Writers?
  private var takeoverRetries: RetrySchedule = RetrySchedule(pauseMax: 10_000)
  /// Whether a takeover attempt is waiting for an answer from the store.
  private var isAwaitingStore: Bool = false
  private var pendingTakeover: PendingTakeover?
  /// Whether the takeover is waiting to see that a writer outside this node's quorum has stopped, as after a restore.
  private var isObservingWriter: Bool = false
  /// The wall-clock time minus the steady time at the last step, or nil if the node did not lead at that step.
  private var clockOffset: Int64?
  private var isStopping: Bool = false
  private var reportedStatus: BackupStatus = BackupStatus()
  /// Whether the last run ended because the node is shutting down, and uploaded all committed writes first.
  private var hasFinished: Bool = false
  /// Becomes true after `stop`, once the machine has uploaded the remaining writes or has given up on them.
  package private(set) var hasStopped: Bool = false

  /// The lag in milliseconds above which the backup counts as failing, even if the store reports no error.
  package static let lagMax: Int64 = 30_000
  /// If the wall clock jumps forward by more than this many milliseconds, the backup begins a new timeline.
  private static let clockStepMax: Int64 = 600_000

  package init(_ node: any BackupNode, claims: BackupClaims, seed: UInt64, steady: Int64, plants: BackupPlants = []) {
    self.node = node
    self.plants = plants
    let calls = BackupCalls(steady: steady)
    store = KnownBackupStore(calls)
    store.lossDetector = LossDetector(sighting: claims.sighting)
    probe = StoreProbe(store)
    takeover = Takeover(node, claims: claims, seed: seed, plants: plants)
  }

  /// Begins the shutdown. Call this once the node accepts no more writes. The following steps upload the remaining log,
  /// and then set `hasStopped`.
  package func stop() {
    isStopping = true
    takeoverRetries.makeDue()
  }

  /// Whether the node leads and may have committed writes that are not in the backup.
  package var owesWrites: Bool {
    guard let leadership = node.leadership() else { return false }
    guard let writers else { return !hasFinished }
    return writers.session.cursor < leadership.committed
  }

  /// The name of the object that `StoreProbe` is currently reading. The simulator uses the name to distinguish the
  /// probe's read from the reads of the backup's writer.
  package var probedName: String? { probe.sample?.name }

  package func step() {
    guard !hasStopped else { return }
    let leadership: BackupLeadership? = leadershipAfterClockCheck()
    if let writers { advance(writers, leadership: leadership) }
    reviewLoss(leadership)
    if writers == nil, !hasStopped { attemptTakeover(leadership) }
    if leadership == nil, !isStopping {
      probe.step()
    } else {
      probe.postpone()
    }
    reportStatus(leadership)
  }

  /// Returns the node's current leadership. If the wall clock has jumped since the last step, this first ends the
  /// current timeline, because a restore by time needs consistent times within a timeline.
  private func leadershipAfterClockCheck() -> BackupLeadership? {
    let leadership: BackupLeadership? = node.leadership()
    let previousOffset: Int64? = exchange(&clockOffset, with: leadership.map { $0.now - $0.steady })
    guard let previousOffset, let clockOffset else { return leadership }
    let jump: Int64 = clockOffset - previousOffset
    if (-BackupCatalog.clockTolerance...Self.clockStepMax).contains(jump) { return leadership }
    node.say("The clock has moved by \(jump / 1000) seconds. The backup begins a new timeline.", isWarning: true)
    node.journal { $0.interrupt(isReplica: false) }
    return node.leadership()
  }

  private func reviewLoss(_ leadership: BackupLeadership?) {
    store.lossDetector.recordsSightings = writers != nil || leadership == nil
    if let leadership { store.lossDetector.acceptLoss(of: leadership.rules.replaces) }
    takeover.remember(store.lossDetector.sighting)
  }

  // MARK: Writing the backup

  private func advance(_ writers: Writers, leadership: BackupLeadership?) {
    let session: BackupSession = writers.session
    let journal: (leadershipNumber: Int, era: Int, endOfLeadership: Int64?) =
      node.journal { ($0.leadershipNumber, $0.era, $0.endOfLeadership) } ?? (0, 0, nil)
    if journal.leadershipNumber != session.leadership.number { session.isLeading = false }
    if journal.era != session.era || store.lossDetector.error != nil { session.isOver = true }
    let mustEndRun: Bool = !session.isLeading || isStopping
    if session.isActive, let leadership, leadership.number == session.leadership.number {
      advanceWhileLeading(writers, leadership: leadership)
    } else if !session.isOver, mustEndRun {
      // A former leader uploads the writes that it had committed. If the node already leads again, the run ends at once
      // instead, because the node's next run uploads those writes.
      if leadership == nil, session.hasSnapshot {
        writers.shipper.drain(upTo: journal.endOfLeadership ?? session.leadership.committed)
      } else {
        session.isOver = true
      }
    }
    // A snapshot in progress makes the node retain overwritten values. Client writes never wait for the backup and the
    // store may hang, so the snapshot is dropped when the run has ended or memory is short.
    if !session.isActive || leadership?.affordsSnapshot == false { writers.keeper.releaseSnapshot() }
    if session.isOver { endRun(writers) }
  }

  private func advanceWhileLeading(_ writers: Writers, leadership: BackupLeadership) {
    let session: BackupSession = writers.session
    session.leadership = leadership
    session.leadershipSeenAt = calls.steady
    writers.keeper.changeEnd = writers.shipper.changeEnd
    writers.keeper.step(isStopping: isStopping)
    if !isStopping {
      // The writer must not go idle in two cases. During a snapshot, the uploaded log has to reach the snapshot's
      // offset. After a maintenance error, the store may be refusing removals, and then a successor could not wake this
      // writer by removing its token (see `IdlePeriod`).
      if writers.keeper.isWritingSnapshot || writers.keeper.error != nil { session.wake(at: calls.steady) }
      writers.shipper.step()
    } else if !writers.keeper.isWritingSnapshot || session.hasSnapshot {
      writers.shipper.drain(upTo: leadership.committed)
    }
  }

  private func endRun(_ writers: Writers) {
    let session: BackupSession = writers.session
    writers.keeper.cancelVerification()
    node.journal { $0.endRun() }
    self.writers = nil
    store.anchor = nil
    let wasShortRun: Bool = calls.steady - session.beganAt < 1000
    takeoverRetries.record(nil, at: calls.steady, nextAfter: wasShortRun ? 500 : 0)
    let isShuttingDownAsLeader: Bool = isStopping && session.isLeading
    let hasUploadedEverything: Bool = session.hasSnapshot && session.cursor >= session.leadership.committed
    hasFinished = isShuttingDownAsLeader && hasUploadedEverything
    let hasFinishedOrFailed: Bool = hasFinished || writers.error != nil
    hasStopped = isStopping && hasFinishedOrFailed
  }

  // MARK: Taking over the backup

  private func attemptTakeover(_ leadership: BackupLeadership?) {
    guard let leadership else {
      if exchange(&isObservingWriter, with: false) {
        node.say(
          "This node stopped leading before it could begin the backup. The latest writes are not in the backup until "
            + "a leader shows tern_backup_status:ok.", isWarning: true)
      }
      pendingTakeover = nil
      takeoverRetries = RetrySchedule(pauseMax: 10_000)
      hasStopped = isStopping
      return
    }
    if pendingTakeover?.rules != leadership.rules { takeoverRetries.makeDue() }
    pendingTakeover = PendingTakeover(startedAt: pendingTakeover?.startedAt ?? calls.steady, rules: leadership.rules)
    let isAttemptDue: Bool = !isAwaitingStore && takeoverRetries.isDue(at: calls.steady)
    guard isAttemptDue else { return }
    guard leadership.hasLease || isStopping else { return }
    let askedAt: Int64 = calls.steady
    isAwaitingStore = true
    store.survey { [self] answer in
      isAwaitingStore = false
      decideTakeover(answer, askedAt: askedAt)
    }
  }

  /// Acts on the store listing that a takeover attempt requested at the steady time `askedAt`.
  private func decideTakeover(_ answer: Result<BackupCatalog, BackupError>, askedAt: Int64) {
    guard let leadership = node.leadership(), leadership.hasLease else {
      hasStopped = isStopping
      return
    }
    do throws(BackupError) {
      let catalog: BackupCatalog = try answer.get()
      isObservingWriter = false
      switch try takeover.decide(catalog, leadership: leadership, store: store, askedAt: askedAt) {
      case .wait: takeoverRetries.record(nil, at: calls.steady, nextAfter: 500)
      case .observe:
        isObservingWriter = true
        takeoverRetries.record(nil, at: calls.steady, nextAfter: 500)
      case .wake(let token, let advice):
        isObservingWriter = true
        wakeWriter(token, advice: advice)
      case .refuse(let reason): throw BackupError(reason)
      case .begin(let session): beginRun(session)
      }
    } catch {
      takeoverRetries.record(error, at: calls.steady)
      hasStopped = isStopping
    }
  }

  private func wakeWriter(_ token: BackupObject, advice: String) {
    isAwaitingStore = true
    IdlePeriod.spoil(token, in: store) { [self] failure in
      isAwaitingStore = false
      let error: BackupError? = failure.map {
        BackupError("its idle writer cannot be woken: \($0). \(advice)", kind: $0.kind)
      }
      takeoverRetries.record(error, at: calls.steady)
      if failure != nil { hasStopped = isStopping }
    }
  }

  private func beginRun(_ session: BackupSession) {
    takeoverRetries.record(nil, at: calls.steady)
    let isStillLeading: Bool? = node.journal { journal in
      guard journal.leadershipNumber == session.leadership.number else { return false }
      journal.noteUploaded(upTo: session.cursor, era: session.era)
      return true
    }
    guard isStillLeading == true else { return }
    writers = Writers(
      session: session,
      shipper: Shipper(node, store: store, session: session, plants: plants),
      keeper: Keeper(node, store: store, session: session, plants: plants))
    let verb: String = session.hasSnapshot ? "continues" : "begins"
    node.say("The backup \(verb) the timeline \(session.run.timeline) at offset \(session.run.fork)", isWarning: false)
  }

  // MARK: Reporting the status

  /// Describes why the backup is failing, or returns nil if the backup is healthy.
  private func problem(_ leadership: BackupLeadership) -> String? {
    if let loss: BackupError = store.lossDetector.error { return loss.description }
    let error: BackupError? = if let writers { writers.error } else { takeoverRetries.error }
    if let error { return error.description }
    let lag: Int64 = node.journal { $0.lag(now: leadership.now) } ?? 0
    guard lag > Self.lagMax, !plants.has(.ignoresLag) else { return nil }
    return writers == nil
      ? "another node still writes it, or its store is slow" : "it is more than \(Self.lagMax / 1000) seconds behind"
  }

  /// How long this leader has been waiting to take over the backup, or 0 once it writes the backup. The milliseconds
  /// are rounded down to whole seconds, so that the status does not change at every step.
  private var waitingMilliseconds: Int64 {
    guard writers == nil, let pendingTakeover else { return 0 }
    return (calls.steady - pendingTakeover.startedAt) / 1000 * 1000
  }

  private func reportStatus(_ leadership: BackupLeadership?) {
    var status: BackupStatus = BackupStatus()
    status.verifiedAt = writers?.keeper.lastVerification?.wallTime
    status.byteCount = writers?.keeper.byteCount ?? 0
    status.probeError = probe.error?.description
    if let leadership {
      status.isWriting = writers != nil
      status.isObservingWriter = isObservingWriter
      status.idleEnd = writers?.shipper.idleEnd ?? -1
      status.waitingMilliseconds = waitingMilliseconds
      status.error = problem(leadership)
      status.isCurrent = writers.map { $0.session.hasSnapshot && $0.shipper.hasReachedTransactionEnd } ?? false
      if status.isCurrent {
        pendingTakeover = nil
      } else {
        // An error that was reported earlier stays in the status until the backup is up to date again.
        status.error = status.error ?? reportedStatus.error
      }
    }
    guard status != reportedStatus else { return }
    if reportedStatus.error == nil, let error = status.error {
      node.say("ALARM: the backup fails: \(error)", isWarning: true)
    }
    let hasErrorCleared: Bool = reportedStatus.error != nil && status.error == nil
    if hasErrorCleared, leadership != nil { node.say("The backup works again", isWarning: false) }
    if reportedStatus.probeError == nil, let error = status.probeError {
      node.say("This node could not continue the backup as the leader: \(error)", isWarning: true)
    }
    reportedStatus = status
    node.journal { $0.status = status }
  }
}
