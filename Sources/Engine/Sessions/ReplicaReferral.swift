/// `CLIENT CAPA redirect`, as in Valkey 8. On a replica, such a client gets the primary's address (`-REDIRECT host:port`) instead of
/// possibly old data or an error for a write. After READONLY, it can read here.
package struct ReplicaReferral: Sendable {
  /// The client supports redirection.
  package var isWanted = false
  /// READONLY: the client accepts the replica's data.
  package var readsHere = false
  /// `CLIENT CAPA tern-script-writes`, which other nodes send. Errors of scripts then say whether data were changed
  /// (`CommandError.writtenMark`).
  package var tellsScriptWrites = false
}

extension Engine {
  /// Whether to redirect this command to the primary. During a handover neither node is the primary, so commands wait. Otherwise clients
  /// would be sent back and forth.
  ///
  /// - Parameter flags: those of the command, or of all commands of an EXEC
  func belongsToPrimary(_ call: Call, _ flags: CommandFlags) -> Bool {
    let referral = call.session.referral
    guard referral.isWanted, settings.primary != nil, !call.session.gates.contains(.primaryLink) else { return false }
    return flags.contains(.write) || !referral.readsHere && flags.contains(.readonly)
  }

  /// This node has become a replica. Redirects blocked clients to the primary, except those that may read here. `disconnectBlocked` handles
  /// all others.
  func referBlocked() {
    guard let primary = settings.primary else { return }
    for session in sessionsInOrder where session.referral.isWanted {
      guard case .keys(let wait)? = session.blocked, !waitsHere(session) else { continue }
      end(wait, .failed(CommandError("REDIRECT \(primary)")))
    }
  }

  /// The expected data may arrive in the primary's stream.
  func waitsHere(_ session: Session) -> Bool {
    guard session.referral.isWanted, session.referral.readsHere, case .keys(let wait)? = session.blocked else { return false }
    return wait.command?.pointee.flags.contains(.write) == false
  }
}
