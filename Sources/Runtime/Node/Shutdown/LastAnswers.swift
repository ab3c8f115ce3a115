internal import TernEngine

/// The writes of clients at the end of a shutdown. Those that may have been applied get their reply, and the others a refusal.
struct LastAnswers {
  /// Client libraries take this code for a reason to try again.
  private static let refusal: String = "LOADING this member is stopping, and has not run the command"

  let node: NodeCore

  /// Whether a reply may still come from the leader, the quorum or the disk.
  var areDue: Bool {
    !forwarded.isEmpty || node.relay?.lostReplies.isEmpty == false || node.holding.unansweredCount > 0 && !node.lacksLease(node.steadyTime)
  }

  private var forwarded: [(session: Session, link: RelayLink)] {
    (node.relay?.follower.links ?? []).flatMap { link -> [(session: Session, link: RelayLink)] in
      let sessions: [Session] = link.runs.values.map(\.session).filter { $0.deferral?.writes == true }
      return sessions.sorted { $0.id < $1.id }.map { ($0, link) }
    }
  }

  /// A command that waits on the leader must not take an element after this member has gone.
  func endWaits() {
    for (session, _) in forwarded { node.relay?.hangUps.note(session) }
  }

  /// Call this after the member has resigned.
  func refuseRest() {
    let engine: Engine = node.engine
    guard engine.gates.contains(.notLeader), !node.shutdown.refusesWrites else { return }
    node.shutdown.refusesWrites = true
    if engine.deferring.writes { engine.settings.notLeaderText = Self.refusal }
    for (session, link) in forwarded where session.deferral?.blocks == false { node.relay?.follower.lose(session.id, on: link) }
    // Writes that were paused while this member led now meet its gate.
    engine.endPause(.shutdown)
    engine.startPause(.shutdown, until: .max, allCommands: false)
    node.afterEvent()
  }
}
