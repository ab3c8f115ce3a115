// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `BZMPOP` takes.
public enum BZMPOP {
  /// A choice between these options of `BZMPOP`: `MIN | MAX`.
  public struct Where: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Pops the members with the lowest scores. This is `MIN` in the syntax of `BZMPOP`.
    public static let min = Self(word: "MIN")
    /// Pops the members with the highest scores. This is `MAX` in the syntax of `BZMPOP`.
    public static let max = Self(word: "MAX")
  }
}

/// The types of the options that the command `ZADD` takes.
public enum ZADD {
  /// A choice between these options of `ZADD`: `NX | XX`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Only adds new members, and does not update existing members. This is `NX` in the syntax of `ZADD`.
    public static let nx = Self(word: "NX")
    /// Only updates existing members, and adds no new members. This is `XX` in the syntax of `ZADD`.
    public static let xx = Self(word: "XX")
  }

  /// A choice between these options of `ZADD`: `GT | LT`.
  public struct Comparison: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Updates an existing member only if its new score is greater. This is `GT` in the syntax of `ZADD`.
    public static let gt = Self(word: "GT")
    /// Updates an existing member only if its new score is less. This is `LT` in the syntax of `ZADD`.
    public static let lt = Self(word: "LT")
  }

  /// Arguments that `ZADD` takes together: `score member`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The member's score. This is `score` in the syntax of `ZADD`.
    public var score: Double
    /// The member's name. This is `member` in the syntax of `ZADD`.
    public var member: Bytes
    /// Creates the arguments `score member` of `ZADD`.
    public init(score: Double, member: some KeyspaceBytes) {
      self.score = score
      self.member = Bytes(member)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(score).value(member) }
  }
}

/// The types of the options that the command `ZMPOP` takes.
public enum ZMPOP {
  /// A choice between these options of `ZMPOP`: `MIN | MAX`.
  public struct Where: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Pops the members with the lowest scores. This is `MIN` in the syntax of `ZMPOP`.
    public static let min = Self(word: "MIN")
    /// Pops the members with the highest scores. This is `MAX` in the syntax of `ZMPOP`.
    public static let max = Self(word: "MAX")
  }
}

/// The types of the options that the command `ZRANDMEMBER` takes.
public enum ZRANDMEMBER {
  /// Arguments that `ZRANDMEMBER` takes together: `count [WITHSCORES]`.
  public struct Options: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of random elements to return. A negative number allows repetitions. This is `count` in the syntax of
    /// `ZRANDMEMBER`.
    public var count: Int
    /// Whether the scores of the members are returned too. This is `[WITHSCORES]` in the syntax of `ZRANDMEMBER`.
    public var withscores: Bool
    /// Creates the arguments `count [WITHSCORES]` of `ZRANDMEMBER`.
    public init(count: Int, withscores: Bool = false) {
      self.count = count
      self.withscores = withscores
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(count).word("WITHSCORES", if: withscores)
    }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Counts the members of a sorted set.
  ///
  /// This is the command `ZCARD`, available since Redis 1.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zcard(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.zcard(key)) }

