package import TernEngine
package import TernFormats
internal import TernQuorum

/// Takes checkpoints near the end of the log while a member loads it at the start. If that end turns out to be uncommitted, the member
/// undoes it in memory, instead of loading and indexing everything a second time.
package struct LoadedCheckpoints {
  /// In bytes before the end of the files. Most tails are short, and a rollback repeats everything since its checkpoint.
  private static let distances: [Int] = [4 << 20, 256 << 10, 8 << 10, 1 << 10]

  private let node: NodeCore
  private var checkpoints: Checkpoints { node.syncs.rejoining.checkpoints }

  /// nil unless the node is a member that is starting.
  package init?(_ node: NodeCore) {
    guard node.quorum != nil, node.quorum?.machine == nil, node.configuration.hasFellowMembers else { return nil }
    self.node = node
  }

  /// A scan whose marks are the places for `take`.
  package func scan(for plan: AOFLoadPlan) -> AOFLogScan { AOFLogScan(markPositions: Self.distances.map { plan.byteCount - $0 }) }

  /// The loader has applied the log up to `offset`.
  package func take(at offset: Int64, loader: Session) {
    checkpoints.loaded.append(
      Checkpoint(
        point: RestorePoint(node.engine), offset: offset, database: loader.databaseIndex, membership: node.quorum?.loaded.membership,
        users: node.users?.snapshot))
  }

  /// Puts the end of the log back into memory, which makes the checkpoints usable.
  ///
  /// - Parameter log: the bytes from the first of the scan's marks to its end
  package func adopt(_ scan: AOFLogScan, log: [UInt8]) {
    guard let start: Int64 = scan.marks.first, start + Int64(log.count) == node.engine.log.endOffset else { return }
    node.engine.log.reset(to: start)
    node.engine.log.append(log)
    checkpoints.keepLoaded(last: scan.marks.count)
  }
}
