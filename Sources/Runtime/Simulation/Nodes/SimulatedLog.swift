internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernQuorum
internal import TernReplication

/// The append-only file of a simulated node: the real `AOFStore`, used in steps as in Sources/Runtime/Drivers. It
/// handles disk errors in the same way: failed writes are repeated after a second, and files in doubt are replaced by
/// new ones from the data in memory.
///
/// Times are the node's wall clock's milliseconds.
final class SimulatedLog {
  private static let retryMilliseconds: Int64 = 1_000

  private let files: any FileSystem
  private var store: AOFStore
  private let version: String
  private var announced = ("", "")
  /// The log's name at the position where `pending` begins.
  private var logID = ""
  /// Taken from the log, and not in the file yet.
  private var pending: [UInt8] = []
  /// The file has to begin by selecting this database, which was the log's current one.
  private var owedSelect: [UInt8]?
  private(set) var rewrite: (job: RDBJob, base: AOFRewrite)?
  /// Bytes are in the file that no sync covers.
  private(set) var isUnsynced = false
  /// Why writes are refused.
  private(set) var failure: String?
  private var hasFailed = false
  /// Nothing is appended before this time.
  var retryAt: Int64?
  private var restartAt: Int64?
  private var restartFailures = 0
  /// nil until `noteBacklog` is called.
  private(set) var backlog: DiskBacklog?

  /// Loads the files into `core`, and begins to append.
  init(_ disk: SimulatedDisk, _ opened: AOFStore, into core: NodeCore, now: Int64) throws {
    files = disk.files
    core.startLogging()
    version = core.process.identity.compatibleVersion
    store = opened
    store.index = AOFLogIndex(files)
    if store.isEmpty {
      try createFirst(core, now)
    } else {
      let (scan, database): (AOFLogScan, Int) = try replay(core, upTo: .max, now)
      if let id = scan.replicationID {
        core.noteFormerIDs(scan.formerIDs)
        core.adoptLoggedHistory(
          epoch: scan.historyEpoch, id: id, start: scan.start, offset: scan.offset, streamDatabase: database)
        store.index?.adopt(scan.increments)
        core.adoptLoadedCheckpoints(scan, log: store.index?.readToEnd(from: scan.marks.first ?? scan.offset) ?? [])
      }
      core.finishLoading(now: now)
      store.historyEpoch = AOFLogScan.epoch(in: core.logID)
      try store.startAppending(logOffset: core.engine.log.endOffset)
      if store.isIncrementEmpty { owedSelect = AOFLogScan.select(database) }
    }
    _ = store.takeNotices()
    logID = core.logID
    try announce()
    core.aofStarted(currentBytes: store.currentByteCount, baseBytes: store.rewriteBaseByteCount, now: now)
  }

  private func createFirst(_ core: NodeCore, _ now: Int64) throws {
    let base = try store.beginRewrite(format: .rdb, snapshotOffset: core.engine.log.endOffset, onServerStart: true)
    let job = core.makeFirstBase(now: now)
    defer { core.engine.release(job.snapshot) }
    try write(job, to: base)
    try store.finishRewrite(base)
  }

  private func write(_ job: RDBJob, to base: AOFRewrite) throws {
    var encoder = RDBEncoder(job, version: version)
    var bytes: [UInt8] = []
    while !encoder.isFinished { encoder.next(atLeast: 1 << 16) { bytes.append(contentsOf: $0) } }
    try base.write(bytes)
    try base.seal()
  }

  func reload(_ core: NodeCore, upTo end: Int64, now: Int64) {
    while core.engine.reclaim(steps: 10_000) {}
    do {
      let (scan, database): (AOFLogScan, Int) = try replay(core, upTo: end, now)
      core.reloaded(upTo: scan.offset, database: database, failure: nil, now: now)
    } catch {
      core.reloaded(upTo: 0, database: 0, failure: "\(error)", now: now)
    }
  }

  /// Reads the files to find out, whatever the node believes.
  func canReload(upTo end: Int64) -> Bool {
    guard failure == nil, restartAt == nil, rewrite == nil, let plan: AOFLoadPlan = try? store.loadPlan() else {
      return false
    }
    var replay: AOFReplay = AOFReplay(files, plan, chunkByteCount: 16 << 10)
    replay.isReadOnly = true
    return (try? scan(&replay, AOFLogScan(), upTo: end) { _, _, _ in })?.offset == end
  }

  private func scan(
    _ replay: inout AOFReplay, _ scan: AOFLogScan, upTo limit: Int64,
    _ apply: (AOFReplay.Event, (file: String, offset: Int), _ mark: Int64?) throws -> Void
  )
    throws -> AOFLogScan
  {
    var scan: AOFLogScan = scan
    while !scan.stops(at: limit, position: replay.position.offset), let event = try replay.next() {
      let end = if case .endOfFile = event { replay.endOfFile } else { replay.position.offset }
      scan.note(event, position: end, lineBytes: replay.annotationByteCount)
      try apply(event, replay.position, scan.mark(position: replay.position.offset))
    }
    return scan
  }

