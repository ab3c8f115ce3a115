/// Does the slow maintenance of the backup, for the duration of one run (see `BackupSession`).
///
/// The keeper writes snapshots, and performs a maintenance *round* about once a minute. A round lists the store,
/// verifies the backup if that is due, removes obsolete objects, and merges short segments. Old snapshots are only
/// removed after the newest snapshot has been verified. If one stage of a round fails, the later stages still run, so
/// that they can free space in a full store.
///
/// Only the thread that steps the `BackupMachine` uses this class.
final class Keeper {
  /// A successful trial restore of the backup's latest state.
  struct Verification {
    /// The snapshot from which the trial restore started.
    let snapshot: BackupObject
    /// When the verification finished, in milliseconds of the monotonic clock.
    let steadyTime: Int64
    /// When the verification finished, in milliseconds since 1970.
    let wallTime: Int64
  }

  private let node: any BackupNode
  private let store: KnownBackupStore
  private let session: BackupSession
  private let plants: BackupPlants
  private var snapshotRetries: RetrySchedule = RetrySchedule(pauseMax: 600_000)
  private var roundRetries: RetrySchedule = RetrySchedule(pauseMax: 60_000)
  private var needsSnapshot: Bool
  /// The snapshot upload in progress. The reference is weak because the writer's pending requests keep the writer
  /// alive.
  private weak var snapshotWriter: SnapshotWriter?
  private var isInRound: Bool = false
  /// The reader of the verification in progress, if any.
  private var verificationReader: BackupReader?
  /// The most recent verification, or nil if it failed or none has finished yet.
  private(set) var lastVerification: Verification?
  /// The backup settings when the last round or snapshot began. When the settings change, a round begins at once.
  private var lastRules: BackupRules
  /// The offset up to which the log had been uploaded when the last round began.
  private var cursorAtLastRound: Int64
  /// The total size of this node's backup in the store, as of the last round.
  private(set) var byteCount: Int = 0
  /// The steady time at which `checkStore` is next due, or `Int64.max` while its listing is in flight.
  private var storeCheckDueAt: Int64
  /// The log offset after the last segment that may change data, copied from `Shipper.changeEnd`. The log after this
  /// offset holds only pings and messages, which do not justify a new snapshot.
  var changeEnd: Int64 = 0

  /// Milliseconds between listings of the store, unless the run `isDormant`.
  private static let storeCheckPeriod: Int64 = 20_000
  private static let roundPeriod: Int64 = 60_000
  private static let dormantRoundPeriod: Int64 = 600_000
  /// A new snapshot is due when the log since the last snapshot exceeds both this many bytes and eight times the stored
  /// size of that snapshot.
  private static let logBytesMax: Int64 = 256 << 20
  /// If the process has less free memory than this, a running verification is canceled, and a later round tries again.
  private static let freeBytesMin: Int = 32 << 20

  init(_ node: any BackupNode, store: KnownBackupStore, session: BackupSession, plants: BackupPlants) {
    self.node = node
    self.store = store
    self.session = session
    self.plants = plants
    needsSnapshot = !session.hasSnapshot
    lastRules = session.leadership.rules
    cursorAtLastRound = session.cursor
    storeCheckDueAt = session.beganAt + Self.storeCheckPeriod
  }

  var error: BackupError? { (needsSnapshot ? snapshotRetries.error : nil) ?? roundRetries.error }
  var isWritingSnapshot: Bool { snapshotWriter != nil }
  private var steady: Int64 { store.calls.steady }
  private var rules: BackupRules { session.leadership.rules }
  /// Whether the writer has been idle for longer than the normal interval between rounds. By then its last uploads have
  /// been checked and merged, so the store can be listed much less often.
  private var isDormant: Bool { session.idlePeriod.map { steady - $0.beganAt > Self.roundPeriod } ?? false }
  private var isStoreCheckDue: Bool { steady >= storeCheckDueAt && !isDormant }

