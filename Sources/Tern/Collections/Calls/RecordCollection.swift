internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernQuorum
internal import TernSharding

extension KeyspaceTransacting {
  /// The records of a type. This declares its indexes on this node, so call it on every instance, before the node
  /// starts or later, and keep the result. The node builds the indexes in short steps.
  public func collection<Value: Record>(_ type: Value.Type) -> RecordCollection<Value> { leader().collection(type) }
}

extension KeyspaceLeading {
  /// The records of a type, with this leader's durability and time limit: see ``KeyspaceTransacting/collection(_:)``.
  /// On a ``RedisClusterKeyspace`` the records are spread over all shards, and reads need a ``ReadConsistency``: see
  /// <doc:OnRedisCluster>.
  public func collection<Value: Record>(_ type: Value.Type) -> RecordCollection<Value> {
    RecordCollection(Backend(self))
  }
}

/// The records of one ``Record`` type, on any instance of a cluster. See <doc:Collections>.
///
/// New code should use ``TernRecords`` instead. It has the same awaited writes, and its reads are up to date on every
/// instance of a cluster by default.
///
/// Writes go to the leader, and return when they are durable and this instance shows them. Reads without a
/// ``ReadConsistency`` are ``ReadConsistency/local``: they run on the caller's thread, and use no network.
public struct RecordCollection<Value: Record>: Sendable {
  let schema: RecordSchema<Value> = .shared
  private let state: CollectionState
  var backend: Backend { state.backend }
  /// nil in a simulation and on a Redis Cluster.
  @inline(__always)
  var callSites: CallSiteTable? { state.callSites }

  /// - Parameter refusal: the error of every call, if the caller's options do not fit the backend
  init(_ backend: Backend, refusal: TernError? = nil) {
    guard refusal == nil else {
      state = CollectionState(backend, refusal: refusal)
      return
    }
    backend.types?.warn(Value.nearMisses + schema.warnings)
    do { try backend.types?.claim(Value.collectionName, as: .collection, for: Value.self) } catch {
      state = CollectionState(backend, refusal: error)
      return
    }
    state = CollectionState(backend, refusal: nil)
    state.obstacles?.noteDeclarations(of: schema)
    backend.declare(schema)
    state.instance?.declare(Value.self, commands: [PutRecord.self]) { [schema] engine in
      IndexSet.declare(schema, in: engine)
      schema.search?.declare(in: engine)
      (engine.delegate as? NodeCore)?.program.describeCollections = CollectionStatus.all
      engine.derived.checks.adopt(DeclaredRules(), in: engine)
      if let core = engine.delegate as? NodeCore, core.program.auditor == nil { core.program.auditor = RecordAudit() }
      if schema.version > 1 {
        (engine.delegate as? NodeCore)?.program.versions.merge(
          [schema.layout.name: schema.version], uniquingKeysWith: max)
      }
    }
  }

  /// nil unless a mirror runs.
  @inline(__always)
  var obstacles: ObstacleNotes? { state.obstacles?.isOn == true ? state.obstacles : nil }

  /// Calls have hidden overloads that know their call site, as in Located.swift.
  @inline(__always)
  func noteLocalRead(_ fileID: StaticString, _ line: UInt) {
    obstacles?.noteLocalRead(of: schema.layout.name, at: CallSite(fileID, line))
  }

  /// nil on a Redis Cluster.
  var hostIfAny: (any RecordHost)? {
    get throws(TernError) {
      try state.check()
      return state.instance
    }
  }

  /// nil on a Redis Cluster, also after a mirror's switch.
  var unswitchedQueue: QueueHandle? {
    get throws(TernError) {
      try state.check()
      return state.successor?.cluster == nil ? state.queue : nil
    }
  }

  package var host: any RecordHost {
    get throws(TernError) {
      guard let host: any RecordHost = try hostIfAny else { throw schema.noIndexes }
      return host
    }
  }

  /// The key of a record: `ticket:7`. On a ``RedisClusterKeyspace`` the key begins with a hash tag. If the type has a
  /// partition key, the tag depends on that field's value, so this method leaves the tag out.
  ///
  /// - Throws: ``TernError/Code/notEncodable`` if the id is too long.
  public func key(of id: Value.ID) throws(TernError) -> Bytes {
    let key: RecordSchema<Value>.Key = try schema.key(id)
    guard let spellings: IDSpellings = schema.spellings(of: key) else {
      return backend.storedKey(of: key.name, schema: schema)
    }
    let found: Bytes? = try? state.instance?.read { db in
      db.exemptCall(of: schema)
      return spellings.find(in: db)
    }
    return backend.storedKey(of: found ?? spellings.likeliest, schema: schema)
  }

