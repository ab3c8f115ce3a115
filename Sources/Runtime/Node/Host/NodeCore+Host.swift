package import TernEngine
internal import TernReplication

/// Work on behalf of the embedding program: transactions, function libraries, and commands that the driver answers.
extension NodeCore {
  /// Runs one transaction of the embedding program on the caller's thread. Its effects are one unit, and no client sees
  /// a part of it. With `isUndoable`, an error thrown by `body` undoes it. Writes that a client could not make, on a
  /// read-only replica or with a failing disk, are refused before `body` runs.
  package func transact<R, Failure: Error>(
    writes: Bool, isUndoable: Bool, awaitsQuorum: Bool = false, needsMemory: Bool = true, now: Int64,
    _ body: (Engine) throws(Failure) -> R
  ) throws -> R {
    if let refusal = beginTransaction(
      writes: writes, isUndoable: isUndoable, awaitsQuorum: awaitsQuorum, needsMemory: needsMemory, now: now)
    {
      throw refusal
    }
    let result: R
    do throws(Failure) {
      result = try body(engine)
    } catch {
      rollBackTransaction()
      throw error
    }
    try commitTransaction(awaitsQuorum: awaitsQuorum)
    return result
  }

  /// Begins a transaction, or returns the reason for a refusal. `commitTransaction` or `rollBackTransaction` must
  /// follow.
  package func beginTransaction(
    writes: Bool, isUndoable: Bool, awaitsQuorum: Bool = false, needsMemory: Bool = true, now: Int64
  )
    -> CommandError?
  {
    if let refusal = hostRefusal(writes: writes, awaitsQuorum: awaitsQuorum, needsMemory: needsMemory, now: now) {
      return refusal
    }
    engine.programCalls &+= 1
    engine.beginHostTransaction(isUndoable: writes && isUndoable)
    return nil
  }

  /// - Throws: the reason why everything was undone, such as a script that had to be rolled back, or full memory.
  package func commitTransaction(awaitsQuorum: Bool = false) throws(CommandError) {
    if let failure = engine.hostTransactionFailure ?? GrowthGuard(engine).refusalOfCommit {
      rollBackTransaction()
      throw failure
    }
    engine.commitHostTransaction()
    if awaitsQuorum || quorum == nil { afterEvent() } else { afterUnawaitedEvent() }
  }

  private func afterUnawaitedEvent() {
    let start: Int64 = downstream.logEnd
    afterEvent()
    if engine.log.endOffset != start { noteUnawaitedWrite() }
  }

  package func rollBackTransaction() {
    engine.rollBackHostTransaction()
    afterEvent()
  }

  /// Why the embedding program cannot read or write now; nil if it can. See `Engine.hostRefusal`.
  package func hostRefusal(writes: Bool, awaitsQuorum: Bool = false, needsMemory: Bool = true, now: Int64)
    -> CommandError?
  {
    setTime(now)
    if writes, engine.writersLag, aof.isFollowing {
      let lag = engine.log.endOffset - aof.cursor
      if lag > 2 * aof.lagBytesMax {
        return CommandError("MISCONF The disk takes less than is written: \(lag) bytes wait for the append only file")
      }
    }
    if quorum != nil || SnapshotSource(engine).recordsChanges { willRunCommands() }
    guard let refusal = engine.hostRefusal(writes: writes, awaitsQuorum: awaitsQuorum, needsMemory: needsMemory) else {
      return nil
    }
    return quorum?.explain(refusal) ?? refusal
  }

  /// Whether a write of the embedding program has to wait: for a slow disk or replica, or for a new lease if it does
  /// not wait for the quorum. In the latter case, this requests the lease.
  package func delaysWriters(awaitingQuorum: Bool) -> Bool {
    if engine.writersLag { return true }
    guard engine.gates.contains(.noLease), !awaitingQuorum else { return false }
    updateGates()
    guard engine.gates.contains(.noLease) else { return false }
    askForBarrier(steadyTime)
    return true
  }

