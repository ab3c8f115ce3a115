import TernWire

extension AOFStore {
  /// Reads the manifest. An `appendonly.aof` of Redis 6 or earlier, next to the directory, is moved into it and becomes
  /// the base, as in Redis 7. Nothing else on disk changes.
  package static func open(_ fileSystem: any FileSystem, _ configuration: Configuration) throws(AOFError) -> AOFStore {
    var store = AOFStore(fileSystem: fileSystem, configuration: configuration, manifest: AOFManifest())
    let directory = try fs { () throws(FileSystemError) in try fileSystem.status(of: configuration.appendDirectory) }
    if let directory, !directory.isDirectory {
      throw AOFError(
        FileSystemError(.open, path: configuration.appendDirectory, code: 20, reason: "Not a directory"),
        "Can't open or create append-only dir \(configuration.directoryName)")
    }
    if directory != nil, let manifest = try readManifest(fileSystem, configuration) { store.manifest = manifest }
    try store.upgradeIfNeeded()
    return store
  }

  /// Like `open`, for files that must not change.
  package static func reading(_ fileSystem: any FileSystem, _ configuration: Configuration) throws(AOFError) -> AOFStore
  {
    AOFStore(
      fileSystem: fileSystem, configuration: configuration,
      manifest: try readManifest(fileSystem, configuration) ?? AOFManifest())
  }

  package static func readManifest(
    _ fileSystem: any FileSystem, _ configuration: Configuration
  ) throws(AOFError) -> AOFManifest? {
    let path = configuration.path(configuration.manifestName)
    // Large enough for a million increments; a longer file is not a manifest.
    let contents = try fs("Can't open the AOF manifest file \(configuration.manifestName)") {
      () throws(FileSystemError) in
      try fileSystem.contents(of: path, byteCountMax: 64 << 20)
    }
    guard let contents else { return nil }
    do throws(AOFManifest.Malformed) {
      return try AOFManifest(parsing: contents)
    } catch {
      throw AOFError(.manifest(error), file: configuration.manifestName, "\(error)")
    }
  }

  /// Redis's three situations: no directory; a directory without a manifest; a manifest that names the old file as the
  /// only base, which is not in the directory yet (the upgrade itself was interrupted between its two steps).
  private mutating func upgradeIfNeeded() throws(AOFError) {
    let old = FilePaths.join(configuration.directory, configuration.fileName)
    let target = configuration.path(configuration.fileName)
    let status = try AOFStore.fs { () throws(FileSystemError) in try fileSystem.status(of: old) }
    guard let status, !status.isDirectory else { return }
    let base = AOFManifest.File(name: configuration.fileName, sequence: 1, type: .base)
    if !manifest.isEmpty || !manifest.history.isEmpty {
      guard manifest.files == [base] else { return }
      let moved = try AOFStore.fs { () throws(FileSystemError) in try fileSystem.status(of: target) }
      if moved != nil { return }
    } else {
      let path = configuration.path(configuration.manifestName)
      let exists = try AOFStore.fs { () throws(FileSystemError) in try fileSystem.status(of: path) }
      if exists != nil { return }
    }
    try createDirectory()
    var upgraded = AOFManifest()
    upgraded.base = base
    upgraded.baseSequence = 1
    if let error = try persist(upgraded) {
      throw AOFError(error, "Fail to fsync AOF directory \(configuration.directoryName)")
    }
    manifest = upgraded
    try AOFStore.fs(
      "Error trying to move the old AOF file \(configuration.fileName) into dir \(configuration.directoryName)"
    ) {
      () throws(FileSystemError) in
      try fileSystem.rename(old, to: target)
      try fileSystem.syncDirectory(configuration.appendDirectory)
      try fileSystem.syncDirectory(configuration.directory.isEmpty ? "." : configuration.directory)
    }
    notices.append(
      .notice(
        """
        Successfully migrated an old-style AOF file (\(configuration.fileName)) into the AOF directory \
        (\(configuration.directoryName)).
        """
      ))
  }

  /// The parent is synced even if the directory exists: its creator may have crashed before the entry was on disk, and
  /// Redis never syncs it.
  func createDirectory() throws(AOFError) {
    try AOFStore.fs("Can't open or create append-only dir \(configuration.directoryName)") {
      () throws(FileSystemError) in
      try fileSystem.createDirectory(configuration.appendDirectory)
      try fileSystem.syncDirectory(configuration.directory.isEmpty ? "." : configuration.directory)
    }
  }

