internal import TernEngine
import TernQuorum
internal import TernReplication

/// Commands of sentinels and members, and the sessions or links that wait for the machine's answer.
struct QuorumRequests {
  enum Command {
    case prepare(UInt64)
    case fence(UInt64, released: UInt64?)
    case promote(UInt64, QuorumPosition, boots: UInt64)
    case follow(UInt64, host: String, port: Int)
    case memberArrived(MemberName, promise: UInt64, list: QuorumMembership?)
    case order(ClusterOrder)
    /// The status of another coordinator, which gets this one's in return.
    case status
    case replicaOf(host: String, port: Int)
    case replicaOfNobody
    case recover
    case discard
  }

  enum Asker {
    case session(Int64)
    case handshake(link: Int)
    case recovery((String?) -> Void)
    case coordinator(epoch: UInt64)
  }

  /// Commands that arrived in the middle of a batch. They run after it, when its replies are held. Otherwise a leader
  /// that steps down might release some of them.
  var commands: [(sessionID: Int64, command: Command, isAnswered: Bool)] = []
  var isExecuting = false
  /// The promise that the driver is storing.
  var persisting: QuorumPromise?
  private var askers: [QuorumRequest: Asker] = [:]
  private var next = 1

  mutating func open(for asker: Asker) -> QuorumRequest {
    defer { next += 1 }
    askers[next] = asker
    return next
  }

  /// Returns who made the request; nil if nobody waits for the answer.
  mutating func close(_ request: QuorumRequest) -> Asker? { askers.removeValue(forKey: request) }
}
