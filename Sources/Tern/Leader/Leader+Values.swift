internal import TernEngine

/// The most used commands, by the names that ``Node`` has for them. A ``Leader`` also has all others, by valkey-swift's
/// names.
extension KeyspaceLeading {
  /// The string at `key`, or nil if there is none.
  ///
  /// - Throws: as ``run(_:)``; ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func get<Value: KeyspaceValue>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) async throws
    -> Value?
  {
    try await run(.get(key))?.converted(at: key)
  }

  /// The value of a field of the hash at `key`, or nil.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) async throws -> Value? {
    try await run(.hget(key, field: field))?.converted(at: key)
  }

  /// Sets `key` to `value`, whatever it held. Without `expiresIn` it does not expire. Times are in whole milliseconds.
  public func set(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil)
    async throws
  {
    try await run(.set(key, to: value, expiresIn: lifetime))
  }

  /// Adds `amount` to the integer at `key` (0 if there is none), and returns the sum.
  @discardableResult
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) async throws -> Int {
    try await run(.incrby(key, increment: amount))
  }

  /// Sets one field of the hash at `key`. Returns whether it is new.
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

  /// Lets `key` expire after `lifetime`, in whole milliseconds; one that is not positive removes it at once. Returns
  /// whether the key existed.
  @discardableResult
  public func expire(_ key: some KeyspaceBytes, in lifetime: Duration) async throws -> Bool {
    try await run(.pexpire(key, milliseconds: Int(clamping: lifetime.wholeMilliseconds))) > 0
  }

  /// The decoded value at `key`; nil if there is none.
  ///
  /// - Throws: as ``run(_:)``; ``TernError/Code/notConvertible`` if the ``ValueCoder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>) async throws -> Value? {
    guard let bytes = try await run(.get(key)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// The decoded value at `key`, whose lifetime becomes `lifetime`; nil if there is none.
  ///
  /// - Throws: as `get`.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>, expiresIn lifetime: Duration)
    async throws -> Value?
  {
    let renewed = GETEX.Expiration.milliseconds(Int(clamping: lifetime.wholeMilliseconds))
    guard let bytes = try await run(.getex(key, expiration: renewed)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Sets `key` to an encoded value.
  ///
  /// - Throws: as ``run(_:)``; ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  )
    async throws
  {
    try await set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// As above, for a type that is also bytes: with a typed ``Key`` it is encoded as any other.
  ///
  /// - Throws: ``TernError/Code/notEncodable``; also as ``run(_:)``.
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
  /// Converts values of the program's own types to bytes: ``Node/Configuration/coder``.
  public var coder: any ValueCoder { node.coder }

  /// The decoded value at `key`; nil if there is none.
  ///
  /// - Throws: as ``run(_:)``; ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(_ key: Key<Value>) async throws -> Value? {
    // This repeats the method of `KeyspaceLeading`, as the compiler would otherwise prefer the plain `GET`, which only
    // a leader has as a method.
    guard let bytes = try await run(.get(key)) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }
}

extension KeyspaceCommand where Value == Void {
  /// Sets `key` to `value`, whatever it held. Without `expiresIn` it does not expire. Times are in whole milliseconds.
  @_disfavoredOverload
  public static func set(
    _ key: some KeyspaceBytes, to value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil
  ) -> KeyspaceCommand<Void> {
    let milliseconds = lifetime.map { Int(clamping: $0.wholeMilliseconds) }
    return KeyspaceCommand(KeyspaceRequest("SET").value(key).value(value).part(milliseconds, after: "PX")) { _ in }
  }

  /// Sets `key` to an encoded value. It is encoded by this call.
  ///
  /// - Parameter coder: ``Leader/coder``, or the coder of those who read the key.
  /// - Throws: ``TernError/Code/notEncodable``.
  @_disfavoredOverload
  public static func set<Content: Encodable>(
    _ key: Key<Content>, to value: Content, expiresIn lifetime: Duration? = nil, coder: any ValueCoder
  ) throws(TernError) -> KeyspaceCommand<Void> {
    let bytes = try coder.bytes(of: value)
    return set(key.name, to: bytes, expiresIn: lifetime)
  }
}
