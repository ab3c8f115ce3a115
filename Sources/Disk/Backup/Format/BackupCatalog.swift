/// The contents of a store, judged by the names of its objects.
package struct BackupCatalog: Sendable {
  /// The sizes. Other files in the store are left alone.
  package let objects: [BackupObject: Int]
  /// Those of `objects` that could not be read. Most are uploads that were cut off.
  package let damaged: Set<BackupObject>
  /// Objects whose writing was not completed.
  package let temporaries: [BackupObject]
  /// The newest last.
  package let timelines: [BackupTimeline]

  /// Clocks of members may differ by this many milliseconds. If a clock is set back further, a new timeline begins.
  package static let clockTolerance: Int64 = 5000
  /// A moment may be this long after a writer's last sign of life. Later, the writer may have gone on without its
  /// backup.
  private static let afterEndMilliseconds: Int64 = 60_000

  /// - Parameter damaged: with their sizes in the listing. If that has changed since, the upload was still under way.
  package init(_ listing: [String: Int], damaged: [BackupObject: Int] = [:]) {
    var objects: [BackupObject: Int] = [:]
    var temporaries: [BackupObject] = []
    for (name, size) in listing {
      let isTemporary: Bool = name.hasSuffix(BackupObject.temporarySuffix)
      guard
        let object = BackupObject(name: isTemporary ? String(name.dropLast(BackupObject.temporarySuffix.count)) : name)
      else {
        continue
      }
      if isTemporary { temporaries.append(object) } else { objects[object] = size }
    }
    self.init(objects, damaged: Set(damaged.filter { objects[$0.key] == $0.value }.keys), temporaries: temporaries)
  }

  private init(_ objects: [BackupObject: Int], damaged: Set<BackupObject>, temporaries: [BackupObject]) {
    self.objects = objects
    self.damaged = damaged
    self.temporaries = temporaries
    // A node that has strayed into the place may have left a few segments.
    let sources: Set<String> = Set(objects.keys.filter { $0.kind == .snapshot }.map(\.run.source))
    let relevant: [BackupObject] = objects.keys.filter { sources.isEmpty || sources.contains($0.run.source) }
    timelines = Dictionary(grouping: relevant, by: \.run.timeline).values.flatMap {
      Dictionary(grouping: $0, by: \.run.source).values
    }
    .compactMap { BackupTimeline($0, damaged: damaged) }.sorted { $0.run.precedes($1.run) }
  }

  var hasSnapshot: Bool { objects.keys.contains { $0.kind == .snapshot } }

  /// Without the objects of other nodes and clusters.
  package func only(_ source: String) -> BackupCatalog {
    let ownTemporaries: [BackupObject] = temporaries.filter { $0.run.source == source }
    guard ownTemporaries.count < temporaries.count || objects.keys.contains(where: { $0.run.source != source }) else {
      return self
    }
    return BackupCatalog(objects.filter { $0.key.run.source == source }, damaged: damaged, temporaries: ownTemporaries)
  }

  func without(_ removed: [BackupObject]) -> BackupCatalog {
    let gone: Set<BackupObject> = Set(removed)
    return gone.isEmpty
      ? self : BackupCatalog(objects.filter { !gone.contains($0.key) }, damaged: damaged, temporaries: temporaries)
  }

  package var byteCount: Int { objects.values.reduce(0, &+) }
  /// The timeline with the latest data.
  package var newest: BackupTimeline? { timelines.last { !$0.isUnfinished } }

  /// One line for each period that can be restored.
  package var periodLines: [String] {
    timelines.flatMap { timeline in
      timeline.periods.map {
        """
        \(Moment.text($0.lowerBound)) to \(Moment.text($0.upperBound))  timeline \(timeline.name) of \
        \(timeline.run.source)
        """
      }
    }
  }

  /// An error that says what the backup has instead.
  func refusal(_ reason: String, _ kind: BackupError.Kind = .refusal) -> BackupError {
    BackupError(
      reason + (periodLines.isEmpty ? "" : ". The backup has: " + periodLines.suffix(20).joined(separator: "; ")), kind)
  }

  /// The timeline to restore from.
  func timeline(for target: RestoreTarget) throws(BackupError) -> BackupTimeline {
    let usable: [BackupTimeline] = timelines.filter { !$0.isUnfinished && $0.name == target.timeline ?? $0.name }
    guard let latest = usable.last else {
      throw refusal(target.timeline.map { "there is no timeline \($0)" } ?? "there is no complete snapshot")
    }
    guard Set(usable.map(\.run.source)).count == 1 else {
      throw refusal("several nodes or clusters have written backups here; choose one with --restore-timeline")
    }
    guard let moment = target.moment else { return latest }
    let covering: [BackupTimeline] = usable.filter { $0.times?.contains(moment) == true }
    if let last = covering.last {
      let overlaps: Bool = covering.dropLast().contains {
        ($0.times?.upperBound ?? 0) - (last.times?.lowerBound ?? 0) > Self.clockTolerance
      }
      guard !overlaps else {
        throw refusal(
          """
          \(Moment.text(moment)) is in several timelines, as if a clock was set back; choose one with \
          --restore-timeline
          """
        )
      }
      return last
    }
    guard let times = latest.times, let tip = latest.tip else { return latest }
    guard moment >= times.lowerBound else { throw refusal("the backup does not cover \(Moment.text(moment))") }
    let last: String = "The last moment is \(Moment.text(times.upperBound))"
    guard moment <= target.now else {
      throw refusal("\(Moment.text(moment)) is in the future: check its time zone. \(last)")
    }
    guard
      moment - times.upperBound <= Self.afterEndMilliseconds || tip.isRelease || tip.isResting || !tip.hasRegularWriter
    else {
      throw refusal("the backup ends before \(Moment.text(moment)). \(last)")
    }
    return latest
  }
}
