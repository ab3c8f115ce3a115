internal import TernEngine
internal import TernIndex
internal import TernNode

/// The leader's side of the commit queues, for one leadership. It runs under the lock, in a transaction that is not
/// undone as a whole.
final class Referee {
  /// The leader lacks a unique index of the sender, or cannot read the records in it.
  private struct Unchecked: Error {}

  private unowned(unsafe) let core: NodeCore
  /// One of them changes whenever the node has followed another, or has got other data.
  private let leadership: (history: Int, link: Int)
  private let journal: ChangeJournal
  let turns: Reservations
  let sequences: Sequences
  /// For the entries of the leader's own program.
  let session: Session = NestedCommands.programSession()
  @exclusivity(unchecked) private var scan: CommandScan = CommandScan()
  @exclusivity(unchecked) private var references: LeaderReferences = LeaderReferences()
  /// By database.
  private var sweepers: [Int: ReceiptSweeper] = [:]
  private var expectsRehearsals: Bool = false
  private(set) var isJudging: Bool = false

  private init(_ core: NodeCore) {
    self.core = core
    leadership = (core.historyHash, core.streamLink)
    journal = ChangeJournal(core)
    turns = Reservations(core.engine)
    let term: Int = Bytes("\(core.runID) \(core.streamLink) \(core.position.replid)").stableHash
    sequences = Sequences(term: term, on: core)
  }

  private var isCurrent: Bool { leadership == (core.historyHash, core.streamLink) }

  /// nil before the first entry of this leadership.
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

  /// Other instances write, so the journal must not miss a part of the log.
  func expectRehearsals() { expectsRehearsals = true }

  func willTrimLog(to offset: Int64) { if expectsRehearsals, isCurrent { journal.willTrim(to: offset) } }

  /// Writes the receipt, if there is one, and removes idle ones.
  func keep(_ verdicts: [Verdict], as receipt: Receipt?, in db: borrowing Writer) throws(TernError) {
    guard let receipt else { return }
    try receipt.write(verdicts, in: db)
    let start = UInt64(truncatingIfNeeded: sequences.term)
    sweepers[db.database.index, default: ReceiptSweeper(cursor: start)].step(in: db, now: core.steadyTime)
  }

  // MARK: batches

  /// Returns a verdict for each entry, and whether the batch has written its receipt, or would have if it had one.
  func judge(_ batch: CommitBatch, from session: Session, in db: borrowing Writer) throws -> (
    verdicts: [Verdict], hasWritten: Bool
  ) {
    if let known: [Verdict] = try batch.receipt?.verdicts(in: db.database) { return (known, true) }
    var verdicts: [Verdict] = []
    if batch.entries.isEmpty, let receipt: Receipt = batch.receipt {
      verdicts = try receipt.recoverVerdicts(in: db.database)
    }
    let commands = NestedCommands(core.engine, session)
    let changes: Int64 = core.engine.dirty
    isJudging = true
    references.update(from: core.engine)
    journal.beginTransaction()
    sequences.beginBatch(batch.entries)
    verdicts.reserveCapacity(batch.entries.count)
    for (index, entry) in batch.entries.enumerated() {
      let name = Reservations.Name(sender: batch.sender, claim: entry.claim.name)
      // It builds on the entry before it. Its condition could hold by chance, and it would then use up that entry's
      // turn.
      if let last: Verdict = verdicts.last, last.isBlocked, batch.entries[index - 1].claim.name == entry.claim.name {
        if entry.footprint.rehearsal != nil { turns.widenPlace(name, for: entry) }
        verdicts.append(last)
        continue
      }
      do { verdicts.append(try judge(entry, as: name, commands, in: db)) } catch {
        turns.leave(name)
        verdicts.append(error is Unchecked ? .unchecked : .failed(error as? TernError ?? TernError(ofCommand: error)))
      }
    }
    turns.endBatch()
    sequences.endBatch()
    isJudging = false
    let hasWritten: Bool = batch.entries.isEmpty || core.engine.dirty != changes || core.engine.effects.isPending
    if hasWritten { try keep(verdicts, as: batch.receipt, in: db) }
    return (verdicts, hasWritten)
  }

  private func judge(
    _ entry: CommitEntry, as name: Reservations.Name, _ commands: NestedCommands, in db: borrowing Writer
  )
    throws -> Verdict
  {
    if let pauser: Reservations.Name = turns.pauser?.name, pauser != name, !entry.isEmpty { return .wait("") }
    if case .ids(let requests) = entry.work {
      var ids: [Int] = []
      for request in requests {
        try checkRight(to: request.counter, commands)
        ids.append(try sequences.grant(request, in: db))
      }
      return .ids(ids, term: sequences.term)
    }
    for use in entry.ids {
      try checkRight(to: use.counter, commands)
      let isInsert: Bool = entry.footprint.rehearsal == nil
      // A guess from before a flush would continue the former sequence.
      let isBadGuess: Bool = try isInsert && use.source == .guess && db.counter(use.counter).adding(1) != use.first
      if !isBadGuess, try sequences.accepts(use, in: db) { continue }
      // An insert gets another id at once. A closure may need other ids in its next run.
      guard isInsert else { return .staleIDs }
      return .ids([try sequences.grant(IDRequest(counter: use.counter, count: 1), in: db)], term: sequences.term)
    }
    if let verdict: Verdict = obstacle(to: entry, as: name, in: db.reader) { return verdict }
    turns.leave(name)
    guard case .effects = entry.work else { return .applied(try run(entry, commands, in: db)) }
    let now: Int64 = db.unixMilliseconds
    let reply: [UInt8] = try Rehearsal.replay(in: core.engine, at: entry.footprint.rehearsal?.time ?? .max) {
      try apply(entry, commands, in: db, now: now)
    }
    for use in entry.ids { sequences.markUsed(use, in: db) }
    return .applied(reply)
  }

