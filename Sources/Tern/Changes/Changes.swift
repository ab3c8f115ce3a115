internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// A change of a key, or of a whole database.
public struct Change: Sendable, Hashable {
  /// The position after this change, to continue from; see ``Node/changes(matching:from:values:)``.
  public let position: ChangePosition
  /// The database that the key lies in, or that the command was sent to.
  public let database: Int
  /// Nil if the command changed a whole database (`FLUSHDB`), two (`SWAPDB`), or all (`FLUSHALL`). `RENAME`, and `MOVE` to another
  /// database, are two changes: one removes the old key, and one adds the new.
  public let key: Bytes?
  /// The command as it stands in the log, with an effect that does not depend on when or where it runs: `SPOP` appears as `SREM`, `EXPIRE`
  /// as `PEXPIREAT`, and an expired key as `DEL`.
  public let command: String
  /// All arguments, including the key.
  public let arguments: [Bytes]
  /// The value before; nil if there was none, or if values were not asked for.
  public internal(set) var oldValue: KeyspaceContent?
  /// The value afterwards; nil if the key is gone, or if values were not asked for.
  public internal(set) var newValue: KeyspaceContent?
  var source: ChangeCoder = ChangeCoder()
}

/// A position in the log, between two changes. It is valid on every node of a cluster that shares the history. To store it, keep its
/// ``description``.
public struct ChangePosition: Hashable, Sendable, Codable, LosslessStringConvertible {
  let log: LogPosition
  /// How many changes of the transaction after `log` have been seen.
  let skipped: Int

  init(log: LogPosition, skipped: Int) {
    self.log = log
    self.skipped = skipped
  }

  /// Parses a ``description``; nil if the text is not valid.
  public init?(_ description: String) {
    let parts = description.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 4, let offset = Int64(parts[1]), let database = Int(parts[2]), let skipped = Int(parts[3]), offset >= 0,
      database >= 0, skipped >= 0
    else { return nil }
    log = LogPosition(replid: String(parts[0]), offset: offset, database: database)
    self.skipped = skipped
  }

  /// `history:offset:database:seen`.
  public var description: String { "\(log.replid):\(log.offset):\(log.database):\(skipped)" }
  /// The number of bytes in the log before this position.
  public var offset: Int64 { log.offset }

  /// Decodes the ``description``. Throws `DecodingError` if it is not valid.
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let position = ChangePosition(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "'\(text)' is not a position of a change feed"))
    }
    self = position
  }

  /// Writes the ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}

extension Node {
  /// Changes of keys, in the order of the log, each exactly once.
  ///
  /// The sequence reads ahead by 64 KB of the log, or to the end of the current transaction. A slow consumer simply reads later. The log is
  /// kept in memory for ``Configuration/changeLogBytes`` before its end. Where the node appends to a file, it is also kept in the files
  /// that the persistence needs, and for `tern-repl-disk-backlog-size` bytes more, across restarts. A consumer that falls further behind
  /// gets ``TernError/Code/tooOld``, as does one whose node took over another history by a full sync: start again with
  /// ``snapshotWithChanges(matching:values:)``. Where writes wait for a quorum, a change is delivered when no failover can undo it, on
  /// followers too. Elsewhere it is delivered as soon as it is applied.
  ///
  /// A follower may not have reached the given position yet, or may not know of the failover that it belongs to. It then waits for
  /// ``Configuration/leaderTimeout`` at most, after which the sequence throws ``TernError/Code/stale``: continue from the same position
  /// later, or on another node.
  ///
  /// The sequence ends when the node stops, and throws `CancellationError` when its task is cancelled. Only one task may use it at a time:
  /// a second one that asks for the next change gets ``TernError/Code/inUse``, and the first is not disturbed.
  ///
  /// - Parameters:
  ///   - pattern: a glob for keys, as in `KEYS`. Changes of whole databases are always delivered.
  ///   - position: a ``Change/position`` from this node, before a restart or not, or from another node of the cluster; nil: start now.
  ///   - values: adds the key's whole value before and after each change. This works only from now on, holds a snapshot and a copy of each
  ///     key that changes, and runs each change a second time: use it for small values and moderate rates.
  /// - Throws: ``TernError/Code/tooOld``, ``TernError/Code/loading``, ``TernError/Code/notRunning``, ``TernError/Code/reentrant``. The
  ///   sequence itself also throws ``TernError/Code/storage`` if a file cannot be read, ``TernError/Code/stale`` and ``TernError/Code/inUse``.
  public func changes(
    matching pattern: some KeyspaceBytes = "*", from position: ChangePosition? = nil, values: Bool = false
  ) throws(TernError) -> Changes {
    if values, position != nil {
      throw TernError(.tooOld, "values of changes before now are not known: ask for them from now on")
    }
    return try openChanges(Bytes(pattern), position, values: values, snapshot: values).changes
  }

