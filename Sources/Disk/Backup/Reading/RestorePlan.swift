/// What is to be restored.
package struct RestoreTarget: Sendable {
  /// nil: the latest state.
  package let moment: Int64?
  package let timeline: String?
  package let now: Int64
  /// nil: the place must have only one.
  package let source: String?

  package init(moment: Int64? = nil, timeline: String? = nil, now: Int64, source: String? = nil) {
    self.moment = moment
    self.timeline = timeline
    self.now = now
    self.source = source
  }
}

/// The snapshot and the length of log that make the state of one moment. It names no segments, since those may be
/// merged meanwhile.
package struct RestorePlan: Sendable {
  package let snapshot: BackupObject
  /// The end of the last segment that is needed.
  package let end: Int64
  package let moment: Int64
  /// The beginning of the rest, if the backup ends with one before the moment. Its writer may since have lost the store
  /// and taken writes.
  package let unconfirmedAfter: Int64?

  package init(_ catalog: BackupCatalog, _ target: RestoreTarget) throws(BackupError) {
    let timeline: BackupTimeline = try catalog.timeline(for: target)
    let limit: Int64 = target.moment ?? .max
    let damaged: String? = catalog.damaged.filter { $0.run.timeline == timeline.name }.map(\.name).min()
    let cause: String = damaged.map { " (the object \($0) is damaged, cut or foreign)" } ?? ""
    guard let snapshot = timeline.snapshots.last(where: { $0.firstTime <= limit }) else {
      throw BackupError("the timeline \(timeline.name) has lost its snapshot\(cause)", .gap)
    }
    let chain: [BackupTimeline.Span] = timeline.chain(from: snapshot.start)
    var needed: ArraySlice<BackupTimeline.Span> = chain.prefix { $0.object.firstTime <= limit }
    while needed.last?.object.form == .open { needed.removeLast() }
    let reached: Int64 = max(snapshot.firstTime, needed.last?.object.lastTime ?? 0)
    if reached < limit {
      if let next = chain.dropFirst(needed.count).first(where: { $0.object.form != .open }) {
        guard next.object.form != .untimed else {
          throw catalog.refusal("the backup does not cover \(Moment.text(limit))")
        }
      } else if let next = Self.resumption(of: timeline, after: chain.last?.end ?? snapshot.start) {
        let gap: String = "the backup lacks the log from offset \(chain.last?.end ?? snapshot.start) to \(next)\(cause)"
        throw BackupError("\(gap); --restore-to \(Moment.text(reached)) gives the last state before the gap", .gap)
      }
    }
    self.snapshot = snapshot
    end = needed.last?.end ?? snapshot.start
    moment = limit
    unconfirmedAfter = timeline.tip.flatMap { $0.isResting && $0.lastTime < target.moment ?? .min ? $0.lastTime : nil }
  }

  /// The offset at which the timeline goes on after a gap at `end`.
  private static func resumption(of timeline: BackupTimeline, after end: Int64) -> Int64? {
    (timeline.spans.map(\.object) + timeline.snapshots + timeline.heartbeats).map(\.start).filter { $0 > end }.min()
  }

  /// The objects that follow the first `pieces` of the snapshot and the log up to `offset`. nil if the store no longer
  /// has them.
  func rest(in catalog: BackupCatalog, pieces: Int, offset: Int64) -> [BackupTimeline.Span]? {
    guard let timeline = catalog.timelines.first(where: { $0.name == snapshot.run.timeline }),
      pieces > snapshot.part || timeline.snapshots.contains(snapshot)
    else { return nil }
    var spans: [BackupTimeline.Span] = snapshot.pieces.dropFirst(pieces).map {
      BackupTimeline.Span(object: $0, end: snapshot.start)
    }
    var reached: Int64 = offset
    for span in timeline.chain(from: offset) where reached < end {
      reached = min(end, span.end)
      spans.append(BackupTimeline.Span(object: span.object, end: reached))
    }
    return reached == end ? spans : nil
  }

  /// Verifies an object, and returns its bytes after `reached` that belong to the moment, and where they end.
  func bytes(of span: BackupTimeline.Span, stored: [UInt8], after reached: LogMark) throws(BackupError) -> (
    ArraySlice<UInt8>, LogMark
  ) {
    let object: BackupObject = span.object
    guard object.kind != .part else { return (try object.unpack(stored)[...], reached) }
    let segment: LogSegment = try LogSegment(object, stored: stored)
    guard object.isLog else { return (segment.bytes[...], reached) }
    let marks: [LogMark] = segment.marks.filter { $0.offset > reached.offset }
    var end: LogMark = marks.prefix { $0.time <= moment && $0.offset <= span.end }.last ?? reached
    // A fork need not be at a mark of this segment, and an open segment has none.
    let next: Int64 = marks.first { $0.offset > end.offset }?.time ?? object.lastTime
    if end.offset < span.end, next <= moment { end = LogMark(offset: span.end, time: next) }
    return (segment.bytes[Int(reached.offset - object.start)..<Int(end.offset - object.start)], end)
  }
}
