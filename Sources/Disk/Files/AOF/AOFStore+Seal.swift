/// Keeps the seal up to date. If it cannot be written, less damage can be noticed, but nothing is lost: so the log goes
/// on.
extension AOFStore {
  struct Sealing: Sendable {
    /// The files before the one that is being written, as in a manifest that is on disk for certain.
    var closed: [LogSeal.File] = []
    /// The result of the audit at the start, by file name.
    var audited: [String: FileDigest] = [:]
    var file: (any OpenFile)?
    var byteCount: Int = 0
    var hasFailed: Bool = false
    var latest: LogSeal?

    /// The latest seal's entry for a file, if it has one.
    func synced(_ file: AOFManifest.File) -> [LogSeal.File] { latest?.files.filter { $0.names(file) } ?? [] }
  }

  /// The seal for an fsync that begins now.
  var presentSeal: LogSeal {
    LogSeal(
      historyEpoch: historyEpoch, offset: writtenOffset,
      files: sealing.closed + (tail.map { [LogSeal.File($0.increment, $0.digest)] } ?? []))
  }

  /// Takes the digests of the loaded files, and returns that of the last increment. Loading may have cut it since the
  /// audit.
  mutating func takeDigests(_ plan: AOFLoadPlan) throws(AOFError) -> FileDigest {
    var last: FileDigest = FileDigest()
    sealing.closed = []
    for (named, file) in zip(manifest.files, plan.files) {
      var digest: FileDigest = sealing.audited[file.name] ?? FileDigest()
      if digest.byteCount != file.byteCount {
        digest = try AOFStore.fs { () throws(FileSystemError) in
          try LogFileWalk(try fileSystem.open(file.path, for: .read), isBase: file.isBase).digest
        }
        digest.byteCount = file.byteCount
      }
      if file.isLast, !file.isBase { last = digest } else { sealing.closed.append(LogSeal.File(named, digest)) }
    }
    sealing.audited = [:]
    return last
  }

  /// Everything that `seal` describes is on disk.
  mutating func record(_ seal: LogSeal) {
    guard configuration.hasChecksums else { return }
    sealing.latest = seal
    do throws(FileSystemError) {
      try append(toSeal: seal.line)
      sealing.hasFailed = false
    } catch {
      sealing.file = nil
      if !sealing.hasFailed { notices.append(.warning("The end of the append-only file cannot be recorded: \(error)")) }
      sealing.hasFailed = true
    }
  }

  private mutating func append(toSeal line: [UInt8]) throws(FileSystemError) {
    if sealing.byteCount > LogSeal.bytesMax {
      let path: String = configuration.sealPath
      _ = try fileSystem.replaceContents(of: path, with: line, temporary: path + ".tmp")
      (sealing.file, sealing.byteCount) = (nil, 0)
      return
    }
    var bytes: [UInt8] = line
    if sealing.file == nil {
      sealing.file = try fileSystem.open(configuration.sealPath, for: .append)
      sealing.byteCount = try sealing.file?.byteCount() ?? 0
      // The last line may be incomplete.
      if sealing.byteCount > 0 { bytes.insert(10, at: 0) }
    }
    try sealing.file?.writeAll(bytes)
    sealing.byteCount += bytes.count
  }

  /// Unlike `record`, this is durable, so `seal` may describe less than the previous one.
  mutating func replaceSeal(by seal: LogSeal) throws(FileSystemError) {
    let path: String = configuration.sealPath
    (sealing.file, sealing.byteCount) = (nil, 0)
    if let error = try fileSystem.replaceContents(of: path, with: seal.line, temporary: path + ".tmp") { throw error }
    sealing.latest = seal
  }

  /// The files no longer are what the seal says, and that is accepted.
  package mutating func removeSeal() throws(FileSystemError) {
    (sealing.file, sealing.byteCount) = (nil, 0)
    guard try fileSystem.status(of: configuration.sealPath) != nil else { return }
    try fileSystem.remove(configuration.sealPath)
    try fileSystem.syncDirectory(FilePaths.parent(of: configuration.sealPath))
  }
}
