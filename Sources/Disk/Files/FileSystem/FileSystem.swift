/// All disk operations of persistence. Each write, fsync, rename and lock in the data directory goes through this
/// protocol, so that a simulator can interrupt a write, fail an fsync or cut the power at any of them.
///
/// Calls block; the driver makes them on threads of their own, never under the node's lock.
package protocol FileSystem: Sendable {
  func open(_ path: String, for access: FileAccess) throws(FileSystemError) -> any OpenFile
  /// nil when nothing has that path.
  func status(of path: String) throws(FileSystemError) -> FileStatus?
  /// The names in a directory, sorted, without `.` and `..`.
  func entries(of directory: String) throws(FileSystemError) -> [String]
  /// Does nothing when the directory exists.
  func createDirectory(_ path: String) throws(FileSystemError)
  /// Replaces the file at `target` in one step.
  func rename(_ path: String, to target: String) throws(FileSystemError)
  /// Gives a file a second name, or copies it where that is not possible.
  func link(_ path: String, to target: String) throws(FileSystemError)
  func remove(_ path: String) throws(FileSystemError)
  /// Until a directory is synced, a power loss may undo the creations, renames and removals in it.
  func syncDirectory(_ path: String) throws(FileSystemError)
  /// Takes an exclusive lock on the file `path`, which is created if missing and then names the `owner`. Returns nil at
  /// once if another process or another node of this one has the lock. The lock ends with `release`, or with the
  /// process.
  func lock(_ path: String, owner: String) throws(FileSystemError) -> (any FileLock)?
}

package enum FileAccess: Hashable, Sendable {
  case read
  /// For writing at the end; created when missing.
  case append
  /// For writing; created when missing, emptied when there.
  case replace
  /// For writing at offsets; created when missing.
  case overwrite
}

package struct FileStatus: Hashable, Sendable {
  package var byteCount: Int
  package var isDirectory: Bool
  /// Differs for a copy, even one that keeps all attributes; empty if the file system cannot tell.
  package var identity: String
  /// When the contents last changed, since 1970; nil if the file system cannot tell.
  package var modifiedAt: Duration?

  package init(byteCount: Int, isDirectory: Bool, identity: String = "", modifiedAt: Duration? = nil) {
    self.modifiedAt = modifiedAt
    self.identity = identity
    self.byteCount = byteCount
    self.isDirectory = isDirectory
  }
}

/// Closed by `close`, or with its last reference.
package protocol OpenFile: AnyObject, Sendable {
  var path: String { get }
  /// Returns how many bytes it took: fewer than given when the disk is full in their midst. At least one, or an error.
  ///
  /// - Parameter offset: at most the size, for `FileAccess.overwrite`; nil for the others, which append
  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int?) throws(FileSystemError) -> Int
  /// Fills `buffer` from `offset` on, and answers how many bytes there were; 0 at the end.
  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(FileSystemError) -> Int
  func byteCount() throws(FileSystemError) -> Int
  func truncate(to byteCount: Int) throws(FileSystemError)
  /// Returns when everything written is on disk. After a failure the kernel may have dropped data, and a second
  /// successful call proves nothing: treat the file as lost.
  func sync() throws(FileSystemError)
  func close() throws(FileSystemError)
}

package protocol FileLock: AnyObject, Sendable {
  /// False if the file system does not support locks: then only nodes of this process are kept apart.
  var excludesProcesses: Bool { get }
  func release()
}

extension OpenFile {
  /// Fewer than `count` at the end of the file.
  package func bytes(at offset: Int, count: Int) throws(FileSystemError) -> [UInt8] {
    var bytes: [UInt8] = [UInt8](repeating: 0, count: count)
    var filled: Int = 0
    while filled < count {
      let got: Int = try bytes.withUnsafeMutableBufferPointer { bytes throws(FileSystemError) in
        try read(
          into: UnsafeMutableRawBufferPointer(rebasing: UnsafeMutableRawBufferPointer(bytes)[filled...]),
          at: offset + filled)
      }
      if got == 0 { break }
      filled += got
    }
    bytes.removeLast(count - filled)
    return bytes
  }

