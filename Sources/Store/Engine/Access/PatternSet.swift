internal import CTern

/// The texts that match some glob patterns.
///
/// Nearly all patterns in rules are a name, or a prefix with a star. These are found by binary search, so a user may
/// have very many of them. Only the others are tried one by one.
struct PatternSet {
  /// Patterns without special characters, sorted.
  private var names: [[UInt8]] = []
  /// Sorted. None of them is a prefix of another one, so at most one matches a text.
  private(set) var prefixes: [[UInt8]] = []
  private var others: [[UInt8]] = []

  mutating func insert(_ pattern: [UInt8]) {
    let special = pattern.firstIndex {
      [UInt8(ascii: "*"), UInt8(ascii: "?"), UInt8(ascii: "["), UInt8(ascii: "\\")].contains($0)
    }
    guard let special else { return Self.insert(pattern, into: &names) }
    guard special == pattern.count - 1, pattern[special] == UInt8(ascii: "*") else { return others.append(pattern) }
    insert(prefix: Array(pattern.dropLast()))
  }

  private mutating func insert(prefix: [UInt8]) {
    let place = Self.firstIndex(above: prefix, in: prefixes)
    if place > 0, prefix.starts(with: prefixes[place - 1]) { return }
    let covered = prefixes[place...].prefix { $0.starts(with: prefix) }.count
    prefixes.replaceSubrange(place..<place + covered, with: CollectionOfOne(prefix))
  }

  private static func insert(_ name: [UInt8], into names: inout [[UInt8]]) {
    let place = firstIndex(above: name, in: names)
    if place == 0 || names[place - 1] != name { names.insert(name, at: place) }
  }

  func matches(_ text: UnsafeRawBufferPointer) -> Bool {
    if !names.isEmpty {
      let place = Self.firstIndex(above: text, in: names)
      if place > 0, Self.order(names[place - 1], text) == 0 { return true }
    }
    // As `Glob`, where a star does not match the empty text.
    if !prefixes.isEmpty, !text.isEmpty {
      let place = Self.firstIndex(above: text, in: prefixes)
      if place > 0, Self.isPrefix(prefixes[place - 1], of: text) { return true }
    }
    return others.contains { Glob.matches($0, text) }
  }

  /// Whether one pattern matches every text that begins with `prefix`.
  func matchesAll(beginningWith prefix: [UInt8]) -> Bool {
    if prefixes.contains(where: { prefix.starts(with: $0) }) { return true }
    // The second text rules out a last star that is escaped, or part of a class.
    return others.contains { pattern in
      pattern.last == UInt8(ascii: "*")
        && [prefix, prefix + [0, 0]].allSatisfy { $0.withUnsafeBytes { Glob.matches(pattern, $0) } }
    }
  }

  private static func firstIndex(above text: [UInt8], in sorted: [[UInt8]]) -> Int {
    text.withUnsafeBytes { firstIndex(above: $0, in: sorted) }
  }

  /// The index of the first element that is greater than `text`.
  private static func firstIndex(above text: UnsafeRawBufferPointer, in sorted: [[UInt8]]) -> Int {
    var low = 0
    var high = sorted.count
    while low < high {
      let middle = (low + high) / 2
      if order(sorted[middle], text) <= 0 { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// Negative if `a` comes before `b`, and zero if they are equal.
  private static func order(_ a: [UInt8], _ b: UnsafeRawBufferPointer) -> Int {
    let common = a.withUnsafeBytes { a in
      guard let first = a.baseAddress, let second = b.baseAddress else { return Int32(0) }
      return tern_memcmp(first, second, min(a.count, b.count))
    }
    return common != 0 ? Int(common) : a.count - b.count
  }

  private static func isPrefix(_ prefix: [UInt8], of text: UnsafeRawBufferPointer) -> Bool {
    prefix.count <= text.count && order(prefix, UnsafeRawBufferPointer(rebasing: text.prefix(prefix.count))) == 0
  }
}
