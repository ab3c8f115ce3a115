package import TernEngine
internal import TernReplication

/// Transactions of the embedding program.
extension NodeCore {
  /// Runs one transaction of the embedding program on the caller's thread. Its effects are one unit, and no client sees a part of it. With
  /// `isUndoable`, an error thrown by `body` undoes it. Writes that a client could not make, on a read-only replica or with a failing disk,
  /// are refused before `body` runs.
  package func transact<R, Failure: Error>(
    writes: Bool, isUndoable: Bool, awaitsQuorum: Bool = false, now: Int64, _ body: (Engine) throws(Failure) -> R
  ) throws -> R {
    if let refusal = beginTransaction(writes: writes, isUndoable: isUndoable, awaitsQuorum: awaitsQuorum, now: now) { throw refusal }
    let result: R
    do throws(Failure) {
      result = try body(engine)
    } catch {
      rollBackTransaction()
      throw error
    }
    try commitTransaction()
    return result
  }

  /// Begins a transaction, or returns the reason for a refusal. `commitTransaction` or `rollBackTransaction` must follow.
  package func beginTransaction(writes: Bool, isUndoable: Bool, awaitsQuorum: Bool = false, now: Int64) -> CommandError? {
    if let refusal = hostRefusal(writes: writes, awaitsQuorum: awaitsQuorum, now: now) { return refusal }
    engine.programCalls &+= 1
    engine.beginHostTransaction(isUndoable: writes && isUndoable)
    return nil
  }

  /// - Throws: the reason why everything was undone, such as a script that had to be rolled back.
  package func commitTransaction() throws(CommandError) {
    if let failure = engine.hostTransactionFailure {
      rollBackTransaction()
      throw failure
    }
    engine.commitHostTransaction()
    afterEvent()
  }

  package func rollBackTransaction() {
    engine.rollBackHostTransaction()
    afterEvent()
  }

  /// Why the embedding program cannot read or write now; nil if it can.
  package func hostRefusal(writes: Bool, awaitsQuorum: Bool = false, now: Int64) -> CommandError? {
    setTime(now)
    if writes, engine.writersLag, aof.isFollowing {
      let lag = engine.log.endOffset - aof.cursor
      if lag > 2 * aof.lagBytesMax {
        return CommandError("MISCONF The disk takes less than is written: \(lag) bytes wait for the append only file")
      }
    }
    return engine.hostRefusal(writes: writes, awaitsQuorum: awaitsQuorum)
  }

  /// Whether a write of the embedding program has to wait: for a slow disk or replica, or for a new lease if it does not wait for the
  /// quorum. In the latter case, this requests the lease.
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
    afterEvent()
  }
}

extension NodeCore {
  /// Runs a command for a session without a connection.
  package func execute(_ session: Session, _ arguments: [[UInt8]], now: Int64) {
    setTime(now)
    engine.execute(session, arguments)
    afterEvent()
  }
}

/// Addresses of neighbours, for the embedding program.
extension NodeCore {
  package var primaryEndpoint: (host: String, port: Int)? { upstream.primary.map { ($0.host, $0.port) } }
  package var isConnectedToPrimary: Bool { upstream.isConnected }
  /// Replicas that receive the stream.
  package var replicaEndpoints: [(host: String, port: Int)] {
    downstream.replicas.filter(\.isOnline).map { ($0.shownAddress, $0.listeningPort) }
  }
}
