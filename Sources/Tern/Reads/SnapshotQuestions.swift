internal import Synchronization
internal import TernDrivers
internal import TernNode

/// Drives the `QuestionRounds` of a real `Node`. It suspends a follower's reads while they wait for the leader's commit
/// offset, sends their shared question from the main loop, and resumes them with a snapshot. The mutex `state` guards
/// the waiting reads.
final class SnapshotQuestions: Sendable {
  private struct Waiter {
    let id: Int
    let deadline: Int64
    let continuation: UnsafeContinuation<ReadBasis?, Never>
  }

  private struct State {
    var rounds: QuestionRounds<Waiter> = QuestionRounds()
    var isClosed: Bool = false
  }

  private let host: NodeHost
  private let board: SnapshotBoard
  private let gatherer: TaskGatherer
  private let alarm: DeadlineAlarm
  private let lastID: Atomic<Int> = Atomic(0)
  private let state: Mutex<State> = Mutex(State())

  init(_ host: NodeHost, gatherer: TaskGatherer) {
    self.host = host
    self.gatherer = gatherer
    alarm = DeadlineAlarm(host.clock)
    board = host.withCore { $0.program.snapshots.board }
  }

  private var now: Int64 { host.clock.monotonicNanoseconds() / 1_000_000 }

  /// Called when the node stops. Resumes all waiting reads without a snapshot, and rejects later reads.
  func close() {
    state.withLock { $0.isClosed = true }
    dismiss { _ in true }
  }

  // MARK: waiting

  /// Asks the leader for its commit offset, and returns a snapshot that includes that offset. Returns nil if no
  /// snapshot is published, the deadline passes, or the task is cancelled.
  nonisolated(nonsending) func ask(until deadline: Int64) async -> ReadBasis? {
    let id: Int = lastID.wrappingAdd(1, ordering: .relaxed).newValue
    return await withTaskCancellationHandler {
      await withUnsafeContinuation { add(Waiter(id: id, deadline: deadline, continuation: $0)) }
    } onCancel: {
      dismiss { $0.id == id }
    }
  }

  private func add(_ waiter: Waiter) {
    let isDue: Bool? = state.withLock { state in
      guard !state.isClosed, !Task.isCancelled else { return nil }
      return state.rounds.add(waiter)
    }
    guard let isDue else { return waiter.continuation.resume(returning: nil) }
    gatherer.noteCaller()
    if isDue { gatherer.gather(send) }
    alarm.set(for: waiter.deadline, expire)
  }

  private func dismiss(where isOver: @Sendable (Waiter) -> Bool) {
    let dismissed: [Waiter] = state.withLock { $0.rounds.remove(where: isOver) }
    for waiter in dismissed { waiter.continuation.resume(returning: nil) }
  }

  @Sendable private func expire() {
    dismiss { [now] in $0.deadline <= now }
    if let next: Int64 = state.withLock({ $0.rounds.waiters.map(\.deadline).min() }) { alarm.set(for: next, expire) }
  }

  // MARK: asking the leader

  /// Sends one question to the leader for all waiting reads. Runs on the main loop.
  @Sendable private func send() {
    guard state.withLock({ $0.rounds.send() }) else { return }
    host.withCore { core in
      guard let relay: Relay = core.relay else { return answer(nil) }
      relay.askForSnapshot { [weak self] in self?.answer($0) }
    }
  }

  /// Resumes the reads that waited for the open question, and schedules the next question if more reads are waiting.
  /// Called under the node's lock.
  private func answer(_ basis: ReadBasis?) {
    gatherer.resumeTasks { [self] in
      let (asked, asksAgain): ([Waiter], Bool) = state.withLock { state in
        let asked: [Waiter] = state.rounds.answer()
        return (asked, state.rounds.isDue)
      }
      if asksAgain { gatherer.gather(send) }
      board.count(reads: asked.count)
      for waiter in asked { waiter.continuation.resume(returning: basis) }
    }
  }
}
