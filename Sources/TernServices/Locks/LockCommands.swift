package import Tern

/// A held lock. The keyspace has it as a string of token, renewals, lease in milliseconds, and holder.
struct LockRecord {
  var token: Int
  var beat = 0
  var lease: Int
  var owner: Bytes
  /// An abandoned lock expires this long after its lease if nothing takes it. This is much longer than any lease, since
  /// the clock may jump.
  static let expiryMargin: Duration = .seconds(86_400)

  init(token: Int, lease: Int, owner: Bytes) {
    self.token = token
    self.lease = lease
    self.owner = owner
  }

  /// Returns `nil` for any other text, which counts as a free lock.
  init?(_ text: Bytes) {
    let words = text.array.split(separator: UInt8(ascii: " "), maxSplits: 3, omittingEmptySubsequences: false)
    guard words.count == 4, let token = Bytes(Array(words[0])).as(Int.self),
      let beat = Bytes(Array(words[1])).as(Int.self),
      let lease = Bytes(Array(words[2])).as(Int.self)
    else { return nil }
    self.init(token: token, lease: lease, owner: Bytes(Array(words[3])))
    self.beat = beat
  }

  var text: Bytes { Bytes(Array("\(token) \(beat) \(lease) ".utf8) + owner.array) }
  var mark: LeaseMark { LeaseMark(token: token, beat: beat) }
}

extension Writer {
  borrowing func lockRecord(_ key: Bytes) throws(TernError) -> LockRecord? {
    guard let text = try get(key, as: Bytes.self) else { return nil }
    return LockRecord(text)
  }

  borrowing func setLock(_ key: Bytes, _ record: LockRecord) throws(TernError) {
    try set(key, record.text, expiresIn: .milliseconds(record.lease) + LockRecord.expiryMargin)
  }
}

/// The keys of locks: `{tern:locks}:held:NAME`, and `{tern:locks}:token`, the last token of all locks, so that a free
/// lock needs no key. Locks whose names have a hash tag are in the tag's slot, and have a token of their own there.
package enum LockKeys {
  private static let keys = ModuleKeys("locks")
  private static let token = Bytes("{tern:locks}:token")
  static func token(_ name: Bytes) -> Bytes {
    guard let tag = name.hashTag else { return token }
    return Bytes(Array("tern:locks:token:{".utf8) + tag.array + Array("}".utf8))
  }
  package static func held(_ name: Bytes) -> Bytes { keys.key("held", inSlotOf: name) }
}

/// The state of a lock after an attempt to take it.
package struct LockState: Codable, Hashable, Sendable {
  /// Whether the caller has the lock.
  package var isYours: Bool
  package var mark: LeaseMark
  /// The holder's, in milliseconds.
  package var lease: Int
}

/// Takes a lock that is free, or whose holder was silent for too long. May be repeated if the answer was lost.
package struct TakeLock: RunsWhenMemoryIsFull {
  package static let name = "LOCK.TAKE"
  package var lock: Bytes
  /// Unique to each attempt.
  package var owner: Bytes
  /// In milliseconds.
  package var lease: Int
  /// A mark that the caller has seen unchanged for more than a lease.
  package var abandoned: LeaseMark?

  package init(lock: Bytes, owner: Bytes, lease: Int, abandoned: LeaseMark? = nil) {
    self.lock = lock
    self.owner = owner
    self.lease = lease
    self.abandoned = abandoned
  }

  package var keys: [Bytes] { [LockKeys.held(lock), LockKeys.token(lock)] }

  package func run(_ db: borrowing Writer) throws -> LockState {
    let key = LockKeys.held(lock)
    if var record = try db.lockRecord(key) {
      if record.owner == owner {
        // The first answer was lost. The lease begins again now, so others that wait for its end must start anew.
        record.beat += 1
        try db.setLock(key, record)
        return LockState(isYours: true, mark: record.mark, lease: record.lease)
      }
      guard record.mark == abandoned else { return LockState(isYours: false, mark: record.mark, lease: record.lease) }
    }
    let record = LockRecord(token: try db.increment(LockKeys.token(lock)), lease: lease, owner: owner)
    try db.setLock(key, record)
    return LockState(isYours: true, mark: record.mark, lease: lease)
  }
}

/// Renews a lock. Returns false if the caller does not hold it.
package struct KeepLock: RunsWhenMemoryIsFull {
  package static let name = "LOCK.KEEP"
  package var lock: Bytes
  package var owner: Bytes

  package init(lock: Bytes, owner: Bytes) {
    self.lock = lock
    self.owner = owner
  }

  package var keys: [Bytes] { [LockKeys.held(lock)] }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let key = LockKeys.held(lock)
    guard var record = try db.lockRecord(key), record.owner == owner else { return false }
    record.beat += 1
    try db.setLock(key, record)
    return true
  }
}

/// Frees a lock. Returns false if the caller did not hold it.
package struct FreeLock: RunsWhenMemoryIsFull {
  package static let name = "LOCK.FREE"
  package var lock: Bytes
  package var owner: Bytes

  package init(lock: Bytes, owner: Bytes) {
    self.lock = lock
    self.owner = owner
  }

  package var keys: [Bytes] { [LockKeys.held(lock)] }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let key = LockKeys.held(lock)
    guard let record = try db.lockRecord(key), record.owner == owner else { return false }
    return db.delete(key)
  }
}
