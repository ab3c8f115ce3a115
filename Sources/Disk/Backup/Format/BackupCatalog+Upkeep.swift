// Determines which objects of a backup may be removed or merged. The catalog must contain the objects of only one node
// or cluster (see `only`). All results are sorted, so that a simulation gives the same result every time.

extension BackupCatalog {
  /// Finds the objects that exceed the backup's age or size limit. The newest snapshot and its log always stay.
  ///
  /// - Parameters:
  ///   - oldest: The earliest time that must remain restorable, in milliseconds since 1970.
  ///   - present: The latest plausible time. An object with a later time was written with a wrong clock, so its time
  ///     does not protect it from removal.
  ///   - bytesMax: The size limit, or 0 for no limit. The oldest history is removed until the remainder fits, even if
  ///     that history is more recent than `oldest`.
  /// - Returns: The objects to remove, and as `base` the oldest snapshot that remains. `base` is nil if
  ///   no snapshot is old enough and the size limit is not exceeded.
  package func obsolete(
    oldest: Int64, present: Int64, bytesMax: Int, plants: BackupPlants = []
  ) -> (objects: [BackupObject], base: BackupObject?) {
    func isExpired(_ object: BackupObject) -> Bool { object.lastTime <= oldest || object.lastTime > present }
    var obsolete: [BackupObject] = []
    var base: BackupObject?
    for timeline in timelines {
      for snapshot in timeline.snapshots where snapshot.firstTime <= oldest || bytesMax > 0 {
        let before: [BackupObject] = objects(before: snapshot, of: timeline)
        // An old snapshot does not prove that the objects before it are old, because the snapshot may have been dated
        // by a clock that was behind. The times of those objects are therefore checked as well.
        var areEarlierObjectsExpired: Bool { plants.has(.trustsSnapshotTime) || before.allSatisfy(isExpired) }
        let isOld: Bool = snapshot.firstTime <= oldest && areEarlierObjectsExpired
        let isTooLarge: Bool = bytesMax > 0 && byteCount &- obsolete.reduce(0) { $0 &+ (objects[$1] ?? 0) } > bytesMax
        guard isOld || isTooLarge else { continue }
        obsolete = before
        base = snapshot
      }
    }
    return (obsolete.sorted { $0.run == $1.run ? $0.name < $1.name : $0.run.precedes($1.run) }, base)
  }

  /// Returns the objects that are no longer needed if the backup's history is to begin at `snapshot`.
  private func objects(before snapshot: BackupObject, of timeline: BackupTimeline) -> [BackupObject] {
    let needed: Set<BackupObject> = Set(timeline.spans.filter { $0.end > snapshot.start }.map(\.object))
    return objects.keys.filter { object in
      guard object.run.timeline == timeline.name else { return object.run.precedes(snapshot.run) }
      // A segment that is marked as damaged is kept if it reaches beyond the snapshot. The stored segment may be
      // intact, and only its download may have been corrupted.
      if object.isLog { return damaged.contains(object) ? object.end <= snapshot.start : !needed.contains(object) }
      return (object.start, object.firstTime) < (snapshot.start, snapshot.firstTime) && object != timeline.tip
    }
  }

  /// Returns the last piece of each damaged snapshot that follows the `verified` snapshot in its timeline. `verified`
  /// and its log can restore the same states. The returned pieces should be removed, because another process does not
  /// know about the damage and would consider those snapshots intact.
  func damagedSnapshots(after verified: BackupObject) -> [BackupObject] {
    objects.keys.filter { object in
      guard object.kind == .snapshot, object != verified else { return false }
      let followsVerified: Bool = object.run.timeline == verified.run.timeline && object.start >= verified.start
      return followsVerified && object.pieces.prefix(objects.count).contains(where: damaged.contains)
    }.sorted { $0.name < $1.name }
  }

