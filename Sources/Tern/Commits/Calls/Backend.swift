internal import TernEngine
internal import TernSharding

/// Where the calls of a `KeyspaceLeading` go. Behind an instance's queue, `Dialect` tells the kinds of leaders apart.
enum Backend: Sendable {
  /// Its queue or, after a mirror's switch, the mirror's target. `host` does not follow the switch.
  case node(Leader, host: any NodeLeading)
  case simulated(any NodeLeading)
  case cluster(RedisClusterKeyspace)
  /// A conformance from outside of this package.
  case foreign(any KeyspaceLeading)

  init(_ leader: some KeyspaceLeading) {
    switch leader {
    case let leader as Leader: self = .node(leader, host: leader.staying)
    case let cluster as RedisClusterKeyspace: self = .cluster(cluster)
    case let host as any NodeLeading: self = .simulated(host)
    default: self = .foreign(leader)
    }
  }

  /// The instance that has the commit queue. A Redis Cluster and a leader of the user's own have none.
  var host: (any NodeLeading)? {
    switch self {
    case .node(_, let host), .simulated(let host): host
    case .cluster, .foreign: nil
    }
  }

  /// nil in a simulation, where several versions of a program meet on one node.
  var types: TypeRegistry? {
    switch self {
    case .node(let leader, _): leader.node.types
    case .cluster(let cluster): cluster.types
    case .simulated, .foreign: nil
    }
  }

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

  /// - Parameter isOnce: the closure returns its stored result if it has been applied before
  nonisolated(nonsending) func transaction<Value>(
    at site: CallSite, isOnce: Bool = false, _ body: (borrowing Writer) throws -> Value
  )
    async throws -> Value
  {
    if case .node(let leader, _) = self, leader.database != 0 {
      leader.obstacles?.noteDatabase(leader.database, of: .closure(site))
    }
    return try await route { host in
      try await host.commitClosure(host.commitOptions, at: site, body).value
    } there: { cluster in
      let meter: CallMeter? = host?.meter(.transaction, at: site)
      defer { meter?.end() }
      if isOnce {
        return try await ClusterTransaction.performOnce(on: cluster, within: host?.commitOptions.limit, body)
      }
      return try await ClusterTransaction.perform(on: cluster, within: host?.commitOptions.limit, body)
    }
  }

  /// Runs commands as between `MULTI` and `EXEC`. A leader of the user's own runs them one by one.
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

  /// Whether a command writes; true if that is not known.
  func writes(_ request: KeyspaceRequest) -> Bool {
    let table: CommandTable? = if case .cluster(let cluster) = self { cluster.table } else { host?.commandTable }
    return table.flatMap { try? request.writes(in: $0) } ?? true
  }

  /// Changes the value of one key.
  ///
  /// - Parameters:
  ///   - prepare: makes an entry for a commit queue
  ///   - body: does the same in a closure
  nonisolated(nonsending) func change(
    _ key: Bytes, at site: CallSite, _ prepare: (_ old: Bytes?, _ id: Int) throws -> KeyChange,
    orRun body: (borrowing Writer) throws -> Void
  ) async throws {
    if case .node(let leader, _) = self, leader.database != 0 {
      leader.obstacles?.noteDatabase(leader.database, of: .command("update"))
    }
    try await route { host in
      let meter: CallMeter? = host.meter(.update, at: site)
      defer { meter?.end() }
      _ = try await host.commitChange(of: .value(of: key), plain: PlainLeader(leader: host), meter: meter, prepare)
    } there: {
      try await ClusterTransaction.perform(on: $0, body)
    }
  }

  /// For the calls that a Redis Cluster cannot serve.
  nonisolated(nonsending) func onNode<Value>(
    otherwise refusal: TernError, _ body: nonisolated(nonsending) (any NodeLeading) async throws -> Value
  ) async throws -> Value {
    try await route(body) { _ in throw refusal }
  }

  /// Tells a Redis Cluster of a type's references. A node's own collections reach it at the switch.
  func declare(_ schema: any NamedSchema) {
    switch self {
    case .cluster(let cluster): cluster.declare(schema)
    case .node(let leader, _): leader.node.successor.cluster?.declare(schema)
    case .simulated, .foreign: break
    }
  }

  /// The key of a record with its bucket's tag, if the backend has buckets and the id decides about them.
  func storedKey(of key: Bytes, _ schema: any PlacedSchema) -> Bytes {
    guard case .cluster(let cluster) = self else { return key }
    let placement = RecordPlacement(schema, isRedisCluster: cluster.isRedisCluster)
    guard placement.isIndexed(key.array), !placement.isPartitioned else { return key }
    return Bytes(placement.tag(placement.home(of: key.array)) + key.array)
  }
}
