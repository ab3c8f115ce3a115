internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernIndex
internal import TernNode

/// The state of an awaited transaction closure, across all its attempts. Only the caller's task uses this state, and
/// the closure runs under the node's lock.
///
/// On the leader, the closure runs on the real data. A follower *rehearses* it: the closure runs on the follower's data
/// and is undone, and the follower sends the leader the writes and the *footprint*, which lists what the closure has
/// read. If the closure throws, the leader still validates the footprint, since stale data may have caused the error.
///
/// Closures that compete for a key wait in a `ContendedKeyQueue`, where they may form a *chain*: each is rehearsed on
/// top of the `PendingWrites` of the calls before it.
final class ClosureWrite {
  typealias Body = (borrowing Writer) throws -> Void

  /// After this many reruns, a closure stops joining chains, so that its success no longer depends on other calls.
  private static let chainedRunsMax: Int = 5

  private let host: any CommitHost
  private let site: CallSite
  /// Whether the closure may be rehearsed on top of the pending writes of other calls.
  private var mayChain: Bool
  /// Whether the last rehearsal wrote the contended key in competition with another call. It feeds `ContentionHints`.
  private var hasCompeted: Bool = false
  /// The error of the closure's last run, or nil if that run succeeded.
  private var failure: (any Error)?
  /// The new ids that the closure's rehearsals use. It is nil until the first rehearsal.
  private var ids: CallIDs?
  /// The time at which the leader wants the next rehearsal to run, in milliseconds since 1970. The leader sets it when
  /// it pauses all other writers for this call.
  private var rehearsalTime: Int64?
  /// Whether the leader lacks a rule, and has asked which ones the rehearsal checks.
  private var namesCheckedRules: Bool = false
  /// The ids that the caller obtained before the closure ran. The leader checks them along with the closure's own ids.
  var usedIDs: [IDUse] = []

  init(_ host: any CommitHost, at site: CallSite, mayChain: Bool = false) {
    self.host = host
    self.site = site
    self.mayChain = mayChain
  }

  /// Handles the outcome of the call's previous request, and runs the closure if necessary. Returns the next request,
  /// or nil when the write is done.
  ///
  /// - Throws: the closure's error, once the leader has confirmed that the closure saw current data
  func attempt(_ call: CommitCall, driver: any CommitDriver, body: Body) throws -> CommitRequest? {
    let host: any CommitHost = self.host
    let site: CallSite = self.site
    switch call.outcome {
    case .verdict(.applied):
      if let failure { throw failure }
      if call.reads != nil {
        driver.state.contentionHints.withLock {
          $0.note(call, hasCompeted: hasCompeted, at: site, now: call.times.resumed)
        }
      }
      return nil
    case .verdict(.conflict(_, let time)): rehearsalTime = time
    case .verdict(.ids(let last, let term)): ids?.take(last, term: term)
    case .verdict(.unchecked): namesCheckedRules = true
    case .verdict(.staleIDs):
      ids?.noteRefusal()
      if let request: CommitRequest = ids?.makeRequest() { return request }
    default: break
    }
    if let key: Bytes = hintedKey(for: call, driver: driver) {
      // The empty reads mark the call as a closure, and keep it from following the hint a second time.
      call.reads = ClosureReads(KeyTracker(), footprint: Footprint())
      return .joinKeyQueue(key)
    }
    let request: CommitRequest?
    do {
      request = try host.withNode(of: driver, at: site) { pump in
        let (leader, sender): (LeaderView, Int) = pump.observeLeader()
        guard leader.isHere else { return try rehearse(body, call: call, pump: pump, for: leader) }
        let name = Reservations.Name(sender: sender, claim: call.claimName)
        return try runOnLeader(body, call: call, pump: pump, as: name)
      }
    } catch let error as TernError where error.passes(for: call.options) {
      return .pause(error.message)
    }
    if request == nil, let failure { throw failure }
    return request
  }

  /// Returns the key that recent closures from this call site have competed for, if this closure should queue for that
  /// key before its first rehearsal.
  private func hintedKey(for call: CommitCall, driver: any CommitDriver) -> Bytes? {
    let chainsOnFollower: Bool = mayChain && !call.leader.isHere && call.leader.dialect == .batches
    guard chainsOnFollower else { return nil }
    // Only the first rehearsal follows a hint.
    guard call.reads == nil else { return nil }
    return driver.state.contentionHints.withLock { $0.contendedKey(at: site, now: call.times.resumed) }
  }

