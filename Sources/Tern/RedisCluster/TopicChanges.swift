internal import Synchronization
package import TernSharding

/// Tells one task which of some channels or keys of a Redis Cluster may have changed. Each counts as changed when the
/// server begins to report it, so nothing is missed by reading it after that. It unsubscribes when it is released.
package final class TopicChanges: Sendable {
  private struct State {
    var changed: Set<Int> = []
    var refusal: String?
    var waiter: FirstOutcome<Void>?
  }

  private final class Shared: Sendable { let state: Mutex<State> = Mutex(State()) }

  package let cluster: RedisClusterKeyspace
  private let shared: Shared = Shared()
  private let unsubscribe: @Sendable () -> Void

  package init(_ topics: [ServerSubscriptions.Topic], on cluster: RedisClusterKeyspace) {
    self.cluster = cluster
    unsubscribe = cluster.client.listen(to: topics) { [shared] position, event in
      let waiter: FirstOutcome<Void>? = shared.state.withLock { state in
        if case .refused(let reason) = event { state.refusal = reason } else { state.changed.insert(position) }
        return state.waiter.take()
      }
      waiter?.finish(())
    }
  }

  deinit { unsubscribe() }

  /// The positions of the topics that have changed since the last call; none after `limit`.
  ///
  /// - Throws: ``TernError/Code/refused``; `CancellationError`; ``TernError/Code/moved`` if the client is closed.
  package func next(within limit: Duration) async throws -> Set<Int> {
    let waiter: FirstOutcome<Void> = FirstOutcome()
    let waits: Bool = shared.state.withLock { state in
      state.waiter = waiter
      return state.changed.isEmpty && state.refusal == nil
    }
    try await cluster.pause(for: waits ? limit : .zero, or: waiter)
    return try shared.state.withLock { state in
      if let refusal: String = state.refusal { throw TernError(.refused, "a subscription is refused by \(refusal)") }
      defer { state.changed = [] }
      return state.changed
    }
  }
}
