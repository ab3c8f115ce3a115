import Synchronization
package import TernFormats

extension PosixFileSystem {
  package func lock(_ path: String, owner: String) throws(FileSystemError) -> (any FileLock)? {
    try Self.check(.lock, path) { () throws(SystemError) in try Self.takeLock(path, owner: owner) }
  }

  private static func takeLock(_ path: String, owner: String) throws(SystemError) -> (any FileLock)? {
    // Closes itself unless the lock takes it.
    let file: PosixDescriptor = PosixDescriptor(try openLockFile(path))
    let identity: SystemFile.Identity = try Descriptor.status(of: file.value).identity
    // Where `flock` locks for the whole process (NFS), it would not separate two nodes in a process.
    guard PosixLock.held.withLock({ $0.insert(identity).inserted }) else { return nil }
    do throws(SystemError) {
      let excludesProcesses: Bool = try Descriptor.lock(file.value)
      // This is only a hint for the next process that is refused. A full disk must not prevent the start.
      if (try? Descriptor.truncate(file.value, to: 0)) != nil {
        try? Descriptor.writeAll(file.value, Array(owner.utf8))
      }
      return PosixLock(descriptor: file, identity: identity, excludesProcesses: excludesProcesses)
    } catch {
      PosixLock.held.withLock { _ = $0.remove(identity) }
      if error.code == Errno.again { return nil }
      throw error
    }
  }

  private static func openLockFile(_ path: String) throws(SystemError) -> Int32 {
    do throws(SystemError) {
      return try SystemFile.open(path, .readAndWrite)
    } catch {
      // Another user's file of an earlier run can be locked without being written.
      guard Errno.forbidsWriting(error.code), let descriptor: Int32 = try? SystemFile.open(path, .read) else {
        throw error
      }
      return descriptor
    }
  }
}

/// `flock` locks belong to the open file, so the lock ends with the descriptor, and with the process however it ends.
private final class PosixLock: FileLock {
  typealias Identity = SystemFile.Identity

  /// The locks of this process.
  static let held = Mutex<Set<Identity>>([])

  let excludesProcesses: Bool
  private let descriptor: PosixDescriptor
  private let identity: Identity

  init(descriptor: PosixDescriptor, identity: Identity, excludesProcesses: Bool) {
    self.descriptor = descriptor
    self.identity = identity
    self.excludesProcesses = excludesProcesses
  }

  deinit { release() }

  func release() {
    guard descriptor.value >= 0 else { return }
    // The file no longer has an owner.
    try? Descriptor.truncate(descriptor.value, to: 0)
    PosixLock.held.withLock {
      // Together with the descriptor: once the entry is gone, the lock must be free.
      if descriptor.closes() { $0.remove(identity) }
    }
  }
}
