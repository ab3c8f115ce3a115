internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

// The path of a synchronous transaction, `node.write { db in … }`:
//
// 1. `enterWriting` takes the node's lock on the caller's thread (this file, through `NodeHost+Program.swift`).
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

  /// Runs one operation that changes all or nothing, on database 0: no transaction has to be opened for it.
  ///
  /// - Parameters:
  ///   - isTimed: it sets an expiry.
  ///   - line: with `fileID`, the program's call of a write
  @inlinable
  func once<Value>(
    writes: Bool, isTimed: Bool = false, needsMemory: Bool = true, method: StaticString = #function,
    fileID: StaticString = #fileID, line: UInt = 0,
    _ body: (DirectAccess) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    if writes, logsUnwaitedWrites { noteUnwaitedWrite(method: method, fileID: fileID, line: line) }
    let database = try beginOnce(writes: writes, isTimed: isTimed, needsMemory: needsMemory)
    let value: Value
    do throws(TernError) {
      value = try body(database)
    } catch {
      endRead()
      throw error
    }
    if writes { try endWrite(method) } else { endRead(method) }
    return value
  }

  /// Takes the lock, which `endRead` or `endWrite` releases. If this method throws, the lock is not held.
  @usableFromInline
  func beginOnce(writes: Bool, isTimed: Bool, needsMemory: Bool = false) throws(TernError) -> DirectAccess {
    if let database = host.beginOperation(writes: writes, isTimed: isTimed) { return DirectAccess(database) }
    return try beginRefusable(writes: writes, needsMemory: needsMemory)
  }

  /// The slow path of `beginOnce`, for when something is in the way or was a moment ago.
  @inline(never)
  private func beginRefusable(writes: Bool, needsMemory: Bool) throws(TernError) -> DirectAccess {
    try check(HostThread.current)
    do throws(CommandError) {
      return DirectAccess(try host.beginRefusableOperation(writes: writes, needsMemory: needsMemory))
    } catch {
      throw error == NodeHost.deadlock ? Self.deadlock : refusal(error)
    }
  }

  @usableFromInline
  func endRead() { host.endRead() }

  /// - Parameter method: the public one
  @usableFromInline
  func endRead(_ method: StaticString) {
    host.endRead()
    if closures.obstacles.isOn { closures.obstacles.noteOwnData(method: method) }
  }

  /// - Parameter method: the public one, for the log
  @usableFromInline
  func endWrite(_ method: StaticString) throws(TernError) {
    let sync = host.endOperation()
    if sync != nil || closures.obstacles.isOn { try finish(sync, method) }
  }

  @inline(never)
  private func finish(_ sync: WriteWait?, _ method: StaticString) throws(TernError) {
    if closures.obstacles.isOn { closures.obstacles.noteOwnData(method: method) }
    if let sync { try finish(sync) }
  }

  @usableFromInline @inline(never)
  func noteUnwaitedWrite(method: StaticString, fileID: StaticString, line: UInt) {
    unwaited?.note(method: method, at: CallSite(fileID, line))
  }

  /// Waits until a write, which is already applied, is on the disk.
  @inline(never)
  func finish(_ sync: WriteWait) throws(TernError) {
    if let line = sync.failure { throw TernError(.outcomeUnknown, line) }
  }

  /// `read` without its type.
  @usableFromInline
  func enterReading(_ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Reader) throws -> Void)
    throws
  {
    try check(HostThread.current)
    var target = ReadTarget(database: database, site: CallSite(fileID, line))
    target.isAwaited = false
    try reads.readNow(target, body)
  }

  /// For Tern's own polls of a few keys. A snapshot for each would make all writes copy memory.
  package func peek<Value>(_ body: (borrowing Reader) throws -> Value) throws -> Value {
    try enter(writes: false, isUndoable: false) { try body(try Reader($0, 0, coder: coder)) }
  }

  /// `write` without its type.
  @usableFromInline
  func enterWriting(_ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Writer) throws -> Void)
    throws
  {
    let site = CallSite(fileID, line)
    if let unwaited { unwaited.noteClosure(at: site) }
    // A closure that cannot throw must be undoable too, since it may hide an error with `try?`.
    try enter(writes: true, isUndoable: true, at: site) { engine in
      try closures.checkingOwnData("write", site) { tracker in
        let writer = try Writer(engine, database, coder: coder, tracker: tracker)
        try engine.runDiscardably { try body(writer) }
      }
    }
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

extension Node: KeyspaceWriting {
  /// Runs an encoded command on database 0, outside any closure, and returns its reply.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    let writes = request.withViews { host.writes($0) }
    if writes, let unwaited { unwaited.note(command: request.name, at: request.site) }
    if closures.obstacles.isOn { closures.obstacles.noteOwnData(request) }
    let reply: Reply
    do throws(TernError) {
      if closures.slotCheck == .off {
        reply = try enterTyped(writes: writes, isUndoable: false) { (engine) throws(TernError) in
          try request.run(engine, database: 0, mayWrite: true)
        }
      } else {
        reply = try executeChecked(request, writes: writes)
      }
    } catch {
      guard error.code == .moved, request.isAboutNode else { throw error }
      return try executeWithoutData(request)
    }
    return reply
  }
}

extension Node {
  private func executeChecked(_ request: KeyspaceRequest, writes: Bool) throws(TernError) -> Reply {
    do {
      return try enter(writes: writes, isUndoable: closures.slotCheck == .refuse) { engine in
        try closures.tracking(.requests([request]), notes: false) {
          try request.run(engine, database: 0, mayWrite: true, tracker: $0)
        }
      }
    } catch {
      throw error as? TernError ?? TernError(.other, "\(error)")
    }
  }

  /// A switch closes the data, but a health check may still ask the node about itself.
  private func executeWithoutData(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    try enterCoreTyped(refuses: false) { (core) throws(TernError) in
      core.engine.beginHostTransaction(isUndoable: false)
      defer { core.engine.commitHostTransaction() }
      return try request.run(core.engine, database: 0, mayWrite: false)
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