  // MARK: by id

  /// Returns the record with this id in this instance's data, or nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; the errors of `Node.read`. On a Redis Cluster, which has no local data,
  ///   ``TernError/Code/refused``.
  @_disfavoredOverload
  public func get(_ id: Value.ID) throws -> Value? { try get(id, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func get(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) throws -> Value? {
    noteLocalRead(fileID, line)
    let host: any RecordHost = try localData
    if let stored: RecordSnapshot.Stored = try host.localSnapshot?.find(id, schema) {
      return try record(id, in: stored, fileID, line)
    }
    let key: RecordSchema<Value>.Key = try schema.key(id)
    guard state.hasData.load(ordering: .acquiring) else {
      // Only this way of reading tells a missing record from missing data.
      let record: Value? = try get([id], fileID: fileID, line: line).first ?? nil
      state.hasData.store(true, ordering: .releasing)
      return record
    }
    let json: Bytes? = try schema.naming(key) { try host.string(at: key.name) }
    guard json != nil || schema.spellings(of: key) == nil else { return try get([id], fileID: fileID, line: line)[0] }
    let (callSite, began): (CallSiteHandle?, Int) = beginGet(isFound: json != nil, fileID, line)
    defer { if began != 0 { withExtendedLifetime(state) { callSite?.endBrief(since: began) } } }
    guard let json else { return nil }
    return try schema.decode(json.array, id: key.id)
  }

  @inline(__always)
  private func record(_ id: Value.ID, in stored: RecordSnapshot.Stored, _ fileID: StaticString, _ line: UInt) throws
    -> Value?
  {
    let (callSite, began): (CallSiteHandle?, Int) = beginGet(isFound: stored.exists, fileID, line)
    defer { if began != 0 { withExtendedLifetime(state) { callSite?.endBrief(since: began) } } }
    return try stored.record(id, schema)
  }

  @inline(__always)
  private func beginGet(isFound: Bool, _ fileID: StaticString, _ line: UInt) -> (CallSiteHandle?, began: Int) {
    guard let callSite: CallSiteHandle = callSite(.get, fileID, line) else { return (nil, 0) }
    if isFound { callSite.add(1, to: .found) }
    return (callSite, callSite.beginBrief())
  }

  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist. All are
  /// read at one moment, from this instance's data.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if a key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; the errors of `Node.read`. On a Redis Cluster, which has no local data,
  ///   ``TernError/Code/refused``.
  @_disfavoredOverload
  public func get(_ ids: [Value.ID]) throws -> [Value?] { try get(ids, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func get(_ ids: [Value.ID], fileID: StaticString = #fileID, line: UInt = #line) throws -> [Value?] {
    noteLocalRead(fileID, line)
    let meter: CallMeter? = meter(.get, fileID, line)
    defer { withExtendedLifetime(state) { meter?.end() } }
    return try localData.read { db in
      db.exemptCall(of: schema, isSynchronous: true)
      return try meter.run(in: db) { try $0.records(ids, schema) }
    }
  }

  /// Returns the record with this id, or nil if there is none. The result is as fresh as `consistency` requires. On a
  /// Redis Cluster, the call always asks a server.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if a key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit; the errors of `Node.read`.
  @_disfavoredOverload
  public func get(_ id: Value.ID, _ consistency: ReadConsistency) async throws -> Value? {
    try await get(id, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func get(_ id: Value.ID, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Value?
  {
    if let stored: RecordSnapshot.Stored = try settled(consistency)?.find(id, schema) {
      return try record(id, in: stored, fileID, line)
    }
    return try await read(id, consistency, fileID, line)
  }

  /// Apart, since the sizes of its values would be looked up for each call of `get`.
  @inline(never)
  private nonisolated(nonsending) func read(
    _ id: Value.ID, _ consistency: ReadConsistency, _ fileID: StaticString, _ line: UInt
  )
    async throws -> Value?
  {
    // A follower's usual way. The store would add five asynchronous calls.
    if case .node(let leader, _) = backend, try unswitchedQueue != nil {
      let meter: CallMeter? = meter(.get, fileID, line)
      defer { withExtendedLifetime(state) { meter?.end() } }
      do {
        return try await leader.node.read(consistency, within: leader.readLimit, line: 0) { db in
          db.exemptCall(of: schema)
          return try meter.run(in: db) { try $0.record(id, schema) }
        }
      } catch let error as TernError where error.isRedirection {}
    }
    return try await get([id], consistency, fileID: fileID, line: line)[0]
  }

  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist. The
  /// result is as fresh as `consistency` requires. On a Redis Cluster, each record is read at its own moment.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if a key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit; the errors of `Node.read`.
  @_disfavoredOverload
  public func get(_ ids: [Value.ID], _ consistency: ReadConsistency) async throws -> [Value?] {
    try await get(ids, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func get(_ ids: [Value.ID], _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
    -> [Value?]
  {
    try await withStore(meter: meter(.get, fileID, line)) { try await $0.records(ids, consistency) }
  }

  /// See `ReadHost.settled`. The asynchronous calls of a whole read would be a third of a `get`.
  @inline(__always)
  func settled(_ consistency: ReadConsistency) -> RecordSnapshot? {
    guard state.database == 0, state.refusal == nil, schema.isUsable, state.successor?.cluster == nil else {
      return nil
    }
    guard let reads: NodeReads = state.reads else { return state.settledOnInstance(consistency) }
    return reads.settled(consistency)
  }

  private var localData: any RecordHost {
    get throws(TernError) {
      guard let host: any RecordHost = try hostIfAny else {
        throw TernError(
          .refused,
          "the records of '\(schema.layout.name)' are on a Redis Cluster, not in this process: use keyspace.records")
      }
      return host
    }
  }

  // MARK: queries

  /// The records that meet a condition; all of them for ``RecordCondition/all``.
  @inlinable
  public func `where`(_ condition: RecordCondition<Value>) -> RecordSelection<Value> { selection(condition) }

  /// A copy of the condition would look up its type here.
  @usableFromInline
  func selection(_ condition: consuming RecordCondition<Value>) -> RecordSelection<Value> {
    RecordSelection(collection: self, query: RecordQuery(condition: condition))
  }

  /// All records, sorted by a field: see ``RecordQuery/order(by:_:)``.
  public func order(by field: KeyPath<Value, some Indexable>, _ direction: RecordOrder = .ascending) -> RecordSelection<
    Value
  > {
    self.where(.all).order(by: field, direction)
  }

  /// All records that this instance can read: see ``RecordQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> RecordSelection<Value> { self.where(.all).skippingUnreadable() }

  /// The number of records in this instance's data. O(log n).
  ///
  /// - Throws: the errors of ``RecordSelection/count()``.
  @_disfavoredOverload
  public func count() throws -> Int { try count(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func count(fileID: StaticString = #fileID, line: UInt = #line) throws -> Int {
    try self.where(.all).count(fileID: fileID, line: line)
  }

  /// Returns the number of records. The result is as fresh as `consistency` requires. See
  /// ``RecordSelection/count(_:)``.
  @_disfavoredOverload
  public func count(_ consistency: ReadConsistency) async throws -> Int {
    try await count(consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func count(_ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int
  {
    try await self.where(.all).count(consistency, fileID: fileID, line: line)
  }

  /// Returns all records in this instance's data, sorted by id. See ``RecordSelection/all()``.
  @_disfavoredOverload
  public func all() throws -> [Value] { try all(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func all(fileID: StaticString = #fileID, line: UInt = #line) throws -> [Value] {
    try self.where(.all).all(fileID: fileID, line: line)
  }

  /// Returns all records, sorted by id. The result is as fresh as `consistency` requires. See
  /// ``RecordSelection/all(_:)``.
  @_disfavoredOverload
  public func all(_ consistency: ReadConsistency) async throws -> [Value] {
    try await all(consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func all(_ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Value]
  {
    try await self.where(.all).all(consistency, fileID: fileID, line: line)
  }

  /// Returns up to `size` records in this instance's data, sorted by id and starting after `cursor`. See
  /// ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func page(_ size: Int, after cursor: RecordCursor? = nil) throws -> RecordPage<Value> {
    try page(size, after: cursor, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page(_ size: Int, after cursor: RecordCursor? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    throws -> RecordPage<
      Value
    >
  {
    try self.where(.all).page(size, after: cursor, fileID: fileID, line: line)
  }

  /// Returns up to `size` records, sorted by id and starting after `cursor`. The result is as fresh as `consistency`
  /// requires. See ``RecordSelection/page(_:after:_:)``.
  @_disfavoredOverload
  public func page(_ size: Int, after cursor: RecordCursor? = nil, _ consistency: ReadConsistency) async throws
    -> RecordPage<Value>
  {
    try await page(size, after: cursor, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page(
    _ size: Int, after cursor: RecordCursor? = nil, _ consistency: ReadConsistency, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> RecordPage<Value> {
    try await self.where(.all).page(size, after: cursor, consistency, fileID: fileID, line: line)
  }

  /// Returns a sequence that delivers all records, and delivers them again whenever they have changed. See
  /// ``RecordSelection/observe(limit:)``.
  @_disfavoredOverload
  public func observe(limit: Int? = nil) -> LiveQuery<Value> { observe(limit: limit, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func observe<Called>(
    limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line, called: Called.Type = Void.self
  )
    -> LiveQuery<Value>
  {
    self.where(.all).observe(limit: limit, fileID: fileID, line: line)
  }

  /// One error for each key of the collection that is not a readable record (``TernError/Code/notConvertible``,
  /// ``TernError/Code/newerVersion``), and for each record that violates a unique index (``TernError/Code/duplicate``)
  /// or refers to a missing one (``TernError/Code/reference``); a thousand at most. Each names the key. Such data come
  /// from Redis clients, from a newer version of the program, or from before an index was added.
  ///
  /// It also lists records whose indexed properties no longer give the values in the index
  /// (``TernError/Code/staleIndex``).
  ///
  /// It reads a snapshot. If the type has indexes or text ids, that takes time in proportion to the records.
  ///
  /// - Throws: the errors of ``RecordSelection/count()``.
  public func problems() throws -> [TernError] {
    obstacles?.note("problems()", of: schema.layout.name, advice: "remove the call")
    return try diagnose { try $0.search(schema) { try schema.problems(in: $0).map(\.error) } }
  }
}

extension Reader {
  /// For `slotCheck`: the closure is a part of a collection's call, which a Redis Cluster serves in another way, if it
  /// can wait for that.
  borrowing func exemptCall<Value>(of schema: RecordSchema<Value>, isSynchronous: Bool = false) {
    direct.tracker?.isExempt = true
    guard isSynchronous else { return }
    direct.tracker?.note(
      obstacle:
        """
        a read of '\(schema.layout.name)' without a ReadConsistency cannot wait for a Redis Cluster: use \
        keyspace.records
        """
    )
  }
}

/// What the copies of a ``RecordCollection`` share. Each query copies its collection, so that must be cheap.
private final class CollectionState: Sendable {
  let backend: Backend
  /// nil on a Redis Cluster.
  let instance: (any RecordHost)?
  let queue: QueueHandle?
  let successor: Successor?
  let reads: NodeReads?
  let callSites: CallSiteTable?
  let obstacles: ObstacleNotes?
  let database: Int
  /// The instance is past its first sync.
  let hasData: Atomic<Bool> = Atomic(false)
  /// Why the collection was not declared.
  let refusal: TernError?

  init(_ backend: Backend, refusal: TernError?) {
    self.refusal = refusal
    self.backend = backend
    instance = backend.host?.recordHost
    successor = if case .node(let leader, _) = backend { leader.node.successor } else { nil }
    reads = if case .node(let leader, _) = backend { leader.node.reads } else { nil }
    obstacles = if case .node(let leader, _) = backend { leader.node.closures.obstacles } else { nil }
    callSites = reads?.context.callSites
    database = backend.host?.commitOptions.database ?? 0
    queue = backend.host.map(QueueHandle.init)
  }

  /// For an instance without `reads`. Not inlined, so that a node's reads do not pay for the existential.
  @inline(never)
  func settledOnInstance(_ consistency: ReadConsistency) -> RecordSnapshot? { instance?.settled(consistency) }

  func check() throws(TernError) {
    guard database == 0 else { throw .collectionOutsideDatabase0 }
    if let refusal { throw refusal }
  }
}

extension TernError {
  static let collectionOutsideDatabase0: TernError = TernError(.noSuchDatabase, "collections are in database 0")
}
