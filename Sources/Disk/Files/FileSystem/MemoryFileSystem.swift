import Synchronization

/// A disk in memory that loses data as a real one may. It keeps two versions of everything: the one that a process
/// sees, and the one on disk. `sync` copies a file's bytes to disk, `syncDirectory` a directory's entries. `powerLoss`
/// discards the rest, or parts of it in any order.
///
/// It is stricter than most real file systems (ext4 also syncs the entry of a new file together with the file): data
/// that survives here survives there. It never fails by itself; wrap it in `FaultyFileSystem` for that.
package final class MemoryFileSystem: FileSystem {
  /// How many of a file's bytes that were written but not synced reach the platter anyway, out of how many.
  package typealias Tear = (_ path: String, _ unsyncedByteCount: Int) -> Int

  /// Whether an unsynced change of a name (it appeared, disappeared, or names another file) or of a file's length
  /// reaches the disk anyway. A journal may write one change and not another.
  package typealias Keep = (_ path: String) -> Bool

  /// Whether a block that `Tear` kept was not written although a later one was: it has its old bytes, or zeros.
  package typealias Hole = (_ path: String, _ block: Range<Int>) -> Bool

  final class Node {
    private(set) var bytes: [UInt8] = []
    /// The disk has this prefix of `bytes`, unless the file was cut below it; then it is `diverged`. So a log that is
    /// synced after each append is not copied each time.
    private(set) var durableByteCount = 0
    private var diverged: [UInt8]?
    /// The disk's bytes of the blocks of that prefix that were overwritten since, by their offsets.
    private var overwritten: [Int: [UInt8]] = [:]
    var isDirectory: Bool
    var entries: [String: Node] = [:]
    var durableEntries: [String: Node] = [:]
    private var hasLost = false

    init(isDirectory: Bool) { self.isDirectory = isDirectory }

    func write(_ slice: UnsafeRawBufferPointer, at offset: Int) {
      if offset > bytes.count { truncate(to: offset) }
      let blockBytes: Int = MemoryFileSystem.blockBytes
      if diverged == nil, offset < durableByteCount {
        for start in stride(
          from: offset / blockBytes * blockBytes, to: min(offset + slice.count, durableByteCount), by: blockBytes)
        where overwritten[start] == nil {
          overwritten[start] = Array(bytes[start..<min(start + blockBytes, durableByteCount)])
        }
      }
      bytes.replaceSubrange(offset..<min(offset + slice.count, bytes.count), with: slice)
    }

    /// The content of the disk.
    private var durable: [UInt8] {
      if let diverged { return diverged }
      var durable: [UInt8] = Array(bytes[..<durableByteCount])
      for (start, old) in overwritten { durable.replaceSubrange(start..<start + old.count, with: old) }
      return durable
    }

    private func becomeDurable() {
      diverged = nil
      overwritten = [:]
      durableByteCount = bytes.count
    }

    func truncate(to byteCount: Int) {
      if byteCount < durableByteCount { diverged = durable }
      if byteCount < bytes.count {
        bytes.removeLast(bytes.count - max(0, byteCount))
      } else {
        bytes.append(contentsOf: repeatElement(0, count: byteCount - bytes.count))
      }
    }

    func sync() { if !hasLost { becomeDurable() } }

    func loseUnsynced(atOnce: Bool) {
      guard atOnce else {
        hasLost = true
        return
      }
      bytes = durable
      becomeDurable()
    }

    func powerLoss(tear: (Int) -> Int, keepsCut: Bool, hole: (Range<Int>) -> Bool) {
      if let diverged {
        if keepsCut { bytes = Array(diverged[..<min(diverged.count, bytes.count)]) } else { bytes = diverged }
      } else {
        let unsynced = bytes.count - durableByteCount
        if unsynced > 0 { bytes.removeLast(unsynced - max(0, min(unsynced, tear(unsynced)))) }
        var start = durableByteCount
        while start < bytes.count {
          let end = min(bytes.count, (start / MemoryFileSystem.blockBytes + 1) * MemoryFileSystem.blockBytes)
          if hole(start..<end) { for i in start..<end { bytes[i] = 0 } }
          start = end
        }
        loseOverwritten(tear: tear, hole: hole)
      }
      becomeDurable()
      hasLost = false
    }

    private func loseOverwritten(tear: (Int) -> Int, hole: (Range<Int>) -> Bool) {
      guard !overwritten.isEmpty else { return }
      let blockBytes: Int = MemoryFileSystem.blockBytes
      let keptCount: Int = tear(overwritten.count * blockBytes) / blockBytes
      for (number, (start, old)) in overwritten.sorted(by: { $0.key < $1.key }).enumerated() {
        let block: Range<Int> = start..<min(start + blockBytes, bytes.count)
        if number >= keptCount || hole(block) {
          bytes.replaceSubrange(block, with: old + repeatElement(0, count: block.count - old.count))
        }
      }
    }

    /// Nodes that are reached on two ways stay one.
    func copy(_ copies: inout [ObjectIdentifier: Node]) -> Node {
      if let copy = copies[ObjectIdentifier(self)] { return copy }
      let copy = Node(isDirectory: isDirectory)
      copies[ObjectIdentifier(self)] = copy
      copy.bytes = bytes
      copy.durableByteCount = durableByteCount
      copy.diverged = diverged
      copy.overwritten = overwritten
      copy.hasLost = hasLost
      copy.entries = entries.mapValues { $0.copy(&copies) }
      copy.durableEntries = durableEntries.mapValues { $0.copy(&copies) }
      return copy
    }
  }

  struct Disk {
    var root = Node(isDirectory: true)
    var locks: Set<String> = []
    /// Grows with each power loss: files opened before it are dead.
    var epoch = 0
  }

  /// `Node` is only touched with the lock held.
  struct Guarded: @unchecked Sendable { var disk = Disk() }

  /// The unit in which a disk writes.
  static let blockBytes = 512

  let state = Mutex(Guarded())

  package init() {}

  /// The same disk, as it is now, in another machine: no file is open there and nothing is locked.
  package func copy() -> MemoryFileSystem {
    let copy = MemoryFileSystem()
    state.withLock { guarded in
      var copies: [ObjectIdentifier: Node] = [:]
      let root = Guarded(disk: Disk(root: guarded.disk.root.copy(&copies)))
      copy.state.withLock { $0 = root }
    }
    return copy
  }

  /// Discards everything unsynced, except what `tear` keeps of the ends of files (without the blocks that `hole`
  /// removes) and `keep` of the directories. Closes all files and releases all locks.
  package func powerLoss(tear: Tear = { _, _ in 0 }, keep: Keep = { _ in false }, hole: Hole = { _, _ in false }) {
    state.withLock { guarded in
      guarded.disk.epoch += 1
      guarded.disk.locks = []
      MemoryFileSystem.lose(guarded.disk.root, path: "", tear, keep, hole)
    }
  }

  /// The process ends, and the disk does not: nothing written is lost.
  package func processDeath() {
    state.withLock { guarded in
      guarded.disk.epoch += 1
      guarded.disk.locks = []
    }
  }

  private static func lose(_ node: Node, path: String, _ tear: Tear, _ keep: Keep, _ hole: Hole) {
    if node.isDirectory {
      for name in Set(node.entries.keys).union(node.durableEntries.keys).sorted()
      where node.entries[name] !== node.durableEntries[name] && keep(path + "/" + name) {
        node.durableEntries[name] = node.entries[name]
      }
      node.entries = node.durableEntries
      for (name, child) in node.entries.sorted(by: { $0.key < $1.key }) {
        lose(child, path: path + "/" + name, tear, keep, hole)
      }
      return
    }
    node.powerLoss(tear: { tear(path, $0) }, keepsCut: keep(path), hole: { hole(path, $0) })
  }
}

