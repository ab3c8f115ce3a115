internal import Foundation
public import Tern
package import TernEngine
internal import TernNode
internal import TernSimulation

/// The counterpart of `Node.leader` for a simulated cluster: runs commands on the leader, alone or as a transaction.
/// Writes go through the same commit queue as on a node.
public struct SimulatedLeader: KeyspaceLeading {
  /// The coder that converts values of your own types to bytes and back. It is the cluster's
  /// ``SimulatedCluster/coder``.
  public var coder: any ValueCoder { cluster.coder }

  let cluster: SimulatedCluster
  package let database: Int
  var limit: Duration?
  let durability: Node.Durability?
  /// The node whose data its collections and transactions read; nil: the one that leads.
  var instance: String?
  /// The node that has to reach the leader; nil if the test does.
  var sender: String?

  var wait: SimulatedCluster.Wait { durability.map { .asked($0) } ?? .usual }

  /// Runs one command on the leader, and returns its result. See `Leader.run`.
  ///
  /// - Throws: the command's error reply, `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`.
  @discardableResult
  public func run<Value>(_ command: KeyspaceCommand<Value>) throws -> Value {
    try decoded(command, try perform([command.request]).replies.first).get()
  }

  /// Runs one command on the leader. Returns its result, and a token for the position in the leader's log after the
  /// command.
  @available(*, deprecated, message: "use run(_:), within ConsistencyToken.ofWrites if another instance needs a token")
  public func runWithToken<Value>(_ command: KeyspaceCommand<Value>) throws -> (value: Value, token: ConsistencyToken) {
    try runWithPosition(command)
  }

  package func runWithPosition<Value>(_ command: KeyspaceCommand<Value>) throws -> (
    value: Value, token: ConsistencyToken
  ) {
    let outcome: ForwardedBatch.Outcome = try perform([command.request], wantsToken: true)
    guard let token: ConsistencyToken = outcome.token else {
      throw TernError(.other, "the leader did not report its position")
    }
    return (try decoded(command, outcome.replies.first).get(), token)
  }

