/// The slow work of one run: snapshots, verification, removing what is old, and merging short segments. Old snapshots
/// are only removed after the newest one has been verified. A step that fails does not keep the later ones from making
/// room.
final class Keeper {
  private let node: any BackupNode
  private let place: KnownBackupStore
  private let session: BackupSession
  private let plants: BackupPlants
  private var snapshots: Attempts = Attempts(pauseMax: 600_000)
  private var rounds: Attempts = Attempts(pauseMax: 60_000)
  private var needsSnapshot: Bool
  /// Its calls keep it alive.
  private weak var snapshotWriter: SnapshotWriter?
  private var isTidying: Bool = false
  private var reader: BackupReader?
  /// The snapshot that the last verification began with, and its times.
  private(set) var verified: (snapshot: BackupObject, steady: Int64, wall: Int64)?
  /// The rules and the offset of the last round.
  private var last: (rules: BackupRules, cursor: Int64)
  private(set) var byteCount: Int = 0
  private var watchDueAt: Int64
  /// `Shipper.changeEnd`. The pings after it do not justify another snapshot.
  var changeEnd: Int64 = 0

  /// The store is listed at least this often, unless the run is dormant.
  private static let watchPeriod: Int64 = 20_000
  private static let roundPeriod: Int64 = 60_000
  private static let dormantRoundPeriod: Int64 = 600_000
  /// A new snapshot is worthwhile after this much log, or eight times the last snapshot if that is more.
  private static let logBytesMax: Int64 = 256 << 20
  /// With less free memory, a verification waits for a later round.
  private static let freeBytesMin: Int = 32 << 20

  init(_ node: any BackupNode, _ place: KnownBackupStore, _ session: BackupSession, plants: BackupPlants) {
    self.node = node
    self.place = place
    self.session = session
    self.plants = plants
    needsSnapshot = !session.hasSnapshot
    last = (session.turn.rules, session.cursor)
    watchDueAt = session.beganAt + Self.watchPeriod
  }

  var error: BackupError? { (needsSnapshot ? snapshots.error : nil) ?? rounds.error }
  var isWritingSnapshot: Bool { snapshotWriter != nil }
  private var steady: Int64 { place.calls.steady }
  private var rules: BackupRules { session.turn.rules }
  /// The run has rested long enough for its last uploads to be checked and merged.
  private var isDormant: Bool { session.rest.map { steady - $0.beganAt > Self.roundPeriod } ?? false }

  /// - Parameter isStopping: only the run's first snapshot is still written
  func step(isStopping: Bool) {
    if isStopping { cancel() } else if steady >= watchDueAt, !isDormant, !plants.has(.doesNotWatch) { watch() }
    if reader != nil, session.turn.freeBytes < Self.freeBytesMin {
      node.say("There is too little memory to verify the backup, so old snapshots stay. Add memory.", isWarning: true)
      cancel()
    }
    guard !isWritingSnapshot, !isTidying || isStopping && !session.hasSnapshot else { return }
    if rules != last.rules { snapshots.hurry() }
    let growth: Int64 = rules.bytesMax > 0 ? min(Self.logBytesMax, Int64(rules.bytesMax / 4)) : Self.logBytesMax
    if rules != last.rules || session.cursor - last.cursor > growth { rounds.hurry() }
    if needsSnapshot, snapshots.isDue(at: steady), rules == last.rules || !session.hasSnapshot,
      !isStopping || !session.hasSnapshot
    {
      last.rules = rules
      writeSnapshot()
    } else if rounds.isDue(at: steady), !isStopping {
      beginRound()
    }
  }

  func releaseSnapshot() { snapshotWriter?.releaseSnapshot() }

  /// Ends a verification.
  func cancel() { reader.take()?.cancel() }

  /// Notices a successor or missing objects between rounds, and during a long one.
  private func watch() {
    watchDueAt = .max
    place.survey { [self] answer in
      watchDueAt = steady + Self.watchPeriod
      guard case .success(let whole) = answer else { return }
      session.confirm(whole, at: steady)
      if let verified, plannedSnapshot(whole.only(session.run.source)) != verified.snapshot { rounds.hurry() }
    }
  }

  private var latest: RestoreTarget { RestoreTarget(now: session.turn.now, source: session.run.source) }
  private func plannedSnapshot(_ catalog: BackupCatalog) -> BackupObject? {
    (try? RestorePlan(catalog, latest))?.snapshot
  }

  // MARK: snapshots

  private func writeSnapshot() {
    guard let snapshot = node.beginSnapshot(), node.turn()?.number == session.turn.number else { return }
    let writer: SnapshotWriter = SnapshotWriter(snapshot, place, session) { [self] answer in
      snapshotWriter = nil
      snapshots.note(answer.failure, at: steady)
      rounds.hurry()
      guard case .success(let written?) = answer else { return }
      needsSnapshot = false
      session.hasSnapshot = true
      node.journal { $0.snapshotWritten(era: session.era) }
      node.say("The backup has a new snapshot at offset \(written.start)", isWarning: false)
    }
    snapshotWriter = writer
  }

  private func isSnapshotDue(_ catalog: BackupCatalog) -> Bool {
    guard let newest = catalog.newest?.snapshots.last, min(session.cursor, changeEnd) > newest.start else {
      return false
    }
    let size: Int = newest.pieces.reduce(0) { $0 &+ (catalog.objects[$1] ?? 0) }
    let age: Int64 = rules.keepMilliseconds > 0 ? min(86_400_000, rules.keepMilliseconds / 2) : 86_400_000
    return session.cursor - newest.start > max(Self.logBytesMax, 8 &* Int64(size))
      || session.turn.now - newest.firstTime > age
      || rules.bytesMax > 0 && catalog.byteCount > max(rules.bytesMax, size &+ size / 2)
  }

