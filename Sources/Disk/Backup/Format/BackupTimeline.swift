/// The valid objects of one *timeline*, which is a snapshot and the log that follows it, along with later snapshots.
///
/// Several *runs* may write a timeline in succession, one for each period in which a node wrote the backup. A run's
/// *fork* is the log offset at which the run began. Without a quorum, a failover can lose writes, so a later run
/// supersedes everything that earlier runs have uploaded beyond its fork. The leaders of a quorum upload only committed
/// writes, so their runs agree wherever they overlap.
package struct BackupTimeline: Sendable {
  /// The usable part of an object, which reaches up to the log offset `end`. That offset is lower than `object.end` if,
  /// for example, a later run has superseded the remainder of the segment.
  package struct Span: Hashable, Sendable {
    package let object: BackupObject
    package let end: Int64
  }

  package let name: String
  /// The newest run that has written to this timeline.
  package let run: BackupObject.Run
  /// The last piece of each snapshot whose pieces are all present and not known to be damaged, oldest first.
  package private(set) var snapshots: [BackupObject] = []
  /// The timeline's log segments, sorted by their start offset.
  package private(set) var spans: [Span] = []
  /// The timeline's heartbeats, oldest first.
  package private(set) var heartbeats: [BackupObject] = []
  /// The timeline's last object: the snapshot, segment or heartbeat that reaches the highest log offset. While a node
  /// writes the timeline, the tip changes at least every few seconds, except during an `IdlePeriod`.
  package private(set) var tip: BackupObject?
  /// Whether the timeline's first snapshot was never completed. Such a timeline cannot be restored, but unlike a
  /// timeline whose snapshot has disappeared, it does not indicate data loss.
  package let isUnfinished: Bool

  /// Builds the timeline from its listed objects. Returns nil if none of the objects is usable.
  ///
  /// - Parameter damaged: The objects that are listed, but must be ignored because their contents are invalid.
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
      let isSuperseded: Bool = object.isLog ? object.start >= limit : object.start > limit
      guard !isSuperseded else { continue }
      switch object.kind {
      case .snapshot: if object.pieces.allSatisfy(usable.contains) { snapshots.append(object) }
      case .log, .early: spans.append(Span(object: object, end: min(object.end, limit)))
      case .heartbeat: heartbeats.append(object)
      case .part, .token: break
      }
    }
    // Heartbeats and segments of the kind `log` are only uploaded after the timeline's first snapshot is complete.
    let hasUploadsAfterSnapshot: Bool = !heartbeats.isEmpty || spans.contains { $0.object.kind == .log }
    isUnfinished = snapshots.isEmpty && !hasUploadsAfterSnapshot
    func rank(_ object: BackupObject) -> (Int64, Int64, Int, Int64, Int64) {
      (object.end, object.run.generation, object.kind == .heartbeat ? 1 : 0, object.lastTime, object.part)
    }
    tip = (snapshots + heartbeats + spans.filter { $0.end == $0.object.end }.map(\.object)).max { rank($0) < rank($1) }
  }

  /// Returns, for each run, the log offset from which later runs supersede it, or `Int64.max` if no run does. `runs`
  /// must be sorted from oldest to newest.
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

  /// The objects that have to be read to rule out a truncated upload, because no later object proves that their upload
  /// completed: the last pieces of the snapshots, the tip, and the last segment.
  var possiblyTruncated: [BackupObject] { snapshots + [tip, spans.max { $0.end < $1.end }?.object].compactMap(\.self) }

  /// Whether a new run may append to this timeline. It may not if there is no snapshot, or if the previous writer
  /// stopped before the uploaded log had reached the newest snapshot. In the second case, no older snapshot could stand
  /// in for the newest one, so all later writes would depend on a snapshot that may never have been verified.
  var canBeContinued: Bool {
    guard let newest: BackupObject = snapshots.last else { return false }
    guard tip == newest, let previous: BackupObject = snapshots.dropLast().last else { return true }
    let logEnd: Int64 = chain(from: previous.start).last?.end ?? previous.start
    return logEnd >= newest.start
  }

  /// The time range from the first snapshot to the writer's last upload, in milliseconds since 1970. Nil if the
  /// timeline has no snapshot.
  package var times: ClosedRange<Int64>? {
    guard let first = snapshots.first?.firstTime else { return nil }
    let last: [Int64?] = [
      tip?.lastTime, snapshots.last?.firstTime, spans.last { $0.end == $0.object.end }?.object.lastTime,
    ]
    return first...last.compactMap(\.self).reduce(first, max)
  }

  /// Returns the segments that continue the log from `offset`, in order, up to the first gap or the end of the log.
  package func chain(from offset: Int64) -> [Span] {
    var chain: [Span] = []
    var end: Int64 = offset
    for span in spans where span.end > end {
      guard span.object.start <= end else { break }
      // Drop the segments that this segment covers completely, as a merged segment covers its originals.
      while let last = chain.last, span.object.start <= max(offset, last.object.start) { chain.removeLast() }
      chain.append(span)
      end = span.end
    }
    return chain
  }

  /// The time ranges within which any point in time can be restored, in milliseconds since 1970. Each range ends at its
  /// last segment or snapshot. Later heartbeats do not extend a range.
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
        // If a later run has superseded the end of this segment, the segment's `lastTime` may belong to a discarded
        // write, so only its `firstTime` is reliable.
        let spanTime: Int64 = span.end == span.object.end ? span.object.lastTime : span.object.firstTime
        period = period.lowerBound...max(period.upperBound, spanTime)
        end = span.end
      }
      periods.append(period)
    }
    return periods
  }
}
