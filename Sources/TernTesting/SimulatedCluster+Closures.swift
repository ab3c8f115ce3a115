internal import Foundation
public import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Closures run inside the leading node, as they do in a program that embeds that node. Each closure is one
/// transaction, at one moment of virtual time. Virtual time passes while there is no leader, and until the transaction
/// is acknowledged, but for at most ``commandLimit`` unless the call sets another limit.
///
/// These methods throw the errors of `Node` and `Node.leader`: `unavailable` if there was no leader in time, and
/// nothing was applied; `outcomeUnknown` if the write was applied but may not survive, because no quorum confirmed it
/// in time or the leader crashed. Inside a closure no time passes, and calls to the cluster throw `reentrant`.
extension SimulatedCluster: KeyspaceTransacting {
  /// Runs `body` on one consistent state of the leader's data. If the cluster's writes wait for a quorum, no failover
  /// can undo what `body` has read. A read that the quorum does not confirm is repeated, so `body` may run several
  /// times.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `unavailable`, `reentrant`.
  public func read<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try readOnLeader(.usual, nil, database, fileID, line, body)
  }

  /// Runs `body` on one consistent state of the leader's data, and returns once that state is as durable as
  /// `durability` requires. With `.async`, it reads the leader's current data without waiting.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `unavailable`, `reentrant`; `refused` if this cluster cannot provide
  ///   the durability.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public func read<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try readOnLeader(.asked(durability), nil, database, fileID, line, body)
  }

  /// Runs `body` on data that are as fresh as `consistency` requires, like `Node.read`. This method always reads on the
  /// leader; use ``read(on:database:_:)`` to read another node.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `unavailable`, `reentrant`; `stale` if a failover has lost the
  ///   writes of the consistency token.
  public func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0, fileID: StaticString = #fileID,
    line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    switch consistency {
    case .local: return try readOnLeader(.nothing, limit, database, fileID, line, body)
    case .atMost, .leader: return try readOnLeader(.usual, limit, database, fileID, line, body)
    case .after(let token): return try readOnLeader(.usual, after: token, limit, database, fileID, line, body)
    }
  }

  func readOnLeader<Value>(
    _ wait: Wait, after token: ConsistencyToken? = nil, _ limit: Duration?, _ database: Int, _ fileID: StaticString,
    _ line: UInt,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    let target = ReadTarget(database: database, site: CallSite(fileID, line))
    return try onLeader(limit, fileID, line) { node, end in
      try attemptRead(
        on: node, wait, after: token, target, checksSlots: true, while: { world.now <= end && leadingNode === node },
        body)
    }
  }

  /// Runs `body` on the current data of the named node, as `node.read` does in that node's process. A follower's data
  /// may be out of date.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `loading`, `reentrant`; `notRunning` if the node is down or
  ///   suspended, `other` if there is no node with that name.
  public func read<Value>(on name: String, database: Int = 0, _ body: (borrowing Reader) throws -> Value) throws
    -> Value
  {
    try read(on: name, .nothing, ReadTarget(database: database), checksSlots: false, body)
  }

  func read<Value>(
    on name: String, _ wait: Wait, _ target: ReadTarget, checksSlots: Bool, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    stateLock.lock()
    defer { stateLock.unlock() }
    let end: Int64 = world.now + commandLimit.wholeMilliseconds
    switch try attemptRead(
      on: try running(name), wait, after: nil, target, checksSlots: checksSlots, while: { world.now <= end }, body)
    {
    case .done(let value): return value
    case .refused(let line): throw TernError(line: line)
    case .notHere: throw TernError(.notRunning, "\(name) is down or suspended")
    }
  }

  private func attemptRead<Value>(
    on node: SimulatedNode, _ wait: Wait, after token: ConsistencyToken?, _ target: ReadTarget, checksSlots: Bool,
    while isWanted: () -> Bool, _ body: (borrowing Reader) throws -> Value
  ) throws -> Attempt<Value> {
    if isInClosure { throw Self.reentrant }
    try countRead()
    guard let core: NodeCore = node.core else { return .notHere }
    let needsQuorum: Bool = wait.quorum(core)
    if needsQuorum, let refusal: CommandError = core.quorumRefusal {
      if NotLeading.isSaid(by: refusal.line) { return .refused(refusal.line) }
      throw Node.noQuorum
    }
    let reads: SimulatedReads = try .of(node, in: self)
    let call: ReadCall = reads.beginForTest(needsQuorum ? .leader : token.map { .after($0) } ?? .local, target)
    do {
      let value: Value? = try reads.finish(
        call, checksSlots: checksSlots, while: { isWanted() && (!needsQuorum || core.leaderAddress == .here) }, body)
      return value.map { .done($0) } ?? .refused("UNCERTAIN no quorum has confirmed the read")
    } catch let error as TernError where error.serverCode == NotLeading.indexing || NotLeading.isSaid(by: error.message)
    {
      return .refused(error.message)
    }
  }

  /// Runs `body` on the leader as one transaction, which is undone if `body` throws. Like `Node.write`, this method
  /// does not wait for the quorum. A few milliseconds of virtual time pass, in which the other nodes usually receive
  /// the write, but the write is lost if the leader is cut off. Use `transaction` to wait for the quorum.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `refused`, `unavailable`, `outcomeUnknown`, `reentrant`.
  @discardableResult
  public func write<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try writeOnLeader(.moment, database, fileID, line, body, after: { $1 })
  }

  /// Runs `body` on the leader as one transaction, and lets virtual time pass until the write is as durable as
  /// `durability` requires.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `unavailable`, `outcomeUnknown`, `reentrant`; `refused` if the
  ///   leader refuses the write, or if this cluster cannot provide the durability.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public func write<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try writeOnLeader(.asked(durability), database, fileID, line, body, after: { $1 })
  }

  /// Runs `body` on the leader as one transaction, and waits until the write is as durable as `durability` requires.
  /// Returns the result of `body`, and a token for the position in the leader's log after the write.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  public func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Node.Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) throws -> (value: Value, token: ConsistencyToken) {
    try writeOnLeader(.asked(durability), database, fileID, line, body) { core, value in
      (value, ConsistencyToken(core.notePosition()))
    }
  }

  /// Waits as `transaction` does, for callers without tasks. It keeps no receipt, so a lost answer leaves the outcome
  /// unknown.
  package func writeAndWait<Value>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try writeOnLeader(.asked(.configured), 0, fileID, line, body, after: { $1 })
  }

  private func writeOnLeader<Value, Outcome>(
    _ wait: Wait, _ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Writer) throws -> Value,
    after: (NodeCore, Value) -> Outcome
  ) throws -> Outcome {
    try perform(writes: true, wait, nil, fileID, line) { core in
      try checkingSlots("\(fileID):\(line)") { tracker in
        let writer = try Writer(core.engine, database, coder: coder, tracker: tracker)
        return try body(writer)
      }
    } after: {
      after($0, $1)
    }
  }
}

