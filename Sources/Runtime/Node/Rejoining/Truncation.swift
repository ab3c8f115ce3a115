package import TernQuorum

/// A request to cut the append-only file at the fork. It goes with `.startAOF`: a driver that cannot cut the file
/// writes new ones instead.
package struct Truncation: Hashable, Sendable {
  package let end: QuorumPosition
  /// The database that the log has selected there.
  package let database: Int
}
