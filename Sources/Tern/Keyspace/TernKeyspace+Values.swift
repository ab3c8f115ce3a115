internal import TernEngine

/// Short forms of the most used commands, and values of the program's own types. They throw the errors of
/// <doc:TypedCommands#Errors>. Lifetimes are rounded down to whole milliseconds.
extension TernKeyspace {
  // MARK: strings and numbers

  /// The string at `key` as a `Value`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func get<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try await run(.get(key), fileID: fileID, line: line)?.converted(at: key)
  }

  /// Sets `key` to `value`, whatever it held. Without `expiresIn` it does not expire.
  public func set(
    _ key: some KeyspaceBytes, _ value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(.set(key, to: value, expiresIn: lifetime), fileID: fileID, line: line)
  }

  /// Sets `key` to `value`, or removes it for nil, as a dictionary does.
  public func set<Value: KeyspaceBytes>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    // Without this overload, a literal would become a `Key<Value?>`, and the value would be stored as JSON.
    if let value {
      try await run(.set(key, to: value, expiresIn: lifetime), fileID: fileID, line: line)
    } else {
      try await delete(key, fileID: fileID, line: line)
    }
  }

  /// Adds `amount` to the integer at `key`, which is 0 if the key is missing. Returns the sum.
  @discardableResult
  public func increment(
    _ key: some KeyspaceBytes, by amount: Int = 1, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.incrby(key, increment: amount), fileID: fileID, line: line)
  }

  // MARK: hashes, sets and sorted sets

  /// A field of the hash at `key` as a `Value`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try await run(.hget(key, field: field), fileID: fileID, line: line)?.converted(at: key)
  }

  /// Sets one field of the hash at `key`. Returns whether the field is new.
  @discardableResult
  public func hset(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bool {
    try await run(.hset(key, data: [.init(field: field, value: value)]), fileID: fileID, line: line) > 0
  }

  /// Whether the set at `key` contains `member`.
  public func contains(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.sismember(key, member: member), fileID: fileID, line: line) > 0
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  @discardableResult
  public func zadd(
    _ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bool {
    let data: [ZADD.Data] = [.init(score: score, member: member)]
    let addedCount: Int? = try await run(.zadd(key, data: data), fileID: fileID, line: line).count
    return addedCount == 1
  }

  // MARK: keys of any kind

  /// Whether `key` exists.
  public func exists(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.exists(keys: [key]), fileID: fileID, line: line) > 0
  }

  /// Removes `key`. Returns whether it existed.
  @discardableResult
  public func delete(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.del(keys: [key]), fileID: fileID, line: line) > 0
  }

  /// Lets `key` expire after `lifetime`, or at once if that is not positive. Returns whether the key existed.
  @discardableResult
  public func expire(
    _ key: some KeyspaceBytes, in lifetime: Duration, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    let milliseconds = Int(clamping: lifetime.wholeMilliseconds)
    return try await run(.pexpire(key, milliseconds: milliseconds), fileID: fileID, line: line) > 0
  }

  /// The remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire.
  public func lifetime(
    of key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Lifetime? {
    Lifetime(pttlReply: try await command("PTTL", key, fileID: fileID, line: line).asInteger())
  }

  // MARK: Codable values

  /// The decoded value at `key`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: Key<Value>, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    guard let bytes: Bytes = try await run(.get(key), fileID: fileID, line: line) else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// The decoded value at `key`, for a type that could also be stored as plain bytes. A ``Key`` always decodes.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable & KeyspaceValue>(
    _ key: Key<Value>, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    let bytes: Bytes? = try await run(.get(key), fileID: fileID, line: line)
    return try bytes.map { try coder.value(Value.self, in: $0, at: key.name) }
  }

  /// The decoded value at `key`, or nil if there is none. The call also sets the key to expire after `lifetime`, so a
  /// value such as a session lives as long as it is used.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: Key<Value>, expiresIn lifetime: Duration, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    let expiration = GETEX.Expiration.milliseconds(Int(clamping: lifetime.wholeMilliseconds))
    let bytes: Bytes? = try await run(.getex(key, expiration: expiration), fileID: fileID, line: line)
    return try bytes.map { try coder.value(Value.self, in: $0, at: key.name) }
  }

  /// Sets `key` to an encoded value. Without `expiresIn` it does not expire.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await set(key.name, coder.bytes(of: value), expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Sets `key` to an encoded value of a type that could also be stored as plain bytes. A ``Key`` always encodes.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await set(key.name, coder.bytes(of: value), expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Reads, changes and writes the value at `key`. If `change` leaves nil, the key is removed. Returns the new value.
  /// The key keeps its lifetime, and stored fields that `Value` does not know survive (<doc:Evolving>).
  ///
  /// - Parameter change: runs again if another write has changed the value meanwhile, so it must have no side effects.
  /// - Throws: errors of `change`, and those of a transaction.
  @discardableResult
  public nonisolated(nonsending) func update<Value: Codable>(
    _ key: Key<Value>, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    try checkOptions()
    return try await backend.update(key, coder: coder, at: CallSite(fileID, line), change)
  }
}
