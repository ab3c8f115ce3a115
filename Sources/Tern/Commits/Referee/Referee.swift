internal import TernEngine
internal import TernIndex
internal import TernNode

/// The *referee* is the leader's counterpart to the commit queues of all instances. It *judges* their batches: it
/// checks the conditions of each entry, applies the entry if they hold, and returns its decision, called a *verdict*.
///
/// An entry's conditions are its *footprint*, which lists what its call has read. A follower finds them by *rehearsing*
/// a closure, that is, by running the closure on its own data and undoing the writes. After a conflict, the referee may
/// grant a *reservation*, which gives the call's retry priority (see `Reservations`). It stores the verdicts of a batch
/// in a key, the *receipt*, so that the sender can ask for them if the answer is lost.
///
/// Each leadership has a new referee. The referee runs under the node's lock, inside a transaction that is never rolled
/// back as a whole, so a failing entry does not undo the other entries of its batch.
final class Referee {
  private unowned(unsafe) let core: NodeCore
  /// Identifies the leadership that this referee belongs to. At least one of the two values changes whenever the node
  /// follows another leader or its data are replaced.
  private let leadership: (history: Int, link: Int)
  private let journal: ChangeJournal
  let reservations: Reservations
  let sequences: Sequences
  /// The session in which entries run if they come from the program that embeds this leader, rather than from another
  /// instance.
  let session: Session = NestedCommands.programSession()
  @exclusivity(unchecked) private var scan: CommandScan = CommandScan()
  @exclusivity(unchecked) private var rules: EffectRules = EffectRules()
  /// The sweepers that remove old receipts, keyed by database number.
  private var sweepers: [Int: ReceiptSweeper] = [:]
  private var expectsRehearsals: Bool = false
  private(set) var isJudging: Bool = false

  private init(_ core: NodeCore) {
    self.core = core
    leadership = (history: core.historyHash, link: core.streamLink)
    journal = ChangeJournal(core)
    reservations = Reservations(core.engine)
    let term: Int = Bytes("\(core.runID) \(core.streamLink) \(core.position.replid)").stableHash
    sequences = Sequences(term: term, on: core)
  }

  private var isCurrent: Bool { leadership == (core.historyHash, core.streamLink) }

  /// Returns the referee of the current leadership, or nil if this leadership has not handled an entry yet.
  static func current(in engine: Engine) -> Referee? {
    guard let referee: Referee = CommitMemory.existing(in: engine)?.referee, referee.isCurrent else { return nil }
    return referee
  }

  static func of(_ core: NodeCore) -> Referee {
    if let referee: Referee = current(in: core.engine) { return referee }
    let referee = Referee(core)
    CommitMemory.of(core).referee = referee
    return referee
  }

  /// Notes that other instances send entries to this leader. From now on, the change journal reads recent parts of the
  /// log before they are freed, because checking those entries may require them.
  func expectRehearsals() { expectsRehearsals = true }

  func willTrimLog(to offset: Int64) {
    if expectsRehearsals, isCurrent { journal.willTrim(to: offset) }
  }

  /// Stores the verdicts in the receipt, and lets the sweeper remove receipts that have long been unused. It also
  /// adds this program's types to the catalog, so that no record is stored without them.
  func keep(_ verdicts: [Verdict], as receipt: Receipt?, in db: borrowing Writer) throws(TernError) {
    if let change: CatalogChange = core.program.catalog?.takeMissingLines(in: core.engine), !change.isEmpty {
      change.apply(in: core.engine)
    }
    guard let receipt else { return }
    try receipt.write(verdicts, in: db)
    let start = UInt64(truncatingIfNeeded: sequences.term)
    sweepers[db.database.index, default: ReceiptSweeper(cursor: start)].step(in: db, now: core.steadyTime)
  }

  // MARK: judging batches

