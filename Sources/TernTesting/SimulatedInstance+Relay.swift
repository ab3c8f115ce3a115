internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// A follower's calls go through its node's relay and the simulated network, as those of a real instance do.
extension SimulatedInstance {
  /// The leader that its relay reaches. nil while it leads, and in a cluster without a quorum.
  var relayedLeader: RemoteLeader? {
    get throws(TernError) {
      guard let core: NodeCore = try cluster.running(name).core, core.relay?.carriesProgram == true else { return nil }
      guard case .at(let host, let port) = core.leaderAddress else { return nil }
      return RemoteLeader(address: ServerAddress(host: host, port: port), isRelayed: true)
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

  /// Asks a primary without a relay for its position, until it answers or `end` has come.
  func askPrimary(until end: Int64) throws -> HistoryPosition {
    let limit: Duration = .milliseconds(end - cluster.world.now)
    var attempts: LeaderAttempts = try LeaderAttempts(within: limit, database: 0)
    let host: SimulatedHost = SimulatedHost(cluster, name: name)
    while true {
      let attempt: LeaderAttempt<ForwardedBatch.Outcome> = try host.readAsLeader(
        wantsToken: true, within: .milliseconds(end - cluster.world.now)
      ) { _ in [] }
      switch try attempts.step(after: attempt, timeLeft: .milliseconds(end - cluster.world.now)) {
      case .done(let outcome): if let token: ConsistencyToken = outcome.token { return token.position }
      case .pause(let duration): cluster.world.run(for: duration.wholeMilliseconds)
      }
    }
  }
}
