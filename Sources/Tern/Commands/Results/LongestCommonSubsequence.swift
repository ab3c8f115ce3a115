/// The longest common subsequence of two strings, in the form that was requested from `lcs`.
public enum LongestCommonSubsequence: Hashable, Sendable {
  /// The bytes of the subsequence, which `lcs` returns without `len` or `idx`.
  case text(Bytes)
  /// The length of the subsequence in bytes, which `lcs` returns with `len`.
  case length(Int)
  /// The ranges that the two strings share, from the last to the first, and the length of the whole subsequence. `lcs`
  /// returns them with `idx`.
  case matches([Match], length: Int)

  /// A run of consecutive bytes that occurs in both strings.
  public struct Match: Hashable, Sendable {
    /// The byte offsets of the run in the first string, counted from 0.
    public var first: ClosedRange<Int>
    /// The byte offsets of the run in the second string, counted from 0.
    public var second: ClosedRange<Int>
    /// Creates a match from the run's byte offsets in the two strings.
    public init(first: ClosedRange<Int>, second: ClosedRange<Int>) {
      self.first = first
      self.second = second
    }

    /// The length of the run, in bytes.
    public var length: Int { first.count }
  }
}

extension Reply {
  func asLongestCommonSubsequence(_ call: StaticString = #function) throws(TernError) -> LongestCommonSubsequence {
    switch self {
    case .integer(let length): return .length(length)
    case .map, .array:
      let matches = try field("matches", call).list(call) {
        (match) throws(TernError) -> LongestCommonSubsequence.Match in
        // With `withmatchlen` there is a third element, which follows from the positions.
        guard let ranges = match.elements, ranges.count == 2 || ranges.count == 3 else {
          throw match.unexpected("two places", call)
        }
        return .init(first: try ranges[0].asRange(call), second: try ranges[1].asRange(call))
      }
      return .matches(matches, length: try field("len", call).asInteger(call))
    default: return .text(try asBytes(call))
    }
  }

  private func asRange(_ call: StaticString) throws(TernError) -> ClosedRange<Int> {
    let ends = try exactly(2, "a start and an end", call)
    let (start, end) = (try ends[0].asInteger(call), try ends[1].asInteger(call))
    // This also makes sure that the length can be computed.
    guard start >= 0, start <= end, end < Int.max else { throw unexpected("a start and an end", call) }
    return start...end
  }
}
