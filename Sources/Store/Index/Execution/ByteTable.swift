internal import TernEngine

/// Numbers different byte strings from 0, without an allocation for each.
package struct ByteTable {
  private let hash: ByteHash
  /// The lower half of a string's hash, and then its number plus one. 0 is free.
  private var slots: [UInt64] = []
  package private(set) var strings: ByteStrings = ByteStrings()

  /// It uses the node's secret hash, since users choose the strings.
  package init(_ view: IndexView) { hash = view.keys.hash }

  func contains(_ string: RawBytes) -> Bool { !slots.isEmpty && slots[slot(of: string, hash.of(string))] != 0 }

  @discardableResult
  package mutating func add(_ string: RawBytes) -> (number: Int, isNew: Bool) {
    if 2 * strings.count >= slots.count { grow() }
    let code: UInt64 = hash.of(string)
    let i: Int = slot(of: string, code)
    guard slots[i] == 0 else { return (Self.number(in: slots[i]), false) }
    strings.append(string)
    slots[i] = code << 32 | UInt64(strings.count)
    return (strings.count - 1, true)
  }

  private static func number(in slot: UInt64) -> Int { Int(UInt32(truncatingIfNeeded: slot)) - 1 }

  /// The slot with the string, or the free one where it belongs.
  private func slot(of string: RawBytes, _ code: UInt64) -> Int {
    let half: UInt64 = code & 0xFFFF_FFFF
    var i: Int = Int(half) & (slots.count - 1)
    while slots[i] != 0, slots[i] >> 32 != half || strings.with(Self.number(in: slots[i]), string.compare) != 0 {
      i = (i + 1) & (slots.count - 1)
    }
    return i
  }

  private mutating func grow() {
    let larger: [UInt64] = Array(repeating: 0, count: max(16, 4 * slots.count))
    for slot in exchange(&slots, with: larger) where slot != 0 {
      var i: Int = Int(slot >> 32) & (slots.count - 1)
      while slots[i] != 0 { i = (i + 1) & (slots.count - 1) }
      slots[i] = slot
    }
  }
}
