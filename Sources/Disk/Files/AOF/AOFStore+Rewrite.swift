import Synchronization

/// The new base of a rewrite. One thread writes it from a snapshot, while another continues to append to the log's new
/// increment.
package final class AOFRewrite: Sendable {
  /// The temporary file.
  package let path: String
  package let format: AOFManifest.BaseFormat
  /// The increment that begins where the snapshot was taken.
  package let incrementName: String
  let increment: AOFManifest.File
  let file: any OpenFile
  private let counts = Mutex(Counts())

  private struct Counts {
    var digest: FileDigest = FileDigest()
    var written: Int { digest.byteCount }
    var synced = 0
    var isSealed = false
  }

  init(path: String, format: AOFManifest.BaseFormat, increment: AOFManifest.File, file: any OpenFile) {
    self.path = path
    self.format = format
    self.increment = increment
    incrementName = increment.name
    self.file = file
  }

  package var byteCount: Int { counts.withLock { $0.written } }
  var digest: FileDigest { counts.withLock { $0.digest } }

  /// `autosyncByteCount` (`aof-rewrite-incremental-fsync`): syncing after this many bytes spreads the work, which would
  /// otherwise stall the disk at the end. 0: never.
  package func write(_ bytes: UnsafeRawBufferPointer, autosyncByteCount: Int = 4 << 20) throws(FileSystemError) {
    try file.writeAll(bytes)
    let isSyncDue = counts.withLock { counts in
      counts.digest.add(loose: bytes)
      guard autosyncByteCount > 0, counts.written - counts.synced >= autosyncByteCount else { return false }
      counts.synced = counts.written
      return true
    }
    if isSyncDue { try file.sync() }
  }

  package func write(_ bytes: [UInt8]) throws(FileSystemError) {
    try bytes.withUnsafeBufferPointer { bytes throws(FileSystemError) in try write(UnsafeRawBufferPointer(bytes)) }
  }

  /// Syncs and closes the file. The writing thread calls it, so that the log's thread need not wait for the disk in
  /// `finishRewrite`.
  package func seal() throws(FileSystemError) {
    if counts.withLock({ $0.isSealed }) { return }
    try file.sync()
    try file.close()
    counts.withLock { $0.isSealed = true }
  }
}

/// The steps of a rewrite, and what is on disk if it ends at each of them:
///
///     beginRewrite   sync the old increment; create the new one;     old base + old increments (+ an empty one)
///                    list it in the manifest
///     (writing)      appends go to the new increment,                the same + what was appended
///                    the base to a temporary file
///     finishRewrite  rename the base; manifest: new base,            new base + new increment
///                    new increment, the rest history;
///                    remove the history
///
/// If there is nothing to continue from (no files, or files in doubt after a failed fsync), the new increment is not
/// listed before the base is complete, since a log without its beginning must never be loaded. The old manifest stays
/// valid until the end.
extension AOFStore {
  /// `snapshotOffset` is the log's offset at the time of the snapshot: append everything before it before this call,
  /// and the rest afterwards. `onServerStart` only affects the log messages.
  package mutating func beginRewrite(
    format: AOFManifest.BaseFormat, snapshotOffset: Int64, onServerStart: Bool = false
  ) throws(AOFError) -> AOFRewrite {
    guard rewrite == nil else {
      throw AOFError(
        .misuse, file: configuration.manifestName, "Background append only file rewriting already in progress")
    }
    try requireNoSync()
    let goesOn = tail != nil && health.isTrusted
    if goesOn {
      guard snapshotOffset == writtenOffset else {
        throw AOFError(
          .misuse, file: configuration.manifestName,
          "The snapshot is at offset \(snapshotOffset) of the log, but the append-only file ends at \(writtenOffset)")
      }
      try sync()
      // The seal will describe the whole file.
      if configuration.hasChecksums, let tail, tail.byteCount != sealing.synced(tail.increment).first?.byteCount ?? 0 {
        try syncUncounted()
      }
      removeFiller()
    } else {
      try createDirectory()
      if manifest.isEmpty { try AOFStore.fs { () throws(FileSystemError) in try removeSeal() } }
    }
    let increment = manifest.nextIncrement(of: configuration.fileName)
    let incrementFile = try createIncrement(increment)
    let path = configuration.path(configuration.temporaryBaseName)
    let base: any OpenFile
    do throws(AOFError) {
      base = try AOFStore.fs("Opening the temp file for AOF rewrite") { () throws(FileSystemError) in
        try fileSystem.open(path, for: .replace)
      }
      if goesOn { try list(increment) }
    } catch {
      // Not when the manifest may name it.
      if !goesOn || health.isTrusted {
        try? fileSystem.remove(configuration.path(increment.name))
        try? fileSystem.remove(path)
      }
      throw error
    }
    if let tail {
      try? tail.file.close()
      if goesOn { sealing.closed.append(LogSeal.File(tail.increment, tail.digest)) }
    }
    tail = Tail(
      increment: increment, file: incrementFile, digest: FileDigest(), isListed: goesOn, syncedOffset: snapshotOffset)
    if !goesOn { index?.reset() }
    index?.open(name: increment.name, path: configuration.path(increment.name), byteCount: 0, logOffset: snapshotOffset)
    if !goesOn {
      // The log may have been replaced by one with lower offsets.
      syncedOffset = min(syncedOffset, snapshotOffset)
      writtenOffset = snapshotOffset
      currentByteCount = 0
    }
    notices.append(
      .notice("Creating AOF incr file \(increment.name) on \(onServerStart ? "server start" : "background rewrite")"))
    let rewrite = AOFRewrite(path: path, format: format, increment: increment, file: base)
    self.rewrite = rewrite
    return rewrite
  }

