/// Compares the files of a log with their checksums and with the seal. It changes nothing, and may run while the log is
/// written.
package struct LogAudit: Sendable {
  package struct Damage: Hashable, Sendable, CustomStringConvertible {
    package enum Kind: Hashable, Sendable {
      /// Bytes have changed, or belong to another log.
      case changed
      /// The file is shorter than it was, and otherwise intact.
      case shortened
      /// The manifest names a file that is not there.
      case missing
      /// No file of the sealed log is left.
      case gone
      /// Bytes without checksums are not commands. Loading tolerates some of that, as Redis does.
      case malformed
    }

    package var kind: Kind
    package var file: String
    package var offset: Int = 0
    package var reason: String
    /// How many files of the manifest are intact, and how much of the next one.
    fileprivate var intactFiles: Int = 0
    fileprivate var intactByteCount: Int = 0

    package init(_ kind: Kind, file: String, offset: Int = 0, _ reason: String) {
      (self.kind, self.file, self.offset, self.reason) = (kind, file, offset, reason)
    }

    package var description: String { "\(file) \(reason) (offset \(offset))" }
  }

  package private(set) var damage: Damage?
  /// nil if there is none, or if another server has rewritten the log since.
  package private(set) var seal: LogSeal?
  /// The same, even if the log has been rewritten.
  package private(set) var lastSeal: LogSeal?
  /// Where the incomplete last block begins, if no fsync has covered it or it has nothing of the log.
  package private(set) var torn: (file: String, offset: Int, isCounted: Bool)?
  var digests: [String: FileDigest] = [:]

  /// Whether a server without checksums, such as Redis, may have written a part of the log.
  package var mayHaveForeignWrites: Bool {
    seal == nil || digests.contains { $0.key.hasSuffix(".incr.aof") && $0.value.hasLoose }
  }

  /// Leaves out the filler of the last file, and a block that was being written over it.
  package func trimming(_ plan: AOFLoadPlan) -> AOFLoadPlan {
    var plan: AOFLoadPlan = plan
    if let last: Int = plan.files.indices.last {
      plan.files[last].byteCountMax = digests[plan.files[last].name]?.byteCount ?? .max
    }
    return plan
  }

  /// - Parameter pace: see `LogFileWalk`
  package init(
    _ fileSystem: any FileSystem, _ configuration: AOFStore.Configuration, ignoresSeal: Bool = false,
    pace: @escaping (Int) -> Bool = { _ in true }
  ) throws(AOFError) {
    // The seal comes first: it is never ahead of the files.
    if !ignoresSeal {
      seal = try AOFStore.fs { () throws(FileSystemError) in try LogSeal.read(fileSystem, configuration.sealPath) }
    }
    lastSeal = seal
    let manifest: AOFManifest = try AOFStore.readManifest(fileSystem, configuration) ?? AOFManifest()
    if manifest.baseSequence > seal?.files.first(where: { $0.type == .base })?.sequence ?? 0 { seal = nil }
    let sealed: [LogSeal.File] = seal?.files.filter { $0.byteCount > 0 } ?? []
    if manifest.isEmpty, !sealed.isEmpty {
      let names: [String] = (try? fileSystem.entries(of: configuration.appendDirectory)) ?? []
      let isGone: Bool = !names.contains { $0.hasPrefix(configuration.fileName + ".") }
      damage = Damage(isGone ? .gone : .changed, file: configuration.manifestName, "is missing or names no file")
    } else if let lost = sealed.first(where: { file in !manifest.files.contains(where: file.names) }) {
      let name: String = "\(lost.type == .base ? "base" : "increment") \(lost.sequence)"
      damage = Damage(
        .changed, file: configuration.manifestName, "does not name the \(name): it is damaged, or from another time")
    }
    for (index, file) in manifest.files.enumerated() where damage == nil {
      let record: LogSeal.File? = sealed.first { $0.names(file) }
      try AOFStore.fs { () throws(FileSystemError) in
        try verify(
          fileSystem, configuration.path(file.name), file, record, isLast: index == manifest.files.count - 1, pace)
      }
      damage?.intactFiles = index
    }
  }

  private mutating func verify(
    _ fileSystem: any FileSystem, _ path: String, _ file: AOFManifest.File, _ record: LogSeal.File?, isLast: Bool,
    _ pace: @escaping (Int) -> Bool
  ) throws(FileSystemError) {
    guard try fileSystem.status(of: path)?.isDirectory == false else {
      damage = Damage(.missing, file: file.name, "is missing")
      return
    }
    let walk: LogFileWalk
    do throws(FileSystemError) {
      walk = try LogFileWalk(
        try fileSystem.open(path, for: .read), isBase: file.type == .base, isLast: isLast, mark: record?.byteCount ?? 0,
        pace: pace)
    } catch {
      // EIO
      guard error.operation == .read, error.code == 5 else { throw error }
      damage = Damage(.changed, file: file.name, "cannot be read: \(error.reason)")
      return
    }
    digests[file.name] = walk.digest
    let isForeign: Bool = record.map { walk.intactByteCount > 0 && walk.digest.head != $0.head } ?? false
    damage = Self.damage(in: walk, of: file, record, isForeign: isForeign, isLast: isLast)
    if !isForeign, walk.intactByteCount < walk.digest.byteCount || walk.end != .whole || damage?.kind == .shortened {
      damage?.intactByteCount = walk.intactByteCount
    }
    if isLast, case .torn(let at, let isCounted) = walk.end, damage == nil || !isCounted {
      torn = (file.name, at, isCounted)
    }
  }

  private static func damage(
    in walk: LogFileWalk, of file: AOFManifest.File, _ record: LogSeal.File?, isForeign: Bool, isLast: Bool
  ) -> Damage? {
    if isForeign { return Damage(.changed, file: file.name, "belongs to another log") }
    if case .damaged(let at) = walk.end {
      return Damage(.changed, file: file.name, offset: at, "has a block with a wrong checksum")
    }
    let size: Int = walk.digest.byteCount
    if let record, size < record.byteCount {
      if walk.hasGap {
        return Damage(.changed, file: file.name, offset: size, "lacks a block that was on disk, and has later ones")
      }
      let isPrefix: Bool = if case .malformed = walk.end { false } else { isLast && file.type != .base }
      return Damage(
        isPrefix ? .shortened : .changed, file: file.name, offset: size,
        "had \(record.byteCount) bytes on disk, and has \(size)")
    }
    if let record, walk.markedValue != record.digest {
      let offset: Int = walk.intactByteCount < size ? walk.intactByteCount : 0
      return Damage(.changed, file: file.name, offset: offset, "differs from what was written to it")
    }
    if case .malformed(let at) = walk.end {
      return Damage(.malformed, file: file.name, offset: at, "has bytes that are not a command")
    }
    return nil
  }
}

