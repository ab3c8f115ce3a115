extension Engine {
  /// Closes a connection. The caller's own connection closes after the reply.
  package func kill(_ session: Session, caller: Session? = nil) {
    // The session with the primary's stream outlives its connection, so that the next one can continue.
    if session.gates.contains(.primaryLink) { return killed.append(session) }
    session.gates.insert(.closing)
    abandonWait(of: session)
    if let wake = session.onWake {
      session.onWake = nil
      session.reply.error("ERR the wait was ended by CLIENT KILL")
      wake()
    }
    if session !== caller { killed.append(session) }
  }
}
