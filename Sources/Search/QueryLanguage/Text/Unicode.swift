typealias Bytes = UnsafeRawBufferPointer

extension UInt8 {
  var isDigit: Bool { self &- 48 < 10 }
  var isSpace: Bool { self == 32 || self &- 9 < 5 }
  var isContinuation: Bool { self & 0xC0 == 0x80 }
  var asciiLowercased: UInt8 { self &- 65 < 26 ? self | 32 : self }
  /// Letters, digits, the underscore and everything beyond ASCII.
  var isPartOfWord: Bool { (self | 32) &- 97 < 26 || isDigit || self == 95 || self >= 0x80 }
  /// For a `switch` over character literals.
  var character: Unicode.Scalar { Unicode.Scalar(self) }
}

extension UnsafeRawBufferPointer {
  func part(_ range: Range<Int>) -> Bytes { Bytes(rebasing: self[range]) }

  /// Zero beyond the end.
  func byte(at index: Int) -> UInt8 { index < count ? self[index] : 0 }

  /// `word` is given in lower case. Ignores case.
  func spells(_ word: StaticString) -> Bool {
    guard count == word.utf8CodeUnitCount else { return false }
    for i in 0..<count where self[i].asciiLowercased != word.utf8Start[i] { return false }
    return true
  }

  func endOfCharacter(at index: Int) -> Int {
    var end: Int = index + 1
    while end < count, self[end].isContinuation { end += 1 }
    return end
  }

  /// The character beyond ASCII that begins at `index`; nil if the bytes are not well-formed (RFC 3629, section 4).
  func scalar(at index: Int) -> (scalar: Unicode.Scalar, length: Int)? {
    let length: Int = (~self[index]).leadingZeroBitCount
    guard length >= 2, length <= 4, length <= count - index else { return nil }
    var value: UInt32 = UInt32(self[index] & (0x7F >> length))
    for i in index + 1..<index + length {
      guard self[i].isContinuation else { return nil }
      value = value << 6 | UInt32(self[i] & 0x3F)
    }
    guard value >= (length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000), let scalar = Unicode.Scalar(value) else {
      return nil
    }
    return (scalar, length)
  }
}

/// The beginning of a client's text, for an error.
func excerpt(_ text: Bytes) -> String { String(decoding: text.prefix(128), as: UTF8.self) }
func excerpt(_ text: [UInt8]) -> String { text.withUnsafeBytes { excerpt($0) } }

package func isValidUTF8(_ text: UnsafeRawBufferPointer) -> Bool {
  var i: Int = 0
  while i < text.count {
    if text.count - i >= 8, text.loadUnaligned(fromByteOffset: i, as: UInt64.self) & 0x8080_8080_8080_8080 == 0 {
      i += 8
    } else if text[i] < 0x80 {
      i += 1
    } else {
      guard let length: Int = text.scalar(at: i)?.length else { return false }
      i += length
    }
  }
  return true
}

/// Full case folding: "MASSE" and "Maße" become the same. Text is not normalized, and accents stay.
package enum CaseFolding {
  /// Bytes that are not UTF-8 stay as they are.
  package static func append(_ text: UnsafeRawBufferPointer, to folded: inout [UInt8]) {
    var all: UInt8 = 0
    for byte in text { all |= byte }
    guard all < 0x80 else { return appendUnicode(text, to: &folded) }
    let start: Int = folded.count
    folded.append(contentsOf: text)
    folded.withUnsafeMutableBufferPointer { for i in start..<$0.count { $0[i] = $0[i].asciiLowercased } }
  }

  package static func folded(_ text: [UInt8]) -> [UInt8] {
    guard text.contains(where: { $0 >= 0x80 || $0 &- 65 < 26 }) else { return text }
    var folded: [UInt8] = []
    text.withUnsafeBytes { append($0, to: &folded) }
    return folded
  }

  /// For text, but not for tags, which must stay apart.
  package static func foldedWord(_ text: [UInt8]) -> [UInt8] {
    var word: [UInt8] = folded(text)
    addDots(to: &word)
    return word
  }

  /// Makes each ı an i. In Turkish, I is the capital of ı, and elsewhere that of i.
  static func addDots(to word: inout [UInt8]) {
    guard word.contains(0xC4) else { return }
    var count: Int = 0
    for i in word.indices {
      if word[i] == 0xB1, count > 0, word[count - 1] == 0xC4 {
        word[count - 1] = UInt8(ascii: "i")
      } else {
        word[count] = word[i]
        count += 1
      }
    }
    word.removeLast(word.count - count)
  }

  @inline(never)
  private static func appendUnicode(_ text: Bytes, to folded: inout [UInt8]) {
    var i: Int = 0
    while i < text.count {
      guard text[i] >= 0x80, let (scalar, length) = text.scalar(at: i) else {
        folded.append(text[i].asciiLowercased)
        i += 1
        continue
      }
      if scalar.value == 0x130 {
        // Turkish İ would otherwise become an i with a second dot.
        folded.append(UInt8(ascii: "i"))
      } else if scalar.value == 0x307, folded.last == UInt8(ascii: "i") {
        // The same letter, decomposed or as other software folds it.
      } else if scalar.value < alphabets.count {
        for byte in alphabets[Int(scalar.value)] { folded.append(byte) }
      } else if !(0x2E00..<0xA640).contains(scalar.value), let mapping: [UInt8] = mapping(of: scalar) {
        folded += mapping
      } else {
        for byte in text.part(i..<i + length) { folded.append(byte) }
      }
      i += length
    }
  }

  /// Latin, Greek and Cyrillic, as looking up a character's properties is slow.
  private static let alphabets: [[UInt8]] = (0..<0x530 as Range<UInt32>).compactMap { Unicode.Scalar($0) }.map {
    mapping(of: $0) ?? Array(String($0).utf8)
  }

  /// The standard library does not publish the folding itself. The way through upper case joins the same characters.
  private static func mapping(of scalar: Unicode.Scalar) -> [UInt8]? {
    guard scalar.properties.changesWhenCaseFolded || scalar.properties.changesWhenLowercased else { return nil }
    return Array(scalar.properties.lowercaseMapping.uppercased().lowercased().utf8)
  }
}
