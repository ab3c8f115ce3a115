import TernWire

/// `tern-aside` in the data directory: files that a node no longer uses, but which may have the only copy of a write.
/// Each occasion has a folder that is named after its time.
package struct AsideFolder: Sendable {
  private let fileSystem: any FileSystem
  private let directory: String
  private let bytesMax: Int

  /// - Parameter bytesMax: beyond it the oldest folders are removed, but never the newest
  package init(_ fileSystem: any FileSystem, in dataDirectory: String, bytesMax: Int) {
    self.fileSystem = fileSystem
    directory = FilePaths.join(dataDirectory, "tern-aside")
    self.bytesMax = bytesMax
  }

  /// Links those of `paths` that exist into a new folder. The originals may then be replaced or removed, but not cut.
  /// Returns lines for the log, none if there was no file.
  package func keep(_ paths: [String], because reason: String, now: Int64) throws(FileSystemError) -> [AOFNotice] {
    let present: [String] = paths.filter { (try? fileSystem.status(of: $0))?.isDirectory == false }
    guard !present.isEmpty else { return [] }
    try fileSystem.createDirectory(directory)
    let older: [String] = try fileSystem.entries(of: directory)
    var time: Int64 = now
    while older.contains(Self.name(time)) { time += 1 }
    let folder: String = FilePaths.join(directory, Self.name(time))
    try fileSystem.createDirectory(folder)
    for path in present { try fileSystem.link(path, to: FilePaths.join(folder, FilePaths.name(of: path))) }
    for synced in [folder, directory, FilePaths.parent(of: directory)] { try fileSystem.syncDirectory(synced) }
    return [.warning("The present files are kept in \(folder): \(reason)")]
      + prune(older, room: bytesMax - byteCount(of: folder))
  }

  /// Copies the end that a member cuts off its log to a file in `tails`, which keeps the latest eight such files. They
  /// never displace a folder with whole files.
  package func keepTail(of log: AOFLogIndex, from start: Int64, now: Int64) throws(FileSystemError) -> [AOFNotice] {
    guard let bounds = log.bounds, start < bounds.end else { return [] }
    let folder: String = FilePaths.join(directory, "tails")
    for created in [directory, folder] { try fileSystem.createDirectory(created) }
    for old in paths(in: folder).dropLast(Self.tailsMax - 1) { try fileSystem.remove(old) }
    let file: any OpenFile = try fileSystem.open(FilePaths.join(folder, Self.name(now) + ".aof"), for: .replace)
    var offset: Int64 = max(start, bounds.start)
    while let bytes: [UInt8] = try log.read(from: offset, limit: 1 << 20), !bytes.isEmpty {
      try file.writeAll(bytes)
      offset += Int64(bytes.count)
    }
    try file.sync()
    try file.close()
    for synced in [folder, directory, FilePaths.parent(of: directory)] { try fileSystem.syncDirectory(synced) }
    return [.notice("The removed commands are kept in \(file.path)")]
  }

  private static let tailsMax: Int = 8

  private static func name(_ time: Int64) -> String { CivilTime(milliseconds: time).utcText.filter { $0 != ":" } }

  private func prune(_ names: [String], room: Int) -> [AOFNotice] {
    var left: Int = room
    var notices: [AOFNotice] = []
    for name in names.reversed() where name.hasSuffix("Z") {
      let folder: String = FilePaths.join(directory, name)
      left -= byteCount(of: folder)
      guard left < 0 else { continue }
      for path in paths(in: folder) + [folder] { try? fileSystem.remove(path) }
      notices.append(.warning("Removed \(folder), to stay within tern-aside-size"))
    }
    return notices
  }

  private func paths(in folder: String) -> [String] {
    ((try? fileSystem.entries(of: folder)) ?? []).map { FilePaths.join(folder, $0) }
  }

  private func byteCount(of folder: String) -> Int {
    paths(in: folder).reduce(0) { $0 + ((try? fileSystem.status(of: $1))?.byteCount ?? 0) }
  }
}