/// Finding the leader, and waiting for durability.
extension SimulatedCluster {
  private static let momentMilliseconds: Int64 = 10

  static let reentrant = TernError(
    .reentrant,
    "a closure of this cluster called the cluster again: use the closure's argument, or call it after the closure")

  /// When a transaction returns.
  enum Wait {
    /// When it is applied, or read.
    case nothing
    /// As above. Then a moment passes in which the others can get the write, as between two lines of a real program.
    case moment
    /// According to the leader's setting.
    case usual
    case asked(Node.Durability)

    func quorum(_ core: NodeCore) -> Bool {
      switch self {
      case .nothing, .moment, .asked(.async): false
      case .asked(.quorum): true
      case .usual, .asked(.disk), .asked(.configured): core.offersQuorum
      }
    }

    var disk: Bool { if case .asked(.disk) = self { true } else { false } }
  }

  enum Attempt<Value> {
    case done(Value)
    /// Nothing was applied. Another attempt may succeed.
    case refused(String)
    /// The node is not running.
    case notHere
  }

  /// Among the running nodes that consider themselves leaders, the one that most sentinels name. Another may have been
  /// deposed without knowing it.
  var leadingNode: SimulatedNode? {
    let able = world.nodes.filter { $0.isUp && !world.isAsleep($0.host) && $0.core?.leaderAddress == .here }
    func voices(_ node: SimulatedNode) -> Int {
      world.sentinels.count { $0.isUp && $0.primaryAddress?.host == node.address }
    }
    return able.max { voices($0) < voices($1) }
  }

