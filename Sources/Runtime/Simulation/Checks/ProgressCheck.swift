internal import TernNode
import TernQuorum
internal import TernReplication

/// The liveness check: whenever a majority of the voters can talk, the log is committed further within a bound after
/// the latest fault.
struct ProgressCheck {
  /// A silenced connection takes up to three election timeouts to notice, in addition to the fault that made it
  /// necessary.
  private static let silenceMilliseconds: Int64 = 4200
  /// The longest election timeout, in milliseconds, that `bound` includes.
  private static let coveredTimeout: Int64 = 1000

  /// In milliseconds.
  var bound: Int64
  private(set) var violation: String?
  private var since: Int64?
  private var faults: Int = 0
  private var committed: Int64 = -1

  init(bound: Int64) { self.bound = bound }

  mutating func look(at world: World) {
    defer { (faults, committed) = (world.faultLog.count, world.ledger.committedEnd) }
    guard world.ledger.committedEnd == committed, world.faultLog.count == faults, world.hasTalkingMajority else {
      since = nil
      return
    }
    if let leader = world.presentLeader?.node, let machine = leader.core?.quorum?.machine,
      machine.committed == machine.logEnd,
      machine.holdsLease(now: leader.steadyTime)
    {
      // There is nothing to commit.
      since = nil
      return
    }
    let stalled: Int64 = world.now - (since ?? world.now)
    since = since ?? world.now
    let followsSilence: Bool = world.now - stalled - world.silencer.silencedAt < Self.silenceMilliseconds
    // Repeated partitions raise the election timeouts, which the members derive from the pauses that they have seen.
    let longestTimeout: Int64 = world.nodes.compactMap { $0.core?.presentElectionTimeout }.max() ?? 0
    let allowance: Int64 =
      max(0, longestTimeout - Self.coveredTimeout) + (followsSilence ? Self.silenceMilliseconds : 0)
    guard stalled > bound + allowance, violation == nil else { return }
    violation =
      "nothing was committed for \(stalled) ms until \(world.now - World.beginning), although a majority could talk"
  }
}

extension World {
  /// Whether each membership that may count has a majority of members that remember their data, and can all reach each
  /// other.
  fileprivate var hasTalkingMajority: Bool {
    let fit: [SimulatedNode] = nodes.filter {
      $0.isUp && asleep[$0.host] == nil && $0.remembers && !$0.isEnding && $0.slowUntil < now - 1000
    }
    let memberships: [QuorumMembership] = countingMemberships
    guard ledger.committedEnd > 0, fit.count <= 12 else { return false }
    return (1..<1 << fit.count).contains { mask in
      let group: [SimulatedNode] = fit.indices.filter { mask >> $0 & 1 == 1 }.map { fit[$0] }
      let names: Set<MemberName> = Set(group.compactMap(\.memberName))
      return memberships.allSatisfy { names.intersection($0.names).count >= $0.copies }
        && group.allSatisfy { a in group.allSatisfy { canReach(a.host, $0.host) } }
    }
  }

  /// Delays what the servers of some connections send next.
  func stallConnections(share: Double, upTo delay: Int64) {
    for (id, connection) in connections.sorted(by: { $0.key < $1.key }) where draws(share) {
      connections[id]?.lastToClient = max(connection.lastToClient, now + Int64.random(in: 0...delay, using: &random))
    }
  }

  /// Ends all partitions, but the connections that crossed one stay silent for a long time, as after many
  /// retransmissions of TCP.
  package func healSlowly() {
    let delay: Int64 = 25_000
    for (id, connection) in connections.sorted(by: { $0.key < $1.key })
    where connection.isAccepted && !canReach(connection.client, connection.server) {
      connections[id]?.lastToServer = now + delay
      connections[id]?.lastToClient = now + delay
      for _ in connection.toServer { schedule(.deliver(connection: id, toServer: true), after: delay) }
      for _ in connection.toClient { schedule(.deliver(connection: id, toServer: false), after: delay) }
    }
    cuts = []
    noteFault("heal, slowly")
  }
}
