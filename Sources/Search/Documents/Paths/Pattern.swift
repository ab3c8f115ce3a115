/// A regular expression as a program for Thompson's simulation, which follows all alternatives at once. A match takes
/// at most the length of the text times the length of the program (Cox, "Regular Expression Matching: the Virtual
/// Machine Approach", 2009).
struct Pattern {
  /// Jumps are relative, so that parts of a program can be joined and repeated.
  enum Instruction {
    /// Consumes a character of the class with this index.
    case character(Int)
    /// Continues both with the next instruction and at the offset.
    case fork(Int)
    case jump(Int)
    case start(ofLine: Bool)
    case end(ofLine: Bool)
    case wordBoundary(Bool)
  }

  struct CharacterClass {
    enum Member {
      case range(UInt32, UInt32)
      /// A bit for each of `Pattern.categories`.
      case categories(UInt32)
      case space(Bool)
    }

    var members: [Member]
    var isNegated: Bool = false
    var ignoresCase: Bool = false

    func contains(_ scalar: Unicode.Scalar) -> Bool {
      (has(scalar) || (ignoresCase && otherCase(of: scalar).map(has) == true)) != isNegated
    }

    private func otherCase(of scalar: Unicode.Scalar) -> Unicode.Scalar? {
      if scalar.isASCII { return (scalar.value | 0x20) &- 97 < 26 ? Unicode.Scalar(scalar.value ^ 0x20) : nil }
      let other: String =
        scalar.properties.isLowercase ? scalar.properties.uppercaseMapping : scalar.properties.lowercaseMapping
      return other.unicodeScalars.count == 1 ? other.unicodeScalars.first : nil
    }

    private func has(_ scalar: Unicode.Scalar) -> Bool {
      members.contains { member in
        switch member {
        case .range(let low, let high): low <= scalar.value && scalar.value <= high
        case .categories(let bits): bits & Pattern.categoryBit(scalar) != 0
        case .space(let isSpace): scalar.properties.isWhitespace == isSpace
        }
      }
    }
  }

  /// Unicode's general categories, in the order of `categoryNames`.
  private static let categories: [Unicode.GeneralCategory] = [
    .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .nonspacingMark, .spacingMark,
    .enclosingMark,
    .decimalNumber, .connectorPunctuation, .letterNumber, .otherNumber, .dashPunctuation, .openPunctuation,
    .closePunctuation,
    .initialPunctuation, .finalPunctuation, .otherPunctuation, .mathSymbol, .currencySymbol, .modifierSymbol,
    .otherSymbol, .spaceSeparator,
    .lineSeparator, .paragraphSeparator, .control, .format, .surrogate, .privateUse, .unassigned,
  ]
  static var categoryNames: StaticString { "LuLlLtLmLoMnMcMeNdPcNlNoPdPsPePiPfPoSmScSkSoZsZlZpCcCfCsCoCn" }
  static var digitBits: UInt32 { 1 << 8 }
  static var wordBits: UInt32 { 1 << 10 - 1 }

  private static func categoryBit(_ scalar: Unicode.Scalar) -> UInt32 {
    1 << (categories.firstIndex(of: scalar.properties.generalCategory) ?? 29)
  }
  private static func isWord(_ scalar: Unicode.Scalar?) -> Bool {
    scalar.map { categoryBit($0) & wordBits != 0 } ?? false
  }

  let program: [Instruction]
  let classes: [CharacterClass]

  /// `text` is UTF-8. Returns false if `stepsLeft` becomes negative.
  ///
  /// - Parameter isWhole: false if a part of the text may match
  func matches(_ text: UnsafeRawBufferPointer, isWhole: Bool, stepsLeft: inout Int) -> Bool {
    // For each instruction, the last offset in the text at which it ran.
    var visited: [Int] = Array(repeating: -1, count: program.count + 1)
    var (threads, advanced): ([Int], [Int]) = ([], [])
    var (offset, previous): (Int, Unicode.Scalar?) = (0, nil)
    // In quarters of a step: an instruction is cheaper than a visit to a value.
    var work: Int = program.count / 4
    defer { stepsLeft -= work / 4 + 1 }
    while work / 4 <= stepsLeft {
      let (scalar, length): (Unicode.Scalar?, Int) = Self.scalar(in: text, at: offset)
      if offset == 0 || !isWhole { threads.append(0) }
      while let counter: Int = threads.popLast() {
        guard visited[counter] != offset else { continue }
        visited[counter] = offset
        work += 1
        guard counter < program.count else {
          if scalar == nil || !isWhole { return true }
          continue
        }
        switch program[counter] {
        case .character(let index):
          work += classes[index].members.count / 4
          if let scalar, classes[index].contains(scalar) { advanced.append(counter + 1) }
        case .fork(let distance):
          threads.append(counter + 1)
          threads.append(counter + distance)
        case .jump(let distance): threads.append(counter + distance)
        case .start(let ofLine): if previous == nil || (ofLine && previous == "\n") { threads.append(counter + 1) }
        case .end(let ofLine): if scalar == nil || (ofLine && scalar == "\n") { threads.append(counter + 1) }
        case .wordBoundary(let isWanted):
          if (Self.isWord(previous) != Self.isWord(scalar)) == isWanted { threads.append(counter + 1) }
        }
      }
      guard scalar != nil, !isWhole || !advanced.isEmpty else { break }
      swap(&threads, &advanced)
      (offset, previous) = (offset + length, scalar)
    }
    return false
  }

  /// nil at the end.
  static func scalar(in text: UnsafeRawBufferPointer, at offset: Int) -> (Unicode.Scalar?, length: Int) {
    guard offset < text.count else { return (nil, 0) }
    if text[offset] < 0x80 { return (Unicode.Scalar(text[offset]), 1) }
    let length: Int = max(1, min((~text[offset]).leadingZeroBitCount, text.count - offset))
    var value: UInt32 = UInt32(text[offset] & (0x7f >> length))
    for i in 1..<length { value = value &<< 6 | UInt32(text[offset + i] & 0x3f) }
    return (Unicode.Scalar(value), length)
  }
}
