internal import TernEngine

/// The writes of clients at the end of a shutdown. Those that may have been applied get their reply, and the others a
/// refusal.
extension NodeCore {
  /// Client libraries take this code for a reason to try again.
  private static let stoppingText: String = "LOADING this member is stopping, and has not run the command"

  /// Whether a reply may still come from the leader, the quorum or the disk.
  var awaitsLastAnswers: Bool {
    !forwardedWrites.isEmpty || relay?.lostReplies.isEmpty == false
      || holding.unansweredCount > 0 && !lacksLease(steadyTime)
  }

  private var forwardedWrites: [(session: Session, link: RelayLink)] {
    (relay?.follower.links ?? []).flatMap { link -> [(session: Session, link: RelayLink)] in
      let sessions: [Session] = link.runs.values.map(\.session).filter { $0.deferral?.writes == true }
      return sessions.sorted { $0.id < $1.id }.map { ($0, link) }
    }
  }

  /// A command that waits on the leader must not take an element after this member has gone.
  func endForwardedWaits() {
    for (session, _) in forwardedWrites { relay?.hangUps.note(session) }
  }

  /// Call this after the member has resigned.
  func refuseRemainingWrites() {
    guard engine.gates.contains(.notLeader), !shutdown.refusesWrites else { return }
    shutdown.refusesWrites = true
    if engine.deferring.writes { engine.settings.notLeaderText = Self.stoppingText }
    for (session, link) in forwardedWrites where session.deferral?.blocks == false {
      relay?.follower.lose(session.id, on: link)
    }
    // Writes that were paused while this member led now meet its gate.
    engine.endPause(.election)
    engine.endPause(.shutdown)
    engine.startPause(.shutdown, until: .max, allCommands: false)
    afterEvent()
  }
}
