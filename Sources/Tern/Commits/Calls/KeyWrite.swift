internal import TernEngine
internal import TernNode

/// The state of an awaited write that changes one key, across all its attempts.
///
/// The program's code that computes the change runs on the caller's task, and not under the node's lock. The change is
/// normally sent as a conditional command. If the leader cannot check it in that form, the write falls back to a
/// `ClosureWrite`. Only the caller's task uses this state.
struct KeyWrite {
  /// The input that the program's code needs to compute the change.
  enum Basis {
    case nothing
    /// The current value of this key, for an update.
    case value(of: Bytes)
    /// An unused id from this counter, for an insert.
    case newID(counter: Bytes)
  }

  /// Computes the change from the key's current value or from a new id. An input that `Basis` does not ask for is nil
  /// or 0.
  typealias Prepare = (_ value: Bytes?, _ id: Int) throws -> KeyChange

  private let host: any CommitHost
  private let basis: Basis
  /// The change of the current attempt, or nil if it has yet to be computed.
  private(set) var change: KeyChange?
  /// Runs the change as a transaction closure. It is nil until the change turns out to need that fallback.
  private var closure: ClosureWrite?
  /// How far the next request for an id advances the counter.
  private var idStep: Int = 1
  /// The ids that this instance has chosen without asking the leader. It is nil until the instance has tried to choose
  /// one.
  private var ids: CallIDs?
  /// The error that the program's code threw. It is only rethrown after the leader has confirmed that the code saw the
  /// key's current value, since a stale value may have caused it.
  private var failure: (any Error)?
  /// False if nothing was written because the key had to be new and already existed.
  private(set) var isWritten: Bool = true

  init(_ host: any CommitHost, basis: Basis) {
    self.host = host
    self.basis = basis
  }

  /// Whether the change uses an id that another call may also have chosen. Only a `Referee` can check such an id, so
  /// the change must not be sent as a plain command.
  var hasUncheckedID: Bool { change?.ids.first?.needsCheck == true }

  /// Returns how far to advance the counter after an id turned out to be taken. The step doubles each time, because
  /// Redis clients may have written millions of records without raising the counter.
  static func step(after step: Int) -> Int { min(step * 2, 1 << 32) }

  /// Handles the outcome of the call's previous request. Returns the next request, or nil when the write is done.
  mutating func attempt(_ call: CommitCall, driver: any CommitDriver, prepare: Prepare) throws -> CommitRequest? {
    switch (call.outcome, basis) {
    case (.verdict(.applied(let reply)), _):
      if let closure {
        // The closure does not run again. This only rethrows its error, which the leader has now confirmed.
        _ = try closure.attempt(call, driver: driver) { _ in }
      } else {
        // The leader only returns a reply if SET NX has found an existing key.
        isWritten = reply.isEmpty
      }
      if let failure { throw failure }
      guard !isWritten, case .newID = basis else { return nil }
      idStep = Self.step(after: idStep)
      change = nil
    case (.verdict(.ids(let granted, let term)), .newID(let counter)):
      guard let id: Int = granted.first else { throw TernError(.other, "the leader gave no id") }
      if hasUncheckedID { ids?.noteRefusal() }
      try use(IDUse(counter: counter, last: id, source: .grant(term: term)), prepare: prepare)
    case (.verdict(.staleIDs), _):
      if hasUncheckedID { ids?.noteRefusal() }
      change = nil
    case (.unsupported, _) where hasUncheckedID: change = nil
    case (.verdict(.conflict(let key, _)), _) where key != change?.key: fallBackToClosure()
    case (.verdict(.unchecked), _), (.unsupported, _): fallBackToClosure()
    default: break
    }
    if let request: CommitRequest = try prepareChange(for: call, driver: driver, prepare: prepare) { return request }
    if change?.needsRehearsal == true || !call.leader.isHere && mayEraseFields { fallBackToClosure() }
    guard let write: ClosureWrite = closure else { return change.map { .send($0.entry) } }
    guard let change else { return nil }
    call.chains = false
    write.usedIDs = change.ids
    return try write.attempt(call, driver: driver) { isWritten = try change.apply(in: $0) }
  }

  /// Whether this instance's data show that an upsert lacks a field of the stored record. The leader checks that too,
  /// but only after a round trip, and not if it runs 0.7.0.
  private var mayEraseFields: Bool {
    guard closure == nil, let change, change.merge != nil, case .set(let new) = change.action,
      let old: Bytes = host.newestSnapshot?.find(change.key)?.copy
    else { return false }
    return !old.withKeyspaceBytes { old in new.withKeyspaceBytes { JSONMembers.areKept(of: old, in: $0) } }
  }

