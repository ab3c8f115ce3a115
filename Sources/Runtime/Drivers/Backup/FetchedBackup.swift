internal import TernBackup
internal import TernFormats

/// A snapshot and its log in two temporary files, so that nothing is loaded before everything is verified. One thread
/// at a time uses it.
final class FetchedBackup: RestoreSink, @unchecked Sendable {
  let fileSystem: any FileSystem
  var outcome: BackupReader.Outcome?
  private let paths: [String]
  private var files: [any OpenFile] = []
  private var byteCounts: [Int] = [0, 0]

  /// - Parameter stem: the beginning of the files' paths
  init(_ fileSystem: any FileSystem, _ stem: String) {
    self.fileSystem = fileSystem
    paths = [stem + ".rdb", stem + ".aof"]
  }

  deinit { for path in paths { try? fileSystem.remove(path) } }

  var plan: AOFLoadPlan { AOFLoadPlan(paths: paths, byteCounts: byteCounts) }

  /// The replication history that the snapshot belongs to; nil if it names none.
  var replicationID: String? { RDBLabel.read(paths[0], fileSystem)?.label.replicationID }

  func begin() throws(BackupError) {
    byteCounts = [0, 0]
    files = try FolderStore.fs { () throws(FileSystemError) in
      try paths.map { path throws(FileSystemError) in try fileSystem.open(path, for: .replace) }
    }
  }

  func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError) {
    let index: Int = object.isLog ? 1 : 0
    try FolderStore.fs { () throws(FileSystemError) in
      try bytes.withUnsafeBufferPointer { bytes throws(FileSystemError) in
        try files[index].writeAll(UnsafeRawBufferPointer(bytes))
      }
    }
    byteCounts[index] += bytes.count
  }

  func finish() { files = [] }
}
