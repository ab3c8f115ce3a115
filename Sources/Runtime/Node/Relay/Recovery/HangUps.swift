internal import TernEngine

/// A follower's clients that have closed their sending side while a blocking command was on its way.
///
/// Such a client may have gone, so it must not wait for an element. But it may still read, and only the leader knows
/// whether the command waits or has already taken one. TERN-HANGUP lets it decide: either the reply comes, or the
/// leader ends the client's session.
final class HangUps: NodePart {
  private unowned let follower: RelayFollower<NodeCore>
  private let lostReplies: LostReplies
  private let holding: Holding
  /// By client: the run about which the leader was asked.
  private var asked: [Int64: (link: Int, run: Int64)] = [:]

  init(_ follower: RelayFollower<NodeCore>, _ lostReplies: LostReplies, _ holding: Holding) {
    (self.follower, self.lostReplies, self.holding) = (follower, lostReplies, holding)
    super.init(follower.engine, follower.effects)
  }

  /// May be called repeatedly.
  func note(_ session: Session) {
    guard case .host(Relay.endlessWait)? = session.blocked, !session.gates.contains(.closing) else { return }
    guard let link: RelayLink = follower.links.first(where: { $0.runs[session.id] != nil }),
      lostReplies.isCapable(link),
      let run: Int64 = link.runs[session.id]?.number
    else { return close(session) }
    if let known = asked.updateValue((link.id, run), forKey: session.id), known == (link.id, run) { return }
    link.output += RESPCommand.encode("REPLCONF", "TERN-HANGUP", String(session.id))
    follower.flush()
  }

  /// The leader will not answer the client. Returns whether its connection closes, so that the command must not be sent
  /// again.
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
