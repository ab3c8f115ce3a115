// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `ZINTER` takes.
public enum ZINTER {
  /// A choice between these options of `ZINTER`: `SUM | MIN | MAX | COUNT`.
  public struct Aggregate: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Gives each member the sum of its scores. This is `SUM` in the syntax of `ZINTER`.
    public static let sum = Self(word: "SUM")
    /// Gives each member the lowest of its scores. This is `MIN` in the syntax of `ZINTER`.
    public static let min = Self(word: "MIN")
    /// Gives each member the highest of its scores. This is `MAX` in the syntax of `ZINTER`.
    public static let max = Self(word: "MAX")
    /// The option `COUNT` of `ZINTER`.
    public static let count = Self(word: "COUNT")
  }
}

/// The types of the options that the command `ZINTERSTORE` takes.
public enum ZINTERSTORE {
  /// A choice between these options of `ZINTERSTORE`: `SUM | MIN | MAX | COUNT`.
  public struct Aggregate: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Gives each member the sum of its scores. This is `SUM` in the syntax of `ZINTERSTORE`.
    public static let sum = Self(word: "SUM")
    /// Gives each member the lowest of its scores. This is `MIN` in the syntax of `ZINTERSTORE`.
    public static let min = Self(word: "MIN")
    /// Gives each member the highest of its scores. This is `MAX` in the syntax of `ZINTERSTORE`.
    public static let max = Self(word: "MAX")
    /// The option `COUNT` of `ZINTERSTORE`.
    public static let count = Self(word: "COUNT")
  }
}

/// The types of the options that the command `ZUNION` takes.
public enum ZUNION {
  /// A choice between these options of `ZUNION`: `SUM | MIN | MAX | COUNT`.
  public struct Aggregate: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Gives each member the sum of its scores. This is `SUM` in the syntax of `ZUNION`.
    public static let sum = Self(word: "SUM")
    /// Gives each member the lowest of its scores. This is `MIN` in the syntax of `ZUNION`.
    public static let min = Self(word: "MIN")
    /// Gives each member the highest of its scores. This is `MAX` in the syntax of `ZUNION`.
    public static let max = Self(word: "MAX")
    /// The option `COUNT` of `ZUNION`.
    public static let count = Self(word: "COUNT")
  }
}

/// The types of the options that the command `ZUNIONSTORE` takes.
public enum ZUNIONSTORE {
  /// A choice between these options of `ZUNIONSTORE`: `SUM | MIN | MAX | COUNT`.
  public struct Aggregate: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Gives each member the sum of its scores. This is `SUM` in the syntax of `ZUNIONSTORE`.
    public static let sum = Self(word: "SUM")
    /// Gives each member the lowest of its scores. This is `MIN` in the syntax of `ZUNIONSTORE`.
    public static let min = Self(word: "MIN")
    /// Gives each member the highest of its scores. This is `MAX` in the syntax of `ZUNIONSTORE`.
    public static let max = Self(word: "MAX")
    /// The option `COUNT` of `ZUNIONSTORE`.
    public static let count = Self(word: "COUNT")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the members of the first sorted set that no other has.
  ///
  /// This is the command `ZDIFF`, available since Redis 6.2.0. Complexity: O(L + (N-K) log N): L members in all, N in
  /// the first set, K in the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zdiff(keys: [some KeyspaceBytes], withscores: Bool = false) throws(TernError) -> SortedSetMembers {
    try run(.zdiff(keys: keys, withscores: withscores))
  }

  /// Returns the members that all sorted sets have.
  ///
  /// This is the command `ZINTER`, available since Redis 6.2.0. Complexity: O(N*K + M log M): N members of the smallest
  /// set, K sets, M in the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zinter(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZINTER.Aggregate? = nil, withscores: Bool = false
  ) throws(TernError) -> SortedSetMembers {
    try run(.zinter(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores))
  }

  /// Counts the members that all sorted sets have.
  ///
  /// This is the command `ZINTERCARD`, available since Redis 7.0.0. Complexity: O(N*K): N members of the smallest set,
  /// K sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zintercard(keys: [some KeyspaceBytes], limit: Int? = nil) throws(TernError) -> Int {
    try run(.zintercard(keys: keys, limit: limit))
  }

  /// Returns the members that any of the sorted sets has.
  ///
  /// This is the command `ZUNION`, available since Redis 6.2.0. Complexity: O(N + M log M): N members in all sets, M in
  /// the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zunion(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZUNION.Aggregate? = nil, withscores: Bool = false
  ) throws(TernError) -> SortedSetMembers {
    try run(.zunion(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Keeps the members of the first sorted set that no other has.
  ///
  /// This is the command `ZDIFFSTORE`, available since Redis 6.2.0. Complexity: O(L + (N-K) log N): L members in all, N
  /// in the first set, K in the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zdiffstore(destination: some KeyspaceBytes, keys: [some KeyspaceBytes])
    throws(TernError) -> Int
  { try run(.zdiffstore(destination: destination, keys: keys)) }

  /// Keeps the members that all sorted sets have.
  ///
  /// This is the command `ZINTERSTORE`, available since Redis 2.0.0. Complexity: O(N*K + M log M): N members of the
  /// smallest set, K sets, M in the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZINTERSTORE.Aggregate? = nil
  ) throws(TernError) -> Int {
    try run(.zinterstore(destination: destination, keys: keys, weights: weights, aggregate: aggregate))
  }

  /// Keeps the members that any of the sorted sets has.
  ///
  /// This is the command `ZUNIONSTORE`, available since Redis 2.0.0. Complexity: O(N + M log M): N members in all sets,
  /// M in the result.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZUNIONSTORE.Aggregate? = nil
  ) throws(TernError) -> Int {
    try run(.zunionstore(destination: destination, keys: keys, weights: weights, aggregate: aggregate))
  }
}

