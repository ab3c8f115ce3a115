public import Tern
internal import TernEngine
internal import TernNode

/// The counterpart of `Node.leader` for a simulated cluster: runs commands on the leader, alone or as a transaction. They wait and fail
/// like the cluster's closures.
public struct SimulatedLeader: KeyspaceLeading {
  /// The cluster's.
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

  /// Runs one command. See `Leader.run`.
  ///
  /// - Throws: the command's error reply, `unavailable`, `outcomeUnknown`, `refused`, `noSuchDatabase`, `reentrant`.
  @discardableResult
  public func run<Value>(_ command: KeyspaceCommand<Value>) throws -> Value {
    let replies = try perform([command.request]) { _, replies in replies }
    return try decoded(command, replies.first).get()
  }

  /// As ``run(_:)``, and also returns the position in the leader's log after the command.
  public func runWithToken<Value>(_ command: KeyspaceCommand<Value>) throws -> (value: Value, token: ConsistencyToken) {
    let (replies, token) = try perform([command.request]) { core, replies in (replies, ConsistencyToken(core.notePosition())) }
    return (try decoded(command, replies.first).get(), token)
  }

  /// Runs commands as one transaction. A command that fails does not undo the others: each has its own result.
  ///
  /// - Throws: as ``run(_:)``, except for errors of the commands themselves.
  public func transaction<each Value>(_ commands: repeat KeyspaceCommand<each Value>) throws -> (repeat Result<each Value, TernError>) {
    var requests: [KeyspaceRequest] = []
    repeat requests.append((each commands).request)
    let answers = try perform(requests) { _, replies in replies }
    var replies = answers.makeIterator()
    func next<One>(_ command: KeyspaceCommand<One>) -> Result<One, TernError> {
      decoded(command, replies.next())
    }
    return (repeat next(each commands))
  }

  /// The same, for any number of commands with one type of result.
  ///
  /// - Throws: as above.
  public func transaction<Value>(_ commands: [KeyspaceCommand<Value>]) throws -> [Result<Value, TernError>] {
    guard !commands.isEmpty else { return [] }
    let replies = try perform(commands.map { $0.request }) { _, replies in replies }
    return zip(commands, replies).map { decoded($0, $1) }
  }

  private func perform<Outcome>(
    _ requests: [KeyspaceRequest], after: (NodeCore, [Result<Reply, TernError>]) -> Outcome
  ) throws -> Outcome {
    var writes = false
    for request in requests where try request.writes(in: cluster.commands) { writes = true }
    return try cluster.perform(writes: writes, wait, limit, from: sender, #fileID, #line) { core in
      try cluster.checkingSlots(KeyspaceRequest.site(of: requests)) { watch in
        let writer = try Writer(core.engine, database, coder: cluster.coder, watch: watch)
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
    } after: {
      after($0, $1)
    }
  }

  private func decoded<Value>(_ command: KeyspaceCommand<Value>, _ reply: Result<Reply, TernError>?) -> Result<Value, TernError> {
    command.decoded(reply) { (try? command.request.writes(in: cluster.commands)) ?? false }
  }
}

extension SimulatedLeader: NodeLeading {
  package var store: any KeyspaceTransacting {
    guard let instance else { return cluster }
    return SimulatedInstance(cluster: cluster, name: instance)
  }
  package var recordHost: any RecordHost { SimulatedRecordHost(cluster: cluster, name: instance) }
}

extension SimulatedCluster {
  /// Runs commands on the leader: `cluster.leader().run(.incr("visits"))`. The counterpart of `Node.leader`.
  ///
  /// - Parameters:
  ///   - limit: how long a call may take, in virtual time; nil: ``commandLimit``.
  ///   - durability: how durable a write must be before a call returns; nil: as the cluster is configured.
  public func leader(database: Int = 0, within limit: Duration? = nil, durability: Node.Durability? = nil) -> SimulatedLeader {
    SimulatedLeader(cluster: self, database: database, limit: limit, durability: durability)
  }
}
