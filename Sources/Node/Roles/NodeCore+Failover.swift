internal import TernEngine
internal import TernReplication

/// FAILOVER: a primary hands over its role to a replica without losing writes. Writes wait until a replica has everything. Then this node
/// becomes its replica, and asks it to take over in the same handshake (`PSYNC … FAILOVER`).
///
/// If the command names a replica, this node first connects to it and waits until it has nearly caught up. Only then do writes have to
/// wait.
///
/// Source: https://redis.io/docs/latest/commands/failover/
struct FailoverState {
  enum Phase: Hashable {
    /// Connects to the replica; writes continue.
    case approaching
    /// Waits until the replica has nearly caught up; writes continue.
    case catchingUp
    /// Writes wait.
    case waitingForSync
    case handingOver
  }
  var phase = Phase.waitingForSync
  /// The end of the log before and after the latest GETACK. The answer of a redis-server does not count the GETACK itself.
  var question: Range<Int64> = 0..<0
  /// nil: the first replica that has everything.
  var target: ServerAddress?
  /// How long writes may wait before the replica is asked to take over. With `isForced`, it is then asked even if it has not caught up.
  /// Connecting and catching up have the same limit. nil is no limit.
  var timeout: Int64?
  /// The end of the present phase, in ms since 1970.
  var deadline: Int64?
  var isForced = false
}

extension NodeCore {
  /// The name for INFO.
  var failoverStateName: String {
    switch failover?.phase {
    case nil: "no-failover"
    case .approaching, .catchingUp, .waitingForSync: "waiting-for-sync"
    case .handingOver: "failover-in-progress"
    }
  }

  func beginFailover(to target: ServerAddress?, timeout: Int64?, isForced: Bool) {
    log(.notice, target.map { "FAILOVER requested to \($0.host):\($0.port)." } ?? "FAILOVER requested.")
    failover = FailoverState(target: target, timeout: timeout, isForced: isForced)
    // A forced failover does not need an answer from the replica, and members of a quorum have another handshake.
    guard let target, !isForced, quorum == nil else { return holdWritesBack() }
    failover?.phase = .approaching
    failover?.deadline = deadline(timeout)
    perform(upstream.prepareHandover(target.host, target.port, now: steadyTime), Self.noBytes)
  }

  private func deadline(_ timeout: Int64?) -> Int64? {
    timeout.map { now.addingReportingOverflow($0) }.map { $0.overflow ? Int64.max : $0.partialValue }
  }

  /// Stops writes, so that the replica can reach the end of the log.
  private func holdWritesBack() {
    let end = deadline(failover?.timeout)
    failover?.phase = .waitingForSync
    failover?.deadline = end
    engine.startPause(.failover, until: .max, allCommands: false)
    askHowFar()
    advanceFailover()
  }

  private func askHowFar() {
    engine.effects.commit()
    let end = engine.log.endOffset
    if syncedReplica(failover?.target, upTo: end) == nil { perform(downstream.requestAcknowledgements()) }
    let question = end..<engine.log.endOffset
    failover?.question = question
  }

  /// Called with every acknowledgement, every event of the link and every tick.
  func advanceFailover() {
    guard let state = failover else { return }
    let isLate = state.deadline.map { now >= $0 } ?? false
    switch state.phase {
    case .approaching:
      switch upstream.handover {
      case .ready:
        failover?.phase = .catchingUp
        askHowFar()
        advanceFailover()
      case .refused(let reason): abortFailover("Failover target cannot be reached: \(reason)")
      default: if isLate { abortFailover("Failover target did not answer before timeout") }
      }
    case .catchingUp:
      if case .refused(let reason) = upstream.handover { return abortFailover("Failover target is gone: \(reason)") }
      if syncedReplica(state.target, upTo: state.question.lowerBound) != nil { return holdWritesBack() }
      if isLate { abortFailover("Replica never caught up before timeout") }
    case .waitingForSync:
      if case .refused(let reason) = upstream.handover { return abortFailover("Failover target is gone: \(reason)") }
      // Another GETACK (of WAIT) or a ping has followed, which a redis-server would not count as received.
      if engine.log.endOffset != state.question.upperBound { askHowFar() }
      if let replica = syncedReplica(state.target, upTo: failover?.question.lowerBound ?? engine.log.endOffset) {
        log(.notice, "Failover target \(replica.host):\(replica.port) is synced, failing over.")
        return handOver(to: replica)
      }
      guard isLate else { return }
      guard state.isForced, let target = state.target else { return abortFailover("Replica never caught up before timeout") }
      log(.notice, "Failover to \(target.host):\(target.port) time out exceeded, failing over.")
      handOver(to: target)
    case .handingOver:
      switch upstream.handover {
      // No other node was asked to take over, so none can lead, and this node stays the primary.
      case .asking where isLate && !state.isForced: abortFailover("Failover target did not answer before timeout")
      case .none, .preparing, .ready, .asking, .asked: return
      case .accepted:
        failover = nil
        upstream.handover = .none
        if let successor = upstream.primary { nameSuccessor(successor) }
        // Waiting writes now get the error of a replica.
        engine.endPause(.failover)
      case .refused(let reason): abortFailover("Failover target rejected psync request: \(reason)")
      }
    }
  }

