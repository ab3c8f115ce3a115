internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// Visits the keys of all databases of a snapshot.
struct SnapshotWalk {
  let snapshot: Snapshot
  private var database: Int = 0
  private var walk: TableWalk

  init(_ snapshot: Snapshot) {
    self.snapshot = snapshot
    walk = TableWalk(snapshot.databases[0])
  }

  mutating func next() -> (entry: Entry, database: Int)? {
    while true {
      if let entry = walk.next() { return (entry, database) }
      guard database + 1 < snapshot.databases.count else { return nil }
      database += 1
      walk = TableWalk(snapshot.databases[database])
    }
  }
}

/// Sends whole values: those of a snapshot in a full copy, and the present ones of uncertain keys.
final class KeySender {
  /// Present values of keys, which are sent when the log has been read up to `end`.
  private struct Copies {
    /// Keeps the entries alive.
    let snapshot: Snapshot
    let end: Int64
    /// An entry is nil if its key does not exist.
    let items: [(key: MirrorKey, entry: Entry?)]
  }

  /// The records of a snapshot wait in the ledger under the target's names.
  private static let waitingMax: Int = 20_000

  private let context: MirrorContext
  private let ledger: MirrorLedger
  private let servers: TargetServers
  private var copier: KeyCopier = KeyCopier()
  private var walk: SnapshotWalk?
  /// That of the walk's snapshot, until it is committed. No successor would repair the keys of a write that is undone.
  private var uncommitted: HistoryPosition?
  private var copies: Copies?

  init(_ context: MirrorContext, _ ledger: MirrorLedger, _ servers: TargetServers, avoidsRestore: Bool) {
    self.context = context
    self.ledger = ledger
    self.servers = servers
    copier.avoidsRestore = avoidsRestore
  }

  /// Releases the snapshots. Keys that were taken are uncertain again.
  func cancel() {
    let taken: [MirrorKey: MirrorLedger.Generation] = ledger.send()
    for (key, _) in copies?.items ?? [] { if let generation = taken[key] { ledger.fail([key], generation) } }
    for case let snapshot? in [walk.take()?.snapshot, copies.take()?.snapshot] {
      context.withCore { $0.engine.release(snapshot) }
    }
  }

  /// - Parameter entry: that of `TargetKeys.entry`
  private func send(
    _ key: MirrorKey, _ entry: Entry?, _ generation: MirrorLedger.Generation, isOfSnapshot: Bool = false
  ) {
    let role: TargetKeys.Role = context.targetKeys.role(of: key)
    guard let wanted: TargetKeys.Wanted = context.targetKeys.wanted(at: key, role, entry) else {
      return ledger.settle(generation)
    }
    if case .source(let placement) = role {
      if entry != nil, !placement.isIndexed(key.name), !placement.layout.indexes.isEmpty {
        context.note("the id in \(key) has a hash tag, so queries of '\(placement.layout.name)' will fail there")
      }
      for derived in TargetKeys.derived(from: key, entry, placement) { ledger.doubt(derived, generation) }
      if isOfSnapshot, !wanted.exists { return ledger.settle(generation) }
    }
    guard !isOfSnapshot || servers.readyPipeline(for: key.slot) != nil, let (pipeline, isAsking) = servers.route(key)
    else {
      return ledger.fail([key], generation)
    }
    var commands: KeyCopier.Commands = KeyCopier.Commands(isAsking: isAsking)
    var write: PendingWrite = PendingWrite(keys: [key], generation: generation, isCopy: true)
    func run(_ change: RecordWrite) {
      if !pipeline.hasScript { pipeline.ask(BucketScript.loading) { _ in } }
      pipeline.hasScript = true
      commands.add(SlotCommit(records: [change]).call.words())
    }
    do throws(Malformed) {
      switch wanted {
      case .value(let entry?):
        // A record was replaced by something else.
        if case .record(let record) = role { run(RecordWrite(record, .delete)) }
        try copier.copy(key.name, entry, into: &commands)
      case .value(nil): commands.add([Array("DEL".utf8), key.name])
      case .text(let text):
        if case .claim(_, nil, _) = role { write.tellsKeys = true }
        let name: String = write.tellsKeys ? (text == nil ? "GETDEL" : "GETSET") : text == nil ? "DEL" : "SET"
        commands.add([Array(name.utf8), key.name] + (text.map { [$0] } ?? []))
      case .record(let record, let entry):
        if let error = record.error, record.placement.isPartitioned {
          throw Malformed("it \(error.reason), so its partition is unknown")
        }
        let value: [UInt8] = entry?.withStringBytes { Array($0) } ?? []
        run(RecordWrite(record, entry == nil ? .delete : .copy, value, expiry: entry?.expiry.map { .at($0) } ?? .never))
        write.check = .done
        write.tellsKeys = true
      }
    } catch {
      context.note("\(key) cannot be copied: \(error)")
      return ledger.refuse(key, generation)
    }
    pipeline.add(commands, write, database: key.database)
  }

