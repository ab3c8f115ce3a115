internal import Synchronization
package import TernEngine

/// `WITHCURSOR [COUNT count] [MAXIDLE milliseconds]`
package struct CursorOptions: Sendable {
  package static let idleMillisecondsMax: Int = 300_000

  package var count: Int = 1000
  package var idleMilliseconds: Int = idleMillisecondsMax

  package init() {}
}

/// The open cursors of a node. Each holds the complete result of its aggregation, so it needs no snapshot.
///
/// `now` is in milliseconds. Each call that gets it frees the cursors that have been idle for too long.
package final class Cursors: Sendable {
  private struct Cursor {
    let table: RowTable
    let index: [UInt8]
    let user: [UInt8]?
    var options: CursorOptions
    var id: Int64 = 0
    var position: Int = 0
    var lastUse: Int64

    /// As in RediSearch, only a page that is not full is the last.
    mutating func nextPage() -> (rows: Range<Int>, isLast: Bool) {
      let count: Int = min(max(1, options.count), table.rows.count - position)
      position += count
      return (position - count..<position, count < max(1, options.count))
    }
  }

  private struct State {
    var cursors: [Cursor] = []
  }

  private let state: Mutex<State> = Mutex(State())
  package let countMax: Int
  private let bytesMax: Int

  package init(countMax: Int = 1024, bytesMax: Int = 512 << 20) { (self.countMax, self.bytesMax) = (countMax, bytesMax) }

  /// Writes the first page.
  ///
  /// - Parameter seed: random, so that the cursor's id means nothing to another node, or after a restart
  package func open(
    _ table: RowTable, _ options: CursorOptions, index: [UInt8], user: [UInt8]?, seed: UInt64, now: Int64, reply: ReplyBuffer
  ) throws(CommandError) {
    var cursor: Cursor = Cursor(table: table, index: index, user: user, options: options, lastUse: now)
    let (rows, isLast) = cursor.nextPage()
    if !isLast {
      expire(now: now)
      cursor.id = try state.withLock { (state: inout State) throws(CommandError) -> Int64 in
        guard state.cursors.count < countMax else { throw CommandError("Too many cursors allocated: the limit is \(countMax)") }
        guard state.cursors.reduce(table.bytes, { $0 + $1.table.bytes }) <= bytesMax else {
          throw CommandError("Too many cursors allocated: their rows would take more than \(bytesMax) bytes")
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
    Self.write(rows, of: table, id: cursor.id, to: reply)
  }

  /// Writes the next page. A `count` also applies to the pages after it.
  package func read(_ id: Int64, count: Int?, user: [UInt8]?, now: Int64, reply: ReplyBuffer) throws(CommandError) {
    expire(now: now)
    let page: (table: RowTable, rows: Range<Int>, isLast: Bool)? = state.withLock { state in
      guard let i: Int = state.cursors.firstIndex(where: { $0.id == id && $0.user == user }) else { return nil }
      if let count, count > 0 { state.cursors[i].options.count = count }
      state.cursors[i].lastUse = now
      let (rows, isLast) = state.cursors[i].nextPage()
      return (isLast ? state.cursors.remove(at: i).table : state.cursors[i].table, rows, isLast)
    }
    guard let page else { throw CommandError("Cursor not found") }
    Self.write(page.rows, of: page.table, id: page.isLast ? 0 : id, to: reply)
  }

  package func remove(_ id: Int64, user: [UInt8]?) -> Bool { remove { $0.id == id && $0.user == user } }

  package func removeAll(of index: [UInt8]) { _ = remove { $0.index == index } }

  /// - Parameter index: nil for all
  package func count(of index: [UInt8]?, now: Int64) -> Int {
    expire(now: now)
    return state.withLock { $0.cursors.count { index == nil || $0.index == index } }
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

  private static func write(_ rows: Range<Int>, of table: RowTable, id: Int64, to reply: ReplyBuffer) {
    reply.array(2)
    table.write(rows, to: reply)
    reply.integer(id)
  }
}
