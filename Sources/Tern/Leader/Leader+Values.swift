internal import TernEngine

/// The most common commands, under the names that ``Node`` uses for them. A ``Leader`` also has all other commands,
/// under the names that valkey-swift uses.
extension KeyspaceLeading {
  /// Returns the string at `key` as a `Value`, or nil if the key does not exist.
  ///
  /// - Throws: the errors of ``run(_:)``; ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func get<Value: KeyspaceValue>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) async throws
    -> Value?
  {
    try await run(.get(key))?.converted(at: key)
  }

  /// Returns the value of a field of the hash at `key`, or nil if the key or the field does not exist.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) async throws -> Value? {
    try await run(.hget(key, field: field))?.converted(at: key)
  }

  /// Sets `key` to `value`, replacing any existing value. Without `expiresIn`, the key does not expire. The lifetime is
  /// measured in whole milliseconds.
  public func set(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil)
    async throws
  {
    try await run(.set(key, to: value, expiresIn: lifetime))
  }

  /// Adds `amount` to the integer at `key`, and returns the sum. A missing key counts as 0.
  @discardableResult
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) async throws -> Int {
    try await run(.incrby(key, increment: amount))
  }

  /// Sets one field of the hash at `key`. Returns whether the field is new.
  @discardableResult
  public func hset(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes) async throws -> Bool
  {
    try await run(.hset(key, data: [.init(field: field, value: value)])) > 0
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  @discardableResult
  public func zadd(_ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes) async throws -> Bool {
    try await run(.zadd(key, data: [.init(score: score, member: member)])).count ?? 0 > 0
  }

  /// Removes `key`. Returns whether it existed.
  @discardableResult
  public func delete(_ key: some KeyspaceBytes) async throws -> Bool { try await run(.del(keys: [key])) > 0 }

  /// Whether `key` exists, with any kind of value.
  public func exists(_ key: some KeyspaceBytes) async throws -> Bool { try await run(.exists(keys: [key])) > 0 }

  /// Makes `key` expire after `lifetime`, in whole milliseconds. A lifetime that is not positive removes the key at
  /// once. Returns whether the key existed.
  @discardableResult
  public func expire(_ key: some KeyspaceBytes, in lifetime: Duration) async throws -> Bool {
    try await run(.pexpire(key, milliseconds: Int(clamping: lifetime.wholeMilliseconds))) > 0
  }

  /// Returns the decoded value at `key`, or nil if the key does not exist.
  ///
  /// - Throws: the errors of ``run(_:)``; ``TernError/Code/notConvertible`` if the ``ValueCoder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>) async throws -> Value? {
    guard let bytes = try await run(.get(key)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Returns the decoded value at `key`, and makes the key expire after `lifetime`. Returns nil if the key does not
  /// exist.
  ///
  /// - Throws: the errors of ``run(_:)``; ``TernError/Code/notConvertible`` if the ``ValueCoder`` cannot read the
  ///   value.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>, expiresIn lifetime: Duration)
    async throws -> Value?
  {
    let renewed = GETEX.Expiration.milliseconds(Int(clamping: lifetime.wholeMilliseconds))
    guard let bytes = try await run(.getex(key, expiration: renewed)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Encodes `value` with the keyspace's coder, and stores it at `key`. Without `expiresIn`, the key does not expire.
  ///
  /// - Throws: the errors of ``run(_:)``; ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  )
    async throws
  {
    try await set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// Encodes `value` with the keyspace's coder, and stores it at `key`. Without `expiresIn`, the key does not expire.
  /// This overload ensures that a typed ``Key`` uses the coder even for a type that could be stored as plain bytes.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also the errors of ``run(_:)``.
  public nonisolated(nonsending) func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  ) async throws {
    try await set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }
}

extension Bytes {
  /// These bytes as a `Value`.
  ///
  /// - Parameter key: the key that holds them, for the error
  func converted<Value: KeyspaceValue>(at key: some KeyspaceBytes) throws(TernError) -> Value {
    guard let value: Value = self.as(Value.self) else {
      throw TernError(.notConvertible, "the value at '\(Bytes(key))' cannot be read as \(Value.self)")
    }
    return value
  }
}

extension Leader {
  /// The coder that converts values of the program's own types to bytes and back. It is set by
  /// ``Node/Configuration/coder``.
  public var coder: any ValueCoder { node.coder }

  /// Returns the decoded value at `key`, or nil if the key does not exist.
  ///
  /// - Throws: the errors of ``run(_:)``; ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>) async throws -> Value? {
    // This repeats the method of `KeyspaceLeading`, as the compiler would otherwise prefer the plain `GET`, which only
    // a leader has as a method.
    guard let bytes = try await run(.get(key)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }
}

extension KeyspaceCommand where Value == Void {
  /// Returns a command that sets `key` to `value`, replacing any existing value. Without `expiresIn`, the key does not
  /// expire. The lifetime is measured in whole milliseconds.
  @_disfavoredOverload
  public static func set(
    _ key: some KeyspaceBytes, to value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil
  ) -> KeyspaceCommand<Void> {
    let milliseconds = lifetime.map { Int(clamping: $0.wholeMilliseconds) }
    return KeyspaceCommand(KeyspaceRequest("SET").value(key).value(value).part(milliseconds, after: "PX")) { _ in }
  }

  /// Returns a command that sets `key` to the encoded `value`. The value is encoded now, not when the command runs.
  ///
  /// - Parameter coder: ``Leader/coder``, or whichever coder the readers of the key use.
  /// - Throws: ``TernError/Code/notEncodable``.
  @_disfavoredOverload
  public static func set<Content: Encodable>(
    _ key: Key<Content>, to value: Content, expiresIn lifetime: Duration? = nil, coder: any ValueCoder
  ) throws(TernError) -> KeyspaceCommand<Void> {
    let bytes = try coder.bytes(of: value)
    return set(key.name, to: bytes, expiresIn: lifetime)
  }
}
