import Tern
import TernNode
import TernSimulation
import Testing

@testable import TernTesting

extension SimulatedInstance {
  /// Whether it follows, and would read without a question. Asking counts as a read.
  var holdsReadLease: Bool {
    guard let core = try? cluster.running(name).core, core.isReplica else { return false }
    return if case .found = core.program.snapshots.board.find(.linearizable, at: core.steadyTime) { true } else {
      false
    }
  }
}

extension SimulatedCluster {
  /// Lets the followers read until all hold a lease, and returns them.
  @discardableResult
  func awaitReadLeases() throws -> [SimulatedInstance] {
    let followers = instances.filter { !$0.isLeader }
    for _ in 0..<200 where !followers.allSatisfy(\.holdsReadLease) {
      for follower in followers {
        let host = SimulatedHost(self, name: follower.name)
        _ = try? host.read(.leader, within: nil, target: ReadTarget(database: 0)) { $0.exists("any") }
      }
      advance(by: .milliseconds(100))
    }
    try #require(followers.filter { !$0.holdsReadLease }.map(\.name) == [])
    return followers
  }
}
