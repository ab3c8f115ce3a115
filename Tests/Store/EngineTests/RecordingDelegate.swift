import TernEngine

/// Stands in for the node. The engine does not retain it, so a test keeps it until its end.
final class RecordingDelegate: EngineDelegate {
  var lines: [String] = []
  var onUpdateGates: () -> Void = {}

  func report(_ event: EngineEvent) {
    if case .streamError(let command, let error) = event { lines.append("\(command): \(error)") }
    if case .log(_, let text) = event { lines.append(text) }
  }

  func updateGates() { onUpdateGates() }
  func replyAfterTimeout(to session: Session, _ state: BlockedState) { session.reply.integer(7) }
  func trimLog() {}
  func unsentLog(of session: Session?) -> Int { 0 }
  func replyBytesMax(of session: Session) -> Int { .max - 1 }
  func cutsOff(_ session: Session, replyOf bytes: Int) -> Bool { false }
  func begin(_ read: SnapshotRead, for session: Session) {}
  func debug(_ call: Call) throws(CommandError) -> Bool { false }
}
