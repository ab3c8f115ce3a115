/// Lines stay short enough to be read beside another file. The formatter wraps code, but neither comments nor texts.
enum SizeRules {
  static let columnsMax = 120

  static func violations(_ source: SourceText) -> [Violation] {
    source.lines.filter { $0.text.utf8.count > columnsMax && $0.text.count > columnsMax }.map { line in
      Violation(path: source.path, line: line.number, reason: "more than \(columnsMax) columns")
    }
  }

  static func declaresStoredProperty(_ code: String) -> Bool {
    guard code.contains("var") || code.contains("let") else { return false }
    let words = code.split(whereSeparator: \.isWhitespace)
    return ["var", "let"].contains(words.first { !isModifier($0) }) && !words.contains("static") && !hasAccessors(code)
  }

  private static func isModifier(_ word: Substring) -> Bool {
    word.hasPrefix("@") || word.hasSuffix("(set)")
      || [
        "public", "package", "internal", "fileprivate", "private", "final", "static", "nonisolated", "weak", "unowned",
        "lazy",
      ].contains(
        word)
  }

  /// `var a: Int { 1 }`, but not `var a = f { 1 }`.
  private static func hasAccessors(_ code: String) -> Bool {
    guard let brace = code.firstIndex(of: "{") else { return false }
    return !code[..<brace].contains("=")
  }
}
