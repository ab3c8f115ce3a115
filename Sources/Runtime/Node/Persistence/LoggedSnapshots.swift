internal import TernEngine
package import TernFormats

/// The file `.dump.rdb.logged`: the snapshots whose data the log has as well. A node that loads its log may ignore
/// these. Any other snapshot beside the log was copied there, or saved while the log was off.
///
/// Each line is an `RDBLabel`. A new snapshot is listed before it replaces the old one, so a power failure leaves a
/// listed one in either case.
package struct LoggedSnapshots {
  private let fileSystem: any FileSystem
  private let snapshotPath: String
  private let path: String

  package init(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    self.fileSystem = fileSystem
    snapshotPath = configuration.rdbPath
    path = FilePaths.join(configuration.dataDirectory, ".\(configuration.dbfilename).logged")
  }

  /// nil without the file, as in a directory of Redis or of 0.7.0 and before.
  var labels: [RDBLabel]? {
    guard let bytes: [UInt8] = try? fileSystem.contents(of: path, byteCountMax: 4096) else { return nil }
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
      let words: [Substring] = line.split(separator: " ", maxSplits: 2)
      guard words.count >= 2, let savedAt = Int64(words[0]), let offset = Int64(words[1]) else { return nil }
      return RDBLabel(savedAt: savedAt, replicationID: words.dropFirst(2).first.map(String.init), offset: offset)
    }
  }

  /// Lists the present snapshot, and the one that is about to replace it. Blocks.
  package func record(next job: RDBJob? = nil) throws(FileSystemError) {
    let next: RDBLabel? = job.map {
      RDBLabel(savedAt: $0.snapshot.time / 1000, replicationID: $0.replicationID, offset: $0.snapshot.logOffset)
    }
    let wanted: [RDBLabel] = [RDBLabel.read(snapshotPath, fileSystem)?.label, next].compactMap(\.self)
    guard labels != wanted else { return }
    let text: String = wanted.map { "\($0.savedAt) \($0.offset) \($0.replicationID ?? "")\n" }.joined()
    if let error = try fileSystem.replaceContents(of: path, with: Array(text.utf8), temporary: path + ".tmp") {
      throw error
    }
  }
}
