internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Commands that wait. Each has a session of its own, as it has no connection.
final class Waiters: Sendable {
  private typealias End = @Sendable (TernError) -> Void
  private typealias EndInCore = @Sendable (NodeCore) -> Void
  private struct State {
    var next = 1
    var isOver = false
    var waiting: [Int: End] = [:]
    var blocked: [Int: EndInCore] = [:]
  }
  private let state = Mutex(State())
  /// The tasks that wait through `Leader`.
  let queues: WaiterQueues = WaiterQueues()

  /// Nil when the node has ended.
  func add(_ end: @escaping @Sendable (TernError) -> Void) -> Int? {
    state.withLock { state in
      guard !state.isOver else { return nil }
      state.next += 1
      state.waiting[state.next] = end
      return state.next
    }
  }

  /// As `add`, for a waiter that the engine may pop elements for: `end` is called under the node's lock.
  func addBlocked(_ end: @escaping @Sendable (NodeCore) -> Void) -> Int? {
    state.withLock { state in
      guard !state.isOver else { return nil }
      state.next += 1
      state.blocked[state.next] = end
      return state.next
    }
  }

  func remove(_ id: Int) {
    state.withLock { state in
      state.waiting[id] = nil
      state.blocked[id] = nil
    }
  }

  /// Ends all waits, because the node stops. When this returns, nothing more is done for them.
  func endAll(in host: NodeHost) {
    let (waiting, blocked) = state.withLock { state -> ([End], [EndInCore]) in
      state.isOver = true
      defer {
        state.waiting = [:]
        state.blocked = [:]
      }
      return (Array(state.waiting.values), Array(state.blocked.values))
    }
    if !blocked.isEmpty {
      host.withoutLongScripts { core in
        for end in blocked { end(core) }
      }
    }
    for end in waiting { end(Node.notRunning) }
  }
}

/// One command that waits. It ends once: with its reply, the node's end, or the task's cancellation, whichever comes
/// first.
private final class WaitingCall: Sendable {
  private struct State {
    var continuation: CheckedContinuation<Reply, any Error>?
    var outcome: Result<Reply, any Error>?
  }
  private let state = Mutex(State())
  /// Under the node's lock.
  nonisolated(unsafe) var session: Session?
  /// Under the node's lock: the wait was given up, perhaps before the command could begin. It must not pop anything any
  /// more.
  nonisolated(unsafe) var isGivenUp = false
  /// Under the node's lock: the command ran, or its wait ended. What it popped belongs to the caller, who gets the
  /// result.
  nonisolated(unsafe) var hasRun = false

  func wait(_ continuation: CheckedContinuation<Reply, any Error>) {
    let outcome = state.withLock { state in
      if state.outcome == nil { state.continuation = continuation }
      return state.outcome
    }
    if let outcome { continuation.resume(with: outcome) }
  }

  func end(_ outcome: Result<Reply, any Error>) {
    let continuation = state.withLock { state -> CheckedContinuation<Reply, any Error>? in
      guard state.outcome == nil else { return nil }
      state.outcome = outcome
      defer { state.continuation = nil }
      return state.continuation
    }
    continuation?.resume(with: outcome)
  }
}