  /// Completes an operation that the engine began for the embedding program, if it has further effects.
  package func endHostOperation() {
    now = engine.now
    guard quorum == nil else { return afterUnawaitedEvent() }
    // A snapshot would cost many times as much as such an operation.
    if SnapshotSource(engine).recordsChanges, program.snapshots.isPublishing { program.snapshots.pause() }
    afterEvent()
  }

  /// Runs a command for a session without a connection.
  package func execute(_ session: Session, _ arguments: [[UInt8]], now: Int64) {
    setTime(now)
    engine.execute(session, arguments)
    afterEvent()
  }

  // MARK: libraries

  /// Returns the first error in the libraries.
  package func check(hostLibraries sources: [[UInt8]]) -> CommandError? {
    do throws(CommandError) { try HostLibraries.check(sources, in: engine) } catch { return error }
    return nil
  }

  /// Call this when the data are loaded, as loading replaces all libraries. Returns an error if a library cannot be
  /// added.
  package func use(hostLibraries sources: [[UInt8]]) -> CommandError? {
    program.libraries.sources = sources
    return loadHostLibraries()
  }

  /// Adds missing libraries to the data if this node leads and can write. Returns an error if one cannot be added, for
  /// example when another library has a function with the same name.
  private func loadHostLibraries() -> CommandError? {
    guard !isReplica, loading == nil, engine.hostRefusal(writes: true) == nil else { return nil }
    program.libraries.areLoaded = true
    do throws(CommandError) { try HostLibraries.loadMissing(program.libraries.sources, in: engine) } catch {
      return error
    }
    afterEvent()
    return nil
  }

  /// Called with each tick, so that role changes need not handle it.
  func loadHostLibrariesIfLeading() {
    guard !program.libraries.sources.isEmpty else { return }
    if isReplica { program.libraries.areLoaded = false }
    guard !program.libraries.areLoaded, let error = loadHostLibraries() else { return }
    log(.warning, error.line)
  }

  // MARK: commands that the driver answers

  /// Passes a command to the driver, which answers it. Later requests of the client wait for the reply. Not for use in
  /// transactions.
  package static func forward(_ call: Call) {
    call.session.gates.insert(.blocked)
    call.session.blocked = .host("command")
    call.node.effects.append(.command(sessionID: call.session.id, call.copiedArguments))
  }

  /// The reply to a `command`. The session may have closed.
  package func completeHostWait(sessionID: Int64, now: Int64, _ body: (ReplyBuffer) -> Void) {
    setTime(now)
    if let session = engine.sessions[sessionID] { engine.unblock(session, body) }
    afterEvent()
  }

  package func completeHostWait(_ session: Session, failure: String?, now: Int64) {
    setTime(now)
    // Within MULTI the client does not wait for this reply, and may be waiting for another one.
    if case .host? = session.blocked {
      engine.unblock(session) { if let failure { $0.error(failure) } else { $0.ok() } }
    }
    afterEvent()
  }

  /// A script on a snapshot has ended.
  ///
  /// - Parameter epoch: `readEpoch` when the script began. In a later epoch, another leader may have undone what the
  ///   script has read.
  package func complete(_ read: LongRead, _ outcome: LongRead.Outcome, epoch: UInt64?, now: Int64) {
    setTime(now)
    let isOutdated = readEpoch != epoch
    engine.complete(
      read,
      isOutdated
        ? .reply(Array("-NOLEADER the epoch changed while the script was running; run it again\r\n".utf8)) : outcome)
    afterEvent()
  }

  package func migrationFinished(_ migration: Migration, _ outcome: Migration.Outcome, now: Int64) {
    setTime(now)
    migration.finish(outcome, in: engine, isReplica: isReplica)
    afterEvent()
  }

  // MARK: reports

  package var status: NodeStatus { NodeStatus(node: self) }

  /// The text of INFO.
  package func info(_ sections: InfoSections) -> String {
    // Counts earlier commands of the same batch, since clients use the offset as the position after their own writes.
    if !engine.isExecutingTransaction { afterCommands() }
    return status.info(sections)
  }
}