  /// nil once the deadline has been handled, so that the driver does not wake up for it again and again.
  var failoverDeadline: Int64? {
    guard let failover else { return nil }
    return failover.phase != .handingOver || (upstream.handover == .asking && !failover.isForced) ? failover.deadline : nil
  }

  private func syncedReplica(_ target: ServerAddress?, upTo offset: Int64) -> ServerAddress? {
    for replica in downstream.replicas where replica.isOnline && replica.acknowledged >= offset {
      let endpoint = ServerAddress(host: replica.shownAddress, port: replica.listeningPort)
      if target == nil || target == endpoint { return endpoint }
    }
    return nil
  }

  private func handOver(to target: ServerAddress) {
    failover?.phase = .handingOver
    if upstream.handover != .ready { upstream.handover = .asking }
    replicate(target.host, target.port, requestedBy: nil, now: now)
  }

  func abortFailover(_ reason: String) {
    guard let state = failover else { return }
    log(.notice, "Aborting failover: \(reason)")
    failover = nil
    perform(upstream.dropPreparation(now: steadyTime), Self.noBytes)
    upstream.handover = .none
    if state.phase == .handingOver { becomePrimary(requestedBy: "failover") }
    engine.endPause(.failover)
    prolongResignation()
  }
}

extension ReplicationCommands {
  static let failoverSpec = CommandSpec(
    "FAILOVER", arity: -1, flags: [.admin, .noScript, .stale], group: .server, since: "6.2.0",
    summary: "Hands the primary's role to one of its replicas.", complexity: "O(1)",
    arguments: [
      CommandArgument(
        "target",
        .block([
          CommandArgument("host", .string), CommandArgument("port", .integer),
          CommandArgument("force", .pureToken, token: "FORCE", optional: true),
        ]), token: "TO", optional: true),
      CommandArgument("abort", .pureToken, token: "ABORT", optional: true),
      CommandArgument("milliseconds", .integer, token: "TIMEOUT", optional: true),
    ],
    handler: failover)

  static func failover(_ call: Call) throws(CommandError) {
    let node = call.node
    if call.count == 2, call.is(1, "ABORT") {
      guard node.failover != nil else { throw CommandError("ERR No failover in progress.") }
      node.abortFailover("Failover manually aborted")
      return call.reply.ok()
    }
    var timeout: Int64?
    var target: ServerAddress?
    var isForced = false
    var i = 1
    while i < call.count {
      if call.is(i, "TIMEOUT"), i + 1 < call.count, timeout == nil {
        let value = try call.integer(i + 1)
        guard value > 0 else { throw CommandError("ERR FAILOVER timeout must be greater than 0") }
        timeout = value
        i += 1
      } else if call.is(i, "TO"), i + 2 < call.count, target == nil {
        target = .init(host: call.text(i + 1), port: Int(try call.integer(i + 2)))
        i += 2
      } else if call.is(i, "FORCE"), !isForced {
        isForced = true
      } else {
        throw .syntax
      }
      i += 1
    }
    guard node.failover == nil else { throw CommandError("ERR FAILOVER already in progress.") }
    guard !node.offersQuorum else {
      throw CommandError(
        "ERR FAILOVER changes the primary without a vote, which 'tern-durability quorum' does not allow; use SENTINEL FAILOVER.")
    }
    guard !node.isReplica else { throw CommandError("ERR FAILOVER is not valid when server is a replica.") }
    guard !node.downstream.replicas.isEmpty else { throw CommandError("ERR FAILOVER requires connected replicas.") }
    guard !isForced || timeout != nil && target != nil else {
      throw CommandError("ERR FAILOVER with force option requires both a timeout and target HOST and IP.")
    }
    if let target {
      let replica = node.downstream.replicas.first { $0.shownAddress == target.host && $0.listeningPort == target.port }
      guard let replica else { throw CommandError("ERR FAILOVER target HOST and PORT is not a replica.") }
      guard replica.isOnline else { throw CommandError("ERR FAILOVER target replica is not online.") }
    }
    call.reply.ok()
    node.beginFailover(to: target, timeout: timeout, isForced: isForced)
  }
}
