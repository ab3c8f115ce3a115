internal import CTern

/// Matches Lua's patterns by backtracking. Every step is counted, so that a pattern cannot block the host.
struct Matcher {
  struct Capture {
    var start: Int
    /// Or `open`, or `position`.
    var length: Int
    static let open = -1
    static let position = -2
  }

  let text: UnsafeRawBufferPointer
  /// Ends at the first NUL, as in the C implementation.
  let pattern: UnsafeRawBufferPointer
  /// Room for `capturesMax`. Matches do not overlap, so all of an interpreter's share it.
  private let captures: UnsafeMutablePointer<Capture>
  private(set) var captureCount = 0
  private(set) var steps = 0
  private var depth = 0
  /// The error in the pattern, once it is found.
  private(set) var problem: StaticString?

  static let capturesMax = 32
  /// A search that takes more pauses, so that the script can be ended.
  private static let stepsPerSlice = 1 << 20
  private static let depthMax = 300
  private let stepsMax: Int
  let isAnchored: Bool
  /// The item that the first character of each match has to fit, if there is one: see `findLead`.
  private var lead: Range<Int>?

  /// - Parameter canAnchor: whether a leading `^` anchors the match at the start of the search. For string.gmatch it is
  ///   an ordinary character
  init(
    _ text: UnsafeRawBufferPointer, _ pattern: UnsafeRawBufferPointer, _ captures: UnsafeMutablePointer<Capture>,
    stepsMax: Int,
    canAnchor: Bool
  ) {
    self.text = text
    self.pattern = pattern.firstIndex(of: 0).map { UnsafeRawBufferPointer(rebasing: pattern[..<$0]) } ?? pattern
    self.captures = captures
    self.stepsMax = stepsMax
    isAnchored = canAnchor && self.pattern.first == UInt8(ascii: "^")
    if !isAnchored { lead = findLead() }
  }

  func capture(_ i: Int) -> Capture? { i >= 0 && i < captureCount ? captures[i] : nil }

  private mutating func fail(_ message: StaticString) -> Int? {
    problem = message
    return nil
  }

  // MARK: searching

  /// Finds the first match at `start` or later. With `^`, only at `start`. If the result is nil and `start` is still
  /// within the text, the step limit was reached, and the search can continue after the steps are accounted for.
  mutating func search(from start: inout Int) -> Range<Int>? {
    steps = 0
    while start <= text.count, steps < Matcher.stepsPerSlice {
      if let lead { skip(&start, to: lead) }
      if start > text.count { return nil }
      captureCount = 0
      let before = steps
      steps = 0
      if let end = match(start, isAnchored ? 1 : 0) { return start..<end }
      steps += before
      if problem != nil { return nil }
      start = isAnchored ? text.count + 1 : start + 1
    }
    return nil
  }

  /// The item with which every match begins: a character, class or set that is neither optional nor repeated.
  /// Parentheses may precede it.
  private func findLead() -> Range<Int>? {
    var p = 0
    while p < pattern.count, pattern[p] == UInt8(ascii: "(") { p += 1 }
    guard p < min(pattern.count, Matcher.capturesMax), pattern[p] != UInt8(ascii: ")") else { return nil }
    var end = p + 1
    switch pattern[p] {
    case UInt8(ascii: "$") where end == pattern.count: return nil
    case UInt8(ascii: "["): return nil
    case UInt8(ascii: "%"):
      guard end < pattern.count, ![UInt8(ascii: "b"), UInt8(ascii: "f")].contains(pattern[end]),
        pattern[end] &- 48 >= 10
      else {
        return nil
      }
      end += 1
    default: break
    }
    if end < pattern.count, [UInt8(ascii: "?"), UInt8(ascii: "*"), UInt8(ascii: "-")].contains(pattern[end]) {
      return nil
    }
    return p..<end
  }

  /// Moves on to where the lead matches, or beyond the text.
  private mutating func skip(_ start: inout Int, to lead: Range<Int>) {
    var s = start
    if lead.count == 1, pattern[lead.lowerBound] != UInt8(ascii: ".") {
      s = find(pattern[lead.lowerBound], from: start)
    } else {
      while s < text.count, !matches(text[s], lead.lowerBound, lead.upperBound) { s += 1 }
    }
    steps += (s - start) / 8
    start = s == text.count ? s + 1 : s
  }

