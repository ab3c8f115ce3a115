/// An immutable index of a backup store, built from a listing of the objects' names and sizes without reading any
/// object.
///
/// The catalog groups the objects into *timelines*, each of which is a snapshot and the log that follows it, and
/// chooses the timeline for a restore. A *source* is the node or cluster that a timeline's data belong to.
package struct BackupCatalog: Sendable {
  /// The backup's objects, each with its stored size in bytes. Files with other names in the store are ignored.
  package let objects: [BackupObject: Int]
  /// The objects that are listed, but whose contents were found to be invalid. Most of them are truncated uploads.
  package let damaged: Set<BackupObject>
  /// The objects that exist under a temporary name, because their upload has not been completed.
  package let temporaries: [BackupObject]
  /// The timelines in the store, ordered from oldest to newest.
  package let timelines: [BackupTimeline]

  /// By how many milliseconds the clocks of a cluster's members may differ. If a clock is set back by more than this,
  /// the backup begins a new timeline.
  package static let clockTolerance: Int64 = 5000
  /// How far after the backup's last upload a requested restore time may lie. A later time is refused, because the node
  /// may have kept accepting writes that never reached the backup.
  private static let afterEndMilliseconds: Int64 = 60_000

  /// - Parameter damaged: The objects that were found damaged, each with the size that it had at that time. If
  ///   `listing` shows a different size, the upload was merely still in progress, and the object no longer counts as
  ///   damaged.
  package init(_ listing: [String: Int], damaged: [BackupObject: Int] = [:]) {
    var objects: [BackupObject: Int] = [:]
    var temporaries: [BackupObject] = []
    for (name, size) in listing {
      let isTemporary: Bool = name.hasSuffix(BackupObject.temporarySuffix)
      let finalName: String = isTemporary ? String(name.dropLast(BackupObject.temporarySuffix.count)) : name
      guard let object = BackupObject(name: finalName) else { continue }
      if isTemporary {
        temporaries.append(object)
      } else {
        objects[object] = size
      }
    }
    self.init(objects, damaged: Set(damaged.filter { objects[$0.key] == $0.value }.keys), temporaries: temporaries)
  }

  private init(_ objects: [BackupObject: Int], damaged: Set<BackupObject>, temporaries: [BackupObject]) {
    self.objects = objects
    self.damaged = damaged
    self.temporaries = temporaries
    // An unrelated node that was pointed at this store by mistake may have left a few segments. Sources without a
    // snapshot are therefore ignored, unless no source has a snapshot.
    let sources: Set<String> = Set(objects.keys.filter { $0.kind == .snapshot }.map(\.run.source))
    let relevant: [BackupObject] = objects.keys.filter { sources.isEmpty || sources.contains($0.run.source) }
    timelines = Dictionary(grouping: relevant, by: \.run.timeline).values.flatMap {
      Dictionary(grouping: $0, by: \.run.source).values
    }
    .compactMap { BackupTimeline($0, damaged: damaged) }.sorted { $0.run.precedes($1.run) }
  }

  var hasSnapshot: Bool { objects.keys.contains { $0.kind == .snapshot } }

  /// Returns a catalog that contains only the objects of the node or cluster `source`.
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
  /// The timeline that holds the latest data. Timelines whose first snapshot was never completed are skipped.
  package var newest: BackupTimeline? { timelines.last { !$0.isUnfinished } }

  /// The periods of time that can be restored, as one line of text per period for the operator.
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

  /// Returns an error that gives `reason` for refusing a restore, followed by the periods that can be restored.
  func refusal(_ reason: String, kind: BackupError.Kind = .refusal) -> BackupError {
    let lines: [String] = periodLines
    let alternatives: String = lines.isEmpty ? "" : ". The backup has: " + lines.suffix(20).joined(separator: "; ")
    return BackupError(reason + alternatives, kind: kind)
  }

  /// Chooses the timeline from which `target` is restored. Throws if no timeline fits, or if the choice is ambiguous.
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
    let isShortlyAfterEnd: Bool = moment - times.upperBound <= Self.afterEndMilliseconds
    guard isShortlyAfterEnd || !tip.expectsFurtherUploads else {
      throw refusal("the backup ends before \(Moment.text(moment)). \(last)")
    }
    return latest
  }
}
