/// The expiry of a key.
package enum KeyExpiry: Hashable, Sendable {
  case noKey
  case never
  /// Milliseconds since 1970.
  case at(Int64)
}

/// The condition for changing a key's expiry. A key without an expiry counts as one that never expires.
package struct ExpiryCondition: OptionSet, Sendable {
  package let rawValue: UInt8
  package init(rawValue: UInt8) { self.rawValue = rawValue }
  package static let hasNone = Self(rawValue: 1 << 0)
  package static let hasOne = Self(rawValue: 1 << 1)
  package static let later = Self(rawValue: 1 << 2)
  package static let earlier = Self(rawValue: 1 << 3)

  func holds(now current: Int64?, new: Int64) -> Bool {
    if contains(.hasNone), current != nil { return false }
    if contains(.hasOne), current == nil { return false }
    if contains(.later) { if let current, new > current {} else { return false } }
    if contains(.earlier), let current, new >= current { return false }
    return true
  }
}

extension Database {
  package func expiry(_ key: KeyView) -> KeyExpiry {
    guard let entry = examine(key) else { return .noKey }
    return entry.expiry.map { .at($0) } ?? .never
  }

  /// Sets the expiry to `time` (ms since 1970). If that time has passed, the key is removed at once. Returns false if
  /// the key does not exist or does not meet the condition.
  package func setExpiry(_ key: KeyView, at time: Int64, if condition: ExpiryCondition = []) -> Bool {
    guard let position = locateForWrite(key) else { return false }
    guard condition.holds(now: position.entry.expiry, new: time) else { return false }
    // Replicas, and commands from a stream, do not remove expired keys. A DEL will follow.
    if time <= now, hot.pointee.expiresKeys, !hot.pointee.sparesExpired {
      table.removeKey(position, key.hash)
      if effects.isRecording {
        effects.begin(index, 2, "DEL")
        effects.argument(key)
      }
      changed(key, .generic, "del")
      return true
    }
    position.entry.access = accessClock
    table.setExpiry(key, at: position, time)
    if effects.isRecording {
      effects.begin(index, 3, "PEXPIREAT")
      effects.argument(key)
      effects.argument(time)
    }
    changed(key, .generic, "expire")
    return true
  }

  /// Removes the key's expiry. Returns false if there was none.
  package func removeExpiry(_ key: KeyView) -> Bool {
    guard let position = locateForWrite(key) else { return false }
    position.entry.access = accessClock
    guard position.entry.hasExpiry else { return false }
    table.setExpiry(key, at: position, nil)
    if effects.isRecording {
      effects.begin(index, 2, "PERSIST")
      effects.argument(key)
    }
    changed(key, .generic, "persist")
    return true
  }

  /// The average time in milliseconds until keys expire, estimated from a few segments; 0 if none expires.
  func averageTTL() -> Int64 {
    guard expiryCount > 0 else { return 0 }
    var total: Int64 = 0
    var count: Int64 = 0
    let tree = table.tree
    var position: UInt64? = 0
    for _ in 0..<16 {
      guard let at = position else { break }
      position = tree.visit(at: at) { entry in
        guard let expiry = entry.expiry, expiry > now else { return }
        // Limited to about 300 years, so that the sum cannot overflow.
        total += min(expiry - now, 1 << 43)
        count += 1
      }
    }
    return count > 0 ? total / count : 0
  }
}
