package import Tern

/// Reads a session, and renews its lifetime.
package struct UseSession: AssumingCommand {
  package static let name = "SESSION.USE"
  package var key: Bytes
  /// In milliseconds.
  package var lifetime: Int
  package var keys: [Bytes] { [key] }

  package init(key: Bytes, lifetime: Int) {
    self.key = key
    self.lifetime = lifetime
  }

  /// Sessions live slightly longer than required, so that not every use needs a write.
  static func timeToLive(_ lifetime: Int) -> Duration { .milliseconds(lifetime + lifetime / 16 + 1) }

  enum Finding {
    case final(Bytes?)
    case needsRenewal(Bytes)
  }

  func look(in db: borrowing Reader) throws -> Finding {
    guard let value: Bytes = try db.get(key, as: Bytes.self) else { return .final(nil) }
    if case .limited(let left)? = db.lifetime(of: key), left >= .milliseconds(lifetime) { return .final(value) }
    return .needsRenewal(value)
  }

  package func run(_ db: borrowing Writer) throws -> Bytes? {
    switch try look(in: db.reader) {
    case .final(let value): return value
    case .needsRenewal(let value):
      db.expire(key, in: Self.timeToLive(lifetime))
      return value
    }
  }
}

/// Writes a session, if it exists or is new. Returns whether it did.
package struct WriteSession: AssumingCommand {
  package static let name = "SESSION.WRITE"
  package var key: Bytes
  package var value: Bytes
  /// In milliseconds.
  package var lifetime: Int
  package var isNew = false
  /// The required current value; `nil` accepts any.
  package var old: Bytes?
  package var keys: [Bytes] { [key] }

  package init(key: Bytes, value: Bytes, lifetime: Int, isNew: Bool = false, old: Bytes? = nil) {
    self.key = key
    self.value = value
    self.lifetime = lifetime
    self.isNew = isNew
    self.old = old
  }

  package func run(_ db: borrowing Writer) throws -> Bool {
    if !isNew {
      guard let current = try db.get(key, as: Bytes.self), old == nil || old == current else { return false }
    }
    try db.set(key, value, expiresIn: UseSession.timeToLive(lifetime))
    return true
  }
}

/// Ends a session. Returns whether there was one.
package struct EndSession: AssumingCommand, RunsWhenMemoryIsFull {
  package static let name = "SESSION.END"
  package var key: Bytes
  package var keys: [Bytes] { [key] }
  package func run(_ db: borrowing Writer) throws -> Bool { db.delete(key) }
}
