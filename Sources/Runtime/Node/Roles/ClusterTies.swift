internal import Synchronization
internal import TernEngine

/// Whether a failover could replace this node's data. Any thread may ask, without the node's lock.
package final class ClusterTies: Sendable {
  package enum Tie: UInt8, Sendable {
    case member = 1
    case replica
    /// Sentinels have watched this node. This is never reset, because a primary that is cut off loses its sentinels
    /// just before they replace it.
    case sentinels
  }

  /// Belongs to no node, so it never has a tie.
  package static let never: ClusterTies = ClusterTies()
  /// The channel to which each sentinel subscribes.
  static let sentinelChannel: [UInt8] = Array("__sentinel__:hello".utf8)

  /// The raw value of the tie, or 0.
  private let state: Atomic<UInt8> = Atomic(0)

  @inline(__always)
  package var isAlone: Bool { state.load(ordering: .relaxed) == 0 }
  /// nil if the node runs alone.
  package var current: Tie? { Tie(rawValue: state.load(ordering: .relaxed)) }

  /// Called under the node's lock, at each tick and after a change of the role.
  func update(from node: NodeCore) {
    guard current != .sentinels else { return }
    let isWatched: Bool = node.engine.pubsub.subscriberCount(Self.sentinelChannel) > 0 || node.isWatchedMember
    let tie: Tie? = node.configuration.isMember ? .member : isWatched ? .sentinels : node.isReplica ? .replica : nil
    state.store(tie?.rawValue ?? 0, ordering: .relaxed)
  }
}

extension NodeCore {
  /// The ties of this node, which stay up to date.
  package func currentTies() -> ClusterTies {
    ties.update(from: self)
    return ties
  }
}
