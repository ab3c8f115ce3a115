import TernWire

extension MonitoredGroup {
  /// SENTINEL FAILOVER <master-name> [COORDINATED [TIMEOUT <milliseconds>] | FORCE]
  ///
  /// - Parameter timeout: how long the primary may hold back writes
  mutating func requestFailover(_ option: String?, timeout: String?, _ context: inout SentinelContext) -> RESPValue {
    let pause = timeout.map { SentinelConfiguration.milliseconds($0) ?? 0 }
    guard pause.map({ $0 > 0 }) ?? true else { return SentinelCore.error("timeout is not a positive integer") }
    guard !isFailoverInProgress else { return .error(Array("INPROG Failover already in progress".utf8)) }
    guard context.currentEpoch < SentinelEpoch.max else { return SentinelCore.error("the epoch cannot be raised") }
    let isFencing = fences(context)
    let mode: FailoverMode = option == "coordinated" ? .coordinated : option == "force" && isFencing ? .forced : .requested
    if let error = isFencing ? fenceError(mode, &context) : selectionError(mode, &context) { return .error(Array(error.utf8)) }
    context.log(.warning, "Executing user requested FAILOVER of '\(name)'")
    if !isFencing, mode == .requested, !primary.isSubjectivelyDown {
      primary.down.isDown = true
      primary.down.isByRequest = true
      primary.down.since = context.now
    }
    startFailover(mode, pause: pause, &context)
    if mode.needsVotes(fencing: isFencing) { askOthers(isForced: true, &context) }
    touch()
    return SentinelCore.ok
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
