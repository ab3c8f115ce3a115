/// How much happened in each tenth of a window, the newest first: `SLICE COUNT COUNT …`. The oldest tenth, of which
/// only a part is in the window, counts as a whole. So a window never has more than allowed, and takes little room
/// however great the limit is.
package struct SlidingCounts {
  static let parts = 10
  private let slice: Int
  private var newest: Int
  private var counts: [Int]

  package init(_ text: String, length: Int, at now: Int) {
    slice = Self.slice(of: length)
    let numbers = text.split(separator: " ").compactMap { Int($0) }
    let current = now / slice
    (newest, counts) = (current, [])
    guard let stored = numbers.first, numbers.count <= Self.parts + 2 else { return }
    // If the clock was set back a little, the counts stay. After more than a window, counting starts over.
    guard stored <= current + Self.parts else { return }
    newest = max(current, stored)
    counts = Array(
      (Array(repeating: 0, count: min(newest - stored, Self.parts + 1)) + numbers.dropFirst()).prefix(Self.parts + 1))
  }

  static func slice(of length: Int) -> Int { max(1, (length + parts - 1) / parts) }

  package var text: String { ([newest] + counts).map { "\($0)" }.joined(separator: " ") }
  /// In milliseconds.
  var lifetime: Int { slice * (Self.parts + 1) }

  package mutating func take(_ cost: Int, of limit: Int, at now: Int) -> RateDecision {
    let sum = counts.reduce(0, +)
    let isAllowed = cost <= limit - sum
    if isAllowed, cost > 0 {
      if counts.isEmpty { counts = [0] }
      counts[0] += cost
    }
    /// The milliseconds until the count at this position in `counts` leaves the window.
    func leaves(_ position: Int) -> Int { max(1, (newest - position + Self.parts + 1) * slice - now) }
    var retry = 0
    if !isAllowed {
      var left = sum
      retry = leaves(0)
      for position in counts.indices.reversed() where counts[position] > 0 {
        left -= counts[position]
        if cost <= limit - left {
          retry = leaves(position)
          break
        }
      }
    }
    let last = counts.firstIndex { $0 > 0 }
    return RateDecision(
      isAllowed: isAllowed, limit: limit, remaining: max(0, limit - sum - (isAllowed ? cost : 0)),
      reset: last.map(leaves) ?? 0,
      retry: retry)
  }
}
