/// Runs commands on the leader of a cluster: a ``Leader``, or its counterpart in the `SimulatedCluster` of the product `TernTesting`. It
/// has methods for the most used operations. Any other command is `leader.run(.sadd(…))`. Only this package adds conformances.
public protocol KeyspaceLeading: Sendable {
  /// Converts values of the program's own types to bytes and back (``Key``).
  var coder: any ValueCoder { get }

  /// See ``Leader/run(_:)``.
  @discardableResult
  func run<Value>(_ command: KeyspaceCommand<Value>) async throws -> Value

  /// Runs a command of the program. See ``Leader/run(_:)``.
  @discardableResult
  func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output

  /// Runs a command of the program at most once. See ``Leader/run(_:once:rememberedFor:)``.
  @discardableResult
  func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) async throws -> Command.Output

  /// See ``Leader/runWithToken(_:)``.
  func runWithToken<Value>(_ command: KeyspaceCommand<Value>) async throws -> (value: Value, token: ConsistencyToken)

  /// Runs commands as one transaction. See ``Leader``.
  func transaction<each Value>(_ commands: repeat KeyspaceCommand<each Value>) async throws -> (repeat Result<each Value, TernError>)

  /// The same, for any number of commands with one type of result.
  func transaction<Value>(_ commands: [KeyspaceCommand<Value>]) async throws -> [Result<Value, TernError>]
}

extension Leader: KeyspaceLeading {}

/// The leader of a store that also runs closures.
package protocol NodeLeading: KeyspaceLeading, CommitHost {
  var store: any KeyspaceTransacting { get }
  var recordHost: any RecordHost { get }
}

extension Leader: NodeLeading {
  package var store: any KeyspaceTransacting { node }
  package var recordHost: any RecordHost { NodeRecordHost(node: node) }
}
