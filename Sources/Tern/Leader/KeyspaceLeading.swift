internal import TernDrivers
package import TernEngine

/// A handle that runs commands on the leader of a cluster: a ``Leader``, or its counterpart in the `SimulatedCluster`
/// of the product `TernTesting`. It has methods for the most common operations. Run any other command as in
/// `leader.run(.sadd(…))`. Only this package adds conformances.
public protocol KeyspaceLeading: Sendable {
  /// The coder that converts values of the program's own types to bytes and back, for a typed ``Key``.
  var coder: any ValueCoder { get }

  /// Runs one command on the leader, and returns its result. See ``Leader/run(_:)``.
  @discardableResult
  func run<Value>(_ command: KeyspaceCommand<Value>) async throws -> Value

  /// Runs a custom command on the leader, and returns its result. See ``Leader/run(_:)``.
  @discardableResult
  func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output

  /// Runs a custom command at most once for `id`, and remembers its result for `lifetime`. See
  /// ``Leader/run(_:once:rememberedFor:)``.
  @discardableResult
  func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) async throws -> Command.Output

  /// Runs one command on the leader, and returns its result with a token for the log's position after the command. See
  /// ``Leader/runWithToken(_:)``.
  @available(*, deprecated, message: "use run(_:), within ConsistencyToken.ofWrites if another instance needs a token")
  func runWithToken<Value>(_ command: KeyspaceCommand<Value>) async throws -> (value: Value, token: ConsistencyToken)

  /// Runs commands on the leader as one transaction, and returns a result for each. A command that fails does not undo
  /// the others. See ``Leader``.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  func transaction<each Value>(_ commands: repeat KeyspaceCommand<each Value>) async throws -> (
    repeat Result<each Value, TernError>
  )

  /// Runs an array of commands on the leader as one transaction, and returns a result for each. A command that fails
  /// does not undo the others.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  func transaction<Value>(_ commands: [KeyspaceCommand<Value>]) async throws -> [Result<Value, TernError>]
}

extension Leader: KeyspaceLeading {}

extension KeyspaceLeading {
  /// Runs commands that read, at one moment. Unlike a closure, this also works if the leader is a Redis.
  package func readTogether(_ commands: KeyspaceCommand<Reply>...) async throws -> [Reply] {
    try await Backend(self).replies(toTransaction: commands.map(\.request)).map { try $0.get() }
  }
}

/// The leader of a store that also runs closures.
package protocol NodeLeading: KeyspaceLeading, CommitHost {
  var store: any KeyspaceTransacting { get }
  var recordHost: any RecordHost { get }
  var feedHost: any FeedHost { get throws }
  var commandTable: CommandTable { get }
  /// The time limit of its reads; nil for the instance's default, which does not limit a local read.
  var readLimit: Duration? { get }

  /// A handle of the same instance, with the database, time limit and durability of `options`.
  func handle(with options: CommitOptions) -> Self

  /// Also asks for the leader's position. So it returns only when this instance shows the write, even if the leader
  /// keeps no receipts.
  func runWithPosition<Value>(_ command: KeyspaceCommand<Value>) async throws -> (value: Value, token: ConsistencyToken)

  /// Makes the procedure a command of this instance. Returns why that is not possible.
  func declare(_ procedure: ProcedureDefinition) -> TernError?

  /// Checks the commands against those that this instance knows.
  func makeBatch(of requests: [KeyspaceRequest]) -> ForwardedBatch

  /// Runs commands between `MULTI` and `EXEC`.
  func replies(toTransaction requests: [KeyspaceRequest]) async throws -> [Result<Reply, TernError>]

  /// A linearizable read of this instance's data. Returns nil if the caller should ask the leader.
  nonisolated(nonsending) func readHere<Value>(_ body: (borrowing Reader) throws -> Value) async throws -> Value?
}

extension Leader: NodeLeading {
  package var store: any KeyspaceTransacting { node }
  package var recordHost: any RecordHost { NodeRecordHost(node: node, limit: readLimit) }
  package var feedHost: any FeedHost { NodeFeedHost(node: node) }
  package var commandTable: CommandTable { node.host.commandTable }
  package var readLimit: Duration? { limit == node.leaderTimeout ? nil : limit }

  package func handle(with options: CommitOptions) -> Leader {
    node.leader(database: options.database, within: options.limit, durability: options.durability)
  }

  package func declare(_ procedure: ProcedureDefinition) -> TernError? { node.commands.add(procedure) }

  package func makeBatch(of requests: [KeyspaceRequest]) -> ForwardedBatch { ForwardedBatch(requests, node) }
}
