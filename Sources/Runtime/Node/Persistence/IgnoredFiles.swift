internal import TernEngine
package import TernFormats

/// Finds data files that a starting node would not load, although they may have writes that it lacks. The node would
/// serve older data, and might later overwrite the newer ones, so it refuses to start.
package struct IgnoredFiles {
  package struct Finding: Sendable {
    package let file: String
    /// Says how to proceed.
    package let message: String
  }

  private let fileSystem: any FileSystem
  private let configuration: Configuration
  private let log: AOFStore.Configuration

  package init(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    self.fileSystem = fileSystem
    self.configuration = configuration
    log = configuration.logFiles(tag: "")
  }

  private func status(_ path: String) -> FileStatus? { try? fileSystem.status(of: path) }

  /// The manifest, or the single file of Redis 6 and earlier.
  private var logRoot: String? {
    guard !hasOnlyExport else { return nil }
    let roots: [String] = [log.path(log.manifestName), FilePaths.join(log.directory, log.fileName)]
    return roots.first { status($0)?.isDirectory == false }
  }

  /// BGREWRITEAOF also works while the log is off. Its manifest then lists no increment. No write was acknowledged
  /// because of these files, so they do not count as the node's data while the log stays off.
  package var hasOnlyExport: Bool {
    !configuration.appendonly && (try? AOFStore.readManifest(fileSystem, log))?.increments.isEmpty == true
  }

  // MARK: before loading

  /// A log that is switched off, unless the snapshot was taken after its last write.
  package var unusedLog: Finding? {
    // A program without a directory has nothing to do with the files in its working directory.
    let usesDirectory: Bool = !configuration.isEmbedded || configuration.keepsData || configuration.states("dir")
    guard usesDirectory, !configuration.appendonly, let root: String = logRoot else { return nil }
    guard !isSnapshotNewer(thanLogAt: root) else { return nil }
    let files: String = root == log.path(log.manifestName) ? log.appendDirectory : root
    let turnOn: String =
      configuration.isEmbedded
      ? "remove the setting that turns it off (`persistence`, TERN_PERSISTENCE or 'appendonly no')"
      : "set 'appendonly yes'"
    return Finding(
      file: root,
      message: """
        The append-only log is off, but the directory has one, whose writes this node would ignore. To load it, \
        \(turnOn). To keep its data without a log, load it once, and send SAVE just before you stop the node. To start \
        without those writes, move \(files) away
        """)
  }

  private func isSnapshotNewer(thanLogAt root: String) -> Bool {
    guard let label: RDBLabel = RDBLabel.read(configuration.rdbPath, fileSystem)?.label,
      let completedAt: Duration = status(configuration.rdbPath)?.modifiedAt
    else { return false }
    let paths: [String] = [root] + ((try? log.paths(fileSystem)) ?? [])
    guard let loggedAt: Duration = paths.compactMap({ status($0)?.modifiedAt }).max() else { return false }
    // The label has the start of the save, but only in whole seconds.
    return completedAt >= loggedAt && label.savedAt >= loggedAt.components.seconds
  }

  /// Data files that the node does not find, so that it would start empty.
  package var unnamedFile: Finding? {
    guard logRoot == nil, status(configuration.rdbPath) == nil else { return nil }
    return logWithoutManifest ?? fileWithOtherName
  }

  /// A member of a cluster is exempt, because it repairs its log by itself.
  private var logWithoutManifest: Finding? {
    guard configuration.appendonly, !configuration.hasFellowMembers, status(log.sealPath) == nil else { return nil }
    let paths: [String] = (try? log.paths(fileSystem)) ?? []
    // An interrupted first start leaves only an empty increment.
    guard paths.contains(where: { $0.contains(".base.") }),
      let increment: String = paths.first(where: { $0.hasSuffix(".incr.aof") && status($0)?.byteCount ?? 0 > 0 })
    else { return nil }
    return Finding(
      file: increment,
      message: """
        The append-only log has lost \(log.manifestName), so this node would ignore its writes. Put the manifest \
        back, or move \(log.appendDirectory) away to start without them
        """)
  }

  /// Servers may share a directory, but a program's node and a member have one of their own.
  private var fileWithOtherName: Finding? {
    guard configuration.isEmbedded && configuration.states("dir") || configuration.ternDurability == .quorum else {
      return nil
    }
    let directory: String = configuration.dataDirectory
    for name in (try? fileSystem.entries(of: directory)) ?? [] {
      let path: String = FilePaths.join(directory, name)
      // Only a node's own snapshot has a lock file, and not one that waits there to be restored.
      let isSnapshot: Bool = name.hasSuffix(".rdb") && status(FilePaths.join(directory, ".\(name).lock")) != nil
      let manifest: String? = (try? fileSystem.entries(of: path))?.first { $0.hasSuffix(".aof.manifest") }
      let isExport: Bool = path == log.appendDirectory && hasOnlyExport
      let isLog: Bool = manifest?.hasPrefix("temp-") == false && !isExport
      guard isSnapshot || isLog else { continue }
      return Finding(
        file: manifest.map { FilePaths.join(path, $0) } ?? path,
        message: """
          The directory has data under other names than this node uses, so it would start empty. Set 'dbfilename', \
          'appenddirname' and 'appendfilename' as they were, or move those files out of the directory
          """)
    }
    return nil
  }

  // MARK: after loading the log

  /// A snapshot whose data the loaded log may lack.
  ///
  /// - Parameter mayHaveForeignWrites: another server may have continued the log, and saved its own snapshots
  package func unloggedSnapshot(beside loaded: AOFLogScan, mayHaveForeignWrites: Bool) -> Finding? {
    guard let (label, isFromMember) = RDBLabel.read(configuration.rdbPath, fileSystem) else { return nil }
    let logged: [RDBLabel]? = LoggedSnapshots(fileSystem, configuration).labels
    if logged?.contains(label) == true { return nil }
    // A member gets whatever its log lacks from its leader.
    if isFromMember, configuration.hasFellowMembers { return nil }
    // Release 0.7.0 does not list its snapshots, so one that the log contains is accepted. But if it is older than a
    // listed one, the user has put it back on purpose.
    let isInLog: Bool =
      label.replicationID != nil && label.replicationID == loaded.replicationID && label.offset <= loaded.offset
    if isInLog, logged?.contains(where: label.isOlder) != true { return nil }
    // The list is missing, or Redis may have saved this snapshot. If the user has stated `appendonly yes`, assume that
    // the log was on then, too.
    if logged == nil || mayHaveForeignWrites, !configuration.isLogByDefault { return nil }
    // A damaged file could not be loaded anyway, and its label may be wrong.
    if (try? RDBAudit.damage(in: configuration.rdbPath, fileSystem)) != nil { return nil }
    return Finding(
      file: configuration.rdbPath,
      message: """
        The directory has an append-only log, and a snapshot that may have other data: it was copied there, or saved \
        while the log was off. This node would ignore the snapshot. To start from the snapshot, move \
        \(log.appendDirectory) away. To start from the log, move the snapshot away
        """)
  }
}
