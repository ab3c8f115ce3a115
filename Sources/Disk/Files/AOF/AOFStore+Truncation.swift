/// Removes the end of the log, in time that does not depend on the size of the files. After a crash at any step, they
/// load either the whole log or exactly the part that stays.
///
///     1. List a new, empty increment. Only the last file loses an incomplete block at the start, so the old one may
///        now end within a block.
///     2. Store a seal that ends before that block, and so fits the old increment before and after the next step.
///     3. Truncate and sync the old increment.
extension AOFStore {
  /// Each increment lengthens every line of the seal.
  private static let incrementsMax: Int = 8

  /// Returns false, and changes nothing, if only a rewrite can do it. After an error, a rewrite is needed as well.
  ///
  /// - Parameters:
  ///   - offset: the end of a transaction
  ///   - epoch: the history epoch at that offset
  package mutating func truncate(to offset: Int64, historyEpoch epoch: UInt64) throws(AOFError) -> Bool {
    guard let old: Tail = tail, old.isListed, rewrite == nil, health == .healthy, configuration.hasChecksums,
      !old.digest.hasLoose,
      manifest.increments.count < Self.incrementsMax,
      let end: LogEnd = try AOFStore.fs(nil, { () throws(FileSystemError) in try findEnd(at: offset, in: old) })
    else { return false }
    try syncUncounted()
    removeFiller()

    let increment: AOFManifest.File = manifest.nextIncrement(of: configuration.fileName)
    let file: any OpenFile = try createIncrement(increment)
    try list(increment)
    tail = nil
    defer { try? old.file.close() }
    var digest: FileDigest = old.digest.shortened(to: end.blocksEnd, sum: end.sum)
    try AOFStore.fs("Error truncating the AOF file \(old.increment.name)") { () throws(FileSystemError) in
      try replaceSeal(
        by: LogSeal(historyEpoch: epoch, offset: offset, files: sealing.closed + [LogSeal.File(old.increment, digest)]))
      try old.file.truncate(to: end.blocksEnd + end.rest.count)
      try old.file.sync()
    }

    end.rest.withUnsafeBytes { digest.add(loose: $0) }
    sealing.closed.append(LogSeal.File(old.increment, digest))
    tail = Tail(increment: increment, file: file, digest: FileDigest(), isListed: true, syncedOffset: offset)
    historyEpoch = epoch
    (writtenOffset, syncedOffset) = (offset, offset)
    currentByteCount -= old.byteCount - digest.byteCount
    index?.truncate(to: offset, blocksEnd: end.blocksEnd, fileEnd: digest.byteCount, looseCount: end.restLogBytes)
    index?.open(name: increment.name, path: configuration.path(increment.name), byteCount: 0, logOffset: offset)
    record(presentSeal)
    notices.append(
      .notice("Truncated the AOF \(old.increment.name) to \(digest.byteCount) bytes; it continues in \(increment.name)")
    )
    return true
  }

  /// The position in an increment's file that corresponds to a log offset.
  private struct LogEnd {
    /// The end of the last whole block before it, and the checksum of that block.
    var blocksEnd: Int
    var sum: UInt32
    /// The part of the next block that stays, with its line.
    var rest: ArraySlice<UInt8> = []
    var restLogBytes: Int = 0
  }

  /// nil if the offset is not in this increment, or the blocks around it are damaged.
  private func findEnd(at offset: Int64, in tail: Tail) throws(FileSystemError) -> LogEnd? {
    if offset == writtenOffset { return LogEnd(blocksEnd: tail.byteCount, sum: tail.digest.sum) }
    guard let run: AOFLogIndex.Run = index?.run(at: offset, in: tail.increment.name),
      let previous: UInt32 = run.previous
    else {
      return nil
    }
    var end: LogEnd = LogEnd(blocksEnd: run.fileStart, sum: previous)
    var missing: Int = Int(offset - run.logStart)
    guard missing > 0 else { return end }
    var bytes: ArraySlice<UInt8> = try fileSystem.open(tail.file.path, for: .read).bytes(
      at: run.fileStart, count: run.fileCount)[...]
    while missing > 0 {
      guard let (block, contents) = LogBlock.first(in: bytes, after: end.sum) else { return nil }
      guard contents.count <= missing else {
        end.rest = bytes[..<(contents.startIndex + missing)]
        end.restLogBytes = missing
        break
      }
      missing -= contents.count
      end = LogEnd(blocksEnd: run.fileStart + contents.endIndex, sum: block.sum)
      bytes = bytes[contents.endIndex...]
    }
    return end
  }
}
