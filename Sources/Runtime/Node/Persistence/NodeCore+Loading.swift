package import TernEngine
internal import TernReplication

/// Loading files, at the start and for DEBUG RELOAD. The driver reads them and passes on small batches.
extension NodeCore {
  package func beginLoading(totalBytes: Int64, now: Int64) {
    setTime(now)
    data.beginLoad(LoadingState(startedAt: now, totalBytes: totalBytes))
    syncs.rejoining.checkpoints.removeLoaded(engine)
    program.snapshots.withdraw()
    // Logged commands must see keys that have expired since, and the log also contains their DEL.
    engine.settings.lazyExpireEnabled = false
  }

  /// DEBUG RELOAD: begins to load, and returns a snapshot of the present data; nil if they were freed.
  package func beginReload(now: Int64) -> RDBJob? {
    guard !data.lacksData else { return nil }
    if loading == nil { beginLoading(totalBytes: 0, now: now) }
    engine.effects.commit()
    return makeJob(isAOFBase: false, isForked: false)
  }

  /// DEBUG RELOAD has read a file. Returns whether its keys may replace the keys in `job`.
  ///
  /// - Parameter isSame: the file was saved from `job`. Otherwise it may contain anything, and the log does not reflect
  ///   it.
  package func acceptReload(of job: RDBJob, isSame: Bool) -> Bool {
    guard !data.lacksData, engine.log.endOffset == job.snapshot.logOffset else { return false }
    if !isSame { replaceData(by: .unlogged) }
    return true
  }

  /// A step of `replaceData`: the append-only file starts over.
  func restartAOF() {
    guard aof.phase != .off else { return }
    // The new data may have lower offsets than were synced before. A replica's offsets belong to another history.
    aof.syncedOffset = isReplica ? -1 : min(aof.syncedOffset, engine.log.endOffset)
    aof.outdate()
    syncedOffsetChanged()
    downstream.onDisk = nil
    effects.append(.startAOF)
  }

  package func loadingMoved(loadedBytes: Int64, keys: Int = 0, now: Int64) {
    setTime(now)
    data.noteProgress {
      $0.loadedBytes = loadedBytes
      $0.keys = keys
      $0.movedAt = now
    }
  }

  /// The memory use of the server that wrote the file, as the file reports it.
  package func loadingExpects(memoryBytes: Int64) { data.noteProgress { $0.memoryBytes = memoryBytes } }

  package func finishLoading(now: Int64) {
    setTime(now)
    data.endLoad()
    // A member's reload has overtaken DEBUG RELOAD, and ends by itself.
    guard !data.repeatsCommands else { return }
    engine.settings.lazyExpireEnabled = true
    persistence.noteSaved(changes: engine.dirty)
    noteStart()
    reviewRelocation()
    followConfiguredPrimary(now: now)
    updateGates()
  }

  /// Called at the start, before clients are served. Writes that a replica accepted as a primary would be lost, or
  /// would make its data differ.
  package func followConfiguredPrimary(now: Int64) {
    guard quorum == nil, !upstream.isReplica, let source = configuration.replicaof.address else { return }
    replicate(source.host, source.port, requestedBy: nil, now: now)
  }

  /// Returns a session that executes the commands of an AOF.
  package func openLoader() -> Session {
    let session = engine.openOwnSession(address: "loader")
    session.gates = [.loader]
    return session
  }

  package func closeLoader(_ session: Session) { engine.closeSession(session) }

  /// See `LoggedCommand.execute`.
  package func load(_ arguments: [[UInt8]], _ session: Session, file: String = "") -> String? {
    if data.repeatsCommands, LoggedCommand.isOnlyMessage(arguments) { return nil }
    syncs.rejoining.checkpoints.limitLoaded(engine)
    return LoggedCommand.execute(
      arguments, session, engine, effects, file: file, panics: configuration.propagationErrorBehavior == .panic)
  }

  /// A key in a loaded RDB has expired, and a primary skips it. Replicas that continue the saved history have it, so
  /// they need a DEL.
  package func dropExpired(_ name: [UInt8], database: Int) {
    guard engine.effects.isRecording else { return }
    engine.effects.begin(database, 2, "DEL")
    engine.effects.argument(name)
    engine.effects.commit()
    afterEvent()
  }

  package func noteLoaded(keys: Int, expired: Int) {
    persistence.loaded.keys = keys
    persistence.loaded.expiredKeys = expired
  }

  /// Records the ids that the append-only file has had after its base. Call this before its history is adopted.
  package func noteFormerIDs(_ ids: [(id: String, end: Int64)]) {
    for (text, end) in ids {
      if let id = ReplicationID(text) { persistence.loaded.ancestors.append(FormerHistory(id: id, end: end)) }
    }
  }

  /// The loaded data are the state at `offset` of the history `id`, from which a restarted node may continue.
  ///
  /// - Parameter streamDatabase: the database that a replica's stream had selected there
  package func adoptSavedHistory(id: String, offset: Int64, streamDatabase: Int = 0) {
    guard let saved = ReplicationID(Array(id.utf8)), offset >= 0 else { return }
    persistence.loaded.position = (id, offset)
    let newID: ReplicationID = newReplicationID()
    if configuration.replicaof.address != nil || quorum != nil {
      // A replica continues there under the same id, after it has asked its primary.
      replaceData(by: .saved(ReplicationHistory(replid: saved), offset: offset, database: streamDatabase))
      persistence.loaded.resumePoint = .init(replid: saved, offset: offset)
    } else {
      replaceData(by: .saved(.restarted(saved: saved, offset: offset, newID: newID), offset: offset, database: nil))
      downstream.activateBacklog(now: steadyTime)
      startLogging(isNamed: true)
    }
    history.inherit(exchange(&persistence.loaded.ancestors, with: []))
  }
}