  /// Starts a snapshot, a round or a listing of the store if one is due.
  ///
  /// - Parameter isStopping: Whether the node is shutting down. The keeper then starts no new work, except for the
  ///   timeline's first snapshot, without which the timeline could not be restored.
  func step(isStopping: Bool) {
    if isStopping {
      cancelVerification()
    } else if isStoreCheckDue, !plants.has(.doesNotWatch) {
      checkStore()
    }
    if verificationReader != nil, session.leadership.freeBytes < Self.freeBytesMin {
      node.say("There is too little memory to verify the backup, so old snapshots stay. Add memory.", isWarning: true)
      cancelVerification()
    }
    guard !isWritingSnapshot else { return }
    let isSnapshotUrgent: Bool = isStopping && !session.hasSnapshot
    guard !isInRound || isSnapshotUrgent else { return }
    let haveRulesChanged: Bool = rules != lastRules
    if haveRulesChanged { snapshotRetries.makeDue() }
    let growthMax: Int64 = rules.bytesMax > 0 ? min(Self.logBytesMax, Int64(rules.bytesMax / 4)) : Self.logBytesMax
    if haveRulesChanged || session.cursor - cursorAtLastRound > growthMax { roundRetries.makeDue() }
    let wantsSnapshot: Bool = needsSnapshot && snapshotRetries.isDue(at: steady)
    // A timeline's first snapshot is never delayed. Any later snapshot is skipped during a shutdown, and waits until a
    // round has applied changed settings.
    let defersLaterSnapshots: Bool = haveRulesChanged || isStopping
    let maySnapshot: Bool = !session.hasSnapshot || !defersLaterSnapshots
    if wantsSnapshot, maySnapshot {
      lastRules = rules
      writeSnapshot()
    } else if roundRetries.isDue(at: steady), !isStopping {
      beginRound()
    }
  }

  func releaseSnapshot() { snapshotWriter?.releaseSnapshot() }

  func cancelVerification() { verificationReader.take()?.cancel() }

  /// Lists the store to detect that another node has taken over the backup, or that objects have disappeared. This
  /// check runs between rounds, and also during a long round.
  private func checkStore() {
    storeCheckDueAt = .max
    store.survey { [self] answer in
      storeCheckDueAt = steady + Self.storeCheckPeriod
      guard case .success(let whole) = answer else { return }
      session.confirmOwnership(in: whole, at: steady)
      if let lastVerification, plannedSnapshot(whole.only(session.run.source)) != lastVerification.snapshot {
        roundRetries.makeDue()
      }
    }
  }

  private var latestState: RestoreTarget { RestoreTarget(now: session.leadership.now, source: session.run.source) }

  /// Returns the snapshot from which a restore of the latest state would start, or nil if that restore is impossible.
  private func plannedSnapshot(_ catalog: BackupCatalog) -> BackupObject? {
    (try? RestorePlan(catalog, target: latestState))?.snapshot
  }

  // MARK: Snapshots

  private func writeSnapshot() {
    guard let snapshot = node.beginSnapshot(), node.leadership()?.number == session.leadership.number else { return }
    let writer: SnapshotWriter = SnapshotWriter(snapshot, store: store, session: session) { [self] answer in
      snapshotWriter = nil
      snapshotRetries.record(answer.failure, at: steady)
      roundRetries.makeDue()
      guard case .success(let written?) = answer else { return }
      needsSnapshot = false
      session.hasSnapshot = true
      node.journal { $0.snapshotWritten(era: session.era) }
      node.say("The backup has a new snapshot at offset \(written.start)", isWarning: false)
    }
    snapshotWriter = writer
  }

  /// Returns whether the data have changed since the newest snapshot, and a new snapshot is worthwhile: because the log
  /// has grown long, the snapshot is old, or the backup exceeds its size limit.
  private func isSnapshotDue(_ catalog: BackupCatalog) -> Bool {
    guard let newest = catalog.newest?.snapshots.last, min(session.cursor, changeEnd) > newest.start else {
      return false
    }
    let size: Int = newest.pieces.reduce(0) { $0 &+ (catalog.objects[$1] ?? 0) }
    let ageMax: Int64 = rules.keepMilliseconds > 0 ? min(86_400_000, rules.keepMilliseconds / 2) : 86_400_000
    let isLogLong: Bool = session.cursor - newest.start > max(Self.logBytesMax, 8 &* Int64(size))
    let isSnapshotOld: Bool = session.leadership.now - newest.firstTime > ageMax
    if isLogLong || isSnapshotOld { return true }
    return rules.bytesMax > 0 && catalog.byteCount > max(rules.bytesMax, size &+ size / 2)
  }

