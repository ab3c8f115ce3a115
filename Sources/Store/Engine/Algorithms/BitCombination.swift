/// The operations of BITOP.
package enum BitCombination: Sendable, CaseIterable {
  case and, or, xor, not
  /// Bits of the first string that are in none of the others.
  case difference
  /// Bits of the other strings that are not in the first.
  case reverseDifference
  /// Bits of the first string that are in any of the others.
  case andOr
  /// Bits that are in exactly one string.
  case one

  var name: StaticString {
    switch self {
    case .and: "AND"
    case .or: "OR"
    case .xor: "XOR"
    case .not: "NOT"
    case .difference: "DIFF"
    case .reverseDifference: "DIFF1"
    case .andOr: "ANDOR"
    case .one: "ONE"
    }
  }

  /// False for those that Redis has added in 8.2. The log has their results instead.
  var isKnownToAllReplicas: Bool { self == .and || self == .or || self == .xor || self == .not }

  /// Whether the first string is set against the others.
  var comparesFirst: Bool { self == .difference || self == .reverseDifference || self == .andOr }

  /// - Parameter result: zeros, as many as the longest string has
  func apply(to strings: [Entry?], into result: UnsafeMutableRawBufferPointer) {
    func join(_ step: BitString.Combination, _ parts: ArraySlice<Entry?>) {
      for part in parts { Self.withBytes(part) { BitString.combine(step, $0, into: result) } }
    }
    let (first, others): (ArraySlice<Entry?>, ArraySlice<Entry?>) = (strings.prefix(1), strings.dropFirst())
    switch self {
    case .not: join(.not, first)
    case .and, .or, .xor, .difference:
      join(.copy, first)
      join(self == .and ? .and : self == .or ? .or : self == .xor ? .xor : .clear, others)
    case .reverseDifference, .andOr:
      join(.or, others)
      join(self == .andOr ? .and : .clear, first)
    case .one:
      var seen: [UInt8] = Array(repeating: 0, count: result.count)
      for string in strings {
        Self.withBytes(string) { bytes in
          for i in 0..<bytes.count {
            result[i] = (result[i] & ~bytes[i]) | (bytes[i] & ~seen[i])
            seen[i] |= bytes[i]
          }
        }
      }
    }
  }

  private static func withBytes(_ string: Entry?, _ body: (UnsafeRawBufferPointer) -> Void) {
    if let string { string.withStringBytes(body) } else { body(UnsafeRawBufferPointer(start: nil, count: 0)) }
  }
}
