internal import Synchronization
internal import TernDrivers
internal import TernNode

/// Finds the snapshots for the reads of a `Node`. A follower has one question to its leader open at a time, and all reads that arrive
/// meanwhile share the next.
final class SnapshotReads: Sendable {
  private struct Waiter {
    let id: Int
    let deadline: Int64
    let continuation: UnsafeContinuation<PublishedSnapshot?, Never>
  }

  private struct State {
    var asked: [Waiter] = []
    var next: [Waiter] = []
    /// A question is open, or about to be sent.
    var isAsking: Bool = false
    var isClosed: Bool = false
  }

  private let host: NodeHost
  let board: SnapshotBoard
  private let gatherer: TaskGatherer
  private let alarm: DeadlineAlarm
  private let openOutcomes: OpenOutcomes
  private let limitMilliseconds: Int64
  private let lastID: Atomic<Int> = Atomic(0)
  private let state: Mutex<State> = Mutex(State())

  init(_ host: NodeHost, _ commits: NodeCommitDriver, limit: Duration) {
    self.host = host
    gatherer = commits.gatherer
    alarm = DeadlineAlarm(host.clock)
    openOutcomes = commits.state.openOutcomes
    board = host.withCore { $0.program.snapshots.board }
    limitMilliseconds = limit.wholeNanoseconds / 1_000_000
  }

  private var now: Int64 { host.clock.monotonicNanoseconds() / 1_000_000 }
  /// Otherwise the read under the lock throws the right error.
  private var mayRead: Bool { host.isServing.load(ordering: .relaxed) && !host.isInUse(by: HostThread.current) }

  private func reading(_ published: PublishedSnapshot, isLocal: Bool) -> RecordSnapshot {
    RecordSnapshot(published, on: board, now: host.clock.wallMilliseconds(), isLocal: isLocal)
  }

  /// For a write, which is no reason to go on publishing.
  var newest: RecordSnapshot? { mayRead ? board.newest.map { reading($0, isLocal: false) } : nil }

  var local: RecordSnapshot? {
    guard mayRead, case .found(let published) = board.find(.local, at: 0) else { return nil }
    return reading(published, isLocal: true)
  }

  /// See `RecordHost.snapshot(_:timeLeft:)`. If `timeLeft` is set, it replaces the node's limit.
  @inline(__always)
  nonisolated(nonsending) func snapshot(_ freshness: SnapshotBoard.Freshness, timeLeft: inout Duration?) async -> RecordSnapshot? {
    var needsLeader: Bool = false
    let found: RecordSnapshot? = ready(freshness, needsLeader: &needsLeader)
    return needsLeader ? await confirmedByLeader(timeLeft: &timeLeft) : found
  }

  /// The first step of `snapshot`, which does not wait.
  @inline(__always)
  func ready(_ freshness: SnapshotBoard.Freshness, needsLeader: inout Bool) -> RecordSnapshot? {
    guard mayRead, !Task.isCancelled, openOutcomes.isEmpty || freshness != .linearizable else { return nil }
    switch board.find(freshness, at: now) {
    case .found(let published): return reading(published, isLocal: freshness == .local)
    case .needsLock: break
    case .needsLeader: needsLeader = true
    }
    return nil
  }

  nonisolated(nonsending) func confirmedByLeader(timeLeft: inout Duration?) async -> RecordSnapshot? {
    let deadline: Int64 = now + (timeLeft.map { $0.wholeNanoseconds / 1_000_000 } ?? limitMilliseconds)
    let published: PublishedSnapshot? = await askLeader(until: deadline)
    timeLeft = .milliseconds(deadline - now)
    return published.map { reading($0, isLocal: false) }
  }

  /// The node stops.
  func close() {
    state.withLock { $0.isClosed = true }
    dismiss { _ in true }
  }

  // MARK: waiting

  private nonisolated(nonsending) func askLeader(until deadline: Int64) async -> PublishedSnapshot? {
    let id: Int = lastID.wrappingAdd(1, ordering: .relaxed).newValue
    return await withTaskCancellationHandler {
      await withUnsafeContinuation { add(Waiter(id: id, deadline: deadline, continuation: $0)) }
    } onCancel: {
      dismiss { $0.id == id }
    }
  }

  private func add(_ waiter: Waiter) {
    let wasAsking: Bool? = state.withLock { state in
      guard !state.isClosed, !Task.isCancelled else { return nil }
      state.next.append(waiter)
      return exchange(&state.isAsking, with: true)
    }
    guard let wasAsking else { return waiter.continuation.resume(returning: nil) }
    gatherer.noteCaller()
    if !wasAsking { gatherer.gather(ask) }
    alarm.set(for: waiter.deadline, expire)
  }

  private func dismiss(where isOver: (Waiter) -> Bool) {
    let dismissed: [Waiter] = state.withLock { state in
      let dismissed: [Waiter] = state.asked.filter(isOver) + state.next.filter(isOver)
      state.asked.removeAll(where: isOver)
      state.next.removeAll(where: isOver)
      return dismissed
    }
    for waiter in dismissed { waiter.continuation.resume(returning: nil) }
  }

  @Sendable private func expire() {
    dismiss { [now] in $0.deadline <= now }
    if let next: Int64 = state.withLock({ ($0.asked + $0.next).map(\.deadline).min() }) { alarm.set(for: next, expire) }
  }

  // MARK: the node

  /// On the main loop.
  @Sendable private func ask() {
    let isWanted: Bool = state.withLock { state in
      state.asked = exchange(&state.next, with: [])
      state.isAsking = !state.asked.isEmpty
      return state.isAsking
    }
    guard isWanted else { return }
    host.withCore { core in
      guard let relay: Relay = core.relay else { return answer(nil) }
      relay.askForSnapshot { [weak self] in self?.answer($0) }
    }
  }

  /// Called under the node's lock.
  private func answer(_ published: PublishedSnapshot?) {
    gatherer.resumeTasks { [self] in
      let (asked, asksAgain): ([Waiter], Bool) = state.withLock { state in
        state.isAsking = !state.next.isEmpty
        return (exchange(&state.asked, with: []), state.isAsking)
      }
      if asksAgain { gatherer.gather(ask) }
      for waiter in asked { waiter.continuation.resume(returning: published) }
    }
  }
}
