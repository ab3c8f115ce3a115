/// Takes what a `BackupReader` reads. Calls come one after the other, but on any thread.
package protocol RestoreSink: Sendable {
  /// Comes first. It comes again if the reader must begin with another snapshot.
  func begin() throws(BackupError)
  /// The next bytes of the RDB file, or of the log after it.
  func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError)
  func finish() throws(BackupError)
}

/// Reads the state of one moment, several objects at a time. The backup may be written meanwhile: after a failure, the
/// reader lists the store again, and goes on with what it finds there.
package final class BackupReader {
  package struct Outcome: Sendable {
    package let plan: RestorePlan
    /// The time of the last change.
    package let time: Int64
    /// The end of the whole backup when the reading began.
    package let tip: BackupObject?
    /// The names of the timeline's objects that were passed over.
    package let damaged: [String]
  }

  /// The reading of one plan.
  private struct Position {
    let plan: RestorePlan
    let tip: BackupObject?
    var hasBegun: Bool = false
    var pieces: Int = 0
    var reached: LogMark
    var byteCount: Int = 0
  }

  private let place: KnownBackupStore
  private let target: RestoreTarget
  private let width: Int
  private let sink: any RestoreSink
  private let completion: BackupCalls.Completion<Outcome>
  private var position: Position?
  private var catalog: BackupCatalog = BackupCatalog([:])
  /// The objects that are left; the first `requested` have been asked for.
  private var queue: ArraySlice<BackupTimeline.Span> = []
  private var requested: Int = 0
  /// A key without a value is being read.
  private var fetched: [BackupObject: Result<[UInt8], BackupError>?] = [:]
  private var isBusy: Bool = true
  /// Since the last object that could be used.
  private var failures: Int = 0
  private var isCancelled: Bool = false

  private static let failuresMax: Int = 4

  /// Begins at once.
  ///
  /// - Parameter width: this many objects are read ahead, unless they have more than 4 MB on average
  package init(
    _ place: KnownBackupStore, _ target: RestoreTarget, width: Int = 16, into sink: any RestoreSink,
    then completion: @escaping BackupCalls.Completion<Outcome>
  ) {
    self.place = place
    self.target = target
    self.width = width
    self.sink = sink
    self.completion = completion
    survey()
  }

  /// In stored bytes; nil before there is a plan.
  package var progress: (done: Int, total: Int)? {
    position.map { ($0.byteCount, queue.reduce($0.byteCount) { $0 &+ (catalog.objects[$1.object] ?? 0) }) }
  }

  /// The completion follows when no call to the sink is under way.
  func cancel() { isCancelled = true }

  private func survey() {
    place.survey { [self] answer in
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

  private func plan() throws(BackupError) {
    var rest: [BackupTimeline.Span]? = position.flatMap {
      $0.plan.rest(in: catalog, pieces: $0.pieces, offset: $0.reached.offset)
    }
    if rest == nil {
      let plan: RestorePlan = try RestorePlan(catalog, target)
      let start: LogMark = LogMark(offset: plan.snapshot.start, time: plan.snapshot.firstTime)
      position = Position(plan: plan, tip: catalog.only(plan.snapshot.run.source).newest?.tip, reached: start)
      rest = plan.rest(in: catalog, pieces: 0, offset: start.offset)
    }
    guard let rest else { throw BackupError("the backup changes too fast", .gap) }
    queue = rest[...]
    requested = 0
    // What has arrived is kept, as it may have been removed since.
    let wanted: Set<BackupObject> = Set(rest.prefix(width).map(\.object))
    fetched = fetched.filter { wanted.contains($0.key) && $0.value?.failure == nil }
  }

  private func fail(_ error: BackupError) {
    isBusy = true
    // Each damaged object is passed over from now on, so that kind of failure cannot repeat itself.
    if error.kind != .damage { failures += 1 }
    guard error.kind != .refusal, failures < Self.failuresMax, !isCancelled else { return completion(.failure(error)) }
    place.calls.after(Int64(max(0, failures - 1)) * 500) { [self] in survey() }
  }

  private func proceed() {
    guard !isBusy, let position else { return }
    guard !isCancelled else { return fail(BackupError("the reading was cancelled")) }
    fetchAhead()
    let sink: any RestoreSink = sink
    guard position.hasBegun else {
      return work({ () throws(BackupError) in try sink.begin() }, then: { [self] in self.position?.hasBegun = true })
    }
    guard let span = queue.first else { return finish(position) }
    guard let answer = fetched[span.object] ?? nil else { return }
    fetched.removeValue(forKey: span.object)
    work { [plan = position.plan, reached = position.reached] () throws(BackupError) -> LogMark in
      let (bytes, end): (ArraySlice<UInt8>, LogMark) = try plan.bytes(
        of: span, stored: try answer.get(), after: reached)
      try sink.take(bytes, of: span.object)
      return end
    } then: { [self] end in
      self.position?.reached = end
      self.position?.byteCount &+= catalog.objects[span.object] ?? 0
      if !span.object.isLog { self.position?.pieces += 1 }
      // The moment may be within the segment.
      queue = end.offset < span.end ? [] : queue.dropFirst()
      requested -= 1
      failures = 0
    }
  }

  private func fetchAhead() {
    var bytes: Int = queue.prefix(max(0, requested)).reduce(0) { $0 &+ (catalog.objects[$1.object] ?? 0) }
    while requested < width, bytes < width << 22 || requested == 0, let span = queue.dropFirst(max(0, requested)).first
    {
      requested += 1
      bytes &+= catalog.objects[span.object] ?? 0
      guard fetched.index(forKey: span.object) == nil else { continue }
      fetched[span.object] = .some(nil)
      place.read(span.object, in: catalog) { [self] answer in
        if fetched.index(forKey: span.object) != nil { fetched[span.object] = answer }
        proceed()
      }
    }
  }

  private func work<Value: Sendable>(
    _ body: @escaping @Sendable () throws(BackupError) -> Value, then next: @escaping (Value) -> Void
  ) {
    isBusy = true
    place.calls.compute(body) { [self] answer in
      switch answer {
      case .success(let value):
        isBusy = false
        next(value)
        proceed()
      case .failure(let error):
        if error.kind == .damage, let object = queue.first?.object { place.noteDamage(object, in: catalog) }
        fail(error)
      }
    }
  }

  private func finish(_ position: Position) {
    let damaged: [String] = catalog.damaged.filter { $0.run.timeline == position.plan.snapshot.run.timeline }.map(
      \.name
    ).sorted()
    let outcome: Outcome = Outcome(
      plan: position.plan, time: position.reached.time, tip: position.tip, damaged: damaged)
    isBusy = true
    place.calls.compute(
      { [sink] () throws(BackupError) in try sink.finish() }, then: { [self] in completion($0.map { outcome }) })
  }
}
