package import TernQuorum

/// A request to cut the append-only file at the fork. It goes with `.startAOF`: a driver that cannot cut the file
/// writes new ones instead.
package struct Truncation: Hashable, Sendable {
  package let end: QuorumPosition
  /// The database that is selected in the log at `end`.
  package let database: Int
}
