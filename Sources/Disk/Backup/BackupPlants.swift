/// A rule of the backup that can be broken on purpose, to show that the simulator notices.
package enum BackupPlant: String, CaseIterable, Sendable {
  /// A node takes over although the backup has writes that it lacks.
  case takesOverWhenBehind
  /// A node takes over while another one still writes.
  case ignoresLivingWriter
  /// A writer does not notice that its place has been replaced.
  case ignoresMount
  /// A snapshot's time alone decides that everything before it is old.
  case trustsSnapshotTime
  /// Old moments are removed right after the clock has been set.
  case trustsClock
  /// Segments are removed although the merged one has not been read back.
  case trustsCover
  /// Old snapshots are removed without a verification.
  case removesUnverified
  /// Verification only reads the snapshot.
  case verifiesSnapshotOnly
  /// The status ignores how old the backup is.
  case ignoresLag
  /// A writer looks at its store only when it tidies up.
  case doesNotWatch
  /// A node takes a resting writer for dead without waking it.
  case doesNotWake
  /// An idle writer goes on uploading heartbeats.
  case neverRests
}

package struct BackupPlants: ExpressibleByArrayLiteral, Sendable {
  private let plants: [BackupPlant]

  package init(arrayLiteral plants: BackupPlant...) { self.plants = plants }

  #if TERN_PLANTED_BUGS
    package static let areCompiledIn: Bool = true
    func has(_ plant: BackupPlant) -> Bool { plants.contains(plant) }
  #else
    package static let areCompiledIn: Bool = false
    func has(_ plant: BackupPlant) -> Bool { false }
  #endif
}
