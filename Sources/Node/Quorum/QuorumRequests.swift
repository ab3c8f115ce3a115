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
    /// Of another coordinator, which gets this one's in return.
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

  /// Commands that arrived in the middle of a batch. They run after it, when its replies are held. Otherwise a leader that steps down might
  /// release some of them.
  var commands: [(sessionID: Int64, command: Command, isAnswered: Bool)] = []
  var isExecuting = false
  private var askers: [QuorumRequest: Asker] = [:]
  private var next = 1

  mutating func open(for asker: Asker) -> QuorumRequest {
    defer { next += 1 }
    askers[next] = asker
    return next
  }

  /// The link whose handshake made the request. If a session made it, returns nil, and the request stays open.
  mutating func closeHandshake(_ request: QuorumRequest) -> Int? {
    guard case .handshake(let link)? = askers[request] else { return nil }
    askers[request] = nil
    return link
  }

  /// Like `closeHandshake`.
  mutating func closeRecovery(_ request: QuorumRequest) -> ((String?) -> Void)? {
    guard case .recovery(let completion)? = askers[request] else { return nil }
    askers[request] = nil
    return completion
  }

  /// Like `closeHandshake`. Returns the epoch.
  mutating func closeVote(_ request: QuorumRequest) -> UInt64? {
    guard case .coordinator(let epoch)? = askers[request] else { return nil }
    askers[request] = nil
    return epoch
  }

  mutating func closeSession(_ request: QuorumRequest) -> Int64? {
    guard case .session(let id)? = askers.removeValue(forKey: request) else { return nil }
    return id
  }
}
