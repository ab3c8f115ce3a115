/// The settings of one copy of a ``TernKeyspace``. An `Instance` stores none: each call passes them.
package struct CallOptions: Sendable {
  package var database: Int = 0
  /// nil for the default of the instance or the Redis Cluster.
  package var timeLimit: Duration?
  /// nil for the leader's configured durability. It applies only to writes.
  package var durability: Node.Durability?
  package var consistency: ReadConsistency = .leader
  /// Whether calls go to a mirror's target after its switch. Otherwise they throw ``TernError/Code/moved``.
  var followsSwitch: Bool = true
}
