internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Carries out the steps of a keyspace's calls in a simulated cluster. Virtual time passes while a step waits.
final class SimulatedHost: Instance {
  let cluster: SimulatedCluster
  /// The node of the calling instance, or nil for the test itself, which always reaches the node that leads.
  let name: String?

  init(_ cluster: SimulatedCluster, name: String?) {
    self.cluster = cluster
    self.name = name
  }

  var instance: SimulatedInstance? { name.map { SimulatedInstance(cluster: cluster, name: $0) } }

  var coder: any ValueCoder { cluster.coder }
  var commandTable: CommandTable { cluster.commands }

  func recordHost(timeLimit: Duration?) -> any RecordHost {
    SimulatedRecordHost(cluster: cluster, name: name, limit: timeLimit)
  }

  var expendability: Expendability {
    guard let name else { return .expendable }
    return cluster.stateLock.withLock { (try? cluster.running(name))?.core.map { Expendability(of: $0) } ?? .needed }
  }

  // MARK: time

  var defaultTimeLimit: Duration { cluster.commandLimit }
  var uptime: Duration { cluster.elapsed }
  func sleep(for duration: Duration) { cluster.advance(by: duration) }

  /// The virtual time at which `limit` will have passed. The caller holds the cluster's lock.
  private func end(after limit: Duration) -> Int64 { cluster.world.now + limit.wholeMilliseconds }

  // MARK: reading this instance's data

  func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration?, target: ReadTarget,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    guard let name else { return try cluster.readOnLeader(consistency, within: limit, target: target, body) }
    return try cluster.stateLock.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      try cluster.countRead()
      let began: Int64 = cluster.world.now
      // A real call would end with its process. This one goes on after a restart.
      while true {
        let reads: SimulatedReads = try .of(try cluster.running(name), in: cluster)
        let call: ReadCall = reads.begin(
          consistency, within: limit ?? cluster.commandLimit, elapsed: cluster.world.now - began, target)
        if let value: Value = try reads.perform(call, body) { return value }
      }
    }
  }

  func readHere<Value>(
    database: Int, within limit: Duration, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value? {
    guard let name else { return nil }
    return try cluster.stateLock.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      let reads: SimulatedReads = try .of(try cluster.running(name), in: cluster)
      guard CommandRead.mayUse(reads.context.board, checksSlots: checksSlots) else { return nil }
      try cluster.countRead()
      var call: ReadCall = reads.begin(.leader, within: limit, ReadTarget(database: database))
      call.mayDecline = true
      do { return try reads.perform(call, body) } catch let error as TernError where error.code == .stale { return nil }
    }
  }

  func readAtOnce(database: Int, _ body: (borrowing Reader) throws -> Void) -> Bool {
    guard let name else { return false }
    let isDone: Bool? = try? cluster.stateLock.withLock {
      let reads: SimulatedReads = try .of(try cluster.running(name), in: cluster)
      guard CommandRead.mayUse(reads.context.board, checksSlots: checksSlots) else { return false }
      try cluster.countRead()
      var call: ReadCall = reads.begin(.leader, within: defaultTimeLimit, ReadTarget(database: database))
      return try reads.finishAtOnce(&call, body)
    }
    return isDone ?? false
  }

  // MARK: reading on the leader

  var commitState: CommitState? {
    cluster.stateLock.withLock { (try? name.map(cluster.running)).flatMap(cluster.commitState) }
  }

  /// The leader that a call without a relay can reach. The caller holds the cluster's lock.
  private var reachableLeader: SimulatedNode? {
    get throws(TernError) { if let name { try cluster.leadingNode(knownTo: name) } else { cluster.leadingNode } }
  }

  /// Only a relay is simulated with its messages. Any other call runs directly on the leader, as if it were here.
  func findLeader(wantsToken: Bool, within limit: Duration) throws -> LeaderLocation {
    try cluster.stateLock.withLock {
      if cluster.isInClosure { throw SimulatedCluster.reentrant }
      if let leader: RemoteLeader = try instance?.relayedLeader { return .remote(leader) }
      return try reachableLeader == nil ? .unknown(reason: "there is no leader") : .here
    }
  }

  func readAsLeader(
    wantsToken: Bool, within limit: Duration, _ body: (Engine) throws -> [Result<Reply, TernError>]
  ) throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    try cluster.stateLock.withLock {
      guard let node: SimulatedNode = try reachableLeader else { return .again("there is no leader") }
      let attempt: SimulatedCluster.Attempt<ForwardedBatch.Outcome> = try cluster.attempt(
        on: node, writes: false, .committed, until: end(after: limit)
      ) { core in
        try body(core.engine)
      } after: { core, replies in
        ForwardedBatch.Outcome(replies: replies, token: wantsToken ? ConsistencyToken(core.notePosition()) : nil)
      }
      return switch attempt {
      case .done(let outcome): .done(outcome)
      case .refused(let line): .again(line)
      case .notHere: .again("there is no leader")
      }
    }
  }

  func forward(
    _ forwarding: Forwarding, to leader: RemoteLeader, within limit: Duration
  ) throws -> LeaderAttempt<ForwardedBatch.Outcome> {
    guard let instance else { return .again("the test has no relay") }
    return try cluster.stateLock.withLock {
      let outcome: ProgramCall.Outcome = try instance.relay(.commands(forwarding.commands), until: end(after: limit))
      return try forwarding.verdict(on: ProgramCall.replies(in: outcome))
    }
  }

  // MARK: the slot check

  func checkSlots(_ commands: [KeyspaceRequest]) throws(TernError) {
    cluster.stateLock.lock()
    defer { cluster.stateLock.unlock() }
    try cluster.slotRule.check(commands, in: cluster.commands) { cluster.warn(of: $0) }
  }

  func checkingSlots<Value>(of commands: [KeyspaceRequest], body: (KeyTracker?) throws -> Value) throws -> Value {
    try cluster.checkingSlots(KeyspaceRequest.site(of: commands), body)
  }
}

extension SimulatedCluster {
  /// The cluster's data, as a test sees them: its calls always reach the node that leads. Types and commands that you
  /// declare through it are declared on all instances.
  public var keyspace: TernKeyspace { TernKeyspace(.simulated(SimulatedHost(self, name: nil))) }
}

extension SimulatedInstance {
  /// This instance's data. Pass the value to the code under test, in place of a node's keyspace.
  public var keyspace: TernKeyspace { TernKeyspace(.simulated(SimulatedHost(cluster, name: name))) }
}