  /// Writes the manifest. Throws if the old one is still in place; returns an error if the new one is in place but
  /// might not survive a power failure.
  func persist(_ manifest: AOFManifest) throws(AOFError) -> FileSystemError? {
    try AOFStore.fs("Error trying to write the temporary AOF manifest file \(configuration.temporaryManifestName)") {
      () throws(FileSystemError) in
      try fileSystem.replaceContents(
        of: configuration.path(configuration.manifestName), with: Array(manifest.text.utf8),
        temporary: configuration.path(configuration.temporaryManifestName))
    }
  }

  package static func fs<T>(_ message: String? = nil, _ body: () throws(FileSystemError) -> T) throws(AOFError) -> T {
    do throws(FileSystemError) {
      return try body()
    } catch {
      throw AOFError(error, message)
    }
  }
}

/// The files with the data, in the order in which to apply them.
package struct AOFLoadPlan: Hashable, Sendable {
  package struct File: Hashable, Sendable {
    package var name: String
    package var path: String
    package var isBase: Bool
    /// Only the last file may end in the middle of a command.
    package var isLast: Bool
    package var byteCount: Int
    /// Nothing beyond it is read.
    package var byteCountMax: Int = .max
  }

  package var files: [File]
  package var byteCount: Int { files.reduce(0) { $0 + $1.byteCount } }
}

extension AOFLoadPlan {
  /// A base and its increments that no manifest names.
  package init(paths: [String], byteCounts: [Int]) {
    self.init(
      files: zip(paths, byteCounts).map { path, count in
        File(
          name: FilePaths.name(of: path), path: path, isBase: path == paths.first, isLast: path == paths.last,
          byteCount: count)
      })
  }
}

extension AOFStore {
  package func loadPlan() throws(AOFError) -> AOFLoadPlan {
    var files: [AOFLoadPlan.File] = []
    let named = manifest.files
    for (index, file) in named.enumerated() {
      let path = configuration.path(file.name)
      let status = try AOFStore.fs("Unable to obtain the AOF file \(file.name) length. stat") {
        () throws(FileSystemError) in
        try fileSystem.status(of: path)
      }
      guard let status, !status.isDirectory else {
        throw AOFError(
          .missingFile, file: file.name,
          "Unable to obtain the AOF file \(file.name) length. stat: No such file or directory")
      }
      files.append(
        AOFLoadPlan.File(
          name: file.name, path: path, isBase: file.type == .base, isLast: index == named.count - 1,
          byteCount: status.byteCount))
    }
    return AOFLoadPlan(files: files)
  }

  /// Opens the last increment for writing after the files were loaded, and syncs it, so that everything that was read
  /// survives. `logOffset` is the log's offset at the end of the loaded data. Removes superseded files and leftovers of
  /// interrupted rewrites.
  package mutating func startAppending(logOffset: Int64) throws(AOFError) {
    guard tail == nil, !manifest.isEmpty else {
      throw AOFError(
        .misuse, file: configuration.manifestName,
        tail == nil ? "There is no append-only file to continue" : "The append-only file is already open")
    }
    let plan = try loadPlan()
    try createDirectory()
    let file: any OpenFile
    let increment: AOFManifest.File
    let digest: FileDigest = try takeDigests(plan)
    if let last = manifest.increments.last {
      increment = last
      try writeAgainIfInDoubt(last)
      file = try AOFStore.fs("Can't open the append-only file \(last.name)") { () throws(FileSystemError) in
        let file = try fileSystem.open(configuration.path(last.name), for: .append)
        do throws(FileSystemError) { try file.sync() } catch {
          AOFStore.noteDoubt(fileSystem, file.path)
          throw error
        }
        try fileSystem.syncDirectory(configuration.appendDirectory)
        return file
      }
      notices.append(.notice("Opening AOF incr file \(last.name) on server start"))
    } else {
      increment = manifest.nextIncrement(of: configuration.fileName)
      file = try createIncrement(increment)
      var extended = manifest
      extended.append(increment)
      if let error = try persist(extended) {
        throw AOFError(error, "Fail to fsync AOF directory \(configuration.directoryName)")
      }
      manifest = extended
      notices.append(.notice("Creating AOF incr file \(increment.name) on server start"))
    }
    tail = Tail(increment: increment, file: file, digest: digest, isListed: true, syncedOffset: logOffset)
    index?.open(
      name: increment.name, path: configuration.path(increment.name), byteCount: digest.byteCount, logOffset: logOffset)
    health = .healthy
    writtenOffset = logOffset
    syncedOffset = logOffset
    currentByteCount = plan.byteCount
    rewriteBaseByteCount = plan.files.first { $0.isBase }?.byteCount ?? 0
    record(presentSeal)
    removeLeftovers()
    removeHistory()
  }

