/// The earliest of several times; `.max` without any.
struct Earliest {
  private(set) var time = Int64.max

  /// For conditions of the form "more than `period` ago".
  mutating func after(_ since: Int64, _ period: Int64) { time = min(time, since + period + 1) }
  /// For conditions of the form "at least `period` ago".
  mutating func at(_ since: Int64, _ period: Int64 = 0) { time = min(time, since + period) }
}
