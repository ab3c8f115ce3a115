/// Selects the state that is to be restored from a backup.
package struct RestoreTarget: Sendable {
  /// The time to restore, in milliseconds since 1970, or nil for the latest state.
  package let moment: Int64?
  /// The name of the timeline to restore from, or nil to choose the timeline by `moment`.
  package let timeline: String?
  /// The current time in milliseconds since 1970, which is used to reject a `moment` in the future.
  package let now: Int64
  /// The node or cluster whose backup is restored. If this and `timeline` are nil, the store must hold the backup of
  /// only one node or cluster.
  package let source: String?

  package init(moment: Int64? = nil, timeline: String? = nil, now: Int64, source: String? = nil) {
    self.moment = moment
    self.timeline = timeline
    self.now = now
    self.source = source
  }
}

/// Says which snapshot to load and how much of the log to replay in order to restore the state at a given time.
///
/// The plan holds log offsets instead of a list of segments, because the backup's writer may merge segments while the
/// restore is in progress.
package struct RestorePlan: Sendable {
  package let snapshot: BackupObject
  /// The log offset at which the last required segment ends. The replay stops earlier if `moment` lies in that segment.
  package let end: Int64
  /// The time to restore, in milliseconds since 1970, or `Int64.max` for the latest state.
  package let moment: Int64
  /// The time at which the backup went idle, if the backup ends with an idle period that began before the requested
  /// time. Later writes may be missing, since the node may have accepted them while it could not reach the store.
  package let unconfirmedAfter: Int64?

  package init(_ catalog: BackupCatalog, target: RestoreTarget) throws(BackupError) {
    let timeline: BackupTimeline = try catalog.timeline(for: target)
    let limit: Int64 = target.moment ?? .max
    let damaged: String? = catalog.damaged.filter { $0.run.timeline == timeline.name }.map(\.name).min()
    let cause: String = damaged.map { " (the object \($0) is damaged, cut or foreign)" } ?? ""
    guard let snapshot = timeline.snapshots.last(where: { $0.firstTime <= limit }) else {
      throw BackupError("the timeline \(timeline.name) has lost its snapshot\(cause)", kind: .gap)
    }
    let chain: [BackupTimeline.Span] = timeline.chain(from: snapshot.start)
    let chainEnd: Int64 = chain.last?.end ?? snapshot.start
    var needed: ArraySlice<BackupTimeline.Span> = chain.prefix { $0.object.firstTime <= limit }
    while needed.last?.object.form == .open { needed.removeLast() }
    let reachedTime: Int64 = max(snapshot.firstTime, needed.last?.object.lastTime ?? 0)
    if reachedTime < limit {
      // The selected objects end before the requested time. They give the right state only if no write happened in
      // between, which is unknown if the next segment lacks the times of its writes, or if the log has a gap.
      if let next = chain.dropFirst(needed.count).first(where: { $0.object.form != .open }) {
        guard next.object.form != .untimed else {
          throw catalog.refusal("the backup does not cover \(Moment.text(limit))")
        }
      } else if let next = Self.resumption(of: timeline, after: chainEnd) {
        let gap: String = "the backup lacks the log from offset \(chainEnd) to \(next)\(cause)"
        throw BackupError(
          "\(gap); --restore-to \(Moment.text(reachedTime)) gives the last state before the gap", kind: .gap)
      }
    }
    self.snapshot = snapshot
    end = needed.last?.end ?? snapshot.start
    moment = limit
    unconfirmedAfter = timeline.tip.flatMap { tip in
      tip.beginsIdlePeriod && tip.lastTime < (target.moment ?? .min) ? tip.lastTime : nil
    }
  }

  /// Returns the lowest offset after `end` at which an object of the timeline starts, or nil if there is no such
  /// object. If the gapless log stops at `end`, such an object shows that a part of the log is missing.
  private static func resumption(of timeline: BackupTimeline, after end: Int64) -> Int64? {
    (timeline.spans.map(\.object) + timeline.snapshots + timeline.heartbeats).map(\.start).filter { $0 > end }.min()
  }

  /// Returns the objects that remain to be read, given that the first `piecesRead` pieces of the snapshot and the log
  /// up to `offset` have been read. Returns nil if the store no longer has all the objects that the plan needs.
  func remainingSpans(in catalog: BackupCatalog, piecesRead: Int, offset: Int64) -> [BackupTimeline.Span]? {
    guard let timeline = catalog.timelines.first(where: { $0.name == snapshot.run.timeline }) else { return nil }
    let hasReadSnapshot: Bool = piecesRead > snapshot.part
    guard hasReadSnapshot || timeline.snapshots.contains(snapshot) else { return nil }
    var spans: [BackupTimeline.Span] = snapshot.pieces.dropFirst(piecesRead).map {
      BackupTimeline.Span(object: $0, end: snapshot.start)
    }
    var reached: Int64 = offset
    for span in timeline.chain(from: offset) where reached < end {
      reached = min(end, span.end)
      spans.append(BackupTimeline.Span(object: span.object, end: reached))
    }
    return reached == end ? spans : nil
  }

  /// Checks and decodes the `stored` bytes of an object. Returns the bytes that the restore must apply, and the log
  /// position after them. Of a segment, only the writes after `reached` and no later than `moment` are returned.
  func bytes(
    of span: BackupTimeline.Span, stored: [UInt8], after reached: LogMark
  ) throws(BackupError) -> (bytes: ArraySlice<UInt8>, end: LogMark) {
    let object: BackupObject = span.object
    guard object.kind != .part else { return (try object.unpack(stored)[...], reached) }
    let segment: LogSegment = try LogSegment(object, stored: stored)
    guard object.isLog else { return (segment.bytes[...], reached) }
    let marks: [LogMark] = segment.marks.filter { $0.offset > reached.offset }
    var end: LogMark = marks.prefix { $0.time <= moment && $0.offset <= span.end }.last ?? reached
    // The span may end at an offset that has no mark: a later run may have begun between two marks, and a segment that
    // ends within a transaction has no marks at all. The bytes up to that offset are dated by the next known time.
    let nextTime: Int64 = marks.first { $0.offset > end.offset }?.time ?? object.lastTime
    if end.offset < span.end, nextTime <= moment { end = LogMark(offset: span.end, time: nextTime) }
    return (segment.bytes[Int(reached.offset - object.start)..<Int(end.offset - object.start)], end)
  }
}
