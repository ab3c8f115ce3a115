/// Marks the ids that a node creates, so that a primary that has lost its data can recognize its own replicas.
///
/// A replica sends its primary the id of its history, but not the id's origin. A primary that restarts without data
/// must not empty replicas that followed it before. A new primary must accept replicas that an operator points to it.
/// So the id itself shows who created it, and real Redis replicas return it like any other.
package struct ReplicationOrigin: Hashable, Sendable {
  /// The same after a restart, even one with an empty disk.
  let place: UInt64
  /// Another at every start.
  let start: UInt64

  /// - Parameters:
  ///   - place: the name of this node's place, such as `host:port`.
  ///   - start: the run id.
  package init(place: String, start: String) {
    self.place = Self.hash(place)
    self.start = Self.hash(start)
  }

  /// FNV-1a.
  private static func hash(_ text: String) -> UInt64 {
    text.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
  }
}

extension ReplicationHistory {
  /// Whether a primary at this node's address began the history `id` before the present start.
  ///
  /// - Parameter isSameAddress: the replica has got that history from this address. A container may have a new host
  ///   name at each start.
  package func isOfEarlierStart(_ id: ReplicationID, isSameAddress: Bool = false) -> Bool {
    guard let origin, id != replid, id != replid2 else { return false }
    return (isSameAddress || id.isOfPlace(origin)) && !id.isOfStart(origin)
  }
}
