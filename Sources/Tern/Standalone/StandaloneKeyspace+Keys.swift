/// Single operations on database 0, each of which is a transaction of its own. All other commands are available too,
/// under the names that valkey-swift uses (``KeyspaceReading``, ``KeyspaceWriting``).
extension StandaloneKeyspace {
  @_documentation(visibility: internal)
  @inlinable
  public func _string<Value: KeyspaceValue>(at key: some KeyspaceBytes, as type: Value.Type) throws(TernError) -> Value?
  {
    try Search.value(at: key) { (name, take) throws(TernError) in try readString(name, take) }
  }

  /// Calls `body` with the bytes of the string at `key`, without copying them, and returns its result. Returns nil if
  /// the key does not exist. Writers wait meanwhile, so keep `body` short, and do not call the node in it. See
  /// ``Reader/withBytes(at:_:)``.
  @inlinable
  public func withBytes<Result>(
    at key: some KeyspaceBytes, _ body: (UnsafeRawBufferPointer) -> Result
  ) throws(TernError) -> Result? {
    var result: Result?
    _ = try key.withKeyspaceBytes { (name) throws(TernError) in
      try readString(name) {
        $0.withBytes { result = body($0) }
        return true
      }
    }
    return result
  }

  /// Returns the value of a field of the hash at `key`, or nil if the key or the field does not exist. See
  /// ``Reader/hget(_:field:as:)``.
  @inlinable
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in try readField(name, field, take) }
    }
  }

  /// Returns the score of a member of the sorted set at `key`, or nil if the key or the member does not exist. See
  /// ``Reader/zscore(_:member:)``.
  @inlinable
  public func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Double? {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try readScore(key, member) }
    }
  }

  /// Returns whether the set at `key` contains `member`. See ``Reader/contains(_:member:)``.
  @inlinable
  public func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try readMembership(key, member) }
    }
  }

  @_documentation(visibility: internal)
  @inlinable
  public func _setString(
    _ value: some KeyspaceBytes, at key: some KeyspaceBytes, expiresIn lifetime: Duration?
  ) throws(TernError) {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in
        try once(writing: key, isTimed: lifetime != nil, method: "set") {
          (database) throws(TernError) in try database.set(key, value, lifetime)
        }
      }
    }
  }

  @_documentation(visibility: internal)
  public func _updateString(at key: Bytes, _ change: (Bytes?) throws -> Bytes?) throws {
    if obstacles.isOn { obstacles.noteOwnData(method: "update") }
    try write { db in try db._updateString(at: key, change) }
  }

  /// Adds `amount` to the integer at `key`, and returns the sum. A missing key counts as 0. See
  /// ``Writer/increment(_:by:)``.
  @discardableResult
  @inlinable
  public func increment(
    _ key: some KeyspaceBytes, by amount: Int = 1
  ) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key) {
        (database) throws(TernError) in try database.increment(key, amount)
      }
    }
  }

  /// Appends bytes to the string at `key`, and returns its new length in bytes. See ``Writer/append(_:_:)``.
  @discardableResult
  @inlinable
  public func append(
    _ key: some KeyspaceBytes, _ value: some KeyspaceBytes
  ) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in
        try once(writing: key) {
          (database) throws(TernError) in try database.append(key, value)
        }
      }
    }
  }

  /// Sets one field of the hash at `key`. Returns whether the field is new. See ``Writer/hset(_:field:value:)``.
  @discardableResult
  @inlinable
  public func hset(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in
        try value.withKeyspaceBytes { (value) throws(TernError) in
          try once(writing: key) {
            (database) throws(TernError) in try database.hset(key, field, value)
          }
        }
      }
    }
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new. See
  /// ``Writer/zadd(_:score:member:)``.
  @discardableResult
  @inlinable
  public func zadd(
    _ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in
        try once(writing: key) {
          (database) throws(TernError) in try database.zadd(key, score, member)
        }
      }
    }
  }

  /// Inserts elements at the head of the list at `key`, one after the other. Returns the list's new length. See
  /// ``Writer/lpush(_:elements:)``.
  @discardableResult
  @inlinable
  public func lpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes]
  ) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key) {
        (database) throws(TernError) in try database.lpush(key, elements)
      }
    }
  }

  /// Appends elements to the list at `key`. Returns the list's new length. See ``Writer/rpush(_:elements:)``.
  @discardableResult
  @inlinable
  public func rpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes]
  ) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key) {
        (database) throws(TernError) in try database.rpush(key, elements)
      }
    }
  }

  /// Removes and returns the first element of the list at `key`, or nil if there is none. See
  /// ``Writer/popFirst(_:as:)``.
  @inlinable
  public func popFirst<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try once(writing: name, needsMemory: false) {
        (database) throws(TernError) in try database.popFirst(name, take)
      }
    }
  }

  /// Removes and returns the last element of the list at `key`, or nil if there is none. See ``Writer/popLast(_:as:)``.
  @inlinable
  public func popLast<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try once(writing: name, needsMemory: false) {
        (database) throws(TernError) in try database.popLast(name, take)
      }
    }
  }

  /// Adds members to the set at `key`. Returns the number of members that are new. See ``Writer/sadd(_:members:)``.
  @discardableResult
  @inlinable
  public func sadd(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes]
  ) throws(TernError) -> Int {
    let members = PackedElements(members)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key) {
        (database) throws(TernError) in try database.sadd(key, members)
      }
    }
  }

  /// Removes `key`. Returns whether it existed. See ``Writer/delete(_:)``.
  @discardableResult
  @inlinable
  public func delete(
    _ key: some KeyspaceBytes
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key, needsMemory: false) {
        (database) throws(TernError) in database.delete(key)
      }
    }
  }

  /// Returns whether `key` exists, with any kind of value. See ``Reader/exists(_:)``.
  @inlinable
  public func exists(_ key: some KeyspaceBytes) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in try readExistence(key) }
  }

  /// Makes `key` expire after `lifetime`. A lifetime that is not positive removes the key at once. Returns whether the
  /// key existed. See ``Writer/expire(_:in:)``.
  @discardableResult
  @inlinable
  public func expire(
    _ key: some KeyspaceBytes, in lifetime: Duration
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key, isTimed: true, needsMemory: false) {
        (database) throws(TernError) in database.expire(key, lifetime)
      }
    }
  }

  /// Removes the expiry of `key`. Returns whether the key had an expiry. See ``Writer/persist(_:)``.
  @discardableResult
  @inlinable
  public func persist(
    _ key: some KeyspaceBytes
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writing: key, needsMemory: false) {
        (database) throws(TernError) in database.persist(key)
      }
    }
  }

  /// Returns the remaining lifetime of `key`: nil if the key does not exist, and ``Lifetime/unlimited`` if it does not
  /// expire. See ``Reader/lifetime(of:)``.
  @inlinable
  public func lifetime(of key: some KeyspaceBytes) throws -> Lifetime? {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: false) { (database) throws(TernError) in database.lifetime(key) }
    }
  }

  /// The number of keys in database 0, including expired keys that have not been removed yet. See ``Reader/count``.
  public var count: Int {
    get throws {
      if obstacles.isOn { obstacles.noteOwnData(method: "count") }
      return try read { $0.count }
    }
  }
}
