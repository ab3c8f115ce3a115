internal import TernEngine

/// The outcome of a write for whose durability the embedding program has waited.
package enum WriteOutcome: Hashable, Sendable {
  case durable
  /// The write was applied on this node, but may not survive a failure. The text is an error message that begins with
  /// an error code, such as UNCERTAIN.
  case uncertain(String)
}

/// A FIFO queue of replies and completions that wait until the log is durable up to some offset.
///
/// The entries are ordered both by offset and by the time at which they began to wait. The next entry to release or
/// expire is therefore found in constant time, however long the queue is.
struct HoldQueue {
  enum Item {
    /// A part of a session's held output.
    case output(Session, HeldOutput.Part)
    /// A completion that waits for the outcome, usually on behalf of the embedding program.
    case write((WriteOutcome) -> Void)
    /// An entry that has already been handled.
    case done
  }

  struct Entry {
    var item: Item
    let offset: Int64
    /// When the entry began to wait, in milliseconds of the steady clock.
    let since: Int64
  }

  private var entries: [Entry] = []
  /// The index of the front of the queue. Earlier entries have been released, and are removed in bulk later.
  private var first: Int = 0
  /// The index of the first entry that `nextExpired` has not returned yet. All earlier entries have timed out.
  private var nextToExpire: Int = 0

  var isEmpty: Bool { first == entries.count }
  var count: Int { entries.count - first }

  mutating func append(_ item: Item, offset: Int64, since: Int64) {
    // The offset is raised to that of the previous entry if necessary, because `next` looks only at the front of the
    // queue.
    entries.append(Entry(item: item, offset: max(offset, entries.last?.offset ?? offset), since: since))
  }

  /// Returns when the first entry began to wait, or nil if `next(upTo:)` would not release that entry at `offset`.
  func start(upTo offset: Int64) -> Int64? {
    first < entries.count && entries[first].offset <= offset ? entries[first].since : nil
  }

  /// Removes and returns the first item, provided that it depends on no part of the log after `offset`.
  mutating func next(upTo offset: Int64) -> Item? {
    guard first < entries.count, entries[first].offset <= offset else { return nil }
    defer {
      entries[first].item = .done
      first += 1
      if first == entries.count {
        entries.removeAll(keepingCapacity: entries.count < 1024)
        first = 0
        nextToExpire = 0
      } else if first > 4096, first > entries.count / 2 {
        entries.removeFirst(first)
        nextToExpire = max(0, nextToExpire - first)
        first = 0
      }
    }
    return entries[first].item
  }

  /// Returns the next item that began to wait at or before `time`. An output item also stays in the queue, because its
  /// push messages do not time out and must still be released later.
  mutating func nextExpired(_ time: Int64) -> Item? {
    nextToExpire = max(nextToExpire, first)
    guard nextToExpire < entries.count, entries[nextToExpire].since <= time else { return nil }
    let item: Item = entries[nextToExpire].item
    if case .write = item { entries[nextToExpire].item = .done }
    nextToExpire += 1
    return item
  }

  /// When the oldest entry that has not timed out began to wait, or nil if there is no such entry.
  var oldest: Int64? {
    let index: Int = max(nextToExpire, first)
    return index < entries.count ? entries[index].since : nil
  }

  mutating func removeAll() -> [Item] {
    defer { self = HoldQueue() }
    return entries[first...].map(\.item)
  }
}
