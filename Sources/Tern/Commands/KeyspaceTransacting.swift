/// Runs closures as transactions, and commands by themselves: a ``Node``, or a `SimulatedInstance` or
/// `SimulatedCluster` of the product `TernTesting`. Code written for this protocol can be tested on a cluster that
/// loses its leader: <doc:Testing>. Only this package adds conformances.
///
/// New code takes a ``TernKeyspace`` instead, which all of them have.
public protocol KeyspaceTransacting: KeyspaceWriting, Sendable {
  /// The result of ``leader(database:within:durability:)``.
  associatedtype LeaderHandle: KeyspaceLeading

  /// See ``Node/read(database:fileID:line:_:)``.
  func read<Value>(
    database: Int, fileID: StaticString, line: UInt, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value

  /// See ``Node/read(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  nonisolated(nonsending) func read<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value

  /// See ``Node/read(_:within:database:fileID:line:_:)``.
  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration?, database: Int, fileID: StaticString, line: UInt,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value

  /// See ``Node/write(database:fileID:line:_:)-q74t``.
  @discardableResult
  func write<Value>(
    database: Int, fileID: StaticString, line: UInt, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value

  /// See ``Node/write(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  nonisolated(nonsending) func write<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value

  /// See ``Node/writeWithToken(database:durability:fileID:line:_:)``.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken)

  /// Makes commands of the program known. See ``Node/register(_:)``.
  func register(_ commands: any CustomCommand.Type...)

  /// Runs a command of the program. See ``Node/run(_:database:)``.
  @discardableResult
  func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output

  /// See ``Node/leader(database:within:durability:)``.
  func leader(database: Int, within limit: Duration?, durability: Node.Durability?) -> LeaderHandle
}

extension Node: KeyspaceTransacting {}

/// The same methods with default arguments, which requirements cannot have. Parameters that callers never write have
/// other labels here, so that these methods do not count as the requirements.
extension KeyspaceTransacting {
  /// Reads one consistent state. See ``Node/read(database:fileID:line:_:)``.
  public func read<Value>(
    database: Int = 0, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try read(database: database, fileID: fileID, line: line, body)
  }

  /// Reads what no failover can take back. See ``Node/read(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public nonisolated(nonsending) func read<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await read(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// Reads what is as fresh as asked for. See ``Node/read(_:within:database:fileID:line:_:)``.
  public nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0,
    calledIn fileID: StaticString = #fileID,
    at line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await read(consistency, within: limit, database: database, fileID: fileID, line: line, body)
  }

  /// Writes, as one transaction. See ``Node/write(database:fileID:line:_:)-q74t``. Returns when the write is applied.
  @discardableResult
  public func write<Value>(
    database: Int = 0, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(database: database, fileID: fileID, line: line, body)
  }

  /// Writes, as one transaction, and returns when the write is as durable as asked for. See
  /// ``Node/write(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public nonisolated(nonsending) func write<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await write(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// As the other, and how far the log is behind it. See ``Node/writeWithToken(database:durability:fileID:line:_:)``.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  public nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken) {
    try await writeWithToken(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// Runs a command of the program on database 0. See ``Node/run(_:database:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output { try run(command, database: 0) }

  /// Sends commands to the leader of the cluster.
  public func leader(database: Int = 0) -> LeaderHandle { leader(database: database, within: nil, durability: nil) }

  /// Reads, changes and writes the value at `key` as one transaction; `nil` removes it. The key keeps its lifetime.
  /// Returns the new value.
  ///
  /// - Throws: errors of `change`, and those of ``Writer/update(_:_:)`` and `write`. Nothing was changed then,
  ///   unless the error has ``TernError/isOutcomeUnknown`` set.
  @discardableResult
  public func update<Value: Codable>(
    _ key: Key<Value>, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ change: (inout Value?) throws -> Void
  ) throws -> Value? {
    try write(database: 0, fileID: fileID, line: line) { db in try db.update(key, change) }
  }
}
