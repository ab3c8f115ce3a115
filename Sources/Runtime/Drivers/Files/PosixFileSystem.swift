package import TernFormats

/// The disk, accessed with POSIX calls. Files are close-on-exec, since notification scripts of a sentinel must not
/// inherit them.
package struct PosixFileSystem: FileSystem {
  private let permissions: UInt32
  private let elsewhere: @Sendable (@escaping @Sendable () -> Void) -> Bool

  /// - Parameters:
  ///   - permissions: of new files
  ///   - elsewhere: runs long operations on another thread; false if it cannot
  package init(
    permissions: UInt32 = SystemFile.ownerOnly,
    elsewhere: @escaping @Sendable (@escaping @Sendable () -> Void) -> Bool = { _ in false }
  ) {
    self.permissions = permissions
    self.elsewhere = elsewhere
  }

  package func open(_ path: String, for access: FileAccess) throws(FileSystemError) -> any OpenFile {
    let opening: SystemFile.Opening =
      switch access {
      case .read: .read
      case .append: .append
      case .replace: .replace
      case .overwrite: .readAndWrite
      }
    let descriptor: Int32 = try Self.check(.open, path) { () throws(SystemError) in
      try SystemFile.open(path, opening, permissions: permissions)
    }
    return PosixFile(path: path, descriptor: descriptor)
  }

  package func status(of path: String) throws(FileSystemError) -> FileStatus? {
    do throws(SystemError) {
      let status: SystemFile.Status = try SystemFile.status(of: path)
      return FileStatus(
        byteCount: status.byteCount, isDirectory: status.kind == .directory, identity: status.changeMark,
        modifiedAt: status.modifiedAt)
    } catch {
      if error.code == Errno.notFound { return nil }
      throw Self.error(.status, path, error)
    }
  }

  package func entries(of directory: String) throws(FileSystemError) -> [String] {
    try Self.check(.list, directory) { () throws(SystemError) in try SystemFile.entries(of: directory).sorted() }
  }

  package func createDirectory(_ path: String) throws(FileSystemError) {
    do throws(SystemError) {
      try SystemFile.createDirectory(path, filePermissions: permissions)
    } catch {
      if error.code == Errno.exists, try status(of: path)?.isDirectory == true { return }
      throw Self.error(.createDirectory, path, error)
    }
  }

  package func rename(_ path: String, to target: String) throws(FileSystemError) {
    try Self.check(.rename, path) { () throws(SystemError) in try SystemFile.rename(path, to: target) }
  }

  package func link(_ path: String, to target: String) throws(FileSystemError) {
    if (try? SystemFile.link(path, to: target)) == nil { try copy(path, to: target) }
  }

  /// The last user of a file waits until its blocks are freed, which takes a second for several gigabytes. So long
  /// files are closed on another thread.
  package func remove(_ path: String) throws(FileSystemError) {
    let isLong: Bool = (try? status(of: path)).map { !$0.isDirectory && $0.byteCount > 1 << 20 } ?? false
    let descriptor: Int32? = isLong ? try? SystemFile.open(path, .readAtOnce) : nil
    defer { if let descriptor, !elsewhere({ Descriptor.close(descriptor) }) { Descriptor.close(descriptor) } }
    try Self.check(.remove, path) { () throws(SystemError) in try SystemFile.remove(path) }
  }

  package func syncDirectory(_ path: String) throws(FileSystemError) {
    try Self.check(.syncDirectory, path) { () throws(SystemError) in try SystemFile.syncDirectory(path) }
  }
}

extension PosixFileSystem {
  static func error(_ operation: FileSystemError.Operation, _ path: String, _ error: SystemError) -> FileSystemError {
    FileSystemError(operation, path: path, code: error.code, reason: error.description)
  }

  /// Adds the operation and the path to the call's error.
  static func check<Value>(
    _ operation: FileSystemError.Operation, _ path: String, _ call: () throws(SystemError) -> Value
  ) throws(FileSystemError) -> Value {
    do throws(SystemError) { return try call() } catch { throw Self.error(operation, path, error) }
  }
}
