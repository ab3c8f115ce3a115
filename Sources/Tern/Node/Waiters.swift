internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Everything that waits for the node, and must be told when it stops.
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
  /// The tasks that wait for elements.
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
