internal import TernEngine
internal import TernFormats
internal import TernNode

/// The file work of a member that rejoins. It runs on the thread of the append-only file, so the files do not change
/// meanwhile.
extension PersistenceDriver {
  func reloadLog(upTo end: Int64, _ files: AOFFiles) {
    let configuration: Configuration = core.get(Configuration()) { $0.configuration }
    var loaded: (log: AOFLogScan, databaseIndex: Int) = (AOFLogScan(), 0)
    var failure: String?
    do throws(AOFError) {
      if let damage: LogAudit.Damage = try LogAudit(fileSystem, configuration.aofStore).damage {
        failure = damage.description
      } else if let plan: AOFLoadPlan = try files.store?.loadPlan() {
        // After the audit, which has given a cancelled save the time to release its snapshot.
        freeFormerData()
        loaded = try replay(plan, configuration, from: fileSystem, upTo: end)
      }
    } catch {
      failure = error.description
    }
    guard !isCancelled.isUp else { return }
    core { $0.reloaded(upTo: loaded.log.offset, database: loaded.databaseIndex, failure: failure, now: core.now()) }
  }

  /// The former data may have been larger than the files' data, and the load needs that room for its buffers.
  private func freeFormerData() {
    core.inSlices { $0.engine.reclaim(steps: 500) }
    guard core.get(false, { $0.isMemoryShort }) else { return }
    core {
      $0.trimLog()
      $0.engine.compactor.skipAging()
    }
    while let pages: IdlePages = core.get(nil, { $0.engine.compactor.takeIdlePages() }) {
      pages.purge()
      core { $0.engine.compactor.didPurge(pages) }
    }
    Allocator.returnFreedBuffers()
  }

  func setAsideTail(from start: Int64, _ files: AOFFiles) {
    let folder: AsideFolder = core.get(Configuration()) { $0.configuration }.aside(fileSystem)
    do throws(FileSystemError) {
      printNotices(try folder.keepTail(of: files.index, from: start, now: core.now()))
    } catch {
      core.log(.warning, "The removed end of the log cannot be set aside: \(error)")
    }
  }
}
