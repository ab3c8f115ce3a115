/// Only the leader knows which keys a forwarded command reads, and when. So it tracks them, and its invalidations
/// travel with the replies.
extension Tracking {
  /// On the leader, before the commands of a follower's client.
  package func prepare(forwarded session: Session, remembers: Bool, isNoLoop: Bool) {
    var state: SessionTracking = SessionTracking()
    state.isOptIn = !remembers
    state.isNoLoop = isNoLoop
    start(session, state)
  }

  /// On the follower: passes on an invalidation of the leader.
  package func relay(_ push: UnsafeRawBufferPointer, to session: Session) {
    guard session.tracking?.isBroadcasting == false else { return }
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    parser.append(push)
    guard let keys: RESPValue = (try? parser.next())?.elements?.last else { return }
    // The stream has a flush, too, but may deliver it before the reply that it outdates.
    sendInvalidation(keys.elements.map { .keys($0.compactMap(\.bytes)) } ?? .all, to: session)
  }

  /// On the follower: the leader does not track the client's keys any more, so its cache must go.
  package func loseLeader(of session: Session) {
    guard session.deferral?.ties.tracksKeys == true else { return }
    session.deferral?.ties.tracksKeys = false
    sendInvalidation(.all, to: session)
  }
}
