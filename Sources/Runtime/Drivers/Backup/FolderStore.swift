package import TernBackup
package import TernFormats

/// Objects as the files of a folder.
package struct FolderStore: ObjectStore {
  private let fileSystem: any FileSystem
  let folder: String
  private static let objectBytesMax: Int = 256 << 20

  package init(_ fileSystem: any FileSystem, _ folder: String) {
    self.fileSystem = fileSystem
    self.folder = folder.count > 1 && folder.hasSuffix("/") ? String(folder.dropLast()) : folder
  }

  /// Refuses what was probably not meant as a path. A backup in such a folder would be lost with the machine.
  package init(_ fileSystem: any FileSystem, typed location: String, relativeTo directory: String) throws(BackupError) {
    guard !location.prefix(while: { $0 != "/" }).contains(":"), !location.hasPrefix("~") else {
      let remote: String = "Name an object store as rclone:REMOTE:PATH"
      throw BackupError(
        """
        '\(location)' does not look like a folder. \(location.hasPrefix("~") ? "Give its whole path" : remote). \
        If it is one, write './\(location)'
        """
      )
    }
    self.init(fileSystem, FilePaths.join(directory, location))
  }

  package func list() throws(BackupError) -> [String: Int] {
    try Self.fs { () throws(FileSystemError) in
      guard try fileSystem.status(of: folder) != nil else { return [:] }
      var sizes: [String: Int] = [:]
      for name in try fileSystem.entries(of: folder) {
        sizes[name] = try fileSystem.status(of: FilePaths.join(folder, name))?.byteCount
      }
      return sizes
    }
  }

  package func read(_ name: String) throws(BackupError) -> [UInt8] {
    try Self.fs { () throws(FileSystemError) in
      let file: any OpenFile = try fileSystem.open(FilePaths.join(folder, name), for: .read)
      return try file.bytes(at: 0, count: min(try file.byteCount(), Self.objectBytesMax))
    }
  }

  package func write(_ name: String, _ bytes: [UInt8]) throws(BackupError) {
    try Self.fs { () throws(FileSystemError) in
      if try fileSystem.status(of: folder) == nil {
        try fileSystem.createDirectory(folder)
        try fileSystem.syncDirectory(FilePaths.parent(of: folder))
      }
      let path: String = FilePaths.join(folder, name)
      if let error = try fileSystem.replaceContents(
        of: path, with: bytes, temporary: path + BackupObject.temporarySuffix)
      {
        throw error
      }
    }
  }

  package func remove(_ name: String) throws(BackupError) {
    try removeIfPresent(name) { () throws(BackupError) in
      try Self.fs { () throws(FileSystemError) in try fileSystem.remove(FilePaths.join(folder, name)) }
    }
  }

  package func lacks(_ name: String) -> Bool {
    do { return try fileSystem.status(of: FilePaths.join(folder, name)) == nil } catch { return false }
  }

  static func fs<T>(_ body: () throws(FileSystemError) -> T) throws(BackupError) -> T {
    do throws(FileSystemError) { return try body() } catch { throw BackupError(error.description) }
  }
}
