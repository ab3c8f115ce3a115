package import TernEngine
package import TernQuorum

/// A connection to another instance. The coordinator and the relay each number their own from 1.
package enum PeerLinkID: Hashable {
  case coordinator(Int)
  case relay(Int)
}

/// An order about connections to other instances, or about what this one tells them.
package enum PeerEffect {
  /// Connect, then call `peerOpened` or `peerEnded`.
  case open(link: PeerLinkID, ServerAddress)
  case send(link: PeerLinkID, [UInt8])
  case close(link: PeerLinkID)
  /// Look up `tern-join`, then call `discovered`.
  case discover
  /// For the sentinel in this process.
  case announce(GroupView)
  /// Run the check outside the lock, and finish it.
  case checkDirectory(DirectoryCheck)
}

/// The `Coordinator` of a node whose members elect, and what it needs between steps.
final class Coordination {
  var coordinator: Coordinator
  /// By the steady clock.
  var nextStep: Int64 = .min
  var isStepping: Bool = false
  /// The log must not grow, so that a successor can catch up.
  var isDraining: Bool = false
  var observer: MemberObserver = MemberObserver()
  var preflight: Preflight = Preflight()
  /// Clients of this node have taken it for the leader.
  var hasLed: Bool = false
  /// The files are being closed, so the node must not follow again.
  var hasResigned: Bool = false
  var handedOver: ((String?) -> Void)?

  init(_ coordinator: Coordinator) { self.coordinator = coordinator }
}

/// A change of the cluster that an operator asks for. A member is given by its id or its address.
package enum ClusterOrder: Hashable, Sendable {
  case add(String)
  case remove(String)
  case handOver(to: String?)
}
