internal import TernEngine
internal import TernNode
internal import TernReplication

/// Checks of read leases (rule 19), and the faults that matter to them.
extension SimulatedNode {
  var leaseStanding: LeaseStanding? { core?.readLeaseStanding }
  var holdsReadLease: Bool { core?.quorum.map { $0.readLease.end > .min && steadyTime < $0.readLease.end } ?? false }

  /// The data that a linearizable read of its program gets at once.
  func findBasis() -> ReadBasis? {
    if case .found(let basis)? = core?.program.snapshots.board.find(.linearizable, at: steadyTime) {
      basis
    } else {
      nil
    }
  }

  /// After a read, a follower asks for a lease with its next answer to a heartbeat.
  func wantLease() { _ = findBasis() }

  /// Call this after each event. It includes suspended holders, whose programs may read before their nodes run again.
  func checkReadLeases() {
    guard configuration.isMember, world.ledger.violations.isEmpty else { return }
    for holder in world.nodes where holder.holdsReadLease {
      if holder === self {
        for other in world.nodes { checkLease(against: other) }
      } else {
        holder.checkLease(against: self)
      }
    }
  }

  private func checkLease(against other: SimulatedNode) {
    guard let core, let theirs: NodeCore = other.core else { return }
    if theirs.history.replid == core.history.replid {
      guard let committed: Int64 = theirs.quorum?.point.committed, committed > core.engine.log.endOffset else { return }
      world.ledger.note(
        """
        \(name) holds a read lease at offset \(core.engine.log.endOffset), and \(other.name) has committed \
        \(committed)
        """
      )
    } else if let epoch: UInt64 = theirs.leadingEpoch, epoch > core.quorum?.machine?.epoch ?? 0,
      theirs.clusterID == core.clusterID
    {
      world.ledger.note("\(other.name) leads epoch \(epoch), and \(name) holds a read lease of an earlier one")
    }
  }

  /// Suspends the process for 30 of every 100 ms, as a processor limit does.
  func throttle(for duration: Int64) {
    for delay in stride(from: 0, to: duration, by: 100) {
      world.after(delay) { [host] in $0.putToSleep(host) }
      world.after(delay + 30) { [host] in $0.wake(host) }
    }
  }

  func isolate(with companions: SimulatedNode...) {
    let hosts: [Int] = [host] + companions.map(\.host)
    world.partition(hosts, from: world.nodes.map(\.host).filter { !hosts.contains($0) })
  }

  /// Sends nothing in the follower's stream until `intercept` is reset. The relay goes on.
  func withholdStream(from follower: SimulatedNode) {
    intercept = { [address = follower.address] effect in
      if case .pump(let session) = effect { session.address.hasPrefix(address + ":") } else { false }
    }
  }
}
