internal import TernEngine
internal import TernNode
internal import TernSharding

/// How a switch went.
package struct MirrorSwitch: Hashable, Sendable {
  /// How long writes were paused.
  package var pauseMilliseconds: Int64
  package var keys: Int
}

/// The switch: an `Audit` compares both sides, writes pause, the rest is sent and compared, and clients are sent to the
/// target.
final class SwitchAttempt: @unchecked Sendable {
  typealias Completion = (Result<(report: MirrorSwitch, path: ReturnPath), ServerFailure>) -> Void

  private enum Stage {
    /// The target is asked for its servers and their policies. A replica that has just joined must confirm the data,
    /// too.
    case refreshing
    /// Writes continue until the mirror reaches this end of the log soon after it was the end.
    case approaching(Int64, since: Int64)
    /// Writes are paused, and the log ends here.
    case draining(Int64)
    /// Everything is there. Each server is asked once more, so that its reports of all changes have arrived.
    case asking
    /// The audit reads the last keys. If it has found more to do since the servers were asked, they are asked again.
    case comparing(end: Int64, Audit.Work)
    case marking
  }

  /// About this long is needed for what is left to read while writes are paused.
  private static let remainderNanoseconds: Int64 = 100_000_000
  private static let remainderKeysMax: Int = 1000
  /// Writes are not paused longer than this, whatever the time limit is.
  private static let pauseNanosecondsMax: Int64 = 5_000_000_000

  private let forwarder: Forwarder
  private let context: MirrorContext
  private let deadline: Int64
  private let isForced: Bool
  private var stage: Stage = .refreshing
  private var pausedAt: Int64?
  /// Nil when the attempt is over.
  private var completion: Completion?

  init(_ forwarder: Forwarder, deadline: Int64, isForced: Bool, _ completion: @escaping Completion) {
    self.forwarder = forwarder
    context = forwarder.context
    self.deadline = deadline
    self.isForced = isForced
    self.completion = completion
    forwarder.servers.refresh { [self] in self.forwarder.servers.examine { [self] in approach() } }
  }

  /// Names the obstacles of the target and of the program, unless the switch is forced.
  ///
  /// - Parameter audit: has compared all keys
  private func objection(after audit: Audit? = nil) -> String? {
    guard !isForced else { return nil }
    var obstacles: [String] = context.status.obstacles + context.withCore { $0.program.mirrorObstacles($0.engine) }
    if let key: MirrorKey = audit?.unindexed.min() {
      obstacles.append("the id in \(key) has a hash tag, so queries would fail")
    }
    return obstacles.isEmpty ? nil : "remove these obstacles, or force the switch: \(obstacles.joined(separator: "; "))"
  }

  private func approach() {
    if let objection: String = objection() { return abandon(objection) }
    stage = .approaching(0, since: 0)
    // The audit compares only keys, so functions and indexes are sent again.
    forwarder.servers.functionsChanged()
    forwarder.schedulePump()
  }

