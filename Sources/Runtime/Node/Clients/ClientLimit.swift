package import TernEngine

/// Applies `maxclients`, and keeps room for the other members of a quorum and for probes.
///
/// A new connection does not show who has opened it. So a full member admits a few more as `SurplusSession`s, which can
/// only identify themselves. The links of members do not count as clients, but the clients that they forward do.
final class ClientLimit: NodePart {
  private static let surplusMax: Int = 32

  var clientsMax: Int = .max
  private var memberLinks: Set<Int64> = []
  /// Oldest first, with steady times.
  private var surplus: [(session: Session, since: Int64)] = []

  var isReached: Bool { engine.sessions.count - memberLinks.count - surplus.count >= clientsMax }

  /// The oldest gives way, so that idle clients cannot fill the room.
  func admitAsSurplus(_ session: Session) {
    session.gates.insert(.surplus)
    surplus.append((session, steadyTime))
    let open: [Session] = surplus.map(\.session).filter { !$0.gates.contains(.closing) }
    if open.count > Self.surplusMax, let oldest = open.first { refuse(oldest) }
  }

  func noteMember(_ session: Session) {
    guard memberLinks.insert(session.id).inserted, session.gates.remove(.surplus) != nil else { return }
    surplus.removeAll { $0.session === session }
  }

  func isMember(_ session: Session) -> Bool { memberLinks.contains(session.id) }

  func forget(_ session: Session) {
    if !memberLinks.isEmpty { memberLinks.remove(session.id) }
    guard session.gates.contains(.surplus) else { return }
    surplus.removeAll { $0.session === session }
    engine.statistics.connectionsRejected += 1
  }

  /// Called at each tick.
  ///
  /// - Parameter roundTrip: to the other members, whose handshake takes three
  func refuseUnidentified(roundTrip: Int64) {
    for (session, since) in surplus where steadyTime - since > 1000 + 4 * roundTrip { refuse(session) }
  }

  private func refuse(_ session: Session) {
    guard !session.gates.contains(.closing) else { return }
    session.reply.error(SurplusSession.refusal)
    engine.sessions.touch(session)
    disconnect(session)
  }
}

extension NodeCore {
  /// Whether the session is another member's link. It waits for a long script, since BUSY would end it.
  package func isMemberLink(_ session: Session) -> Bool { clientLimit.isMember(session) }
}