  /// Runs commands on the leader as one transaction. A command that fails does not undo the other commands: each
  /// command has its own result.
  ///
  /// - Throws: `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`. The error of an individual
  ///   command is returned in its result instead.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  public func transaction<each Value>(_ commands: repeat KeyspaceCommand<each Value>) throws -> (
    repeat Result<each Value, TernError>
  ) {
    var requests: [KeyspaceRequest] = []
    repeat requests.append((each commands).request)
    var replies = try self.replies(toTransaction: requests).makeIterator()
    func next<One>(_ command: KeyspaceCommand<One>) -> Result<One, TernError> {
      decoded(command, replies.next())
    }
    return (repeat next(each commands))
  }

  /// Runs an array of commands with the same result type on the leader, as one transaction. A command that fails does
  /// not undo the other commands: each command has its own result.
  ///
  /// - Throws: `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`. The error of an individual
  ///   command is returned in its result instead.
  @available(*, deprecated, message: "use keyspace.pipelineResults(…), or keyspace.transaction { db in … }")
  public func transaction<Value>(_ commands: [KeyspaceCommand<Value>]) throws -> [Result<Value, TernError>] {
    guard !commands.isEmpty else { return [] }
    return zip(commands, try replies(toTransaction: commands.map { $0.request })).map { decoded($0, $1) }
  }

  package func replies(toTransaction requests: [KeyspaceRequest]) throws -> [Result<Reply, TernError>] {
    try perform(requests, isTransaction: true).replies
  }

  private func perform(_ requests: [KeyspaceRequest], isTransaction: Bool = false, wantsToken: Bool = false) throws
    -> ForwardedBatch.Outcome
  {
    var batch: ForwardedBatch = ForwardedBatch(requests, cluster.commands)
    if let invalid: TernError = batch.invalid { throw invalid }
    if isTransaction { batch.isTransaction = true }
    batch.wantsToken = wantsToken
    if batch.writes { return try write(batch, requests) }
    let end: Int64 = cluster.stateLock.withLock { cluster.world.now } + timeLimit.wholeMilliseconds
    var route = CommandRead(batch, cluster.commands)
    if route.triesOwnData, let replies: [Result<Reply, TernError>] = try readHere({ requests.replies(in: $0) }) {
      return ForwardedBatch.Outcome(replies: replies, token: nil)
    }
    if let commits: CommitState = sendersCommits { route.willAskLeader(commits, durability: durability) }
    let outcome: ForwardedBatch.Outcome = try read(until: end) { core in
      ForwardedBatch.Outcome(replies: try execute(requests, in: core.engine), token: nil)
    } after: { core, outcome in
      ForwardedBatch.Outcome(replies: outcome.replies, token: wantsToken ? ConsistencyToken(core.notePosition()) : nil)
    } relayed: { sender, end in
      try cluster.slotRule.check(requests, in: cluster.commands) { cluster.warnings.append($0.message) }
      return try sender.forward(batch, database: database, durability: durability, until: end)
    }
    route.take(outcome)
    return outcome
  }

  private var sendersCommits: CommitState? {
    cluster.stateLock.withLock { (try? sender.map(cluster.running)).flatMap(cluster.commitState) }
  }

  private func write(_ batch: ForwardedBatch, _ requests: [KeyspaceRequest]) throws -> ForwardedBatch.Outcome {
    guard checksSlots else { return try commitNow(CommandWrite(batch, options: commitOptions)) }
    if let instance, !SimulatedInstance(cluster: cluster, name: instance).isLeader {
      try cluster.stateLock.withLock {
        try cluster.slotRule.check(requests, in: cluster.commands) { cluster.warnings.append($0.message) }
      }
    }
    var replies: [Result<Reply, TernError>] = []
    var outcome: ForwardedBatch.Outcome = try commitNow(
      CommandWrite(batch, options: commitOptions) { replies = try execute(requests, in: $0) })
    if outcome.replies.isEmpty { outcome.replies = replies }
    return outcome
  }

  /// Runs `body` on the leader, or `relayed` on a follower that sends the call there.
  private func read<Value>(
    until end: Int64, _ body: (NodeCore) throws -> Value, after: (NodeCore, Value) -> Value,
    relayed: (SimulatedInstance, _ end: Int64) throws -> LeaderAttempt<Value>
  ) throws -> Value {
    guard let sender else { return try cluster.perform(writes: false, wait, limit, #fileID, #line, body, after: after) }
    let instance: SimulatedInstance = SimulatedInstance(cluster: cluster, name: sender)
    return try cluster.read(from: instance, self, until: end, body, after: after) { try relayed(instance, $0) }
  }

  private func execute(_ requests: [KeyspaceRequest], in engine: Engine) throws -> [Result<Reply, TernError>] {
    try cluster.checkingSlots(KeyspaceRequest.site(of: requests)) { tracker in
      let writer = try Writer(engine, database, coder: cluster.coder, tracker: tracker)
      var replies: [Result<Reply, TernError>] = []
      for request in requests {
        do throws(TernError) {
          replies.append(.success(try writer.execute(request)))
        } catch {
          if requests.count == 1, error.serverCode == NotLeading.indexing { throw error }
          replies.append(.failure(error))
        }
      }
      return replies
    }
  }

  private func decoded<Value>(_ command: KeyspaceCommand<Value>, _ reply: Result<Reply, TernError>?) -> Result<
    Value, TernError
  > {
    command.decoded(reply) { (try? command.request.writes(in: cluster.commands)) ?? false }
  }
}

extension SimulatedLeader: NodeLeading {
  package var store: any KeyspaceTransacting {
    guard let instance else { return cluster }
    return SimulatedInstance(cluster: cluster, name: instance)
  }
  package var recordHost: any RecordHost { SimulatedRecordHost(cluster: cluster, name: instance, limit: limit) }
  package var commandTable: CommandTable { cluster.commands }
  package var readLimit: Duration? { limit }

  package func handle(with options: CommitOptions) -> SimulatedLeader {
    SimulatedLeader(
      cluster: cluster, database: options.database, limit: options.limit, durability: options.durability,
      instance: instance, sender: sender)
  }

  package func makeBatch(of requests: [KeyspaceRequest]) -> ForwardedBatch {
    ForwardedBatch(requests, cluster.commands)
  }

  package func readHere<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value? {
    guard let sender else { return nil }
    return try cluster.stateLock.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      let reads: SimulatedReads = try .of(try cluster.running(sender), in: cluster)
      let board: SnapshotBoard = reads.context.board
      guard CommandRead.mayUse(board, durability: durability, checksSlots: checksSlots) else { return nil }
      try cluster.countRead()
      var call: ReadCall = reads.begin(.leader, within: timeLimit, ReadTarget(database: database))
      call.mayDecline = true
      do { return try reads.perform(call, body) } catch let error as TernError where error.code == .stale { return nil }
    }
  }
}

extension SimulatedCluster {
  /// Returns a handle that runs commands on the leader, like `Node.leader`: `cluster.leader().run(.incr("visits"))`.
  ///
  /// - Parameters:
  ///   - limit: how long a call may take, in virtual time; by default ``commandLimit``.
  ///   - durability: how durable a write must be before a call returns; by default the cluster's configured durability.
  public func leader(database: Int = 0, within limit: Duration? = nil, durability: Node.Durability? = nil)
    -> SimulatedLeader
  {
    SimulatedLeader(cluster: self, database: database, limit: limit, durability: durability)
  }
}
