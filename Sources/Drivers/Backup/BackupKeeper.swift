internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernPersistence

/// The slow work of a backup: snapshots, verification, merging short segments, and removing old ones. Nothing is removed unless the newest
/// snapshot has been verified.
final class BackupKeeper {
  private let backup: Backup
  private var needsSnapshot: Bool = false
  /// The run, steady time and offset of the last round.
  private var last: (run: BackupObject.Run, at: Int64, cursor: Int64)?
  /// The snapshot and the steady time of the last verification.
  private var verified: (snapshot: BackupObject, at: Int64)?

  private static let pieceBytes: Int = 8 << 20
  /// A new snapshot is worthwhile after this much log, or twice the data if that is more.
  private static let logBytesMax: Int64 = 256 << 20

  private var core: CoreAccess { backup.core }
  private var store: any ObjectStore { backup.store }

  init(_ backup: Backup) { self.backup = backup }

  func step(isLast: Bool) throws(BackupError) {
    guard let session = backup.session.withLock({ $0 }) else { return }
    if !session.hasSnapshot || needsSnapshot && !isLast {
      guard try writeSnapshot(session) else { return }
      (needsSnapshot, last) = (false, nil)
    }
    let settings: BackupSettings = core.get(BackupSettings()) { $0.configuration.backup }
    let period: Int64 = 1000 * Int64(max(1, min(60, settings.keepSeconds / 4, settings.verifySeconds > 0 ? settings.verifySeconds : 60)))
    let growth: Int64 = settings.bytesMax > 0 ? min(Self.logBytesMax, Int64(settings.bytesMax / 4)) : Self.logBytesMax
    guard !isLast, last.map({ $0.run != session.run || Backup.steady - $0.at >= period || session.cursor - $0.cursor > growth }) ?? true
    else { return }
    try keep(session, settings)
    last = (session.run, Backup.steady, session.cursor)
  }

  // MARK: snapshots

  /// Returns false if the run has ended meanwhile.
  private func writeSnapshot(_ session: Backup.Session) throws(BackupError) -> Bool {
    func turn(_ node: NodeCore) -> BackupState.Turn? {
      node.backupTurn().flatMap { $0.number == session.turn && !backup.isAbandoned.isUp ? $0 : nil }
    }
    guard let job: RDBJob = core.get(nil, { turn($0) == nil ? nil : $0.beginBackupSnapshot(now: core.now()) }) else { return false }
    defer { core { $0.engine.release(job.snapshot) } }
    let (offset, time): (Int64, Int64) = (job.snapshot.logOffset, job.snapshot.time)
    var encoder: RDBEncoder = RDBEncoder(job, version: core.get("") { $0.process.identity.compatibleVersion }, isWrapped: true)
    var object: BackupObject = BackupObject(session.run, .part, offsets: (offset, offset), times: (time, time))
    var bytes: [UInt8] = []
    while !encoder.isFinished {
      encoder.next(atLeast: 256 << 10) { bytes.append(contentsOf: $0) }
      guard bytes.count >= Self.pieceBytes, !encoder.isFinished else { continue }
      guard core.get(nil, turn) != nil else { return false }
      try object.write(bytes, to: store)
      object.part += 1
      bytes.removeAll(keepingCapacity: true)
    }
    // The snapshot counts from its last piece on, so everything in it must be committed by then.
    while let present = core.get(nil, turn) {
      guard present.end >= offset else {
        FileClock.sleep(microseconds: 10_000)
        continue
      }
      object.kind = .snapshot
      try object.write(LogSegment(origin: present.origin, marks: [], bytes: bytes).contents, to: store)
      backup.session.withLock { if $0?.run == session.run { $0?.hasSnapshot = true } }
      core.log(.notice, "The backup has a new snapshot: \(encoder.keys) keys at offset \(offset)")
      return true
    }
    return false
  }

  // MARK: upkeep

