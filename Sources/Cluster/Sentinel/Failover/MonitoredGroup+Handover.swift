import TernWire

/// Planned failovers, in which the primary takes part: SENTINEL FAILOVER … COORDINATED, and a primary that is shutting
/// down.
///
/// The primary itself holds back writes until the replica has everything, and hands its role over (FAILOVER, Redis 6.2
/// and later): no write is lost, and none waits longer than a fixed time, after which the primary goes on.
/// Source: https://redis.io/docs/latest/commands/failover/
///
/// By default, the primary holds back writes for up to 80 ms in one attempt, and the sentinel makes up to five attempts
/// (`SentinelTiming.handoverPause`, `SentinelTiming.handoverAttempts`).
extension MonitoredGroup {
  // MARK: reports from the primary

  mutating func takeResignation(_ payload: [UInt8], _ context: inout SentinelContext) {
    let runID = String(decoding: payload.dropFirst(Succession.resignationPrefix.count).prefix(64), as: UTF8.self)
    guard primary.runID.map({ $0 == runID }) ?? true, !isFailoverInProgress else { return }
    // The primary repeats the message until a sentinel reacts.
    if let since = succession.resignation, context.now - since < SentinelTiming.resignationValidity { return }
    context.log(.notice, "Master \(name) is shutting down and asks for a successor")
    succession.resignation = context.now
    election.candidacy = nil
    touch()
  }

  /// The primary has handed over its role, and follows its successor.
  mutating func takeSuccessor(_ payload: [UInt8], _ context: inout SentinelContext) {
    let words = String(decoding: payload.prefix(400), as: UTF8.self).split(separator: ",").map(String.init)
    guard words.count == 4, let port = Int(words[3]), (1...65535).contains(port), primary.runID == words[1] else {
      return
    }
    let address = context.comparable(words[2], port)
    guard let r = replicas.firstIndex(where: { $0.address.isSame(as: address) }) else { return }
    succession.successor = (replicas[r].id, context.now + SentinelTiming.successorValidity)
    replicas[r].info.isWanted = true
    touch()
  }

  /// The address that clients get until the sentinels have agreed on it, as the old primary would refuse their writes.
  func successorAddress(now: Int64) -> SentinelAddress? {
    guard let successor = succession.successor, now < successor.until, let ref = ref(of: successor.id), ref != .primary
    else { return nil }
    return self[ref].address
  }

  /// Whether a healthy primary has asked for a successor, and no other sentinel is handling that.
  func isResigning(_ context: SentinelContext) -> Bool {
    guard let since = succession.resignation, context.now - since < SentinelTiming.resignationValidity,
      !isObjectivelyDown
    else {
      return false
    }
    // A sentinel in the primary's own process would end in the middle of the failover.
    if let ownNode = context.settings.ownNode, primary.address.isSame(as: ownNode) { return false }
    return (election.votedForOtherAt ?? .min) < since && context.links[primary.link]?.isUsable == true
  }

  /// Whether the primary accepts no writes because of a planned failover.
  var isPrimaryPaused: Bool {
    switch failover?.phase {
    case .handover: true
    case .fence, .recording, .promotion: failover?.mode.isPlanned == true && fences
    default: false
    }
  }

  // MARK: asking the primary

  /// Why the primary cannot hand over its role itself.
  func handoverObjection(_ context: SentinelContext) -> String? {
    if primary.isSubjectivelyDown { return "the master is subjectively down" }
    if context.links[primary.link]?.isUsable != true { return "the master is disconnected" }
    return primary.info.role == .primary ? nil : "the master reports that it is a replica"
  }

  mutating func beginHandover(to r: Int, _ failover: Failover, _ context: inout SentinelContext) {
    let isRepeated = failover.pause != nil || primary.info.isTern
    let pause = failover.pause ?? (isRepeated ? SentinelTiming.handoverPause : SentinelTiming.redisHandoverPause)
    event(.notice, "+failover-state-wait-handover", .replica(r), &context)
    let handover = Handover(
      promoted: replicas[r].id, pause: pause, attemptsLeft: isRepeated ? SentinelTiming.handoverAttempts : 1)
    enter(.handover(handover), context)
    orderHandover(to: r, handover, failover, &context)
  }

