package import TernEngine
package import TernQuorum

/// Identifies a connection to another instance. The coordinator and the relay each number their own connections from 1,
/// so the number alone would be ambiguous.
package enum PeerLinkID: Hashable {
  case coordinator(Int)
  case relay(Int)
}

/// An order to the driver that concerns the other instances: the connections to them, their discovery, or the status
/// that this instance reports.
package enum PeerEffect {
  /// Connect to the address. Then call `NodeCore.peerOpened`, or `NodeCore.peerEnded` if the attempt fails.
  case open(link: PeerLinkID, ServerAddress)
  case send(link: PeerLinkID, [UInt8])
  case close(link: PeerLinkID)
  /// Resolve the addresses that the setting `tern-join` names, and pass them to `NodeCore.discovered`.
  case discover
  /// Pass this view of the cluster to the sentinel that runs in the same process.
  case announce(GroupView)
  /// Run this check of the data directory outside the node's lock, and then mark the check as finished.
  case checkDirectory(DirectoryCheck)
}

/// Holds a node's `Coordinator`, and the state that the node keeps between the coordinator's steps. It exists only if
/// the members elect their leader themselves. The node's lock guards this state.
final class Coordination {
  var coordinator: Coordinator
  /// When the coordinator's next step is due, in milliseconds of the steady clock. `.min` requests a step as soon as
  /// possible.
  var nextStep: Int64 = .min
  /// Whether `NodeCore.coordinate` is running. This keeps an action of the coordinator from starting a nested step.
  var isStepping: Bool = false
  /// Whether this leader is keeping its log from growing, so that a successor can catch up for a handover.
  var isDraining: Bool = false
  var observer: MemberObserver = MemberObserver()
  var preflight: Preflight = Preflight()
  /// Whether this node was the leader when an election stopped it, and has not followed a new leader since. Its clients
  /// may then still believe that it leads.
  var hasLed: Bool = false
  /// Whether the node has left the quorum in order to shut down. Its files are being closed, so it must not follow a
  /// leader again.
  var hasResigned: Bool = false
  /// The completion of the handover in progress. It receives an error, or nil if the handover has succeeded.
  var handedOver: ((String?) -> Void)?

  /// Whether a step was requested, and no step is running.
  var isStepDue: Bool { nextStep == .min && !isStepping }

  init(_ coordinator: Coordinator) { self.coordinator = coordinator }
}

/// A change to the cluster that an operator requests. Each string names a member by its id or its address.
package enum ClusterOrder: Hashable, Sendable {
  case add(String)
  case remove(String)
  case handOver(to: String?)
}
