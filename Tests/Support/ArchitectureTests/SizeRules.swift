/// Files stay small enough to be read in one go.
enum SizeRules {
  static let linesMax = 500

  static func violations(_ source: SourceText) -> [Violation] {
    guard source.lines.count > linesMax + 1 else { return [] }
    return [Violation(path: source.path, line: linesMax, reason: "more than \(linesMax) lines: look for a second subject")]
  }

  static func declaresStoredProperty(_ code: String) -> Bool {
    guard code.contains("var") || code.contains("let") else { return false }
    let words = code.split(whereSeparator: \.isWhitespace)
    return ["var", "let"].contains(words.first { !isModifier($0) }) && !words.contains("static") && !hasAccessors(code)
  }

  private static func isModifier(_ word: Substring) -> Bool {
    word.hasPrefix("@") || word.hasSuffix("(set)")
      || ["public", "package", "internal", "fileprivate", "private", "final", "static", "nonisolated", "weak", "unowned", "lazy"].contains(
        word)
  }

  /// `var a: Int { 1 }`, but not `var a = f { 1 }`.
  private static func hasAccessors(_ code: String) -> Bool {
    guard let brace = code.firstIndex(of: "{") else { return false }
    return !code[..<brace].contains("=")
  }
}
