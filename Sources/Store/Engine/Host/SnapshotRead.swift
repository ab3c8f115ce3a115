/// A command that would hold the lock for too long. It runs on a snapshot in another thread, so that only its client
/// waits.
package struct SnapshotRead: Sendable {
  package enum Outcome: Sendable {
    /// The reply is written.
    case done
    /// Nothing is written. The read must run again a few milliseconds later, on a newer snapshot.
    case notYet
  }

  /// - Parameter isCancelled: true when nobody waits for the reply any longer
  package typealias Work =
    @Sendable (Snapshot, ReplyBuffer, _ isCancelled: @escaping @Sendable () -> Bool) throws(CommandError) -> Outcome

  /// The command's name, for errors.
  package let command: String
  package let isRESP3: Bool
  package let run: Work

  /// Ends the wait of the read's client, and counts the command with the time that it took in the other thread.
  package func answer(
    _ session: Session, in engine: Engine, _ result: Result<ReplyBuffer, CommandError>, nanoseconds: Int64
  ) {
    session.unfinished?.nanoseconds &+= nanoseconds
    engine.unblock(session) { reply in
      switch result {
      case .success(let found): if !reply.isMuted { _ = found.move(to: reply) }
      case .failure(let error):
        engine.statistics.noteError(error.code)
        reply.error(error)
      }
    }
  }
}

extension Call {
  /// Whether `readOnSnapshot` is possible. Transactions, scripts and calls of the embedding program cannot wait, and
  /// neither can commands on the short path. A client has a driver, or is that of a follower.
  package var mayReadOnSnapshot: Bool {
    (session.driver != nil || session.gates.contains(.forwarded)) && !engine.isExecutingTransaction
      && engine.delegate != nil
      && !command.pointee.flags.contains(.direct)
  }

  /// Blocks the client until `work` has answered for it. The handler must not reply then. Returns false if that is not
  /// possible.
  package func readOnSnapshot(_ work: @escaping SnapshotRead.Work) -> Bool {
    guard mayReadOnSnapshot else { return false }
    engine.delegate?.begin(
      SnapshotRead(command: command.pointee.fullName, isRESP3: reply.isRESP3, run: work), for: session)
    return true
  }
}