  // MARK: uncertain keys

  /// The log must be read exactly up to here, and `sendCopies` must follow.
  var copiesEnd: Int64? { copies?.end }

  /// Looks up keys whose state in the target is uncertain.
  func takeCopies() {
    guard copies == nil, ledger.uncertainCount > 0 else { return }
    let targetKeys: TargetKeys = context.targetKeys
    guard targetKeys.placements.isEmpty || context.withCore(targetKeys.areIndexesBuilt) else { return }
    let keys: [MirrorKey] = ledger.take(atMost: context.limits.stepKeys / 2) { servers.readyPipeline(for: $0) != nil }
    guard !keys.isEmpty else { return }
    let roles: [TargetKeys.Role] = keys.map { targetKeys.role(of: $0) }
    copies = context.withCore { core in
      let items: [(key: MirrorKey, entry: Entry?)] = zip(keys, roles).map {
        ($0, targetKeys.entry(for: $0, $1, in: core))
      }
      return Copies(snapshot: core.engine.takeSnapshot(), end: core.engine.log.endOffset, items: items)
    }
  }

  func sendCopies() {
    guard let copies = copies.take() else { return }
    let taken: [MirrorKey: MirrorLedger.Generation] = ledger.send()
    for (key, entry) in copies.items { if let generation = taken[key] { send(key, entry, generation) } }
    context.withCore { $0.engine.release(copies.snapshot) }
  }

  // MARK: a full copy

  /// - Parameter cursor: at the snapshot's position
  func begin(_ snapshot: Snapshot, at cursor: LogCursor) {
    uncommitted = HistoryPosition(replid: cursor.replid, offset: cursor.offset)
    ledger.beginPass()
    walk = SnapshotWalk(snapshot)
  }

  /// Returns whether there may be more to send.
  func sendSnapshotPart() -> Bool {
    // While a server is missing, its keys would fill the memory.
    guard let snapshot = walk?.snapshot, servers.areReady || snapshot.keyCount == 0 else { return false }
    guard context.targetKeys.placements.isEmpty || ledger.uncertainCount < Self.waitingMax else { return false }
    if let uncommitted, context.withCore({ $0.hasCommitted(uncommitted) }) != true { return false }
    uncommitted = nil
    for _ in 0..<context.limits.stepKeys {
      guard let (entry, database) = walk?.next() else {
        walk = nil
        context.withCore { $0.engine.release(snapshot) }
        ledger.endPass()
        context.status.phase = .following
        context.log(.notice, "all keys were sent, and changes follow.")
        break
      }
      context.status.keysCopied += 1
      let key: MirrorKey = MirrorKey(Array(entry.keyBytes), database: database)
      if ledger.isOfNode(key), ledger.takesItem(key) { send(key, entry, ledger.generation, isOfSnapshot: true) }
    }
    return true
  }
}
