internal import TernEngine
internal import TernIndex
internal import TernNode

/// The state of one consumer of a live result. Writers only mark its watch; all other work is the consumer's.
///
/// ```
/// idle ── a change touches the footprint ──▶ run on the snapshot at P ──▶ watch the new footprint ── P is committed ──▶ deliver ──▶ idle
///                                                  ▲──────────── a failover has undone P ────┘
/// ```
///
/// A result need not wait for P if no uncommitted change touches its footprint.
///
/// One task uses it at a time, as its iterator cannot be shared.
final class Observer: @unchecked Sendable {
  /// - Parameter changed: the ids of the records that have changed since the last delivery; nil if anything else may
  ///   have
  typealias Body = (borrowing Reader, _ changed: ByteStrings?) throws -> Void

  private struct Run {
    /// Until the footprint is watched. The node logs its changes while it has a snapshot.
    var snapshot: PublishedSnapshot?
    /// The result depends on the commit of this position.
    let position: HistoryPosition?
    var report: ReadReport
  }

  private enum Step {
    case run(ReadBasis, HistoryPosition, changed: ByteStrings?)
    case deliver((any Error)?)
    /// Without the signal: for a moment.
    case wait(WakeSignal?, asking: ProgramCall? = nil)
  }

  private let target: ReadTarget
  let watch: FootprintListener = FootprintListener()
  /// The node that has the watch.
  private var reads: (any ReadHost)?
  /// The changes that were taken from the watch have not led to a delivery.
  private var isOutdated: Bool = true
  /// The closure must run even if nothing has changed. Used under the node's lock.
  private var isRunRequested: Bool = false
  private let share: FairShare = FairShare()

  init(_ target: ReadTarget = ReadTarget()) {
    var target: ReadTarget = target
    target.kind = .observe
    self.target = target
  }

  deinit { leave() }

  private func leave() {
    guard let reads: any ReadHost = reads.take() else { return }
    reads.underLock { [watch, context = reads.context] core in
      context.watches.remove(watch)
      if context.watches.isEmpty { core.program.snapshots.changes.observer = nil }
    }
  }

  /// Makes the present or the next call of `next` run its closure without a change. Any task may call this.
  func requestRun(on reads: any ReadHost) {
    reads.underLock { [self] _ in
      isRunRequested = true
      watch.wake.take()?()
    }
  }

  /// Returns when `body` has a new result that no failover can undo; false if the node has stopped.
  nonisolated(nonsending) func next(on host: any RecordHost, _ body: Body) async throws -> Bool {
    guard host is NodeRecordHost, SlotLocks.isTaskInPool else { return try await nextHere(on: host, body) }
    return try await withTaskExecutorPreference(share) { try await nextHere(on: host, body) }
  }

  private nonisolated(nonsending) func nextHere(on host: any RecordHost, _ body: Body) async throws -> Bool {
    var run: Run?
    var round: Int = 0
    while true {
      try Task.checkCancellation()
      let step: Step
      do { step = try await host.whenUnlocked { try visit(try host.reads, &run) } } catch let error as TernError
        where Self.passes(error)
      {
        step = .wait(nil)
      }
      switch step {
      case .run(let basis, let position, let changed): run = try evaluate(basis, at: position) { try body($0, changed) }
      case .deliver(let error):
        if let error { throw error }
        isOutdated = false
        return true
      case .wait(let signal, let inquiry):
        if let inquiry { reads?.relay(inquiry) }
        guard try await host.wait(for: signal, round: round) else { return false }
        round += 1
      }
    }
  }

  private func evaluate(_ basis: ReadBasis, at position: HistoryPosition, _ body: (borrowing Reader) throws -> Void)
    throws -> Run
  {
    let reads: any ReadHost = try Node.result(reads)
    let report: ReadReport = reads.context.evaluate(basis.snapshot, target, ReadNeeds(footprint: true), on: reads, body)
    var needsCommit: Bool = true
    if case .since(let mark) = basis.uncommitted, let footprint: ReadFootprint = report.footprint {
      needsCommit = footprint.isTouched(by: reads.context.changes.changes(from: mark, to: basis.snapshot.mark))
    }
    return Run(snapshot: basis.snapshot, position: needsCommit ? position : nil, report: report)
  }

  /// The node starts, loads, or has lost its primary.
  private static func passes(_ error: TernError) -> Bool {
    [.notRunning, .loading, .refused, .unavailable].contains(error.code)
  }

  private func visit(_ present: any ReadHost, _ run: inout Run?) throws -> Step {
    let isNew: Bool = present !== reads
    if isNew {
      leave()
      run = nil
      isOutdated = true
    }
    return try present.withNode { core, now in
      if isNew {
        reads = present
        present.context.watches.set(watch, ReadFootprint())
        core.program.snapshots.changes.observer = present.context.watches.note
      }
      if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw TernError(refusal) }
      return conclude(&run, core, present.context) ?? begin(core)
    }
  }

  // MARK: under the node's lock

  private func begin(_ core: NodeCore) -> Step {
    let ids: ByteStrings? = watch.takeChanges()
    guard isOutdated || isRunRequested || ids?.count != 0 else {
      let signal = WakeSignal()
      watch.wake = { signal.set() }
      return .wait(signal)
    }
    isRunRequested = false
    defer { isOutdated = true }
    return .run(core.takePresent(), core.position, changed: isOutdated ? nil : ids)
  }

  /// Returns nil if the closure has not run yet, or if a failover has rolled back the data that it read.
  private func conclude(_ pending: inout Run?, _ core: NodeCore, _ context: ReadContext) -> Step? {
    guard var run: Run = pending.take() else { return nil }
    let mark: ChangeLog.Mark? = run.snapshot.take()?.mark
    core.program.snapshots.releaseReturned()
    if run.report.isPremature || (run.report.error as? TernError)?.code == .loading {
      core.engine.derived.build(steps: 1)
      return .wait(nil)
    }
    if let mark, let footprint: ReadFootprint = run.report.footprint.take(), footprint != watch.footprint {
      context.watches.set(watch, footprint)
      // The watch has compared the changes since the snapshot with the former footprint.
      _ = watch.takeChanges()
      let missed: ChangeSet = context.changes.changes(from: mark, to: core.program.snapshots.changes.end)
      if footprint.isTouched(by: missed), !ReadPlants.has(.watchesLate) { watch.note(nil) }
    }
    guard let position: HistoryPosition = run.position else { return .deliver(run.report.error) }
    guard let isCommitted: Bool = core.isConfirmed(position) else { return nil }
    if isCommitted || ReadPlants.has(.deliversEarly) { return .deliver(run.report.error) }
    pending = run
    let signal = WakeSignal()
    core.program.positions.awaitMovement { signal.set() }
    // One inquiry serves all observers that wait for this position or an earlier one.
    if let asked: HistoryPosition = context.inquired, asked.replid == position.replid, asked.offset >= position.offset {
      return .wait(signal)
    }
    context.inquired = position
    return .wait(signal, asking: core.inquiry(about: position))
  }
}
