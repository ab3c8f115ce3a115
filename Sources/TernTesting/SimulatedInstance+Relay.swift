internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// A follower's calls go through its node's relay and the simulated network, as those of a real instance do.
extension SimulatedInstance {
  /// False while it leads, and in a cluster without a quorum.
  var isRelayed: Bool {
    get throws(TernError) {
      guard let core: NodeCore = try cluster.running(name).core else { return false }
      return core.leaderAddress != .here && core.relay?.carriesProgram == true
    }
  }

  /// Lets time pass until the call has ended.
  func relay(_ request: ProgramCall.Request, until end: Int64) throws(TernError) -> ProgramCall.Outcome {
    if cluster.isInClosure { throw SimulatedCluster.reentrant }
    let (world, node): (World, SimulatedNode) = (cluster.world, try cluster.running(name))
    let core: NodeCore? = node.core
    var outcome: ProgramCall.Outcome?
    let call: ProgramCall = ProgramCall(request, withinMilliseconds: max(1, end - world.now)) { outcome = $0 }
    world.perform(in: node) { core, _ in core.relay?.begin(call) }
    while outcome == nil, node.core === core, world.now <= end { world.run(for: 1) }
    // A suspended process has not met the deadline.
    if node.core === core { core?.relay?.giveUp(call, reason: "the leader did not answer in time") }
    return outcome ?? .failure(.lost("\(name) has ended"))
  }

  /// Asks its reads for a snapshot. Returns nil while it is down or suspended.
  func snapshot(_ find: (SimulatedReads) -> RecordSnapshot?) -> RecordSnapshot? {
    cluster.stateLock.withLock { (try? SimulatedReads.of(try cluster.running(name), in: cluster)).flatMap(find) }
  }

  /// One attempt to read on the leader.
  func forward(_ batch: ForwardedBatch, database: Int, durability: Node.Durability?, until end: Int64) throws
    -> LeaderAttempt<ForwardedBatch.Outcome>
  {
    let left: Int64 = max(1, end - cluster.world.now)
    let forwarding: Forwarding = Forwarding(
      batch, isRelayed: true, database: database, durability: durability, withinMilliseconds: left)
    let outcome: ProgramCall.Outcome = try relay(.commands(forwarding.commands), until: end)
    return try forwarding.verdict(on: ProgramCall.replies(in: outcome))
  }
}