  /// Judges the entries of a batch in order. If the batch's receipt already has verdicts, it returns those instead.
  ///
  /// - Returns: a verdict for each entry, and `hasWritten`, which is true if the batch changed data or is an inquiry (a
  ///   batch without entries). A batch's receipt is only stored if `hasWritten` is true.
  func judge(_ batch: CommitBatch, from session: Session, in db: borrowing Writer) throws -> (
    verdicts: [Verdict], hasWritten: Bool
  ) {
    if let known: [Verdict] = try batch.receipt?.verdicts(in: db.database) { return (known, true) }
    var verdicts: [Verdict] = []
    if batch.entries.isEmpty, let receipt: Receipt = batch.receipt {
      verdicts = try receipt.recoverVerdicts(in: db.database)
    }
    let commands = NestedCommands(core.engine, session)
    let changeCountBefore: Int64 = core.engine.dirty
    isJudging = true
    rules.update(from: core.engine)
    journal.beginTransaction()
    sequences.beginBatch(batch.entries)
    verdicts.reserveCapacity(batch.entries.count)
    for (index, entry) in batch.entries.enumerated() {
      let name = Reservations.Name(sender: batch.sender, claim: entry.claim.name)
      // An entry with the same claim name as the previous entry builds on that entry. If the previous entry had a
      // conflict or has to wait, this entry gets the same verdict without being checked. Its conditions could hold by
      // chance, and applying it would use up the reservation that the previous entry needs.
      if let last: Verdict = verdicts.last, last.isBlocked, batch.entries[index - 1].claim.name == entry.claim.name {
        if entry.footprint.rehearsal != nil { reservations.widen(name, for: entry) }
        verdicts.append(last)
        continue
      }
      do {
        verdicts.append(try judge(entry, as: name, commands: commands, in: db))
      } catch {
        reservations.release(name)
        verdicts.append(
          error is EffectRules.Unchecked ? .unchecked : .failed(error as? TernError ?? TernError(ofCommand: error)))
      }
    }
    reservations.endBatch()
    sequences.endBatch()
    isJudging = false
    let hasWritten: Bool =
      batch.entries.isEmpty || core.engine.dirty != changeCountBefore || core.engine.effects.isPending
    if hasWritten { try keep(verdicts, as: batch.receipt, in: db) }
    return (verdicts, hasWritten)
  }

  private func judge(
    _ entry: CommitEntry, as name: Reservations.Name, commands: NestedCommands, in db: borrowing Writer
  ) throws -> Verdict {
    let isPausedForOther: Bool = reservations.pauser.map { $0.name != name } ?? false
    // The empty key means that the entry waits for the pause of all writers, and not for one key.
    if isPausedForOther, !entry.isEmpty { return .wait("") }
    if case .ids(let requests) = entry.work {
      var ids: [Int] = []
      for request in requests {
        try checkPermission(to: request.counter, commands: commands)
        ids.append(try sequences.grant(request, in: db))
      }
      return .ids(ids, term: sequences.term)
    }
    for use in entry.ids {
      try checkPermission(to: use.counter, commands: commands)
      let isInsert: Bool = entry.footprint.rehearsal == nil
      // An insert's guessed id is only accepted if it is exactly the counter's next value. Otherwise a guess made
      // before a flush would continue the old sequence, although the flush has reset the counter.
      let isBadGuess: Bool = try isInsert && use.source == .guess && db.counter(use.counter).adding(1) != use.first
      if !isBadGuess, try sequences.accepts(use, in: db) { continue }
      // The id was refused. An insert is granted a replacement right away. A closure is only told that its ids are
      // stale, because it may need different ids when it runs again.
      guard isInsert else { return .staleIDs }
      return .ids([try sequences.grant(IDRequest(counter: use.counter, count: 1), in: db)], term: sequences.term)
    }
    if let verdict: Verdict = conflictOrWait(for: entry, as: name, in: db.reader) { return verdict }
    reservations.release(name)
    guard case .effects = entry.work else { return .applied(try run(entry, commands: commands, in: db)) }
    let now: Int64 = db.unixMilliseconds
    let reply: [UInt8] = try Rehearsal.replay(in: core.engine, at: entry.footprint.rehearsal?.time ?? .max) {
      try EffectRules.askingSender(of: entry, in: core.engine) {
        try apply(entry, commands: commands, in: db, now: now)
      }
    }
    for use in entry.ids { sequences.markUsed(use, in: db) }
    return .applied(reply)
  }

  /// Throws unless the sender's user may advance an id counter, which requires permission for INCRBY or SET on its key.
  private func checkPermission(to counter: Bytes, commands: NestedCommands) throws {
    guard commands.session.gates.contains(.restricted) else { return }
    func check(_ name: StaticString) throws {
      _ = try KeyspaceRequest(name).value(counter).value(1).withViews { try commands.check(Array($0), isEffect: true) }
    }
    do { try check("INCRBY") } catch { try check("SET") }
  }

  // MARK: conflicts and reservations

