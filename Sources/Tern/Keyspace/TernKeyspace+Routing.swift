internal import TernEngine
internal import TernSharding

/// Where the data of a ``TernKeyspace`` are.
package enum DataLocation: Sendable {
  /// After a mirror's switch, the data of database 0 are on the mirror's target.
  case node(Node)
  case simulated(any Instance)
  case redisCluster(RedisClusterKeyspace)
}

/// Takes each call to the place that has the data: this instance's cluster, or a Redis Cluster.
extension TernKeyspace {
  /// nil on a Redis Cluster.
  package var instance: (any Instance)? {
    switch location {
    case .node(let node): node
    case .simulated(let instance): instance
    case .redisCluster: nil
    }
  }

  /// nil in a simulation and on a Redis Cluster.
  @inline(__always)
  package var node: Node? { if case .node(let node) = location { node } else { nil } }

  /// A copy whose calls throw ``TernError/Code/moved`` after a mirror's switch.
  var ignoringSwitch: TernKeyspace {
    var copy: TernKeyspace = self
    copy.options.followsSwitch = false
    return copy
  }

  /// The error for a database that a Redis Cluster lacks. A node checks the number itself.
  var refusal: TernError? {
    guard database != 0, case .redisCluster = location else { return nil }
    return TernError(.noSuchDatabase, "a Redis Cluster has no database \(database)")
  }

  /// Runs `here` if the instance's own cluster has the data, and `there` if a Redis Cluster or a mirror's target has
  /// them. If either throws ``TernError/Code/moved``, the data have just moved, and the other one runs.
  @inline(__always)
  package nonisolated(nonsending) func route<Value>(
    _ here: nonisolated(nonsending) (any Instance) async throws -> Value,
    there: nonisolated(nonsending) (RedisClusterKeyspace) async throws -> Value
  ) async throws -> Value {
    let node: Node
    switch location {
    case .simulated(let instance): return try await here(instance)
    case .redisCluster(let cluster):
      if let refusal { throw refusal }
      return try await there(cluster)
    case .node(let own): node = own
    }
    guard options.followsSwitch, database == 0 else { return try await here(node) }
    var redirections: Int = 0
    var last: ContinuousClock.Instant?
    while true {
      do {
        guard let cluster: RedisClusterKeyspace = node.successor.cluster else { return try await here(node) }
        if node.successor.hasReturned(to: node) {
          try await node.successor.review(on: node, within: timeLimit(on: node), wasOpen: true)
        }
        try cluster.checkOpen()
        return try await there(cluster)
      } catch let error as TernError where error.isRedirection {
        // A live query may see a switch and, much later, the return. Many in a row mean that this instance has not
        // heard of a return yet.
        redirections = last.map { node.clock.now - $0 < .seconds(1) } == true ? redirections + 1 : 0
        guard Self.redirectionPause * redirections <= timeLimit(on: node) else { throw error }
        if redirections > 0 { try await node.clock.sleep(for: Self.redirectionPause) }
        try await node.successor.review(on: node, within: timeLimit(on: node))
        last = node.clock.now
      }
    }
  }

  private static var redirectionPause: Duration { .milliseconds(10) }

  /// Runs a call that only an instance can serve. Throws `refusal` if a Redis Cluster has the data.
  nonisolated(nonsending) func onInstance<Value>(
    otherwise refusal: TernError, body: nonisolated(nonsending) (any Instance) async throws -> Value
  ) async throws -> Value {
    try await route(body) { _ in throw refusal }
  }

  // MARK: what depends on the location

  package func timeLimit(on instance: any Instance) -> Duration { options.timeLimit ?? instance.defaultTimeLimit }

  func commitOptions(on instance: any Instance) -> CommitOptions {
    CommitOptions(database: database, limit: timeLimit(on: instance), durability: options.durability)
  }

  /// The registry that checks the program's declared types. It is nil in a simulation, where several versions of a
  /// program share one node.
  package var types: TypeRegistry? {
    switch location {
    case .node(let node): node.types
    case .redisCluster(let cluster): cluster.types
    case .simulated: nil
    }
  }

  /// Collects the calls that would fail after a mirror's switch. nil unless a mirror runs, and this copy would follow
  /// its switch.
  @inline(__always)
  var obstacles: ObstacleNotes? {
    guard let node, node.closures.obstacles.isOn, options.followsSwitch else { return nil }
    return node.closures.obstacles
  }

  /// Returns whether the command writes. A command that cannot be looked up counts as a write.
  func writes(_ request: KeyspaceRequest) -> Bool {
    let table: CommandTable =
      switch location {
      case .node(let node): node.commandTable
      case .simulated(let instance): instance.commandTable
      case .redisCluster(let cluster): cluster.table
      }
    return (try? request.writes(in: table)) ?? true
  }

  /// Declares a record type to the Redis Cluster that has the data, if there is one, so that it knows the type's
  /// references. Types that a node declares before a mirror's switch are passed on during the switch.
  func declare(_ schema: any NamedSchema) {
    switch location {
    case .redisCluster(let cluster): cluster.declare(schema)
    case .node(let node): node.successor.cluster?.declare(schema)
    case .simulated: break
    }
  }

  /// Returns the key under which a record is stored. On a Redis Cluster, the key is prefixed with the hash tag of the
  /// record's bucket, provided that the id alone determines the bucket. Otherwise the key is unchanged.
  func storedKey(of key: Bytes, schema: any PlacedSchema) -> Bytes {
    guard case .redisCluster(let cluster) = location else { return key }
    let placement = RecordPlacement(schema, isRedisCluster: cluster.isRedisCluster)
    guard placement.isIndexed(key.array), !placement.isPartitioned else { return key }
    return Bytes(placement.tag(placement.home(of: key.array)) + key.array)
  }
}
