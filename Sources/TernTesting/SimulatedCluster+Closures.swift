internal import Foundation
package import Tern
internal import TernEngine
internal import TernNode
internal import TernSimulation

/// Closures that run directly inside a node, at one moment of virtual time. Virtual time passes while there is no
/// leader, and until a write is acknowledged, but for at most ``commandLimit`` unless the call sets another limit.
/// Inside a closure no time passes, and calls to the cluster throw `reentrant`.
extension SimulatedCluster {
  /// A read of the cluster's own keyspace. A read that the quorum does not confirm is repeated.
  func readOnLeader<Value>(
    _ consistency: ReadConsistency, within limit: Duration?, target: ReadTarget,
    _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    let wait: Wait = consistency == .local ? .nothing : .committed
    let token: ConsistencyToken? = if case .after(let token) = consistency { token } else { nil }
    return try onLeader(limit, target.site.file, target.site.line) { node, end in
      try attemptRead(
        on: node, wait, after: token, target, checksSlots: true, while: { world.now <= end && leadingNode === node },
        body)
    }
  }

  /// Like `keyspace.read`, for Tern's own tests that have no task.
  package func readAndWait<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try readOnLeader(.leader, within: nil, target: ReadTarget(database: database, site: CallSite(fileID, line)), body)
  }

  /// Runs `body` on the current data of the named node, without the slot check. A follower's data may be out of date.
  ///
  /// - Throws: errors of `body`, `noSuchDatabase`, `loading`, `reentrant`; `notRunning` if the node is down or
  ///   suspended, `other` if there is no node with that name.
  package func read<Value>(
    on name: String, database: Int = 0, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    try read(on: name, ReadTarget(database: database), checksSlots: false, body)
  }

  func read<Value>(
    on name: String, _ target: ReadTarget, checksSlots: Bool, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    stateLock.lock()
    defer { stateLock.unlock() }
    let end: Int64 = world.now + commandLimit.wholeMilliseconds
    switch try attemptRead(
      on: try running(name), .nothing, after: nil, target, checksSlots: checksSlots, while: { world.now <= end }, body)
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

  /// Runs `body` on the leader as one transaction, without waiting for the quorum. A few milliseconds of virtual time
  /// pass, in which the other nodes usually receive the write, but the write is lost if the leader is cut off.
  @discardableResult
  package func writeUncommitted<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try writeOnLeader(.moment, database, fileID, line, body)
  }

  /// Waits as `keyspace.transaction` does, for Tern's own tests that have no task. It keeps no receipt, so a lost
  /// answer leaves the outcome unknown.
  @discardableResult
  package func writeAndWait<Value>(
    fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try writeOnLeader(.committed, 0, fileID, line, body)
  }

  private func writeOnLeader<Value>(
    _ wait: Wait, _ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    try perform(writes: true, wait, nil, fileID, line) { core in
      try checkingSlots("\(fileID):\(line)") { tracker in
        let writer = try Writer(core.engine, database, coder: coder, tracker: tracker)
        return try body(writer)
      }
    } after: {
      $1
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
    /// When the quorum holds it, if the cluster has one.
    case committed

    func quorum(_ core: NodeCore) -> Bool { self == .committed && core.offersQuorum }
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

  /// Runs `body` once on `node`. The caller holds the lock.
  func attempt<Value, Outcome>(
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
      guard wait.quorum(core) else {
        ending.outcome = .durable
        if writes, core.recallLeases() {
          ending.outcome = nil
          core.awaitHolders { ending.outcome = .durable }
        }
        if case .moment = wait { ending.isSpreading = core.offersQuorum }
        return .done(outcome)
      }
      core.awaitDurability { ending.outcome = $0 }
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
