internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Drives the reads of a real `Node`: it carries out the steps of each `ReadCall` with the node's lock, clock and
/// connections. It has no mutable state of its own, so any thread may use it.
///
/// A read usually finds a published snapshot. It takes the node's lock for a moment in these cases:
///
/// - The instance has paused its snapshots, because they make writes copy memory. It pauses them before the first read,
///   after many writes without a read, after a long string was copied, and while events for missed keys are on.
/// - The read is not `local`, and meets a key that has expired but has not been removed yet.
/// - The leader's lease has run out, or an earlier write of this instance has an unknown outcome.
/// - The read belongs to an observer.
final class NodeReads: ReadHost {
  let context: ReadContext
  let questions: SnapshotQuestions
  private let host: NodeHost
  let closures: SlowCallLog
  private let commits: CommitState
  private let defaultLimit: ReadCall.Limit

  init(_ host: NodeHost, commands: CommandRegistry, closures: SlowCallLog, profile: CallProfile, limit: Duration) {
    self.host = host
    self.closures = closures
    commits = commands.commits.state
    defaultLimit = ReadCall.Limit(limit)
    questions = SnapshotQuestions(host, gatherer: commands.commits.gatherer)
    context = host.withCore {
      ReadContext($0, modules: host.modules, coder: commands.commits.coder, types: commands.types, profile: profile)
    }
  }

  var steadyTime: Int64 { host.clock.monotonicNanoseconds() / 1_000_000 }
  var wallTime: Int64 { host.clock.wallMilliseconds() }
  var thread: UInt { HostThread.current }
  var admitsCaller: Bool { host.isServing && !host.isInUse(by: HostThread.current) }
  @inline(__always) var hasSlotCheck: Bool { closures.slotCheck != .off }
  @inline(__always) var hasOpenOutcomes: Bool { commits.hasOpenOutcomes }

  func runClosure(for target: ReadTarget, _ body: (KeyTracker?) throws -> Void) throws {
    let site: CallSite = target.site
    // Registering the thread makes the node reject calls from inside the closure. Tern's own closures (line 0) are not
    // registered, because the conditions of a collection's queries are allowed to call the node.
    let slot: Int? = site.line == 0 ? nil : host.gate.beginReading(HostThread.current)
    defer { host.gate.endReading(slot) }
    if target.followsSwitch { return try closures.checkingSlots(of: .closure(site), body) }
    try closures.checkingOwnData("read", site, body)
  }

  func withNode<Value>(_ body: (NodeCore, Int64) throws -> Value) throws -> Value {
    guard host.isServing else { throw Node.notRunning }
    let now: Int64 = wallTime
    let thread: UInt = HostThread.current
    guard host.enterUnlessDeadlocked(on: thread) else { throw Node.deadlock }
    defer { host.exitCore() }
    // Building an index decodes records, which runs the program's code under the lock. Recording the lock's holder lets
    // the node detect it if that code calls the node again.
    host.holder.store(thread, ordering: .relaxed)
    defer { host.holder.store(0, ordering: .relaxed) }
    return try body(host.core, now)
  }

  func underLock(_ body: @escaping @Sendable (NodeCore) -> Void) {
    guard admitsCaller, host.reserveLock() else { return host.soon(body) }
    host.withCore(body)
    host.endReservation()
  }

  func relay(_ call: ProgramCall) { host.relay(call) }

  // MARK: calls

  func begin(_ consistency: ReadConsistency, within limit: Duration?, target: ReadTarget) -> ReadCall {
    let fallback: ReadCall.Limit? = if case .local = consistency { nil } else { defaultLimit }
    return ReadCall(
      consistency, within: limit.map(ReadCall.Limit.init) ?? fallback, target: target, context: context,
      commits: commits, now: steadyTime)
  }

  /// Performs a read with the consistency `local` synchronously. It blocks the calling thread if it needs the node's
  /// lock.
  func readNow(_ target: ReadTarget, _ body: (borrowing Reader) throws -> Void) throws {
    var call = ReadCall(.local, within: nil, target: target, context: context, commits: nil, now: 0)
    while true {
      switch try call.next(at: 0) {
      case .run: try call.run(on: self, body)
      case .done: return
      default: try withNode { try call.visit($0, now: $1) }
      }
    }
  }

  /// Carries out the remaining steps of `call` until the read is done, and suspends the task whenever the read must
  /// wait.
  nonisolated(nonsending) func finish(_ call: inout ReadCall, on node: Node, _ body: (borrowing Reader) throws -> Void)
    async throws
  {
    let callSite: CallSiteHandle? = context.callSite(of: call.target, thread: thread)
    let began: Int = callSite == nil ? 0 : CallSiteHandle.now &- call.nanoseconds
    defer {
      // The profile normally counts a call when its closure first runs. A read that ended before any run must be
      // counted here.
      if call.nanoseconds == 0 { callSite?.add(1, to: .calls) }
      callSite?.noteEnd(since: began, running: call.nanoseconds)
    }
    while node.isStarting {
      do {
        try await node.awaitStart(until: deadline(of: call))
      } catch {
        try call.failed(error)
        if case .done = try call.next(at: steadyTime) { return }
      }
    }
    while true {
      if !call.isLocal { try Task.checkCancellation() }
      try node.check(HostThread.current)
      switch try call.next(at: steadyTime) {
      case .done: return
      case .run: try call.run(on: self, body)
      case .askForSnapshot: call.take(await questions.ask(until: call.deadline))
      case .relay(let request):
        call.take(await PendingCall.relay(request, from: node, withinMilliseconds: timeLeft(of: call)))
      case .wait(let signal): await node.movement(signal)
      case .pause: try await node.clock.sleep(for: .milliseconds(ReadCall.pauseMilliseconds))
      case .visit:
        do {
          try await node.whenUnlocked(until: deadline(of: call)) { try withNode { try call.visit($0, now: $1) } }
        } catch {
          try call.failed(error)
        }
      case .askPrimary:
        do {
          call.take(try await LeaderPosition(askingFrom: node, within: .milliseconds(timeLeft(of: call))))
        } catch {
          try call.failed(error)
        }
      }
    }
  }

  private func timeLeft(of call: ReadCall) -> Int64 { max(1, call.deadline - steadyTime) }

  private func deadline(of call: ReadCall) -> ContinuousClock.Instant? {
    call.deadline == .max ? nil : TaskClock(host.clock).after(.milliseconds(timeLeft(of: call)))
  }
}
