internal import Foundation
public import Tern
internal import TernEngine
internal import TernSimulation

/// Every command is a method of the cluster, with the same name as on `Node`. Code written for `some KeyspaceWriting`
/// therefore runs in a transaction, on a node, and on a simulated cluster, where a test can crash the leader between
/// two commands.
///
/// A command travels over the simulated network to the primary that the sentinels name, and virtual time passes until
/// the reply arrives. While there is no leader, the command waits for at most ``commandLimit``, like a command of
/// `Node.leader`.
extension SimulatedCluster: KeyspaceWriting {
  /// Runs a command on the primary, on database 0.
  ///
  /// - Throws: the command's error reply. `unavailable`: no primary accepted it in time, and nothing was applied.
  ///   `outcomeUnknown`: it was sent, and may or may not have been applied, or may not survive. `reentrant`: the call
  ///   was made inside a closure of the cluster.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    stateLock.lock()
    defer { stateLock.unlock() }
    if isInClosure { throw Self.reentrant }
    let writes = try request.writes(in: commands)
    try slotRule.check([request], in: commands) { warnings.append($0.message) }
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