  /// A snapshot of the whole keyspace, and all changes after it.
  ///
  /// Like a `.local` read, the snapshot can have writes that are not committed yet. If a failover undoes them, the sequence throws
  /// ``TernError/Code/tooOld`` before its first change, and you start again.
  ///
  /// - Throws: as ``changes(matching:from:values:)``.
  public func snapshotWithChanges(
    matching pattern: some KeyspaceBytes = "*", values: Bool = false
  ) throws(TernError) -> (snapshot: Snapshot, changes: Changes) {
    let (snapshot, changes) = try openChanges(Bytes(pattern), nil, values: values, snapshot: true)
    guard let snapshot else { throw Self.notRunning }
    return (snapshot, changes)
  }

  private func openChanges(
    _ pattern: Bytes, _ position: ChangePosition?, values: Bool, snapshot: Bool
  ) throws(TernError) -> (snapshot: Snapshot?, changes: Changes) {
    closures.obstacles.noteChangeFeed()
    let opened = try enterCoreTyped { (core) throws(TernError) in
      let place: (feed: Int?, start: LogPosition)
      if let feed = core.openFeed(from: position?.log, now: core.now) {
        place = (feed.id, feed.start)
      } else if let start = position?.log, core.mayComeTo(start) {
        place = (nil, start)
      } else {
        throw Self.tooOld(position?.log)
      }
      return (place, snapshot ? (core.engine.takeSnapshot(), core.engine.snapshotContext) : nil)
    }
    if position == nil { commands.commits.state.openOutcomes.add() }
    let taken = opened.1.map { Snapshot(self, $0.0, $0.1) }
    let reader = ChangeReader(
      self, feed: opened.0.feed, start: opened.0.start, skip: position?.skipped ?? 0, pattern: pattern == "*" ? nil : pattern.array,
      base: values ? taken : nil)
    return (taken, Changes(reader: reader))
  }

  private static func tooOld(_ position: LogPosition?) -> TernError {
    let place = position.map { "\($0.replid):\($0.offset)" } ?? "its own end"
    return TernError(.tooOld, "the log does not contain \(place), or no longer does: start from a snapshot")
  }

  /// Starts a feed at a position that this follower has not reached yet. Nil if the node stops.
  fileprivate func awaitFeed(from start: LogPosition) async throws -> Int? {
    let end = clock.after(leaderTimeout)
    var start = start
    var unknownSince: ContinuousClock.Instant?
    while host.isServing {
      try Task.checkCancellation()
      let signal = WakeSignal()
      let core = host.enterCore()
      let feed = core.openFeed(from: start, now: core.now)?.id
      let mayCome = feed == nil && core.mayComeTo(start)
      let isNamed = core.position.replid == start.replid
      if mayCome, isNamed { core.program.positions.awaitMovement { signal.set() } }
      host.exitCore()
      if let feed { return feed }
      guard mayCome else { throw Self.tooOld(start) }
      guard clock.now < end else {
        throw TernError(.stale, "this node has not reached \(start.replid):\(start.offset) within \(leaderTimeout)")
      }
      if isNamed {
        await movement(signal)
      } else {
        if let name = try await presentName(of: start, until: end) {
          start.replid = name
          unknownSince = nil
        } else {
          // The leader may not know this history because it belongs to a newer leader that neither node has heard of.
          let since = unknownSince ?? clock.now
          guard clock.now - since < Self.unheardFailoverMax else { throw Self.tooOld(start) }
          unknownSince = since
        }
        try await clock.sleep(for: .milliseconds(10))
      }
    }
    return nil
  }

