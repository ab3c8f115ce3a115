internal import Synchronization
internal import TernDrivers
internal import TernNode

extension Node {
  /// A node's role in replication.
  public enum Role: String, Hashable, Sendable {
    /// The node accepts writes.
    case primary
    /// The node follows a primary, and copies its data.
    case replica
  }

  /// A node's role and connections in replication, as far as the node knows them.
  public struct Topology: Hashable, Sendable {
    /// Whether the node leads or follows.
    public var role: Role
    /// The primary that this node follows, or nil if this node is itself a primary.
    public var primary: Configuration.Endpoint?
    /// Whether the node receives its primary's stream. Always true for a primary.
    public var isConnected: Bool
    /// The replicas that receive this primary's replication stream.
    public var replicas: [Configuration.Endpoint]
  }

  /// The node's current role and connections in replication.
  ///
  /// - Throws: ``TernError/Code/reentrant``, ``TernError/Code/notRunning``.
  public var topology: Topology {
    get throws(TernError) { try enterCoreTyped(refuses: false) { core in Topology(core) } }
  }

  /// A stream that yields the node's current topology, and then each new topology within a tenth of a second. It ends
  /// when the node stops. A slow consumer gets only the latest value. The stream is empty if it is requested inside a
  /// closure of the node.
  public var topologies: AsyncStream<Topology> {
    AsyncStream(bufferingPolicy: .bufferingNewest(1)) { continuation in
      // A closure of this node already holds the lock.
      guard !host.isInUse(by: HostThread.current) else { return continuation.finish() }
      let last = Mutex<Topology?>(nil)
      let id = host.effects.ticker.addHandler { core in
        let topology = Topology(core)
        let isNew = last.withLock { last in
          defer { last = topology }
          return last != topology
        }
        if isNew { continuation.yield(topology) }
      }
      let waiter = waiters.add { _ in continuation.finish() }
      if waiter == nil { continuation.finish() }
      continuation.onTermination = { [host, waiters] _ in
        host.effects.ticker.removeHandler(id)
        if let waiter { waiters.remove(waiter) }
      }
    }
  }

  /// A stream that yields the node's current role, and then the new role after each change. It ends when the node
  /// stops.
  ///
  /// You can use it to run a task only while this node leads: start the task when the node becomes the leader, and
  /// cancel it at the next change. Do this only if an overlap does no harm. A leader that was cut off learns late that
  /// it was replaced, so for a moment two instances can both run the task.
  public var roles: AsyncStream<Role> {
    let topologies = self.topologies
    return AsyncStream(bufferingPolicy: .bufferingNewest(16)) { continuation in
      let task = Task {
        var last: Role?
        for await topology in topologies where topology.role != last {
          last = topology.role
          continuation.yield(topology.role)
        }
        continuation.finish()
      }
      continuation.onTermination = { _ in task.cancel() }
    }
  }
}

extension Node.Topology {
  fileprivate init(_ core: NodeCore) {
    role = core.isReplica ? .replica : .primary
    primary = core.primaryEndpoint.map { .init(host: $0.host, port: $0.port) }
    isConnected = !core.isReplica || core.isConnectedToPrimary
    replicas = core.replicaEndpoints.map { .init(host: $0.host, port: $0.port) }
  }
}
