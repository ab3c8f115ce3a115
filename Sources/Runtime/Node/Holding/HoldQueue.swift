internal import TernEngine

/// The outcome of a write by the embedding program that waited for durability.
package enum WriteOutcome: Hashable, Sendable {
  case durable
  /// It was applied here but may not survive. The text begins with an error code.
  case uncertain(String)
}

/// Entries that wait for the log to become durable, ordered by offset and so by time. The next one is always in front,
/// whatever the number of entries.
struct HoldQueue {
  enum Item {
    case output(Session, HeldOutput.Part)
    case write((WriteOutcome) -> Void)
    case done
  }

  struct Entry {
    var item: Item
    let offset: Int64
    /// Milliseconds of the steady clock.
    let since: Int64
  }

  private var entries: [Entry] = []
  private var first = 0
  /// Entries before this one have expired.
  private var nextToExpire = 0

  var isEmpty: Bool { first == entries.count }
  var count: Int { entries.count - first }

  mutating func append(_ item: Item, offset: Int64, since: Int64) {
    // The search for the first one relies on this order.
    entries.append(Entry(item: item, offset: max(offset, entries.last?.offset ?? offset), since: since))
  }

  /// When the entry that `next` would return began to wait.
  func start(upTo offset: Int64) -> Int64? {
    first < entries.count && entries[first].offset <= offset ? entries[first].since : nil
  }

  /// The next entry that depends on nothing after `offset`.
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

  /// The next entry that has waited since `time` or longer. Output stays in the queue, as its push messages may still
  /// be waiting.
  mutating func nextExpired(_ time: Int64) -> Item? {
    nextToExpire = max(nextToExpire, first)
    guard nextToExpire < entries.count, entries[nextToExpire].since <= time else { return nil }
    let item = entries[nextToExpire].item
    if case .write = item { entries[nextToExpire].item = .done }
    nextToExpire += 1
    return item
  }

  /// When the next entry to expire began to wait.
  var oldest: Int64? {
    let index = max(nextToExpire, first)
    return index < entries.count ? entries[index].since : nil
  }

  mutating func removeAll() -> [Item] {
    defer { self = HoldQueue() }
    return entries[first...].map(\.item)
  }
}
