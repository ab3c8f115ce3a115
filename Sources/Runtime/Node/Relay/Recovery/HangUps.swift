internal import TernEngine

/// Handles a follower's clients that close their sending side while a forwarded blocking command, such as BLPOP, is
/// unanswered.
///
/// Such a client may be gone, so its command must not keep waiting and take an element. But the client may also still
/// be reading, and only the leader knows whether the command has already taken an element. The follower therefore sends
/// TERN-HANGUP and lets the leader decide: either the reply arrives, or the leader ends the client's session.
///
/// The node's lock guards this state.
final class HangUps: NodePart {
  private unowned let follower: RelayFollower<NodeCore>
  private let holding: Holding
  /// For each client ID, the link and the number of the run for which TERN-HANGUP was sent.
  private var asked: [Int64: (link: Int, run: Int64)] = [:]

  init(_ follower: RelayFollower<NodeCore>, holding: Holding) {
    self.follower = follower
    self.holding = holding
    super.init(follower.engine, follower.effects)
  }

  /// Asks the leader to end the session's blocking command, or closes the session if the leader cannot be asked.
  /// Repeated calls for the same command send only one request.
  func note(_ session: Session) {
    guard case .host(Relay.endlessWait)? = session.blocked, !session.gates.contains(.closing) else { return }
    guard let link: RelayLink = follower.links.first(where: { $0.runs[session.id] != nil }),
      let run: Int64 = link.runs[session.id]?.number
    else { return close(session) }
    let previous: (link: Int, run: Int64)? = asked.updateValue((link.id, run), forKey: session.id)
    if let previous, previous == (link.id, run) { return }
    link.output += RESPCommand.encode("REPLCONF", "TERN-HANGUP", String(session.id))
    follower.flush()
  }

  /// Closes the client's connection if the client has hung up during its current run. Call this when it is clear that
  /// the leader will not answer that run.
  ///
  /// - Returns: Whether the connection was closed. If so, the command must not be sent again.
  func closes(_ client: Int64, on link: RelayLink) -> Bool {
    guard let known = asked[client], let run: RelayLink.Run = link.runs[client], known == (link.id, run.number) else {
      return false
    }
    link.runs[client] = nil
    close(run.session)
    return true
  }

  func forget(_ session: Session) { asked[session.id] = nil }

  private func close(_ session: Session) {
    follower.forget(session)
    session.deferral = nil
    disconnect(session)
    if session.held?.isWaiting == true { holding.keepOpenWhileHeld(session) }
  }
}
