internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernQuorum

extension TernKeyspace {
  /// The records of a type. See <doc:Collections>.
  ///
  /// The first call declares the type's indexes on this instance, so make it on every instance when the program starts.
  /// The node builds the indexes in short steps. It also compares the type with the stored data: see ``SchemaChange``.
  ///
  /// The node also builds the indexes after a full sync or `SWAPDB`. During a build, awaited queries wait, and writes
  /// go on. A build logs its progress after two seconds.
  public func records<Value: Record>(_ type: Value.Type) -> TernRecords<Value> { TernRecords(in: self) }
}

/// The records of one ``Record`` type in a ``TernKeyspace``, with its guarantees and options.
///
/// ``TernSelecting`` has the queries, and the calls that read many records.
public struct TernRecords<Value: Record>: TernSelecting {
  let schema: RecordSchema<Value> = .shared
  let state: CollectionState
  /// How fresh reads are: ``TernKeyspace/consistency``.
  public private(set) var consistency: ReadConsistency

  /// Declares the type. If the keyspace's options or the type's name do not allow that, every call throws the reason.
  fileprivate init(in keyspace: TernKeyspace) {
    consistency = keyspace.consistency
    if let refusal: TernError = keyspace.refusal {
      state = CollectionState(keyspace, name: schema.layout.name, refusal: refusal)
      return
    }
    keyspace.types?.warn(Value.nearMisses + schema.warnings)
    do { try keyspace.types?.claim(Value.collectionName, as: .collection, for: Value.self) } catch {
      state = CollectionState(keyspace, name: schema.layout.name, refusal: error)
      return
    }
    state = CollectionState(keyspace, name: schema.layout.name, refusal: nil)
    state.obstacles?.noteDeclarations(of: schema)
    keyspace.declare(schema)
    state.host?.declare(Value.self, commands: [PutRecord.self]) { [schema] engine in
      IndexSet.declare(schema, in: engine)
      schema.search?.declare(in: engine)
      guard let core = engine.delegate as? NodeCore else { return }
      core.program.describeCollections = CollectionStatus.all
      if core.program.auditor == nil { core.program.auditor = RecordAudit() }
      if schema.version > 1 { core.program.versions.merge([schema.layout.name: schema.version], uniquingKeysWith: max) }
      if schema.isUsable { CatalogKeeper.declare(StoredType(schema), in: core) }
    }
  }

  /// A copy whose reads may return older data: see ``TernKeyspace/with(consistency:)``.
  public func with(consistency: ReadConsistency) -> TernRecords {
    var copy: TernRecords = self
    copy.consistency = consistency
    return copy
  }

  // MARK: queries

  /// A selection of all records of the type.
  @inlinable
  public var selection: TernSelection<Value> { self.where(.all) }

  /// The records that meet a condition; all of them for ``RecordCondition/all``.
  @inlinable
  public func `where`(_ condition: RecordCondition<Value>) -> TernSelection<Value> {
    TernSelection(collection: self, query: Self.query(for: condition))
  }

  /// Consumes the condition, because a copy would load generic metadata.
  @usableFromInline
  static func query(for condition: consuming RecordCondition<Value>) -> RecordQuery<Value> {
    RecordQuery(condition: condition)
  }

  // MARK: the location of the records

  var keyspace: TernKeyspace { state.keyspace }

  /// nil in a simulation and on a Redis Cluster.
  @inline(__always)
  var callSites: CallSiteTable? { state.callSites }

  /// nil unless a mirror runs.
  @inline(__always)
  var obstacles: ObstacleNotes? { state.obstacles?.isOn == true ? state.obstacles : nil }

  /// nil on a Redis Cluster.
  var hostIfAny: (any RecordHost)? {
    get throws(TernError) {
      try state.check()
      return state.host
    }
  }

  /// nil on a Redis Cluster, also after a mirror's switch.
  var unswitchedInstance: (any Instance)? {
    get throws(TernError) {
      try state.check()
      return state.successor?.cluster == nil ? state.instance : nil
    }
  }

  package var host: any RecordHost {
    get throws(TernError) {
      guard let host: any RecordHost = try hostIfAny else { throw schema.noIndexes }
      return host
    }
  }

  /// See `ReadHost.settled`. The asynchronous calls of a whole read would be a third of a `get`.
  @inline(__always)
  var settledSnapshot: RecordSnapshot? {
    guard state.database == 0, state.refusal == nil, schema.isUsable, state.successor?.cluster == nil else {
      return nil
    }
    guard state.types?.refusesCollections != true else { return nil }
    guard let reads: NodeReads = state.reads else { return state.settledOnInstance(consistency) }
    return reads.settled(consistency)
  }
}

extension Reader {
  /// For `slotCheck`: the closure is a part of a collection's call, which a Redis Cluster serves in another way.
  borrowing func exemptCall() { direct.tracker?.isExempt = true }
}
