internal import TernEngine
internal import TernNode
internal import TernPersistence

/// `tern-restore`: what to restore if the node is empty.
struct Restoration {
  /// As it was given.
  let place: String
  let store: any ObjectStore
  /// Set if the place is on this machine; it may then be an RDB file or a node's directory.
  let path: String?
  /// Returns a member that has the cluster's data. Blocks.
  let livingMember: () -> String?
}

/// Restoring loads the data into memory. The node then writes its first files from there, so an interrupted restore leaves none.
extension PersistenceDriver {
  /// Returns the source of the backup, if one was restored.
  func restoreIfEmpty(_ restoration: Restoration, _ configuration: Configuration) throws(StartError) -> String? {
    do throws(BackupError) {
      let settings: BackupSettings = configuration.backup
      let moment: Int64? = Moment.parse(settings.restoreTo)
      guard moment != nil || settings.restoreTo.isEmpty else {
        throw BackupError("'\(settings.restoreTo)' is not a time like 2026-12-26T10:00:00Z")
      }
      if let reason = try objection(restoration, configuration) {
        core.log(.warning, "Nothing is restored from \(restoration.place), since \(reason)")
        return nil
      }
      var source: String?
      if let path = restoration.path, try restoreFiles(at: path, configuration, isMomentWanted: moment != nil) {
        core.log(.notice, "Restored the data of \(path)")
      } else {
        let catalog: BackupCatalog = BackupCatalog(try restoration.store.list())
        guard catalog.newest != nil || moment != nil || restoration.place != settings.directory else {
          core.log(.notice, "There is no backup in \(restoration.place) yet. The node starts empty.")
          return nil
        }
        let plans: [RestorePlan] = try RestorePlan.all(
          catalog, moment: moment, timeline: settings.restoreTimeline.isEmpty ? nil : settings.restoreTimeline)
        let time: Int64 = try restore(plans, from: restoration.store, configuration)
        source = plans.first?.snapshot.run.source
        var identity: BackupIdentity = BackupIdentity(fileSystem, configuration)
        if let source { try identity.adopt(source) }
        core.log(.notice, "Restored the backup in \(restoration.place). Its last change is from \(Moment.text(time)).")
      }
      core { $0.forgetRestoredOrigin() }
      if !configuration.appendonly, configuration.keepsData { try saveRestored(configuration) }
      return source
    } catch {
      throw StartError("Cannot restore from \(restoration.place): \(error)")
    }
  }

  private func objection(_ restoration: Restoration, _ configuration: Configuration) throws(BackupError) -> String? {
    let files: AOFStore.Configuration = configuration.aofStore
    let own: [String] = [configuration.rdbPath, files.path(files.manifestName), FilePaths.join(files.directory, files.fileName)]
    for path in own where try FolderStore.fs({ () throws(FileSystemError) in try fileSystem.status(of: path) }) != nil {
      return "this node has data, which are never overwritten: \(path)"
    }
    if configuration.replicaof.address != nil { return "this node is a replica" }
    return restoration.livingMember().map { "the cluster is alive at \($0)" }
  }

  private func saveRestored(_ configuration: Configuration) throws(BackupError) {
    guard let job: RDBJob = core.get(nil, { $0.beginReload(now: core.now()) }) else { return }
    defer { core { $0.engine.release(job.snapshot) } }
    do throws(StartError) { _ = try write(job, configuration) } catch { throw BackupError(error.description) }
  }

  // MARK: backups

  /// Uses the first plan whose objects are intact. Returns the time of the last change.
  func restore(_ plans: [RestorePlan], from store: any ObjectStore, _ configuration: Configuration) throws(BackupError) -> Int64 {
    let scratch: any FileSystem = configuration.keepsData ? fileSystem : MemoryFileSystem()
    let paths: [String] = ["rdb", "aof"].map {
      FilePaths.join(configuration.keepsData ? configuration.dataDirectory : "", "temp-restore.\(configuration.dbfilename).\($0)")
    }
    defer { for path in paths { try? scratch.remove(path) } }
    var failure: BackupError?
    for plan in plans {
      let fetched: (files: AOFLoadPlan, time: Int64)
      do throws(BackupError) {
        fetched = try fetch(plan, from: store, to: paths, scratch)
      } catch {
        if plans.count > 1 { core.log(.warning, "The snapshot of \(Moment.text(plan.snapshot.firstTime)) cannot be used: \(error)") }
        failure = failure ?? error
        continue
      }
      do throws(AOFError) { try replay(fetched.files, configuration, from: scratch) } catch { throw BackupError(error.description) }
      return fetched.time
    }
    throw failure ?? BackupError("there is nothing to restore")
  }