  /// Writes all of `bytes` or throws; then any prefix of them may be in the file.
  package func writeAll(_ bytes: UnsafeRawBufferPointer, at offset: Int? = nil) throws(FileSystemError) {
    var written = 0
    while written < bytes.count {
      written += try write(UnsafeRawBufferPointer(rebasing: bytes[written...]), at: offset.map { $0 + written })
    }
  }

  package func writeAll(_ bytes: [UInt8], at offset: Int? = nil) throws(FileSystemError) {
    try bytes.withUnsafeBufferPointer { bytes throws(FileSystemError) in
      try writeAll(UnsafeRawBufferPointer(bytes), at: offset)
    }
  }
}

extension FileSystem {
  package func link(_ path: String, to target: String) throws(FileSystemError) { try copy(path, to: target) }

  /// Writes the file, or its beginning, to `target`, and syncs that.
  package func copy(_ path: String, to target: String, byteCountMax: Int = .max) throws(FileSystemError) {
    let source: any OpenFile = try open(path, for: .read)
    let copy: any OpenFile = try open(target, for: .replace)
    let count: Int = min(byteCountMax, try source.byteCount())
    for offset in stride(from: 0, to: count, by: 1 << 20) {
      try copy.writeAll(try source.bytes(at: offset, count: min(1 << 20, count - offset)))
    }
    try source.close()
    try copy.sync()
    try copy.close()
  }

  /// The whole of a small file, or nil when it does not exist.
  package func contents(of path: String, byteCountMax: Int) throws(FileSystemError) -> [UInt8]? {
    guard try status(of: path) != nil else { return nil }
    let file = try open(path, for: .read)
    var contents: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 16 << 10)
    while contents.count < byteCountMax {
      let offset = contents.count
      let count = try chunk.withUnsafeMutableBufferPointer { chunk throws(FileSystemError) in
        try file.read(into: UnsafeMutableRawBufferPointer(chunk), at: offset)
      }
      if count == 0 { break }
      contents.append(contentsOf: chunk[..<min(count, byteCountMax - contents.count)])
    }
    try file.close()
    return contents
  }

  /// Gives `path` new contents in one step: a reader finds the old ones or the new ones, whole, whenever the power
  /// goes.
  ///
  /// Throws if the old contents are still in place. If only the last step failed, the new contents are in place, but a
  /// power failure may restore the old ones; that error is returned.
  package func replaceContents(
    of path: String, with bytes: [UInt8], temporary: String
  ) throws(FileSystemError) -> FileSystemError? {
    do throws(FileSystemError) {
      let file = try open(temporary, for: .replace)
      try file.writeAll(bytes)
      try file.sync()
      try file.close()
      try rename(temporary, to: path)
    } catch {
      try? remove(temporary)
      throw error
    }
    do throws(FileSystemError) {
      try syncDirectory(FilePaths.parent(of: path))
      return nil
    } catch {
      return error
    }
  }
}

package enum FilePaths {
  package static func join(_ directory: String, _ name: String) -> String {
    if directory.isEmpty || name.first == "/" { return name }
    return directory.last == "/" ? directory + name : directory + "/" + name
  }

  /// The directory part of `path`; `.` when it has none.
  package static func parent(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  package static func name(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return path }
    return String(path[path.index(after: slash)...])
  }

  /// Whether `name` consists of these two parts with a number between them, like the temporary files of a process.
  package static func isNumbered(_ name: String, between prefix: String, and suffix: String) -> Bool {
    guard name.hasPrefix(prefix), name.hasSuffix(suffix) else { return false }
    let number = name.dropFirst(prefix.count).dropLast(suffix.count)
    return !number.isEmpty && number.utf8.allSatisfy { $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") }
  }
}
