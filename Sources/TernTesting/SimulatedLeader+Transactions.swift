internal import Foundation
package import Tern
package import TernNode
internal import TernSimulation

/// Other tasks get their turn wherever a real transaction would wait, so that transactions meet.
extension SimulatedLeader: TransactionHost {
  package var transactions: TransactionState { cluster.transactions(of: instance) }
  package var timeLimit: Duration { limit ?? cluster.commandLimit }
  package var uptime: Duration { cluster.elapsed }

  package var leads: Bool {
    get throws {
      guard let instance else { return true }
      return try cluster.turn.withLock { try cluster.running(instance).core?.leaderPlace == .here }
    }
  }

  package nonisolated(nonsending) func runAsLeader(
    within limit: Duration, at site: CallSite, _ body: (NodeCore) throws -> Void
  ) async throws {
    await Task.yield()
    guard let instance else { return try cluster.perform(writes: true, wait, limit, site.file, site.line, body) { _, _ in } }
    try cluster.perform(on: instance, writes: true, wait, limit, body) { _, _ in }
  }

  package func runLocally<Value>(at site: CallSite, _ body: (NodeCore) throws -> Value) throws -> Value {
    try cluster.perform(on: instance ?? "", writes: false, .nothing, nil, body) { $1 }
  }

  package func checkingSlots<Value>(at site: CallSite, _ body: (KeyWatch?) throws -> Value) throws -> Value {
    try cluster.checkingSlots("\(site)", body)
  }

  package nonisolated(nonsending) func send(
    _ command: KeyspaceCommand<Reply>, within limit: Duration
  ) async throws -> (value: Reply, token: ConsistencyToken) {
    await Task.yield()
    var leader: SimulatedLeader = self
    leader.limit = limit
    return try leader.runWithToken(command)
  }

  package nonisolated(nonsending) func runAtOnce(_ command: KeyspaceCommand<Int>, within limit: Duration) async throws -> Int {
    try SimulatedLeader(cluster: cluster, database: database, limit: limit, durability: .async, instance: instance, sender: sender)
      .run(command)
  }

  package nonisolated(nonsending) func catchUp(with token: ConsistencyToken, within limit: Duration) async {
    guard let instance else { return }
    SimulatedInstance(cluster: cluster, name: instance).reaches(token, until: cluster.virtualMilliseconds + limit.wholeMilliseconds)
  }

  package nonisolated(nonsending) func pause(for duration: Duration) async throws {
    cluster.advance(by: duration)
    await Task.yield()
  }
}

extension SimulatedCluster {
  /// - Parameter instance: nil for those of the cluster itself
  fileprivate func transactions(of instance: String?) -> TransactionState {
    turn.withLock {
      let name: String = instance ?? "test"
      let state: TransactionState = deployments.transactions[name] ?? TransactionState(name: name)
      deployments.transactions[name] = state
      return state
    }
  }
}