  mutating func list(_ increment: AOFManifest.File) throws(AOFError) {
    var extended = manifest
    extended.append(increment)
    if let error = try persist(extended) {
      // Which manifest a power loss leaves is unknown: in one of them the old increment is the last file, in the other
      // the new one is. Neither can be written on, and the new one's name must not be used again.
      manifest = extended
      health = .failed(error)
      throw AOFError(error, "Fail to fsync AOF directory \(configuration.directoryName)")
    }
    manifest = extended
  }

  /// Installs the new base. If this throws, the rewrite is over, and the old files still load.
  ///
  /// - Parameter isExport: The log is off, so nothing will be appended. The manifest then never lists an increment,
  ///   which distinguishes an export from a log. Increments are counted from 1 again, as in Redis.
  package mutating func finishRewrite(_ finished: AOFRewrite, isExport: Bool = false) throws(AOFError) {
    guard let rewrite, rewrite === finished, let tail else {
      throw AOFError(.misuse, file: finished.path, "The rewrite of the append-only file was cancelled")
    }
    try requireNoSync()
    let base = manifest.nextBase(of: configuration.fileName, format: rewrite.format)
    var isRenamed = false
    do throws(AOFError) {
      if tail.isListed, case .failed(let error) = health { throw failedBefore(error) }
      try AOFStore.fs("Fail to fsync the temp AOF file \(FilePaths.name(of: rewrite.path))") {
        () throws(FileSystemError) in
        try rewrite.seal()
        // From now on the increment is the only record of its content.
        if !tail.isListed { try tail.file.sync() }
      }
      let name = FilePaths.name(of: rewrite.path)
      try AOFStore.fs("Error trying to rename the temporary AOF base file \(name) into \(base.name)") {
        () throws(FileSystemError) in
        try fileSystem.rename(rewrite.path, to: configuration.path(base.name))
        isRenamed = true
        try fileSystem.syncDirectory(configuration.appendDirectory)
      }
      notices.append(.notice("Successfully renamed the temporary AOF base file \(name) into \(base.name)"))
      // After a cut, the old seal would take the new files for ones that have lost data.
      if !tail.isListed, let old: LogSeal = sealing.latest,
        (historyEpoch, writtenOffset) < (old.historyEpoch, old.offset)
      {
        try AOFStore.fs { () throws(FileSystemError) in try removeSeal() }
      }
      var replaced = manifest
      replaced.supersede(with: base, upTo: tail.increment)
      if isExport { (replaced.increments, replaced.incrementSequence) = ([], 0) }
      let error = try persist(replaced)
      manifest = replaced
      if let error { throw AOFError(error, "Fail to fsync AOF directory \(configuration.directoryName)") }
    } catch {
      giveUp(rewrite, base: isRenamed ? base : nil)
      throw error
    }
    self.rewrite = nil
    sealing.closed = [LogSeal.File(base, rewrite.digest)]
    // A listed increment may have more than its last fsync has covered.
    record(
      tail.isListed
        ? LogSeal(
          historyEpoch: historyEpoch, offset: tail.syncedOffset, files: sealing.closed + sealing.synced(tail.increment))
        : presentSeal)
    if !tail.isListed {
      self.tail?.isListed = true
      self.tail?.syncedOffset = writtenOffset
      health = .healthy
    }
    if let synced = self.tail?.syncedOffset { syncedOffset = max(syncedOffset, synced) }
    let baseByteCount = rewrite.byteCount
    currentByteCount = baseByteCount + tail.byteCount
    rewriteBaseByteCount = currentByteCount
    index?.superseded(before: tail.increment.name)
    removeHistory()
    if isExport { discard(tail) }
  }

  /// Closes and removes an increment that no manifest lists.
  private mutating func discard(_ unlisted: Tail) {
    tail = nil
    index?.reset()
    try? unlisted.file.close()
    try? fileSystem.remove(configuration.path(unlisted.increment.name))
  }

  /// Cancels the current rewrite. Its writer may still be writing, to a file that is removed.
  package mutating func abortRewrite() {
    guard let rewrite else { return }
    giveUp(rewrite, base: nil)
  }

  private mutating func giveUp(_ rewrite: AOFRewrite, base: AOFManifest.File?) {
    self.rewrite = nil
    // Once a manifest names the new files they stay, even if the sync of its directory failed.
    let isAdopted = manifest.base != nil && manifest.base == base
    if !isAdopted {
      try? fileSystem.remove(base.map { configuration.path($0.name) } ?? rewrite.path)
    }
    guard let tail, !tail.isListed else { return }
    // An increment without a base. Whatever the state was, there is no file to append to now.
    try? tail.file.close()
    self.tail = nil
    index?.reset()
    if !isAdopted { try? fileSystem.remove(configuration.path(tail.increment.name)) }
  }
}
