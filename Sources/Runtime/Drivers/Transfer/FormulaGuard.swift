/// Keeps a spreadsheet from running exported text: an apostrophe goes before whatever begins like a formula.
///
/// A spreadsheet that splits at semicolons or tabs ignores the quotes of a file with commas. It then begins a cell
/// after each such character or line break within a text, so these places get a guard, too.
///
/// Text that only looks guarded gets another apostrophe, so `removing` always gives the original.
enum FormulaGuard {
  /// East Asian spreadsheets also take the wide forms.
  private static let formulaSigns: [[UInt8]] = "=+-@\u{FF1D}\u{FF0B}\u{FF0D}\u{FF20}".map { Array($0.utf8) }

  static func adding(to text: [UInt8]) -> [UInt8] {
    var guarded: [UInt8] = []
    guarded.reserveCapacity(text.count)
    for index in text.indices {
      if needsGuard(text, at: index) { guarded.append(.apostrophe) }
      guarded.append(text[index])
    }
    return guarded
  }

  static func removing(from text: [UInt8]) -> [UInt8] {
    guard text.contains(.apostrophe) else { return text }
    return text.indices.compactMap { text[$0] == .apostrophe && needsGuard(text, at: $0) ? nil : text[$0] }
  }

  private static func needsGuard(_ text: [UInt8], at index: Int) -> Bool {
    let isFirst: Bool = index == 0
    guard isFirst || mayEndCell(text[index - 1]) else { return false }
    // Within a text, a doubled quote may be read as an empty quotation, which the formula then follows.
    let rest: ArraySlice<UInt8> = text[index...].drop { $0 == .apostrophe || $0 == .space || $0 == .quote && !isFirst }
    guard let first: UInt8 = rest.first else { return false }
    if first < .space { return isFirst || !mayEndCell(first) }
    return formulaSigns.contains { rest.starts(with: $0) }
  }

  private static func mayEndCell(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: ";") || byte == .tab || byte == .lineFeed || byte == .carriageReturn
  }
}
