/// Writes the committed log of one run, and a heartbeat whenever there is none.
final class Shipper {
  private let node: any BackupNode
  private let place: BackupPlace
  private let session: BackupSession
  private let plants: BackupPlants
  private(set) var attempts: Attempts = Attempts(pauseMax: 5000)
  private(set) var isBusy: Bool = false
  private var hasDrained: Bool = false
  private var lookedAt: Int64 = .min / 2
  /// As of the last segment.
  private var fullSyncs: Int
  /// The log up to here changes no data, and is written later.
  private(set) var idleEnd: Int64 = -1

  private static let period: Int64 = 700
  private static let heartbeatPeriod: Int64 = 4000

  init(_ node: any BackupNode, _ place: BackupPlace, _ session: BackupSession, plants: BackupPlants) {
    self.node = node
    self.place = place
    self.session = session
    self.plants = plants
    fullSyncs = session.turn.fullSyncs
  }

  private var steady: Int64 { place.calls.steady }

  /// While the node leads.
  func step() {
    guard !isBusy, attempts.isDue(at: steady) else { return }
    let turn: BackupTurn = session.turn
    let isSilent: Bool = session.wroteAt.map { steady - $0 >= Self.heartbeatPeriod } ?? true
    let isUrgent: Bool = turn.committed - session.cursor >= turn.rules.segmentBytes || turn.fullSyncs != fullSyncs
    guard isUrgent || steady - lookedAt >= Self.period else { return }
    // After a longer pause, another node may have taken over.
    guard let confirmedAt = session.confirmedAt, steady - confirmedAt < Takeover.silence - 1000 else { return confirm() }
    lookedAt = steady
    let hasSegment: Bool = ship(upTo: turn.committed, includesIdle: isUrgent || isSilent)
    if !hasSegment { fullSyncs = turn.fullSyncs }
    guard !hasSegment, isSilent, session.hasSnapshot, turn.hasLease, session.cursor == turn.logEnd else { return }
    // More writes may follow in this millisecond.
    beat(at: turn.now - 1)
  }

  /// After the node's turn, or at its stop: writes the rest. A primary without a quorum then tells its successor not to wait.
  func drain(upTo end: Int64) {
    guard !isBusy else { return }
    guard attempts.error == nil || !hasDrained else { return session.isOver = true }
    hasDrained = true
    if ship(upTo: end, includesIdle: true) { return }
    guard session.turn.epoch == 0, session.hasSnapshot, !session.isOver else { return session.isOver = true }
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

  /// Returns false if there is no segment to write.
  private func ship(upTo end: Int64, includesIdle: Bool) -> Bool {
    let start: Int64 = session.cursor
    guard let cut = node.journal({ $0.cut(after: start, upTo: end, limit: session.turn.rules.segmentBytes) }) ?? nil else { return false }
    let bytes: [UInt8]? = node.log(start..<cut.end)
    // The data may have been replaced meanwhile.
    guard node.journal(\.era) == session.era else { return true }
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
    if isIdle { idleEnd = cut.end }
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
    write(BackupObject(session.run, .heartbeat, offsets: (session.cursor, session.cursor), times: (time, time), part: part))
  }

  private func write(_ object: BackupObject, marks: [LogMark] = [], bytes: [UInt8] = []) {
    let beganAt: Int64 = steady
    isBusy = true
    place.write(object, LogSegment(origin: session.turn.origin, marks: marks, bytes: bytes)) { [self] error in
      isBusy = false
      guard !session.isOver else { return }
      attempts.note(error, at: steady)
      guard error == nil else {
        if error?.kind == .moved { place.anchor = nil }
        return session.confirmedAt = nil
      }
      if !plants.has(.ignoresMount) { place.anchor = object.name }
      session.cursor = object.end
      session.lastTime = max(session.lastTime, object.lastTime)
      session.wroteAt = beganAt
      // Others only see the writes to a timeline that has a snapshot, but they cannot complete a snapshot of their own unseen.
      session.confirmedAt = session.confirmedAt.map { max($0, beganAt) }
      session.isOver = object.isRelease
      node.journal { $0.reached(object.end, era: session.era) }
    }
  }
}
