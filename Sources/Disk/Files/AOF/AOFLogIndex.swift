import Synchronization

/// Maps each byte of the log to its position in the increments of the append-only file, so that replicas whose offset
/// has left memory can be served from there.
///
/// An increment contains the log's bytes in order, and between commands bytes that are not part of the log: the initial
/// SELECT, and `#TS:` and `#TERN:` lines. So the index is a list of runs (log offset, offset in the file, length). A
/// run of blocks is verified as a whole when it is read, so that damage does not reach a replica. Increments that a
/// rewrite supersedes disappear from the directory, but stay open and readable while a replica reads them, and beyond
/// that up to `retainedBytesMax`.
///
/// The thread that writes the log updates it, and any thread may read. The files are never accessed under the node's
/// lock.
package final class AOFLogIndex: Sendable {
  /// A `#TS:` line each second makes one. When there are more, the oldest increments are forgotten.
  static let runsMax = 100_000

  package struct Run: Hashable, Sendable {
    var logStart: Int64
    var fileStart: Int
    var count: Int
    /// With the lines of its blocks.
    var fileCount: Int
    /// The sum of the block before its first one; nil for bytes that are not in blocks.
    var previous: UInt32?
  }

  /// Blocks are joined up to this length.
  private static let runBytesMax: Int = 256 << 10

  package struct Increment: Sendable {
    package let name: String
    let path: String
    /// nil until the file is read, or is about to be removed.
    var file: (any OpenFile)?
    package var runs: [Run] = []
    package var logStart: Int64
    package var logEnd: Int64
    package var fileEnd: Int
    /// No manifest names it.
    var isSuperseded = false

    /// One that has nothing of the log yet.
    package init(name: String, path: String, logOffset: Int64, fileEnd: Int) {
      self.name = name
      self.path = path
      (logStart, logEnd) = (logOffset, logOffset)
      self.fileEnd = fileEnd
    }

    /// `count` bytes of the log follow, and take `fileCount` bytes from `fileStart` on.
    ///
    /// - Parameter previous: if they are a block, the sum of the one before it
    package mutating func add(_ count: Int, at fileStart: Int, fileCount: Int, after previous: UInt32?) {
      if let last = runs.last, last.fileStart + last.fileCount == fileStart,
        (last.previous == nil) == (previous == nil),
        previous == nil || last.fileCount + fileCount <= AOFLogIndex.runBytesMax
      {
        runs[runs.count - 1].count += count
        runs[runs.count - 1].fileCount += fileCount
      } else {
        runs.append(Run(logStart: logEnd, fileStart: fileStart, count: count, fileCount: fileCount, previous: previous))
      }
      logEnd += Int64(count)
      fileEnd = fileStart + fileCount
    }
  }

  private struct State {
    var increments: [Increment] = []
    var retainedBytesMax: Int64 = 0
    /// A replica still needs the log from here on.
    var cursor: Int64?
    /// The contents of runs that readers have begun, newest last.
    var verified: [(run: Run, file: any OpenFile, bytes: [UInt8])] = []
  }

  private let fileSystem: any FileSystem
  private let state = Mutex(State())

  package init(_ fileSystem: any FileSystem) { self.fileSystem = fileSystem }

  /// The readable part of the log; nil if there is none. From `listedStart` on, it is in files that the manifest lists.
  package var bounds: (start: Int64, listedStart: Int64, end: Int64)? {
    state.withLock { state in
      guard let first = state.increments.first, let last = state.increments.last else { return nil }
      return (first.logStart, state.increments.first { !$0.isSuperseded }?.logStart ?? last.logEnd, last.logEnd)
    }
  }

  /// Adopts the result of the start: the first increment of the manifest, and the beginning of its known part.
  package func adopt(_ found: [Increment]) { state.withLock { $0.increments = found } }

  /// Everything that was written before belongs to another log.
  package func reset() { state.withLock { ($0.increments, $0.verified) = ([], []) } }

  /// Sets how much of the superseded files to keep for future replicas (`tern-repl-disk-backlog-size`), and the
  /// position of a replica that is still reading.
  package func retain(bytesMax: Int64, from cursor: Int64?) {
    state.withLock { state in
      state.retainedBytesMax = bytesMax
      state.cursor = cursor
      if cursor == nil, !state.verified.isEmpty { state.verified = [] }
      Self.prune(&state)
    }
  }

  // MARK: the writer

  /// An increment continues, or begins, with the log's byte at `logOffset`.
  func open(name: String, path: String, byteCount: Int, logOffset: Int64) {
    state.withLock { state in
      if let last = state.increments.last {
        if last.logEnd != logOffset { state.increments = [] }
        if last.name == name, last.logEnd == logOffset, last.fileEnd == byteCount, !last.isSuperseded { return }
        // If the beginning of this very file is unknown, there is a gap.
        if last.name == name { state.increments = [] }
      }
      state.increments.append(Increment(name: name, path: path, logOffset: logOffset, fileEnd: byteCount))
      Self.prune(&state)
    }
  }

  /// `count` bytes of the log were appended.
  func appended(_ count: Int, fileCount: Int, after previous: UInt32?) {
    state.withLock { state in
      let last = state.increments.count - 1
      guard last >= 0, count > 0 else { return }
      let (place, runs): (Int, Int) = (state.increments[last].fileEnd, state.increments[last].runs.count)
      state.increments[last].add(count, at: place, fileCount: fileCount, after: previous)
      if state.increments[last].runs.count > runs, runs.isMultiple(of: 1024) { Self.prune(&state) }
    }
  }

  /// Bytes were appended that are in no log.
  func skipped(_ count: Int) {
    state.withLock { state in
      guard !state.increments.isEmpty else { return }
      state.increments[state.increments.count - 1].fileEnd += count
    }
  }

  /// The run with the log's byte at `offset`, if that is in this increment.
  func run(at offset: Int64, in name: String) -> Run? {
    state.withLock { $0.increments.last { $0.name == name && offset < $0.logEnd }?.runs.last { $0.logStart <= offset } }
  }

  /// The last increment now ends at `offset`. Its whole blocks end at `blocksEnd`, and `looseCount` bytes of the log
  /// follow them.
  func truncate(to offset: Int64, blocksEnd: Int, fileEnd: Int, looseCount: Int) {
    state.withLock { state in
      guard var last: Increment = state.increments.popLast() else { return }
      last.logEnd = offset - Int64(looseCount)
      last.runs.removeAll { $0.fileStart >= blocksEnd }
      if var run: Run = last.runs.popLast() {
        run.count = Int(last.logEnd - run.logStart)
        run.fileCount = min(run.fileCount, blocksEnd - run.fileStart)
        last.runs.append(run)
      }
      if looseCount > 0 { last.add(looseCount, at: fileEnd - looseCount, fileCount: looseCount, after: nil) }
      last.fileEnd = fileEnd
      state.increments.append(last)
      state.verified = []
    }
  }

  /// A rewrite has made all increments before `name` superfluous; they are about to be removed.
  func superseded(before name: String) {
    state.withLock { state in
      for i in state.increments.indices {
        if state.increments[i].name == name { break }
        state.increments[i].isSuperseded = true
      }
      Self.prune(&state)
      // A file must be open before its name disappears. If it cannot be opened, it is lost together with all earlier
      // ones.
      for i in state.increments.indices.reversed()
      where state.increments[i].isSuperseded && state.increments[i].file == nil {
        state.increments[i].file = try? fileSystem.open(state.increments[i].path, for: .read)
        if state.increments[i].file == nil {
          state.increments.removeFirst(i + 1)
          break
        }
      }
    }
  }

  private static func prune(_ state: inout State) {
    while let first = state.increments.first, state.increments.count > 1 {
      let isNeeded = state.cursor.map { $0 < first.logEnd } ?? false
      var retained: Int64 = 0
      var runs = 0
      for increment in state.increments {
        runs += increment.runs.count
        if increment.isSuperseded { retained += increment.logEnd - increment.logStart }
      }
      guard runs > runsMax || first.isSuperseded && !isNeeded && retained > state.retainedBytesMax else { return }
      state.increments.removeFirst()
    }
  }

  // MARK: readers

  /// The log from `offset` on, as far as it can be read.
  package func readToEnd(from offset: Int64) -> [UInt8] {
    var log: [UInt8] = []
    while let bytes: [UInt8] = try? read(from: offset + Int64(log.count), limit: 1 << 20), !bytes.isEmpty {
      log += bytes
    }
    return log
  }

  /// Up to `limit` bytes of the log from `offset` on. Nil if the files have lost the offset, or are damaged there.
  /// Empty at their end and after it: bytes can leave the node's memory while the writer is still appending them.
  package func read(from offset: Int64, limit: Int) throws(FileSystemError) -> [UInt8]? {
    var place: (file: any OpenFile, run: Run, part: Range<Int>)?
    var failure: FileSystemError?
    var isKnown = false
    state.withLock { state in
      guard let first = state.increments.first, offset >= first.logStart else { return }
      isKnown = true
      guard let i = state.increments.firstIndex(where: { offset < $0.logEnd }) else { return }
      let runs = state.increments[i].runs
      // The last run that begins at or before the offset.
      var low = 0
      var high = runs.count
      while low < high {
        let middle = (low + high) / 2
        if runs[middle].logStart <= offset { low = middle + 1 } else { high = middle }
      }
      guard low > 0 else {
        isKnown = false
        return
      }
      let run = runs[low - 1]
      let skip = Int(offset - run.logStart)
      guard skip < run.count else {
        isKnown = false
        return
      }
      if state.increments[i].file == nil {
        do throws(FileSystemError) {
          state.increments[i].file = try fileSystem.open(state.increments[i].path, for: .read)
        } catch {
          failure = error
        }
      }
      if let file = state.increments[i].file { place = (file, run, skip..<skip + min(limit, run.count - skip)) }
    }
    if let failure { throw failure }
    guard isKnown else { return nil }
    guard let (file, run, part) = place else { return [] }
    guard let previous = run.previous else {
      let bytes: [UInt8] = try file.bytes(at: run.fileStart + part.lowerBound, count: part.count)
      // Another process may have shortened the file.
      return bytes.count == part.count ? bytes : nil
    }
    var bytes: [UInt8]? = state.withLock { state in
      state.verified.firstIndex { $0.run == run && $0.file === file }.map { state.verified.remove(at: $0).bytes }
    }
    if bytes == nil {
      bytes = LogBlock.contents(of: try file.bytes(at: run.fileStart, count: run.fileCount), after: previous)
    }
    guard let bytes, bytes.count == run.count else { return nil }
    if part.upperBound < run.count { state.withLock { $0.verified = $0.verified.suffix(3) + [(run, file, bytes)] } }
    return Array(bytes[part])
  }
}
