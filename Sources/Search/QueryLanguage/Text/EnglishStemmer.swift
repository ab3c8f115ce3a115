/// Porter's second algorithm ("Porter2", or English in Snowball 2). The steps have the numbers of its description.
package enum EnglishStemmer {
  /// `word` is folded. Characters beyond ASCII count as consonants.
  package static func stem(_ word: UnsafeRawBufferPointer) -> [UInt8] {
    if let rule: Rule = exceptions.first(where: { word.spells($0.suffix) }) { return Array(rule.replacement.bytes) }
    var stem: Stem = Stem(letters: Array(word))
    guard stem.previous(stem.previous(word.count)) > 0 else { return stem.letters }
    stem.markRegions()
    stem.step1a()
    if !stem.letters.withUnsafeBytes({ letters in invariants.contains { letters.spells($0) } }) {
      stem.step1b()
      stem.step1c()
      stem.steps2To4()
      stem.step5()
    }
    for i in stem.letters.indices where stem.letters[i] == Stem.consonantY { stem.letters[i] |= 32 }
    return stem.letters
  }
}

private typealias Rule = (suffix: StaticString, replacement: StaticString)

private let exceptions: [Rule] = [
  ("skis", "ski"), ("skies", "sky"), ("dying", "die"), ("lying", "lie"), ("tying", "tie"), ("idly", "idl"),
  ("gently", "gentl"),
  ("ugly", "ugli"), ("early", "earli"), ("only", "onli"), ("singly", "singl"), ("sky", "sky"), ("news", "news"),
  ("howe", "howe"),
  ("atlas", "atlas"), ("cosmos", "cosmos"), ("bias", "bias"), ("andes", "andes"),
]
private let invariants: [StaticString] = [
  "inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed",
]
private let prefixes: [StaticString] = ["gener", "commun", "arsen"]

// In each list, a suffix precedes the shorter ones that it ends with.
private let apostrophes: [Rule] = [("'s'", ""), ("'s", ""), ("'", "")]
private let rules1b: [Rule] = [("eedly", "ee"), ("eed", "ee"), ("ingly", ""), ("edly", ""), ("ing", ""), ("ed", "")]
private let rules2: [Rule] = [
  ("ational", "ate"), ("tional", "tion"), ("enci", "ence"), ("anci", "ance"), ("abli", "able"), ("entli", "ent"),
  ("izer", "ize"),
  ("ization", "ize"), ("ation", "ate"), ("ator", "ate"), ("alism", "al"), ("aliti", "al"), ("alli", "al"),
  ("fulness", "ful"),
  ("ousli", "ous"), ("ousness", "ous"), ("iveness", "ive"), ("iviti", "ive"), ("biliti", "ble"), ("bli", "ble"),
  ("ogi", "og"),
  ("fulli", "ful"), ("lessli", "less"), ("li", ""),
]
private let rules3: [Rule] = [
  ("ational", "ate"), ("tional", "tion"), ("alize", "al"), ("icate", "ic"), ("iciti", "ic"), ("ical", "ic"),
  ("ful", ""), ("ness", ""),
  ("ative", ""),
]
private let rules4: [Rule] = [
  ("al", ""), ("ance", ""), ("ence", ""), ("er", ""), ("ic", ""), ("able", ""), ("ible", ""), ("ant", ""),
  ("ement", ""), ("ment", ""),
  ("ent", ""), ("ism", ""), ("ate", ""), ("iti", ""), ("ous", ""), ("ive", ""), ("ize", ""), ("ion", ""),
]

extension StaticString {
  fileprivate var bytes: Bytes { Bytes(start: utf8Start, count: utf8CodeUnitCount) }
}

private struct Stem {
  static let consonantY: UInt8 = UInt8(ascii: "Y")

  var letters: [UInt8]
  /// Where the regions R1 and R2 begin.
  var r1: Int = 0
  var r2: Int = 0

  func previous(_ index: Int) -> Int {
    var index: Int = index - 1
    while index > 0, letters[index].isContinuation { index -= 1 }
    return index
  }