  // MARK: Maintenance rounds

  private func beginRound() {
    isInRound = true
    lastRules = rules
    cursorAtLastRound = session.cursor
    survey { [self] catalog in
      verifyIfDue(catalog) { [self] verificationError, hasRead in
        guard hasRead else { return removeObsolete(in: catalog, earlierError: verificationError) }
        // The verification may have found damaged objects and may have taken long, so the store is listed again.
        survey { [self] in removeObsolete(in: $0, earlierError: verificationError) }
      }
    }
  }

  /// Lists the store, and passes the catalog of this node's backup to `next`. If the listing fails or the run has
  /// ended, this ends the round instead.
  private func survey(then next: @escaping (BackupCatalog) -> Void) {
    store.survey { [self] answer in
      guard case .success(let whole) = answer else { return endRound(answer.failure) }
      session.confirmOwnership(in: whole, at: steady)
      guard session.isActive else { return endRound(nil) }
      if storeCheckDueAt != .max { storeCheckDueAt = steady + Self.storeCheckPeriod }
      let catalog: BackupCatalog = whole.only(session.run.source)
      byteCount = catalog.byteCount
      next(catalog)
    }
  }

  private func endRound(_ error: BackupError?) {
    isInRound = false
    let limits: [Int64] = [rules.keepMilliseconds / 4, rules.verifyMilliseconds].filter { $0 > 0 }
    let period: Int64 = limits.reduce(isDormant ? Self.dormantRoundPeriod : Self.roundPeriod, min)
    roundRetries.record(error, at: steady, nextAfter: max(1000, period))
  }

  /// Returns whether the last verification started from the snapshot `planned`, and is recent enough to still count.
  private func isVerificationCurrent(for planned: BackupObject?) -> Bool {
    guard let lastVerification, lastVerification.snapshot == planned else { return false }
    return rules.verifyMilliseconds == 0 || steady - lastVerification.steadyTime < rules.verifyMilliseconds
  }

  /// Verifies the backup with a trial restore of its latest state, unless the last verification is still current. If
  /// the latest state cannot be restored, a new snapshot is scheduled.
  ///
  /// - Parameter next: Receives the verification's error, and whether a trial restore took place. It is not called if
  ///   the verification is canceled, which ends the round.
  private func verifyIfDue(
    _ catalog: BackupCatalog, then next: @escaping (_ error: BackupError?, _ hasRead: Bool) -> Void
  ) {
    let planned: BackupObject? = plannedSnapshot(catalog)
    let isDue: Bool = !isVerificationCurrent(for: planned) && catalog.newest != nil
    guard isDue, !plants.has(.removesUnverified) else { return next(nil, false) }
    let check: any RestoreSink = node.beginCheck()
    let sink: any RestoreSink = plants.has(.verifiesSnapshotOnly) ? SnapshotOnly(check: check) : check
    let width: Int = session.leadership.freeBytes < 8 * Self.freeBytesMin ? 1 : 4
    verificationReader = BackupReader(store, target: latestState, width: width, into: sink) { [self] answer in
      guard verificationReader.take() != nil else { return endRound(nil) }
      switch answer {
      case .success(let outcome):
        lastVerification = Verification(
          snapshot: outcome.plan.snapshot, steadyTime: steady, wallTime: session.leadership.now)
        if let planned, outcome.plan.snapshot.firstTime < planned.firstTime {
          node.say(
            "The backup's newest snapshot is damaged. An earlier one makes up for it, and a new one follows.",
            isWarning: true)
          needsSnapshot = true
        }
        next(nil, true)
      case .failure(let error):
        lastVerification = nil
        if error.kind != .store { needsSnapshot = true }
        next(error.kind == .store ? error : BackupError("it cannot be restored: \(error)", kind: error.kind), true)
      }
    }
  }

