/// A command that would hold the lock for too long. It runs on a snapshot in another thread, so that only its client waits.
package struct SnapshotRead: Sendable {
  package enum Outcome: Sendable {
    /// The reply is written.
    case done
    /// Nothing is written. The read must run again a few milliseconds later, on a newer snapshot.
    case notYet
  }

  /// - Parameter isCancelled: true when nobody waits for the reply any longer
  package typealias Work = @Sendable (Snapshot, ReplyBuffer, _ isCancelled: @escaping @Sendable () -> Bool) throws(CommandError) -> Outcome

  /// The command's name, for errors.
  package let command: String
  package let isRESP3: Bool
  package let run: Work
}

extension Call {
  /// Whether `readOnSnapshot` is possible. Transactions, scripts and calls of the embedding program cannot wait.
  package var mayReadOnSnapshot: Bool { session.driver != nil && !engine.isExecutingTransaction && engine.delegate != nil }

  /// Blocks the client until `work` has answered for it. The handler must not reply then. Returns false if that is not possible.
  package func readOnSnapshot(_ work: @escaping SnapshotRead.Work) -> Bool {
    guard mayReadOnSnapshot else { return false }
    engine.delegate?.begin(SnapshotRead(command: "\(command.pointee.spec.name)", isRESP3: reply.isRESP3, run: work), for: session)
    return true
  }
}
