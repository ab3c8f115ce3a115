internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Drives the reads of a `Node`.
final class NodeReads: ReadHost {
  let context: ReadContext
  let questions: SnapshotQuestions
  private let host: NodeHost
  let closures: SlowCallLog
  private let commits: CommitState
  private let defaultLimit: ReadCall.Limit

  init(_ host: NodeHost, _ commands: CommandRegistry, _ closures: SlowCallLog, _ profile: CallProfile, limit: Duration)
  {
    self.host = host
    self.closures = closures
    commits = commands.commits.state
    defaultLimit = ReadCall.Limit(limit)
    questions = SnapshotQuestions(host, commands.commits.gatherer)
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
    // The conditions of a collection's own queries may call the node.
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
    // The build of an index decodes records, with code of the program.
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

  func begin(_ consistency: ReadConsistency, within limit: Duration?, _ target: ReadTarget) -> ReadCall {
    let usual: ReadCall.Limit? = if case .local = consistency { nil } else { defaultLimit }
    return ReadCall(
      consistency, within: limit.map(ReadCall.Limit.init) ?? usual, target, context, commits, now: steadyTime)
  }

  /// A local read, which blocks its thread if it needs the lock.
  func readNow(_ target: ReadTarget, _ body: (borrowing Reader) throws -> Void) throws {
    var call = ReadCall(.local, within: nil, target, context, nil, now: 0)
    while true {
      switch try call.next(at: 0) {
      case .run: try call.run(on: self, body)
      case .done: return
      default: try withNode { try call.visit($0, now: $1) }
      }
    }
  }

  nonisolated(nonsending) func finish(_ call: inout ReadCall, on node: Node, _ body: (borrowing Reader) throws -> Void)
    async throws
  {
    let place: CallSiteHandle? = context.place(of: call.target, thread: thread)
    let began: Int = place == nil ? 0 : CallSiteHandle.now &- call.nanoseconds
    defer {
      // A read that has failed before its first run is a call, too.
      if call.nanoseconds == 0 { place?.add(1, to: .calls) }
      place?.noteEnd(since: began, running: call.nanoseconds)
    }
    while node.isStarting {
      do { try await node.awaitStart(until: end(of: call)) } catch {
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
        do { try await node.whenUnlocked(until: end(of: call)) { try withNode { try call.visit($0, now: $1) } } } catch
        {
          try call.failed(error)
        }
      case .askPrimary:
        do { call.take(try await LeaderPosition(askingFrom: node, within: .milliseconds(timeLeft(of: call)))) } catch {
          try call.failed(error)
        }
      }
    }
  }

  private func timeLeft(of call: ReadCall) -> Int64 { max(1, call.deadline - steadyTime) }

  private func end(of call: ReadCall) -> ContinuousClock.Instant? {
    call.deadline == .max ? nil : TaskClock(host.clock).after(.milliseconds(timeLeft(of: call)))
  }
}
