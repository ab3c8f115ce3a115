/// Writes the committed log of one run, and a heartbeat whenever there is none. If the data stop changing, it begins a
/// `Rest`.
final class Shipper {
  private let node: any BackupNode
  private let place: KnownBackupStore
  private let session: BackupSession
  private let plants: BackupPlants
  private(set) var attempts: Attempts = Attempts(pauseMax: 5000)
  private(set) var isBusy: Bool = false
  /// An upload has reached the end of a transaction. The log before that may be older than a restart, so its lag is
  /// unknown.
  private(set) var hasReachedMark: Bool = false
  private var hasDrained: Bool = false
  private var lookedAt: Int64 = .min / 2
  /// As of the last segment.
  private var fullSyncs: Int
  /// The log up to here changes no data, and is written later.
  private(set) var idleEnd: Int64 = -1
  /// The end of the last segment that may change data.
  private(set) var changeEnd: Int64
  /// The last moment of a rest at which the data were known to be unchanged, in milliseconds since 1970.
  private var idleUntil: Int64 = .min

  private static let period: Int64 = 700
  private static let heartbeatPeriod: Int64 = 4000

  init(_ node: any BackupNode, _ place: KnownBackupStore, _ session: BackupSession, plants: BackupPlants) {
    self.node = node
    self.place = place
    self.session = session
    self.plants = plants
    changeEnd = session.cursor
    fullSyncs = session.turn.fullSyncs
  }

  private var steady: Int64 { place.calls.steady }

  /// While the node leads.
  func step() {
    if let rest = session.rest { continueOrEnd(rest) }
    guard session.rest == nil, !isBusy, attempts.isDue(at: steady) else { return }
    let turn: BackupLeadership = session.turn
    let isSilent: Bool = session.wroteAt.map { steady - $0 >= Self.heartbeatPeriod } ?? true
    let isUrgent: Bool = turn.committed - session.cursor >= turn.rules.segmentBytes || turn.fullSyncs != fullSyncs
    guard isUrgent || steady - lookedAt >= Self.period else { return }
    // After a longer pause, another node may have taken over.
    guard let confirmedAt = session.confirmedAt, steady - confirmedAt < Takeover.silence - 1000 else {
      return confirm()
    }
    lookedAt = steady
    let hasSegment: Bool = ship(upTo: turn.committed, includesIdle: isUrgent || isSilent)
    if !hasSegment { fullSyncs = turn.fullSyncs }
    guard !isBusy, !session.isOver, session.hasSnapshot, turn.hasLease else { return }
    // More writes may follow in this millisecond.
    let time: Int64 = turn.now - 1
    if isRestDue {
      write(BackupObject(session.run, .heartbeat, offsets: (session.cursor, session.cursor), times: (time - 1, time)))
    } else if isSilent, session.cursor == turn.logEnd {
      beat(at: time)
    }
  }

  /// After the node's turn, or at its stop: writes the rest. A primary without a quorum then tells its successor not to
  /// wait.
  func drain(upTo end: Int64) {
    guard !isBusy else { return }
    guard attempts.error == nil || !hasDrained else {
      session.isOver = true
      return
    }
    hasDrained = true
    if ship(upTo: end, includesIdle: true) { return }
    // Confirms the moments of a rest, in case no successor continues the timeline.
    if session.turn.epoch > 0, idleUntil > session.lastTime { return beat(at: idleUntil) }
    guard session.turn.epoch == 0, session.hasSnapshot, !session.isOver else {
      session.isOver = true
      return
    }
    beat(at: session.turn.now, part: session.isLeading ? BackupObject.released : BackupObject.demoted)
  }

  private func confirm() {
    isBusy = true
    place.survey { [self] answer in
      isBusy = false
      switch answer {
      case .failure(let error): attempts.note(error, at: steady)
      case .success(let catalog): session.confirm(catalog, at: steady)
      }
    }
  }

  // MARK: resting

  private var isRestDue: Bool {
    let dueAt: Int64 = session.wokeAt + Rest.delay
    guard steady >= dueAt, !plants.has(.neverRests) else { return false }
    // With frequent pings, the uploads never reach the end of the log.
    return session.cursor == session.turn.logEnd || idleEnd == session.turn.logEnd && session.wroteAt ?? .min >= dueAt
  }

  private func beginRest(after heartbeat: BackupObject) {
    isBusy = true
    place.write(heartbeat.token, packed: heartbeat.token.pack(Array("resting".utf8))) { [self] error in
      isBusy = false
      if let error { return noteFailure(error) }
      if steady - session.wokeAt >= Rest.delay { session.rest = Rest(after: heartbeat, steady: steady) }
    }
  }

  private func continueOrEnd(_ rest: Rest) {
    let turn: BackupLeadership = session.turn
    guard !rest.hasLostToken, turn.fullSyncs == fullSyncs, isIdle(upTo: turn.committed) else {
      return session.wake(at: steady)
    }
    idleEnd = turn.committed
    if turn.hasLease, turn.committed == turn.logEnd { idleUntil = turn.now - 1 }
    rest.readTokenIfDue(place.calls)
  }

