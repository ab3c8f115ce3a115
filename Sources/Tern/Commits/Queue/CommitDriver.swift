internal import Synchronization
internal import TernDrivers
package import TernEngine
package import TernNode

/// Runs an instance's `CommitQueue`, in real or in virtual time.
package protocol CommitDriver: AnyObject, Sendable {
  typealias GiveUp = @Sendable (_ reason: String) -> Void

  var state: CommitState { get }
  var coder: any ValueCoder { get }
  /// Steady milliseconds.
  var now: Int64 { get }
  /// Only tests begin with an earlier one than `batches`.
  var firstDialect: Dialect { get }

  /// Calls `CommitPump.run` soon. The caller may hold the node's lock.
  func wake()
  /// Calls `CommitPump.run` at this time, or earlier.
  func review(at time: Int64)
  /// Resumes tasks, and sends the entries that have become ready.
  func proceed(resuming resumptions: [UnsafeContinuation<Void, Never>], hasEntries: Bool)
  /// Runs `body` under the node's lock, now or later.
  func soon(_ body: @escaping @Sendable (NodeCore) -> Void)
  /// Sends commands to a leader that has no relay. `completion` is called once, on any thread.
  func forward(
    _ commands: ForwardedCommands, to address: ServerAddress, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> GiveUp
  /// A write is about to be acknowledged. A simulation returns a reason to lose that answer.
  func interceptAcknowledgement() -> String?
}

/// What the writes of one instance share. It has its own lock, so deadlines and cancellation work while the node is
/// busy. A thread that needs both takes the node's lock first.
package final class CommitState: @unchecked Sendable {
  fileprivate let lock: HostLock = HostLock()
  @exclusivity(unchecked) fileprivate var queue: CommitQueue
  package let openOutcomes: OpenOutcomes = OpenOutcomes()
  let lineHints: Mutex<ContentionHints> = Mutex(ContentionHints())

  /// - Parameter name: no other process may have it, now or later
  package init(name: String) { queue = CommitQueue(name: name) }

  @inline(__always) package var hasOpenOutcomes: Bool { !openOutcomes.isEmpty }

  /// For work on a call or a flight that needs neither the queue nor the time.
  @inline(__always)
  func locked<Value>(_ body: () -> Value) -> Value { lock.withLock(body) }
}

extension CommitDriver {
  @inline(__always)
  package func withQueue<Value>(_ body: (inout CommitQueue) -> Value) -> Value {
    let (state, time): (CommitState, Int64) = (state, now)
    state.lock.lock()
    defer { state.lock.unlock() }
    state.queue.now = time
    return body(&state.queue)
  }

  /// As `withQueue`, and carries out the consequences. The caller does not hold the node's lock.
  @inline(__always)
  package func update<Value>(_ body: (inout CommitQueue) -> Value) -> Value {
    var resumptions: [UnsafeContinuation<Void, Never>] = []
    var hasEntries: Bool = false
    var reviewTime: Int64 = .max
    let value: Value = withQueue { queue in
      let before: Int = queue.ready.count
      defer {
        swap(&resumptions, &queue.resumptions)
        hasEntries = queue.ready.count > before
        reviewTime = queue.turns.timerTime
      }
      return body(&queue)
    }
    if hasEntries || !resumptions.isEmpty { proceed(resuming: resumptions, hasEntries: hasEntries) }
    if reviewTime < .max { review(at: reviewTime) }
    return value
  }

  /// The caller may hold the node's lock.
  func receive(_ answer: Flight.Answer, for flight: Flight) {
    withQueue { queue in
      var answer: Flight.Answer = answer
      if flight.hasEffects, flight.doubt == nil, answer.isAcknowledgement,
        let reason: String = interceptAcknowledgement()
      {
        answer = .lost(reason)
      }
      queue.receive(answer, for: flight)
    }
  }
}

extension Flight.Answer {
  fileprivate var isAcknowledgement: Bool {
    switch self {
    case .verdicts(let verdicts, _): verdicts.contains(where: \.isFinal)
    case .replies: true
    case .notTaken, .lost, .failed, .misunderstood: false
    }
  }
}
