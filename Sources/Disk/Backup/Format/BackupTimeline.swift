/// The objects of one timeline that count. Without a quorum, a later run replaces what earlier ones have after its
/// fork. The runs of a quorum only have committed writes, so they agree wherever they overlap.
package struct BackupTimeline: Sendable {
  /// An object up to `end`, which may be before its own.
  package struct Span: Hashable, Sendable {
    package let object: BackupObject
    package let end: Int64
  }

  package let name: String
  /// The newest run.
  package let run: BackupObject.Run
  /// Those with all their pieces, oldest first.
  package private(set) var snapshots: [BackupObject] = []
  /// The segments, by their start.
  package private(set) var spans: [Span] = []
  /// Oldest first.
  package private(set) var heartbeats: [BackupObject] = []
  /// The object that reaches furthest. It changes at least every few seconds while somebody writes, unless it
  /// `isResting`.
  package private(set) var tip: BackupObject?
  /// Its first snapshot was never completed, so there is nothing to restore, and nothing has been lost.
  package let isUnfinished: Bool

  /// - Parameter damaged: objects that are listed, but cannot be used
  init?(_ objects: [BackupObject], damaged: Set<BackupObject>) {
    let usable: Set<BackupObject> = Set(objects).subtracting(damaged)
    let runs: [BackupObject.Run] = Set(usable.map(\.run)).sorted { $0.precedes($1) }
    guard let newest = runs.last else { return nil }
    name = newest.timeline
    run = newest
    let limits: [BackupObject.Run: Int64] = Self.limits(of: runs)
    for object in usable.sorted(by: {
      ($0.start, $0.end, $0.firstTime, $0.part) < ($1.start, $1.end, $1.firstTime, $1.part)
    }) {
      let limit: Int64 = limits[object.run] ?? .max
      guard object.start < limit || object.start == limit && !object.isLog else { continue }
      switch object.kind {
      case .snapshot: if object.pieces.allSatisfy(usable.contains) { snapshots.append(object) }
      case .log, .early: spans.append(Span(object: object, end: min(object.end, limit)))
      case .heartbeat: heartbeats.append(object)
      case .part, .token: break
      }
    }
    isUnfinished = snapshots.isEmpty && heartbeats.isEmpty && !spans.contains { $0.object.kind == .log }
    func rank(_ object: BackupObject) -> (Int64, Int64, Int, Int64, Int64) {
      (object.end, object.run.generation, object.kind == .heartbeat ? 1 : 0, object.lastTime, object.part)
    }
    tip = (snapshots + heartbeats + spans.filter { $0.end == $0.object.end }.map(\.object)).max { rank($0) < rank($1) }
  }

  /// The offset from which each run has been replaced.
  private static func limits(of runs: [BackupObject.Run]) -> [BackupObject.Run: Int64] {
    var limits: [BackupObject.Run: Int64] = [:]
    var anyFork: Int64 = .max
    var forkWithoutQuorum: Int64 = .max
    for run in runs.reversed() {
      limits[run] = run.epoch == 0 ? anyFork : forkWithoutQuorum
      anyFork = min(anyFork, run.fork)
      if run.epoch == 0 { forkWithoutQuorum = anyFork }
    }
    return limits
  }

  /// The objects that may be cut uploads without anything after them saying so.
  var ends: [BackupObject] { snapshots + [tip, spans.max { $0.end < $1.end }?.object].compactMap(\.self) }

  /// False if the writer stopped before its log had reached its newest snapshot. All later writes would depend on that
  /// snapshot alone, which may never have been verified.
  var canBeContinued: Bool {
    guard let newest: BackupObject = snapshots.last else { return false }
    guard tip == newest, let previous: BackupObject = snapshots.dropLast().last else { return true }
    return chain(from: previous.start).last?.end ?? previous.start >= newest.start
  }

  /// From the first snapshot to the writer's last sign of life.
  package var times: ClosedRange<Int64>? {
    guard let first = snapshots.first?.firstTime else { return nil }
    let last: [Int64?] = [
      tip?.lastTime, snapshots.last?.firstTime, spans.last { $0.end == $0.object.end }?.object.lastTime,
    ]
    return first...last.compactMap(\.self).reduce(first, max)
  }

  /// The segments that follow `offset` without a gap.
  package func chain(from offset: Int64) -> [Span] {
    var chain: [Span] = []
    var end: Int64 = offset
    for span in spans where span.end > end {
      guard span.object.start <= end else { break }
      // A merged segment makes its parts superfluous.
      while let last = chain.last, span.object.start <= max(offset, last.object.start) { chain.removeLast() }
      chain.append(span)
      end = span.end
    }
    return chain
  }

  /// The periods in which each moment can be restored. Each ends with a change.
  package var periods: [ClosedRange<Int64>] {
    var periods: [ClosedRange<Int64>] = []
    var end: Int64 = -1
    for snapshot in snapshots {
      guard snapshot.start > end else {
        if let last = periods.last, snapshot.firstTime > last.upperBound {
          periods[periods.count - 1] = last.lowerBound...snapshot.firstTime
        }
        continue
      }
      var period: ClosedRange<Int64> = snapshot.firstTime...snapshot.firstTime
      end = snapshot.start
      for span in chain(from: end) where span.object.form != .open {
        if span.object.form == .untimed, span.object.firstTime > period.upperBound {
          periods.append(period)
          period = span.object.firstTime...span.object.firstTime
        }
        // The times in a replaced segment's name may be those of writes that no longer count.
        period =
          period
          .lowerBound...max(
            period.upperBound, span.end == span.object.end ? span.object.lastTime : span.object.firstTime)
        end = span.end
      }
      periods.append(period)
    }
    return periods
  }
}
