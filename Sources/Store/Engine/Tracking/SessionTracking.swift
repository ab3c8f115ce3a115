/// The settings of CLIENT TRACKING for a connection. Source:
/// https://redis.io/docs/latest/develop/reference/client-side-caching/
package struct SessionTracking {
  package var isBroadcasting = false
  package var isOptIn = false
  package var isOptOut = false
  /// Excludes the connection's own changes.
  package var isNoLoop = false
  /// The connection that receives the messages; 0 for this one.
  package var redirect: Int64 = 0
  /// The connection at `redirect` has closed.
  package var isRedirectBroken = false
  /// CLIENT CACHING was sent, which reverses OPTIN or OPTOUT for the next command.
  package var isCachingGiven = false
  /// The prefixes of BCAST, sorted.
  package var prefixes: [[UInt8]] = []
  /// Changes by the present command to keys that the connection has cached. The message follows the reply.
  var ownChanges: [TrackingTable.Message] = []

  package init() {}

  /// Whether to remember the keys that the next command reads.
  package var remembers: Bool { !isBroadcasting && !(isOptIn && !isCachingGiven) && !(isOptOut && isCachingGiven) }
}

/// The keys that connections may have cached, and the prefixes that they track.
package struct TrackingTable {
  struct Slot {
    var key: [UInt8]
    /// In ascending order. Closed connections are removed when the key changes.
    var sessions: [Int64]
  }
  struct Prefix {
    var bytes: [UInt8]
    var sessions: [Int64] = []
    /// Keys that have changed since the last message, each with the session that changed it last (0 if it does not
    /// track keys).
    var changed: [[UInt8]: Int64] = [:]
  }
  enum Message {
    case keys([[UInt8]])
    /// A flush has changed all keys.
    case all
  }

  private(set) var slots: [Slot] = []
  private var slotIndexes: [[UInt8]: Int] = [:]
  /// In no order.
  var prefixes: [Prefix] = []
  private var prefixIndexes: [[UInt8]: Int] = [:]
  private(set) var itemCount = 0
  private var keyBytes = 0
  var hasBroadcasts = false

  package var keyCount: Int { slots.count }
  package var items: Int { itemCount }
  package var prefixCount: Int { prefixes.count }
  package var memoryBytes: Int { slots.count * 96 + itemCount * 8 + keyBytes * 2 }

  mutating func remember(_ key: [UInt8], _ session: Int64) {
    if let slotIndex = slotIndexes[key] {
      let index = slots[slotIndex].sessions.partitioningIndex { $0 >= session }
      if index < slots[slotIndex].sessions.count, slots[slotIndex].sessions[index] == session { return }
      slots[slotIndex].sessions.insert(session, at: index)
    } else {
      slotIndexes[key] = slots.count
      slots.append(Slot(key: key, sessions: [session]))
      keyBytes += key.count
    }
    itemCount += 1
  }

  /// Forgets the key, and returns its sessions.
  mutating func forget(_ key: [UInt8]) -> [Int64] {
    guard let slotIndex = slotIndexes.removeValue(forKey: key) else { return [] }
    let sessions = slots[slotIndex].sessions
    itemCount -= sessions.count
    keyBytes -= key.count
    let last = slots.removeLast()
    if slotIndex < slots.count {
      slots[slotIndex] = last
      slotIndexes[last.key] = slotIndex
    }
    return sessions
  }

  mutating func forgetAll() {
    slots = []
    slotIndexes = [:]
    itemCount = 0
    keyBytes = 0
  }

  mutating func add(_ session: Int64, prefix: [UInt8]) {
    if let i = prefixIndexes[prefix] {
      if !prefixes[i].sessions.contains(session) { prefixes[i].sessions.append(session) }
    } else {
      prefixIndexes[prefix] = prefixes.count
      prefixes.append(Prefix(bytes: prefix, sessions: [session]))
    }
  }

  mutating func remove(_ session: Int64, prefix: [UInt8]) {
    guard let i = prefixIndexes[prefix] else { return }
    prefixes[i].sessions.removeAll { $0 == session }
    guard prefixes[i].sessions.isEmpty else { return }
    prefixIndexes[prefix] = nil
    let last = prefixes.removeLast()
    guard i < prefixes.count else { return }
    prefixes[i] = last
    prefixIndexes[last.bytes] = i
  }
}

extension Array {
  /// The first index whose element satisfies `belongsInSecond`. All later elements must satisfy it, too.
  func partitioningIndex(_ belongsInSecond: (Element) -> Bool) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if belongsInSecond(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