  /// Runs the closure and stores its error in `failure`. The caller must have begun a transaction that can be undone.
  private func run(_ body: Body, call: CommitCall, pump: CommitPump, tracker: inout KeyTracker?) {
    let engine: Engine = pump.core.engine
    let start: Int = engine.effects.pendingBytes.count
    failure = nil
    do {
      try host.checkingSlots(at: site) { checked in
        checked?.ranges = tracker?.ranges
        checked?.ids = tracker?.ids
        tracker = checked ?? tracker
        let db = try Writer(engine, call.options.database, coder: pump.driver.coder, tracker: tracker)
        try ClosureRun(engine).perform { try body(db) }
      }
      if let error: CommandError = engine.hostTransactionFailure { throw error }
      if let error: CommandError = engine.memory.writeLimit.refusal(of: engine.effects.pendingBytes.count - start) {
        throw error
      }
      try GrowthGuard(engine).check()
    } catch {
      failure = (error as? CommandError).map(TernError.init) ?? error
    }
  }

  /// The message of the closure's error if that error only says that this instance is not ready yet, and otherwise nil.
  /// The call then pauses and tries again, instead of failing.
  private var notReadyReason: String? { (failure as? TernError).flatMap { $0.code == .loading ? $0.message : nil } }

  // MARK: running on the leader

  /// Runs the closure on the real data. If another call has reserved a key that the closure writes, the writes are
  /// undone, and the returned request waits for that reservation.
  private func runOnLeader(_ body: Body, call: CommitCall, pump: CommitPump, as name: Reservations.Name) throws
    -> CommitRequest?
  {
    let engine: Engine = pump.core.engine
    let referee: Referee = Referee.of(pump.core)
    call.chains = false
    if let reason: String = pump.delay(call.options.durability, since: call.times.began) { return .pause(reason) }
    if let pauser: Reservations.Name = referee.reservations.pauser?.name, pauser != name {
      return .send(CommitEntry(.reservation))
    }
    var departure: Flight.Departure?
    let request: CommitRequest? = try pump.transact(call.options.durability) {
      let db = try Writer(engine, call.options.database, coder: pump.driver.coder)
      for use in usedIDs where try !referee.sequences.accepts(use, in: db) {
        return .send(CommitEntry(.ids([IDRequest(counter: use.counter, count: 1)])))
      }
      var tracker: KeyTracker?
      engine.beginHostTransaction(isUndoable: true)
      run(body, call: call, pump: pump, tracker: &tracker)
      if failure == nil, let entry: CommitEntry = Self.reservationEntry(for: name, referee: referee, in: engine) {
        engine.rollBackHostTransaction()
        return .send(entry)
      }
      let hasEffects: Bool = failure == nil && engine.hasHostChanges
      if failure == nil {
        engine.commitHostTransaction()
      } else {
        engine.rollBackHostTransaction()
      }
      referee.reservations.release(name)
      referee.reservations.endBatch()
      if let notReadyReason { return .pause(notReadyReason) }
      if !hasEffects, ShortcutPlants.has(.leaderReturnsUncommitted) { return nil }
      departure = pump.driver.withQueue { $0.adopt(call, hasEffects: hasEffects, lookup: pump.receiptNumber) }
      try referee.keep([.applied([])], as: departure?.batch.receipt, in: db)
      return .commit
    }
    if let departure { pump.awaitCommit(of: departure, verdicts: [.applied([])]) }
    return request
  }

  /// Returns an entry that waits until the closure may write the keys that it has just changed, or nil if no other call
  /// has reserved any of them.
  private static func reservationEntry(for name: Reservations.Name, referee: Referee, in engine: Engine) -> CommitEntry?
  {
    guard !referee.reservations.isEmpty else { return nil }
    let keys: [Bytes] = referee.changedKeys(of: engine.effects.pendingBytes)
    guard let key: Bytes = referee.reservations.reserved(among: keys, for: name) else { return nil }
    let entry = CommitEntry(.reservation)
    // These conditions are never checked. The entry waits for all of the keys, but only claims the `.unchanged` one.
    entry.footprint.keys = keys.map { ($0, $0 == key ? .unchanged : .present) }
    return entry
  }

  // MARK: rehearsing on a follower

