internal import TernEngine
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

  private let context: MirrorContext
  private let ledger: MirrorLedger
  private let servers: TargetServers
  private var copier: KeyCopier = KeyCopier()
  private var walk: SnapshotWalk?
  private var copies: Copies?

  init(_ context: MirrorContext, _ ledger: MirrorLedger, _ servers: TargetServers, avoidsRestore: Bool) {
    self.context = context
    self.ledger = ledger
    self.servers = servers
    copier.avoidsRestore = avoidsRestore
  }

  /// Releases the snapshots. Keys that were taken are uncertain again.
  func cancel() {
    let taken: [MirrorKey: Int] = ledger.send()
    for (key, _) in copies?.items ?? [] { if let generation = taken[key] { ledger.fail([key], generation) } }
    for case let snapshot? in [walk.take()?.snapshot, copies.take()?.snapshot] { context.withCore { $0.engine.release(snapshot) } }
  }

  private func send(_ key: MirrorKey, _ entry: Entry?, _ generation: Int) {
    guard let (pipeline, isAsking) = servers.route(key) else { return ledger.fail([key], generation) }
    var commands: KeyCopier.Commands = KeyCopier.Commands(isAsking: isAsking)
    if let entry {
      do throws(Malformed) { try copier.copy(key.name, entry, into: &commands) } catch {
        context.note("\(key) cannot be copied: \(error)")
        return ledger.refuse(key, generation)
      }
    } else {
      commands.add([Array("DEL".utf8), key.name])
    }
    pipeline.add(commands, PendingWrite(keys: [key], generation: generation, isCopy: true), database: key.database)
  }

  // MARK: uncertain keys

  /// The log must be read exactly up to here, and `sendCopies` must follow.
  var copiesEnd: Int64? { copies?.end }

  /// Looks up keys whose state in the target is uncertain.
  func takeCopies() {
    guard copies == nil, ledger.uncertainCount > 0 else { return }
    let keys: [MirrorKey] = ledger.take(atMost: context.limits.stepKeys / 2) { servers.readyPipeline(for: $0) != nil }
    guard !keys.isEmpty else { return }
    copies = context.withCore { core in
      Copies(snapshot: core.engine.takeSnapshot(), end: core.engine.log.endOffset, items: keys.map { ($0, $0.entry(in: core)) })
    }
  }

  func sendCopies() {
    guard let copies = copies.take() else { return }
    let taken: [MirrorKey: Int] = ledger.send()
    for (key, entry) in copies.items { if let generation = taken[key] { send(key, entry, generation) } }
    context.withCore { $0.engine.release(copies.snapshot) }
  }

  // MARK: a full copy

  /// - Parameter snapshot: taken at the position of the log that is read next
  func begin(_ snapshot: Snapshot) {
    ledger.beginPass()
    walk = SnapshotWalk(snapshot)
  }

  /// Returns whether there may be more to send.
  func sendSnapshotPart() -> Bool {
    // While a server is missing, its keys would fill the memory.
    guard let snapshot = walk?.snapshot, servers.areReady || snapshot.keyCount == 0 else { return false }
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
      guard key.name != NodeCore.relocationKey, ledger.takesItem(key) else { continue }
      if servers.readyPipeline(for: key.slot) == nil { ledger.fail([key], ledger.generation) } else { send(key, entry, ledger.generation) }
    }
    return true
  }
}
