internal import TernEngine
internal import TernNode
internal import TernPersistence

/// Appends the log to the file, and syncs it.
extension AOFWriter {
  /// Appends the next part of the log.
  func follow() {
    if let retryAt {
      guard core.steady() >= retryAt else { return }
      self.retryAt = nil
    }
    guard store?.isAppending == true, restartAt == nil else { return }
    if pending.isEmpty { take() }
    guard !pending.isEmpty else {
      // The last bytes may have been taken before `always` was set.
      if settings.fsync == .always, isUnsynced { syncNow() }
      return
    }
    guard append() else { return }
    if settings.fsync == .always { syncNow() }
  }

  /// Appends the log up to its end, but gives up if writers add more than a gigabyte meanwhile.
  func drain() {
    for _ in 0..<1024 where retryAt == nil && restartAt == nil && store?.isAppending == true {
      follow()
      if pending.isEmpty, isCaughtUp { return }
    }
  }

  func take() {
    if pending.capacity < AOFWriter.takeBytes { pending.reserveCapacity(AOFWriter.takeBytes) }
    let bounds = index.bounds
    var isWhole: Bool = false
    repeat {
      core {
        if pending.isEmpty {
          readSettings($0)
          noteIndex(bounds, $0)
        }
        isWhole = $0.takeAOFBytes(into: &pending, limit: AOFWriter.takeBytes)
        isCaughtUp = !$0.hasAOFBytes
      }
    } while !isWhole
    index.retain(bytesMax: retention.bytesMax, from: retention.cursor)
  }

  /// Appends `pending`. If this fails, returns false and keeps it.
  func append() -> Bool {
    do throws(AOFError) {
      if settings.timestamps {
        let second = core.now() / 1000
        if second != lastTimestamp {
          try store?.appendUncounted(Array("#TS:\(second)\r\n".utf8))
          lastTimestamp = second
        }
      }
      try announce()
      try store?.append(pending)
    } catch {
      failed(error)
      return false
    }
    pending.removeAll(keepingCapacity: pending.capacity <= 2 * AOFWriter.takeBytes)
    isUnsynced = true
    isUnreported = true
    solvedIfHealthy()
    return true
  }

  /// Records in the increment which part of which log follows, at its beginning and when the log has a new name. After a restart, replicas
  /// are served from there. The log before the change is a part of the new one, so the record may come early, but not late.
  func announce() throws(AOFError) {
    guard store != nil else { return }
    if let select = owedSelect {
      try store?.appendUncounted(select)
      owedSelect = nil
      if syncUnderWay == nil { try store?.syncUncounted() }
    }
    guard let store, let file = store.currentFileName, !logID.isEmpty else { return }
    if let announced, announced.id == logID, announced.file == file { return }
    try self.store?.appendUncounted(AOFLogScan.line(logID, store.writtenOffset))
    announced = (logID, file)
    self.store?.historyEpoch = AOFLogScan.epoch(in: logID)
  }

  /// The disk accepts writes again.
  func solvedIfHealthy() {
    guard failure != nil, store?.health == .healthy, store?.isAppending == true else { return }
    failure = nil
    retryAt = nil
    report()
  }

  /// With `everysec`, at most a second or two may be lost. Appending continues during the fsync. Like Redis, the writer counts an fsync
  /// that takes longer than two seconds, and does not wait for it.
  func syncIfDue() {
    if let sync = syncUnderWay {
      if sync.outcome.poll != nil {
        awaitSync()
      } else if isUnsynced {
        noteDelay(sync)
      }
    }
    guard isUnsynced, isUnreported || settings.fsync == .everysec, syncUnderWay == nil, owedRewrite == nil, restartAt == nil,
      core.steady() - lastSyncAt >= 1000
    else { return }
    core { readSettings($0) }
    guard settings.fsync == .everysec, !settings.spareDiskOnRewrite else {
      lastSyncAt = core.steady()
      return report()
    }
    beginSync()
  }

  func beginSync() {
    lastSyncAt = core.steady()
    isUnsynced = false
    guard let sync = store?.beginSync() else { return report() }
    let outcome = Outcome<Result<Void, FileSystemError>>()
    syncUnderWay = Sync(sync: sync, startedAt: lastSyncAt, outcome: outcome)
    delayedSyncNotedAt = nil
    core { $0.aofSyncBegan() }
    let mailbox = mailbox
    syncer.run {
      outcome.set(sync.run())
      mailbox.post(.wake)
    }
  }

  private func noteDelay(_ sync: Sync) {
    let now = core.steady()
    guard now - (delayedSyncNotedAt ?? sync.startedAt) >= 2000 else { return }
    delayedSyncNotedAt = now
    core.log(
      .notice,
      "Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer without waiting for fsync to complete, this may slow down the server."
    )
    core { $0.aofSyncDelayed() }
  }

  /// Waits for the fsync on the other thread, and handles its result.
  func awaitSync() {
    guard let sync = syncUnderWay else { return }
    syncer.settle()
    let outcome = sync.outcome.wait()
    syncUnderWay = nil
    do throws(AOFError) {
      try store?.finishSync(sync.sync, outcome)
    } catch {
      return failed(error)
    }
    report()
  }

  /// Afterwards, everything in the file is on disk, or writes are refused.
  func syncNow() {
    awaitSync()
    lastSyncAt = core.steady()
    do throws(AOFError) {
      try store?.sync()
    } catch {
      return failed(error)
    }
    isUnsynced = false
    report()
  }

  /// An append or an fsync failed.
  func failed(_ error: AOFError) {
    let now = core.steady()
    // As in Redis, since a full disk would also fill the log.
    if failure == nil || now - lastErrorLoggedAt >= 30_000 {
      lastErrorLoggedAt = now
      core.log(.warning, error.message)
    }
    failure = error.reason
    printNotices()
    report()
    let waitsTooLong = core.get(false) { $0.isAOFTooFarBehind }
    switch store?.health {
    case .writeFailed where store?.isAppending == true && !waitsTooLong: retryAt = now + 1000
    default:
      // After a failed fsync, another one could succeed although the data are lost. Only new files help.
      core { $0.aofBroke(error.message) }
      pending = []
      isUnsynced = false
      restartLater()
    }
  }
}

extension AOFError {
  /// The system's error message, which MISCONF quotes.
  fileprivate var reason: String { if case .fileSystem(let error) = code { error.reason } else { message } }
}
