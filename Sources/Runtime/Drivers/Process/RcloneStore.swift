internal import Synchronization
package import TernBackup
package import TernFormats

/// A backup in any store that rclone reaches: `rclone:REMOTE:PATH`. Each operation runs the program once, with the remotes of its own
/// configuration file or of the environment. Only `tern-server` uses it, since a library must not start processes.
package final class RcloneStore: ObjectStore {
  private let remote: String
  private let fileSystem: any FileSystem
  /// The beginning of the paths of temporary files.
  private let scratch: String
  private let calls: Atomic<Int> = Atomic(0)

  /// rclone's exit status for a folder that does not exist.
  private static let missingFolder: Int32 = 3

  /// Returns nil for any other kind of place.
  package init?(_ place: String, _ fileSystem: any FileSystem, temporaryDirectory: String) {
    // rclone would take a path without a remote for a local one.
    guard place.hasPrefix("rclone:/") || place.hasPrefix("rclone:") && place.dropFirst(7).contains(":") else { return nil }
    remote = String(place.dropFirst(7))
    self.fileSystem = fileSystem
    scratch = FilePaths.join(temporaryDirectory, "temp-rclone-\(String(UInt64.random(in: 0 ... .max), radix: 16))")
  }

  package func list() throws(BackupError) -> [String: Int] {
    var sizes: [String: Int] = [:]
    let listing: [UInt8] = try run("lsf", remote, options: ["--files-only", "--format", "sp"], tolerating: Self.missingFolder)
    for line in String(decoding: listing, as: UTF8.self).split(whereSeparator: \.isNewline) {
      guard let separator = line.firstIndex(of: ";") else { continue }
      sizes[String(line[separator...].dropFirst())] = Int(line[..<separator])
    }
    return sizes
  }

  package func read(_ name: String) throws(BackupError) -> [UInt8] { try run("cat", path(name)) }

  package func write(_ name: String, _ bytes: [UInt8]) throws(BackupError) {
    let file: String = temporaryPath()
    defer { try? fileSystem.remove(file) }
    try FolderStore.fs { () throws(FileSystemError) in try fileSystem.open(file, for: .replace).writeAll(bytes) }
    do throws(BackupError) {
      // By default, rclone tries to create the bucket before each upload, which most keys may not do.
      _ = try run("copyto", file, path(name), options: ["--no-check-dest", "--s3-no-check-bucket"])
    } catch {
      guard error.description.contains("NoSuchBucket") else { throw error }
      try createBucket(byCopying: file, to: name)
    }
  }

  package func remove(_ name: String) throws(BackupError) {
    try removeIfPresent(name) { () throws(BackupError) in _ = try run("deletefile", path(name)) }
  }

  private func createBucket(byCopying file: String, to name: String) throws(BackupError) {
    do throws(BackupError) {
      _ = try run("copyto", file, path(name), options: ["--no-check-dest"])
    } catch {
      throw BackupError("The bucket does not exist, and cannot be created: \(error)")
    }
  }

  private func path(_ name: String) -> String { remote.hasSuffix(":") || remote.hasSuffix("/") ? remote + name : remote + "/" + name }

  private func temporaryPath() -> String { "\(scratch)-\(calls.add(1, ordering: .relaxed).newValue)" }

  /// Returns the standard output.
  private func run(_ command: String, _ paths: String..., options: [String] = [], tolerating: Int32 = 0) throws(BackupError) -> [UInt8] {
    let (output, errors): (String, String) = (temporaryPath(), temporaryPath())
    defer { for path in [output, errors] { try? fileSystem.remove(path) } }
    let limits: [String] = ["--retries", "1", "--low-level-retries", "2", "--contimeout", "10s", "--timeout", "60s", "--quiet"]
    let process: Int32
    do throws(SystemError) {
      process = try ChildProcess.spawn(
        "/usr/bin/env", arguments: ["env", "rclone", command] + limits + options + ["--"] + paths, outputs: (output, errors))
    } catch {
      throw BackupError("rclone cannot be started: \(error)")
    }
    let status: Int32 = ChildProcess.status(of: process, blocks: true) ?? 0
    return try FolderStore.fs { () throws(FileSystemError) in
      guard status != 0, status != tolerating << 8 else {
        let file: any OpenFile = try fileSystem.open(output, for: .read)
        return Result<[UInt8], BackupError>.success(try file.bytes(at: 0, count: try file.byteCount()))
      }
      let text: String = String(decoding: try fileSystem.contents(of: errors, byteCountMax: 16 << 10) ?? [], as: UTF8.self)
      return .failure(BackupError("rclone \(command) failed: \(Self.lastMessage(in: text) ?? "status \(status)")"))
    }.get()
  }

  /// A message of rclone begins with the date and the time, and may have several lines. The cause is at either end of it.
  private static func lastMessage(in text: String) -> String? {
    var words: [Substring] = []
    for line in text.split(whereSeparator: \.isNewline) {
      let more: [Substring] = line.split(whereSeparator: \.isWhitespace)
      let hasDate: Bool = line.prefix(10).split(separator: "/").count { Int($0) != nil } == 3
      words = hasDate ? Array(more.dropFirst(2)) : words + more
    }
    let message: String = words.joined(separator: " ")
    return message.isEmpty ? nil : message.count <= 800 ? message : "\(message.prefix(400)) ... \(message.suffix(400))"
  }
}
