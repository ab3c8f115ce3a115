internal import TernEngine
internal import TernIndex
internal import TernNode

/// The attempts at one transaction. It has no I/O of its own: a node and a simulated instance drive it as a `TransactionHost`.
///
/// On the leader, the closure runs once. A follower rehearses it on its own data, and sends what it has read and written as a `Commit`. An
/// error of the closure is validated like a result, since it may come from old data.
struct TransactionRun<Value> {
  /// Between attempts that got no verdict, in milliseconds.
  private static var pauses: [Int] { [2, 5, 10, 20, 50, 100] }

  private let host: any TransactionHost
  private let site: CallSite
  private let newID: NewID?
  private let checksSlots: Bool
  private let limit: Duration
  private let end: Duration
  private var receipt: Receipt
  /// Of the present attempt, and of those that may have been applied.
  private var results: [Int: Result<Value, any Error>] = [:]
  /// Why an attempt may have been applied.
  private var doubt: String?
  /// The turn that it holds since its first conflict.
  private var turn: Int?
  /// How long the last attempt took, if it got a verdict.
  private var lastAttempt: Duration = .zero
  /// The present attempt writes its receipt.
  private var leavesReceipt: Bool = false

  /// - Parameters:
  ///   - checksSlots: false for a batch of calls that would be separate on a Redis Cluster
  ///   - prepare: runs before each attempt, without the lock
  static nonisolated(nonsending) func perform(
    on host: any TransactionHost, at site: CallSite, using newID: NewID? = nil, checksSlots: Bool = true,
    preparing prepare: () -> Void = {},
    _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var run: TransactionRun = TransactionRun(host, site, newID, checksSlots: checksSlots)
    defer {
      host.transactions.giveBack(run.receipt)
      run.turn.map(host.transactions.turns.end)
    }
    let result: Result<Value, any Error>
    do { result = try await run.attempts(prepare, body) } catch {
      guard let doubt: String = run.doubt, (error as? TernError)?.message != doubt else { throw error }
      throw TernError(.outcomeUnknown, "\(doubt), and the transaction could not find out: \(error)")
    }
    return try result.get()
  }

  private init(_ host: any TransactionHost, _ site: CallSite, _ newID: NewID?, checksSlots: Bool) {
    self.checksSlots = checksSlots
    self.host = host
    self.newID = newID
    self.site = site
    limit = max(.zero, min(host.timeLimit, .longest))
    end = host.uptime + limit
    receipt = host.transactions.receipt(within: limit)
  }

  private var timeLeft: Duration { max(.zero, end - host.uptime) }

  /// See `Commit.patience`. One that waits for its turn in this process must not hold others up.
  private var patience: Int { turn == nil ? 0 : 250 + 3 * Int(lastAttempt.wholeMilliseconds) }

