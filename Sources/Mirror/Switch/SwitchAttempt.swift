internal import TernEngine
internal import TernNode
internal import TernSharding

/// How a switch went.
package struct MirrorSwitch: Hashable, Sendable {
  /// How long writes were paused.
  package var pauseMilliseconds: Int64
  package var keys: Int
  /// Keys whose values were compared, besides the numbers of all keys.
  package var keysCompared: Int
}

/// The switch: writes pause, the rest is sent, both sides are compared, and clients are sent to the target.
final class SwitchAttempt: @unchecked Sendable {
  typealias Completion = (Result<(report: MirrorSwitch, path: ReturnPath), ServerFailure>) -> Void

  private enum Stage {
    /// The target is asked for its servers. A replica that has joined since the last question must confirm the data, too.
    case refreshing
    /// Writes continue until the mirror reaches this end of the log soon after it was the end.
    case approaching(Int64, since: Int64)
    /// Writes are paused, and the log ends here.
    case draining(Int64)
    case comparing
  }

  /// About this long is needed for what is left to read while writes are paused.
  private static let restNanoseconds: Int64 = 100_000_000
  private static let restKeysMax: Int = 1000
  /// Writes are not paused longer than this, whatever the time limit is.
  private static let pauseNanosecondsMax: Int64 = 5_000_000_000

  private let forwarder: Forwarder
  private let context: MirrorContext
  private let deadline: Int64
  private var stage: Stage = .refreshing
  private var pausedAt: Int64?
  /// Nil when the attempt is over.
  private var completion: Completion?

  init(_ forwarder: Forwarder, deadline: Int64, _ completion: @escaping Completion) {
    self.forwarder = forwarder
    context = forwarder.context
    self.deadline = deadline
    self.completion = completion
    forwarder.servers.refresh { [self] in
      stage = .approaching(0, since: 0)
      forwarder.schedulePump()
    }
  }

  func advance() {
    let (ledger, servers, now) = (forwarder.ledger, forwarder.servers, context.now)
    guard let offset = forwarder.log?.offset else { return }
    if now >= deadline {
      return abandon("it took too long: \(ledger.openCount) commands are open, and \(ledger.refusedCount) keys are refused")
    }
    if let pausedAt, now - pausedAt > Self.pauseNanosecondsMax { return abandon("the target did not take the rest in 5 s") }
    if let problem = servers.functionsProblem ?? (pausedAt == nil ? nil : servers.dataLoss) { return abandon(problem) }
    switch stage {
    case .approaching(let end, let since):
      guard offset >= end else { return }
      guard context.status.phase == .following, !forwarder.sweep.isPending, servers.areConnected, servers.dataLoss == nil,
        ledger.refusedCount == 0, ledger.uncertainCount < Self.restKeysMax, now - since < Self.restNanoseconds
      else { return stage = .approaching(context.withCore { $0.engine.log.endOffset }, since: now) }
      pausedAt = now
      context.withCore { core in
        core.pauseWrites(now: context.wallMilliseconds)
        stage = .draining(core.engine.log.endOffset)
      }
      context.status.phase = .switching
      forwarder.schedulePump()
    case .draining(let end):
      if offset >= end { servers.spreadFunctions() }
      guard offset >= end, ledger.openCount == 0 else { return servers.confirm(isUrgent: true) }
      stage = .comparing
      forwarder.checkpoint.ensureStored { [self] in if $0, completion != nil { compare() } else { abandon("the target cannot be marked") } }
    case .refreshing, .comparing: break
    }
  }

  private func compare() {
    Comparison(forwarder) { [self] in
      switch $0 {
      case .success(let compared): if completion != nil { mark(compared) }
      case .failure(let failure): abandon(failure.description)
      }
    }.start()
  }

  /// Both sides are equal, and nothing is written: from here on, the way back needs only the changes. The mark keeps other mirrors from
  /// overwriting the clients' data, even that of a node which has lost its own.
  private func mark(_ compared: Comparison.Outcome) {
    forwarder.checkpoint.stored = nil
    forwarder.checkpoint.write(context.withCore { $0.switchMark }) { [self] isStored in
      guard isStored, completion != nil else { return abandon("the target cannot be marked") }
      let path: ReturnPath = ReturnPath(context)
      path.open { [self] in complete(compared, path) }
    }
  }

  private func complete(_ compared: Comparison.Outcome, _ path: ReturnPath) {
    // A server may have restarted since its writes were settled.
    if let problem = forwarder.servers.areConnected ? forwarder.servers.dataLoss : "a connection to the target was lost" {
      abandon(problem)
    }
    guard let map = context.pool.map, let pausedAt, let completion = completion.take() else { return path.close() }
    context.withCore { $0.relocate(to: map.relocation, now: context.wallMilliseconds) }
    let pause: Int64 = (context.now - pausedAt) / 1_000_000
    context.status.pauseMilliseconds = pause
    context.status.canReturn = path.isComplete
    (context.status.phase, context.status.problem) = (.switched, nil)
    context.environment.log(.notice, "Clients are sent to \(context.status.target) now. Writes were paused for \(pause) ms.")
    completion(.success((MirrorSwitch(pauseMilliseconds: pause, keys: compared.keys, keysCompared: compared.compared), path)))
  }

  func abandon(_ reason: String) {
    guard let completion = completion.take() else { return }
    if context.status.phase == .switching { context.status.phase = .following }
    context.withCore { $0.resumeWrites(now: context.wallMilliseconds) }
    context.environment.log(.warning, "The switch to \(context.status.target) was abandoned, and writes continue here: \(reason).")
    completion(.failure(ServerFailure(description: "the switch was abandoned, and writes continue here: \(reason)")))
  }
}