  func advance() {
    let (ledger, servers): (MirrorLedger, TargetServers) = (forwarder.ledger, forwarder.servers)
    let now: Int64 = context.now
    guard let offset = forwarder.log?.offset, completion != nil else { return }
    if now >= deadline { return abandon("it took too long: \(progress)") }
    if let pausedAt, now - pausedAt > Self.pauseNanosecondsMax {
      return abandon("the target did not take the rest in 5 s: \(progress)")
    }
    if let problem = servers.functionsProblem ?? (pausedAt == nil ? nil : servers.dataLoss) { return abandon(problem) }
    if pausedAt != nil, forwarder.audit == nil { return abandon("all keys are copied again") }
    switch stage {
    case .approaching(let end, let since):
      guard offset >= end else { return }
      guard context.status.phase == .following, !forwarder.sweep.isPending, servers.areConnected,
        servers.dataLoss == nil,
        ledger.refusedCount == 0, ledger.uncertainCount < Self.remainderKeysMax,
        forwarder.continueAudit().path.isComplete,
        now - since < Self.remainderNanoseconds
      else {
        stage = .approaching(context.withCore { $0.engine.log.endOffset }, since: now)
        return
      }
      pausedAt = now
      context.withCore { core in
        core.pauseWrites(now: context.wallMilliseconds)
        stage = .draining(core.engine.log.endOffset)
      }
      context.status.phase = .switching
      forwarder.schedulePump()
    case .draining(let end):
      guard !servers.mayBeDeposed else { return }
      if offset >= end { servers.spreadFunctions() }
      guard offset >= end, ledger.openCount == 0 else { return servers.confirm(isUrgent: true) }
      forwarder.audit?.readHotKeys()
      guard let audit: Audit = forwarder.audit, audit.path.isComplete else { return }
      stage = .asking
      let work: Audit.Work = audit.work
      audit.path.look { [self] in
        if let problem = $0 { return abandon(problem) }
        audit.awaited = audit.path.changed.keys.union(audit.path.reading.keys)
        stage = .comparing(end: end, work)
        advance()
      }
    case .comparing(let end, let work):
      guard let audit: Audit = forwarder.audit, ledger.openCount == 0, audit.path.isComplete, audit.work == work else {
        stage = .draining(end)
        return forwarder.schedulePump()
      }
      guard audit.awaited.isEmpty else { return }
      if let objection: String = objection(after: audit) { return abandon(objection) }
      stage = .marking
      mark(audit, after: work)
    case .refreshing, .asking, .marking: break
    }
  }

  private var progress: String {
    let ledger: MirrorLedger = forwarder.ledger
    let cause: String = context.status.problem.map { "\($0); " } ?? ""
    let waiting: String = "\(cause)\(ledger.openCount) commands are open, and \(ledger.refusedCount) keys are refused"
    guard let audit: Audit = forwarder.audit else { return waiting }
    let repaired: String = audit.tally.repairs.last.map { "; \($0) was the last that differed" } ?? ""
    return
      """
      \(waiting); \(audit.tally.compared) keys were compared, and another switch within a minute continues from \
      there\(repaired)
      """
  }

  /// Both sides are equal, and nothing is written. The mark keeps other mirrors from overwriting the clients' data,
  /// even that of a node which has lost its own.
  private func mark(_ audit: Audit, after work: Audit.Work) {
    let path: ReturnPath = audit.path
    forwarder.checkpoint.write(context.withCore { $0.switchMark }) { [self] isStored in
      guard isStored else { return abandon("the target cannot be marked") }
      // A server may have restarted since its keys were read.
      guard forwarder.servers.areConnected, path.isComplete, audit.work == work, !path.isOver else {
        return abandon("a connection to the target was lost")
      }
      if let problem = forwarder.servers.dataLoss { abandon(problem) } else { complete(path) }
    }
  }

  private func complete(_ path: ReturnPath) {
    guard let map = context.pool.map, let pausedAt, let completion = completion.take() else { return }
    let keys: Int = context.withCore { core in
      defer { core.relocate(to: map.relocation, now: context.wallMilliseconds) }
      return (0..<core.engine.databaseCount).reduce(0) { $0 + core.engine.database($1).count }
    }
    forwarder.releaseAudit()
    let pause: Int64 = (context.now - pausedAt) / 1_000_000
    context.status.handover.pauseMilliseconds = pause
    (context.status.phase, context.status.problem) = (.switched, nil)
    context.environment.log(
      .notice, "Clients are sent to \(context.status.target) now. Writes were paused for \(pause) ms.")
    completion(.success((MirrorSwitch(pauseMilliseconds: pause, keys: keys), path)))
  }

  func abandon(_ reason: String) {
    guard let completion = completion.take() else { return }
    if context.status.phase == .switching { context.status.phase = .following }
    context.withCore { $0.resumeWrites(now: context.wallMilliseconds) }
    // The caller may read the status as soon as it has the result.
    context.publish()
    context.environment.log(
      .warning, "The switch to \(context.status.target) was abandoned, and writes continue here: \(reason).")
    completion(.failure(ServerFailure(description: "the switch was abandoned, and writes continue here: \(reason)")))
  }
}
