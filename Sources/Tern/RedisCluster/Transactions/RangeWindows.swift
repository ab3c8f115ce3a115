internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Serves queries whose bounds differ from run to run, as those with `Date()` do.
///
/// A *window* has all index entries that begin with the bytes which two such bounds share. It is copied whole, so the
/// next bound may lie anywhere in it. The rest of the query's range is then the same in each run, and a count still
/// does not copy it.
///
/// Copying a window takes one or more further round trips for each such query.
///
/// ```
/// run 1   [-----------------------)
/// run 2   [-------------------------)
/// later   [------- rest -------)[ window )
/// ```
struct RangeWindows {
  /// For a window that is wider than two runs have shown to be necessary.
  private static let wideRecordsMax: Int = 64

  /// The lower bound of each is its prefix. They do not overlap.
  private var windows: [RangeRead] = []
  /// The windows that were too large, with the number of their entries that were read.
  private var closed: [RangeRead: Int] = [:]

  /// The windows at the ends of a range, and the part between them.
  func split(_ range: RangeRead) -> (windows: [RangeRead], rest: RangeRead?) {
    let first: RangeRead? = window(at: range.bounds.lower, of: range)
    let last: RangeRead? = window(at: range.bounds.upper, of: range)
    guard first != nil || last != nil else { return ([], range) }
    let rest = ByteRange(
      lower: first?.bounds.upper ?? range.bounds.lower, upper: last?.bounds.lower ?? range.bounds.upper)
    return ([first, last].compactMap { $0 }, rest.lower.precedes(rest.upper) ? range.with(rest, range.extent) : nil)
  }

  /// Compares the ranges that one query has had in two runs. Returns whether it has opened a window.
  ///
  /// - Parameter limit: a window must have fewer records
  mutating func open(between earlier: [RangeRead], and ranges: [RangeRead], limit: Int) -> Bool {
    var isOpened: Bool = false
    for (old, new) in zip(earlier, ranges) where old.isInTree(of: new) {
      for (from, to) in [(old.bounds.lower, new.bounds.lower), (old.bounds.upper, new.bounds.upper)] where from != to {
        guard window(at: to, of: new) == nil else { continue }
        let prefix: [UInt8] = from.prefix(sharedWith: to)
        // A closure with many such queries takes long, and the clock would leave the first windows before the last ones
        // are open.
        let margins: [Int] = windows.count < 4 ? [] : [2, 1]
        let isWide: Bool = margins.contains { add(prefix.dropLast($0), of: new, limit: Self.wideRecordsMax) }
        if isWide || add(prefix, of: new, limit: limit) { isOpened = true }
      }
    }
    return isOpened
  }

  /// Gives up the windows that a reading has not copied whole.
  mutating func closeCut(in states: [RangeRead: RangeRead.State]) {
    for window in windows {
      guard let state: RangeRead.State = states[window], window.isCut(in: state) else { continue }
      closed[window.with(window.bounds, .all)] = state.count
      windows.removeAll { $0 == window }
    }
  }

  /// Returns false if the window has had too many records before.
  private mutating func add(_ prefix: [UInt8], of range: RangeRead, limit: Int) -> Bool {
    let bounds = ByteRange(lower: prefix, upper: Self.end(of: prefix))
    guard limit >= 4 * closed[range.with(bounds, .all), default: 0] else { return false }
    windows.removeAll { $0.isInTree(of: range) && $0.bounds.lower.starts(with: prefix) }
    windows.append(range.with(bounds, .first(limit)))
    return true
  }

  private func window(at bound: [UInt8], of range: RangeRead) -> RangeRead? {
    windows.first { bound.starts(with: $0.bounds.lower) && $0.isInTree(of: range) }
  }

  /// A prefix may end within a value, where any byte can follow.
  private static func end(of prefix: [UInt8]) -> [UInt8] {
    guard let last: Int = prefix.lastIndex(where: { $0 < .max }) else { return ByteRange.all.upper }
    return prefix[..<last] + [prefix[last] + 1]
  }
}

extension RangeRead {
  fileprivate var bounds: ByteRange { source?.range ?? .all }

  fileprivate func isInTree(of other: RangeRead) -> Bool {
    source != nil && source?.tree == other.source?.tree && bucket == other.bucket
      && placement.schema === other.placement.schema
  }

  fileprivate func with(_ bounds: ByteRange, _ extent: Extent) -> RangeRead {
    guard var source: Plan.Source else { return self }
    source.range = bounds
    return RangeRead(source, extent, in: bucket, placement)
  }
}