extension MemoryFileSystem {
  static func error(_ operation: FileSystemError.Operation, _ path: String, _ code: Int32) -> FileSystemError {
    FileSystemError(operation, path: path, linuxCode: code)
  }

  /// Runs `body` with the disk.
  func call<T: Sendable>(_ body: (inout Disk) throws(FileSystemError) -> sending T) throws(FileSystemError) -> T {
    let result: Result<T, FileSystemError> = state.withLock { guarded in
      do throws(FileSystemError) {
        return .success(try body(&guarded.disk))
      } catch {
        return .failure(error)
      }
    }
    return try result.get()
  }

  static func components(_ path: String) -> [String] {
    path.split(separator: "/").filter { $0 != "." }.map(String.init)
  }
}

extension MemoryFileSystem.Disk {
  func node(_ path: String) -> MemoryFileSystem.Node? {
    var node = root
    for name in MemoryFileSystem.components(path) {
      guard node.isDirectory, let child = node.entries[name] else { return nil }
      node = child
    }
    return node
  }

  /// The directory that holds `path`, and the name in it.
  func directoryEntry(
    _ path: String, _ operation: FileSystemError.Operation
  ) throws(FileSystemError) -> (directory: MemoryFileSystem.Node, name: String) {
    let components = MemoryFileSystem.components(path)
    guard let name = components.last, let directory = node(components.dropLast().joined(separator: "/")) else {
      throw MemoryFileSystem.error(operation, path, 2)
    }
    guard directory.isDirectory else { throw MemoryFileSystem.error(operation, path, 20) }
    return (directory, name)
  }
}
