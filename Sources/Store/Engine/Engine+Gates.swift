/// Decides whether a command, or an operation of the embedding program, may run in the present state of the node.
extension Engine {
  /// Gates are updated with each tick. Before a command is refused, they are updated again, as the missing replica or
  /// disk may have returned.
  func currentRefusal(_ refusal: () -> CommandError?) -> CommandError? {
    let first = refusal()
    guard first != nil, !gates.isEmpty, !gates.contains(.busy), !settings.isCronPaused, let delegate else {
      return first
    }
    let before = gates
    delegate.updateGates()
    return gates == before ? first : refusal()
  }

  /// The error of the first gate that is closed for this call, in Redis's order.
  func refusal(_ call: Call) -> CommandError? {
    let session = call.session
    let (flags, commonFlags) = flags(of: call)
    if session.gates.contains(.primaryLink) || session.gates.contains(.loader) { return nil }
    if session.gates.contains(.unauthenticated), !flags.contains(.noAuth) {
      return CommandError("NOAUTH Authentication required.")
    }
    if session.isUnverifiedRemote, let refusal = access.remotePolicy?.refusal(of: call) { return refusal }
    let isDenied = session.gates.contains(.inMulti) && flags.contains(.noMulti)
    if isDenied { return CommandError("ERR Command not allowed inside a transaction") }
    if let refusal = accessRefusal(call) ?? UserRouting(engine: self).refusal(call) { return refusal }
    if session.gates.contains(.forwarded), let refusal = routing.refusal(ofForwarded: call) { return refusal }
    if belongsToPrimary(call, flags), let primary = settings.primary { return CommandError("REDIRECT \(primary)") }
    if gates.contains(.moved), let error = movedError(call, flags) { return error }
    let writes = flags.contains(.write)
    if isOutOfMemory(), flags.contains(.denyOOM) && call.command.pointee.custom == nil || growsLongQueue(call) {
      return settings.memory.refusal
    }
    if gates.contains(.diskError), !gates.contains(.readOnlyReplica), writes || call.command.pointee.fullName == "ping"
    {
      return CommandError(diskErrorText)
    }
    if gates.contains(.tooFewReplicas), !gates.contains(.readOnlyReplica), writes {
      return CommandError("NOREPLICAS Not enough good replicas to write.")
    }
    let isBarred: Bool = gates.contains(.notLeader) && deferring.writes && routing.isBarred(call)
    if gates.contains(.notLeader), deferring.writes, !isBarred,
      writes || session.gates.contains(.undeferred) && routing.needsLeader(call)
    {
      return CommandError(settings.notLeaderText)
    }
    if gates.contains(.readOnlyReplica), writes, !isBarred {
      let line: String = "READONLY You can't write against a read only replica."
      guard gates.contains(.notLeader), let cause: String = settings.leaderAbsence else { return CommandError(line) }
      // Redis's words alone would send the user to a leader that does not exist.
      return CommandError("\(line) Cause: \(cause)")
    }
    if session.gates.contains(.superseded), !flags.isDisjoint(with: [.write, .mayReplicate, .runsScript]) {
      return CommandError(Origin.refusal + "; nothing was applied")
    }
    if session.gates.contains(.subscribed), !PubSub.allowedWhileSubscribed.contains(call.command.pointee.fullName) {
      return CommandError(
        """
        ERR Can't execute '\(call.command.pointee.fullName)': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT \
        / RESET are allowed in this context
        """
      )
    }
    if gates.contains(.stale), !commonFlags.contains(.stale) {
      return .primaryIsDown
    }
    if !isBarred, let refusal: CommandError = dataRefusal(flags, session) { return refusal }
    if gates.contains(.emptyStart), call.command.pointee.fullName == "ping", !settings.emptyStartPings.include(session)
    {
      return CommandError(settings.emptyStartText)
    }
    if gates.contains(.passedOver), call.command.pointee.fullName == "ping",
      session.name.starts(with: Array("sentinel-".utf8))
    {
      return CommandError(settings.emptyStartText)
    }
    let isLoading = gates.contains(.loading) && !commonFlags.contains(.loading)
    if isLoading || gates.contains(.asyncLoading) && flags.contains(.noAsyncLoading) {
      return CommandError("LOADING Redis is loading the dataset in memory")
    }
    if gates.contains(.busy), !flags.contains(.allowBusy) || flags.contains(.systemCommand) {
      return scripting.busyError
    }
    if !session.gates.isDisjoint(with: [.replica, .monitor]),
      !flags.isDisjoint(with: [.write, .readonly, .mayReplicate])
    {
      return CommandError("ERR Replica can't interact with the keyspace")
    }
    return nil
  }

  /// Whether to redirect this command to the primary. During a handover neither node is the primary, so commands wait.
  /// Otherwise clients would be sent back and forth.
  ///
  /// - Parameter flags: those of the command, or of all commands of an EXEC
  func belongsToPrimary(_ call: Call, _ flags: CommandFlags) -> Bool {
    let referral = call.session.referral
    guard routing.redirects(call.session), settings.primary != nil else { return false }
    guard !call.session.gates.contains(.primaryLink) else { return false }
    return flags.contains(.write) || !referral.readsHere && flags.contains(.readonly)
  }

