// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `ZRANGE` takes.
public enum ZRANGE {
  /// A choice between these options of `ZRANGE`: `BYSCORE | BYLEX`.
  public struct Sortby: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Interprets the bounds of the range as scores. This is `BYSCORE` in the syntax of `ZRANGE`.
    public static let byscore = Self(word: "BYSCORE")
    /// Interprets the bounds of the range as members, in lexicographic order. This is `BYLEX` in the syntax of
    /// `ZRANGE`.
    public static let bylex = Self(word: "BYLEX")
  }

  /// Arguments that `ZRANGE` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZRANGE`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZRANGE`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZRANGE`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// The types of the options that the command `ZRANGEBYLEX` takes.
public enum ZRANGEBYLEX {
  /// Arguments that `ZRANGEBYLEX` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZRANGEBYLEX`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZRANGEBYLEX`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZRANGEBYLEX`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// The types of the options that the command `ZRANGEBYSCORE` takes.
public enum ZRANGEBYSCORE {
  /// Arguments that `ZRANGEBYSCORE` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZRANGEBYSCORE`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZRANGEBYSCORE`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZRANGEBYSCORE`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// The types of the options that the command `ZRANGESTORE` takes.
public enum ZRANGESTORE {
  /// A choice between these options of `ZRANGESTORE`: `BYSCORE | BYLEX`.
  public struct Sortby: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Interprets the bounds of the range as scores. This is `BYSCORE` in the syntax of `ZRANGESTORE`.
    public static let byscore = Self(word: "BYSCORE")
    /// Interprets the bounds of the range as members, in lexicographic order. This is `BYLEX` in the syntax of
    /// `ZRANGESTORE`.
    public static let bylex = Self(word: "BYLEX")
  }

  /// Arguments that `ZRANGESTORE` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZRANGESTORE`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZRANGESTORE`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZRANGESTORE`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// The types of the options that the command `ZREVRANGEBYLEX` takes.
public enum ZREVRANGEBYLEX {
  /// Arguments that `ZREVRANGEBYLEX` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZREVRANGEBYLEX`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZREVRANGEBYLEX`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZREVRANGEBYLEX`.
    public init(offset: Int, count: Int) {
      self.offset = offset
      self.count = count
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(offset).value(count) }
  }
}

/// The types of the options that the command `ZREVRANGEBYSCORE` takes.
public enum ZREVRANGEBYSCORE {
  /// Arguments that `ZREVRANGEBYSCORE` takes together: `offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of results to skip. This is `offset` in the syntax of `ZREVRANGEBYSCORE`.
    public var offset: Int
    /// The maximum number of results to return. This is `count` in the syntax of `ZREVRANGEBYSCORE`.
    public var count: Int
    /// Creates the arguments `offset count` of `ZREVRANGEBYSCORE`.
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
  /// This is the command `ZRANGE`, available since Redis 1.2.0. Complexity: O(log N + M): N members in the set, M
  /// returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGE.Limit? = nil, withscores: Bool = false
  ) throws(TernError) -> SortedSetMembers {
    try run(.zrange(key, start: start, stop: stop, sortby: sortby, rev: rev, limit: limit, withscores: withscores))
  }

  /// Returns the members in a range of names.
  ///
  /// This is the command `ZRANGEBYLEX`, available since Redis 2.8.9. Complexity: O(log N + M): N members in the set, M
  /// returned.
  /// Deprecated since 6.2.0, and replaced by `ZRANGE` with `BYLEX`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil
  ) throws(TernError) -> [Bytes] { try run(.zrangebylex(key, min: min, max: max, limit: limit)) }

  /// Returns the members with a score in a range.
  ///
  /// This is the command `ZRANGEBYSCORE`, available since Redis 1.0.5. Complexity: O(log N + M): N members in the set,
  /// M returned.
  /// Deprecated since 6.2.0, and replaced by `ZRANGE` with `BYSCORE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil
  ) throws(TernError) -> SortedSetMembers {
    try run(.zrangebyscore(key, min: min, max: max, withscores: withscores, limit: limit))
  }

  /// Returns the members in a range of ranks, from the highest score down.
  ///
  /// This is the command `ZREVRANGE`, available since Redis 1.2.0. Complexity: O(log N + M): N members in the set, M
  /// returned.
  /// Deprecated since 6.2.0, and replaced by `ZRANGE` with `REV`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrange(_ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false) throws(TernError)
    -> SortedSetMembers
  { try run(.zrevrange(key, start: start, stop: stop, withscores: withscores)) }

  /// Returns the members in a range of names, backwards.
  ///
  /// This is the command `ZREVRANGEBYLEX`, available since Redis 2.8.9. Complexity: O(log N + M): N members in the set,
  /// M returned.
  /// Deprecated since 6.2.0, and replaced by `ZRANGE` with `REV` and `BYLEX`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil
  ) throws(TernError) -> [Bytes] { try run(.zrevrangebylex(key, max: max, min: min, limit: limit)) }

  /// Returns the members with a score in a range, from the highest down.
  ///
  /// This is the command `ZREVRANGEBYSCORE`, available since Redis 2.2.0. Complexity: O(log N + M): N members in the
  /// set, M returned.
  /// Deprecated since 6.2.0, and replaced by `ZRANGE` with `REV` and `BYSCORE`.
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
  /// This is the command `ZRANGESTORE`, available since Redis 6.2.0. Complexity: O(log N + M): N members in the set, M
  /// kept.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil, rev: Bool = false, limit: ZRANGESTORE.Limit? = nil
  ) throws(TernError) -> Int {
    try run(.zrangestore(dst: dst, src: src, min: min, max: max, sortby: sortby, rev: rev, limit: limit))
  }

  /// Removes the members in a range of names.
  ///
  /// This is the command `ZREMRANGEBYLEX`, available since Redis 2.8.9. Complexity: O(log N + M): N members in the set,
  /// M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes
  ) throws(TernError) -> Int { try run(.zremrangebylex(key, min: min, max: max)) }

  /// Removes the members in a range of ranks.
  ///
  /// This is the command `ZREMRANGEBYRANK`, available since Redis 2.0.0. Complexity: O(log N + M): N members in the
  /// set, M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebyrank(_ key: some KeyspaceBytes, start: Int, stop: Int) throws(TernError)
    -> Int
  { try run(.zremrangebyrank(key, start: start, stop: stop)) }

  /// Removes the members with a score in a range.
  ///
  /// This is the command `ZREMRANGEBYSCORE`, available since Redis 1.2.0. Complexity: O(log N + M): N members in the
  /// set, M removed.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zremrangebyscore(_ key: some KeyspaceBytes, min: Double, max: Double) throws(TernError)
    -> Int
  { try run(.zremrangebyscore(key, min: min, max: max)) }
}

