/// A slip that turns other text than the intended secret into the password, such as the name of a variable.
package enum PasswordMistake: Equatable, Sendable, CustomStringConvertible {
  /// `${NAME}` or `$(NAME)`, which no shell or container engine has expanded.
  case variable
  /// Word processors and chat programs replace `"` by these.
  case typographicQuotes

  private static let quotes: Set<Character> = ["“", "”", "„", "‘", "’", "‚", "«", "»"]

  /// nil if the password may be meant as it is.
  package init?(_ password: some Collection<UInt8>) {
    let text: String = String(decoding: password, as: UTF8.self)
    if Self.isVariable(text) {
      self = .variable
    } else if Self.isInTypographicQuotes(text) {
      self = .typographicQuotes
    } else {
      return nil
    }
  }

  package static func isInTypographicQuotes(_ text: String) -> Bool {
    guard text.count > 1, let first: Character = text.first, let last: Character = text.last else { return false }
    return quotes.contains(first) && quotes.contains(last)
  }

  private static func isVariable(_ text: String) -> Bool {
    guard text.hasPrefix("${") && text.hasSuffix("}") || text.hasPrefix("$(") && text.hasSuffix(")") else {
      return false
    }
    let inner: Substring = text.dropFirst(2).dropLast()
    let name: Substring = inner.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    // A shell allows a default after the name, as in `${NAME:-secret}`.
    return !name.isEmpty && inner.dropFirst(name.count).first.map(":-?".contains) != false
  }

  /// Does not contain the password.
  package var description: String {
    switch self {
    case .variable: "the password looks like an unexpanded variable, such as ${NAME}. Write the password itself"
    case .typographicQuotes: "the password is enclosed in typographic quotes (“ ”). Use straight quotes, or none"
    }
  }
}
