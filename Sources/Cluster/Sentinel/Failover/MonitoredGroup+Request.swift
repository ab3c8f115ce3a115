import TernWire

extension MonitoredGroup {
  /// SENTINEL FAILOVER <master-name> [COORDINATED [TIMEOUT <milliseconds>] | FORCE]
  ///
  /// - Parameter timeout: how long the primary may hold back writes
  mutating func requestFailover(_ option: String?, timeout: String?, _ context: inout SentinelContext) -> RESPValue {
    let pause = timeout.map { SentinelConfiguration.milliseconds($0) ?? 0 }
    guard pause.map({ $0 > 0 }) ?? true else { return SentinelCore.error("timeout is not a positive integer") }
    let isRenewing: Bool = failover?.mode == .renewal
    guard !isFailoverInProgress || isRenewing, watch.postponed == nil || option == "force" else {
      return .error(Array("INPROG Failover already in progress".utf8))
    }
    let leads: Bool = isGuarded && primary.quorum?.state == .leader && handoverObjection(context) == nil
    if leads || isRenewing, option != "force" {
      if let error: String = guardian.requestGuardedHandover(pause: pause, &context) {
        return .error(Array(error.utf8))
      }
      context.log(.warning, "Executing user requested FAILOVER of '\(name)'")
      return SentinelCore.ok
    }
    guard context.currentEpoch < SentinelEpoch.max else { return SentinelCore.error("the epoch cannot be raised") }
    let isFencing = fences
    // Without fencing, a primary that is passed by goes on acknowledging writes for seconds.
    let triesHandover: Bool = option == nil && !isFencing && handoverObjection(context) == nil
    let mode: FailoverMode =
      option == "coordinated" || triesHandover ? .coordinated : option == "force" && isFencing ? .forced : .requested
    if let error = isFencing ? fenceError(mode, &context) : selectionError(mode, &context) {
      return .error(Array(error.utf8))
    }
    context.log(.warning, "Executing user requested FAILOVER of '\(name)'")
    if !isFencing, mode == .requested { assumeDown(context) }
    startFailover(mode, pause: pause, &context)
    failover?.fallsBack = triesHandover
    if mode.needsVotes(fencing: isFencing) { askOthers(isForced: true, &context) }
    touch()
    return SentinelCore.ok
  }

  /// Ends a handover that has failed. A plain SENTINEL FAILOVER goes on without the primary, as in Redis.
  mutating func giveUpHandover(
    _ type: String, because reason: String, isShown: Bool = false, _ context: inout SentinelContext
  ) {
    guard failover?.fallsBack == true else { return abortFailover(type, because: reason, isShown: isShown, &context) }
    context.log(
      .warning,
      "Master \(name) did not hand over its role: \(reason). A replica is promoted without it; writes may be lost.")
    failover?.mode = .requested
    assumeDown(context)
    enter(.selection, context)
    touch()
  }

  private mutating func assumeDown(_ context: SentinelContext) {
    guard !primary.isSubjectivelyDown else { return }
    primary.down.isDown = true
    primary.down.isByRequest = true
    primary.down.since = context.now
  }

  private mutating func fenceError(_ mode: FailoverMode, _ context: inout SentinelContext) -> String? {
    let objection = mode == .forced ? nil : fenceObjection(context)
    if objection == nil, members(context).contains(where: { canAnswer($0, context) }) { return nil }
    let reason = objection ?? "no member is reachable"
    refuse(reason, &context)
    return "NOQUORUM \(reason)"
  }

  private func selectionError(_ mode: FailoverMode, _ context: inout SentinelContext) -> String? {
    let (best, objections) = bestReplica(context)
    guard best != nil else {
      context.log(.warning, noGoodReplica(objections))
      return "NOGOODSLAVE No suitable replica to promote"
    }
    guard mode == .coordinated, let objection = handoverObjection(context) else { return nil }
    return "NOGOODMASTER No coordinated failover: \(objection)"
  }
}