extension KeyspaceCommand {
  /// Returns the members in a range of ranks, scores or names. This is the command `ZRANGE`.
  public static func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGE.Limit? = nil, withscores: Bool = false
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZRANGE").value(key).value(start).value(stop).part(sortby).word("REV", if: rev).part(limit, after: "LIMIT")
        .word("WITHSCORES", if: withscores)
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
  /// Returns the members in a range of names. This is the command `ZRANGEBYLEX`.
  public static func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil
  ) -> Self where Value == [Bytes] {
    Self(.init("ZRANGEBYLEX").value(key).value(min).value(max).part(limit, after: "LIMIT")) { try $0.asBytesArray() }
  }
  /// Returns the members with a score in a range. This is the command `ZRANGEBYSCORE`.
  public static func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZRANGEBYSCORE").value(key).value(min).value(max).word("WITHSCORES", if: withscores).part(
        limit, after: "LIMIT")
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
  /// Keeps the members in a range of ranks, scores or names. This is the command `ZRANGESTORE`.
  public static func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil, rev: Bool = false, limit: ZRANGESTORE.Limit? = nil
  ) -> Self where Value == Int {
    Self(
      .init("ZRANGESTORE").value(dst).value(src).value(min).value(max).part(sortby).word("REV", if: rev).part(
        limit, after: "LIMIT")
    ) { try $0.asInteger() }
  }
  /// Removes the members in a range of names. This is the command `ZREMRANGEBYLEX`.
  public static func zremrangebylex(_ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("ZREMRANGEBYLEX").value(key).value(min).value(max)) { try $0.asInteger() } }
  /// Removes the members in a range of ranks. This is the command `ZREMRANGEBYRANK`.
  public static func zremrangebyrank(_ key: some KeyspaceBytes, start: Int, stop: Int) -> Self where Value == Int {
    Self(.init("ZREMRANGEBYRANK").value(key).value(start).value(stop)) { try $0.asInteger() }
  }
  /// Removes the members with a score in a range. This is the command `ZREMRANGEBYSCORE`.
  public static func zremrangebyscore(_ key: some KeyspaceBytes, min: Double, max: Double) -> Self where Value == Int {
    Self(.init("ZREMRANGEBYSCORE").value(key).value(min).value(max)) { try $0.asInteger() }
  }
  /// Returns the members in a range of ranks, from the highest score down. This is the command `ZREVRANGE`.
  public static func zrevrange(_ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false) -> Self
  where Value == SortedSetMembers {
    Self(.init("ZREVRANGE").value(key).value(start).value(stop).word("WITHSCORES", if: withscores)) {
      try $0.asSortedSetMembers(hasScores: withscores)
    }
  }
  /// Returns the members in a range of names, backwards. This is the command `ZREVRANGEBYLEX`.
  public static func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil
  ) -> Self where Value == [Bytes] {
    Self(.init("ZREVRANGEBYLEX").value(key).value(max).value(min).part(limit, after: "LIMIT")) { try $0.asBytesArray() }
  }
  /// Returns the members with a score in a range, from the highest down. This is the command `ZREVRANGEBYSCORE`.
  public static func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZREVRANGEBYSCORE").value(key).value(max).value(min).word("WITHSCORES", if: withscores).part(
        limit, after: "LIMIT")
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
}
