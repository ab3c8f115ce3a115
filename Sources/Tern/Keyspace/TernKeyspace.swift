/// The data of a program: its keys, records, transactions and messages. It is the one value that a program passes
/// around. ``Node/keyspace`` returns it. See <doc:GettingStarted>.
///
/// ```swift
/// let store = node.keyspace
/// try await store.set("greeting", "Hello")
/// let visits = try await store.increment("visits")
/// ```
///
/// Every call works on a single node and on each instance of a cluster. A read sees all writes that have returned
/// anywhere. A write is applied once, and returns when it is durable. A call waits for the node's start and through a
/// failover, until its time limit. In a cluster, these guarantees need a quorum: see <doc:Durability>.
///
/// A command that waits for elements, such as `blpop`, occupies no connection meanwhile. Redis clients that wait on the
/// leader are served first, and a failover can delay the return beyond the command's timeout. An element that such a
/// call returns has been taken, even if the task was cancelled meanwhile. Nothing was taken if the call returns nil or
/// no entries, or throws `CancellationError` or ``TernError/Code/unavailable``.
///
/// The parameters `fileID` and `line` identify a call in the statistics (<doc:SlowCalls>). Leave them out.
public struct TernKeyspace: Sendable {
  package let location: DataLocation
  package var options: CallOptions = CallOptions()

  package init(_ location: DataLocation) { self.location = location }

  /// How fresh reads are. ``ReadConsistency/leader``, the default, makes them linearizable.
  public var consistency: ReadConsistency { options.consistency }
  /// The number of the database that calls use.
  public var database: Int { options.database }

  /// Converts values of the program's own types to bytes and back: ``Node/Configuration/coder``.
  public var coder: any ValueCoder {
    switch location {
    case .node(let node): node.coder
    case .simulated(let instance): instance.coder
    case .redisCluster(let cluster): cluster.coder
    }
  }

  // MARK: modified copies

  /// A copy whose reads may return older data, if `consistency` allows that, and then need no leader: see
  /// <doc:Reading#When-old-data-will-do>. Its writes and transactions are unchanged.
  ///
  /// Some commands ask the leader at any consistency: scans, scripts, `FT.SEARCH`, `HKEYS`, `HVALS`, `LCS`, `PFCOUNT`,
  /// stream commands other than `XLEN` and ranges, and commands about the server. To run them on this instance's own
  /// data, call them in a `read` closure.
  public func with(consistency: ReadConsistency) -> TernKeyspace { changingOptions { $0.consistency = consistency } }

  /// A copy that uses another database. Records, services, snapshots and change feeds need a keyspace for database 0,
  /// and a Redis Cluster has only that database. With another database, such calls throw
  /// ``TernError/Code/noSuchDatabase``.
  ///
  /// Snapshots and change feeds cover all databases, although they are taken from the keyspace for database 0.
  public func with(database: Int) -> TernKeyspace { changingOptions { $0.database = database } }

  /// A copy whose calls give up after this time, instead of ``Node/Configuration/leaderTimeout``. A query still
  /// waits for indexes that are being built. Records on a Redis Cluster keep the limit of its connection.
  public func with(timeLimit: Duration) -> TernKeyspace { changingOptions { $0.timeLimit = timeLimit } }

  /// A copy whose writes return when they have this durability, instead of the leader's configured one. Its reads
  /// are unchanged. The servers of a Redis Cluster keep their own settings.
  ///
  /// A linearizable read on any instance sees a write once it has returned, even with ``Node/Durability/async``. So the
  /// first write that does not wait for the quorum takes back the followers' read leases, which let them read without
  /// asking the leader. That delays the write by a round trip, or by up to 200 ms if a follower is silent. The leases
  /// stay off until a second after the last such write. Tern's rate limiters and sessions leave them on.
  public func with(durability: Node.Durability) -> TernKeyspace { changingOptions { $0.durability = durability } }

  private func changingOptions(_ change: (inout CallOptions) -> Void) -> TernKeyspace {
    var copy: TernKeyspace = self
    change(&copy.options)
    return copy
  }
}

extension Node {
  /// This node's data, with calls that work correctly on every instance of a cluster. You can get the value before the
  /// node starts.
  public var keyspace: TernKeyspace { TernKeyspace(.node(self)) }
}

extension RedisClusterKeyspace {
  /// The data on the Redis Cluster's servers, with the same interface as ``Node/keyspace``. <doc:OnRedisCluster> lists
  /// the calls that differ on a Redis Cluster.
  public var keyspace: TernKeyspace { TernKeyspace(.redisCluster(self)) }
}
