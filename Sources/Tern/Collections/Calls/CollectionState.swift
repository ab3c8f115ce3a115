/// What the copies of a ``TernRecords`` share. Each query copies its collection, so that must be cheap.
final class CollectionState: Sendable {
  /// It has the caller's options, except that its reads are linearizable.
  let keyspace: TernKeyspace
  /// nil on a Redis Cluster.
  let instance: (any Instance)?
  /// nil on a Redis Cluster.
  let host: (any RecordHost)?
  let successor: Successor?
  let reads: NodeReads?
  let callSites: CallSiteTable?
  let obstacles: ObstacleNotes?
  let database: Int
  /// Why the collection was not declared.
  let refusal: TernError?
  /// nil in a simulation and on a Redis Cluster.
  let types: TypeRegistry?
  private let name: String

  init(_ keyspace: TernKeyspace, name: String, refusal: TernError?) {
    self.name = name
    types = keyspace.node?.types
    self.refusal = refusal
    self.keyspace = keyspace.with(consistency: .leader)
    instance = keyspace.instance
    host = instance?.recordHost(timeLimit: keyspace.options.timeLimit)
    successor = keyspace.node?.successor
    reads = keyspace.node?.reads
    obstacles = keyspace.node?.closures.obstacles
    callSites = reads?.context.callSites
    database = keyspace.database
  }

  /// For an instance without `reads`. Not inlined, so that a node's reads do not pay for the existential.
  @inline(never)
  func settledOnInstance(_ consistency: ReadConsistency) -> RecordSnapshot? { host?.settled(consistency) }

  func check() throws(TernError) {
    if let refusal { throw refusal }
    try types?.check(collection: name)
    guard database == 0 else { throw .collectionOutsideDatabase0 }
  }
}

extension TernError {
  static let collectionOutsideDatabase0: TernError = TernError(.noSuchDatabase, "collections are in database 0")
}
