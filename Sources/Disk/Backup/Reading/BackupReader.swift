/// Receives the data that a `BackupReader` reads. The calls never overlap, but may be made on any thread.
package protocol RestoreSink: Sendable {
  /// Called before any data are delivered. If the reader has to start over from another snapshot, it calls this method
  /// again, and the sink must then discard what it has received.
  func begin() throws(BackupError)
  /// Delivers the next bytes: first those of the snapshot's RDB file, and then those of the log that follows it.
  func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError)
  func finish() throws(BackupError)
}

/// Reads the snapshot and the log that make up the state at a given time, and passes them to a `RestoreSink` in order.
///
/// The reader downloads several objects ahead. The backup's writer may merge or remove objects in the meantime, so
/// after a failure the reader lists the store again, and continues with the objects that it finds. The reader has no
/// lock, and is used only on the thread that drives the store's `BackupCalls`.
package final class BackupReader {
  package struct Outcome: Sendable {
    package let plan: RestorePlan
    /// The time of the last restored write, or of the snapshot if no log was replayed, in milliseconds since 1970.
    package let time: Int64
    /// The last object of the backup's newest timeline when the restore was planned, even if an earlier time was
    /// restored.
    package let tip: BackupObject?
    /// The names of the restored timeline's objects that were skipped because they are damaged.
    package let damaged: [String]
  }

  /// How far the reader has progressed through one `RestorePlan`.
  private struct Position {
    let plan: RestorePlan
    let tip: BackupObject?
    var hasBegun: Bool = false
    var piecesRead: Int = 0
    var reached: LogMark
    var byteCount: Int = 0
  }

  private let store: KnownBackupStore
  private let target: RestoreTarget
  private let width: Int
  private let sink: any RestoreSink
  private let completion: BackupCalls.Completion<Outcome>
  private var position: Position?
  private var catalog: BackupCatalog = BackupCatalog([:])
  /// The objects that have not been passed to the sink yet, in order.
  private var queue: ArraySlice<BackupTimeline.Span> = []
  /// How many objects at the front of `queue` have been requested from the store.
  private var requestedCount: Int = 0
  /// The results of the downloads that the sink has not consumed yet. A nil value means that the download is in flight.
  private var downloads: [BackupObject: Result<[UInt8], BackupError>?] = [:]
  /// True while the reader waits for a listing or for the sink, and after the reader has ended.
  private var isBusy: Bool = true
  /// The number of failures since an object was last passed to the sink. Damaged objects are not counted.
  private var failureCount: Int = 0
  private var isCancelled: Bool = false

  private static let failuresMax: Int = 4

  /// Starts reading immediately.
  ///
  /// - Parameter width: How many objects are downloaded ahead. Fewer are, if the objects average more than 4 MB.
  package init(
    _ store: KnownBackupStore, target: RestoreTarget, width: Int = 16, into sink: any RestoreSink,
    then completion: @escaping BackupCalls.Completion<Outcome>
  ) {
    self.store = store
    self.target = target
    self.width = width
    self.sink = sink
    self.completion = completion
    survey()
  }

  /// The bytes read so far and in total, measured as the objects' compressed sizes. Nil until the restore is planned.
  package var progress: (done: Int, total: Int)? {
    position.map { ($0.byteCount, queue.reduce($0.byteCount) { $0 &+ (catalog.objects[$1.object] ?? 0) }) }
  }

  /// Asks the reader to stop. The completion handler is called later, when no call to the sink is in progress.
  func cancel() { isCancelled = true }

  private func survey() {
    store.survey { [self] answer in
      do throws(BackupError) {
        let whole: BackupCatalog = try answer.get()
        catalog = target.source.map(whole.only) ?? whole
        try plan()
        isBusy = false
        proceed()
      } catch {
        fail(error)
      }
    }
  }

  /// Fills the queue from the current catalog. The reader continues its existing plan if the store still has the
  /// objects for it, and otherwise starts over with a new plan.
  private func plan() throws(BackupError) {
    var remaining: [BackupTimeline.Span]? = position.flatMap {
      $0.plan.remainingSpans(in: catalog, piecesRead: $0.piecesRead, offset: $0.reached.offset)
    }
    if remaining == nil {
      let plan: RestorePlan = try RestorePlan(catalog, target: target)
      let start: LogMark = LogMark(offset: plan.snapshot.start, time: plan.snapshot.firstTime)
      position = Position(plan: plan, tip: catalog.only(plan.snapshot.run.source).newest?.tip, reached: start)
      remaining = plan.remainingSpans(in: catalog, piecesRead: 0, offset: start.offset)
    }
    guard let remaining else { throw BackupError("the backup changes too fast", kind: .gap) }
    queue = remaining[...]
    requestedCount = 0
    // Downloads that are still needed are kept instead of being repeated, because the writer may have removed those
    // objects from the store by now.
    let wanted: Set<BackupObject> = Set(remaining.prefix(width).map(\.object))
    downloads = downloads.filter { wanted.contains($0.key) && $0.value?.failure == nil }
  }

  /// Lists the store again and retries, or ends the reading with `error` if another attempt is pointless.
  private func fail(_ error: BackupError) {
    isBusy = true
    // Damage does not count toward the limit of failures. A damaged object is left out of all later plans, so each
    // object can cause only one such failure.
    if error.kind != .damage { failureCount += 1 }
    let mayRetry: Bool = error.kind != .refusal && failureCount < Self.failuresMax
    guard mayRetry, !isCancelled else { return completion(.failure(error)) }
    store.calls.after(Int64(max(0, failureCount - 1)) * 500) { [self] in survey() }
  }

  /// Starts further downloads, and passes the next object to the sink if that object has arrived.
  private func proceed() {
    guard !isBusy, let position else { return }
    guard !isCancelled else { return fail(BackupError("the reading was cancelled")) }
    downloadAhead()
    let sink: any RestoreSink = sink
    guard position.hasBegun else {
      return callSink(
        { () throws(BackupError) in try sink.begin() }, then: { [self] in self.position?.hasBegun = true })
    }
    guard let span = queue.first else { return finish(position) }
    guard let answer = downloads[span.object] ?? nil else { return }
    downloads.removeValue(forKey: span.object)
    callSink { [plan = position.plan, reached = position.reached] () throws(BackupError) -> LogMark in
      let (bytes, end): (ArraySlice<UInt8>, LogMark) = try plan.bytes(
        of: span, stored: try answer.get(), after: reached)
      try sink.take(bytes, of: span.object)
      return end
    } then: { [self] end in
      self.position?.reached = end
      self.position?.byteCount &+= catalog.objects[span.object] ?? 0
      if !span.object.isLog { self.position?.piecesRead += 1 }
      // If only a part of the segment was used, the requested time lies within this segment, and the restore is
      // complete.
      queue = end.offset < span.end ? [] : queue.dropFirst()
      requestedCount -= 1
      failureCount = 0
    }
  }

  private func downloadAhead() {
    var bytes: Int = queue.prefix(max(0, requestedCount)).reduce(0) { $0 &+ (catalog.objects[$1.object] ?? 0) }
    while canRequestMore(requestedBytes: bytes), let span = queue.dropFirst(max(0, requestedCount)).first {
      requestedCount += 1
      bytes &+= catalog.objects[span.object] ?? 0
      guard downloads.index(forKey: span.object) == nil else { continue }
      downloads[span.object] = .some(nil)
      store.read(span.object, in: catalog) { [self] answer in
        if downloads.index(forKey: span.object) != nil { downloads[span.object] = answer }
        proceed()
      }
    }
  }

  private func canRequestMore(requestedBytes: Int) -> Bool {
    guard requestedCount < width else { return false }
    return requestedBytes < width << 22 || requestedCount == 0
  }

  /// Has the driver run `body`, which calls the sink, and continues reading after `next` has handled the result.
  private func callSink<Value: Sendable>(
    _ body: @escaping @Sendable () throws(BackupError) -> Value, then next: @escaping (Value) -> Void
  ) {
    isBusy = true
    store.calls.compute(body) { [self] answer in
      switch answer {
      case .success(let value):
        isBusy = false
        next(value)
        proceed()
      case .failure(let error):
        if error.kind == .damage, let object = queue.first?.object { store.noteDamage(object, in: catalog) }
        fail(error)
      }
    }
  }

  private func finish(_ position: Position) {
    let timeline: String = position.plan.snapshot.run.timeline
    let damaged: [String] = catalog.damaged.filter { $0.run.timeline == timeline }.map(\.name).sorted()
    let outcome: Outcome = Outcome(
      plan: position.plan, time: position.reached.time, tip: position.tip, damaged: damaged)
    isBusy = true
    store.calls.compute(
      { [sink] () throws(BackupError) in try sink.finish() }, then: { [self] in completion($0.map { outcome }) })
  }
}
