internal import TernEngine
import TernQuorum
internal import TernReplication

/// What `SharedUsers` needs to know about its member's role and status in the cluster. It only reads.
struct MemberStanding {
  /// How long a member without news from the cluster goes on serving asynchronous reads to shared users.
  private static let staleMillisecondsMax: Int64 = 1000
  /// After this long without an answer, logins stop waiting for the leader.
  private static let silenceMillisecondsMax: Int64 = 500

  private unowned(unsafe) let node: NodeCore

  init(_ node: NodeCore) { self.node = node }

  var configuration: Configuration { node.configuration }
  var leads: Bool { node.leads }
  var follows: Bool { node.isConnectedToPrimary }
  var isIsolated: Bool { node.quorum?.isIsolated == true }
  var isStopping: Bool { node.shutdown.isUnderWay }
  var isStarting: Bool { node.quorum?.machine?.historyEpoch ?? 0 == 0 }
  var holdsLease: Bool { node.leads && !node.lacksLease(node.steadyTime) }

  var hasResponsiveLeader: Bool {
    // CLIENT PAUSE holds back the stream.
    guard let link: RelayLink = node.relay?.follower.current, link.phase == .ready, node.isConnectedToPrimary,
      !node.engine.gates.contains(.paused)
    else { return false }
    let waited: Int64 =
      (link.catchingUp.first?.askedAt ?? link.questions.waitingSince).map { node.steadyTime - $0 } ?? 0
    return max(waited, Int64(link.silence.ticks) * Relay.tickMilliseconds) < Self.silenceMillisecondsMax
  }

  func isCurrent(for session: Session, electedAt: Int64) -> Bool {
    guard let quorum: QuorumNode = node.quorum, !quorum.plants.has(.trustsStaleUsers) else { return true }
    let confirmedAt: Int64 =
      node.leads ? max(quorum.leadership.leaseEnd, electedAt) : node.relay?.follower.program.freshAt ?? .min
    return confirmedAt > node.steadyTime - Self.staleMillisecondsMax
      || quorum.leadership.members[Int(session.id)] != nil
  }

  // MARK: replicas

  var lowestCursor: Int64? { node.downstream.lowestCursor }

  /// The followers that do not share users, because they run release 0.7 with a fixed list of members.
  var membersWithoutSharedUsers: [MemberName] {
    let members: [Int: MemberName] = node.quorum?.leadership.members ?? [:]
    return members.filter { usersDigest(of: $0.key) == nil }.sorted { $0.key < $1.key }.map(\.value)
  }

  func usersDigest(of replica: Int) -> UInt64? { node.downstream.usersDigest(of: replica) }
  func getsUsers(_ replica: Int) -> Bool { node.downstream.getsUsers(replica) }
}
