internal import TernEngine
import TernQuorum
internal import TernReplication

/// Queues the quorum commands of sentinels, members and operators, and remembers who is waiting for each answer of the
/// `QuorumMachine`. The node's lock guards this state.
struct QuorumRequests {
  /// A parsed command. The unlabelled numbers are epochs.
  enum Command {
    case prepare(UInt64)
    case fence(UInt64, released: UInt64?)
    case promote(UInt64, QuorumPosition, boots: UInt64, members: QuorumMembership?)
    case record(EpochWinner)
    case prepareRenewal(UInt64)
    case renew(UInt64)
    /// The last sentinel has stopped watching this primary.
    case unwatched
    case follow(UInt64, host: String, port: Int)
    case memberArrived(MemberName, promise: UInt64, list: QuorumMembership?)
    case order(ClusterOrder)
    /// Another instance's coordinator has sent its status, and waits for this instance's status as the reply.
    case status
    case replicaOf(host: String, port: Int)
    case replicaOfNobody
    case recover
    case discard
  }

  /// The party that waits for the machine's answer to a request.
  enum Asker {
    /// The client with this session id.
    case session(Int64)
    /// This node's own handshake with a leader, on the given link.
    case handshake(link: Int)
    /// A `TERN RECOVER`, whose completion receives an error, or nil on success.
    case recovery((String?) -> Void)
    /// This node's coordinator, during the election for the given epoch.
    case coordinator(epoch: UInt64)
  }

  /// The quorum commands that wait for the end of the current batch of client commands. They run only after the batch's
  /// replies are held. Otherwise a leader that steps down might send some of those replies without a commit.
  ///
  /// `isAnswered` is true for a command inside a transaction, which has already replied with OK.
  var commands: [(sessionID: Int64, command: Command, isAnswered: Bool)] = []
  /// Whether the queued commands are being executed. This prevents a nested execution.
  var isExecuting: Bool = false
  /// The promise that the driver is currently writing to disk, or nil if no write is in progress.
  var persisting: QuorumPromise?
  private var askers: [QuorumRequest: Asker] = [:]
  private var next: QuorumRequest = 1

  /// Registers who waits for an answer, and returns the request number to pass to the machine.
  mutating func open(for asker: Asker) -> QuorumRequest {
    defer { next += 1 }
    askers[next] = asker
    return next
  }

  /// Forgets the request, and returns who made it. Returns nil if nobody is waiting for the answer.
  mutating func close(_ request: QuorumRequest) -> Asker? { askers.removeValue(forKey: request) }

  /// Forgets all requests, and returns who made them, oldest first.
  mutating func closeAll() -> [Asker] { exchange(&askers, with: [:]).sorted { $0.key < $1.key }.map(\.value) }
}
