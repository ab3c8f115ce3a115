/// Why a backup cannot be written or restored.
package struct BackupError: Error, Hashable, Sendable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}

/// The place of a backup: a flat set of named objects. Calls block, and come from several threads.
package protocol ObjectStore: Sendable {
  /// The sizes by name. A place that does not exist yet is empty.
  func list() throws(BackupError) -> [String: Int]
  func read(_ name: String) throws(BackupError) -> [UInt8]
  /// The object appears whole or not at all, and is durable when this returns.
  func write(_ name: String, _ bytes: [UInt8]) throws(BackupError)
  func remove(_ name: String) throws(BackupError)
}

/// Objects as the files of a folder.
package struct FolderStore: ObjectStore {
  private let fileSystem: any FileSystem
  private let folder: String
  private static let objectBytesMax: Int = 256 << 20

  package init(_ fileSystem: any FileSystem, _ folder: String) {
    self.fileSystem = fileSystem
    self.folder = folder
  }

  package func list() throws(BackupError) -> [String: Int] {
    try Self.fs { () throws(FileSystemError) in
      guard try fileSystem.status(of: folder) != nil else { return [:] }
      var sizes: [String: Int] = [:]
      for name in try fileSystem.entries(of: folder) { sizes[name] = try fileSystem.status(of: FilePaths.join(folder, name))?.byteCount }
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
      if let error = try fileSystem.replaceContents(of: path, with: bytes, temporary: path + BackupObject.temporarySuffix) { throw error }
    }
  }

  package func remove(_ name: String) throws(BackupError) {
    try Self.fs { () throws(FileSystemError) in try fileSystem.remove(FilePaths.join(folder, name)) }
  }

  package static func fs<T>(_ body: () throws(FileSystemError) -> T) throws(BackupError) -> T {
    do throws(FileSystemError) { return try body() } catch { throw BackupError(error.description) }
  }
}
