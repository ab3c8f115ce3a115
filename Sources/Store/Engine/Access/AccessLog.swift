/// The refusals that ACL LOG shows.
package struct AccessLog {
  package enum Reason: String, Sendable {
    case command, key, channel, auth
  }

  package enum Context: String {
    case toplevel, multi, lua
  }

  package struct Entry {
    package let id: Int64
    package var count = 1
    package let reason: Reason
    package let context: Context
    /// The command, the key or the channel. For a failed login, the command that requested it.
    package let object: [UInt8]
    package let user: [UInt8]
    package var client: String
    /// Milliseconds since 1970.
    package let createdAt: Int64
    package var updatedAt: Int64
  }

  /// The latest one comes first.
  package private(set) var entries: [Entry] = []
  private var nextID: Int64 = 0
  /// `acllog-max-len`.
  package var lengthMax = 128 { didSet { trim() } }

  /// The same refusal within a minute increments a counter instead of adding an entry.
  private static let groupMilliseconds: Int64 = 60_000
  /// The number of recent entries to compare with.
  private static let searchedEntries = 10

  mutating func add(_ reason: Reason, _ context: Context, object: [UInt8], user: [UInt8], client: String, now: Int64) {
    let equal = entries.prefix(Self.searchedEntries).firstIndex {
      $0.reason == reason && $0.context == context && $0.object == object && $0.user == user
        && abs(now - $0.updatedAt) <= Self.groupMilliseconds
    }
    if let equal {
      var entry = entries.remove(at: equal)
      entry.count += 1
      entry.client = client
      entry.updatedAt = now
      return entries.insert(entry, at: 0)
    }
    let entry = Entry(
      id: nextID, reason: reason, context: context, object: object, user: user, client: client, createdAt: now,
      updatedAt: now)
    nextID += 1
    entries.insert(entry, at: 0)
    trim()
  }

  private mutating func trim() { entries.removeLast(max(0, entries.count - max(0, lengthMax))) }

  package mutating func reset() { entries = [] }
}
