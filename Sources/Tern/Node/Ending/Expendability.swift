package import TernNode

/// Whether the cluster can lose an instance. Code that is suspected of crashing its process waits while the instance is
/// `needed`.
package enum Expendability: Hashable, Sendable {
  /// The cluster would take writes without it, and keep all data.
  case expendable
  /// Not now: another voter is missing or is catching up, or this instance cannot tell.
  case needed
  /// Waiting would not help: it is a single node, or the cluster is configured with too few voters to survive a
  /// failure.
  case indispensable

  package init(of core: NodeCore) {
    self = core.status.isExpendable ? .expendable : core.status.isIndispensable ? .indispensable : .needed
  }
}
