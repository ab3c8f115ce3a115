internal import TernEngine
internal import TernIndex
internal import TernNode

/// Records what one run of a read closure reads from its snapshot: its footprint (the keys and index ranges that it
/// uses), the expired keys that it meets, and the accesses that eviction must know about. It also interrupts a long run
/// after a cancellation or at the deadline.
///
/// Traces are pooled in `IdleTraces` and reused for later runs. Only one thread uses a trace at a time, so it needs no
/// lock.
final class ReadTrace: @unchecked Sendable {
  private static let accessedKeysMax: Int = 1024
  /// The minimum number of steps that one call to the `Reader` counts for. The trace checks for an interruption after a
  /// fixed number of steps, and the closure may do slow work of its own between calls, so even a trivial call must
  /// bring that check closer.
  private static let callStepsMin: Int = 8
  /// The commands that inspect a key without counting as an access for eviction.
  private static let nonAccessingCommands: Set<String> = [
    "EXISTS", "TYPE", "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME", "OBJECT",
  ]

  let viewer: SnapshotViewer
  let notes: QueryNotes = QueryNotes()
  /// The context that owns the pool of traces. It outlives every run, so an unowned reference is safe.
  unowned(unsafe) let context: ReadContext
  private let ownTracker: KeyTracker = KeyTracker()
  // The next five properties describe the current run, and are nil between runs.
  @exclusivity(unchecked) private(set) var snapshot: RecordSnapshot?
  @exclusivity(unchecked) private(set) var host: (any ReadHost)?
  @exclusivity(unchecked) private var tracker: KeyTracker?
  @exclusivity(unchecked) private var footprint: ReadFootprint?
  /// The keys that the run has read, up to `accessedKeysMax`. nil unless eviction or keyspace notifications need to
  /// know them.
  @exclusivity(unchecked) private var accessedKeys: [[UInt8]]?
  /// The call site whose statistics count the records that this run reads.
  @exclusivity(unchecked) var callSite: CallSiteHandle?
  /// A second engine for the snapshot, which also has the node's settings and scripts. nil until a command of this run
  /// needs it.
  @exclusivity(unchecked) var configured: Engine?
  @exclusivity(unchecked) private var target: ReadTarget = ReadTarget()
  @exclusivity(unchecked) private var needs: ReadNeeds = ReadNeeds()
  @exclusivity(unchecked) private var notesKeys: Bool = false
  /// A cache of the record types that the node has already accepted. Looking a type up again would make all reading
  /// threads contend for two locks.
  @exclusivity(unchecked) var schemas: [(type: ObjectIdentifier, schema: AnyObject)] = []

  init(like snapshot: TernEngine.Snapshot, context: ReadContext) {
    self.context = context
    // The seed comes from the node's hash function, which is random on a real node but repeatable in a simulation.
    let seed: UInt64 = withUnsafeBytes(of: context.clock(), snapshot.reader(of: 0).hash.of)
    viewer = SnapshotViewer(
      like: snapshot, table: context.views.take(context.modules), random: SplitMix64(seed: seed),
      monotonicNanoseconds: context.clock)
    notes.shouldStop = { [unowned self] in
      guard target.isAwaited else { return false }
      return Task.isCancelled || host?.steadyTime ?? 0 > needs.deadline
    }
  }

  /// Whether the trace or a slot check needs to know which keys a command uses. If not, the cost of finding the keys is
  /// saved.
  var wantsKeys: Bool { notesKeys || tracker !== ownTracker }

  func begin(_ snapshot: RecordSnapshot, target: ReadTarget, needs: ReadNeeds, on host: any ReadHost) {
    viewer.show(snapshot.published.data, at: snapshot.now)
    if needs.footprint { footprint = ReadFootprint() }
    if context.board.countsAccesses || snapshot.published.pause?.announcesMisses == true { accessedKeys = [] }
    let looksForExpiredKeys: Bool = needs.expiredKeys && snapshot.published.hasExpiries
    let needsEveryKey: Bool = needs.footprint || accessedKeys != nil
    notesKeys = needsEveryKey || looksForExpiredKeys
    self.snapshot = snapshot
    self.target = target
    self.needs = needs
    self.host = host
  }

  /// Connects a key tracker to this trace, and returns it for the closure's `Reader`.
  ///
  /// - Parameter slotTracker: the tracker of a slot check, or nil to use the trace's own tracker
  func attach(_ slotTracker: KeyTracker?) -> KeyTracker {
    let used: KeyTracker = slotTracker ?? ownTracker
    used.trace = self
    used.isExempt = false
    if needs.footprint {
      used.ranges = RangeReads()
      used.hasUnnamedKeys = false
    }
    tracker = used
    return used
  }

