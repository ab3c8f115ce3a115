internal import TernEngine

/// Short forms of the most used commands, and values of the program's own types. They throw the errors of
/// <doc:TypedCommands#Errors>. Lifetimes are rounded down to whole milliseconds. Keyspace+Strings.swift explains the
/// overloads of `get`, `set` and `update`.
extension TernKeyspace {
  // MARK: strings and numbers

  /// The string at `key` as a `Value`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public nonisolated(nonsending) func get<Value: KeyspaceValue & Decodable>(
    _ key: String, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try await string(at: key, from: CallSite(fileID, line))?.converted(at: key)
  }

  /// The string at a key whose name is not a `String`, or nil if there is none.
  @_disfavoredOverload
  public nonisolated(nonsending) func get<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try await string(at: Bytes(key), from: CallSite(fileID, line))?.converted(at: key)
  }

  /// The string at `key` as a `Value`, or nil if there is none. The call also sets the key to expire after `lifetime`.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public nonisolated(nonsending) func get<Value: KeyspaceValue & Decodable>(
    _ key: String, as type: Value.Type = Value.self, expiresIn lifetime: Duration, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Value? {
    try await run(.bytes(at: key, expiresIn: lifetime), fileID: fileID, line: line)?.converted(at: key)
  }

  /// Sets `key` to `value`, whatever it held, or removes it for nil. Without `expiresIn` it does not expire.
  public nonisolated(nonsending) func set<Value: KeyspaceBytes & Encodable>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await run(.store(value, at: key, expiresIn: lifetime), fileID: fileID, line: line)
  }

  /// Sets a key whose name is not a `String` to `value`, or removes it for nil.
  @_disfavoredOverload
  public nonisolated(nonsending) func set<Value: KeyspaceBytes>(
    _ key: some KeyspaceBytes, _ value: Value?, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await run(.store(value, at: key, expiresIn: lifetime), fileID: fileID, line: line)
  }

  /// Reads, changes and writes the string at `key`. If `change` leaves nil, the key is removed. Returns the new value.
  /// The key keeps its lifetime.
  ///
  /// - Parameter change: runs again if another write has changed the value meanwhile, so it must have no side effects.
  /// - Throws: errors of `change`, and those of a transaction.
  @discardableResult
  public nonisolated(nonsending) func update<Value: KeyspaceValue & Codable>(
    _ key: String, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    var value: Value?
    try await updateString(at: Bytes(key), from: CallSite(fileID, line)) {
      try Bytes.updating($0, at: key, into: &value, change)
    }
    return value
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
    try await run(.hset(key, field: field, value: value), fileID: fileID, line: line)
  }

  /// Whether the set at `key` contains `member`.
  public func contains(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.contains(key, member: member), fileID: fileID, line: line)
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  @discardableResult
  public func zadd(
    _ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bool {
    try await run(.zadd(key, score: score, member: member), fileID: fileID, line: line)
  }

  // MARK: keys of any kind

  /// Whether `key` exists.
  public func exists(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.exists(key), fileID: fileID, line: line)
  }

  /// Removes `key`. Returns whether it existed.
  @discardableResult
  public func delete(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.delete(key), fileID: fileID, line: line)
  }

  /// Lets `key` expire after `lifetime`, or at once if that is not positive. Returns whether the key existed.
  @discardableResult
  public func expire(
    _ key: some KeyspaceBytes, in lifetime: Duration, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.expire(key, in: lifetime), fileID: fileID, line: line)
  }

  /// The remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire.
  public func lifetime(
    of key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Lifetime? {
    try await run(.lifetime(of: key), fileID: fileID, line: line)
  }

  // MARK: Codable values

  /// The decoded value at `key`, or nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: Key<Value>, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try key.value(in: try await string(at: key.name, from: CallSite(fileID, line)), coder: coder)
  }

  /// The decoded value at `key`, or nil if there is none. The call also sets the key to expire after `lifetime`, so a
  /// value such as a session lives as long as it is used.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``coder`` cannot read it.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: Key<Value>, as type: Value.Type = Value.self, expiresIn lifetime: Duration, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Value? {
    try key.value(in: try await run(.bytes(at: key, expiresIn: lifetime), fileID: fileID, line: line), coder: coder)
  }

  /// Sets `key` to the encoded `value`, or removes it for nil. Without `expiresIn` it does not expire.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public nonisolated(nonsending) func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value?, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    let bytes: Bytes? = try key.bytes(of: value, coder: coder)
    try await run(.store(bytes, at: key, expiresIn: lifetime), fileID: fileID, line: line)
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
    var value: Value?
    try await updateString(at: key.name, from: CallSite(fileID, line)) {
      try key.updating($0, into: &value, coder: coder, change)
    }
    return value
  }

  /// `GET`. If this instance's data can answer at once, no command is encoded, and no reply is parsed.
  ///
  /// Deliberately not `nonsending`, so that a loop which polls a key lets the other tasks of its actor run.
  private func string(at key: some KeyspaceBytes & Sendable, from site: CallSite) async throws -> Bytes? {
    let began: Int = CallSiteHandle.now
    var found: Bytes?
    guard case .leader = consistency, node?.successor.cluster == nil, let instance,
      instance.readAtOnce(database: database, { db in found = try db._string(at: key, as: Bytes.self) })
    else { return try await run(.bytes(at: key), fileID: site.file, line: site.line) }
    let callSite: CallSiteHandle? = callSite(at: site, named: "GET")
    callSite?.add(1, to: .calls)
    // The row is valid only while the node is alive.
    withExtendedLifetime(self) { callSite?.noteEnd(since: began, running: 0) }
    return found
  }

  /// Replaces the string at `key` atomically by the result of `change`, which runs again after a conflict.
  private nonisolated(nonsending) func updateString(
    at key: Bytes, from site: CallSite, _ change: (Bytes?) throws -> Bytes?
  ) async throws {
    if database != 0 { obstacles?.noteDatabase(database, of: .command("update")) }
    try await route { instance in
      let meter: CallMeter? = instance.meter(.update, at: site)
      defer { meter?.end() }
      try await instance.commitChange(
        of: .value(of: key), options: commitOptions(on: instance), plain: PlainLeader(self, instance: instance),
        meter: meter
      ) { old, _ in
        guard let new: Bytes = try change(old) else {
          return KeyChange(key: key, action: old == nil ? .nothing : .delete)
        }
        return KeyChange(key: key, action: .set(new))
      }
    } there: { cluster in
      try await ClusterTransaction.perform(on: cluster, within: options.timeLimit) { db in
        try db._updateString(at: key, change)
      }
    }
  }
}

/// A name with a value that has no plain bytes, such as a structure, means the same as a ``Key``.
extension TernKeyspace {
  /// The decoded value at the key with this name, or nil if there is none.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: String, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Value? {
    try await get(Key<Value>(plainName: key), fileID: fileID, line: line)
  }

  /// The decoded value at the key with this name. The call also sets the key to expire after `lifetime`.
  public nonisolated(nonsending) func get<Value: Decodable>(
    _ key: String, as type: Value.Type = Value.self, expiresIn lifetime: Duration, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Value? {
    try await get(Key<Value>(plainName: key), expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Sets the key with this name to the encoded `value`, or removes it for nil.
  public nonisolated(nonsending) func set<Value: Encodable>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await set(Key<Value>(plainName: key), value, expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Reads, changes and writes the encoded value at the key with this name. `change` may run again, so it must have no
  /// side effects.
  @discardableResult
  public nonisolated(nonsending) func update<Value: Codable>(
    _ key: String, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value?) throws -> Void
  ) async throws -> Value? {
    try await update(Key<Value>(plainName: key), fileID: fileID, line: line, change)
  }
}
