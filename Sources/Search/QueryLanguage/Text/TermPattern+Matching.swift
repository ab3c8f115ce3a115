internal import CTern

extension TermPattern {
  package func map(_ change: ([UInt8]) -> [UInt8]) -> TermPattern {
    switch self {
    case .exact(let text): .exact(change(text))
    case .prefix(let text): .prefix(change(text))
    case .suffix(let text): .suffix(change(text))
    case .infix(let text): .infix(change(text))
    case .wildcard(let text): .wildcard(change(text))
    case .fuzzy(let text, let distance): .fuzzy(change(text), distance: distance)
    }
  }

  /// What all matches begin with.
  package var literalPrefix: [UInt8] {
    switch self {
    case .exact(let text), .prefix(let text): return text
    case .suffix, .infix, .fuzzy: return []
    case .wildcard(let pattern):
      var prefix: [UInt8] = []
      var i: Int = 0
      while i < pattern.count, pattern[i].character != "*", pattern[i].character != "?" {
        if pattern[i].character == "\\", i + 1 < pattern.count { i += 1 }
        prefix.append(pattern[i])
        i += 1
      }
      return prefix
    }
  }

  /// Allocates nothing. At worst it takes time in proportion to the product of both lengths. A fuzzy distance counts up
  /// to 3.
  package func matches(_ term: UnsafeRawBufferPointer) -> Bool {
    switch self {
    case .exact(let text): text.count == term.count && text.withUnsafeBytes { term.has($0, at: 0) }
    case .prefix(let text): text.withUnsafeBytes { term.has($0, at: 0) }
    case .suffix(let text): text.withUnsafeBytes { term.has($0, at: term.count - text.count) }
    case .infix(let text):
      text.withUnsafeBytes { text in (0...max(0, term.count - text.count)).contains { term.has(text, at: $0) } }
    case .wildcard(let pattern): pattern.withUnsafeBytes { Self.matches(term, wildcard: $0) }
    case .fuzzy(let text, let distance): text.withUnsafeBytes { Self.isNear($0, term, edits: min(distance, 3)) }
    }
  }

  /// After a mismatch, only the last `*` has to take more.
  private static func matches(_ term: Bytes, wildcard pattern: Bytes) -> Bool {
    var (p, t): (Int, Int) = (0, 0)
    var star: (p: Int, t: Int)?
    while t < term.count {
      let literal: Int = pattern.byte(at: p).character == "\\" && p + 1 < pattern.count ? p + 1 : p
      if pattern.byte(at: p).character == "*" {
        p += 1
        star = (p, t)
      } else if pattern.byte(at: p).character == "?" {
        (p, t) = (p + 1, term.endOfCharacter(at: t))
      } else if literal < pattern.count, pattern[literal] == term[t] {
        (p, t) = (literal + 1, t + 1)
      } else if let last = star {
        (p, t) = (last.p, term.endOfCharacter(at: last.t))
        star = (p, t)
      } else {
        return false
      }
    }
    while pattern.byte(at: p).character == "*" { p += 1 }
    return p == pattern.count
  }

  /// Tries the three kinds of edit at the first difference: at most 27 passes, most of which end at their first byte.
  private static func isNear(_ a: Bytes, _ b: Bytes, edits: Int) -> Bool {
    guard abs(a.count - b.count) <= 4 * edits else { return false }
    var i: Int = 0
    while i < a.count, i < b.count, a[i] == b[i] { i += 1 }
    if i == a.count, i == b.count { return true }
    guard edits > 0 else { return false }
    while i > 0, a.byte(at: i).isContinuation || b.byte(at: i).isContinuation { i -= 1 }
    let nextA: Bytes = a.part(min(a.endOfCharacter(at: i), a.count)..<a.count)
    let nextB: Bytes = b.part(min(b.endOfCharacter(at: i), b.count)..<b.count)
    return isNear(nextA, nextB, edits: edits - 1) || isNear(nextA, b.part(i..<b.count), edits: edits - 1)
      || isNear(a.part(i..<a.count), nextB, edits: edits - 1)
  }
}

extension UnsafeRawBufferPointer {
  func has(_ text: Bytes, at offset: Int) -> Bool {
    guard offset >= 0, text.count <= count - offset else { return false }
    guard let base: UnsafeRawPointer = baseAddress, let other: UnsafeRawPointer = text.baseAddress, !text.isEmpty else {
      return true
    }
    return self[offset] == text[0] && tern_memcmp(base + offset, other, text.count) == 0
  }
}