extension Node {
  /// Runs a command that may wait, on database 0. Where writes wait for a quorum, a quorum holds the removal of what
  /// the command popped when this returns. After its task is cancelled or the node stops, the command pops nothing.
  func executeWaiting(_ request: KeyspaceRequest) async throws -> Reply {
    try Task.checkCancellation()
    try await awaitStart()
    try check(HostThread.current)
    if closures.obstacles.isOn { closures.obstacles.noteOwnData(request) }
    if closures.slotCheck != .off { try checkSlots([request]) }
    let writes = request.withViews { host.writes($0) }
    let call = WaitingCall()
    guard let id = waiters.addBlocked({ core in self.giveUp(call, core, Self.notRunning) }) else {
      throw Self.notRunning
    }
    defer { waiters.remove(id) }
    do {
      return try await withTaskCancellationHandler {
        try await whenUnlocked { begin(request, call, writes: writes) }
        return try await withCheckedThrowingContinuation { call.wait($0) }
      } onCancel: {
        // Not here, as the task may be cancelled by a thread that holds the lock.
        host.soon { core in self.giveUp(call, core, CancellationError()) }
      }
    } catch let error as CommandError {
      throw try await whenUnlocked { () -> TernError in
        // This ends the waits on a node that ceases to lead. CLIENT UNBLOCK uses the same word.
        guard writes, error.code == "UNBLOCKED", host.withCore({ $0.leaderAddress }) != .here else {
          return refusal(error)
        }
        return refusal(CommandError("READONLY \(error.line)"))
      }
    }
  }

  private func begin(_ request: KeyspaceRequest, _ call: WaitingCall, writes: Bool) {
    let now = host.clock.wallMilliseconds()
    let core = host.enterCore()
    guard !call.isGivenUp else { return host.exitCore() }
    core.performWaiting(request, now: now) { session in
      call.session = session
    } finished: { core, session in
      self.finish(call, core, session, writes: writes)
    }
    host.exitCore()
    host.logAdvanced()
    host.effects.ticker.checkDeadline()
  }

  /// The reply has arrived, possibly while the engine is running: the session is closed when the unit is over.
  private func finish(_ call: WaitingCall, _ core: NodeCore, _ session: Session, writes: Bool) {
    call.hasRun = true
    host.soon { core in self.close(call, core) }
    let outcome = Self.outcome(of: session, writes: writes)
    // A command that was refused or timed out has changed nothing.
    guard writes, core.offersQuorum, case .success(let reply) = outcome, !reply.isNull else { return call.end(outcome) }
    core.awaitDurability { result in
      switch result {
      case .durable: call.end(outcome)
      case .uncertain(let line): call.end(.failure(TernError(.outcomeUnknown, line)))
      }
    }
  }

  /// The task was cancelled, or the node stops. The engine forgets the wait before the caller is notified. Under the
  /// lock.
  private func giveUp(_ call: WaitingCall, _ core: NodeCore, _ error: any Error) {
    guard !call.hasRun else { return }
    call.isGivenUp = true
    close(call, core)
    call.end(.failure(error))
  }

  private func close(_ call: WaitingCall, _ core: NodeCore) {
    guard let session = call.session else { return }
    call.session = nil
    session.onWake = nil
    core.closeSession(session, now: host.clock.wallMilliseconds())
  }

  private static func outcome(of session: Session, writes: Bool) -> Result<Reply, any Error> {
    var parser = RESPReplyParser(limits: .trusted)
    parser.append(session.reply.bytes)
    do {
      guard let value = try parser.next() else {
        return .failure(TernError(.other, "the command gave no reply").after(write: writes))
      }
      if case .error(let line) = value { return .failure(CommandError(String(decoding: line, as: UTF8.self))) }
      return .success(Reply(value))
    } catch {
      return .failure(TernError(.other, "\(error)").after(write: writes))
    }
  }
}

extension NodeCore {
  /// Runs a command in a session of its own. Calls `started` first, and `finished` once, when the reply is in the
  /// session.
  fileprivate func performWaiting(
    _ request: KeyspaceRequest, now: Int64, started: (Session) -> Void, finished: @escaping (NodeCore, Session) -> Void
  ) {
    let session = engine.openOwnSession(address: "in-process")
    session.reply.isRESP3 = true
    // Reads are local, like all others of the program, even on a member of a quorum that does not lead.
    session.isAsynchronous = true
    started(session)
    request.withViews { views in
      execute(session, views.map { Array($0.buffer) }, now: now)
    }
    guard session.gates.contains(.blocked) else { return finished(self, session) }
    session.onWake = { [unowned self, unowned session] in finished(self, session) }
  }
}
