internal import TernEngine
internal import TernSharding

/// The destination of the calls of a `KeyspaceLeading`: an instance's commit queue, a Redis Cluster, or a user's own
/// implementation. A commit queue may in turn talk to several kinds of leader, which `Dialect` distinguishes.
enum Backend: Sendable {
  /// A real node. Calls go to its commit queue or, after a mirror's switch, to the mirror's target. `host` is a handle
  /// that always addresses the node itself, even after a switch.
  case node(Leader, host: any NodeLeading)
  /// An instance of a simulated cluster.
  case simulated(any NodeLeading)
  case cluster(RedisClusterKeyspace)
  /// A type from outside this package that conforms to `KeyspaceLeading`.
  case foreign(any KeyspaceLeading)

  init(_ leader: some KeyspaceLeading) {
    switch leader {
    case let leader as Leader: self = .node(leader, host: leader.staying)
    case let cluster as RedisClusterKeyspace: self = .cluster(cluster)
    case let host as any NodeLeading: self = .simulated(host)
    default: self = .foreign(leader)
    }
  }

  /// The instance that owns the commit queue, or nil for a Redis Cluster or a user's own implementation.
  var host: (any NodeLeading)? {
    switch self {
    case .node(_, let host), .simulated(let host): host
    case .cluster, .foreign: nil
    }
  }

  /// The registry that checks the program's declared types. It is nil for a user's own implementation, and in a
  /// simulation, where several versions of a program share one node.
  var types: TypeRegistry? {
    switch self {
    case .node(let leader, _): leader.node.types
    case .cluster(let cluster): cluster.types
    case .simulated, .foreign: nil
    }
  }

  /// Runs `here` if a node or a simulated instance has the data, and `there` if a Redis Cluster or a mirror's target
  /// has them. Throws for a user's own implementation.
  @inline(__always)
  nonisolated(nonsending) func route<Value>(
    _ here: nonisolated(nonsending) (any NodeLeading) async throws -> Value,
    there: nonisolated(nonsending) (RedisClusterKeyspace) async throws -> Value
  ) async throws -> Value {
    switch self {
    case .node(let leader, let host): try await leader.following({ try await here(host) }, there: there)
    case .simulated(let host): try await here(host)
    case .cluster(let cluster): try await there(cluster)
    case .foreign(let leader): throw TernError(.refused, "\(type(of: leader)) does not support transactions")
    }
  }

  /// Runs the closure as one transaction, and returns its result.
  ///
  /// - Parameter isOnce: whether the closure is idempotent, because it returns its stored result if it was applied
  ///   before
  nonisolated(nonsending) func transaction<Value>(
    at site: CallSite, isOnce: Bool = false, body: (borrowing Writer) throws -> Value
  )
    async throws -> Value
  {
    if case .node(let leader, _) = self, leader.database != 0 {
      leader.obstacles?.noteDatabase(leader.database, of: .closure(site))
    }
    return try await route { host in
      try await host.commitClosure(host.commitOptions, at: site, body: body).value
    } there: { cluster in
      let meter: CallMeter? = host?.meter(.transaction, at: site)
      defer { meter?.end() }
      if isOnce {
        return try await ClusterTransaction.performOnce(on: cluster, within: host?.commitOptions.limit, body)
      }
      return try await ClusterTransaction.perform(on: cluster, within: host?.commitOptions.limit, body)
    }
  }

  /// Runs the commands atomically, as if between `MULTI` and `EXEC`. On a user's own implementation of
  /// `KeyspaceLeading`, they run one by one instead.
  func replies(toTransaction requests: [KeyspaceRequest]) async throws -> [Result<Reply, TernError>] {
    switch self {
    case .node(let leader, _): return try await leader.replies(toTransaction: requests)
    case .simulated(let host): return try await host.replies(toTransaction: requests)
    case .cluster(let cluster): return try await cluster.replies(toTransaction: requests)
    case .foreign(let leader):
      var replies: [Result<Reply, TernError>] = []
      for request in requests { replies.append(.success(try await leader.run(KeyspaceCommand(request) { $0 }))) }
      return replies
    }
  }

  /// Returns whether the command writes. A command that cannot be looked up counts as a write.
  func writes(_ request: KeyspaceRequest) -> Bool {
    let table: CommandTable? = if case .cluster(let cluster) = self { cluster.table } else { host?.commandTable }
    return table.flatMap { try? request.writes(in: $0) } ?? true
  }

  /// Reads, changes and writes the value of one key atomically.
  ///
  /// - Parameters:
  ///   - prepare: computes the change from the key's old value, if the backend has a commit queue
  ///   - body: makes the same change as a transaction closure, if the backend is a Redis Cluster
  nonisolated(nonsending) func change(
    _ key: Bytes, at site: CallSite, prepare: (_ old: Bytes?, _ id: Int) throws -> KeyChange,
    orRun body: (borrowing Writer) throws -> Void
  ) async throws {
    if case .node(let leader, _) = self, leader.database != 0 {
      leader.obstacles?.noteDatabase(leader.database, of: .command("update"))
    }
    try await route { host in
      let meter: CallMeter? = host.meter(.update, at: site)
      defer { meter?.end() }
      _ = try await host.commitChange(
        of: .value(of: key), plain: PlainLeader(leader: host), meter: meter, prepare: prepare)
    } there: {
      try await ClusterTransaction.perform(on: $0, body)
    }
  }

  /// Runs a call that only a node can serve. Throws `refusal` if a Redis Cluster has the data.
  nonisolated(nonsending) func onNode<Value>(
    otherwise refusal: TernError, body: nonisolated(nonsending) (any NodeLeading) async throws -> Value
  ) async throws -> Value {
    try await route(body) { _ in throw refusal }
  }

  /// Declares a record type to the Redis Cluster that has the data, if there is one, so that it knows the type's
  /// references. Types that a node declares before a mirror's switch are passed on during the switch.
  func declare(_ schema: any NamedSchema) {
    switch self {
    case .cluster(let cluster): cluster.declare(schema)
    case .node(let leader, _): leader.node.successor.cluster?.declare(schema)
    case .simulated, .foreign: break
    }
  }

  /// Returns the key under which a record is stored. On a Redis Cluster, the key is prefixed with the hash tag of the
  /// record's bucket, provided that the id alone determines the bucket. Otherwise the key is unchanged.
  func storedKey(of key: Bytes, schema: any PlacedSchema) -> Bytes {
    guard case .cluster(let cluster) = self else { return key }
    let placement = RecordPlacement(schema, isRedisCluster: cluster.isRedisCluster)
    guard placement.isIndexed(key.array), !placement.isPartitioned else { return key }
    return Bytes(placement.tag(placement.home(of: key.array)) + key.array)
  }
}