  /// Writes the snapshot and the log to two files, so that nothing is loaded before everything is verified.
  private func fetch(
    _ plan: RestorePlan, from store: any ObjectStore, to paths: [String], _ scratch: any FileSystem
  ) throws(BackupError) -> (files: AOFLoadPlan, time: Int64) {
    core.log(.notice, "Restoring the snapshot of \(Moment.text(plan.snapshot.firstTime)) and its log: \(plan.byteCount) bytes")
    core { $0.beginLoading(totalBytes: Int64(plan.byteCount), now: core.now()) }
    let progress: LoadingProgress = LoadingProgress(core, totalBytes: plan.byteCount)
    let files: [any OpenFile] = try FolderStore.fs { () throws(FileSystemError) in
      try paths.map { path throws(FileSystemError) in try scratch.open(path, for: .replace) }
    }
    var sizes: [Int] = [0, 0]
    var fetched: Int = 0
    let time: Int64 = try plan.read(from: store) { bytes, object throws(BackupError) in
      guard !isCancelled.isUp else { throw BackupError("the server was stopped") }
      let index: Int = object.isLog ? 1 : 0
      try FolderStore.fs { () throws(FileSystemError) in
        try bytes.withUnsafeBufferPointer { bytes throws(FileSystemError) in try files[index].writeAll(UnsafeRawBufferPointer(bytes)) }
      }
      sizes[index] += bytes.count
      fetched += plan.sizes[object] ?? 0
      progress.moved(to: fetched, keys: 0)
    }
    return (AOFLoadPlan(paths: paths, byteCounts: sizes), time)
  }

  // MARK: files of a node

  /// Returns false if there is neither an RDB file nor a node's directory at `path`. Changes nothing there.
  private func restoreFiles(at path: String, _ configuration: Configuration, isMomentWanted: Bool) throws(BackupError) -> Bool {
    func has(_ path: String) -> Bool { (try? fileSystem.status(of: path))?.isDirectory == false }
    let logs: [AOFStore.Configuration] = [configuration.appenddirname, "appendonlydir", "."].flatMap { folder in
      [configuration.appendfilename, "appendonly.aof"].map { AOFStore.Configuration(directory: path, directoryName: folder, fileName: $0) }
    }
    let dump: String? = ([path] + [configuration.dbfilename, "dump.rdb"].map { FilePaths.join(path, $0) }).first(where: has)
    let log: AOFStore.Configuration? = logs.first { has($0.path($0.manifestName)) }
    guard log != nil || dump != nil else { return false }
    guard !isMomentWanted else { throw BackupError("it has the files of a node, and --restore-to needs a backup") }
    if let log {
      do throws(AOFError) { try restoreLog(log, configuration) } catch { throw BackupError(error.description) }
    } else if let dump {
      do throws(StartError) { try restoreSnapshot(dump, configuration) } catch { throw BackupError(error.description) }
    }
    return true
  }

  private func restoreLog(_ given: AOFStore.Configuration, _ configuration: Configuration) throws(AOFError) {
    var files: AOFStore.Configuration = given
    files.sealsOutside = (try? fileSystem.status(of: given.sealPath)) == nil
    if let damage = try LogAudit(fileSystem, files).damage, damage.kind != .malformed {
      guard damage.kind == .shortened else {
        throw AOFError(.malformed, file: damage.file, offset: damage.offset, "\(damage.file) \(damage.reason)")
      }
      core.log(.warning, "The copy lacks its last writes: \(damage)")
    }
    try replay(try AOFStore.reading(fileSystem, files).loadPlan(), configuration, from: fileSystem)
  }

  private func restoreSnapshot(_ path: String, _ configuration: Configuration) throws(StartError) {
    guard let loader = try openRDB(configuration, at: path), let keys = LoadingKeys(core, .logBase, byteCount: loader.bytesTotal) else {
      return
    }
    core { $0.beginLoading(totalBytes: Int64(loader.bytesTotal), now: core.now()) }
    do throws(StartError) {
      try take(loader, path: path, into: keys)
    } catch {
      keys.discard()
      throw error
    }
    keys.finish()
  }
}
