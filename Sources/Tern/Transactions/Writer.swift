package import TernEngine

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// One database of a node inside a transaction. Everything that the closure does is
/// one transaction, for clients, the log and replicas; if the closure throws, it is undone. A writer cannot leave its
/// closure.
///
/// Every command is a method, named as in valkey-swift (``KeyspaceReading``, ``KeyspaceWriting``). The methods that
/// this type declares itself are the fastest.
public struct Writer: ~Copyable {
  /// A reader of this writer's database, to pass to a function that also serves reads and observers:
  /// `try feed(of: user, in: db.reader)`. The reader sees what the closure has written so far, and the transaction
  /// depends on what it reads.
  public let reader: Reader
  /// The node's coder, which converts the program's own types to bytes and back. See ``Node/Configuration/coder``.
  public var coder: any ValueCoder { reader.coder }
  var database: TernEngine.Database { reader.database }

  /// - Parameter tracker: is told which keys are used. The caller must keep it alive as long as the writer exists.
  /// - Throws: ``TernError/Code/noSuchDatabase``.
  package init(_ engine: Engine, _ index: Int, coder: any ValueCoder, tracker: KeyTracker? = nil) throws(TernError) {
    reader = try Reader(engine, index, coder: coder, tracker: tracker)
  }

  /// The database, with one key marked as about to change. If the key has rules, they are checked when the closure
  /// ends.
  @usableFromInline
  func changing(_ key: UnsafeRawBufferPointer) -> DirectAccess {
    database.checked.willChange(key)
    return reader.direct
  }

  /// As `changing`, for a write that the caller has checked.
  func changingChecked(_ key: UnsafeRawBufferPointer) -> DirectAccess {
    database.willChange(key)
    return reader.direct
  }

  /// The node's time, which does not change within the closure. See ``Reader/now``.
  public var now: Date { reader.now }
  /// The node's time in milliseconds since 1970. See ``Reader/unixMilliseconds``.
  public var unixMilliseconds: Int64 { reader.unixMilliseconds }

  // MARK: reading

  @_documentation(visibility: internal)
  @inlinable
  public borrowing func _string<Value: KeyspaceValue>(
    at key: some KeyspaceBytes, as type: Value.Type
  ) throws(TernError) -> Value? {
    try reader._string(at: key, as: type)
  }

  /// Calls `body` with the bytes of the string at `key`, without copying them, and returns its result; nil if there is
  /// no string. The bytes include what the transaction has written so far. See ``Reader/withBytes(at:_:)``.
  @inlinable
  public borrowing func withBytes<Result>(
    at key: some KeyspaceBytes, _ body: (UnsafeRawBufferPointer) -> Result
  ) throws(TernError) -> Result? {
    try reader.withBytes(at: key, body)
  }

