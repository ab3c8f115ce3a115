// Unavailable stubs of the main calls of release 0.7.0, so that the compiler names each replacement. Nothing here runs.
// Delete this file after release 0.8.

extension Node {
  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use node.keyspace for data, and node.handOver, addMember or removeMember")
  public var leader: Node { self }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.get, or node.standalone() on a single node")
  public func get<Value>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) throws -> Value? { nil }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.set, or node.standalone() on a single node")
  public func set(_ key: some KeyspaceBytes, _ value: Any, expiresIn lifetime: Duration? = nil) throws {}

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.increment, or node.standalone() on a single node")
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) throws -> Int { 0 }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.read, or node.standalone() on a single node")
  public func read<Value>(database: Int = 0, _ body: (borrowing Reader) throws -> Value) throws -> Value {
    throw Self.notRunning
  }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.transaction, or node.standalone() on a single node")
  public func write<Value>(database: Int = 0, _ body: (borrowing Writer) throws -> Value) throws -> Value {
    throw Self.notRunning
  }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use node.keyspace.records(…), and await its reads")
  public func collection<Value: Record>(_ type: Value.Type) -> TernRecords<Value> { keyspace.records(type) }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.snapshot()")
  public func snapshot() throws -> Snapshot { throw Self.notRunning }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use try await node.keyspace.changes(…)")
  public func changes(
    matching pattern: some KeyspaceBytes = "*", from position: ChangePosition? = nil, values: Bool = false
  ) throws -> Changes {
    throw Self.notRunning
  }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use node.keyspace.transaction")
  public func transaction<Value>(_ body: (borrowing Writer) throws -> Value) async throws -> Value {
    throw Self.notRunning
  }

  @_documentation(visibility: internal)
  @available(*, unavailable, message: "use node.keyspace.optimistic")
  public func optimistic<Plan, Value>(
    watching keys: [some KeyspaceBytes], attempts: Int = 16, compute: (Snapshot) async throws -> Plan,
    write body: (borrowing Writer, Plan) throws -> Value
  ) async throws -> Value {
    throw Self.notRunning
  }
}

extension Snapshot.Item {
  @_documentation(visibility: internal)
  @available(*, unavailable, renamed: "type")
  public var kind: KeyspaceType { type }
}