  /// The error for a command that touches data while this node cannot vouch for them. It applies to the commands of
  /// scripts, too.
  @inline(__always)
  func dataRefusal(_ flags: CommandFlags, _ session: Session) -> CommandError? {
    guard !gates.isDisjoint(with: [.notLeader, .emptyStart, .contradicted]) else { return nil }
    guard !flags.isDisjoint(with: .touchesData) else { return nil }
    if gates.contains(.contradicted) {
      // An operator must be able to look at the keys that differ, in order to choose between the members.
      let asksForOwnData: Bool = session.isAsynchronous && session.gates.isDisjoint(with: [.forwarded, .program])
      guard asksForOwnData, flags.isDisjoint(with: [.write, .mayReplicate]) else { return .contradicted }
    }
    if gates.contains(.notLeader), !session.isAsynchronous, !session.gates.contains(.confirmed) {
      return CommandError(settings.notLeaderText)
    }
    return gates.contains(.emptyStart) ? CommandError(settings.emptyStartText) : nil
  }

  /// The error of the first gate that is closed for the embedding program, which has no session; nil if none is.
  ///
  /// - Parameters:
  ///   - awaitsQuorum: the program waits until a quorum has the write
  ///   - needsMemory: false for a write that only removes data, or has a `GrowthGuard`
  package func hostRefusal(writes: Bool, awaitsQuorum: Bool = false, needsMemory: Bool = true) -> CommandError? {
    gates.isEmpty ? nil : currentRefusal { shutGate(writes: writes, awaitsQuorum, needsMemory) }
  }

  private func shutGate(writes: Bool, _ awaitsQuorum: Bool, _ needsMemory: Bool) -> CommandError? {
    if gates.contains(.loading) { return CommandError("LOADING Redis is loading the dataset in memory") }
    if gates.contains(.stale) {
      return .primaryIsDown
    }
    if gates.contains(.emptyStart) { return CommandError(settings.emptyStartText) }
    if gates.contains(.contradicted) { return .contradicted }
    if let relocation { return relocation.error(slot: 0) }
    guard writes else { return nil }
    if gates.contains(.readOnlyReplica) { return CommandError("READONLY You can't write against a read only replica.") }
    if gates.contains(.outOfMemory), relieveMemory() == .failed, needsMemory { return settings.memory.refusal }
    if gates.contains(.diskError) { return CommandError(diskErrorText) }
    if gates.contains(.tooFewReplicas) { return CommandError("NOREPLICAS Not enough good replicas to write.") }
    if gates.contains(.noLease), !awaitsQuorum {
      return CommandError(
        "NOQUORUM no quorum has confirmed lately that this node leads: a failover would take the write back")
    }
    // For a slow replica or disk, the program waits for a moment (`NodeHost.waitForLag`), but gets no error.
    if gates.contains(.paused), !pause.isForLag {
      return CommandError("PAUSED Writes are paused: CLIENT PAUSE, or a shutdown that waits for replicas.")
    }
    return nil
  }

  /// Begins an operation of the embedding program on database 0, in a single call between modules. Returns nil if a
  /// gate is closed. `hostRefusal` then returns the reason, or opens the gate.
  ///
  /// - Parameter clock: called if the operation depends on the time, or if any key expires. Reading the clock takes as
  ///   long as reading a small value, so other accesses use the time of the last tick
  package func beginHostOperation(writes: Bool, isTimed: Bool, clock: () -> Int64) -> Database? {
    let database = database(0)
    hot.pointee.programCalls &+= 1
    if isTimed || database.expiryCount != 0 || database.timedHashCount != 0 {
      setTime(clock())
    } else if writes {
      noteMemory()
    }
    let isOpen: Bool = gates.isDisjoint(with: writes ? .hostWrites : .hostReads)
    return isOpen || OperationPlants.has(.operationIgnoresGates) ? database : nil
  }

  /// Whether the finished operation needs no further work: it had no effects, and nothing observes it.
  package var isHostOperationOver: Bool {
    !effects.isPending && !hot.pointee.hasReadyKeys && !hot.pointee.hasRecordedChanges && !gates.contains(.paused)
      && !hasOutboxes
  }

  /// The error for writes while `gates` contains `diskError`.
  package var diskErrorText: String {
    settings.diskErrorText
  }
}

extension Call {
  /// For a command that shows data only in some of its forms. From here on it is refused and held like a read.
  func showData() throws(CommandError) {
    guard session.gates.isDisjoint(with: [.primaryLink, .loader]) else { return }
    if let refusal: CommandError = engine.dataRefusal(.showsData, session) { throw refusal }
    if let relocation: Relocation = engine.relocation { throw relocation.error(slot: 0) }
    if session.gates.contains(.confirmed), !engine.isExecutingTransaction {
      session.deferral?.note(.reads, from: reply.count)
    }
    session.hot.pointee.commandFlags |= CommandFlags.showsData.rawValue
  }
}
