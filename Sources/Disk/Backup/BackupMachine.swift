/// The continuous backup of one node, as a state machine without I/O. While the node leads, it takes the place over
/// (`Takeover`), writes the log (`Shipper`), and looks after snapshots and old objects (`Keeper`). It only reads from
/// the node, so no client waits for the store.
///
/// A driver runs the requests of `calls`, and calls `step` after each answer and at least ten times a second.
package final class BackupMachine {
  private struct Writers {
    let session: BackupSession
    let shipper: Shipper
    let keeper: Keeper
  }

  package var calls: BackupCalls { place.calls }
  private let node: any BackupNode
  private let place: KnownBackupStore
  private let takeover: Takeover
  private let probe: StoreProbe
  private let plants: BackupPlants
  private var writers: Writers?
  private var takeovers: Attempts = Attempts(pauseMax: 10_000)
  /// A takeover waits for the store.
  private var isAsking: Bool = false
  /// The turn for which the node seeks the place, since when, and with which rules.
  private var seeking: (turn: Int, since: Int64, rules: BackupRules)?
  /// The wall clock minus the steady one, at the last step.
  private var clockOffset: Int64?
  private var isStopping: Bool = false
  /// A takeover has found the backup gone, and the status does not say so yet.
  private var loss: BackupError?
  private var reported: BackupStatus = BackupStatus()
  /// The last run has written everything, and ended with the node.
  private var hasFinished: Bool = false
  /// After `stop`: nothing more can be done.
  package private(set) var hasStopped: Bool = false

  /// A backup that lags further is failing, even if its store reports nothing.
  package static let lagMax: Int64 = 30_000
  /// If the clock is set forward by more, a new timeline begins.
  private static let clockStepMax: Int64 = 600_000

  package init(_ node: any BackupNode, _ claims: BackupClaims, seed: UInt64, steady: Int64, plants: BackupPlants = []) {
    self.node = node
    self.plants = plants
    let calls = BackupCalls(steady: steady)
    place = KnownBackupStore(calls)
    probe = StoreProbe(place)
    takeover = Takeover(node, claims, seed: seed, plants: plants)
  }

  /// The node takes no more writes. The machine writes the rest.
  package func stop() {
    isStopping = true
    takeovers.hurry()
  }

  /// Whether a node that leads has writes that the backup lacks.
  package var owesWrites: Bool {
    node.turn().map { turn in writers.map { $0.session.cursor < turn.committed } ?? !hasFinished } ?? false
  }

  /// The object that is being read to check the store, so that a simulator can tell that request from the writer's.
  package var probedName: String? { probe.sample?.name }

  package func step() {
    guard !hasStopped else { return }
    let turn: BackupLeadership? = checkedTurn()
    if let writers { advance(writers, turn) }
    if writers == nil, !hasStopped { seek(turn) }
    if turn == nil, !isStopping { probe.step() } else { probe.postpone() }
    report(turn)
  }

  private func checkedTurn() -> BackupLeadership? {
    let turn: BackupLeadership? = node.turn()
    let before: Int64? = exchange(&clockOffset, with: turn.map { $0.now - $0.steady })
    guard let before, let clockOffset,
      !(-BackupCatalog.clockTolerance...Self.clockStepMax).contains(clockOffset - before)
    else {
      return turn
    }
    node.say(
      "The clock has moved by \((clockOffset - before) / 1000) seconds. The backup begins a new timeline.",
      isWarning: true)
    node.journal { $0.interrupt(isReplica: false) }
    return node.turn()
  }

  // MARK: a run

  private func advance(_ writers: Writers, _ turn: BackupLeadership?) {
    let session: BackupSession = writers.session
    let journal: (turn: Int, era: Int, end: Int64?) = node.journal { ($0.turn, $0.era, $0.endOfTurn) } ?? (0, 0, nil)
    if journal.turn != session.turn.number { session.isLeading = false }
    if journal.era != session.era { session.isOver = true }
    if session.isActive, let turn, turn.number == session.turn.number {
      session.turn = turn
      session.turnSeenAt = calls.steady
      writers.keeper.changeEnd = writers.shipper.changeEnd
      writers.keeper.step(isStopping: isStopping)
      if !isStopping {
        // The log must reach a new snapshot. And if removals fail, no successor could remove a token.
        if writers.keeper.isWritingSnapshot || writers.keeper.error != nil { session.wake(at: calls.steady) }
        writers.shipper.step()
      } else if !writers.keeper.isWritingSnapshot || session.hasSnapshot {
        writers.shipper.drain(upTo: turn.committed)
      }
    } else if !session.isOver, !session.isLeading || isStopping {
      // A node that leads again continues from its own log.
      if turn == nil, session.hasSnapshot {
        writers.shipper.drain(upTo: journal.end ?? session.turn.committed)
      } else {
        session.isOver = true
      }
    }
    // Writes never wait for the backup, and its store may hang.
    if !session.isActive || turn?.affordsSnapshot == false { writers.keeper.releaseSnapshot() }
    guard session.isOver else { return }
    writers.keeper.cancel()
    node.journal { $0.endRun() }
    self.writers = nil
    place.anchor = nil
    if session.hasSnapshot { place.hasHadSnapshot = true }
    takeovers.note(nil, at: calls.steady, nextAfter: calls.steady - session.beganAt < 1000 ? 500 : 0)
    hasFinished = isStopping && session.isLeading && session.hasSnapshot && session.cursor >= session.turn.committed
    hasStopped = isStopping && (hasFinished || writers.shipper.attempts.error ?? writers.keeper.error != nil)
  }

  // MARK: taking over

  private func seek(_ turn: BackupLeadership?) {
    guard let turn else {
      seeking = nil
      takeovers = Attempts(pauseMax: 10_000)
      hasStopped = isStopping
      return
    }
    if seeking?.rules != turn.rules { takeovers.hurry() }
    seeking = (turn.number, seeking?.since ?? calls.steady, turn.rules)
    guard !isAsking, turn.hasLease || isStopping, takeovers.isDue(at: calls.steady) else { return }
    let askedAt: Int64 = calls.steady
    isAsking = true
    place.survey { [self] answer in
      isAsking = false
      guard let turn = node.turn(), turn.hasLease else {
        hasStopped = isStopping
        return
      }
      do throws(BackupError) {
        let catalog: BackupCatalog = try answer.get()
        if exchange(&place.hasHadSnapshot, with: catalog.hasSnapshot), !catalog.hasSnapshot { loss = .replacedPlace }
        switch try takeover.decide(catalog, turn, place, askedAt: askedAt) {
        case .wait: takeovers.note(nil, at: calls.steady, nextAfter: 500)
        case .wake(let token, let advice): wakeWriter(token, advice: advice)
        case .refuse(let reason): throw BackupError(reason)
        case .begin(let session): begin(session)
        }
      } catch {
        takeovers.note(error, at: calls.steady)
        hasStopped = isStopping
      }
    }
  }

  private func wakeWriter(_ token: BackupObject, advice: String) {
    isAsking = true
    place.remove([token.name]) { [self] failure in
      isAsking = false
      takeovers.note(
        failure.map { BackupError("its idle writer cannot be woken: \($0). \(advice)", $0.kind) }, at: calls.steady)
      if failure != nil { hasStopped = isStopping }
    }
  }

  private func begin(_ session: BackupSession) {
    takeovers.note(nil, at: calls.steady)
    let isInTime: Bool? = node.journal {
      if $0.turn == session.turn.number { $0.reached(session.cursor, era: session.era) }
      return $0.turn == session.turn.number
    }
    guard isInTime == true else { return }
    writers = Writers(
      session: session, shipper: Shipper(node, place, session, plants: plants),
      keeper: Keeper(node, place, session, plants: plants))
    let verb: String = session.hasSnapshot ? "continues" : "begins"
    node.say("The backup \(verb) the timeline \(session.run.timeline) at offset \(session.run.fork)", isWarning: false)
  }

  // MARK: the status

  private func problem(_ turn: BackupLeadership) -> String? {
    if let error = writers.map({ $0.shipper.attempts.error ?? $0.keeper.error }) ?? takeovers.error {
      return error.description
    }
    guard node.journal({ $0.lag(now: turn.now) }) ?? 0 > Self.lagMax, !plants.has(.ignoresLag) else { return nil }
    return writers == nil
      ? "another node still writes it, or its store is slow" : "it is more than \(Self.lagMax / 1000) seconds behind"
  }

  private func report(_ turn: BackupLeadership?) {
    var status: BackupStatus = BackupStatus()
    status.verifiedAt = writers?.keeper.verified?.wall
    status.byteCount = writers?.keeper.byteCount ?? 0
    status.probeError = probe.error?.description
    if let turn {
      status.isWriting = writers != nil
      status.idleEnd = writers?.shipper.idleEnd ?? -1
      status.waitingMilliseconds = writers == nil ? seeking.map { (calls.steady - $0.since) / 1000 * 1000 } ?? 0 : 0
      status.error = loss.take()?.description ?? problem(turn)
      if let writers, writers.session.hasSnapshot, writers.shipper.hasReachedMark {
        status.isCurrent = true
        seeking = nil
      }
      // An alarm lasts until the backup is current again.
      if !status.isCurrent { status.error = status.error ?? reported.error }
    }
    guard status != reported else { return }
    if reported.error == nil, let error = status.error {
      node.say("ALARM: the backup fails: \(error)", isWarning: true)
    }
    if reported.error != nil, status.error == nil, turn != nil { node.say("The backup works again", isWarning: false) }
    if reported.probeError == nil, let error = status.probeError {
      node.say("This node could not continue the backup as the leader: \(error)", isWarning: true)
    }
    reported = status
    node.journal { $0.status = status }
  }
}