  /// Also returns the selected database.
  private func replay(_ core: NodeCore, upTo limit: Int64, _ now: Int64) throws -> (AOFLogScan, Int) {
    let plan = try store.loadPlan()
    core.beginLoading(totalBytes: Int64(plan.byteCount), now: now)
    var replay = AOFReplay(files, plan, chunkByteCount: 16 << 10)
    replay.isReadOnly = limit < .max
    let session = core.openLoader()
    var keys = core.engine.stageKeyspace()
    var database = 0
    defer {
      core.engine.discard(keys)
      core.closeLoader(session)
    }
    let scan: AOFLogScan = try scan(&replay, core.checkpointScan(for: plan), upTo: limit) { event, position, mark in
      func execute(_ arguments: [[UInt8]]) throws {
        if let reason = core.load(arguments, session) {
          throw AOFError(.malformed, file: position.file, offset: position.offset, reason)
        }
      }
      if case .rdb(let event) = event { try keys.simulateDefinitions(event) }
      switch event {
      case .file(let file): if file.byteCount > 0 { session.databaseIndex = 0 }
      case .rdb(.selectDB(let index)): database = index
      case .rdb(.key(let key)):
        if case .corrupt(let reason) = keys.insert(key, into: database) { throw CommandError(reason) }
      case .rdb(.aux(let name, let value)): core.noteQuorumField(String(decoding: name, as: UTF8.self), value: value)
      case .rdb(.end):
        core.engine.install(keys)
        keys = core.engine.stageKeyspace()
      case .command(let arguments): try execute(arguments)
      case .transaction(let commands): for arguments in commands { try execute(arguments) }
      case .rdb, .keys, .fileRead, .timestamp, .annotation, .endOfFile: break
      }
      if let mark { core.takeLoadedCheckpoint(at: mark, loader: session) }
    }
    return (scan, session.databaseIndex)
  }

  // MARK: appending

  /// Whether the file can take new log bytes.
  func isFollowing(_ now: Int64) -> Bool { store.isAppending && restartAt == nil && (retryAt ?? now) <= now }
  /// Whether there are bytes to append or sync, apart from new ones in the node's log.
  var hasWork: Bool { isUnsynced || !pending.isEmpty }
  /// Whether it is time to start new files.
  func isRestartDue(_ now: Int64) -> Bool { (restartAt ?? .max) <= now }

  /// Whether an operation has failed since the last call; the node was informed and has effects.
  func takeFailure() -> Bool {
    defer { hasFailed = false }
    return hasFailed
  }

  /// Appends the log bytes that are not in the file yet.
  func follow(_ core: NodeCore, now: Int64) {
    guard isFollowing(now) else { return }
    retryAt = nil
    if pending.isEmpty {
      logID = core.logID
      _ = core.takeAOFBytes(into: &pending, limit: .max)
    }
    guard !pending.isEmpty, append(core, now), core.quorum != nil else { return }
    core.aofWritten(upTo: store.writtenOffset)
  }

  private func append(_ core: NodeCore, _ now: Int64) -> Bool {
    do throws(AOFError) {
      try announce()
      try store.append(pending)
    } catch {
      failed(error, core, now)
      return false
    }
    backlog?.bytes += pending
    pending = []
    isUnsynced = true
    noteSolved(core, now)
    return true
  }

  /// Tells the node which part of the log the files have.
  func noteBacklog(_ core: NodeCore) {
    guard store.isAppending else { return }
    var backlog: DiskBacklog = self.backlog.take() ?? DiskBacklog(start: store.writtenOffset)
    backlog.dropUnlisted(before: core.downstream.lowestCursor)
    _ = core.noteDiskLog((backlog.start, backlog.listedStart, backlog.end))
    self.backlog = backlog
  }

  /// Records which part of which log follows.
  private func announce() throws(AOFError) {
    if let select = owedSelect {
      try store.appendUncounted(select)
      owedSelect = nil
    }
    guard let file = store.currentFileName, announced != (logID, file) else { return }
    try store.appendUncounted(AOFLogScan.line(logID, store.writtenOffset))
    announced = (logID, file)
    store.historyEpoch = AOFLogScan.epoch(in: logID)
  }

  func sync(_ core: NodeCore, now: Int64) {
    guard store.isAppending, restartAt == nil else { return }
    do throws(AOFError) {
      try store.sync()
    } catch {
      return failed(error, core, now)
    }
    isUnsynced = false
    report(core, now)
  }

  private func report(_ core: NodeCore, _ now: Int64) {
    _ = store.takeNotices()
    core.aofMoved(
      syncedOffset: store.syncedOffset, currentBytes: store.currentByteCount, baseBytes: store.rewriteBaseByteCount,
      writeFailure: failure, now: now)
  }

  /// An append or a sync failed.
  private func failed(_ error: AOFError, _ core: NodeCore, _ now: Int64) {
    hasFailed = true
    failure = error.message
    report(core, now)
    if case .writeFailed = store.health, store.isAppending {
      retryAt = now + Self.retryMilliseconds
      return
    }
    core.aofBroke(error.message)
    pending = []
    isUnsynced = false
    restartLater(now)
  }

