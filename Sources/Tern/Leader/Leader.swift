internal import TernDrivers
internal import TernEngine
internal import TernNode

/// A handle that runs commands on the leader of a cluster. If this node leads, it runs the commands itself. Otherwise
/// it sends them to the leader, over a connection that all callers share. ``Node/leader`` returns a handle at no cost.
///
/// New code uses ``TernKeyspace`` instead, which has the same guarantees.
///
/// Results and errors are those of the leader. A call is retried until ``limit`` has passed, so a failover causes a
/// pause and not an error. A write is applied once, even if its reply is lost, and returns when it is visible on this
/// instance: see <doc:Durability>. Reads are linearizable if writes wait for a quorum (`tern-durability quorum`).
/// Otherwise they return the primary's latest data.
///
/// Swift closures cannot be sent: ``Node/write(database:fileID:line:_:)-q74t`` on a node that does not lead throws
/// ``TernError/Code/readOnly``, with a message that names the leader. For changes that must happen together or not at
/// all, use `node.transaction`.
///
/// After a mirror has switched over, calls on database 0 go to the mirror's target, and behave like those of a
/// ``RedisClusterKeyspace``: see <doc:OnRedisCluster>.
public struct Leader: Sendable {
  let node: Node
  /// The number of the database on which this handle's commands run.
  public let database: Int
  /// How long a call may take, including the wait for a leader and any retries.
  public let limit: Duration
  /// How durable a write must be before a call returns. If nil, the leader's configuration decides: a write waits for
  /// the quorum in a cluster that has one, and otherwise returns as soon as it is applied.
  public let durability: Node.Durability?
  /// After a mirror's switch, calls go to its target.
  var followsSwitch: Bool = true

  /// Runs one command on the leader, on ``database``.
  ///
  /// - Throws: the command's error reply. ``TernError/Code/unavailable``: no leader accepted it in time, and nothing
  ///   was applied. ``TernError/Code/outcomeUnknown``: it was sent, and the time was over or the task was cancelled
  ///   before its outcome was known. ``TernError/Code/refused``: this leader cannot promise the durability.
  ///   ``TernError/Code/noSuchDatabase``: the leader does not have this database, and nothing was applied.
  ///   ``TernError/Code/notRunning``, ``TernError/Code/reentrant``. `CancellationError`: nothing was applied. A reply
  ///   that cannot be converted to `Value` is an error too, with ``TernError/isOutcomeUnknown`` set if the command
  ///   writes.
  @discardableResult @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  public func run<Value>(_ command: KeyspaceCommand<Value>) async throws -> Value {
    // The attributes keep each typed method from getting its own copy, which would add a sixth to this module's code.
    noteObstacles(of: [command.request])
    let callSite: CallSiteHandle = node.callSites.handle(of: command.request)
    let began: Int = CallSiteHandle.now
    callSite.add(1, to: .calls)
    defer { withExtendedLifetime(node) { callSite.noteEnd(since: began, running: 0) } }
    return try await following {
      if command.request.isSearch { return try command.result(of: try await search(command.request)) }
      return try decoded(command, try await perform(ForwardedBatch([command.request], node)).replies.first).get()
    } there: {
      try await $0.run(command)
    }
  }

  /// Runs one command on the leader, and returns its result with a token for the log's position after the command. A
  /// read with ``ReadConsistency/after(_:)`` and that token sees the write on any node. The errors are those of
  /// ``run(_:)``.
  ///
  /// Use the calls of a ``TernKeyspace`` instead, whose reads see all writes that have returned. If you still need a
  /// token, make the calls within `ConsistencyToken.ofWrites { … }`.
  @available(*, deprecated, message: "use run(_:), within ConsistencyToken.ofWrites if another instance needs a token")
  public func runWithToken<Value>(_ command: KeyspaceCommand<Value>) async throws -> (
    value: Value, token: ConsistencyToken
  ) {
    obstacles?.noteMissing("tokens from runWithToken", advice: "use node.keyspace")
    return try await runWithPosition(command)
  }

