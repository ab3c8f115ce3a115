internal import TernEngine
internal import TernReplication

/// FAILOVER: a primary hands over its role to a replica without losing writes. Writes wait until a replica has
/// everything. Then this node becomes its replica, and asks it to take over in the same handshake (`PSYNC … FAILOVER`).
///
/// If the command names a replica, this node first connects to it and waits until it has nearly caught up. Only then do
/// writes have to wait.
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

  /// The node's next action.
  enum Step {
    /// Ask the replicas for their offsets.
    case ask
    case pauseWrites
    case handOver(to: ServerAddress, logText: String)
    case abort(String)
    case complete
  }

  private(set) var phase = Phase.waitingForSync
  /// The end of the log before and after the latest GETACK. The answer of a redis-server does not count the GETACK
  /// itself.
  var question: Range<Int64> = 0..<0
  /// nil: the first replica that has everything.
  private let target: ServerAddress?
  /// How long writes may wait before the replica is asked to take over. With `isForced`, it is then asked even if it
  /// has not caught up. Connecting and catching up have the same limit. nil is no limit.
  private let timeout: Int64?
  /// The end of the present phase, in `steadyTime`.
  private var deadline: Int64?
  private let isForced: Bool

  init(target: ServerAddress?, timeout: Int64?, isForced: Bool) {
    (self.target, self.timeout, self.isForced) = (target, timeout, isForced)
  }

  /// The name for INFO.
  var name: String { phase == .handingOver ? "failover-in-progress" : "waiting-for-sync" }

  /// nil once the deadline has been handled, so that the driver does not wake up for it again and again.
  func nextDeadline(_ handover: UpstreamMachine.Handover) -> Int64? {
    phase != .handingOver || handover == .asking && !isForced ? deadline : nil
  }

  /// Begins a phase with a new time limit.
  mutating func enter(_ phase: Phase, now: Int64) {
    self.phase = phase
    deadline = timeout.map { now.addingReportingOverflow($0) }.map { $0.overflow ? Int64.max : $0.partialValue }
  }

  /// Returns nil while there is nothing to do.
  mutating func step(
    _ handover: UpstreamMachine.Handover, _ replicas: [DownstreamMachine.Replica], logEnd: Int64, now: Int64
  ) -> Step? {
    let isLate = deadline.map { now >= $0 } ?? false
    switch (phase, handover) {
    case (.approaching, .ready):
      phase = .catchingUp
      return .ask
    case (.approaching, .refused(let reason)): return .abort("Failover target cannot be reached: \(reason)")
    case (.approaching, _): return isLate ? .abort("Failover target did not answer before timeout") : nil
    case (.catchingUp, .refused(let reason)), (.waitingForSync, .refused(let reason)):
      return .abort("Failover target is gone: \(reason)")
    case (.catchingUp, _):
      if synced(replicas, upTo: question.lowerBound) != nil { return .pauseWrites }
      return isLate ? .abort("Replica never caught up before timeout") : nil
    case (.waitingForSync, _):
      // Another GETACK (of WAIT) or a ping has followed, which a redis-server would not count as received.
      if logEnd != question.upperBound { return .ask }
      if let replica = synced(replicas, upTo: question.lowerBound) {
        phase = .handingOver
        return .handOver(
          to: replica, logText: "Failover target \(replica.host):\(replica.port) is synced, failing over.")
      }
      guard isLate else { return nil }
      guard isForced, let target else { return .abort("Replica never caught up before timeout") }
      phase = .handingOver
      return .handOver(
        to: target, logText: "Failover to \(target.host):\(target.port) time out exceeded, failing over.")
    // No other node was asked to take over, so none can lead, and this node stays the primary.
    case (.handingOver, .asking) where isLate && !isForced:
      return .abort("Failover target did not answer before timeout")
    case (.handingOver, .accepted): return .complete
    case (.handingOver, .refused(let reason)): return .abort("Failover target rejected psync request: \(reason)")
    case (.handingOver, _): return nil
    }
  }

  /// The target, or the first replica, if it has the log up to `offset`.
  func synced(_ replicas: [DownstreamMachine.Replica], upTo offset: Int64) -> ServerAddress? {
    replicas.lazy.filter { $0.isOnline && $0.acknowledged >= offset }
      .map { ServerAddress(host: $0.shownAddress, port: $0.listeningPort) }.first { target == nil || target == $0 }
  }
}
