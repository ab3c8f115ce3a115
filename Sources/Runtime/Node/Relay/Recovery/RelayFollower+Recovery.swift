internal import TernEngine

/// Decides what becomes of commands that the leader has not answered.
extension RelayFollower {
  /// The link has ended.
  func recover(_ client: Int64, on link: RelayLink) {
    if !closesHungUp(client, on: link), member.relay?.lostReplies.adopt(client, from: link) != true {
      lose(client, on: link)
    }
  }

  func closesHungUp(_ client: Int64, on link: RelayLink) -> Bool {
    member.relay?.hangUps.closes(client, on: link) == true
  }

  /// The leader has not executed the client's commands, and never will.
  func retry(_ client: Int64, on link: RelayLink) {
    guard !closesHungUp(client, on: link), let session = link.runs.removeValue(forKey: client)?.session else { return }
    if let deferral: Deferral = session.deferral, let since: Int64 = deferral.since.take(), deferral.blocks {
      deferral.changeTimeout { $0 - (steadyTime - since) }
    }
    waiting.append(session)
  }

  /// The session's deferred command ends with NOLEADER or UNCERTAIN.
  func noteFailure(of session: Session) {
    if session.gates.contains(.inMulti) { member.holding.failedTransactions.note(session) }
  }
}
