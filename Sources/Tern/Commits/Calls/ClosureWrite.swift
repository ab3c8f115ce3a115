internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernIndex
internal import TernNode

/// The attempts of a closure.
///
/// On the leader, it runs on the real data. A follower rehearses it on its own data, and sends what it has read and
/// written. An error of the closure is validated like a result, since it may come from old data. In a
/// `ContendedKeyQueue`, those data include the `PendingWrites` of the calls before it.
final class ClosureWrite {
  typealias Body = (borrowing Writer) throws -> Void

  /// After this many reruns, a closure no longer depends on the success of others.
  private static let chainedRunsMax: Int = 5

  private let host: any CommitHost
  private let site: CallSite
  private var mayChain: Bool
  /// See `ContentionHints.note`.
  private var hasCompeted: Bool = false
  /// That of the last run.
  private var failure: (any Error)?
  private var ids: CallIDs?
  /// The time that the leader has named for the next rehearsal.
  private var time: Int64?
  /// Ids that the caller has got before the closure.
  var usedIDs: [IDUse] = []

  init(_ host: any CommitHost, at site: CallSite, mayChain: Bool = false) {
    self.host = host
    self.site = site
    self.mayChain = mayChain
  }

  /// - Throws: the closure's error, when the leader has confirmed it
  func attempt(_ call: CommitCall, _ driver: any CommitDriver, _ body: Body) throws -> CommitRequest? {
    let (host, site): (any CommitHost, CallSite) = (host, site)
    switch call.outcome {
    case .verdict(.applied):
      if let failure { throw failure }
      if call.reads != nil {
        driver.state.contentionHints.withLock { $0.note(call, hasCompeted: hasCompeted, at: site, now: call.times.resumed) }
      }
      return nil
    case .verdict(.conflict(_, let named)): time = named
    case .verdict(.ids(let last, let term)): ids?.take(last, term: term)
    case .verdict(.staleIDs):
      ids?.noteRefusal()
      if let request: CommitRequest = ids?.makeRequest() { return request }
    default: break
    }
    if let key: Bytes = hintedLine(for: call, driver) {
      call.reads = ClosureReads(KeyTracker(), Footprint())
      return .joinKeyQueue(key)
    }
    let request: CommitRequest?
    do {
      request = try host.withNode(of: driver, at: site) { pump in
        let (leader, sender): (LeaderView, Int) = pump.observeLeader()
        guard leader.isHere || call.options.runsOnce else { return try rehearse(body, call, pump, for: leader.dialect) }
        return try lead(body, call, pump, as: Reservations.Name(sender: sender, claim: call.claimName))
      }
    } catch let error as TernError where error.passes(for: call.options) {
      return .pause(error.message)
    }
    if request == nil, let failure { throw failure }
    return request
  }

  private func hintedLine(for call: CommitCall, _ driver: any CommitDriver) -> Bytes? {
    guard mayChain, !call.leader.isHere, call.leader.dialect == .batches, call.reads == nil, !call.options.runsOnce
    else { return nil }
    return driver.state.contentionHints.withLock { $0.line(at: site, now: call.times.resumed) }
  }

  /// Runs the closure in a transaction that can be undone, and notes its error.
  private func run(
    _ body: Body, _ call: CommitCall, _ pump: CommitPump, watch: inout KeyTracker?, _ growth: GrowthGuard?
  ) {
    let engine: Engine = pump.core.engine
    let start: Int = engine.effects.pendingBytes.count
    failure = nil
    do {
      try host.checkingSlots(at: site) { checked in
        checked?.ranges = watch?.ranges
        checked?.ids = watch?.ids
        watch = checked ?? watch
        try body(try Writer(engine, call.options.database, coder: pump.driver.coder, watch: watch))
      }
      if let error: CommandError = engine.hostTransactionFailure { throw error }
      if let error: CommandError = engine.memory.writeLimit.refusal(of: engine.effects.pendingBytes.count - start) {
        throw error
      }
      try growth?.check()
    } catch {
      failure = (error as? CommandError).map(TernError.init) ?? error
    }
  }

  /// The closure's error, if it only says that this instance is not ready.
  private var unreadiness: String? { (failure as? TernError).flatMap { $0.code == .loading ? $0.message : nil } }

  // MARK: this node leads

  private func lead(_ body: Body, _ call: CommitCall, _ pump: CommitPump, as name: Reservations.Name) throws
    -> CommitRequest?
  {
    let (engine, referee): (Engine, Referee) = (pump.core.engine, Referee.of(pump.core))
    call.chains = false
    if let reason: String = pump.delay(call.options.durability, since: call.times.began) { return .pause(reason) }
    if let pauser: Reservations.Name = referee.reservations.pauser?.name, pauser != name { return .send(CommitEntry(.turn)) }
    var departure: Flight.Departure?
    let request: CommitRequest? = try pump.transact(call.options.durability) {
      let db = try Writer(engine, call.options.database, coder: pump.driver.coder)
      for use in usedIDs where try !referee.sequences.accepts(use, in: db) {
        return .send(CommitEntry(.ids([IDRequest(counter: use.counter, count: 1)])))
      }
      var watch: KeyTracker?
      engine.beginHostTransaction(isUndoable: true)
      run(body, call, pump, watch: &watch, GrowthGuard(engine))
      if failure == nil, !call.options.runsOnce, let entry: CommitEntry = Self.turn(for: name, referee, engine) {
        engine.rollBackHostTransaction()
        return .send(entry)
      }
      let hasEffects: Bool = failure == nil && engine.hasHostChanges
      if failure == nil { engine.commitHostTransaction() } else { engine.rollBackHostTransaction() }
      referee.reservations.release(name)
      referee.reservations.endBatch()
      if failure != nil, call.options.runsOnce { return nil }
      if let unreadiness { return .pause(unreadiness) }
      if !hasEffects, ShortcutPlants.has(.leaderReturnsUncommitted) { return nil }
      departure = pump.driver.withQueue { $0.adopt(call, hasEffects: hasEffects, holds: pump.holds) }
      try referee.keep([.applied([])], as: departure?.batch.receipt, in: db)
      return .commit
    }
    if let departure {
      pump.awaitCommit(
        of: departure, verdicts: [.applied([])], diskMillisecondsMax: call.options.runsOnce ? WriteWait.millisecondsMax : .max)
    }
    return request
  }

