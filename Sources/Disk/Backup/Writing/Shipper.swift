/// Uploads the node's committed log to the backup store, for the duration of one run (see `BackupSession`).
///
/// The log is uploaded in objects called *segments*. When there is no log to upload, the shipper uploads a *heartbeat*
/// object every few seconds, which shows other nodes that this writer is alive. When the data stop changing, the
/// shipper begins an `IdlePeriod`. A range of the log is *idle* if it changes no data, because it holds only pings and
/// Pub/Sub messages.
///
/// At most one upload is in flight at a time. Only the thread that steps the `BackupMachine` uses this class.
final class Shipper {
  private let node: any BackupNode
  private let store: KnownBackupStore
  private let session: BackupSession
  private let plants: BackupPlants
  private(set) var retries: RetrySchedule = RetrySchedule(pauseMax: 5000)
  /// Whether an upload or a listing is in flight.
  private(set) var isBusy: Bool = false
  /// Whether any upload of this run has ended at a transaction boundary. Until then the backup does not count as up to
  /// date, because the log that is being uploaded may predate a restart of the node, so that its age is unknown.
  private(set) var hasReachedTransactionEnd: Bool = false
  private var isTryingRemoval: Bool = false
  private var hasBegunDraining: Bool = false
  /// The steady time at which `step` last checked for log to upload.
  private var checkedLogAt: Int64 = .min / 2
  /// The value of `BackupLeadership.fullSyncs` when the last segment was uploaded. If the node has served another full
  /// sync since then, the next segment is uploaded without delay.
  private var fullSyncs: Int
  /// The offset up to which the log that has not been uploaded is known to change no data, or -1. Uploading that part
  /// of the log is deferred.
  private(set) var idleEnd: Int64 = -1
  /// The offset at which the most recent segment that may change data ends.
  private(set) var changeEnd: Int64
  /// The latest time during an idle period at which the data were known to be unchanged, in milliseconds since 1970.
  private var idleUntil: Int64 = .min

  /// Milliseconds between checks for log to upload.
  private static let period: Int64 = 700
  /// Milliseconds without an upload after which a heartbeat is due.
  private static let heartbeatPeriod: Int64 = 4000

  init(_ node: any BackupNode, store: KnownBackupStore, session: BackupSession, plants: BackupPlants) {
    self.node = node
    self.store = store
    self.session = session
    self.plants = plants
    changeEnd = session.cursor
    fullSyncs = session.leadership.fullSyncs
  }

  private var steady: Int64 { store.calls.steady }

  /// Starts the next upload if one is due. The machine calls this at each step while the node leads.
  func step() {
    if let idlePeriod = session.idlePeriod { continueOrEnd(idlePeriod) }
    guard session.idlePeriod == nil else { return }
    guard !isBusy, retries.isDue(at: steady) else { return }
    let leadership: BackupLeadership = session.leadership
    let isHeartbeatDue: Bool = session.lastUploadBeganAt.map { steady - $0 >= Self.heartbeatPeriod } ?? true
    let hasFullSegment: Bool = leadership.committed - session.cursor >= leadership.rules.segmentBytes
    let isUrgent: Bool = hasFullSegment || leadership.fullSyncs != fullSyncs
    guard isUrgent || steady - checkedLogAt >= Self.period else { return }
    // If this writer has been silent for almost as long as other nodes wait, one of them may have taken over the
    // backup. The store must then be checked before the next upload.
    guard let confirmedAt = session.confirmedAt, steady - confirmedAt < Takeover.writerTimeout - 1000 else {
      return confirmOwnership()
    }
    checkedLogAt = steady
    let hasSegment: Bool = ship(upTo: leadership.committed, includesIdle: isUrgent || isHeartbeatDue)
    if !hasSegment { fullSyncs = leadership.fullSyncs }
    guard !isBusy, !session.isOver else { return }
    guard session.hasSnapshot, leadership.hasLease else { return }
    // A heartbeat states that the backup is complete up to its time. More writes may still happen in the current
    // millisecond, so the heartbeat gets the previous millisecond.
    let time: Int64 = leadership.now - 1
    if isIdlePeriodDue, !store.acceptsRemovals { tryRemoval(at: time) }
    if isIdlePeriodDue, store.acceptsRemovals {
      let offset: Int64 = session.cursor
      write(BackupObject(session.run, kind: .heartbeat, offsets: (offset, offset), times: (time - 1, time)))
    } else if isHeartbeatDue, session.cursor == leadership.logEnd {
      writeHeartbeat(at: time)
    }
  }

