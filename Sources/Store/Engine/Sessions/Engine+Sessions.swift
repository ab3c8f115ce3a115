/// The life of a session: opening, blocking, resetting and closing it.
extension Engine {
  package func openSession(address: String, localAddress: String) -> Session {
    let session: Session = sessions.open(address: address, localAddress: localAddress, now: now)
    resetUser(of: session)
    return session
  }

  /// For the primary's stream, a file or the program. It has no user, so that no later change of rights can make it
  /// skip commands.
  package func openOwnSession(address: String) -> Session {
    sessions.open(address: address, localAddress: "", now: now)
  }

  package func closeSession(_ session: Session) {
    guard sessions.remove(session) else { return }
    if !scripting.longReads.isEmpty { scripting.stopLongReads(of: session) }
    // If the last healthy replica has gone, writes must be refused from now on.
    if session.gates.contains(.replica) { delegate?.updateGates() }
    watches.removeAll(of: session)
    pubsub.removeAll(of: session)
    tracking.stop(session)
    setMonitoring(false, of: session)
    session.gates.insert(.closing)
    abandonWait(of: session)
    // Removes the client's waiting requests. Otherwise a pause could collect those of any number of connections.
    if !pause.waiting.isEmpty { pause.waiting.removeAll { $0.session === session } }
    session.blocked = nil
    session.unfinished = nil
    sessions.forgetWork(for: session)
    if clientMemory.forget(session) { applyMemoryLimits() }
  }

  package func takeTouched() -> [Session] {
    tracking.sendBroadcasts()
    return sessions.takeTouched()
  }

  /// Blocks the session. Its further requests wait until `unblock`.
  package func block(_ session: Session, _ state: BlockedState) {
    session.gates.insert(.blocked)
    session.blocked = state
  }

  /// Ends the wait of `session` with the reply that `body` writes, and resumes its requests.
  package func unblock(_ session: Session, _ body: (ReplyBuffer) -> Void) {
    guard session.gates.contains(.blocked) else { return }
    session.gates.remove(.blocked)
    session.blocked = nil
    let errorsBefore = session.reply.errorCount
    body(session.reply)
    finish(session, hasFailed: session.reply.errorCount > errorsBefore)
    // CLIENT REPLY SKIP applied to this command.
    endCommandOfSkippedReply(session, wasSkipped: session.gates.contains(.replySkipped))
    if let wake = session.onWake {
      session.onWake = nil
      return wake()
    }
    sessions.touch(session)
    sessions.resumed.append(session)
  }

  /// Restores the state of a new connection. The id and the addresses stay.
  package func reset(_ session: Session) {
    setMonitoring(false, of: session)
    tracking.stop(session)
    session.databaseIndex = 0
    session.reply.isRESP3 = false
    resetUser(of: session)
    abandonTransaction(session)
    pubsub.removeAll(of: session)
    session.name = []
    session.isAsynchronous = false
    // The capabilities of the client stay.
    session.referral.readsHere = false
    session.gates.subtract([
      .subscribed, .hearsMessages, .replyOff, .replySkipped, .replySkipArmed, .noTouch, .noEvict, .expectsDebugger,
      .forcesRecords,
    ])
    session.reply.isMuted = false
  }

  func setMonitoring(_ isOn: Bool, of session: Session) {
    sessions.setMonitoring(isOn, of: session)
    if sessions.monitors.isEmpty { gates.remove(.monitors) } else { gates.insert(.monitors) }
  }

  /// Closes a connection. The caller's own connection closes after the reply.
  package func kill(_ session: Session, caller: Session? = nil) {
    // The session with the primary's stream outlives its connection, so that the next one can continue.
    if session.gates.contains(.primaryLink) { return sessions.killed.append(session) }
    session.gates.insert(.closing)
    abandonWait(of: session)
    if let wake = session.onWake {
      session.onWake = nil
      session.reply.error("ERR the wait was ended by CLIENT KILL")
      wake()
    }
    if session !== caller { sessions.killed.append(session) }
  }

  /// Adds to the statistics that `reads` connections had a time slice (a hold of the node's lock), and that `writes` of
  /// them got replies, of `bytes` bytes in total.
  package func noteTimeSlices(reads: Int, writes: Int, bytes: Int) {
    statistics.reads &+= Int64(reads)
    statistics.writes &+= Int64(writes)
    statistics.outputBytes &+= Int64(bytes)
  }

  /// Counts the reads and writes of an event loop other than the main loop. They are also passed to `noteTimeSlices`.
  package func noteThreadedTimeSlices(reads: Int, writes: Int) {
    statistics.threadedReads &+= Int64(reads)
    statistics.threadedWrites &+= Int64(writes)
  }
}
