internal import Foundation
internal import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// The node whose indexes a collection uses.
struct SimulatedRecordHost: RecordHost {
  /// How long a live query lets virtual time pass for one update. Afterwards it waits for other tasks.
  private static let rounds: Int = 1500
  /// The virtual time in which a write is expected to reach all followers.
  private static let deliveryMilliseconds: Int64 = 1000

  let cluster: SimulatedCluster
  /// nil: the one that leads at the moment.
  let name: String?
  /// The time limit of awaited reads; nil for the cluster's.
  var limit: Duration?

  func declare(
    _ type: any Record.Type, commands: [any CustomCommand.Type], _ declare: @escaping @Sendable (Engine) -> Void
  ) {
    cluster.add(SimulatedProgram(commands: commands, collections: [(type, declare)]), to: name)
  }

  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value
  )
    async throws -> Value
  {
    try SimulatedHost(cluster, name: name).read(consistency, within: limit, target: ReadTarget(database: 0), body)
  }

  var reads: any ReadHost {
    get throws {
      try cluster.stateLock.withLock {
        guard let node: SimulatedNode = try name.map(cluster.running) ?? cluster.leadingNode else {
          throw TernError(.unavailable, "there is no leader")
        }
        return try SimulatedReads.of(node, in: cluster)
      }
    }
  }

  nonisolated(nonsending) func whenUnlocked<Value>(_ body: () throws -> Value) async throws -> Value { try body() }

  private var instance: SimulatedInstance? { name.map { SimulatedInstance(cluster: cluster, name: $0) } }

  /// The test's own collections have no instance, and no shortcut: their reads include the writes that are under way.
  func settled(_ consistency: ReadConsistency) -> RecordSnapshot? {
    instance?.snapshot { reads in
      guard let snapshot: RecordSnapshot = reads.settled(consistency) else { return nil }
      // A loop that lets no time pass gets its error from the whole read.
      do { try cluster.countRead() } catch { return nil }
      return snapshot
    }
  }

  func wait(for signal: WakeSignal?, round: Int) async throws -> Bool {
    // A write returns before it has reached every follower, so a task that has waited for long advances the time again.
    let sinceWrite: Int64 = cluster.stateLock.withLock { cluster.world.now - cluster.lastWriteTime }
    if round < Self.rounds || sinceWrite < Self.deliveryMilliseconds {
      cluster.advance(by: .milliseconds(10))
    } else {
      try await Task.sleep(for: .milliseconds(5))
    }
    return true
  }
}
