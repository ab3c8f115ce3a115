/// Words that are neither indexed nor searched for.
package struct StopWords: Sendable {
  package static let standard: StopWords = StopWords(
    """
    a an and are as at be but by for if in into is it no not of on or such that the their then there these they \
    this to was will with
    """
    .utf8.split(separator: 32).map { Array($0) })

  /// Sorted and folded.
  package let words: [[UInt8]]
  /// The words of up to seven bytes, each packed into a number, with linear probing. Zero is a free slot.
  private let slots: [UInt64]
  private let lengthMax: Int

  package init(_ words: [[UInt8]]) {
    self.words = Set(words.map(CaseFolding.folded)).sorted { $0.lexicographicallyPrecedes($1) }
    lengthMax = self.words.reduce(-1) { max($0, $1.count) }
    var slots: [UInt64] = Array(repeating: 0, count: 8 << (Int.bitWidth - self.words.count.leadingZeroBitCount))
    for word in self.words where word.count < 8 {
      let key: UInt64 = word.withUnsafeBytes(Self.packed)
      slots[Self.slot(of: key, in: slots)] = key
    }
    self.slots = slots
  }

  /// `word` is folded.
  package func contains(_ word: UnsafeRawBufferPointer) -> Bool {
    guard word.count <= lengthMax else { return false }
    if word.count < 8 { return slots[Self.slot(of: Self.packed(word), in: slots)] != 0 }
    var (low, high): (Int, Int) = (0, words.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if words[middle].lexicographicallyPrecedes(word) { low = middle + 1 } else { high = middle }
    }
    return low < words.count && words[low].elementsEqual(word)
  }

  private static func packed(_ word: Bytes) -> UInt64 { word.reduce(1) { $0 << 8 | UInt64($1) } }

  private static func slot(of key: UInt64, in slots: [UInt64]) -> Int {
    var slot: Int = Int((key &* 0x9E37_79B9_7F4A_7C15) >> 40) & (slots.count - 1)
    while slots[slot] != 0, slots[slot] != key { slot = (slot + 1) & (slots.count - 1) }
    return slot
  }
}
