/// The most common operations, for code that is written against a protocol. They have the same names and meanings as
/// the methods of ``Reader``, ``Writer`` and ``Node``. Here each operation runs one command, whereas those three types
/// have faster versions that encode no command.
extension KeyspaceReading where Self: ~Copyable {
  /// Returns the string at `key` as a `Value`, or nil if the key does not exist.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: KeyspaceValue>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) throws(TernError)
    -> Value?
  {
    try command("GET", key).converted(to: type, at: key)
  }

  /// Returns the decoded value at `key`, or nil if the key does not exist.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the keyspace's coder cannot read it; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: Decodable>(_ key: Key<Value>) throws(TernError) -> Value? {
    guard let bytes = try command("GET", key).asOptionalBytes() else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Returns the value of a field of the hash at `key`, or nil if the key or the field does not exist.
  ///
  /// - Throws: the errors of ``get(_:as:)``.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try command("HGET", key, field).converted(to: type, at: key)
  }

  /// Returns whether the set at `key` contains `member`.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try command("SISMEMBER", key, member).asInteger() > 0
  }

  /// Whether `key` exists, with any kind of value.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func exists(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try command("EXISTS", key).asInteger() > 0 }

  /// Returns the remaining lifetime of `key`: nil if the key does not exist, and ``Lifetime/unlimited`` if it does not
  /// expire.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func lifetime(of key: some KeyspaceBytes) throws(TernError) -> Lifetime? {
    Lifetime(pttlReply: try command("PTTL", key).asInteger())
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets `key` to `value`, replacing any existing value of any kind. Without `expiresIn`, the key does not expire. The
  /// lifetime is measured in whole milliseconds.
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

  /// Encodes `value` with the keyspace's coder, and stores it at `key`. Without `expiresIn`, the key does not expire.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also the errors of ``set(_:_:expiresIn:)``.
  public func set<Value: Encodable>(_ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil)
    throws(TernError)
  {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// Encodes `value` with the keyspace's coder, and stores it at `key`. Without `expiresIn`, the key does not expire.
  /// This overload ensures that a typed ``Key`` uses the coder even for a type that could be stored as plain bytes.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also the errors of ``set(_:_:expiresIn:)``.
  public func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// Returns the decoded value at `key`, and makes the key expire after `lifetime`. Returns nil if the key does not
  /// exist.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the keyspace's coder cannot read it; see also
  ///   <doc:TypedCommands#Errors>.
  public func get<Value: Decodable>(_ key: Key<Value>, expiresIn lifetime: Duration) throws(TernError) -> Value? {
    let reply = try command("GETEX", key, "PX", Int(clamping: lifetime.wholeMilliseconds))
    guard let bytes = try reply.asOptionalBytes() else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Adds `amount` to the integer at `key`, and returns the sum. A missing key counts as 0.
  ///
  /// - Throws: ``TernError/Code/notAnInteger`` if the value is not an integer or the sum is out of range; see also
  ///   <doc:TypedCommands#Errors>.
  @discardableResult
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) throws(TernError) -> Int {
    try command("INCRBY", key, amount).asInteger()
  }

  /// Appends bytes to the string at `key`, and returns its new length in bytes. A missing key counts as an empty
  /// string.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func append(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes) throws(TernError) -> Int {
    try command("APPEND", key, value).asInteger()
  }

  /// Sets one field of the hash at `key`. Returns whether the field is new.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func hset(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError)
    -> Bool
  {
    try command("HSET", key, field, value).asInteger() > 0
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func zadd(_ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try command("ZADD", key, score, member).asInteger() > 0
  }

  /// Removes `key`. Returns whether it existed.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func delete(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try command("DEL", key).asInteger() > 0 }

  /// Makes `key` expire after `lifetime`, in whole milliseconds. A lifetime that is not positive removes the key at
  /// once. Returns whether the key existed.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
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
