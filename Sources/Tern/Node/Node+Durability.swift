internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// How durable a write must be before the call returns.
  public enum Durability: Hashable, Sendable {
    /// The change is applied. As with Redis, a failover can lose it.
    case async
    /// A quorum of the members holds it (`tern-durability quorum`): it survives any failover.
    case quorum
    /// The write is on the disk, in the append only file of the node that applied it, and a quorum holds it where there is one. With
    /// `appendfsync everysec` that takes up to two seconds. With `appendfsync no` the call is refused.
    case disk
    /// The node's own setting: ``quorum`` with `tern-durability quorum`, otherwise ``async``. For code that runs on a single node as well
    /// as in a cluster.
    case configured
  }

  /// For calls that ask for a quorum on a node that has none.
  package static let noQuorum = TernError(.refused, "this node is not in a quorum: use .async or .configured, or give it a cluster")

  /// Writes as `write` does, on the caller's thread, and returns when the write is as durable as asked for.
  ///
  /// - Parameter durability: ``Durability/quorum`` needs a node that leads a quorum, ``Durability/disk`` one that appends to a file.
  /// - Throws: the errors of `write`. ``TernError/Code/refused``: this node cannot promise that, and nothing was
  ///   applied. ``TernError/Code/outcomeUnknown``: the write was applied here but may not survive, as no quorum held it within
  ///   `tern-quorum-timeout`, or the disk took longer than ten seconds.
  @discardableResult
  public nonisolated(nonsending) func write<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    try await enterDurably(
      writes: true, durability, isUndoable: true, until: nil, CallSite(fileID, line)
    ) { core in
      try checkingSlots(CallSite(fileID, line)) { watch in
        let writer = try Writer(core.engine, database, coder: coder, watch: watch)
        return try body(writer)
      }
    } after: {
      $1
    }
  }

  /// As ``write(database:durability:fileID:line:_:)``, and also returns the log's position after the write. With
  /// ``ReadConsistency/after(_:)`` any node of the cluster shows what was written.
  public nonisolated(nonsending) func writeWithToken<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, token: ConsistencyToken) {
    try await enterDurably(
      writes: true, durability, isUndoable: true, until: nil, CallSite(fileID, line)
    ) { core in
      try checkingSlots(CallSite(fileID, line)) { watch in
        let writer = try Writer(core.engine, database, coder: coder, watch: watch)
        return try body(writer)
      }
    } after: { core, value in
      (value, ConsistencyToken(core.notePosition()))
    }
  }

  /// Reads as ``read(database:fileID:line:_:)`` does, and returns when no failover can undo what was read. Without `durability`, a read is
  /// local: on a leader it may see writes that are not acknowledged yet, and on a follower it may be out of date.
  /// ``read(_:within:database:fileID:line:_:)`` works on followers too.
  ///
  /// - Throws: the errors of ``read(database:fileID:line:_:)``; ``TernError/Code/refused`` if this node does not lead a quorum,
  ///   ``TernError/Code/outcomeUnknown`` if no quorum has confirmed in time that it still does.
  public nonisolated(nonsending) func read<Value: Sendable>(
    database: Int = 0, durability: Durability, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await enterDurably(
      writes: false, durability, isUndoable: false, until: nil, CallSite(fileID, line)
    ) { core in
      try checkingSlots(CallSite(fileID, line)) { watch in
        let reader = try Reader(core.engine, database, coder: coder, watch: watch)
        return try body(reader)
      }
    } after: {
      $1
    }
  }

  /// Runs `body` as one transaction under the lock, on the caller's thread. Returns when everything that it wrote or read is as durable as
  /// required.
  ///
  /// - Parameters:
  ///   - durability: nil: as for a client that does not ask.
  ///   - end: nil: the quorum has `tern-quorum-timeout`, and the disk ten seconds.
  ///   - after: makes the result, under the lock, after everything is logged.
  nonisolated(nonsending) func enterDurably<Value, Outcome: Sendable>(
    writes: Bool, _ durability: Durability?, isUndoable: Bool, until end: ContinuousClock.Instant?, _ site: CallSite?,
    _ body: (NodeCore) throws -> Value, after: (NodeCore, Value) -> Outcome
  ) async throws -> Outcome {
    try check(HostThread.current)
    if writes {
      // As `enterCoreToWrite`, without holding a thread.
      for pause in NodeHost.lagPauses where host.withCore({ $0.delaysWriters(awaitingQuorum: durability != .async) }) {
        try await clock.sleep(for: .milliseconds(pause))
      }
    }
    let tokens: WriteTokens? = writes ? WriteTokens.current : nil
    return try await withCheckedThrowingContinuation { continuation in
      var held: Int64 = 0
      defer { if let site { closures.note(held, site) } }
      do {
        try check(HostThread.current)
        let now = host.clock.wallMilliseconds()
        try host.withCore { core in
          let waitsForQuorum = durability == .quorum || durability != .async && core.offersQuorum
          if waitsForQuorum, let refusal = core.quorumRefusal {
            guard refusal.code == "NOLEADER" else { throw Self.noQuorum }
            throw TernError(writes ? .readOnly : .refused, refusal.line)
          }
          let waitsForDisk = durability == .disk && writes
          if waitsForDisk, let refusal = core.diskRefusal { throw TernError(.refused, refusal.line) }
          host.holder.store(HostThread.current, ordering: .relaxed)
          defer { host.holder.store(0, ordering: .relaxed) }
          let value = try closures.timed(&held) {
            try core.transact(writes: writes, isUndoable: isUndoable, awaitsQuorum: waitsForQuorum, now: now) { _ in try body(core) }
          }
          let outcome = after(core, value)
          let token: ConsistencyToken? = tokens == nil ? nil : ConsistencyToken(core.notePosition())
          let finish: @Sendable (WriteOutcome) -> Void = { result in
            switch result {
            case .durable:
              if let token { tokens?.note(token) }
              continuation.resume(returning: outcome)
            case .uncertain(let line): continuation.resume(throwing: TernError(.outcomeUnknown, line))
            }
          }
          let limit = end.map { now + max(0, ($0 - clock.now).wholeMilliseconds) }
          let diskLimit = limit ?? now + DiskWait.millisecondsMax
          guard waitsForQuorum else {
            // With `appendfsync always`, writes are acknowledged only when they are on the disk.
            let waits = waitsForDisk || writes && durability != .async && core.syncsAlways
            return waits ? core.awaitDisk(until: diskLimit, finish) : finish(.durable)
          }
          core.awaitDurability(until: limit ?? .max) { [unowned core] result in
            guard waitsForDisk, result == .durable else { return finish(result) }
            core.awaitDisk(until: diskLimit, finish)
          }
        }
        if writes { host.logAdvanced() }
      } catch let error as CommandError {
        continuation.resume(throwing: refusal(error))
      } catch {
        continuation.resume(throwing: error)
      }
    }
  }
}