  /// Counts the members with a score in a range.
  ///
  /// This is the command `ZCOUNT`, available since Redis 2.0.0. Complexity: O(log N) in the members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zcount(_ key: some KeyspaceBytes, min: Double, max: Double) throws(TernError) -> Int {
    try run(.zcount(key, min: min, max: max))
  }

  /// Counts the members in a range of names.
  ///
  /// This is the command `ZLEXCOUNT`, available since Redis 2.8.9. Complexity: O(log N) in the members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zlexcount(_ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes) throws(TernError)
    -> Int
  { try run(.zlexcount(key, min: min, max: max)) }

  /// Returns the scores of several members.
  ///
  /// This is the command `ZMSCORE`, available since Redis 6.2.0. Complexity: O(N) in the members given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zmscore(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [Double?] {
    try run(.zmscore(key, members: members))
  }

  /// Returns members of a sorted set by chance.
  ///
  /// This is the command `ZRANDMEMBER`, available since Redis 6.2.0. Complexity: O(N) in the members returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrandmember(_ key: some KeyspaceBytes, options: ZRANDMEMBER.Options? = nil) throws(TernError)
    -> SortedSetMembers
  { try run(.zrandmember(key, options: options)) }

  /// Returns the rank of a member, counted from the lowest score.
  ///
  /// This is the command `ZRANK`, available since Redis 2.0.0. Complexity: O(log N) in the members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrank(_ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false) throws(TernError)
    -> MemberRank?
  { try run(.zrank(key, member: member, withscore: withscore)) }

  /// Returns the rank of a member, counted from the highest score.
  ///
  /// This is the command `ZREVRANK`, available since Redis 2.0.0. Complexity: O(log N) in the members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zrevrank(_ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false) throws(TernError)
    -> MemberRank?
  { try run(.zrevrank(key, member: member, withscore: withscore)) }

  /// Walks over the members of a sorted set in steps.
  ///
  /// This is the command `ZSCAN`, available since Redis 2.8.0. Complexity: O(1) a call, O(N) for all members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zscan(_ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil) throws(TernError)
    -> ScanPage<[KeyspaceContent.Scored]>
  { try run(.zscan(key, cursor: cursor, pattern: pattern, count: count)) }

  /// Returns the score of a member.
  ///
  /// This is the command `ZSCORE`, available since Redis 1.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Double? {
    try run(.zscore(key, member: member))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds members to a sorted set, or changes their scores.
  ///
  /// This is the command `ZADD`, available since Redis 1.2.0. Complexity: O(log N) a member.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zadd(
    _ key: some KeyspaceBytes, condition: ZADD.Condition? = nil, comparison: ZADD.Comparison? = nil,
    change: Bool = false, increment: Bool = false, data: [ZADD.Data]
  ) throws(TernError) -> ScoreChange {
    try run(.zadd(key, condition: condition, comparison: comparison, change: change, increment: increment, data: data))
  }

  /// Adds to the score of a member.
  ///
  /// This is the command `ZINCRBY`, available since Redis 1.2.0. Complexity: O(log N) in the members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zincrby(_ key: some KeyspaceBytes, increment: Double, member: some KeyspaceBytes)
    throws(TernError) -> Double
  { try run(.zincrby(key, increment: increment, member: member)) }

  /// Takes members from the first sorted set that has any.
  ///
  /// This is the command `ZMPOP`, available since Redis 7.0.0. Complexity: O(K + M log N): K keys, M members returned,
  /// N in the set.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zmpop(keys: [some KeyspaceBytes], `where`: ZMPOP.Where, count: Int? = nil)
    throws(TernError) -> Popped<[KeyspaceContent.Scored]>?
  { try run(.zmpop(keys: keys, where: `where`, count: count)) }

  /// Takes the members of the highest scores.
  ///
  /// This is the command `ZPOPMAX`, available since Redis 5.0.0. Complexity: O(M log N): M members returned, N in the
  /// set.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zpopmax(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError)
    -> [KeyspaceContent.Scored]
  { try run(.zpopmax(key, count: count)) }

  /// Takes the members of the lowest scores.
  ///
  /// This is the command `ZPOPMIN`, available since Redis 5.0.0. Complexity: O(M log N): M members returned, N in the
  /// set.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zpopmin(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError)
    -> [KeyspaceContent.Scored]
  { try run(.zpopmin(key, count: count)) }

  /// Removes members of a sorted set.
  ///
  /// This is the command `ZREM`, available since Redis 1.2.0. Complexity: O(M log N): M members given, N in the set.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func zrem(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> Int
  { try run(.zrem(key, members: members)) }
}

