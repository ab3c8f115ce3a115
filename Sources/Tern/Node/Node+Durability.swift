internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// How durable a write must be before the call returns.
  ///
  /// By default, a write in a cluster returns when it is committed, and a write on a single node when it is applied.
  /// With `appendfsync always`, the write is also synced to disk by then.
  public enum Durability: Hashable, Sendable {
    /// The call returns as soon as the write is applied. As with Redis, a failover can lose the write.
    case async
    /// The call returns when a quorum of the members holds the write, so that it survives
    /// any failover. A single node refuses the call.
    case quorum
    /// The call returns when the write is on disk, in the append-only file of the node that applied it. In a cluster
    /// with a quorum, the quorum must hold the write as well. With `appendfsync everysec`, this takes up to two
    /// seconds. With `appendfsync no`, the call is refused.
    case disk
    /// The node's own setting decides: ``quorum`` if the node has a quorum, otherwise ``async``. Use it in code
    /// that runs on a single node as well as in a cluster.
    case configured
  }

  /// For calls that ask for a quorum on a node that has none.
  package static let noQuorum = TernError(
    .refused, "this node is not in a quorum: use .async or .configured, or give it a cluster")

  /// Runs `body` under the lock, on the caller's thread. Returns when no failover can undo what it has read.
  nonisolated(nonsending) func readDurably<Value>(
    until end: ContinuousClock.Instant, _ body: (NodeCore, _ now: Int64) throws -> Value
  ) async throws -> Value {
    let outcome: FirstOutcome<WriteOutcome?> = FirstOutcome()
    let value: Value = try await whenUnlocked(until: end) {
      try check(HostThread.current)
      return try reads.withNode { core, now in
        let waitsForQuorum: Bool = core.offersQuorum
        if waitsForQuorum, let refusal = core.quorumRefusal {
          throw refusal.code == "NOLEADER" ? TernError(.refused, refusal.line) : Self.noQuorum
        }
        do {
          if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw refusal }
          let value: Value = try body(core, now)
          let limit: Int64 = core.steadyTime + max(0, (end - clock.now).wholeMilliseconds)
          if waitsForQuorum {
            core.awaitDurability(until: limit) { outcome.finish($0) }
          } else {
            outcome.finish(.durable)
          }
          return value
        } catch let error as CommandError {
          throw TernError(error)
        }
      }
    }
    let ending: WriteOutcome? = await withTaskCancellationHandler {
      await withCheckedContinuation { outcome.resume($0) }
    } onCancel: {
      outcome.finish(nil)
    }
    switch ending {
    case .durable?: return value
    case .uncertain(let line)?: throw TernError(.outcomeUnknown, line)
    case nil: throw CancellationError()
    }
  }
}
