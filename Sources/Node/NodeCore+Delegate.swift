package import TernEngine
internal import TernReplication

/// Answers the engine's requests. Those about limits are in `NodeCore+ClientLimits.swift`.
extension NodeCore: EngineDelegate {
  package func report(_ event: EngineEvent) {
    switch event {
    case .log(let level, let text): log(level, text)
    case .reservedMessage(let session, let channel, let message): noteReserved(session, channel, message)
    case .streamError(let command, let error): streamCommandFailed(command, error)
    case .replicaCommand(let session, let command, let error): replicaSent(session, command, error)
    case .httpRequest(let session): warnOfHTTP(session)
    case .flushedAll(let session): keyspaceFlushed(by: session)
    }
  }

  package func replyAfterTimeout(to session: Session, _ state: BlockedState) {
    guard case .wait(let offset, let local, _, _) = state else { return }
    waits.forget(session)
    answerWait(session.reply, offset, isSynced: local != nil)
  }

  package func defersKeySearch(of session: Session, in database: Int, for pattern: [UInt8]) -> Bool {
    // Only connections of a driver with threads can wait. Calls of the embedding program cannot.
    guard session.driver != nil else { return false }
    engine.block(session, .host("keys"))
    effects.append(.searchKeys(KeySearch(sessionID: session.id, database: database, pattern: pattern, epoch: readEpoch)))
    return true
  }
}

/// KEYS of a large database, for another thread.
package struct KeySearch: Sendable {
  package let sessionID: Int64
  package let database: Int
  package let pattern: [UInt8]
  /// `NodeCore.readEpoch` when the search began.
  package let epoch: UInt64?
}

extension Call {
  /// The engine's delegate. Only the node's own commands use it, and they run in no other engine.
  var node: NodeCore { unsafeDowncast(engine.delegate.unsafelyUnwrapped, to: NodeCore.self) }
}
