internal import TernEngine

// Decides what becomes of forwarded commands that the leader has not answered: they are sent again, their outcome is
// looked up in the log, or they fail.
extension RelayFollower {
  /// Handles a client's unanswered run after its link has ended. The outcome is looked up in the log if possible;
  /// otherwise the run is treated as lost.
  func recover(_ client: Int64, on link: RelayLink) {
    guard !closesHungUp(client, on: link) else { return }
    let isAdopted: Bool = member.relay?.lostReplies.adopt(client, from: link) == true
    if !isAdopted { lose(client, on: link) }
  }

  /// Closes the client's connection if the client has hung up during its run, and returns whether it did so.
  func closesHungUp(_ client: Int64, on link: RelayLink) -> Bool {
    member.relay?.hangUps.closes(client, on: link) == true
  }

  /// Queues the client's commands to be sent again. Call this only if the leader has not executed them and never will.
  /// The timeout of a blocking command is reduced by the time that it has already waited.
  func retry(_ client: Int64, on link: RelayLink) {
    guard !closesHungUp(client, on: link), let session = link.runs.removeValue(forKey: client)?.session else { return }
    if let deferral: Deferral = session.deferral, let since: Int64 = deferral.since.take(), deferral.blocks {
      deferral.changeTimeout { $0 - (steadyTime - since) }
    }
    waiting.append(session)
  }

  /// Call this when the session's deferred command fails with NOLEADER or UNCERTAIN. If the command is an EXEC,
  /// `FailedTransactions` then checks whether the client hangs.
  func noteFailure(of session: Session) {
    if session.gates.contains(.inMulti) { member.holding.failedTransactions.note(session) }
  }
}
