internal import TernEngine
internal import TernIndex

/// Reads other than queries.
extension TernRecords {
  /// The record with this id, or nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit.
  public func get(_ id: Value.ID, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Value? {
    if let stored: RecordSnapshot.Stored = try settledSnapshot?.find(id, schema) {
      return try record(id, in: stored, fileID, line)
    }
    return try await read(id, fileID, line)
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

  /// Not inlined, so that the fast path of `get` loads no generic metadata.
  @inline(never)
  private nonisolated(nonsending) func read(_ id: Value.ID, _ fileID: StaticString, _ line: UInt) async throws -> Value?
  {
    // A follower's usual way. The store would add five asynchronous calls.
    if let node: Node = state.keyspace.node, try unswitchedInstance != nil {
      let meter: CallMeter? = meter(.get, fileID, line)
      defer { withExtendedLifetime(state) { meter?.end() } }
      do {
        let limit: Duration? = state.keyspace.options.timeLimit
        return try await node.read(consistency, within: limit, target: ReadTarget(database: 0)) { db in
          db.exemptCall()
          return try meter.run(in: db) { try $0.record(id, schema) }
        }
      } catch let error as TernError where error.isRedirection {}
    }
    return try await get([id], fileID: fileID, line: line)[0]
  }

  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist. All are
  /// read at one moment, except on a Redis Cluster, where each record is read at its own moment.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if a key holds something other than such a record;
  ///   ``TernError/Code/newerVersion``; ``TernError/Code/stale`` at the time limit.
  public func get(_ ids: [Value.ID], fileID: StaticString = #fileID, line: UInt = #line) async throws -> [Value?] {
    try await withStore(meter: meter(.get, fileID, line)) { try await $0.records(ids, consistency) }
  }

  /// The key that holds a record, such as `ticket:7`. On a Redis Cluster it begins with a hash tag. If the type has a
  /// partition key, the tag depends on that field's value, so this method leaves the tag out.
  ///
  /// - Throws: ``TernError/Code/notEncodable`` if the id is too long; ``TernError/Code/stale`` at the time limit.
  public func key(of id: Value.ID) async throws -> Bytes {
    // Some ids have several spellings, and the stored one decides. So the instance catches up first.
    _ = try await withStore { try await $0.records([], consistency) }
    return try await storedKey(of: id)
  }

  /// The key of a record. If its id has several spellings, this instance's present data decide.
  nonisolated(nonsending) func storedKey(of id: Value.ID) async throws(TernError) -> Bytes {
    let key: RecordSchema<Value>.Key = try schema.key(id)
    guard let spellings: IDSpellings = schema.spellings(of: key) else {
      return keyspace.storedKey(of: key.name, schema: schema)
    }
    let found: Bytes? = try? await state.host?.read(.local) { db in
      db.exemptCall()
      return spellings.find(in: db)
    }
    return keyspace.storedKey(of: found ?? spellings.likeliest, schema: schema)
  }

  /// One error for each record that cannot be read, repeats a unique value, refers to a missing record, or has a stale
  /// index entry; a thousand at most. Each names its key. It takes time in proportion to the records.
  ///
  /// A stored record also counts as unreadable if it has NaN in an index, or exceeds the limits of its index entries
  /// (<doc:Limits>). The list also has records with equal ids, and each key of the collection that holds no JSON object
  /// at all. Queries leave such a key out.
  ///
  /// The codes are ``TernError/Code/notConvertible``, ``TernError/Code/newerVersion``, ``TernError/Code/duplicate``,
  /// ``TernError/Code/reference`` and ``TernError/Code/staleIndex``. Such data come from Redis clients, from a newer
  /// version of the program, or from before an index was added.
  public func problems() async throws -> [TernError] {
    obstacles?.note("problems()", of: schema.layout.name, advice: "remove the call")
    return try await diagnose { db in
      try db.search(schema) { try schema.problems(in: $0).map(\.error) }
    }
  }
}
