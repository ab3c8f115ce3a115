internal import Synchronization
internal import TernDrivers
internal import TernEngine
package import TernNode

/// How fresh a read must be; see ``Node/read(_:within:database:fileID:line:_:)``.
public enum ReadConsistency: Hashable, Sendable {
  /// The node's current data. On a follower they may be arbitrarily old. On a leader they may include writes that are not acknowledged yet.
  /// Sends nothing, like ``Node/read(database:fileID:line:_:)``.
  case local
  /// At least everything that was acknowledged until that long ago, and perhaps writes that are not acknowledged yet. A follower asks the
  /// leader once in that time, however many reads there are.
  case atMost(behind: Duration)
  /// Linearizable: includes everything that was acknowledged before the read began, and, with `tern-durability quorum`, nothing that a
  /// failover can undo. A follower asks the leader, and then reads its own data. Without a quorum, a primary that was deposed
  /// and does not know it yet can give a wrong answer.
  case leader
  /// Everything up to a ``ConsistencyToken``, for instance your own writes, and perhaps writes that are not acknowledged yet. Sends
  /// nothing.
  case after(ConsistencyToken)

  /// What a follower asks of its relay before it reads; nil if it needs no leader.
  package var firstRequest: ProgramCall.Request? {
    switch self {
    case .local, .after: nil
    case .atMost(let age): .catchUp(behind: age.wholeNanoseconds / 1_000_000)
    case .leader: .catchUp(behind: 0)
    }
  }
}

/// The leader's position when it was last asked.
struct LeaderSight: Hashable {
  var position: HistoryPosition
  /// The history that the leader's continues, and up to where.
  var former: HistoryPosition?
  /// When it was asked, by the monotonic clock.
  var askedAt: Int64
}

