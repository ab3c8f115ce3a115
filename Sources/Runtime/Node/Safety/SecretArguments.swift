internal import TernEngine

/// Finds the passwords in a command line, which every user of the machine can read in the list of processes.
package enum SecretArguments {
  /// The positions of the arguments that are or contain a password. The program's name has the position 0.
  package static func positions(in arguments: [String]) -> [Int] {
    var positions: [Int] = []
    // The words of the present option. One argument may hold several, as in "--requirepass secret".
    var words: [String] = []
    for (position, argument) in arguments.enumerated().dropFirst() {
      // The value of `--requirepass` may itself begin with two hyphens.
      if argument.hasPrefix("--"), !(words.count == 1 && isSecret(after: words)) { words = [] }
      var holdsSecret: Bool = Credentials.hidden(in: argument) != argument
      for word in argument.split(whereSeparator: \.isWhitespace) {
        holdsSecret = holdsSecret || isSecret(after: words) || words.first == "--user" && isPasswordRule(word)
        words.append(word.lowercased())
      }
      if holdsSecret { positions.append(position) }
    }
    return positions
  }

  private static func isSecret(after words: [String]) -> Bool {
    guard let option: String = words.first else { return false }
    guard option == "--sentinel" else { return Directive.passwordNames.contains(String(option.dropFirst(2))) }
    return words.count > 2 && words[1] == "auth-pass" || words.count > 1 && words[1] == "sentinel-pass"
  }

  private static func isPasswordRule(_ word: Substring) -> Bool {
    word.drop { $0 == "\"" || $0 == "'" }.first.map("><#!".contains) == true
  }
}
