internal import TernEngine
internal import TernFormats
internal import TernNode

/// Loading at the start. One thread reads, decompresses, checks and decodes (`LoadAhead`). The thread that called
/// `loadAtStart` inserts the results under the node's lock, which it releases twice per millisecond so that PING and
/// INFO are answered.
extension PersistenceDriver {
  /// Batches that circulate between the two threads. Loading needs no other memory than these and the data itself,
  /// whatever the file's size.
  private static let batchCount = 6

  private enum FileItem: Sendable {
    case batch(RDBBatch)
    case failed(StartError)
  }

  func makeBatches() -> LoadPipe<RDBBatch> {
    let empty = LoadPipe<RDBBatch>(capacity: PersistenceDriver.batchCount)
    core { core in for _ in 0..<PersistenceDriver.batchCount { _ = empty.put(RDBBatch(core.engine)) } }
    return empty
  }

  private func repair<Value>(_ configuration: Configuration, _ body: (inout DataRepair) throws(AOFError) -> Value)
    throws(StartError)
    -> Value
  {
    var repair: DataRepair = DataRepair(fileSystem, configuration, now: core.now())
    defer {
      printNotices(repair.notices)
      if let sealed = repair.sealed { core { $0.noteSealed(sealed) } }
    }
    do throws(AOFError) { return try body(&repair) } catch { throw StartError(error) }
  }

  // MARK: RDB

  func loadRDB(_ configuration: Configuration) throws(StartError) {
    let path = configuration.rdbPath
    let started = FileClock.monotonicNanoseconds()
    try repair(configuration) { repair throws(AOFError) in try repair.checkSnapshot() }
    guard let loader = try openRDB(configuration) else { return }
    core { $0.beginLoading(totalBytes: Int64(loader.bytesTotal), now: core.now()) }
    guard let keys = LoadingKeys(core, .file, byteCount: loader.bytesTotal) else { return }
    do throws(StartError) {
      try take(loader, path: path, into: keys)
    } catch {
      keys.discard()
      guard error.offset != nil else { throw error }
      throw StartError(
        "\(error.message) Nothing was changed. A way out: \(configuration.restoreAdvice)", file: error.file,
        offset: error.offset)
    }
    keys.finish()
    core.log(.notice, "DB loaded from disk: \(FileClock.seconds(since: started)) seconds")
  }

  /// Returns nil if the file does not exist.
  func openRDB(_ configuration: Configuration, at path: String? = nil) throws(StartError) -> RDBFileLoader? {
    do throws(RDBFileLoader.Failure) {
      return try RDBFileLoader(fileSystem, path: path ?? configuration.rdbPath, options: configuration.rdbReader)
    } catch {
      throw PersistenceDriver.startError(error)
    }
  }

  /// Reads the file to its end.
  func take(_ loader: RDBFileLoader, path: String, into keys: LoadingKeys) throws(StartError) {
    let progress = LoadingProgress(core, totalBytes: loader.bytesTotal)
    let empty = makeBatches()
    let reading = LoadAhead<FileItem> { put in
      var loader = loader
      while let batch = empty.take() {
        batch.removeAll()
        var goesOn = false
        var failure: StartError?
        do throws(RDBFileLoader.Failure) {
          goesOn = try loader.fill(batch)
        } catch {
          failure = PersistenceDriver.startError(error)
        }
        guard put(.batch(batch)) else { return }
        if let failure { _ = put(.failed(failure)) }
        guard goesOn else { return }
      }
    }
    guard let reading else { throw StartError("Fatal: cannot create the thread that reads the data file") }
    defer {
      empty.close()
      reading.stop()
    }
    while let item = reading.next() {
      switch item {
      case .failed(let failure): throw failure
      case .batch(let batch):
        do throws(LoadingKeys.Failure) {
          try keys.take(batch)
        } catch {
          throw StartError("Fatal error loading the DB: \(error.reason). Exiting.", file: path, offset: error.offset)
        }
        progress.moved(to: batch.bytesRead, keys: keys.keys)
        _ = empty.put(batch)
        if isCancelled.isUp { throw StartError("The server was stopped while it was loading", file: path) }
      }
    }
    progress.ended()
  }

  static func startError(_ failure: RDBFileLoader.Failure) -> StartError {
    switch failure {
    case .fileSystem(let error): StartError("Fatal error loading the DB: \(error.reason). Exiting.", file: error.path)
    case .rdb(let error, let path):
      StartError("Fatal error loading the DB: \(error.message). Exiting.", file: path, offset: error.offset)
    }
  }