  /// The time in which sentinels inform a node of a failover.
  private static let unheardFailoverMax = Duration.seconds(2)

  /// The leader's name for the history of that position: only the leader knows how much it shares with a former one. Nil if it does not
  /// know the name.
  private func presentName(of place: LogPosition, until end: ContinuousClock.Instant) async throws -> String? {
    let sight: LeaderSight
    do {
      sight = try await LeaderSight(askingFrom: self, within: end - clock.now)
    } catch let error as TernError
      where error.code == .unavailable || error.code == .notRunning || error.code == .loading || NotLeading.isSaid(by: error.message)
    {
      // The caller checks the time that is left, and whether the node still runs.
      return place.replid
    }
    if let former = sight.former, former.replid == place.replid, place.offset <= former.offset { return sight.position.replid }
    return place.replid == sight.position.replid ? place.replid : nil
  }
}

/// See ``Node/changes(matching:from:values:)``.
public struct Changes: AsyncSequence, Sendable {
  /// The elements are changes.
  public typealias Element = Change
  /// ``TernError``, or `CancellationError`.
  public typealias Failure = any Error

  let reader: ChangeReader

  /// All iterators of one sequence share its position. Using two at the same time throws ``TernError/Code/inUse``.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(reader: reader) }

  /// Delivers one change after the other.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let reader: ChangeReader

    /// The next change; nil when the node has stopped.
    public mutating func next() async throws -> Change? { try await reader.next() }

    /// As ``next()``, isolated to the caller's actor.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Change? { try await reader.next() }
  }
}

/// Reads chunks of the log for one feed, and decodes them outside of the node's lock.
final class ChangeReader: Sendable {
  private struct State {
    /// Nil until the node has reached `start`.
    var feed: Int?
    var decoder: ChangeDecoder
    var ready: [Change] = []
    var next = 0
    var shadow: ShadowKeyspace?
    var failure: TernError?
    /// A call of `next` is reading the log, or waiting for it to grow.
    var isReading = false
  }

  private let node: Node
  private let start: LogPosition
  private let state: Mutex<State>
  private static let chunkBytes = 64 << 10

  init(_ node: Node, feed: Int?, start: LogPosition, skip: Int, pattern: [UInt8]?, base: Snapshot?) {
    self.node = node
    self.start = start
    let table = node.host.commandTable
    let decoder = ChangeDecoder(table: table, start: start, skip: skip, pattern: pattern)
    state = Mutex(State(feed: feed, decoder: decoder, shadow: base.map { ShadowKeyspace($0) }))
  }

  deinit {
    guard let feed = state.withLock({ $0.feed }) else { return }
    node.host.soon { $0.closeFeed(feed) }
  }

  func next() async throws -> Change? {
    try Task.checkCancellation()
    // The feed may be older than the mirror.
    node.closures.obstacles.noteChangeFeed()
    if let change = try takeReady(orBegins: true) { return change }
    defer { state.withLock { $0.isReading = false } }
    guard let feed = try await begunFeed() else { return nil }
    while true {
      guard node.host.isServing else { return nil }
      guard !node.host.isInUse(by: HostThread.current) else { throw Node.reentrant }
      node.closures.obstacles.noteChangeFeed()
      // A command longer than a chunk is read in few steps.
      let limit = state.withLock { max(Self.chunkBytes, $0.decoder.bufferedByteCount) }
      let read = try await node.whenUnlocked { node.host.withCore { core in core.readFeed(feed, limit: limit) } }
      switch read {
      case .bytes(let bytes, let end, let replid): try decode(bytes, end: end, replid: replid)
      case .disk(let offset, let limit): try await readFile(feed, from: offset, limit: limit)
      case .tooOld: throw fail(Self.tooSlow)
      case .nothing: try await waitForMore(feed)
      }
      try Task.checkCancellation()
      if let change = try takeReady(orBegins: false) { return change }
    }
  }

