// Generated from the command table. To update it, run `swift run tern-generate`.

/// Options of `ZRANGE`.
public enum ZRANGE {
  /// One of `BYSCORE | BYLEX`.
  public enum Sortby: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `BYSCORE`
    case byscore = "BYSCORE"
    /// `BYLEX`
    case bylex = "BYLEX"
  }

  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// Options of `ZRANGEBYLEX`.
public enum ZRANGEBYLEX {
  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// Options of `ZRANGEBYSCORE`.
public enum ZRANGEBYSCORE {
  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// Options of `ZRANGESTORE`.
public enum ZRANGESTORE {
  /// One of `BYSCORE | BYLEX`.
  public enum Sortby: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `BYSCORE`
    case byscore = "BYSCORE"
    /// `BYLEX`
    case bylex = "BYLEX"
  }

  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// Options of `ZREVRANGEBYLEX`.
public enum ZREVRANGEBYLEX {
  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// Options of `ZREVRANGEBYSCORE`.
public enum ZREVRANGEBYSCORE {
  /// `offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// `offset`
    public var offset: Int
    /// `count`
    public var count: Int
    /// `offset count`
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the members in a range of ranks, scores or names.
  ///
  /// `ZRANGE`, since Redis 1.2.0. Complexity: O(log N + M): N members in the set, M returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false,
    limit: ZRANGE.Limit? = nil, withscores: Bool = false
  ) throws(TernError) -> SortedSetMembers {
    try run(.zrange(key, start: start, stop: stop, sortby: sortby, rev: rev, limit: limit, withscores: withscores))
  }

  /// Returns the members in a range of names.
  ///
  /// `ZRANGEBYLEX`, since Redis 2.8.9. Complexity: O(log N + M): N members in the set, M returned.
  /// Deprecated since 6.2.0: `ZRANGE` with `BYLEX`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil
  )
    throws(TernError) -> [Bytes]
  { try run(.zrangebylex(key, min: min, max: max, limit: limit)) }

  /// Returns the members with a score in a range.
  ///
  /// `ZRANGEBYSCORE`, since Redis 1.0.5. Complexity: O(log N + M): N members in the set, M returned.
  /// Deprecated since 6.2.0: `ZRANGE` with `BYSCORE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil
  ) throws(TernError) -> SortedSetMembers {
    try run(.zrangebyscore(key, min: min, max: max, withscores: withscores, limit: limit))
  }

  /// Returns the members in a range of ranks, from the highest score down.
  ///
  /// `ZREVRANGE`, since Redis 1.2.0. Complexity: O(log N + M): N members in the set, M returned.
  /// Deprecated since 6.2.0: `ZRANGE` with `REV`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrange(_ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false) throws(TernError)
    -> SortedSetMembers
  {
    try run(.zrevrange(key, start: start, stop: stop, withscores: withscores))
  }

  /// Returns the members in a range of names, backwards.
  ///
  /// `ZREVRANGEBYLEX`, since Redis 2.8.9. Complexity: O(log N + M): N members in the set, M returned.
  /// Deprecated since 6.2.0: `ZRANGE` with `REV` and `BYLEX`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil
  ) throws(TernError) -> [Bytes] { try run(.zrevrangebylex(key, max: max, min: min, limit: limit)) }

  /// Returns the members with a score in a range, from the highest down.
  ///
  /// `ZREVRANGEBYSCORE`, since Redis 2.2.0. Complexity: O(log N + M): N members in the set, M returned.
  /// Deprecated since 6.2.0: `ZRANGE` with `REV` and `BYSCORE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil
  ) throws(TernError) -> SortedSetMembers {
    try run(.zrevrangebyscore(key, max: max, min: min, withscores: withscores, limit: limit))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Keeps the members in a range of ranks, scores or names.
  ///
  /// `ZRANGESTORE`, since Redis 6.2.0. Complexity: O(log N + M): N members in the set, M kept.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGESTORE.Limit? = nil
  ) throws(TernError) -> Int {
    try run(.zrangestore(dst: dst, src: src, min: min, max: max, sortby: sortby, rev: rev, limit: limit))
  }

  /// Removes the members in a range of names.
  ///
  /// `ZREMRANGEBYLEX`, since Redis 2.8.9. Complexity: O(log N + M): N members in the set, M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes
  )
    throws(TernError) -> Int
  { try run(.zremrangebylex(key, min: min, max: max)) }

  /// Removes the members in a range of ranks.
  ///
  /// `ZREMRANGEBYRANK`, since Redis 2.0.0. Complexity: O(log N + M): N members in the set, M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebyrank(_ key: some KeyspaceBytes, start: Int, stop: Int) throws(TernError)
    -> Int
  {
    try run(.zremrangebyrank(key, start: start, stop: stop))
  }

  /// Removes the members with a score in a range.
  ///
  /// `ZREMRANGEBYSCORE`, since Redis 1.2.0. Complexity: O(log N + M): N members in the set, M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebyscore(_ key: some KeyspaceBytes, min: Double, max: Double) throws(TernError)
    -> Int
  {
    try run(.zremrangebyscore(key, min: min, max: max))
  }
}