  /// Whether the run has lasted long enough (at most ten minutes) to trust the wall clock for removing expired objects.
  /// A jump of the clock would have begun a new run, so the clock has not jumped for as long as this run has lasted.
  private var isSettled: Bool {
    steady - session.beganAt >= (rules.keepMilliseconds > 0 ? min(600_000, rules.keepMilliseconds / 4) : 600_000)
  }

  /// Decides which of the objects beyond the age and size limits can be removed safely, and finishes the round.
  ///
  /// - Parameter earlierError: The error of the round's verification, which is reported when the round ends.
  private func removeObsolete(in catalog: BackupCatalog, earlierError: BackupError?) {
    let now: Int64 = session.leadership.now
    let trustsClock: Bool = isSettled || plants.has(.trustsClock)
    let removesByAge: Bool = rules.keepMilliseconds > 0 && trustsClock
    let (old, base): ([BackupObject], BackupObject?) = catalog.obsolete(
      oldest: removesByAge ? now - rules.keepMilliseconds : .min, present: now + 600_000, bytesMax: rules.bytesMax,
      plants: plants)
    if plants.has(.removesUnverified) { return finishRound(removing: old, from: catalog, earlierError: earlierError) }
    guard let newest = lastVerification?.snapshot, newest == catalog.newest?.snapshots.last else {
      return finishRound(removing: [], from: catalog, earlierError: earlierError)
    }
    let damaged: [BackupObject] = catalog.damagedSnapshots(after: newest)
    let removesSnapshots: Bool = old.contains { $0.kind == .snapshot }
    guard removesSnapshots, let base, base != newest else {
      return finishRound(removing: old + damaged, from: catalog, earlierError: earlierError)
    }
    // `base` is about to become the oldest snapshot, and the verification did not read it. If `base` is damaged, the
    // earlier snapshots are the only way to restore its period, so it is checked before they are removed.
    store.verifyParts(of: base, in: catalog) { [self] error in
      finishRound(
        removing: error == nil ? old + damaged : [], from: catalog,
        earlierError: error?.kind == .store ? error : earlierError)
    }
  }

  /// Removes `obsolete` and the catalog's leftovers, merges short segments, and ends the round with its first error.
  private func finishRound(removing obsolete: [BackupObject], from catalog: BackupCatalog, earlierError: BackupError?) {
    guard session.isActive else { return endRound(nil) }
    let leftovers: [String] = catalog.leftovers(for: session.run, isSettled: isSettled)
    // The pieces that mark snapshots as complete are removed first. An interrupted removal then cannot leave a snapshot
    // that is marked as complete, but lacks some of its parts.
    store.remove(obsolete.filter { $0.kind == .snapshot }.map(\.name)) { [self] snapshotRemovalError in
      let names: [String] = snapshotRemovalError == nil ? obsolete.filter { $0.kind != .snapshot }.map(\.name) : []
      let known: Set<String> = Set(names)
      store.remove(names + leftovers.filter { !known.contains($0) }) { [self] removalError in
        if !obsolete.isEmpty, removalError == nil { snapshotRetries.makeDue() }
        let remaining: BackupCatalog = catalog.without(obsolete)
        byteCount = remaining.byteCount
        if session.hasSnapshot, isSnapshotDue(remaining) { needsSnapshot = true }
        SegmentMerger(store: store, session: session, catalog: remaining, plants: plants).run { [self] mergeError in
          endRound(earlierError ?? snapshotRemovalError ?? removalError ?? mergeError)
        }
      }
    }
  }
}

/// Implements the planted bug `verifiesSnapshotOnly`: passes the snapshot on to `check`, and drops the log.
private struct SnapshotOnly: RestoreSink {
  let check: any RestoreSink

  func begin() throws(BackupError) { try check.begin() }
  func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError) {
    if !object.isLog { try check.take(bytes, of: object) }
  }
  func finish() throws(BackupError) { try check.finish() }
}