  private func begunFeed() async throws -> Int? {
    if let feed = state.withLock({ $0.feed }) { return feed }
    guard !node.host.isInUse(by: HostThread.current) else { throw Node.reentrant }
    let feed = try await node.awaitFeed(from: start)
    state.withLock { $0.feed = feed }
    return feed
  }

  private static let inUse = TernError(.inUse, "another task is already waiting for the next change: each task needs its own feed")

  private static let tooSlow = TernError(
    .tooOld, "the log no longer contains this consumer's position, as it was too slow or the data were replaced: start from a snapshot")

  /// The log in memory no longer reaches back to this position.
  private func readFile(_ feed: Int, from offset: Int64, limit: Int) async throws {
    let bytes: [UInt8]?
    do {
      bytes = try await node.host.readLogFile(from: offset, limit: limit)
    } catch {
      throw TernError(.storage, "offset \(offset) cannot be read from the append only file: \(error)")
    }
    guard node.host.isServing else { return }
    guard let bytes else { throw fail(Self.tooSlow) }
    // The file lags behind the log for a moment.
    guard !bytes.isEmpty else { return try await node.clock.sleep(for: .milliseconds(5)) }
    let replid = try await node.whenUnlocked {
      node.host.withCore { core in core.feedTookFromDisk(feed, from: offset, count: bytes.count) }
    }
    guard let replid else { throw fail(Self.tooSlow) }
    try decode(bytes, end: offset + Int64(bytes.count), replid: replid)
  }

  /// - Parameter orBegins: if nothing is ready, the caller becomes the one that reads
  private func takeReady(orBegins: Bool) throws(TernError) -> Change? {
    let (change, failure) = state.withLock { state -> (Change?, TernError?) in
      if orBegins, state.isReading { return (nil, Self.inUse) }
      if state.next < state.ready.count {
        state.next += 1
        return (state.ready[state.next - 1], nil)
      }
      if orBegins, state.failure == nil { state.isReading = true }
      return (nil, state.failure)
    }
    if let failure { throw failure }
    return change
  }

  private func fail(_ error: TernError) -> TernError {
    state.withLock { $0.failure = error }
    return error
  }

  private func decode(_ bytes: [UInt8], end: Int64, replid: String) throws(TernError) {
    let failure = state.withLock { state -> TernError? in
      state.ready.removeAll(keepingCapacity: true)
      state.next = 0
      do throws(TernError) {
        var ready: [Change] = []
        let shadow = state.shadow
        // In place, as it may hold many megabytes of an incomplete command.
        try state.decoder.decode(bytes, end: end, replid: replid, shadow: shadow) { ready.append($0) }
        if shadow != nil { for index in ready.indices { ready[index].source.coder = node.coder } }
        state.ready = ready
        return nil
      } catch {
        state.failure = error
        return error
      }
    }
    if let failure { throw failure }
  }

  private func waitForMore(_ feed: Int) async throws {
    let signal = WakeSignal()
    guard let waiter = node.waiters.add({ _ in signal.set() }) else { return }
    defer { node.waiters.remove(waiter) }
    try await node.whenUnlocked { node.host.withCore { core in core.awaitFeed(feed) { signal.set() } } }
    try await withTaskCancellationHandler {
      await signal.wait()
      try Task.checkCancellation()
    } onCancel: {
      signal.set()
    }
  }
}
