internal import TernEngine
internal import TernIndex
internal import TernNode

/// Accompanies one run of a closure on a snapshot, and notes what it reads. It is used again for later runs, by one
/// thread at a time.
final class ReadTrace: @unchecked Sendable {
  private static let namesMax: Int = 1024
  /// The closure may do slow work between its calls, so even the shortest call counts as several steps.
  private static let callStepsMin: Int = 8
  private static let nonAccessing: Set<String> = [
    "EXISTS", "TYPE", "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME", "OBJECT",
  ]

  let viewer: SnapshotViewer
  let notes: QueryNotes = QueryNotes()
  /// It owns the idle traces, and outlives each run.
  unowned(unsafe) let context: ReadContext
  private let ownWatch: KeyTracker = KeyTracker()
  // These are nil between runs.
  @exclusivity(unchecked) private(set) var snapshot: RecordSnapshot?
  @exclusivity(unchecked) private(set) var host: (any ReadHost)?
  @exclusivity(unchecked) private var watch: KeyTracker?
  @exclusivity(unchecked) private var footprint: ReadFootprint?
  /// The first keys, if eviction or keyspace events must hear of them.
  @exclusivity(unchecked) private var names: [[UInt8]]?
  /// Is charged for the records that the run reads.
  @exclusivity(unchecked) var place: CallSiteHandle?
  /// A second engine, with the node's settings and scripts.
  @exclusivity(unchecked) var configured: Engine?
  @exclusivity(unchecked) private var target: ReadTarget = ReadTarget()
  @exclusivity(unchecked) private var needs: ReadNeeds = ReadNeeds()
  @exclusivity(unchecked) private var notesKeys: Bool = false
  /// The closure has met an incomplete index or missing data, whatever it has done with the error.
  @exclusivity(unchecked) var isPremature: Bool = false
  /// The record types that the node has accepted. Looking them up again would make the threads share two locks.
  @exclusivity(unchecked) var schemas: [(type: ObjectIdentifier, schema: AnyObject)] = []

  init(like snapshot: TernEngine.Snapshot, _ context: ReadContext) {
    self.context = context
    // The node's hash is random, and repeatable in a simulation.
    let seed: UInt64 = withUnsafeBytes(of: context.clock(), snapshot.reader(of: 0).hash.of)
    viewer = SnapshotViewer(
      like: snapshot, table: context.views.take(context.modules), random: SplitMix64(seed: seed),
      monotonicNanoseconds: context.clock)
    notes.shouldStop = { [unowned self] in
      target.isAwaited && (Task.isCancelled || host?.steadyTime ?? 0 > needs.deadline)
    }
  }

  /// Whether the keys of a command must be found.
  var wantsKeys: Bool { notesKeys || watch !== ownWatch }

  func begin(_ snapshot: RecordSnapshot, _ target: ReadTarget, _ needs: ReadNeeds, on host: any ReadHost) {
    viewer.show(snapshot.published.data, at: snapshot.now)
    if needs.footprint { footprint = ReadFootprint() }
    if context.board.countsAccesses || snapshot.published.pause?.announcesMisses == true { names = [] }
    notesKeys = needs.footprint || names != nil || needs.expiredKeys && snapshot.published.hasExpiries
    self.snapshot = snapshot
    self.target = target
    self.needs = needs
    self.host = host
  }

  /// Returns the watch for the closure's reader.
  ///
  /// - Parameter checked: that of a slot check
  func attach(_ checked: KeyTracker?) -> KeyTracker {
    let used: KeyTracker = checked ?? ownWatch
    used.trace = self
    used.isExempt = false
    if needs.footprint {
      used.ranges = RangeReads()
      used.hasUnnamedKeys = false
    }
    watch = used
    return used
  }

  func note(_ key: UnsafeRawBufferPointer) {
    guard notesKeys, let published: PublishedSnapshot = snapshot?.published, let now: Int64 = snapshot?.now else {
      return
    }
    footprint?.keys.insert(published.data.reader(of: 0).hash.of(key))
    if names?.count ?? .max < Self.namesMax { names?.append(Array(key)) }
    if needs.expiredKeys, SnapshotViewer.hasExpired(key, in: published.data, database: target.database, at: now) {
      notes.noteExpired(key)
    }
  }