extension KeyspaceCommand {
  /// Returns the members of the first sorted set that no other has. This is the command `ZDIFF`.
  public static func zdiff(keys: [some KeyspaceBytes], withscores: Bool = false) -> Self
  where Value == SortedSetMembers {
    Self(.init("ZDIFF").value(keys.count).values(keys).word("WITHSCORES", if: withscores)) {
      try $0.asSortedSetMembers(hasScores: withscores)
    }
  }
  /// Keeps the members of the first sorted set that no other has. This is the command `ZDIFFSTORE`.
  public static func zdiffstore(destination: some KeyspaceBytes, keys: [some KeyspaceBytes]) -> Self
  where Value == Int {
    Self(.init("ZDIFFSTORE").value(destination).value(keys.count).values(keys)) { try $0.asInteger() }
  }
  /// Returns the members that all sorted sets have. This is the command `ZINTER`.
  public static func zinter(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZINTER.Aggregate? = nil, withscores: Bool = false
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZINTER").value(keys.count).values(keys).parts(weights, after: "WEIGHTS").part(
        aggregate, after: "AGGREGATE"
      ).word("WITHSCORES", if: withscores)
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
  /// Counts the members that all sorted sets have. This is the command `ZINTERCARD`.
  public static func zintercard(keys: [some KeyspaceBytes], limit: Int? = nil) -> Self where Value == Int {
    Self(.init("ZINTERCARD").value(keys.count).values(keys).part(limit, after: "LIMIT")) { try $0.asInteger() }
  }
  /// Keeps the members that all sorted sets have. This is the command `ZINTERSTORE`.
  public static func zinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZINTERSTORE.Aggregate? = nil
  ) -> Self where Value == Int {
    Self(
      .init("ZINTERSTORE").value(destination).value(keys.count).values(keys).parts(weights, after: "WEIGHTS").part(
        aggregate, after: "AGGREGATE")
    ) { try $0.asInteger() }
  }
  /// Returns the members that any of the sorted sets has. This is the command `ZUNION`.
  public static func zunion(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZUNION.Aggregate? = nil, withscores: Bool = false
  ) -> Self where Value == SortedSetMembers {
    Self(
      .init("ZUNION").value(keys.count).values(keys).parts(weights, after: "WEIGHTS").part(
        aggregate, after: "AGGREGATE"
      ).word("WITHSCORES", if: withscores)
    ) { try $0.asSortedSetMembers(hasScores: withscores) }
  }
  /// Keeps the members that any of the sorted sets has. This is the command `ZUNIONSTORE`.
  public static func zunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZUNIONSTORE.Aggregate? = nil
  ) -> Self where Value == Int {
    Self(
      .init("ZUNIONSTORE").value(destination).value(keys.count).values(keys).parts(weights, after: "WEIGHTS").part(
        aggregate, after: "AGGREGATE")
    ) { try $0.asInteger() }
  }
}
