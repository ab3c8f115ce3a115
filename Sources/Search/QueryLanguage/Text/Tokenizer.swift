/// Splits text into words as RediSearch does.
///
/// Spaces, tabs and ASCII punctuation other than `_` separate words, unless a backslash precedes them. Other control
/// characters, even line breaks, are dropped without ending the word. Unlike there, each of the `Ideographs` is a word.
package struct Tokenizer {
  private var word: [UInt8] = Array(repeating: 0, count: 64)
  private var folded: [UInt8] = []
  /// Where the last word ends, if it is one of the `Ideographs`.
  private var ideographEnd: Int?

  /// For each byte, its lower case if it is part of a word, or one of the three classes below.
  private static let classes: [UInt8] = (0...255 as ClosedRange<UInt8>).map {
    $0.isPartOfWord ? $0.asciiLowercased : $0 == 92 ? escape : $0 == 127 || ($0 < 32 && $0 != 9) ? control : separator
  }
  private static let separator: UInt8 = 0, control: UInt8 = 1, escape: UInt8 = 2

  private let splitsIdeographs: Bool

  package init(splitsIdeographs: Bool = true) { self.splitsIdeographs = splitsIdeographs }

  /// `body` gets each word folded, valid while it runs, and its byte range in `text`. Stop words are included.
  package mutating func forEachWord(
    in text: UnsafeRawBufferPointer, _ body: (_ word: UnsafeRawBufferPointer, _ range: Range<Int>) -> Void
  ) {
    let classes: [UInt8] = Self.classes
    var i: Int = 0
    ideographEnd = nil
    while i < text.count {
      while i < text.count, classes[Int(text[i])] <= Self.control { i &+= 1 }
      let start: Int = i
      var length: Int = 0
      var all: UInt8 = 0
      while !word.withUnsafeMutableBytes({ Self.copyWord(text, &i, classes, to: $0, &length, &all) }) { word += word }
      if length == 0 { continue }
      if all < 0x80 {
        ideographEnd = nil
        word.withUnsafeBytes { body($0.part(0..<length), start..<i) }
      } else {
        forEachWord(in: text, start..<i, length, body)
      }
    }
  }

  /// For a word beyond ASCII, of which `word` has a copy with this length.
  @inline(never)
  private mutating func forEachWord(
    in text: Bytes, _ range: Range<Int>, _ length: Int, _ body: (Bytes, Range<Int>) -> Void
  ) {
    guard let parts: [Range<Int>] = Ideographs.ranges(in: text.part(range), splitsLetters: splitsIdeographs) else {
      ideographEnd = nil
      return fold(length) { body($0, range) }
    }
    for part in parts {
      let place: Range<Int> = range.lowerBound + part.lowerBound..<range.lowerBound + part.upperBound
      var (i, length): (Int, Int) = (0, 0)
      var all: UInt8 = 0
      _ = word.withUnsafeMutableBytes { Self.copyWord(text.part(place), &i, Self.classes, to: $0, &length, &all) }
      guard length > 0 else {
        // A line break.
        if ideographEnd == place.lowerBound { ideographEnd = place.upperBound }
        continue
      }
      let isIdeograph: Bool = splitsIdeographs && Ideographs.isLetter(text.part(place))
      if isIdeograph, let end: Int = ideographEnd, end < place.lowerBound {
        Ideographs.gap.withUnsafeBytes { body($0, end..<end) }
      }
      ideographEnd = isIdeograph ? place.upperBound : nil
      fold(length) { body($0, place) }
    }
  }

  private mutating func fold(_ length: Int, _ body: (Bytes) -> Void) {
    folded.removeAll(keepingCapacity: true)
    word.withUnsafeBytes { CaseFolding.append($0.part(0..<length), to: &folded) }
    CaseFolding.addDots(to: &folded)
    folded.withUnsafeBytes(body)
  }

  /// Returns false if `out` is full before the word ends. `all` collects the bits of the word's bytes.
  @inline(__always)
  private static func copyWord(
    _ text: Bytes, _ i: inout Int, _ classes: [UInt8], to out: UnsafeMutableRawBufferPointer, _ length: inout Int,
    _ all: inout UInt8
  ) -> Bool {
    while i < text.count {
      guard length < out.count else { return false }
      var byte: UInt8 = classes[Int(text[i])]
      if byte <= escape {
        if byte == separator { break }
        i &+= 1
        if byte == control || i == text.count { continue }
        byte = text[i].asciiLowercased
      }
      out[length] = byte
      all |= byte
      length &+= 1
      i &+= 1
    }
    return true
  }
}