  private func keep(_ session: Backup.Session, _ settings: BackupSettings) throws(BackupError) {
    var catalog: BackupCatalog = BackupCatalog(try store.list(), source: session.run.source)
    core { [count = catalog.byteCount] in $0.backup.status.byteCount = count }
    guard !isSuperseded(session, catalog) else { return }
    let newest: BackupObject = try verifyIfDue(catalog, session, settings)
    let now: Int64 = core.now()
    for object in catalog.obsolete(oldest: now - 1000 * Int64(settings.keepSeconds), bytesMax: settings.bytesMax) {
      try delete(object.name)
    }
    for object in catalog.temporaries where object.run != session.run { try delete(object.name + BackupObject.temporarySuffix) }
    catalog = BackupCatalog(try store.list(), source: session.run.source)
    for group in catalog.mergeable(before: now - 10_000) where !backup.isAbandoned.isUp { try merge(group) }
    let logged: Int64 = session.cursor - newest.start
    let snapshotBytes: Int = newest.pieces.reduce(0) { $0 + (catalog.objects[$1] ?? 0) }
    let isLong: Bool = logged > max(Self.logBytesMax, 2 * core.get(0) { Int64($0.engine.usedBytes) })
    let isOld: Bool = now - newest.firstTime > 1000 * Int64(min(86_400, settings.keepSeconds / 2))
    let isTooLarge: Bool = settings.bytesMax > 0 && catalog.byteCount > max(settings.bytesMax, snapshotBytes * 3 / 2)
    needsSnapshot = logged > 0 && (isLong || isOld || isTooLarge)
    core { [count = catalog.byteCount] in $0.backup.status.byteCount = count }
  }

  private func delete(_ name: String) throws(BackupError) { if !backup.isAbandoned.isUp { try store.remove(name) } }

  /// Without a quorum, a primary may not know that it has been replaced. It leaves the backup to the other one while that writes.
  private func isSuperseded(_ session: Backup.Session, _ catalog: BackupCatalog) -> Bool {
    guard let newest = catalog.timelines.last, session.run.precedes(newest.run) else { return false }
    let isActive: Bool = session.run.epoch == 0 && core.now() - (newest.tip?.lastTime ?? 0) < 60_000
    backup.session.withLock {
      guard $0?.run == session.run else { return }
      if isActive { $0?.isSuperseded = true } else { $0 = nil }
    }
    return true
  }

  /// Returns the newest snapshot. If it cannot be restored with its log, another one is written.
  private func verifyIfDue(_ catalog: BackupCatalog, _ session: Backup.Session, _ settings: BackupSettings) throws(BackupError)
    -> BackupObject
  {
    do throws(BackupError) {
      guard let plan = try RestorePlan.all(catalog, moment: nil, timeline: session.run.timeline).first else {
        throw BackupError("it is empty")
      }
      if let verified, verified.snapshot == plan.snapshot,
        settings.verifySeconds == 0 || Backup.steady - verified.at < 1000 * Int64(settings.verifySeconds)
      {
        return plan.snapshot
      }
      try BackupVerification.verify(plan, in: store, like: core, isCancelled: backup.isAbandoned)
      verified = (plan.snapshot, Backup.steady)
      core { $0.backup.status.verifiedAt = core.now() }
      return plan.snapshot
    } catch {
      (needsSnapshot, verified) = (true, nil)
      throw BackupError("it cannot be restored: \(error)")
    }
  }

  /// A damaged segment is left as it is, for verification to report.
  private func merge(_ group: [BackupObject]) throws(BackupError) {
    let segments: [LogSegment] = group.compactMap { try? LogSegment($0, from: store) }
    guard segments.count == group.count, let first = group.first, let last = group.last, let origin = segments.last?.origin else {
      return verified = nil
    }
    let merged: BackupObject = BackupObject(
      first.run, last.kind, offsets: (first.start, last.end), times: (first.firstTime, last.lastTime), part: 1)
    try merged.write(
      LogSegment(origin: origin, marks: segments.flatMap(\.marks), bytes: Array(segments.map(\.bytes).joined())).contents, to: store)
    for object in group { try delete(object.name) }
  }
}
