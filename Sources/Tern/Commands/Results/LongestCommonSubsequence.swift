/// The result of `lcs`.
public enum LongestCommonSubsequence: Hashable, Sendable {
  /// The common bytes.
  case text(Bytes)
  /// With `len`: the number of common bytes.
  case length(Int)
  /// With `idx`: the positions of the common bytes in both strings, from the last to the first, and their total number.
  case matches([Match], length: Int)

  /// A run of bytes that both strings have.
  public struct Match: Hashable, Sendable {
    /// The position in the first string, from 0.
    public var first: ClosedRange<Int>
    /// The position in the second string.
    public var second: ClosedRange<Int>
    /// Creates a run.
    public init(first: ClosedRange<Int>, second: ClosedRange<Int>) {
      self.first = first
      self.second = second
    }

    /// In bytes.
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
        guard let places = match.elements, places.count == 2 || places.count == 3 else {
          throw match.unexpected("two places", call)
        }
        return .init(first: try places[0].asRange(call), second: try places[1].asRange(call))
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
