/// A planted bug: a rule of the backup that a test can break on purpose, to prove that the simulator detects the
/// violation. Each case describes the faulty behavior.
package enum BackupPlant: String, CaseIterable, Sendable {
  /// A node takes over the backup although the backup contains writes that the node lacks.
  case takesOverWhenBehind
  /// A node takes over the backup while another node is still writing it.
  case ignoresLivingWriter
  /// The writer does not notice that its store has been replaced, for example by mounting a volume over the folder.
  case ignoresMount
  /// The objects before a snapshot count as expired if the snapshot's time is old, whatever their own times are.
  case trustsSnapshotTime
  /// The writer removes expired history right after the wall clock was changed, although the new time may be wrong.
  case trustsClock
  /// The writer removes short segments without first checking that the merged segment that replaces them is intact.
  case trustsCover
  /// The writer removes old snapshots without first verifying the newest snapshot.
  case removesUnverified
  /// Verification loads the snapshot, but does not replay the log.
  case verifiesSnapshotOnly
  /// The status reports no error when the backup lags too far behind the node.
  case ignoresLag
  /// The writer skips the periodic listing of the store that it should make between maintenance rounds.
  case doesNotWatch
  /// A node assumes that an idle writer has stopped, without first trying to wake that writer.
  case doesNotWake
  /// The writer never goes idle, so it keeps uploading heartbeats while the data do not change.
  case neverRests
}

/// The planted bugs that are switched on. They only take effect in a build with `TERN_PLANTED_BUGS`.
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
