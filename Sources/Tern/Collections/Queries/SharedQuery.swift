internal import Synchronization

/// Evaluates a live query once for all consumers that observe the same query on one node.
///
/// It has no task of its own. A consumer that needs a result runs a *round* if nobody else does: it waits for a change,
/// and evaluates the query. The others wait for the end of that round. If the consumer leaves, another takes over. So
/// no work is done while nobody asks, and errors and cancellations stay with the task that has met them.
///
/// A consumer that has the latest result waits for a different one. Any other is new or slow, and the latest result may
/// be outdated by now. It waits for a round that begins after its call, and such a round does not wait for a change.
final class SharedQuery<Value: Record>: Sendable {
  struct Result: Sendable {
    /// Counts the results, from 1.
    let version: Int
    let rows: [RecordRow]
    /// The difference from the previous version.
    let update: LiveQuery<Value>.Update
  }

  private enum Step {
    case deliver(Result)
    case run(round: Int, isRequested: Bool)
    /// - Parameter interrupts: the present round may be waiting for a change, and must end
    case wait(WakeSignal, interrupts: Bool)
  }

  private struct State {
    var latest: Result?
    var isRunning: Bool = false
    /// Rounds are numbered from 1.
    var begunRound: Int = 0
    var completedRound: Int = 0
    /// A consumer needs the result of this round, or of a later one.
    var requestedRound: Int = 0
    var awaitingChange: [ObjectIdentifier: WakeSignal] = [:]
    var awaitingRound: [ObjectIdentifier: WakeSignal] = [:]

    mutating func step(seenVersion: Int, neededRound: Int) -> Step {
      let hasRound: Bool = completedRound >= neededRound
      if hasRound, let latest, latest.version != seenVersion { return .deliver(latest) }
      let isNewRequest: Bool = neededRound > requestedRound
      requestedRound = max(requestedRound, neededRound)
      guard isRunning else {
        isRunning = true
        begunRound += 1
        return .run(round: begunRound, isRequested: requestedRound > completedRound)
      }
      let signal: WakeSignal = WakeSignal()
      if hasRound {
        awaitingChange[ObjectIdentifier(signal)] = signal
      } else {
        awaitingRound[ObjectIdentifier(signal)] = signal
      }
      return .wait(signal, interrupts: isNewRequest)
    }

    /// Returns the signals of the consumers that can go on.
    ///
    /// - Parameter outcome: nil if the round has failed
    mutating func end(round: Int, with outcome: QueryObserver<Value>.Outcome?) -> [WakeSignal] {
      isRunning = false
      guard let outcome else { return [] }
      completedRound = round
      let served: [WakeSignal] = Array(exchange(&awaitingRound, with: [:]).values)
      guard let update: LiveQuery<Value>.Update = outcome.update else { return served }
      latest = Result(version: (latest?.version ?? 0) + 1, rows: outcome.rows, update: update)
      return served + exchange(&awaitingChange, with: [:]).values
    }
  }

  /// Only the consumer that runs a round uses it.
  private let evaluator: QueryObserver<Value>
  private let state: Mutex<State> = Mutex(State())
  private let key: SharedQueries.Key
  private let registry: SharedQueries

  init(evaluator: QueryObserver<Value>, key: SharedQueries.Key, in registry: SharedQueries) {
    self.evaluator = evaluator
    self.key = key
    self.registry = registry
  }

  deinit { registry.remove(ObjectIdentifier(self), for: key) }

  /// Returns a result other than the one that the consumer has; nil if the node has stopped.
  ///
  /// - Parameter seenVersion: 0 if the consumer has none
  nonisolated(nonsending) func result(after seenVersion: Int, on host: any RecordHost) async throws -> Result? {
    let neededRound: Int = state.withLock { $0.latest?.version == seenVersion ? 0 : $0.begunRound + 1 }
    defer { wakeSuccessor() }
    while true {
      try Task.checkCancellation()
      switch state.withLock({ $0.step(seenVersion: seenVersion, neededRound: neededRound) }) {
      case .deliver(let result): return result
      case .run(let round, let isRequested):
        guard try await run(round: round, isRequested: isRequested, on: host) else { return nil }
      case .wait(let signal, let interrupts):
        if interrupts { evaluator.requestRun(on: host) }
        await wait(for: signal)
      }
    }
  }

  /// Returns false if the node has stopped.
  private nonisolated(nonsending) func run(
    round: Int, isRequested: Bool, on host: any RecordHost
  ) async throws -> Bool {
    var outcome: QueryObserver<Value>.Outcome?
    defer { for signal in state.withLock({ $0.end(round: round, with: outcome) }) { signal.set() } }
    if isRequested { evaluator.requestRun(on: host) }
    outcome = try await evaluator.runOnce(on: host)
    return outcome != nil
  }

  private nonisolated(nonsending) func wait(for signal: WakeSignal) async {
    await withTaskCancellationHandler {
      await signal.wait()
    } onCancel: {
      signal.set()
    }
    guard Task.isCancelled else { return }
    state.withLock { state in
      state.awaitingChange[ObjectIdentifier(signal)] = nil
      state.awaitingRound[ObjectIdentifier(signal)] = nil
    }
  }

  /// Called when a consumer leaves. If others wait and no round is running, one of them must begin the next.
  private func wakeSuccessor() {
    let successor: WakeSignal? = state.withLock { state in
      state.isRunning ? nil : (state.awaitingRound.popFirst() ?? state.awaitingChange.popFirst())?.value
    }
    successor?.set()
  }
}
