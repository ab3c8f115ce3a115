/// An error in a rule of ACL SETUSER, in Redis's words.
package enum AccessRuleError: Error, Equatable {
  case syntax, unknownCommand, firstArgumentOfSubcommand
  case patternAfterAllKeys, patternAfterAllChannels
  case noSuchPassword, malformedHash, emptyPassword
  case mistakenPassword(PasswordMistake)

  package var text: String {
    switch self {
    case .syntax: "Syntax error"
    case .unknownCommand: "Unknown command or category name in ACL"
    case .firstArgumentOfSubcommand: "Allowing first-arg of a subcommand is not supported"
    case .patternAfterAllKeys:
      """
      Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try \
      'resetkeys' to start with an empty list of patterns
      """
    case .patternAfterAllChannels:
      """
      Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. \
      Try 'resetchannels' to start with an empty list of channels
      """
    case .noSuchPassword: "The password you are trying to remove from the user does not exist"
    case .emptyPassword: "the password after '>' is empty. A user without a password needs the rule 'nopass'"
    case .mistakenPassword(let mistake): mistake.description
    case .malformedHash:
      "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters"
    }
  }
}

extension [UInt8] {
  /// Whether the rule equals `word`, which is given in lower case. Ignores case.
  func isWord(_ word: StaticString) -> Bool {
    guard count == word.utf8CodeUnitCount else { return false }
    for (i, byte) in enumerated() where uppercased(byte) != uppercased(word.utf8Start[i]) { return false }
    return true
  }

  /// White space as in C's isspace, or a zero byte. A file of users cannot represent names and patterns with these.
  package var hasSpace: Bool { contains { $0 == 0 || $0 == 32 || (9...13).contains($0) } }
}