  private mutating func orderHandover(
    to r: Int, _ handover: Handover, _ failover: Failover, _ context: inout SentinelContext
  ) {
    var handover = handover
    handover.attemptsLeft -= 1
    handover.isAccepted = false
    handover.nextOrderAt = nil
    self.failover?.phase = .handover(handover)
    let isLast = handover.attemptsLeft <= 0 && failover.mode == .resignation
    let pause = min(
      isLast ? max(handover.pause, SentinelTiming.lastHandoverPause) : handover.pause, settings.failoverTimeout)
    // The address that the primary itself uses.
    let target = replicas[r].address
    guard
      send(["FAILOVER", "TO", target.host, "\(target.port)", "TIMEOUT", "\(pause)"], to: .primary, .handover, &context)
    else {
      return giveUpHandover("-failover-abort-master-disconnected", because: "the master is disconnected", &context)
    }
    replicas[r].info.isWanted = true
  }

  /// Asks both instances for INFO at short intervals, as clients are waiting for the new address.
  mutating func monitorHandover(_ handover: Handover, _ failover: Failover, _ context: inout SentinelContext) {
    guard let r = replicas.firstIndex(where: { $0.id == handover.promoted }) else {
      self.failover = nil
      return
    }
    let now = context.now
    let isLate = now - failover.phaseSince > settings.failoverTimeout
    // A primary that has handed over and stopped also looks down. The replica will soon report its new role.
    let isGone = isObjectivelyDown && now - (objectiveDown.since ?? now) > SentinelTiming.successorWait
    guard !isLate, !isGone, !replicas[r].isSubjectivelyDown else {
      // The replica may have been asked to take over, and stopped before it answered. The primary would continue to
      // wait for it.
      if handover.nextOrderAt == nil {
        send(["FAILOVER", "ABORT"], to: .primary, .unattended(what: "FAILOVER ABORT"), &context)
      }
      let reason =
        isGone ? "the master is down" : isLate ? "the master did not hand over in time" : "the selected replica is down"
      return giveUpHandover("-failover-abort-slave-timeout", because: reason, &context)
    }
    if let nextOrderAt = handover.nextOrderAt {
      if now >= nextOrderAt { orderHandover(to: r, handover, failover, &context) }
      return
    }
    guard handover.nextLook.map({ now >= $0 }) ?? true else { return }
    var handover = handover
    handover.nextLook = now + SentinelTiming.handoverPeriod
    self.failover?.phase = .handover(handover)
    replicas[r].info.isWanted = true
    primary.info.isWanted = true
  }

  // MARK: replies of the primary

  /// The reply to FAILOVER.
  mutating func takeHandover(_ value: RESPValue, _ context: inout SentinelContext) {
    guard let handover = failover?.phase.handover else { return }
    guard value.isError else { return acceptHandover() }
    let reason = "the master answers FAILOVER with: \(printable((value.text ?? "").utf8.prefix(200)))"
    // A refusal of the first attempt will be repeated. Later, the replica may just be reconnecting.
    handoverFailed(handover, reason, isFinal: handover.attemptsLeft >= SentinelTiming.handoverAttempts - 1, &context)
  }

  mutating func acceptHandover() {
    guard var handover = failover?.phase.handover else { return }
    handover.isAccepted = true
    failover?.phase = .handover(handover)
  }

  /// The primary reports its old role and no handover, so it has given up.
  mutating func takeHandoverState(_ report: InfoReport, _ context: inout SentinelContext) {
    guard let handover = failover?.phase.handover, handover.isAccepted, report.role == .primary,
      report.handover == "no-failover"
    else { return }
    handoverFailed(handover, "the replica did not catch up in time", isFinal: false, &context)
  }

  private mutating func handoverFailed(
    _ handover: Handover, _ reason: String, isFinal: Bool, _ context: inout SentinelContext
  ) {
    guard !isFinal, handover.attemptsLeft > 0 else {
      return giveUpHandover("-failover-abort-handover-refused", because: reason, isShown: true, &context)
    }
    context.log(
      .notice,
      "Master \(name) keeps accepting writes: \(reason). "
        + "It is asked again in \(SentinelTiming.handoverRetryDelay) ms.")
    var handover = handover
    handover.isAccepted = false
    handover.nextOrderAt = context.now + SentinelTiming.handoverRetryDelay
    failover?.phase = .handover(handover)
  }

  /// After a handover the roles are correct. Both instances save them, and clients of the old primary reconnect.
  func confirmHandover(to target: SentinelAddress, _ promoted: InstanceRef, _ context: inout SentinelContext) {
    _ = sendSlaveof(target, to: .primary, &context)
    send(["CONFIG", "REWRITE"], to: promoted, .unattended(what: "CONFIG REWRITE"), &context)
  }
}
