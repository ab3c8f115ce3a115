package import TernEngine
internal import TernMembership
internal import TernReplication

extension NodeCore {
  /// SHUTDOWN or a signal. Waits for replicas, saves if requested or if there are save points, then stops.
  ///
  /// - Parameter insists: a second signal, which ends the process even if a save is under way
  package func beginShutdown(save: Bool?, now skipsWait: Bool, force: Bool, insists: Bool = false, session: Session?, at time: Int64) {
    setTime(time)
    if session == nil {
      if !process.isDedicated { shutdown.isAwaitedByHost = true }
      if shutdown.phase != .none { return repeatShutdown(save: save, now: skipsWait, force: force, insists: insists) }
      if !skipsWait, beginResignation(save: save, force: force) { return }
    }
    proceedToShutdown(save: save, now: skipsWait, force: force || shutdown.isForced, session: session)
  }

  /// Scripts may send SIGTERM every second until the process ends. This must not interrupt a save.
  private func repeatShutdown(save: Bool?, now skipsWait: Bool, force: Bool, insists: Bool) {
    if insists {
      log(.warning, "You insist... exiting now.")
      return effects.append(.shutdown(status: 1))
    }
    // This caller wants the node to stay down, and may not be able to ask again.
    shutdown.restartDelay = nil
    if force { shutdown.isForced = true }
    guard skipsWait else { return }
    switch shutdown.phase {
    case .resigning where failover == nil: proceedToShutdown(save: save, now: true, force: shutdown.isForced, session: nil)
    case .waitingForReplicas:
      shutdown.phase = .waitingForSave
      advanceShutdown()
    default: break
    }
  }

  private func proceedToShutdown(save: Bool?, now skipsWait: Bool, force: Bool, session: Session?) {
    if let session {
      session.gates.insert(.blocked)
      session.blocked = .host("shutdown")
      shutdown.sessions.append(session)
    }
    guard !shutdown.isUnderWay else { return }
    log(.notice, "User requested shutdown...")
    // While data are being loaded, a save would replace the file with a part of them.
    shutdown.saves = loading == nil && (save ?? !configuration.savePoints.points.isEmpty)
    shutdown.isForced = force
    let waits = !skipsWait && !isReplica && configuration.shutdownTimeout > 0
    shutdown.phase = waits ? .waitingForReplicas(until: now + Int64(configuration.shutdownTimeout) * 1000) : .waitingForSave
    // From here on, no write is acknowledged that the final save would miss.
    engine.startPause(.shutdown, until: .max, allCommands: false)
    if waits, laggingReplicas > 0 {
      perform(downstream.requestAcknowledgements())
      log(.notice, "Waiting for replicas before shutting down.")
    }
    advanceShutdown()
  }

  private var laggingReplicas: Int {
    downstream.replicas.count { $0.isOnline && $0.acknowledged < engine.log.endOffset }
  }

  /// Replicas in a full sync count as lagging, although the shutdown does not wait for them.
  private func logReplicasInSync() {
    let replicas = downstream.replicas.filter { $0.infoState != nil }
    guard !replicas.isEmpty else { return }
    let lagging = replicas.filter { !$0.isOnline || $0.acknowledged < engine.log.endOffset }
    for replica in lagging {
      let behind = engine.log.endOffset - replica.acknowledged
      log(
        .notice,
        "Lagging replica \(replica.name) reported offset \(behind) behind master, lag=\(replica.lagSeconds(now: steadyTime)), "
          + "state=\(replica.infoState ?? "").")
    }
    log(
      lagging.isEmpty ? .notice : .warning,
      "\(replicas.count - lagging.count) of \(replicas.count) replicas are in sync when shutting down.")
  }

  func advanceShutdown() {
    switch shutdown.phase {
    case .none, .saving, .over: return
    case .resigning(let until, let latest) where membersElect:
      guard coordination?.coordinator.awaitsRelief != true || now >= latest else { return }
      guard coordination?.coordinator.expectsSuccessor != true || now >= until else { return }
      log(.notice, leads ? "No other member has taken over." : "This member's role is handed over.")
      coordination?.nextStep = .min
      return proceedToShutdown(save: shutdown.saves, now: false, force: shutdown.isForced, session: nil)
    case .resigning(let until, _):
      guard failover == nil else { return }
      // Repeated, as a sentinel may just have subscribed.
      guard isReplica || now >= until else { return _ = askForSuccessor() }
      log(.notice, isReplica ? "The primary's role is handed over." : "No sentinel has found a successor.")
      return proceedToShutdown(save: shutdown.saves, now: false, force: shutdown.isForced, session: nil)
    case .waitingForReplicas(let until):
      guard laggingReplicas == 0 || now >= until else { return }
      logReplicasInSync()
      shutdown.phase = .waitingForSave
    case .waitingForSave: break
    }
    // The log must not grow after the last save or sync.
    resignFromQuorum()
    guard shutdown.saves == true else { return endShutdown() }
    guard !persistence.isSaving else { return }
    shutdown.phase = .saving
    log(.notice, "Saving the final RDB snapshot before exiting.")
    startSave()
  }

  func shutdownSaved(succeeded: Bool) {
    guard shutdown.isUnderWay else { return }
    if succeeded || shutdown.isForced { return endShutdown() }
    log(.warning, "Error trying to save the DB, can't exit.")
    giveUpShutdown()
  }

  private func endShutdown() {
    shutdown.phase = .over
    effects.append(shutdown.restartDelay.map { .restart(milliseconds: $0, isClean: true) } ?? .shutdown(status: 0))
  }

  /// SHUTDOWN ABORT. Returns false if there is no shutdown that a client may abort.
  package func abortShutdown() -> Bool {
    // Otherwise the embedding program would wait for ever.
    guard shutdown.phase != .none, !shutdown.isAwaitedByHost else { return false }
    log(.notice, "Shutdown manually aborted.")
    giveUpShutdown()
    return true
  }

  private func giveUpShutdown() {
    let sessions = shutdown.sessions
    shutdown = Shutdown()
    coordination?.hasResigned = false
    engine.endPause(.shutdown)
    for session in sessions {
      engine.unblock(session) { $0.error("ERR Errors trying to SHUTDOWN. Check logs.") }
    }
  }
}