  /// Runs a command on this engine, and notes the expired keys that it meets without naming them, as SCAN does.
  func notingExpiredKeys(of engine: Engine, during run: () throws -> Reply) rethrows -> Reply {
    guard needs.expiredKeys, snapshot?.published.hasExpiries == true else { return try run() }
    let listener: ExpiredKeyReports.Listener = { [notes] key in
      notes.noteExpired(key)
      return notes.expired.count < QueryNotes.expiredMax
    }
    return try ExpiredKeyReports(engine).collect(into: listener, during: run)
  }

  /// Runs a command. Eviction does not hear of its keys if it only asks about them, as TTL does.
  func countingAccesses(of request: KeyspaceRequest, _ run: () throws -> Reply) rethrows -> Reply {
    guard names != nil, snapshot?.published.pause?.announcesMisses != true, Self.nonAccessing.contains(request.name)
    else {
      return try run()
    }
    let earlier: [[UInt8]]? = names.take()
    defer { names = earlier }
    return try run()
  }

  /// Counts some work. The read's caller gets another error than the closure.
  func proceed(after steps: Int) throws(TernError) {
    guard notes.proceeds(after: max(steps, Self.callStepsMin)) else {
      throw TernError(.stale, "the read was cancelled, or has reached its time limit")
    }
  }

  func end() -> ReadReport {
    var report = ReadReport(
      footprint: footprint.take(), expired: needs.expiredKeys ? notes.expired : [],
      isInterrupted: !notes.proceeds(after: 0))
    report.isPremature = exchange(&isPremature, with: false)
    if needs.footprint, let watch {
      report.footprint?.ranges = watch.ranges.take()?.all ?? []
      report.footprint?.isUnbounded = watch.hasUnnamedKeys
      if ReadPlants.has(.footprintLacksKeys) { report.footprint?.keys = [] }
      if ReadPlants.has(.footprintLacksRanges) { report.footprint?.ranges = [] }
    }
    let counts: (hits: Int64, misses: Int64) = viewer.takeCounts()
    context.board.count(hits: counts.hits, misses: counts.misses)
    if let names: [[UInt8]] = names.take(), !names.isEmpty { reportAccesses(to: names) }
    for (set, text) in notes.warnings { host?.underLock { core in IndexView(core.engine) { $0 === set }?.warn(text) } }
    if let engine: Engine = configured.take() { context.views.giveBack(engine.table) }
    notes.reset()
    watch.take()?.trace = nil
    snapshot = nil
    host = nil
    return report
  }

  private func reportAccesses(to names: [[UInt8]]) {
    let database: Int = target.database
    context.board.add { engine in for name in names { SnapshotSource(engine).noteAccess(to: name, in: database) } }
    guard let snapshot, snapshot.published.pause?.announcesMisses == true else { return }
    let keys: KeyReader = snapshot.published.data.reader(of: database)
    let missed: [[UInt8]] = names.filter { $0.withUnsafeBytes(keys.entry)?.isExpired(at: snapshot.now) != false }
    host?.underLock { core in
      try? core.perform(writes: false, now: core.engine.now) { engine in
        for name in missed { SnapshotSource(engine).announceMiss(of: name, in: database) }
      }
    }
  }
}

extension Reader {
  /// nil under the node's lock, and in a `Snapshot`.
  var trace: ReadTrace? { direct.tracker?.trace }

  /// Tells long work of other modules whether the read was cancelled, or has reached its time limit.
  package var interruption: () -> Bool { { [notes = trace?.notes] in notes?.proceeds(after: 64) == false } }

  /// Throws if a result may be incomplete for that reason.
  package borrowing func checkInterruption() throws(TernError) { try trace?.proceed(after: 0) }

  /// An observer must try again, even if its closure catches the error.
  package borrowing func noteIncompleteData() { trace?.isPremature = true }
}
