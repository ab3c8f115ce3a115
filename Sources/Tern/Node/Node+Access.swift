internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

// The path of a synchronous transaction, `standalone.write { db in … }`:
//
// 1. `enter` takes the node's lock on the caller's thread (this file, through `NodeHost+Program.swift`).
// 2. The closure calls methods of `Writer`, which change the database directly.
// 3. Before each change, `HostTransaction` makes sure that the change can be undone. It copies a short value to a
//    `KeyJournal`. For any other change it opens a *savepoint*, which preserves the state of the whole keyspace.
// 4. If the closure throws, the journal and the savepoint restore the old state. Otherwise the changes are appended to
//    the log as commands, between MULTI and EXEC.
// 5. Replicas, the append-only file and change feeds read the changes from the log, as they do after any command.

/// All access to the data goes through here: past the checks, and under the lock.
extension Node {
  /// Throws if the caller would wait for itself, or if the node has no data yet.
  @inline(__always)
  func check(_ thread: UInt) throws(TernError) {
    if host.isInUse(by: thread) { throw Self.reentrant }
    if !host.isServing { throw Self.notRunning }
  }

  static let reentrant = TernError(
    .reentrant, "a closure of this node called the node again: use the closure's argument, or call it after the closure"
  )
  static let deadlock: TernError = TernError(.reentrant, NodeHost.deadlock.line)
  @usableFromInline static let notRunning = TernError(
    .notRunning, "the node is not running: it is shutting down, has stopped, or has not been started")

  /// Runs a transaction of several operations, or of one that may throw after it has changed something.
  ///
  /// - Parameter site: the closure in the program whose time under the lock is measured. Waiting for the lock does not
  ///   count.
  func enter<Value, Failure: Error>(
    writes: Bool, isUndoable: Bool, at site: CallSite? = nil, _ body: (Engine) throws(Failure) -> Value
  ) throws -> Value {
    // Counting references to these would take a sixth of the time of a short closure.
    try Unmanaged.passUnretained(host.core)._withUnsafeGuaranteedRef { core in
      try Unmanaged.passUnretained(core.engine)._withUnsafeGuaranteedRef { engine in
        try enter(core, engine, writes: writes, isUndoable: isUndoable, at: site, body)
      }
    }
  }

  @inline(never)
  private func enter<Value, Failure: Error>(
    _ core: NodeCore, _ engine: Engine, writes: Bool, isUndoable: Bool, needsMemory: Bool = true, at site: CallSite?,
    _ body: (Engine) throws(Failure) -> Value
  ) throws -> Value {
    let thread = HostThread.current
    try check(thread)
    let now = host.clock.coarseWallMilliseconds()
    guard host.enterClosure(writes: writes, thread: thread) else { throw Self.deadlock }
    let started = site == nil ? 0 : closures.time
    if let failure = core.beginTransaction(writes: writes, isUndoable: isUndoable, needsMemory: needsMemory, now: now) {
      host.holder.store(0, ordering: .relaxed)
      host.exitCore()
      return try enter(despite: failure, at: site, body)
    }
    // The lock orders these calls, so they share one lane.
    let callSite: CallSiteHandle? = if let site { callSites.handle(site, .write, thread: 0) } else { nil }
    let began: Int = callSite?.beginBrief() ?? 0
    callSites.locked.pointee = callSite
    let result: Result<Value, Failure>
    var undone: CommandError?
    var sync: WriteWait?
    let isLogged: Bool = writes && engine.log.isActive
    do throws(Failure) {
      result = .success(try body(engine))
      do throws(CommandError) { try core.commitTransaction() } catch { undone = error }
      if isLogged { sync = .begin(on: core) }
    } catch {
      result = .failure(error)
      core.rollBackTransaction()
    }
    callSites.locked.pointee = nil
    let held = started == 0 ? 0 : closures.time - started
    host.holder.store(0, ordering: .relaxed)
    host.exitCore()
    if began != 0 {
      callSite?.endBrief(since: began)
    } else if held > SlowCallLog.tickNanosecondsMax {
      callSite?.noteRun(nanoseconds: Int(held))
    }
    if let site { closures.note(held, site) }
    if let undone { throw refusal(undone) }
    switch result {
    case .success(let value):
      if isLogged { host.logAdvanced() }
      if let sync { try finish(sync) }
      return value
    case .failure(let error):
      if let error = error as? CommandError { throw refusal(error) }
      throw error
    }
  }

