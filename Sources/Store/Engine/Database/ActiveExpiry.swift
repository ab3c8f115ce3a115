/// Removes expired keys that no command touches.
///
/// A primary walks its tables. A replica waits for its primary's DEL, except for keys that its own clients have set
/// (`replica-read-only no`): the primary does not know these, so they are listed here.
final class ActiveExpiry {
  private struct LocalKey: Hashable {
    var database: Int
    var name: [UInt8]
  }

  private let databases: Databases
  /// Where the walk continues.
  @exclusivity(unchecked) var cursor: (database: Int, position: UInt64) = (0, 0)
  /// Ms since 1970. If a key's time differs, the primary has changed the key, and will remove it.
  private var localTimes: [LocalKey: Int64] = [:]
  /// The same keys in a deterministic order, and the next one to check.
  private var localKeys: [LocalKey] = []
  private var nextLocal: Int = 0

  init(_ databases: Databases) { self.databases = databases }

  /// Successive calls go through all databases, up to `segments` segments at a time. Returns the number of remaining
  /// segments if `isLate` has ended the call, and otherwise 0.
  func cycle(segments: Int, isLate: () -> Bool) -> Int {
    var left: Int = segments
    // Limits the time under the lock if many keys expire together.
    var keysLeft: Int = 20_000
    // The keys of visited segments must be removed. The step is small at first, so that there are few of them before
    // the clock is read again.
    var step: Int = 1
    for _ in databases.indices where left > 0 && keysLeft > 0 {
      let database: Database = databases[cursor.database % databases.count]
      guard database.table.hasExpiring(before: database.now) else {
        cursor = (database.index + 1, 0)
        continue
      }
      while left > 0, keysLeft > 0 {
        let count: Int = min(left, step)
        var due: [[UInt8]] = []
        cursor.position = database.table.visitExpired(from: cursor.position, now: database.now, segments: count) {
          due.append(Array($0.keyBytes))
        }
        left -= count
        step = due.count > 32 ? 1 : min(16, step * 2)
        for key in due {
          keysLeft -= key.withUnsafeBytes { database.expireDue(database.key($0), fieldsMax: max(1, keysLeft)) }
          database.effects.commit()
        }
        if cursor.position == 0 {
          cursor.database = database.index + 1
          break
        }
        if isLate() { return max(0, left) }
      }
    }
    return 0
  }

  // MARK: keys of a writable replica

  /// Commands that set an expiry, or copy one to another name.
  private static let expiringCommands: Set<String> = [
    "set", "setex", "psetex", "getex", "expire", "pexpire", "expireat", "pexpireat", "rename", "renamenx", "move",
    "copy", "restore",
  ]

  var localCount: Int { localKeys.count }

  func forgetLocalKeys() { (localTimes, localKeys, nextLocal) = ([:], [], 0) }

  /// Call this after a write on a replica that accepts writes from clients.
  @inline(never)
  func noteLocalWrite(_ call: Call) {
    let command: String = call.command.pointee.fullName
    guard Self.expiringCommands.contains(command), call.session.gates.isDisjoint(with: [.primaryLink, .loader]) else {
      return
    }
    let crosses: Bool = command == "move" || command == "copy"
    for reference in KeyReference.find(call.command.pointee.spec, call.arguments, call.count) {
      for index in databases.indices where crosses || index == call.session.databaseIndex {
        let key: LocalKey = LocalKey(database: index, name: call.bytes(reference.index))
        guard let time: Int64 = databases.entry(key.name, in: index)?.expiry else { continue }
        if localTimes.updateValue(time, forKey: key) == nil { localKeys.append(key) }
      }
    }
  }

  /// Checks up to `limit` keys of the list.
  func expireLocalKeys(limit: Int) {
    for _ in 0..<min(limit, localKeys.count) {
      if nextLocal >= localKeys.count { nextLocal = 0 }
      let key: LocalKey = localKeys[nextLocal]
      if let time: Int64 = databases.entry(key.name, in: key.database)?.expiry, time == localTimes[key] {
        if time > databases.now {
          nextLocal += 1
          continue
        }
        key.name.withUnsafeBytes { databases[key.database].expire(databases[key.database].key($0)) }
      }
      localTimes[key] = nil
      localKeys.swapAt(nextLocal, localKeys.count - 1)
      localKeys.removeLast()
    }
  }
}