  /// Returns the names of the objects that no restore reads: superseded heartbeats and tokens, and the remains of
  /// uploads and snapshots that were never completed.
  ///
  /// - Parameters:
  ///   - run: The caller's own run. It must not be writing a snapshot, or that snapshot's parts would count as
  ///     leftovers.
  ///   - isSettled: Whether enough time has passed for the uploads of earlier runs to finish and appear in the listing.
  ///     Until then, the incomplete uploads of earlier runs are kept.
  package func leftovers(for run: BackupObject.Run, isSettled: Bool) -> [String] {
    func isOver(_ other: BackupObject.Run) -> Bool { isSettled && other.precedes(run) }
    let completed: Set<[Int64]> = Set(
      objects.keys.filter { $0.kind == .snapshot }.map { [$0.run.generation, $0.firstTime] })
    let parts: [BackupObject] = objects.keys.filter { object in
      guard object.kind == .part, !completed.contains([object.run.generation, object.firstTime]) else { return false }
      return object.run == run || isOver(object.run)
    }
    let heartbeats: [BackupObject] = timelines.flatMap { timeline in
      timeline.heartbeats.dropLast().filter { $0 != timeline.tip }
    }
    let tokens: [BackupObject] = objects.keys.filter { $0.kind == .token && $0 != newest?.tip?.token }
    let uploads: [String] = temporaries.filter { isOver($0.run) }.map { $0.name + BackupObject.temporarySuffix }
    return ((parts + heartbeats + tokens).map(\.name) + uploads).sorted()
  }

  /// The redundant segments, in groups. The log range of each segment in `parts` lies entirely within the segment
  /// `cover`, which belongs to the same run and is usually the result of merging those parts.
  package var covered: [(cover: BackupObject, parts: [BackupObject])] {
    func rank(_ object: BackupObject) -> (Int64, Int64, Int64, Int, Int64) {
      (object.run.generation, object.start, -object.end, damaged.contains(object) ? 1 : 0, -object.part)
    }
    func isCovered(_ object: BackupObject, by cover: BackupObject) -> Bool {
      cover.run == object.run && object.end <= cover.end
    }
    var groups: [(cover: BackupObject, parts: [BackupObject])] = []
    for object in objects.keys.filter(\.isLog).sorted(by: { rank($0) < rank($1) }) {
      if let cover = groups.last?.cover, isCovered(object, by: cover) {
        groups[groups.count - 1].parts.append(object)
      } else if !damaged.contains(object) {
        groups.append((object, []))
      }
    }
    return groups.filter { !$0.parts.isEmpty }
  }

  /// The merged segments for which some of the original segments still exist. The originals are only removed once the
  /// merged segment is known to be intact, so each of these merged segments may be a truncated upload. A truncated
  /// merged segment would hide the loss of one of its originals.
  var unverifiedMerges: [BackupObject] { covered.map(\.cover).filter { $0.form == .merged } }

  /// Returns groups of short, adjacent segments of the same run. Each group should be merged into one segment, which is
  /// smaller than 8 MB. Segments from the last ten seconds are left out.
  package func mergeable(now: Int64) -> [[BackupObject]] {
    func canAppend(_ object: BackupObject, to group: [BackupObject]) -> Bool {
      group.last?.end == object.start && object.end - (group.first?.start ?? 0) < 8 << 20
    }
    let superfluous: Set<BackupObject> = Set(covered.flatMap(\.parts))
    var groups: [[BackupObject]] = []
    for span in timelines.flatMap(\.spans) where !superfluous.contains(span.object) {
      let object: BackupObject = span.object
      guard span.end == object.end, object.form == .plain else { continue }
      let isRecent: Bool = abs(now - object.lastTime) <= 10_000
      let isShort: Bool = object.end - object.start < 1 << 20
      guard !isRecent, isShort else { continue }
      if let index = groups.lastIndex(where: { $0.last?.run == object.run }), canAppend(object, to: groups[index]) {
        groups[index].append(object)
      } else {
        groups.append([object])
      }
    }
    return groups.filter { $0.count > 1 }
  }
}
