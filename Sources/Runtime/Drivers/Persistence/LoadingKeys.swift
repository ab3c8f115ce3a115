internal import TernEngine
internal import TernFormats
internal import TernNode

/// Inserts the keys of an RDB in batches into a staged keyspace.
final class LoadingKeys {
  enum Source: Hashable {
    case file
    /// The base of an append-only file. Expired keys stay, as the following log refers to them.
    case logBase
    /// The node's present data, which were saved and are loaded again. Their history stays.
    case reload
    /// Like `reload`, but existing keys stay unless the file replaces them (DEBUG RELOAD NOFLUSH).
    case merge
  }

  /// The error, and the position of the key in the RDB.
  struct Failure: Error {
    var reason: String
    var offset: Int
  }

  private let core: CoreAccess
  private let source: Source
  private let node: (isReplica: Bool, databaseCount: Int, definitions: DefinitionLoader)
  private let byteCount: Int
  private let staged: StagedKeyspace
  private var database = 0
  private var saved: (id: String, offset: Int64)?
  private var streamDatabase = 0
  private var isAdopted = false
  private(set) var keys = 0
  private(set) var expired = 0
  private var functions: [[UInt8]] = []
  private(set) var emptySkipped = 0
  /// Skips the rest of the present key's value.
  private var isDropping = false

  /// - Parameter byteCount: the size of all files to load
  init?(_ core: CoreAccess, _ source: Source, byteCount: Int) {
    self.core = core
    self.byteCount = byteCount
    self.source = source
    var staged: StagedKeyspace?
    var isReplica = false
    var databaseCount = 0
    core {
      staged = $0.engine.stageKeyspace()
      isReplica = $0.configuration.replicaof.address != nil || $0.isReplica
      databaseCount = $0.engine.databaseCount
    }
    guard let staged else { return nil }
    self.staged = staged
    node = (isReplica, databaseCount, DefinitionLoader(staged.engine.table.modules))
  }

  /// The number of keys that are looked up and inserted together, and the minimum between two readings of the clock.
  private static let groupCount = 32

  func take(_ batch: RDBBatch) throws(Failure) {
    var progress = StagedKeyspace.BatchProgress()
    while progress.index < batch.count {
      if let event = batch.event(at: progress.index) {
        try take(event, offset: batch.keys.offset(at: progress.index))
        progress.index += 1
      } else {
        adopt()
        try insert(batch, &progress)
      }
    }
    keys += progress.inserted
    expired += progress.expired
  }

  /// Inserts keys up to the next record of another kind.
  private func insert(_ batch: RDBBatch, _ progress: inout StagedKeyspace.BatchProgress) throws(Failure) {
    let rules = StagedKeyspace.BatchRules(dropsUpTo: drops ? core.now() : nil, replaces: source == .merge)
    var stop = StagedKeyspace.BatchStop.reached
    core.inSlices { core in
      stop = staged.insert(batch.keys, &progress, count: LoadingKeys.groupCount, rules) { name, database in
        if source == .file { core.dropExpired(name, database: database) }
      }
      return stop == .reached && progress.index < batch.count
    }
    guard stop == .duplicate else { return }
    throw duplicate(
      batch.keys.name(at: progress.index), batch.keys.database(at: progress.index),
      batch.keys.offset(at: progress.index))
  }

  private func duplicate(_ name: [UInt8], _ database: Int, _ offset: Int) -> Failure {
    Failure(reason: "RDB has duplicated key '\(printable(name))' in DB \(database)", offset: offset)
  }

  private var drops: Bool { source != .logBase && !node.isReplica }

  /// - Parameter offset: the position of the event in the RDB
  func take(_ event: RDBEvent, offset: Int) throws(Failure) {
    switch node.definitions.take(event, into: &staged.followers) {
    case .refusal(let reason): throw Failure(reason: reason, offset: offset)
    case .warning(let text): core.log(.warning, text)
    case nil: break
    }
    switch event {
    case .aux(let name, let value): note(String(decoding: name, as: UTF8.self), value)
    case .selectDB(let index):
      guard index < node.databaseCount else {
        throw Failure(
          reason:
            """
            FATAL: Data file was created with a server configured to handle more than \(node.databaseCount) \
            databases (it selects \(index)).
            """,
          offset: offset)
      }
      database = index
    case .resizeDB(let keys, _): reserve(keys)
    case .key(let key):
      adopt()
      try take(key, offset: offset)
    case .function(let source): functions.append(source)
    case .moduleAux, .end: break
    }
  }

