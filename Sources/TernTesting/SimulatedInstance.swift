internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// One instance of your program in a ``SimulatedCluster``. It replaces the program's `Node`: pass its ``keyspace`` to
/// the code under test.
///
/// The handle stays valid when the instance restarts. While the instance is down or suspended, its calls throw
/// `notRunning`.
public struct SimulatedInstance: Sendable {
  let cluster: SimulatedCluster
  /// The name of the instance's node, such as `node-0`. Pass it to the cluster's methods that inject faults.
  public let name: String

  /// Whether this instance currently considers itself the leader.
  public var isLeader: Bool {
    cluster.stateLock.withLock { (try? cluster.running(name))?.core?.leaderAddress == .here }
  }

  /// The health report of this instance: the problems that it has diagnosed, and whether it is ready. See
  /// `Node.health`.
  ///
  /// - Throws: `notRunning` if the instance is down or suspended.
  public var health: Node.Health {
    get throws {
      try cluster.stateLock.withLock {
        guard let core: NodeCore = try cluster.running(name).core else {
          throw TernError(.notRunning, "\(name) is down")
        }
        return Node.Health(of: core)
      }
    }
  }

  /// Returns whether the version of the program on this instance declares the given record type. During a deploy, use
  /// the result to choose which version of your code runs on the instance.
  public func declares(_ record: any Record.Type) -> Bool {
    cluster.stateLock.withLock {
      let own: SimulatedProgram? = cluster.deployments.byNode[name]
      return own?.declares(record) == true || cluster.deployments.common.overridden(by: own).declares(record)
    }
  }

  // MARK: for Tern's own tests

  /// Runs `body` on this instance's own data, which may lag behind the leader. No virtual time passes.
  package func readLocally<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try cluster.read(on: name, ReadTarget(database: database, site: CallSite(fileID, line)), checksSlots: true, body)
  }

  /// Runs `body` on this instance as one transaction, without waiting for the quorum. On a follower it throws
  /// `readOnly`.
  @discardableResult
  package func writeUncommitted<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try cluster.perform(on: name, writes: true, .moment, nil) { core in
      try cluster.checkingSlots("\(fileID):\(line)") {
        try body(try Writer(core.engine, database, coder: cluster.coder, tracker: $0))
      }
    } after: {
      $1
    }
  }
}

extension SimulatedCluster {
  /// A handle for each data node, in the order of ``nodeNames``.
  public var instances: [SimulatedInstance] { nodeNames.map { SimulatedInstance(cluster: self, name: $0) } }
}