  /// Runs the closure on this follower's data and undoes it. Normally returns a request to send its writes and its
  /// footprint to the leader.
  private func rehearse(_ body: Body, call: CommitCall, pump: CommitPump, for leader: LeaderView) throws
    -> CommitRequest?
  {
    guard leader.dialect == .batches else { throw leader.transactionRefusal }
    let engine: Engine = pump.core.engine
    if let refusal: CommandError = pump.core.hostRefusal(writes: false, now: pump.time) { throw TernError(refusal) }
    let db = try Reader(engine, call.options.database, coder: pump.driver.coder)
    let clockOffset: Int64 = engine.leaderClockOffset
    defer { engine.leaderClockOffset = clockOffset }
    if let time: Int64 = rehearsalTime.take() { engine.leaderClockOffset = time &- engine.now }
    engine.programCalls &+= 1
    ids = ids ?? CallIDs(on: pump.core)
    var pending: PendingWrites? = mayChain ? call.pendingWrites.take() : nil
    ids?.beginRun(on: pump.core, after: pending?.guessedIDs ?? [:])
    var tracker: KeyTracker? = KeyTracker()
    tracker?.ranges = RangeReads()
    tracker?.ids = ids
    let database: TernEngine.Database = db.database
    var pendingByteCount: Int = 0
    var writes: PendingWrites?
    var needsOwnSavepoint: Bool = false
    engine.derived.checks.sawPlainWrite = false
    let isPlanted: Bool = TransactionPlants.has(.expiresOnFollower)
    var effects: [UInt8] = Rehearsal.run(in: engine, database: call.options.database, removesExpiredOnRead: isPlanted) {
      let start: Int = engine.effects.pendingBytes.count
      if let keys: [Bytes] = pending?.keys { pending?.store(keys, in: database) }
      pendingByteCount = engine.effects.pendingBytes.count - start
      run(body, call: call, pump: pump, tracker: &tracker)
      // A failed nested command can only be undone by itself if nothing was written before it in the transaction. The
      // pending writes count as earlier writes, so such a closure must run again without them.
      needsOwnSavepoint = engine.hostTransactionFailure != nil
      guard mayChain, call.contendedKey != nil else { return }
      let ownEffects = UnsafeRawBufferPointer(rebasing: engine.effects.pendingBytes.dropFirst(start + pendingByteCount))
      writes = failure == nil ? PendingWrites(effects: ownEffects, ids: ids?.uses ?? [], in: database) : PendingWrites()
    }
    // The first effects stored the pending writes of other calls, which send those writes themselves.
    effects.removeFirst(min(pendingByteCount, effects.count))
    if let notReadyReason { return .pause(notReadyReason) }
    if failure != nil, TransactionPlants.has(.trustsErrors) { return nil }
    let shouldAskForIDs: Bool = failure == nil && ids?.expectsRefusal == true
    if shouldAskForIDs, let request: CommitRequest = ids?.makeRequest() { return request }
    let entry = CommitEntry(.effects(failure == nil ? effects : []))
    if let tracker { entry.footprint = Footprint(tracker, in: db, at: pump.core.position) }
    if failure == nil { entry.ids = usedIDs + (ids?.uses ?? []) }
    entry.writes = writes
    if let contendedKey: Bytes = call.contendedKey, writes?.values[contendedKey] != nil {
      hasCompeted = call.reruns > 0 || pending?.values[contendedKey] != nil
    } else {
      hasCompeted = false
    }
    if let pending, let tracker {
      let canFollowChain: Bool =
        !needsOwnSavepoint && entry.footprint.rebase(onto: pending, tracker: tracker, in: database)
      guard canFollowChain else {
        // Queue for the key again, and rehearse the closure without pending writes next time.
        mayChain = false
        call.counts.earlyRuns += 1
        return .joinKeyQueue(call.contendedKey ?? "")
      }
    }
    call.chains = false
    if mayChain, let tracker {
      let reads = ClosureReads(tracker, footprint: entry.footprint)
      call.reads = reads
      // If a second run of this closure could not build on the first run's writes, as when both use the same hash,
      // chaining is useless. Such a closure goes through the key's queue alone.
      call.chains = call.reruns < Self.chainedRunsMax && writes?.admits(reads) != false
    }
    if namesCheckedRules {
      // Only the typed calls check their rules in a rehearsal.
      entry.footprint.name(checkedRules: engine.derived.checks.sawPlainWrite ? [] : pump.core.program.rules)
    }
    return .send(entry)
  }
}

extension CommitHost {
  /// Commits the closure as one transaction. Returns its result.
  nonisolated(nonsending) func commitClosure<Value>(
    _ options: CommitOptions, at site: CallSite, body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    let write = ClosureWrite(self, at: site, mayChain: true)
    let meter: CallMeter? = meter(.transaction, at: site)
    defer { withExtendedLifetime(self) { meter?.end() } }
    var value: Value?
    try await commit(options) { call, driver in
      try write.attempt(call, driver: driver) { value = try meter.run(writing: $0, body) }
    }
    return try Node.result(value)
  }
}

extension TernError {
  static let noTransactions: TernError = TernError(
    .unknownCommand,
    "the leader does not know \(CommitCommand.name): it is a tern-server or a redis-server")
}
