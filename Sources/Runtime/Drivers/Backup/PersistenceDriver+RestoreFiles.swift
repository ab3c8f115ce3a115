internal import TernBackup
internal import TernEngine
internal import TernFormats
internal import TernNode

/// `tern-restore` with the files of a node instead of a backup.
extension PersistenceDriver {
  /// Returns false if there is neither an RDB file nor a node's directory at `path`. Changes nothing there.
  func restoreFiles(at path: String, _ configuration: Configuration, isMomentWanted: Bool) throws(BackupError) -> Bool {
    func has(_ path: String) -> Bool { (try? fileSystem.status(of: path))?.isDirectory == false }
    let logs: [AOFStore.Configuration] = [configuration.appenddirname, "appendonlydir", "."].flatMap { folder in
      [configuration.appendfilename, "appendonly.aof"].map {
        AOFStore.Configuration(directory: path, directoryName: folder, fileName: $0)
      }
    }
    let dump: String? = ([path] + [configuration.dbfilename, "dump.rdb"].map { FilePaths.join(path, $0) }).first(
      where: has)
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
    let audit: LogAudit = try LogAudit(fileSystem, files)
    if let damage = audit.damage, damage.kind != .malformed {
      guard damage.kind == .shortened else {
        throw AOFError(.malformed, file: damage.file, offset: damage.offset, "\(damage.file) \(damage.reason)")
      }
      core.log(.warning, "The copy lacks its last writes: \(damage)")
    }
    try replay(audit.trimming(try AOFStore.reading(fileSystem, files).loadPlan()), configuration, from: fileSystem)
  }

  private func restoreSnapshot(_ path: String, _ configuration: Configuration) throws(StartError) {
    guard let loader = try openRDB(configuration, at: path),
      let keys = LoadingKeys(core, .logBase, byteCount: loader.bytesTotal)
    else {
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
