/// A node's record that its store has held a backup. The node keeps it with its `BackupClaims`.
struct BackupSighting: Hashable, Sendable {
  /// The generation of the oldest snapshot that the store had. Snapshots are only removed in favor of later snapshots,
  /// so the store must always have a snapshot of at least this generation.
  let generation: Int64
  /// The timeline of the newest snapshot. An operator names it in `tern-backup-replaces` to accept its loss.
  let timeline: String
}

/// Notices that a store no longer holds the backup that this node has seen there.
///
/// A mount point whose volume has gone looks like an empty store, or shows an older backup that was once written beside
/// the volume. A new backup there would look healthy, but would be lost together with the machine. A node cannot tell
/// such a folder from a store that was emptied on purpose, so only an operator can accept the loss.
struct LossDetector {
  private(set) var sighting: BackupSighting?
  /// The highest generation of a backup whose loss was accepted. Later runs must exceed it, or other members would not
  /// accept them as the successors of the backup that they have seen.
  private(set) var generationFloor: Int64 = 0
  /// Whether listings update `sighting`. A leader that is not writing the backup may be looking at a stranger's backup.
  var recordsSightings: Bool = false
  private var isLost: Bool = false
  /// The objects of the latest listing that showed the backup. If any of them remains, this is still the same store,
  /// and a new snapshot repairs the backup.
  private var knownNames: Set<String> = []

  init(sighting: BackupSighting? = nil) { self.sighting = sighting }

  /// Set if the latest listing lacked the backup.
  var error: BackupError? {
    guard isLost, let sighting else { return nil }
    return BackupError(
      "its place has been replaced or emptied. Mount its volume again. To begin a new backup there instead: "
        + "CONFIG SET tern-backup-replaces \(sighting.timeline)", kind: .moved)
  }

  /// - Parameter recentUploads: The objects that this process has just written, which the listing may not show yet.
  mutating func review(_ listing: [String: Int], recentUploads: [String] = []) {
    let names: Set<String> = Set(listing.keys.filter { $0.hasPrefix(BackupObject.namePrefix) })
    let listedRuns: [BackupObject.Run] = Self.snapshotRuns(among: names)
    let runs: [BackupObject.Run] = listedRuns + Self.snapshotRuns(among: recentUploads)
    let oldestAllowed: Int64 = sighting?.generation ?? 0
    let isSameStore: Bool =
      !names.isDisjoint(with: knownNames) || listedRuns.contains { $0.generation >= oldestAllowed }
    let mayBeListedLate: Bool = knownNames.isEmpty && runs.contains { $0.generation >= oldestAllowed }
    isLost = sighting != nil && !isSameStore && !mayBeListedLate
    guard recordsSightings, !isLost else { return }
    if isSameStore { knownNames = names }
    guard let oldest: Int64 = runs.map(\.generation).min(), let newest = runs.max(by: { $0.precedes($1) }) else {
      return
    }
    sighting = BackupSighting(generation: oldest, timeline: newest.timeline)
  }

  /// Records the first snapshot at once, since the node may stop before its next listing.
  mutating func noteUpload(of object: BackupObject) {
    guard sighting == nil, object.kind == .snapshot else { return }
    sighting = BackupSighting(generation: object.run.generation, timeline: object.run.timeline)
  }

  /// Forgets the lost backup if `timeline`, the value of `tern-backup-replaces`, names it.
  mutating func acceptLoss(of timeline: String) {
    guard isLost, sighting?.timeline == timeline else { return }
    generationFloor = max(generationFloor, sighting?.generation ?? 0)
    sighting = nil
    isLost = false
    knownNames = []
  }

  private static func snapshotRuns(among names: some Sequence<String>) -> [BackupObject.Run] {
    names.filter { $0.hasSuffix(".\(BackupObject.Kind.snapshot)") }.compactMap { BackupObject(name: $0)?.run }
  }
}