  private nonisolated(nonsending) mutating func attempts(
    _ prepare: () -> Void, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Result<Value, any Error> {
    var failures: Int = 0
    while true {
      try Task.checkCancellation()
      prepare()
      receipt.attempt += 1
      leavesReceipt = false
      let obstacle: TernError
      var pause: Int = 0
      do {
        let start: Duration = host.uptime
        let verdict: Verdict = try await host.leads ? lead(body) : follow(body)
        lastAttempt = host.uptime - start
        switch verdict {
        case .done(let attempt):
          guard let result: Result<Value, any Error> = results[attempt] else { throw TernError(.other, "'\(receipt.key)' was overwritten") }
          return result
        case .conflict(let key):
          obstacle = await queue(for: key)
          // It has waited for a sync, which says nothing about the next attempt.
          if key.isEmpty { lastAttempt = .zero }
          // The follower's clock may differ, or its link may be down.
          if receipt.attempt - receipt.first > 2 { pause = 1 }
        case .reserved(let key):
          obstacle = await queue(for: key)
          pause = 1
        }
        results[receipt.attempt] = nil
      } catch let error as TernError {
        obstacle = try survive(error)
        lastAttempt = .zero
        pause = Self.pauses[min(failures, Self.pauses.count - 1)]
        failures += 1
      }
      // An attempt that the time limit cuts off would have an unknown outcome.
      guard timeLeft > .milliseconds(pause) + min(lastAttempt * 3, limit / 4) else { throw obstacle }
      if pause > 0 { try await host.pause(for: .milliseconds(pause)) }
    }
  }

  /// Throws the error unless another attempt may get past it. Returns the one for when the time is over.
  private mutating func survive(_ error: TernError) throws(TernError) -> TernError {
    if error.isOutcomeUnknown, leavesReceipt {
      doubt = error.message
      guard error.serverCode != "NOPERM" else { throw error }
      return error
    }
    results[receipt.attempt] = nil
    guard error.serverCode != "NOPERM" else { throw TernError(line: error.message.hasPrefix("NOPERM") ? error.message : "NOPERM \(error)") }
    guard error.code == .outcomeUnknown || error.code == .unavailable || error.mayPass || NotLeading.isSaid(by: error.message) else {
      throw error
    }
    if error.code == .unavailable { return error }
    return TernError(.unavailable, "no leader took the transaction within \(limit), and nothing was applied: \(error.message)")
  }

  /// Waits for its turn among this process's transactions on the key. Returns the error for when the time is over.
  private nonisolated(nonsending) mutating func queue(for key: Bytes) async -> TernError {
    if turn == nil {
      await host.transactions.turns.begin(key.hashValue)
      turn = key.hashValue
    }
    let cause: String = key.isEmpty ? "this instance's data were out of date" : "others wrote '\(key)'"
    return TernError(.conflict, "the transaction did not commit within \(limit), and nothing was applied: \(cause)")
  }

  // MARK: one attempt

  /// Runs the closure, and keeps its result. Returns whether its changes stay.
  ///
  /// - Throws: an error of the closure that only says that this instance is not ready.
  private mutating func run(_ body: (borrowing Writer) throws -> Value, in engine: Engine, watch: inout KeyWatch?) throws -> Bool {
    let host: any TransactionHost = host
    do {
      func run(checking checked: KeyWatch?) throws -> Value {
        checked?.ranges = watch?.ranges
        watch = checked ?? watch
        return try body(try Writer(engine, host.database, coder: host.coder, watch: watch))
      }
      let value: Value = checksSlots ? try host.checkingSlots(at: site) { try run(checking: $0) } : try run(checking: nil)
      if let failure: CommandError = engine.hostTransactionFailure { throw TernError(failure) }
      results[receipt.attempt] = .success(value)
      return true
    } catch let error as TernError where error.code == .loading {
      throw error
    } catch {
      results[receipt.attempt] = .failure(error)
      return false
    }
  }

  private nonisolated(nonsending) mutating func lead(_ body: (borrowing Writer) throws -> Value) async throws -> Verdict {
    let host: any TransactionHost = host
    var verdict: Verdict = .done(attempt: receipt.attempt)
    var isUnrepeatable: Bool = false
    do {
      try await host.runAsLeader(within: timeLeft, at: site) { core in
        let db: Writer = try Writer(core.engine, host.database, coder: host.coder)
        if doubt != nil, let attempt: Int = try receipt.applied(in: db) { return verdict = .done(attempt: attempt) }
        let referee: Referee = Referee.of(core)
        var watch: KeyWatch? = referee.needsKeys ? KeyWatch() : nil
        if try !run(body, in: core.engine, watch: &watch) { core.engine.discardHostChanges() }
        if let key: Bytes = referee.conclude(receipt.key, keys: watch?.keys ?? [], patience: patience, in: core.engine) {
          return verdict = .reserved(key)
        }
        try newID?.keep(in: db)
        // Without a quorum, no other node can tell what has become of it.
        leavesReceipt = doubt != nil || core.offersQuorum && core.engine.hasHostChanges
        isUnrepeatable = !leavesReceipt && core.engine.hasHostChanges
        if leavesReceipt { try receipt.write(in: db) }
      }
    } catch let error as TernError where error.isOutcomeUnknown && isUnrepeatable {
      results[receipt.attempt] = .failure(error)
    }
    return verdict
  }

  private nonisolated(nonsending) mutating func follow(_ body: (borrowing Writer) throws -> Value) async throws -> Verdict {
    let host: any TransactionHost = host
    let commit: Commit = try host.runLocally(at: site) { try rehearse(body, in: $0) }
    if TransactionPlants.has(.trustsErrors), case .failure? = results[receipt.attempt] { return .done(attempt: receipt.attempt) }
    leavesReceipt = !commit.effects.isEmpty || commit.isInDoubt
    let answer: (value: Reply, token: ConsistencyToken)
    do {
      answer = try await host.send(KeyspaceCommand(commit.request) { $0 }, within: timeLeft)
    } catch let error as TernError where error.message.hasPrefix("ERR unknown command") {
      throw TernError(
        .unknownCommand, "the leader does not know \(Commit.command): it is an older release of Tern, a tern-server or a redis-server")
    }
    let verdict: Verdict = try Verdict(answer.value)
    await host.catchUp(with: answer.token, within: timeLeft)
    return verdict
  }

  private mutating func rehearse(_ body: (borrowing Writer) throws -> Value, in core: NodeCore) throws -> Commit {
    let db: Reader = try Reader(core.engine, host.database, coder: host.coder)
    var watch: KeyWatch? = KeyWatch()
    watch?.ranges = RangeReads()
    var succeeded: Result<Bool, any Error> = .success(false)
    let effects: [UInt8] = Rehearsal.run(in: core.engine, database: host.database) {
      succeeded = Result { try run(body, in: core.engine, watch: &watch) }
    }
    var commit: Commit = Commit(
      receipt: receipt, patience: patience, isInDoubt: doubt != nil, position: core.position, time: db.unixMilliseconds, newID: newID)
    if let watch { commit.footprint = Footprint(watch, in: db) }
    guard try succeeded.get() else { return commit }
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    parser.append(effects)
    while let effect: RESPValue = try parser.next() { commit.effects.append(effect.elements?.map { Bytes($0.bytes ?? []) } ?? []) }
    return commit
  }
}
