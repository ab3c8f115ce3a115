internal import TernEngine
internal import TernFormats
internal import TernNode

/// Keeps a node from starting beside files that it would ignore. `IgnoredFiles` has the rules.
extension PersistenceDriver {
  /// Call this before the node's own files are loaded.
  func refuseIgnoredFiles(_ configuration: Configuration) throws(StartError) {
    let ignored: IgnoredFiles = IgnoredFiles(fileSystem, configuration)
    // The log of a running server in the same directory is not this node's.
    if let finding: IgnoredFiles.Finding = ignored.unusedLog, !locks.isHeldByOther(.log, configuration) {
      throw StartError(finding)
    }
    if let finding: IgnoredFiles.Finding = ignored.unnamedFile { throw StartError(finding) }
  }

  /// Makes way for a snapshot that was copied beside a log without data, as into a server that was just installed.
  /// Throws if the loaded log has data.
  func giveUpEmptyLog(for finding: IgnoredFiles.Finding, _ configuration: Configuration) throws(StartError) {
    guard configuration.ternDurability != .quorum, core.get(false, \.holdsNothing) else { throw StartError(finding) }
    do throws(FileSystemError) {
      try setLogAside(configuration, because: "the log has no data, and there is a snapshot")
    } catch {
      throw StartError("\(error)", file: error.path)
    }
  }

  /// Moves the files of the log, and any `others`, to `tern-aside`.
  func setLogAside(
    _ configuration: Configuration, with others: [String] = [], because reason: String
  ) throws(FileSystemError) {
    let log: AOFStore.Configuration = configuration.aofStore
    // The manifest goes first, so that an interruption leaves no log with missing files.
    let all: [String] = others + [log.sealPath, log.path(log.manifestName)] + (try log.paths(fileSystem))
    var paths: [String] = []
    for path in all where !paths.contains(path) { if try fileSystem.status(of: path) != nil { paths.append(path) } }
    printNotices(try configuration.aside(fileSystem).keep(paths, because: reason, now: core.now()))
    for path in paths { try fileSystem.remove(path) }
  }
}

extension StartError {
  fileprivate init(_ finding: IgnoredFiles.Finding) { self.init(finding.message, file: finding.file) }
}
