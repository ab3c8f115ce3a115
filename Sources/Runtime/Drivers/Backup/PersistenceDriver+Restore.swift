package import TernBackup
internal import TernEngine
internal import TernFormats
package import TernNode

/// `tern-restore`: what to restore if the node is empty.
struct Restoration {
  /// Another member, which has the cluster's data.
  struct LivingMember {
    let address: String
    /// The claims that this node takes over from the member, or nil if the member was not restored.
    let inheritedClaims: BackupClaims?
  }

  /// Why the node restores nothing.
  struct Objection {
    let reason: String
    /// The claims that come with the data that the node copies from its cluster instead.
    var inheritedClaims: BackupClaims?
  }

  /// For messages.
  let location: String
  let store: any ObjectStore
  /// Whether the node also writes its backup to the location that it restores from. That location is empty at the first
  /// start.
  let isOwnBackup: Bool
  /// Returns a member that has the cluster's data. Blocks.
  let livingMember: () -> LivingMember?
}

extension BackupSettings {
  package func target(now: Int64) throws(BackupError) -> RestoreTarget {
    let moment: Int64? =
      restoreTo.isEmpty ? nil : try Moment.parse(restoreTo, now: now) { Int64(SystemClock.utcOffsetSeconds(at: $0)) }
    return RestoreTarget(moment: moment, timeline: restoreTimeline.isEmpty ? nil : restoreTimeline, now: now)
  }
}

/// Restoring loads the data into memory. The node then writes its first files from there, so an interrupted restore
/// leaves none.
extension PersistenceDriver {
  /// Returns what the data have of a backup.
  func loadOrRestore(_ configuration: Configuration, _ restoration: Restoration?) throws(StartError) -> BackupClaims {
    let file: BackupClaimsFile = BackupClaimsFile(fileSystem, configuration)
    let ownFile: String? = configuration.backup.restoresReadOnly ? nil : ownFile(configuration)
    var claims: BackupClaims = file.read()
    var continueLog: () throws(StartError) -> Void = {}
    func load() throws(StartError) {
      if configuration.appendonly { continueLog = try loadAOF(configuration) } else { try loadRDB(configuration) }
    }
    var restored: BackupClaims?
    let objection: Restoration.Objection? = try restoration.flatMap { restoration throws(StartError) in
      try self.objection(restoration, configuration, ownFile: ownFile)
    }
    if let restoration, objection == nil {
      // A node's own backup lags, so files under other names may have later writes.
      if restoration.isOwnBackup, !configuration.backup.restoresReadOnly { try refuseIgnoredFiles(configuration) }
      restored = try restore(restoration, configuration)
    }
    if restored == nil, !configuration.backup.restoresReadOnly {
      try refuseIgnoredFiles(configuration)
      try load()
      let position: BackupClaims.Position? = core.get(nil, \.loadedPosition)
      if let restoration, let position {
        restored = try restoreIfOutdated(position, claims, restoration, configuration)
      }
      if let restoration, let objection, restored == nil {
        core.log(
          configuration.backup.restoreTo.isEmpty ? .notice : .warning,
          "Nothing is restored from \(restoration.location), since \(objection.reason)")
      }
      claims.close(at: position, hasFiles: ownFile != nil)
      if let inherited: BackupClaims = objection?.inheritedClaims { claims = inherited }
    }
    do throws(BackupError) { try file.write(restored ?? claims) } catch { core.log(.warning, "\(error)") }
    if restored != nil {
      core { $0.forgetRestoredOrigin() }
      if configuration.appendonly { try load() } else if configuration.keepsData { try saveRestored(configuration) }
    }
    try continueLog()
    return restored ?? claims
  }

  /// A file that cannot be examined counts, so that loading reports it.
  private func ownFile(_ configuration: Configuration) -> String? {
    let files: AOFStore.Configuration = configuration.aofStore
    var paths: [String] = [configuration.rdbPath]
    if !IgnoredFiles(fileSystem, configuration).hasOnlyExport {
      paths += [files.path(files.manifestName), FilePaths.join(files.directory, files.fileName)]
    }
    return paths.first { path in
      do { return try fileSystem.status(of: path) != nil } catch { return true }
    }
  }

  private func saveRestored(_ configuration: Configuration) throws(StartError) {
    guard let job: RDBJob = core.get(nil, { $0.beginReload(now: core.now()) }) else { return }
    defer { core { $0.engine.release(job.snapshot) } }
    _ = try write(job, configuration)
  }

  // MARK: an empty node

  /// A moment that cannot be read is an error now, and not only on the day when it is needed.
  private func objection(_ restoration: Restoration, _ configuration: Configuration, ownFile: String?)
    throws(StartError) -> Restoration.Objection?
  {
    do throws(BackupError) {
      _ = try configuration.backup.target(now: core.now())
    } catch {
      throw StartError("Cannot restore from \(restoration.location): \(error)")
    }
    if let ownFile { return Restoration.Objection(reason: "this node has data: \(ownFile)") }
    if configuration.replicaof.address != nil { return Restoration.Objection(reason: "this node is a replica") }
    guard let member: Restoration.LivingMember = restoration.livingMember() else { return nil }
    return Restoration.Objection(
      reason: "the cluster is alive at \(member.address)", inheritedClaims: member.inheritedClaims)
  }