extension AOFStore {
  /// Audits the files before they are loaded.
  package mutating func audit() throws(AOFError) -> LogAudit {
    let audit: LogAudit = try LogAudit(fileSystem, configuration)
    sealing.audited = audit.digests
    return audit
  }

  /// Removes the end of a file.
  package func cut(_ name: String, to byteCount: Int) throws(FileSystemError) {
    let file: any OpenFile = try fileSystem.open(configuration.path(name), for: .append)
    try file.truncate(to: byteCount)
    try file.sync()
    try file.close()
  }

  /// Leaves only the part of the log before the damage. No file is changed in place, since others may be links to it.
  package mutating func keepIntactPart(before damage: LogAudit.Damage) throws(AOFError) {
    let (count, byteCount): (Int, Int) = (damage.intactFiles, damage.intactByteCount)
    var kept: AOFManifest = manifest
    kept.increments = Array(manifest.files.prefix(count + (byteCount > 0 ? 1 : 0)).filter { $0.type == .increment })
    kept.history = []
    if count == 0, manifest.base != nil || byteCount == 0 { kept = AOFManifest() }
    // Later files go first: they must never follow a shortened one.
    if !kept.isEmpty, let error = try persist(kept) { throw AOFError(error) }
    try AOFStore.fs { () throws(FileSystemError) in
      if let last = kept.increments.last, byteCount > 0 {
        let temporary: String = configuration.path(configuration.temporaryBaseName)
        try fileSystem.copy(configuration.path(last.name), to: temporary, byteCountMax: byteCount)
        try fileSystem.rename(temporary, to: configuration.path(last.name))
      }
      let manifestPath: String = configuration.path(configuration.manifestName)
      let needed: [String] = kept.isEmpty ? [] : [manifestPath] + kept.files.map { configuration.path($0.name) }
      let paths: [String] = try configuration.paths(fileSystem).filter { !needed.contains($0) }
      for path in paths.filter({ $0 == manifestPath }) + paths.filter({ $0 != manifestPath }) {
        try fileSystem.remove(path)
      }
      if try fileSystem.status(of: configuration.appendDirectory) != nil {
        try fileSystem.syncDirectory(configuration.appendDirectory)
      }
      try removeSeal()
    }
    manifest = kept
    sealing.audited = [:]
  }

  /// A store whose manifest cannot be read.
  package static func withoutManifest(_ fileSystem: any FileSystem, _ configuration: Configuration) -> AOFStore {
    AOFStore(fileSystem: fileSystem, configuration: configuration, manifest: AOFManifest())
  }
}

extension AOFStore.Configuration {
  /// The manifest, bases and increments that exist, whatever the manifest says. Other logs may share the directory.
  package func paths(_ fileSystem: any FileSystem) throws(FileSystemError) -> [String] {
    guard try fileSystem.status(of: appendDirectory)?.isDirectory == true else { return [] }
    return try fileSystem.entries(of: appendDirectory).filter { name in
      name == fileName || name == manifestName
        || [".base.rdb", ".base.aof", ".incr.aof"].contains {
          FilePaths.isNumbered(name, between: fileName + ".", and: $0)
        }
    }.map(path)
  }
}
