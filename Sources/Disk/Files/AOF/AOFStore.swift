/// The files of an append only log in Redis 7's layout: a manifest, a base and increments, in a directory of their own.
///
/// Order of calls: `open` (after it nothing new was created), `loadPlan` and the loading, then either `startAppending`
/// or, when there is nothing on the disk, `beginRewrite` with an empty base. All calls block; they belong to the thread
/// that writes the log. The base of a rewrite is written by another thread through `AOFRewrite`, and an fsync may run
/// on a third through `AOFSync`.
///
/// At any moment, even if the power fails, the files contain a prefix of the log that includes everything up to
/// `syncedOffset`.
package struct AOFStore: Sendable {
  package struct Configuration: Sendable {
    /// `dir`
    package var directory: String
    /// `appenddirname`
    package var directoryName = "appendonlydir"
    /// `appendfilename`
    package var fileName = "appendonly.aof"
    /// Part of the names of temporary files; Redis puts the process id there.
    package var temporaryTag = "1"
    /// `aof-disable-auto-gc`
    package var keepsHistory = false
    /// `tern-aof-checksums`: appends are blocks (`LogBlock`), and each fsync is recorded (`LogSeal`).
    package var hasChecksums: Bool = false
    /// The seal is next to the log's directory, so that it notices when that is replaced or removed. For members of a
    /// quorum.
    package var sealsOutside: Bool = false
    /// With checksums, blocks overwrite `LogFiller`. For members of a quorum that sync every write.
    package var fillsAhead: Bool = false

    package init(
      directory: String, directoryName: String = "appendonlydir", fileName: String = "appendonly.aof",
      temporaryTag: String = "1",
      keepsHistory: Bool = false
    ) {
      self.keepsHistory = keepsHistory
      self.directory = directory
      self.directoryName = directoryName
      self.fileName = fileName
      self.temporaryTag = temporaryTag
    }

    package var appendDirectory: String { FilePaths.join(directory, directoryName) }
    package var sealPath: String {
      sealsOutside ? FilePaths.join(directory, ".\(directoryName).\(fileName).seal") : path(".\(fileName).seal")
    }
    package func path(_ name: String) -> String { FilePaths.join(appendDirectory, name) }
    package var manifestName: String { fileName + ".manifest" }
    var temporaryManifestName: String { "temp-" + manifestName }
    /// With the log's own name in it: logs of several servers may be in one directory.
    var temporaryBaseName: String { Self.temporaryPrefix + "\(temporaryTag).\(fileName)" }
    static let temporaryPrefix = "temp-rewriteaof-bg-"
  }

  package enum Health: Hashable, Sendable {
    case healthy
    /// The last append failed, and nothing of it is in the file. The same bytes may be appended again, when there is
    /// room.
    case writeFailed(FileSystemError)
    /// An fsync failed, or an incomplete append could not be cut off. The file's content is in doubt, and nothing may
    /// be appended. A rewrite to new files resolves this.
    case failed(FileSystemError)
  }

  /// Where appended bytes go.
  struct Tail: Sendable {
    var increment: AOFManifest.File
    var file: any OpenFile
    var digest: FileDigest
    var byteCount: Int { digest.byteCount }
    /// False while the manifest does not name it: a rewrite that begins from nothing, or from files in doubt, is not
    /// finished. Nothing in it counts as synced until then.
    var isListed: Bool
    /// The log's offset up to which a completed fsync has covered it.
    var syncedOffset: Int64
    /// nil until a block is written with `fillsAhead`.
    var filling: Filling?
  }

  struct Filling: Sendable {
    /// The increment, opened a second time for writes at an offset.
    let file: any OpenFile
    /// With the filler.
    var byteCount: Int
    var usualBlockBytes: Int = 0
  }

  package private(set) var configuration: Configuration
  let fileSystem: any FileSystem
  package internal(set) var manifest: AOFManifest
  package internal(set) var health = Health.healthy
  var tail: Tail?
  var rewrite: AOFRewrite?
  var isSyncing = false
  var sealing: Sealing = Sealing()
  /// The history epoch of the appended data, for the seal.
  package var historyEpoch: UInt64 = 0
  /// Where in the files the log's bytes are.
  package var index: AOFLogIndex?
  /// Messages about completed steps, for the caller to log.
  var notices: [AOFNotice] = []

  /// The log's offset after the last written byte.
  package internal(set) var writtenOffset: Int64 = 0
  /// The log's offset up to which everything survives a power loss.
  package internal(set) var syncedOffset: Int64 = 0
  /// INFO's aof_current_size: base and increments together.
  package internal(set) var currentByteCount = 0
  /// INFO's aof_base_size: `currentByteCount` after the last rewrite, or at the start the size of the base.
  package internal(set) var rewriteBaseByteCount = 0

  init(fileSystem: any FileSystem, configuration: Configuration, manifest: AOFManifest) {
    self.fileSystem = fileSystem
    self.configuration = configuration
    self.manifest = manifest
  }

  package mutating func takeNotices() -> [AOFNotice] {
    defer { notices = [] }
    return notices
  }

  package var isAppending: Bool { tail != nil }
  package var isRewriting: Bool { rewrite != nil }
  /// True when there is neither a base nor an increment: begin with `beginRewrite`.
  package var isEmpty: Bool { manifest.isEmpty }
  package var isIncrementEmpty: Bool { tail?.byteCount == 0 }
  /// The name of the increment that is being written.
  package var currentFileName: String? { tail?.increment.name }
}

extension AOFStore {
  /// Files that a rewrite has superseded stay, and so does their mention in the manifest, until this is false again.
  package mutating func keepHistory(_ keeps: Bool) {
    guard keeps != configuration.keepsHistory else { return }
    configuration.keepsHistory = keeps
    removeHistory()
  }

