package import TernWire

/// A member's report to the sentinel in its process.
package struct GroupView: Hashable, Sendable {
  /// The members hold the elections, so the sentinel only reports their results.
  package var membersElect: Bool = false
  package var leader: ServerAddress?
  package var epoch: UInt64 = 0
  /// This node, as the others reach it.
  package var own: ServerAddress?
  /// The other instances, and their sentinels.
  package var nodes: [ServerAddress] = []
  package var sentinels: [ServerAddress] = []

  package init() {}
}
