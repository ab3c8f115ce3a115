/// The names and strings of a script, each stored once and identified by a number.
struct Texts {
  private(set) var bytes: [UInt8] = []
  private(set) var ends: [Int32] = []
  private var slots = [Int32](repeating: -1, count: 128)

  /// The initial texts of every script: the reserved words, then names for the compiler.
  static let initial = Texts()
  private static let given = [
    "(for index)", "(for limit)", "(for step)", "(for generator)", "(for state)", "(for control)", "self", "arg", "",
  ]
  private init() { for word in Token.reserved + Texts.given { _ = enter(Array(word.utf8)[...]) } }

  static let forIndex = Int32(Token.reserved.count)
  static let forGenerator = forIndex + 3
  static let selfName = forIndex + 6
  static let argName = forIndex + 7
  /// For registers that are not variables.
  static let hidden = forIndex + 8

  func range(_ text: Int32) -> Range<Int> { (text == 0 ? 0 : Int(ends[Int(text) - 1]))..<Int(ends[Int(text)]) }
  func string(_ text: Int32) -> String { String(decoding: bytes[range(text)], as: UTF8.self) }

  mutating func enter(_ text: ArraySlice<UInt8>) -> Int32 {
    if ends.count * 2 > slots.count { grow() }
    var i = Texts.hash(text) & (slots.count - 1)
    while slots[i] >= 0 {
      if bytes[range(slots[i])] == text { return slots[i] }
      i = (i + 1) & (slots.count - 1)
    }
    slots[i] = Int32(ends.count)
    bytes += text
    ends.append(Int32(bytes.count))
    return slots[i]
  }

  private static func hash(_ text: ArraySlice<UInt8>) -> Int {
    var hash: UInt32 = 2_166_136_261
    for byte in text { hash = (hash ^ UInt32(byte)) &* 16_777_619 }
    return Int(hash ^ hash >> 15)
  }

  private mutating func grow() {
    slots = [Int32](repeating: -1, count: slots.count * 2)
    for text in ends.indices {
      var i = Texts.hash(bytes[range(Int32(text))]) & (slots.count - 1)
      while slots[i] >= 0 { i = (i + 1) & (slots.count - 1) }
      slots[i] = Int32(text)
    }
  }
}
