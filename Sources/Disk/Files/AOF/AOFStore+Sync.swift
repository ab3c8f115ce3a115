/// An fsync that may run on another thread while appending continues. It covers everything written before it began.
package struct AOFSync: Sendable {
  let file: any OpenFile
  let fileName: String
  /// The log's offset that a success proves.
  package let offset: Int64
  /// nil if the files are not in a manifest yet.
  let seal: LogSeal?

  /// Blocks until the disk has answered. Pass the result to `AOFStore.finishSync` in any case.
  package func run() -> Result<Void, FileSystemError> {
    do throws(FileSystemError) {
      try file.sync()
      return .success(())
    } catch {
      return .failure(error)
    }
  }
}

extension AOFStore {
  /// Returns nil if there is nothing to sync, syncing is not allowed, or an fsync is already running: the kernel
  /// reports an error to only one of two fsyncs of a file, and the success of the other would be false.
  package mutating func beginSync() -> AOFSync? {
    guard !isSyncing, let tail, writtenOffset > tail.syncedOffset else { return nil }
    if case .failed = health, tail.isListed { return nil }
    isSyncing = true
    return AOFSync(
      file: tail.file, fileName: tail.increment.name, offset: writtenOffset, seal: tail.isListed ? presentSeal : nil)
  }

  /// Takes the outcome of `AOFSync.run`. Throws when the sync failed; the store is `failed` from then on.
  package mutating func finishSync(_ sync: AOFSync, _ outcome: Result<Void, FileSystemError>) throws(AOFError) {
    isSyncing = false
    // A cancelled rewrite has removed its file meanwhile, so nothing depends on it.
    guard let tail, tail.file === sync.file else { return }
    switch outcome {
    case .success:
      self.tail?.syncedOffset = max(tail.syncedOffset, sync.offset)
      guard tail.isListed, health.isTrusted else { return }
      syncedOffset = max(syncedOffset, sync.offset)
      if let seal = sync.seal { record(seal) }
    case .failure(let error):
      health = .failed(error)
      if tail.isListed { AOFStore.noteDoubt(fileSystem, sync.file.path) } else { abortRewrite() }
      throw AOFError(error, "Fail to fsync the AOF file")
    }
  }

  /// Both in one, on this thread.
  package mutating func sync() throws(AOFError) {
    if case .failed(let error) = health, tail?.isListed ?? true { throw failedBefore(error) }
    try requireNoSync()
    guard let sync = beginSync() else { return }
    try finishSync(sync, sync.run())
  }

  /// For `appendUncounted`: bytes that are not part of the log are not covered by its fsync until something follows
  /// them.
  package mutating func syncUncounted() throws(AOFError) {
    try requireNoSync()
    guard let tail, tail.isListed, health.isTrusted else { return }
    let sync = AOFSync(file: tail.file, fileName: tail.increment.name, offset: writtenOffset, seal: presentSeal)
    try finishSync(sync, sync.run())
  }

  func requireNoSync() throws(AOFError) {
    guard !isSyncing else {
      throw AOFError(.misuse, file: configuration.manifestName, "An fsync of the append-only file is still running")
    }
  }
}

extension AOFStore.Health {
  /// A write that failed left the synced part as it was.
  var isTrusted: Bool {
    if case .failed = self { false } else { true }
  }
}