  /// Uploads the remaining log up to `end`, and then ends the run. The machine calls this at each step after the node
  /// has lost its leadership or has begun to shut down. A primary without a quorum finishes with a release heartbeat,
  /// which tells its successor to take over without waiting.
  func drain(upTo end: Int64) {
    guard !isBusy else { return }
    guard retries.error == nil || !hasBegunDraining else {
      session.isOver = true
      return
    }
    hasBegunDraining = true
    if ship(upTo: end, includesIdle: true) { return }
    // A last heartbeat records how long the data stayed unchanged during the idle period. Without it, the times in that
    // period would remain unconfirmed if no successor continued the timeline.
    if session.leadership.epoch > 0, idleUntil > session.lastTime { return writeHeartbeat(at: idleUntil) }
    let needsRelease: Bool = session.leadership.epoch == 0 && session.hasSnapshot
    guard needsRelease, !session.isOver else {
      session.isOver = true
      return
    }
    writeHeartbeat(at: session.leadership.now, part: session.isLeading ? BackupObject.released : BackupObject.demoted)
  }

  private func confirmOwnership() {
    isBusy = true
    store.survey { [self] answer in
      isBusy = false
      switch answer {
      case .failure(let error): retries.record(error, at: steady)
      case .success(let catalog): session.confirmOwnership(in: catalog, at: steady)
      }
    }
  }

  // MARK: Idle periods

  private var isIdlePeriodDue: Bool {
    let dueAt: Int64 = session.lastActiveAt + IdlePeriod.delay
    guard steady >= dueAt, !plants.has(.neverRests) else { return false }
    if session.cursor == session.leadership.logEnd { return true }
    // With frequent pings, the uploads never catch up with the end of the log. The writer therefore also goes idle if
    // the remaining log changes no data, and the writer has made one upload since the delay elapsed.
    let hasUploadedSinceDue: Bool = (session.lastUploadBeganAt ?? .min) >= dueAt
    return idleEnd == session.leadership.logEnd && hasUploadedSinceDue
  }

  /// Uploads and removes a token that nobody polls, to learn whether a successor could wake this writer. After a
  /// failure, the writer stays active for another `IdlePeriod.delay`.
  private func tryRemoval(at time: Int64) {
    guard !isTryingRemoval else { return }
    isTryingRemoval = true
    func finish(_ error: BackupError?) {
      isTryingRemoval = false
      if error != nil { session.wake(at: steady) }
    }
    let offset: Int64 = session.cursor
    let token: BackupObject = BackupObject(session.run, kind: .token, offsets: (offset, offset), times: (time, time))
    store.write(token, packed: IdlePeriod.bytes(of: token)) { [self] error in
      guard error == nil else { return finish(error) }
      store.remove([token.name], then: finish)
    }
  }

  private func beginIdlePeriod(after heartbeat: BackupObject) {
    isBusy = true
    store.write(heartbeat.token, packed: IdlePeriod.bytes(of: heartbeat.token)) { [self] error in
      isBusy = false
      if let error { return noteFailure(error) }
      guard steady - session.lastActiveAt >= IdlePeriod.delay else { return }
      session.idlePeriod = IdlePeriod(after: heartbeat, steady: steady)
    }
  }

  private func continueOrEnd(_ idlePeriod: IdlePeriod) {
    let leadership: BackupLeadership = session.leadership
    let mustWake: Bool = idlePeriod.hasLostToken || leadership.fullSyncs != fullSyncs
    guard !mustWake, isLogIdle(upTo: leadership.committed) else { return session.wake(at: steady) }
    idleEnd = leadership.committed
    if leadership.hasLease, leadership.committed == leadership.logEnd { idleUntil = leadership.now - 1 }
    idlePeriod.readTokenIfDue(store.calls)
  }

  /// Returns whether the log between the last upload and `end` changes no data, and is short enough to be deferred.
  private func isLogIdle(upTo end: Int64) -> Bool {
    let start: Int64 = max(session.cursor, idleEnd)
    if end <= start { return true }
    return end - session.cursor < IdlePeriod.idleBytesMax && node.log(start..<end).map(node.changesNothing) == true
  }

  // MARK: Uploading