  /// Returns nil if there is no backup yet.
  private func restore(_ restoration: Restoration, _ configuration: Configuration) throws(StartError) -> BackupClaims? {
    do throws(BackupError) {
      let target: RestoreTarget = try configuration.backup.target(now: core.now())
      let path: String? = (restoration.store as? FolderStore)?.folder
      let isFile: Bool = path.flatMap { try? fileSystem.status(of: $0) }?.isDirectory == false
      let catalog: BackupCatalog? =
        isFile ? nil : try BackupRunner(restoration.store, isCancelled: isCancelled).survey()
      if catalog?.newest == nil {
        if let path, try restoreFiles(at: path, configuration, isMomentWanted: target.moment != nil) {
          core.log(.notice, "Restored the data of \(path)")
          return BackupClaims()
        }
        // These only follow a complete snapshot, so this is not a first upload that was cut off.
        if catalog?.damaged.contains(where: { $0.kind == .log || $0.kind == .heartbeat }) == true {
          throw BackupError("there is a backup, but it cannot be read. It is damaged, or encrypted with another key")
        }
        guard target.moment != nil || !restoration.isOwnBackup else {
          try refuseVanishedBackup(configuration)
          core.log(.warning, "There is no backup in \(restoration.location) yet. The node starts empty.")
          return nil
        }
        if let path, (try? fileSystem.status(of: path)) == nil { throw BackupError("\(path) does not exist") }
      }
      return try load(try fetch(target, restoration, configuration), restoration, configuration)
    } catch {
      throw StartError("Cannot restore from \(restoration.location): \(error)")
    }
  }

  /// A mount point without its volume looks like a backup that has not begun yet.
  private func refuseVanishedBackup(_ configuration: Configuration) throws(BackupError) {
    let file: BackupClaimsFile = BackupClaimsFile(fileSystem, configuration)
    guard let path: String = file.path, file.read().hasSeenBackup(at: configuration.backup.directory) else { return }
    throw BackupError(
      "this node has written a backup there, which is gone. Mount its volume again. To start empty instead, remove "
        + path)
  }

  // MARK: outdated files

  /// After a crash, or if the directory comes from a copy, a single node's own backup may be ahead of its files.
  /// Returns nil if it is not, or if the store cannot be read: the backup then refuses these data later.
  /// `tern-safe-start no` asks for a rollback to the files.
  private func restoreIfOutdated(
    _ position: BackupClaims.Position, _ claims: BackupClaims, _ restoration: Restoration,
    _ configuration: Configuration
  ) throws(StartError) -> BackupClaims? {
    let settings: BackupSettings = configuration.backup
    guard restoration.isOwnBackup, settings.restoreTo.isEmpty, settings.restoreTimeline.isEmpty,
      settings.replaces.isEmpty, configuration.ternSafeStart,
      configuration.ternDurability != .quorum, configuration.replicaof.address == nil, let source = claims.source,
      claims.haveWritten(position)
    else { return nil }
    let fetched: FetchedBackup
    do throws(BackupError) {
      let catalog: BackupCatalog = try BackupRunner(restoration.store, isCancelled: isCancelled).survey(
        withinMilliseconds: 15_000)
      guard claims.areOutdated(position, by: catalog.only(source)), restoration.livingMember() == nil else {
        return nil
      }
      core.log(.warning, "The backup has later writes than this node's files, so it is restored")
      fetched = try fetch(RestoreTarget(now: core.now(), source: source), restoration, configuration)
    } catch {
      core.log(.warning, "This node starts from its files, although its backup may have later writes: \(error)")
      return nil
    }
    do throws(BackupError) {
      try FolderStore.fs { () throws(FileSystemError) in
        try setLogAside(configuration, with: [configuration.rdbPath], because: "the backup has later writes")
      }
      core { $0.engine.install($0.engine.stageKeyspace()) }
      return try load(fetched, restoration, configuration)
    } catch {
      throw StartError("Cannot restore from \(restoration.location): \(error)")
    }
  }

  // MARK: backups

  private func fetch(_ target: RestoreTarget, _ restoration: Restoration, _ configuration: Configuration)
    throws(BackupError)
    -> FetchedBackup
  {
    let fetched: FetchedBackup =
      configuration.keepsData
      ? FetchedBackup(
        fileSystem, FilePaths.join(configuration.dataDirectory, "temp-restore.\(configuration.dbfilename)"))
      : FetchedBackup(MemoryFileSystem(), "temp-restore")
    var announced: Int = -1
    fetched.outcome = try BackupRunner(restoration.store, isCancelled: isCancelled).read(target, into: fetched) {
      core.log($0, $1)
    } moved: { done, total in
      core {
        if announced != total { $0.beginLoading(totalBytes: Int64(total), now: core.now()) }
        $0.loadingMoved(loadedBytes: Int64(done), now: core.now())
      }
      announced = total
    }
    return fetched
  }

  private func load(_ fetched: FetchedBackup, _ restoration: Restoration, _ configuration: Configuration)
    throws(BackupError)
    -> BackupClaims
  {
    do throws(AOFError) { try replay(fetched.plan, configuration, from: fetched.fileSystem) } catch {
      throw BackupError(error.description)
    }
    if let outcome = fetched.outcome, outcome.damaged.isEmpty, let id: String = fetched.replicationID {
      core { $0.noteRestoredPosition(id: id, offset: outcome.plan.end) }
    }
    core.log(
      .notice,
      "Restored the backup in \(restoration.location). "
        + "Its last change is from \(Moment.text(fetched.outcome?.time ?? 0))."
    )
    return fetched.outcome?.tip.map(BackupClaims.init(restoredAt:)) ?? BackupClaims()
  }
}