  package func runWithPosition<Value>(_ command: KeyspaceCommand<Value>) async throws -> (
    value: Value, token: ConsistencyToken
  ) {
    var batch = ForwardedBatch([command.request], node)
    batch.wantsToken = true
    let outcome = try await perform(batch)
    let value = try decoded(command, outcome.replies.first).get()
    guard let token = outcome.token else {
      throw TernError(.other, "the leader did not report its position").after(write: batch.writes)
    }
    return (value, token)
  }

  /// Runs commands on the leader as one transaction (`MULTI`, `EXEC`), which others see as a whole. As in Redis, a
  /// command that fails does not undo the others: each has its own result. If a command is malformed, none of them
  /// runs. For changes that must happen together or not at all, such as a transfer of money, use `node.transaction`.
  ///
  /// Use `keyspace.pipelineResults(…)` instead, which behaves in the same way. `keyspace.pipeline(…)` throws the first
  /// error instead of returning it.
  ///
  /// - Throws: the errors of ``run(_:)``, except for errors of the commands themselves.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  public func transaction<each Value>(
    _ commands: repeat KeyspaceCommand<each Value>
  ) async throws -> (repeat Result<each Value, TernError>) {
    var requests: [KeyspaceRequest] = []
    repeat requests.append((each commands).request)
    var replies = try await replies(toTransaction: requests).makeIterator()
    func next<One>(_ command: KeyspaceCommand<One>) -> Result<One, TernError> {
      decoded(command, replies.next())
    }
    return (repeat next(each commands))
  }

  /// Runs an array of commands on the leader as one transaction (`MULTI`, `EXEC`), and returns a result for each. As in
  /// Redis, a command that fails does not undo the others. If a command is malformed, none of them runs.
  ///
  /// Use `keyspace.pipelineResults(…)` instead, which behaves in the same way. `keyspace.pipeline(…)` throws the first
  /// error instead of returning it.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  public func transaction<Value>(_ commands: [KeyspaceCommand<Value>]) async throws -> [Result<Value, TernError>] {
    guard !commands.isEmpty else { return [] }
    return zip(commands, try await replies(toTransaction: commands.map(\.request))).map { decoded($0, $1) }
  }

  package func replies(toTransaction requests: [KeyspaceRequest]) async throws -> [Result<Reply, TernError>] {
    noteObstacles(of: requests, isTransaction: true)
    return try await following {
      var batch = ForwardedBatch(requests, node)
      batch.isTransaction = true
      return try await perform(batch).replies
    } there: {
      try await $0.replies(toTransaction: requests)
    }
  }

  private func decoded<Value>(_ command: KeyspaceCommand<Value>, _ reply: Result<Reply, TernError>?) -> Result<
    Value, TernError
  > {
    command.decoded(reply) { command.request.withViews { node.host.writes($0) } }
  }
}

extension Node {
  /// A handle that runs commands on database 0 of the leader. That is the leader of this node's cluster, or this node's
  /// primary, or this node itself.
  ///
  /// New code needs this handle only to change the cluster's members. For data, use ``Node/keyspace``, with its
  /// `with(database:)`, `with(timeLimit:)` and `with(durability:)`. The handle's other calls keep working.
  ///
  /// Reads that need no lock bypass the leader's command statistics and `rename-command`.
  public var leader: Leader { Leader(node: self, database: 0, limit: leaderTimeout, durability: nil) }

  /// Returns a handle that runs commands on the leader, with the given database, time limit and durability.
  ///
  /// - Parameters:
  ///   - database: the number of the database. On a follower each database has a connection of its own, which all tasks
  ///     share.
  ///   - limit: how long a call may take; nil: ``Configuration/leaderTimeout``.
  ///   - durability: how durable a write must be before a call returns; nil: as the leader is configured.
  public func leader(database: Int = 0, within limit: Duration? = nil, durability: Durability? = nil) -> Leader {
    Leader(node: self, database: database, limit: limit ?? leaderTimeout, durability: durability)
  }
}