extension Node {
  /// Reads one consistent state of this node's data, as soon as they are fresh enough.
  ///
  /// - Parameters:
  ///   - limit: how long that may take; nil: ``Configuration/leaderTimeout``.
  ///   - body: runs on one thread, under the node's lock: keep it short.
  /// - Throws: the errors of ``read(database:fileID:line:_:)``; ``TernError/Code/stale`` if the data did not become fresh enough in time
  ///   (no leader, a broken link, or a token for writes that a failover has lost).
  public nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, within limit: Duration? = nil, database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    try await read(consistency, limit: limit ?? leaderTimeout, timeLeft: limit, database: database, at: CallSite(fileID, line), body)
  }

  /// - Parameter timeLeft: nil for all of `limit`, and for a local read without one
  nonisolated(nonsending) func read<Value: Sendable>(
    _ consistency: ReadConsistency, limit: Duration, timeLeft: Duration?, database: Int, at site: CallSite,
    _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    func transaction(_ core: NodeCore) throws -> Value {
      try checkingOwnData("read", site) { watch in
        let reader = try Reader(core.engine, database, coder: coder, watch: watch)
        return try body(reader)
      }
    }
    if case .local = consistency {
      return try await whenUnlocked(until: timeLeft.map(clock.after)) { try readExclusively(at: site, transaction) }
    }
    let end = clock.after(timeLeft ?? limit)
    var reason = "the data of this node are not recent enough"
    while true {
      try Task.checkCancellation()
      do {
        if let value = try await fresh(consistency, site, until: end, transaction) { return value }
      } catch let error as TernError where error.code == .unavailable || error.code == .loading || NotLeading.isSaid(by: error.message) {
        reason = error.message
        try await clock.sleep(for: .milliseconds(10))
      }
      guard clock.now < end else {
        throw TernError(.stale, "the data of this node did not become recent enough within \(limit): \(reason)")
      }
    }
  }

  /// One attempt. Nil, after a wait, if another is worthwhile.
  private nonisolated(nonsending) func fresh<Value: Sendable>(
    _ consistency: ReadConsistency, _ site: CallSite, until end: ContinuousClock.Instant, _ body: (NodeCore) throws -> Value
  ) async throws -> Value? {
    let role: ReaderRole = try await whenUnlocked(until: end) { try enterCoreTyped(refuses: false) { ReaderRole($0) } }
    if role.isRelayed, !role.leads, let request: ProgramCall.Request = consistency.firstRequest {
      try await relay(request, until: end)
      let read: (value: Value, position: HistoryPosition) = try await whenUnlocked(until: end) {
        try readExclusively(at: site) { (try body($0), $0.position) }
      }
      if consistency == .leader { try await relay(.commit(read.position), until: end) }
      return read.value
    }
    switch consistency {
    case .local: return nil
    case .after(let token):
      switch try await whenUnlocked(until: end, { try attempt(site, if: { $0.includes(token.position) }, body) }) {
      case .done(let value, _): return value
      case .behind(let position, let signal):
        // The history's name is no longer known here. Writes that a quorum acknowledged are in every later history.
        let isForeign = position.offset >= token.position.offset || role.leads
        if isForeign, role.hasQuorum { return try await fresh(.leader, site, until: end, body) }
        if role.leads {
          throw TernError(.stale, "the token belongs to another history than this node's data: a failover may have lost its write")
        }
        await movement(signal)
        return nil
      }
    case .atMost(let age):
      if role.leads { return try await confirmed(site, role.hasQuorum, until: end, body) }
      let sight: LeaderSight
      let oldest = host.clock.monotonicNanoseconds() - age.wholeNanoseconds
      if let known = reads.leaderSight.withLock({ $0 }), known.askedAt > oldest {
        sight = known
      } else {
        sight = try await look(until: end)
      }
      if let read = try await reached(sight.position, site, until: end, body) { return read.value }
      // The information may belong to an abandoned history, and would otherwise be used until it is too old.
      reads.leaderSight.withLock { known in if known == sight { known = nil } }
      return nil
    case .leader:
      if role.leads { return try await confirmed(site, role.hasQuorum, until: end, body) }
      let sight = try await look(until: end)
      guard let read = try await reached(sight.position, site, until: end, body) else { return nil }
      guard role.hasQuorum, read.position != sight.position, read.position.offset > sight.position.offset else { return read.value }
      // The data may include writes that the leader has not committed. The leader's next reply confirms all of them.
      let later = try await look(until: end)
      return later.position.replid == read.position.replid && later.position.offset >= read.position.offset ? read.value : nil
    }
  }

  private func relay(_ request: ProgramCall.Request, until end: ContinuousClock.Instant) async throws(TernError) {
    let left: Int64 = max(1, (end - clock.now).wholeMilliseconds)
    guard case .failure(let failure) = await PendingCall.relay(request, from: self, withinMilliseconds: left) else { return }
    throw TernError(.unavailable, failure.reason)
  }

  /// This node leads. The quorum, if there is one, must confirm that.
  private nonisolated(nonsending) func confirmed<Value: Sendable>(
    _ site: CallSite, _ isQuorum: Bool, until end: ContinuousClock.Instant, _ body: (NodeCore) throws -> Value
  ) async throws -> Value? {
    do {
      return try await readDurably(isQuorum ? .quorum : .async, until: end, site, body)
    } catch let error as TernError where error.isOutcomeUnknown {
      return nil
    }
  }

  /// The position of a leader that is asked without the relay: at least everything that it had acknowledged when it was asked.
  func look(until end: ContinuousClock.Instant) async throws -> LeaderSight {
    let askedAt = host.clock.monotonicNanoseconds()
    let left = end - clock.now
    guard left > .zero else { throw TernError(.unavailable, "the time limit has passed") }
    let replies = try await leader(within: left).perform(ForwardedBatch(Self.questions, self)).replies
    // The second command is a read of data. Its reply comes when the first reply's position is committed, from a leader that holds its
    // lease.
    for reply in replies { _ = try reply.get() }
    guard let text = try replies.first?.get().string, let token = ConsistencyToken(info: text) else {
      throw TernError(.unavailable, "the leader did not report its position")
    }
    let sight = LeaderSight(position: token.position, former: HistoryPosition(formerIn: text), askedAt: askedAt)
    reads.leaderSight.withLock { known in if known.map({ $0.askedAt < askedAt }) ?? true { known = sight } }
    return sight
  }

  private static let questions: [KeyspaceRequest] = [KeyspaceRequest("INFO").word("REPLICATION"), KeyspaceRequest("EXISTS").word("")]

  private nonisolated(nonsending) func reached<Value: Sendable>(
    _ position: HistoryPosition, _ site: CallSite, until end: ContinuousClock.Instant, _ body: (NodeCore) throws -> Value
  ) async throws -> (value: Value, position: HistoryPosition)? {
    while true {
      try Task.checkCancellation()
      switch try await whenUnlocked(until: end, { try attempt(site, if: { $0.includes(position) }, body) }) {
      case .done(let value, let position): return (value, position)
      case .behind(let own, let signal):
        await movement(signal)
        // The target position stays the same, or the node would never catch up with a busy leader. If it belongs to another history, the
        // leader is asked again.
        if own.replid != position.replid || clock.now >= end { return nil }
      }
    }
  }

  // MARK: waiting for the stream

  /// Runs `body` as a read, while no other thread reads.
  func readExclusively<Value>(at site: CallSite, _ body: (NodeCore) throws -> Value) throws -> Value {
    try attempt(site, if: { _ in true }, body).value()
  }

  /// Runs `body` if the data are fresh enough, under the same lock.
  private func attempt<Value>(
    _ site: CallSite, if condition: (NodeCore) -> Bool, _ body: (NodeCore) throws -> Value
  ) throws -> ReadAttempt<Value> {
    let thread = HostThread.current
    try check(thread)
    let now = host.clock.wallMilliseconds()
    var held: Int64 = 0
    defer { closures.note(held, site) }
    do {
      return try host.withCore { core in
        guard condition(core) else {
          let signal = WakeSignal()
          core.program.positions.awaitMovement { signal.set() }
          return .behind(core.position, signal)
        }
        host.holder.store(thread, ordering: .relaxed)
        defer { host.holder.store(0, ordering: .relaxed) }
        let value = try closures.timed(&held) {
          try core.transact(writes: false, isUndoable: false, now: now) { _ in try body(core) }
        }
        return .done(value, core.position)
      }
    } catch let error as CommandError {
      throw TernError(error)
    }
  }

  /// Returns when the data may have changed, after a tenth of a second at most, or when the node stops or the task is cancelled.
  func movement(_ signal: WakeSignal) async {
    guard let waiter = waiters.add({ _ in signal.set() }) else { return }
    defer { waiters.remove(waiter) }
    await withTaskCancellationHandler {
      await signal.wait()
    } onCancel: {
      signal.set()
    }
  }
}