  /// Returns a `conflict` verdict if the entry's conditions fail, a `wait` verdict if another call has priority, or nil
  /// if the entry can be applied. A rejected entry gets the reservation that its claim asks for.
  private func conflictOrWait(for entry: CommitEntry, as name: Reservations.Name, in db: borrowing Reader) -> Verdict? {
    // An entry that only asks for a reservation has nothing to apply. It counts as a conflict on no particular key, so
    // that its call runs again.
    var conflict: Bytes? = ""
    var written: [Bytes] = []
    if case .reservation = entry.work {
      written = entry.footprint.keys.map(\.name)
    } else {
      // If all other writers are paused, the conditions are checked as of the time when the pause began. That is valid
      // because nothing has been written since. Otherwise keys that keep expiring could make every attempt conflict.
      conflict = Rehearsal.replay(in: core.engine, at: reservations.pauser?.since ?? .max) {
        entry.footprint.conflict(in: db, journal: journal)
      }
      if conflict != nil { core.process.vitals.conflicts += 1 }
      if !reservations.isEmpty { written = entry.commands.withUnsafeBytes(changedKeys) }
    }
    if let conflict, entry.claim.level == .nothing {
      reservations.release(name)
      return .conflict(conflict, time: nil)
    }
    let reserved: Bytes? = reservations.isEmpty ? nil : reservations.reserved(among: written, for: name)
    guard let key: Bytes = reserved ?? conflict else { return nil }
    reservations.reserve(name, for: entry, conflict: conflict)
    guard reserved == nil else { return .wait(key, value: db.database.valueHash(key)) }
    guard entry.claim.level == .everything else { return .conflict(key, time: nil) }
    guard let pauseStart: Int64 = reservations.pauseOthers(for: name, claim: entry.claim) else { return .wait(key) }
    return .conflict(key, time: pauseStart)
  }

  func changedKeys(of commands: UnsafeRawBufferPointer) -> [Bytes] {
    var keys: [Bytes] = []
    try? forEachCommand(in: commands) {
      _ = scan.visitChangedKeys(core.engine.table) { keys.append(Bytes(keyspaceBytes: $0)) }
    }
    return keys
  }

  // MARK: applying entries

  /// Calls `body` once for each encoded command. During each call, `scan.arguments` holds that command's arguments.
  private func forEachCommand(in commands: UnsafeRawBufferPointer, body: () throws -> Void) throws {
    var start: Int = 0
    while start < commands.count {
      guard let end: Int = scan.read(commands, at: start) else {
        throw CommandError("ERR a command of an entry is malformed at byte \(start)")
      }
      try body()
      start = end
    }
  }

  /// Runs the commands of an entry, and returns their encoded replies. As in a Redis MULTI/EXEC transaction, all
  /// commands are checked first, and none of them runs if any is refused.
  private func run(_ entry: CommitEntry, commands: NestedCommands, in db: borrowing Writer) throws -> [UInt8] {
    try entry.commands.withUnsafeBytes { bytes in
      var records: ArraySlice<UnsafeMutablePointer<CommandRecord>> = []
      try forEachCommand(in: bytes) { records.append(try commands.check(scan.arguments, isEffect: false)) }
      if GrowthGuard(core.engine).isFull, records.contains(where: NestedCommands.needsMemory) {
        throw core.engine.settings.memory.refusal
      }
      var replies: [UInt8] = []
      if let work: (Engine) throws -> Void = entry.localWork {
        try core.engine.runCustom(CommitCommand.name, for: nil) { try work(core.engine) }
      } else if records.contains(where: { $0.pointee.flags.contains(.runsScript) }), let notes = activeObstacleNotes {
        var requests: ArraySlice<KeyspaceRequest> = entry.forwarded?.commands[...] ?? []
        try forEachCommand(in: bytes) {
          guard let record = records.popFirst() else { return }
          let request: KeyspaceRequest =
            requests.popFirst() ?? KeyspaceRequest(words: scan.arguments.map { Bytes(Array($0.buffer)) })
          notes.trackScript(request, in: core.engine) { commands.run(record, scan.arguments, into: &replies) }
        }
      } else {
        try forEachCommand(in: bytes) {
          if let record = records.popFirst() { commands.run(record, scan.arguments, into: &replies) }
        }
      }
      return replies
    }
  }

  /// The collector of reasons why the program would not work on a Redis Cluster, or nil if that check is turned off.
  private var activeObstacleNotes: ObstacleNotes? {
    core.program.obstacles?.isOn == true ? core.program.obstacles as? ObstacleNotes : nil
  }

