internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// One run of a simulated instance, for its change feeds. They end with that run, as they would with a real process.
final class SimulatedFeedHost: FeedHost, @unchecked Sendable {
  private let cluster: SimulatedCluster
  private let node: SimulatedNode
  private let core: NodeCore
  let readContext: ReadContext

  /// The caller holds the cluster's lock.
  init(node: SimulatedNode, in cluster: SimulatedCluster) throws {
    guard let core: NodeCore = node.core else { throw TernError(.notRunning, "\(node.name) is down") }
    self.cluster = cluster
    self.node = node
    self.core = core
    readContext = try SimulatedReads.of(node, in: cluster).context
  }

  var coder: any ValueCoder { cluster.coder }
  var isServing: Bool { cluster.stateLock.withLock { node.core === core } }

  func release(_ snapshot: TernEngine.Snapshot) { cluster.stateLock.withLock { core.engine.release(snapshot) } }
  func close(feed: Int) { cluster.stateLock.withLock { core.closeFeed(feed) } }

  func noteFeedFromLogEnd() { cluster.stateLock.withLock { cluster.commitState(of: node)?.openOutcomes.add() } }

  func checkCaller() throws(TernError) {
    if cluster.stateLock.withLock({ cluster.isInClosure }) { throw SimulatedCluster.reentrant }
  }

  func opening<Value>(_ body: (NodeCore) throws(TernError) -> Value) throws(TernError) -> Value {
    cluster.stateLock.lock()
    defer { cluster.stateLock.unlock() }
    return try body(core)
  }

  nonisolated(nonsending) func withCore<Value>(_ body: (NodeCore) -> Value) async throws -> Value {
    cluster.stateLock.withLock { body(core) }
  }

  func waitForMore(feed: Int, round: Int) async throws {
    _ = try await SimulatedRecordHost(cluster: cluster, name: node.name).wait(for: nil, round: round)
    await Task.yield()
  }

  func awaitFeed(from start: LogPosition) async throws -> Int? {
    try cluster.stateLock.withLock {
      var feed: Int?
      _ = cluster.world.run(for: cluster.commandLimit.wholeMilliseconds) { _ in
        if feed == nil, node.core === core { feed = core.openFeed(from: start, now: core.now)?.id }
        return feed != nil || node.core !== core
      }
      if feed == nil, node.core === core { throw TernError(missingInLog: start) }
      return feed
    }
  }

  /// A simulated feed reads only the log in memory.
  func readLogFile(from offset: Int64, limit: Int) async throws -> [UInt8]? { nil }
}

extension SimulatedHost {
  var feedHost: any FeedHost {
    get throws {
      try cluster.stateLock.withLock {
        guard let node: SimulatedNode = try name.map(cluster.running) ?? cluster.leadingNode else {
          throw TernError(.unavailable, "there is no leader")
        }
        return try SimulatedFeedHost(node: node, in: cluster)
      }
    }
  }
}
