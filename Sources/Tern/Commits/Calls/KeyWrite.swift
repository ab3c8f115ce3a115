internal import TernEngine
internal import TernNode

/// The attempts of a call that changes one key. The program's code runs on its own task, and not under the node's lock.
struct KeyWrite {
  /// What the program's code needs.
  enum Basis {
    case nothing
    case value(of: Bytes)
    case newID(counter: Bytes)
  }

  typealias Prepare = (_ value: Bytes?, _ id: Int) throws -> KeyChange

  private let host: any CommitHost
  private let basis: Basis
  private(set) var change: KeyChange?
  /// Set when the change needs a rehearsal after all.
  private var closure: ClosureWrite?
  private var idStep: Int = 1
  /// Set when this instance has tried to choose the new id itself.
  private var ids: CallIDs?
  /// An error of the program's code counts when the leader has confirmed the value that it has got.
  private var failure: (any Error)?
  private(set) var isWritten: Bool = true

  init(_ host: any CommitHost, _ basis: Basis) {
    self.host = host
    self.basis = basis
  }

  /// Only a `Referee` can check the id, so the change must not go to an older leader.
  var hasUncheckedID: Bool { change?.ids.first?.needsCheck == true }

  /// The step for the next id, after one was taken. Redis clients may have written millions without raising the
  /// counter.
  static func step(after step: Int) -> Int { min(step * 2, 1 << 32) }

  mutating func attempt(_ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare) throws -> CommitRequest? {
    switch (call.outcome, basis) {
    case (.verdict(.applied(let reply)), _):
      if closure == nil { isWritten = reply.isEmpty } else { _ = try closure?.attempt(call, driver) { _ in } }
      if let failure { throw failure }
      guard !isWritten, case .newID = basis else { return nil }
      idStep = Self.step(after: idStep)
      change = nil
    case (.verdict(.ids(let granted, let term)), .newID(let counter)):
      guard let id: Int = granted.first else { throw TernError(.other, "the leader gave no id") }
      if hasUncheckedID { ids?.noteRefusal() }
      try use(IDUse(counter: counter, last: id, source: .grant(term: term)), prepare)
    case (.verdict(.staleIDs), _):
      if hasUncheckedID { ids?.noteRefusal() }
      change = nil
    case (.unsupported, _) where hasUncheckedID: change = nil
    case (.verdict(.conflict(let key, _)), _) where key != change?.key: rehearse()
    case (.verdict(.unchecked), _), (.unsupported, _): rehearse()
    default: break
    }
    if let request: CommitRequest = try prepareChange(call, driver, prepare) { return request }
    if change?.needsRehearsal == true { rehearse() }
    guard let write: ClosureWrite = closure else { return change.map { .send($0.entry) } }
    guard let change else { return nil }
    call.chains = false
    write.usedIDs = change.ids
    return try write.attempt(call, driver) { isWritten = try change.apply(in: $0) }
  }

  private mutating func rehearse() { closure = closure ?? ClosureWrite(host, at: CallSite(#fileID, #line)) }

  /// Returns a request if the basis is missing.
  private mutating func prepareChange(_ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare) throws
    -> CommitRequest?
  {
    switch basis {
    case .nothing: change = try change ?? prepare(nil, 0)
    case .newID(let counter):
      if change == nil, let request: CommitRequest = try chooseID(of: counter, call, driver, prepare) { return request }
      if change == nil { return .send(CommitEntry(.ids([IDRequest(counter: counter, count: idStep)]))) }
    case .value(let key):
      guard call.contendedKey != nil || driver.withQueue({ $0.openKeyQueue(key, for: call) }) else { return .joinKeyQueue(key) }
      var old: Bytes?
      if closure == nil, case .some(let pending) = call.pendingValue {
        old = pending
      } else if let request: CommitRequest = try read(key, into: &old, call, driver) {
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

  private mutating func use(_ id: IDUse, _ prepare: Prepare) throws {
    change = try prepare(nil, id.last)
    change?.ids = [id]
  }

  /// Prepares the change with an id that needs no request, if there is one. Returns a request to wait for the node.
  private mutating func chooseID(of counter: Bytes, _ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare)
    throws -> CommitRequest?
  {
    guard ids == nil, case .none = call.outcome, call.leader.dialect == .batches else { return nil }
    let database: Int = call.options.database
    let wait: CommitRequest? = try host.withNode(of: driver, at: nil) { pump in
      let core: NodeCore = pump.core
      ids = CallIDs(on: core)
      // In these cases the leader gives the id, or the error.
      if case .unknown = core.leaderPlace { return nil }
      guard core.hostRefusal(writes: false, now: pump.time) == nil, database < core.engine.databaseCount,
        let stored: Int = core.engine.database(database).lastID(at: counter)
      else { return nil }
      _ = ids?.newID(from: counter, stored: stored, span: 1, database: database) { $0.adding(1) }
      return nil
    }
    if let ids, !ids.expectsRefusal, let id: IDUse = ids.uses.first { try use(id, prepare) }
    return wait
  }

  private mutating func read(_ key: Bytes, into value: inout Bytes?, _ call: CommitCall, _ driver: any CommitDriver)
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
        // The key may have expired.
        defer { if pump.core.engine.effects.isPending { pump.core.endHostOperation() } }
        value = try Reader(pump.core.engine, call.options.database, coder: driver.coder).get(key, as: Bytes.self)
        return nil
      }
    } catch let error as TernError where error.passes(for: call.options) {
      return .pause(error.message)
    } catch let error as TernError where error.code == .wrongType {
      // The rehearsal throws the same error, and has the leader confirm it.
      rehearse()
      return nil
    }
  }
}

extension NodeLeading {
  /// Returns false if the key of a new value exists.
  ///
  /// - Parameter plain: for a leader without transactions; nil if the call needs them
  @discardableResult
  nonisolated(nonsending) func commitChange(
    of basis: KeyWrite.Basis, plain: @autoclosure () -> PlainLeader?, meter: CallMeter? = nil,
    _ prepare: KeyWrite.Prepare
  ) async throws -> Bool {
    var write = KeyWrite(self, basis)
    do {
      try await commit(commitOptions) { call, driver in
        try write.attempt(call, driver) { old, id in try meter.run { try prepare(old, id) } }
      }
      return write.isWritten
    } catch let error as TernError
      where error == .noTransactions || error.serverCode == "NOPERM" && !error.isOutcomeUnknown
    {
      guard write.change?.needsRehearsal != true, let plain: PlainLeader = plain() else { throw error }
      return try await plain.commit(write.hasUncheckedID ? nil : write.change, of: basis, prepare)
    }
  }
}