  /// The disk takes writes again.
  private func noteSolved(_ core: NodeCore, _ now: Int64) {
    guard failure != nil, store.health == .healthy, store.isAppending else { return }
    failure = nil
    retryAt = nil
    hasFailed = true
    report(core, now)
  }

  // MARK: rewriting

  /// Starts new files from the data in memory, because the data was replaced or the files are in doubt. The old ones
  /// stay valid until the new ones are complete.
  func beginAnew(_ core: NodeCore, now: Int64) {
    guard !truncateIfRequested(core, now), !core.lacksData else { return }
    retryAt = nil
    cancelRewrite("it was restarted", core, now)
    // The call above may have scheduled the restart that happens now.
    restartAt = nil
    if store.isAppending { try? store.close() }
    announced = ("", "")
    owedSelect = nil
    backlog = nil
    pending = []
    isUnsynced = false
    beginRewrite(core, now, mayGoOn: false)
  }

  private func truncateIfRequested(_ core: NodeCore, _ now: Int64) -> Bool {
    guard let cut: Truncation = core.pendingTruncation,
      (try? store.truncate(to: cut.end.offset, historyEpoch: cut.end.historyEpoch)) == true,
      core.aofTruncated(cut, now: now)
    else { return false }
    owedSelect = AOFLogScan.select(cut.database)
    backlog = nil
    pending = []
    isUnsynced = false
    report(core, now)
    return true
  }

  /// BGREWRITEAOF or an automatic rewrite.
  func beginRewriting(_ core: NodeCore, now: Int64) {
    if core.pendingTruncation != nil { beginAnew(core, now: now) }
    guard rewrite == nil, restartAt == nil else { return }
    follow(core, now: now)
    guard restartAt == nil else { return }
    beginRewrite(core, now, mayGoOn: true)
  }

  private func beginRewrite(_ core: NodeCore, _ now: Int64, mayGoOn: Bool) {
    guard let (job, isFresh) = core.beginAOFRewrite(rest: &pending, now: now) else { return }
    logID = core.logID
    do throws(AOFError) {
      if isFresh, mayGoOn { throw AOFError(.misuse, file: "", "the data was replaced") }
      if !isFresh, !pending.isEmpty, !append(core, now) {
        throw AOFError(.failedBefore, file: store.currentFileName ?? "", failure ?? "cannot write the log")
      }
      let base = try store.beginRewrite(format: .rdb, snapshotOffset: job.snapshot.logOffset)
      rewrite = (job, base)
      isUnsynced = false
      owedSelect = AOFLogScan.select(job.streamDatabase)
      try announce()
    } catch {
      if rewrite != nil { cancelRewrite(error.message, core, now) } else { rewriteOver(job, error.message, core, now) }
    }
  }

  /// Writes the new base file and installs it, unless the node postpones or discards the rewrite.
  func finishRewriting(_ base: AOFRewrite, _ core: NodeCore, now: Int64) {
    guard let rewrite, rewrite.base === base else { return }
    switch core.verdict(onBaseAt: rewrite.job.snapshot.logOffset) {
    case .install: break
    case .awaitCommit: return
    case .discard(let reason, _): return cancelRewrite(reason, core, now)
    }
    do {
      try write(rewrite.job, to: base)
      try store.finishRewrite(base)
    } catch {
      return cancelRewrite("\(error)", core, now)
    }
    self.rewrite = nil
    restartFailures = 0
    backlog?.listedStart = rewrite.job.snapshot.logOffset
    rewriteOver(rewrite.job, nil, core, now)
    noteSolved(core, now)
  }

  private func cancelRewrite(_ reason: String, _ core: NodeCore, _ now: Int64) {
    guard let rewrite else { return }
    self.rewrite = nil
    store.abortRewrite()
    rewriteOver(rewrite.job, reason, core, now)
  }

  private func rewriteOver(_ job: RDBJob, _ failure: String?, _ core: NodeCore, _ now: Int64) {
    var canGoOn = store.isAppending
    if case .failed = store.health { canGoOn = false }
    core.aofRewriteFinished(job, failure: failure, syncedOffset: store.syncedOffset, canGoOn: canGoOn, now: now)
    report(core, now)
    guard failure != nil else { return }
    hasFailed = true
    if !canGoOn { restartLater(now) }
  }

  /// At once the first time, then at growing intervals.
  private func restartLater(_ now: Int64) {
    guard restartAt == nil else { return }
    restartAt = now + (restartFailures == 0 ? 0 : min(60_000, 1_000 << Int64(min(restartFailures - 1, 6))))
    restartFailures += 1
  }

  /// The node ends: everything that was logged is written and synced, if the disk takes it.
  func close(_ core: NodeCore, now: Int64) {
    if restartAt != nil || core.pendingTruncation != nil { beginAnew(core, now: now) }
    if let rewrite { finishRewriting(rewrite.base, core, now: now) }
    retryAt = nil
    follow(core, now: now)
    sync(core, now: now)
    if store.isAppending, restartAt == nil { try? store.close() }
  }
}
