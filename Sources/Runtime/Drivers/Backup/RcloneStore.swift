internal import Synchronization
package import TernBackup
package import TernFormats

/// A backup in any store that rclone reaches: `rclone:REMOTE:PATH`. Each operation runs the program. The directives
/// that name such a location are immutable, so no client can make the node run the program.
package final class RcloneStore: ObjectStore {
  private let remote: String
  private let fileSystem: any FileSystem
  private let rclone: Rclone
  /// Until then, an empty listing is checked each time: a member with another key may have written meanwhile.
  private let hasWritten: Atomic<Bool> = Atomic(false)

  /// For a node that keeps no files.
  package static var sharedTemporaryDirectory: String? {
    [CurrentProcess.variable("TMPDIR") ?? "", "/tmp"].first(where: SystemFile.isWritable)
  }

  /// Returns nil for any other kind of backup location.
  ///
  /// - Parameter owner: tells the temporary files of nodes in one directory apart
  package init?(_ location: String, _ fileSystem: any FileSystem, temporaryDirectory: String, owner: String = "") {
    // rclone would take a path without a remote for a local one.
    guard location.hasPrefix("rclone:/") || location.hasPrefix("rclone:") && location.dropFirst(7).contains(":") else {
      return nil
    }
    remote = String(location.dropFirst(7))
    self.fileSystem = fileSystem
    rclone = Rclone(scratch: FilePaths.join(temporaryDirectory, "temp-rclone.\(owner)."))
  }

  /// Removes the uploads that a crash has left. The owner must have locked its files.
  func removeLeftovers() {
    let (folder, stem): (String, String) = (FilePaths.parent(of: rclone.scratch), FilePaths.name(of: rclone.scratch))
    for name in (try? fileSystem.entries(of: folder)) ?? []
    where name.hasPrefix(stem) && !name.dropFirst(stem.count).contains(".") {
      try? fileSystem.remove(FilePaths.join(folder, name))
    }
  }

  package func list() throws(BackupError) -> [String: Int] {
    var sizes: [String: Int] = [:]
    for line in try rclone.run("lsf", remote, options: ["--files-only", "--format", "sp"]).lines {
      guard let separator = line.firstIndex(of: ";") else { continue }
      sizes[String(line[separator...].dropFirst())] = Int(line[..<separator])
    }
    if !hasWritten.load(ordering: .relaxed), !sizes.keys.contains(where: { BackupObject(name: $0) != nil }) {
      try CryptCheck(rclone: rclone).confirmEmpty(remote, names: sizes.keys)
    }
    return sizes
  }

  package func read(_ name: String) throws(BackupError) -> [UInt8] {
    // Without the option, rclone lists the whole folder to find the object, and S3 charges ten times as much for that.
    try rclone.run("cat", path(name), options: ["--no-traverse"]).output
  }

  package func write(_ name: String, _ bytes: [UInt8]) throws(BackupError) {
    let file: PrivateFile = try rclone.temporaryFile(bytes)
    defer { file.removeName() }
    do throws(BackupError) {
      // By default, rclone tries to create the bucket before each upload, which most keys may not do.
      try rclone.run("copyto", file.path, path(name), options: ["--no-check-dest", "--s3-no-check-bucket"])
    } catch {
      guard error.description.contains("NoSuchBucket") else { throw error }
      try createBucket(byCopying: file.path, to: name)
    }
    hasWritten.store(true, ordering: .relaxed)
  }

  package func remove(_ name: String) throws(BackupError) {
    try removeIfPresent(name) { () throws(BackupError) in try rclone.run("deletefile", path(name)) }
  }

  private func createBucket(byCopying file: String, to name: String) throws(BackupError) {
    do throws(BackupError) {
      try rclone.run("copyto", file, path(name), options: ["--no-check-dest"])
    } catch {
      throw BackupError("The bucket does not exist, and cannot be created: \(error)")
    }
  }

  private func path(_ name: String) -> String {
    remote.hasSuffix(":") || remote.hasSuffix("/") ? remote + name : remote + "/" + name
  }
}
