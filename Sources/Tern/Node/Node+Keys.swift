/// Single operations, each a transaction of its own, on database 0. All other commands are available too, by
/// valkey-swift's names (``KeyspaceReading``, ``KeyspaceWriting``).
extension Node {
  /// See ``Reader/get(_:as:)``.
  @inlinable
  public func get<Value: KeyspaceValue>(_ key: some KeyspaceBytes, as type: Value.Type = Value.self) throws(TernError)
    -> Value?
  {
    try Search.value(at: key) { (name, take) throws(TernError) in try readString(name, take) }
  }

  /// See ``Reader/withBytes(at:_:)``. Writers wait meanwhile: keep `body` short, and do not call the node in it.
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

  /// See ``Reader/hget(_:field:as:)``.
  @inlinable
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in try readField(name, field, take) }
    }
  }

  /// See ``Reader/zscore(_:member:)``.
  @inlinable
  public func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Double? {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try readScore(key, member) }
    }
  }

  /// See ``Reader/contains(_:member:)``.
  @inlinable
  public func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in try readMembership(key, member) }
    }
  }

  /// See ``Writer/set(_:_:expiresIn:)-42m5s``.
  @inlinable
  public func set(
    _ key: some KeyspaceBytes, _ value: some KeyspaceBytes, expiresIn lifetime: Duration? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in
        try once(writes: true, isTimed: lifetime != nil, fileID: fileID, line: line) {
          (database) throws(TernError) in try database.set(key, value, lifetime)
        }
      }
    }
  }

  /// See ``Writer/increment(_:by:)``.
  @discardableResult
  @inlinable
  public func increment(
    _ key: some KeyspaceBytes, by amount: Int = 1, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.increment(key, amount)
      }
    }
  }

  /// See ``Writer/append(_:_:)``.
  @discardableResult
  @inlinable
  public func append(
    _ key: some KeyspaceBytes, _ value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try value.withKeyspaceBytes { (value) throws(TernError) in
        try once(writes: true, fileID: fileID, line: line) {
          (database) throws(TernError) in try database.append(key, value)
        }
      }
    }
  }

  /// See ``Writer/hset(_:field:value:)``.
  @discardableResult
  @inlinable
  public func hset(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try field.withKeyspaceBytes { (field) throws(TernError) in
        try value.withKeyspaceBytes { (value) throws(TernError) in
          try once(writes: true, fileID: fileID, line: line) {
            (database) throws(TernError) in try database.hset(key, field, value)
          }
        }
      }
    }
  }

  /// See ``Writer/zadd(_:score:member:)``.
  @discardableResult
  @inlinable
  public func zadd(
    _ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try member.withKeyspaceBytes { (member) throws(TernError) in
        try once(writes: true, fileID: fileID, line: line) {
          (database) throws(TernError) in try database.zadd(key, score, member)
        }
      }
    }
  }

  /// See ``Writer/lpush(_:elements:)``.
  @discardableResult
  @inlinable
  public func lpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.lpush(key, elements)
      }
    }
  }

  /// See ``Writer/rpush(_:elements:)``.
  @discardableResult
  @inlinable
  public func rpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    let elements = PackedElements(elements)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.rpush(key, elements)
      }
    }
  }

  /// See ``Writer/popFirst(_:as:)``.
  @inlinable
  public func popFirst<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try once(writes: true, needsMemory: false, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.popFirst(name, take)
      }
    }
  }

  /// See ``Writer/popLast(_:as:)``.
  @inlinable
  public func popLast<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Value? {
    try Search.value(at: key) { (name, take) throws(TernError) in
      try once(writes: true, needsMemory: false, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.popLast(name, take)
      }
    }
  }

  /// `popFirst` as a function value. The other writes have theirs from ``KeyspaceWriting``.
  @_disfavoredOverload
  public func popFirst<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try popFirst(key, as: type, fileID: #fileID)
  }

  /// `popLast` as a function value.
  @_disfavoredOverload
  public func popLast<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try popLast(key, as: type, fileID: #fileID)
  }

  /// See ``Writer/sadd(_:members:)``.
  @discardableResult
  @inlinable
  public func sadd(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    let members = PackedElements(members)
    return try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, fileID: fileID, line: line) {
        (database) throws(TernError) in try database.sadd(key, members)
      }
    }
  }

  /// See ``Writer/delete(_:)``.
  @discardableResult
  @inlinable
  public func delete(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, needsMemory: false, fileID: fileID, line: line) {
        (database) throws(TernError) in database.delete(key)
      }
    }
  }

  /// See ``Reader/exists(_:)``.
  @inlinable
  public func exists(_ key: some KeyspaceBytes) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in try readExistence(key) }
  }

  /// See ``Writer/expire(_:in:)``.
  @discardableResult
  @inlinable
  public func expire(
    _ key: some KeyspaceBytes, in lifetime: Duration, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, isTimed: true, needsMemory: false, fileID: fileID, line: line) {
        (database) throws(TernError) in database.expire(key, lifetime)
      }
    }
  }

  /// See ``Writer/persist(_:)``.
  @discardableResult
  @inlinable
  public func persist(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: true, needsMemory: false, fileID: fileID, line: line) {
        (database) throws(TernError) in database.persist(key)
      }
    }
  }

  /// See ``Reader/lifetime(of:)``.
  @inlinable
  public func lifetime(of key: some KeyspaceBytes) throws -> Lifetime? {
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try once(writes: false) { (database) throws(TernError) in database.lifetime(key) }
    }
  }

  /// See ``Reader/count``.
  public var count: Int {
    get throws {
      if closures.obstacles.isOn { closures.obstacles.noteOwnData(method: "count") }
      return try read { $0.count }
    }
  }
}
