/// Since Redis 7.4, BITCOUNT and BITPOS check their range before they look at the key. Redis 7.0 does it afterwards.
package enum BitRange {
  /// Whether the command is one of the two, and its range is invalid.
  package static func isMalformed(in command: [[UInt8]]) -> Bool {
    let words: [String] = command.map { String(decoding: $0, as: UTF8.self).lowercased() }
    guard words.first == "bitcount" || words.first == "bitpos" else { return false }
    let range: ArraySlice<String> = words.dropFirst(words.first == "bitcount" ? 2 : 3)
    return range.count > 3 || range.count == 1 && words.first == "bitcount"
      || range.prefix(2).contains { Int64($0).map(String.init) != $0 }
      || range.dropFirst(2).contains { $0 != "bit" && $0 != "byte" }
  }
}