  // MARK: AOF

  /// Returns the step that lets the writer continue the files. Until then they can still be given up.
  func loadAOF(_ configuration: Configuration) throws(StartError) -> () throws(StartError) -> Void {
    var mayHaveForeignWrites: Bool = true
    var store: AOFStore = try repair(configuration) { repair throws(AOFError) in
      defer { mayHaveForeignWrites = repair.mayHaveForeignWrites }
      return try repair.openLog(configuration.aofStore)
    }
    printNotices(store.takeNotices())
    // Redis starts empty here, and users have lost data by switching `appendonly` on in the configuration of a server
    // with an RDB file.
    if store.isEmpty, let status = try? fileSystem.status(of: configuration.rdbPath), !status.isDirectory {
      core.log(.notice, "There is no append-only file yet. It begins with the data of \(configuration.rdbPath).")
      try loadRDB(configuration)
    }
    var scan: (log: AOFLogScan, databaseIndex: Int) = (AOFLogScan(), 0)
    do throws(AOFError) {
      if !store.isEmpty { scan = try replay(try store.loadPlan(), configuration) }
    } catch {
      throw StartError(error)
    }
    let ignored: IgnoredFiles = IgnoredFiles(fileSystem, configuration)
    if !store.isEmpty,
      let finding = ignored.unloggedSnapshot(beside: scan.log, mayHaveForeignWrites: mayHaveForeignWrites)
    {
      try giveUpEmptyLog(for: finding, configuration)
      return try loadAOF(configuration)
    }
    if let id = scan.log.replicationID {
      core {
        $0.noteFormerIDs(scan.log.formerIDs)
        $0.adoptLoggedHistory(
          epoch: scan.log.historyEpoch, id: id, start: scan.log.start, offset: scan.log.offset,
          streamDatabase: scan.databaseIndex)
      }
    }
    return { [self, store, log = scan.log, database = scan.databaseIndex] () throws(StartError) in
      loggedSnapshots.record()
      if log.replicationID != nil { aof?.files.index.adopt(log.increments) }
      if let start: Int64 = log.marks.first, let bytes: [UInt8] = aof?.files.index.readToEnd(from: start) {
        core { $0.adoptLoadedCheckpoints(log, log: bytes) }
      }
      // The writer continues from the end of the log, and nothing can be logged while the node is loading.
      do throws(AOFError) { try aof?.adopt(store, database: log.replicationID == nil ? 0 : database) } catch {
        throw StartError(error)
      }
    }
  }

  private enum LogItem: Sendable {
    case keys(RDBBatch, position: LoadingCommands.Position)
    case events([LoadingCommands.Item], bytesRead: Int)
    /// Everything before this must be applied before reading continues.
    case barrier(LoadSemaphore)
    case checkpoint(offset: Int64)
    case notices([AOFNotice])
    case scan(AOFLogScan)
    case failed(AOFError)
  }

  /// Returns which part of which log was applied, and the database that it ends in.
  ///
  /// - Parameters:
  ///   - other: has files that stay as they are
  ///   - limit: the offset of the log at which to stop
  @discardableResult
  func replay(
    _ plan: AOFLoadPlan, _ configuration: Configuration, from other: (any FileSystem)? = nil, upTo limit: Int64 = .max
  )
    throws(AOFError) -> (
      log: AOFLogScan, databaseIndex: Int
    )
  {
    var scan: AOFLogScan = core.get(nil) { other == nil ? $0.checkpointScan(for: plan) : nil } ?? AOFLogScan()
    let started = FileClock.monotonicNanoseconds()
    core { $0.beginLoading(totalBytes: Int64(plan.byteCount), now: core.now()) }
    var replay = AOFReplay(
      other ?? fileSystem, plan, loadsTruncated: configuration.aofLoadTruncated, rdbOptions: configuration.rdbReader)
    replay.isReadOnly = other != nil
    let loading = LoadingCommands(core, byteCount: plan.byteCount)
    let progress = LoadingProgress(core, totalBytes: plan.byteCount)
    let empty = makeBatches()
    let reading = LoadAhead<LogItem> { [replay, scan] put in
      PersistenceDriver.read(replay, scan, upTo: limit, empty, put)
    }
    guard let reading else {
      loading.close()
      throw AOFError(.misuse, file: "", "Fatal: cannot create the thread that reads the append-only file")
    }
    defer {
      empty.close()
      reading.stop()
      loading.close()
    }
    while let item = reading.next() {
      switch item {
      case .failed(let error): throw error
      case .notices(let notices): printNotices(notices)
      case .checkpoint(let offset): loading.takeCheckpoint(at: offset)
      case .scan(let whole): scan = whole
      case .barrier(let passed): passed.signal()
      case .keys(let batch, let position):
        try loading.take(batch, at: position)
        progress.moved(to: batch.bytesRead, keys: loading.keyCount)
        _ = empty.put(batch)
      case .events(let items, let bytesRead):
        try loading.take(items)
        progress.moved(to: bytesRead, keys: loading.keyCount, commands: items.count)
      }
      if isCancelled.isUp { throw AOFError(.misuse, file: "", "The server was stopped while it was loading") }
    }
    progress.ended()
    core.log(.notice, "DB loaded from append only file: \(FileClock.seconds(since: started)) seconds")
    return (scan, loading.databaseIndex)
  }