  /// Returns the index of the next occurrence of `byte` from `start` on, or the text's end if there is none.
  private func find(_ byte: UInt8, from start: Int) -> Int {
    var byte = byte
    let found = tern_find_bytes(text.baseAddress, text.count, start, &byte, 1)
    return found < 0 ? text.count : found
  }

  // MARK: matching

  /// Matches the pattern from `p` on with the text from `s` on. Returns the end of the match.
  private mutating func match(_ s: Int, _ p: Int) -> Int? {
    guard depth < Matcher.depthMax else { return fail("pattern too complex") }
    depth += 1
    let end = matchItems(s, p)
    depth -= 1
    return end
  }

  private mutating func matchItems(_ s: Int, _ p: Int) -> Int? {
    var s = s
    var p = p
    while p < pattern.count {
      steps += 1
      guard steps < stepsMax else { return fail("pattern takes too long") }
      var end = p + 1
      switch pattern[p] {
      case UInt8(ascii: "("): return matchOpening(s, p)
      case UInt8(ascii: ")"): return matchClosing(s, p)
      case UInt8(ascii: "$") where end == pattern.count: return s == text.count ? s : nil
      case UInt8(ascii: "%"):
        guard end < pattern.count else { return fail("malformed pattern (ends with '%')") }
        let name = pattern[end]
        end += 1
        if name == UInt8(ascii: "b") || name == UInt8(ascii: "f") || name &- 48 < 10 {
          guard let next = matchSpecial(name, s, &p) else { return nil }
          s = next
          continue
        }
      case UInt8(ascii: "["):
        guard let next = setEnd(p) else { return nil }
        end = next
      default: break
      }
      switch end < pattern.count ? pattern[end] : 0 {
      case UInt8(ascii: "?"):
        if s < text.count, matches(text[s], p, end), let rest = match(s + 1, end + 1) { return rest }
        if problem != nil { return nil }
        p = end + 1
      case UInt8(ascii: "*"): return matchMost(s, p, end, least: 0)
      case UInt8(ascii: "+"): return matchMost(s, p, end, least: 1)
      case UInt8(ascii: "-"):
        while true {
          if let rest = match(s, end + 1) { return rest }
          guard problem == nil, s < text.count, matches(text[s], p, end) else { return nil }
          s += 1
          steps += 1 + (end - p) / 8
        }
      default:
        guard s < text.count, matches(text[s], p, end) else { return nil }
        s += 1
        p = end
      }
    }
    return s
  }

  /// As many as there are, then fewer, until the rest matches.
  private mutating func matchMost(_ s: Int, _ p: Int, _ end: Int, least: Int) -> Int? {
    var last = s
    // A set can be as long as any text.
    let cost = 1 + (end - p) / 8
    if pattern[p] == UInt8(ascii: ".") {
      last = text.count
    } else if end - p == 4, pattern[p] == UInt8(ascii: "["), pattern[p + 1] == UInt8(ascii: "^"),
      pattern[p + 2] != UInt8(ascii: "%")
    {
      // `[^,]*`, which splits a text.
      last = find(pattern[p + 2], from: s)
      steps += (last - s) / 8
    }
    while last < text.count, steps < stepsMax, matches(text[last], p, end) {
      last += 1
      steps += cost
    }
    guard steps < stepsMax else { return fail("pattern takes too long") }
    while last - s >= least {
      if let rest = match(last, end + 1) { return rest }
      if problem != nil { return nil }
      last -= 1
    }
    return nil
  }

  private mutating func matchOpening(_ s: Int, _ p: Int) -> Int? {
    let isPosition = p + 1 < pattern.count && pattern[p + 1] == UInt8(ascii: ")")
    guard captureCount < Matcher.capturesMax else { return fail("too many captures") }
    captures[captureCount] = Capture(start: s, length: isPosition ? Capture.position : Capture.open)
    captureCount += 1
    if let end = match(s, p + (isPosition ? 2 : 1)) { return end }
    captureCount -= 1
    return nil
  }

  private mutating func matchClosing(_ s: Int, _ p: Int) -> Int? {
    var i = captureCount - 1
    while i >= 0, captures[i].length != Capture.open { i -= 1 }
    guard i >= 0 else { return fail("invalid pattern capture") }
    captures[i].length = s - captures[i].start
    if let end = match(s, p + 1) { return end }
    captures[i].length = Capture.open
    return nil
  }

