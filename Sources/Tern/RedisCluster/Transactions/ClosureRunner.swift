internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// What one run of a closure has seen and done.
struct RunRecord {
  let tracker: KeyTracker
  let coverage: CopyCoverage
  /// As in `SlotCommit`: commands that give the same result anywhere, except for those about records.
  fileprivate(set) var effects: [[[UInt8]]] = []
  fileprivate(set) var additions: [[[UInt8]]] = []
  fileprivate(set) var messages: [[[UInt8]]] = []
  /// The keys that it has changed, with their new values if these are strings.
  fileprivate(set) var changed: [[UInt8]: SlotCommit.State] = [:]

  /// The names that an earlier run has lacked, and that this one has not asked for.
  func skippedLacks(of earlier: RunRecord) -> [NewNames.Position: [UInt8]] {
    guard !earlier.coverage.lacks.isEmpty else { return [:] }
    let ranges: [[UInt8]] = coverage.queries.map { $0.flatMap(\.name) } + coverage.writes.values.map(\.range.name)
    let used: Set<[UInt8]> = Set(tracker.keys.map(\.array) + ranges)
    return earlier.coverage.lacks.filter { !used.contains($0.value) }
  }

  /// Whether it has left a value of its own at a record's key.
  func hasWritten(_ key: Bytes) -> Bool {
    coverage.isIncomplete ? coverage.overwritten.contains(key) : changed[key.array]?.string != nil
  }
}

/// Runs closures and commands of the program for a store that cannot run Swift: on copies of their keys, in this
/// process.
final class ClosureRunner: Sendable {
  struct Run<Value> {
    let result: Result<Value, any Error>
    let record: RunRecord
  }

  private struct Scratch: @unchecked Sendable {
    let core: NodeCore
    let feed: Int
  }

  let types: TypeRegistry
  private let coder: any ValueCoder
  private let modules: NodeModules
  /// Those that no call uses at the moment.
  private let idle = Mutex<[Scratch]>([])
  private static let idleMax = 8

  init(coder: any ValueCoder, modules: NodeModules, types: TypeRegistry) {
    self.coder = coder
    self.modules = modules
    self.types = types
  }

  /// - Parameter now: the store's time, in milliseconds since 1970.
  func run<Value>(
    _ coverage: CopyCoverage, now: Int64, isRedisCluster: Bool, _ body: (borrowing Writer) throws -> Value
  ) throws
    -> Run<Value>
  {
    let scratch = try idle.withLock { $0.popLast() } ?? make(now)
    let core = scratch.core
    try Self.prepare(core, for: coverage, now: now)
    _ = core.readFeed(scratch.feed, limit: .max)
    let tracker = KeyTracker(coverage)
    tracker.isRedisCluster = isRedisCluster
    let result = Result {
      try core.transact(writes: true, isUndoable: true, now: now) { engine in
        try ClosureRun(engine).perform { try body(try Writer(engine, 0, coder: coder, tracker: tracker)) }
      }
    }
    var record = RunRecord(tracker: tracker, coverage: coverage)
    try Self.collectEffects(of: &record, in: scratch)
    while !core.engine.derived.followers.isEmpty { core.engine.derived.remove(at: 0) }
    try core.transact(writes: true, isUndoable: false, now: now) { $0.database(0).removeAll() }
    while core.engine.reclaim(steps: 10_000) {}
    _ = core.readFeed(scratch.feed, limit: .max)
    _ = core.takeEffects()
    core.engine.log.trim(to: core.engine.log.endOffset)
    idle.withLock { if $0.count < Self.idleMax { $0.append(scratch) } }
    // The engine itself fails a transaction in which a script or a procedure had to be undone.
    return Run(result: result.mapError { ($0 as? CommandError).map(TernError.init) ?? $0 }, record: record)
  }

