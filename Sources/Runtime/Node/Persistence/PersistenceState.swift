internal import TernEngine
internal import TernFormats
internal import TernReplication

/// Why an RDB file is written. `stop-writes-on-bgsave-error` and most fields of INFO concern only the first kind.
enum SaveKind {
  /// BGSAVE, or a save point.
  case background
  /// SAVE or a shutdown. The caller gets the error.
  case foreground
  /// FLUSHALL, since the file still has the removed data.
  case flush
}

/// RDB files: the save under way, requests for the next one, results of earlier ones, and what was loaded.
package final class PersistenceState: NodePart {
  /// A client whose reply depends on a save.
  enum Waiter {
    /// SAVE: the reply is the result.
    case save(Session)
    /// FLUSHALL: the reply exists, and is held until the file is written.
    case flush(Session)
  }

  /// A save under way.
  struct Save {
    let kind: SaveKind
    let job: RDBJob
    /// Milliseconds since 1970.
    let startedAt: Int64
    /// The changes that the file contains.
    let changes: Int64
    let waiters: [Waiter]

    /// A client waits for this very file.
    var isAwaited: Bool { waiters.contains { if case .save = $0 { true } else { false } } }
  }

  private(set) var current: Save?
  /// Clients for the next save, whose snapshot will contain their writes.
  private var waiting: [Waiter] = []
  /// BGSAVE SCHEDULE, or a save point that was reached while another file was being written.
  var isScheduled = false
  /// The file has data that FLUSHALL has removed.
  @exclusivity(unchecked) private(set) var needsFlush = false
  package private(set) var last = LastSave()
  /// Successful ones; FLUSHALL's do not count.
  package private(set) var saves: Int64 = 0
  var progress: SaveProgress? { didSet { last.retiredBytes = progress?.retiredBytesMax ?? last.retiredBytes } }
  var loaded = LoadedData()
  var snapshots = SnapshotJobs()
  var savePoints: SavePoints = SavePoints([])
  var stopsWritesOnError: Bool = false
  /// The changes that `engine.dirty` no longer counts.
  private var savedChangeCount: Int64 = 0
  /// For DUMP. Its buffers are large, so they are reused.
  private var payloadWriter = RDBWriter()

  init(_ engine: Engine, _ effects: EffectList, now: Int64) {
    // Save points count from the start, as if the data had just been saved.
    last.time = now / 1000
    last.savedAt = engine.steadyTime
    super.init(engine, effects)
  }

  package var job: RDBJob? { current?.job }
  package var isSaving: Bool { current != nil }
  package var isSavingInBackground: Bool { current?.kind == .background }
  /// `rdb_bgsave_in_progress`. As in Redis, this includes a full sync while its snapshot is being sent.
  package var writesRDB: Bool { isSavingInBackground || snapshots.hasGroups }
  /// Clients wait for the next save.
  var isAwaited: Bool { !waiting.isEmpty }
  /// `stop-writes-on-bgsave-error`.
  var refusesWrites: Bool { !last.succeeded && stopsWritesOnError && !savePoints.points.isEmpty }

  func wait(_ session: Session) {
    engine.block(session, .host("save"))
    waiting.append(.save(session))
  }

  func waitForFlush(_ session: Session) { waiting.append(.flush(session)) }

  /// Whether a scheduled save, or one that a save point requires, must start now.
  func takeDueSave() -> Bool {
    if isScheduled {
      isScheduled = false
      return true
    }
    let seconds: Int64 = steadyTime / 1000
    guard last.succeeded || seconds - last.attemptedAt / 1000 > 5 else { return false }
    for point in savePoints.points
    where engine.dirty >= Int64(point.changes) && seconds - last.savedAt / 1000 > Int64(point.seconds) {
      log(.notice, "\(point.changes) changes in \(point.seconds) seconds. Saving...")
      return true
    }
    // Without writes, a save point may never be reached.
    guard refusesWrites else { return false }
    log(.notice, "Writes are refused since the last save has failed. Saving...")
    return true
  }

  /// Starts the save that everything in `waiting` waits for.
  func begin(_ kind: SaveKind, _ job: RDBJob, now: Int64) {
    if kind == .background { last.attemptedAt = steadyTime }
    current = Save(kind: kind, job: job, startedAt: now, changes: engine.dirty, waiters: waiting)
    (needsFlush, waiting) = (false, [])
    effects.append(.save(job))
  }

  /// Returns the clients to answer; nil if no save was under way.
  func finish(_ job: RDBJob, bytes: Int, failure: String?, now: Int64) -> [Waiter]? {
    progress = nil
    guard let save = current.take() else { return nil }
    if save.kind == .background { last.seconds = (now - save.startedAt) / 1000 }
    if let failure, job.isCancelled.isUp {
      log(.notice, "The RDB file that was being written is given up: \(failure)")
      // Their clients wait for the next save, which has the present data.
      waiting = save.waiters + waiting
      if save.kind == .flush { needsFlush = true }
      return []
    }
    if let failure {
      log(.warning, "Error saving DB on disk: \(failure)")
      if save.kind == .background { last.succeeded = false }
      return save.waiters
    }
    noteSaved(changes: save.changes)
    (last.succeeded, last.time, last.bytes) = (true, now / 1000, bytes)
    last.savedAt = steadyTime
    last.logOffset = job.snapshot.logOffset
    last.megabytesPerSecond = Double(bytes) / Double(max(1, now - save.startedAt)) / 1000
    if save.kind != .flush { saves += 1 }
    log(.notice, "DB saved on disk")
    if save.kind == .background { log(.notice, "Background saving terminated with success") }
    return save.waiters
  }

  /// FLUSHALL was executed. Returns whether the file will be replaced.
  func noteFlush() -> Bool {
    let replacesFile = !savePoints.points.isEmpty
    // Without save points, clients of SAVE still get their file.
    if let save = current, save.kind != .flush, replacesFile || !save.isAwaited { save.job.isCancelled.raise() }
    guard replacesFile else { return false }
    needsFlush = true
    // The driver takes the effects after this event, which starts the save.
    log(.verbose, "The keyspace was flushed: the RDB file is rewritten")
    return true
  }

  /// Such a save begins again after a load, whereas one that clients wait for would begin at once.
  var canCancelSave: Bool { isSavingInBackground && !isAwaited && !needsFlush }

  /// All data were replaced, so a file with the old data must not be completed.
  func supersedeSave() {
    current?.job.isCancelled.raise()
    if isSavingInBackground { isScheduled = true }
  }

  func resetStatistics() {
    saves = 0
    snapshots.resetForkCount()
  }

  /// The reply of DUMP for this entry.
  func payload(of entry: Entry, compresses: Bool, fieldExpiries: RDBWriter.FieldExpiries = .redis) -> [UInt8] {
    payloadWriter.options.fieldExpiries = fieldExpiries
    payloadWriter.options.compression = compresses
    return ValuePayload.encode(entry, with: &payloadWriter)
  }

  /// Grows with every change of the data. Unlike `engine.dirty`, a save does not reset it.
  var changeCount: Int64 { savedChangeCount + engine.dirty }

  func noteSaved(changes: Int64) {
    let count: Int64 = min(changes, engine.dirty)
    engine.dirty -= count
    savedChangeCount += count
  }
}

/// The results of earlier saves, for INFO and save points.
package struct LastSave {
  /// When the last one succeeded, in seconds since 1970.
  package var time: Int64 = 0
  /// When the last one succeeded, in `steadyTime`.
  var savedAt: Int64 = 0
  /// When the last one in the background began, in `steadyTime`.
  var attemptedAt: Int64 = 0
  /// The result of the last save in the background.
  package var succeeded = true
  var seconds: Int64 = -1
  var bytes = 0
  var megabytesPerSecond = 0.0
  /// The most memory that the snapshot held for replaced data.
  var retiredBytes = 0
  /// The end of the log at its snapshot; nil if only an earlier run can have written the file.
  var logOffset: Int64?
}

/// The contents of the files at the start.
struct LoadedData {
  var keys = 0
  var expiredKeys = 0
  /// Where the data are in their history. The first REPLICAOF uses it.
  var resumePoint: UpstreamMachine.ResumePoint?
  /// The same, for the backup.
  var position: (replid: String, offset: Int64)?
  /// The histories that the files have continued, until the node adopts its history from them.
  var ancestors: [FormerHistory] = []
  /// The history of a restored backup, and the offset up to which the node has its writes.
  var restored: FormerHistory?
}
