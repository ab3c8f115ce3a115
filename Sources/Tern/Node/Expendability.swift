internal import TernEngine
package import TernNode
internal import TernQuorum

/// Whether the cluster can lose an instance. Code that is suspected of crashing its process waits while the instance is `needed`.
package enum Expendability: Hashable, Sendable {
  /// The cluster would take writes without it, and keep all data.
  case expendable
  /// Not now: another voter is missing or is catching up, or this instance cannot tell.
  case needed
  /// Waiting would not help: it is a single node, or the cluster is configured with too few voters to survive a failure.
  case indispensable

  package init(of core: NodeCore) {
    guard core.status.unreadiness == nil else {
      self = .needed
      return
    }
    guard let report: ClusterReport = core.clusterReport else {
      self = core.leaderPlace == .here ? .indispensable : .expendable
      return
    }
    let voters: [ClusterReport.Member] = report.members.filter { $0.role == .leader || $0.role == .voter }
    let isSmall: Bool = voters.count < 3 && voters.allSatisfy { $0.isUp && $0.problem == nil }
    self = report.tolerance ?? 0 > 0 ? .expendable : isSmall && report.hasLeader ? .indispensable : .needed
  }
}

/// A `Node`, or an instance of a simulated cluster.
package protocol ClusterInstance: Sendable {
  /// Takes the node's lock, and is `needed` unless the node runs. Nothing announces a change.
  var expendability: Expendability { get }
}

extension Node: ClusterInstance {
  package var expendability: Expendability { (try? enterCoreTyped(refuses: false) { Expendability(of: $0) }) ?? .needed }
}
