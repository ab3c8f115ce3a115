/// Members of a sorted set, with or without scores: the result of `zrange`, `zrandmember` and similar commands.
public enum SortedSetMembers: Hashable, Sendable {
  /// Only the members, as a command returns them without `withscores`.
  case members([Bytes])
  /// The members with their scores, as a command returns them with `withscores`.
  case scored([KeyspaceContent.Scored])

  /// The members in the order of the reply, whether or not their scores were requested. O(n) if there are scores.
  public var members: [Bytes] {
    switch self {
    case .members(let members): members
    case .scored(let scored): scored.map(\.member)
    }
  }

  /// The members with their scores, or nil if the scores were not requested.
  public var scored: [KeyspaceContent.Scored]? {
    switch self {
    case .members: nil
    case .scored(let scored): scored
    }
  }
}

/// The rank of a member in its sorted set.
public struct MemberRank: Hashable, Sendable {
  /// The member's position in the requested order, counted from 0.
  public var rank: Int
  /// The member's score, or nil unless `withscore` was requested.
  public var score: Double?
  /// Creates a result from a member's rank and, optionally, its score.
  public init(rank: Int, score: Double? = nil) {
    self.rank = rank
    self.score = score
  }
}

/// The result of `zadd`: a number of members, or the new score if `increment` was set.
public enum ScoreChange: Hashable, Sendable {
  /// The number of members that were added. With `change`, it also counts the members whose score changed.
  case count(Int)
  /// The member's new score, which `zadd` returns with `increment`. It is nil if a condition prevented the change.
  case score(Double?)

  /// The number of members that were added, plus those that were updated if `change` was set. It is nil with
  /// `increment`.
  public var count: Int? {
    switch self {
    case .count(let count): count
    case .score: nil
    }
  }

  /// The member's new score. It is nil without `increment`, or if a condition prevented the change.
  public var score: Double? {
    switch self {
    case .count: nil
    case .score(let score): score
    }
  }
}

extension Reply {
  func asScored(_ call: StaticString = #function) throws(TernError) -> [KeyspaceContent.Scored] {
    try pairs("a member with its score", call) { (member, score) throws(TernError) in
      KeyspaceContent.Scored(member: try member.asBytes(call), score: try score.asDouble(call))
    }
  }

  func asSortedSetMembers(hasScores: Bool, _ call: StaticString = #function) throws(TernError) -> SortedSetMembers {
    if hasScores { return .scored(try asScored(call)) }
    return .members(try asElements(call))
  }

  func asMemberRank(_ call: StaticString = #function) throws(TernError) -> MemberRank? {
    if isNull { return nil }
    guard case .array = self else { return MemberRank(rank: try asInteger(call)) }
    let parts = try exactly(2, "a rank and a score", call)
    return MemberRank(rank: try parts[0].asInteger(call), score: try parts[1].asDouble(call))
  }

  func asScoreChange(_ call: StaticString = #function) throws(TernError) -> ScoreChange {
    if case .integer(let count) = self { return .count(count) }
    return .score(try asOptionalDouble(call))
  }
}
