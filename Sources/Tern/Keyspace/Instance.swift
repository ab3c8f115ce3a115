package import TernEngine
package import TernNode

/// One instance of the program, as a ``TernKeyspace`` uses it: a ``Node``, or a node of a simulated cluster.
///
/// An instance only carries out steps. The keyspace decides which steps a call takes, so the simulator tests the same
/// decisions that a real node makes.
package protocol Instance: AnyObject, CommitHost {
  var coder: any ValueCoder { get }
  var commandTable: CommandTable { get }
  var feedHost: any FeedHost { get throws }
  /// - Parameter timeLimit: that of awaited reads, or nil for the default
  func recordHost(timeLimit: Duration?) -> any RecordHost
  /// Takes the node's lock, and is `needed` unless the node runs.
  var expendability: Expendability { get }

  // MARK: time, which is virtual in a simulation

  var defaultTimeLimit: Duration { get }
  var uptime: Duration { get }
  func sleep(for duration: Duration) async throws

  // MARK: the program's commands

  func register(_ command: any CustomCommand.Type)
  /// Makes the procedure a command of this instance. Returns why that is not possible.
  func declare(_ procedure: ProcedureDefinition) -> TernError?
  /// Returns the function that runs a command of this type while this instance leads.
  ///
  /// - Throws: `unknownCommand` if the type is not registered
  func runner<Command: CustomCommand>(for type: Command.Type) throws -> CustomCommandRunner<Command>

  // MARK: reading this instance's data

  /// Runs `body` as soon as the data are as fresh as `consistency` requires.
  ///
  /// - Parameter limit: nil for the default, which does not limit a local read
  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration?, target: ReadTarget,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value

  /// A linearizable read that never waits long. Returns nil if the caller should ask the leader instead, because this
  /// instance is not up to date, or the leader must see each command.
  nonisolated(nonsending) func readHere<Value>(
    database: Int, within limit: Duration, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value?

  /// A linearizable read that never waits. Returns false if it would have to, or if `body` throws. The caller must then
  /// ignore what `body` has read.
  func readAtOnce(database: Int, _ body: (borrowing Reader) throws -> Void) -> Bool

  // MARK: reading on the leader

  /// The state of this instance's commit queue, or nil if it has begun no write.
  var commitState: CommitState? { get }
  /// - Parameter wantsToken: the call needs a position in the leader's log, which a follower may not know yet
  func findLeader(wantsToken: Bool, within limit: Duration) async throws -> LeaderLocation
  /// Runs `body` on the leader's data under its lock, and returns when no failover can undo what it has read.
  func readAsLeader(
    wantsToken: Bool, within limit: Duration, _ body: (Engine) throws -> [Result<Reply, TernError>]
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome>
  /// Sends commands to another node, and judges its answer.
  func forward(
    _ forwarding: Forwarding, to leader: RemoteLeader, within limit: Duration
  ) async throws -> LeaderAttempt<ForwardedBatch.Outcome>

  // MARK: the slot check

  /// Checks the keys that the commands name.
  func checkSlots(_ commands: [KeyspaceRequest]) throws(TernError)
  /// Runs `body`. If slots are checked, `body` gets a tracker for its keys, and the keys are checked afterwards.
  func checkingSlots<Value>(of commands: [KeyspaceRequest], body: (KeyTracker?) throws -> Value) throws -> Value

  // MARK: messages

  /// Returns when the inbox gets every message that is published from now on.
  func subscriber(for inbox: MessageInbox, within limit: Duration) async throws -> Subscriber
}

/// Where an instance finds its leader.
package enum LeaderLocation: Sendable {
  case here
  case remote(RemoteLeader)
  case unknown(reason: String)
}

/// A leader that is another node.
package struct RemoteLeader: Sendable {
  let address: ServerAddress
  /// Otherwise the leader has no relay for the program's calls, and gets them over a connection of their own.
  let isRelayed: Bool

  package init(address: ServerAddress, isRelayed: Bool) {
    self.address = address
    self.isRelayed = isRelayed
  }
}

/// Runs a custom command on the leader's engine, at most once for the id of `once` if there is one. An error
/// of the command becomes a `TernError` with its text, as it would on its way to a follower.
package typealias CustomCommandRunner<Command: CustomCommand> = (
  _ command: Command, _ engine: Engine, _ database: Int, _ once: OnceRecord?
) throws -> CustomCommandResult<Command.Output>

package enum CustomCommandResult<Output> {
  case output(Output)
  /// The answer of another version of the command. It is decoded after the commit, which stands even if that fails.
  case reply(Reply)
}
