/// The snapshot and the segments that make the state of one moment.
package struct RestorePlan: Sendable {
  package let snapshot: BackupObject
  private let spans: [BackupTimeline.Span]
  private let moment: Int64
  /// The compressed size of each object.
  package let sizes: [BackupObject: Int]
  package var byteCount: Int { sizes.values.reduce(0, +) }

  /// The ways to restore `moment`, the shortest first. If a snapshot is damaged, an earlier one may do. There is at least one.
  package static func all(_ catalog: BackupCatalog, moment: Int64?, timeline name: String?) throws(BackupError) -> [RestorePlan] {
    let timeline: BackupTimeline = try catalog.timeline(for: moment, named: name)
    let limit: Int64 = moment ?? .max
    var plans: [RestorePlan] = []
    var problem: String = "the timeline \(timeline.name) has lost its snapshot"
    let snapshots: [BackupObject] = timeline.snapshots.filter { $0.firstTime <= limit }
    for snapshot in snapshots.reversed() {
      let (spans, afterGap): ([BackupTimeline.Span], BackupTimeline.Span?) = timeline.chain(from: snapshot.start)
      let (end, time): (Int64, Int64) = (spans.last?.end ?? snapshot.start, spans.last?.object.lastTime ?? snapshot.firstTime)
      if let next = afterGap?.object.start ?? timeline.snapshots.first(where: { $0.start > end })?.start, time < limit {
        guard plans.isEmpty else { break }
        problem =
          "the backup lacks the log from offset \(end) to \(next); --restore-to \(Moment.text(time)) gives the last state before the gap"
        break
      }
      if let lost = snapshot.pieces.first(where: { catalog.objects[$0] == nil }) {
        problem = "the backup lacks the object \(lost.name)"
        continue
      }
      let needed: [BackupTimeline.Span] = Array(spans.prefix { $0.object.firstTime <= limit })
      let objects: Set<BackupObject> = Set(snapshot.pieces).union(needed.map(\.object))
      plans.append(
        RestorePlan(snapshot: snapshot, spans: needed, moment: limit, sizes: catalog.objects.filter { objects.contains($0.key) }))
    }
    guard !plans.isEmpty else { throw BackupError(problem) }
    return plans
  }

  package var logByteCount: Int64 { (spans.last?.end ?? snapshot.start) - snapshot.start }

  /// Reads and verifies everything in order. Returns the time of the last change.
  ///
  /// - Parameter body: takes the next bytes of the RDB file or of the log, and the object that has them
  package func read(
    from store: any ObjectStore, _ body: (ArraySlice<UInt8>, BackupObject) throws(BackupError) -> Void
  ) throws(BackupError) -> Int64 {
    for piece in snapshot.pieces {
      try body(piece.kind == .part ? try piece.read(from: store)[...] : try LogSegment(piece, from: store).bytes[...], piece)
    }
    var reached: LogMark = LogMark(offset: snapshot.start, time: snapshot.firstTime)
    for span in spans {
      let segment: LogSegment = try LogSegment(span.object, from: store)
      let marks: [LogMark] = segment.marks.filter { $0.offset > reached.offset }
      var end: LogMark = marks.prefix { $0.time <= moment && $0.offset <= span.end }.last ?? reached
      // A fork need not be at a mark of this segment.
      if end.offset < span.end, let next = marks.first(where: { $0.offset > end.offset }), next.time <= moment {
        end = LogMark(offset: span.end, time: next.time)
      }
      try body(segment.bytes[Int(reached.offset - span.object.start)..<Int(end.offset - span.object.start)], span.object)
      reached = end
      guard end.offset == span.end else { break }
    }
    return reached.time
  }
}
