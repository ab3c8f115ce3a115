internal import TernEngine
internal import TernIndex
internal import TernNode

/// Reruns a read closure for one consumer of a live result, whenever a change touches the closure's footprint: the keys
/// and index ranges that it read last time. Writers only notify the observer's listener. All other work is done on the
/// consumer's task.
///
/// ```
/// idle ── a change touches the footprint ──▶ run on the snapshot at position P ◀───┐
///  ▲                                                      │                        │ a failover
///  │                                                      ▼                        │ has undone P
///  └── deliver ◀── P is committed ────────── listen for the new footprint ─────────┘
/// ```
///
/// A result need not wait for the commit of P if no uncommitted change touches its footprint.
///
/// Only one task uses an observer at a time, because its iterator cannot be shared. The node's lock guards `listener`
/// and `isRunRequested`.
final class Observer: @unchecked Sendable {
  /// The closure that an observer runs.
  ///
  /// - Parameter changed: the ids of the records that have changed since the last delivered result, or nil if the
  ///   changes are not known that precisely
  typealias Body = (borrowing Reader, _ changed: ByteStrings?) throws -> Void

  /// One execution of the closure, whose result has not been delivered yet.
  private struct Run {
    /// The snapshot that the closure read. It is kept until the listener has the new footprint, because the node keeps
    /// logging its changes while a snapshot exists.
    var snapshot: PublishedSnapshot?
    /// The log position that must be committed before the result is delivered. nil if the closure read no uncommitted
    /// data.
    let position: HistoryPosition?
    var report: ReadReport
  }

  private enum Step {
    case run(ReadBasis, HistoryPosition, changed: ByteStrings?)
    case deliver((any Error)?)
    /// Wait until the signal is set, or sleep briefly if there is no signal. If `asking` is set, first send that call
    /// to the leader.
    case wait(WakeSignal?, asking: ProgramCall? = nil)
  }

  private let target: ReadTarget
  let listener: FootprintListener = FootprintListener()
  /// The node with which `listener` is registered. nil before the first run.
  private var reads: (any ReadHost)?
  /// Whether the last delivered result is out of date, or none has been delivered yet. This is set when changes are
  /// taken from the listener, and cleared when a result is delivered.
  private var isOutdated: Bool = true
  /// Whether the closure must run even if no data have changed. Guarded by the node's lock.
  private var isRunRequested: Bool = false
  private let share: FairShare = FairShare()

  init(_ target: ReadTarget = ReadTarget()) {
    var target: ReadTarget = target
    target.kind = .observe
    self.target = target
  }

  deinit { unregister() }

  private func unregister() {
    guard let reads: any ReadHost = reads.take() else { return }
    reads.underLock { [listener, context = reads.context] core in
      context.listeners.remove(listener)
      if context.listeners.isEmpty { core.program.snapshots.changes.observer = nil }
    }
  }

  /// Makes the current or the next call of `next` run its closure even if no data have changed. Any task may call this.
  func requestRun(on reads: any ReadHost) {
    reads.underLock { [self] _ in
      isRunRequested = true
      listener.wake.take()?()
    }
  }

  /// Waits until `body` has produced a new result that no failover can undo, and returns true. Returns false if the
  /// node has stopped.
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
      do {
        step = try await host.whenUnlocked { try visit(try host.reads, run: &run) }
      } catch let error as TernError where Self.isTemporary(error) {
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
    let report: ReadReport = reads.context.evaluate(
      basis.snapshot, target: target, needs: ReadNeeds(footprint: true), on: reads, body)
    var needsCommit: Bool = true
    if case .since(let mark) = basis.uncommitted, let footprint: ReadFootprint = report.footprint {
      needsCommit = footprint.isTouched(by: reads.context.changes.changes(from: mark, to: basis.snapshot.mark))
    }
    return Run(snapshot: basis.snapshot, position: needsCommit ? position : nil, report: report)
  }

  /// Whether the observer should retry after this error: the node is starting, is loading its data, or has lost its
  /// primary.
  private static func isTemporary(_ error: TernError) -> Bool {
    [.notRunning, .loading, .refused, .unavailable].contains(error.code)
  }

  /// Takes the node's lock and decides the next step. If `current` is not the node that was observed so far, as after a
  /// restart, the listener moves to it.
  private func visit(_ current: any ReadHost, run: inout Run?) throws -> Step {
    let isNew: Bool = current !== reads
    if isNew {
      unregister()
      run = nil
      isOutdated = true
    }
    return try current.withNode { core, now in
      if isNew {
        reads = current
        current.context.listeners.set(listener, ReadFootprint())
        core.program.snapshots.changes.observer = current.context.listeners.note
      }
      if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw TernError(refusal) }
      return conclude(&run, on: core, context: current.context) ?? begin(core)
    }
  }

  // MARK: under the node's lock

  /// Starts a run if the data have changed or a run was requested. Otherwise waits for the next change.
  private func begin(_ core: NodeCore) -> Step {
    let ids: ByteStrings? = listener.takeChanges()
    let needsRun: Bool = isOutdated || isRunRequested || ids?.count != 0
    guard needsRun else {
      let signal = WakeSignal()
      listener.wake = { signal.set() }
      return .wait(signal)
    }
    isRunRequested = false
    defer { isOutdated = true }
    return .run(core.takePresent(), core.position, changed: isOutdated ? nil : ids)
  }

  /// Gives the listener the footprint of the finished run, and decides whether to deliver its result or to wait.
  /// Returns nil if the closure has not run yet, or if a failover has rolled back the data that it read.
  private func conclude(_ pending: inout Run?, on core: NodeCore, context: ReadContext) -> Step? {
    guard var run: Run = pending.take() else { return nil }
    let mark: ChangeLog.Mark? = run.snapshot.take()?.mark
    core.program.snapshots.releaseReturned()
    if (run.report.error as? TernError)?.code == .loading {
      core.engine.derived.build(steps: 1)
      return .wait(nil)
    }
    if let mark, let footprint: ReadFootprint = run.report.footprint.take(), footprint != listener.footprint {
      context.listeners.set(listener, footprint)
      // Changes made since the snapshot were compared with the old footprint. Discard those matches, and compare the
      // same changes with the new footprint, so that none is missed.
      _ = listener.takeChanges()
      let missed: ChangeSet = context.changes.changes(from: mark, to: core.program.snapshots.changes.end)
      if footprint.isTouched(by: missed), !ReadPlants.has(.watchesLate) { listener.note(nil) }
    }
    guard let position: HistoryPosition = run.position else { return .deliver(run.report.error) }
    guard let isCommitted: Bool = core.isConfirmed(position) else { return nil }
    if isCommitted || ReadPlants.has(.deliversEarly) { return .deliver(run.report.error) }
    pending = run
    let signal = WakeSignal()
    core.program.positions.awaitMovement { signal.set() }
    // One question to the leader serves all observers that wait for the commit of that position or of an earlier
    // position.
    if let asked: HistoryPosition = context.lastCommitInquiry {
      let coversPosition: Bool = asked.replid == position.replid && asked.offset >= position.offset
      if coversPosition { return .wait(signal) }
    }
    context.lastCommitInquiry = position
    return .wait(signal, asking: core.inquiry(about: position))
  }
}