extension Leader {
  /// Returns the members in a range of ranks, scores or names. `ZRANGE`.
  public func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false,
    limit: ZRANGE.Limit? = nil, withscores: Bool = false
  ) async throws -> SortedSetMembers {
    try await run(
      .zrange(key, start: start, stop: stop, sortby: sortby, rev: rev, limit: limit, withscores: withscores))
  }
  /// Returns the members in a range of names. `ZRANGEBYLEX`.
  public func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil
  )
    async throws -> [Bytes]
  { try await run(.zrangebylex(key, min: min, max: max, limit: limit)) }
  /// Returns the members with a score in a range. `ZRANGEBYSCORE`.
  public func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil
  ) async throws -> SortedSetMembers {
    try await run(.zrangebyscore(key, min: min, max: max, withscores: withscores, limit: limit))
  }
  /// Keeps the members in a range of ranks, scores or names. `ZRANGESTORE`.
  @_disfavoredOverload @discardableResult public func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGESTORE.Limit? = nil
  ) async throws -> Int {
    try await run(.zrangestore(dst: dst, src: src, min: min, max: max, sortby: sortby, rev: rev, limit: limit))
  }
  /// Removes the members in a range of names. `ZREMRANGEBYLEX`.
  @discardableResult public func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes
  ) async throws
    -> Int
  { try await run(.zremrangebylex(key, min: min, max: max)) }
  /// Removes the members in a range of ranks. `ZREMRANGEBYRANK`.
  @discardableResult public func zremrangebyrank(_ key: some KeyspaceBytes, start: Int, stop: Int) async throws -> Int {
    try await run(.zremrangebyrank(key, start: start, stop: stop))
  }
  /// Removes the members with a score in a range. `ZREMRANGEBYSCORE`.
  @discardableResult public func zremrangebyscore(_ key: some KeyspaceBytes, min: Double, max: Double) async throws
    -> Int
  {
    try await run(.zremrangebyscore(key, min: min, max: max))
  }
  /// Returns the members in a range of ranks, from the highest score down. `ZREVRANGE`.
  public func zrevrange(_ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false) async throws
    -> SortedSetMembers
  {
    try await run(.zrevrange(key, start: start, stop: stop, withscores: withscores))
  }
  /// Returns the members in a range of names, backwards. `ZREVRANGEBYLEX`.
  public func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil
  ) async throws -> [Bytes] { try await run(.zrevrangebylex(key, max: max, min: min, limit: limit)) }
  /// Returns the members with a score in a range, from the highest down. `ZREVRANGEBYSCORE`.
  public func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil
  ) async throws -> SortedSetMembers {
    try await run(.zrevrangebyscore(key, max: max, min: min, withscores: withscores, limit: limit))
  }
}

extension KeyspaceCommand {
  /// Returns the members in a range of ranks, scores or names. `ZRANGE`.
  @_disfavoredOverload public static func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false,
    limit: ZRANGE.Limit? = nil, withscores: Bool = false
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZRANGE").value(key).value(start).value(stop).part(sortby).word("REV", if: rev).part(limit, after: "LIMIT")
        .word(
          "WITHSCORES", if: withscores)
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
  /// Returns the members in a range of names. `ZRANGEBYLEX`.
  @_disfavoredOverload public static func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil
  ) -> Self where Value == [Bytes] {
    Self(.init("ZRANGEBYLEX").value(key).value(min).value(max).part(limit, after: "LIMIT")) { try $0.asBytesArray() }
  }
  /// Returns the members with a score in a range. `ZRANGEBYSCORE`.
  @_disfavoredOverload public static func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZRANGEBYSCORE").value(key).value(min).value(max).word("WITHSCORES", if: withscores).part(
        limit, after: "LIMIT")
    ) {
      try $0.asSortedSetMembers(hasScores: withscores)
    }
  }
  /// Keeps the members in a range of ranks, scores or names. `ZRANGESTORE`.
  @_disfavoredOverload public static func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGESTORE.Limit? = nil
  ) -> Self where Value == Int {
    Self(
      .init("ZRANGESTORE").value(dst).value(src).value(min).value(max).part(sortby).word("REV", if: rev).part(
        limit, after: "LIMIT")
    ) {
      try $0.asInteger()
    }
  }
  /// Removes the members in a range of names. `ZREMRANGEBYLEX`.
  @_disfavoredOverload public static func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes
  )
    -> Self where Value == Int
  { Self(.init("ZREMRANGEBYLEX").value(key).value(min).value(max)) { try $0.asInteger() } }
  /// Removes the members in a range of ranks. `ZREMRANGEBYRANK`.
  @_disfavoredOverload public static func zremrangebyrank(_ key: some KeyspaceBytes, start: Int, stop: Int) -> Self
  where Value == Int {
    Self(.init("ZREMRANGEBYRANK").value(key).value(start).value(stop)) { try $0.asInteger() }
  }
  /// Removes the members with a score in a range. `ZREMRANGEBYSCORE`.
  @_disfavoredOverload public static func zremrangebyscore(_ key: some KeyspaceBytes, min: Double, max: Double) -> Self
  where Value == Int {
    Self(.init("ZREMRANGEBYSCORE").value(key).value(min).value(max)) { try $0.asInteger() }
  }
  /// Returns the members in a range of ranks, from the highest score down. `ZREVRANGE`.
  @_disfavoredOverload public static func zrevrange(
    _ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false
  ) -> Self
  where Value == SortedSetMembers {
    Self(.init("ZREVRANGE").value(key).value(start).value(stop).word("WITHSCORES", if: withscores)) {
      try $0.asSortedSetMembers(hasScores: withscores)
    }
  }
  /// Returns the members in a range of names, backwards. `ZREVRANGEBYLEX`.
  @_disfavoredOverload public static func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil
  ) -> Self where Value == [Bytes] {
    Self(.init("ZREVRANGEBYLEX").value(key).value(max).value(min).part(limit, after: "LIMIT")) { try $0.asBytesArray() }
  }
  /// Returns the members with a score in a range, from the highest down. `ZREVRANGEBYSCORE`.
  @_disfavoredOverload public static func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZREVRANGEBYSCORE").value(key).value(max).value(min).word("WITHSCORES", if: withscores).part(
        limit, after: "LIMIT")
    ) {
      try $0.asSortedSetMembers(hasScores: withscores)
    }
  }
}
