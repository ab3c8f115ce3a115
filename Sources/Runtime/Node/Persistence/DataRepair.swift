internal import TernEngine
package import TernFormats
package import TernQuorum
package import TernReplication

/// Checks a node's files before they are loaded.
///
/// A member of a quorum records that it has lost data, sets the damaged files aside, keeps what is intact, and gets the
/// rest from its leader. Each step can be interrupted and repeated. A single node has nobody to ask, and refuses to
/// start.
package struct DataRepair {
  private let fileSystem: any FileSystem
  private let configuration: Configuration
  /// The node's name in its quorum: the id in its directory.
  package let own: MemberName?
  /// nil for a node that cannot repair itself.
  private let member: MemberName?
  /// `own`, if other members rely on this node's word that it has all it has acknowledged.
  private let voucher: MemberName?
  private let statePath: String
  private let now: Int64
  private let plants: QuorumPlants
  /// For the log, also after an error.
  package private(set) var notices: [AOFNotice] = []
  /// How far the log once went. Files that the seal does not know must go at least as far: see `NodeCore.noteSealed`.
  package private(set) var sealed: QuorumPosition?
  /// See `LogAudit.mayHaveForeignWrites`.
  package private(set) var mayHaveForeignWrites: Bool = true

  /// - Parameter watched: the id and the file of a member of a group that sentinels watch. Such a node may have the
  ///   only copy, so it refuses damaged data files as a single node does.
  package init(
    _ fileSystem: any FileSystem, _ configuration: Configuration, watched: (name: MemberName, path: String)? = nil,
    now: Int64, plants: QuorumPlants = []
  ) {
    self.fileSystem = fileSystem
    self.configuration = configuration
    let stored: [UInt8]? =
      configuration.isMember
      ? try? fileSystem.contents(of: configuration.quorumStatePath, byteCountMax: QuorumState.bytesMax) : nil
    own = watched?.name ?? stored.flatMap(QuorumState.member(in:)) ?? configuration.quorumMachine?.own
    member = configuration.hasFellowMembers ? own : nil
    voucher = watched?.name ?? member
    statePath = watched?.path ?? configuration.quorumStatePath
    self.now = now
    self.plants = plants
  }

  // MARK: the log

  package mutating func openLog(_ files: AOFStore.Configuration) throws(AOFError) -> AOFStore {
    var store: AOFStore
    do throws(AOFError) {
      store = try AOFStore.open(fileSystem, files)
    } catch {
      guard case .manifest = error.code else { throw error }
      guard member != nil else { throw refusal(error) }
      store = AOFStore.withoutManifest(fileSystem, files)
      try repair(&store, LogAudit.Damage(.changed, file: files.manifestName, "is damaged: \(error.message)"), owed: nil)
      return store
    }
    let audit: LogAudit = try store.audit()
    sealed = audit.lastSeal.map { QuorumPosition(historyEpoch: $0.historyEpoch, offset: $0.offset) }
    mayHaveForeignWrites = audit.mayHaveForeignWrites
    var damage: LogAudit.Damage? = audit.damage
    // A seal has vouched for the base, or else its own checksum must. That also says where the damage is.
    var baseError: RDBError?
    if let base = store.manifest.base, base.name.hasSuffix(".rdb"),
      damage?.file == base.name || audit.seal == nil && member != nil
    {
      baseError = try AOFStore.fs { () throws(FileSystemError) in
        try RDBAudit.damage(in: files.path(base.name), fileSystem)
      }
      if let baseError {
        damage = LogAudit.Damage(
          .changed, file: base.name, offset: baseError.offset, "is damaged: \(baseError.message)")
      }
    }
    if let damage, member != nil {
      try repair(&store, damage, owed: sealed)
      return store
    }
    if let damage { try accept(damage, &store, baseError) }
    if let torn = audit.torn { try cut(torn, store) }
    if !files.hasChecksums { try AOFStore.fs { () throws(FileSystemError) in try store.removeSeal() } }
    return store
  }

  /// Returns if a single node may go on.
  private mutating func accept(_ damage: LogAudit.Damage, _ store: inout AOFStore, _ baseError: RDBError?)
    throws(AOFError)
  {
    switch damage.kind {
    // Loading reports these in Redis's words.
    case .malformed, .missing: return
    case .gone:
      throw AOFError(
        .missingFile, file: damage.file,
        """
        The files of the append-only log have been removed since the last start, and their writes are missing. Put \
        them back, or remove \(store.configuration.sealPath) to start without them
        """)
    // The seal proves that these writes were synced, so only the user's own directive accepts their loss.
    case .shortened where configuration.aofLoadTruncated && configuration.states("aof-load-truncated"):
      notices.append(
        .warning(
          "!!! Warning: \(damage). Writes are lost. It is loaded anyway because aof-load-truncated is enabled !!!"))
    case .shortened, .changed:
      let unsealed: LogAudit? =
        baseError == nil ? try? LogAudit(fileSystem, store.configuration, ignoresSeal: true) : nil
      let isWhole: Bool = unsealed.map { $0.damage == nil && $0.torn == nil } ?? false
      if isWhole, damage.kind == .changed, store.manifest.base != nil {
        let finding: String =
          """
          The append only files have been replaced or changed since this node wrote them: \(damage.file) \
          \(damage.reason)
          """
        let advice: String = "If you have put them there, remove \(store.configuration.sealPath) to accept them"
        throw refusal(AOFError(.malformed, file: damage.file, offset: damage.offset, "\(finding). \(advice)"))
      }
      let remark: String =
        isWhole ? ". If you have replaced the files, remove \(store.configuration.sealPath) to accept them" : ""
      let lead: String =
        baseError != nil
        ? "Error reading the RDB base file"
        : damage.kind == .shortened
          ? "Unexpected end of file reading the append only file" : "The append only file is damaged:"
      let code: AOFError.Code = baseError.map { .rdb($0) } ?? (damage.kind == .shortened ? .truncated : .malformed)
      throw refusal(
        AOFError(code, file: damage.file, offset: damage.offset, "\(lead) \(damage.file) \(damage.reason)\(remark)"))
    }
    try AOFStore.fs { () throws(FileSystemError) in try store.removeSeal() }
  }

  /// An incomplete block cannot be verified, and no fsync has covered it.
  private mutating func cut(_ torn: (file: String, offset: Int, isCounted: Bool), _ store: AOFStore) throws(AOFError) {
    if torn.isCounted {
      guard configuration.aofLoadTruncated else {
        throw refusal(
          AOFError(
            .truncated, file: torn.file, offset: torn.offset,
            "Unexpected end of file reading the append only file \(torn.file)"))
      }
      notices.append(.warning("!!! Warning: short read while loading the AOF file \(torn.file)!!!"))
      notices.append(.warning("!!! Truncating the AOF \(torn.file) at offset \(torn.offset) !!!"))
      notices.append(.warning("AOF \(torn.file) loaded anyway because aof-load-truncated is enabled"))
    }
    try AOFStore.fs("Error truncating the AOF file \(torn.file)") { () throws(FileSystemError) in
      try store.cut(torn.file, to: torn.offset)
    }
  }

  private func refusal(_ error: AOFError) -> AOFError {
    var refusal: AOFError = error
    refusal.message +=
      ". Nothing was changed. Ways out: \(configuration.restoreAdvice); or keep what is intact with "
      + "'tern-server --check-aof --fix \(configuration.appenddirname)/\(configuration.appendfilename).manifest'"
    return refusal
  }

  private mutating func repair(_ store: inout AOFStore, _ damage: LogAudit.Damage, owed: QuorumPosition?)
    throws(AOFError)
  {
    let paths: [String] = try AOFStore.fs { () throws(FileSystemError) in try store.configuration.paths(fileSystem) }
    try giveUp(paths + [store.configuration.sealPath], because: "\(damage)", owed: owed)
    try store.keepIntactPart(before: damage)
    sealed = nil
  }

  // MARK: the snapshot

  /// Call this before the RDB file is loaded.
  package mutating func checkSnapshot() throws(AOFError) {
    guard member != nil else { return }
    let path: String = configuration.rdbPath
    guard let error = try AOFStore.fs(nil, { () throws(FileSystemError) in try RDBAudit.damage(in: path, fileSystem) })
    else { return }
    try giveUp([path], because: "\(configuration.dbfilename) is damaged: \(error)", owed: nil)
    try AOFStore.fs { () throws(FileSystemError) in try fileSystem.remove(path) }
  }

  /// - Parameter owed: how far the files went, if that is known
  private mutating func giveUp(_ paths: [String], because reason: String, owed: QuorumPosition?) throws(AOFError) {
    notices.append(
      .warning("This member has lost data: \(reason). It is not trusted until it has caught up with a leader."))
    var promise: QuorumPromise = try readPromise() ?? QuorumPromise()
    // Without a record, only a later leader is known to have everything.
    let recorded: QuorumPosition? =
      owed ?? promise.cleanEnd.map { QuorumPosition(historyEpoch: promise.epoch, offset: $0.offset) }
    promise.owe(recorded ?? QuorumPosition(historyEpoch: promise.epoch + 1, offset: 0))
    try AOFStore.fs("Can't repair this member's files") { () throws(FileSystemError) in
      if let member, !plants.has(.trustsRepaired) { try store(promise, member) }
      notices += try configuration.aside(fileSystem).keep(paths, because: reason, now: now)
    }
  }

  // MARK: promises

  /// The promise to start with.
  ///
  /// - Parameter present: describes the system now; nil if it cannot
  package mutating func promiseAtStart(on present: BootRecord? = nil) throws(AOFError) -> QuorumPromise? {
    var promise: QuorumPromise? = try promiseUnlessCopied()
    // Without a seal, nothing shows that the log has become shorter.
    if voucher != nil, !configuration.ternAofChecksums { promise?.distrustFiles() }
    let isMountedAgain: Bool =
      BootRecord(fileSystem, configuration).flatMap { present?.showsNewMount(since: $0) } ?? false
    if isMountedAgain, let member = voucher, var distrusted: QuorumPromise = promise, distrusted.cleanEnd == nil {
      let event: String = "This member's volume has been mounted again after a crash, and may be an older snapshot."
      notices.append(.warning("\(event) It is not trusted until it has caught up with a leader."))
      distrusted.distrustFiles()
      promise = distrusted
      // The old record stays until the doubt is on disk.
      guard (try? store(distrusted, member)) != nil else { return promise }
    }
    present?.write(fileSystem, configuration)
    return promise
  }

  /// A directory that was restored from a copy may be older than what the member has acknowledged, although its files
  /// agree with each other. An empty file that never changes gives the copy away: its time of change cannot be copied.
  private mutating func promiseUnlessCopied() throws(AOFError) -> QuorumPromise? {
    var promise: QuorumPromise? = try readPromise()
    let hasIdentity: Bool = (try? fileSystem.status(of: configuration.dataDirectory))?.identity.isEmpty == false
    guard let member = voucher, hasIdentity else { return promise }
    // If the disk is full, the next start tries again.
    try? AOFStore.fs { () throws(FileSystemError) in
      let identity: [UInt8] = try anchorIdentity()
      let recorded: [UInt8]? = try fileSystem.contents(of: origin, byteCountMax: 64)
      guard recorded != identity else { return }
      if recorded != nil, var distrusted = promise {
        notices.append(
          .warning(
            """
            This member's directory has been copied or restored. It is not trusted until it has caught up with a \
            leader.
            """
          ))
        distrusted.cleanEnd = nil
        distrusted.distrustFiles()
        promise = distrusted
        try store(distrusted, member)
      }
      _ = try fileSystem.replaceContents(of: origin, with: identity, temporary: origin + ".tmp")
    }
    return promise
  }

  private var origin: String { FilePaths.join(configuration.dataDirectory, "tern-quorum.origin") }

  private func anchorIdentity() throws(FileSystemError) -> [UInt8] {
    let anchor: String = FilePaths.join(configuration.dataDirectory, "tern-quorum.anchor")
    if try fileSystem.status(of: anchor) == nil { try fileSystem.open(anchor, for: .append).close() }
    return Array((try fileSystem.status(of: anchor)?.identity ?? "").utf8)
  }

  /// Records the present directory and boot for a running node that joins a quorum, so that `promiseAtStart` can
  /// recognize a copy.
  package func noteOrigin(on present: BootRecord?) {
    guard let identity: [UInt8] = try? anchorIdentity(), !identity.isEmpty else { return }
    _ = try? fileSystem.replaceContents(of: origin, with: identity, temporary: origin + ".tmp")
    present?.write(fileSystem, configuration)
  }

  /// Records that the files are in doubt.
  private func store(_ promise: QuorumPromise, _ member: MemberName) throws(FileSystemError) {
    let path: String = statePath
    if let error = try fileSystem.replaceContents(
      of: path, with: QuorumState.encode(promise, member: member), temporary: path + ".tmp")
    {
      throw error
    }
  }

  /// Returns nil for a member without a past. A damaged file is set aside: the member then follows nobody before it is
  /// fenced again.
  private mutating func readPromise() throws(AOFError) -> QuorumPromise? {
    guard let own else { return nil }
    let path: String = statePath
    let bytes: [UInt8]? = try AOFStore.fs("Fatal: cannot read this member's promises") { () throws(FileSystemError) in
      try fileSystem.contents(of: path, byteCountMax: QuorumState.bytesMax)
    }
    guard let bytes else { return nil }
    do throws(QuorumState.Malformed) {
      return try QuorumState.decode(bytes, member: own)
    } catch {
      guard !QuorumState.isIntact(bytes) else {
        let advice: String =
          "To start from a copy of another member's directory, give this one an empty directory and --restore COPY"
        throw AOFError(
          .malformed, file: path, offset: 0,
          "Fatal: the file of this member's promises cannot be used: \(error). \(advice)")
      }
      let reason: String = "\(path.split(separator: "/").last ?? "") is damaged: \(error)"
      try AOFStore.fs { () throws(FileSystemError) in
        notices += try configuration.aside(fileSystem).keep([path], because: reason, now: now)
        try fileSystem.remove(path)
      }
      return nil
    }
  }
}
