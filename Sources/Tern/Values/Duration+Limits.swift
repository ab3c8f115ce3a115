/// Callers may pass any duration, such as `.seconds(Int64.max)` for no limit. Sums with it must not overflow.
extension Duration {
  /// 63 years.
  static let longest = Duration.seconds(2_000_000_000)

  /// Between zero and the longest supported duration.
  var wholeNanoseconds: Int64 {
    let (seconds, attoseconds) = max(.zero, min(self, .longest)).components
    return seconds * 1_000_000_000 + attoseconds / 1_000_000_000
  }
}
