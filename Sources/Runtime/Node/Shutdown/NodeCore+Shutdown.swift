package import TernEngine
internal import TernQuorum
internal import TernReplication

extension NodeCore {
  var shutdownMilliseconds: Int64 { Int64(configuration.shutdownTimeout) * 1000 }

  /// SHUTDOWN or a signal. Waits for replicas and answers, saves if requested or if there are save points, then stops.
  ///
  /// - Parameter insists: a second signal, which ends the process even if a save is under way
  package func beginShutdown(
    save: Bool?, now skipsWait: Bool, force: Bool, insists: Bool = false, session: Session?, at time: Int64
  ) {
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
    case .resigning where failover == nil:
      proceedToShutdown(save: save, now: true, force: shutdown.isForced, session: nil)
    case .waitingForReplicas, .answering:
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
    let waits = !skipsWait && configuration.shutdownTimeout > 0
    let until: Int64 = shutdown.endOfPhase(timeout: shutdownMilliseconds, now: steadyTime)
    let wait: Shutdown.Phase =
      isReplica ? .answering(until: until, quietAt: steadyTime) : .waitingForReplicas(until: until)
    shutdown.phase = waits ? wait : .waitingForSave
    // From here on, no write is acknowledged that the final save would miss.
    engine.startPause(.shutdown, until: .max, allCommands: false)
    if waits, !isReplica, laggingReplicas > 0 {
      perform(downstream.requestAcknowledgements())
      log(.notice, "Waiting for replicas before shutting down.")
    }
    advanceShutdown()
  }

  private var laggingReplicas: Int {
    downstream.replicas.count { $0.isOnline && $0.acknowledged < engine.log.endOffset }
  }

  /// A `shutdown-timeout` that was given is a promise to the platform, so only the default is prolonged.
  private func noteHandoverProgress() {
    guard let machine: QuorumMachine = quorum?.machine else { return }
    guard configuration.shutdownTimeout == Configuration.defaultShutdownTimeout else { return }
    guard !configuration.givenDirectives.contains("shutdown-timeout") else { return }
    let step = Shutdown.HandoverStep(storedEpoch: machine.storedEpoch, membership: machine.membership.version)
    shutdown.prolongResignation(whileChanging: step, timeout: shutdownMilliseconds, now: steadyTime)
  }

  func advanceShutdown() {
    if case .resigning = shutdown.phase, membersElect { noteHandoverProgress() }
    switch shutdown.phase {
    case .none, .saving, .over: return
    case .resigning(let until, let latest) where membersElect:
      let isNeeded: Bool = coordination?.coordinator.awaitsRelief == true
      guard !isNeeded || steadyTime >= latest else { return }
      guard coordination?.coordinator.expectsSuccessor != true || steadyTime >= until else { return }
      if isNeeded {
        log(
          .warning,
          """
          The handover has not ended within shutdown-timeout. If the others lack a majority, start this instance \
          again.
          """
        )
      } else {
        log(.notice, leads ? "No other member has taken over." : "This member's role is handed over.")
      }
      coordination?.nextStep = .min
      return proceedToShutdown(save: shutdown.saves, now: false, force: shutdown.isForced, session: nil)
    case .resigning(let until, _) where isWatchedMember && !watch.isFormerPrimary:
      guard !holdsWatchedSeat || steadyTime >= until else { return }
      return proceedToShutdown(save: shutdown.saves, now: false, force: shutdown.isForced, session: nil)
    case .resigning(let until, _):
      guard failover == nil else { return }
      // Repeated, as a sentinel may just have subscribed.
      // A fenced member stays until it is told to follow, because the election may still need it.
      let isReplaced: Bool = isReplica && !isWatchedMember
      guard isReplaced || steadyTime >= until else {
        if !isReplica { _ = askForSuccessor() }
        return
      }
      log(.notice, isReplaced ? "The primary's role is handed over." : "No sentinel has found a successor.")
      return proceedToShutdown(save: shutdown.saves, now: false, force: shutdown.isForced, session: nil)
    case .waitingForReplicas(let until):
      guard laggingReplicas == 0 || steadyTime >= until else { return }
      for line in Shutdown.report(downstream.replicas, logEnd: engine.log.endOffset, now: steadyTime) {
        effects.append(line)
      }
      let end: Int64 = shutdown.endOfPhase(timeout: shutdownMilliseconds, now: steadyTime)
      shutdown.phase = .answering(until: end, quietAt: steadyTime)
      return advanceShutdown()
    case .answering(let until, let quietAt):
      endForwardedWaits()
      if steadyTime < until, awaitsLastAnswers {
        shutdown.phase = .answering(until: until, quietAt: steadyTime + Shutdown.quietMilliseconds)
        return
      }
      guard steadyTime >= min(until, quietAt) else { return }
      shutdown.phase = .waitingForSave
    case .waitingForSave: break
    }
    // The log must not grow after the last save or sync.
    resignFromQuorum()
    refuseRemainingWrites()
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
    shutdown = Shutdown(notice: shutdown.notice)
    coordination?.hasResigned = false
    engine.endPause(.shutdown)
    for session in sessions {
      engine.unblock(session) { $0.error("ERR Errors trying to SHUTDOWN. Check logs.") }
    }
  }

  // MARK: resignation

  /// Before a primary shuts down, it asks for a successor. Otherwise the others would first have to detect that it is
  /// gone. Where the members elect, a voter also waits until a stand-by has its seat.
  ///
  /// Returns false if there are no sentinels to ask, or no replicas that could take over.
  private func beginResignation(save: Bool?, force: Bool) -> Bool {
    guard failover == nil, loading == nil, configuration.shutdownTimeout > 0 else { return false }
    if membersElect {
      guard let coordinator = coordination?.coordinator, coordinator.awaitsRelief || coordinator.expectsSuccessor else {
        return false
      }
      log(.notice, "Handing over to other members before shutting down.")
      coordination?.nextStep = .min
    } else if holdsWatchedSeat {
      log(.notice, "Giving up the seat in the quorum before shutting down.")
    } else {
      guard seekSuccessor() else { return false }
      log(.notice, "Asking the sentinels for a successor before shutting down.")
    }
    let latest: Int64 = shutdown.endOfPhase(timeout: shutdownMilliseconds, now: steadyTime)
    shutdown.resign(saves: save, isForced: force, latest: latest, now: steadyTime)
    return true
  }

  /// Returns whether a replica could take over, and a sentinel has heard the request.
  func seekSuccessor() -> Bool {
    let hasCandidate: Bool =
      isWatchedMember ? quorum?.machine?.membership.copies == 2 : downstream.replicas.contains(where: \.isOnline)
    return !isReplica && hasCandidate && askForSuccessor() > 0
  }

  /// Publishes `tern-handover,<run id>` to the subscribed sentinels; each one subscribes to every node. The message is
  /// not replicated. Returns the number of sentinels.
  private func askForSuccessor() -> Int { notifySentinels("tern-handover,\(process.identity.runID)") }

  /// This node was the primary, and now follows its successor. Sentinels tell clients the new address at once.
  /// Otherwise clients would wait until the sentinels have saved and exchanged their agreement.
  func nameSuccessor(_ successor: ServerAddress) {
    _ = notifySentinels("tern-successor,\(process.identity.runID),\(successor.host),\(successor.port)")
  }

  func notifySentinels(_ text: String) -> Int {
    let message = Array(text.utf8)
    return message.withUnsafeBytes { message in
      ClusterTies.sentinelChannel.withUnsafeBytes { engine.publish(message, to: $0) }
    }
  }
}