  private mutating func fallBackToClosure() { closure = closure ?? ClosureWrite(host, at: CallSite(#fileID, #line)) }

  /// Computes `change` if necessary. If the value or id for it is not available yet, returns the request that gets it
  /// or waits for it.
  private mutating func prepareChange(for call: CommitCall, driver: any CommitDriver, prepare: Prepare) throws
    -> CommitRequest?
  {
    switch basis {
    case .nothing: change = try change ?? prepare(nil, 0)
    case .newID(let counter):
      if change == nil,
        let request: CommitRequest = try chooseID(of: counter, call: call, driver: driver, prepare: prepare)
      {
        return request
      }
      if change == nil { return .send(CommitEntry(.ids([IDRequest(counter: counter, count: idStep)]))) }
    case .value(let key):
      guard call.contendedKey != nil || driver.withQueue({ $0.openKeyQueue(key, for: call) }) else {
        return .joinKeyQueue(key)
      }
      var old: Bytes?
      if closure == nil, case .some(let pending) = call.pendingValue {
        old = pending
      } else if let request: CommitRequest = try read(key, into: &old, call: call, driver: driver) {
        return request
      }
      failure = nil
      do { change = try prepare(old, 0) } catch {
        failure = error
        change = KeyChange(key: key, action: .nothing)
      }
      change?.condition = .equal(old)
    }
    return nil
  }

  private mutating func use(_ id: IDUse, prepare: Prepare) throws {
    change = try prepare(nil, id.last)
    change?.ids = [id]
  }

  /// Computes the change with an id that this instance chooses without asking the leader, if it can. Returns a request
  /// only if the call must first wait for access to the node.
  private mutating func chooseID(of counter: Bytes, call: CommitCall, driver: any CommitDriver, prepare: Prepare)
    throws -> CommitRequest?
  {
    let isFirstChoice: Bool = if case .none = call.outcome { ids == nil } else { false }
    guard isFirstChoice, call.leader.dialect == .batches else { return nil }
    let database: Int = call.options.database
    let wait: CommitRequest? = try host.withNode(of: driver, at: nil) { pump in
      let core: NodeCore = pump.core
      ids = CallIDs(on: core)
      // If no leader is known or the local counter cannot be read, the call asks the leader for an id instead, and gets
      // any error from there.
      if case .unknown = core.leaderAddress { return nil }
      let isReadable: Bool =
        core.hostRefusal(writes: false, now: pump.time) == nil && database < core.engine.databaseCount
      guard isReadable, let stored: Int = core.engine.database(database).checked.counter(at: counter.array) else {
        return nil
      }
      _ = ids?.newID(from: counter, stored: stored, span: 1, database: database) { $0.adding(1) }
      return nil
    }
    if let ids, !ids.expectsRefusal, let id: IDUse = ids.uses.first { try use(id, prepare: prepare) }
    return wait
  }

  /// Reads the key from this instance's data into `value`. Returns a request if the call must wait before it can read.
  private mutating func read(_ key: Bytes, into value: inout Bytes?, call: CommitCall, driver: any CommitDriver)
    throws
    -> CommitRequest?
  {
    if call.options.database == 0, let stored: RecordSnapshot.Stored = host.newestSnapshot?.find(key) {
      value = stored.copy
      return nil
    }
    do {
      return try host.withNode(of: driver, at: nil) { pump in
        if let refusal: CommandError = pump.core.hostRefusal(writes: false, now: pump.time) { throw TernError(refusal) }
        // Reading an expired key removes it, and the removal must be passed on like any other write.
        defer { if pump.core.engine.effects.isPending { pump.core.endHostOperation() } }
        value = try Reader(pump.core.engine, call.options.database, coder: driver.coder).get(key, as: Bytes.self)
        return nil
      }
    } catch let error as TernError where error.passes(for: call.options) {
      return .pause(error.message)
    } catch let error as TernError where error.code == .wrongType {
      // The local data may be stale. As a closure, the change throws the same error, but only after the leader has
      // confirmed it.
      fallBackToClosure()
      return nil
    }
  }
}

extension CommitHost {
  /// Commits the change of one key that `prepare` computes. Returns false if the key had to be new and already exists.
  ///
  /// - Parameter plain: the fallback for a leader that does not support or permit transactions, or nil if the call
  ///   cannot do without them
  @discardableResult
  nonisolated(nonsending) func commitChange(
    of basis: KeyWrite.Basis, options: CommitOptions, plain: @autoclosure () -> PlainLeader?, meter: CallMeter? = nil,
    prepare: KeyWrite.Prepare
  ) async throws -> Bool {
    var write = KeyWrite(self, basis: basis)
    do {
      try await commit(options) { call, driver in
        try write.attempt(call, driver: driver) { old, id in try meter.run { try prepare(old, id) } }
      }
      return write.isWritten
    } catch let error as TernError where error.mayRuleOutTransactions {
      guard write.change?.needsRehearsal != true, let plain: PlainLeader = plain() else { throw error }
      return try await plain.commit(write.hasUncheckedID ? nil : write.change, of: basis, prepare: prepare)
    }
  }
}

extension TernError {
  /// Whether the leader applied nothing because it lacks transactions or denied a permission. Plain commands may still
  /// succeed.
  fileprivate var mayRuleOutTransactions: Bool {
    let isDenied: Bool = serverCode == "NOPERM" && !isOutcomeUnknown
    return self == .noTransactions || isDenied
  }
}
