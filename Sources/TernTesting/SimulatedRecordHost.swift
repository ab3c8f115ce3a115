internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

extension SimulatedCluster {
  /// Returns a collection as the instance on the named node sees it. Only that node declares the type's indexes, and
  /// keeps them until another version of the program is deployed to it. Reads and live queries use that node's data,
  /// and writes go to the leader. In contrast, `collection(_:)` declares the indexes on all nodes, and reads on the
  /// leader.
  ///
  /// - Throws: `other` if there is no node with that name.
  public func collection<Value: Record>(_ type: Value.Type, on name: String) throws(TernError) -> RecordCollection<
    Value
  > {
    guard nodeNames.contains(name) else { throw unknown(name, among: nodeNames) }
    return SimulatedLeader(cluster: self, database: 0, durability: nil, instance: name).collection(type)
  }
}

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

  func read<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value {
    if let name {
      try cluster.read(on: name, body)
    } else {
      try cluster.readOnLeader(.nothing, nil, 0, #fileID, #line, body)
    }
  }

  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value
  )
    async throws -> Value
  {
    try readNow(consistency, body)
  }

  private func readNow<Value: Sendable>(_ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Value)
    throws -> Value
  {
    guard let instance else { return try cluster.read(consistency, within: limit, body) }
    return try instance.read(consistency, within: limit, body)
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

  func string(at key: Bytes) throws -> Bytes? { try read { try $0.get(key, as: Bytes.self) } }

  private var instance: SimulatedInstance? { name.map { SimulatedInstance(cluster: cluster, name: $0) } }

  var localSnapshot: RecordSnapshot? { instance?.snapshot { $0.settled(.local) } }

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