  /// An entry that waits for the keys that the closure has written; nil if no other call has claimed them.
  private static func turn(for name: Reservations.Name, _ referee: Referee, _ engine: Engine) -> CommitEntry? {
    guard !referee.reservations.isEmpty else { return nil }
    let keys: [Bytes] = referee.changedKeys(of: engine.effects.pendingBytes)
    guard let key: Bytes = referee.reservations.reserved(among: keys, for: name) else { return nil }
    let entry = CommitEntry(.turn)
    entry.footprint.keys = keys.map { ($0, $0 == key ? .unchanged : .present) }
    return entry
  }

  // MARK: another node leads

  private func rehearse(_ body: Body, _ call: CommitCall, _ pump: CommitPump, for dialect: Dialect) throws
    -> CommitRequest?
  {
    guard dialect != .plainCommands else { throw TernError.noTransactions }
    let engine: Engine = pump.core.engine
    if let refusal: CommandError = pump.core.hostRefusal(writes: false, now: pump.time) { throw TernError(refusal) }
    let db = try Reader(engine, call.options.database, coder: pump.driver.coder)
    let clockOffset: Int64 = engine.leaderClockOffset
    defer { engine.leaderClockOffset = clockOffset }
    if let time: Int64 = time.take() { engine.leaderClockOffset = time &- engine.now }
    engine.programCalls &+= 1
    ids = ids ?? CallIDs(on: pump.core)
    if dialect != .batches { mayChain = false }
    var pending: PendingWrites? = mayChain ? call.pendingWrites.take() : nil
    ids?.beginRun(on: pump.core, after: pending?.guessedIDs ?? [:])
    var watch: KeyTracker? = KeyTracker()
    watch?.ranges = RangeReads()
    watch?.ids = dialect == .batches ? ids : nil
    let database: TernEngine.Database = db.database
    var pendingByteCount: Int = 0
    var writes: PendingWrites?
    var needsOwnSavepoint: Bool = false
    let isPlanted: Bool = TransactionPlants.has(.expiresOnFollower)
    var effects: [UInt8] = Rehearsal.run(in: engine, database: call.options.database, removesExpiredOnRead: isPlanted) {
      let start: Int = engine.effects.pendingBytes.count
      if let keys: [Bytes] = pending?.keys { pending?.store(keys, in: database) }
      pendingByteCount = engine.effects.pendingBytes.count - start
      run(body, call, pump, watch: &watch, nil)
      // A nested command that fails can only be undone alone if nothing was written before it.
      needsOwnSavepoint = engine.hostTransactionFailure != nil
      guard mayChain, call.contendedKey != nil else { return }
      let own = UnsafeRawBufferPointer(rebasing: engine.effects.pendingBytes.dropFirst(start + pendingByteCount))
      writes = failure == nil ? PendingWrites(effects: own, ids: ids?.uses ?? [], in: database) : PendingWrites()
    }
    effects.removeFirst(min(pendingByteCount, effects.count))
    if let unreadiness { return .pause(unreadiness) }
    if failure != nil, TransactionPlants.has(.trustsErrors) { return nil }
    if failure == nil, ids?.expectsRefusal == true, let request: CommitRequest = ids?.makeRequest() { return request }
    let entry = CommitEntry(.effects(failure == nil ? effects : []))
    if let watch { entry.footprint = Footprint(watch, in: db, at: pump.core.position) }
    if failure == nil { entry.ids = usedIDs + (ids?.uses ?? []) }
    entry.isSingleCommit = dialect == .singleCommits
    entry.writes = writes
    hasCompeted =
      call.contendedKey.map { writes?.values[$0] != nil && (call.reruns > 0 || pending?.values[$0] != nil) } ?? false
    if let pending, let watch, needsOwnSavepoint || !entry.footprint.rebase(onto: pending, watch, in: database) {
      mayChain = false
      call.counts.earlyRuns += 1
      return .joinKeyQueue(call.contendedKey ?? "")
    }
    call.chains = false
    if mayChain, let watch {
      let reads = ClosureReads(watch, entry.footprint)
      call.reads = reads
      // One that could not follow itself, as with a hot hash, takes its turns alone.
      call.chains = call.reruns < Self.chainedRunsMax && writes?.admits(reads) != false
    }
    return .send(entry)
  }
}

extension CommitHost {
  nonisolated(nonsending) func commitClosure<Value>(
    _ options: CommitOptions, at site: CallSite, _ body: (borrowing Writer) throws -> Value
  ) async throws -> (value: Value, position: HistoryPosition?) {
    let write = ClosureWrite(self, at: site, mayChain: true)
    let meter: CallMeter? = meter(.transaction, at: site)
    defer { withExtendedLifetime(self) { meter?.end() } }
    var value: Value?
    var position: HistoryPosition?
    try await commit(options) { call, driver in
      position = call.position
      return try write.attempt(call, driver) { value = try meter.run(writing: $0, body) }
    }
    return (try Node.result(value), position)
  }
}

extension TernError {
  static let noTransactions: TernError = TernError(
    .unknownCommand,
    "the leader does not know \(CommitCommand.name): it is an older release of Tern, a tern-server or a redis-server")
}