  /// - Throws: `notRunning` if the node is down or suspended, `other` if there is none with that name.
  func running(_ name: String) throws(TernError) -> SimulatedNode {
    guard let node: SimulatedNode = world.nodes.first(where: { $0.name == name }) else {
      throw unknown(name, among: nodeNames)
    }
    guard node.isUp, !world.isAsleep(node.host) else { throw TernError(.notRunning, "\(name) is down or suspended") }
    return node
  }

  /// The leader that a node knows, if it can reach it.
  func leadingNode(knownTo name: String) throws(TernError) -> SimulatedNode? {
    let node: SimulatedNode = try running(name)
    guard case .at(let address, _)? = node.core?.leaderAddress else {
      return node.core?.leaderAddress == .here ? node : nil
    }
    return world.nodes.first {
      $0.address == address && $0.core?.leaderAddress == .here && world.canReach(node.host, $0.host)
    }
  }

  /// Runs `body` on one node as one transaction, and lets time pass until that is durable enough.
  func perform<Value, Outcome>(
    on name: String, writes: Bool, _ wait: Wait, _ limit: Duration?, _ body: (NodeCore) throws -> Value,
    after: (NodeCore, Value) -> Outcome
  ) throws -> Outcome {
    stateLock.lock()
    defer { stateLock.unlock() }
    let end: Int64 = world.now + (limit ?? commandLimit).wholeMilliseconds
    switch try attempt(on: try running(name), writes: writes, wait, until: end, body, after: after) {
    case .done(let outcome): return outcome
    case .refused(let line):
      throw writes && line.hasPrefix("NOLEADER") ? TernError(.readOnly, line) : TernError(line: line)
    case .notHere: throw TernError(.notRunning, "\(name) is down or suspended")
    }
  }

  /// Runs `body` on the leader as one transaction, and lets time pass until that is durable enough. If it was certainly
  /// not applied, it is tried again.
  ///
  /// - Parameter after: makes the result, after everything is logged.
  func perform<Value, Outcome>(
    writes: Bool, _ wait: Wait, _ limit: Duration?, _ fileID: StaticString, _ line: UInt,
    _ body: (NodeCore) throws -> Value,
    after: (NodeCore, Value) -> Outcome
  ) throws -> Outcome {
    try onLeader(limit, fileID, line) { try attempt(on: $0, writes: writes, wait, until: $1, body, after: after) }
  }

  private func onLeader<Outcome>(
    _ limit: Duration?, _ fileID: StaticString, _ line: UInt,
    _ attempt: (SimulatedNode, _ end: Int64) throws -> Attempt<Outcome>
  ) throws -> Outcome {
    stateLock.lock()
    defer { stateLock.unlock() }
    if isInClosure { throw Self.reentrant }
    let limit = limit ?? commandLimit
    let end = world.now + limit.wholeMilliseconds
    var reason = "there is no leader"
    var told: String?
    while true {
      if let node = leadingNode {
        if told != node.name { world.note("\(node.name): a closure of \(fileID):\(line)") }
        told = node.name
        switch try attempt(node, end) {
        case .done(let outcome): return outcome
        case .refused(let line): reason = line
        case .notHere: break
        }
      }
      guard world.now < end else { throw TernError.notApplied("no leader took the call in \(limit)", reason: reason) }
      world.run(for: min(20, end - world.now))
    }
  }

  /// As above, for an instance, which sends its reads to the leader that it knows.
  ///
  /// - Parameter relayed: one attempt, if the call goes through the instance's relay
  func read<Value>(
    from sender: SimulatedInstance, _ leader: SimulatedLeader, until end: Int64, _ body: (NodeCore) throws -> Value,
    after: (NodeCore, Value) -> Value, relayed: (_ end: Int64) throws -> LeaderAttempt<Value>
  ) throws -> Value {
    stateLock.lock()
    defer { stateLock.unlock() }
    var attempts: LeaderAttempts = try LeaderAttempts(within: leader.timeLimit, database: leader.database)
    while true {
      var outcome: LeaderAttempt<Value> = .again("there is no leader")
      if try sender.isRelayed {
        outcome = try relayed(end)
      } else if let node: SimulatedNode = try leadingNode(knownTo: sender.name) {
        switch try attempt(on: node, writes: false, leader.wait, until: end, body, after: after) {
        case .done(let value): outcome = .done(value)
        case .refused(let line): outcome = .again(line)
        case .notHere: break
        }
      }
      switch try attempts.step(after: outcome, timeLeft: .milliseconds(end - world.now)) {
      case .done(let value): return value
      case .pause(let duration): world.run(for: duration.wholeMilliseconds)
      }
    }
  }

