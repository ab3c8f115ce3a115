/// Lengths of time with units.
package enum TimeSpan {
  private static let units: [(names: [String], seconds: Int64)] = [
    (["s", "sec", "second", "seconds"], 1), (["m", "min", "minute", "minutes"], 60), (["h", "hour", "hours"], 3600),
    (["d", "day", "days"], 86_400), (["w", "week", "weeks"], 604_800),
  ]

  /// `7d`, `1h30m` or `10minutes`, in any case. Returns nil unless each number has a unit.
  package static func seconds(_ text: some Collection<UInt8>) -> Int64? {
    var rest: ArraySlice<UInt8> = Array(text)[...]
    guard (1...64).contains(rest.count) else { return nil }
    var sum: Int64 = 0
    while !rest.isEmpty {
      let digits: ArraySlice<UInt8> = rest.prefix { (48...57).contains($0) }
      let letters: ArraySlice<UInt8> = rest.dropFirst(digits.count).prefix { !(48...57).contains($0) }
      let name: String = String(decoding: letters, as: UTF8.self).lowercased()
      guard let count = Int32(String(decoding: digits, as: UTF8.self)),
        let unit = units.first(where: { $0.names.contains(name) })
      else {
        return nil
      }
      sum += Int64(count) * unit.seconds
      rest = rest.dropFirst(digits.count + letters.count)
    }
    return sum
  }
}
