internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernPersistence

/// Writes the committed log to the backup while this node leads. It continues the backup if its own log contains the backup's end, and begins
/// a new timeline otherwise.
final class BackupShipper {
  private let backup: Backup
  private var identity: BackupIdentity
  private let index: AOFLogIndex?
  /// Steady times.
  private var lookedAt: Int64 = .min / 2
  private var writtenAt: Int64 = .min / 2
  /// The log after the backup's end is gone.
  private var hasGap: Bool = false
  /// As of the last segment.
  private var fullSyncs: Int = 0

  private static let periodMilliseconds: Int64 = 700
  /// For a log that only has heartbeats and messages.
  private static let idleMilliseconds: Int64 = 20_000
  private static let segmentBytes: Int64 = 4 << 20
  private static let segmentBytesMax: Int64 = 64 << 20

  private var core: CoreAccess { backup.core }

  init(_ backup: Backup, _ identity: BackupIdentity, _ index: AOFLogIndex?) {
    self.backup = backup
    self.identity = identity
    self.index = index
  }

  func step(isLast: Bool) throws(BackupError) {
    while !backup.isAbandoned.isUp {
      guard let turn = core.get(nil, { $0.backupTurn() }) else { return endRun() }
      guard let session = backup.session.withLock({ $0 }), session.turn == turn.number else {
        endRun()
        guard try beginRun() else { return }
        continue
      }
      guard !session.isSuperseded else { throw BackupError("another node writes this backup too, and has begun later") }
      guard try ship(session, turn, isUrgent: isLast) else { return }
    }
  }

  private func endRun() {
    guard let session = backup.session.withLock({ $0.take() }) else { return }
    core {
      $0.backup.reached(nil, turn: session.turn)
      $0.backup.status.isWriting = false
    }
  }

  // MARK: a new run

  /// Returns false if this node may not write yet.
  private func beginRun() throws(BackupError) -> Bool {
    let listing: [String: Int] = try backup.store.list()
    // The lease comes after the listing, so that a later leader sees at least as much, and chooses no lower generation.
    guard let turn = core.get(nil, { $0.backupTurn(needsLease: true) }) else { return false }
    let source: String = try source(in: BackupCatalog(listing), turn)
    try identity.adopt(source)
    let catalog: BackupCatalog = BackupCatalog(listing, source: source)
    var run: BackupObject.Run = .init(
      source: source, timeline: BackupIdentity.randomName(), generation: (catalog.timelines.last?.run.generation ?? 0) + 1,
      epoch: turn.epoch,
      fork: turn.end)
    var hasSnapshot: Bool = false
    if !hasGap, !turn.needsTimeline, let newest = catalog.newest, !newest.snapshots.isEmpty, let tip = newest.tip, tip.end <= turn.end,
      tip.lastTime <= core.now() + BackupCatalog.clockTolerance, relation(to: tip).continues
    {
      (run.timeline, run.fork, hasSnapshot) = (newest.name, tip.end, true)
    }
    hasGap = false
    backup.session.withLock { [run, hasSnapshot] in
      $0 = Backup.Session(run: run, turn: turn.number, hasSnapshot: hasSnapshot, cursor: run.fork)
    }
    core {
      $0.backup.reached(run.fork, turn: turn.number)
      $0.backup.status.isWriting = true
    }
    core.log(.notice, "The backup \(hasSnapshot ? "continues" : "begins") the timeline \(run.timeline) at offset \(run.fork)")
    backup.keeperOrders.post(false)
    return true
  }

  private func source(in catalog: BackupCatalog, _ turn: BackupState.Turn) throws(BackupError) -> String {
    if let known = identity.source, catalog.sources.contains(known) { return known }
    for timeline in catalog.timelines.reversed().prefix(8) {
      if timeline.run.source == turn.origin.cluster || timeline.tip.map({ relation(to: $0).isRelated }) == true {
        return timeline.run.source
      }
    }
    guard let foreign = catalog.newest else {
      return turn.epoch > 0 && turn.origin.cluster.count == 16 ? turn.origin.cluster : identity.source ?? BackupIdentity.randomName()
    }
    throw BackupError(
      "its place has the backup of another node or cluster (\(foreign.run.source)). Restore from that with --restore, or choose another tern-backup-dir"
    )
  }