  /// %bxy, %f[set] and %1: returns the position in the text after the item. `p` moves past the item.
  private mutating func matchSpecial(_ name: UInt8, _ s: Int, _ p: inout Int) -> Int? {
    switch name {
    case UInt8(ascii: "b"):
      guard let end = balance(s, p + 2) else { return nil }
      p += 4
      return end
    case UInt8(ascii: "f"):
      guard p + 2 < pattern.count, pattern[p + 2] == UInt8(ascii: "[") else {
        return fail("missing '[' after '%f' in pattern")
      }
      guard let end = setEnd(p + 2) else { return nil }
      let before = s == 0 ? 0 : text[s - 1]
      let after = s < text.count ? text[s] : 0
      guard !isInSet(before, p + 2, end), isInSet(after, p + 2, end) else { return nil }
      p = end
      return s
    default:
      guard let capture = capture(Int(name) - 49), capture.length >= 0 else { return fail("invalid capture index") }
      guard text.count - s >= capture.length,
        tern_memcmp(text.baseAddress.map { $0 + capture.start }, text.baseAddress.map { $0 + s }, capture.length) == 0
      else { return nil }
      p += 2
      steps += capture.length / 16
      return s + capture.length
    }
  }

  /// %bxy
  private mutating func balance(_ s: Int, _ p: Int) -> Int? {
    guard p + 1 < pattern.count else { return fail("unbalanced pattern") }
    guard s < text.count, text[s] == pattern[p] else { return nil }
    var level = 1
    var i = s + 1
    defer { steps += i - s }
    while i < text.count {
      if text[i] == pattern[p + 1] {
        level -= 1
        if level == 0 { return i + 1 }
      } else if text[i] == pattern[p] {
        level += 1
      }
      i += 1
    }
    return nil
  }

  // MARK: characters

  /// After the set that begins at `p`.
  private mutating func setEnd(_ p: Int) -> Int? {
    let start = p
    var p = p + 1
    defer { steps += (p - start) / 8 }
    if p < pattern.count, pattern[p] == UInt8(ascii: "^") { p += 1 }
    var isFirst = true
    while p < pattern.count {
      if pattern[p] == UInt8(ascii: "]"), !isFirst { return p + 1 }
      isFirst = false
      p += pattern[p] == UInt8(ascii: "%") ? 2 : 1
    }
    return fail("malformed pattern (missing ']')")
  }

  /// Whether a character fits the single character, class or set from `p` to `end`.
  @inline(__always)
  private func matches(_ byte: UInt8, _ p: Int, _ end: Int) -> Bool {
    switch pattern[p] {
    case UInt8(ascii: "."): true
    case UInt8(ascii: "%"): Matcher.isInClass(byte, pattern[p + 1])
    case UInt8(ascii: "["): isInSet(byte, p, end)
    default: pattern[p] == byte
    }
  }

  private func isInSet(_ byte: UInt8, _ start: Int, _ end: Int) -> Bool {
    var p = start + 1
    let isNegated = pattern[p] == UInt8(ascii: "^")
    if isNegated { p += 1 }
    while p < end - 1 {
      if pattern[p] == UInt8(ascii: "%") {
        if Matcher.isInClass(byte, pattern[p + 1]) { return !isNegated }
        p += 2
      } else if p + 2 < end - 1, pattern[p + 1] == UInt8(ascii: "-") {
        if pattern[p] <= byte, byte <= pattern[p + 2] { return !isNegated }
        p += 3
      } else {
        if pattern[p] == byte { return !isNegated }
        p += 1
      }
    }
    return isNegated
  }

  private static func isInClass(_ byte: UInt8, _ name: UInt8) -> Bool {
    let isIn: Bool
    switch name | 32 {
    case UInt8(ascii: "a"): isIn = isLetter(byte)
    case UInt8(ascii: "d"): isIn = byte &- 48 < 10
    case UInt8(ascii: "l"): isIn = byte &- 97 < 26
    case UInt8(ascii: "u"): isIn = byte &- 65 < 26
    case UInt8(ascii: "s"): isIn = isSpace(byte)
    case UInt8(ascii: "w"): isIn = isLetter(byte) || byte &- 48 < 10
    case UInt8(ascii: "x"): isIn = byte &- 48 < 10 || (byte | 32) &- 97 < 6
    case UInt8(ascii: "p"): isIn = byte > 32 && byte < 127 && !isLetter(byte) && byte &- 48 >= 10
    case UInt8(ascii: "c"): isIn = byte < 32 || byte == 127
    case UInt8(ascii: "z"): isIn = byte == 0
    default: return name == byte
    }
    return isIn != (name & 32 == 0)
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (byte | 32) &- 97 < 26 }
}
