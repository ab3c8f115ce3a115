/// What may be removed or merged. The catalog must be of one source. Results are sorted, so that a simulated run can be
/// repeated.
extension BackupCatalog {
  /// The objects that no moment since `oldest` needs, and further old ones until the rest fits into `bytesMax` (0: no
  /// limit). The newest snapshot and its log always stay. `base` is the oldest snapshot that stays.
  ///
  /// - Parameter present: later times come from a wrong clock
  package func obsolete(oldest: Int64, present: Int64, bytesMax: Int, plants: BackupPlants = []) -> (
    objects: [BackupObject], base: BackupObject?
  ) {
    var obsolete: [BackupObject] = []
    var base: BackupObject?
    for timeline in timelines {
      for snapshot in timeline.snapshots where snapshot.firstTime <= oldest || bytesMax > 0 {
        let before: [BackupObject] = objects(before: snapshot, of: timeline)
        // The objects' own times count as well, since the snapshot's may come from a clock that was behind.
        let isOld: Bool =
          snapshot.firstTime <= oldest
          && (plants.has(.trustsSnapshotTime) || before.allSatisfy { $0.lastTime <= oldest || $0.lastTime > present })
        let isTooLarge: Bool = bytesMax > 0 && byteCount &- obsolete.reduce(0) { $0 &+ (objects[$1] ?? 0) } > bytesMax
        guard isOld || isTooLarge else { continue }
        obsolete = before
        base = snapshot
      }
    }
    return (obsolete.sorted { $0.run == $1.run ? $0.name < $1.name : $0.run.precedes($1.run) }, base)
  }

  private func objects(before snapshot: BackupObject, of timeline: BackupTimeline) -> [BackupObject] {
    let needed: Set<BackupObject> = Set(timeline.spans.filter { $0.end > snapshot.start }.map(\.object))
    return objects.keys.filter { object in
      guard object.run.timeline == timeline.name else { return object.run.precedes(snapshot.run) }
      // A damaged segment may only have been read badly.
      if object.isLog { return damaged.contains(object) ? object.end <= snapshot.start : !needed.contains(object) }
      return (object.start, object.firstTime) < (snapshot.start, snapshot.firstTime) && object != timeline.tip
    }
  }

  /// The last pieces of damaged snapshots that `verified` and its log make up for. Another process would take them for
  /// intact.
  func spoiled(after verified: BackupObject) -> [BackupObject] {
    objects.keys.filter {
      $0.kind == .snapshot && $0.run.timeline == verified.run.timeline && $0.start >= verified.start && $0 != verified
        && $0.pieces.prefix(objects.count).contains(where: damaged.contains)
    }.sorted { $0.name < $1.name }
  }

  /// Objects that no restore reads: earlier heartbeats and tokens, and the remains of uploads and snapshots that were
  /// never completed.
  ///
  /// - Parameters:
  ///   - run: the caller's, which is not writing a snapshot
  ///   - isSettled: earlier runs have had time to complete their uploads, and the store to list them
  package func leftovers(for run: BackupObject.Run, isSettled: Bool) -> [String] {
    func isOver(_ other: BackupObject.Run) -> Bool { isSettled && other.precedes(run) }
    let completed: Set<[Int64]> = Set(
      objects.keys.filter { $0.kind == .snapshot }.map { [$0.run.generation, $0.firstTime] })
    let parts: [BackupObject] = objects.keys.filter {
      $0.kind == .part && !completed.contains([$0.run.generation, $0.firstTime]) && ($0.run == run || isOver($0.run))
    }
    let heartbeats: [BackupObject] = timelines.flatMap { timeline in
      timeline.heartbeats.dropLast().filter { $0 != timeline.tip }
    }
    let tokens: [BackupObject] = objects.keys.filter { $0.kind == .token && $0 != newest?.tip?.token }
    let uploads: [String] = temporaries.filter { isOver($0.run) }.map { $0.name + BackupObject.temporarySuffix }
    return ((parts + heartbeats + tokens).map(\.name) + uploads).sorted()
  }

  /// Segments that lie within another one of their run, by that one.
  package var covered: [(cover: BackupObject, parts: [BackupObject])] {
    func rank(_ object: BackupObject) -> (Int64, Int64, Int64, Int, Int64) {
      (object.run.generation, object.start, -object.end, damaged.contains(object) ? 1 : 0, -object.part)
    }
    var groups: [(cover: BackupObject, parts: [BackupObject])] = []
    for object in objects.keys.filter(\.isLog).sorted(by: { rank($0) < rank($1) }) {
      if let cover = groups.last?.cover, cover.run == object.run, object.end <= cover.end {
        groups[groups.count - 1].parts.append(object)
      } else if !damaged.contains(object) {
        groups.append((object, []))
      }
    }
    return groups.filter { !$0.parts.isEmpty }
  }

  /// Merged segments that still have some of their parts. The parts are removed once the merged segment has been read,
  /// so these may be cut uploads, which would hide the loss of another part.
  var unprovenMerges: [BackupObject] { covered.map(\.cover).filter { $0.form == .merged } }

  /// Groups of short, adjacent segments of one run. Each group should become one segment.
  package func mergeable(now: Int64) -> [[BackupObject]] {
    let superfluous: Set<BackupObject> = Set(covered.flatMap(\.parts))
    var groups: [[BackupObject]] = []
    for span in timelines.flatMap(\.spans) where !superfluous.contains(span.object) {
      let object: BackupObject = span.object
      guard span.end == object.end, object.form == .plain, abs(now - object.lastTime) > 10_000,
        object.end - object.start < 1 << 20
      else {
        continue
      }
      let open: Int? = groups.lastIndex { $0.last?.run == object.run }
      if let open, groups[open].last?.end == object.start, object.end - (groups[open].first?.start ?? 0) < 8 << 20 {
        groups[open].append(object)
      } else {
        groups.append([object])
      }
    }
    return groups.filter { $0.count > 1 }
  }
}
