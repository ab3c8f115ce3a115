internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The data of a node that runs alone, with calls that need no task. ``Node/standalone()`` returns it. See
/// <doc:SingleNode>.
///
/// ```swift
/// let db = try node.standalone()
/// try db.increment("visits")
/// ```
///
/// Each call is a transaction of its own on database 0, and runs on the caller's thread. All commands are available,
/// under the names that valkey-swift uses. With a directory, a write blocks its thread until it is synced, unless
/// ``Node/Configuration/persistence`` asks for less.
///
/// Calls throw ``TernError/Code/refused`` once the node is no longer alone, because a failover could then undo their
/// writes, and their reads could be stale. ``Node/keyspace`` works in every layout.
///
/// `get`, `withBytes`, `exists`, `hget`, `zscore` and `contains` run in parallel, as long as writes and requests of
/// clients are rare and the eviction policy is not LFU. Writes run one at a time, so more threads do not make them
/// faster.
public final class StandaloneKeyspace: Sendable {
  let node: Node
  /// The node's own, which saves each call an indirection.
  let host: NodeHost
  let obstacles: ObstacleNotes
  /// What calls check to find out that the node is no longer alone.
  private let ties: ClusterTies

  init(_ node: Node, ties: ClusterTies) {
    self.node = node
    host = node.host
    obstacles = node.closures.obstacles
    self.ties = ties
  }

  /// The coder that converts values of the program's own types to bytes and back: ``Node/Configuration/coder``.
  public var coder: any ValueCoder { node.coder }

  @inline(__always)
  func checkAlone() throws(TernError) { if !ties.isAlone { throw refusal() } }

  @inline(never)
  private func refusal() -> TernError {
    let reason: String =
      switch ties.current {
      case .member?: "is a member of a cluster"
      case .sentinels?: "is watched by sentinels"
      // Only a replica's tie can have ended since the check.
      case .replica?, nil: "is a replica"
      }
    return TernError(.refused, "this node \(reason), so synchronous calls could be wrong: use node.keyspace")
  }

  // MARK: closures

  /// Runs `body` on one consistent state, on the caller's thread, and returns its result. O(1) plus the time of `body`.
  /// The read uses a snapshot, so it delays no writer.
  ///
  /// - Throws: errors of `body`; ``TernError/Code/refused``, ``TernError/Code/loading``,
  ///   ``TernError/Code/noSuchDatabase``, ``TernError/Code/notRunning``, ``TernError/Code/reentrant``.
  @inlinable
  public func read<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Reader) throws -> Value
  ) throws -> Value {
    var value: Value?
    try enterReading(database, fileID, line) { value = try body($0) }
    return try Node.result(value)
  }

  /// Runs `body` as one transaction, on the caller's thread: clients, replicas and the log see all of its changes or
  /// none. If `body` throws, everything is undone and the log does not grow. Being able to undo costs a copy of the
  /// path to each key that `body` changes.
  ///
  /// - Parameter body: runs once, under the node's lock, which connections need too. Keep it short.
  /// - Throws: errors of `body`; ``TernError/Code/refused``, ``TernError/Code/loading``,
  ///   ``TernError/Code/noSuchDatabase``, ``TernError/Code/notRunning``, ``TernError/Code/reentrant``.
  @inlinable
  @discardableResult
  public func write<Value>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Value
  ) throws -> Value {
    var value: Value?
    try enterWriting(database, fileID, line) { value = try body($0) }
    return try Node.result(value)
  }

  /// `read` without its type.
  @usableFromInline
  func enterReading(
    _ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Reader) throws -> Void
  ) throws {
    try checkAlone()
    try node.check(HostThread.current)
    var target = ReadTarget(database: database, site: CallSite(fileID, line))
    target.isAwaited = false
    try node.reads.readNow(target, body)
  }

  /// `write` without its type.
  @usableFromInline
  func enterWriting(
    _ database: Int, _ fileID: StaticString, _ line: UInt, _ body: (borrowing Writer) throws -> Void
  ) throws {
    try checkAlone()
    let site = CallSite(fileID, line)
    try node.enter(writes: true, isUndoable: true, at: site) { engine in
      try node.closures.checkingOwnData("write", site) { tracker in
        let writer = try Writer(engine, database, coder: node.coder, tracker: tracker)
        try ClosureRun(engine).perform { try body(writer) }
      }
    }
  }
}

extension Node {
  /// Returns this node's data with synchronous calls, for a node that runs alone. Plain replicas may follow it.
  ///
  /// - Throws: ``TernError/Code/refused`` on a member of a cluster, a replica, or a primary that sentinels watch.
  public func standalone() throws(TernError) -> StandaloneKeyspace {
    let data = StandaloneKeyspace(self, ties: ties)
    try data.checkAlone()
    return data
  }

  /// The same calls in any layout. They read this node's own data, and do not wait for a quorum. Tests use them to see
  /// a follower's lag, or to make a write that is not committed.
  package var localData: StandaloneKeyspace { StandaloneKeyspace(self, ties: .never) }
}
