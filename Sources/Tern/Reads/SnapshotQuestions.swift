internal import Synchronization
internal import TernDrivers
internal import TernNode
internal import TernQuorum

/// A follower has one question to its leader open at a time, and all reads that arrive meanwhile share the next.
final class SnapshotQuestions: Sendable {
  private struct Waiter {
    let id: Int
    let deadline: Int64
    let continuation: UnsafeContinuation<ReadBasis?, Never>
  }

  private struct State {
    var asked: [Waiter] = []
    var next: [Waiter] = []
    /// A question is open, or about to be sent.
    var isAsking: Bool = false
    var isClosed: Bool = false
  }

  private let host: NodeHost
  private let board: SnapshotBoard
  private let gatherer: TaskGatherer
  private let alarm: DeadlineAlarm
  private let lastID: Atomic<Int> = Atomic(0)
  private let state: Mutex<State> = Mutex(State())

  init(_ host: NodeHost, _ gatherer: TaskGatherer) {
    self.host = host
    self.gatherer = gatherer
    alarm = DeadlineAlarm(host.clock)
    board = host.withCore { $0.program.snapshots.board }
  }

  private var now: Int64 { host.clock.monotonicNanoseconds() / 1_000_000 }

  /// The node stops.
  func close() {
    state.withLock { $0.isClosed = true }
    dismiss { _ in true }
  }

  // MARK: waiting

  /// nil if no snapshot is published, at the deadline, and after a cancellation.
  nonisolated(nonsending) func ask(until deadline: Int64) async -> ReadBasis? {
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
    if !wasAsking { gatherer.gather(send) }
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
  @Sendable private func send() {
    let isWanted: Bool = state.withLock { state in
      invariant(state.isAsking && state.asked.isEmpty, "no read gets the answer to a question that was asked before it began")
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
  private func answer(_ basis: ReadBasis?) {
    gatherer.resumeTasks { [self] in
      let (asked, asksAgain): ([Waiter], Bool) = state.withLock { state in
        state.isAsking = !state.next.isEmpty
        return (exchange(&state.asked, with: []), state.isAsking)
      }
      if asksAgain { gatherer.gather(send) }
      board.count(reads: asked.count)
      for waiter in asked { waiter.continuation.resume(returning: basis) }
    }
  }
}
