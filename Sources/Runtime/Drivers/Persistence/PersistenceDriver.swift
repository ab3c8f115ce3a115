internal import Synchronization
internal import TernBackup
package import TernEngine
package import TernFormats
package import TernNode

/// The blocking part of a node's persistence: loads the data at the start, saves RDB files, and makes the append-only
/// file follow the log. Carries out the file effects of `NodeCore`, each on its own thread, and reports back under the
/// node's lock.
///
/// Order of calls: `loadAtStart`, then `handle` and `logAdvanced` from any thread, then `shutdown` once. None may be
/// made under the node's lock.
package final class PersistenceDriver: @unchecked Sendable {
  let core: CoreAccess
  let fileSystem: any FileSystem
  private let state = HostLock()
  /// Held while data is loaded.
  private let loadLock = HostLock()
  private var threads: Threads?
  private var isOver = false
  private var inspections: [EndSignal] = []
  let locks: DataFileLocks
  let loggedSnapshots: LoggedSnapshotRecorder
  private let isStepped: Bool
  let doorbell = Doorbell()
  let written = WrittenOffset()
  /// Set when the driver stops. Long operations then end early.
  let isCancelled = Flag()
  let digestPace: DigestPace = DigestPace()

  struct Threads {
    let saver: Worker
    let aof: AOFWriter
  }

  /// - Parameters:
  ///   - withCore: runs its argument once with the core, under the node's lock, and returns; afterwards the host
  ///     carries out the effects. Must not wait for a thread that may itself wait for this driver.
  ///   - log: prints a line
  ///   - now: milliseconds since 1970
  ///   - isStepped: uses no threads: `step` does everything in the order of the calls, so that a run can be repeated
  ///     exactly
  package init(
    withCore: @escaping @Sendable ((NodeCore) -> Void) -> Void, fileSystem: any FileSystem,
    log: @escaping @Sendable (LogLevel, String) -> Void, clock: HostClock = .system,
    now: (@Sendable () -> Int64)? = nil,
    isStepped: Bool = false
  ) {
    core = CoreAccess(withCore, log: log, clock: clock, now: now)
    self.fileSystem = fileSystem
    self.isStepped = isStepped
    locks = DataFileLocks(core, fileSystem)
    loggedSnapshots = LoggedSnapshotRecorder(core, fileSystem)
  }

  deinit { shutdown() }

  // MARK: start

  /// Fills the node from the disk: from the append-only file if `appendonly` is on and there is one, else from the
  /// RDB file. Meanwhile the node answers -LOADING. Blocks. When it throws, the node must not serve.
  package func loadAtStart() throws(StartError) { _ = try loadAtStart(restoring: nil) }

  /// Returns what the data have of a backup.
  func loadAtStart(restoring restoration: Restoration?) throws(StartError) -> BackupClaims {
    let claims: BackupClaims
    loadLock.lock()
    let configuration = core.get(Configuration()) { $0.configuration }
    do throws(StartError) {
      // Must come first, as writes that are executed now would be in no file.
      core { $0.beginLoading(totalBytes: 0, now: core.now()) }
      try startThreads()
      // As with Redis, several servers without persistence may start in one directory. A server with an append-only
      // file writes snapshots on request.
      if configuration.appendonly { try locks.lock(.log, configuration) }
      if configuration.appendonly || !configuration.savePoints.points.isEmpty {
        try locks.lock(.snapshot, configuration)
      }
      if configuration.ternDurability == .quorum { try locks.lock(.promises, configuration) }
      claims = try loadOrRestore(configuration, restoration)
      core { $0.finishLoading(now: core.now()) }
    } catch {
      loadLock.unlock()
      shutdown()
      let advice = DirectoryAdvice(setting: configuration.directorySetting)
      throw error.adding(advice, directory: configuration.dataDirectory)
    }
    loadLock.unlock()
    return claims
  }

  private func startThreads() throws(StartError) {
    let started = state.withLock {
      if isOver { return false }
      if threads != nil { return true }
      guard let saver = Worker(isStepped: isStepped, yields: true) else { return false }
      let writer: AOFWriter? = AOFWriter(
        core, fileSystem, doorbell, written, locks, snapshots: loggedSnapshots, isStepped: isStepped)
      guard let aof = writer else {
        saver.end()
        return false
      }
      threads = Threads(saver: saver, aof: aof)
      return true
    }
    if !started { throw StartError("Fatal: cannot create background threads") }
  }

  /// The positions of the log's bytes in the increments of the append-only file.
  var logIndex: AOFLogIndex? { aof?.files.index }

  /// The kinds of work. Each one has a thread.
  package enum Part: CaseIterable, Sendable {
    /// One iteration of the loop that appends to the append-only file.
    case log
    /// An fsync of everysec.
    case sync
    /// The base of a rewrite.
    case base
    /// An RDB file, or a reload.
    case save
  }

  /// Does the next part of such work, for a driver without threads. Returns false if there was none.
  @discardableResult
  package func step(_ part: Part) -> Bool {
    guard let threads = state.withLock({ threads }) else { return false }
    switch part {
    case .log:
      threads.aof.step()
      return true
    case .sync: return threads.aof.syncer.worker.step()
    case .base: return threads.aof.rewriter.worker.step()
    case .save: return threads.saver.step()
    }
  }

  var aof: AOFWriter? { state.withLock { threads?.aof } }

  // MARK: effects

  /// Starts `effect` if it concerns files, and returns whether it does. The result is reported to the core later.
  package func handle(_ effect: NodeEffect) -> Bool {
    let threads = state.withLock { isOver ? nil : self.threads }
    switch effect {
    case .startAOF:
      threads?.aof.post(.start)
      // After a full sync, the log is on but outdated. The snapshot is listed anyway, so that a replica can start after
      // a crash during the rewrite.
      threads?.saver.run { self.loggedSnapshots.recordIfLogIsOn() }
    case .stopAOF: threads?.aof.post(.stop)
    case .rewriteAOF: threads?.aof.post(.rewrite)
    case .reloadLog(let end): if let aof = threads?.aof { aof.post(.run { self.reloadLog(upTo: end, aof.files) }) }
    case .aofSettingsChanged: threads?.aof.post(.wake)
    case .inspect(let inspection): inspect(inspection, threads)
    case .save(let job):
      guard let threads else {
        core { $0.saveFinished(job, keys: 0, failure: "the server is shutting down", now: core.now()) }
        return true
      }
      threads.saver.run { self.save(job) }
    case .reload(let session, let kind):
      let session = SessionReference(session: session)
      guard let threads else {
        core { $0.completeHostWait(session.session, failure: "ERR the server is shutting down", now: core.now()) }
        return true
      }
      threads.saver.run { self.reload(session, kind) }
    default: return false
    }
    return true
  }

  /// Runs `body` on the saver's thread, after the saves that were ordered before. Does nothing after `shutdown`.
  func onSaverThread(_ body: @escaping @Sendable () -> Void) { state.withLock { threads }?.saver.run(body) }

  /// Runs long work on a thread of its own, which `shutdown` waits for. Returns false if there is none.
  func inspect(_ body: @escaping @Sendable () -> Void) -> Bool {
    state.withLock {
      guard !isOver, let threads else { return false }
      if isStepped {
        threads.saver.run(body)
        return true
      }
      let end: EndSignal = EndSignal()
      let isRunning: Bool = BackgroundThread.run(yields: true) {
        body()
        end.set()
      }
      if isRunning { inspections = inspections.filter { !$0.isSet } + [end] }
      return isRunning
    }
  }

  /// The log may have grown. Call this after commands were executed, without the lock. It costs an atomic load if the
  /// thread that writes the append-only file is awake or off.
  package func logAdvanced() {
    // The doorbell is only open if there is a thread to wake.
    if doorbell.isSilent { return }
    ring()
  }

  /// Has the log synced now, and does not wait for that.
  func requestSync() { aof?.post(.flush(Outcome())) }

  private func ring() { if doorbell.claim() { aof?.post(.wake) } }

  /// Whether the log up to `offset` must still be written before replies are sent.
  @inline(__always)
  package func owesLog(upTo offset: Int64) -> Bool { !written.covers(offset) }

  /// Like `logAdvanced`, for threads that are about to send replies. When it returns, the log up to `offset` is in the
  /// append-only file, though perhaps not synced. If the disk delays writes, it does not wait for that.
  package func writeLog(upTo offset: Int64) {
    if isStepped { logAdvanced() } else { aof?.writeBeforeReplies(upTo: offset) }
  }

  /// Writes and syncs the whole log, ends the threads and releases the files. Cancels saves that are under way. Blocks.
  /// A second call does nothing.
  package func shutdown() {
    isCancelled.raise()
    loadLock.withLock {}
    let threads = state.withLock {
      isOver = true
      defer { self.threads = nil }
      return self.threads
    }
    for inspection in state.withLock({ inspections }) { inspection.wait() }
    if let threads {
      threads.saver.end()
      threads.aof.end()
    }
    locks.releaseAll()
  }
}

/// Whether the AOF thread has to be woken for new log bytes. The thread checks the log after it opens the door, under
/// the node's lock. So it sees everything that was appended by threads that found the door shut.
final class Doorbell: Sendable {
  /// True if the thread is awake, or does not append.
  private let silent = Atomic(true)
  @inline(__always) var isSilent: Bool { silent.load(ordering: .relaxed) }
  /// Returns true for one of the callers that find it open.
  func claim() -> Bool { !silent.exchange(true, ordering: .acquiringAndReleasing) }
  func open() { silent.store(false, ordering: .releasing) }
  func shut() { silent.store(true, ordering: .releasing) }
}

/// Carries a session to another thread, which only hands it back under the lock.
struct SessionReference: @unchecked Sendable { let session: Session }

extension Configuration {
  var aofStore: AOFStore.Configuration { logFiles(tag: String(FileClock.processID)) }
}