  private func checkRight(to counter: Bytes, _ commands: NestedCommands) throws {
    guard commands.session.gates.contains(.restricted) else { return }
    func check(_ name: StaticString) throws {
      _ = try KeyspaceRequest(name).value(counter).value(1).withViews { try commands.check(Array($0), isEffect: true) }
    }
    do { try check("INCRBY") } catch { try check("SET") }
  }

  // MARK: conflicts and turns

  private func obstacle(to entry: CommitEntry, as name: Reservations.Name, in db: borrowing Reader) -> Verdict? {
    var conflict: Bytes? = ""
    var written: [Bytes] = []
    if case .reservation = entry.work {
      written = entry.footprint.keys.map(\.name)
    } else {
      // Nobody has written during a pause, so the entry can take effect at its start. Otherwise steady expiry could
      // starve it.
      conflict = Rehearsal.replay(in: core.engine, at: turns.pauser?.since ?? .max) {
        entry.footprint.conflict(in: db, journal)
      }
      if conflict != nil { core.process.vitals.conflicts += 1 }
      if !turns.isEmpty { written = entry.commands.withUnsafeBytes(changedKeys) }
    }
    if let conflict, entry.claim.level == .nothing {
      turns.leave(name)
      return .conflict(conflict, time: nil)
    }
    let reserved: Bytes? = turns.isEmpty ? nil : turns.reserved(among: written, for: name)
    guard let key: Bytes = reserved ?? conflict else { return nil }
    turns.keepPlace(name, for: entry, conflict: conflict)
    guard reserved == nil else { return .wait(key, value: db.database.valueHash(key)) }
    guard entry.claim.level == .everything else { return .conflict(key, time: nil) }
    return turns.pauseOthers(for: name, entry.claim).map { .conflict(key, time: $0) } ?? .wait(key)
  }

  func changedKeys(of commands: UnsafeRawBufferPointer) -> [Bytes] {
    var keys: [Bytes] = []
    try? forEach(commands) { _ = scan.visitChangedKeys(core.engine.table) { keys.append(Bytes(keyspaceBytes: $0)) } }
    return keys
  }

  // MARK: applying

  /// Calls `body` while `scan` has the arguments of each command.
  private func forEach(_ commands: UnsafeRawBufferPointer, _ body: () throws -> Void) throws {
    var start: Int = 0
    while start < commands.count {
      guard let end: Int = scan.read(commands, at: start) else {
        throw CommandError("ERR a command of an entry is malformed at byte \(start)")
      }
      try body()
      start = end
    }
  }

  /// As with EXEC, no command runs if one is refused.
  private func run(_ entry: CommitEntry, _ commands: NestedCommands, in db: borrowing Writer) throws -> [UInt8] {
    try entry.commands.withUnsafeBytes { bytes in
      var records: ArraySlice<UnsafeMutablePointer<CommandRecord>> = []
      try forEach(bytes) { records.append(try commands.check(scan.arguments, isEffect: false)) }
      if GrowthGuard(core.engine) != nil, records.contains(where: NestedCommands.needsMemory) {
        throw CommandError.outOfMemory
      }
      var replies: [UInt8] = []
      if let work: (Engine) throws -> Void = entry.localWork {
        try core.engine.runCustom(CommitCommand.name, for: nil) { try work(core.engine) }
      } else if records.count == 1, let record = records.first,
        case let deleted = references.targets(deletedBy: scan.arguments, in: db.database), !deleted.isEmpty
      {
        // An instance that knows of no reference deletes a record in this way.
        try core.engine.runCustom(CommitCommand.name, for: commands.session) {
          commands.run(record, scan.arguments, into: &replies)
          try references.enforce(afterDeleting: deleted, by: entry, in: db)
        }
      } else if records.contains(where: { $0.pointee.flags.contains(.runsScript) }),
        core.program.obstacles?.isOn == true,
        let notes = core.program.obstacles as? ObstacleNotes
      {
        var requests: ArraySlice<KeyspaceRequest> = entry.forwarded?.commands[...] ?? []
        try forEach(bytes) {
          guard let record = records.popFirst() else { return }
          let request: KeyspaceRequest =
            requests.popFirst() ?? KeyspaceRequest(words: scan.arguments.map { Bytes(Array($0.buffer)) })
          notes.trackScript(request, in: core.engine) { commands.run(record, scan.arguments, into: &replies) }
        }
      } else {
        try forEach(bytes) {
          if let record = records.popFirst() { commands.run(record, scan.arguments, into: &replies) }
        }
      }
      return replies
    }
  }

