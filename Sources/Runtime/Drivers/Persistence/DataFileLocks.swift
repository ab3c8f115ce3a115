internal import TernEngine
internal import TernFormats
internal import TernNode

/// Locks for the files that this node writes. Two processes that write the same files would destroy them. Servers whose
/// files have different names may share a directory, as Debian's redis-server@.service does.
///
/// A part stays locked until the node ends: after `CONFIG SET dir` the append-only file is still in the old directory.
final class DataFileLocks: @unchecked Sendable {
  enum Part {
    /// The RDB file.
    case snapshot
    /// The append-only file.
    case log
    /// The promises of a member of a quorum.
    case promises
  }

  private let core: CoreAccess
  private let fileSystem: any FileSystem
  private let mutex = HostLock()
  private var held: [String: any FileLock] = [:]

  init(_ core: CoreAccess, _ fileSystem: any FileSystem) {
    self.core = core
    self.fileSystem = fileSystem
  }

  /// Does nothing if this node already has the lock.
  func lock(_ part: Part, _ configuration: Configuration) throws(StartError) {
    guard !configuration.backup.restoresReadOnly else {
      throw StartError("A node with tern-restore-read-only writes no files")
    }
    let directory = configuration.dataDirectory
    let names = part.names(configuration)
    let path: String = part.lockPath(configuration)
    if mutex.withLock({ held[path] != nil }) { return }
    let advice = DirectoryAdvice(setting: configuration.directorySetting)
    let lock: (any FileLock)?
    do throws(FileSystemError) {
      lock = try fileSystem.lock(path, owner: Self.mark)
    } catch {
      let failure: String = "Cannot use the data directory \(directory): \(error.reason)"
      guard Errno.forbidsWriting(error.code) else { throw StartError(failure, file: error.path) }
      let mayDropFiles: Bool =
        (part == .snapshot || configuration.isLogByDefault) && !configuration.isEmbedded && !configuration.isMember
      let alternative: String = mayDropFiles ? ". To keep the data in memory only, pass --save ''" : ""
      throw StartError("\(failure). \(advice.whenForbidden(directory))\(alternative)")
    }
    guard let lock else {
      let file = FilePaths.join(directory, names.joined(separator: "/"))
      // The lock file is not named, since deleting it would let both nodes write.
      throw StartError("\(file) is in use by \(owner(path)). \(advice.whenInUse)")
    }
    let isFirst = mutex.withLock {
      defer { held[path] = lock }
      return held.isEmpty
    }
    // Removes the incomplete file of a save that the end of its process interrupted.
    if part == .snapshot, let name = names.first {
      try? RDBFileSaver.removeLeftovers(fileSystem, of: FilePaths.join(directory, name))
    }
    if isFirst, !lock.excludesProcesses {
      core.log(
        .warning,
        "The file system of \(directory) does not support locks, so another process could write the same files.")
    }
  }

  /// For a part that this node has not locked.
  func isHeldByOther(_ part: Part, _ configuration: Configuration) -> Bool {
    let path: String = part.lockPath(configuration)
    do throws(FileSystemError) {
      guard try fileSystem.status(of: path) != nil else { return false }
      let lock: (any FileLock)? = try fileSystem.lock(path, owner: Self.mark)
      lock?.release()
      return lock == nil
    } catch {
      return false
    }
  }

  /// The process and its host, since the server is process 1 in every container.
  private static let mark = "\(FileClock.processID)\n\(Machine.hostName)\n"

  private func owner(_ path: String) -> String {
    let text = String(decoding: ((try? fileSystem.contents(of: path, byteCountMax: 512)) ?? nil) ?? [], as: UTF8.self)
    return text == Self.mark ? "another node of this process (pid \(FileClock.processID))" : Self.describe(text)
  }

  /// - Parameter mark: the lock file's text; earlier versions wrote no host
  static func describe(_ mark: String) -> String {
    let lines = mark.split(separator: "\n")
    guard let process = lines.first.flatMap({ Int($0) }), process > 0 else { return "another process (unknown pid)" }
    guard lines.count > 1, lines[1] != Machine.hostName else { return "the process with pid \(process)" }
    return "the process with pid \(process) on host \(lines[1])"
  }

  func releaseAll() {
    let locks = mutex.withLock {
      defer { held = [:] }
      return held
    }
    for lock in locks.values { lock.release() }
  }
}

extension DataFileLocks.Part {
  fileprivate func lockPath(_ configuration: Configuration) -> String {
    FilePaths.join(configuration.dataDirectory, ".\(names(configuration).joined(separator: ".")).lock")
  }

  /// The names of the locked files in the directory.
  fileprivate func names(_ configuration: Configuration) -> [String] {
    switch self {
    case .snapshot: [configuration.dbfilename]
    case .log: [configuration.appenddirname, configuration.appendfilename]
    case .promises: [QuorumState.fileName]
    }
  }
}