  /// Data that an fsync failed to write stays readable until the machine restarts, and the kernel considers it written,
  /// so later fsyncs report success. A process that starts from such a file in that time must write the data again. An
  /// empty file next to it marks this. The mark need not be on disk, since it disappears together with the kernel's
  /// memory.
  static func noteDoubt(_ fileSystem: any FileSystem, _ path: String) {
    try? fileSystem.open(doubtPath(path), for: .replace).close()
  }

  private static func doubtPath(_ path: String) -> String { path + ".doubt" }

  /// Writes the loaded bytes to a new file, whose fsync can be trusted.
  private mutating func writeAgainIfInDoubt(_ increment: AOFManifest.File) throws(AOFError) {
    let path = configuration.path(increment.name)
    let doubt = AOFStore.doubtPath(path)
    let isWritten = try AOFStore.fs("Can't write the append-only file \(increment.name) again") {
      () throws(FileSystemError) in
      guard try fileSystem.status(of: doubt) != nil else { return false }
      let temporary = configuration.path(configuration.temporaryBaseName)
      try fileSystem.copy(path, to: temporary)
      try fileSystem.rename(temporary, to: path)
      try fileSystem.syncDirectory(configuration.appendDirectory)
      try fileSystem.remove(doubt)
      return true
    }
    guard isWritten else { return }
    notices.append(.warning("The AOF \(increment.name) was in doubt after a failed fsync, and was written again"))
  }

  /// Creates an empty file, on disk and in its directory. Replaces what an interrupted run left under that name.
  func createIncrement(_ increment: AOFManifest.File) throws(AOFError) -> any OpenFile {
    do throws(AOFError) {
      return try AOFStore.fs("Can't open the append-only file \(increment.name)") { () throws(FileSystemError) in
        let file = try fileSystem.open(configuration.path(increment.name), for: .replace)
        try file.sync()
        try fileSystem.syncDirectory(configuration.appendDirectory)
        return file
      }
    } catch {
      // The next attempt must not write to a file whose fsync has failed.
      try? fileSystem.remove(configuration.path(increment.name))
      throw error
    }
  }

  /// Syncs and closes. The store can then be opened again.
  package mutating func close() throws(AOFError) {
    if rewrite != nil { abortRewrite() }
    guard let tail else { return }
    defer { (self.tail, sealing.file) = (nil, nil) }
    if case .failed(let error) = health { throw failedBefore(error) }
    try sync()
    removeFiller()
    try AOFStore.fs { () throws(FileSystemError) in try tail.file.close() }
  }

  /// Removes files of rewrites that the end of a process interrupted. No manifest names them.
  private mutating func removeLeftovers() {
    guard let names = try? fileSystem.entries(of: configuration.appendDirectory) else { return }
    // Redis's temporary files do not show their owner: they may belong to another log, and still be in use.
    let isShared = names.contains {
      $0.hasSuffix(".manifest") && !$0.hasPrefix("temp-") && $0 != configuration.manifestName
    }
    for name in names {
      let prefix = Configuration.temporaryPrefix
      let isOurs =
        name == configuration.temporaryManifestName
        || FilePaths.isNumbered(name, between: prefix, and: ".\(configuration.fileName)")
        || !isShared && FilePaths.isNumbered(name, between: prefix, and: ".aof")
      guard isOurs, !manifest.files.contains(where: { $0.name == name }) else { continue }
      try? fileSystem.remove(configuration.path(name))
    }
  }

  /// Removes superseded files, and then their entries. A failure costs disk space, not data: the next rewrite and the
  /// next start try again.
  mutating func removeHistory() {
    guard !manifest.history.isEmpty, !configuration.keepsHistory else { return }
    var cleaned = manifest
    cleaned.history = []
    for file in manifest.history where !manifest.files.contains(where: { $0.name == file.name }) {
      notices.append(.notice("Removing the history file \(file.name) in the background"))
      do throws(FileSystemError) {
        let path = configuration.path(file.name)
        for path in [path, AOFStore.doubtPath(path)] where try fileSystem.status(of: path) != nil {
          try fileSystem.remove(path)
        }
      } catch {
        notices.append(.warning("\(error)"))
        cleaned.history.append(file)
      }
    }
    do throws(AOFError) {
      let error = try persist(cleaned)
      manifest = cleaned
      if let error {
        notices.append(.warning("Fail to fsync AOF directory \(configuration.directoryName): \(error.reason)."))
      }
    } catch {
      notices.append(.warning("\(error)"))
    }
  }
}
