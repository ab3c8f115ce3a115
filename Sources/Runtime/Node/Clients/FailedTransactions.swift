internal import TernEngine

/// Closes connections that stay silent after their EXEC has failed for want of a leader or a quorum.
///
/// phpredis takes that error for the head of an array, and waits for the elements until its timeout. A closed
/// connection ends that wait. It must not replace the error or follow it at once, since ioredis and redis-py repeat
/// commands whose replies they have not read.
final class FailedTransactions: NodePart {
  /// The number of ticks for which a connection may stay silent before it is closed, which make half a second.
  private static let silentTicks: Int = 5

  /// `failedAt` is in ms since 1970, like `Session.lastInteraction`.
  private var clients: [(session: Session, failedAt: Int64, ticks: Int)] = []

  func note(_ session: Session) {
    // A forwarded client is left to its own member.
    guard session.deferral != nil, session.origin == nil, !session.gates.contains(.forwarded) else { return }
    clients.append((session, engine.now, 0))
  }

  func tick() {
    for (session, failedAt, ticks) in exchange(&clients, with: []) {
      guard session.lastInteraction <= failedAt, !session.gates.contains(.closing) else { continue }
      if ticks < Self.silentTicks {
        clients.append((session, failedAt, ticks + 1))
      } else if session.blocked == nil, session.held == nil, session.unsentBytes == 0 {
        disconnect(session)
      }
    }
  }
}
