internal import Synchronization
package import TernEngine

/// `WITHCURSOR [COUNT count] [MAXIDLE milliseconds]`
package struct CursorOptions: Sendable {
  package static let idleMillisecondsMax: Int = 300_000

  package var count: Int = 1000
  package var idleMilliseconds: Int = idleMillisecondsMax

  package init() {}
}

/// The open cursors of a node.
///
/// `now` is in milliseconds. Each call that gets it frees the cursors that have been idle for too long.
package final class Cursors: Sendable {
  package struct Owner: Sendable {
    let index: [UInt8]
    /// Those of the index.
    package let prefixes: [[UInt8]]
    let user: [UInt8]?

    package init(index: [UInt8], prefixes: [[UInt8]], user: [UInt8]?) {
      self.index = index
      self.prefixes = prefixes
      self.user = user
    }
  }

  package enum Rows: Sendable {
    /// Their source keeps a snapshot.
    case pending(PendingRows)
    /// Of a command that could not keep one, as in a transaction.
    case read(RowTable)

    fileprivate var size: (count: Int, bytes: Int) {
      switch self {
      case .pending(let rows): (rows.count, rows.bytes)
      case .read(let table): (table.rows.count, table.bytes)
      }
    }

    fileprivate func page(_ range: Range<Int>, _ limit: WorkLimit) throws(CommandError) -> RowTable {
      switch self {
      case .pending(let rows): try rows.table(limit, range: range)
      case .read(let table): RowTable(rows: Array(table.rows[range]), total: table.total)
      }
    }
  }

  private struct Cursor {
    let rows: Rows
    let owner: Owner
    var options: CursorOptions
    var id: Int64 = 0
    var position: Int = 0
    var lastUse: Int64

    /// As in RediSearch, only a page that is not full is the last. After an error, the position is unchanged.
    mutating func nextPage(_ limit: WorkLimit) throws(CommandError) -> (table: RowTable, isLast: Bool) {
      let count: Int = min(max(1, options.count), rows.size.count - position)
      let table: RowTable = try rows.page(position..<position + count, limit)
      position += count
      return (table, count < max(1, options.count))
    }
  }

  private struct State {
    /// Oldest first.
    var cursors: [Cursor] = []
    /// See `limit`.
    var share: Int = .max

    var bytes: Int { cursors.reduce(0) { $0 + $1.rows.size.bytes } }
  }

  private let state: Mutex<State> = Mutex(State())
  package let countMax: Int
  private let bytesMax: Int

  package init(countMax: Int = 1024, bytesMax: Int = 512 << 20) {
    (self.countMax, self.bytesMax) = (countMax, bytesMax)
  }

  /// Writes the first page.
  ///
  /// - Parameter seed: random, so that the cursor's id means nothing to another node, or after a restart
  package func open(
    _ rows: Rows, _ options: CursorOptions, for owner: Owner, seed: UInt64, now: Int64, _ limit: WorkLimit,
    reply: ReplyBuffer
  ) throws(CommandError) {
    var cursor: Cursor = Cursor(rows: rows, owner: owner, options: options, lastUse: now)
    let (table, isLast) = try cursor.nextPage(limit)
    if !isLast {
      expire(now: now)
      cursor.id = try state.withLock { (state: inout State) throws(CommandError) -> Int64 in
        guard state.cursors.count < countMax else {
          throw CommandError("Too many cursors allocated: the limit is \(countMax)")
        }
        guard state.bytes + rows.size.bytes <= min(bytesMax, state.share) else {
          throw CommandError(
            "Too many cursors allocated: their rows would take more than \(min(bytesMax, state.share)) bytes")
        }
        var random: SplitMix64 = SplitMix64(seed: seed)
        while cursor.id == 0 || state.cursors.contains(where: { $0.id == cursor.id }) {
          // 53 bits, as some clients read integers as doubles.
          cursor.id = Int64(random.next() >> 11)
        }
        state.cursors.append(cursor)
        return cursor.id
      }
    }
    Self.write(table, id: cursor.id, to: reply)
  }

  /// Writes the next page. A `count` also applies to the pages after it.
  package func read(_ id: Int64, count: Int?, user: [UInt8]?, now: Int64, reply: ReplyBuffer) throws(CommandError) {
    expire(now: now)
    let (table, isLast) = try state.withLock { (state: inout State) throws(CommandError) -> (RowTable, Bool) in
      guard let i: Int = state.cursors.firstIndex(where: { $0.id == id && $0.owner.user == user }) else {
        throw CommandError("Cursor not found")
      }
      if let count, count > 0 { state.cursors[i].options.count = count }
      state.cursors[i].lastUse = now
      return try state.cursors[i].nextPage(WorkLimit())
    }
    if isLast { _ = remove(id, user: user) }
    Self.write(table, id: isLast ? 0 : id, to: reply)
  }

  package func owner(of id: Int64) -> Owner? { state.withLock { $0.cursors.first { $0.id == id }?.owner } }

  /// Limits the rows of all cursors to `share` bytes, and returns how many they have. If they exceed that together with
  /// what snapshots keep, the oldest cursor that has a snapshot is closed.
  package func limit(to share: Int, snapshotBytes: Int) -> Int {
    let excess: Int64? = state.withLock { state in
      state.share = share
      guard state.bytes + snapshotBytes > share else { return nil }
      return state.cursors.first { if case .pending = $0.rows { true } else { false } }?.id
    }
    if let excess { _ = remove { $0.id == excess } }
    return state.withLock { $0.bytes }
  }

  package func remove(_ id: Int64, user: [UInt8]?) -> Bool { remove { $0.id == id && $0.owner.user == user } }

  package func removeAll(of index: [UInt8]) { _ = remove { $0.owner.index == index } }

  /// - Parameter index: nil for all
  package func count(of index: [UInt8]?, now: Int64) -> Int {
    expire(now: now)
    return state.withLock { $0.cursors.count { index == nil || $0.owner.index == index } }
  }

  package func expire(now: Int64) { _ = remove { now &- $0.lastUse > $0.options.idleMilliseconds } }

  /// The rows are freed after the lock is released.
  @inline(never)
  private func remove(where condition: (Cursor) -> Bool) -> Bool {
    let removed: [Cursor] = state.withLock { state in
      let removed: [Cursor] = state.cursors.filter(condition)
      if !removed.isEmpty { state.cursors.removeAll(where: condition) }
      return removed
    }
    return !removed.isEmpty
  }

  private static func write(_ table: RowTable, id: Int64, to reply: ReplyBuffer) {
    reply.array(2)
    table.write(to: reply)
    reply.integer(id)
  }
}
