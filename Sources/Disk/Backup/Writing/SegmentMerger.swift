/// Merges many short log segments into one longer segment, to limit the number of objects in the store.
///
/// The `Keeper` runs the merger once in each maintenance round. The short segments are only removed in the round after
/// the merge. If they were removed at once, a concurrent listing could miss both them and the merged segment.
struct SegmentMerger {
  let store: KnownBackupStore
  let session: BackupSession
  let catalog: BackupCatalog
  let plants: BackupPlants

  /// The most groups of segments that one round merges. A larger backlog, as after a long outage, is spread over
  /// several rounds.
  private static let groupsMax: Int = 16

  func run(then completion: @escaping (BackupError?) -> Void) {
    store.calls.forEach(catalog.covered, width: 1, body: removeCoveredSegments) { failure in
      let groups: [[BackupObject]] = Array(catalog.mergeable(now: session.leadership.now).prefix(Self.groupsMax))
      store.calls.forEach(groups, width: 1, body: merge) { completion(failure ?? $0) }
    }
  }

  /// Removes the segments that `group.cover` makes redundant, provided that `group.cover` is intact.
  private func removeCoveredSegments(
    _ group: (cover: BackupObject, parts: [BackupObject]), then done: @escaping (BackupError?) -> Void
  ) {
    guard store.intactObjects[group.cover] == nil, !plants.has(.trustsCover) else {
      return store.remove(group.parts.map(\.name), then: done)
    }
    store.readSegment(group.cover, in: catalog) { answer in
      if let error = answer.failure {
        done(error.kind == .damage ? nil : error)
      } else {
        store.remove(group.parts.map(\.name), then: done)
      }
    }
  }

  /// Reads the segments in `group`, and uploads them as one segment. If a segment is damaged, the group is skipped
  /// without an error. The next maintenance round then detects whether the damage leaves a gap in the log.
  private func merge(_ group: [BackupObject], then done: @escaping (BackupError?) -> Void) {
    var segments: [BackupObject: LogSegment] = [:]
    store.calls.forEach(group) { object, done in
      store.readSegment(object, in: catalog) { answer in
        segments[object] = try? answer.get()
        done(answer.failure)
      }
    } then: { error in
      if let error { return done(error.kind == .damage ? nil : error) }
      guard session.isActive else { return done(nil) }
      let parts: [LogSegment] = group.compactMap { segments[$0] }
      guard let first = group.first, let last = group.last, let origin = parts.last?.origin else { return done(nil) }
      let merged: BackupObject = BackupObject(
        first.run, kind: last.kind, offsets: (first.start, last.end), times: (first.firstTime, last.lastTime),
        part: store.newPart(.merged))
      let segment: LogSegment = LogSegment(origin: origin, marks: parts.flatMap(\.marks), bytes: parts.flatMap(\.bytes))
      store.write(merged, segment: segment, then: done)
    }
  }
}