  private func attempt<Value, Outcome>(
    on node: SimulatedNode, writes: Bool, _ wait: Wait, until end: Int64, _ body: (NodeCore) throws -> Value,
    after: (NodeCore, Value) -> Outcome
  ) throws -> Attempt<Outcome> {
    if isInClosure { throw Self.reentrant }
    if writes { questions = 0 } else { try countRead() }
    let core = node.core
    let ending = Ending()
    let begun = try world.perform(in: node) { core, now -> Attempt<Outcome> in
      if wait.quorum(core), let refusal = core.quorumRefusal {
        if NotLeading.isSaid(by: refusal.line) { return .refused(refusal.line) }
        throw Node.noQuorum
      }
      let waitsForDisk = wait.disk && writes
      if waitsForDisk, let refusal = core.diskRefusal { throw TernError(.refused, refusal.line) }
      if let refusal = core.beginTransaction(
        writes: writes, isUndoable: true, awaitsQuorum: wait.quorum(core), needsMemory: false, now: now)
      {
        if NotLeading.isSaid(by: refusal.line) { return .refused(refusal.line) }
        throw TernError(line: refusal.line)
      }
      let outcome: Outcome
      do { outcome = after(core, try inTransaction(core, body)) } catch let error as TernError
        where error.serverCode == NotLeading.indexing
      {
        return .refused(error.message)
      }
      if writes, WriteTokens.current != nil { ending.token = ConsistencyToken(core.notePosition()) }
      let limit = core.steadyTime + max(0, end - world.now)
      guard wait.quorum(core) else {
        if waitsForDisk { core.awaitDisk(until: limit) { ending.outcome = $0 } } else { ending.outcome = .durable }
        if writes, core.recallLeases() {
          ending.outcome = nil
          core.awaitHolders { ending.outcome = .durable }
        }
        if case .moment = wait { ending.isSpreading = core.offersQuorum }
        return .done(outcome)
      }
      core.awaitDurability { [unowned core] result in
        guard waitsForDisk, result == .durable else {
          ending.outcome = result
          return
        }
        core.awaitDisk(until: limit) { ending.outcome = $0 }
      }
      return .done(outcome)
    }
    guard let begun else { return .notHere }
    guard case .done = begun else { return begun }
    // A test may crash the leader inside the closure, which is then not committed.
    if node.core !== core { ending.outcome = nil }
    while ending.outcome == nil, node.core === core, world.now < end { world.run(for: 1) }
    if ending.isSpreading, node.core === core { world.run(for: Self.momentMilliseconds) }
    let reason: String
    switch ending.outcome {
    case .durable? where writes && crashesNext:
      crashUnacknowledged(node)
      reason = "UNCERTAIN \(node.name) has ended; the write may or may not survive"
    case .durable?:
      if let token: ConsistencyToken = ending.token { WriteTokens.current?.note(token) }
      return begun
    case .uncertain(let line)?: reason = line
    case nil where node.core !== core: reason = "UNCERTAIN \(node.name) has ended; the write may or may not survive"
    case nil: reason = "UNCERTAIN the write was not acknowledged in time; it may or may not survive"
    }
    // An unconfirmed read has changed nothing.
    guard writes else { return .refused(reason) }
    throw TernError(.outcomeUnknown, reason)
  }

  /// Ends the current transaction.
  private func inTransaction<Value>(_ core: NodeCore, _ body: (NodeCore) throws -> Value) throws -> Value {
    isInClosure = true
    defer { isInClosure = false }
    let value: Value
    do {
      value = try body(core)
    } catch {
      core.rollBackTransaction()
      throw (error as? CommandError).map { TernError(line: $0.line) } ?? error
    }
    do { try core.commitTransaction() } catch { throw TernError(line: error.line) }
    return value
  }
}

/// The outcome of waiting for durability.
private final class Ending {
  var outcome: WriteOutcome?
  var token: ConsistencyToken?
  /// Whether the write is on its way to other nodes.
  var isSpreading = false
}
