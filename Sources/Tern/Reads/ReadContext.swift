internal import Synchronization
internal import TernEngine
internal import TernIndex
package import TernNode

/// The settings for one run of a read closure, above all what its `ReadTrace` must record.
struct ReadNeeds {
  /// The time after which a long run is interrupted, in milliseconds on the steady clock.
  var deadline: Int64 = .max
  /// Whether to record the keys and index ranges that the closure reads.
  var footprint: Bool = false
  /// Whether to record the keys that the closure finds expired.
  var expiredKeys: Bool = false
  /// The milliseconds by which the run's clock is set forward when it decides whether a key has expired. See
  /// `ReadBasis.clockMargin`.
  var clockMargin: Int64 = 0
  var isRerun: Bool = false
}

/// Everything that one run of a read closure has produced, except the closure's return value.
struct ReadReport {
  var error: (any Error)?
  var footprint: ReadFootprint?
  var expired: [[UInt8]] = []
  var isInterrupted: Bool = false
  /// How long the closure ran. This is measured only for the program's closures, and is 0 for Tern's own.
  var nanoseconds: Int = 0
}

/// The state that all reads of one node share. It runs their closures on snapshots, on any thread and without the
/// node's lock. Its properties are thread-safe, unless their comments say that the node's lock guards them.
package final class ReadContext: Sendable {
  package let board: SnapshotBoard
  let changes: ChangeLog
  let views: SnapshotViews = SnapshotViews()
  let modules: NodeModules
  /// The program's record types that this node has checked. nil in a simulation.
  let types: TypeRegistry?
  /// The statistics for each call site in the program. nil in a simulation.
  let profile: CallProfile?
  /// The call-site table of `profile`. It is stored here so that a read can use it without retaining and releasing
  /// `profile`.
  let callSites: CallSiteTable?
  /// The latest position that a read got by asking the primary directly. Reads that tolerate some lag reuse it instead
  /// of asking again.
  let leaderPosition: Mutex<LeaderPosition?> = Mutex(nil)
  let clock: @Sendable () -> Int64
  /// The listeners of this node's observers. Guarded by the node's lock.
  nonisolated(unsafe) let listeners: FootprintListeners = FootprintListeners()
  /// The log position that an observer most recently asked the leader to confirm as committed. Guarded by the node's
  /// lock.
  nonisolated(unsafe) var lastCommitInquiry: HistoryPosition?
  let sharedQueries: SharedQueries = SharedQueries()
  private let coder: any ValueCoder
  private let idleTraces: IdleTraces = IdleTraces()

  /// The caller must hold the node's lock.
  package init(
    _ core: NodeCore, modules: NodeModules, coder: any ValueCoder, types: TypeRegistry?, profile: CallProfile? = nil
  ) {
    self.profile = profile
    callSites = profile?.table
    board = core.program.snapshots.board
    changes = core.program.snapshots.changes.log
    clock = core.engine.monotonicNanoseconds
    self.modules = modules
    self.coder = coder
    self.types = types
  }

  /// Runs `body` once on the snapshot, on the calling thread. An error of `body` is returned in the report.
  func evaluate(
    _ snapshot: PublishedSnapshot, target: ReadTarget, needs: ReadNeeds, on host: some ReadHost,
    _ body: (borrowing Reader) throws -> Void
  ) -> ReadReport {
    let thread: UInt = host.thread
    let trace: ReadTrace = idleTraces.take(for: thread) ?? ReadTrace(like: snapshot.data, context: self)
    trace.begin(
      RecordSnapshot(snapshot, on: board, now: host.wallTime &+ needs.clockMargin, isLocal: true), target: target,
      needs: needs, on: host)
    let callSite: CallSiteHandle? = callSite(of: target, thread: thread)
    trace.callSite = callSite
    let began: Int = callSite == nil ? 0 : CallSiteHandle.now
    var thrown: (any Error)?
    do {
      try host.runClosure(for: target) { slotTracker in
        let engine: Engine = trace.viewer.engine
        let db = try Reader(engine, target.database, coder: coder, tracker: trace.attach(slotTracker))
        try ClosureRun(engine).perform { try body(db) }
      }
    } catch {
      thrown = error
    }
    var report: ReadReport = trace.end()
    report.error = thrown
    if trace.viewer.isReusable {
      idleTraces.add(trace, for: thread)
    } else {
      views.giveBack(trace.viewer.table)
    }
    if let callSite {
      report.nanoseconds = max(1, CallSiteHandle.now &- began)
      callSite.add(1, to: needs.isRerun ? .reruns : .calls)
      callSite.noteRun(nanoseconds: report.nanoseconds)
    }
    return report
  }

  /// The handle with which to record statistics for the read's call site. nil if there is no profile, or if the closure
  /// belongs to Tern itself, in which case the caller measures it with a `CallMeter`.
  @inline(__always)
  func callSite(of target: ReadTarget, thread: UInt) -> CallSiteHandle? {
    target.site.line == 0 ? nil : callSites?.handle(target.site, target.kind, thread: thread)
  }
}