  /// An object that cannot be read is not continued.
  private func relation(to tip: BackupObject) -> (isRelated: Bool, continues: Bool) {
    guard let origin = (try? LogSegment(tip, from: backup.store))?.origin else { return (false, false) }
    return core.get((false, false)) { $0.relation(to: tip, origin) }
  }

  // MARK: segments

  /// Writes a segment if one is due. Returns whether another may follow at once.
  private func ship(_ session: Backup.Session, _ turn: BackupState.Turn, isUrgent: Bool) throws(BackupError) -> Bool {
    let (start, now): (Int64, Int64) = (session.cursor, Backup.steady)
    guard isUrgent || turn.end - start >= Self.segmentBytes || now - lookedAt >= Self.periodMilliseconds else { return false }
    let marks: [LogMark] = core.get([]) { $0.backup.marks(after: start, upTo: turn.end, limit: Self.segmentBytes) }
    guard let first = marks.first, let last = marks.last else { return false }
    guard last.offset - start <= Self.segmentBytesMax, let bytes = log(start..<last.offset, turn: turn.number) else {
      hasGap = core.get(false) { $0.backupTurn()?.number == turn.number }
      if hasGap { core.log(.warning, "The log after offset \(start) cannot be backed up in pieces any more. A new snapshot follows.") }
      endRun()
      return true
    }
    if !isUrgent, turn.fullSyncs == fullSyncs, now - writtenAt < Self.idleMilliseconds, Self.changesNothing(bytes) {
      lookedAt = now
      core { $0.backup.status.idleEnd = last.offset }
      return false
    }
    let object: BackupObject = BackupObject(
      session.run, session.hasSnapshot ? .log : .early, offsets: (start, last.offset), times: (first.time, last.time))
    try object.write(LogSegment(origin: turn.origin, marks: marks, bytes: bytes).contents, to: backup.store)
    let isBehind: Bool = turn.end - start > Self.segmentBytes
    (writtenAt, fullSyncs) = (now, turn.fullSyncs)
    if !isBehind { lookedAt = now }
    backup.session.withLock { $0?.cursor = last.offset }
    core { $0.backup.reached(last.offset, turn: turn.number) }
    return isBehind
  }

  /// From memory, a megabyte for each turn of the lock, or from the append-only file. nil if neither has it.
  private func log(_ range: Range<Int64>, turn: Int) -> [UInt8]? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(range.count)
    while bytes.count < range.count {
      let (offset, before): (Int64, Int) = (range.lowerBound + Int64(bytes.count), bytes.count)
      let limit: Int = min(1 << 20, range.count - bytes.count)
      core { $0.engine.log.withBytes(from: offset, limit: limit) { bytes.append(contentsOf: $0) } }
      if bytes.count == before { bytes += (try? index?.read(from: offset, limit: limit)) ?? [] }
      guard bytes.count > before else { return nil }
    }
    // The data may have been replaced meanwhile.
    return core.get(false) { $0.backupTurn()?.number == turn } ? bytes : nil
  }

  private static func changesNothing(_ bytes: [UInt8]) -> Bool {
    guard bytes.count < 64 << 10 else { return false }
    var parser: AOFParser = AOFParser()
    parser.append(bytes)
    while let event = try? parser.next() {
      guard case .command(let words) = event, let name = words.first.map({ String(decoding: $0, as: UTF8.self).uppercased() }),
        ["PUBLISH", "PING", "SELECT", "REPLCONF"].contains(name)
      else { return false }
    }
    return parser.validByteCount == bytes.count
  }
}
