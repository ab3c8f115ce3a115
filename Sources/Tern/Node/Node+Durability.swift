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
    /// The call returns when a quorum of the members holds the write (`tern-durability quorum`), so that it survives
    /// any failover. A single node refuses the call.
    case quorum
    /// The call returns when the write is on disk, in the append-only file of the node that applied it. In a cluster
    /// with a quorum, the quorum must hold the write as well. With `appendfsync everysec`, this takes up to two
    /// seconds. With `appendfsync no`, the call is refused.
    case disk
    /// The node's own setting decides: ``quorum`` with `tern-durability quorum`, otherwise ``async``. Use it in code
    /// that runs on a single node as well as in a cluster.
    case configured
  }

  /// For calls that ask for a quorum on a node that has none.
  package static let noQuorum = TernError(
    .refused, "this node is not in a quorum: use .async or .configured, or give it a cluster")

  /// Runs `body` as one transaction, on the caller's thread, and returns when its changes are as durable as
  /// `durability` requires.
  ///
  /// Use `keyspace.with(durability:).transaction { … }` instead. It also works on a follower, and is applied once
  /// through a failover. Its closure may run again, so the closure must have no side effects.
  ///
  /// - Parameter durability: ``Durability/quorum`` needs a node that leads a quorum. ``Durability/disk`` needs a node
  ///   with an append-only file.
  /// - Throws: the errors of `write`. ``TernError/Code/refused``: this node cannot provide the durability, and nothing
  ///   was applied. ``TernError/Code/outcomeUnknown``: the write was applied here but may not survive, because no
  ///   quorum held it within `tern-quorum-timeout`, or the disk took longer than ten seconds.
  @available(*, deprecated, message: "use transaction(durability:) { db in … }, which also works on a follower")
  @discardableResult
  public nonisolated(nonsending) func write<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await writeHere(database, durability, wantsToken: false, CallSite(fileID, line), body).value
  }

  /// Runs `body` as one transaction, waits for `durability`, and returns the result with a token for the log's position
  /// after the write. A read with ``ReadConsistency/after(_:)`` and that token sees the write on any node of the
  /// cluster. The errors are those of ``write(database:durability:fileID:line:_:)``.
  ///
  /// Use the calls of a ``TernKeyspace`` instead, whose reads see all writes that have returned. If you still need a
  /// token, make the calls within `ConsistencyToken.ofWrites { … }`.
  @available(
    *, deprecated, message: "use transaction(durability:), within ConsistencyToken.ofWrites if you need the token"
  )
  public nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken) {
    let (value, position): (Value, HistoryPosition?) = try await writeHere(
      database, durability, wantsToken: true, CallSite(fileID, line), body)
    return (value, ConsistencyToken(try Node.result(position)))
  }

  private nonisolated(nonsending) func writeHere<Value>(
    _ database: Int, _ durability: Durability, wantsToken: Bool, _ site: CallSite,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, position: HistoryPosition?) {
    try await awaitStart()
    try check(HostThread.current)
    if closures.obstacles.isOn { closures.obstacles.noteOwnData("write", at: site) }
    var options = CommitOptions(database: database, limit: .longest, durability: durability)
    options.runsOnce = true
    options.wantsToken = wantsToken
    // The write is applied, and only the next sync is missing.
    if durability == .disk { options.cancellation = .endsUnsentCall }
    // Programs clean up with this call after their task was cancelled.
    if Task.isCancelled { options.cancellation = .isIgnored }
    do { return try await leader.commitClosure(options, at: site, body: body) } catch let error as TernError
      where error.serverCode == "READONLY"
    {
      throw try await whenUnlocked { refusal(CommandError(error.message)) }
    }
  }

  /// Runs `body` on one consistent state, and returns when the data that it read are as durable as `durability`
  /// requires. With a quorum, no failover can undo them then. In contrast, ``read(database:fileID:line:_:)`` is local:
  /// on a leader it may see writes that are not acknowledged yet, and on a follower it may be out of date.
  /// ``read(_:within:database:fileID:line:_:)`` works on followers too.
  ///
  /// Use `keyspace.read { … }` instead, which also works on a follower. In place of `.async`, give the
  /// keyspace the consistency ``ReadConsistency/local``.
  ///
  /// - Throws: the errors of ``read(database:fileID:line:_:)``; ``TernError/Code/refused`` if this node does not lead a
  ///   quorum; ``TernError/Code/outcomeUnknown`` if no quorum has confirmed in time that this node still leads.
  @available(*, deprecated, message: "use keyspace.read { db in … }, with(consistency: .local) instead of .async")
  public nonisolated(nonsending) func read<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    let snapshot: PublishedSnapshot = try await readDurably(durability, until: nil) { core, _ in
      core.takePresent().snapshot
    }
    var value: Value?
    var target = ReadTarget(database: database, site: CallSite(fileID, line))
    target.isAwaited = false
    if let error: any Error = reads.context.evaluate(
      snapshot, target: target, needs: ReadNeeds(), on: reads, { value = try body($0) }
    )
    .error {
      throw error
    }
    return try Node.result(value)
  }

  /// Runs `body` under the lock, on the caller's thread. Returns when everything that it has read is as durable as
  /// required.
  ///
  /// - Parameters:
  ///   - durability: nil: as for a client that does not ask.
  ///   - end: nil: the quorum has `tern-quorum-timeout`.
  nonisolated(nonsending) func readDurably<Value>(
    _ durability: Durability?, until end: ContinuousClock.Instant?, _ body: (NodeCore, _ now: Int64) throws -> Value
  ) async throws -> Value {
    let outcome: FirstOutcome<WriteOutcome?> = FirstOutcome()
    let value: Value = try await whenUnlocked(until: end) {
      try check(HostThread.current)
      return try reads.withNode { core, now in
        let waitsForQuorum: Bool = durability == .quorum || durability != .async && core.offersQuorum
        if waitsForQuorum, let refusal = core.quorumRefusal {
          throw refusal.code == "NOLEADER" ? TernError(.refused, refusal.line) : Self.noQuorum
        }
        do {
          if let refusal: CommandError = core.hostRefusal(writes: false, now: now) { throw refusal }
          let value: Value = try body(core, now)
          let limit: Int64 = end.map { core.steadyTime + max(0, ($0 - clock.now).wholeMilliseconds) } ?? .max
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
