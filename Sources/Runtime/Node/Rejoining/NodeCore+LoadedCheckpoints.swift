package import TernEngine
package import TernFormats
internal import TernQuorum

/// Takes checkpoints near the end of the log while a member loads it at the start. If that end turns out to be
/// uncommitted, the member undoes it in memory, instead of loading and indexing everything a second time.
extension NodeCore {
  /// In bytes before the end of the files. Most tails are short, and a rollback repeats everything since its
  /// checkpoint.
  private static let checkpointDistances: [Int] = [4 << 20, 256 << 10, 8 << 10, 1 << 10]

  private var isStartingMember: Bool { quorum?.hasStarted == false && hasFellowMembers }

  /// Whether another member may come to lead without the end of this member's log.
  var hasFellowMembers: Bool { configuration.hasFellowMembers || isWatchedMember }

  /// A scan whose marks are the positions at which the loader calls `takeLoadedCheckpoint`. The scan has no marks
  /// unless the node is a member that is starting.
  package func checkpointScan(for plan: AOFLoadPlan) -> AOFLogScan {
    isStartingMember ? AOFLogScan(markPositions: Self.checkpointDistances.map { plan.byteCount - $0 }) : AOFLogScan()
  }

  /// The loader has applied the log up to `offset`.
  package func takeLoadedCheckpoint(at offset: Int64, loader: Session) {
    syncs.rejoining.checkpoints.loaded.append(
      Checkpoint(
        point: RestorePoint(engine), offset: offset, database: loader.databaseIndex,
        membership: quorum?.loaded.membership,
        users: users?.snapshot))
  }

  /// Puts the end of the log back into memory, which makes the checkpoints usable.
  ///
  /// - Parameter log: the bytes from the first of the scan's marks to its end
  package func adoptLoadedCheckpoints(_ scan: AOFLogScan, log: [UInt8]) {
    guard isStartingMember, let start: Int64 = scan.marks.first, start + Int64(log.count) == engine.log.endOffset else {
      return
    }
    engine.log.reset(to: start)
    engine.log.append(log)
    syncs.rejoining.checkpoints.keepLoaded(last: scan.marks.count)
  }
}