  private func isIdle(upTo end: Int64) -> Bool {
    let start: Int64 = max(session.cursor, idleEnd)
    return end <= start
      || end - session.cursor < Rest.idleBytesMax && node.log(start..<end).map(node.changesNothing) == true
  }

  // MARK: writing

  /// Returns false if there is no segment to write.
  private func ship(upTo end: Int64, includesIdle: Bool) -> Bool {
    let start: Int64 = session.cursor
    guard var cut = node.journal({ $0.cut(after: start, upTo: end, limit: session.turn.rules.segmentBytes) }) ?? nil
    else { return false }
    let bytes: [UInt8]? = node.log(start..<cut.end)
    // The data may have been replaced meanwhile.
    guard node.journal(\.era) == session.era else { return true }
    if let bytes { redateIdleStart(of: &cut, bytes) }
    guard let bytes, hasPlausibleTimes(cut) else {
      let reason: String = bytes == nil ? "is no longer there" : "has the times of another clock"
      if session.isLeading {
        node.say("The log after offset \(start) \(reason). The backup begins a new timeline.", isWarning: true)
        node.journal { $0.interrupt(isReplica: false) }
      }
      session.isOver = true
      return true
    }
    let isIdle: Bool = cut.form != .open && node.changesNothing(bytes)
    if isIdle {
      idleEnd = max(idleEnd, cut.end)
    } else {
      changeEnd = cut.end
      session.wake(at: steady)
    }
    guard includesIdle || !isIdle else { return true }
    let object: BackupObject = BackupObject(
      session.run, session.hasSnapshot ? .log : .early, offsets: (start, cut.end), times: cut.times,
      part: place.newPart(isIdle ? .plain : cut.form))
    fullSyncs = session.turn.fullSyncs
    // The rest is written without a pause.
    if cut.end < end, cut.form != .plain || end - start > session.turn.rules.segmentBytes { lookedAt = .min / 2 }
    write(object, marks: cut.marks, bytes: bytes)
    return true
  }

  /// A follower gives beats the time of the last write. That may be long before the timeline's last heartbeat, although
  /// no clock is wrong.
  private func redateIdleStart(of cut: inout BackupJournal.Cut, _ bytes: [UInt8]) {
    let stale: ArraySlice<LogMark> = cut.marks.prefix { $0.time < session.lastTime - BackupCatalog.clockTolerance }
    guard let last = stale.last, node.changesNothing(Array(bytes.prefix(Int(last.offset - session.cursor)))) else {
      return
    }
    let time: Int64 = min(session.lastTime, cut.marks.dropFirst(stale.count).first?.time ?? session.turn.now)
    for index in stale.indices { cut.marks[index].time = time }
    cut.times = (time, max(time, cut.times.1))
  }

  /// The clock of an earlier leader may have been set while this node followed it.
  private func hasPlausibleTimes(_ cut: BackupJournal.Cut) -> Bool {
    var before: Int64 = session.lastTime
    let latest: Int64 = session.turn.now + (steady - session.turnSeenAt) + BackupCatalog.clockTolerance
    return ([cut.times.0] + cut.marks.map(\.time)).allSatisfy { time in
      defer { before = max(before, time) }
      return time >= before - BackupCatalog.clockTolerance && time <= latest
    }
  }

  private func beat(at time: Int64, part: Int64 = 0) {
    write(
      BackupObject(session.run, .heartbeat, offsets: (session.cursor, session.cursor), times: (time, time), part: part))
  }

  private func write(_ object: BackupObject, marks: [LogMark] = [], bytes: [UInt8] = []) {
    let beganAt: Int64 = steady
    isBusy = true
    place.write(object, LogSegment(origin: session.turn.origin, marks: marks, bytes: bytes)) { [self] error in
      isBusy = false
      guard !session.isOver else { return }
      if let error { return noteFailure(error) }
      attempts.note(nil, at: steady)
      if !plants.has(.ignoresMount) { place.anchor = object.name }
      session.cursor = object.end
      session.lastTime = max(session.lastTime, object.lastTime)
      session.wroteAt = beganAt
      if object.form != .open { hasReachedMark = true }
      // Others only see the writes to a timeline that has a snapshot, but they cannot complete a snapshot of their own
      // unseen.
      session.confirmedAt = session.confirmedAt.map { max($0, beganAt) }
      session.isOver = object.isRelease
      node.journal { $0.reached(object.end, era: session.era) }
      if object.isResting { beginRest(after: object) }
    }
  }

  private func noteFailure(_ error: BackupError) {
    attempts.note(error, at: steady)
    if error.kind == .moved { place.anchor = nil }
    session.confirmedAt = nil
    session.wake(at: steady)
  }
}