  /// Starts the upload of the next segment, which ends at or before `end`. A segment that changes no data is deferred,
  /// unless `includesIdle` is true. If the log is no longer usable, the run ends instead.
  ///
  /// - Returns: False if the log has no further complete transaction up to `end`, and true in all other cases.
  private func ship(upTo end: Int64, includesIdle: Bool) -> Bool {
    let start: Int64 = session.cursor
    let segmentBytes: Int64 = session.leadership.rules.segmentBytes
    guard var bounds = node.journal({ $0.nextSegment(after: start, upTo: end, limit: segmentBytes) }) ?? nil else {
      return false
    }
    let bytes: [UInt8]? = node.log(start..<bounds.end)
    // The node's data may have been replaced while the log was being read, for example by a full sync. The bytes would
    // then belong to another log, and must not be uploaded.
    guard node.journal(\.era) == session.era else { return true }
    if let bytes { correctStaleTimes(in: &bounds, bytes: bytes) }
    guard let bytes, hasPlausibleTimes(bounds) else {
      let reason: String = bytes == nil ? "is no longer there" : "has the times of another clock"
      if session.isLeading {
        node.say("The log after offset \(start) \(reason). The backup begins a new timeline.", isWarning: true)
        node.journal { $0.interrupt(isReplica: false) }
      }
      session.isOver = true
      return true
    }
    let isIdle: Bool = bounds.form != .open && node.changesNothing(bytes)
    if isIdle {
      idleEnd = max(idleEnd, bounds.end)
    } else {
      changeEnd = bounds.end
      session.wake(at: steady)
    }
    guard includesIdle || !isIdle else { return true }
    let object: BackupObject = BackupObject(
      session.run, kind: session.hasSnapshot ? .log : .early, offsets: (start, bounds.end),
      times: (bounds.firstTime, bounds.lastTime), part: store.newPart(isIdle ? .plain : bounds.form))
    fullSyncs = session.leadership.fullSyncs
    // If this segment could not hold all of the pending log, the next segment follows without the usual pause.
    let wasCutShort: Bool = bounds.form != .plain || end - start > segmentBytes
    if bounds.end < end, wasCutShort { checkedLogAt = .min / 2 }
    write(object, marks: bounds.marks, bytes: bytes)
    return true
  }

  /// Moves outdated times at the start of a segment forward, if that part of the log changes no data.
  ///
  /// While a node is a follower, it dates the leader's pings with the time of the last real write. That time may be
  /// long before the timeline's last heartbeat. Without this correction, `hasPlausibleTimes` would blame a wrong clock.
  private func correctStaleTimes(in bounds: inout BackupJournal.SegmentBounds, bytes: [UInt8]) {
    let stale: ArraySlice<LogMark> = bounds.marks.prefix { $0.time < session.lastTime - BackupCatalog.clockTolerance }
    guard let last = stale.last, node.changesNothing(Array(bytes.prefix(Int(last.offset - session.cursor)))) else {
      return
    }
    let time: Int64 = min(session.lastTime, bounds.marks.dropFirst(stale.count).first?.time ?? session.leadership.now)
    for index in stale.indices { bounds.marks[index].time = time }
    bounds.firstTime = time
    bounds.lastTime = max(time, bounds.lastTime)
  }

  /// Returns whether the segment's times neither go backward nor lie in the future, within the clock tolerance. The
  /// times can be wrong if the clock of an earlier leader was changed while this node was its follower.
  private func hasPlausibleTimes(_ bounds: BackupJournal.SegmentBounds) -> Bool {
    var previous: Int64 = session.lastTime
    let latest: Int64 = session.leadership.now + (steady - session.leadershipSeenAt) + BackupCatalog.clockTolerance
    return ([bounds.firstTime] + bounds.marks.map(\.time)).allSatisfy { time in
      defer { previous = max(previous, time) }
      return time >= previous - BackupCatalog.clockTolerance && time <= latest
    }
  }

  private func writeHeartbeat(at time: Int64, part: Int64 = 0) {
    let offset: Int64 = session.cursor
    write(BackupObject(session.run, kind: .heartbeat, offsets: (offset, offset), times: (time, time), part: part))
  }

  private func write(_ object: BackupObject, marks: [LogMark] = [], bytes: [UInt8] = []) {
    let beganAt: Int64 = steady
    isBusy = true
    let segment: LogSegment = LogSegment(origin: session.leadership.origin, marks: marks, bytes: bytes)
    store.write(object, segment: segment) { [self] error in
      isBusy = false
      guard !session.isOver else { return }
      if let error { return noteFailure(error) }
      retries.record(nil, at: steady)
      if !plants.has(.ignoresMount) { store.anchor = object.name }
      session.cursor = object.end
      session.lastTime = max(session.lastTime, object.lastTime)
      session.lastUploadBeganAt = beganAt
      if object.form != .open { hasReachedTransactionEnd = true }
      // A successful upload renews this run's ownership, because other nodes see the upload and do not take over. They
      // do ignore uploads to a timeline that has no snapshot yet. That is safe as well: if another node completes a
      // snapshot in the meantime, this run notices it before completing its own snapshot.
      session.confirmedAt = session.confirmedAt.map { max($0, beganAt) }
      session.isOver = object.isRelease
      node.journal { $0.noteUploaded(upTo: object.end, era: session.era) }
      if object.beginsIdlePeriod { beginIdlePeriod(after: object) }
    }
  }

  private func noteFailure(_ error: BackupError) {
    retries.record(error, at: steady)
    if error.kind == .moved { store.anchor = nil }
    session.confirmedAt = nil
    session.wake(at: steady)
  }
}