extension KeyspaceCommand {
  /// Adds members to a sorted set, or changes their scores. This is the command `ZADD`.
  public static func zadd(
    _ key: some KeyspaceBytes, condition: ZADD.Condition? = nil, comparison: ZADD.Comparison? = nil,
    change: Bool = false, increment: Bool = false, data: [ZADD.Data]
  ) -> Self where Value == ScoreChange {
    Self(
      .init("ZADD").value(key).part(condition).part(comparison).word("CH", if: change).word("INCR", if: increment)
        .parts(data)
    ) { try $0.asScoreChange() }
  }
  /// Counts the members of a sorted set. This is the command `ZCARD`.
  public static func zcard(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("ZCARD").value(key)) { try $0.asInteger() }
  }
  /// Counts the members with a score in a range. This is the command `ZCOUNT`.
  public static func zcount(_ key: some KeyspaceBytes, min: Double, max: Double) -> Self where Value == Int {
    Self(.init("ZCOUNT").value(key).value(min).value(max)) { try $0.asInteger() }
  }
  /// Adds to the score of a member. This is the command `ZINCRBY`.
  public static func zincrby(_ key: some KeyspaceBytes, increment: Double, member: some KeyspaceBytes) -> Self
  where Value == Double { Self(.init("ZINCRBY").value(key).value(increment).value(member)) { try $0.asDouble() } }
  /// Counts the members in a range of names. This is the command `ZLEXCOUNT`.
  public static func zlexcount(_ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("ZLEXCOUNT").value(key).value(min).value(max)) { try $0.asInteger() } }
  /// Takes members from the first sorted set that has any. This is the command `ZMPOP`.
  public static func zmpop(keys: [some KeyspaceBytes], `where`: ZMPOP.Where, count: Int? = nil) -> Self
  where Value == Popped<[KeyspaceContent.Scored]>? {
    Self(.init("ZMPOP").value(keys.count).values(keys).part(`where`).part(count, after: "COUNT")) {
      try $0.asPoppedMembers()
    }
  }
  /// Returns the scores of several members. This is the command `ZMSCORE`.
  public static func zmscore(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == [Double?] { Self(.init("ZMSCORE").value(key).values(members)) { try $0.asOptionalDoubleArray() } }
  /// Takes the members of the highest scores. This is the command `ZPOPMAX`.
  public static func zpopmax(_ key: some KeyspaceBytes, count: Int? = nil) -> Self
  where Value == [KeyspaceContent.Scored] { Self(.init("ZPOPMAX").value(key).part(count)) { try $0.asScored() } }
  /// Takes the members of the lowest scores. This is the command `ZPOPMIN`.
  public static func zpopmin(_ key: some KeyspaceBytes, count: Int? = nil) -> Self
  where Value == [KeyspaceContent.Scored] { Self(.init("ZPOPMIN").value(key).part(count)) { try $0.asScored() } }
  /// Returns members of a sorted set by chance. This is the command `ZRANDMEMBER`.
  public static func zrandmember(_ key: some KeyspaceBytes, options: ZRANDMEMBER.Options? = nil) -> Self
  where Value == SortedSetMembers {
    Self(.init("ZRANDMEMBER").value(key).part(options)) {
      try $0.asSortedSetMembers(hasScores: options?.withscores == true)
    }
  }
  /// Returns the rank of a member, counted from the lowest score. This is the command `ZRANK`.
  public static func zrank(_ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false) -> Self
  where Value == MemberRank? {
    Self(.init("ZRANK").value(key).value(member).word("WITHSCORE", if: withscore)) { try $0.asMemberRank() }
  }
  /// Removes members of a sorted set. This is the command `ZREM`.
  public static func zrem(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self where Value == Int {
    Self(.init("ZREM").value(key).values(members)) { try $0.asInteger() }
  }
  /// Returns the rank of a member, counted from the highest score. This is the command `ZREVRANK`.
  public static func zrevrank(_ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false) -> Self
  where Value == MemberRank? {
    Self(.init("ZREVRANK").value(key).value(member).word("WITHSCORE", if: withscore)) { try $0.asMemberRank() }
  }
  /// Walks over the members of a sorted set in steps. This is the command `ZSCAN`.
  public static func zscan(_ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil) -> Self
  where Value == ScanPage<[KeyspaceContent.Scored]> {
    Self(.init("ZSCAN").value(key).cursor(cursor).part(pattern, after: "MATCH").part(count, after: "COUNT")) {
      try $0.asScoredScanPage()
    }
  }
  /// Returns the score of a member. This is the command `ZSCORE`.
  public static func zscore(_ key: some KeyspaceBytes, member: some KeyspaceBytes) -> Self where Value == Double? {
    Self(.init("ZSCORE").value(key).value(member)) { try $0.asOptionalDouble() }
  }
}
