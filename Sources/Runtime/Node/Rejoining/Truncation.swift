internal import TernEngine
package import TernQuorum
internal import TernReplication

/// A request to cut the append-only file at the fork. It goes with `.startAOF`: a driver that cannot cut the file writes new ones instead.
package struct Truncation: Hashable, Sendable {
  package let end: QuorumPosition
  /// The database that the log has selected there.
  package let database: Int

  /// The files now end at the fork. Returns false if the data were replaced again meanwhile.
  package func finish(in node: NodeCore, now: Int64) -> Bool {
    guard node.aof.truncation == self else { return false }
    node.setTime(now)
    node.aof.opened(at: end.offset)
    node.quorum?.following.awaitsDisk = false
    node.updateGates()
    return true
  }
}