  /// Stores the copies, and indexes those of the collections that the closure queries.
  private static func prepare(_ core: NodeCore, for coverage: CopyCoverage, now: Int64) throws(TernError) {
    let copies: SlotCopies = coverage.copies
    for schema in copies.indexed { IndexSet.declare(schema, in: core.engine) }
    while core.engine.derived.build(steps: 16) {}
    for (item, state) in copies.assumed.merging(copies.states, uniquingKeysWith: { $1 }) where !state.bytes.isEmpty {
      do throws(CommandError) { try load(state, at: item, into: core, now: now) } catch {
        throw TernError(.other, "the value at '\(printable(item.key))' cannot be read: \(error.line)")
      }
    }
    for range in copies.ranges.keys where range.extent == .count {
      guard let view = IndexView(core.engine, where: { $0.schema === range.placement.schema }) else { continue }
      coverage.copiedCounts[range] = range.source?.entryCount(in: view)
    }
  }

  private static func load(_ state: SlotCommit.State, at item: SlotCommit.KeyOrField, into core: NodeCore, now: Int64)
    throws(CommandError)
  {
    guard let string: [UInt8] = state.string else {
      return try core.restore(item.key, Array(state.bytes.dropFirst()), expiry: max(0, state.expiry), now: now)
    }
    let expiry: [[UInt8]] = state.expiry > 0 ? [Array("PXAT".utf8), Array(String(state.expiry).utf8)] : []
    let words: [[UInt8]] =
      item.field.map { [Array("HSET".utf8), item.key, $0, string] } ?? [Array("SET".utf8), item.key, string] + expiry
    try core.execute(forMirror: words, now: now)
  }

  private static func collectEffects(of run: inout RunRecord, in scratch: Scratch) throws {
    guard !run.coverage.isIncomplete, case .bytes(let bytes, _, _) = scratch.core.readFeed(scratch.feed, limit: .max)
    else { return }
    let database: TernEngine.Database = scratch.core.engine.database(0)
    var reader = EffectReader(scratch.core.engine.table, from: 0, database: 0)
    reader.includesMessages = true
    reader.append(bytes)
    var effects: [LoggedEffect] = []
    while let effect = try reader.next() { effects.append(effect) }
    for key in effects.flatMap(\.changed) where run.changed[key.name] == nil {
      let entry: Entry? = key.name.withUnsafeBytes { database.peek(database.key($0)) }
      let string: [UInt8]? = entry?.type == .string ? entry?.withStringBytes { Array("s".utf8) + $0 } : nil
      run.changed[key.name] = SlotCommit.State(bytes: string ?? [], expiry: entry.map { $0.expiry ?? -1 } ?? -2)
    }
    let tracker: KeyTracker = run.tracker
    effects.removeAll { effect in effect.changed.contains { tracker.isIndexed(Bytes($0.name)) } }
    if effects.contains(where: { $0.words.count > KeyCopier.partWordsMax }) {
      // A script cannot pass so many words to one command, so it writes the whole values instead.
      let whole: Set<MirrorKey> = Set(effects.flatMap(\.changed).filter { tracker.fields[Bytes($0.name)] == nil })
      effects.removeAll { $0.changed.contains(where: whole.contains) }
      reader.append(try copies(of: whole, in: database))
      while let effect = try reader.next() { effects.append(effect) }
    }
    for effect in effects {
      if effect.changed.isEmpty {
        run.messages.append(effect.words)
      } else if effect.changed.allSatisfy({ tracker.fields[Bytes($0.name)] != nil }) {
        run.additions.append(effect.words)
      } else {
        run.effects.append(effect.words)
      }
    }
  }

  /// Encoded commands that give the keys their present values.
  private static func copies(of keys: Set<MirrorKey>, in database: TernEngine.Database) throws(TernError) -> [UInt8] {
    var copier: KeyCopier = KeyCopier()
    var commands: KeyCopier.Commands = KeyCopier.Commands()
    for key in keys {
      guard let entry = key.name.withUnsafeBytes({ database.peek(database.key($0)) }) else {
        commands.add([Array("DEL".utf8), key.name])
        continue
      }
      do { try copier.copy(key.name, entry, into: &commands) } catch {
        throw TernError(.other, "\(key) cannot be written: \(error)")
      }
    }
    return commands.bytes
  }

  private func make(_ now: Int64) throws(TernError) -> Scratch {
    let core: NodeCore = modules.scratchCore(
      random: SystemRandomNumberGenerator(), now: now, clock: HostClock.system.monotonicReader)
    core.program.types = types
    guard let feed = core.openFeed(from: nil, now: now) else { throw TernError(.other, "there is no log") }
    return Scratch(core: core, feed: feed.id)
  }
}
