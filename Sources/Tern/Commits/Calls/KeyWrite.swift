internal import Synchronization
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
  /// Set while its `idGuesses` count this insert.
  private var countedIn: CommitState?
  private var mayGuess: Bool = false
  /// An error of the program's code counts when the leader has confirmed the value that it has got.
  private var failure: (any Error)?
  private(set) var isWritten: Bool = true

  init(_ host: any CommitHost, _ basis: Basis) {
    self.host = host
    self.basis = basis
  }

  /// Only the `Referee` can check a guessed id, so the change must take no other way.
  var isGuess: Bool { change?.ids.first?.guessed != nil }

  /// Follows the last attempt.
  func end() {
    if let countedIn, case .newID(let counter) = basis { countedIn.idGuesses.withLock { $0.endInsert(counter) } }
  }

  /// The step for the next id, after one was taken. Redis clients may have written millions without raising the counter.
  static func step(after step: Int) -> Int { min(step * 2, 1 << 32) }

  mutating func attempt(_ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare) throws -> CommitRequest? {
    switch (call.outcome, basis) {
    case (.verdict(.applied(let reply)), _):
      if closure == nil { isWritten = reply.isEmpty } else { _ = try closure?.attempt(call, driver) { _ in } }
      if let failure { throw failure }
      guard !isWritten, case .newID = basis else { return nil }
      idStep = Self.step(after: idStep)
      change = nil
    case (.verdict(.ids(let ids, let term)), .newID(let counter)):
      guard let id: Int = ids.first else { throw TernError(.other, "the leader gave no id") }
      try use(IDUse(counter: counter, last: id, granted: (id, term)), prepare)
    case (.verdict(.staleIDs), .newID(let counter)) where isGuess, (.unsupported, .newID(let counter)) where isGuess:
      dropGuess(of: counter, driver)
    case (.verdict(.staleIDs), _): change = nil
    // An older leader has replaced this instance, and cannot confirm the id.
    case (.unsupported, _) where change?.ids.first?.breaks != nil: change = nil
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
  private mutating func prepareChange(_ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare) throws -> CommitRequest? {
    switch basis {
    case .nothing: change = try change ?? prepare(nil, 0)
    case .newID(let counter):
      if change == nil, let request: CommitRequest = try guessID(of: counter, call, driver, prepare) { return request }
      if isGuess, closure != nil || change?.needsRehearsal == true { dropGuess(of: counter, driver) }
      guard change == nil else { break }
      guard let id: IDUse = reservedID(of: counter, call) else {
        return .send(CommitEntry(.ids([IDRequest(counter: counter, count: idStep)])))
      }
      try use(id, prepare)
    case .value(let key):
      guard call.line != nil || driver.withQueue({ $0.openLine(key, for: call) }) else { return .line(key) }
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

  /// Prepares the change if `IDGuesses` has an id for it. Returns a request if the counter cannot be read yet.
  private mutating func guessID(of counter: Bytes, _ call: CommitCall, _ driver: any CommitDriver, _ prepare: Prepare) throws
    -> CommitRequest?
  {
    guard case .at = call.leader.place, case .none = call.outcome, call.leader.dialect == .batches, !host.checksSlots else { return nil }
    let (state, now): (CommitState, Int64) = (driver.state, driver.now)
    if countedIn == nil { mayGuess = state.idGuesses.withLock { $0.beginInsert(counter) } }
    countedIn = state
    guard exchange(&mayGuess, with: false) else { return nil }
    // It remains no number if the read fails. The leader then gives the id, or the error.
    var value: Bytes? = ""
    if case .lock? = try? read(counter, into: &value, call, driver) {
      mayGuess = true
      return .lock
    }
    guard let stored: Int = (value ?? "0").as(Int.self),
      let id: Int = state.idGuesses.withLock({ $0.guess(counter, stored: stored, now: now) })
    else { return nil }
    try use(IDUse(counter: counter, last: id, guessed: id), prepare)
    return nil
  }

  private mutating func dropGuess(of counter: Bytes, _ driver: any CommitDriver) {
    let now: Int64 = driver.now
    driver.state.idGuesses.withLock { $0.pause(counter, now: now) }
    change = nil
  }

  /// On the leader, the first id comes from its reserved range without an entry. A closure, as with `slotCheck`, would not confirm it.
  private func reservedID(of counter: Bytes, _ call: CommitCall) -> IDUse? {
    guard case .none = call.outcome, closure == nil, !host.checksSlots, call.options.database == 0 else { return nil }
    return call.leader.ids?.take(from: counter)
  }

  private mutating func read(_ key: Bytes, into value: inout Bytes?, _ call: CommitCall, _ driver: any CommitDriver) throws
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
    of basis: KeyWrite.Basis, plain: @autoclosure () -> PlainLeader?, meter: CallMeter? = nil, _ prepare: KeyWrite.Prepare
  ) async throws -> Bool {
    var write = KeyWrite(self, basis)
    defer { write.end() }
    do {
      try await commit(commitOptions) { call, driver in
        try write.attempt(call, driver) { old, id in try meter.run { try prepare(old, id) } }
      }
      return write.isWritten
    } catch let error as TernError where error == .noTransactions || error.serverCode == "NOPERM" && !error.isOutcomeUnknown {
      guard write.change?.needsRehearsal != true, let plain: PlainLeader = plain() else { throw error }
      return try await plain.commit(write.isGuess ? nil : write.change, of: basis, prepare)
    }
  }
}
