/// A store that runs closures as transactions, and also runs single commands: a ``Node``, or a `SimulatedInstance` or
/// `SimulatedCluster` of the product `TernTesting`. Code written for this protocol can be tested on a cluster that
/// loses its leader: <doc:Testing>. Only this package adds conformances.
///
/// New code should take a ``TernKeyspace`` instead. Each of these stores provides one.
public protocol KeyspaceTransacting: KeyspaceWriting, Sendable {
  /// The type that sends commands to the cluster's leader, which ``leader(database:within:durability:)`` returns.
  associatedtype LeaderHandle: KeyspaceLeading

  /// Runs `body` on one consistent state of the local data, and returns its result. See
  /// ``Node/read(database:fileID:line:_:)``.
  func read<Value>(
    database: Int, fileID: StaticString, line: UInt, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value

  /// Runs `body` on one consistent state, and returns when the data that it read are as durable as `durability`
  /// requires. See ``Node/read(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  nonisolated(nonsending) func read<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value

  /// Runs `body` on one consistent state, as soon as the local data are as fresh as `consistency` requires. See
  /// ``Node/read(_:within:database:fileID:line:_:)``.
  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration?, database: Int, fileID: StaticString, line: UInt,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value

  /// Runs `body` as one transaction, and returns when its changes are applied locally. See
  /// ``Node/write(database:fileID:line:_:)-q74t``.
  @discardableResult
  func write<Value>(
    database: Int, fileID: StaticString, line: UInt, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value

  /// Runs `body` as one transaction, and returns when its changes are as durable as `durability` requires. See
  /// ``Node/write(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  nonisolated(nonsending) func write<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value

  /// Runs `body` as one transaction, waits for `durability`, and returns the result with a token for the log's position
  /// after the write. See ``Node/writeWithToken(database:durability:fileID:line:_:)``.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int, durability: Node.Durability, fileID: StaticString, line: UInt,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken)

  /// Registers custom commands, so that the program and Redis clients can call them. See ``Node/register(_:)``.
  func register(_ commands: any CustomCommand.Type...)

  /// Runs a registered custom command on the local data, and returns its result. See ``Node/run(_:database:)``.
  @discardableResult
  func run<Command: CustomCommand>(_ command: Command, database: Int) throws -> Command.Output

  /// Returns a handle that runs commands on the cluster's leader, with the given database, time limit and durability.
  /// See ``Node/leader(database:within:durability:)``.
  func leader(database: Int, within limit: Duration?, durability: Node.Durability?) -> LeaderHandle
}

extension Node: KeyspaceTransacting {}

/// Versions of the protocol's requirements with default arguments, which requirements cannot have. The parameters that
/// callers never write have other labels here, so that these methods do not count as the requirements themselves.
extension KeyspaceTransacting {
  /// Runs `body` on one consistent state of the local data, and returns its result. See
  /// ``Node/read(database:fileID:line:_:)``.
  public func read<Value>(
    database: Int = 0, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try read(database: database, fileID: fileID, line: line, body)
  }

  /// Runs `body` on one consistent state, and returns when the data that it read are as durable as `durability`
  /// requires. See ``Node/read(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public nonisolated(nonsending) func read<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await read(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// Runs `body` on one consistent state, as soon as the local data are as fresh as `consistency` requires. See
  /// ``Node/read(_:within:database:fileID:line:_:)``.
  public nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0,
    calledIn fileID: StaticString = #fileID,
    at line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await read(consistency, within: limit, database: database, fileID: fileID, line: line, body)
  }

  /// Runs `body` as one transaction, and returns when its changes are applied locally. See
  /// ``Node/write(database:fileID:line:_:)-q74t``.
  @discardableResult
  public func write<Value>(
    database: Int = 0, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try write(database: database, fileID: fileID, line: line, body)
  }

  /// Runs `body` as one transaction, and returns when its changes are as durable as `durability` requires. See
  /// ``Node/write(database:durability:fileID:line:_:)``.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public nonisolated(nonsending) func write<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await write(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// Runs `body` as one transaction, waits for `durability`, and returns the result with a token for the log's position
  /// after the write. See ``Node/writeWithToken(database:durability:fileID:line:_:)``.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  public nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, calledIn fileID: StaticString = #fileID, at line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken) {
    try await writeWithToken(database: database, durability: durability, fileID: fileID, line: line, body)
  }

  /// Runs a registered custom command on database 0 of the local data. See ``Node/run(_:database:)``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) throws -> Command.Output { try run(command, database: 0) }

  /// Returns a handle that runs commands on the cluster's leader, with the default time limit and durability.
  public func leader(database: Int = 0) -> LeaderHandle { leader(database: database, within: nil, durability: nil) }

  /// Reads, changes and writes the value at `key` as one transaction. Setting the value to `nil` removes the key. The
  /// key keeps its lifetime. Returns the new value.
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