/// The facts about a node that decide how it confirms a read.
private struct ReaderRole {
  let leads: Bool
  let hasQuorum: Bool
  let isRelayed: Bool

  init(_ core: NodeCore) {
    leads = core.leaderPlace == .here
    hasQuorum = core.offersQuorum
    isRelayed = core.relay?.carriesProgram == true
  }
}

private enum ReadAttempt<Value> {
  case done(Value, HistoryPosition)
  /// `signal` is set when the data have changed.
  case behind(HistoryPosition, WakeSignal)

  func value() throws(TernError) -> Value {
    guard case .done(let value, _) = self else { throw TernError(.stale, "the data of this node are not recent enough") }
    return value
  }
}

extension HistoryPosition {
  /// From `INFO replication`: the history that the node's own continues; nil if it is the first.
  fileprivate init?(formerIn text: String) {
    var id: String?
    var next: Int64?
    for line in text.split(whereSeparator: \.isNewline) {
      if line.hasPrefix("master_replid2:") { id = String(line.dropFirst(15)) }
      // The offset of the first byte that the two histories do not share.
      if line.hasPrefix("second_repl_offset:") { next = Int64(line.dropFirst(19)) }
    }
    guard let id, let next, next > 0 else { return nil }
    self.init(replid: id, offset: next - 1)
  }
}

/// Callers may pass any duration, such as `.seconds(Int64.max)` for no limit. Sums with it must not overflow.
extension Duration {
  /// 63 years.
  static let longest = Duration.seconds(2_000_000_000)

  /// Between zero and the longest supported duration.
  var wholeNanoseconds: Int64 {
    let (seconds, attoseconds) = max(.zero, min(self, .longest)).components
    return seconds * 1_000_000_000 + attoseconds / 1_000_000_000
  }
}
