internal import Foundation
package import Tern
internal import TernEngine
internal import TernSimulation

/// A Redis client of a simulated cluster, for Tern's own tests.
///
/// A command travels over the simulated network to the primary that the sentinels name, and virtual time passes until
/// the reply arrives. While there is no leader, the command waits for at most the cluster's `commandLimit`.
package struct SimulatedRedisClient: KeyspaceWriting, Sendable {
  let cluster: SimulatedCluster

  package var coder: any ValueCoder { cluster.coder }

  package func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply { try cluster.send(request) }

  package func _string<Value: KeyspaceValue>(
    at key: some KeyspaceBytes, as type: Value.Type
  ) throws(TernError) -> Value? {
    try run(.bytes(at: key))?.converted(at: key)
  }

  package func _setString(
    _ value: some KeyspaceBytes, at key: some KeyspaceBytes, expiresIn lifetime: Duration?
  ) throws(TernError) {
    try run(.store(value, at: key, expiresIn: lifetime))
  }

  package func _updateString(at key: Bytes, _ change: (Bytes?) throws -> Bytes?) throws {
    throw TernError(.refused, "a Redis client cannot run a closure in one step")
  }
}

extension SimulatedCluster {
  package var redisClient: SimulatedRedisClient { SimulatedRedisClient(cluster: self) }

  /// Runs a command on the primary, on database 0.
  ///
  /// - Throws: the command's error reply. `unavailable`: no primary accepted it in time, and nothing was applied.
  ///   `outcomeUnknown`: it was sent, and may or may not have been applied, or may not survive. `reentrant`: the call
  ///   was made inside a closure of the cluster.
  fileprivate func send(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    stateLock.lock()
    defer { stateLock.unlock() }
    if isInClosure { throw Self.reentrant }
    let writes = try request.writes(in: commands)
    try slotRule.check([request], in: commands) { warn(of: $0) }
    let outcome = world.commandClient.ask(
      RESPCommand.encode(request.words), writes: writes, within: commandLimit.wholeMilliseconds
    ) { line in
      // An unconfirmed read has changed nothing.
      NotLeading.isSaid(by: line) || line.hasPrefix("NOREPLICAS") || !writes && line.hasPrefix("UNCERTAIN")
    }
    switch outcome {
    case .reply(.error(let line)): throw request.error(line: String(decoding: line, as: UTF8.self))
    case .reply where writes && crashesNext:
      if let node = leadingNode { crashUnacknowledged(node) }
      throw TernError(.outcomeUnknown, "UNCERTAIN the connection was lost; the write may or may not have been applied")
    case .reply(let value): return Reply(value)
    case .notSent(let reason): throw TernError.notApplied("no primary took the call in \(commandLimit)", reason: reason)
    case .unknown(let reason):
      throw TernError(.outcomeUnknown, "UNCERTAIN \(reason); the write may or may not have been applied")
    }
  }
}