  func note(_ key: UnsafeRawBufferPointer) {
    guard notesKeys, let published: PublishedSnapshot = snapshot?.published, let now: Int64 = snapshot?.now else {
      return
    }
    footprint?.keys.insert(published.data.reader(of: 0).hash.of(key))
    if accessedKeys?.count ?? .max < Self.accessedKeysMax { accessedKeys?.append(Array(key)) }
    if needs.expiredKeys, SnapshotViewer.hasExpired(key, in: published.data, database: target.database, at: now) {
      notes.noteExpired(key)
    }
  }

  /// Calls `run`, which runs a command on `engine`, and records the expired keys that the command meets. This also
  /// finds keys that are not among the command's arguments, as with SCAN.
  func notingExpiredKeys(of engine: Engine, during run: () throws -> Reply) rethrows -> Reply {
    guard needs.expiredKeys, snapshot?.published.hasExpiries == true else { return try run() }
    let listener: ExpiredKeyReports.Listener = { [notes] key in
      notes.noteExpired(key)
      return notes.expired.count < QueryNotes.expiredMax
    }
    return try ExpiredKeyReports(engine).collect(into: listener, during: run)
  }

  /// Calls `run`, which runs the command `request`. If the command only inspects its keys, as TTL does, they are not
  /// reported to eviction as accessed.
  func countingAccesses(of request: KeyspaceRequest, _ run: () throws -> Reply) rethrows -> Reply {
    let canOmitAccesses: Bool = accessedKeys != nil && snapshot?.published.pause?.announcesMisses != true
    guard canOmitAccesses, Self.nonAccessingCommands.contains(request.name) else { return try run() }
    let earlier: [[UInt8]]? = accessedKeys.take()
    defer { accessedKeys = earlier }
    return try run()
  }

  /// Counts `steps` units of work, and throws if the read was cancelled or has passed its deadline. Only the closure
  /// sees this error. The caller of the read gets a more specific error from `ReadCall`.
  func proceed(after steps: Int) throws(TernError) {
    guard notes.proceeds(after: max(steps, Self.callStepsMin)) else {
      throw TernError(.stale, "the read was cancelled, or has reached its time limit")
    }
  }

  /// Ends the run: returns what was recorded, passes statistics and accesses to the node, and resets the trace for
  /// reuse.
  func end() -> ReadReport {
    var report = ReadReport(
      footprint: footprint.take(), expired: needs.expiredKeys ? notes.expired : [],
      isInterrupted: !notes.proceeds(after: 0))
    if needs.footprint, let tracker {
      report.footprint?.ranges = tracker.ranges.take()?.all ?? []
      report.footprint?.isUnbounded = tracker.hasUnnamedKeys
      if ReadPlants.has(.footprintLacksKeys) { report.footprint?.keys = [] }
      if ReadPlants.has(.footprintLacksRanges) { report.footprint?.ranges = [] }
    }
    let counts: (hits: Int64, misses: Int64) = viewer.takeCounts()
    context.board.count(hits: counts.hits, misses: counts.misses)
    if let accessedKeys: [[UInt8]] = accessedKeys.take(), !accessedKeys.isEmpty { reportAccesses(to: accessedKeys) }
    for (set, text) in notes.warnings {
      host?.underLock { core in IndexView(core.engine) { $0 === set }?.warn(text) }
    }
    if let engine: Engine = configured.take() { context.views.giveBack(engine.table) }
    notes.reset()
    tracker.take()?.trace = nil
    snapshot = nil
    host = nil
    return report
  }

  private func reportAccesses(to accessedKeys: [[UInt8]]) {
    let database: Int = target.database
    context.board.add { engine in
      for name in accessedKeys { SnapshotSource(engine).noteAccess(to: name, in: database) }
    }
    guard let snapshot, snapshot.published.pause?.announcesMisses == true else { return }
    let keys: KeyReader = snapshot.published.data.reader(of: database)
    let missed: [[UInt8]] = accessedKeys.filter { $0.withUnsafeBytes(keys.entry)?.isExpired(at: snapshot.now) != false }
    host?.underLock { core in
      try? core.perform(writes: false, now: core.engine.now) { engine in
        for name in missed { SnapshotSource(engine).announceMiss(of: name, in: database) }
      }
    }
  }
}

extension Reader {
  /// The trace of the read that this reader belongs to. nil if the reader works on live data under the node's lock, or
  /// on an explicit `Snapshot`.
  var trace: ReadTrace? { direct.tracker?.trace }

  /// A function that long-running code in other modules can poll. It returns true once the read was cancelled or has
  /// reached its time limit.
  package var interruption: () -> Bool { { [notes = trace?.notes] in notes?.proceeds(after: 64) == false } }

  /// Throws if the read was interrupted by a cancellation or by its time limit, since a result may then be incomplete.
  package borrowing func checkInterruption() throws(TernError) { try trace?.proceed(after: 0) }
}
