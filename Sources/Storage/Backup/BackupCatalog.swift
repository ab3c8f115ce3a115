/// The contents of a store, judged by the names of its objects.
package struct BackupCatalog: Sendable {
  /// The sizes. Other files in the store are left alone.
  package private(set) var objects: [BackupObject: Int] = [:]
  /// Objects whose writing was not completed.
  package private(set) var temporaries: [BackupObject] = []
  /// The newest last.
  package let timelines: [BackupTimeline]

  /// Clocks of members may differ by this many milliseconds. If a clock is set back further, a new timeline begins.
  package static let clockTolerance: Int64 = 5000

  /// - Parameter source: leaves out the objects of others
  package init(_ listing: [String: Int], source: String? = nil) {
    for (name, size) in listing {
      let isTemporary: Bool = name.hasSuffix(BackupObject.temporarySuffix)
      guard let object = BackupObject(name: isTemporary ? String(name.dropLast(BackupObject.temporarySuffix.count)) : name),
        object.run.source == source ?? object.run.source
      else { continue }
      if isTemporary { temporaries.append(object) } else { objects[object] = size }
    }
    timelines = Dictionary(grouping: objects.keys) { [$0.run.source, $0.run.timeline] }.values.compactMap(BackupTimeline.init)
      .sorted { $0.run.precedes($1.run) }
  }

  package var sources: [String] { Set(timelines.map(\.run.source)).sorted() }
  package var byteCount: Int { objects.values.reduce(0, +) }
  /// The timeline with the latest data.
  package var newest: BackupTimeline? { timelines.last { !$0.isUnfinished } }

  /// One line for each period that can be restored.
  package var periodLines: [String] {
    timelines.flatMap { timeline in
      timeline.periods.map {
        "\(Moment.text($0.lowerBound)) to \(Moment.text($0.upperBound))  timeline \(timeline.name) of \(timeline.run.source)"
      }
    }
  }

  /// The timeline to restore `moment` from; without a moment, the latest data.
  package func timeline(for moment: Int64?, named name: String?) throws(BackupError) -> BackupTimeline {
    func refusal(_ reason: String) -> BackupError {
      BackupError(reason + (periodLines.isEmpty ? "" : ". The backup has: " + periodLines.suffix(20).joined(separator: "; ")))
    }
    let usable: [BackupTimeline] = timelines.filter { !$0.isUnfinished && $0.name == name ?? $0.name }
    guard let latest = usable.last else { throw refusal(name.map { "there is no timeline \($0)" } ?? "there is no complete snapshot") }
    guard Set(usable.map(\.run.source)).count == 1 else {
      throw refusal("several nodes or clusters have written backups here; choose one with --restore-timeline")
    }
    guard let moment else { return latest }
    let covering: [BackupTimeline] = usable.filter { $0.times?.contains(moment) == true }
    if let last = covering.last {
      let overlaps: Bool = covering.dropLast().contains {
        ($0.times?.upperBound ?? 0) - (last.times?.lowerBound ?? 0) > Self.clockTolerance
      }
      guard !overlaps else {
        throw refusal("\(Moment.text(moment)) is in several timelines, as if a clock was set back; choose one with --restore-timeline")
      }
      return last
    }
    guard moment >= latest.times?.lowerBound ?? .min else { throw refusal("the backup does not cover \(Moment.text(moment))") }
    return latest
  }

  /// The objects that no moment since `oldest` needs, and further old ones until the rest fits into `bytesMax` (0: no limit). The newest
  /// snapshot and its log always stay. Snapshots come first, so that an interrupted removal leaves no incomplete one.
  package func obsolete(oldest: Int64, bytesMax: Int) -> [BackupObject] {
    let snapshots: [BackupObject] = timelines.flatMap(\.snapshots)
    guard let last = snapshots.last else { return [] }
    var obsolete: [BackupObject] = []
    for snapshot in snapshots.dropFirst(snapshots.lastIndex { $0.firstTime <= oldest } ?? 0) {
      obsolete = objects.keys.filter { object in
        guard object.run.timeline == snapshot.run.timeline else { return object.run.precedes(snapshot.run) }
        return object.isLog ? object.end <= snapshot.start : object.start < snapshot.start
      }
      if bytesMax == 0 || byteCount - obsolete.reduce(0, { $0 + (objects[$1] ?? 0) }) <= bytesMax { break }
    }
    let complete: Set<BackupObject> = Set(objects.keys.filter { $0.kind == .snapshot && $0.part < objects.count }.flatMap(\.pieces))
    let abandoned: [BackupObject] = objects.keys.filter { $0.kind == .part && $0.firstTime < last.firstTime && !complete.contains($0) }
    return Set(obsolete + abandoned).sorted { ($0.kind == .snapshot ? 0 : 1, $0.start) < ($1.kind == .snapshot ? 0 : 1, $1.start) }
  }

  /// Groups of short, adjacent segments of one run that ended before `time`. Each group should become one segment.
  package func mergeable(before time: Int64) -> [[BackupObject]] {
    var groups: [[BackupObject]] = []
    var bytes: Int64 = 0
    for span in timelines.flatMap(\.spans) {
      let object: BackupObject = span.object
      let size: Int64 = object.end - object.start
      guard span.end == object.end, object.part == 0, object.lastTime < time, size < 1 << 20 else { continue }
      if let last = groups.last?.last, last.run == object.run, last.end == object.start, bytes < 8 << 20 {
        groups[groups.count - 1].append(object)
        bytes += size
      } else {
        groups.append([object])
        bytes = size
      }
    }
    return groups.filter { $0.count > 1 }
  }
}
