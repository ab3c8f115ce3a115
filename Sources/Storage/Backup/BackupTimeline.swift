/// The objects of one timeline that count: a later run replaces what earlier ones have after its fork.
package struct BackupTimeline: Sendable {
  /// A segment up to `end`, which may be before its own.
  package struct Span: Hashable, Sendable {
    package let object: BackupObject
    package let end: Int64
  }

  package let name: String
  /// The newest run.
  package let run: BackupObject.Run
  /// Complete ones, oldest first.
  package private(set) var snapshots: [BackupObject] = []
  /// By their start.
  package private(set) var spans: [Span] = []

  init?(_ objects: [BackupObject]) {
    let runs: [BackupObject.Run] = Set(objects.map(\.run)).sorted { $0.precedes($1) }
    guard let newest = runs.last else { return nil }
    (name, run) = (newest.timeline, newest)
    var limits: [BackupObject.Run: Int64] = [:]
    var limit: Int64 = .max
    for run in runs.reversed() {
      limits[run] = limit
      limit = min(limit, run.fork)
    }
    for object in objects.sorted(by: { ($0.start, $0.end, $0.firstTime) < ($1.start, $1.end, $1.firstTime) }) {
      let limit: Int64 = limits[object.run] ?? .max
      if object.kind == .snapshot, object.start <= limit { snapshots.append(object) }
      if object.isLog, object.start < limit { spans.append(Span(object: object, end: min(object.end, limit))) }
    }
  }

  /// Its first snapshot was never completed, so there is nothing to restore, and nothing has been lost.
  package var isUnfinished: Bool { snapshots.isEmpty && !spans.contains { $0.object.kind == .log } }

  /// The object that reaches furthest.
  package var tip: BackupObject? { (snapshots + spans.filter { $0.end == $0.object.end }.map(\.object)).max { $0.end < $1.end } }

  package var times: ClosedRange<Int64>? {
    guard let first = snapshots.first?.firstTime, let last = tip?.lastTime else { return nil }
    return first...max(first, last)
  }

  /// The segments that follow `offset` without a gap, and the first one after a gap.
  package func chain(from offset: Int64) -> (spans: [Span], afterGap: Span?) {
    var chain: [Span] = []
    var end: Int64 = offset
    for span in spans where span.end > end {
      guard span.object.start <= end else { return (chain, span) }
      // A merged segment makes its parts superfluous.
      while let last = chain.last, span.object.start <= last.object.start { chain.removeLast() }
      chain.append(span)
      end = span.end
    }
    return (chain, nil)
  }

  /// The periods in which each moment can be restored.
  package var periods: [ClosedRange<Int64>] {
    var periods: [ClosedRange<Int64>] = []
    var end: Int64 = -1
    for snapshot in snapshots where snapshot.start > end {
      let last: Span? = chain(from: snapshot.start).spans.last
      end = last?.end ?? snapshot.start
      let times: [Int64] = snapshots.filter { (snapshot.start...end).contains($0.start) }.map(\.firstTime) + [last?.object.lastTime ?? 0]
      periods.append(snapshot.firstTime...max(snapshot.firstTime, times.max() ?? 0))
    }
    return periods
  }
}