  /// Runs on the thread that reads ahead.
  private static func read(
    _ replay: AOFReplay, _ scan: AOFLogScan, upTo limit: Int64, _ empty: LoadPipe<RDBBatch>, _ put: (LogItem) -> Bool
  ) {
    var replay = replay
    var items: [LoadingCommands.Item] = []
    var itemBytes = 0
    var scan: AOFLogScan = scan
    guard var batch = empty.take() else { return }
    batch.removeAll()

    func flushItems() -> Bool {
      guard !items.isEmpty else { return true }
      let full = items
      items = []
      itemBytes = 0
      return put(.events(full, bytesRead: replay.bytesRead))
    }

    /// Returns false if the receiver has stopped.
    func flush(_ position: LoadingCommands.Position) -> Bool {
      if !batch.isEmpty {
        guard put(.keys(batch, position: position)), let next = empty.take() else { return false }
        batch = next
        batch.removeAll()
      }
      guard flushItems() else { return false }
      let notices = replay.takeNotices()
      return notices.isEmpty || put(.notices(notices))
    }

    /// Like `flush`, and waits until all of it is applied.
    func drain(_ position: LoadingCommands.Position) -> Bool {
      let passed = LoadSemaphore()
      return flush(position) && put(.barrier(passed)) && empty.waitUnlessClosed(passed)
    }

    while true {
      let position = replay.position
      if let offset: Int64 = scan.mark(position: position.offset), !flush(position) || !put(.checkpoint(offset: offset))
      {
        return
      }
      let event: AOFReplay.Event?
      do throws(AOFError) {
        event = scan.stops(at: limit, position: position.offset) ? nil : try replay.next(batch)
      } catch {
        if flush(position) { _ = put(.failed(error)) }
        return
      }
      guard let event else {
        if flush(position) { _ = put(.scan(scan)) }
        return
      }
      // The batch was empty at the beginning of the file.
      if let opening = replay.takeOpeningNotice(), !flushItems() || !put(.notices([opening])) { return }
      let end = if case .endOfFile = event { replay.endOfFile } else { replay.position.offset }
      scan.note(event, position: end, lineBytes: replay.annotationByteCount)
      if !batch.isEmpty, !flush(position) { return }
      switch event {
      case .keys, .timestamp, .annotation: continue
      case .fileRead:
        guard drain(position) else { return }
        continue
      case .command(let arguments): itemBytes += arguments.reduce(64) { $0 + 32 + $1.count }
      case .transaction(let commands): itemBytes += commands.reduce(64) { $1.reduce($0) { $0 + 32 + $1.count } }
      case .file, .rdb, .endOfFile: itemBytes += 1 << 20
      }
      items.append(.init(event: event, position: position))
      // Several large values must not wait in memory.
      if itemBytes >= 4 << 20, !drain(position) { return }
      if items.count >= 512 || itemBytes >= 1 << 20, !flush(position) { return }
    }
  }

  func printNotices(_ notices: [AOFNotice]) {
    for notice in notices { core.log(notice.level == .notice ? .notice : .warning, notice.text) }
  }
}

extension Configuration {
  var rdbReader: RDBReader.Options { .init(stringBytesMax: Engine.valueBytesMax, verifiesChecksum: rdbchecksum) }
}