  private func has(_ set: StaticString, at index: Int) -> Bool {
    letters.indices.contains(index) && set.bytes.contains(letters[index])
  }
  private func isVowel(_ index: Int) -> Bool { has("aeiouy", at: index) }
  private func hasVowel(before end: Int) -> Bool { (0..<max(0, end)).contains(where: isVowel) }

  private func ends(_ suffix: StaticString) -> Bool {
    let count: Int = suffix.utf8CodeUnitCount
    guard count <= letters.count else { return false }
    for i in 1...count where letters[letters.count - i] != suffix.utf8Start[count - i] { return false }
    return true
  }

  private func match(_ rules: [Rule]) -> (start: Int, replacement: StaticString)? {
    rules.first { ends($0.suffix) }.map { (letters.count - $0.suffix.utf8CodeUnitCount, $0.replacement) }
  }

  @inline(never)
  private mutating func replace(from start: Int, with replacement: StaticString) {
    letters.removeLast(letters.count - start)
    letters += replacement.bytes
  }

  private func hasShortSyllable(before end: Int) -> Bool {
    let last: Int = previous(end)
    guard last > 0, !isVowel(last), isVowel(last - 1) else { return false }
    return last == 1 || (!isVowel(last - 2) && !has("wxY", at: last))
  }

  private func region(after start: Int) -> Int {
    var i: Int = start
    while i < letters.count, !isVowel(i) { i += 1 }
    while isVowel(i) { i += 1 }
    return i < letters.count ? letters.withUnsafeBytes { $0.endOfCharacter(at: i) } : letters.count
  }

  mutating func markRegions() {
    if has("'", at: 0) { letters.removeFirst() }
    for i in letters.indices where has("y", at: i) && (i == 0 || isVowel(i - 1)) { letters[i] = Self.consonantY }
    r1 = prefixes.first { letters.starts(with: $0.bytes) }?.utf8CodeUnitCount ?? region(after: 0)
    r2 = region(after: r1)
  }

  mutating func step1a() {
    if let (start, _) = match(apostrophes) { replace(from: start, with: "") }
    let count: Int = letters.count
    if ends("sses") {
      replace(from: count - 2, with: "")
    } else if ends("ied") || ends("ies") {
      replace(from: count - 3, with: previous(count - 3) > 0 ? "i" : "ie")
    } else if ends("s"), !ends("us"), !ends("ss"), hasVowel(before: previous(count - 1)) {
      replace(from: count - 1, with: "")
    }
  }

  mutating func step1b() {
    guard let (start, replacement) = match(rules1b) else { return }
    let isEED: Bool = replacement.utf8CodeUnitCount > 0
    guard isEED ? start >= r1 : hasVowel(before: start) else { return }
    replace(from: start, with: replacement)
    if isEED { return }
    if start >= 2, has("bdfgmnprt", at: start - 1), letters[start - 1] == letters[start - 2] {
      replace(from: start - 1, with: "")
    } else if ends("at") || ends("bl") || ends("iz") || (start == r1 && hasShortSyllable(before: start)) {
      replace(from: start, with: "e")
    }
  }

  mutating func step1c() {
    let last: Int = letters.count - 1
    if has("yY", at: last), previous(last) > 0, !isVowel(last - 1) { replace(from: last, with: "i") }
  }

  mutating func steps2To4() {
    if let (start, replacement) = match(rules2), start >= r1 {
      let isAllowed: Bool =
        ends("ogi") ? has("l", at: start - 1) : replacement.utf8CodeUnitCount > 0 || has("cdeghkmnrt", at: start - 1)
      if isAllowed { replace(from: start, with: replacement) }
    }
    if let (start, replacement) = match(rules3), start >= (ends("ative") ? r2 : r1) {
      replace(from: start, with: replacement)
    }
    if let (start, _) = match(rules4), start >= r2, !ends("ion") || has("st", at: start - 1) {
      replace(from: start, with: "")
    }
  }

  mutating func step5() {
    let last: Int = letters.count - 1
    if ends("e") ? last >= r2 || (last >= r1 && !hasShortSyllable(before: last)) : ends("ll") && last >= r2 {
      replace(from: last, with: "")
    }
  }
}
