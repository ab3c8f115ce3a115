internal import Synchronization
internal import TernEngine
internal import TernIndex
package import TernNode

/// The notes that a run of a closure must take.
struct ReadNeeds {
  /// Steady milliseconds.
  var deadline: Int64 = .max
  var footprint: Bool = false
  var expiredKeys: Bool = false
  /// `ReadBasis.clockMargin`
  var clockMargin: Int64 = 0
  var isRerun: Bool = false
}

/// The outcome of a run, apart from its value.
struct ReadReport {
  var error: (any Error)?
  var footprint: ReadFootprint?
  var expired: [[UInt8]] = []
  var isInterrupted: Bool = false
  var isPremature: Bool = false
  /// 0 unless the closure is the program's.
  var nanoseconds: Int = 0
}

/// What the reads of one node share. It runs their closures on snapshots, on any thread and without the node's lock.
package final class ReadContext: Sendable {
  package let board: SnapshotBoard
  let changes: ChangeLog
  let views: SnapshotViews = SnapshotViews()
  let modules: NodeModules
  /// nil in a simulation.
  let types: TypeRegistry?
  /// nil in a simulation.
  let profile: CallProfile?
  /// The table of `profile`, without a reference to count.
  let places: CallSiteTable?
  let leaderSight: Mutex<LeaderPosition?> = Mutex(nil)
  let clock: @Sendable () -> Int64
  /// Used under the node's lock.
  nonisolated(unsafe) let watches: FootprintListeners = FootprintListeners()
  /// The position whose commit an observer has asked about last. Used under the node's lock.
  nonisolated(unsafe) var inquired: HistoryPosition?
  let sharedQueries: SharedQueries = SharedQueries()
  private let coder: any ValueCoder
  private let idle: IdleTraces = IdleTraces()

  /// Call this under the node's lock.
  package init(
    _ core: NodeCore, modules: NodeModules, coder: any ValueCoder, types: TypeRegistry?, profile: CallProfile? = nil
  ) {
    self.profile = profile
    places = profile?.table
    board = core.program.snapshots.board
    changes = core.program.snapshots.changes.log
    clock = core.engine.monotonicNanoseconds
    self.modules = modules
    self.coder = coder
    self.types = types
  }

  func evaluate(
    _ snapshot: PublishedSnapshot, _ target: ReadTarget, _ needs: ReadNeeds, on host: some ReadHost,
    _ body: (borrowing Reader) throws -> Void
  ) -> ReadReport {
    let thread: UInt = host.thread
    let trace: ReadTrace = idle.take(for: thread) ?? ReadTrace(like: snapshot.data, self)
    trace.begin(
      RecordSnapshot(snapshot, on: board, now: host.wallTime &+ needs.clockMargin, isLocal: true), target, needs,
      on: host)
    let place: CallSiteHandle? = place(of: target, thread: thread)
    trace.place = place
    let began: Int = place == nil ? 0 : CallSiteHandle.now
    var thrown: (any Error)?
    do {
      try host.runClosure(for: target) { checked in
        try body(try Reader(trace.viewer.engine, target.database, coder: coder, watch: trace.attach(checked)))
      }
    } catch {
      thrown = error
    }
    var report: ReadReport = trace.end()
    report.error = thrown
    if trace.viewer.isReusable {
      idle.add(trace, for: thread)
    } else {
      views.giveBack(trace.viewer.table)
    }
    if let place {
      report.nanoseconds = max(1, CallSiteHandle.now &- began)
      place.add(1, to: needs.isRerun ? .reruns : .calls)
      place.noteRun(nanoseconds: report.nanoseconds)
    }
    return report
  }

  /// nil for a closure of Tern's own, whose caller has a `CallMeter`.
  @inline(__always)
  func place(of target: ReadTarget, thread: UInt) -> CallSiteHandle? {
    target.site.line == 0 ? nil : places?.handle(target.site, target.kind, thread: thread)
  }
}
