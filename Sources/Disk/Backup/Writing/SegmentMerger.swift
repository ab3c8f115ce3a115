/// Replaces many short segments with one. The short ones stay until the next round, so that no listing can miss both.
struct SegmentMerger {
  let place: KnownBackupStore
  let session: BackupSession
  let catalog: BackupCatalog
  let plants: BackupPlants

  /// After a long failure, the rest waits for later rounds.
  private static let groupsMax: Int = 16

  func run(then completion: @escaping (BackupError?) -> Void) {
    place.calls.forEach(catalog.covered, width: 1, removeParts) { failure in
      let groups: [[BackupObject]] = Array(catalog.mergeable(now: session.turn.now).prefix(Self.groupsMax))
      place.calls.forEach(groups, width: 1, merge) { completion(failure ?? $0) }
    }
  }

  private func removeParts(
    _ group: (cover: BackupObject, parts: [BackupObject]), _ done: @escaping (BackupError?) -> Void
  ) {
    guard place.proofs[group.cover] == nil, !plants.has(.trustsCover) else {
      return place.remove(group.parts.map(\.name), then: done)
    }
    place.prove(group.cover, in: catalog) { answer in
      if let error = answer.failure {
        done(error.kind == .damage ? nil : error)
      } else {
        place.remove(group.parts.map(\.name), then: done)
      }
    }
  }

  /// A damaged segment is left as it is. The next round then finds the gap, if there is one.
  private func merge(_ group: [BackupObject], _ done: @escaping (BackupError?) -> Void) {
    var segments: [BackupObject: LogSegment] = [:]
    place.calls.forEach(group) { object, done in
      place.prove(object, in: catalog) { answer in
        segments[object] = try? answer.get()
        done(answer.failure)
      }
    } then: { error in
      let parts: [LogSegment] = group.compactMap { segments[$0] }
      guard error == nil, session.isActive, let first = group.first, let last = group.last,
        let origin = parts.last?.origin
      else {
        return done(error?.kind == .damage ? nil : error)
      }
      let merged: BackupObject = BackupObject(
        first.run, last.kind, offsets: (first.start, last.end), times: (first.firstTime, last.lastTime),
        part: place.newPart(.merged))
      place.write(
        merged, LogSegment(origin: origin, marks: parts.flatMap(\.marks), bytes: parts.flatMap(\.bytes)), then: done)
    }
  }
}
