internal import Synchronization

/// Lets the program's commands on one slot run one after the other in this process. Side by side, each would change the keys of the others,
/// and all but one would have to begin again.
final class SlotTurns: Sendable {
  /// Those that wait, by slot. A slot is here while one has its turn.
  private let waiting = Mutex<[Int: [CheckedContinuation<Void, Never>]]>([:])

  /// Returns when it is the caller's turn. `end` must follow.
  nonisolated(nonsending) func begin(_ slot: Int) async {
    await withCheckedContinuation { continuation in
      let isFree = waiting.withLock { waiting in
        if waiting[slot] == nil {
          waiting[slot] = []
          return true
        }
        waiting[slot]?.append(continuation)
        return false
      }
      if isFree { continuation.resume() }
    }
  }

  func end(_ slot: Int) {
    let next = waiting.withLock { waiting -> CheckedContinuation<Void, Never>? in
      guard let others = waiting[slot], !others.isEmpty else {
        waiting[slot] = nil
        return nil
      }
      return waiting[slot]?.removeFirst()
    }
    next?.resume()
  }
}
