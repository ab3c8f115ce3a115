internal import Synchronization
internal import TernDrivers
package import TernEngine
package import TernNode

/// Supplies the clock, timers and network access for an instance's `CommitQueue`, which does no I/O itself. One
/// implementation runs in a real node, and another runs in the simulator's virtual time.
///
/// A `Flight` is a batch of entries from the time it is sent until its outcome is known. A *verdict* is the leader's
/// decision about one entry.
package protocol CommitDriver: AnyObject, Sendable {
  /// Abandons a request that is in flight, for the given reason.
  typealias GiveUp = @Sendable (_ reason: String) -> Void

  var state: CommitState { get }
  var coder: any ValueCoder { get }
  /// The current time in milliseconds on the steady clock.
  var now: Int64 { get }
  /// The dialect that the queue tries first with each new leader. It is `batches`, except in tests of plain commands.
  var firstDialect: Dialect { get }

  /// Schedules a call of `CommitPump.run` as soon as possible. The caller may hold the node's lock.
  func wake()
  /// Schedules a call of `CommitPump.run` no later than `time`, in milliseconds on the steady clock.
  func review(at time: Int64)
  /// Resumes the given tasks. If `hasEntries` is true, it also arranges for the newly ready entries to be sent.
  func proceed(resuming resumptions: [UnsafeContinuation<Void, Never>], hasEntries: Bool)
  /// Runs `body` under the node's lock, either immediately or later.
  func soon(_ body: @escaping @Sendable (NodeCore) -> Void)
  /// Sends commands over a client connection to a leader that cannot be reached through the relay (a member's own link
  /// to its leader). `completion` is called exactly once, on any thread.
  func forward(
    _ commands: ForwardedCommands, to address: ServerAddress, withinMilliseconds limit: Int64,
    completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> GiveUp
  /// Called just before a write is acknowledged. A simulation can return a reason, which makes the queue treat the
  /// acknowledgement as lost. A real node returns nil.
  func interceptAcknowledgement() -> String?
}

/// The state that all awaited writes of one instance share, above all the `CommitQueue`.
///
/// The queue has a lock of its own, so that deadlines and cancellation still work while the node is busy. A thread that
/// needs both locks must take the node's lock first.
package final class CommitState: @unchecked Sendable {
  fileprivate let lock: HostLock = HostLock()
  @exclusivity(unchecked) fileprivate var queue: CommitQueue
  package let openOutcomes: OpenOutcomes = OpenOutcomes()
  let contentionHints: Mutex<ContentionHints> = Mutex(ContentionHints())

  /// - Parameter name: identifies this process to the leader. No other process may ever use the same name.
  package init(name: String) { queue = CommitQueue(name: name) }

  @inline(__always) package var hasOpenOutcomes: Bool { !openOutcomes.isEmpty }

  /// Runs `body` under the queue's lock without reading the clock. Use it to access a call or a flight when the queue
  /// itself is not needed.
  @inline(__always)
  func locked<Value>(_ body: () -> Value) -> Value { lock.withLock(body) }
}

extension CommitDriver {
  /// Runs `body` under the queue's lock, after setting the queue's clock to the current time.
  @inline(__always)
  package func withQueue<Value>(_ body: (inout CommitQueue) -> Value) -> Value {
    let state: CommitState = self.state
    let time: Int64 = now
    state.lock.lock()
    defer { state.lock.unlock() }
    state.queue.now = time
    return body(&state.queue)
  }

  /// Runs `body` under the queue's lock like `withQueue`. It then resumes the tasks that were woken, has newly ready
  /// entries sent, and sets the review timer. The caller must not hold the node's lock.
  @inline(__always)
  package func update<Value>(_ body: (inout CommitQueue) -> Value) -> Value {
    var resumptions: [UnsafeContinuation<Void, Never>] = []
    var hasEntries: Bool = false
    var reviewTime: Int64 = .max
    let value: Value = withQueue { queue in
      let readyCountBefore: Int = queue.ready.count
      defer {
        swap(&resumptions, &queue.resumptions)
        hasEntries = queue.ready.count > readyCountBefore
        reviewTime = queue.reservations.timerTime
      }
      return body(&queue)
    }
    if hasEntries || !resumptions.isEmpty { proceed(resuming: resumptions, hasEntries: hasEntries) }
    if reviewTime < .max { review(at: reviewTime) }
    return value
  }

  /// Passes the answer to a flight on to the queue, unless a simulation turns it into a lost answer. The caller may
  /// hold the node's lock.
  func receive(_ answer: Flight.Answer, for flight: Flight) {
    withQueue { queue in
      var answer: Flight.Answer = answer
      let acknowledgesWrite: Bool = flight.hasEffects && flight.lossReason == nil && answer.isAcknowledgement
      if acknowledgesWrite, let reason: String = interceptAcknowledgement() {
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