  /// The number of keys in a file may be wrong, and a key nearly always takes at least eight bytes of the file.
  private func reserve(_ keys: Int) {
    let count = min(keys, byteCount / 8)
    var position: UInt64 = 0
    core.inSlices { _ in staged.reserve(count, in: database, &position) }
  }

  /// Handles a key whose value needs more than a copy, or comes in parts.
  private func take(_ key: RDBKey, offset: Int) throws(Failure) {
    let now = core.now()
    var failure: Failure?
    var isEmpty = false
    core { core in
      if !staged.isWithinValue, !isDropping {
        if drops, let expireAt = key.expireAt, expireAt <= now {
          isDropping = true
        } else if source != .merge, staged.holds(key.name, in: database) {
          failure = duplicate(key.name, database, offset)
          return
        }
      }
      if isDropping {
        guard key.isLast else { return }
        isDropping = false
        expired += 1
        if source == .file { core.dropExpired(key.name, database: database) }
        return
      }
      switch staged.insert(key, into: database) {
      case .inserted: keys += 1
      case .begun: break
      case .skippedEmpty:
        emptySkipped += 1
        isEmpty = true
      case .corrupt(let reason): failure = Failure(reason: reason, offset: offset)
      }
    }
    if isEmpty { core.log(.warning, "rdbLoadObject skipping empty key: \(printable(key.name))") }
    if let failure { throw failure }
  }

  private func note(_ name: String, _ value: [UInt8]) {
    let text = printable(value)
    switch name {
    case "redis-ver", "valkey-ver": core.log(.notice, "Loading RDB produced by version \(text)")
    case "ctime":
      if let created = Decimal.parse(value) {
        core.log(.notice, "RDB age \(max(0, core.now() / 1000 - created)) seconds")
      }
    case "used-mem":
      if let bytes = Decimal.parse(value), bytes >= 0 {
        let hundredths = bytes / 10_486  // of a MB
        let fraction = hundredths % 100
        core.log(.notice, "RDB memory usage when created \(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction) Mb")
        core { $0.loadingExpects(memoryBytes: bytes) }
      }
    case "aof-base": if value == [UInt8(ascii: "1")] { core.log(.notice, "RDB is base AOF") }
    case "repl-stream-db": streamDatabase = Int(Decimal.parse(value) ?? 0)
    case "repl-id": if let id = String(validating: value, as: UTF8.self) { saved = (id, saved?.offset ?? -1) }
    case "repl-offset": saved = (saved?.id ?? "", Decimal.parse(value) ?? -1)
    default: if source == .file || source == .logBase { core { $0.noteQuorumField(name, value: value) } }
    }
  }

  /// The node adopts the file's history before the first key. Expired keys are omitted, and their removal is added to
  /// the log that follows.
  private func adopt() {
    guard !isAdopted else { return }
    isAdopted = true
    guard source == .file, let saved, saved.offset >= 0 else { return }
    core { $0.adoptSavedHistory(id: saved.id, offset: saved.offset, streamDatabase: streamDatabase) }
  }

  /// All data were read. Puts them into use, unless `condition` returns false. Then the caller must discard them.
  @discardableResult
  func finish(_ condition: (NodeCore) -> Bool = { _ in true }) -> Bool {
    adopt()
    let isInstalled = core.get(false) { core in
      guard condition(core) else { return false }
      core.engine.install(staged)
      core.keepFunctions(functions)
      core.noteLoaded(keys: keys, expired: expired)
      return true
    }
    guard isInstalled else { return false }
    let skipped = emptySkipped > 0 ? ", empty keys skipped: \(emptySkipped)" : ""
    core.log(.notice, "Done loading RDB, keys loaded: \(keys), keys expired: \(expired)\(skipped).")
    return true
  }

  func discard() { core { $0.engine.discard(staged) } }
}