  // MARK: rounds

  private func beginRound() {
    isTidying = true
    last = (rules, session.cursor)
    survey { [self] catalog in
      verifyIfDue(catalog) { [self] doubt, hasRead in
        // Verification may have found damage, and may have taken long.
        if hasRead { survey { [self] in tidy($0, doubt) } } else { tidy(catalog, doubt) }
      }
    }
  }

  private func survey(then next: @escaping (BackupCatalog) -> Void) {
    place.survey { [self] answer in
      guard case .success(let whole) = answer else { return endRound(answer.failure) }
      session.confirm(whole, at: steady)
      guard session.isActive else { return endRound(nil) }
      if watchDueAt != .max { watchDueAt = steady + Self.watchPeriod }
      let catalog: BackupCatalog = whole.only(session.run.source)
      byteCount = catalog.byteCount
      next(catalog)
    }
  }

  private func endRound(_ error: BackupError?) {
    isTidying = false
    let limits: [Int64] = [rules.keepMilliseconds / 4, rules.verifyMilliseconds].filter { $0 > 0 }
    rounds.note(
      error, at: steady,
      nextAfter: max(1000, limits.reduce(isDormant ? Self.dormantRoundPeriod : Self.roundPeriod, min)))
  }

  /// If the latest state cannot be restored, another snapshot is written.
  private func verifyIfDue(
    _ catalog: BackupCatalog, then next: @escaping (_ doubt: BackupError?, _ hasRead: Bool) -> Void
  ) {
    let planned: BackupObject? = plannedSnapshot(catalog)
    let isFresh: Bool =
      verified.map {
        $0.snapshot == planned && (rules.verifyMilliseconds == 0 || steady - $0.steady < rules.verifyMilliseconds)
      } ?? false
    guard !isFresh, catalog.newest != nil, !plants.has(.removesUnverified) else { return next(nil, false) }
    let check: any RestoreSink = node.beginCheck()
    let width: Int = session.turn.freeBytes < 8 * Self.freeBytesMin ? 1 : 4
    reader = BackupReader(
      place, latest, width: width, into: plants.has(.verifiesSnapshotOnly) ? SnapshotOnly(check: check) : check
    ) {
      [self] answer in
      guard reader.take() != nil else { return endRound(nil) }
      switch answer {
      case .success(let outcome):
        verified = (outcome.plan.snapshot, steady, session.turn.now)
        if let planned, outcome.plan.snapshot.firstTime < planned.firstTime {
          node.say(
            "The backup's newest snapshot is damaged. An earlier one makes up for it, and a new one follows.",
            isWarning: true)
          needsSnapshot = true
        }
        next(nil, true)
      case .failure(let error):
        verified = nil
        if error.kind != .store { needsSnapshot = true }
        next(error.kind == .store ? error : BackupError("it cannot be restored: \(error)", error.kind), true)
      }
    }
  }

  /// A step of the clock begins a new run. So the clock has been steady for as long as the run has lasted.
  private var isSettled: Bool {
    steady - session.beganAt >= (rules.keepMilliseconds > 0 ? min(600_000, rules.keepMilliseconds / 4) : 600_000)
  }

  private func tidy(_ catalog: BackupCatalog, _ doubt: BackupError?) {
    let now: Int64 = session.turn.now
    let expires: Bool = rules.keepMilliseconds > 0 && (isSettled || plants.has(.trustsClock))
    let (old, base): ([BackupObject], BackupObject?) = catalog.obsolete(
      oldest: expires ? now - rules.keepMilliseconds : .min, present: now + 600_000, bytesMax: rules.bytesMax,
      plants: plants)
    if plants.has(.removesUnverified) { return remove(old, from: catalog, doubt) }
    guard let newest = verified?.snapshot, newest == catalog.newest?.snapshots.last else {
      return remove([], from: catalog, doubt)
    }
    let spoiled: [BackupObject] = catalog.spoiled(after: newest)
    guard let base, base != newest, old.contains(where: { $0.kind == .snapshot }) else {
      return remove(old + spoiled, from: catalog, doubt)
    }
    // An earlier snapshot could still make up for damage in this one.
    place.proveParts(of: base, in: catalog) { [self] error in
      remove(error == nil ? old + spoiled : [], from: catalog, error?.kind == .store ? error : doubt)
    }
  }

  private func remove(_ obsolete: [BackupObject], from catalog: BackupCatalog, _ doubt: BackupError?) {
    guard session.isActive else { return endRound(nil) }
    let leftovers: [String] = catalog.leftovers(for: session.run, isSettled: isSettled)
    // Snapshots go first, so that an interrupted removal leaves no incomplete one.
    place.remove(obsolete.filter { $0.kind == .snapshot }.map(\.name)) { [self] refusal in
      let names: [String] = refusal == nil ? obsolete.filter { $0.kind != .snapshot }.map(\.name) : []
      let known: Set<String> = Set(names)
      place.remove(names + leftovers.filter { !known.contains($0) }) { [self] failure in
        if !obsolete.isEmpty, failure == nil { snapshots.hurry() }
        let rest: BackupCatalog = catalog.without(obsolete)
        byteCount = rest.byteCount
        if session.hasSnapshot, isSnapshotDue(rest) { needsSnapshot = true }
        SegmentMerger(place: place, session: session, catalog: rest, plants: plants).run { [self] in
          endRound(doubt ?? refusal ?? failure ?? $0)
        }
      }
    }
  }
}

/// For the planted bug.
private struct SnapshotOnly: RestoreSink {
  let check: any RestoreSink

  func begin() throws(BackupError) { try check.begin() }
  func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError) {
    if !object.isLog { try check.take(bytes, of: object) }
  }
  func finish() throws(BackupError) { try check.finish() }
}
