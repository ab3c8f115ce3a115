/// The operations that programs use most, by the names that ``Reader``, ``Writer`` and ``Node`` have for them, for code
/// that is written for a protocol. Each is one command here; those three have ways of their own, which encode nothing
/// and mean the same.
extension KeyspaceReading where Self: ~Copyable {
  /// The string at `key`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: KeyspaceValue>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) throws(TernError)
    -> Value?
  {
    try command("GET", key).converted(to: type, at: key)
  }

  /// The decoded value at `key`; nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the keyspace's coder cannot read it; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: Decodable>(_ key: Key<Value>) throws(TernError) -> Value? {
    guard let bytes = try command("GET", key).asOptionalBytes() else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// The value of a field of the hash at `key`, or nil.
  ///
  /// - Throws: as ``get(_:as:)``.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try command("HGET", key, field).converted(to: type, at: key)
  }

  /// Whether the set at `key` has a member.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  public func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try command("SISMEMBER", key, member).asInteger() > 0
  }

  /// Whether `key` exists, with any kind of value.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  public func exists(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try command("EXISTS", key).asInteger() > 0 }

  /// The remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  public func lifetime(of key: some KeyspaceBytes) throws(TernError) -> Lifetime? {
    Lifetime(pttlReply: try command("PTTL", key).asInteger())
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets `key` to `value`, whatever it held, also of another kind. Without `expiresIn` it does not expire. Times are
  /// in whole milliseconds.
  ///
  /// - Throws: ``TernError/Code/other`` if `expiresIn` is not positive; see also <doc:TypedCommands#Errors>.
  public func set(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil)
    throws(TernError)
  {
    guard let lifetime else {
      _ = try command("SET", key, value)
      return
    }
    _ = try command("SET", key, value, "PX", Int(clamping: lifetime.wholeMilliseconds))
  }

  /// Sets `key` to an encoded value.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also as ``set(_:_:expiresIn:)``.
  public func set<Value: Encodable>(_ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil)
    throws(TernError)
  {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// As above, for a type that is also bytes: with a typed ``Key`` it is encoded as any other.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also as ``set(_:_:expiresIn:)``.
  public func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// The decoded value at `key`, whose lifetime becomes `lifetime`; nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the keyspace's coder cannot read it; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: Decodable>(_ key: Key<Value>, expiresIn lifetime: Duration) throws(TernError) -> Value? {
    let reply = try command("GETEX", key, "PX", Int(clamping: lifetime.wholeMilliseconds))
    guard let bytes = try reply.asOptionalBytes() else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Adds `amount` to the integer at `key` (0 if there is none), and returns the sum.
  ///
  /// - Throws: ``TernError/Code/notAnInteger`` if the value is not an integer or the sum is out of range; see also
  ///   <doc:TypedCommands#Errors>.
  @discardableResult
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) throws(TernError) -> Int {
    try command("INCRBY", key, amount).asInteger()
  }

  /// Appends bytes to the string at `key` (empty if there is none), and returns its new length in bytes.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  @discardableResult
  public func append(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes) throws(TernError) -> Int {
    try command("APPEND", key, value).asInteger()
  }

  /// Sets one field of the hash at `key`. Returns whether it is new.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  @discardableResult
  public func hset(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError)
    -> Bool
  {
    try command("HSET", key, field, value).asInteger() > 0
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  @discardableResult
  public func zadd(_ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try command("ZADD", key, score, member).asInteger() > 0
  }

  /// Removes `key`. Returns whether it existed.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  @discardableResult
  public func delete(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try command("DEL", key).asInteger() > 0 }

  /// Lets `key` expire after `lifetime`, in whole milliseconds; one that is not positive takes it out at once. Returns
  /// whether the key was there.
  ///
  /// - Throws: see <doc:TypedCommands#Errors>.
  @discardableResult
  public func expire(_ key: some KeyspaceBytes, in lifetime: Duration) throws(TernError) -> Bool {
    try command("PEXPIRE", key, Int(clamping: lifetime.wholeMilliseconds)).asInteger() > 0
  }
}

extension Reply {
  /// A string as a `Value`; nil if there is none.
  fileprivate func converted<Value: KeyspaceValue>(to type: Value.Type, at key: some KeyspaceBytes) throws(TernError)
    -> Value?
  {
    guard let bytes = try asOptionalBytes() else { return nil }
    guard let value = bytes.as(type) else { throw Search.notConvertible(Bytes(key), "\(type)") }
    return value
  }
}

extension Lifetime {
  /// PTTL returns -2 if the key does not exist, and -1 if it does not expire.
  init?(pttlReply milliseconds: Int) {
    guard milliseconds > -2 else { return nil }
    self = milliseconds < 0 ? .unlimited : .limited(.milliseconds(milliseconds))
  }
}
