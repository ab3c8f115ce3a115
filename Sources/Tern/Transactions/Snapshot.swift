internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The whole keyspace as it was at one moment. It never changes, whatever is written later. A keyspace takes
/// one in O(1) (``TernKeyspace/snapshot(fileID:line:)``). It can be read from any thread, without the node's lock. Keys
/// that expire later stay in it.
///
/// A snapshot keeps old versions of changed data, so its memory grows with the writes after it was taken. That memory
/// is released in small steps after the last reference is gone.
///
/// All commands that read are available on database 0, and in ``read(database:_:)`` on the other databases. The
/// commands of one snapshot run one at a time. `DUMP`, `MEMORY USAGE` and commands about the server are not available.
public final class Snapshot: Sendable {
  /// The length of the node's log when the snapshot was taken, from which a change feed can continue.
  public var logOffset: Int64 { source.logOffset }
  /// The time when the snapshot was taken, in milliseconds since 1970.
  public var unixMilliseconds: Int64 { source.time }

  /// The node's coder, which converts the program's own types to bytes and back. See ``Node/Configuration/coder``.
  public var coder: any ValueCoder { owner.coder }

  let owner: any SnapshotOwner
  let source: TernEngine.Snapshot
  private let context: SnapshotContext
  private let lock = Mutex(())
  private let holder = Atomic<UInt>(0)
  /// Guarded by `lock`. Created when the first command reads.
  private nonisolated(unsafe) var view: Engine?
  /// Guarded by `lock`. The first error that has discarded a read, such as that of an incomplete index.
  private nonisolated(unsafe) var discardReason: (any Error)?

  init(_ owner: any SnapshotOwner, _ source: TernEngine.Snapshot, _ context: SnapshotContext) {
    self.owner = owner
    self.source = source
    self.context = context
  }

  deinit {
    if let view { owner.readContext.views.giveBack(view.table) }
    owner.release(source)
  }

  /// The number of keys in all databases, including expired ones that had not been removed yet. O(databases).
  public var count: Int { source.keyCount }
  /// The number of the node's databases, including empty ones.
  public var databaseCount: Int { source.databases.count }

  /// Calls `body` with a ``Reader`` of one database of the snapshot. The closure holds the snapshot's lock, not the
  /// node's, so it may call the node. If a closure of the node reads the same snapshot on another thread at the same
  /// time, the two may deadlock.
  ///
  /// - Throws: errors of `body`; ``TernError/Code/noSuchDatabase``; ``TernError/Code/reentrant`` if called inside
  ///   another read of this snapshot.
  public func read<Value>(database: Int = 0, _ body: (borrowing Reader) throws -> Value) throws -> Value {
    let thread = HostThread.current
    guard holder.load(ordering: .relaxed) != thread else { throw Node.reentrant }
    lock._unsafeLock()
    holder.store(thread, ordering: .relaxed)
    defer {
      holder.store(0, ordering: .relaxed)
      lock._unsafeUnlock()
    }
    let engine = viewUnderLock()
    let reader = try Reader(engine, database, coder: owner.coder)
    engine.beginHostTransaction(isUndoable: false)
    defer { engine.commitHostTransaction() }
    let run = ClosureRun(engine)
    return try run.perform {
      defer { discardReason = discardReason ?? run.discardReason }
      return try body(reader)
    }
  }

  /// Throws if a read has met incomplete data or a limit, even if its caller has caught that error.
  func checkReadsWereComplete() throws {
    if let reason: any Error = lock.withLock({ _ in discardReason }) { throw reason }
  }

  private func viewUnderLock() -> Engine {
    if let view { return view }
    let made = Engine(
      viewing: source, context, table: owner.readContext.views.take(owner.readContext.modules),
      monotonicNanoseconds: HostClock.system.monotonicReader)
    view = made
    return made
  }
}

extension Snapshot: KeyspaceReading {
  /// Runs a command that reads, on database 0.
  public func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply {
    try readDatabase0 { db throws(TernError) in try db.execute(request) }
  }

  @_documentation(visibility: internal)
  public func _string<Value: KeyspaceValue>(at key: some KeyspaceBytes, as type: Value.Type) throws(TernError) -> Value?
  {
    try readDatabase0 { db throws(TernError) in try db._string(at: key, as: type) }
  }

  private func readDatabase0<Value>(_ body: (borrowing Reader) throws(TernError) -> Value) throws(TernError) -> Value {
    do { return try read(body) } catch { throw error as? TernError ?? TernError(.other, "\(error)") }
  }
}

/// Command tables for the readers of snapshots. Making one takes a millisecond. Each has its own counters, so two
/// readers cannot share one.
final class SnapshotViews: Sendable {
  private let idle = Mutex<[CommandTable]>([])

  func take(_ modules: NodeModules) -> CommandTable {
    idle.withLock { $0.popLast() } ?? CommandTable(Engine.snapshotCommands(modules.nodeCommands))
  }
  func giveBack(_ table: CommandTable) { idle.withLock { if $0.count < 8 { $0.append(table) } } }
}