  /// - Parameter now: the leader's time of day, while `db` has that of the rehearsal
  private func apply(_ entry: CommitEntry, _ commands: NestedCommands, in db: borrowing Writer, now: Int64) throws
    -> [UInt8]
  {
    try entry.commands.withUnsafeBytes { bytes in
      let growth: GrowthGuard? = GrowthGuard(core.engine)
      var reply: [UInt8] = []
      func applyAll(in db: borrowing Writer) throws {
        var deleted: [RecordAddress] = []
        try forEach(bytes) {
          let record: UnsafeMutablePointer<CommandRecord> = try commands.check(scan.arguments, isEffect: true)
          if scan.arguments.count == 5, record.pointee.fullName == "set",
            try storeOnceRecord(scan.arguments, of: entry, in: db, now: now)
          {
            return
          }
          if commands.session.databaseIndex == 0, record.pointee.fullName == "set" {
            try references.check(set: scan.arguments, in: db.database)
            try checkUnique(scan.arguments, for: entry)
          } else {
            deleted += references.targets(deletedBy: scan.arguments, in: db.database)
          }
          reply.removeAll(keepingCapacity: true)
          commands.run(record, scan.arguments, into: &reply)
          if reply.first == UInt8(ascii: "-") {
            throw CommandError(String(decoding: reply.dropFirst().dropLast(2), as: UTF8.self))
          }
        }
        if !deleted.isEmpty { try references.enforce(afterDeleting: deleted, by: entry, in: db) }
        try growth?.check()
      }
      // A single command needs no savepoint.
      if growth == nil, scan.read(bytes, at: 0) == bytes.count,
        references.targets(deletedBy: scan.arguments, in: db.database).isEmpty
      {
        try applyAll(in: db)
      } else {
        try core.engine.runCustom(CommitCommand.name, for: commands.session) { try applyAll(in: db) }
      }
      return entry.footprint.rehearsal == nil && reply.first == UInt8(ascii: "_") ? reply : []
    }
  }

  /// For `SET key value PXAT time`. The first call with that id may have come from another instance.
  ///
  /// - Returns: true if the sender's clock is behind, so that the record was stored here, for its full lifetime
  private func storeOnceRecord(_ set: [ArgumentView], of entry: CommitEntry, in db: borrowing Writer, now: Int64) throws
    -> Bool
  {
    let database: TernEngine.Database = db.database
    guard set[1].buffer.starts(with: OnceRecord.prefix.utf8), let expiry: Int64 = Decimal.parse(set[4].buffer),
      let time: Int64 = entry.footprint.rehearsal?.time, case let key = Bytes(keyspaceBytes: set[1].buffer),
      database.peek(key) == nil
    else { return false }
    let memory: CommitMemory = CommitMemory.of(core)
    try memory.onceIDs.checkAbsence(of: key, database: database.index, on: core)
    memory.onceIDs.note(key, database: database.index, milliseconds: expiry &- time, on: core)
    guard now &- time > ClockSteps.millisecondsMin else { return false }
    try db.set(
      key, Bytes(keyspaceBytes: set[2].buffer), expiresIn: .milliseconds(expiry &- time &+ now &- db.unixMilliseconds))
    return true
  }

  /// The unique indexes of the leader also hold for a sender that lacks them.
  private func checkUnique(_ set: [ArgumentView], for entry: CommitEntry) throws {
    let key: UnsafeRawBufferPointer = set[1].buffer
    let view = IndexView(core.engine) { $0.layout.hasUniqueIndex && $0.layout.id(of: key) != nil }
    guard view != nil || !entry.uniqueIndexes.isEmpty else { return }
    guard let view, let id: [UInt8] = view.set.layout.id(of: key) else { throw Unchecked() }
    if set.count > 3, set[3].buffer.elementsEqual("NX".utf8), view.exists(key) { return }
    if !entry.uniqueIndexes.isEmpty, (view.set.schema as? any NamedSchema)?.enforces(entry.uniqueIndexes) != true {
      throw Unchecked()
    }
    do { try view.checkUnique(Bytes(keyspaceBytes: set[2].buffer), id: id) } catch is DocumentError {
      // Only the sender can check a record that this version cannot read.
      guard entry.uniqueIndexes.isEmpty else { throw Unchecked() }
    }
  }
}

extension TernEngine.Database {
  /// Equal on all members; nil unless the key holds a short string.
  func valueHash(_ key: Bytes) -> Int64? {
    guard let entry: Entry = peek(key), entry.type == .string else { return nil }
    return entry.withStringBytes { $0.count <= 16 << 10 ? Int64(truncatingIfNeeded: XXH3.hash($0)) : nil }
  }
}

extension Bytes {
  /// The same in every process, so that a seed repeats a simulation.
  var stableHash: Int { array.withUnsafeBytes { Int(truncatingIfNeeded: XXH3.hash($0)) } }
}