  /// Applies the writes of an entry atomically: if one of them fails, all are undone. Returns an empty reply, unless
  /// the entry is a conditional SET that found its key already present.
  ///
  /// `now` is the leader's actual time in milliseconds since 1970. It is passed separately because the clock of `db` is
  /// set back to the time of the rehearsal.
  private func apply(_ entry: CommitEntry, commands: NestedCommands, in db: borrowing Writer, now: Int64) throws
    -> [UInt8]
  {
    try entry.commands.withUnsafeBytes { bytes in
      let growth = GrowthGuard(core.engine)
      var reply: [UInt8] = []
      func applyAll(in db: borrowing Writer, checksEach: Bool = true) throws {
        var deleted: [RecordAddress] = []
        try forEachCommand(in: bytes) {
          let record: UnsafeMutablePointer<CommandRecord> = try commands.check(scan.arguments, isEffect: true)
          let isSetWithExpiry: Bool = scan.arguments.count == 5 && record.pointee.fullName == "set"
          if isSetWithExpiry, try storeOnceRecord(scan.arguments, of: entry, in: db, now: now) { return }
          let isChecked: Bool =
            try checksEach && rules.check(scan.arguments, record, of: entry, noting: &deleted, in: db.database)
          reply.removeAll(keepingCapacity: true)
          core.engine.derived.checks.isSuspended = isChecked
          commands.run(record, scan.arguments, into: &reply)
          core.engine.derived.checks.isSuspended = false
          if reply.first == UInt8(ascii: "-") {
            throw CommandError(String(decoding: reply.dropFirst().dropLast(2), as: UTF8.self))
          }
        }
        if !deleted.isEmpty { try rules.enforce(afterDeleting: deleted, by: entry, in: db) }
        try growth.check()
      }
      // A single command is atomic by itself. It needs no savepoint for a rollback, unless the memory check or the
      // rules for references could still fail after it has run.
      let needsNoSavepoint: Bool =
        !growth.isFull && scan.read(bytes, at: 0) == bytes.count
        && rules.targets(deletedBy: scan.arguments, in: db.database).isEmpty
      if needsNoSavepoint {
        try applyAll(in: db)
      } else {
        do {
          try core.engine.runCustom(CommitCommand.name, for: commands.session) { try applyAll(in: db) }
        } catch  where EffectRules.mayHoldAtEnd(error, of: entry) {
          try core.engine.runCustom(CommitCommand.name, for: commands.session) {
            try ClosureRun(core.engine).perform { try applyAll(in: db, checksEach: false) }
          }
        }
      }
      return entry.footprint.rehearsal == nil && reply.first == UInt8(ascii: "_") ? reply : []
    }
  }

  /// Handles a `SET key value PXAT time` that creates a `OnceRecord`, which keeps a call with an id from running twice.
  ///
  /// The leader checks whether an earlier record for the id has expired prematurely. The sender cannot rule that out,
  /// because the first call with that id may have come from another instance.
  ///
  /// - Returns: true if this method has stored the record itself, so the caller must skip the SET. It does so when the
  ///   sender's clock is behind, to give the record its full lifetime by the leader's clock.
  private func storeOnceRecord(_ set: [ArgumentView], of entry: CommitEntry, in db: borrowing Writer, now: Int64) throws
    -> Bool
  {
    let database: TernEngine.Database = db.database
    guard set[1].buffer.starts(with: OnceRecord.prefix.utf8) else { return false }
    guard let expiry: Int64 = Decimal.parse(set[4].buffer) else { return false }
    guard let rehearsalTime: Int64 = entry.footprint.rehearsal?.time else { return false }
    let key = Bytes(keyspaceBytes: set[1].buffer)
    guard database.peek(key) == nil else { return false }
    let lifetime: Int64 = expiry &- rehearsalTime
    let memory: CommitMemory = CommitMemory.of(core)
    try memory.onceIDs.checkAbsence(of: key, database: database.index, on: core)
    memory.onceIDs.note(key, database: database.index, milliseconds: lifetime, on: core)
    let isSenderBehind: Bool = now &- rehearsalTime > ClockSteps.millisecondsMin
    guard isSenderBehind else { return false }
    try db.set(
      key, Bytes(keyspaceBytes: set[2].buffer), expiresIn: .milliseconds(lifetime &+ now &- db.unixMilliseconds))
    return true
  }
}

extension TernEngine.Database {
  /// Returns a hash of the key's value, which is the same on all members. Returns nil unless the key holds a string of
  /// at most 16 KiB.
  func valueHash(_ key: Bytes) -> Int64? {
    guard let entry: Entry = peek(key), entry.type == .string else { return nil }
    return entry.withStringBytes { $0.count <= 16 << 10 ? Int64(truncatingIfNeeded: XXH3.hash($0)) : nil }
  }
}

extension Bytes {
  /// A hash that is the same in every process, unlike `hashValue`. A simulation needs that to be reproducible from its
  /// seed.
  var stableHash: Int { array.withUnsafeBytes { Int(truncatingIfNeeded: XXH3.hash($0)) } }
}