  /// Appends bytes of the log, which must be whole transactions. On failure nothing of them is in the file, or the
  /// store has `failed`.
  package mutating func append(_ bytes: UnsafeRawBufferPointer) throws(AOFError) {
    let (before, previous): (Int, UInt32) = (currentByteCount, tail?.digest.sum ?? 0)
    try write(bytes, isCounted: true)
    writtenOffset += Int64(bytes.count)
    index?.appended(
      bytes.count, fileCount: currentByteCount - before, after: configuration.hasChecksums ? previous : nil)
  }

  package mutating func append(_ bytes: [UInt8]) throws(AOFError) {
    try bytes.withUnsafeBufferPointer { bytes throws(AOFError) in try append(UnsafeRawBufferPointer(bytes)) }
  }

  /// Appends bytes that are in the file but not in the log, such as the SELECT that a new increment begins with, or a
  /// `#TS:` line.
  package mutating func appendUncounted(_ bytes: [UInt8]) throws(AOFError) {
    let before: Int = currentByteCount
    try bytes.withUnsafeBufferPointer { bytes throws(AOFError) in
      try write(UnsafeRawBufferPointer(bytes), isCounted: false)
    }
    index?.skipped(currentByteCount - before)
  }

  private mutating func write(_ bytes: UnsafeRawBufferPointer, isCounted: Bool) throws(AOFError) {
    if case .failed(let error) = health, tail?.isListed ?? true { throw failedBefore(error) }
    guard let tail else {
      throw AOFError(.misuse, file: configuration.manifestName, "The append-only file is not open")
    }
    do throws(FileSystemError) {
      if configuration.hasChecksums, !bytes.isEmpty {
        let block: LogBlock = LogBlock(bytes, isCounted: isCounted, after: tail.digest.sum)
        let count: Int = try write(block, bytes, to: tail)
        self.tail?.digest.add(block, count: count)
        currentByteCount += count
      } else {
        try tail.file.writeAll(bytes)
        self.tail?.digest.byteCount += bytes.count
        currentByteCount += bytes.count
      }
    } catch {
      throw writeFailed(error, tail)
    }
    if case .writeFailed = health {
      health = .healthy
      notices.append(.warning("AOF write error looks solved, Tern can write again."))
    }
  }

  /// Returns the length with the line. A short block is copied, which costs less than a second system call.
  private mutating func write(_ block: LogBlock, _ bytes: UnsafeRawBufferPointer, to tail: Tail) throws(FileSystemError)
    -> Int
  {
    let isShort: Bool = bytes.count <= 64 << 10
    var first: [UInt8] = []
    first.reserveCapacity(LogBlock.lineBytesMax + (isShort ? bytes.count : 0))
    block.write(to: &first)
    let count: Int = first.count + bytes.count
    let end: Int = tail.byteCount + count
    var filling: Filling? = tail.filling
    if filling == nil, configuration.fillsAhead, health == .healthy, !tail.digest.hasLoose {
      filling = Filling(file: try fileSystem.open(tail.file.path, for: .overwrite), byteCount: tail.byteCount)
    }
    var filler: [UInt8] = []
    if let old: Filling = filling {
      let usual: Int = (3 * old.usualBlockBytes + count) / 4
      filler = LogFiller.bytes(LogFiller.range(after: end, fileByteCount: old.byteCount, usualBlockBytes: usual))
      filling = Filling(file: old.file, byteCount: max(old.byteCount, end + filler.count), usualBlockBytes: usual)
    }
    let file: any OpenFile = filling?.file ?? tail.file
    func writeOffset(_ offset: Int) -> Int? { filling == nil ? nil : offset }
    if isShort {
      first.append(contentsOf: bytes)
      first.append(contentsOf: filler)
    }
    try file.writeAll(first, at: writeOffset(tail.byteCount))
    if !isShort {
      try file.writeAll(bytes, at: writeOffset(end - bytes.count))
      try file.writeAll(filler, at: writeOffset(end))
    }
    self.tail?.filling = filling
    return count
  }

  /// Before an increment is closed. If this fails, the lines stay in the file, where they do no harm.
  mutating func removeFiller() {
    guard let tail, let filling: Filling = tail.filling else { return }
    if filling.byteCount == tail.byteCount || (try? tail.file.truncate(to: tail.byteCount)) != nil {
      self.tail?.filling = nil
    }
  }

  /// Cuts off the remains of a failed write, so that the next command does not begin in the middle of another.
  private mutating func writeFailed(_ error: FileSystemError, _ tail: Tail) -> AOFError {
    do throws(FileSystemError) {
      // After a failed write the file is cut even if nothing seems to have been written.
      try tail.file.truncate(to: tail.byteCount)
      self.tail?.filling = nil
      if case .failed = health {} else { health = .writeFailed(error) }
    } catch let truncation {
      health = .failed(error)
      notices.append(
        .warning(
          "Could not remove short write from the append-only file.  Tern may refuse to load the AOF the next time it "
            + "starts.  ftruncate: \(truncation.reason)"
        ))
      // A listed file stays in doubt; an unlisted one will never be read, and its rewrite is over.
      if !tail.isListed { abortRewrite() }
    }
    return AOFError(error, "Error writing to the AOF file")
  }

  func failedBefore(_ error: FileSystemError) -> AOFError {
    AOFError(
      .failedBefore, file: tail?.increment.name ?? configuration.manifestName,
      "The append-only file is in doubt after an earlier error (\(error)); only a rewrite can replace it")
  }
}
