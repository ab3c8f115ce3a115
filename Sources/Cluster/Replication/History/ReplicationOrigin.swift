/// Marks the ids that a node creates, so that a primary that has lost its data can recognize its own replicas.
///
/// A replica sends its primary the id of its history, but not the id's origin. A primary that restarts without data
/// must not empty replicas that followed it before. A new primary must accept replicas that an operator points to it.
/// So the id itself shows who created it, and real Redis replicas return it like any other.
package struct ReplicationOrigin: Hashable, Sendable {
  /// A hash of the node's address, which stays the same after a restart, even with an empty disk.
  let address: UInt64
  /// A hash of the run id, which differs at every start.
  let start: UInt64

  /// - Parameters:
  ///   - address: A text that identifies this node across restarts, such as `host:port`.
  ///   - start: the run id.
  package init(address: String, start: String) {
    self.address = Self.hash(address)
    self.start = Self.hash(start)
  }

  /// FNV-1a.
  private static func hash(_ text: String) -> UInt64 {
    text.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
  }
}

extension ReplicationHistory {
  /// Whether this node has begun the history `id` since its process started.
  func isOfPresentStart(_ id: ReplicationID) -> Bool { id == replid || origin.map(id.isOfStart) == true }

  /// Whether a primary at this node's address began the history `id` before the present start.
  ///
  /// - Parameter isSameAddress: the replica has got that history from this address. A container may have a new host
  ///   name at each start.
  package func isOfEarlierStart(_ id: ReplicationID, isSameAddress: Bool = false) -> Bool {
    guard let origin, id != replid, id != replid2 else { return false }
    return (isSameAddress || id.isOfAddress(origin)) && !id.isOfStart(origin)
  }
}