  /// The value of a field of the hash at `key`, or nil if there is none. See ``Reader/hget(_:field:as:)``.
  @inlinable
  public borrowing func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try reader.hget(key, field: field, as: type)
  }

  /// The score of a member of the sorted set at `key`, or nil if there is none. See ``Reader/zscore(_:member:)``.
  @inlinable
  public borrowing func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Double? {
    try reader.zscore(key, member: member)
  }

  /// Whether the set at `key` contains `member`. See ``Reader/contains(_:member:)``.
  @inlinable
  public borrowing func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try reader.contains(key, member: member)
  }

  /// Whether `key` exists, with any kind of value. See ``Reader/exists(_:)``.
  @inlinable
  public borrowing func exists(_ key: some KeyspaceBytes) -> Bool {
    reader.exists(key)
  }

  /// The remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire. See
  /// ``Reader/lifetime(of:)``.
  @inlinable
  public borrowing func lifetime(of key: some KeyspaceBytes) -> Lifetime? {
    reader.lifetime(of: key)
  }

  /// The number of keys, including expired ones that have not been removed yet. See ``Reader/count``.
  public var count: Int { reader.count }

  // MARK: strings

  @_documentation(visibility: internal)
  @inlinable
  public borrowing func _setString(
    _ value: some KeyspaceBytes, at key: some KeyspaceBytes, expiresIn lifetime: Duration?
  ) throws(TernError) {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in try changing(key).set(key, value, lifetime) }
    }
  }

  @_documentation(visibility: internal)
  public borrowing func _updateString(at key: Bytes, _ change: (Bytes?) throws -> Bytes?) throws {
    if let new: Bytes = try change(try _string(at: key, as: Bytes.self)) { try replace(key, new) } else { delete(key) }
  }

  /// As `set`, but the key keeps its lifetime.
  borrowing func replace(_ key: Bytes, _ value: Bytes) throws {
    try key.withKeyspaceBytes { name in try value.withKeyspaceBytes { try changing(name).replace(name, $0) } }
  }

  /// Adds `amount` to the integer at `key` (0 if there is none), and returns the sum. The key's lifetime stays. O(1).
  ///
  /// - Throws: ``TernError/Code/notAnInteger`` if the value is not an integer or the sum is out of range,
  ///   ``TernError/Code/wrongType``.
  @discardableResult
  @inlinable
  public borrowing func increment(_ key: some KeyspaceBytes, by amount: Int = 1) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in try changing(key).increment(key, amount) }
  }

  /// Appends bytes to the string at `key` (empty if there is none), and returns its new length in bytes. O(1)
  /// amortised.
  @discardableResult
  @inlinable
  public borrowing func append(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in try changing(key).append(key, value) }
    }
  }

  // MARK: hashes, sorted sets, lists, sets

  /// Sets one field of the hash at `key`. Returns whether the field is new. O(1).
  @discardableResult
  @inlinable
  public borrowing func hset(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes)
    throws(TernError) -> Bool
  {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in
        try value.withKeyspaceBytes { (value) throws(TernError) in try changing(key).hset(key, field, value) }
      }
    }
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new. O(log n).
  @discardableResult
  @inlinable
  public borrowing func zadd(_ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes) throws(TernError)
    -> Bool
  {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try changing(key).zadd(key, score, member) }
    }
  }

  /// Inserts elements at the head of the list at `key`, one after the other. Returns the list's length. O(1) for each
  /// element.
  @discardableResult
  @inlinable
  public borrowing func lpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in try changing(key).lpush(key, elements) }
  }

  /// Appends elements to the list at `key`. Returns the list's length. O(1) for each element.
  @discardableResult
  @inlinable
  public borrowing func rpush(_ key: some KeyspaceBytes, elements: [some KeyspaceBytes]) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in try changing(key).rpush(key, elements) }
  }

  /// Removes and returns the first element of the list at `key`; nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if it cannot be read as `Value`: it then stays in the list.
  @inlinable
  public borrowing func popFirst<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in try changing(name).popFirst(name, take) }
  }

  /// Removes and returns the last element of the list at `key`; nil if there is none. O(1).
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if it cannot be read as `Value`: it then stays in the list.
  @inlinable
  public borrowing func popLast<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in try changing(name).popLast(name, take) }
  }

  /// Adds members to the set at `key`. Returns how many are new. O(1) for each member.
  @discardableResult
  @inlinable
  public borrowing func sadd(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> Int {
    let members = PackedElements(members)
    return try key.withKeyspaceBytes { (key) throws(TernError) in try changing(key).sadd(key, members) }
  }

  // MARK: keys

  /// Removes `key`. Returns whether it existed. O(1), whatever it held.
  @discardableResult
  @inlinable
  public borrowing func delete(_ key: some KeyspaceBytes) -> Bool {
    key.withKeyspaceBytes { (key) in changing(key).delete(key) }
  }

  /// Lets `key` expire after `lifetime`. A lifetime that is not positive removes the key at once. Returns whether the
  /// key existed. O(1).
  @discardableResult
  @inlinable
  public borrowing func expire(_ key: some KeyspaceBytes, in lifetime: Duration) -> Bool {
    key.withKeyspaceBytes { (key) in changing(key).expire(key, lifetime) }
  }

  /// Removes the expiry of `key`. Returns whether it had one. O(1).
  @discardableResult
  @inlinable
  public borrowing func persist(_ key: some KeyspaceBytes) -> Bool {
    key.withKeyspaceBytes { (key) in changing(key).persist(key) }
  }

  /// Removes all keys of this database, except for the catalog of record types. O(1); the memory is freed in the
  /// background.
  public borrowing func removeAll() {
    reader.slotTracker?.noteAllKeys()
    database.engine.willChange()
    let database: TernEngine.Database = database
    database.engine.derived.checks.keepingOwnKeys(of: [database.index], for: nil, in: database.engine) {
      database.removeAll()
    }
  }
}
