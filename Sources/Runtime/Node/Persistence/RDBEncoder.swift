internal import TernEngine
internal import TernFormats
internal import TernReplication

/// How RDB files and full syncs store a key's last use. As in Redis, it depends on the eviction policy.
package enum KeyAccessForm: Hashable, Sendable {
  case none
  case idleTimes
  /// The counter, reduced by one for each `decayMinutes` since the last use.
  case frequencies(decayMinutes: Int)

  package init(_ configuration: Configuration) {
    let policy = configuration.maxmemoryPolicy.rawValue
    if policy.hasSuffix("-lru") {
      self = .idleTimes
    } else if policy.hasSuffix("-lfu") {
      self = .frequencies(decayMinutes: configuration.lfuDecayTime)
    } else {
      self = .none
    }
  }
}

/// Encodes a snapshot as an RDB in pieces, on any thread. Its memory does not grow with the size of a value.
package struct RDBEncoder {
  private let job: RDBJob
  private var writer: RDBWriter
  private var databaseIndex = -1
  private var walk: TableWalk?
  /// The large value that is being encoded.
  private var open: RDBEntryWriter?
  package private(set) var keys = 0
  package private(set) var isFinished = false
  /// The file has hashes whose fields expire, which only Redis 7.4 and later can load.
  package private(set) var holdsFieldExpiries = false
  /// The number of hashes whose fields were written without expiry times.
  package private(set) var omittedFieldExpiries = 0
  /// The types of modules that were written.
  private var types: [ObjectIdentifier] = []
  /// The modules whose definitions were written.
  private var definers: [Module] = []

  /// - Parameter isWrapped: the whole file is compressed, so strings are not
  package init(_ job: RDBJob, version: String, isWrapped: Bool = false) {
    self.job = job
    writer = RDBWriter(options: .init(checksum: job.checksum, compression: job.compression && !isWrapped))
    writer.options.fieldExpiries = job.fieldExpiries
    var header = RDBWriter.Header(
      version: version, createdAt: job.snapshot.time / 1000, usedMemoryBytes: job.usedMemoryBytes,
      replication: job.replicationID.map {
        .init(streamDB: max(0, job.streamDatabase), id: $0, offset: job.snapshot.logOffset)
      },
      isAOFBase: job.isAOFBase)
    header.holdsFieldExpiries = job.hasFormatOfFieldExpiries && !job.excludesData
    writer.header(header)
    if job.historyEpoch > 0 { writer.aux("tern-history-epoch", String(job.historyEpoch)) }
    if let members = job.membership { writer.aux("tern-members", members) }
    if let ancestry = job.ancestry { writer.aux("tern-lineage", ancestry) }
    if !job.formerHistories.isEmpty { writer.aux(FormerHistory.fieldName, FormerHistory.text(of: job.formerHistories)) }
    if let users = job.users { writer.aux(Array(UserTable.fieldName.utf8), UserChange.encode(users.changes)) }
    for library in job.functions { writer.function(library) }
    if !job.excludesData { definers = writer.definitions(job.snapshot.derived.followers, of: job.modules) }
  }

  /// The number of bytes that were encoded so far.
  package var byteCount: Int { writer.producedByteCount }

  var logOffset: Int64 { job.snapshot.logOffset }

  /// Whether the part that was encoded needs the module.
  func hasData(of module: Module) -> Bool {
    definers.contains(module) || module.types.contains { types.contains(ObjectIdentifier($0)) }
  }

  /// Encodes at least `bytes` bytes, or up to the end, and passes them on. The last value may exceed the limit
  /// moderately.
  package mutating func next<Failure: Error>(
    atLeast bytes: Int, _ body: (UnsafeRawBufferPointer) throws(Failure) -> Void
  ) throws(Failure) {
    while !isFinished, writer.pendingByteCount < bytes { step(until: bytes) }
    try writer.drain(body)
  }

  /// A copy that can continue from this point. Only between two calls of `next`.
  package var checkpoint: RDBEncoder {
    var copy = self
    // The length of a partly compressed string is already written, so the copy needs the same compression table.
    copy.writer.forgetBuffers(keepsCompressor: open != nil)
    return copy
  }

  private mutating func step(until bytes: Int) {
    if var large = open {
      // The writer's arrays must have a single owner, or they would be copied.
      open = nil
      if !large.next(&writer, until: bytes) { open = large }
      return
    }
    guard walk != nil else { return beginDatabase() }
    while writer.pendingByteCount < bytes {
      guard let entry = walk?.next() else {
        walk = nil
        return
      }
      if databaseIndex == 0, job.omittedKeys.contains(where: { $0.elementsEqual(entry.keyBytes) }) { continue }
      keys += 1
      if entry.type == .module, let type = entry.moduleValue?.type, !types.contains(ObjectIdentifier(type)) {
        types.append(ObjectIdentifier(type))
      }
      if entry.nextFieldExpiry != nil {
        if job.fieldExpiries == .omitted { omittedFieldExpiries += 1 } else { holdsFieldExpiries = true }
      }
      open = RDBEntryWriter(entry, eviction: eviction(entry), to: &writer)
      if open != nil { return }
    }
  }

  private mutating func beginDatabase() {
    databaseIndex += 1
    guard databaseIndex < job.snapshot.databases.count, !job.excludesData else {
      writer.end()
      isFinished = true
      return
    }
    let tree = job.snapshot.databases[databaseIndex]
    guard tree.count > 0 else { return }
    writer.selectDB(databaseIndex, keys: tree.count, expires: tree.expiryCount)
    walk = TableWalk(tree)
  }

  private func eviction(_ entry: Entry) -> RDBEviction? {
    switch job.access {
    case .none: return nil
    case .idleTimes:
      let clock = UInt32(truncatingIfNeeded: job.snapshot.time / 1000)
      return .idle(seconds: UInt64((clock &- entry.access) & 0x00ff_ffff))
    case .frequencies(let decayMinutes):
      return .frequency(entry.frequency(at: job.snapshot.time, decayMinutes: decayMinutes))
    }
  }
}