  /// Throws the refusal, unless memory is full. The transaction then runs, and its commit fails if it has added data.
  @inline(never)
  private func enter<Value>(despite failure: CommandError, at site: CallSite?, _ body: (Engine) throws -> Value) throws
    -> Value
  {
    guard failure.code == "OOM" else { throw refusal(failure) }
    return try enter(host.core, host.core.engine, writes: true, isUndoable: true, needsMemory: false, at: site, body)
  }

  /// Turns a refusal because this node does not lead into an error that names the leader.
  @inline(never)
  func refusal(_ error: CommandError) -> TernError {
    if error.code == "NOREPLICAS" { return TernError(host.withCore { $0.quorum?.explain(error) } ?? error) }
    guard error.code == "READONLY" else { return TernError(error) }
    switch host.withCore({ $0.leaderAddress }) {
    case .here: return TernError(error)
    case .at(let name, let port):
      return TernError(.readOnly, "READONLY This node follows the leader at \(name):\(port): use node.keyspace")
    case .unknown(let reason):
      return TernError(.readOnly, "READONLY This node does not lead, and the leader is unknown: \(reason)")
    }
  }

  /// Waits until a write, which is already applied, is on the disk.
  @inline(never)
  func finish(_ sync: WriteWait) throws(TernError) {
    if let line = sync.failure { throw TernError(.outcomeUnknown, line) }
  }

  /// For Tern's own polls of a few keys. A snapshot for each would make all writes copy memory.
  package func peek<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value {
    try enter(writes: false, isUndoable: false) { try body(try Reader($0, 0, coder: coder)) }
  }

  /// The result of a closure, once it has run.
  @inlinable
  static func result<Value>(_ value: consuming Value?) throws -> Value {
    guard let value else { throw notRunning }
    return value
  }

  /// As `enter`, for questions about the node itself: nothing is written.
  func enterCoreTyped<Value>(
    refuses: Bool = true, _ body: (NodeCore) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    let thread = HostThread.current
    try check(thread)
    let now = host.clock.wallMilliseconds()
    guard host.enterUnlessDeadlocked(on: thread) else { throw Self.deadlock }
    let core: NodeCore = host.core
    defer { host.exitCore() }
    if let refusal = core.hostRefusal(writes: false, now: now), refuses { throw TernError(refusal) }
    return try body(core)
  }

  /// As `enter`, for work that throws only this package's errors.
  func enterTyped<Value>(
    writes: Bool, isUndoable: Bool, _ body: (Engine) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    do {
      return try enter(writes: writes, isUndoable: isUndoable, body)
    } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }
}

extension Reader: KeyspaceReading {
  /// Runs an encoded command on this reader's database, and returns its reply.
  public borrowing func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    do throws(TernError) {
      if let trace { return try trace.execute(request, database: database.index, tracker: direct.tracker) }
      return try request.run(
        database.engine, database: database.index, mayWrite: false, tracker: direct.tracker, inClosure: true)
    } catch {
      throw noteFailure(ofCommand: error)
    }
  }
}

extension Writer: KeyspaceWriting {
  /// Runs an encoded command on this writer's database, as part of its transaction, and returns the reply.
  public borrowing func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    do throws(TernError) {
      return try request.run(
        database.engine, database: database.index, mayWrite: true, tracker: reader.direct.tracker, inClosure: true)
    } catch {
      throw reader.noteFailure(ofCommand: error)
    }
  }
}
