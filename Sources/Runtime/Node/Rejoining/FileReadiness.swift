/// Whether a member may free its data, and leave them to its append-only file.
enum FileReadiness {
  case complete
  /// The files will be complete when a write, a save, a truncation or a rewrite has ended.
  case busy
  case unusable

  /// - Parameters:
  ///   - policy: nil if `appendonly` is off
  ///   - awaitsSave: the snapshot of a save would keep all data in memory
  init(_ aof: AOFState, policy: AppendFsync?, logEnd: Int64, awaitsTruncation: Bool, awaitsSave: Bool) {
    let stored: Int64 = policy == .no ? aof.writtenOffset : aof.syncedOffset
    if awaitsTruncation {
      self = .busy
    } else if policy == nil || !aof.isOn || !aof.isFollowing || !aof.lastWriteSucceeded {
      self = .unusable
    } else {
      self = !awaitsSave && aof.isCurrent && !aof.isRewriting && stored >= logEnd ? .complete : .busy
    }
  }
}
