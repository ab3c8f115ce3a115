internal import TernEngine
internal import TernFormats
internal import TernNode

/// DEBUG RELOAD and DEBUG LOADAOF, on the saver's thread. The node counts as loading meanwhile, so that no client
/// writes between the save and the load.
extension PersistenceDriver {
  private struct ReloadFailure: Error { let reply: String }

  func reload(_ session: SessionReference, _ kind: NodeEffect.DebugReload) {
    var failure: String?
    do throws(ReloadFailure) {
      switch kind {
      case .rdb(let saves, let flushes, _): try reloadRDB(saves: saves, flushes: flushes)
      case .aof: try reloadAOF()
      }
    } catch {
      failure = error.reply
    }
    core {
      $0.finishLoading(now: core.now())
      $0.completeHostWait(session.session, failure: failure, now: core.now())
    }
  }

  /// A replica's stream can write during loading. If it has changed anything meanwhile, everything is repeated.
  private func reloadRDB(saves: Bool, flushes: Bool) throws(ReloadFailure) {
    for _ in 0..<20 {
      guard let job = beginReload() else { break }
      defer { core { $0.engine.release(job.snapshot) } }
      let configuration = core.get(Configuration()) { $0.configuration }
      if saves { try save(job, configuration) }
      guard let keys = LoadingKeys(core, flushes ? .reload : .merge, byteCount: 0) else { break }
      do throws(ReloadFailure) {
        // NOFLUSH: the file's keys are added to the present ones.
        if !flushes { try take(job, into: keys) }
        try takeFile(configuration, into: keys)
      } catch {
        keys.discard()
        throw error
      }
      if keys.finish({ $0.acceptReload(of: job, isSame: saves && flushes) }) { return }
      keys.discard()
    }
    throw ReloadFailure(reply: "ERR the primary kept changing the data during the reload")
  }

  private func beginReload() -> RDBJob? {
    var job: RDBJob?
    core { job = $0.beginReload(now: core.now()) }
    return job
  }

  private func save(_ job: RDBJob, _ configuration: Configuration) throws(ReloadFailure) {
    do throws(StartError) {
      _ = try write(job, configuration)
    } catch {
      core.log(.warning, "Error saving DB on disk: \(error)")
      throw ReloadFailure(reply: "ERR")
    }
  }

  /// Takes the present data in RDB format.
  private func take(_ job: RDBJob, into keys: LoadingKeys) throws(ReloadFailure) {
    var encoder = RDBEncoder(job, version: "")
    var reader = RDBReader()
    while true {
      do {
        while let event = try reader.next() {
          // The header describes the present data, so it changes nothing.
          if case .aux = event { continue }
          try keys.take(event, offset: reader.consumedByteCount)
        }
      } catch let error as RDBError {
        throw ReloadFailure(reply: "ERR \(error.message)")
      } catch let error as LoadingKeys.Failure {
        throw ReloadFailure(reply: "ERR \(error.reason)")
      } catch {
        throw ReloadFailure(reply: "ERR")
      }
      if encoder.isFinished { return }
      encoder.next(atLeast: 64 << 10) { reader.append($0) }
    }
  }

  private func takeFile(_ configuration: Configuration, into keys: LoadingKeys) throws(ReloadFailure) {
    let text = "ERR Error trying to load the RDB dump, check server logs."
    do throws(StartError) {
      guard let loader = try openRDB(configuration) else {
        core.log(.warning, "\(configuration.rdbPath): No such file or directory")
        throw StartError("")
      }
      try take(loader, path: configuration.rdbPath, into: keys)
    } catch {
      if !error.message.isEmpty { core.log(.warning, "\(error)") }
      throw ReloadFailure(reply: text)
    }
  }

  private func reloadAOF() throws(ReloadFailure) {
    let (isReplica, isOn) = core.get((true, false)) { ($0.isReplica, $0.aof.isOn || $0.aof.isStarting) }
    guard !isReplica, let aof else { throw ReloadFailure(reply: "ERR DEBUG LOADAOF needs a primary") }
    guard let job = beginReload() else { return }
    defer { core { $0.engine.release(job.snapshot) } }
    // If the append-only file is off, its files are from the last BGREWRITEAOF, or from the time when it was on.
    guard !isOn || aof.flush() else {
      throw ReloadFailure(reply: "ERR cannot write the append-only file, check server logs.")
    }
    let configuration = core.get(Configuration()) { $0.configuration }
    do throws(AOFError) {
      let store = try AOFStore.open(fileSystem, configuration.aofStore)
      if store.isEmpty {
        throw AOFError(.missingFile, file: configuration.aofStore.manifestName, "There is no append-only file to load")
      }
      let plan = try store.loadPlan()
      core { $0.engine.install($0.engine.stageKeyspace()) }
      try replay(plan, configuration)
      core { _ = $0.acceptReload(of: job, isSame: isOn) }
      core.log(.notice, "Append Only File loaded by DEBUG LOADAOF")
    } catch {
      core.log(.warning, "\(error)")
      // Redis exits here. The previous data are still available, so they are restored.
      if let keys = LoadingKeys(core, .reload, byteCount: 0) {
        try take(job, into: keys)
        _ = keys.finish { _ in true }
      }
      throw ReloadFailure(reply: "ERR Error trying to load the AOF files, check server logs.")
    }
  }
}
